package manager

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
)

// isOpenShift reports whether the cluster serves the API group of security context constraints (SCCs).
// A 403 response counts as "no", because OpenShift lets every user read the discovery API.
func isOpenShift(ctx context.Context, core rest.Interface) (bool, error) {
	switch err := core.Get().AbsPath("/apis/security.openshift.io").Do(ctx).Error(); {
	case err == nil:
		klog.FromContext(ctx).Info("Detected OpenShift; pods will follow the pipelines SCC")
		return true, nil
	case apierrors.IsNotFound(err), apierrors.IsForbidden(err):
		return false, nil
	default:
		return false, fmt.Errorf("discover the API group security.openshift.io: %w", err)
	}
}

package taskrun

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
)

// checkUpload keeps a copy of an old run from testing the wrong files. If "millrace run" has reused one of the run's PVCs for a later
// upload, checkUpload records that PVC as lost and asks for a new plan. It sends requests only for a run with uploaded files.
func (r *Reconciler) checkUpload(ctx context.Context, o *observation) (replan bool, err error) {
	client, ok := r.deps.Client.(*APIClient)
	if !ok || o.Run.Labels[crds.LabelUpload] == "" {
		return false, nil
	}
	for _, b := range o.Run.Spec.Workspaces {
		if b.PersistentVolumeClaim == nil || strings.Contains(b.PersistentVolumeClaim.ClaimName, "$(") {
			continue
		}
		claim, name := &corev1.PersistentVolumeClaim{}, b.PersistentVolumeClaim.ClaimName
		switch err := client.coreClient.Get().MaxRetries(0).Namespace(o.Run.Namespace).Resource("persistentvolumeclaims").Name(name).Do(ctx).Into(claim); {
		case apierrors.IsNotFound(err): // the pod waits for it, as for any PVC that a run names
		case err != nil:
			return false, fmt.Errorf("get PersistentVolumeClaim: %w", err)
		case crds.UploadReplaced(o.Run, claim):
			o.LostClaim = name
			return true, nil
		}
	}
	return false, nil
}

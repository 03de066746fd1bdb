package taskrun

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/registry"
)

// pullSecrets are what the node would pull the run's images with: those of the pod
// template, or of the ServiceAccount where that names none (as the API server's
// admission does it). Secrets that are not there are left out, as on the node, and
// their names are returned as missing.
func (r *Reconciler) pullSecrets(ctx context.Context, o *observation) (secrets []corev1.Secret, missing []string, err error) {
	names := podTemplate(o.Run, o.config).ImagePullSecrets
	if len(names) == 0 {
		account, err := r.account(ctx, o)
		if err != nil {
			return nil, nil, err
		}
		if account != nil {
			names = account.ImagePullSecrets
		}
	}
	for _, name := range names {
		if name.Name == "" { // the kubelet passes it over, too
			continue
		}
		secret, err := r.parts.Client.GetSecret(ctx, types.NamespacedName{Namespace: o.Run.Namespace, Name: name.Name})
		switch {
		case apierrors.IsNotFound(err):
			missing = append(missing, o.Run.Namespace+"/"+name.Name)
		case err != nil:
			return nil, nil, fmt.Errorf("get the pull secret %q: %w", name.Name, err)
		default:
			secrets = append(secrets, *secret)
		}
	}
	return secrets, missing, nil
}

// entrypoint looks up an image for a run. If that fails, the error names the missing pull secrets.
func (r *Reconciler) entrypoint(ctx context.Context, run types.UID, image string, secrets []corev1.Secret, missing []string) imageAnswer {
	if r.parts.Images == nil {
		return imageAnswer{Err: errors.New("image lookups are not configured: set Parts.Images")}
	}
	found, err := r.parts.Images.Entrypoint(context.WithValue(ctx, lookupOwnerKey{}, run), image, secrets)
	return imageAnswer{Image: found, Err: registry.NameMissing(err, missing)}
}

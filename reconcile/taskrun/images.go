package taskrun

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/registry"
	"millrace/reconcile/taskrun/internal/pod"
)

// Images tells what an image runs when nobody says what to run. Kubernetes need
// not know, but a step's entrypoint stands in front of the command and must.
type Images interface {
	// Entrypoint looks an image up in its registry, with these pull secrets. An error that is ErrNoImage
	// is the registry's own answer and will not get better by asking again; any
	// other is taken for trouble that passes.
	Entrypoint(ctx context.Context, image string, secrets []corev1.Secret) (Image, error)
}

// ErrNoImage is an answer of a registry, or of the reader of an image's name:
// there is no such image, or not for us.
var ErrNoImage = pod.ErrNoImage

// Image is what the registry knows about an image.
type Image struct {
	// Pinned is the image by digest, so that the node runs the image that was
	// looked up; empty where nodes may pull from elsewhere.
	Pinned     string
	Entrypoint []string
	Cmd        []string
	// StopSignal is the image's STOPSIGNAL, or empty for SIGTERM.
	StopSignal string
}

func (r *Reconciler) lookUpImages(ctx context.Context, o *observation, images []string) error {
	secrets, missing, err := r.secrets().pullSecrets(ctx, o)
	if err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	for _, image := range images {
		if err != nil { // the run says so, and waits for who can change it
			o.Images[image] = pod.ImageLookup{Err: err}
			continue
		}
		o.Images[image] = r.lookUpImage(ctx, o.Run.UID, image, secrets, missing)
	}
	return nil
}

// lookUpImage looks up an image for a run. If that fails, the error names the missing pull secrets.
func (r *Reconciler) lookUpImage(ctx context.Context, run types.UID, image string, secrets []corev1.Secret, missing []string) pod.ImageLookup {
	if r.parts.Images == nil {
		return pod.ImageLookup{Err: errors.New("image lookups are not configured: set Parts.Images")}
	}
	found, err := r.parts.Images.Entrypoint(context.WithValue(ctx, lookupOwnerKey{}, run), image, secrets)
	return pod.ImageLookup{Image: pod.Image(found), Err: registry.NameMissing(err, missing)}
}

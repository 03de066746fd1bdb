package taskrun

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/network/registry"
	"millrace/reconcile/taskrun/internal/pod"
)

// Images looks up an image's default command. The controller needs it for a step without a command
// or script, because the entrypoint binary wraps the step's command.
type Images interface {
	// Entrypoint looks up an image with these pull secrets. All errors but ErrNoImage are retried.
	Entrypoint(ctx context.Context, image string, secrets []corev1.Secret) (Image, error)
}

// ErrNoImage means that an image name is invalid, or that the image is missing or inaccessible.
var ErrNoImage = pod.ErrNoImage

// Image holds the parts of an image's configuration that pods need.
type Image struct {
	// Pinned is the image reference with a digest. It is empty if the lookup used a mirror.
	Pinned     string
	Entrypoint []string
	Cmd        []string
	// StopSignal is the image's STOPSIGNAL, or empty for SIGTERM.
	StopSignal string
	// Architectures holds a multi-platform image's other variants, by GOARCH, if their Entrypoint, Cmd or StopSignal differs from this Image's.
	Architectures map[string]Image
}

func (i Image) forPod() pod.Image {
	image := pod.Image{Pinned: i.Pinned, Entrypoint: i.Entrypoint, Cmd: i.Cmd, StopSignal: i.StopSignal, Architectures: map[string]pod.Image{}}
	for architecture, other := range i.Architectures {
		image.Architectures[architecture] = other.forPod()
	}
	return image
}

func (r *Reconciler) lookUpImages(ctx context.Context, o *observation, images []string) error {
	secrets, missing, err := r.secretReader().pullSecrets(ctx, o)
	if err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	for _, image := range images {
		if err != nil { // reading the pull secrets is forbidden; the run reports that and waits
			o.Images[image] = pod.ImageLookup{Err: err}
			continue
		}
		o.Images[image] = r.lookUpImage(ctx, o.Run.UID, image, secrets, missing)
	}
	return nil
}

// lookUpImage looks up an image for a run. If that fails, the error names the missing pull secrets.
func (r *Reconciler) lookUpImage(ctx context.Context, run types.UID, image string, secrets []corev1.Secret, missing []string) pod.ImageLookup {
	if r.deps.Images == nil {
		return pod.ImageLookup{Err: errors.New("image lookups are not configured: set Parts.Images")}
	}
	found, err := r.deps.Images.Entrypoint(context.WithValue(ctx, runUIDContextKey{}, run), image, secrets)
	return pod.ImageLookup{Image: found.forPod(), Err: registry.NameMissing(err, missing)}
}

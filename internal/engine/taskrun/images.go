package taskrun

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/internal/base/imageconfig"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/network/imagelookup"
	"millrace/internal/network/registry"
)

// Images looks up an image's default command. The controller needs it for a step without a command
// or script, because the entrypoint binary wraps the step's command.
type Images interface {
	// Entrypoint looks up an image with these pull secrets. All errors but ErrNoImage are retried.
	Entrypoint(ctx context.Context, image string, secrets []corev1.Secret) (imageconfig.Image, error)
	// Digest returns the digest that the image has now. Prestart needs it.
	Digest(ctx context.Context, image string, secrets []corev1.Secret) (string, error)
}

// LookUpImages adds the images' default commands to the observation.
func (p *Pass) LookUpImages(ctx context.Context, images []string) error {
	secrets, missing, err := p.pullSecrets(ctx)
	if err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	for _, image := range images {
		if err != nil { // reading the pull secrets is forbidden; the run reports that and waits
			p.Images[image] = pod.ImageLookup{Err: err}
			continue
		}
		p.Images[image] = p.lookUpImage(ctx, image, secrets, missing)
	}
	return nil
}

// lookUpImage looks up an image for a run. If that fails, the error names the missing pull secrets.
func (p *Pass) lookUpImage(ctx context.Context, image string, secrets []corev1.Secret, missing []string) pod.ImageLookup {
	if p.r.parts.Images == nil {
		return pod.ImageLookup{Err: errors.New("image lookups are not configured: set Parts.Images")}
	}
	found, err := p.r.parts.Images.Entrypoint(imagelookup.ForRun(ctx, p.Run.UID), image, secrets)
	return pod.ImageLookup{Image: found, Err: registry.NameMissing(err, missing)}
}

// ErrUnresolvedImage means that a registry did not say which digest a tag has.
var ErrUnresolvedImage = errors.New("cannot look up the image")

// ResolveImages asks the registries for the current digest of each image, and waits for them at most the given time.
func (p *Pass) ResolveImages(ctx context.Context, images []string, wait time.Duration) (map[string]string, error) {
	byImage := map[string]string{}
	if len(images) == 0 {
		return byImage, nil
	}
	if p.r.parts.Images == nil {
		return nil, fmt.Errorf("%w: set Parts.Images", ErrUnresolvedImage)
	}
	secrets, _, err := p.pullSecrets(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	digests, errs := make([]string, len(images)), make([]error, len(images))
	var lookups sync.WaitGroup
	for i, image := range images {
		lookups.Go(func() { digests[i], errs[i] = p.r.parts.Images.Digest(ctx, image, secrets) })
	}
	lookups.Wait()
	for i, image := range images {
		if errs[i] != nil {
			return nil, fmt.Errorf("%w %q: %w", ErrUnresolvedImage, image, errs[i])
		}
		byImage[image] = digests[i]
	}
	return byImage, nil
}

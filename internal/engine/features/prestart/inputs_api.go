package prestart

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/internal/engine/taskrun"
)

// registryWait bounds the lookup of a pod's image tags. Waiting longer would cost more than prestart saves.
const registryWait = 1500 * time.Millisecond

// An imageUse is a field of a pod that names an image.
type imageUse struct {
	by         string // the container or volume
	image      *string
	pullPolicy corev1.PullPolicy
}

func (u imageUse) withTag() string {
	if strings.Contains(path.Base(*u.image), ":") {
		return *u.image
	}
	return *u.image + ":latest"
}

// alwaysPulls applies Kubernetes' default for the pull policy.
func (u imageUse) alwaysPulls() bool {
	return u.pullPolicy == corev1.PullAlways || u.pullPolicy == "" && strings.HasSuffix(u.withTag(), ":latest")
}

func imageUses(p *corev1.Pod) (uses []imageUse) {
	for _, containers := range [][]corev1.Container{p.Spec.InitContainers, p.Spec.Containers} {
		for i := range containers {
			uses = append(uses, imageUse{by: "container " + containers[i].Name, image: &containers[i].Image, pullPolicy: containers[i].ImagePullPolicy})
		}
	}
	for _, v := range p.Spec.Volumes {
		if v.Image != nil {
			uses = append(uses, imageUse{by: "volume " + v.Name, image: &v.Image.Reference, pullPolicy: v.Image.PullPolicy})
		}
	}
	return uses
}

// resolveTags returns the digest that the registry now has for each image tag of the pod, by imageUse.by.
func resolveTags(ctx context.Context, p *taskrun.Pass, built *corev1.Pod) (map[string]string, error) {
	uses := slices.DeleteFunc(imageUses(built), func(u imageUse) bool { return strings.Contains(*u.image, "@") || *u.image == p.Config.EntrypointImage })
	tags := map[string]bool{}
	for _, u := range uses {
		if u.pullPolicy == corev1.PullNever {
			return nil, unverifiableError{cause: fmt.Sprintf("only the node knows the image %q", *u.image), fix: "name the image by digest"}
		}
		tags[*u.image] = true
	}
	digests, err := p.ResolveImages(ctx, slices.Sorted(maps.Keys(tags)), registryWait)
	if errors.Is(err, taskrun.ErrUnresolvedImage) && ctx.Err() == nil {
		return nil, unverifiableError{cause: err.Error(), fix: "name the image by digest"} // a registry's error must not pass for the API server's
	}
	byUse := map[string]string{}
	for _, u := range uses {
		byUse[u.by] = digests[*u.image]
	}
	return byUse, err
}

// pinImages adds a digest to each image tag of a waiting pod. If the pod pulled a tag, the node would keep the old
// image under that tag, and give it to every later pod with the pull policy IfNotPresent, even to the pod's replacement.
func pinImages(ctx context.Context, p *taskrun.Pass, waiting *corev1.Pod) error {
	digests, err := resolveTags(ctx, p, waiting)
	if err != nil {
		return err
	}
	for _, u := range imageUses(waiting) {
		if digest := digests[u.by]; digest != "" {
			*u.image += "@" + digest
		}
	}
	return nil
}

// changedInput returns why the waiting pod may have read something that the ordinary pod would not, or "". The tasks before
// the run have completed, so the API server and the registries show all of their changes.
func changedInput(ctx context.Context, p *taskrun.Pass, ordinary *corev1.Pod) (because string, err error) {
	because, err = compareInputs(ctx, p, ordinary)
	if errors.Is(err, ErrUnverifiable) || apierrors.IsForbidden(err) {
		return err.Error(), nil
	}
	return because, err
}

func compareInputs(ctx context.Context, p *taskrun.Pass, ordinary *corev1.Pod) (because string, _ error) {
	if err := CheckContainers(ordinary, p.Waiting); err != nil {
		return "", err
	}
	inputs, err := ReadInputs(ctx, p.API.Core(), p.Waiting)
	if err != nil {
		return "", err
	}
	if name := inputs.ChangedFor(p.Waiting); name != "" {
		return name + " has changed", nil
	}
	digests, err := resolveTags(ctx, p, ordinary)
	if err != nil {
		return "", err
	}
	for _, u := range imageUses(p.Waiting) {
		if digest := digests[u.by]; digest != "" && !strings.HasSuffix(*u.image, "@"+digest) {
			return "the image of " + u.by + " has changed", nil
		}
	}
	return otherImageOnNode(ctx, p, ordinary, digests)
}

// otherImageOnNode returns a reason if the waiting pod's node has its own image under a tag, which the ordinary pod would use
// instead of the registry's. "kind load" creates such images. An installation for one namespace may not read nodes.
func otherImageOnNode(ctx context.Context, p *taskrun.Pass, ordinary *corev1.Pod, digests map[string]string) (because string, _ error) {
	uses := slices.DeleteFunc(imageUses(ordinary), func(u imageUse) bool { return digests[u.by] == "" || u.alwaysPulls() })
	if len(uses) == 0 || p.Waiting.Spec.NodeName == "" {
		return "", nil
	}
	var node corev1.Node
	err := p.API.Core().Get().MaxRetries(0).Resource("nodes").Name(p.Waiting.Spec.NodeName).Do(ctx).Into(&node)
	if err != nil && !apierrors.IsForbidden(err) && !apierrors.IsNotFound(err) {
		return "", fmt.Errorf("get Node: %w", err)
	}
	for _, u := range uses {
		for _, image := range node.Status.Images {
			hasName := func(suffix string) bool {
				return slices.ContainsFunc(image.Names, func(name string) bool { return strings.HasSuffix("/"+name, suffix) })
			}
			if hasName("/"+u.withTag()) && !hasName("@"+digests[u.by]) {
				return fmt.Sprintf("node %q has another image under the name %q", node.Name, *u.image), nil
			}
		}
	}
	return "", nil
}

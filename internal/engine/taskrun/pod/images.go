package pod

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/imageconfig"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// An ImageLookup holds what a registry has returned for an image. A failed lookup is kept too, because a pod may not need the answer.
type ImageLookup struct {
	Image imageconfig.Image
	Err   error
}

// defaultCommand returns the command for a step that specifies none. As in Tekton, an image without
// an Entrypoint uses its Cmd, even if the step has args.
func defaultCommand(i imageconfig.Image, hasArgs bool) []string {
	switch {
	case len(i.Entrypoint) == 0:
		return i.Cmd
	case hasArgs:
		return i.Entrypoint
	default:
		return append(slices.Clip(i.Entrypoint), i.Cmd...)
	}
}

// architectureFlags returns flags that give the entrypoint the image's default command for each other CPU
// architecture. The entrypoint picks the command at run time, because the node is not known when the pod is built.
func architectureFlags(i imageconfig.Image, hasArgs bool) (flags []string) {
	for _, architecture := range slices.Sorted(maps.Keys(i.Architectures)) {
		command := defaultCommand(i.Architectures[architecture], hasArgs)
		if len(command) == 0 {
			command = []string{""} // fail the step on that architecture, instead of running another architecture's command
		}
		for _, word := range command {
			flags = append(flags, podflag.ArchWord, architecture+"="+word)
		}
	}
	if flags != nil {
		flags = append(flags, podflag.DefaultWords, strconv.Itoa(len(defaultCommand(i, hasArgs))))
	}
	return flags
}

func (s mergedStep) needsImageCommand() bool {
	return s.Script == "" && len(s.container.Command) == 0
}

// imagesToLookUp returns the distinct images that still need a lookup.
func (b podBuilder) imagesToLookUp(inputs resolvedPodInputs) []string {
	var images []string
	pins := b.pinsImages()
	needsDigest := func(image string, policy corev1.PullPolicy) bool { return pins && pullsTag(image, policy) }
	for _, step := range inputs.steps {
		c := step.container
		needed := step.needsImageCommand() || needsDigest(c.Image, c.ImagePullPolicy)
		if _, known := b.Images[c.Image]; needed && !known {
			images = appendIfMissing(images, c.Image)
		}
	}
	for _, sidecar := range b.Spec.Sidecars {
		isWriter := sidecar.ImagePullPolicy != corev1.PullNever && b.writesToRegistryWorkspace(sidecar, inputs.workspaces)
		needed := isWriter || b.canSuperviseSidecar(sidecar) || needsDigest(sidecar.Image, sidecar.ImagePullPolicy)
		if _, known := b.Images[sidecar.Image]; needed && !known {
			images = appendIfMissing(images, sidecar.Image)
		}
	}
	return images
}

func (b podBuilder) pinsImages() bool {
	return slices.ContainsFunc(b.Config.Features, func(f Feature) bool { return f.PinImages != nil && f.PinImages(b.Input) })
}

func hasDigest(image string) bool { return strings.Contains(image, "@") }

// pullsTag reports whether a container's image is one that a registry resolves.
func pullsTag(image string, policy corev1.PullPolicy) bool {
	return !hasDigest(image) && policy != corev1.PullNever
}

// pinImages makes each container run the image that its lookup found, although a node may have an older one under the same tag.
func (b podBuilder) pinImages(containers []corev1.Container) {
	for i := range containers {
		c := &containers[i]
		switch lookup := b.Images[c.Image]; {
		case !pullsTag(c.Image, c.ImagePullPolicy), lookup.Err != nil:
		case lookup.Image.Pinned != "":
			c.Image = lookup.Image.Pinned
		default: // a mirror has answered, so the node must ask for the tag
			c.ImagePullPolicy = corev1.PullAlways
		}
	}
}

// ImageOf returns the image that a step or sidecar runs, with its digest. The caller's hook PinImages must have returned true.
func (d *Draft) ImageOf(c corev1.Container) (string, error) {
	switch lookup := d.Images[c.Image]; {
	case hasDigest(c.Image):
		return c.Image, nil
	case c.ImagePullPolicy == corev1.PullNever:
		return "", fmt.Errorf("only the node knows the image %q", c.Image)
	case lookup.Err != nil:
		return "", fmt.Errorf("cannot look up the image %q: %w", c.Image, lookup.Err)
	default:
		return c.Image + "@" + lookup.Image.Digest, nil
	}
}

// resolveCommands gives each step that has no command or script the default command of its image.
func (b podBuilder) resolveCommands(steps []mergedStep) error {
	for i := range steps {
		if !steps[i].needsImageCommand() {
			continue
		}
		lookup := b.Images[steps[i].container.Image]
		if err := steps[i].applyImageLookup(lookup); err != nil {
			return b.imageLookupError(layout.StepName(steps[i].Step, i), steps[i].container.Image, err)
		}
	}
	return nil
}

var errNoCommand = errors.New("the image has no entrypoint or command")

func (s *mergedStep) applyImageLookup(lookup ImageLookup) error {
	if lookup.Err != nil {
		return lookup.Err
	}
	s.container.Command = defaultCommand(lookup.Image, len(s.container.Args) > 0)
	if len(s.container.Command) == 0 {
		return errNoCommand
	}
	s.architectureFlags = architectureFlags(lookup.Image, len(s.container.Args) > 0)
	s.container.Image = cmp.Or(lookup.Image.Pinned, s.container.Image)
	return nil
}

func (b podBuilder) imageLookupError(step, image string, err error) error {
	if errors.Is(err, imageconfig.ErrNoImage) || errors.Is(err, errNoCommand) {
		return failure.Newf(crds.TaskRunReasonPodCreationFailed,
			"failed to create task run pod %q: step %q has neither command nor script, "+
				"and the entrypoint of image %q cannot be determined; set command or script: %v", b.Run.Name, step, image, err)
	}
	return fmt.Errorf("step %q has neither command nor script, and the entrypoint of image %q could not be looked up: %w", step, image, err)
}

func appendIfMissing(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

// hasSingleCommand reports whether the lookup has succeeded, and the image's command is the same for every architecture.
func (l ImageLookup) hasSingleCommand() bool { return l.Err == nil && len(l.Image.Architectures) == 0 }

package pod

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/imageconfig"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/layout"
)

// An ImageLookup is the result of looking up one image.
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
			flags = append(flags, "-arch_word", architecture+"="+word)
		}
	}
	if flags != nil {
		flags = append(flags, "-default_words", strconv.Itoa(len(defaultCommand(i, hasArgs))))
	}
	return flags
}

func (s mergedStep) needsImageCommand() bool {
	return s.Script == "" && len(s.container.Command) == 0
}

// imagesToLookUp returns the distinct images that still need a lookup.
func (b podBuilder) imagesToLookUp(inputs resolvedPodInputs) []string {
	var images []string
	for _, step := range inputs.steps {
		if _, known := b.Images[step.container.Image]; step.needsImageCommand() && !known {
			images = appendIfMissing(images, step.container.Image)
		}
	}
	for _, sidecar := range b.Spec.Sidecars {
		isWriter := sidecar.ImagePullPolicy != corev1.PullNever && b.writesToRegistryWorkspace(sidecar, inputs.workspaces)
		if _, known := b.Images[sidecar.Image]; (isWriter || b.canSuperviseSidecar(sidecar)) && !known {
			images = appendIfMissing(images, sidecar.Image)
		}
	}
	return images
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

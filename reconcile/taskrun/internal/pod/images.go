package pod

import (
	"errors"
	"fmt"
	"slices"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/layout"
)

// ErrNoImage is the permanent error of an image lookup.
var ErrNoImage = errors.New("no such image")

// Image holds the fields of taskrun.Image.
type Image struct {
	Pinned     string
	Entrypoint []string
	Cmd        []string
	StopSignal string
}

// ImageLookup is the outcome of one look-up.
type ImageLookup struct {
	Image Image
	Err   error
}

// command is what stands before the args of a step. As in Tekton, Cmd takes the
// place of an entrypoint that is not there even where the step has args.
func (i Image) command(hasArgs bool) []string {
	switch {
	case len(i.Entrypoint) == 0:
		return i.Cmd
	case hasArgs:
		return i.Entrypoint
	default:
		return append(slices.Clip(i.Entrypoint), i.Cmd...)
	}
}

// needsEntrypoint: neither command nor script says what the step runs.
func (s mergedStep) needsEntrypoint() bool {
	return s.Script == "" && len(s.container.Command) == 0
}

// missingImages are the images of steps and sidecars without command and script that have
// not been looked up in this reconcile, each once.
func (b builder) missingImages(steps []mergedStep) []string {
	var images []string
	for _, step := range steps {
		if _, known := b.Images[step.container.Image]; step.needsEntrypoint() && !known {
			images = appendOnce(images, step.container.Image)
		}
	}
	for _, sidecar := range b.Spec.Sidecars {
		if _, known := b.Images[sidecar.Image]; b.maySupervise(sidecar) && !known {
			images = appendOnce(images, sidecar.Image)
		}
	}
	return images
}

// resolveCommands gives steps the command of their image. The error is a refusal
// where the image cannot be had, and something else where it may be had later.
func (b builder) resolveCommands(steps []mergedStep) error {
	for i := range steps {
		if !steps[i].needsEntrypoint() {
			continue
		}
		lookup := b.Images[steps[i].container.Image]
		if err := steps[i].applyImage(lookup); err != nil {
			return b.imageError(layout.StepName(steps[i].Step, i), steps[i].container.Image, err)
		}
	}
	return nil
}

var errNoCommand = errors.New("the image has no entrypoint or command")

func (s *mergedStep) applyImage(lookup ImageLookup) error {
	if lookup.Err != nil {
		return lookup.Err
	}
	s.container.Command = lookup.Image.command(len(s.container.Args) > 0)
	if len(s.container.Command) == 0 {
		return errNoCommand
	}
	if lookup.Image.Pinned != "" {
		s.container.Image = lookup.Image.Pinned
	}
	return nil
}

func (b builder) imageError(step, image string, err error) error {
	if errors.Is(err, ErrNoImage) || errors.Is(err, errNoCommand) {
		return failure.Newf(crds.TaskRunReasonPodCreationFailed,
			"failed to create task run pod %q: step %q has neither command nor script, and the entrypoint of image %q cannot be determined; set command or script: %v", b.Run.Name, step, image, err)
	}
	return fmt.Errorf("step %q has neither command nor script, and the entrypoint of image %q could not be looked up: %w", step, image, err)
}

func appendOnce(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

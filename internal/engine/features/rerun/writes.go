package rerun

import (
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/origin"
	"millrace/internal/formats/podflag"
)

// This file records in crds.StatusWrites whether an attempt has changed the PVCs of its pipeline. The last step's entrypoint finds that out.

// isPipelineClaim reports whether a PVC was created for a TaskRun's pipeline. A child does not know which PVC holds an upload, so in such a run all count.
func isPipelineClaim(run *crds.TaskRun, name string) bool {
	return origin.Parent(crds.KindTaskRun, run) != nil &&
		(run.Annotations[crds.AnnotationLocalSource] != "" || slices.Contains(strings.Split(run.Annotations[crds.AnnotationPipelineClaims], ","), name))
}

// writableClaims returns the pipeline's PVCs among volumes, by the volume's name.
func writableClaims(run *crds.TaskRun, volumes []corev1.Volume) map[string]string {
	claims := map[string]string{}
	for _, v := range volumes {
		if claim := v.PersistentVolumeClaim; claim != nil && !claim.ReadOnly && isPipelineClaim(run, claim.ClaimName) {
			claims[v.Name] = claim.ClaimName
		}
	}
	return claims
}

// askForWrites makes the last step check each of its mounts of a PVC that a step can write to.
func askForWrites(d *pod.Draft) (a pod.Addition) {
	claims := writableClaims(d.Run, d.Volumes)
	if len(claims) == 0 || len(d.Steps) == 0 {
		return a
	}
	last := len(d.Steps) - 1
	a.Steps = make([]pod.StepAddition, len(d.Steps))
	for _, m := range d.Steps[last].VolumeMounts {
		if claim := claims[m.Name]; claim != "" && canWrite(d.Steps, m.Name) {
			a.Steps[last].Flags = append(a.Steps[last].Flags, podflag.CheckWrites, pod.EscapeDollars(claim+"="+path.Join("/", m.MountPath)))
		}
	}
	return a
}

func canWrite(containers []corev1.Container, volume string) bool {
	return slices.ContainsFunc(containers, func(c corev1.Container) bool {
		return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == volume && !m.ReadOnly })
	})
}

// recordWrites replaces the report of the previous attempt.
func recordWrites(pl *planner.Planner, out *planner.Outcome) {
	var lines []string
	switch {
	case ranNoCommand(pl, out.Status):
		for _, b := range pl.Run.Spec.Workspaces {
			if claim := b.PersistentVolumeClaim; claim != nil && isPipelineClaim(pl.Run, claim.ClaimName) {
				lines = append(lines, claim.ClaimName+" "+rerunplan.Unchanged)
			}
		}
	case pl.OwnsPod():
		lines = writesOf(pl.Pod, writableClaims(pl.Run, pl.Pod.Spec.Volumes))
	}
	if len(lines) > 0 {
		out.Status.Annotations = collect.Merged(out.Status.Annotations, map[string]string{crds.StatusWrites: strings.Join(lines, "\n")})
	} else if _, ofEarlierAttempt := out.Status.Annotations[crds.StatusWrites]; ofEarlierAttempt {
		out.Status.Annotations = maps.Clone(out.Status.Annotations)
		delete(out.Status.Annotations, crds.StatusWrites)
	}
}

// ranNoCommand reports whether the attempt had no pod, or one that is stuck before its first step, as after a failed image pull.
func ranNoCommand(pl *planner.Planner, s crds.TaskRunStatus) bool {
	switch {
	case pl.AttemptStarted():
		return false
	case pl.Pod == nil:
		return s.PodName == ""
	default:
		if !pl.OwnsPod() || !pl.PodFromServer {
			return false
		}
		cannotStart := status.StuckReason(pl.Pod) != "" && !status.PodStarted(pl.Pod)
		return cannotStart && s.TaskSpec != nil && len(s.TaskSpec.Sidecars) == 0
	}
}

// writesOf returns the last step's report, after a line for each PVC that it does not cover.
func writesOf(p *corev1.Pod, claims map[string]string) (lines []string) {
	steps := collect.Filter(p.Spec.Containers, func(c corev1.Container) bool { return layout.IsStep(c.Name) })
	if len(claims) == 0 || len(steps) == 0 {
		return nil
	}
	last := steps[len(steps)-1]
	for _, c := range slices.Concat(p.Spec.InitContainers, p.Spec.Containers) {
		for _, m := range c.VolumeMounts {
			switch claim := claims[m.Name]; {
			case claim == "" || m.ReadOnly: // the container cannot write to a PVC here
			case c.Name == last.Name || c.Name == layout.ResultsSidecarName:
			case strings.HasPrefix(c.Name, layout.SidecarPrefix):
				lines = pod.AppendNew(lines, claim+" "+rerunplan.Unknown+" a sidecar can write to it")
			case layout.IsStep(c.Name) && (m.SubPathExpr != "" || !slices.Equal(mountsBelow(c, m.MountPath), mountsBelow(last, m.MountPath))):
				lines = pod.AppendNew(lines, claim+" "+rerunplan.Unknown+" the last step checks it, and does not mount it like "+c.Name)
			}
		}
	}
	if exit := status.ContainerStatus(p, last.Name).State.Terminated; exit != nil {
		lines = slices.AppendSeq(lines, strings.FieldsFuncSeq(status.InternalEntry(exit.Message, "Writes"), func(r rune) bool { return r == '\n' }))
	}
	return lines
}

// mountsBelow lists what a container mounts at dir or below it. Containers with equal lists see the same files there.
func mountsBelow(c corev1.Container, dir string) (mounts [][3]string) {
	for _, m := range c.VolumeMounts {
		if at := path.Join("/", m.MountPath); strings.HasPrefix(at+"/", path.Join("/", dir)+"/") {
			mounts = append(mounts, [3]string{at, m.Name, m.SubPath + m.SubPathExpr})
		}
	}
	slices.SortFunc(mounts, func(a, b [3]string) int { return slices.Compare(a[:], b[:]) })
	return mounts
}

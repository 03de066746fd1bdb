package masking

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/runstatus"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/podflag"
	"millrace/internal/formats/secretfiles"
)

// This file moves the locations of the secrets in workspaces from run to run; see package secretfiles. A run's annotation has those
// that earlier tasks have left, and its status annotation has those that the run has left.

// filesResult names a pseudo-result of a child, which holds its locations. A rerun reuses it with the other results.
const filesResult = "(secret files)"

// sharedMounts returns a container's mounts of the workspaces whose files other tasks get too.
func sharedMounts(d *pod.Draft, c corev1.Container) (mounts []corev1.VolumeMount) {
	if d.Run.Labels[crds.LabelPipelineTask] == "" {
		return nil
	}
	var shared []string
	for _, v := range d.Workspaces.Volumes() {
		if v.PersistentVolumeClaim != nil {
			shared = append(shared, v.Name)
		}
	}
	for _, w := range d.Workspaces.Registry.Workspaces {
		shared = append(shared, d.Workspaces.VolumeName(w))
	}
	for _, m := range c.VolumeMounts {
		if slices.Contains(shared, m.Name) {
			mounts = append(mounts, m)
		}
	}
	return mounts
}

// canReadEarlierSecrets reports whether a container mounts a workspace, and an earlier task has left a secret in one.
func canReadEarlierSecrets(d *pod.Draft, c corev1.Container) bool {
	return len(secretfiles.Locations(d.Run.Annotations[crds.AnnotationSecretFiles])) > 0 && len(sharedMounts(d, c)) > 0
}

// workspaceOptions makes a filter read the secrets that earlier tasks have left in its container's workspaces. With search, the filter
// also reports those that its step leaves.
func workspaceOptions(d *pod.Draft, c corev1.Container, search bool) (options []string) {
	mounts := sharedMounts(d, c)
	if canReadEarlierSecrets(d, c) {
		options = append(options, podflag.MaskEarlier+"="+d.Run.Annotations[crds.AnnotationSecretFiles])
	}
	if search && canWrite(mounts) {
		options = append(options, podflag.MaskSearch)
		if len(d.Status.RetriesStatus) > 0 { // the failed attempt may have been killed before its report
			options = append(options, podflag.MaskAllFiles)
		}
	}
	if len(options) == 0 {
		return nil
	}
	for _, m := range mounts {
		options = append(options, podflag.MaskShared+"="+validation.InContainer(m.MountPath)+"="+strings.ReplaceAll(m.SubPath, "=", "%3D"))
	}
	return options
}

func canWrite(mounts []corev1.VolumeMount) bool {
	return slices.ContainsFunc(mounts, func(m corev1.VolumeMount) bool { return !m.ReadOnly })
}

func searchesForSecrets(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Spec.Containers, func(c corev1.Container) bool { return slices.Contains(c.Args, podflag.MaskSearch) })
}

// recordLocations stores where the steps have left secrets. Until each has reported, the list is incomplete, and it stays so if the pod vanishes.
func recordLocations(pl *planner.Planner, s crds.TaskRunStatus) crds.TaskRunStatus {
	if !pl.OwnsPod() {
		return s
	}
	var lists []string
	for _, l := range secretfiles.Locations(s.Annotations[crds.AnnotationSecretFiles]) { // those of the earlier attempts
		lists = append(lists, l.String())
	}
	if pl.Pod.Annotations[crds.AnnotationSidecarSecrets] != "" || lostRegisteredSecrets(s) {
		lists = append(lists, secretfiles.Unknown)
	}
	for _, c := range pl.Pod.Spec.Containers {
		report, skipped := status.SecretFiles(pl.Pod, c.Name)
		hasNothingToReport := skipped && len(s.RetriesStatus) == 0 // in a retry, the step also reports for the failed attempt
		if report == "" && !hasNothingToReport && slices.Contains(c.Args, podflag.MaskSearch) {
			report = secretfiles.Unknown
		}
		lists = append(lists, report)
	}
	if list := secretfiles.Join(lists...); list != s.Annotations[crds.AnnotationSecretFiles] {
		s.Annotations = collect.Merged(s.Annotations, map[string]string{crds.AnnotationSecretFiles: list})
		if list == "" {
			delete(s.Annotations, crds.AnnotationSecretFiles)
		}
	}
	return s
}

// lostRegisteredSecrets reports whether an earlier attempt could not report a value that it obtained itself. A retry cannot search for it.
func lostRegisteredSecrets(s crds.TaskRunStatus) bool {
	isIncomplete := func(attempt crds.TaskRunStatus) bool {
		return secretfiles.HasUnknown(attempt.Annotations[crds.AnnotationSecretFiles])
	}
	return slices.ContainsFunc(s.RetriesStatus, isIncomplete) && s.TaskSpec != nil && slices.ContainsFunc(s.TaskSpec.Steps, pod.RegistersSecrets)
}

// recordUnseenPod marks the list as incomplete if the attempt's pod may have run, and vanished before recordLocations saw it.
func recordUnseenPod(pl *planner.Planner, out *planner.Outcome) {
	run := pl.Run
	unseen := !pl.OwnsPod() && len(run.Status.Steps) == 0 && pl.AttemptStarted()
	if !unseen || run.Labels[crds.LabelPipelineTask] == "" || !bindsSharedWorkspace(run.Annotations, run.Spec.Workspaces) {
		return
	}
	if last := pl.DeletedPod; last == nil || searchesForSecrets(last) || last.Annotations[crds.AnnotationSidecarSecrets] != "" {
		list := secretfiles.Join(out.Status.Annotations[crds.AnnotationSecretFiles], secretfiles.Unknown)
		out.Status.Annotations = collect.Merged(out.Status.Annotations, map[string]string{crds.AnnotationSecretFiles: list})
	}
}

// bindsSharedWorkspace reports whether a child run with these annotations and bindings has a PVC or a registry workspace.
func bindsSharedWorkspace(annotations map[string]string, bindings []crds.WorkspaceBinding) bool {
	assigned := map[string]string{crds.AnnotationWorkspaceInputs: annotations[crds.AnnotationWorkspaceInputs]}
	registry, _ := crds.RegistryWorkspacesOf(assigned, nil) // an invalid value fails the run
	return slices.ContainsFunc(bindings, isPVC) || len(registry.Workspaces) > 0
}

// awaitLocations delays the end of a cancelled or timed-out attempt until its stopped steps have reported where they left secrets.
func awaitLocations(pl *planner.Planner, out planner.Outcome) (planner.Plan, bool) {
	stopped := pl.State == planner.Cancelled || pl.State == planner.TimedOut
	if !searchesForSecrets(pl.Pod) || !stopped {
		return planner.Plan{}, false
	}
	if mayStillReport := status.MayBeAhead(pl.Pod) && pl.NodeProblem() == ""; !mayStillReport {
		return planner.Plan{}, false
	}
	return pl.StopAndAwaitReport(out, planner.StoppedAttempt{NeedsReport: true}), true
}

func isPVC(w crds.WorkspaceBinding) bool {
	return w.PersistentVolumeClaim != nil || w.VolumeClaimTemplate != nil
}

func sharesWorkspaces(run *crds.PipelineRun) bool {
	return slices.ContainsFunc(run.Spec.Workspaces, isPVC) || len(crds.StoredRegistryWorkspaces(run).Workspaces) > 0
}

// missingReports is the note of a task that starts in a run with shared workspaces. It is secretfiles.Unknown if a child was deleted.
type missingReports string

// readLocations has the run read the results of every completed child. A task also sees the files of tasks that it does not depend on.
func readLocations(d *dag.DAG, _ *dag.Task, all *notes.Set) *failure.Failure {
	if sharesWorkspaces(d.Scope.Run) {
		all.Put(readCompleted(d, false))
	}
	return nil
}

// readCompleted adds to d.NeededResults. With final, a child that still runs counts as missing.
func readCompleted(d *dag.DAG, final bool) (missing missingReports) {
	for _, t := range d.Tasks {
		for _, r := range t.Runs {
			switch {
			case r.Kind == crds.KindCustomRun:
			case r.Child != nil && r.Child.Done():
				d.ResultsOf(r.Name)
			case r.Child == nil && d.Gone[r.Name], r.Child != nil && final:
				missing = secretfiles.Unknown
			}
		}
	}
	return missing
}

// knownLocations returns the locations that the run has inherited, and those in the results that it has read.
func knownLocations(run *crds.PipelineRun, read map[string][]crds.TaskRunResult, missing missingReports) string {
	return secretfiles.Join(append(pseudoResults(read, filesResult), run.Annotations[crds.AnnotationSecretFiles], string(missing))...)
}

func passLocations(parent *crds.PipelineRun, req children.Request, child *metav1.ObjectMeta, spec any) {
	var bindings []crds.WorkspaceBinding
	switch spec := spec.(type) {
	case *crds.TaskRunSpec:
		bindings = spec.Workspaces
	case *crds.PipelineRunSpec:
		bindings = spec.Workspaces
	}
	if !bindsSharedWorkspace(child.Annotations, bindings) {
		return
	}
	list := knownLocations(parent, req.Results, notes.Get[missingReports](req.Notes))
	if slices.ContainsFunc(bindings, isPVC) {
		inherited := secretfiles.ParallelWriter(parent.Annotations[crds.AnnotationSecretFiles])
		list = secretfiles.WithParallelWriter(list, cmp.Or(parallelWriter(parent, req, spec, list), inherited))
	}
	if list != "" {
		metav1.SetMetaDataAnnotation(child, crds.AnnotationSecretFiles, list)
	}
}

// reportLocations gives a nested run's locations to its parent.
func reportLocations(b *runstatus.Builder, r *runstatus.Report) {
	hasTasks := b.DAG != nil && b.DAG.Scope != nil
	if !r.Final || !hasTasks {
		return
	}
	if sharesFilesWithParent := runinfo.IsNested(b.Run) && sharesWorkspaces(b.Run); !sharesFilesWithParent {
		return
	}
	b.NeedsResults = true
	if list := knownLocations(b.Run, b.DAG.Results, readCompleted(b.DAG, true)); list != "" {
		r.Status.Annotations = collect.Merged(r.Status.Annotations, map[string]string{crds.AnnotationSecretFiles: list})
	}
}

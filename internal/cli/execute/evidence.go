package execute

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/cli/runspec"
	"millrace/internal/files/edits"
)

// This file weighs what the steps have found when they checked the files in crds.AnnotationEdits, before and after their commands.

// evidence is what the runs say about their tasks.
type evidence struct {
	verdict

	reports []report // in the order in which the tasks started
	ran     []string // the tasks, without those that failed before a step could report
	skipped []string
}

type report struct {
	edits.Report

	task      string
	isFinally bool
}

func (r report) step() string { return fmt.Sprintf("step %q", r.task+"/"+r.Step) }

// file returns the path of the altered file, without the number of others.
func (r report) file() string {
	file, _, _ := strings.Cut(r.Path, " (one of ")
	return file
}

// gatherEvidence reads runs, which ends with the top-level run.
func gatherEvidence(runs []runspec.Run) (found evidence) {
	var tasks []*crds.TaskRun
	family := familyOf(runs)
	for _, run := range runs {
		switch run := run.(type) {
		case *crds.TaskRun:
			tasks = append(tasks, run)
		case *crds.PipelineRun:
			for _, t := range run.Status.SkippedTasks {
				found.skipped = append(found.skipped, family.prefix(run)+t.Name)
			}
		}
		if len(runspec.Bindings(run)) > 0 {
			found.add(family.unfinished(run))
		}
	}
	slices.SortStableFunc(tasks, func(a, b *crds.TaskRun) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, task := range tasks {
		name, reports := family.name(task), edits.ParseReports(task.Status.Annotations[crds.StatusEdits])
		for _, r := range reports {
			found.reports = append(found.reports, report{r, name, task.Labels[crds.LabelMemberOf] == "finally"})
		}
		if len(reports) > 0 || !task.IsFailed() {
			found.ran = append(found.ran, name)
		}
	}
	return found
}

// judge says what the steps have done to the user's changes. cloned means that a task seems to have put a commit in their place.
//
// A step may write to a changed file for a good reason, so that is only a fact once a step has run on the user's version from start to end.
// The changes are untested if the version before them came back, or if every later step started on other content.
func (found evidence) judge(local localChanges, cloned, allowClone bool) verdict {
	v, named := found.verdict, map[string]bool{}
	reports := slices.DeleteFunc(slices.Clone(found.reports), func(r report) bool { return r.isFinally && r.State != edits.Intact })
	lastIntact, keptAltered := map[string]int{}, map[string]bool{} // by task, and by file
	for i, r := range reports {
		if r.State == edits.Intact && !r.isFinally {
			lastIntact[r.task] = i
		} else if r.When == edits.Before {
			keptAltered[r.file()] = true
		}
	}
	for i, r := range reports {
		if r.State == edits.Intact || named[r.State+r.file()] { // later steps only find what an earlier one did
			continue
		}
		named[r.State+r.file()] = true
		event := fmt.Sprintf("%s was %s %s %s", r.Path, strings.Replace(r.State, edits.Removed, "moved or removed", 1), r.When, r.step())
		isTracked, isChange := local.tracked[path.Base(r.file())]
		var replaced string
		switch {
		case r.State == edits.Reverted && i >= lastIntact[r.task]: // unless its task has put the file back
			replaced = " to the version without your changes"
		case len(lastIntact) > 0:
		case r.State == edits.Removed && cloned:
			replaced = ", and a commit took its place"
		case r.State == edits.Rewritten && isTracked && keptAltered[r.file()]:
			replaced = ", before any other step had run on your version"
		}
		switch {
		case replaced != "" && !allowClone:
			v.failf("%s%s", event, replaced)
		case replaced != "", r.State == edits.Unreadable,
			isChange && len(lastIntact) == 0 && (isTracked || r.State == edits.Removed || keptAltered[r.file()]):
			v.warnf("%s, so your version may not have been tested", event)
		case isChange:
			v.facts = append(v.facts, event)
		}
	}
	return v
}

// lastLine names the tasks whose steps all started with the user's files, the other tasks that ran, and the skipped ones.
// A matrix counts as one task. It returns "" if no step has reported.
func (found evidence) lastLine(subject string) string {
	if len(found.reports) == 0 {
		return ""
	}
	reported, altered := map[string]bool{}, map[string]bool{}
	for _, r := range found.reports {
		reported[r.task], altered[r.task] = true, altered[r.task] || r.When == edits.Before || r.State == edits.Reverted
	}
	var seen, later, unseen []string
	for _, name := range found.ran {
		group := &seen
		if altered[name] {
			group = &later
		} else if !reported[name] {
			group = &unseen
		}
		if task := runspec.Selector(name).Task(); !slices.Contains(*group, task) {
			*group = append(*group, task)
		}
	}
	line := subject + " were seen by " + strings.Join(seen, ", ")
	if len(seen) == 0 {
		line = subject + " were altered during the run"
	}
	for _, part := range []struct {
		label string
		tasks []string
	}{{"an altered version was seen by", later}, {"not seen by", unseen}, {"skipped:", found.skipped}} {
		if len(part.tasks) > 0 {
			line += "; " + part.label + " " + strings.Join(part.tasks, ", ")
		}
	}
	return line
}

// A family knows the parent of each run.
type family struct {
	top       runspec.Run
	pipelines map[string]*crds.PipelineRun
}

// familyOf reads runs, which ends with the top-level run.
func familyOf(runs []runspec.Run) family {
	f := family{runs[len(runs)-1], map[string]*crds.PipelineRun{}}
	for _, run := range runs {
		if run, ok := run.(*crds.PipelineRun); ok && run.Name != "" {
			f.pipelines[run.Name] = run
		}
	}
	return f
}

// name returns the name that the logs and the summary use for a run.
func (f family) name(run runspec.Run) string {
	labels := run.GetLabels()
	if parent := f.pipelines[labels[crds.LabelPipelineRun]]; parent != nil && parent != run {
		return f.prefix(parent) + runspec.ChildName(parent, run)
	}
	return cmp.Or(labels[crds.LabelPipelineTask], labels[crds.LabelTask], run.GetName())
}

// prefix returns what precedes the names of a pipeline's tasks.
func (f family) prefix(pipeline *crds.PipelineRun) string {
	if pipeline == f.top {
		return ""
	}
	return f.name(pipeline) + "/"
}

// unfinished names a task, or each of its steps, that did not run to its end. A failure needs no warning if the top-level run failed too.
func (f family) unfinished(run runspec.Run) (v verdict) {
	const ignored = "%s %q failed without failing the run, so it may not have tested your files"
	switch task, ok := run.(*crds.TaskRun); {
	case run.Succeeded().Status == corev1.ConditionFalse && f.top.Succeeded().Status == corev1.ConditionTrue:
		v.warnf(ignored, "task", f.name(run))
	case ok && !task.IsFailed():
		for _, step := range task.Status.Steps {
			if step.IsFailureIgnored() {
				v.warnf(ignored, "step", f.name(run)+"/"+step.Name)
			} else if step.TerminationReason == "Skipped" { // the summary shows only skipped tasks
				v.facts = append(v.facts, fmt.Sprintf("Step %q was skipped", f.name(run)+"/"+step.Name))
			}
		}
	}
	return v
}

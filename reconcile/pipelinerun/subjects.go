package pipelinerun

import (
	"encoding/json"
	"regexp"
	"slices"

	"millrace/crds"
	"millrace/crds/reference"
	"millrace/internal/runs/reuse"
)

// Tekton Chains describes a PipelineRun by its childReferences, which omit reused tasks.
// It would sign a rerun's artifact without the tasks and the commit that built it. A rerun
// therefore moves such results from status.results to this status annotation.
const annotationWithheld = "millrace.dev/withheld-results"

// subjectName matches the results that Chains takes as subjects, in any of its formats.
var subjectName = regexp.MustCompile(`^IMAGES$|(IMAGE_URL|IMAGE_DIGEST|ARTIFACT_URI|ARTIFACT_DIGEST|ARTIFACT_OUTPUTS)$`)

// withholds reports whether a pipeline result is a subject that reused work contributed to.
func (d *decision) withholds(result string, refs []reference.Task) bool {
	if len(d.rerun.Reused) == 0 || !subjectName.MatchString(result) {
		return false
	}
	affected := d.affectedByReuse()
	return slices.ContainsFunc(refs, func(r reference.Task) bool { return affected[d.task(r.Task)] })
}

// affectedByReuse returns the reused tasks and all tasks downstream of them. Data also
// flows through workspaces, so runAfter counts as much as a result reference.
func (d *decision) affectedByReuse() map[*task]bool {
	affected := map[*task]bool{}
	for _, t := range d.order {
		affected[t] = len(d.rerun.Reused[t.Name]) > 0 || d.needsOne(t, func(n *task) bool { return affected[n] })
	}
	for _, t := range d.tasks[len(d.order):] {
		affected[t] = true
	}
	return affected
}

// storeWithheld adds the withheld results to the annotations of a completed run.
func (d *decision) storeWithheld(annotations map[string]string) {
	if len(d.rerun.withheld) == 0 {
		return
	}
	raw, err := json.Marshal(d.rerun.withheld)
	if err != nil {
		panic(err) // of strings only
	}
	annotations[annotationWithheld] = string(raw)
}

func withheldNote(results []crds.PipelineRunResult) string {
	names := make([]string, len(results))
	for i, r := range results {
		names[i] = r.Name
	}
	return "; results moved to status.annotations[" + annotationWithheld + "] because their provenance would lack the reused tasks: " + reuse.List(names)
}

// annotationSigned set to "failed" makes Chains leave a run unsigned.
const annotationSigned = "chains.tekton.dev/signed"

// withoutAttestation keeps Chains from signing a rerun if one of its own TaskRuns reports a
// subject that reused work contributed to. With deep inspection, Chains would take that
// subject although status.results omits it. The TaskRun is still signed.
func (d *decision) withoutAttestation(p Plan) Plan {
	last := slices.IndexFunc(p.Actions, func(a Action) bool {
		patch, ok := a.(PatchStatus)
		return ok && patch.Status.CompletionTime != nil
	})
	if last < 0 || len(d.rerun.Reused) == 0 || d.Run.Annotations[annotationSigned] != "" {
		return p
	}
	affected := d.affectedByReuse()
	var unread []string
	for _, c := range d.Children {
		if c.Kind != crds.KindTaskRun || !c.done() || !affected[d.task(c.PipelineTask)] {
			continue
		}
		results, read := d.Results[c.Name]
		if !read {
			unread = append(unread, c.Name)
		}
		if slices.ContainsFunc(results, func(r crds.TaskRunResult) bool { return subjectName.MatchString(r.Name) }) {
			p.Actions = slices.Insert(p.Actions, last, Action(PatchMetadata{Annotations: map[string]string{annotationSigned: "failed"}}))
			return p
		}
	}
	if len(unread) > 0 {
		slices.Sort(unread)
		return Plan{Why: "task results may be subjects of provenance", Results: unread}
	}
	return p
}

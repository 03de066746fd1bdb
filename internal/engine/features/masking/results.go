package masking

import (
	"encoding/json"
	"slices"
	"strings"
	"unicode"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/children"
	pipelineplanner "millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runstatus"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/secretmarks"
)

// This file moves the marks of the secrets in results from run to run; see package secretmarks. A run's annotation has the marks for its
// spec, and its status annotation has those for its status.

// marksResult names a pseudo-result of a child, which holds its marks. A rerun reuses it with the other results. No variable can refer to it.
const marksResult = "(secrets)"

// PipelineRuns tells each child which secrets earlier tasks have put in results and workspaces, so that its steps mask those too.
func PipelineRuns() pipelinerun.Feature {
	return pipelinerun.Feature{
		Results: addPseudoResults,
		Plan:    pipelineplanner.Feature{Start: recordParallelWriters, BeforeTask: readLocations},
		Children: children.Feature{Finish: func(parent *crds.PipelineRun, req children.Request, child *metav1.ObjectMeta, spec any) {
			markChild(parent, req, child, spec)
			passLocations(parent, req, child, spec)
		}},
		Report: func(b *runstatus.Builder, r *runstatus.Report) {
			markAndHide(b, r)
			reportLocations(b, r)
			dropParallelWriters(r)
		},
	}
}

func hideInMessage(pl *planner.Planner, message string) string {
	return secretmarks.Parse(pl.Run.Annotations[crds.AnnotationSecretMarks]).Hide(message)
}

// recordMarks stores the marks of the secrets in the results of a TaskRun's attempts.
func recordMarks(pl *planner.Planner, out *planner.Outcome) {
	all := []string{pl.Run.Annotations[crds.AnnotationSecretMarks], out.Status.Annotations[crds.AnnotationSecretMarks]}
	if pl.OwnsPod() {
		for _, report := range status.SecretReports(pl.Pod) {
			all = append(all, report.Marks)
			if report.Marks == "" { // the step could not say which text is secret
				all = append(all, secretmarks.Of(possibleSecrets(report.Results, out.Status.Results)...).String())
			}
		}
	}
	marks := secretmarks.Parse(all...).In([]any{out.Status.Results, out.Status.Steps, out.Status.Artifacts})
	if len(marks) > 0 {
		out.Status.Annotations = collect.Merged(out.Status.Annotations, map[string]string{crds.AnnotationSecretMarks: marks.String()})
	}
}

// possibleSecrets returns the texts of a step's results, the elements of those that are JSON, and each word in them that could be a token.
// A step reports no texts if the results sidecar does that.
func possibleSecrets(reported []string, ofTask []crds.TaskRunResult) (texts []string) {
	if len(reported) == 0 {
		reported = secretmarks.Strings(collect.Map(ofTask, func(r crds.TaskRunResult) crds.ParamValue { return r.Value }))
	}
	for _, text := range reported {
		texts = slices.Concat(texts, []string{text}, secretmarks.Strings(json.RawMessage(text)))
		for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`"'\,;:=&?/@`, r) }) {
			if strings.ContainsFunc(word[1:], unicode.IsLetter) && strings.ContainsFunc(word[1:], func(r rune) bool { return !unicode.IsLower(r) }) {
				texts = append(texts, word)
			}
		}
	}
	return texts
}

// knownMarks returns the marks of the run's own params, and of the results that it has read. It has read every result that it uses.
func knownMarks(run *crds.PipelineRun, read map[string][]crds.TaskRunResult) secretmarks.Set {
	all := append(pseudoResults(read, marksResult), run.Annotations[crds.AnnotationSecretMarks], run.Status.Annotations[crds.AnnotationSecretMarks])
	return secretmarks.Parse(all...)
}

// pseudoResults returns the value of each child's result with this name.
func pseudoResults(read map[string][]crds.TaskRunResult, name string) (values []string) {
	for _, results := range read {
		if i := slices.IndexFunc(results, func(r crds.TaskRunResult) bool { return r.Name == name }); i >= 0 {
			values = append(values, results[i].Value.StringVal)
		}
	}
	return values
}

// markChild also hides secrets in the list of failures, which can quote why another child was invalid.
func markChild(parent *crds.PipelineRun, req children.Request, child *metav1.ObjectMeta, spec any) {
	if len(req.Task.Refs) == 0 && !req.Task.Final && parent.Annotations[crds.AnnotationSecretMarks] == "" { // no result can reach the task
		return
	}
	known := knownMarks(parent, req.Results)
	if marks := known.In(spec); len(marks) > 0 {
		metav1.SetMetaDataAnnotation(child, crds.AnnotationSecretMarks, marks.String())
	}
	if list := child.Annotations[crds.AnnotationFailures]; list != "" {
		child.Annotations[crds.AnnotationFailures] = known.Hide(list)
	}
}

// markAndHide hides secrets in a PipelineRun's message. Its results, when expressions and display names keep their values, as in Tekton.
func markAndHide(b *runstatus.Builder, r *runstatus.Report) {
	var read map[string][]crds.TaskRunResult
	if b.DAG != nil {
		read = b.DAG.Results
	}
	known := knownMarks(b.Run, read)
	r.Condition.Message = known.Hide(r.Condition.Message)
	if marks := known.In(r.Status); len(marks) > 0 {
		r.Status.Annotations = collect.Merged(r.Status.Annotations, map[string]string{crds.AnnotationSecretMarks: marks.String()})
	}
}

package preflight

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/version"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/variables"
)

// Millrace follows Tekton's newest release. This file finds the definitions to which an older release gives other values.

// tektonIsBefore reports whether Tekton is installed, and is not known to be the given release or a later one.
func (c *checker) tektonIsBefore(release string) bool {
	installed, err := version.ParseGeneric(c.report.Tekton)
	return c.tekton != nil && (err != nil || installed.LessThan(version.MustParseGeneric(release)))
}

func (c *checker) warnIfTektonIsBefore(release string, subject findingSubject, change, fix string) {
	if c.tektonIsBefore(release) {
		c.report.addFinding(Warning, subject.name, "as in Tekton "+release+", "+change, fix)
	}
}

// checkChangesOfTekton checks one mapping inside owner. field is the name of the field that holds it.
func (c *checker) checkChangesOfTekton(subject findingSubject, owner *unstructured.Unstructured, field string, fields map[string]any) {
	switch field {
	case "steps", "stepTemplate":
		c.checkStep(subject, owner, decodeLeniently[crds.Step](fields))
	case "taskRef":
		c.checkSharedTask(subject, owner, decodeLeniently[crds.TaskRef](fields))
	case "matrix":
		if matrix := decodeLeniently[crds.Matrix](fields); runinfo.EntryNames(&matrix) != nil {
			c.warnIfTektonIsBefore("v1.19", subject,
				"the runs of a matrix with named include entries get those names, and their results are in the order of the names",
				"update whatever relies on the runs' names or on the order of their results, or remove the name of an entry")
		}
	}
}

// decodeLeniently ignores errors. A custom task can have other data under the same field name, and validation reports the rest.
func decodeLeniently[T any](fields map[string]any) (value T) {
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &value)
	return value
}

func (c *checker) checkStep(subject findingSubject, owner *unstructured.Unstructured, step crds.Step) {
	c.checkStepResults(subject, step)
	if step.Ref != nil && step.Ref.Resolver == "" && owner.GetKind() == crds.KindTask {
		c.tasksWithActions[owner.GetName()] = append(c.tasksWithActions[owner.GetName()], owner.GetNamespace())
	}
}

// checkStepResults warns if a step reads a step result without an index or a key.
func (c *checker) checkStepResults(subject findingSubject, step crds.Step) {
	texts := slices.Concat(step.Command, step.Args)
	for _, env := range step.Env {
		texts = append(texts, env.Value)
	}
	for _, when := range step.When {
		texts = slices.Concat(texts, when.Values, []string{when.Input, when.CEL})
	}
	visit := func(name string) {
		if _, result, _ := strings.Cut(name, ".results."); reference.IsStepResult(name) && !strings.ContainsAny(result, ".[") {
			c.warnIfTektonIsBefore("v1.20", subject,
				"a step result without an index or key is the text of its file, so a JSON string keeps its quotes, and null is not empty",
				"nothing, unless a step writes such a value; then write plain text, for example with jq -j")
		}
	}
	for _, text := range texts {
		reference.Each(text, visit)
	}
	for _, param := range step.Params {
		reference.EachOf(param.Value, visit)
	}
}

// checkSharedTask warns if a reference to the cluster resolver can select a Task of another namespace that refers to StepActions by name.
// It relies on checkObjects, which visits all Tasks first. A param that is not a literal can have any value.
func (c *checker) checkSharedTask(subject findingSubject, owner *unstructured.Unstructured, ref crds.TaskRef) {
	if ref.Resolver != crds.ResolverCluster {
		return
	}
	params := variables.Values(nil, ref.Params)
	canBe := func(param, value string) bool {
		written := params[param].StringVal
		return written == value || written == "" || strings.Contains(written, "$(")
	}
	for name, namespaces := range c.tasksWithActions {
		for _, namespace := range namespaces {
			isRunsOwn := isRun(owner) && owner.GetNamespace() == namespace // a Pipeline can run in any namespace
			if !canBe("name", name) || !canBe("namespace", namespace) || isRunsOwn {
				continue
			}
			c.warnIfTektonIsBefore("v1.20", subject,
				"a run in another namespace takes the StepActions of the Task "+namespace+"/"+name+" from "+namespace+", and not from its own namespace",
				"check that "+namespace+" has the StepActions that these runs should use")
		}
	}
}

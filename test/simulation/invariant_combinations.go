package simulation

import (
	"encoding/base64"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// noFalseSuccess checks invariant I29: a task that is reported as succeeded ran all its matrix combinations. It compares the user's spec with the
// commands that kubelets started, so it shares no bookkeeping and no matrix code with the controller.
func noFalseSuccess(f *Facts, report report) Check {
	k := successCheck{Facts: f, report: report, records: podRecords{}, definitions: map[definitionKey]crds.PipelineSpec{}, runs: map[types.UID]*requestedRun{}}
	return Check{OnStep: k.seeStep, OnExchange: func(e apiserver.Exchange) {
		if !e.Committed() {
			return
		}
		k.records.see(e)
		if e.After == nil {
			return
		}
		k.seeRequest(e)
		if p := f.parent(e.After); p != nil && e.Before == nil && isRunResource(e.Resource) {
			k.checkStart(k.runs[p.Last.GetUID()], p.Children[e.After.GetUID()], e)
		}
		if before, after, ok := pipelineRunUpdate(e); ok && !before.IsDone() && after.IsDone() {
			k.checkCompletion(k.runs[after.UID], after)
		}
	}}
}

type successCheck struct {
	*Facts

	report      report
	records     podRecords
	definitions map[definitionKey]crds.PipelineSpec
	runs        map[types.UID]*requestedRun
}

// A definitionKey identifies a Pipeline by its name, or by a resolver and its first param.
type definitionKey struct{ namespace, resolver, name string }

// A requestedRun holds a PipelineRun's spec as the user submitted it, and the step commands that have run for it.
type requestedRun struct {
	*PipelineRun

	embedded *crds.PipelineSpec
	ref      definitionKey
	source   *requestedRun         // the run that this one reruns, or nil
	commands map[string][][]string // arguments of the step commands that started, by pipeline task name
}

// seeRequest records the PipelineRuns and Pipelines that users and resolvers provide.
func (k successCheck) seeRequest(e apiserver.Exchange) {
	ns := e.Key.Namespace
	switch {
	case e.Resource == "pipelineruns" && e.Before == nil:
		k.runs[e.After.GetUID()] = k.newRequestedRun(apiserver.As[crds.PipelineRun](e.After))
	case isController(e.Actor):
	case e.Resource == "pipelines":
		k.definitions[definitionKey{ns, "", e.Key.Name}] = apiserver.As[crds.Pipeline](e.After).Spec
	case e.Resource == "resolutionrequests":
		request, pipeline := apiserver.As[crds.ResolutionRequest](e.After), crds.Pipeline{}
		if raw, err := base64.StdEncoding.DecodeString(request.Status.Data); err == nil && json.Unmarshal(raw, &pipeline) == nil &&
			pipeline.Kind == crds.KindPipeline {
			k.definitions[definitionKey{ns, request.Labels[crds.LabelResolver], request.Spec.Params[0].Value.StringVal}] = pipeline.Spec
		}
	}
}

func (k successCheck) newRequestedRun(run *crds.PipelineRun) *requestedRun {
	r := &requestedRun{PipelineRun: k.PipelineRuns[run.UID], embedded: run.Spec.PipelineSpec, commands: map[string][][]string{}}
	if r.Parent != nil { // a nested run's spec comes from the controller, not from a user
		tasks := k.tasksOf(k.runs[r.Parent.Last.GetUID()])
		r.embedded = tasks[slices.IndexFunc(tasks, hasName(r.Parent.Children[run.UID].Task))].PipelineSpec
		return r
	}
	if ref := run.Spec.PipelineRef; ref != nil {
		r.ref = definitionKey{run.Namespace, ref.Resolver, ref.Name}
		if len(ref.Params) > 0 {
			r.ref.name = ref.Params[0].Value.StringVal
		}
	}
	source := types.NamespacedName{Namespace: run.Namespace, Name: run.Annotations[crds.AnnotationRerunOf]}
	for _, other := range k.runs {
		if other.Key == source && !other.Deleted {
			r.source = other
		}
	}
	return r
}

func hasName(name string) func(crds.PipelineTask) bool {
	return func(t crds.PipelineTask) bool { return t.Name == name }
}

func (k successCheck) pipelineOf(r *requestedRun) crds.PipelineSpec {
	if r.embedded != nil {
		return *r.embedded
	}
	spec, known := k.definitions[r.ref]
	if !known {
		k.report("%s runs the Pipeline %v, which no user or resolver has provided", r.Key, r.ref)
	}
	return spec
}

func (k successCheck) tasksOf(r *requestedRun) []crds.PipelineTask {
	spec := k.pipelineOf(r)
	return slices.Concat(spec.Tasks, spec.Finally)
}

// seeStep records a started step command under its pipeline task. For a nested pipeline, it also records it under each enclosing task.
func (k successCheck) seeStep(s kubelet.StepStart) {
	record := k.records[s.UID]
	if record == nil || k.Runs[record.run] == nil {
		return
	}
	for child, p := record.run, k.parent(k.Runs[record.run].Last); p != nil; child, p = p.Last.GetUID(), p.Parent {
		commands, task := k.runs[p.Last.GetUID()].commands, p.Children[child].Task
		commands[task] = append(commands[task], s.Words)
	}
}

// A combination maps each matrix param name to one value. A task without a matrix has a single, empty combination.
type combination map[string]string

func combinations(t crds.PipelineTask) []combination {
	all := []combination{{}}
	if t.Matrix == nil {
		return all
	}
	for _, p := range t.Matrix.Params {
		var longer []combination
		for _, c := range all {
			for _, value := range p.Value.ArrayVal {
				longer = append(longer, combination{p.Name: value})
				maps.Copy(longer[len(longer)-1], c)
			}
		}
		all = longer
	}
	return all
}

// words substitutes the matrix combination's params into the args of the task's first step, and returns the args that changed.
func (c combination) words(t crds.PipelineTask) (words []string) {
	if len(c) == 0 {
		return nil
	}
	var pairs []string
	for name, value := range c {
		pairs = append(pairs, "$(params."+name+")", value)
	}
	for _, arg := range t.TaskSpec.Steps[0].Args {
		if word := strings.NewReplacer(pairs...).Replace(arg); word != arg {
			words = append(words, word)
		}
	}
	return words
}

// ran reports whether a pod started the step for matrix combination c. For a rerun, pods of the original run count too.
func (r *requestedRun) ran(t crds.PipelineTask, c combination) bool {
	want := c.words(t)
	return slices.ContainsFunc(r.commands[t.Name], func(words []string) bool {
		return !slices.ContainsFunc(want, func(word string) bool { return !slices.Contains(words, word) })
	}) || r.source != nil && !r.isFinally(t.Name) && r.source.ran(t, c)
}

// failedVisibly reports whether a child run was created for matrix combination c and then failed or was deleted.
func (k successCheck) failedVisibly(r *requestedRun, t crds.PipelineTask, c combination) bool {
	for uid, child := range r.Children {
		if child.Task != t.Name || !child.failed && !child.deleted {
			continue
		}
		given := combination{}
		if run := k.Runs[uid]; run != nil {
			for _, p := range apiserver.As[crds.TaskRun](run.Last).Spec.Params {
				if _, ok := c[p.Name]; ok {
					given[p.Name] = p.Value.StringVal
				}
			}
		}
		if maps.Equal(given, c) {
			return true
		}
	}
	return r.source != nil && k.failedVisibly(r.source, t, c)
}

// requireAllRan reports a violation if any matrix combination of the task never ran. The claim argument is included in the violation message.
// If mayFail is true, a combination whose TaskRun failed counts as having run.
func (k successCheck) requireAllRan(r *requestedRun, t crds.PipelineTask, mayFail bool, claim string) {
	if t.TaskRef != nil && t.TaskRef.APIVersion != "" {
		return // a custom task has no pods
	}
	missing := slices.DeleteFunc(combinations(t), func(c combination) bool { return r.ran(t, c) || mayFail && k.failedVisibly(r, t, c) })
	if len(missing) > 0 {
		k.report("%s: %s, but these combinations of task %s never ran: %v", r.Key, claim, t.Name, missing)
	}
}

// checkStart checks that the tasks on which a new child run depends have run all their matrix combinations.
func (k successCheck) checkStart(r *requestedRun, c *Child, e apiserver.Exchange) {
	spec := k.pipelineOf(r)
	if i := slices.IndexFunc(spec.Finally, hasName(c.Task)); i >= 0 {
		k.checkResultsUsed(r, text(spec.Finally[i].Params), c.Key.Name+" gets its results")
		if e.Resource == "taskruns" {
			k.checkStatusesRead(r, spec.Finally[i], apiserver.As[crds.TaskRun](e.After))
		}
		return
	}
	predecessors := predecessorsOf(spec, c.Task)
	for _, t := range spec.Tasks {
		if skipped := len(t.When) > 0 && len(r.commands[t.Name]) == 0; !skipped && slices.Contains(predecessors, t.Name) {
			k.requireAllRan(r, t, t.OnError == crds.PipelineTaskContinue, "its dependent "+c.Key.Name+" starts")
		}
	}
}

var statusVariable = regexp.MustCompile(`^\$\(tasks\.(?:([^.]+)\.)?(?:status|reason)\)$`)

// checkStatusesRead checks that a finally task receives the status Succeeded only for tasks that ran all their matrix combinations.
func (k successCheck) checkStatusesRead(r *requestedRun, finally crds.PipelineTask, run *crds.TaskRun) {
	for _, written := range finally.Params {
		i := slices.IndexFunc(run.Spec.Params, func(p crds.Param) bool { return p.Name == written.Name })
		variables, values := strings.Split(written.Value.StringVal, " "), strings.Split(run.Spec.Params[i].Value.StringVal, " ")
		for j, value := range values[:min(len(values), len(variables))] {
			match := statusVariable.FindStringSubmatch(variables[j])
			if match == nil || value != succeeded {
				continue
			}
			for _, t := range k.pipelineOf(r).Tasks {
				if match[1] == "" || match[1] == t.Name {
					k.requireAllRan(r, t, false, run.Name+" reads "+variables[j]+" as Succeeded")
				}
			}
		}
	}
}

// checkResultsUsed reports a violation if the expression uses a result of a task that ran only part of its matrix. Failed combinations count as
// having run, because Tekton also exposes the results of failed tasks.
func (k successCheck) checkResultsUsed(r *requestedRun, expression, claim string) {
	for _, t := range k.tasksOf(r) {
		if strings.Contains(expression, "."+t.Name+".results.") {
			k.requireAllRan(r, t, true, claim)
		}
	}
}

// checkCompletion checks that a PipelineRun reports success, or a result, only if the tasks involved ran all their matrix combinations.
func (k successCheck) checkCompletion(r *requestedRun, run *crds.PipelineRun) {
	for _, result := range run.Status.Results {
		for _, declared := range k.pipelineOf(r).Results {
			if declared.Name == result.Name {
				k.checkResultsUsed(r, text(declared.Value), "the run has the result "+result.Name)
			}
		}
	}
	if run.Succeeded().Status != corev1.ConditionTrue {
		return
	}
	for _, t := range k.tasksOf(r) {
		skipped := slices.ContainsFunc(run.Status.SkippedTasks, func(s crds.SkippedTask) bool { return s.Name == t.Name })
		if !skipped || len(r.commands[t.Name]) > 0 {
			k.requireAllRan(r, t, t.OnError == crds.PipelineTaskContinue, "the run succeeds")
		}
	}
}

package simulation

import (
	"encoding/base64"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// noFalseSuccess checks invariant I29: a task that is reported as succeeded ran all its matrix combinations. It compares the user's spec with the
// commands that kubelets started, so it shares no bookkeeping and no matrix code with the controller.
func noFalseSuccess(c checker) {
	k := successCheck{
		checker: c, definitions: map[definitionKey]crds.PipelineSpec{}, replaced: map[definitionKey][]replacedPipeline{},
		submitted: map[*Run]crds.PipelineRunSpec{}, source: map[*Run]*Run{}, started: map[*Run]crds.PipelineSpec{},
	}
	c.onWrite("pipelines", func(e apiserver.Exchange) {
		if !isController(e.Actor) {
			key := definitionKey{e.Key.Namespace, "", e.Key.Name}
			if old, edited := k.definitions[key]; edited {
				k.replaced[key] = append(k.replaced[key], replacedPipeline{old, time.Now()})
			}
			k.definitions[key] = apiserver.As[crds.Pipeline](e.After).Spec
		}
	})
	c.onWrite("resolutionrequests", func(e apiserver.Exchange) {
		request, pipeline := apiserver.As[crds.ResolutionRequest](e.After), crds.Pipeline{}
		raw, err := base64.StdEncoding.DecodeString(request.Status.Data)
		if !isController(e.Actor) && err == nil && json.Unmarshal(raw, &pipeline) == nil && pipeline.Kind == crds.KindPipeline {
			k.definitions[definitionKey{e.Key.Namespace, request.Labels[crds.LabelResolver], request.Spec.Params[0].Value.StringVal}] = pipeline.Spec
		}
	})
	c.onWrite("pipelineruns", func(e apiserver.Exchange) {
		if p := c.runs[e.After.GetUID()]; e.Before == nil && p.parent == nil {
			k.submitted[p] = p.pipelineRun().Spec
			for _, source := range filtered(c.sourcesOf(p), func(source *Run) bool { return !source.Deleted }) {
				k.source[p] = source
			}
		}
	})
	c.onPipelineRunUpdate(func(p *Run, before, after *crds.PipelineRun) {
		if before.Status.PipelineSpec == nil && after.Status.PipelineSpec != nil && k.submitted[p].PipelineRef != nil {
			k.seeStart(p, *after.Status.PipelineSpec)
		}
		if before.Status.Annotations[crds.StatusContinues] != after.Status.Annotations[crds.StatusContinues] {
			for _, source := range c.sourcesOf(p) {
				k.source[p] = source
			}
		}
	})
	c.onChildCreated(k.checkStart)
	c.onPipelineRunCompleted(k.checkCompletion)
}

type successCheck struct {
	checker

	definitions map[definitionKey]crds.PipelineSpec  // the Pipelines that users and resolvers have provided
	replaced    map[definitionKey][]replacedPipeline // their earlier versions
	submitted   map[*Run]crds.PipelineRunSpec        // the spec with which a user created each PipelineRun
	started     map[*Run]crds.PipelineSpec           // the version of its Pipeline that each started run must execute
	source      map[*Run]*Run                        // maps each rerun to its original run
}

type replacedPipeline struct {
	spec crds.PipelineSpec
	at   time.Time
}

// A definitionKey identifies a Pipeline by its name. A remote Pipeline is identified by its resolver and the value of the first resolver param.
type definitionKey struct{ namespace, resolver, name string }

// pipelineOf returns the pipeline that the user asked a PipelineRun to execute.
func (k successCheck) pipelineOf(p *Run) crds.PipelineSpec {
	if p.parent != nil { // the controller wrote this nested run's spec, so read the user's version from the parent
		t, _ := taskNamed(k.pipelineOf(p.parent), p.task)
		return *t.PipelineSpec
	}
	if embedded := k.submitted[p].PipelineSpec; embedded != nil {
		return *embedded
	}
	if spec, ok := k.started[p]; ok {
		return spec
	}
	key := k.definitionOf(p)
	spec, known := k.definitions[key]
	if !known {
		k.reportf("%s runs the Pipeline %v, which no user or resolver has provided", p, key)
	}
	return spec
}

func (k successCheck) definitionOf(p *Run) definitionKey {
	ref := k.submitted[p].PipelineRef
	key := definitionKey{p.Key.Namespace, ref.Resolver, ref.Name}
	if len(ref.Params) > 0 {
		key.name = ref.Params[0].Value.StringVal
	}
	return key
}

// seeStart fixes the version of its Pipeline that a run must execute. That is the present one, unless the run has stored the tasks of
// one that a user has replaced since the run's creation.
func (k successCheck) seeStart(p *Run, stored crds.PipelineSpec) {
	names := func(spec crds.PipelineSpec) (all []string) {
		for _, t := range tasksOf(spec) {
			all = append(all, t.Name)
		}
		return all
	}
	key := k.definitionOf(p)
	if spec, known := k.definitions[key]; known {
		k.started[p] = spec
	}
	for _, old := range k.replaced[key] {
		if old.at.After(p.created) && slices.Equal(names(old.spec), names(stored)) {
			k.started[p] = old.spec
		}
	}
}

// commandsOf returns the step commands that have started for the runs and their descendants.
func commandsOf(runs []*Run) (all []kubelet.StepStart) {
	for _, run := range runs {
		for _, pod := range run.Pods {
			all = append(all, pod.commands...)
		}
		all = append(all, commandsOf(run.children)...)
	}
	return all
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
				longer = append(longer, merged(c, combination{p.Name: value}))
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
func (k successCheck) ran(p *Run, t crds.PipelineTask, c combination) bool {
	want := c.words(t)
	return slices.ContainsFunc(commandsOf(p.childrenOf(t.Name)), func(s kubelet.StepStart) bool {
		return !slices.ContainsFunc(want, func(word string) bool { return !slices.Contains(s.Words, word) })
	}) || k.source[p] != nil && !p.isFinally(t.Name) && k.ran(k.source[p], t, c)
}

// failedVisibly reports whether a child run was created for matrix combination c and then failed or was deleted.
func (k successCheck) failedVisibly(p *Run, t crds.PipelineTask, c combination) bool {
	for _, child := range p.childrenOf(t.Name) {
		given := combination{}
		if child.resource == "taskruns" {
			for _, param := range child.taskRun().Spec.Params {
				if _, ok := c[param.Name]; ok {
					given[param.Name] = param.Value.StringVal
				}
			}
		}
		if (child.final.failed || child.Deleted) && maps.Equal(given, c) {
			return true
		}
	}
	return k.source[p] != nil && k.failedVisibly(k.source[p], t, c)
}

// requireAllRan reports a violation if any matrix combination of the task never ran. If mayFail is true, a combination whose TaskRun failed counts as having
// run. The argument claim is what the controller reported, such as "the run succeeds", for the violation message.
func (k successCheck) requireAllRan(p *Run, t crds.PipelineTask, mayFail bool, claim string) {
	if t.TaskRef != nil && t.TaskRef.APIVersion != "" {
		return // a custom task has no pods
	}
	missing := slices.DeleteFunc(combinations(t), func(c combination) bool { return k.ran(p, t, c) || mayFail && k.failedVisibly(p, t, c) })
	if len(missing) > 0 {
		k.reportf("%s: %s, but these combinations of task %s never ran: %v", p, claim, t.Name, missing)
	}
}

// checkStart checks that the tasks on which a new child run depends have run all their matrix combinations.
func (k successCheck) checkStart(_ apiserver.Exchange, p, child *Run) {
	spec := k.pipelineOf(p)
	if t, position := taskNamed(spec, child.task); position >= len(spec.Tasks) {
		k.checkResultsUsed(p, text(t.Params), child.Key.Name+" gets its results")
		if child.resource == "taskruns" {
			k.checkStatusesRead(p, t, child.taskRun())
		}
		return
	}
	for _, name := range predecessorsOf(spec, child.task) {
		t, _ := taskNamed(spec, name)
		if skipped := len(t.When) > 0 && len(commandsOf(p.childrenOf(name))) == 0; !skipped {
			k.requireAllRan(p, t, t.OnError == crds.PipelineTaskContinue, "its dependent "+child.Key.Name+" starts")
		}
	}
}

var statusVariable = regexp.MustCompile(`^\$\(tasks\.(?:([^.]+)\.)?(?:status|reason)\)$`)

// checkStatusesRead checks a finally task's params: $(tasks.NAME.status) may be Succeeded only if task NAME ran all its matrix combinations.
func (k successCheck) checkStatusesRead(p *Run, finally crds.PipelineTask, run *crds.TaskRun) {
	for _, written := range finally.Params {
		i := slices.IndexFunc(run.Spec.Params, func(p crds.Param) bool { return p.Name == written.Name })
		variables, values := strings.Split(written.Value.StringVal, " "), strings.Split(run.Spec.Params[i].Value.StringVal, " ")
		for j, value := range values[:min(len(values), len(variables))] {
			match := statusVariable.FindStringSubmatch(variables[j])
			if match == nil || value != succeeded {
				continue
			}
			for _, t := range k.pipelineOf(p).Tasks {
				if match[1] == "" || match[1] == t.Name {
					k.requireAllRan(p, t, false, run.Name+" reads "+variables[j]+" as Succeeded")
				}
			}
		}
	}
}

// checkResultsUsed reports a violation if the expression uses a result of a task that ran only part of its matrix. Failed combinations count as
// having run, because Tekton also exposes the results of failed tasks.
func (k successCheck) checkResultsUsed(p *Run, expression, claim string) {
	for _, t := range tasksOf(k.pipelineOf(p)) {
		if strings.Contains(expression, "."+t.Name+".results.") {
			k.requireAllRan(p, t, true, claim)
		}
	}
}

// checkCompletion checks that a PipelineRun reports success, or a result, only if the tasks involved ran all their matrix combinations.
func (k successCheck) checkCompletion(p *Run) {
	status := p.pipelineRun().Status
	for _, result := range status.Results {
		for _, declared := range k.pipelineOf(p).Results {
			if declared.Name == result.Name {
				k.checkResultsUsed(p, text(declared.Value), "the run has the result "+result.Name)
			}
		}
	}
	if p.state().failed {
		return
	}
	for _, t := range tasksOf(k.pipelineOf(p)) {
		skipped := slices.ContainsFunc(status.SkippedTasks, func(s crds.SkippedTask) bool { return s.Name == t.Name })
		if !skipped || len(commandsOf(p.childrenOf(t.Name))) > 0 {
			k.requireAllRan(p, t, t.OnError == crds.PipelineTaskContinue, "the run succeeds")
		}
	}
}

package rerun

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/check"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/runclient"
	"millrace/internal/formats/origin"
	"millrace/internal/formats/pac"
)

// keyInput names the digest of the reuse key and of where the run's commit comes from.
const keyInput = "key"

// runInputs holds digests of everything that must be equal for one run to continue another.
type runInputs struct {
	digests map[string]string // by a name that messages can show
	pending []resolution.Outcome
	problem string // why the digests cannot cover every input
	err     error

	run   *crds.PipelineRun
	pass  *pipelinerun.Pass
	scope *resolution.Scope
	seen  map[string]bool // the references that have been loaded
}

func readInputs(ctx context.Context, p *pipelinerun.Pass, q *query) *runInputs {
	in := &runInputs{digests: map[string]string{}, run: q.Run, pass: p, scope: comparisonScope(p), seen: map[string]bool{}}

	// A fork can offer the same commit and choose any key, but not the annotations of Pipelines-as-Code.
	in.add(keyInput, q.Key)
	for _, name := range []string{pac.Repository, pac.RunName, pac.SHA, pac.PullRequest, pac.SourceURL, pac.SourceBranch, pac.TargetBranch} {
		in.add(keyInput, strings.TrimPrefix(q.Run.Annotations[name], "refs/heads/"))
	}
	if trigger := origin.Trigger(q.Run); trigger != "" { // a schedule's trigger may share its template with a webhook's
		in.add(keyInput, trigger)
	}
	spec := q.Run.Spec
	for _, param := range spec.Params {
		in.add("param "+param.Name, param.Value)
	}
	for _, b := range spec.Workspaces {
		in.add("workspace "+b.Name, b)
	}
	in.add("spec.taskRunTemplate", spec.TaskRunTemplate)
	in.add("spec.taskRunSpecs", spec.TaskRunSpecs)
	in.add("the workspace repository", q.Run.Status.Annotations[crds.AnnotationWorkspaceInputs])
	for _, name := range []string{crds.AnnotationWorkspaceExclude, crds.AnnotationWorkspaceIdentical, "experimental.tekton.dev/execution-mode"} {
		if value, ok := q.Run.Annotations[name]; ok {
			in.add(name, value)
		}
	}
	in.add("the pipeline", []any{spec.PipelineRef, q.Pipeline})
	in.add(crds.AnnotationReusableTasks, slices.Sorted(slices.Values(q.Reusable)))
	if q.reusableTasksMayNameTheRun() {
		in.problem = "a reusable task, a param or a workspace uses the run's name or UID, which a retest does not share"
	}
	for _, t := range q.Run.Status.PipelineSpec.Tasks {
		if !slices.Contains(q.Reusable, t.Name) { // it runs with its current definition
			continue
		}
		if names := runinfo.EntryChildNames(q.Run.Name, &t); len(names) > 0 { // a long name has a checksum of the run's name
			sorted := slices.Sorted(slices.Values(names))
			in.add("the order of the results of task "+t.Name, collect.Map(names, func(name string) int { return slices.Index(sorted, name) }))
		}
		name := "the definition of task " + t.Name
		if remote := p.Definitions.Remote[t.Name]; remote.Spec != nil { // the version that the run will pin
			in.add(name, remote.Spec)
			in.addStepActions(ctx, name, remote.Spec, remote.ActionNamespace)
		} else {
			in.addDefinitions(ctx, name, &t, 0)
		}
	}
	return in
}

// reusableTasksMayNameTheRun reports whether a context variable with the run's name or UID can reach a reusable task.
func (q query) reusableTasksMayNameTheRun() bool {
	spec := q.Run.Spec
	given := []any{spec.Params, spec.Workspaces, spec.TaskRunTemplate, spec.TaskRunSpecs, q.Pipeline.Params}
	for _, t := range q.Pipeline.Tasks {
		if slices.Contains(q.Reusable, t.Name) {
			given = append(given, t)
		}
	}
	raw, err := json.Marshal(given)
	uses := func(variable string) bool { return strings.Contains(string(raw), "$("+variable+")") }
	usesRunName := uses("context.pipelineRun.name") || uses("context.pipeline.name") && runinfo.PipelineName(q.Run) == q.Run.Name
	return err != nil || usesRunName || uses("context.pipelineRun.uid")
}

// add folds value into the named digest.
func (in *runInputs) add(name string, value any) {
	raw, err := json.Marshal(value)
	sum := sha256.Sum256([]byte(in.digests[name] + replaceGitSecret(in.run, string(raw), "\x00")))
	in.digests[name], in.err = hex.EncodeToString(sum[:20]), cmp.Or(in.err, err)
}

// addDefinitions adds the Tasks, Pipelines and StepActions that t refers to, at any depth. Children read them
// later, so the generation counts too: a definition may have been edited for a child and then restored.
func (in *runInputs) addDefinitions(ctx context.Context, name string, t *crds.PipelineTask, depth int) {
	nested := t.PipelineSpec
	switch {
	case runinfo.IsCustomTask(t), depth > check.MaxNesting:
		return
	case t.TaskSpec != nil:
		in.addStepActions(ctx, name, &t.TaskSpec.TaskSpec, "")
	case t.TaskRef != nil:
		ref := resolution.Reference[crds.Task]{Name: t.TaskRef.Name, Remote: t.TaskRef.ResolverRef}
		if task := loadInput(ctx, in, name, crds.KindTask, ref, in.pass.GetTask); task != nil {
			in.add(name, []any{task.Spec, task.Generation})
			in.addStepActions(ctx, name, &task.Spec, resolution.ActionNamespace(in.run, t.TaskRef.Resolver, task))
		}
	case t.PipelineRef != nil:
		ref := resolution.Reference[crds.Pipeline]{Name: t.PipelineRef.Name, Remote: t.PipelineRef.ResolverRef}
		if pipeline := loadInput(ctx, in, name, crds.KindPipeline, ref, in.pass.GetPipeline); pipeline != nil {
			in.add(name, []any{pipeline.Spec, pipeline.Generation})
			nested = &pipeline.Spec
		}
	}
	if nested != nil {
		for _, inner := range slices.Concat(nested.Tasks, nested.Finally) {
			in.addDefinitions(ctx, name, &inner, depth+1)
		}
	}
}

func (in *runInputs) addStepActions(ctx context.Context, name string, spec *crds.TaskSpec, namespace string) {
	for _, step := range spec.Steps {
		if step.Ref == nil {
			continue
		}
		ref := resolution.Reference[crds.StepAction]{Name: step.Ref.Name, Namespace: namespace, Remote: step.Ref.ResolverRef}
		if action := loadInput(ctx, in, name, crds.KindStepAction, ref, stepActionFinder(in.pass)); action != nil {
			in.add(name, []any{action.Spec, action.Generation})
		}
	}
}

// comparisonScope loads definitions without checking them. The child that uses a definition does that.
func comparisonScope(p *pipelinerun.Pass) *resolution.Scope {
	scope := p.ResolutionScope()
	scope.Rules, scope.Verify, scope.Admit, scope.Warn = nil, nil, nil, nil
	return scope
}

func stepActionFinder(p *pipelinerun.Pass) resolution.Finder[crds.StepAction] {
	uncached := func(types.NamespacedName) (_ crds.StepAction, _ bool, _ error) { return }
	return func(ctx context.Context, key types.NamespacedName) (_ *crds.StepAction, unavailable, err error) {
		return runclient.Find(ctx, key, uncached, p.API.GetStepAction)
	}
}

// loadInput returns a definition, unless it was loaded before. If the definition is unavailable, it records why.
func loadInput[T any](ctx context.Context, in *runInputs, input, kind string, ref resolution.Reference[T], find resolution.Finder[T]) *T {
	id := fmt.Sprintf("%s %s/%s %#v", kind, ref.Namespace, ref.Name, ref.Remote)
	if in.seen[id] || in.err != nil || in.problem != "" {
		return nil
	}
	in.seen[id] = true
	if expand.HasVariables(id) {
		in.problem = fmt.Sprintf("%s cannot be compared, because a variable selects its %s", input, kind)
		return nil
	}
	definition, outcome, err := resolution.Load(ctx, in.scope, kind, ref, find)
	switch {
	case err != nil:
		in.err = err
	case outcome.Pending:
		in.pending = append(in.pending, outcome)
	case definition == nil:
		in.problem = fmt.Sprintf("%s cannot be compared: %v", input, outcome.Err)
	}
	return definition
}

// storedInputs returns the digests in a run's status. It returns none if they are missing or damaged.
func storedInputs(run *crds.PipelineRun) (digests map[string]string) {
	if json.Unmarshal([]byte(run.Status.Annotations[crds.StatusReuseInputs]), &digests) != nil {
		return nil
	}
	return digests
}

func differingInputs(a, b map[string]string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(collect.Merged(a, b))), func(name string) bool { return a[name] == b[name] })
}

func replaceGitSecret(run *crds.PipelineRun, text, replacement string) string {
	if name := pac.GitSecretOf(run); name != "" {
		return strings.ReplaceAll(text, name, replacement)
	}
	return text
}

package lint

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/reference"
	"millrace/internal/cli/runspec"
)

// A cacheScope is what a run and its pipelines pass to their tasks. Its methods work out each task's params and volumes.
type cacheScope struct {
	holder   *Object // has the references
	index    *objectIndex
	inlined  bool                  // Pipelines-as-Code embeds the referenced Tasks
	params   map[string]bool       // true for a string
	bindings map[string]volumeKind // by the pipeline's workspace; empty without a run
}

func (s cacheScope) forRun(run *crds.PipelineRun) cacheScope {
	s.inlined, s.params, s.bindings = IsPipelinesAsCode(run), map[string]bool{}, map[string]volumeKind{}
	for _, p := range run.Spec.Params {
		s.params[p.Name] = p.Value.Type == crds.ParamTypeString
	}
	annotations, kind := run.Annotations, registryVolume
	if annotations[crds.AnnotationWorkspaceRepository] == "" {
		annotations, kind = map[string]string{crds.AnnotationDefaultRepository: "unknown"}, claimOrRegistryVolume
	}
	registry, _ := crds.RegistryWorkspacesOf(annotations, run.Spec.Workspaces) // only the controller's own annotation can be invalid
	for _, b := range run.Spec.Workspaces {
		if s.bindings[b.Name] = kindOfBinding(b); registry.Find(b.Name) != nil {
			s.bindings[b.Name] = kind
		}
	}
	return s
}

// within adds a pipeline's params.
func (s cacheScope) within(spec *crds.PipelineSpec) cacheScope {
	params := map[string]bool{}
	maps.Copy(params, s.params)
	for _, p := range spec.Params {
		params[p.Name] = defaulting.ParamType(p) == crds.ParamTypeString
	}
	s.params = params
	return s
}

// nested returns the scope of the pipeline that a task runs.
func (s cacheScope) nested(t *crds.PipelineTask) cacheScope {
	outer := s.bindings
	s.params, s.bindings = maps.Clone(s.params), map[string]volumeKind{}
	for _, p := range t.Params {
		s.params[p.Name] = p.Value.Type == crds.ParamTypeString
	}
	for _, w := range t.Workspaces {
		s.bindings[w.Name] = outer[cmp.Or(w.Workspace, w.Name)]
	}
	return s
}

// definition returns nil unless a reference names exactly one definition in the files.
func (s cacheScope) definition(kind, name string, resolver crds.ResolverRef) *Object {
	isByName := name != "" && resolver.Resolver == ""
	if found := s.index.find(s.holder, kind, name).nearest; isByName && len(found) == 1 && found[0].Typed != nil {
		return found[0]
	}
	return nil
}

// pipeline returns the embedded or referenced spec with its scope and path. The spec is nil if it is not in the files.
func (s cacheScope) pipeline(spec *crds.PipelineSpec, ref *crds.PipelineRef, at *field.Path) (cacheScope, *crds.PipelineSpec, *field.Path) {
	if spec == nil && ref != nil {
		if s.holder = s.definition(crds.KindPipeline, ref.Name, ref.ResolverRef); s.holder != nil {
			pipeline, _ := s.holder.Typed.(*crds.Pipeline)
			return s, &pipeline.Spec, field.NewPath("spec")
		}
	}
	return s, spec, at.Child("pipelineSpec")
}

// taskSpec returns nil if the Task is not in the files.
func (s cacheScope) taskSpec(ref *crds.TaskRef, at *field.Path) *crds.TaskSpec {
	if ref == nil {
		return nil
	}
	if o := s.definition(crds.KindTask, ref.Name, ref.ResolverRef); o != nil && o.hasVersion(s.holder.requestedVersions[at.String()]) {
		task, _ := o.Typed.(*crds.Task)
		return &task.Spec
	}
	return nil
}

func runsPod(t *crds.PipelineTask) bool {
	refersToTask := t.TaskRef != nil && !IsCustomTask(t.TaskRef)
	embedsTask := t.TaskSpec != nil && !t.TaskSpec.IsCustom()
	return refersToTask || embedsTask
}

// tasks returns the tasks of a pipeline and of its nested pipelines. One without a name stands for those of an unknown pipeline.
func (s cacheScope) tasks(spec *crds.PipelineSpec, at *field.Path, visited map[*crds.PipelineSpec]bool) (tasks []cacheTask) {
	if spec == nil {
		return []cacheTask{newCacheTask("", nil)}
	} else if visited[spec] {
		return nil
	}
	s, visited[spec] = s.within(spec), true
	eachTask(spec, at, func(t *crds.PipelineTask, at *field.Path) {
		if runsPod(t) {
			tasks = append(tasks, s.pipelineTask(t, at))
		} else if t.PipelineSpec != nil || t.PipelineRef != nil {
			inner, nested, at := s.nested(t).pipeline(t.PipelineSpec, t.PipelineRef, at)
			tasks = append(tasks, inner.tasks(nested, at, visited)...)
		}
	})
	return tasks
}

func (s cacheScope) pipelineTask(t *crds.PipelineTask, at *field.Path) cacheTask {
	spec := s.taskSpec(t.TaskRef, at)
	if t.TaskSpec != nil {
		spec = &t.TaskSpec.TaskSpec
	}
	task := newCacheTask(t.Name, spec)
	if spec != nil && (t.TaskSpec != nil || s.inlined) {
		s.propagate(&task)
	} else {
		task.addDefaults()
	}
	s.pass(&task, t.Params)
	for _, p := range slices.Concat(runspec.ParamLists(t)[1:]...) { // those of the matrix
		task.params[p.Name] = unknownParam(p.Name)
	}
	for _, w := range t.Workspaces {
		task.bind(w.Name, s.bindings[cmp.Or(w.Workspace, w.Name)])
	}
	return task
}

// propagate gives an embedded task the pipeline's params and workspaces that it requires or refers to.
func (s cacheScope) propagate(task *cacheTask) {
	inherit := func(name string) {
		if s.params[name] {
			task.params[name] = unknownParam(name)
		}
	}
	for _, p := range task.spec.Params {
		if p.Default == nil {
			inherit(p.Name)
		}
	}
	for name := range task.workspaces {
		task.bind(name, s.bindings[name])
	}
	text, _ := json.Marshal(task.spec) //nolint:errchkjson // the value was decoded from JSON
	reference.Each(strings.ReplaceAll(string(text), `\"`, `"`), func(name string) {
		if v, ok := reference.Of("params", strings.TrimPrefix(name, "inputs.")); ok {
			inherit(v.Name)
			inherit(v.Name + v.Rest)
		} else if v, ok := reference.Of("workspaces", name); ok {
			task.bind(v.Name, s.bindings[v.Name])
		}
	})
}

func (s cacheScope) taskRun(run *crds.TaskRun, at *field.Path) cacheTask {
	task := newCacheTask("", cmp.Or(run.Spec.TaskSpec, s.taskSpec(run.Spec.TaskRef, at)))
	task.addDefaults()
	s.pass(&task, run.Spec.Params)
	for _, b := range run.Spec.Workspaces {
		task.bind(b.Name, kindOfBinding(b))
	}
	return task
}

func (s cacheScope) pass(task *cacheTask, params crds.Params) {
	for _, p := range params {
		if task.setParam(p.Name, p.Value); s.holder.templated != nil && p.Value.StringVal != "" { // Triggers may replace the value
			task.params[p.Name] = unknownParam(p.Name)
		}
	}
}

// definedCacheTask describes a Task whose runs may pass any of its params, and bind any of its workspaces.
func definedCacheTask(o *Object, spec *crds.TaskSpec) cacheTask {
	task := newCacheTask("", spec)
	for name := range o.passedParams {
		task.params[name] = unknownParam(name)
	}
	for _, p := range spec.Params {
		if task.params[p.Name] = unknownParam(p.Name); defaulting.ParamType(p) != crds.ParamTypeString {
			delete(task.params, p.Name)
		}
	}
	for _, w := range spec.Workspaces {
		task.bind(w.Name, anyVolume)
	}
	task.partial = o.inlinedWith != nil
	return task
}

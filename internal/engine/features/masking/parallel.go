package masking

import (
	"cmp"
	"encoding/json"
	"maps"
	"math/big"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/engine/pipelinerun/check"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/expand"
	pipelineplanner "millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/runstatus"
	"millrace/internal/engine/pipelinerun/scope"
	"millrace/internal/engine/taskrun/pod"
)

// A task reports its secrets' locations when it completes, which is too late for a task that runs at the same time on the same PVC.
// This file finds such pairs. It goes by the pipeline's graph and not by what is running, because the writer may start after the reader.
// A registry workspace needs no check, because a task pulls only the files of completed tasks.

// parallelWriters is the value of crds.StatusParallelWriters. Each field names a task that can write to the reader's PVC while it runs.
type parallelWriters struct {
	WithSecrets string `json:"withSecrets,omitempty"` // it may have a secret that the reader lacks
	WithResults string `json:"withResults,omitempty"` // it gets results, which may have such a secret
	WithFiles   string `json:"withFiles,omitempty"`   // it sees files that the reader does not, which may have such a secret
}

// A taskAccess is what the pipeline and the Task say about one task's secrets and shared files.
type taskAccess struct {
	given     sources // what any of its containers gets
	hidden    sources // what each of its steps masks
	dirs      []sharedDir
	ancestors big.Int // a bit for each task that completes before this one starts
}

// sources is a set of places that secrets come from. Two tasks with the same entry get the same values.
type sources map[string]bool

// unshared is the source of a value that may differ between tasks, or that the run cannot see. No task hides it.
const unshared = "?"

func (s sources) add(source any) {
	text := string(pod.EncodeJSON(source))
	if expand.HasVariables(text) {
		text = unshared
	}
	s[text] = true
}

func (s sources) hasAll(others sources) bool {
	for source := range others {
		if !s[source] || source == unshared {
			return false
		}
	}
	return true
}

// addVolume counts only a plain Secret as shared. Other volumes can have a token for each pod.
func (s sources) addVolume(v corev1.Volume, subPath string) {
	if v.Secret != nil {
		s.add([]any{v.Secret.SecretName, v.Secret.Items, subPath})
	} else if pod.HoldsSecrets(v) {
		s[unshared] = true
	}
}

// addVariables adds a container's variables, of which the last with a name counts.
func (s sources) addVariables(env []corev1.EnvVar, from []corev1.EnvFromSource) {
	for i, v := range env {
		if pod.IsSecretVariable(v) && !slices.ContainsFunc(env[i+1:], func(later corev1.EnvVar) bool { return later.Name == v.Name }) {
			s.add([]string{v.ValueFrom.SecretKeyRef.Name, v.ValueFrom.SecretKeyRef.Key})
		}
	}
	for _, source := range from {
		if source.SecretRef != nil {
			s.add([]string{source.SecretRef.Name})
		}
	}
}

// A sharedDir is the part of a PVC or a registry workspace that a task mounts.
type sharedDir struct {
	volume, path    string
	isPVC, writable bool
}

func (d sharedDir) contains(other sharedDir) bool {
	return d.volume == other.volume && !expand.HasVariables(d.volume+d.path) && strings.HasPrefix(other.path, d.path)
}

// mayOverlap also matches names that have variables.
func (d sharedDir) mayOverlap(other sharedDir) bool {
	sameVolume := d.volume == other.volume || expand.HasVariables(d.volume+other.volume)
	related := strings.HasPrefix(d.path, other.path) || strings.HasPrefix(other.path, d.path) || expand.HasVariables(d.path+other.path)
	samePVC := d.isPVC && other.isPVC && sameVolume
	return samePVC && related
}

// accessOf describes a task. spec is nil if the run has not read it, as for a nested pipeline.
func accessOf(s *scope.Scope, b *children.Builder, t *graph.Node, spec *crds.TaskSpec) *taskAccess {
	runSpec := b.RunSpec(t.Name)
	a := &taskAccess{given: sources{}, hidden: sources{}}
	for _, set := range []sources{a.given, a.hidden} { // for its logins
		set.add(map[string]string{"serviceAccount": runSpec.ServiceAccountName})
	}
	if spec == nil && !runinfo.IsCustomTask(t.PipelineTask) {
		a.given[unshared] = true
	}
	spec = cmp.Or(spec, &crds.TaskSpec{})
	a.addContainers(spec, cmp.Or(runSpec.PodTemplate, &crds.PodTemplate{}))
	for _, w := range b.Workspaces(t) {
		binding, _ := s.Binding(runinfo.WorkspaceName(w))
		subPath := path.Join("/", binding.SubPath, w.SubPath)
		volume := corev1.Volume{Secret: binding.Secret, Projected: binding.Projected, CSI: binding.CSI}
		a.given.addVolume(volume, subPath)
		if firstStepMounts(spec, w.Name) {
			a.hidden.addVolume(volume, subPath)
		}
		isReadOnly := slices.ContainsFunc(spec.Workspaces, func(d crds.WorkspaceDeclaration) bool { return d.Name == w.Name && d.ReadOnly })
		dir := sharedDir{volume: binding.Name, path: strings.TrimSuffix(subPath, "/") + "/", writable: !isReadOnly}
		if claims := b.ClaimNames([]crds.WorkspacePipelineTaskBinding{w}); len(claims) > 0 {
			dir.volume, dir.isPVC = claims[0], true
			dir.writable = dir.writable && (binding.PersistentVolumeClaim == nil || !binding.PersistentVolumeClaim.ReadOnly)
		}
		if dir.isPVC || b.Registry.Find(binding.Name) != nil {
			a.dirs = append(a.dirs, dir)
		}
	}
	return a
}

// addContainers adds the secrets of the steps and sidecars. Every step masks those of the first.
func (a *taskAccess) addContainers(spec *crds.TaskSpec, podTemplate *crds.PodTemplate) {
	template, volumes := cmp.Or(spec.StepTemplate, &crds.StepTemplate{}), slices.Concat(spec.Volumes, podTemplate.Volumes)
	add := func(to sources, env []corev1.EnvVar, from []corev1.EnvFromSource, mounts []corev1.VolumeMount) {
		to.addVariables(env, from)
		for _, m := range mounts {
			for _, v := range volumes {
				if v.Name == m.Name {
					to.addVolume(v, path.Join("/", m.SubPath, m.SubPathExpr))
				} else if expand.HasVariables(v.Name+m.Name) && pod.HoldsSecrets(v) {
					to[unshared] = true
				}
			}
		}
	}
	for i, step := range spec.Steps {
		env, mounts := slices.Concat(template.Env, step.Env, podTemplate.Env), slices.Concat(template.VolumeMounts, step.VolumeMounts)
		from := step.EnvFrom
		if len(from) == 0 {
			from = template.EnvFrom
		}
		add(a.given, env, from, mounts)
		if i == 0 {
			add(a.hidden, env, from, mounts)
		}
		if step.Ref != nil || pod.RegistersSecrets(step) { // only the TaskRun reads a StepAction
			a.given[unshared] = true
		}
	}
	for _, sidecar := range spec.Sidecars {
		add(a.given, sidecar.Env, sidecar.EnvFrom, sidecar.VolumeMounts)
	}
}

// firstStepMounts reports whether the first step gets a workspace. If any container names the workspace, only those containers do.
func firstStepMounts(spec *crds.TaskSpec, workspace string) bool {
	names := func(used []crds.WorkspaceUsage) bool {
		return slices.ContainsFunc(used, func(u crds.WorkspaceUsage) bool { return u.Name == workspace })
	}
	isIsolated := slices.ContainsFunc(spec.Steps, func(s crds.Step) bool { return names(s.Workspaces) }) ||
		slices.ContainsFunc(spec.Sidecars, func(s crds.Sidecar) bool { return names(s.Workspaces) })
	return len(spec.Steps) > 0 && (!isIsolated || names(spec.Steps[0].Workspaces))
}

// recordParallelWriters adds crds.StatusParallelWriters to a run's first status, because the run reads its Tasks only once.
func recordParallelWriters(p *pipelineplanner.Planner, s *scope.Scope, _ *crds.PipelineSpec) (_ pipelineplanner.Plan, replaces bool) {
	if !sharesWorkspaces(s.Run) {
		return pipelineplanner.Plan{}, false
	}
	b, nodes := children.NewBuilder(s, &p.Config.Children), s.Graph.Nodes
	tasks := make([]*taskAccess, len(nodes))
	var describe func(i int) *taskAccess
	describe = func(i int) *taskAccess {
		if tasks[i] == nil {
			a := accessOf(s, b, &nodes[i], check.TaskSpec(p.Definitions, &nodes[i]))
			for j := range nodes {
				if nodes[i].Final && !nodes[j].Final || slices.Contains(nodes[i].Needs, j) {
					a.ancestors.Or(&a.ancestors, &describe(j).ancestors).SetBit(&a.ancestors, j, 1)
				}
			}
			tasks[i] = a
		}
		return tasks[i]
	}
	for i := range nodes {
		describe(i)
	}
	for i := range nodes {
		if writers := findParallelWriters(s, tasks, i); writers != (parallelWriters{}) {
			s.Run.Status.Annotations[crds.StatusParallelWriters+nodes[i].Name] = string(pod.EncodeJSON(writers))
		}
	}
	return pipelineplanner.Plan{}, false
}

func findParallelWriters(s *scope.Scope, tasks []*taskAccess, readerIndex int) (found parallelWriters) {
	reader := tasks[readerIndex]
	var unreported big.Int // the tasks with a secret that the reader neither has nor learns of before it starts
	for i, t := range tasks {
		if reader.ancestors.Bit(i) == 0 && !reader.hidden.hasAll(t.given) {
			unreported.SetBit(&unreported, i, 1)
		}
	}
	for i, writer := range tasks {
		node := &s.Graph.Nodes[i]
		isSameTaskRun := i == readerIndex && node.Matrix == nil
		isOrdered := reader.ancestors.Bit(i) == 1 || writer.ancestors.Bit(readerIndex) == 1 || isSameTaskRun
		writes := func(d sharedDir) bool { return d.writable && slices.ContainsFunc(reader.dirs, d.mayOverlap) }
		if isOrdered || !slices.ContainsFunc(writer.dirs, writes) {
			continue
		}
		getsResults := len(node.Refs) > 0 || s.Run.Annotations[crds.AnnotationSecretMarks] != ""
		seesOtherFiles := slices.ContainsFunc(writer.dirs, func(d sharedDir) bool {
			return !slices.ContainsFunc(reader.dirs, func(own sharedDir) bool { return own.contains(d) })
		})
		mayInherit := (getsResults || seesOtherFiles) && new(big.Int).And(&writer.ancestors, &unreported).Sign() != 0
		if unreported.Bit(i) == 1 || mayInherit {
			return parallelWriters{WithSecrets: node.Name}
		}
		if getsResults {
			found.WithResults = cmp.Or(found.WithResults, node.Name)
		}
		if seesOtherFiles {
			found.WithFiles = cmp.Or(found.WithFiles, node.Name)
		}
	}
	return found
}

// parallelWriter returns a task that may leave secrets in a child's PVC while the child runs, or "". locations are those that the child gets.
func parallelWriter(parent *crds.PipelineRun, req children.Request, spec any, locations string) string {
	var writers parallelWriters
	_ = json.Unmarshal([]byte(parent.Status.Annotations[crds.StatusParallelWriters+req.Task.Name]), &writers) // most tasks have no value
	if writers.WithSecrets != "" {
		return writers.WithSecrets
	}
	if writers.WithResults != "" {
		if marks := knownMarks(parent, req.Results); len(marks.In(spec)) < len(marks) {
			return writers.WithResults
		}
	}
	if locations != "" {
		return writers.WithFiles
	}
	return ""
}

// dropParallelWriters removes crds.StatusParallelWriters from the status of a run that completes.
func dropParallelWriters(r *runstatus.Report) {
	if r.Final {
		r.Status.Annotations = maps.Clone(r.Status.Annotations)
		maps.DeleteFunc(r.Status.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, crds.StatusParallelWriters) })
	}
}

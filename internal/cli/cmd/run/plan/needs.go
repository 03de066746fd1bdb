package plan

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"

	"millrace/crds"
	"millrace/internal/cli/runspec"
	"millrace/internal/engine/variables"
)

// The kinds of a Need, besides those of definitions.
const (
	KindServiceAccount = "ServiceAccount"
	KindSecret         = "Secret"
	KindConfigMap      = "ConfigMap"
	KindClaim          = "PersistentVolumeClaim"
)

// A Need is an object that a run expects in the cluster.
type Need struct {
	Kind, Name string
	Namespace  string // if not the run's
	URL        string // where Pipelines-as-Code gets a definition, if known
	Task       string // the top-level pipeline task that needs the object, if known
	Workspace  string // the workspace that binds it, if any
	PerTask    bool   // taskRunSpecs names the ServiceAccount, so --service-account does not replace it
	ByCluster  bool   // a Task in the cluster names the object, so --secret does not replace it
	AsEnv      bool   // each key of the Secret or ConfigMap becomes an environment variable
	Key        string // of a Secret or ConfigMap, if known
}

// objectField matches the paths of the fields in a step, volume or workspace binding that refer to an object. Its group is the kind.
var objectField = regexp.MustCompile(`\.(secret|configMap|persistentVolumeClaim)(?:KeyRef|Ref)?$`)

// Needs returns the objects that the run refers to by a known name. It also returns, for each task that starts first, those without which
// the task certainly cannot start. Any other object may yet be created by a task.
// getTask returns the spec of a Task in the cluster, or nil.
func (p *Plan) Needs(getTask func(Need) *crds.TaskSpec) (all []Need, ofFirstTasks [][]Need) {
	mounts := map[string]mount{}
	for _, name := range runspec.Workspaces(p.Run) {
		mounts[name] = mount{upload: name}
	}
	tasks := p.sourceTasks(p.Run, mounts)
	var upFront []Need // the controller resolves these before it starts any task
	for _, n := range p.unresolved {
		if len(content.IsDNS1123Subdomain(n.Name)) > 0 {
			continue
		}
		if all = append(all, n); !p.isResolvedLater(n) {
			upFront = append(upFront, n)
		}
	}
	for _, t := range tasks {
		if t.spec == nil && t.hasPod && len(content.IsDNS1123Subdomain(t.ref.Name)) == 0 {
			t.spec = getTask(t.ref)
		}
		own := p.needsOf(t)
		all = append(all, own...)
		// A run that stays as written waits for its volumes and Secrets, which another program may create for it.
		own = slices.DeleteFunc(own, func(n Need) bool {
			waitsForIt := p.args.substitution == nil && n.Kind != KindServiceAccount
			return t.guarded || !t.hasPod || waitsForIt
		})
		if !t.final && !slices.ContainsFunc(tasks, t.follows) {
			ofFirstTasks = append(ofFirstTasks, append(own, upFront...))
		}
	}
	return all, ofFirstTasks
}

// isResolvedLater reports whether only a child run looks up a definition.
func (p *Plan) isResolvedLater(n Need) bool {
	run, ok := p.Run.(*crds.PipelineRun)
	return ok && run.Spec.PipelineSpec != nil && !slices.ContainsFunc(runspec.Tasks(run.Spec.PipelineSpec), func(t *crds.PipelineTask) bool {
		return n.Kind == crds.KindTask && t.TaskRef != nil && t.Name == n.Task
	})
}

func (p *Plan) needsOf(t *sourceTask) (needs []Need) {
	task, _, _ := strings.Cut(path.Join(t.path...), "/")
	values := valuesOf(t.inherited, variables.Values(cmp.Or(t.spec, &crds.TaskSpec{}).Params, nil), t.params)
	add := func(n Need) {
		n.Task, n.ByCluster = task, t.ref.Name != "" && n.Workspace == ""
		n.Name, _ = p.inputs.Unmask(values.Text(n.Name)) // a variable or a placeholder makes the name invalid
		if len(content.IsDNS1123Subdomain(n.Name)) == 0 && !slices.ContainsFunc(p.Secrets, func(s corev1.Secret) bool { return s.Name == n.Name }) {
			needs = append(needs, n)
		}
	}
	scan := func(workspace string, parts ...any) {
		runspec.EachObject(runspec.Tree(parts), "", func(path string, ref map[string]any) {
			if m := objectField.FindStringSubmatch(path); m != nil && ref["optional"] != true {
				name, _ := cmp.Or(ref["name"], ref["secretName"], ref["claimName"]).(string)
				key, _ := ref["key"].(string)
				kind := strings.ToUpper(m[1][:1]) + m[1][1:]
				add(Need{Kind: kind, Name: name, Workspace: workspace, Key: values.Text(key), AsEnv: strings.Contains(path, ".envFrom.")})
			}
		})
	}
	add(serviceAccountOf(p.Run, task))
	for _, name := range slices.Sorted(maps.Keys(t.mounts)) {
		scan(t.mounts[name].upload, runspec.Binding(p.Run, t.mounts[name].upload))
	}
	if t.spec == nil {
		return needs
	}
	containers := []any{t.spec.Steps, t.spec.StepTemplate, t.spec.Sidecars}
	scan("", containers...)
	for _, volume := range t.spec.Volumes {
		if strings.Contains(jsonOf(containers), `"name":`+jsonOf(volume.Name)) { // the kubelet ignores a volume that nothing mounts
			scan("", volume)
		}
	}
	return needs
}

func serviceAccountOf(run runspec.Run, task string) Need {
	n := Need{Kind: KindServiceAccount}
	switch run := run.(type) {
	case *crds.TaskRun:
		n.Name = run.Spec.ServiceAccountName
	case *crds.PipelineRun:
		n.Name = run.Spec.TaskRunTemplate.ServiceAccountName
		for _, spec := range run.Spec.TaskRunSpecs {
			if spec.PipelineTaskName == task && spec.ServiceAccountName != "" {
				n.Name, n.PerTask = spec.ServiceAccountName, true
			}
		}
	}
	return n
}

// Unresolved returns the definitions that the run names and that the controller looks up in the cluster.
func (p *Plan) Unresolved() []Need { return slices.Clone(p.unresolved) }

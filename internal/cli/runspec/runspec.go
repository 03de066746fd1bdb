// Package runspec reads the fields of a run without regard to its kind.
package runspec

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kjson "k8s.io/apimachinery/pkg/util/json"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/rerunplan"
)

// A Run is a *crds.PipelineRun or a *crds.TaskRun.
type Run interface {
	metav1.Object
	Succeeded() crds.Condition
	IsPending() bool
	IsDone() bool
	IsCancelled() bool
}

// Kind returns the kind of a run from its Go type, so TypeMeta may be empty. Any unknown type counts as a PipelineRun.
func Kind(run metav1.Object) string {
	switch run.(type) {
	case *crds.TaskRun:
		return crds.KindTaskRun
	case *crds.CustomRun:
		return crds.KindCustomRun
	default:
		return crds.KindPipelineRun
	}
}

// OwnedBy returns an owner reference to run. Its Controller field is unset, so that the owned object is not mistaken for a child of the run.
func OwnedBy(run metav1.Object) []metav1.OwnerReference {
	return []metav1.OwnerReference{{APIVersion: crds.APIVersion, Kind: Kind(run), Name: run.GetName(), UID: run.GetUID()}}
}

// Bindings returns the workspace bindings of a run, without copying them.
func Bindings(run metav1.Object) []crds.WorkspaceBinding {
	switch run := run.(type) {
	case *crds.PipelineRun:
		return run.Spec.Workspaces
	case *crds.TaskRun:
		return run.Spec.Workspaces
	default:
		return nil
	}
}

// Binding returns the run's own binding of a workspace, not a copy, or nil if it has none.
func Binding(run metav1.Object, workspace string) *crds.WorkspaceBinding {
	bindings := Bindings(run)
	if i := slices.IndexFunc(bindings, func(b crds.WorkspaceBinding) bool { return b.Name == workspace }); i >= 0 {
		return &bindings[i]
	}
	return nil
}

// Bind adds a workspace binding to a run, in place of any with the same name.
func Bind(run metav1.Object, b crds.WorkspaceBinding) {
	bindings := append(collect.Filter(Bindings(run), func(other crds.WorkspaceBinding) bool { return other.Name != b.Name }), b)
	switch run := run.(type) {
	case *crds.PipelineRun:
		run.Spec.Workspaces = bindings
	case *crds.TaskRun:
		run.Spec.Workspaces = bindings
	}
}

// Workspaces returns the names of the workspaces that a run binds.
func Workspaces(run metav1.Object) []string {
	return collect.Map(Bindings(run), func(b crds.WorkspaceBinding) string { return b.Name })
}

// IsRerun reports whether run reuses tasks of an earlier run. crds.AnnotationRerunOf alone does not show that, because a copy of a rerun has it too.
func IsRerun(run metav1.Object) bool {
	pipelineRun, ok := run.(*crds.PipelineRun)
	return ok && run.GetAnnotations()[crds.AnnotationRerunOf] != "" && rerunplan.Requested(pipelineRun)
}

// Name returns a run's kind, namespace and name, for messages.
func Name(run metav1.Object) string {
	return Kind(run) + " " + run.GetNamespace() + "/" + run.GetName()
}

// Tasks returns pointers to a pipeline's tasks, including finally.
func Tasks(spec *crds.PipelineSpec) (tasks []*crds.PipelineTask) {
	for _, list := range [][]crds.PipelineTask{spec.Tasks, spec.Finally} {
		for i := range list {
			tasks = append(tasks, &list[i])
		}
	}
	return tasks
}

// ParamLists returns the lists in which t passes params, without copying them: t.Params, and then those of its matrix.
func ParamLists(t *crds.PipelineTask) []crds.Params {
	lists := []crds.Params{t.Params}
	if t.Matrix != nil {
		lists = append(lists, t.Matrix.Params)
		for _, include := range t.Matrix.Include {
			lists = append(lists, include.Params)
		}
	}
	return lists
}

// HasParam reports whether params has one with the given name.
func HasParam(params crds.Params, name string) bool {
	return slices.ContainsFunc(params, func(p crds.Param) bool { return p.Name == name })
}

// EachObject calls visit for each object in a decoded JSON value. The path has a dot before each field, and no list indexes.
func EachObject(value any, path string, visit func(path string, fields map[string]any)) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			EachObject(item, path, visit)
		}
	case map[string]any:
		visit(path, value)
		for field, inner := range value {
			EachObject(inner, path+"."+field, visit)
		}
	}
}

// Substitute returns a copy of value in which each $(params.NAME) that names a string param is replaced with that param's value.
func Substitute[T any](value T, params map[string]crds.ParamValue) T {
	var pairs []string
	for name, param := range params {
		if quoted, err := json.Marshal(param.StringVal); err == nil && param.Type == crds.ParamTypeString {
			pairs = append(pairs, "$(params."+name+")", string(quoted[1:len(quoted)-1]))
		}
	}
	var replaced T
	text, err := json.Marshal(value)
	if err != nil || json.Unmarshal([]byte(strings.NewReplacer(pairs...).Replace(string(text))), &replaced) != nil {
		return value
	}
	return replaced
}

// Tree returns an API object, or a part of one, as decoded JSON.
func Tree(value any) (tree any) {
	Convert(value, &tree)
	return tree
}

// Convert copies from to the value that to points to, through JSON.
func Convert(from, to any) {
	raw, err := json.Marshal(from)
	if err = errors.Join(err, kjson.Unmarshal(raw, to)); err != nil {
		panic(err) // cannot happen, because the value was decoded from JSON and only its strings change
	}
}

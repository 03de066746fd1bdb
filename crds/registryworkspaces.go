package crds

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// NoWorkspaceRepository is the value of AnnotationWorkspaceRepository that keeps a run's PVCs despite a cluster default.
const NoWorkspaceRepository = "none"

// RegistryWorkspaces lists the workspaces of a run whose files pass through a registry. It is the value of
// AnnotationWorkspaceInputs.
type RegistryWorkspaces struct {
	Repository string              `json:"repository"`
	Workspaces []RegistryWorkspace `json:"workspaces,omitempty"`
	// AllowIncomplete lets the run's steps start although files conflict or are lost, as cleanup and downloads must.
	AllowIncomplete bool `json:"allowIncomplete,omitempty"`
	// IgnoreOwners lets a pod that is not root get every user's files as its own, as a download needs.
	IgnoreOwners bool `json:"ignoreOwners,omitempty"`
	// Lost lists the changes of earlier tasks that the inputs lack.
	Lost []LostFiles `json:"lost,omitempty"`
}

// LostFiles stands for the changes that a task may have made to a workspace, and did not push.
type LostFiles struct {
	// Workspace is the Name of a RegistryWorkspace.
	Workspace string `json:"workspace"`
	// Paths holds the directories that the task could change. They start with a slash, which is the volume's root.
	Paths []string `json:"paths"`
	Task  string   `json:"task"`
	Cause string   `json:"cause"`
}

// WorkspaceProblems is the value of StatusWorkspaceProblems. A Failure or Incomplete keeps the run's pipeline from
// succeeding, whatever onError says.
type WorkspaceProblems struct {
	// Lost lists the changes that the run's outputs lack.
	Lost []LostFiles `json:"lost,omitempty"`
	// Failure gives the cause and remedy of a pull or push that failed.
	Failure string `json:"failure,omitempty"`
	// Incomplete gives the cause and remedy if steps ran on conflicting or lost files, because of AllowIncomplete.
	Incomplete string `json:"incomplete,omitempty"`
}

// WorkspaceProblemsOf returns the problems in a run's status annotations. ok is false if the run has recorded none.
func WorkspaceProblemsOf(statusAnnotations map[string]string) (p WorkspaceProblems, ok bool) {
	text, ok := statusAnnotations[StatusWorkspaceProblems]
	return p, ok && json.Unmarshal([]byte(text), &p) == nil
}

func (p WorkspaceProblems) String() string { return mustEncode(p) }

// IsWorkspaceFailure reports whether a TaskRun or nested PipelineRun failed for a reason that onError does not ignore.
func IsWorkspaceFailure(reason string) bool {
	return reason == string(TaskRunReasonWorkspacePullFailed) || reason == string(TaskRunReasonWorkspacePushFailed) ||
		reason == string(PipelineRunReasonWorkspaceFailed)
}

// A RegistryWorkspace stands for one volumeClaimTemplate of a top-level run.
type RegistryWorkspace struct {
	// Name is the workspace's name in the top-level run.
	Name string `json:"name"`
	// Bindings names this run's bindings of the workspace, which share one volume.
	Bindings []string `json:"bindings"`
	// Inputs holds the digests of the manifests that the run starts from.
	Inputs []string `json:"inputs,omitempty"`
}

// WorkspaceDigests maps a RegistryWorkspace's name to the digests of the manifests that together hold its files. It is
// the value of StatusWorkspaceOutputs.
type WorkspaceDigests map[string][]string

// RegistryWorkspacesOf returns the workspaces that a run's parent assigned to a registry, or else the run's own
// volumeClaimTemplates if it names a repository. Repository is empty if the run uses no registry.
func RegistryWorkspacesOf(annotations map[string]string, bindings []WorkspaceBinding) (r RegistryWorkspaces, err error) {
	if text, ok := annotations[AnnotationWorkspaceInputs]; ok {
		if err := json.Unmarshal([]byte(text), &r); err != nil || r.Repository == "" {
			return RegistryWorkspaces{}, fmt.Errorf("the annotation %s was modified; remove it", AnnotationWorkspaceInputs)
		}
		return r, nil
	}
	repository := cmp.Or(annotations[AnnotationWorkspaceRepository], annotations[AnnotationDefaultRepository])
	if repository != "" && repository != NoWorkspaceRepository {
		for _, b := range bindings {
			if startsEmpty(b.VolumeClaimTemplate) {
				r.Repository, r.Workspaces = repository, append(r.Workspaces, RegistryWorkspace{Name: b.Name, Bindings: []string{b.Name}})
			}
		}
	}
	return r, nil
}

// startsEmpty is false for a template that names a snapshot, PVC or volume, because an emptyDir would lack its data.
func startsEmpty(template *corev1.PersistentVolumeClaim) bool {
	if template == nil {
		return false
	}
	spec := template.Spec
	return spec.DataSource == nil && spec.DataSourceRef == nil && spec.VolumeName == "" && spec.Selector == nil
}

// StoredRegistryWorkspaces returns what a PipelineRun stored when it started, so that later edits have no effect.
func StoredRegistryWorkspaces(run *PipelineRun) RegistryWorkspaces {
	text, ok := run.Status.Annotations[AnnotationWorkspaceInputs]
	if !ok {
		return RegistryWorkspaces{}
	}
	r, _ := RegistryWorkspacesOf(map[string]string{AnnotationWorkspaceInputs: text}, nil) // the controller wrote it
	return r
}

// Find returns the workspace behind one of the run's bindings, or nil.
func (r RegistryWorkspaces) Find(binding string) *RegistryWorkspace {
	if i := slices.IndexFunc(r.Workspaces, func(w RegistryWorkspace) bool { return slices.Contains(w.Bindings, binding) }); i >= 0 {
		return &r.Workspaces[i]
	}
	return nil
}

// WithOutputs returns a copy whose inputs are replaced by the outputs in a run's status annotations, if it has any.
// It also adds the changes that those outputs lack.
func (r RegistryWorkspaces) WithOutputs(statusAnnotations map[string]string) RegistryWorkspaces {
	problems, _ := WorkspaceProblemsOf(statusAnnotations)
	r.Lost = slices.Concat(r.Lost, problems.Lost)
	outputs := ParseWorkspaceDigests(statusAnnotations[StatusWorkspaceOutputs])
	r.Workspaces = slices.Clone(r.Workspaces)
	for i, w := range r.Workspaces {
		if digests, ok := outputs[w.Name]; ok {
			r.Workspaces[i].Inputs = digests
		}
	}
	return r
}

func (r RegistryWorkspaces) String() string { return mustEncode(r) }

// ParseWorkspaceDigests returns nil if the text is empty or invalid.
func ParseWorkspaceDigests(text string) (digests WorkspaceDigests) {
	if json.Unmarshal([]byte(text), &digests) != nil {
		return nil
	}
	return digests
}

func (d WorkspaceDigests) String() string { return mustEncode(d) }

func mustEncode[T RegistryWorkspaces | WorkspaceDigests | WorkspaceProblems](value T) string {
	raw, err := json.Marshal(value)
	if err != nil {
		panic(err) // encoding strings as JSON cannot fail
	}
	return string(raw)
}

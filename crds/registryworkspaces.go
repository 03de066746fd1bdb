package crds

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// NoWorkspaceRepository is the value of AnnotationWorkspaceRepository that makes a run use PVCs, even if the cluster has a default repository.
const NoWorkspaceRepository = "none"

// RegistryWorkspaces lists the workspaces that a run stores in an OCI registry instead of in PVCs. It is the value of
// AnnotationWorkspaceInputs.
type RegistryWorkspaces struct {
	Repository string              `json:"repository"`
	Workspaces []RegistryWorkspace `json:"workspaces,omitempty"`
	// AllowIncomplete lets the run's steps start even if files from earlier tasks conflict or are lost. It is set for finally tasks,
	// and when "millrace run" downloads a workspace.
	AllowIncomplete bool `json:"allowIncomplete,omitempty"`
	// IgnoreOwners lets a non-root pod pull files that belong to other users, and become their owner. It is set when "millrace run" downloads a workspace.
	IgnoreOwners bool `json:"ignoreOwners,omitempty"`
	// Lost lists the changes that earlier tasks did not push, and that are therefore missing from this run's workspaces.
	Lost []LostFiles `json:"lost,omitempty"`
}

// LostFiles records that a task may have changed a workspace but did not push the changes to the registry.
type LostFiles struct {
	// Workspace is the Name of a RegistryWorkspace.
	Workspace string `json:"workspace"`
	// Paths holds the directories that the task may have changed. Each starts with a slash, which stands for the volume's root.
	Paths []string `json:"paths"`
	Task  string   `json:"task"`
	Cause string   `json:"cause"`
}

// WorkspaceProblems is the value of StatusWorkspaceProblems. If the field Failure or Incomplete is set, the run's pipeline
// cannot succeed, regardless of onError.
type WorkspaceProblems struct {
	// Lost lists the workspace changes that were never pushed to the registry, and are therefore missing from the run's outputs.
	Lost []LostFiles `json:"lost,omitempty"`
	// Failure gives the cause and remedy of a pull or push that failed.
	Failure string `json:"failure,omitempty"`
	// Incomplete is set if AllowIncomplete let steps run while files conflicted or were lost. It gives the cause and the remedy.
	Incomplete string `json:"incomplete,omitempty"`
}

// WorkspaceProblemsOf returns the problems in a run's status annotations. ok is false if the run has recorded none.
func WorkspaceProblemsOf(statusAnnotations map[string]string) (p WorkspaceProblems, ok bool) {
	text, ok := statusAnnotations[StatusWorkspaceProblems]
	return p, ok && json.Unmarshal([]byte(text), &p) == nil
}

func (p WorkspaceProblems) String() string { return mustEncode(p) }

// IsWorkspaceFailure reports whether reason means that a run could not pull or push its workspace files. onError never ignores such a failure.
func IsWorkspaceFailure(reason string) bool {
	return reason == string(TaskRunReasonWorkspacePullFailed) || reason == string(TaskRunReasonWorkspacePushFailed) ||
		reason == string(PipelineRunReasonWorkspaceFailed)
}

// A RegistryWorkspace is a workspace that is stored in an OCI registry. It replaces one volumeClaimTemplate of a top-level run.
type RegistryWorkspace struct {
	// Name is the workspace's name in the top-level run.
	Name string `json:"name"`
	// Bindings holds the names under which this run binds the workspace. All of these bindings share one volume.
	Bindings []string `json:"bindings"`
	// Inputs holds the digests of the OCI manifests that contain the workspace's files at the start of the run.
	Inputs []string `json:"inputs,omitempty"`
}

// WorkspaceDigests maps a RegistryWorkspace's name to the digests of the manifests that together hold its files. It is
// the value of StatusWorkspaceOutputs.
type WorkspaceDigests map[string][]string

// RegistryWorkspacesOf returns the workspaces that a run stores in an OCI registry. A child run gets them from its parent, in AnnotationWorkspaceInputs.
// Any other run uses the registry for each volumeClaimTemplate whose PVC would start empty, provided that its annotations name a repository.
// r.Repository is empty if the run uses no registry.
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

// startsEmpty reports whether a PVC created from template would be empty. Only then can a RegistryWorkspace, which starts empty, replace the PVC.
func startsEmpty(template *corev1.PersistentVolumeClaim) bool {
	if template == nil {
		return false
	}
	spec := template.Spec
	return spec.DataSource == nil && spec.DataSourceRef == nil && spec.VolumeName == "" && spec.Selector == nil
}

// StoredRegistryWorkspaces returns the RegistryWorkspaces saved in a PipelineRun's status at its start. Later edits to the run do not affect them.
func StoredRegistryWorkspaces(run *PipelineRun) RegistryWorkspaces {
	text, ok := run.Status.Annotations[AnnotationWorkspaceInputs]
	if !ok {
		return RegistryWorkspaces{}
	}
	r, _ := RegistryWorkspacesOf(map[string]string{AnnotationWorkspaceInputs: text}, nil) // no error is expected, because the controller wrote text
	return r
}

// Find returns the RegistryWorkspace that the run binds under the given name, or nil.
func (r RegistryWorkspaces) Find(binding string) *RegistryWorkspace {
	if i := slices.IndexFunc(r.Workspaces, func(w RegistryWorkspace) bool { return slices.Contains(w.Bindings, binding) }); i >= 0 {
		return &r.Workspaces[i]
	}
	return nil
}

// WithOutputs returns a copy of r that describes the workspaces after a run, given that run's status annotations. The digests in
// StatusWorkspaceOutputs replace each workspace's Inputs. The changes that the run did not push are appended to Lost.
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

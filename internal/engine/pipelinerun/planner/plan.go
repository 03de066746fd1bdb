package planner

import (
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/describe"
	"millrace/internal/engine/resolution"
)

// A Plan is the next step for a run: actions, then lookups. After lookups, Next is called again.
type Plan struct {
	Why     string        // the reason for the plan, for logs and traces
	Actions []Action      // idempotent writes
	Tasks   []string      // Tasks to look up
	Results []string      // child runs whose results must be read
	Missing []string      // children to get from the API server
	Kinds   []string      // kinds of children to list from the API server
	Confirm bool          // get the run from the API server
	Requeue time.Duration // reconcile again after this delay; zero waits for a watch event

	Pipelines []types.NamespacedName // nested Pipelines to look up
	Remote    []RemoteRef            // remote Tasks and Pipelines to resolve
	Lookup    Action                 // a ReadFinishTimes, or a feature's own lookup
}

// A RemoteRef is a pipeline task's reference to a Task or Pipeline that a resolver fetches.
type RemoteRef struct {
	Task, Kind string
	Ref        crds.ResolverRef
}

// DefinitionLookups returns the part of p that reads Tasks and Pipelines.
func DefinitionLookups(p Plan) Plan {
	return Plan{Why: p.Why, Tasks: p.Tasks, Pipelines: p.Pipelines, Remote: p.Remote}
}

// HasLookups reports whether the planner needs more information to continue.
func HasLookups(p Plan) bool {
	return p.Confirm || p.Lookup != nil || len(p.Tasks)+len(p.Pipelines)+len(p.Remote)+len(p.Results)+len(p.Missing)+len(p.Kinds) > 0
}

func (p Plan) createsChild() bool {
	return slices.ContainsFunc(p.Actions, func(a Action) bool {
		switch a.(type) {
		case CreateTaskRun, CreateCustomRun, CreatePipelineRun:
			return true
		default:
			return false
		}
	})
}

// CompletionActionIndex returns the index of the status write that completes the run, or -1.
func CompletionActionIndex(p Plan) int {
	return slices.IndexFunc(p.Actions, func(a Action) bool {
		patch, ok := a.(PatchStatus)
		return ok && patch.Status.CompletionTime != nil
	})
}

// String returns the reason, followed by one line for each step.
func (p Plan) String() string {
	var out strings.Builder
	out.WriteString(p.Why)
	for _, action := range p.Actions {
		out.WriteString("\n  " + action.String())
	}
	for _, name := range p.Tasks {
		out.WriteString("\n  get Task " + name)
	}
	for _, key := range p.Pipelines {
		out.WriteString("\n  get Pipeline " + key.String())
	}
	for _, r := range p.Remote {
		out.WriteString("\n  resolve the " + r.Kind + " of " + r.Task)
	}
	for _, name := range p.Results {
		out.WriteString("\n  read the results of " + name)
	}
	for _, name := range p.Missing {
		out.WriteString("\n  get " + name + " from the API server")
	}
	for _, kind := range p.Kinds {
		out.WriteString("\n  list the run's " + kind + "s from the API server")
	}
	if p.Lookup != nil {
		out.WriteString("\n  " + p.Lookup.String())
	}
	if p.Confirm {
		out.WriteString("\n  get the run from the API server")
	}
	if p.Requeue > 0 {
		out.WriteString("\n  requeue after " + p.Requeue.String())
	}
	return out.String()
}

// An Action is one idempotent API write.
type Action interface{ String() string }

// PatchMetadata adds labels and annotations to the run.
type PatchMetadata struct {
	Labels      map[string]string
	Annotations map[string]string
}

// PatchStatus replaces the run's status.
type PatchStatus struct{ Status crds.PipelineRunStatus }

// CreateTaskRun creates a child, or adopts an existing one that the run controls.
type CreateTaskRun struct{ Run *crds.TaskRun }

// CreateCustomRun is like CreateTaskRun, but for a custom task.
type CreateCustomRun struct{ Run *crds.CustomRun }

// CreatePipelineRun is like CreateTaskRun, but for a nested pipeline.
type CreatePipelineRun struct{ Run *crds.PipelineRun }

// CreateClaim creates the PVC for a volumeClaimTemplate.
type CreateClaim struct{ Claim *corev1.PersistentVolumeClaim }

// CreateRequest creates a ResolutionRequest for an external resolver.
type CreateRequest struct{ Request *crds.ResolutionRequest }

// StoreResolvedDefinition saves a resolved remote Task or Pipeline in a ResolutionRequest, so that
// every run that needs it uses the same version.
type StoreResolvedDefinition struct{ Request *crds.ResolutionRequest }

// ShareDefinitions saves the definitions of all tasks with resolution.SharedPins.
type ShareDefinitions struct{ Pins []resolution.Pin }

func (ShareDefinitions) String() string { return "pin the definitions in a shared ResolutionRequest" }

// CreateAssistant creates the run's affinity assistant.
type CreateAssistant struct{ Set *appsv1.StatefulSet }

// CancelChild sets a child's spec.status, with UID and Version as preconditions.
type CancelChild struct {
	Kind    string
	Name    string
	UID     types.UID
	Version string
	Message string

	As crds.PipelineRunSpecStatus // the spec.status to set on a nested PipelineRun; other kinds are always cancelled
}

// The kinds that DeleteObject accepts.
const (
	KindPVC         = "PersistentVolumeClaim"
	KindStatefulSet = "StatefulSet"
)

// DeleteObject deletes a PVC or StatefulSet, unless it has an owner other than the run.
type DeleteObject struct {
	Kind, Name string
	Unprotect  bool // also remove the pvc-protection finalizer
}

func (a PatchMetadata) String() string     { return describe.MetadataPatch(a.Labels, a.Annotations) }
func (a PatchStatus) String() string       { return describe.StatusPatch(a.Status.Conditions) }
func (a CreateTaskRun) String() string     { return "create TaskRun " + a.Run.Name }
func (a CreateCustomRun) String() string   { return "create CustomRun " + a.Run.Name }
func (a CreatePipelineRun) String() string { return "create PipelineRun " + a.Run.Name }
func (a CreateClaim) String() string       { return "create PVC " + a.Claim.Name }
func (a CreateRequest) String() string     { return "create ResolutionRequest " + a.Request.Name }
func (a StoreResolvedDefinition) String() string {
	return "pin a definition in ResolutionRequest " + a.Request.Name
}
func (a CreateAssistant) String() string { return "create StatefulSet " + a.Set.Name }
func (a DeleteObject) String() string    { return "delete " + a.Kind + " " + a.Name }

func (a CancelChild) String() string {
	if a.As != "" && a.As != crds.PipelineRunSpecStatusCancelled {
		return fmt.Sprintf("end %s %s by %s, uid %s: %s", a.Kind, a.Name, a.As, a.UID, a.Message)
	}
	return fmt.Sprintf("cancel %s %s, uid %s: %s", a.Kind, a.Name, a.UID, a.Message)
}

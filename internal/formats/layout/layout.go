// Package layout defines the names, labels and paths in a TaskRun's pod. It is the contract between
// the packages that build a pod and read its status.
package layout

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/formats/childname"
)

// LabelManagedBy is a label that tkn, dashboards and Tekton's tests depend on.
const LabelManagedBy = "app.kubernetes.io/managed-by"

// Container and volume names. They match Tekton's.
const (
	StepPrefix         = "step-"
	SidecarPrefix      = "sidecar-"
	ResultsSidecarName = SidecarPrefix + "tekton-log-results" // the results sidecar, which prints results to its log and exits after the steps
	VolumePrefix       = "tekton-internal-"
	BinVolume          = VolumePrefix + "bin" // the volume that holds the entrypoint binary

	WorkingDirInitializer = "working-dir-initializer" // the init container that creates the steps' working directories; further ones get a numeric suffix
)

// The helper containers that features add. A running pod has these names, so they are part of the stored format.
const (
	PullContainer    = "workspace-pull" // if it exits with 1, its message is the run's
	PushContainer    = "workspace-push" // the pod is not complete before it exits
	RestoreContainer = "cache-restore"
	SaveContainer    = "cache-save"
)

// IsTrailing reports whether a container works after the steps. Unlike a sidecar, it need not be ready before they start.
func IsTrailing(container string) bool {
	return container == ResultsSidecarName || container == PushContainer || container == SaveContainer
}

// IsInjected reports whether admission has added a regular container or a native sidecar, such as a service mesh's proxy.
func IsInjected(container string) bool {
	return !IsStep(container) && !IsTrailing(container) && !strings.HasPrefix(container, SidecarPrefix)
}

// Parts of the entrypoint's command line. Package status looks for them in a pod's spec.
const (
	Entrypoint       = crds.PathBin + "/entrypoint"
	SuperviseCommand = "sidecar"
)

// ArtifactsFile is the relative path of the file in which a step or task reports its artifacts. The
// results sidecar logs the artifacts under this name.
const ArtifactsFile = "artifacts/provenance.json"

// StopDeadline is the value of activeDeadlineSeconds that stops a pod immediately.
const StopDeadline = 1

// Attempt returns the number of the run's current attempt, starting at 0.
func Attempt(run *crds.TaskRun) int { return len(run.Status.RetriesStatus) }

// PodName returns the name of the current attempt's pod. It is deterministic, to prevent
// duplicates.
func PodName(run *crds.TaskRun) string {
	suffix := "-pod"
	if n := Attempt(run); n > 0 {
		suffix += "-retry" + strconv.Itoa(n)
	}
	return childname.Of(run.Name, suffix)
}

// ActiveDeadline returns the pod's activeDeadlineSeconds: 1.5 times the run's timeout. It stops the
// pod if the controller is down when the run times out.
func ActiveDeadline(timeout time.Duration) int64 {
	if timeout == 0 {
		return math.MaxInt32
	}
	return min(max(StopDeadline+1, int64(timeout.Seconds()*1.5)), math.MaxInt32)
}

// Owner returns the controller reference for the objects that a run creates.
func Owner(run *crds.TaskRun) metav1.OwnerReference {
	return *metav1.NewControllerRef(run, schema.GroupVersionKind{Group: crds.Group, Version: crds.Version, Kind: crds.KindTaskRun})
}

// RunUID returns the UID of the TaskRun that created or adopted a pod, or "". It prefers the label, because a pod that
// lost its owner reference may still have started the run's steps.
func RunUID(pod *corev1.Pod) types.UID {
	if uid := pod.Labels[crds.LabelTaskRunUID]; uid != "" {
		return types.UID(uid)
	}
	if controller := metav1.GetControllerOf(pod); controller != nil && controller.Kind == crds.KindTaskRun {
		return controller.UID
	}
	return ""
}

// IsStep tells a step from a sidecar or a helper by the prefix of its container name, as tkn does.
func IsStep(container string) bool { return strings.HasPrefix(container, StepPrefix) }

// StepContainer returns the container name of step i. Unnamed steps are numbered.
func StepContainer(step crds.Step, i int) string {
	if step.Name == "" {
		return fmt.Sprintf("%sunnamed-%d", StepPrefix, i)
	}
	return truncateName(StepPrefix, step.Name)
}

// StepName returns the name of step i as the status shows it.
func StepName(step crds.Step, i int) string {
	return StepContainer(step, i)[len(StepPrefix):]
}

// SidecarContainer returns the container name of sidecar i. Unnamed sidecars are numbered.
func SidecarContainer(sidecar crds.Sidecar, i int) string {
	if sidecar.Name == "" {
		return fmt.Sprintf("%sunnamed-%d", SidecarPrefix, i)
	}
	return truncateName(SidecarPrefix, sidecar.Name)
}

// truncateName returns prefix+name, with name shortened to fit the length limit of a container
// name. As in Tekton, it drops trailing hyphens.
func truncateName(prefix, name string) string {
	return prefix + strings.TrimRight(name[:min(len(name), childname.MaxLength-len(prefix))], "-")
}

// A StepResult identifies a step's result, or one element of that result.
type StepResult struct {
	Container string
	Name      string
	Selector  string // selects part of the result: "", "[*]", "[0]" or "[key]"
}

func (r StepResult) String() string { return r.Container + "/" + r.Name + r.Selector }

// FindStepResult parses steps.<step>.results.<result>[selector]. The step must declare the result.
func FindStepResult(steps []crds.Step, reference string) (StepResult, bool) {
	step, rest, _ := strings.Cut(strings.TrimPrefix(reference, "steps."), ".results.")
	for i := range steps {
		container := StepContainer(steps[i], i)
		if container != step && container != StepPrefix+step && steps[i].Name != step {
			continue
		}
		for _, declared := range steps[i].Results {
			selector, ok := strings.CutPrefix(rest, declared.Name)
			nameEnds := selector == "" || selector[0] == '[' || selector[0] == '.'
			if ok && nameEnds {
				return StepResult{container, declared.Name, normalizeSelector(selector)}, true
			}
		}
	}
	return StepResult{}, false
}

var stepResultPattern = regexp.MustCompile(`^steps\.([\w-]+)\.results\.([\w-]+)([.\[].*)?$`)

// ParseStepResult is like FindStepResult, but also accepts a result that no step declares.
func ParseStepResult(steps []crds.Step, reference string) (StepResult, bool) {
	if result, ok := FindStepResult(steps, reference); ok {
		return result, true
	}
	if m := stepResultPattern.FindStringSubmatch(reference); m != nil {
		return StepResult{truncateName(StepPrefix, m[1]), m[2], normalizeSelector(m[3])}, true
	}
	return StepResult{}, false
}

// normalizeSelector rewrites .key, ["key"] and ['key'] as [key].
func normalizeSelector(selector string) string {
	if key, ok := strings.CutPrefix(selector, "."); ok {
		return "[" + key + "]"
	}
	return strings.NewReplacer(`["`, "[", `"]`, "]", "['", "[", "']", "]").Replace(selector)
}

// IsWaiting reports whether the pod was prestarted and no TaskRun has adopted it. The waiting label
// alone does not show that, because a pod inherits its run's labels.
func IsWaiting(pod *corev1.Pod) bool {
	return pod.Labels[crds.LabelWaiting] == "true" && pod.Labels[crds.LabelTaskRunUID] == ""
}

// WasAdopted reports whether a TaskRun's pod was prestarted.
func WasAdopted(pod *corev1.Pod) bool { return pod.Annotations[crds.AnnotationLateValues] != "" }

// AnnotationExecutionMode has the value "hermetic" if the steps must have no network.
const AnnotationExecutionMode = "experimental.tekton.dev/execution-mode"

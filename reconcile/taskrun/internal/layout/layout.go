// Package layout defines the names, labels and paths in a TaskRun's pod. It is the contract between
// the packages that build a pod and read its status.
package layout

import (
	"fmt"
	"math"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"millrace/crds"
)

// Labels and annotations that tkn, dashboards and Tekton's tests depend on.
const (
	LabelTaskRun     = "tekton.dev/taskRun"
	LabelTaskRunUID  = "tekton.dev/taskRunUID"
	LabelPipelineRun = "tekton.dev/pipelineRun"
	LabelManagedBy   = "app.kubernetes.io/managed-by"
	AnnotationReady  = "tekton.dev/ready"
	ReadyValue       = "READY"
)

// Container and volume names, which are Tekton's.
const (
	StepPrefix    = "step-"
	SidecarPrefix = "sidecar-"
	CollectorName = SidecarPrefix + "tekton-log-results" // prints results to its log, and exits after the steps
	VolumePrefix  = "tekton-internal-"
	BinVolume     = VolumePrefix + "bin" // holds the entrypoint
)

// Parts of the entrypoint's command line that package status reads back from a pod.
const (
	Entrypoint       = crds.PathBin + "/entrypoint"
	SuperviseCommand = "sidecar"
	MaxSizeFlag      = "-max_size"
)

// ArtifactsFile is the suffix of both artifact paths, and their key in the collector's log.
const ArtifactsFile = "artifacts/provenance.json"

// StopDeadline is the value of activeDeadlineSeconds that stops a pod immediately.
const StopDeadline = 1

const maxNameLength = 63 // of a DNS label

// Attempt counts from 0; each has a pod of its own.
func Attempt(run *crds.TaskRun) int { return len(run.Status.RetriesStatus) }

// ActiveDeadline is a net under the controller's own time-out, which ends the
// run first and says why; it holds when no controller is there.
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

// IsStep reports whether the container runs a step.
func IsStep(container string) bool { return strings.HasPrefix(container, StepPrefix) }

// StepContainer is the step's container; unnamed steps are numbered.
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

// SidecarContainer is the sidecar's container; unnamed sidecars are numbered.
func SidecarContainer(sidecar crds.Sidecar, i int) string {
	if sidecar.Name == "" {
		return fmt.Sprintf("%sunnamed-%d", SidecarPrefix, i)
	}
	return truncateName(SidecarPrefix, sidecar.Name)
}

// truncateName never cuts into the prefix: a name of nothing but dashes would leave less
// than that, and the container would be nobody's. It leaves the prefix alone, which
// is no legal name and is refused as one.
func truncateName(prefix, name string) string {
	if limit := maxNameLength - len(prefix); len(name) > limit {
		name = strings.TrimRight(name[:limit], "-")
	}
	return prefix + name
}

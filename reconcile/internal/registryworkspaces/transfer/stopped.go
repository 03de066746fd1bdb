package transfer

import (
	"encoding/json"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/controls"
)

// SaveWait is how long the controller waits for a stopped pod to push its workspace files: the termination grace period plus 15 s.
const SaveWait = (corev1.DefaultTerminationGracePeriodSeconds + 15) * time.Second

// A StoppedAttempt is the outcome of a failed attempt whose pod is still pushing its files. It is saved in the status
// annotation crds.StatusWorkspaceSaving, because the pod's status no longer shows the original failure once the pod is stopped.
type StoppedAttempt struct {
	Pod         string             `json:"pod"`
	Reason      crds.TaskRunReason `json:"reason"`
	Message     string             `json:"message"`
	Cause       controls.Cause     `json:"cause"`
	CommandsRan bool               `json:"commandsRan,omitempty"`
	Transfer    string             `json:"transfer,omitempty"` // the pull or push container that was unfinished when the attempt failed
	Until       metav1.Time        `json:"until"`

	// Results and Artifacts move to the status only when the attempt ends, because clients take them as a sign of completion.
	Results   []crds.TaskRunResult `json:"results,omitempty"`
	Artifacts *crds.Artifacts      `json:"artifacts,omitempty"`
}

// ParseStoppedAttempt decodes the annotation crds.StatusWorkspaceSaving. It returns nil if text is invalid or describes another pod.
func ParseStoppedAttempt(text, pod string) *StoppedAttempt {
	var stopped StoppedAttempt
	if json.Unmarshal([]byte(text), &stopped) != nil || stopped.Pod != pod {
		return nil
	}
	return &stopped
}

func (a StoppedAttempt) String() string {
	raw, err := json.Marshal(a)
	if err != nil {
		panic(err) // encoding strings, numbers and a time as JSON cannot fail
	}
	return string(raw)
}

// Package stepusage defines the record of what the steps of a TaskRun used. The controller writes it, and the command line reads it.
package stepusage

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// A Step is an element of the JSON array in crds.StatusStepUsage. The step's own container has measured it.
type Step struct {
	Name string `json:"step"`
	// MemoryBytes is the peak of all the step's processes together, without the page cache. After an OOM kill, it is at least the limit.
	MemoryBytes int64 `json:"memoryBytes"`
	OOMKilled   bool  `json:"oomKilled,omitempty"`

	Seconds          float64 `json:"seconds,omitempty"`
	CPUSeconds       float64 `json:"cpuSeconds,omitempty"`
	ThrottledSeconds float64 `json:"throttledSeconds,omitempty"` // summed over the cores, so it can exceed Seconds

	// Requests and Limits are the CPU and memory that the container had.
	Requests corev1.ResourceList `json:"requests,omitempty"`
	Limits   corev1.ResourceList `json:"limits,omitempty"`
}

// Of returns the steps of an attempt that were measured.
func Of(attempt crds.TaskRunStatus) (steps []Step) {
	// Until a retry ends, its status has the record of the attempt before.
	if attempt.CompletionTime == nil || json.Unmarshal([]byte(attempt.Annotations[crds.StatusStepUsage]), &steps) != nil {
		return nil
	}
	return steps
}

// Cores returns the mean number of cores that the step used. It averages over at least a second, because a brief step needs no core of its own.
func (s Step) Cores() float64 { return s.CPUSeconds / max(s.Seconds, 1) }

package call

import "k8s.io/apimachinery/pkg/runtime"

// Recorder emits Kubernetes events, like record.EventRecorder. Event must not block.
type Recorder interface {
	Event(object runtime.Object, eventType, reason, message string)
}

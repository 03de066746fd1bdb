// Package waitingpod names the events in the life of a prestarted pod. The feature prestart reports them, and the metrics count them.
package waitingpod

// An Outcome is an event in the life of a waiting pod. The values are metric labels.
type Outcome string

// A waiting pod is Rejected or Created. Each of the other outcomes ends a created pod's wait.
const (
	Rejected      Outcome = "rejected"      // the API server rejected the create
	Created       Outcome = "created"       // the pod was created
	Adopted       Outcome = "adopted"       // its TaskRun adopted it
	Unneeded      Outcome = "unneeded"      // no TaskRun will adopt it
	GaveWay       Outcome = "gave_way"      // it could have been in a real pod's way
	Unschedulable Outcome = "unschedulable" // the scheduler found no node for it, or it has a scheduling gate
	Failed        Outcome = "failed"        // it was evicted, or its containers exited
	Discarded     Outcome = "discarded"     // another client deleted it, usually a TaskRun that needs a different pod
)

// Outcomes lists every way in which a prestarted pod is counted. Add a new Outcome here too.
func Outcomes() []Outcome {
	return []Outcome{Rejected, Created, Adopted, Unneeded, GaveWay, Unschedulable, Failed, Discarded}
}

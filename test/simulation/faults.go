package simulation

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
	"millrace/test/simulation/schedule"
)

var errModified = errors.New("the object has been modified; please apply your changes to the latest version and try again")

// listLag is the number of resourceVersions by which a simulated stale list is out of date.
const listLag = 20

// A requestFault is a fault that affects a single request. To add one, add an entry to requestFaults.
type requestFault struct {
	kind   string
	chance float64
	of     func(apiserver.Request) bool
	with   func(schedule.Seed, apiserver.Request) apiserver.Verdict
}

func requestFaults() []requestFault {
	refuse := func(err *apierrors.StatusError) func(schedule.Seed, apiserver.Request) apiserver.Verdict {
		return just(apiserver.Verdict{Reject: err})
	}
	return slices.Concat(corruptedLists(), []requestFault{
		{"LimitRange", 0.02, createsPod, refuse(limitRange())},
		{"another webhook is away", 0.02, createsPod, refuse(webhookUnavailable())},
		{"another webhook's No", 0.02, createsPod, refuse(webhookDenied())},
		{"no ServiceAccount", 0.02, createsPod, refuse(noServiceAccount())},
		{"quota exceeded", 0.02, createsPod, refuse(quotaExceeded())},

		{"410 on a continuation", 0.15, continues,
			refuse(apierrors.NewResourceExpired("The provided continue parameter is too old to display a consistent list result."))},
		{"410 when a watch opens", 0.03, opens, refuse(apierrors.NewResourceExpired("too old resource version"))},
		{"watch closed at once", 0.03, watches, just(apiserver.Verdict{End: apiserver.Close})},
		{"watch reset at once", 0.03, watches, just(apiserver.Verdict{End: apiserver.Reset})},
		{"watch silent from the start", 0.015, watches, just(apiserver.Verdict{Mute: true})},
		{"no bookmarks", 0.05, watches, just(apiserver.Verdict{Bookmarks: apiserver.NoBookmarks})},
		{"old bookmarks", 0.05, watches, just(apiserver.Verdict{Bookmarks: apiserver.OldBookmarks})},
		{"late bookmarks", 0.05, watches, just(apiserver.Verdict{Bookmarks: apiserver.LateBookmarks})},
		{"list of a lagging server", 0.3, lists, just(apiserver.Verdict{Lag: listLag})},
		{"slow network", 0.01, reads, just(apiserver.Verdict{BytesPerSecond: 50})},

		{"429", 0.006, all, refuse(apierrors.NewTooManyRequests("the server is busy", 0))},
		{"429 with Retry-After", 0.006, all, refuse(apierrors.NewTooManyRequests("the server is busy", 3))},
		{"500", 0.005, all, refuse(internalError())},
		{"502", 0.005, all, refuse(statusError(502, "", "bad gateway"))},
		{"503", 0.005, all, refuse(shuttingDown())},
		{"504", 0.005, all, refuse(statusError(504, metav1.StatusReasonTimeout, "request did not complete within the allotted timeout"))},
		{"etcd changes its leader", 0.005, all, refuse(statusError(500, "", "etcdserver: leader changed"))},
		{"conflict", 0.01, updates, func(_ schedule.Seed, r apiserver.Request) apiserver.Verdict {
			return apiserver.Verdict{Reject: apierrors.NewConflict(metav1.SchemeGroupVersion.WithResource(r.Resource).GroupResource(), r.Key.Name, errModified)}
		}},

		{"connection breaks before the server acts", 0.006, all, just(apiserver.Verdict{Lose: apiserver.BeforeActing})},
		{"connection breaks after the server acted", 0.01, all, just(apiserver.Verdict{Lose: apiserver.BeforeResponse})},
		{"no answer, and nothing done", 0.006, work, just(apiserver.Verdict{Lose: apiserver.BeforeActing, Hang: true})},
		{"no answer, though all was done", 0.006, work, just(apiserver.Verdict{Lose: apiserver.BeforeResponse, Hang: true})},
		{"latency of 30 s", 0.003, all, func(s schedule.Seed, r apiserver.Request) apiserver.Verdict {
			return apiserver.Verdict{RequestDelay: s.Between(20*time.Second, 30*time.Second, "latency", r.String())}
		}},

		{"killed before a write is sent", 0.004, work, just(apiserver.Verdict{Kill: apiserver.BeforeActing})},
		{"killed after a write, its answer lost", 0.004, work, just(apiserver.Verdict{Kill: apiserver.BeforeResponse})},
		{"killed after a write's answer", 0.004, work, just(apiserver.Verdict{Kill: apiserver.AfterResponse})},
	})
}

// A corruptionFault corrupts one object in a list or a watch event.
type corruptionFault struct {
	kind   string
	chance float64
	how    apiserver.Corruption
}

// corruptions returns all corruption faults. Those with large objects are rarer, because they slow the simulation down.
func corruptions() []corruptionFault {
	return []corruptionFault{
		{"object cut in half", 0.002, apiserver.Truncated},
		{"object malformed", 0.002, apiserver.Malformed},
		{"object without metadata", 0.002, apiserver.Nameless},
		{"object of another kind", 0.002, apiserver.WrongKind},
		{"object with unknown fields", 0.002, apiserver.UnknownFields},
		{"object with null in place of maps", 0.002, apiserver.NullMaps},
		{"object of 1.5 MB", 0.0008, apiserver.Huge},
		{"object with 10,000 managers", 0.0008, apiserver.ManyManagers},
	}
}

// corruptible reports whether corruption faults apply to the resource.
func corruptible(resource string) bool {
	return resource == "taskruns" || resource == "pods" || resource == "tasks"
}

func corruptedLists() []requestFault {
	ways := corruptions()
	faults := make([]requestFault, 0, len(ways))
	for _, s := range ways {
		of := func(r apiserver.Request) bool { return r.Verb == "list" && corruptible(r.Resource) }
		faults = append(faults, requestFault{s.kind, 5 * s.chance, of, func(seed schedule.Seed, r apiserver.Request) apiserver.Verdict {
			return apiserver.Verdict{Corrupt: s.how, Item: seed.Below(1000, "item", r.String())}
		}})
	}
	return faults
}

func corruptedEvents() []eventFault {
	ways := corruptions()
	faults := make([]eventFault, 0, len(ways))
	for _, s := range ways {
		of := func(e apiserver.Event) bool { return e.Type != "BOOKMARK" && corruptible(e.Watch.Resource) }
		faults = append(faults, eventFault{s.kind, s.chance, of, apiserver.EventVerdict{Corrupt: s.how}})
	}
	return faults
}

func just(v apiserver.Verdict) func(schedule.Seed, apiserver.Request) apiserver.Verdict {
	return func(schedule.Seed, apiserver.Request) apiserver.Verdict { return v }
}

// An eventFault is a fault that affects a single watch event.
type eventFault struct {
	kind   string
	chance float64
	of     func(apiserver.Event) bool
	with   apiserver.EventVerdict
}

func eventFaults() []eventFault {
	anyEvent := func(apiserver.Event) bool { return true }
	change := func(e apiserver.Event) bool { return e.Type == "MODIFIED" }
	initial := func(e apiserver.Event) bool { return e.Initial }
	return append(corruptedEvents(), []eventFault{
		{"410 within a watch", 0.003, anyEvent, apiserver.EventVerdict{End: apiserver.Expire}},
		{"watch closed", 0.004, anyEvent, apiserver.EventVerdict{End: apiserver.Close}},
		{"watch torn within an event", 0.004, anyEvent, apiserver.EventVerdict{End: apiserver.CloseMidEvent}},
		{"watch reset", 0.004, anyEvent, apiserver.EventVerdict{End: apiserver.Reset}},
		{"watch ends before its initial events do", 0.02, initial, apiserver.EventVerdict{End: apiserver.Close}},
		{"watch falls silent", 0.001, anyEvent, apiserver.EventVerdict{End: apiserver.StopSending}},
		{"event twice", 0.01, change, apiserver.EventVerdict{Twice: true}},
		{"older version after a newer one", 0.01, change, apiserver.EventVerdict{Older: true}},
		{"intermediate version not seen", 0.03, change, apiserver.EventVerdict{Skip: true, Delay: time.Second}},
	}...)
}

func internalError() *apierrors.StatusError {
	return statusError(500, metav1.StatusReasonInternalError, "Internal error occurred")
}

func shuttingDown() *apierrors.StatusError { return statusError(503, "", "apiserver is shutting down") }
func etcdTimeout() *apierrors.StatusError {
	return statusError(503, "", "etcdserver: request timed out")
}

// The following functions return the errors with which admission rejects a pod.

func quotaExceeded() *apierrors.StatusError {
	return statusError(403, metav1.StatusReasonForbidden, `pods "x" is forbidden: exceeded quota: compute, requested: pods=1, used: pods=10, limited: pods=10`)
}

func limitRange() *apierrors.StatusError {
	return statusError(403, metav1.StatusReasonForbidden, `pods "x" is forbidden: [maximum cpu usage per Pod is 1, but limit is 2]`)
}

func webhookDenied() *apierrors.StatusError {
	return statusError(400, metav1.StatusReasonBadRequest, `admission webhook "policy.example.com" denied the request: not now`)
}

func webhookUnavailable() *apierrors.StatusError {
	return statusError(500, metav1.StatusReasonInternalError, `Internal error occurred: failed calling webhook "policy.example.com": `+
		`failed to call webhook: Post "https://policy.policy.svc:443/": dial tcp 10.0.0.9:443: connect: connection refused`)
}

func noServiceAccount() *apierrors.StatusError {
	return statusError(403, metav1.StatusReasonForbidden,
		`pods "x" is forbidden: error looking up service account default/default: serviceaccount "default" not found`)
}

func namespaceTerminating(namespace string) *apierrors.StatusError {
	err := statusError(403, metav1.StatusReasonForbidden,
		fmt.Sprintf(`pods "x" is forbidden: unable to create new content in namespace %s because it is being terminated`, namespace))
	err.ErrStatus.Details = &metav1.StatusDetails{Causes: []metav1.StatusCause{{Type: corev1.NamespaceTerminatingCause,
		Message: fmt.Sprintf("namespace %s is being terminated", namespace)}}}
	return err
}

// The following predicates select the requests that a fault applies to.

func all(apiserver.Request) bool         { return true }
func reads(r apiserver.Request) bool     { return !r.IsWrite() }
func lists(r apiserver.Request) bool     { return r.Initial || r.Verb == "list" && !r.Continues }
func continues(r apiserver.Request) bool { return r.Continues }
func watches(r apiserver.Request) bool   { return r.Verb == "watch" }
func opens(r apiserver.Request) bool     { return r.Verb == "watch" && !r.Initial }
func updates(r apiserver.Request) bool {
	return work(r) && (r.Verb == "patch" || r.Verb == "update")
}

func work(r apiserver.Request) bool {
	return r.IsWrite() && slices.Contains([]string{"taskruns", "pods", "persistentvolumeclaims", "pipelineruns", "customruns"}, r.Resource)
}

func listsOrWatches(r apiserver.Request) bool { return r.Verb == "list" || r.Verb == "watch" }
func renewsLease(r apiserver.Request) bool    { return r.Verb == "update" && r.Resource == "leases" }
func createsPod(r apiserver.Request) bool     { return r.Verb == "create" && r.Resource == "pods" }

func statusError(code int, reason metav1.StatusReason, message string) *apierrors.StatusError {
	if reason == "" {
		reason = metav1.StatusReason(strings.ReplaceAll(http.StatusText(code), " ", ""))
	}
	return &apierrors.StatusError{ErrStatus: metav1.Status{Status: metav1.StatusFailure, Code: int32(code), Reason: reason, Message: message}}
}

// FaultKinds returns the sorted names of all random faults, including disruptive user actions.
func FaultKinds() []string {
	var kinds []string //nolint:prealloc // The total length of the five lists is not known here.
	kinds = append(kinds, "told to stop at a write", "user cancels a run", "user deletes a run", "user recreates a run",
		"user orphans a pod", "user deletes a pod", "user edits a Task", nodeAhead, nodeBehind, cacheFails)
	for _, f := range requestFaults() {
		kinds = append(kinds, f.kind)
	}
	for _, f := range eventFaults() {
		kinds = append(kinds, f.kind)
	}
	for _, d := range disruptions() {
		kinds = append(kinds, d.kind)
	}
	for _, m := range kubelet.PodFaultKinds() {
		kinds = append(kinds, "pod "+m)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// failedForRejection reports whether the condition shows a failure caused by a permanent rejection of the run's pod or PVC.
func failedForRejection(c crds.Condition) bool {
	return strings.HasPrefix(c.Message, "failed to create ") && containsAny(c.Message, finalRejections())
}

// finalRejections returns fragments of the errors with which the API server permanently rejects a pod or PVC. The controller may then fail the TaskRun attempt.
func finalRejections() []string {
	return []string{limitRange().Error(), webhookDenied().Error(), noServiceAccount().Error(), "because it is being terminated"}
}

// awaitedRejections returns fragments of the errors with which the API server temporarily rejects a pod. The controller must wait and create the pod again.
func awaitedRejections() []string {
	return []string{"exceeded quota", webhookUnavailable().Error(), "cannot create resource"}
}

func containsAny(message string, parts []string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(message, part) })
}

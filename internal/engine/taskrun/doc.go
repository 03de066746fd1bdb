// Package taskrun reconciles TaskRuns. It creates one pod per attempt and reports the pod's
// progress in the run's status, with Tekton's reasons, messages, labels and pod layout.
//
//	caches ──▶ observe ──▶ plan ──▶ act ──▶ API server
//	                        ▲        │
//	                        └────────┘ responses, logs and image lookups
//
// Start with [Reconciler.Reconcile]. Package features lists the optional features. Planning is pure:
// package planner uses taskspec to resolve the task, pod to build the pod, and status to interpret the pod.
//
// # Guarantees
//
//  1. An attempt has one pod, with a deterministic name. A pod is adopted only by owner UID.
//     Another owner's pod with that name fails the run, unless that pod is being deleted or waiting.
//  2. status.taskSpec and startTime are stored before the pod is created, so neither a crash nor
//     an edit of the Task changes what runs.
//  3. Every API call is idempotent, using UID or resourceVersion preconditions. After a write with
//     an unknown outcome, the next reconcile reads from the API server.
//  4. A completed run's outcome never changes, and its remaining containers are stopped. Once its
//     pod has completed too, the run is no longer decoded.
//  5. A run fails for errors that its author can fix. It waits for quota and API server outages,
//     and retries briefly if a missing object may appear. The condition gives the reason.
//  6. A missing pod is recreated only if a fact shows that it ran no step; otherwise the attempt fails
//     with PodDeleted. A PVC that an attempt has used is never recreated.
//  7. A task result that is substituted for $(...) is never expanded again.
//  8. A run that needs a Windows script or SPIRE fails with an error that names the cause.
//  9. A one-step run makes five API calls, plus one for inherited labels and one per PVC or Secret.
//  10. Secret data never appears in a plan, log, event or status.
//  11. A waiting pod (see package prestart) runs nothing until one patch adopts it. It is
//     adopted only if its steps then get what an ordinary pod would give them, and otherwise replaced.
//  12. No timer decides how a pod's steps ended. After a deadline, the kubelet's last report does.
//
// In ModeAuto, an unstarted pod may be replaced. The status may skip short-lived step states.
// Reconcile runs on the calling worker; only image lookups use other goroutines.
package taskrun

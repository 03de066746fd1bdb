// Package prestart creates the pod of an upcoming TaskRun while its predecessors run.
//
// Such a waiting pod has the label crds.LabelWaiting and belongs to the PipelineRun until its
// TaskRun adopts it. Every other TaskRun pod is a real pod.
//
//  1. A PipelineRun predicts its next TaskRuns (upcoming.go).
//  2. The [Manager] decides which of them get a waiting pod (plan.go, placement.go and shortage.go), and [Pod] builds it (pod.go).
//  3. The real TaskRun adopts that pod, or replaces it (adopt.go). Until then, entrypoint/await.go holds back the steps.
//     The TaskRun replaces the pod if an object or an image tag that the pod has read may have changed (inputs_api.go).
//
// # Guarantees
//
//  1. A waiting pod is created only after the pods of its predecessors are bound to nodes. A run
//     has at most maxPodsPerRun waiting pods.
//  2. A waiting pod is deleted if no TaskRun will adopt it, if it has failed or is unschedulable,
//     or if it has lost its owner.
//  3. A delete has UID and resourceVersion preconditions, so it cannot hit an adopted pod. A failed
//     delete backs off until the pod changes.
//  4. One leader tries at most maxTries times to create a task's waiting pod. It does not replace
//     a pod that was rejected, failed, was unschedulable or was deleted by another client.
//  5. When a real pod lacks quota or room, the waiting pods that could be in its way are deleted,
//     and no such pod is created. The shortage is read from the caches, so it survives a failover.
//  6. A real pod that stays unschedulable holds back other runs' waiting pods only part of the
//     time, and one that can never fit does not hold them back.
//  7. A waiting pod does not choose the node of a coscheduling group, does not mount a
//     ReadWriteOncePod PVC, and mounts a ReadWriteOnce PVC only on the node that already has it.
//     It preempts no pod, and does not wait behind a scheduling gate.
//  8. For a run that has not opted in, an event causes no reconcile and no decode, unless the
//     run's pod lacks quota or room while waiting pods exist.
//  9. A waiting pod records the versions that its [Inputs] had before its creation. A pod that reads
//     anything whose change could go unnoticed is not created.
//
// The caches hold only this shard's TaskRun pods, so waiting pods do not give way to other pods.
//
// # Concurrency
//
// The package starts no goroutines. It writes only within the reconcile of a PipelineRun, so only
// the leader writes and shutdown waits for the writes. The handlers only enqueue keys. The
// Manager's mutex is never held during another call.
package prestart

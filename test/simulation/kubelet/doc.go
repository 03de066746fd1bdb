// Package kubelet models the scheduler and kubelets of a cluster. It moves pods through their
// phases and injects pod faults, which are listed in faults.go, nodes.go and late.go.
//
//	server ─OnExchange─▶ Kubelet ─agenda─▶ PVCs ▶ bind ▶ pull ▶ init ▶ sidecars ▶ steps ─▶ pod status
//
// As in a cluster, a pod's status lags its containers. An update arrives a few milliseconds after
// a change, covers all changes until then, and never arrives from a lost node. A fault can delay it by any amount.
//
// A step container behaves like the entrypoint (step.go). It waits for the ready annotation, for
// all step containers and for the previous step, runs its program, and writes a termination message.
// The program is a list of words in the arguments or script:
//
//	sleep=5s exit=3 oom hang result=name=value step-result=name=value
//
// With "attempt=1 until=2", the step fails (exit, oom or hang) only in attempts before the second.
// A sidecar runs until it is stopped, unless it has "exit" or "oom". For a sidecar, "until" counts restarts.
// These words set when a sidecar's probes succeed, and make the sidecar ignore SIGTERM:
//
//	ready=2s ready=never stubborn
//
// In a pod that was created early, the containers start but the steps wait for an annotation with their final arguments (release.go).
//
// The containers that move workspaces (transfer.go) and build caches (caches.go) run before and after the steps.
//
// A pod is Pending until its PVCs are bound. A PVC binds after a delay, or with the storage class
// [FirstConsumer] when a pod needs it. Only the node [SmallNode] can be full.
//
// # Guarantees
//
//  1. All delays are drawn from the seed and the pod's name, so the same pods behave the same.
//  2. A container terminates once, and a completed pod's phase never changes.
//  3. A deleted pod gets SIGTERM, is reported as completed, and is then removed. Containers that
//     had not started get ContainerStatusUnknown, if the pod had finished initializing. A container
//     that pushes workspaces goes on for up to 30 s (transfer.go).
//  4. A pod is Pending while a step container is waiting, and Running while a sidecar runs.
package kubelet

// Package tracing exports OpenTelemetry traces that show where a run spent its time. It
// observes the informer pipeline through each stage's hooks and wraps the API transport.
//
// Each run is one trace. A reconcile span links to every event that was merged into it:
//
//	taskrun                                  start to completion of the run
//	├─ deltafifo taskruns                    event received, until the key is enqueued
//	│  └─ queue taskrun                      key ready, until a worker takes it
//	│     └─ reconcile taskrun
//	│        ├─ POST pods                    request, until the response headers
//	│        └─ PATCH taskruns/status
//	└─ deltafifo pods ─ queue taskrun ─ …    a later pod event
//	list taskruns                            a separate trace, linked from its events
//
// # Guarantees
//
//  1. Without an endpoint, the Tracer is nil and adds no hooks, allocations or goroutines.
//  2. A reconcile links to each event that enqueued it and to the reconcile that requeued
//     it, but not to a superseded delay.
//  3. An event is one span, however many keys it enqueues.
//  4. All reconciles of a run share one trace across replicas, without a write to the run.
//     A valid span context in Tekton's annotation or in status.spanContext becomes the
//     parent and decides sampling.
//  5. Child runs inherit their PipelineRun's trace and sampling decision.
//  6. Sampled API requests carry a traceparent header.
//  7. Pending links and queued spans are bounded. Overflow is dropped and reported to the hooks in [Trace].
//  8. A slow or failing collector never blocks a hook and delays exit by at most two seconds.
//
// A trace may be incomplete. The root span is emitted only by the replica that completes the
// run, and a reconcile of a run that is no longer cached is not traced.
//
// Tracer.Run is the only goroutine, and hooks run in their callers' goroutines. The package
// does not use OpenTelemetry's global provider or propagator.
package tracing

package describe

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/cli/logs"
)

// A probeFailure says why a sidecar is not ready. An event can quote a probe's output or a server's response. Those may contain a secret
// that this command does not know, so problem has only text that is known to be the kubelet's own.
type probeFailure struct {
	sidecar, problem string
	quoted           bool          // problem has the kubelet's error
	at               time.Time     // when the kubelet last reported the failure
	interval         time.Duration // the longest time between two probes
}

// lastProbeFailure returns the last failure of a probe of the named sidecar, or of any sidecar if name is empty. It returns nil if there is none.
// Stopping the pod makes probes fail in new ways, so it ignores the events that first occurred after the TaskRun completed.
func lastProbeFailure(tr *crds.TaskRun, events []corev1.Event, name string) (errored *probeFailure) {
	end := timeOf(tr.Status.CompletionTime)
	for _, event := range slices.Backward(events) {
		_, sidecar, isSidecar := strings.Cut(strings.TrimSuffix(event.InvolvedObject.FieldPath, "}"), "{sidecar-")
		reported, isProbeFailure := kubetext.ParseProbeFailure(event)
		isWanted := isSidecar && (name == "" || name == sidecar)
		afterCompletion := !end.IsZero() && !event.FirstTimestamp.Time.Before(end)
		if !isProbeFailure || !isWanted || afterCompletion {
			continue
		}
		probe := probeOf(tr, sidecar, reported.Probe)
		f := &probeFailure{sidecar: sidecar, problem: "its " + strings.ToLower(reported.Probe) + " probe fails", at: event.LastTimestamp.Time}
		f.interval = time.Duration(cmp.Or(probe.PeriodSeconds, 10)+cmp.Or(probe.TimeoutSeconds, 1)) * time.Second // the defaults of Kubernetes
		if probe.Exec != nil {
			f.problem = "the command of " + f.problem
		} else if reported.SafeError != "" {
			f.problem, f.quoted = reported.Probe+" probe failed: "+reported.SafeError, true
		}
		if !reported.Errored {
			return f
		}
		errored = cmp.Or(errored, f) // the kubelet could not run the probe, which says less about the sidecar
	}
	return errored
}

// probeOf returns a sidecar's probe of the kind "Readiness" or "Startup". The probe is empty if the TaskRun's status lacks it.
func probeOf(tr *crds.TaskRun, sidecar, kind string) *corev1.Probe {
	for _, s := range cmp.Or(tr.Status.TaskSpec, &crds.TaskSpec{}).Sidecars {
		if probe := map[string]*corev1.Probe{"Readiness": s.ReadinessProbe, "Startup": s.StartupProbe}[kind]; s.Name == sidecar && probe != nil {
			return probe
		}
	}
	return &corev1.Probe{}
}

// The kubelet reports eventBurst events about a pod, and then one in each eventRefill.
const (
	eventBurst  = 25
	eventRefill = 5 * time.Minute
)

// blockingProbe returns the probe that still kept the first step from starting when the TaskRun was stopped, or nil.
func (b *builder) blockingProbe(tr *crds.TaskRun) *probeFailure {
	pod, events, kept := b.pods[tr.Status.PodName], b.events[tr.Status.PodName], tr.Status.Annotations[crds.StatusFailedLog]
	hasOutput := kept != "" && !strings.HasPrefix(kept, logs.NotStartedMessage)
	sidecarsWereReady := pod != nil && pod.Annotations[crds.AnnotationReady] != ""
	if !mayHaveWaitedForProbe(tr) || hasOutput || sidecarsWereReady {
		return nil
	}
	f := lastProbeFailure(tr, events, "")
	if f == nil || pod != nil {
		return f
	}
	// Without the pod, only a recent failure shows that the sidecar did not become ready later.
	recent, count := 2*f.interval, int32(0)
	for _, event := range events {
		count += max(event.Count, 1)
	}
	if count >= eventBurst {
		recent += eventRefill
	}
	if timeOf(tr.Status.CompletionTime).Sub(f.at) > recent {
		return nil
	}
	return f
}

// eventsCommand returns the command that prints the whole errors of a pod's probes.
func eventsCommand(namespace, pod string) string {
	return "kubectl events -n " + namespace + " --for pod/" + pod
}

package kubetext

import (
	"fmt"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// Warning returns an event as one line, "REASON: MESSAGE". A parameter named warning in this package takes that line.
func Warning(event corev1.Event) string { return event.Reason + ": " + event.Message }

const reasonFailedMount = "FailedMount"

// IsMountWarning reports whether the kubelet is still trying to mount one of the pod's volumes.
func IsMountWarning(warning string) bool { return strings.HasPrefix(warning, reasonFailedMount+": ") }

// QuotesMountWarning is [IsMountWarning] for a message that may have such a warning anywhere in it.
func QuotesMountWarning(message string) bool { return strings.Contains(message, reasonFailedMount) }

// IsSchedulingWarning reports whether the scheduler found no node. The event remains after the pod gets one.
func IsSchedulingWarning(warning string) bool {
	return strings.HasPrefix(warning, "FailedScheduling: ")
}

// SandboxError returns the runtime's error if the warning says that the pod's sandbox could not be created.
func SandboxError(warning string) (message string, ok bool) {
	return strings.CutPrefix(warning, "FailedCreatePodSandBox: ")
}

// LacksVolumePlugin reports whether the kubelet does not know the type of the named volume, as when a feature gate is off.
func LacksVolumePlugin(warning, volume string) bool {
	return strings.Contains(warning, `"`+volume+`" err=no volume plugin matched`)
}

// IsStorageClassMissing reports whether an event about a PVC says that its StorageClass does not exist.
func IsStorageClassMissing(event corev1.Event, class string) bool {
	return event.Reason == "ProvisioningFailed" && strings.Contains(event.Message, fmt.Sprintf("%q not found", class))
}

// A ProbeFailure is the kubelet's report that a readiness or startup probe did not succeed.
type ProbeFailure struct {
	Probe   string // "Readiness" or "Startup"
	Errored bool   // the kubelet could not run the probe
	// SafeError is the error of a tcpSocket, httpGet or grpc probe, if it is known to be the kubelet's own text, and otherwise "".
	// The rest of an event can quote a URL or a server's response, which may contain a secret.
	// Ignore it for an exec probe, whose output can look like such an error.
	SafeError string
}

var (
	probeEvent = regexp.MustCompile(`^(?:\(combined from similar events\): )?(Readiness|Startup) probe (failed|errored)[^:]*:? ?`)
	// The group of safeProbeError leaves out the URL.
	safeProbeError = regexp.MustCompile(`^(?:Get "(?:[^"\\]|\\.)*": )?(` +
		`(?:dial|read) tcp [-0-9a-f.:>\[\]]+: (?:connect: |read: )?(?:connection refused|connection reset by peer|no route to host|i/o timeout)` +
		`|HTTP probe failed with statuscode: \d{3}|context deadline exceeded|net/http: request canceled|EOF` +
		`|http: server gave HTTP response to HTTPS client|service unhealthy \(responded with "(?:UNKNOWN|NOT_SERVING|SERVICE_UNKNOWN)"\)` +
		`|timeout: failed to connect service "[0-9a-f.:\[\]]+"|timeout: health rpc did not complete` +
		`|error: this server does not implement the grpc health protocol)`)
)

// ParseProbeFailure returns false for every other event, including one about a liveness probe.
func ParseProbeFailure(event corev1.Event) (ProbeFailure, bool) {
	match := probeEvent.FindStringSubmatch(event.Message)
	if event.Reason != "Unhealthy" || match == nil {
		return ProbeFailure{}, false
	}
	failure := ProbeFailure{Probe: match[1], Errored: match[2] == "errored"}
	if safe := safeProbeError.FindStringSubmatch(event.Message[len(match[0]):]); safe != nil {
		failure.SafeError = safe[1]
	}
	return failure, true
}

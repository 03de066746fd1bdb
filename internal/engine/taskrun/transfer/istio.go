package transfer

import (
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// The names of the containers that Istio injects.
const (
	istioProxy = "istio-proxy"
	istioInit  = "istio-init" // redirects the pod's connections to the proxy; a pod has none if Istio's CNI plugin does that
)

const istioAdvice = "init containers have no network, because Istio redirects their connections to the sidecar " + istioProxy +
	`, which starts after them; give the run the annotation sidecar.istio.io/nativeSidecar: "true", or the annotation ` +
	`traffic.sidecar.istio.io/excludeOutboundPorts with the registry's port, or the label sidecar.istio.io/inject: "false"`

// IstioBlocks reports whether a container is an init container whose connections go to a proxy that is not running yet.
// A native sidecar is an init container itself, and starts first.
func IstioBlocks(p *corev1.Pod, container string) bool {
	index := func(containers []corev1.Container, name string) int {
		return slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == name })
	}
	return index(p.Spec.Containers, istioProxy) >= 0 && index(p.Spec.InitContainers, container) > index(p.Spec.InitContainers, istioInit)
}

// refusal matches the kernel's error for a connection or DNS query that nothing listens to, and the transfer program's advice after it.
var refusal = regexp.MustCompile(`connection refused\)(; [^;]*)?`)

// BlameIstio replaces the advice for a refused connection, in the error of a container that Istio blocks. It returns other errors unchanged.
func BlameIstio(message string) string {
	if strings.Contains(message, "(HTTP ") { // a server has answered, and quotes an error of its own
		return message
	}
	return refusal.ReplaceAllLiteralString(message, "connection refused); "+istioAdvice)
}

// Package transfer builds the containers that move files between a pod and an OCI registry, for registry workspaces and caches.
package transfer

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/base/notes"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
	"millrace/internal/network/plainhttp"
)

// Dir is the directory below which the containers mount their volumes.
const Dir = "/tekton/transfer"

// StateVolume is an emptyDir, in which an init container leaves state for a trailing container.
const StateVolume = layout.VolumePrefix + "transfer"

// Container returns a container that can connect to an OCI repository. The caller names it and adds its arguments and volumes.
func Container(d *pod.Draft, repository string) corev1.Container {
	c := corev1.Container{
		Image: d.Config.EntrypointImage, ImagePullPolicy: d.Config.EntrypointPullPolicy, WorkingDir: "/", Command: []string{"/transfer"},
		Args:            []string{podflag.TransferRepository, pod.EscapeDollars(crds.ExpandRepository(repository, d.Run.Namespace))},
		VolumeMounts:    append([]corev1.VolumeMount{{Name: StateVolume, MountPath: Dir + "/state"}}, d.SecretMounts()...),
		SecurityContext: securityContext(d),
	}
	if hosts := d.Config.WorkspacePlainHTTP; hosts != "" && hosts != plainhttp.None {
		c.Args = append(c.Args, podflag.TransferPlainHTTP, pod.EscapeDollars(hosts))
	}
	if certificates := d.Config.RegistryCertificates; certificates != "" { // a pod cannot mount a ConfigMap from the controller's namespace
		c.Args = append(c.Args, podflag.TransferCACertificates, certificates)
	}
	c.Args = append(c.Args, d.CredentialArgs()...)
	for _, variable := range d.TemplateEnv() {
		if slices.Contains([]string{"HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"}, strings.ToUpper(variable.Name)) {
			c.Env = append(c.Env, variable)
		}
	}
	return c
}

// AfterSteps returns a copy of c that waits until every step has ended.
func AfterSteps(d *pod.Draft, c corev1.Container) corev1.Container {
	c = *c.DeepCopy()
	for _, step := range d.RunVolumeMounts() {
		c.Args = append(c.Args, podflag.WaitFile, step.MountPath+"/out")
		c.VolumeMounts = append(c.VolumeMounts, step)
	}
	return c
}

// rootRejected is the note of a reconcile in which admission has rejected a pod whose transfer containers run as root.
type rootRejected bool

// AvoidRoot makes the next plan try the containers as the steps' user, if their being root could be why a pod was rejected. It reports whether
// it has. A run need not mention a user at all where admission assigns one, as OpenShift's restricted-v2 does.
func AvoidRoot(n *notes.Set, rejected *corev1.Pod, err error) bool {
	asksForRoot := func(c corev1.Container) bool {
		return (c.Name == layout.PullContainer || c.Name == layout.RestoreContainer) && !*c.SecurityContext.RunAsNonRoot
	}
	if !kubetext.IsPodSecurityViolation(err) || !slices.ContainsFunc(rejected.Spec.InitContainers, asksForRoot) {
		return false
	}
	n.Put(rootRejected(true))
	return true
}

// securityContext normally chooses root, which can read and restore every user's files. If the pod or a step sets
// runAsNonRoot, the namespace may forbid root, so the steps' user is chosen instead. The same holds after AvoidRoot.
func securityContext(d *pod.Draft) *corev1.SecurityContext {
	context, forbidRoot := pod.RestrictedContext(crds.PodTemplate{}), d.Config.SetSecurityContext || bool(notes.Get[rootRejected](d.Notes))
	ofPod := cmp.Or(d.Template.SecurityContext, &corev1.PodSecurityContext{})
	isTrue := func(value *bool) bool { return value != nil && *value }
	nonRoot := forbidRoot || isTrue(ofPod.RunAsNonRoot)
	hasRootStep := false
	for _, c := range slices.Backward(d.Steps) {
		if step := c.SecurityContext; step != nil {
			nonRoot = nonRoot || isTrue(step.RunAsNonRoot)
			context.RunAsUser = cmp.Or(step.RunAsUser, context.RunAsUser)
			isRoot := step.RunAsUser != nil && *step.RunAsUser == 0
			keepsCapabilities := step.Capabilities == nil || len(step.Capabilities.Drop) == 0
			hasRootStep = hasRootStep || isRoot && keepsCapabilities
		}
	}
	switch user := cmp.Or(context.RunAsUser, ofPod.RunAsUser); {
	case !nonRoot:
		context.RunAsUser, context.RunAsNonRoot = new(int64), new(false)
		context.Capabilities.Add = []corev1.Capability{"CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID"}
	case hasRootStep && !forbidRoot: // a step already runs as root, so admission allows root with the default capabilities
		context.RunAsUser, context.RunAsNonRoot, context.Capabilities = new(int64), new(false), nil
	case user != nil && *user == 0:
		context.RunAsUser = new(pod.NonRootUser)
	}
	return context
}

// Package transfer builds the two containers that pull and push a pod's registry workspaces, and reads what they report.
// Both run the program entrypoint/transfer. Neither is a step, because Tekton Chains requires status.steps to match the task.
package transfer

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/network/plainhttp"
	"millrace/reconcile/internal/registryworkspaces"
)

// The names of the containers.
const (
	PullContainer = "workspace-pull" // the init container that gets the files from the registry
	PushContainer = "workspace-push" // the container that pushes the changes after the last step
)

// Dir is the directory below which the pull and push containers mount their volumes.
const Dir = "/tekton/transfer"

// LockFlag makes a step's entrypoint hold a lock until it exits. The push container uses the lock to detect a step that was killed.
const LockFlag = "-lock"

// A Pod holds what [Containers] needs to know about a TaskRun's pod.
type Pod struct {
	Run      *crds.TaskRun
	Registry crds.RegistryWorkspaces
	Access   Access

	// Base has the image, environment and security context of the pull and push containers.
	Base            corev1.Container
	SecurityContext *corev1.PodSecurityContext // may be nil

	StateVolume     string                              // an emptyDir, in which the pull container leaves state for the push container
	WorkspaceVolume func(crds.RegistryWorkspace) string // returns the name of a workspace's volume
	StepMounts      []corev1.VolumeMount                // the directories in which the steps signal that they have ended
}

// Access holds the settings for connecting to the registry.
type Access struct {
	Namespace string // the value of $(context.namespace) in the name of the OCI repository
	PlainHTTP string // which registries may be reached without TLS; see package plainhttp
	// CACertificates holds private CAs, as PEM. The pod gets them as an argument, because it cannot mount a ConfigMap from the
	// controller's namespace.
	CACertificates   string
	CredentialArgs   []string
	CredentialMounts []corev1.VolumeMount
}

// Args returns the flags that tell a container how to connect to a repository.
func (a Access) Args(repository string) []string {
	args := []string{"-repository", literal(crds.ExpandRepository(repository, a.Namespace))}
	if a.PlainHTTP != "" && a.PlainHTTP != plainhttp.Auto {
		args = append(args, "-plain_http", literal(a.PlainHTTP))
	}
	if a.CACertificates != "" {
		args = append(args, "-ca_certificates", a.CACertificates)
	}
	return append(args, a.CredentialArgs...)
}

// Containers returns the init container that pulls the files, and the container that pushes the changes.
func Containers(p Pod) (pull, push corev1.Container) {
	registry := p.Registry.WithOutputs(p.Run.Status.Annotations) // a retry starts from the files of the failed attempt
	shared := sharedContainer(p, registry)

	pull = *shared.DeepCopy()
	pull.Name = PullContainer
	if registry.AllowIncomplete {
		pull.Args = append(pull.Args, "-allow_conflicts")
	}
	pull.Args = slices.Concat(pull.Args, fsGroupFlags(p.SecurityContext), []string{"pull"})

	push = *shared.DeepCopy()
	push.Name = PushContainer
	for _, step := range p.StepMounts {
		push.Args = append(push.Args, "-wait_file", step.MountPath+"/out")
	}
	push.Args = append(push.Args, "-author", registryworkspaces.Author(p.Run), "push")
	push.VolumeMounts = append(push.VolumeMounts, p.StepMounts...)
	return pull, push
}

func sharedContainer(p Pod, registry crds.RegistryWorkspaces) corev1.Container {
	c := p.Base
	c.WorkingDir, c.Command, c.Args = "/", []string{"/transfer"}, p.Access.Args(registry.Repository)
	c.VolumeMounts = append([]corev1.VolumeMount{{Name: p.StateVolume, MountPath: Dir + "/state"}}, p.Access.CredentialMounts...)
	if registry.IgnoreOwners {
		c.Args = append(c.Args, "-ignore_owners")
	}
	for i, w := range registry.Workspaces {
		c.Args = append(c.Args, "-workspace", literal(w.Name+"="+strings.Join(w.Inputs, ",")))
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: p.WorkspaceVolume(w), MountPath: Dir + "/" + strconv.Itoa(i)})
	}
	if patterns := p.Run.Annotations[crds.AnnotationWorkspaceExclude]; patterns != "" {
		c.Args = append(c.Args, "-exclude", literal(patterns))
	}
	return c
}

// literal escapes an argument, so that the kubelet does not expand $(NAME) in it.
func literal(arg string) string { return strings.ReplaceAll(arg, "$", "$$") }

// IsProxyVariable reports whether an environment variable configures an HTTP proxy. The pull and push containers get
// only these variables from the pod template.
func IsProxyVariable(name string) bool {
	return slices.Contains([]string{"HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"}, strings.ToUpper(name))
}

func fsGroupFlags(pod *corev1.PodSecurityContext) (flags []string) {
	if pod == nil {
		return nil
	}
	if pod.FSGroup != nil { // if admission sets fsGroup later, the pull container detects the group itself
		flags = []string{"-fs_group", strconv.FormatInt(*pod.FSGroup, 10)}
	}
	if policy := pod.FSGroupChangePolicy; policy != nil && *policy == corev1.FSGroupChangeOnRootMismatch {
		flags = append(flags, "-on_root_mismatch")
	}
	return flags
}

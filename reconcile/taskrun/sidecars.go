package taskrun

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// A sidecar is a regular container by default: all sidecars start together, none
// is restarted, and they are stopped after the last step (see supervised.go). A native
// sidecar is an init container that the kubelet starts in order, restarts and
// stops (KEP-753). See ready.go for how steps wait for both kinds.

const sidecarPrefix = "sidecar-"

// sidecarName is the sidecar's container; unnamed sidecars are numbered.
func sidecarName(sidecar crds.Sidecar, i int) string {
	if sidecar.Name == "" {
		return fmt.Sprintf("%sunnamed-%d", sidecarPrefix, i)
	}
	return cutName(sidecarPrefix, sidecar.Name)
}

func (b blueprint) sidecars(w workspaces) (native, regular []corev1.Container) {
	for i, sidecar := range b.spec.Sidecars {
		c := sidecarContainer(sidecar, i)
		c.Resources = sidecarResources(b.run, sidecar)
		c.VolumeMounts = withMounts(sidecar.VolumeMounts, w.mounts(b.spec, sidecar.Workspaces))
		if sidecar.Script != "" {
			b.runScript(&c, sidecar, i)
		}
		if b.maySupervise(sidecar) {
			b.supervise(&c)
		}
		if b.config.noReadyMarker {
			c.StartupProbe = startupProbe(sidecar)
		}
		if b.config.NativeSidecars { // as in Tekton, restartPolicy alone has no effect
			c.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
			native = append(native, c)
		} else {
			regular = append(regular, c)
		}
	}
	return native, regular
}

func restarts(s crds.Sidecar) bool {
	return s.RestartPolicy != nil && *s.RestartPolicy == corev1.ContainerRestartPolicyAlways
}

func sidecarContainer(s crds.Sidecar, i int) corev1.Container {
	return corev1.Container{
		Name:                     sidecarName(s, i),
		Image:                    s.Image,
		Command:                  s.Command,
		Args:                     s.Args,
		WorkingDir:               s.WorkingDir,
		Ports:                    s.Ports,
		EnvFrom:                  s.EnvFrom,
		Env:                      s.Env,
		VolumeDevices:            s.VolumeDevices,
		LivenessProbe:            s.LivenessProbe,
		ReadinessProbe:           s.ReadinessProbe,
		StartupProbe:             s.StartupProbe,
		Lifecycle:                s.Lifecycle,
		TerminationMessagePath:   s.TerminationMessagePath,
		TerminationMessagePolicy: s.TerminationMessagePolicy,
		ImagePullPolicy:          s.ImagePullPolicy,
		SecurityContext:          s.SecurityContext,
		Stdin:                    s.Stdin,
		StdinOnce:                s.StdinOnce,
		TTY:                      s.TTY,
	}
}

// startupProbe has the kubelet wait until the sidecar is ready. It waits for
// startup probes only, so a readiness probe is one, too; but unlike one it never
// gets the sidecar killed, and where nobody says how often to ask it asks each second.
func startupProbe(s crds.Sidecar) *corev1.Probe {
	if s.StartupProbe != nil || s.ReadinessProbe == nil {
		return s.StartupProbe
	}
	probe := *s.ReadinessProbe
	probe.SuccessThreshold = 0 // which is 1, and the only one allowed
	probe.FailureThreshold = math.MaxInt32
	if probe.PeriodSeconds == 0 {
		probe.PeriodSeconds = 1
	}
	return &probe
}

// runScript has the entrypoint write the script and run it.
func (b blueprint) runScript(c *corev1.Container, s crds.Sidecar, i int) {
	file := scriptsDir + "/sidecar-script-" + strconv.Itoa(i)
	mode := "-exec"
	if b.config.NativeSidecars && !restarts(s) {
		mode = "-stay"
	}
	args := append([]string{mode, "-termination_path", ""}, scriptArgs(s.Script, file)...)
	args = append(args, "-entrypoint", file, "--")
	c.Command, c.Args = []string{entrypoint}, slices.Concat(args, s.Args)
	c.VolumeMounts = withMounts(c.VolumeMounts, []corev1.VolumeMount{
		{Name: binVolume, MountPath: binDir, ReadOnly: true},
		{Name: sidecarScripts, MountPath: scriptsDir},
	})
}

// sidecarStatuses are the statuses of the task's sidecars, in the order of the
// pod's spec.
func sidecarStatuses(pod *corev1.Pod) []corev1.ContainerStatus {
	var statuses []corev1.ContainerStatus
	all := slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses)
	for _, container := range slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers) {
		if !strings.HasPrefix(container.Name, sidecarPrefix) {
			continue
		}
		if status, ok := statusOf(all, container.Name); ok {
			statuses = append(statuses, status)
		}
	}
	return statuses
}

// goesOn tells init containers that run beside the steps.
func goesOn(container corev1.Container) bool {
	return container.RestartPolicy != nil && *container.RestartPolicy == corev1.ContainerRestartPolicyAlways
}

// sidecarStates is the sidecars part of a run's status.
func sidecarStates(pod *corev1.Pod) []crds.SidecarState {
	statuses := sidecarStatuses(pod)
	states := make([]crds.SidecarState, 0, len(statuses))
	for _, status := range statuses {
		if isSupervised(pod, status.Name) {
			status.State = commandState(status.State)
		}
		states = append(states, crds.SidecarState{
			ContainerState: crds.ContainerState(status.State),
			Name:           strings.TrimPrefix(status.Name, sidecarPrefix),
			Container:      status.Name,
			ImageID:        status.ImageID,
		})
	}
	return states
}

// withStoppedSidecars updates the states of sidecars that terminated after the run completed.
func withStoppedSidecars(states []crds.SidecarState, pod *corev1.Pod) []crds.SidecarState {
	states = slices.Clone(states)
	for _, current := range sidecarStates(pod) {
		i := slices.IndexFunc(states, func(s crds.SidecarState) bool { return s.Container == current.Container })
		if i >= 0 && states[i].Terminated == nil && current.Terminated != nil {
			states[i] = current
		}
	}
	return states
}

// A native sidecar that ends badly is started again by the kubelet, which waits longer
// each time. While steps run that is all; but one that has never come up so often
// keeps the steps from starting, and is not waited for until the time-out.
const sidecarTries = 4

// brokenSidecar is why the steps will not start; nil if they may.
func brokenSidecar(pod *corev1.Pod) *refusal {
	if podBegun(pod) && markedReady(pod) {
		return nil
	}
	for _, status := range sidecarStatuses(pod) {
		last := lastEnd(status)
		started := status.Started != nil && *status.Started
		if last == nil || last.ExitCode == 0 || started || int(status.RestartCount) < sidecarTries-1 || status.State.Running != nil {
			continue
		}
		reason := crds.TaskRunReasonSidecarFailed
		if last.Reason == oomKilled {
			reason = crds.TaskRunReasonSidecarOOM
		}
		return &refusal{reason, fmt.Sprintf("%q exited with code %d: %s; it was started %d times, and the steps wait for it", status.Name, last.ExitCode, last.Reason, status.RestartCount+1)}
	}
	return nil
}

func lastEnd(status corev1.ContainerStatus) *corev1.ContainerStateTerminated {
	if status.State.Terminated != nil {
		return status.State.Terminated
	}
	return status.LastTerminationState.Terminated
}

// sidecarTrouble tells of sidecars that have ended badly beside a step that
// failed: they may be why.
func sidecarTrouble(pod *corev1.Pod) string {
	var trouble strings.Builder
	for _, status := range sidecarStatuses(pod) {
		if last := status.LastTerminationState.Terminated; last != nil && last.ExitCode != 0 {
			fmt.Fprintf(&trouble, "; %q had exited with code %d: %s", status.Name, last.ExitCode, last.Reason)
		}
	}
	return trouble.String()
}

// sidecarFailure finds a regular sidecar that failed before the steps finished.
// As in Tekton, it takes precedence as the reason for a step's failure.
func sidecarFailure(pod *corev1.Pod) (crds.TaskRunReason, string, bool) {
	last := finishedAt(pod)
	early := slices.DeleteFunc(slices.Clone(pod.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
		t := s.State.Terminated
		return !strings.HasPrefix(s.Name, sidecarPrefix) || t == nil || t.FinishedAt.After(last) || beingStopped(pod) && t.FinishedAt.Time.Equal(last)
	})
	return blame(early, crds.TaskRunReasonSidecarOOM, crds.TaskRunReasonSidecarFailed)
}

package pod

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/reconcile/taskrun/internal/layout"
)

// deferTransfers makes the containers that pull workspaces and restore caches wait for adoption, which tells them the digests.
// It reports whether the pod has such a container.
func deferTransfers(pod *corev1.Pod, shared sharedVolumes) bool {
	pull, restore := findContainer(pod, layout.PullContainer), findContainer(pod, layout.RestoreContainer)
	if pull != nil {
		awaitAdoption(pull)
		for _, arg := range append(workspaceArgs(pull), workspaceArgs(findContainer(pod, layout.PushContainer))...) {
			*arg, _, _ = strings.Cut(*arg, "=")
		}
	}
	if restore == nil {
		return pull != nil
	}
	awaitAdoption(restore)
	if !slices.ContainsFunc(restore.VolumeMounts, func(m corev1.VolumeMount) bool { return shared[m.Name] && !m.ReadOnly }) {
		restore.Command = append(restore.Command, "-early")
		if pull != nil {
			*pull, *restore = *restore, *pull // only the first one runs before adoption
		}
	}
	return true
}

// workspaceArgs returns the arguments of the form NAME=DIGESTS.
func workspaceArgs(c *corev1.Container) (args []*string) {
	for i := 0; c != nil && i+1 < len(c.Args); i++ {
		if c.Args[i] == "-workspace" {
			args = append(args, &c.Args[i+1])
		}
	}
	return args
}

// lateTransfersOf returns the digests that the ordinary pod has in its arguments.
func lateTransfersOf(ordinary *corev1.Pod) (late layout.LateTransfers) {
	for _, arg := range workspaceArgs(findContainer(ordinary, layout.PullContainer)) {
		late.Workspaces = append(late.Workspaces, strings.ReplaceAll(*arg, "$$", "$"))
	}
	for _, use := range layout.CacheUses(ordinary) {
		late.Caches = append(late.Caches, use.Base)
	}
	return late
}

// copyCacheStates makes wanted restore the states that waiting was created with, so that the rest of the two pods can be compared.
func copyCacheStates(wanted, waiting *corev1.Pod) {
	uses, predicted := layout.CacheUses(wanted), layout.CacheUses(waiting)
	if len(uses) == 0 || len(uses) != len(predicted) {
		return
	}
	for i := range uses {
		uses[i] = uses[i].WithBase(predicted[i].Base)
	}
	for _, name := range []string{layout.RestoreContainer, layout.SaveContainer} {
		findContainer(wanted, name).Args[1] = escapeDollars(string(encodeJSON(uses)))
	}
}

package layout

import (
	"encoding/json"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/buildcache"
)

// LateTransfers tells an adopted pod what to pull and restore. It is the last element of crds.AnnotationLateValues.
type LateTransfers struct {
	Workspaces []string           `json:"workspaces,omitempty"` // NAME=DIGESTS
	Caches     []buildcache.Entry `json:"caches,omitempty"`
}

// CacheUses returns the pod's caches. Adoption can change what they restore, but not the scope that they save to.
func CacheUses(pod *corev1.Pod) (uses []buildcache.Use) {
	i := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		return c.Name == SaveContainer && len(c.Args) > 1 && c.Args[0] == CachesFlag
	})
	if i < 0 || json.Unmarshal([]byte(strings.ReplaceAll(pod.Spec.Containers[i].Args[1], "$$", "$")), &uses) != nil {
		return nil
	}
	// An ordinary pod could inherit the annotation from its run.
	waited := slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool {
		return c.Name == RestoreContainer && slices.Contains(c.Command, AwaitFlag)
	})
	var late []LateTransfers
	if waited && json.Unmarshal([]byte(pod.Annotations[crds.AnnotationLateValues]), &late) == nil &&
		len(late) > 0 && len(late[len(late)-1].Caches) == len(uses) {
		for i, base := range late[len(late)-1].Caches {
			uses[i] = uses[i].WithBase(base)
		}
	}
	return uses
}

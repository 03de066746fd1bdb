package taskrun

import (
	"maps"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// fallbackPeriod is how long one failure of an image volume counts for all pods.
// Nodes get replaced; a cluster that has learned them is to be used so.
const fallbackPeriod = 10 * time.Minute

// An injector remembers, in ModeAuto, where image volumes do not work. Without that
// memory each run would find out by itself.
type modeSelector struct {
	mu sync.Mutex
	// fallbackUntil is when to try image volumes again, by namespace. Admission policies apply to
	// one namespace, and a node's failure to metav1.NamespaceAll.
	fallbackUntil map[string]time.Time
}

func (i *modeSelector) mode(configured Mode, namespace string, now time.Time) (mode Mode, mayFallBack bool) {
	if configured == ModeInitContainer || configured == ModeImageVolume {
		return configured, false
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if now.Before(i.fallbackUntil[namespace]) || now.Before(i.fallbackUntil[metav1.NamespaceAll]) {
		return ModeInitContainer, true
	}
	return ModeImageVolume, true
}

func (i *modeSelector) fallBack(namespace string, now time.Time) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.fallbackUntil == nil {
		i.fallbackUntil = map[string]time.Time{}
	}
	maps.DeleteFunc(i.fallbackUntil, func(_ string, until time.Time) bool { return until.Before(now) })
	i.fallbackUntil[namespace] = now.Add(fallbackPeriod)
}

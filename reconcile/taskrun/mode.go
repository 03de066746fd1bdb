package taskrun

import (
	"maps"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// fallbackPeriod is how long pods avoid image volumes after a failure; nodes may be upgraded later.
const fallbackPeriod = 10 * time.Minute

// A modeSelector remembers where image volumes fail, so that each run need not discover it again.
type modeSelector struct {
	mu sync.Mutex
	// fallbackUntil is keyed by namespace for admission rejections, and by NamespaceAll for nodes.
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

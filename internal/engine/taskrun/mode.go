package taskrun

import (
	"maps"
	"sync"
	"time"
)

// initContainerFallbackPeriod is how long new pods use an init container after an image volume has
// failed. Image volumes are then tried again, because the nodes may have been upgraded.
const initContainerFallbackPeriod = 10 * time.Minute

// A modeSelector chooses between an image volume and an init container for new pods. It remembers
// recent image volume failures, so that later runs do not repeat them.
type modeSelector struct {
	mu sync.Mutex
	// fallbackUntil holds, per namespace, the time until which pods use an init container. A failure never affects
	// another namespace, even if it seems to be the node's: it is read from a message that quotes the user's paths and images.
	fallbackUntil map[string]time.Time
}

func (i *modeSelector) selectMode(configured Mode, namespace string, now time.Time) (mode Mode, mayFallBack bool) {
	if configured == ModeInitContainer || configured == ModeImageVolume {
		return configured, false
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if now.Before(i.fallbackUntil[namespace]) {
		return ModeInitContainer, true
	}
	return ModeImageVolume, true
}

func (i *modeSelector) recordImageVolumeFailure(namespace string, now time.Time) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.fallbackUntil == nil {
		i.fallbackUntil = map[string]time.Time{}
	}
	maps.DeleteFunc(i.fallbackUntil, func(_ string, until time.Time) bool { return until.Before(now) })
	i.fallbackUntil[namespace] = now.Add(initContainerFallbackPeriod)
}

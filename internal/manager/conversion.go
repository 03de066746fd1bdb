package manager

import (
	"slices"
	"strings"
)

// excludeBlockedOnConversion removes the informers whose list needs the conversion webhook, so that
// readiness does not wait for them.
//
// Waiting would deadlock: the API server calls the webhook to list v1beta1 objects, and reaches it
// only on ready replicas. Such an informer stays excluded, because every page needs the webhook.
// Workers still wait for all caches.
func (p *process) excludeBlockedOnConversion(informers []Informer) []Informer {
	if p.webhook.listener == nil {
		return informers
	}
	return slices.DeleteFunc(informers, func(c Informer) bool {
		// The status is a generic 429 or 500, so only the message identifies the cause.
		if err := c.Reflector.LastError(); err != nil && strings.Contains(err.Error(), "conversion webhook") {
			p.blockedOnConversion.Store(c.Name(), true)
		}
		_, exempt := p.blockedOnConversion.Load(c.Name())
		return exempt
	})
}

package manager

import (
	"slices"
	"strings"
)

// excludeBlockedOnConversion removes the informers whose LIST failed on the conversion webhook, so
// that readiness does not wait for them. Workers still wait for all caches.
//
// Waiting would deadlock. To list objects stored as v1beta1, the API server calls this process's
// webhook, whose Service routes only to ready replicas. An informer stays excluded after its error
// clears, because each later page of the list needs the webhook too.
func (p *process) excludeBlockedOnConversion(informers []*Informer) []*Informer {
	if p.webhook.listener == nil {
		return informers
	}
	return slices.DeleteFunc(informers, func(c *Informer) bool {
		// A failed conversion returns a generic HTTP 429 or 500, so match the error message.
		if err := c.Reflector.LastError(); err != nil && strings.Contains(err.Error(), "conversion webhook") {
			p.informersBlockedOnConversion.Store(c.Name(), true)
		}
		_, exempt := p.informersBlockedOnConversion.Load(c.Name())
		return exempt
	})
}

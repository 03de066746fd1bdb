package manager

import (
	"slices"
	"strings"
)

// withoutAwaitingConversion removes the informers that must not hold back readiness.
//
// To list an object stored as v1beta1, the API server calls the conversion webhook, which
// it reaches only on ready replicas. Waiting for that list would deadlock. The informer
// stays exempt while it retries, because every page needs the webhook. Workers still wait
// for all caches.
func (p *process) withoutAwaitingConversion(informers []Informer) []Informer {
	if p.webhook.listener == nil {
		return informers
	}
	return slices.DeleteFunc(informers, func(c Informer) bool {
		// The status is a generic 429 or 500, so only the message identifies the cause.
		if err := c.Reflector.LastError(); err != nil && strings.Contains(err.Error(), "conversion webhook") {
			p.neededConversion.Store(c.Name(), true)
		}
		_, exempt := p.neededConversion.Load(c.Name())
		return exempt
	})
}

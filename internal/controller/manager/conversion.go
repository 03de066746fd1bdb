package manager

import (
	"slices"

	"millrace/internal/base/kubetext"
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
		if kubetext.IsConversionFailure(c.Reflector.LastError()) {
			p.informersBlockedOnConversion.Store(c.Name(), true)
		}
		_, exempt := p.informersBlockedOnConversion.Load(c.Name())
		return exempt
	})
}

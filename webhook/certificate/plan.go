package certificate

import (
	"crypto/x509"
	"slices"
	"strings"
	"time"
)

// observation is the input to planning.
type observation struct {
	certState

	inUse           certState // the state that this replica serves; may be empty
	publishedSeenAt time.Time // local time at which publishedAt was first seen, so clocks are never compared
	staleHolders    []string  // holders whose caBundle differs from ca.crt
	missingCA       bool      // some holder lacks a trusted CA

	holderCAs []*x509.Certificate // managed CAs found in the holders
}

// A plan is the next step. It updates the Secret or the holders, so only stored CAs are published.
type plan struct {
	restoreCAs     bool // trust the CAs of the certificate in use again
	restoreServing bool // write the certificate in use back to the Secret
	addCA          bool // add a CA and replace the signing key
	issueServing   bool // issue a serving certificate from the newest CA
	pruneExpired   bool // remove expired CAs
	setPublishedAt bool // record that every holder has all of ca.crt

	publishTo        []string
	clearPublishedAt bool // clear the publication time after publishing, because a CA was missing

	adoptServing bool      // start serving the Secret's certificate
	requeueAt    time.Time // when to reconcile again without a watch event
}

// changesSecret reports whether the Secret must be written before any holder.
func (p plan) changesSecret() bool {
	return p.restoreCAs || p.restoreServing || p.addCA || p.issueServing || p.pruneExpired || p.setPublishedAt
}

func (p plan) String() string {
	var actions []string
	for _, part := range []struct {
		enabled     bool
		description string
	}{
		{p.adoptServing, "serve the certificate from the Secret"},
		{p.restoreCAs, "restore the CA of the certificate in use"},
		{p.restoreServing, "restore the certificate in use"},
		{p.addCA, "add a new CA"},
		{p.issueServing, "create a serving certificate"},
		{p.pruneExpired, "expired authorities leave"},
		{p.setPublishedAt, "published from now on"},
		{len(p.publishTo) > 0, "publish to " + strings.Join(p.publishTo, ", ")},
		{p.clearPublishedAt, "published no more"},
	} {
		if part.enabled {
			actions = append(actions, part.description)
		}
	}
	if len(actions) == 0 {
		return "wait"
	}
	return strings.Join(actions, "; ")
}

// planFor is a pure function that decides the next step.
func planFor(s observation, now time.Time, c Config) (p plan) {
	inUseUsable := s.inUse.usable(now, c)
	secretUsable, propagated := s.usable(now, c), s.propagated(now, c)
	canSign := s.canSign(now, c)

	p.adoptServing = secretUsable && !s.sameCerts(s.inUse) && (!inUseUsable || propagated || s.serving.cert.Equal(s.inUse.serving.cert))
	p.restoreCAs = inUseUsable && !p.adoptServing && !certState{trusted: s.trusted, serving: s.inUse.serving}.usable(now, c)
	p.restoreServing = inUseUsable && !secretUsable && !(canSign && propagated)
	p.addCA = !canSign
	p.pruneExpired = slices.ContainsFunc(s.trusted, func(cert *x509.Certificate) bool { return isExpired(cert, now, c) })
	switch {
	case p.restoreServing: // issue a new certificate only after its CA is published
	case !secretUsable: // there is no usable certificate, so do not wait for propagation
		p.issueServing = true
	case canSign && propagated && s.needsRenewal(now, c):
		p.issueServing = true
	}
	p.setPublishedAt = !p.changesSecret() && len(s.staleHolders) == 0 && s.publishedAt.IsZero()
	if !p.changesSecret() {
		p.publishTo = s.staleHolders
		p.clearPublishedAt = s.missingCA && !s.publishedAt.IsZero()
	}
	p.requeueAt = s.nextDeadline(now, c)
	return p
}

// usable reports whether the serving certificate verifies against the CAs, allowing for Skew.
func (c certState) usable(now time.Time, cfg Config) bool {
	return verifies(c.trusted, c.serving, cfg.DNSName, now) || verifies(c.trusted, c.serving, cfg.DNSName, now.Add(cfg.Skew))
}

// sameCerts reports whether both states have the same serving certificate and CAs.
func (c certState) sameCerts(other certState) bool {
	return c.serving != nil && other.serving != nil && c.serving.cert.Equal(other.serving.cert) &&
		slices.EqualFunc(c.trusted, other.trusted, (*x509.Certificate).Equal)
}

// canSign reports whether the newest CA is already valid and not yet due for rotation.
func (c certState) canSign(now time.Time, cfg Config) bool {
	return c.signer != nil && c.signer.cert.NotAfter.Sub(now) > cfg.caMargin() && !c.signer.cert.NotBefore.After(now.Add(cfg.Skew))
}

// needsRenewal reports whether the serving certificate nears expiry or has an outdated CA.
func (c certState) needsRenewal(now time.Time, cfg Config) bool {
	return c.serving.cert.CheckSignatureFrom(c.signer.cert) != nil || c.serving.cert.NotAfter.Sub(now) <= cfg.servingMargin()
}

// propagated reports whether every API server has had time to load all CAs.
func (s observation) propagated(now time.Time, c Config) bool {
	return !s.missingCA && !s.publishedAt.IsZero() && now.Sub(s.publishedSeenAt) >= c.Propagation
}

// isExpired reports whether a CA has expired, even by the slowest clock.
func isExpired(cert *x509.Certificate, now time.Time, c Config) bool {
	return now.After(cert.NotAfter.Add(c.Skew))
}

// nextDeadline returns the earliest time at which this observation could yield a different plan.
func (s observation) nextDeadline(now time.Time, c Config) time.Time {
	deadlines := []time.Time{now.Add(c.LookAgain)}
	if s.signer != nil {
		deadlines = append(deadlines, s.signer.cert.NotAfter.Add(-c.caMargin()))
	}
	if s.serving != nil {
		deadlines = append(deadlines, s.serving.cert.NotAfter.Add(-c.servingMargin()), s.serving.cert.NotAfter)
	}
	if !s.publishedAt.IsZero() {
		deadlines = append(deadlines, s.publishedSeenAt.Add(c.Propagation))
	}
	for _, cert := range s.trusted {
		deadlines = append(deadlines, cert.NotAfter.Add(c.Skew))
	}
	deadlines = slices.DeleteFunc(deadlines, func(t time.Time) bool { return !t.After(now) })
	return slices.MinFunc(deadlines, time.Time.Compare)
}

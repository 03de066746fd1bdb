package certificate

import (
	"crypto/x509"
	"slices"
	"strings"
	"time"
)

// rotationState is the current state of the Secret and the caBundles, and the input to
// planRotation.
type rotationState struct {
	certState

	certsInUse               certState // the certificates that this replica serves; may be empty
	publishedAtFirstSeen     time.Time // when this replica first saw publishedAt; local time avoids clock skew
	objectsWithStaleCABundle []string  // webhook configurations and CRDs whose caBundle differs from ca.crt
	bundleMissingCA          bool      // some caBundle lacks a trusted CA

	publishedCAs []*x509.Certificate // this package's CAs that were found in the caBundles
}

// A rotationPlan is the next rotation step. It either writes the Secret or publishes caBundles, so
// a CA is always stored before it is published.
type rotationPlan struct {
	restoreCAs         bool // add the CAs of the certificate in use back to the Secret
	restoreServingCert bool // write the certificate in use back to the Secret
	addCA              bool // add a CA and replace the signing key
	issueServingCert   bool // issue a serving certificate from the newest CA
	pruneExpiredCAs    bool // remove expired CAs
	setPublishedAt     bool // record in the Secret that every caBundle has all CAs

	caBundleObjectsToUpdate []string
	clearPublishedAt        bool // reset publishedAt, because a caBundle lacked a CA and API servers need time to reload it

	useCertFromSecret bool      // start serving the Secret's certificate
	requeueAt         time.Time // when to reconcile again without a watch event
}

// changesSecret reports whether the plan writes the Secret, which must precede any caBundle update.
func (p rotationPlan) changesSecret() bool {
	changesCAs := p.restoreCAs || p.addCA || p.pruneExpiredCAs
	changesServingCert := p.restoreServingCert || p.issueServingCert
	return changesCAs || changesServingCert || p.setPublishedAt
}

func (p rotationPlan) String() string {
	var actions []string
	for _, part := range []struct {
		enabled     bool
		description string
	}{
		{p.useCertFromSecret, "serve the certificate from the Secret"},
		{p.restoreCAs, "restore the CA of the certificate in use"},
		{p.restoreServingCert, "restore the certificate in use"},
		{p.addCA, "add a new CA"},
		{p.issueServingCert, "create a serving certificate"},
		{p.pruneExpiredCAs, "remove expired CAs"},
		{p.setPublishedAt, "start the propagation delay"},
		{len(p.caBundleObjectsToUpdate) > 0, "publish to " + strings.Join(p.caBundleObjectsToUpdate, ", ")},
		{p.clearPublishedAt, "reset the propagation delay"},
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

// planRotation decides the next rotation step. It is a pure function.
func planRotation(s rotationState, now time.Time, c Config) (p rotationPlan) {
	inUseUsable := s.certsInUse.hasUsableServingCert(now, c)
	secretUsable, propagated := s.hasUsableServingCert(now, c), s.casPropagated(now, c)
	canSign := s.canSign(now, c)

	if secretUsable && !s.sameCerts(s.certsInUse) {
		p.useCertFromSecret = !inUseUsable || propagated || s.servingCert.cert.Equal(s.certsInUse.servingCert.cert)
	}
	inUseWithSecretCAs := certState{trustedCAs: s.trustedCAs, servingCert: s.certsInUse.servingCert}
	p.restoreCAs = inUseUsable && !p.useCertFromSecret && !inUseWithSecretCAs.hasUsableServingCert(now, c)
	canIssueTrustedCert := canSign && propagated
	p.restoreServingCert = inUseUsable && !secretUsable && !canIssueTrustedCert
	p.addCA = !canSign
	p.pruneExpiredCAs = slices.ContainsFunc(s.trustedCAs, func(cert *x509.Certificate) bool { return isExpired(cert, now, c) })
	switch {
	case p.restoreServingCert: // do not issue a certificate yet, because API servers may not trust its CA
	case !secretUsable: // there is no usable certificate, so do not wait for propagation
		p.issueServingCert = true
	case canIssueTrustedCert && s.needsRenewal(now, c):
		p.issueServingCert = true
	}
	p.setPublishedAt = !p.changesSecret() && len(s.objectsWithStaleCABundle) == 0 && s.publishedAt.IsZero()
	if !p.changesSecret() {
		p.caBundleObjectsToUpdate = s.objectsWithStaleCABundle
		p.clearPublishedAt = s.bundleMissingCA && !s.publishedAt.IsZero()
	}
	p.requeueAt = s.nextDeadline(now, c)
	return p
}

// hasUsableServingCert reports whether the serving certificate verifies against the CAs, allowing
// for Skew.
func (c certState) hasUsableServingCert(now time.Time, cfg Config) bool {
	return isTrustedForName(c.trustedCAs, c.servingCert, cfg.DNSName, now) || isTrustedForName(c.trustedCAs, c.servingCert, cfg.DNSName, now.Add(cfg.Skew))
}

// sameCerts reports whether both states have the same serving certificate and CAs.
func (c certState) sameCerts(other certState) bool {
	sameServingCert := c.servingCert != nil && other.servingCert != nil && c.servingCert.cert.Equal(other.servingCert.cert)
	return sameServingCert && slices.EqualFunc(c.trustedCAs, other.trustedCAs, (*x509.Certificate).Equal)
}

// canSign reports whether the newest CA is already valid and not yet due for rotation.
func (c certState) canSign(now time.Time, cfg Config) bool {
	return c.signingCA != nil && c.signingCA.cert.NotAfter.Sub(now) > cfg.caRenewBefore() && !c.signingCA.cert.NotBefore.After(now.Add(cfg.Skew))
}

// needsRenewal reports whether the serving certificate nears expiry or has an outdated CA.
func (c certState) needsRenewal(now time.Time, cfg Config) bool {
	return c.servingCert.cert.CheckSignatureFrom(c.signingCA.cert) != nil || c.servingCert.cert.NotAfter.Sub(now) <= cfg.servingRenewBefore()
}

// casPropagated reports whether every API server has had time to load all CAs.
func (s rotationState) casPropagated(now time.Time, c Config) bool {
	return !s.bundleMissingCA && !s.publishedAt.IsZero() && now.Sub(s.publishedAtFirstSeen) >= c.Propagation
}

// isExpired reports whether a CA has expired, allowing for Config.Skew.
func isExpired(cert *x509.Certificate, now time.Time, c Config) bool {
	return now.After(cert.NotAfter.Add(c.Skew))
}

// nextDeadline returns the earliest time at which the same state could yield a different plan.
func (s rotationState) nextDeadline(now time.Time, c Config) time.Time {
	deadlines := []time.Time{now.Add(c.LookAgain)}
	if s.signingCA != nil {
		deadlines = append(deadlines, s.signingCA.cert.NotAfter.Add(-c.caRenewBefore()))
	}
	if s.servingCert != nil {
		deadlines = append(deadlines, s.servingCert.cert.NotAfter.Add(-c.servingRenewBefore()), s.servingCert.cert.NotAfter)
	}
	if !s.publishedAt.IsZero() {
		deadlines = append(deadlines, s.publishedAtFirstSeen.Add(c.Propagation))
	}
	for _, cert := range s.trustedCAs {
		deadlines = append(deadlines, cert.NotAfter.Add(c.Skew))
	}
	deadlines = slices.DeleteFunc(deadlines, func(t time.Time) bool { return !t.After(now) })
	return slices.MinFunc(deadlines, time.Time.Compare)
}

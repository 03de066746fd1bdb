package certificate

import (
	"crypto/x509"
	"testing"
	"time"
)

const day = 24 * time.Hour

// ages describes a Secret by the age of each certificate in it.
type ages struct {
	cas       []time.Duration // the age of each CA; the Secret holds the private key of only the last one
	serving   time.Duration
	issuer    int           // index of the CA that signed the serving certificate
	published time.Duration // how long ago the replica saw that every caBundle had the CAs; 0 if it has not seen that
}

// newRotationState creates certificates of the given ages. It returns an empty state if m is nil.
func newRotationState(t *testing.T, now time.Time, cfg Config, m *ages) (s rotationState) {
	t.Helper()
	if m == nil {
		return s
	}
	var pairs []*keyPair
	for _, age := range m.cas {
		p, err := newCA(now.Add(-age), cfg)
		must(t, err)
		pairs = append(pairs, p)
		s.trustedCAs = append(s.trustedCAs, p.cert)
		s.signingCA = p
	}
	var err error
	s.servingCert, err = issueServingCert(pairs[m.issuer], now.Add(-m.serving), cfg)
	must(t, err)
	if m.published > 0 {
		s.publishedAt, s.publishedAtFirstSeen = now.Add(-m.published), now.Add(-m.published)
	}
	return s
}

func TestNextRotationStepDependsOnCertificateAgesAndPublishedCAs(t *testing.T) {
	cfg := Config{DNSName: service}.withDefaults()
	now := time.Date(2026, 11, 30, 9, 0, 0, 0, time.UTC)
	single := func(age time.Duration) *ages { return &ages{cas: []time.Duration{age}, serving: age, published: age} }
	rotating := func(newCAAge, published time.Duration) *ages {
		return &ages{cas: []time.Duration{14 * day, newCAAge}, serving: day, published: published}
	}
	future := func(d time.Duration) *ages { return &ages{cas: []time.Duration{-d}, serving: -d, published: time.Hour} }
	dropServingCert := func(s *rotationState) { s.servingCert = nil }
	steady := single(day)
	for _, c := range []struct {
		name   string
		secret *ages
		memory *ages
		same   bool // the replica already serves the Secret's certificate
		change func(*rotationState)
		want   string
	}{
		{name: "new installation", want: "add a new CA; create a serving certificate"},
		{name: "first CA not published", secret: single(0), change: staleBundle(true), want: "serve the certificate from the Secret; publish to crd"},
		{name: "first CA published", secret: single(0), same: true, want: "start the propagation delay"},
		{name: "steady state", secret: steady, same: true, want: "wait"},
		{name: "replica starts", secret: steady, want: "serve the certificate from the Secret"},
		{name: "serving certificate due for renewal", secret: single(5 * day), same: true, want: "create a serving certificate"},
		{name: "CA due for rotation", secret: &ages{cas: []time.Duration{14 * day}, serving: day, published: 14 * day}, same: true, want: "add a new CA"},
		{name: "new CA published", secret: rotating(time.Minute, 0), same: true, want: "start the propagation delay"},
		{name: "new CA propagating", secret: rotating(time.Hour, 4*time.Minute), same: true, want: "wait"},
		{name: "new CA propagated", secret: rotating(time.Hour, 5*time.Minute), same: true, want: "create a serving certificate"},
		{name: "new CA removed from a caBundle", secret: rotating(time.Hour, 5*time.Minute), same: true, change: staleBundle(true),
			want: "publish to crd; reset the propagation delay"},
		{name: "old CA expired", secret: &ages{cas: []time.Duration{29 * day, 14*day - time.Hour}, serving: day, issuer: 1, published: 10 * day},
			same: true, want: "remove expired CAs"},
		{name: "removed CA still in a caBundle", secret: steady, same: true, change: staleBundle(false), want: "publish to crd"},
		{name: "Secret deleted", memory: steady, want: "restore the CA of the certificate in use; restore the certificate in use; add a new CA"},
		{name: "CA key missing", secret: steady, same: true, change: func(s *rotationState) { s.signingCA = nil }, want: "add a new CA"},
		{name: "serving certificate missing", secret: steady, same: true, change: dropServingCert, want: "create a serving certificate"},
		{name: "serving certificate missing at startup", secret: steady, change: dropServingCert, want: "create a serving certificate"},
		{name: "Secret replaced", secret: steady, memory: single(2 * day), change: func(s *rotationState) { s.publishedAt = time.Time{} },
			want: "restore the CA of the certificate in use"},
		{name: "all certificates expired", secret: single(365 * day), want: "add a new CA; create a serving certificate; remove expired CAs"},
		{name: "issuer's clock a day ahead", secret: future(day), want: "add a new CA; create a serving certificate"},
		{name: "issuer's clock 90 minutes ahead", secret: future(90 * time.Minute), want: "serve the certificate from the Secret"},
	} {
		s := newRotationState(t, now, cfg, c.secret)
		if c.same {
			s.certsInUse = s.certState
		}
		if c.memory != nil {
			s.certsInUse = newRotationState(t, now, cfg, c.memory).certState
		}
		if c.change != nil {
			c.change(&s)
		}
		p := planRotation(s, now, cfg)
		if p.String() != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, p, c.want)
		}
		if !p.requeueAt.After(now) || p.requeueAt.Sub(now) > cfg.LookAgain {
			t.Errorf("%s: requeueAt = %s, want a future time within the resync period", c.name, p.requeueAt)
		}
	}
}

func staleBundle(missingCA bool) func(*rotationState) {
	return func(s *rotationState) { s.objectsWithStaleCABundle, s.bundleMissingCA = []string{"crd"}, missingCA }
}

func TestServingCertDoesNotOutliveCA(t *testing.T) {
	cfg := Config{DNSName: service}.withDefaults()
	now := time.Now()
	authority, err := newCA(now.Add(-27*day), cfg)
	must(t, err)
	p, err := issueServingCert(authority, now, cfg)
	must(t, err)
	if !p.cert.NotAfter.Equal(authority.cert.NotAfter) {
		t.Errorf("the certificate expires at %s, want the CA's expiry %s", p.cert.NotAfter, authority.cert.NotAfter)
	}
	if isTrustedForName([]*x509.Certificate{authority.cert}, p, "other."+service, now) {
		t.Error("the certificate is valid for another DNS name")
	}
}

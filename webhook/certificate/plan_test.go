package certificate

import (
	"crypto/x509"
	"testing"
	"time"
)

const day = 24 * time.Hour

// times are those of a Secret's parts, as ages: when each was made, before now.
type times struct {
	authorities []time.Duration // the last one's key is there
	serving     time.Duration
	by          int           // which authority signed it
	published   time.Duration // how long this replica has seen it so; 0 for not published
}

// made makes contents, as they would be now. Nothing at all is nil.
func made(t *testing.T, now time.Time, cfg Config, m *times) (s rotationState) {
	t.Helper()
	if m == nil {
		return s
	}
	var pairs []*keyPair
	for _, age := range m.authorities {
		p, err := newCA(now.Add(-age), cfg)
		must(t, err)
		pairs = append(pairs, p)
		s.trustedCAs = append(s.trustedCAs, p.cert)
		s.signingCA = p
	}
	var err error
	s.servingCert, err = issueServingCert(pairs[m.by], now.Add(-m.serving), cfg)
	must(t, err)
	if m.published > 0 {
		s.publishedAt, s.publishedAtFirstSeen = now.Add(-m.published), now.Add(-m.published)
	}
	return s
}

func TestPlans(t *testing.T) {
	cfg := Config{DNSName: service}.withDefaults()
	now := time.Date(2026, 11, 30, 9, 0, 0, 0, time.UTC)
	steady := &times{authorities: []time.Duration{day}, serving: day, published: day}
	for _, c := range []struct {
		name   string
		secret *times
		memory *times
		same   bool // this replica serves with what the Secret has
		change func(*rotationState)
		want   string
	}{
		{name: "nothing yet", want: "add a new CA; create a serving certificate"},
		{name: "made, and nobody knows", secret: &times{authorities: []time.Duration{0}}, change: behind(true), want: "serve the certificate from the Secret; publish to crd"},
		{name: "published", secret: &times{authorities: []time.Duration{0}}, same: true, want: "published from now on"},
		{name: "all is well", secret: steady, same: true, want: "wait"},
		{name: "a replica that starts", secret: steady, want: "serve the certificate from the Secret"},
		{name: "two thirds of a serving certificate", secret: &times{authorities: []time.Duration{5 * day}, serving: 5 * day, published: 5 * day}, same: true, want: "create a serving certificate"},
		{name: "half of an authority", secret: &times{authorities: []time.Duration{14 * day}, serving: day, published: 14 * day}, same: true, want: "add a new CA"},
		{name: "it is published", secret: &times{authorities: []time.Duration{14 * day, time.Minute}, serving: day}, same: true, want: "published from now on"},
		{name: "for too short", secret: &times{authorities: []time.Duration{14 * day, time.Hour}, serving: day, published: 4 * time.Minute}, same: true, want: "wait"},
		{name: "for long enough", secret: &times{authorities: []time.Duration{14 * day, time.Hour}, serving: day, published: 5 * time.Minute}, same: true, want: "create a serving certificate"},
		{name: "but it was taken out", secret: &times{authorities: []time.Duration{14 * day, time.Hour}, serving: day, published: 5 * time.Minute}, same: true, change: behind(true), want: "publish to crd; published no more"},
		{name: "an old one has expired", secret: &times{authorities: []time.Duration{29 * day, 14*day - time.Hour}, serving: day, by: 1, published: 10 * day}, same: true, want: "expired authorities leave"},
		{name: "and left", secret: steady, same: true, change: behind(false), want: "publish to crd"},
		{name: "the Secret is gone", memory: steady, want: "restore the CA of the certificate in use; restore the certificate in use; add a new CA"},
		{name: "the key of the authority is gone", secret: steady, same: true, change: func(s *rotationState) { s.signingCA = nil }, want: "add a new CA"},
		{name: "the serving certificate is gone", secret: steady, same: true, change: func(s *rotationState) { s.servingCert = nil }, want: "create a serving certificate"},
		{name: "and there is no other", secret: steady, change: func(s *rotationState) { s.servingCert = nil }, want: "create a serving certificate"},
		{name: "another Secret has come in its place", secret: steady, memory: &times{authorities: []time.Duration{2 * day}, serving: 2 * day, published: 2 * day}, change: func(s *rotationState) { s.publishedAt = time.Time{} }, want: "restore the CA of the certificate in use"},
		{name: "nobody was here for a year", secret: &times{authorities: []time.Duration{365 * day}, serving: 365 * day, published: 365 * day}, want: "add a new CA; create a serving certificate; expired authorities leave"},
		{name: "made by a clock that is a day ahead", secret: &times{authorities: []time.Duration{-day}, serving: -day, published: time.Hour}, want: "add a new CA; create a serving certificate"},
		{name: "made by a clock that is a little ahead", secret: &times{authorities: []time.Duration{-90 * time.Minute}, serving: -90 * time.Minute, published: time.Hour}, want: "serve the certificate from the Secret"},
	} {
		s := made(t, now, cfg, c.secret)
		if c.same {
			s.certsInUse = s.certState
		}
		if c.memory != nil {
			s.certsInUse = made(t, now, cfg, c.memory).certState
		}
		if c.change != nil {
			c.change(&s)
		}
		p := planRotation(s, now, cfg)
		if p.String() != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, p, c.want)
		}
		if !p.requeueAt.After(now) || p.requeueAt.Sub(now) > cfg.LookAgain {
			t.Errorf("%s: wakes %s", c.name, p.requeueAt)
		}
	}
}

func behind(lacking bool) func(*rotationState) {
	return func(s *rotationState) { s.objectsWithStaleCABundle, s.bundleMissingCA = []string{"crd"}, lacking }
}

func TestServingCertDoesNotOutliveCA(t *testing.T) {
	cfg := Config{DNSName: service}.withDefaults()
	now := time.Now()
	authority, err := newCA(now.Add(-27*day), cfg)
	must(t, err)
	p, err := issueServingCert(authority, now, cfg)
	must(t, err)
	if !p.cert.NotAfter.Equal(authority.cert.NotAfter) {
		t.Errorf("until %s, its authority until %s", p.cert.NotAfter, authority.cert.NotAfter)
	}
	if isTrustedForName([]*x509.Certificate{authority.cert}, p, "other."+service, now) {
		t.Error("it is good for another name")
	}
}

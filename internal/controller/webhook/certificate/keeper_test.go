package certificate

import (
	"bytes"
	"context"
	"crypto/x509"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/util/require"
)

func TestFirstReplicaCreatesTheCertificateSecretAndSetsCABundles(t *testing.T) {
	c := newCluster(t)
	r := c.replica(Config{}, 0)
	if err := r.Ready(); err == nil || !strings.Contains(err.Error(), "no certificate") {
		t.Errorf("Ready before the first reconcile = %v, want a missing certificate error", err)
	}
	if _, err := r.Certificate(nil); err == nil {
		t.Error("Certificate succeeded before the first reconcile")
	}
	must(t, r.step()) // creates the Secret
	must(t, r.step()) // writes the CA to the caBundles; the replica's cache does not show that yet
	if err := r.Ready(); err == nil || !strings.Contains(err.Error(), "published") {
		t.Errorf("Ready with stale caBundles = %v, want an unpublished caBundle error", err)
	}
	r.settle()
	if err := r.Ready(); err != nil {
		t.Error(err)
	}
	if refused := r.rejectedBy(); len(refused) > 0 {
		t.Errorf("the caBundles of %v reject the serving certificate", refused)
	}
	if got := parseSecret(c.secret()); got.signingCA == nil || got.servingCert == nil || len(got.trustedCAs) != 1 || !got.publishedAt.Equal(c.clock) {
		t.Errorf("Secret = %+v, want one published CA, its key and a serving certificate", got)
	}
	if c.secret().Type != corev1.SecretTypeTLS {
		t.Errorf("Secret type = %s, want kubernetes.io/tls", c.secret().Type)
	}
	if want := c.clock.Add(7 * 24 * time.Hour); !r.Expires().Equal(want) {
		t.Errorf("the certificate expires at %s, want %s", r.Expires(), want)
	}
}

func TestSecondReplicaAdoptsExistingCertificate(t *testing.T) {
	c := newCluster(t)
	first, second := c.replica(Config{}, 0), c.replica(Config{}, 0)
	first.settle()
	writes := c.writes
	second.settle()
	one, _ := first.Certificate(nil)
	two, _ := second.Certificate(nil)
	if !one.Leaf.Equal(two.Leaf) || c.writes != writes {
		t.Errorf("the second replica wrote the Secret %d times, want no writes and the first replica's certificate", c.writes-writes)
	}
}

func TestReplicasStartingConcurrentlyShareOneCertificate(t *testing.T) {
	c := newCluster(t)
	one, two := c.replica(Config{}, 0), c.replica(Config{}, 0)
	// The first replica creates the Secret just after the second replica finds it missing.
	two.secrets = &racingSecrets{Secrets: two.secrets, afterGet: func() { must(t, one.step()) }}
	if err := two.step(); !apierrors.IsAlreadyExists(err) {
		t.Fatalf("the second replica's reconcile returned %v, want AlreadyExists", err)
	}
	one.settle()
	two.settle()
	served, _ := one.Certificate(nil)
	otherServed, _ := two.Certificate(nil)
	if !served.Leaf.Equal(otherServed.Leaf) {
		t.Error("the replicas serve different certificates")
	}
}

// racingSecrets calls afterGet after the first read of the Secret, to simulate a concurrent writer.
type racingSecrets struct {
	Secrets

	afterGet func()
}

func (r *racingSecrets) Get(ctx context.Context, name string, o metav1.GetOptions) (*corev1.Secret, error) {
	s, err := r.Secrets.Get(ctx, name, o)
	if hook := r.afterGet; hook != nil {
		r.afterGet = nil
		hook()
	}
	return s, err
}

var must = require.NoError

// This test simulates 90 days with stale caches, restarts, network partitions, clock skew, and a Secret
// that is deleted or corrupted. API servers must accept the certificate of every ready replica throughout.
func TestPublishedBundleAlwaysVerifiesServingCert(t *testing.T) {
	seeds := uint64(3)
	if testing.Short() {
		seeds = 1
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { simulate90Days(t, seed) })
	}
}

func simulate90Days(t *testing.T, seed uint64) {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 7))
	c := newCluster(t)
	c.unavailable = func() bool { return random.IntN(20) == 0 }
	slowResync := Config{LookAgain: 6 * time.Hour}
	skews := []time.Duration{0, 29 * time.Minute, -29 * time.Minute}
	var replicas []*replica
	for _, skew := range skews {
		replicas = append(replicas, c.replica(slowResync, skew))
	}
	start := c.clock
	partitionedUntil := map[*replica]time.Time{}
	requests, authorities, servings := 0, map[string]bool{}, map[string]bool{}
	nextFault := c.clock.Add(24 * time.Hour)
	for end := c.clock.Add(90 * 24 * time.Hour); c.clock.Before(end); {
		for _, r := range replicas {
			if c.clock.Before(partitionedUntil[r]) || r.nextReconcile.After(c.clock) {
				continue
			}
			if random.IntN(4) > 0 {
				r.sync()
			}
			if err := r.step(); err != nil && random.IntN(2) == 0 {
				r.sync()
			}
		}
		for _, r := range replicas {
			if r.Ready() != nil || c.clock.Sub(start) < 5*time.Minute { // API servers need time to load the first CA
				continue
			}
			served, err := r.Certificate(nil)
			must(t, err)
			servings[served.Leaf.SerialNumber.String()] = true
			authorities[string(served.Leaf.AuthorityKeyId)] = true
			requests++
			if at := c.holders[random.IntN(len(c.holders))].Name; !r.accepted(at, randomDuration(random, 4*time.Minute)) {
				t.Fatalf("%s: the caBundle of %s rejects a ready replica's certificate", c.clock, at)
			}
		}
		if c.clock.After(nextFault) {
			nextFault = c.clock.Add(3*24*time.Hour + randomDuration(random, 8*24*time.Hour))
			which := random.IntN(len(replicas))
			switch random.IntN(5) {
			case 0: // restart a replica
				replicas[which] = c.replica(slowResync, skews[which])
			case 1: // partition a replica, possibly until its certificate has expired
				partitionedUntil[replicas[which]] = c.clock.Add(randomDuration(random, 10*24*time.Hour))
			case 2:
				c.deleteSecret()
			case 3:
				c.corruptSecret(random)
			case 4: // replace the Secret with one from another CA, as restoring a backup would
				c.server.Put("secrets", parseSecret(c.secret()).secretWithOtherCA(t))
			}
		}
		c.clock = nextTick(random, c.clock, replicas)
	}
	t.Logf("%d requests, %d serving certificates, %d CAs, %d Secret writes", requests, len(servings), len(authorities), c.writes)
	if c.writes > 300 {
		t.Errorf("the Secret was written %d times, want at most 300", c.writes)
	}
	if len(authorities) < 6 || len(servings) < 15 {
		t.Error("too few rotations: want at least 6 CAs and 15 serving certificates")
	}
}

// nextTick returns the time to advance the clock to: the next scheduled reconcile of any replica, or a random earlier time.
func nextTick(random *rand.Rand, now time.Time, replicas []*replica) time.Time {
	next := now.Add(time.Minute + randomDuration(random, 4*time.Hour))
	for _, r := range replicas {
		if r.nextReconcile.After(now) && r.nextReconcile.Before(next) {
			next = r.nextReconcile
		}
	}
	return next
}

// secretWithOtherCA returns a Secret with a new CA that is not in any caBundle.
func (c certState) secretWithOtherCA(t *testing.T) *corev1.Secret {
	t.Helper()
	cfg := Config{DNSName: service}.withDefaults()
	signer, err := newCA(c.servingCert.cert.NotBefore, cfg)
	must(t, err)
	serving, err := issueServingCert(signer, c.servingCert.cert.NotBefore, cfg)
	must(t, err)
	s := &corev1.Secret{Namespace: namespace, Name: secret, Type: corev1.SecretTypeTLS}
	must(t, certState{[]*x509.Certificate{signer.cert}, signer, serving, c.publishedAt}.writeTo(s))
	return s
}

func (c *cluster) corruptSecret(random *rand.Rand) {
	s := c.secret()
	if s == nil {
		return
	}
	key := []string{caBundleKey, caPrivateKeyKey, servingCertKey, servingPrivateKeyKey}[random.IntN(4)]
	switch raw := s.Data[key]; random.IntN(3) {
	case 0:
		delete(s.Data, key)
	case 1:
		s.Data[key] = []byte("-----BEGIN CERTIFICATE-----\nbm90aGluZw==\n-----END CERTIFICATE-----\n")
	default:
		s.Data[key] = raw[:len(raw)/2]
	}
	c.server.Put("secrets", s)
}

func TestSlowReplicaDoesNotPublishStaleBundle(t *testing.T) {
	c := newCluster(t)
	fast, slow := c.replica(Config{}, 0), c.replica(Config{}, 0)
	fast.settle()
	slow.settle()
	c.advanceDays(13, fast, slow)
	c.overwrite("tasks", nil) // gives the slow replica a caBundle to repair
	slow.sync()
	slow.secrets = &racingSecrets{Secrets: slow.secrets, afterGet: func() {
		c.advanceDays(1, fast) // the fast replica rotates the CA on day 14
	}}
	if err := slow.step(); !apierrors.IsConflict(err) {
		t.Errorf("the slow replica's stale write returned %v, want a conflict", err)
	}
	for _, h := range c.holders {
		if n := len(parseCertificates(h.Bundles[0].PEM)); n != 2 {
			t.Errorf("%s holds %d CAs, want 2", h, n)
		}
	}
}

func TestDeletedSecretIsRecreatedWithCurrentCert(t *testing.T) {
	c := newCluster(t)
	r, other := c.replica(Config{}, 0), c.replica(Config{}, 0)
	r.settle()
	other.settle()
	before := parseSecret(c.secret())
	c.deleteSecret()
	r.settle()
	got := parseSecret(c.secret())
	if !got.servingCert.cert.Equal(before.servingCert.cert) || len(got.trustedCAs) != 2 || got.signingCA.cert.Equal(before.signingCA.cert) {
		t.Fatalf("recreated Secret = %+v, want the old serving certificate, both CAs and a new signing key", got)
	}
	c.clock = c.clock.Add(5 * time.Minute)
	r.settle()
	other.settle() // this replica first sees the new CA now, and starts waiting for API servers to load it
	if got = parseSecret(c.secret()); got.servingCert.cert.Equal(before.servingCert.cert) || len(r.rejectedBy()) > 0 || len(other.rejectedBy()) > 0 {
		t.Error("after the propagation delay, want a new serving certificate and both replicas trusted")
	}
	c.clock = c.clock.Add(29 * 24 * time.Hour)
	other.settle()
	if got = parseSecret(c.secret()); slices.ContainsFunc(got.trustedCAs, before.signingCA.cert.Equal) {
		t.Error("the old CA is still trusted after it expired")
	}
}

// If a new replica finds no Secret, it must not remove the existing CAs from the caBundles. Other replicas may
// still serve certificates signed by those CAs.
func TestNewReplicaKeepsExistingCAsInCABundlesIfTheSecretIsMissing(t *testing.T) {
	c := newCluster(t)
	old := c.replica(Config{}, 0)
	old.settle()
	c.deleteSecret()
	added := c.replica(Config{}, 0)
	added.settle()
	if refused := old.rejectedBy(); len(refused) > 0 {
		t.Errorf("the caBundles of %v reject the old replica's certificate", refused)
	}
	if refused := added.rejectedBy(); len(refused) > 0 {
		t.Errorf("the caBundles of %v reject the new replica's certificate", refused)
	}
	foreign, err := newCA(c.clock, Config{AuthorityLifetime: 10 * 365 * day}.withDefaults())
	must(t, err)
	c.overwrite("tasks", encodeBundle([]*x509.Certificate{foreign.cert}))
	c.deleteSecret()
	c.replica(Config{}, 0).settle()
	if slices.ContainsFunc(parseSecret(c.secret()).trustedCAs, foreign.cert.Equal) {
		t.Error("the replica adopted a ten-year CA, which no replica could have created")
	}
}

func TestOverwrittenCABundleIsRestored(t *testing.T) {
	c := newCluster(t)
	r := c.replica(Config{}, 0)
	r.settle()
	want := c.loadedBundle("tasks", 0)
	extraCA := parseSecret(c.secret()).secretWithOtherCA(t).Data[caBundleKey]
	for name, pem := range map[string][]byte{"empty": nil, "garbage": []byte("x"), "extra CA": slices.Concat(want, extraCA)} {
		c.overwrite("tasks", pem)
		r.settle()
		if got := c.loadedBundle("tasks", 0); !bytes.Equal(got, want) {
			t.Errorf("%s: caBundle = %q, want %q", name, got, want)
		}
	}
}

func TestCARotationDelayRestartsIfTheNewCAIsRemovedFromACABundle(t *testing.T) {
	c := newCluster(t)
	r := c.replica(Config{}, 0)
	r.settle()
	c.advanceDays(13, r)
	old := c.loadedBundle("tasks", 0)
	c.advanceDays(1, r)
	if len(parseSecret(c.secret()).trustedCAs) != 2 {
		t.Fatal("no second CA was added after 14 days")
	}
	c.clock = c.clock.Add(4 * time.Minute)
	c.overwrite("tasks", old)
	r.settle()
	c.clock = c.clock.Add(2 * time.Minute)
	r.settle()
	if got := parseSecret(c.secret()); got.servingCert.cert.CheckSignatureFrom(got.signingCA.cert) == nil {
		t.Error("the new CA signed a certificate two minutes after it was republished, want a five-minute delay")
	}
	c.clock = c.clock.Add(3 * time.Minute)
	r.settle()
	if got := parseSecret(c.secret()); got.servingCert.cert.CheckSignatureFrom(got.signingCA.cert) != nil {
		t.Error("the new CA has not signed a certificate five minutes after it was republished")
	}
}

func TestExpiredCertificatesAreReplacedImmediately(t *testing.T) {
	c := newCluster(t)
	c.replica(Config{}, 0).settle()
	c.clock = c.clock.Add(365 * 24 * time.Hour)
	r := c.replica(Config{}, 0)
	r.settle()
	if err := r.Ready(); err != nil {
		t.Error(err)
	}
	if got := parseSecret(c.secret()); len(got.trustedCAs) != 1 || len(r.rejectedBy()) > 0 {
		t.Errorf("got %d CAs and rejections by %v, want one CA and no rejections", len(got.trustedCAs), r.rejectedBy())
	}
}

func TestReplicaWithExpiringCertIsNotReady(t *testing.T) {
	c := newCluster(t)
	r := c.replica(Config{}, 0)
	r.settle()
	c.clock = c.clock.Add(8 * 24 * time.Hour) // the replica does not reconcile for eight days
	if err := r.Ready(); err == nil || !strings.Contains(err.Error(), "expires at") {
		t.Errorf("Ready = %v, want a certificate expiry error", err)
	}
}

func TestCAKeyIsNotKeptInMemory(t *testing.T) {
	c := newCluster(t)
	r := c.replica(Config{}, 0)
	r.settle()
	if r.certsInUse.signingCA != nil {
		t.Error("the CA's private key is kept in memory")
	}
}

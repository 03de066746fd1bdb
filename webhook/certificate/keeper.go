package certificate

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"
)

// Secrets accesses Secrets in the controller's namespace. It must not read from a cache.
type Secrets interface {
	Get(ctx context.Context, name string, opts metav1.GetOptions) (*corev1.Secret, error)
	Create(ctx context.Context, secret *corev1.Secret, opts metav1.CreateOptions) (*corev1.Secret, error)
	Update(ctx context.Context, secret *corev1.Secret, opts metav1.UpdateOptions) (*corev1.Secret, error)
}

// A Holder is a webhook configuration or CRD that has a caBundle.
type Holder struct {
	Resource, Name  string
	ResourceVersion string
	// Bundles lists the caBundles that Publish replaces.
	Bundles []Bundle
}

// A Bundle is one caBundle of a Holder. A webhook configuration has one per webhook.
type Bundle struct {
	Path string // JSON pointer to the caBundle field
	PEM  []byte
}

func (h Holder) String() string { return h.Resource + "/" + h.Name }

// Holders lists and updates the objects that hold this webhook's caBundle.
type Holders interface {
	// List returns the cached holders that refer to this webhook's Service.
	List() ([]Holder, error)
	// Publish replaces a holder's bundles. It returns a conflict if h is out of date.
	Publish(ctx context.Context, h Holder, bundle []byte) error
}

// A Keeper rotates the certificate and supplies it to one replica.
type Keeper struct {
	cfg     Config
	secrets Secrets
	holders Holders

	mu            sync.RWMutex
	inUse         certState        // the state that this replica serves; empty at first
	serving       *tls.Certificate // inUse.serving in TLS form
	everPublished bool             // all holders were up to date at least once since startup

	now func() time.Time // time.Now, replaced in clock skew tests

	// Only Reconcile uses these fields, so mu does not guard them.
	lastPublishedAt time.Time // the Secret's publication time at the last read
	publishedSeenAt time.Time // when this replica first read that value
}

// New returns a Keeper. It does no I/O.
func New(cfg Config, secrets Secrets, holders Holders) *Keeper {
	return &Keeper{cfg: cfg.withDefaults(), secrets: secrets, holders: holders, now: time.Now}
}

// requeueAfterWrite is the delay before rereading the Secret, in case no watch event arrives.
const requeueAfterWrite = time.Second

// Reconcile performs the next rotation step and returns the delay until the next call. Retry soon
// after a conflict. It must not be called concurrently.
//
// It lists the holders before it reads the Secret from the API server, so the Secret is at least as
// new as any bundle. With the write preconditions, this keeps a slow replica from reverting one.
func (k *Keeper) Reconcile(ctx context.Context) (time.Duration, error) {
	holders, err := k.holders.List()
	if err != nil {
		return 0, fmt.Errorf("list objects with a caBundle: %w", err)
	}
	secret, err := k.secrets.Get(ctx, k.cfg.SecretName, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		secret, err = nil, nil
	}
	if err != nil {
		return 0, fmt.Errorf("read Secret %s: %w", k.cfg.SecretName, err)
	}
	now := k.now()
	s := k.observe(parseSecret(secret), holders, now)
	p := planFor(s, now, k.cfg)
	klog.FromContext(ctx).V(4).Info("certificate", "plan", p.String(), "until", p.requeueAt)
	if p.adoptServing {
		k.startServing(s.certState)
	}
	if len(s.staleHolders) == 0 && s.usable(now, k.cfg) {
		k.markPublished()
	}
	if p.changesSecret() {
		changed, err := k.applyPlan(ctx, s, p, now)
		if err != nil {
			return 0, err
		}
		return requeueAfterWrite, k.writeSecret(ctx, secret, changed)
	}
	if len(p.publishTo) == 0 {
		return p.requeueAt.Sub(now), nil
	}
	if err := k.publishBundles(ctx, s, holders); err != nil {
		return 0, err
	}
	if p.clearPublishedAt {
		s.publishedAt = time.Time{}
		return requeueAfterWrite, k.writeSecret(ctx, secret, s.certState)
	}
	return requeueAfterWrite, nil
}

func (k *Keeper) observe(c certState, holders []Holder, now time.Time) observation {
	if k.publishedSeenAt.IsZero() || !c.publishedAt.Equal(k.lastPublishedAt) {
		k.lastPublishedAt, k.publishedSeenAt = c.publishedAt, now
	}
	k.mu.RLock()
	defer k.mu.RUnlock()
	s := observation{certState: c, inUse: k.inUse, publishedSeenAt: k.publishedSeenAt}
	for _, h := range holders {
		stale, missingCA := compareBundles(h, c.trusted)
		if stale {
			s.staleHolders = append(s.staleHolders, h.String())
		}
		s.missingCA = s.missingCA || missingCA
		s.holderCAs = mergeCAs(s.holderCAs, k.cfg.managedCAs(h, now))
	}
	return s
}

// managedCAs returns a holder's unexpired CAs that a Keeper could have created.
func (c Config) managedCAs(h Holder, now time.Time) (certs []*x509.Certificate) {
	for _, b := range h.Bundles {
		certs = mergeCAs(certs, slices.DeleteFunc(parseCAs(b.PEM), func(cert *x509.Certificate) bool {
			return cert.Subject.CommonName != caCommonName || isExpired(cert, now, c) || cert.NotAfter.After(now.Add(c.AuthorityLifetime+c.Skew))
		}))
	}
	return certs
}

// compareBundles reports whether a holder's bundles differ from trusted, and whether a CA is
// missing.
func compareBundles(h Holder, trusted []*x509.Certificate) (stale, missingCA bool) {
	for _, b := range h.Bundles {
		if bytes.Equal(b.PEM, encodeBundle(trusted)) {
			continue
		}
		stale = true
		present := parseCertificates(b.PEM)
		missingCA = missingCA || slices.ContainsFunc(trusted, func(c *x509.Certificate) bool {
			return !slices.ContainsFunc(present, c.Equal)
		})
	}
	return stale, missingCA
}

// applyPlan returns the state to write to the Secret.
func (k *Keeper) applyPlan(ctx context.Context, s observation, p plan, now time.Time) (c certState, err error) {
	c = s.certState
	if len(c.trusted) == 0 { // other replicas may still serve certificates from these CAs
		c.trusted = s.holderCAs
	}
	if p.restoreCAs || p.restoreServing {
		c.trusted = mergeCAs(s.inUse.trusted, c.trusted)
		c.publishedAt = time.Time{}
	}
	if p.restoreServing {
		c.serving = s.inUse.serving
	}
	if p.pruneExpired {
		c.trusted = slices.DeleteFunc(slices.Clone(c.trusted), func(cert *x509.Certificate) bool { return isExpired(cert, now, k.cfg) })
	}
	if p.addCA {
		if c.signer, err = newCA(now, k.cfg); err != nil {
			return c, err
		}
		c.trusted = append(slices.Clone(c.trusted), c.signer.cert)
		c.publishedAt = time.Time{}
	}
	if p.issueServing {
		if c.serving, err = issueServingCert(c.signer, now, k.cfg); err != nil {
			return c, err
		}
	}
	if p.setPublishedAt {
		c.publishedAt = now
	}
	klog.FromContext(ctx).V(1).Info("Updating the webhook certificate", "plan", p.String())
	return c, nil
}

// mergeCAs puts the older CAs first, so the signing CA stays last.
func mergeCAs(older, trusted []*x509.Certificate) []*x509.Certificate {
	extra := slices.DeleteFunc(slices.Clone(older), func(c *x509.Certificate) bool {
		return slices.ContainsFunc(trusted, c.Equal)
	})
	return append(extra, trusted...)
}

// writeSecret creates the Secret, or updates it with a resourceVersion precondition.
func (k *Keeper) writeSecret(ctx context.Context, secret *corev1.Secret, c certState) (err error) {
	create := secret == nil
	if create {
		secret = &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: k.cfg.SecretName}, Type: corev1.SecretTypeTLS}
	}
	if err := c.writeTo(secret); err != nil {
		return fmt.Errorf("write Secret %s: %w", k.cfg.SecretName, err)
	}
	if create {
		_, err = k.secrets.Create(ctx, secret, metav1.CreateOptions{})
	} else {
		_, err = k.secrets.Update(ctx, secret, metav1.UpdateOptions{})
	}
	if err != nil {
		return fmt.Errorf("write Secret %s: %w", k.cfg.SecretName, err)
	}
	return nil
}

// publishBundles updates every stale holder, continuing after errors.
func (k *Keeper) publishBundles(ctx context.Context, s observation, holders []Holder) error {
	var failed []error
	for _, h := range holders {
		if !slices.Contains(s.staleHolders, h.String()) {
			continue
		}
		if err := k.holders.Publish(ctx, h, encodeBundle(s.trusted)); err != nil {
			failed = append(failed, fmt.Errorf("publish the caBundle of %s: %w", h, err))
		}
	}
	return errors.Join(failed...)
}

func (k *Keeper) startServing(c certState) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.inUse.serving == nil || !k.inUse.serving.cert.Equal(c.serving.cert) {
		k.serving = c.serving.tlsCertificate()
	}
	c.signer = nil // do not keep the CA key in memory
	k.inUse = c
}

func (k *Keeper) markPublished() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.everPublished = true
}

// Certificate returns the serving certificate. Use it as tls.Config.GetCertificate.
func (k *Keeper) Certificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	k.mu.RLock()
	defer k.mu.RUnlock()
	if k.serving == nil {
		return nil, errors.New("no serving certificate yet")
	}
	return k.serving, nil
}

// Expires returns when the serving certificate expires, or zero if there is none.
func (k *Keeper) Expires() time.Time {
	k.mu.RLock()
	defer k.mu.RUnlock()
	if k.serving == nil {
		return time.Time{}
	}
	return k.serving.Leaf.NotAfter
}

// Ready returns nil if the certificate is unexpired, allowing for Skew, and its CA was published.
func (k *Keeper) Ready() error {
	expires := k.Expires()
	k.mu.RLock()
	defer k.mu.RUnlock()
	switch {
	case expires.IsZero():
		return errors.New("the webhook has no certificate yet")
	case k.now().After(expires.Add(-k.cfg.Skew)):
		return fmt.Errorf("the webhook's certificate expires at %s", expires)
	case !k.everPublished:
		return errors.New("the webhook's caBundle is not published everywhere yet")
	default:
		return nil
	}
}

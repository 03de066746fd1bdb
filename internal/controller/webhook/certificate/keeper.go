package certificate

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"millrace/internal/base/collect"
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
	// List returns the cached webhook configurations and CRDs that refer to this webhook's Service.
	List() ([]Holder, error)
	// Publish replaces the caBundles of h. It returns a conflict if h is out of date.
	Publish(ctx context.Context, h Holder, bundle []byte) error
}

// A Keeper rotates the webhook's certificate and supplies it to this replica's TLS server.
type Keeper struct {
	cfg           Config
	secrets       Secrets
	bundleHolders Holders

	servingCert         atomic.Pointer[tls.Certificate] // a copy of certsInUse.servingCert that the TLS server can read concurrently
	caBundlesSyncedOnce atomic.Bool                     // every caBundle has been up to date at least once since startup

	now func() time.Time // time.Now, replaced in clock skew tests

	// Only Reconcile uses these fields.
	certsInUse           certState // the certificates that this replica serves; empty at first
	lastPublishedAt      time.Time // the Secret's ca-published-at annotation at the last read
	publishedAtFirstSeen time.Time // when this replica first read the current lastPublishedAt
}

// New returns a Keeper. It does no I/O.
func New(cfg Config, secrets Secrets, holders Holders) *Keeper {
	return &Keeper{cfg: cfg.withDefaults(), secrets: secrets, bundleHolders: holders, now: time.Now}
}

// requeueAfterWrite is the delay before rereading the Secret, in case no watch event arrives.
const requeueAfterWrite = time.Second

// Reconcile performs the next rotation step and returns the delay until the next call. Retry soon
// after a conflict. It must not be called concurrently.
//
// It lists the caBundles before it reads the Secret, so the Secret is at least as new as they are.
// Together with the write preconditions, this keeps a slow replica from reverting a caBundle.
func (k *Keeper) Reconcile(ctx context.Context) (time.Duration, error) {
	holders, err := k.bundleHolders.List()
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
	s := k.currentRotationState(parseSecret(secret), holders, now)
	p := planRotation(s, now, k.cfg)
	klog.FromContext(ctx).V(4).Info("Planned the next step in rotating the webhook certificate", "plan", p.String(), "until", p.requeueAt)
	if p.useCertFromSecret {
		k.certsInUse = s.certState
		k.certsInUse.signingCA = nil // do not keep the CA key in memory
		k.servingCert.Store(s.servingCert.tlsCertificate())
	}
	if len(s.objectsWithStaleCABundle) == 0 && s.hasUsableServingCert(now, k.cfg) {
		k.caBundlesSyncedOnce.Store(true)
	}
	if p.changesSecret() {
		changed, err := k.applyPlan(ctx, s, p, now)
		if err != nil {
			return 0, err
		}
		return requeueAfterWrite, k.writeSecret(ctx, secret, changed)
	}
	if len(p.caBundleObjectsToUpdate) == 0 {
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

func (k *Keeper) currentRotationState(c certState, holders []Holder, now time.Time) rotationState {
	if k.publishedAtFirstSeen.IsZero() || !c.publishedAt.Equal(k.lastPublishedAt) {
		k.lastPublishedAt, k.publishedAtFirstSeen = c.publishedAt, now
	}
	s := rotationState{certState: c, certsInUse: k.certsInUse, publishedAtFirstSeen: k.publishedAtFirstSeen}
	for _, h := range holders {
		stale, missingCA := compareBundles(h, c.trustedCAs)
		if stale {
			s.objectsWithStaleCABundle = append(s.objectsWithStaleCABundle, h.String())
		}
		s.bundleMissingCA = s.bundleMissingCA || missingCA
		s.publishedCAs = mergeCAs(s.publishedCAs, k.cfg.ownCAsInBundles(h, now))
	}
	return s
}

// ownCAsInBundles returns the unexpired CAs in h's caBundles that this package could have created.
func (c Config) ownCAsInBundles(h Holder, now time.Time) (certs []*x509.Certificate) {
	for _, b := range h.Bundles {
		certs = mergeCAs(certs, slices.DeleteFunc(parseCAs(b.PEM), func(cert *x509.Certificate) bool {
			return cert.Subject.CommonName != caCommonName || isExpired(cert, now, c) || cert.NotAfter.After(now.Add(c.AuthorityLifetime+c.Skew))
		}))
	}
	return certs
}

// compareBundles reports whether h's caBundles differ from trusted, and whether they lack a CA.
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
func (k *Keeper) applyPlan(ctx context.Context, s rotationState, p rotationPlan, now time.Time) (c certState, err error) {
	c = s.certState
	if len(c.trustedCAs) == 0 { // recover the CAs from the caBundles, because other replicas may still depend on them
		c.trustedCAs = s.publishedCAs
	}
	if p.restoreCAs || p.restoreServingCert {
		c.trustedCAs = mergeCAs(s.certsInUse.trustedCAs, c.trustedCAs)
		c.publishedAt = time.Time{}
	}
	if p.restoreServingCert {
		c.servingCert = s.certsInUse.servingCert
	}
	if p.pruneExpiredCAs {
		c.trustedCAs = collect.Filter(c.trustedCAs, func(cert *x509.Certificate) bool { return !isExpired(cert, now, k.cfg) })
	}
	if p.addCA {
		if c.signingCA, err = newCA(now, k.cfg); err != nil {
			return c, err
		}
		c.trustedCAs = append(slices.Clone(c.trustedCAs), c.signingCA.cert)
		c.publishedAt = time.Time{}
	}
	if p.issueServingCert {
		if c.servingCert, err = issueServingCert(c.signingCA, now, k.cfg); err != nil {
			return c, err
		}
	}
	if p.setPublishedAt {
		c.publishedAt = now
	}
	klog.FromContext(ctx).V(1).Info("Updating the webhook certificate", "plan", p.String())
	return c, nil
}

// mergeCAs joins two CA lists without duplicates. Older CAs come first, so the signer stays last.
func mergeCAs(older, trusted []*x509.Certificate) []*x509.Certificate {
	extra := collect.Filter(older, func(c *x509.Certificate) bool { return !slices.ContainsFunc(trusted, c.Equal) })
	return append(extra, trusted...)
}

// writeSecret creates the Secret, or updates it with a resourceVersion precondition.
func (k *Keeper) writeSecret(ctx context.Context, secret *corev1.Secret, c certState) (err error) {
	create := secret == nil
	if create {
		secret = &corev1.Secret{Name: k.cfg.SecretName, Type: corev1.SecretTypeTLS}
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

// publishBundles updates every outdated caBundle, continuing after errors.
func (k *Keeper) publishBundles(ctx context.Context, s rotationState, holders []Holder) error {
	var failed []error
	for _, h := range holders {
		if !slices.Contains(s.objectsWithStaleCABundle, h.String()) {
			continue
		}
		if err := k.bundleHolders.Publish(ctx, h, encodeBundle(s.trustedCAs)); err != nil {
			failed = append(failed, fmt.Errorf("publish the caBundle of %s: %w", h, err))
		}
	}
	return errors.Join(failed...)
}

// Certificate returns the serving certificate. Use it as tls.Config.GetCertificate.
func (k *Keeper) Certificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	if cert := k.servingCert.Load(); cert != nil {
		return cert, nil
	}
	return nil, errors.New("no serving certificate yet")
}

// Expires returns when the serving certificate expires, or zero if there is none.
func (k *Keeper) Expires() time.Time {
	if cert := k.servingCert.Load(); cert != nil {
		return cert.Leaf.NotAfter
	}
	return time.Time{}
}

// Ready returns nil if the certificate is unexpired, allowing for Skew, and its CA was published.
func (k *Keeper) Ready() error {
	switch expires := k.Expires(); {
	case expires.IsZero():
		return errors.New("the webhook has no certificate yet")
	case k.now().After(expires.Add(-k.cfg.Skew)):
		return fmt.Errorf("the webhook's certificate expires at %s", expires)
	case !k.caBundlesSyncedOnce.Load():
		return errors.New("the webhook's caBundle is not published everywhere yet")
	default:
		return nil
	}
}

package certificate

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	certutil "k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"

	"millrace/crds"
)

// These are the Secret's data keys.
const (
	caBundleKey          = "ca.crt"
	caPrivateKeyKey      = "ca.key"
	servingCertKey       = corev1.TLSCertKey
	servingPrivateKeyKey = corev1.TLSPrivateKeyKey
)

// certState is the parsed Secret. Missing, invalid or mismatched parts are nil.
type certState struct {
	trustedCAs  []*x509.Certificate // CAs, oldest first
	signingCA   *keyPair            // the newest CA and its key
	servingCert *keyPair
	// publishedAt is when every caBundle was seen to contain all trusted CAs, or zero.
	publishedAt time.Time
}

// parseSecret parses a Secret, which may be nil.
func parseSecret(secret *corev1.Secret) (c certState) {
	if secret == nil {
		return c
	}
	c.trustedCAs = parseCAs(secret.Data[caBundleKey])
	if n := len(c.trustedCAs); n > 0 {
		c.signingCA = matchKeyPair(c.trustedCAs[n-1], secret.Data[caPrivateKeyKey])
	}
	if certs := parseCertificates(secret.Data[servingCertKey]); len(certs) > 0 {
		c.servingCert = matchKeyPair(certs[0], secret.Data[servingPrivateKeyKey])
	}
	if at, err := time.Parse(time.RFC3339, secret.Annotations[crds.AnnotationCAPublishedAt]); err == nil {
		c.publishedAt = at
	}
	return c
}

// writeTo stores the state in a Secret and keeps the Secret's other data.
func (c certState) writeTo(into *corev1.Secret) (err error) {
	if into.Data == nil {
		into.Data = map[string][]byte{}
	}
	into.Data[caBundleKey], into.Data[servingCertKey] = encodeBundle(c.trustedCAs), nil
	if c.servingCert != nil {
		into.Data[servingCertKey] = encodeBundle([]*x509.Certificate{c.servingCert.cert})
	}
	for name, p := range map[string]*keyPair{caPrivateKeyKey: c.signingCA, servingPrivateKeyKey: c.servingCert} {
		if p == nil {
			into.Data[name] = nil
		} else if into.Data[name], err = keyutil.MarshalPrivateKeyToPEM(p.key); err != nil {
			return fmt.Errorf("encode %s: %w", name, err)
		}
	}
	delete(into.Annotations, crds.AnnotationCAPublishedAt)
	if !c.publishedAt.IsZero() {
		metav1.SetMetaDataAnnotation(&into.ObjectMeta, crds.AnnotationCAPublishedAt, c.publishedAt.UTC().Format(time.RFC3339))
	}
	return nil
}

func encodeBundle(certs []*x509.Certificate) []byte {
	bundle, _ := certutil.EncodeCertificates(certs...) // it writes to memory and cannot fail
	return bundle
}

// parseCertificates decodes PEM certificates. Unlike certutil.ParseCertsPEM, it continues after an invalid block.
func parseCertificates(raw []byte) (certs []*x509.Certificate) {
	for {
		var block *pem.Block
		if block, raw = pem.Decode(raw); block == nil {
			return certs
		}
		if cert, err := x509.ParseCertificate(block.Bytes); err == nil && block.Type == "CERTIFICATE" {
			certs = append(certs, cert)
		}
	}
}

func parseCAs(raw []byte) []*x509.Certificate {
	return slices.DeleteFunc(parseCertificates(raw), func(c *x509.Certificate) bool { return !c.IsCA })
}

// matchKeyPair pairs a certificate with a PEM private key. It returns nil if they do not match.
func matchKeyPair(cert *x509.Certificate, rawKey []byte) *keyPair {
	block, _ := pem.Decode(rawKey)
	if block == nil {
		return nil
	}
	key, err := x509.ParseECPrivateKey(block.Bytes)
	if err != nil || !key.PublicKey.Equal(cert.PublicKey) {
		return nil
	}
	return &keyPair{cert, key}
}

// isTrustedForName reports whether a client with these CAs would accept the certificate for name.
func isTrustedForName(trusted []*x509.Certificate, serving *keyPair, name string, at time.Time) bool {
	if serving == nil {
		return false
	}
	roots := x509.NewCertPool()
	for _, c := range trusted {
		roots.AddCert(c)
	}
	_, err := serving.cert.Verify(x509.VerifyOptions{Roots: roots, DNSName: name, CurrentTime: at})
	return err == nil
}

func (p *keyPair) tlsCertificate() *tls.Certificate {
	return &tls.Certificate{Certificate: [][]byte{p.cert.Raw}, PrivateKey: p.key, Leaf: p.cert}
}

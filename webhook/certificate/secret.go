package certificate

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// These are the Secret's data keys.
const (
	caBundleKey          = "ca.crt"
	caPrivateKeyKey      = "ca.key"
	servingCertKey       = corev1.TLSCertKey
	servingPrivateKeyKey = corev1.TLSPrivateKeyKey
)

// publishedAtAnnotation records when every holder first had all of ca.crt.
const publishedAtAnnotation = "millrace.dev/ca-published-at"

// certState is the parsed Secret. Missing, invalid or mismatched parts are nil.
type certState struct {
	trusted []*x509.Certificate // CAs, oldest first
	signer  *keyPair            // the newest CA and its key
	serving *keyPair
	// publishedAt is when all holders were seen to have every trusted CA, or zero.
	publishedAt time.Time
}

// parseSecret parses a Secret, which may be nil.
func parseSecret(secret *corev1.Secret) (c certState) {
	if secret == nil {
		return c
	}
	c.trusted = parseCAs(secret.Data[caBundleKey])
	if n := len(c.trusted); n > 0 {
		c.signer = matchKeyPair(c.trusted[n-1], secret.Data[caPrivateKeyKey])
	}
	if certs := parseCertificates(secret.Data[servingCertKey]); len(certs) > 0 {
		c.serving = matchKeyPair(certs[0], secret.Data[servingPrivateKeyKey])
	}
	if at, err := time.Parse(time.RFC3339, secret.Annotations[publishedAtAnnotation]); err == nil {
		c.publishedAt = at
	}
	return c
}

// writeTo stores the state in a Secret and keeps the Secret's other data.
func (c certState) writeTo(into *corev1.Secret) error {
	data := map[string][]byte{caBundleKey: encodeBundle(c.trusted)}
	if c.serving != nil {
		data[servingCertKey] = encodeBundle([]*x509.Certificate{c.serving.cert})
	}
	for name, p := range map[string]*keyPair{caPrivateKeyKey: c.signer, servingPrivateKeyKey: c.serving} {
		if p == nil {
			continue
		}
		der, err := x509.MarshalECPrivateKey(p.key)
		if err != nil {
			return fmt.Errorf("encode %s: %w", name, err)
		}
		data[name] = pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der})
	}
	if into.Data == nil {
		into.Data = map[string][]byte{}
	}
	for _, key := range []string{caBundleKey, caPrivateKeyKey, servingCertKey, servingPrivateKeyKey} {
		into.Data[key] = data[key]
	}
	delete(into.Annotations, publishedAtAnnotation)
	if !c.publishedAt.IsZero() {
		metav1.SetMetaDataAnnotation(&into.ObjectMeta, publishedAtAnnotation, c.publishedAt.UTC().Format(time.RFC3339))
	}
	return nil
}

func encodeBundle(certs []*x509.Certificate) []byte {
	var out bytes.Buffer
	for _, c := range certs {
		out.Write(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw}))
	}
	return out.Bytes()
}

// parseCertificates decodes PEM certificates and skips invalid blocks.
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

// matchKeyPair returns nil unless rawKey is the certificate's private key.
func matchKeyPair(cert *x509.Certificate, rawKey []byte) *keyPair {
	block, _ := pem.Decode(rawKey)
	if block == nil {
		return nil
	}
	key, err := x509.ParseECPrivateKey(block.Bytes)
	if err != nil {
		return nil
	}
	if public, ok := cert.PublicKey.(*ecdsa.PublicKey); !ok || !public.Equal(key.Public()) {
		return nil
	}
	return &keyPair{cert, key}
}

// verifies reports whether a client with these CAs would accept the certificate for name.
func verifies(trusted []*x509.Certificate, serving *keyPair, name string, at time.Time) bool {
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

package certificate

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"time"
)

type keyPair struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

const caCommonName = "millrace-webhook-ca"

// newCA creates a self-signed CA.
func newCA(now time.Time, c Config) (*keyPair, error) {
	return generateKeyPair(nil, &x509.Certificate{
		Subject:               pkix.Name{CommonName: caCommonName},
		NotBefore:             now.Add(-c.Skew),
		NotAfter:              now.Add(c.AuthorityLifetime),
		KeyUsage:              x509.KeyUsageCertSign,
		BasicConstraintsValid: true,
		IsCA:                  true,
		MaxPathLenZero:        true, // no intermediate CAs
	})
}

// issueServingCert creates a serving certificate that expires no later than its CA.
func issueServingCert(issuer *keyPair, now time.Time, c Config) (*keyPair, error) {
	end := now.Add(c.ServingLifetime)
	if issuer.cert.NotAfter.Before(end) {
		end = issuer.cert.NotAfter
	}
	return generateKeyPair(issuer, &x509.Certificate{
		Subject:     pkix.Name{CommonName: c.DNSName},
		DNSNames:    []string{c.DNSName},
		NotBefore:   now.Add(-c.Skew),
		NotAfter:    end,
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	})
}

// generateKeyPair creates a key and a certificate, which is self-signed if issuer is nil.
func generateKeyPair(issuer *keyPair, template *x509.Certificate) (*keyPair, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate a key: %w", err)
	}
	parent, signer := template, key
	if issuer != nil {
		parent, signer = issuer.cert, issuer.key
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), signer) // also picks a random serial number
	if err != nil {
		return nil, fmt.Errorf("sign the certificate for %s: %w", template.Subject.CommonName, err)
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, fmt.Errorf("parse the signed certificate: %w", err)
	}
	return &keyPair{cert, key}, nil
}

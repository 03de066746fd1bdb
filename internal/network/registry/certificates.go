package registry

import (
	"crypto/x509"
	"encoding/pem"
	"strings"
)

// MaxCertificateBytes limits the PEM text that PrivateCertificates returns, because pods hold copies of it.
const MaxCertificateBytes = 32 << 10

// PrivateCertificates returns, as PEM, the certificates of a bundle that are not among the public roots. It drops everything else,
// such as a private key. It also returns how many certificates it omitted to stay within MaxCertificateBytes.
func PrivateCertificates(bundle, publicRoots []byte) (certificates string, omitted int) {
	seen := map[string]bool{}
	for block, rest := pem.Decode(publicRoots); block != nil; block, rest = pem.Decode(rest) {
		seen[string(block.Bytes)] = true
	}
	var text strings.Builder
	for block, rest := pem.Decode(bundle); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" || len(block.Headers) > 0 || seen[string(block.Bytes)] {
			continue
		}
		if _, err := x509.ParseCertificate(block.Bytes); err != nil {
			continue
		}
		seen[string(block.Bytes)] = true
		if encoded := pem.EncodeToMemory(block); text.Len()+len(encoded) <= MaxCertificateBytes {
			text.Write(encoded)
		} else {
			omitted++
		}
	}
	return text.String(), omitted
}

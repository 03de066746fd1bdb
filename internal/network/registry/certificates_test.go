package registry

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"strings"
	"testing"
)

func TestPrivateCertificatesOmitKeysAndPublicRoots(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	encode := func(kind string, content []byte, err error) string {
		if err != nil {
			t.Fatal(err)
		}
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: content}))
	}
	var all []string
	for serial := range int64(120) {
		template := &x509.Certificate{SerialNumber: big.NewInt(1000 + serial)}
		der, err := x509.CreateCertificate(nil, template, template, key.Public(), key)
		all = append(all, encode("CERTIFICATE", der, err))
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	own, public, fitting := all[0], strings.Join(all[1:], ""), MaxCertificateBytes/len(all[0])
	bundle := "# comment\n" + encode("PRIVATE KEY", der, err) + encode("CERTIFICATE", der, err) + public + strings.ReplaceAll(own, "\n", "\r\n") + own
	if got, omitted := PrivateCertificates([]byte(bundle), []byte(public)); got != own || omitted != 0 {
		t.Errorf("got %q and %d omitted, want only the private CA", got, omitted)
	}
	if got, omitted := PrivateCertificates([]byte(own+public), nil); got != strings.Join(all[:fitting], "") || omitted != len(all)-fitting || omitted == 0 {
		t.Errorf("got %d bytes and %d omitted, want the first %d certificates", len(got), omitted, fitting)
	}
}

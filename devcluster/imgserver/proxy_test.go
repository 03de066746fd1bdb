package main

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

func TestProxyServesEveryHostOverHTTPS(t *testing.T) {
	f := newFixture(t)
	issuer := httptest.NewTLSServer(nil) // its certificate is a CA's
	defer issuer.Close()
	ca := tls.Certificate{PrivateKey: issuer.TLS.Certificates[0].PrivateKey, Leaf: issuer.Certificate()}
	secure := httptest.NewUnstartedServer(registry{store: f.store})
	secure.Listener = tls.NewListener(secure.Listener, asEveryHost(ca))
	secure.Start()
	defer secure.Close()
	proxy := httptest.NewServer(registry{store: f.store, tlsAddress: secure.Listener.Addr().String()})
	defer proxy.Close()

	roots := x509.NewCertPool()
	roots.AddCert(ca.Leaf)
	client := &http.Transport{
		Proxy:           http.ProxyURL(&url.URL{Scheme: "http", Host: proxy.Listener.Addr().String()}),
		TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
	}
	defer client.CloseIdleConnections()
	for loaded, pulled := range map[string]string{
		"registry.example/team/app:v1": "registry.example/team/app:v1",
		"golang:1":                     "registry-1.docker.io/library/golang:1",
		nodeIP + ":5443/app:v1":        nodeIP + ":5443/app:v1",
	} {
		image := f.image()
		f.put(loaded, image)
		want, err := image.Digest()
		if err != nil {
			t.Fatal(err)
		}
		ref, err := name.ParseReference(pulled)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := remote.Head(ref, remote.WithTransport(client)); err != nil || got.Digest != want {
			t.Errorf("%s is %v (%v), want %s", pulled, got, err, want)
		}
	}
}

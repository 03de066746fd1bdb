package main

import (
	"cmp"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"net/http"
)

// nodeIP is the only address that image names use. A client sends no server name for an address.
const nodeIP = "10.99.0.1"

// tunnel answers a CONNECT request with a connection to address. It never connects to the host in the request.
func tunnel(w http.ResponseWriter, req *http.Request, address string) {
	server, err := new(net.Dialer).DialContext(req.Context(), "tcp", address)
	if err != nil {
		writeError(w, http.StatusBadGateway, "UNKNOWN")
		return
	}
	defer server.Close()
	client, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		writeError(w, http.StatusInternalServerError, "UNKNOWN")
		return
	}
	defer client.Close()
	_, _ = io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
	go func() {
		_, _ = io.Copy(server, buffered)
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server)
}

// asEveryHost returns a TLS configuration that has a certificate from ca for any host. The certificates reuse the CA's key.
func asEveryHost(ca tls.Certificate) *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		template := &x509.Certificate{
			DNSNames:    []string{cmp.Or(hello.ServerName, "localhost")},
			IPAddresses: []net.IP{net.ParseIP(nodeIP)},
			NotBefore:   ca.Leaf.NotBefore,
			NotAfter:    ca.Leaf.NotAfter,
		}
		der, err := x509.CreateCertificate(rand.Reader, template, ca.Leaf, ca.Leaf.PublicKey, ca.PrivateKey)
		return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: ca.PrivateKey}, err
	}}
}

//go:build e2e

package e2e

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"
)

// A testRegistry is an image registry that runs in the control plane's network namespace. $DOCKER_REGISTRY is the path of its binary.
type testRegistry struct{ host, storage string }

// startPlainRegistry starts a registry with plain HTTP and basic authentication.
func startPlainRegistry(tb testing.TB) testRegistry {
	tb.Helper()
	return startRegistryWithPassword(tb, "canary")
}

func startRegistryWithPassword(tb testing.TB, password string) testRegistry {
	tb.Helper()
	hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
	if err != nil {
		tb.Fatal(err)
	}
	return startRegistry(tb, 5002, "", "htpasswd: {realm: test, path: users}", map[string][]byte{"users": fmt.Appendf(nil, "ci:%s\n", hash)})
}

// startSecureRegistry starts an HTTPS registry with token authentication. Its certificate is signed by the CA in the file $REGISTRY_CA.
func startSecureRegistry(t *testing.T) testRegistry {
	t.Helper()
	caFile := os.Getenv("REGISTRY_CA")
	ca, err := tls.LoadX509KeyPair(caFile, caFile)
	if err != nil {
		t.Fatal(err)
	}
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{IPAddresses: []net.IP{net.ParseIP(nodeIP)}, NotBefore: ca.Leaf.NotBefore, NotAfter: ca.Leaf.NotAfter}
	certificate, err := x509.CreateCertificate(rand.Reader, template, ca.Leaf, key.Public(), ca.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	realm := serveOnNode(t, tokenServer{key, certificate}, tls.Certificate{Certificate: [][]byte{certificate}, PrivateKey: key})
	return startRegistry(t, 5001, "tls: {certificate: cert, key: key}",
		fmt.Sprintf(`token: {realm: "https://%s/token", service: test, issuer: test, rootcertbundle: %q}`, realm, caFile), map[string][]byte{
			"cert": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}),
			"key":  pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}),
		})
}

func startRegistry(tb testing.TB, port int, httpConfig, authConfig string, files map[string][]byte) testRegistry {
	tb.Helper()
	pid, err := os.ReadFile(filepath.Join(filepath.Dir(os.Getenv("KUBECONFIG")), "pid", "node"))
	if err != nil {
		tb.Fatal(err)
	}
	r := testRegistry{fmt.Sprintf("%s:%d", nodeIP, port), tb.TempDir()}
	files["config.yaml"] = fmt.Appendf(nil, `{version: 0.1, log: {level: error, accesslog: {disabled: true}}, storage: {filesystem: {rootdirectory: %q}},
  http: {addr: %q, %s}, auth: {%s}}`, r.storage, r.host, httpConfig, authConfig)
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(r.storage, name), content, 0o600); err != nil {
			tb.Fatal(err)
		}
	}
	registry := exec.CommandContext(tb.Context(), "nsenter", "--net=/proc/"+strings.Fields(string(pid))[0]+"/ns/net",
		os.Getenv("DOCKER_REGISTRY"), "serve", "config.yaml")
	registry.Dir = r.storage
	if err := registry.Start(); err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = registry.Wait() })
	return r
}

// A tokenServer issues registry tokens. The user "ci" gets the access that it requests. Any other client gets a token that allows nothing.
type tokenServer struct {
	key         *rsa.PrivateKey
	certificate []byte
}

func (s tokenServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var access []any
	if user, password, _ := r.BasicAuth(); user == "ci" && password == "canary" {
		for _, scope := range r.URL.Query()["scope"] {
			parts := strings.Split(scope, ":")
			access = append(access, map[string]any{"type": parts[0], "name": parts[1], "actions": strings.Split(parts[2], ",")})
		}
	}
	encode := func(value map[string]any) string {
		text, _ := json.Marshal(value) //nolint:errchkjson // the values are strings, numbers and lists
		return base64.RawURLEncoding.EncodeToString(text)
	}
	token := encode(map[string]any{"typ": "JWT", "alg": "RS256", "x5c": [][]byte{s.certificate}}) + "." +
		encode(map[string]any{"iss": "test", "aud": "test", "exp": time.Now().Add(time.Hour).Unix(), "access": access})
	sum := sha256.Sum256([]byte(token))
	signature, err := rsa.SignPKCS1v15(nil, s.key, crypto.SHA256, sum[:])
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	_, _ = fmt.Fprintf(w, `{"token": "%s.%s"}`, token, base64.RawURLEncoding.EncodeToString(signature))
}

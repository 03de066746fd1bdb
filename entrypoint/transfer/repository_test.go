package main

import (
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
)

func TestFlagsSetTheCAsAndRequireTLS(t *testing.T) {
	quiet := log.New(io.Discard, "", 0)
	plain, secure := httptest.NewServer(registry.New(registry.Logger(quiet))), httptest.NewUnstartedServer(registry.New(registry.Logger(quiet)))
	defer plain.Close()
	secure.Config.ErrorLog = quiet
	secure.StartTLS()
	defer secure.Close()
	ca := "-ca_certificates=" + string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw}))
	for _, c := range []struct {
		server *httptest.Server
		flags  []string
		want   string
	}{
		{secure, []string{ca, "-plain_http=none"}, "<nil>"},
		{secure, nil, "is not trusted; put its CA in the key cert of the ConfigMap config-registry-cert"},
		{plain, []string{ca, "-plain_http=none"}, "serves plain HTTP, but TLS is required"},
		{plain, []string{"-plain_http=127.0.0.1"}, "<nil>"},
	} {
		p := newPod(t.TempDir(), c.server.Listener.Addr().String()+"/workspaces", "", c.flags...)
		must(run(t.Context(), p.args("pull")))
		check(os.WriteFile(filepath.Join(p.files, "file"), nil, 0o600))
		if message, err := run(t.Context(), p.args("push")); !strings.Contains(fmt.Sprint(err), c.want) || err == nil && digestIn(message) == "" {
			t.Errorf("%s with %.20q: got %q and the error %v, want %q", c.server.URL, c.flags, message, err, c.want)
		}
	}
}

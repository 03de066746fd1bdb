package pod

import (
	"strings"
	"testing"

	"millrace/crds"
)

func TestTransferGetsTheRegistrySettings(t *testing.T) {
	run := &crds.TaskRun{}
	run.Namespace = "team"
	for want, config := range map[string]Config{
		"-repository r.example/ci/team":                                       {WorkspacePlainHTTP: "auto"},
		"-repository r.example/ci/team -plain_http none -ca_certificates PEM": {WorkspacePlainHTTP: "none", RegistryCertificates: "PEM"},
	} {
		b := podBuilder{Run: run, Config: config}
		if got := strings.Join(b.registryAccess().Args("r.example/ci/$(context.namespace)"), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

//go:build e2e

package e2efaults

import (
	"bytes"
	"os"
	"path/filepath"
	"time"

	"sigs.k8s.io/yaml"

	"millrace/test/faultproxy"
)

// certificates returns the scenarios in which the API server's certificate expires or its CA changes.
func certificates() []scenario {
	return []scenario{
		{name: "api-servers-certificate-has-expired", numbers: []int{21}, try: serverExpired},
		{name: "api-servers-authority-is-rotated", numbers: []int{21}, try: caRotated, long: true},
	}
}

// serverExpired checks that the controller rejects an expired API server certificate and recovers once it is
// renewed. The controller may lose its Lease in the meantime.
func serverExpired(s *testEnv) {
	s.allowedExits = 1000
	s.start()
	s.create("a", sleep15s)
	s.awaitRunning("a")
	s.must(s.proxy.Present(s.proxy.CA(), time.Now().Add(-time.Minute)))
	s.proxy.Reset()
	s.create("b", quick)
	s.sleep(20 * time.Second)
	if run := s.mustGet("b"); len(run.Status.Conditions) > 0 {
		s.fatalf("the controller wrote a status although the server's certificate had expired: %+v", run.Status.Conditions)
	}
	s.must(s.proxy.Present(s.proxy.CA(), time.Now().Add(time.Hour)))
	s.succeeds("a")
	s.succeeds("b")
	s.checkRecovery()
}

// caRotated adds a new CA to the controller's CA file, waits for the reload, and then switches the server to a
// certificate from that CA. The controller must keep working without a restart.
func caRotated(s *testEnv) {
	bundle := s.useCAFile()
	s.start()
	s.create("a", slow(400))
	s.awaitRunning("a")
	next, err := faultproxy.NewCA()
	s.must(err)
	both := bytes.Join([][]byte{s.proxy.CABundle(), next.PEM()}, nil)
	s.must(os.WriteFile(bundle, both, 0o600))
	s.sleep(5*time.Minute + 10*time.Second) // client-go reloads the CA file every five minutes
	s.must(s.proxy.Present(next, time.Now().Add(time.Hour)))
	s.proxy.Reset()
	from := time.Now()
	s.create("b", quick)
	s.succeeds("a")
	s.succeeds("b")
	s.awaitRequest(from, waitLimit, faultproxy.Selector{Verb: "watch", Resource: "taskruns"})
	s.checkRecovery()
}

// useCAFile makes the kubeconfig read its CA from a file, as an in-cluster client does.
func (s *testEnv) useCAFile() (file string) {
	s.t.Helper()
	file = filepath.Join(s.dir, "ca.crt")
	s.must(os.WriteFile(file, s.proxy.CABundle(), 0o600))
	raw, err := os.ReadFile(s.kubecfg)
	s.must(err)
	var config struct {
		APIVersion     string           `json:"apiVersion"`
		Kind           string           `json:"kind"`
		Clusters       []map[string]any `json:"clusters"`
		Users          []map[string]any `json:"users"`
		Contexts       []map[string]any `json:"contexts"`
		CurrentContext string           `json:"current-context"`
	}
	s.must(yaml.Unmarshal(raw, &config))
	config.Clusters[0]["cluster"] = map[string]any{"server": s.proxy.URL(), "certificate-authority": file}
	raw, err = yaml.Marshal(config)
	s.must(err)
	s.must(os.WriteFile(s.kubecfg, raw, 0o600))
	return file
}

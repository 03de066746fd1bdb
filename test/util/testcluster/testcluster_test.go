package testcluster

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestEtcdWritesCountOnlyPutsUpToTheGivenRevision(t *testing.T) {
	type object = map[string]any
	event := func(kind, key string, size int, revision string) object {
		return object{"type": kind, "kv": object{"key": []byte(key), "value": make([]byte, size-len(key)), "mod_revision": revision}}
	}
	var history strings.Builder
	for _, events := range [][]object{
		nil, // etcd's first response confirms the watch and has no events
		{event("", "/registry/pods/n/a", 1000, "2"), event("", "/registry/tekton.dev/taskruns/n/a", 2000, "3")},
		{event("DELETE", "/registry/pods/n/a", 1000, "4"), event("", "/registry/events/n/a", 500, "5"), event("", "/registry/pods/n/b", 1000, "6")},
	} {
		if err := json.NewEncoder(&history).Encode(object{"result": object{"events": events}}); err != nil {
			t.Fatal(err)
		}
	}
	got, err := sumWrites(strings.NewReader(history.String()), 5)
	if want := map[string]int{"pods": 1000, "taskruns": 2000, "events": 500}; err != nil || !maps.Equal(got, want) {
		t.Errorf("up to revision 5: got %v, %v; want %v", got, err, want)
	}
	if got, err := sumWrites(strings.NewReader(history.String()), 7); err == nil {
		t.Errorf("a truncated history gave %v, want an error", got)
	}
}

func TestMetricsAreSummedByNameAndLabels(t *testing.T) {
	m, err := ParseMetrics([]byte(`requests_total{method="GET",path="a \"b\", {c}"} 3
requests_total{method="GET",path=""} 1e+09
requests_total{method="POST",path="x"} 1
requests 7
`))
	if err != nil {
		t.Fatal(err)
	}
	for want, labels := range map[float64][]string{1e9 + 4: nil, 1e9 + 3: {"method", "GET"}, 3: {"method", "GET", "path", `a "b", {c}`}, 0: {"method", "PUT"}} {
		if got := m.Sum("requests_total", labels...); got != want {
			t.Errorf("sum with the labels %q: got %v, want %v", labels, got, want)
		}
	}
}

func TestProcessIsFoundOnlyIfItsStartTimeMatches(t *testing.T) {
	self, state := Process(os.Getpid()), t.TempDir()
	stat, err := self.stat()
	if err != nil {
		t.Fatalf("read this process from /proc: %v", err)
	}
	if err := os.Mkdir(filepath.Join(state, "pid"), 0o755); err != nil {
		t.Fatal(err)
	}
	for component, started := range map[string]uint64{"running": stat.Starttime, "reused": stat.Starttime + 1} {
		if err := os.WriteFile(filepath.Join(state, "pid", component), fmt.Appendln(nil, self, started), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c := &Cluster{Kubeconfig: filepath.Join(state, "kubeconfig")}
	if got, err := c.Process("running"); got != self || err != nil {
		t.Errorf("a running process: got %d, %v; want %d", got, err, self)
	}
	if got, err := c.Process("reused"); err == nil {
		t.Errorf("a reused PID: got %d, want an error", got)
	}
	if usage, err := self.Usage(); err != nil || usage.RSS < 1<<20 || usage.PeakRSS < usage.RSS {
		t.Errorf("usage of this process: got %+v, %v; want an RSS between 1 MiB and the peak", usage, err)
	}
}

package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"millrace/internal/cli/preflight"
)

func TestPreflightExitsWithOneOnABlocker(t *testing.T) {
	for version, want := range map[string]int{"v1.33.0-gke.1": 0, "v1.32.0": 1} {
		mux := http.NewServeMux()
		mux.HandleFunc("GET /version", func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprintf(w, `{"gitVersion":%q}`, version) })
		var out strings.Builder
		code := App{}.Execute(t.Context(), []string{"preflight", "--kubeconfig", kubeconfigOf(t, mux), "-o", "json"}, func(string) string { return "" }, &out, &out)
		var report preflight.Report
		if err := json.Unmarshal([]byte(out.String()), &report); err != nil || code != want || report.Blockers != want || report.Kubernetes != version {
			t.Errorf("%s: exit code %d, want %d; error %v:\n%s", version, code, want, err, &out)
		}
	}
}

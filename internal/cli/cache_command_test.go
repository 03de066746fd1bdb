package cli

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

func TestCacheClearAcceptsAToolsName(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	t.Setenv("KUBECONFIG", kubeconfig)
	for _, name := range []string{"go-build", "go-mod", "npm"} {
		server.Apply("resolutionrequests/team/millrace-caches",
			fmt.Sprintf(`status: {annotations: {%s: '{"name": %[1]q, "started": %q}'}}`, name, time.Now().Format(time.RFC3339)))
	}
	code, out, errOut := runCLI(t, nil, "cache", "clear", "go")
	require.Equal(t, fmt.Sprint(code, " ", out, errOut), "0 Cleared go\n")
	record, _ := server.Object("resolutionrequests", types.NamespacedName{Namespace: "team", Name: "millrace-caches"})
	require.Equal(t, slices.Sorted(maps.Keys(record.GetAnnotations())), []string{"cleared.millrace.dev/go-build", "cleared.millrace.dev/go-mod"})
}

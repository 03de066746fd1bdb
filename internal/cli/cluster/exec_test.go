package cluster

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/remotecommand"

	"millrace/test/util/require"
)

func TestExecTriesAWebSocketFirstExceptOnDocker(t *testing.T) {
	for runtime, want := range map[string]string{"containerd": "websocket", "cri-o": "websocket", "docker": "SPDY/3.1"} {
		upgrades := make(chan string, 2)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
			if strings.HasSuffix(req.URL.Path, "/exec") {
				upgrades <- req.Header.Get("Upgrade")
				w.WriteHeader(http.StatusBadRequest)
				return
			}
			w.Header().Set("Content-Type", "application/json")
			_, _ = fmt.Fprintf(w, `{"status": {"containerStatuses": [{"containerID": "%s://1"}]}}`, runtime)
		}))
		config := &rest.Config{Host: server.URL}
		c := &Client{REST: config, API: typedcorev1.NewForConfigOrDie(config).RESTClient(), Namespace: "team"}
		err := c.execOverNetwork(t.Context(), Container{Pod: "p", Name: "c"}, remotecommand.StreamOptions{Stdin: strings.NewReader("files")})
		server.Close()
		if err == nil {
			t.Fatalf("%s: the exec succeeded, although the server rejects it", runtime)
		}
		require.Equal(t, <-upgrades, want)
	}
}

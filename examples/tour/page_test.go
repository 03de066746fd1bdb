package main

import (
	"bufio"
	"context"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"millrace/test/util/require"
)

// node runs Node.js, or skips the test if it is not installed.
func node(t *testing.T, args ...string) string {
	t.Helper()
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("needs Node.js to run the page's script")
	}
	out, err := exec.CommandContext(t.Context(), "node", args...).CombinedOutput()
	if err != nil {
		t.Fatalf("node: %v\n%s", err, out)
	}
	return string(out)
}

func TestBackShowsEarlierScenesWithoutPlayingThemAgain(t *testing.T) {
	require.Equal(t, node(t, "testdata/buttons.js", "next", "back", "next", "back", "next", "Enter", "ArrowLeft", "back", "ArrowRight"),
		`next: 1 shown, 1 played, next, cache @1
back: 1 shown, 1 played, next, cache @1
next: 2 shown, 2 played, back,next, cache @2
back: 1 shown, 2 played, next, cache @1
next: 2 shown, 2 played, back,next, cache @2
Enter: 3 shown, 3 played, back, cache @3
ArrowLeft: 2 shown, 3 played, back,next, cache @2
back: 1 shown, 3 played, next, cache @1
ArrowRight: 2 shown, 3 played, back,next, cache @2
`)
}

// Scene 8 makes the key dirty, scene 9 shows that no worker can take it, and scene 10 makes it ready.
func TestLivePageDoesNotCountADirtyKeyAsReady(t *testing.T) {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "localhost:0")
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	over := make(chan error, 1)
	go func() { over <- serveWeb(ctx, listener, tourScript) }()
	defer func() { stop(); require.NoError(t, <-over) }()
	// firstLine returns the first line of the response that starts with prefix, without the prefix.
	firstLine := func(method, path, prefix string) string {
		request, err := http.NewRequestWithContext(ctx, method, "http://"+listener.Addr().String()+path, nil)
		require.NoError(t, err)
		response, err := http.DefaultClient.Do(request)
		require.NoError(t, err)
		defer func() { _ = response.Body.Close() }()
		for lines := bufio.NewReader(response.Body); ; {
			line, err := lines.ReadString('\n')
			require.NoError(t, err)
			if rest, ok := strings.CutPrefix(line, prefix); ok {
				return rest
			}
		}
	}
	for range 7 {
		firstLine("POST", "/next", "{")
	}
	for _, want := range []string{"0 ready, 1 dirty\n", "0 ready, 1 dirty\n", "1 ready\n"} {
		firstLine("POST", "/next", "{")
		require.Equal(t, node(t, "testdata/queue.js", firstLine("GET", "/debug/events", "data: ")), want)
	}
}

package main

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"millrace/test/util/require"
)

func TestWebTourAdvancesThroughScriptOnRequest(t *testing.T) {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "localhost:0")
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	over := make(chan error, 1)
	go func() {
		over <- serveWeb(ctx, listener, "# A beginning.\nserver set taskrun/a\n----\n\nstart taskruns\n----\n\n"+
			"step taskruns all\n----\n\nserver down\n----\n\nserver up\n----\n\nshow queue\n----\n")
	}()
	base := "http://" + listener.Addr().String()
	client := &http.Client{Timeout: time.Minute}
	ask := func(method, path string) string {
		t.Helper()
		request, err := http.NewRequestWithContext(ctx, method, base+path, nil)
		require.NoError(t, err)
		answer, err := client.Do(request)
		require.NoError(t, err)
		defer func() { _ = answer.Body.Close() }()
		body, err := io.ReadAll(answer.Body)
		if err != nil || answer.StatusCode != http.StatusOK {
			t.Fatalf("%s %s: %s %v: %s", method, path, answer.Status, err, body)
		}
		return string(body)
	}

	page := ask("GET", "/")
	for _, of := range []string{"tour.css", "tour.js", "debug/pipeline"} {
		if !strings.Contains(page, of) {
			t.Errorf("the page has no %s", of)
		}
		ask("GET", "/"+of)
	}
	if strings.Contains(page, "://") {
		t.Error("the page loads an external resource")
	}

	var story progressJSON
	for i, want := range []int{1, 2, 3, 5, 6, 6} { // /next skips ahead while the API server is down, and stops at the end of the script
		told := ask("POST", "/next")
		require.NoError(t, json.Unmarshal([]byte(told), &story))
		if len(story.Played) != want {
			t.Errorf("%d scenes were played after %d times, want %d", len(story.Played), i+1, want)
		}
	}
	if story.Total != 6 || story.Played[0].Sentences[0] != "A beginning." || !strings.Contains(story.Played[2].Output[0], "create n/a u1") {
		t.Errorf("%+v", story)
	}
	stop()
	if err := <-over; err != nil {
		t.Error(err)
	}
	client.CloseIdleConnections()
}

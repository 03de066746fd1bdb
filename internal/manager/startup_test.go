package manager

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"millrace/internal/config"
	"millrace/internal/metrics"
	"millrace/internal/settings"
	"millrace/reconcile/taskrun"
)

// A script is a server that says one thing after the other, and then what is fine.
type script struct {
	troubles []http.RoundTripper
	asked    []string
}

func (s *script) RoundTrip(req *http.Request) (*http.Response, error) {
	s.asked = append(s.asked, req.URL.Path)
	if len(s.troubles) > 0 {
		next := s.troubles[0]
		s.troubles = s.troubles[1:]
		return next.RoundTrip(req)
	}
	switch {
	case req.URL.Path == "/version":
		return reply{http.StatusOK, `{"major":"1","minor":"34"}`}.RoundTrip(req)
	case strings.Contains(req.URL.Path, "/pods/"):
		return reply{http.StatusOK, `{"kind":"Pod","apiVersion":"v1","spec":{"containers":[{"image":"registry.example.com/millrace:7"}]}}`}.RoundTrip(req)
	default:
		return refused(http.StatusNotFound, "NotFound").RoundTrip(req)
	}
}

type reply struct {
	code int
	body string
}

func (a reply) RoundTrip(req *http.Request) (*http.Response, error) {
	header := http.Header{"Content-Type": {"application/json"}}
	return &http.Response{StatusCode: a.code, Header: header, Body: io.NopCloser(strings.NewReader(a.body)), Request: req}, nil
}

func refused(code int, reason string) reply {
	return reply{code, fmt.Sprintf(`{"kind":"Status","apiVersion":"v1","status":"Failure","message":"%s","reason":"%s","code":%d}`, reason, reason, code)}
}

// reset is a connection that breaks.
type reset struct{}

func (reset) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, errors.New("connection reset")
}

// starting are clients of a server, by whose start nothing is known yet.
func starting(t *testing.T, server http.RoundTripper, flags ...string) (*Clients, *startupRunner) {
	t.Helper()
	cfg, err := config.Parse(flags, func(string) string { return "" })
	if err != nil {
		t.Fatal(err)
	}
	registry := metrics.New()
	api, err := newClients(cfg, &rest.Config{Host: "http://apiserver", Transport: server}, registry, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(api.close)
	return api, newStartupRunner(api.startupSteps(cfg, registry))
}

// What the server says is not the last word, whatever it is: rights come after a
// Deployment, a token is renewed in its file, a proxy speaks for a server that is away.
// A new process would have the same.
func TestStartupRetriesEveryError(t *testing.T) {
	for trouble, answer := range map[string]http.RoundTripper{
		"Unauthorized":               refused(http.StatusUnauthorized, "Unauthorized"),
		"Forbidden":                  refused(http.StatusForbidden, "Forbidden"),
		"InternalError":              refused(http.StatusInternalServerError, "InternalError"),
		"connection reset":           reset{},
		"no answer from the API ser": tardy{answer: time.Hour},
		"deadline exceeded":          tardy{body: time.Hour}, // an answer that begins and does not end
	} {
		for nth, question := range append(settings.Names(), "this pod", "the version") {
			t.Run(trouble+" to "+question, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					server := &script{}
					for range nth { // which is fine
						server.troubles = append(server.troubles, &script{})
					}
					server.troubles = append(server.troubles, answer)
					api, start := starting(t, server, "--pod-name=millrace-1")
					learned := make(chan bool, 1)
					go func() { learned <- start.run(t.Context()) }()
					failed := ""
					for range 1200 {
						time.Sleep(100 * time.Millisecond)
						if err := start.notReadyReason(); err != nil && failed == "" && !errors.Is(err, errNoResponseYet) {
							failed = err.Error()
						}
					}
					if !strings.Contains(failed, trouble) {
						t.Errorf("/readyz says %q", failed)
					}
					if !<-learned || !errors.Is(start.notReadyReason(), errStartingInformers) {
						t.Errorf("not learned: %v", start.notReadyReason())
					}
					if api.EntrypointImage != "registry.example.com/millrace:7" || api.EntrypointMode != taskrun.ModeInitContainer || !awaitValidSettings(t.Context(), api.Settings) {
						t.Errorf("learned the image %q and the mode %q", api.EntrypointImage, api.EntrypointMode)
					}
				})
			})
		}
	}
}

// What has been answered is not asked once more, and an outage sees few requests.
func TestStartupBacksOffDuringOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := &script{}
		answered := len(settings.Names()) + 1 // and the pod
		for range answered {
			server.troubles = append(server.troubles, &script{})
		}
		for range 1000 {
			server.troubles = append(server.troubles, refused(http.StatusInternalServerError, "InternalError"))
		}
		_, start := starting(t, server, "--pod-name=millrace-1")
		ctx, stop := context.WithTimeout(t.Context(), 10*time.Minute)
		defer stop()
		if start.run(ctx) {
			t.Error("learned from nobody")
		}
		if err := start.notReadyReason(); err == nil || !strings.Contains(err.Error(), "InternalError") {
			t.Errorf("/readyz says %v", err)
		}
		if n := len(server.asked); n < answered+60 || n > answered+122 {
			t.Errorf("%d requests in ten minutes", n)
		}
		for _, path := range server.asked[answered:] {
			if path != "/version" {
				t.Errorf("%s was answered, and is asked again", path)
			}
		}
	})
}

func TestCancellationInterruptsStartup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, start := starting(t, tardy{answer: time.Hour}, "--pod-name=millrace-1")
		ctx, stop := context.WithTimeout(t.Context(), 7*time.Second)
		defer stop()
		from := time.Now()
		if start.run(ctx) || time.Since(from) != 7*time.Second {
			t.Errorf("ended after %v", time.Since(from))
		}
	})
}

// Each failure is told once, with when it is tried again; nothing else is.
func TestStartupLogsEachFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		ctx := klog.NewContext(t.Context(), textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(&log))))
		_, start := starting(t, &script{troubles: []http.RoundTripper{refused(http.StatusForbidden, "Forbidden")}}, "--pod-name=millrace-1")
		if !start.run(ctx) {
			t.Fatal("not learned")
		}
		if lines := strings.Count(log.String(), "\n"); lines != 1 || !strings.Contains(log.String(), "feature-flags: Forbidden") || !strings.Contains(log.String(), "after=") {
			t.Errorf("%d lines:\n%s", lines, log.String())
		}
	})
}

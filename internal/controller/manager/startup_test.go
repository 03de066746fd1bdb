package manager

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"millrace/internal/controller/metrics"
	"millrace/internal/controller/settings"
	"millrace/internal/engine/taskrun"
	"millrace/test/util/configtest"
	"millrace/test/util/require"
)

// A scriptedServer returns its scripted responses in order, and normal responses after that.
type scriptedServer struct {
	responses []http.RoundTripper
	asked     []string
}

func (s *scriptedServer) RoundTrip(req *http.Request) (*http.Response, error) {
	s.asked = append(s.asked, req.URL.Path)
	if len(s.responses) > 0 {
		next := s.responses[0]
		s.responses = s.responses[1:]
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

// respondAfter returns a server that answers the first n requests normally, and the next requests with the given responses.
func respondAfter(n int, responses ...http.RoundTripper) *scriptedServer {
	return &scriptedServer{responses: append(slices.Repeat([]http.RoundTripper{&scriptedServer{}}, n), responses...)}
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

// reset fails every request with a connection reset.
type reset struct{}

func (reset) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, errors.New("connection reset")
}

// newStartup returns clients for server and a startup runner that has not run yet.
func newStartup(t *testing.T, server http.RoundTripper, flags ...string) (*Clients, *startupRunner) {
	t.Helper()
	cfg, err := configtest.FromFlags(flags)
	must(t, err)
	registry := metrics.New()
	api, err := newClients(cfg, &rest.Config{Host: "http://apiserver", Transport: server}, registry, nil, nil)
	must(t, err)
	t.Cleanup(api.close)
	return api, newStartupRunner(api.startupSteps(cfg))
}

// Any startup error may be temporary: RBAC can be applied late, a token rotated, or the API server down. Exiting would not help.
func TestStartupRetriesEveryError(t *testing.T) {
	for trouble, answer := range map[string]http.RoundTripper{
		"Unauthorized":               refused(http.StatusUnauthorized, "Unauthorized"),
		"Forbidden":                  refused(http.StatusForbidden, "Forbidden"),
		"InternalError":              refused(http.StatusInternalServerError, "InternalError"),
		"connection reset":           reset{},
		"no answer from the API ser": slowServer{answer: time.Hour},
		"deadline exceeded":          slowServer{body: time.Hour}, // The headers arrive, but the body hangs.
	} {
		for nth, question := range append(settings.Names(), "this pod", "the version") {
			t.Run(trouble+" to "+question, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					api, start := newStartup(t, respondAfter(nth, answer), "--pod-name=millrace-1")
					completed := make(chan bool, 1)
					go func() { completed <- start.run(t.Context()) }()
					failed := ""
					for range 1200 {
						time.Sleep(100 * time.Millisecond)
						if err := start.notReadyReason(); err != nil && failed == "" && !errors.Is(err, errNoResponseYet) {
							failed = err.Error()
						}
					}
					// This ConfigMap affects no run, and its watch reads it once the permission exists.
					if trouble == "Forbidden" && question == "config-artifact-storage" {
						require.Equal(t, failed, errStartingInformers.Error())
					} else if !strings.Contains(failed, trouble) {
						t.Errorf("/readyz says %q, want it to contain %q", failed, trouble)
					}
					if !<-completed || !errors.Is(start.notReadyReason(), errStartingInformers) {
						t.Errorf("startup did not complete: %v", start.notReadyReason())
					}
					if api.EntrypointImage != "registry.example.com/millrace:7" || api.EntrypointMode != taskrun.ModeInitContainer ||
						!awaitValidSettings(t.Context(), api.Settings) {
						t.Errorf("learned the image %q and the mode %q", api.EntrypointImage, api.EntrypointMode)
					}
				})
			})
		}
	}
}

// Startup retries only the failed request, with backoff, and does not repeat requests that succeeded.
func TestStartupBacksOffDuringOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		answered := len(settings.Names()) + 1 // one request per ConfigMap, plus one for the controller's pod
		server := respondAfter(answered, slices.Repeat([]http.RoundTripper{refused(http.StatusInternalServerError, "InternalError")}, 1000)...)
		_, start := newStartup(t, server, "--pod-name=millrace-1")
		ctx, stop := context.WithTimeout(t.Context(), 10*time.Minute)
		defer stop()
		if start.run(ctx) {
			t.Error("startup succeeded during the outage")
		}
		if err := start.notReadyReason(); err == nil || !strings.Contains(err.Error(), "InternalError") {
			t.Errorf("/readyz says %v, want the server's InternalError", err)
		}
		if n := len(server.asked); n < answered+60 || n > answered+122 {
			t.Errorf("%d requests in ten minutes, want %d to %d", n, answered+60, answered+122)
		}
		for _, path := range server.asked[answered:] {
			if path != "/version" {
				t.Errorf("%s was answered, and is asked again", path)
			}
		}
	})
}

func TestStartupDetectsOpenShiftByItsAPIGroup(t *testing.T) {
	found := reply{http.StatusOK, `{"kind":"APIGroup","apiVersion":"v1","name":"security.openshift.io"}`}
	for name, test := range map[string]struct {
		responses []http.RoundTripper
		want      bool
	}{
		"served":              {[]http.RoundTripper{found}, true},
		"served after errors": {[]http.RoundTripper{refused(http.StatusInternalServerError, "InternalError"), reset{}, found}, true},
		"absent":              {[]http.RoundTripper{refused(http.StatusNotFound, "NotFound")}, false},
		"discovery forbidden": {[]http.RoundTripper{refused(http.StatusForbidden, "Forbidden"), found}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			server := respondAfter(len(settings.Names())+2, test.responses...) // skip the requests for the ConfigMaps, the pod and the server version
			api, start := newStartup(t, server, "--pod-name=millrace-1")
			if !start.run(t.Context()) || api.OpenShift != test.want || server.asked[len(server.asked)-1] != "/apis/security.openshift.io" {
				t.Errorf("%s: OpenShift is %t after the requests %q", name, api.OpenShift, server.asked)
			}
		})
	}
}

func TestCancellationInterruptsStartup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, start := newStartup(t, slowServer{answer: time.Hour}, "--pod-name=millrace-1")
		ctx, stop := context.WithTimeout(t.Context(), 7*time.Second)
		defer stop()
		from := time.Now()
		if start.run(ctx) || time.Since(from) != 7*time.Second {
			t.Errorf("a startup that was cancelled after 7s ended after %v, want it to fail at once", time.Since(from))
		}
	})
}

func TestStartupLogsEachFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		ctx := klog.NewContext(t.Context(), textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(&log))))
		_, start := newStartup(t, respondAfter(0, refused(http.StatusForbidden, "Forbidden")), "--pod-name=millrace-1")
		if !start.run(ctx) {
			t.Fatal("startup did not complete")
		}
		if lines := strings.Count(log.String(), "\n"); lines != 1 || !strings.Contains(log.String(), "feature-flags: Forbidden") ||
			!strings.Contains(log.String(), "after=") {
			t.Errorf("one failure logged %d lines, want one with the error and the retry delay:\n%s", lines, log.String())
		}
	})
}

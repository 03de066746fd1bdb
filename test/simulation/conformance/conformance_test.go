package conformance_test

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"

	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/conformance"
)

func TestMain(m *testing.M) {
	// Keep only apimachinery's logging error handler. Its other error handlers use the real clock, which does not work under testing/synctest.
	utilruntime.ErrorHandlers = utilruntime.ErrorHandlers[:1] //nolint:reassign // apimachinery has no setter
	os.Exit(m.Run())
}

func scripts(t *testing.T) (all []*conformance.Script) {
	t.Helper()
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scripts: %v", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		s, err := conformance.Parse(filepath.Base(file), string(text))
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, s)
	}
	return all
}

// widgetsCRD defines the custom resource of the scripts that test server-side apply.
const widgetsCRD = "testdata/widgets.yaml"

// configFor returns the configuration of the simulated server that a script needs.
func configFor(t *testing.T, script *conformance.Script, fieldManagement bool) apiserver.Config {
	t.Helper()
	if !script.ManagesFields() {
		return apiserver.Config{FieldManagement: fieldManagement}
	}
	text, err := os.ReadFile(widgetsCRD)
	if err != nil {
		t.Fatal(err)
	}
	widgets, err := apiserver.ParseCRDs(text)
	if err != nil {
		t.Fatal(err)
	}
	return apiserver.Config{FieldManagement: true, Resources: apiserver.BuiltIn(), Custom: widgets}
}

// namespace has an unusual name, because every occurrence of it in a response is replaced with a placeholder before comparison.
const namespace = "dialogue-of-the-model"

// model runs a function against a new simulated API server. It must be called in a synctest bubble.
func model(ctx context.Context, t *testing.T, cfg apiserver.Config, play func(*conformance.Server)) {
	t.Helper()
	s := apiserver.New(cfg)
	for resource, object := range map[string]metav1.ObjectMeta{"namespaces": {Name: namespace}, "serviceaccounts": {Namespace: namespace, Name: "default"}} {
		if _, err := s.Actor("cluster").Create(resource, metav1.PartialObjectMetadata{ObjectMeta: object}); err != nil {
			t.Fatal(err)
		}
	}
	ctx, stop := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx) }()
	transport := &http.Transport{DialContext: s.Connect("dialogue").Dial}
	play(&conformance.Server{
		URL: "http://apiserver", Client: &http.Client{Transport: transport},
		Compact: func(context.Context) error { return nil }, // no-op: the simulated server's oldest resourceVersions are already compacted
		Pause: func(ctx context.Context) error {
			s.Actor("collector").Collect()
			time.Sleep(time.Second)
			return ctx.Err()
		},
	})
	transport.CloseIdleConnections()
	stop()
	if err := <-done; err != nil {
		t.Error(err)
	}
}

func TestSimulatedAPIServerMatchesResponsesRecordedFromRealOne(t *testing.T) {
	compareScripts(t, false)
}

func TestFieldManagementChangesNoOtherResponse(t *testing.T) { compareScripts(t, true) }

func compareScripts(t *testing.T, fieldManagement bool) {
	t.Helper()
	exchanges, equal := 0, 0
	for _, script := range scripts(t) {
		t.Run(script.Name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				model(t.Context(), t, configFor(t, script, fieldManagement), func(s *conformance.Server) {
					answers, err := s.Run(t.Context(), script, namespace)
					if err != nil {
						t.Error(err)
						return
					}
					for i, e := range script.Exchanges {
						exchanges++
						if same := answers[i] == e.Answer; same {
							equal++
						}
						if why := e.Compare(answers[i]); why != "" {
							t.Error(why)
						}
					}
				})
			})
		})
	}
	t.Logf("exchanges=%d equal=%d", exchanges, equal)
}

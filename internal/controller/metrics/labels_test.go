package metrics

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/promhttp"
	"k8s.io/apimachinery/pkg/types"
)

const objectName = "name-of-an-object"

// withObjectNames builds a value that has objectName in every field that can identify an object.
func withObjectNames(t reflect.Type, field string) reflect.Value {
	v := reflect.New(t).Elem()
	switch {
	case t == reflect.TypeFor[error]():
		v.Set(reflect.ValueOf(errors.New(objectName)))
	case t.Kind() == reflect.String:
		// Skip enum-like fields, which never hold an object name: the four fields listed below, and named string types other than UID.
		enum := t.PkgPath() != "" && t != reflect.TypeFor[types.UID]() || slices.Contains([]string{"Source", "Event", "Status", "Reason"}, field)
		if !enum {
			v.SetString(objectName)
		}
	case t.Kind() == reflect.Slice:
		v.Set(reflect.Append(v, withObjectNames(t.Elem(), field)))
	case t.Kind() == reflect.Pointer:
		v.Set(reflect.New(t.Elem()))
	case t.Kind() == reflect.Struct:
		for f, value := range v.Fields() {
			if f.IsExported() {
				value.Set(withObjectNames(f.Type, f.Name))
			}
		}
	}
	return v
}

// An object name in a metric label would cause unbounded cardinality.
func TestMetricLabelsDoNotContainObjectNames(t *testing.T) {
	r := New()
	queue, _ := r.Queue("taskrun")
	informer := r.Chain("pods")
	for _, hooks := range []any{queue, informer.Source, informer.FIFO, r.Pool("taskrun", 1),
		r.TaskRuns(CachedRuns(t, nil)), r.PipelineRuns(CachedRuns(t, nil))} {
		for _, hook := range reflect.ValueOf(hooks).Fields() {
			if hook.Kind() != reflect.Func || hook.IsNil() {
				continue
			}
			var args []reflect.Value
			for arg := range hook.Type().Ins() {
				args = append(args, withObjectNames(arg, ""))
			}
			hook.Call(args)
		}
	}
	failing := promhttp.RoundTripperFunc(func(*http.Request) (*http.Response, error) { return nil, errors.New(objectName) })
	request := httptest.NewRequest(http.MethodGet, "https://server/api/v1/namespaces/ci/pods/"+objectName, nil)
	if _, err := r.Transport()(failing).RoundTrip(request); err == nil { //nolint:bodyclose // there is no response
		t.Error("the transport lost the error")
	}

	lines := scrape(t, r)
	if !slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, "reconcile_trigger_total{") }) {
		t.Error("the hooks recorded nothing")
	}
	for _, line := range lines {
		// Tekton's duration metrics do have namespace, task and pipeline labels, but their number of series is capped.
		if strings.HasPrefix(line, tektonMetricPrefix) && strings.Contains(line, "_duration_seconds") {
			line = strings.NewReplacer(`namespace="`+objectName, "", `task="`+objectName, "", `pipeline="`+objectName, "").Replace(line)
		}
		if strings.Contains(line, objectName) {
			t.Errorf("object name in a label: %s", line)
		}
	}
}

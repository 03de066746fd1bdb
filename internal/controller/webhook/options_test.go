package webhook

import (
	"errors"
	"net/http"
	"testing"

	"millrace/internal/api/validation"
	"millrace/test/util/require"
)

func TestDefinitionNeedsEitherSettingsAndRunNeedsItsNamespaces(t *testing.T) {
	const spec = `{"params":[{"name":"p","enum":["a"],"default":"a"}],"steps":[{"image":"busybox","script":"true"}]}`
	for _, c := range []struct{ cluster, namespace bool }{{false, false}, {false, true}, {true, false}} {
		h := NewHandler(Config{
			Options: func() validation.Options { return validation.Options{ParamEnum: c.cluster} },
			NamespaceOptions: func(namespace string, latest bool) (validation.Options, error) {
				return validation.Options{ParamEnum: c.namespace && namespace == "ci" && latest}, nil // the cache lags
			},
		})
		task := admit(t, h, PathValidate, review{kind: "Task", object: `{"metadata":{"name":"build"},"spec":` + spec + `}`})
		run := admit(t, h, PathValidate, review{object: `{"metadata":{"name":"build"},"spec":{"taskSpec":` + spec + `}}`})
		if task.Allowed != (c.cluster || c.namespace) || run.Allowed != c.namespace {
			t.Errorf("%+v: the Task gets %v, and the run gets %v", c, task.Result, run.Result)
		}
	}
}

func TestRunIsRejectedIfItsNamespacesSettingsCannotBeRead(t *testing.T) {
	h := NewHandler(Config{NamespaceOptions: func(string, bool) (validation.Options, error) { return validation.Options{}, errors.New("no answer") }})
	got := admit(t, h, PathDefault, review{object: good})
	require.Equal(t, got.Allowed, false)
	require.Equal(t, got.Result.Code, int32(http.StatusServiceUnavailable))
}

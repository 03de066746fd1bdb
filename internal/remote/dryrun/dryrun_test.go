package dryrun

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest/fake"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/engine/resolution"
)

// A server fakes mutating admission: it returns the object with image "old" changed to "new", or the configured error.
type server struct {
	code     int
	message  string
	warning  string
	requests []string
}

func (s *server) admitter() *Admitter {
	return New(&fake.RESTClient{NegotiatedSerializer: scheme.Codecs.WithoutConversion(),
		Client: fake.CreateHTTPClient(func(r *http.Request) (*http.Response, error) {
			s.requests = append(s.requests, r.Method+" "+r.URL.RequestURI())
			body, err := io.ReadAll(r.Body)
			code := http.StatusCreated
			if code, body = max(code, s.code), bytes.ReplaceAll(body, []byte(`"old"`), []byte(`"new"`)); s.code != 0 {
				reason := map[int]metav1.StatusReason{500: metav1.StatusReasonInternalError}[code]
				body, err = json.Marshal(metav1.Status{APIVersion: "v1", Kind: "Status",
					Status: "Failure", Code: int32(code), Reason: reason, Message: s.message})
			}
			header := http.Header{"Content-Type": {"application/json"}, "Warning": {fmt.Sprintf("299 - %q", s.warning)}}
			return &http.Response{StatusCode: code, Header: header, Body: io.NopCloser(bytes.NewReader(body))}, err
		})})
}

func admit(t *testing.T, a *Admitter, namespace, kind, image string) string {
	t.Helper()
	q := resolution.Query{Run: &metav1.ObjectMeta{Namespace: namespace, UID: "uid"}, Kind: kind, Timeout: time.Minute}
	spec, out, err := a.Admit(t.Context(), q, metav1.ObjectMeta{Name: "build"}, fmt.Appendf(nil, `{"image":%q}`, image))
	switch {
	case err != nil:
		return "transient"
	case out.Pending:
		return "pending: " + out.Obstacle.Error()
	case errors.Is(out.Err, resolution.ErrInvalid):
		return "denied: " + out.Err.Error()
	case out.Err != nil:
		return "failed: " + out.Err.Error()
	default:
		return "accepted" + string(spec)
	}
}

func TestSuccessfulDryRunIsCachedByNamespaceAndContent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{}
		a := s.admitter()
		got := []string{
			admit(t, a, "a", crds.KindTask, "old"), admit(t, a, "a", crds.KindTask, "old"), admit(t, a, "b", crds.KindTask, "old"),
			admit(t, a, "a", crds.KindTask, "x"), admit(t, a, "a", crds.KindStepAction, "x"),
		}
		time.Sleep(cacheTTL + time.Second)
		got = append(got, admit(t, a, "a", crds.KindTask, "x"))
		if want := strings.Repeat(`accepted{"image":"new"} `, 3) + "accepted accepted accepted"; strings.Join(got, " ") != want {
			t.Errorf("got %q", got)
		}
		const tasks = "POST /apis/tekton.dev/v1/namespaces/%s/tasks?dryRun=All"
		want := []string{
			fmt.Sprintf(tasks, "a"), fmt.Sprintf(tasks, "b"), fmt.Sprintf(tasks, "a"),
			"POST /apis/tekton.dev/v1beta1/namespaces/a/stepactions?dryRun=All", fmt.Sprintf(tasks, "a"),
		}
		if fmt.Sprint(s.requests) != fmt.Sprint(want) {
			t.Errorf("got %q", s.requests)
		}
	})
}

func TestDryRunDistinguishesDenialsFromRetryableErrorsAndCachesNeither(t *testing.T) {
	for _, test := range []struct {
		code                int
		message, now, later string
	}{
		{400, "bad", "denied", "denied"},
		{422, "ValidatingAdmissionPolicy 'p' with binding 'b' denied request: no", "denied", "denied"},
		{403, "ValidatingAdmissionPolicy 'p' with binding 'b' denied request: no", "denied", "denied"},
		{403, `admission webhook "w" denied the request: no`, "denied", "denied"},
		{403, `User "u" cannot create resource "tasks"`, "pending", "failed: timed out after 1m0s"},
		{500, `failed calling webhook "w"`, "pending", "failed: timed out after 1m0s"},
		{503, "", "transient", "transient"},
		{429, "", "transient", "transient"},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &server{code: test.code, message: test.message}
			a := s.admitter()
			for _, want := range []string{test.now, test.later} {
				if got := admit(t, a, "a", crds.KindTask, "x"); !strings.HasPrefix(got, want) || !strings.Contains(got, test.message) {
					t.Errorf("%+v: got %s, want %s", test, got, want)
				}
				time.Sleep(time.Minute)
			}
			if s.code = 0; admit(t, a, "a", crds.KindTask, "x") != "accepted" {
				t.Errorf("%+v: the rejection was cached", test)
			}
		})
	}
}

func TestDryRunIgnoresExceededQuotaUnlessAWebhookMutatedTheSpec(t *testing.T) {
	const overQuota = `tasks.tekton.dev "x" is forbidden: exceeded quota: q`
	for _, test := range []struct{ message, warning, want string }{
		{overQuota, validation.UnmutatedWarning, "accepted"},
		{overQuota, "another warning", "pending"},
		{`admission webhook "w" denied the request: ` + overQuota, validation.UnmutatedWarning, "denied"},
	} {
		s := &server{code: http.StatusForbidden, message: test.message, warning: test.warning}
		if got := admit(t, s.admitter(), "a", crds.KindTask, "x"); !strings.HasPrefix(got, test.want) {
			t.Errorf("%+v: got %s", test, got)
		}
	}
}

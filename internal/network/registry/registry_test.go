package registry

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

func TestErrorKeepsOnlyARegistrysOwnResponseBody(t *testing.T) {
	for body, want := range map[string]string{
		"an internal page": "unexpected status code 403 Forbidden",
		`{"errors": [{"code": "DENIED", "message": "no access"}]}`: "DENIED: no access",
	} {
		err := WithoutBody(transport.CheckError(&http.Response{StatusCode: http.StatusForbidden, Body: io.NopCloser(strings.NewReader(body))}, http.StatusOK))
		if err.Error() != want || Status(err) != http.StatusForbidden {
			t.Errorf("got %q with status %d, want %q", err, Status(err), want)
		}
	}
}

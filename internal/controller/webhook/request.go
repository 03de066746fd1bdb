package webhook

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/internal/base/fastjson"
	"millrace/internal/base/jsoncursor"
)

// An httpError is the response to a request that is not a valid review.
type httpError struct {
	code    int
	reason  metav1.StatusReason
	message string
}

func (r *httpError) Error() string { return r.message }

func (r *httpError) response() (int, []byte) { return statusResponse(r.code, r.reason, r.message) }

func badRequest(format string, args ...any) error {
	return &httpError{code: http.StatusBadRequest, reason: metav1.StatusReasonBadRequest, message: fmt.Sprintf(format, args...)}
}

func asHTTPError(err error) *httpError {
	if r := (*httpError)(nil); errors.As(err, &r) {
		return r
	}
	return &httpError{code: http.StatusInternalServerError, reason: metav1.StatusReasonInternalError, message: err.Error()}
}

// requestBody returns the size-limited body of a request, which must be a POST of JSON.
func requestBody(w http.ResponseWriter, r *http.Request, limit int64) (io.Reader, error) {
	if r.Method != http.MethodPost {
		return nil, &httpError{code: http.StatusMethodNotAllowed, reason: metav1.StatusReasonMethodNotAllowed, message: "method not allowed: use POST"}
	}
	if media, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || media != "application/json" {
		return nil, &httpError{code: http.StatusUnsupportedMediaType, reason: metav1.StatusReasonUnsupportedMediaType,
			message: fmt.Sprintf("Content-Type %q: want application/json", r.Header.Get("Content-Type"))}
	}
	return http.MaxBytesReader(w, r.Body, limit), nil
}

func readBody(into *bytes.Buffer, from io.Reader) error {
	_, err := into.ReadFrom(from)
	if tooLarge := (*http.MaxBytesError)(nil); errors.As(err, &tooLarge) {
		return &httpError{code: http.StatusRequestEntityTooLarge, reason: metav1.StatusReasonRequestEntityTooLarge,
			message: fmt.Sprintf("the request body exceeds %d bytes", tooLarge.Limit)}
	}
	if err != nil {
		return badRequest("read the request body: %v", err)
	}
	return nil
}

func decodeReview[T any](body []byte, apiVersion, kind string, into *T, typeMeta *metav1.TypeMeta) error {
	if !jsoncursor.Valid(body) || !fastjson.Try(body, into, true) {
		*into = *new(T)
		if err := json.Unmarshal(body, into); err != nil {
			return badRequest("invalid review JSON: %v", err)
		}
	}
	if typeMeta.APIVersion != apiVersion || typeMeta.Kind != kind {
		return badRequest("got kind %q in apiVersion %q: want %s in %s", typeMeta.Kind, typeMeta.APIVersion, kind, apiVersion)
	}
	return nil
}

func mustMarshal(value any) []byte {
	raw, err := json.Marshal(value)
	if err != nil {
		panic(fmt.Errorf("encode the response: %w", err)) // the value was built from decoded JSON, so it encodes
	}
	return raw
}

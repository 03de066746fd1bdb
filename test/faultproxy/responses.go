package faultproxy

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"
)

// StatusError returns an API error. An empty reason imitates an error from etcd or from an intermediate proxy.
func StatusError(code int, reason metav1.StatusReason, message string) *apierrors.StatusError {
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: int32(code), Reason: reason, Message: message,
	}}
}

// Expired returns the 410 error for a resourceVersion that has been compacted.
func Expired() *apierrors.StatusError {
	return apierrors.NewResourceExpired("too old resource version")
}

// Invalid returns the 422 error for an unsupported request parameter.
func Invalid(why string) *apierrors.StatusError {
	return StatusError(http.StatusUnprocessableEntity, metav1.StatusReasonInvalid, why)
}

// InPages returns a Fault.Query function that sets the page size of a list.
func InPages(items int) func(url.Values) {
	return func(q url.Values) { q.Set("limit", strconv.Itoa(items)) }
}

func exactly(version string) func(url.Values) {
	return func(q url.Values) {
		q.Set("resourceVersion", version)
		q.Set("resourceVersionMatch", "Exact")
	}
}

// Truncated is a Fault.Garble function that drops the second half of the body.
func Truncated(b []byte) []byte { return b[:len(b)/2] }

// Replace returns a Fault.Garble function that replaces the first occurrence of a string in a JSON body.
func Replace(of, put string) func([]byte) []byte {
	return func(b []byte) []byte { return bytes.Replace(b, []byte(of), []byte(put), 1) }
}

const (
	asJSON       = runtime.ContentTypeJSON
	asProtobuf   = runtime.ContentTypeProtobuf
	watchAsProto = asProtobuf + ";stream=watch"
)

// refuse writes an error Status as JSON, which clients decode even if they requested protobuf.
func refuse(w http.ResponseWriter, e *apierrors.StatusError) int {
	status := e.ErrStatus
	status.TypeMeta = metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}
	w.Header().Set("Content-Type", asJSON)
	if d := status.Details; d != nil && d.RetryAfterSeconds > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int(d.RetryAfterSeconds)))
	}
	w.WriteHeader(int(status.Code))
	json.NewEncoder(w).Encode(status) //nolint:errcheck,errchkjson // the client may have disconnected
	return int(status.Code)
}

// errorEvent encodes an ERROR watch event in the stream's content type.
func errorEvent(contentType string, e *apierrors.StatusError) ([]byte, error) {
	status := e.ErrStatus
	status.TypeMeta = metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}
	if !strings.HasPrefix(contentType, asProtobuf) {
		line, err := json.Marshal(map[string]any{"type": "ERROR", "object": status})
		return append(line, '\n'), err
	}
	var object bytes.Buffer
	if err := protobuf.NewSerializer(scheme.Scheme, scheme.Scheme).Encode(&status, &object); err != nil {
		return nil, err
	}
	event := metav1.WatchEvent{Type: "ERROR", Object: runtime.RawExtension{Raw: object.Bytes()}}
	body, err := event.Marshal()
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...), err
}

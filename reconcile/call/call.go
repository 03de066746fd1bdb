package call

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/internal/base/fastjson"
	"millrace/internal/base/partial"
)

// Get reads one object as JSON. It returns an *UnreadableError if the object does not decode as T.
// A response of another kind or with invalid metadata is a transient error, because it cannot be the stored object.
func Get[T any](ctx context.Context, request *rest.Request, kind string) (*T, error) {
	raw, err := Body(request.MaxRetries(0).SetHeader("Accept", runtime.ContentTypeJSON).Do(ctx))
	if err != nil {
		return nil, err
	}
	return decodeKind[T](raw, kind)
}

// decodeKind decodes a response, and fails if the response is not of the given kind. A
// metadata-only response would otherwise be mistaken for a run that has not started.
func decodeKind[T any](raw []byte, kind string) (*T, error) {
	var typeMeta metav1.TypeMeta
	if err := json.Unmarshal(raw, &typeMeta); err != nil {
		return nil, fmt.Errorf("decode the response: %w", err)
	}
	if typeMeta.Kind != kind {
		return nil, fmt.Errorf("decode the response: expected kind %[2]s, got %[1]q", typeMeta.Kind, kind)
	}
	object := new(T)
	if err := unmarshalObject(raw, object); err != nil {
		if json.Unmarshal(raw, new(metav1.PartialObjectMetadata)) != nil { // the API server validates the metadata of every object
			return nil, fmt.Errorf("decode the response: %w", err)
		}
		return nil, &UnreadableError{err}
	}
	return object, nil
}

// unmarshalObject prefers a type's DecodeJSON method, as wire.Decode does, so that an object has
// the same value from the API server as from the cache.
func unmarshalObject(raw []byte, into any) error {
	if custom, ok := into.(interface{ DecodeJSON(raw []byte) error }); ok {
		return custom.DecodeJSON(raw)
	}
	return json.Unmarshal(raw, into)
}

// List reads objects without pagination. If some do not decode as T, it returns the rest with an
// *UnreadableError. An item that Get would reject as transient fails the whole list.
func List[T any](ctx context.Context, request *rest.Request, kind string) ([]T, error) {
	list, err := Get[struct {
		Items []json.RawMessage `json:"items"`
	}](ctx, request, kind+"List")
	if err != nil {
		return nil, err
	}
	items := make([]T, 0, len(list.Items))
	var incomplete partial.ListError
	for i, raw := range list.Items {
		item, err := decodeKind[T](raw, kind)
		if err == nil {
			items = append(items, *item)
			continue
		}
		var metadata metav1.PartialObjectMetadata
		unreadable, ok := errors.AsType[*UnreadableError](err)
		if !ok || json.Unmarshal(raw, &metadata) != nil {
			return nil, fmt.Errorf("item %d: %w", i, err)
		}
		incomplete.Omitted, incomplete.Err = append(incomplete.Omitted, metadata), unreadable.Err
	}
	if incomplete.Err != nil {
		return items, &UnreadableError{&incomplete}
	}
	return items, nil
}

// Body returns the response body, or the API server's Status error. Result.Raw alone reports only
// the HTTP status code.
func Body(result rest.Result) ([]byte, error) {
	raw, err := result.Raw()
	if err != nil {
		return nil, result.Error()
	}
	return raw, nil
}

// acceptMetadata is the Accept header that requests only the object's metadata.
const acceptMetadata = runtime.ContentTypeJSON + ";as=PartialObjectMetadata;g=meta.k8s.io;v=v1," + runtime.ContentTypeJSON

// Write sends a JSON body and returns the object's new resourceVersion.
func Write(ctx context.Context, request *rest.Request, body []byte) (resourceVersion string, err error) {
	written, err := WriteObject(ctx, request, body)
	return written.ResourceVersion, err
}

// Written holds the metadata that the API server assigns in a write.
type Written struct {
	UID             types.UID `json:"uid"`
	ResourceVersion string    `json:"resourceVersion"`
	Generation      int64     `json:"generation"`
}

// WriteObject is like Write, and also returns the object's UID and generation.
func WriteObject(ctx context.Context, request *rest.Request, body []byte) (Written, error) {
	raw, err := Body(request.MaxRetries(0).SetHeader("Accept", acceptMetadata).Body(body).Do(ctx))
	if err != nil {
		return Written{}, err
	}
	var response struct {
		Metadata Written `json:"metadata"`
	}
	if err := fastjson.Unmarshal(raw, &response); err != nil {
		return Written{}, fmt.Errorf("decode the response to a write: %w", err)
	}
	return response.Metadata, nil
}

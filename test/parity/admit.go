package parity

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"millrace/internal/controller/webhook"
)

// admit passes a new object through Millrace's webhooks. As in an API server, generateName runs between defaulting and validation.
func admit(object *unstructured.Unstructured, generateName func()) error {
	handler := webhook.NewHandler(webhook.Config{})
	if err := review(handler, webhook.PathDefault, object); err != nil {
		return err
	}
	generateName()
	return review(handler, webhook.PathValidate, object)
}

// review asks one webhook about the creation of an object, and applies the webhook's patch.
func review(handler http.Handler, path string, object *unstructured.Unstructured) error {
	raw, err := object.MarshalJSON()
	if err != nil {
		return err
	}
	body, err := json.Marshal(admissionv1.AdmissionReview{
		APIVersion: admissionv1.SchemeGroupVersion.String(), Kind: "AdmissionReview",
		Request: &admissionv1.AdmissionRequest{
			Kind: metav1.GroupVersionKind(object.GroupVersionKind()), Namespace: object.GetNamespace(), Name: object.GetName(),
			Operation: admissionv1.Create, Object: runtime.RawExtension{Raw: raw},
			Options: runtime.RawExtension{Raw: []byte(`{"fieldValidation": "Strict"}`)},
		},
	})
	if err != nil {
		return err
	}
	request, response := httptest.NewRequestWithContext(context.Background(), http.MethodPost, path, bytes.NewReader(body)), httptest.NewRecorder()
	request.Header.Set("Content-Type", "application/json")
	handler.ServeHTTP(response, request)
	var answer admissionv1.AdmissionReview
	if json.Unmarshal(response.Body.Bytes(), &answer) != nil || answer.Response == nil || !answer.Response.Allowed {
		return fmt.Errorf("%s of %s: %s", path, object.GetKind(), response.Body)
	}
	if answer.Response.Patch == nil {
		return nil
	}
	patch, err := jsonpatch.DecodePatch(answer.Response.Patch)
	if err != nil {
		return err
	}
	if raw, err = patch.Apply(raw); err != nil {
		return err
	}
	return object.UnmarshalJSON(raw)
}

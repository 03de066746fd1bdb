package informertest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
)

// user is the field manager of Server.Apply.
const user = "informertest"

// A Server is an in-memory API server for one test. Call its methods from the test's goroutine, because they may stop the test.
type Server struct {
	tb        testing.TB
	model     *testserver.Server
	resources []*apiserver.Resource
	client    dynamic.Interface
}

// Start runs a server without any objects until the test ends. The crdFiles are paths of YAML files, each with one or
// more CustomResourceDefinitions. To use the server in a synctest bubble, call Start in that bubble.
func Start(tb testing.TB, crdFiles ...string) *Server {
	tb.Helper()
	s := &Server{tb: tb, resources: apiserver.BuiltIn()}
	for _, file := range crdFiles {
		custom, err := readCRDs(file)
		if err != nil {
			tb.Fatalf("informertest: read the CRDs in %s: %v", file, err)
		}
		s.resources = append(s.resources, custom...)
	}
	garbage := make(chan struct{}, 1)
	s.model = testserver.Start(tb, apiserver.Config{
		Resources: s.resources, FieldManagement: true, NoAdmission: true,
		OnExchange: func(e apiserver.Exchange) {
			if mayLeaveGarbage(e) {
				select {
				case garbage <- struct{}{}:
				default: // a pass is already pending
				}
			}
		},
	})
	s.client = dynamic.NewForConfigOrDie(s.Config())
	s.Go(func(ctx context.Context) error {
		for {
			select {
			case <-garbage:
				s.model.Actor("garbage-collector").Collect()
			case <-ctx.Done():
				return nil
			}
		}
	})
	return s
}

func readCRDs(file string) ([]*apiserver.Resource, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	custom, err := apiserver.ParseCRDs(text)
	if err == nil && len(custom) == 0 {
		err = errors.New("no document has the kind CustomResourceDefinition")
	}
	return custom, err
}

// mayLeaveGarbage reports whether a request deleted a possible owner, or wrote an object whose owners may be gone.
func mayLeaveGarbage(e apiserver.Exchange) bool {
	return e.Committed() && (e.After == nil || e.After.GetDeletionTimestamp() != nil || len(e.After.GetOwnerReferences()) > 0)
}

// Config returns a new client configuration, for informer.NewGroup or for a client of client-go.
func (s *Server) Config() *rest.Config { return s.model.Config() }

// Go calls run, such as a Group's Run method, in a goroutine. When the test ends, it cancels the context and waits for
// run to return. The test fails if run returns an error other than that cancellation.
func (s *Server) Go(run func(context.Context) error) {
	s.model.Go(func(ctx context.Context) error {
		if err := run(ctx); ctx.Err() == nil || !errors.Is(err, context.Canceled) {
			return err
		}
		return nil
	})
}

// Apply writes the objects in a YAML stream as another user, whose field manager is "informertest". Each object needs
// apiVersion, kind and metadata.name. The namespace defaults to "default".
//
// Apply creates an object that does not exist. Otherwise it merges the given fields into the object like
// `kubectl patch --type=merge`: a list replaces the stored list, and null removes a field. A status is written in a
// second request, to the status subresource. The test stops if the server rejects an object or does not know a field.
func (s *Server) Apply(yaml string) {
	s.tb.Helper()
	written := 0
	for documents := utilyaml.NewYAMLToJSONDecoder(strings.NewReader(yaml)); ; {
		var raw json.RawMessage
		err := documents.Decode(&raw)
		switch {
		case errors.Is(err, io.EOF) && written > 0:
			return
		case errors.Is(err, io.EOF):
			err = errors.New("the YAML has no object")
		case err == nil && len(raw) > 0 && !bytes.Equal(raw, []byte("null")):
			written++
			err = s.write(raw)
		}
		if err != nil {
			s.tb.Fatalf("informertest: Apply: %v", err)
		}
	}
}

// write creates or patches one object.
func (s *Server) write(raw []byte) error {
	object := &unstructured.Unstructured{}
	if err := utiljson.Unmarshal(raw, &object.Object); err != nil || object.GetAPIVersion() == "" || object.GetKind() == "" || object.GetName() == "" {
		return fmt.Errorf("an object needs apiVersion, kind and metadata.name: %s", raw)
	}
	gvk := object.GroupVersionKind()
	i := slices.IndexFunc(s.resources, func(r *apiserver.Resource) bool { return r.Serves(gvk) })
	if i < 0 {
		return fmt.Errorf("%s has no kind %s; check apiVersion and kind, or pass the CRD's file to Start", gvk.GroupVersion(), gvk.Kind)
	}
	resource := s.resources[i]
	if !resource.Namespaced() {
		object.SetNamespace("")
	} else if object.GetNamespace() == "" {
		object.SetNamespace(metav1.NamespaceDefault)
	}
	client := s.client.Resource(gvk.GroupVersion().WithResource(resource.Resource)).Namespace(object.GetNamespace())
	ctx := context.WithoutCancel(s.tb.Context()) // a test's cleanup may call Apply
	patch := func(subresource ...string) error {
		options := metav1.PatchOptions{FieldManager: user, FieldValidation: metav1.FieldValidationStrict}
		_, err := client.Patch(ctx, object.GetName(), types.MergePatchType, raw, options, subresource...)
		return err
	}
	err := patch()
	if apierrors.IsNotFound(err) {
		_, err = client.Create(ctx, object, metav1.CreateOptions{FieldManager: user, FieldValidation: metav1.FieldValidationStrict})
	}
	if status, set := object.Object["status"]; err == nil && set && resource.HasStatus() {
		if raw, err = json.Marshal(map[string]any{"status": status}); err == nil {
			err = patch("status")
		}
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", gvk.Kind, object.GetName(), err)
	}
	return nil
}

// Get resets the value that into points to, and decodes the object at path into it. It reports whether the object exists.
//
// The path is RESOURCE/NAMESPACE/NAME, or RESOURCE/NAME for a cluster-scoped kind. RESOURCE is the lowercase plural, such as
// "deployments". If several resources with that plural have the object, write PLURAL.GROUP or PLURAL.VERSION.GROUP.
// The test stops if the path is invalid.
func (s *Server) Get(path string, into any) (found bool) {
	s.tb.Helper()
	target := reflect.ValueOf(into)
	if target.Kind() != reflect.Pointer || target.IsNil() {
		s.tb.Fatalf("informertest: Get %s: cannot decode into a %T; pass the address of a variable", path, into)
	}
	target.Elem().SetZero()
	_, object, err := s.find(path)
	if object != nil {
		err = utiljson.Unmarshal(object.JSON(), into)
	}
	if err != nil {
		s.tb.Fatalf("informertest: Get %s: %v", path, err)
	}
	return object != nil
}

// Delete deletes the object at path, which has the same form as for [Server.Get]. An object with finalizers gets a
// deletionTimestamp, and stays until they are removed. The test stops if the object does not exist.
func (s *Server) Delete(path string) {
	s.tb.Helper()
	resource, object, err := s.find(path)
	if object != nil {
		// No kubelet confirms that a pod has stopped, so a grace period would never end.
		_, err = s.model.Actor(user).Delete(resource.Name(), object.Key(), metav1.DeleteOptions{GracePeriodSeconds: new(int64(0))})
	} else if err == nil {
		err = errors.New("the object does not exist")
	}
	if err != nil {
		s.tb.Fatalf("informertest: Delete %s: %v", path, err)
	}
}

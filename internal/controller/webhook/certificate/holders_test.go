package certificate

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

var ours = types.NamespacedName{Namespace: "tekton-pipelines", Name: "millrace-webhook"}

// config returns a webhook client configuration that refers to the given Service.
func config(namespace, name string, pem string) admissionv1.WebhookClientConfig {
	return admissionv1.WebhookClientConfig{Service: &admissionv1.ServiceReference{Namespace: namespace, Name: name}, CABundle: []byte(pem)}
}

func meta(name, version string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, ResourceVersion: version}
}

// mixedHolders returns webhooks and CRDs, some of which refer to Millrace's Service and some to other endpoints.
func mixedHolders() Published {
	theirs := config("elsewhere", "other", "theirs")
	url := "https://example.com"
	crds := map[string]string{
		"tasks.tekton.dev": `{"metadata":{"name":"tasks.tekton.dev","resourceVersion":"3"},"spec":{"conversion":{"strategy":"Webhook",` +
			`"webhook":{"clientConfig":{"service":{"name":"millrace-webhook","namespace":"tekton-pipelines"},"caBundle":"b2xk"}}}}}`,
		"pipelines.tekton.dev": `{"metadata":{"name":"pipelines.tekton.dev","resourceVersion":"4"},"spec":{"conversion":{"strategy":"Webhook",` +
			`"webhook":{"clientConfig":{"service":{"name":"tekton-pipelines-webhook","namespace":"tekton-pipelines"}}}}}}`,
		"taskruns.tekton.dev": `{"metadata":{"name":"taskruns.tekton.dev","resourceVersion":"5"},"spec":{"conversion":{"strategy":"None"}}}`,
	}
	return Published{
		Service: ours, Configuration: "millrace-webhook",
		CRDs: []string{"pipelineruns.tekton.dev", "pipelines.tekton.dev", "taskruns.tekton.dev", "tasks.tekton.dev"},
		Mutating: func(key types.NamespacedName) (admissionv1.MutatingWebhookConfiguration, bool, error) {
			return admissionv1.MutatingWebhookConfiguration{ObjectMeta: meta(key.Name, "1"), Webhooks: []admissionv1.MutatingWebhook{
				{ClientConfig: theirs}, {ClientConfig: admissionv1.WebhookClientConfig{URL: &url}}, {ClientConfig: config(ours.Namespace, ours.Name, "old")},
			}}, true, nil
		},
		Validating: func(types.NamespacedName) (admissionv1.ValidatingWebhookConfiguration, bool, error) {
			return admissionv1.ValidatingWebhookConfiguration{}, false, nil // the validating webhook configuration was deleted
		},
		CRD: func(key types.NamespacedName) (crd CustomResourceDefinition, found bool, err error) {
			raw, found := crds[key.Name]
			if found {
				err = json.Unmarshal([]byte(raw), &crd)
			}
			return crd, found, err
		},
	}
}

func TestCABundlesOfOtherServicesAreIgnored(t *testing.T) {
	got, err := mixedHolders().List()
	must(t, err)
	want := []Holder{
		{ResourceMutating, "millrace-webhook", "1", []Bundle{{"/webhooks/2/clientConfig/caBundle", []byte("old")}}},
		{ResourceCRDs, "tasks.tekton.dev", "3", []Bundle{{"/spec/conversion/webhook/clientConfig/caBundle", []byte("old")}}},
	}
	require.Equal(t, got, want)
}

func TestCABundleUpdateUsesResourceVersionPrecondition(t *testing.T) {
	server := testserver.Start(t, apiserver.Config{})
	server.Apply(ResourceMutating+"/m", `webhooks: [{clientConfig: {}}, {clientConfig: {caBundle: b2xk}}, {clientConfig: {caBundle: b2xk}}]`)
	server.Apply(ResourceCRDs+"/c", `spec: {}`)
	var sent string // the path, content type and body of the last patch
	server.Handle("^PATCH ", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // an incomplete body fails the comparison below
		sent = r.URL.Path + " " + r.Header.Get("Content-Type") + " " + string(body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		server.Model.ServeHTTP(w, r)
	})
	client := func(group string) rest.Interface {
		rc := server.Config()
		rc.APIPath, rc.GroupVersion, rc.NegotiatedSerializer = "/apis", &schema.GroupVersion{Group: group, Version: "v1"}, scheme.Codecs.WithoutConversion()
		c, err := rest.RESTClientFor(rc)
		must(t, err)
		return c
	}
	p := Published{Registration: client("admissionregistration.k8s.io"), Extensions: client("apiextensions.k8s.io")}
	for _, c := range []struct {
		resource string
		bundles  []Bundle
		path     string
		adds     string // the JSON Patch operations that follow the resourceVersion precondition
		want     string // a regexp for the stored object; in base64, "bmV3" is "new" and "b2xk" is "old"
	}{
		{
			ResourceMutating, []Bundle{{"/webhooks/0/clientConfig/caBundle", nil}, {"/webhooks/2/clientConfig/caBundle", []byte("old")}},
			"/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/m",
			`{"op":"add","path":"/webhooks/0/clientConfig/caBundle","value":"bmV3"},{"op":"add","path":"/webhooks/2/clientConfig/caBundle","value":"bmV3"}`,
			`bmV3.*b2xk.*bmV3`,
		},
		{
			ResourceCRDs, []Bundle{{"/spec/caBundle", nil}},
			"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/c",
			`{"op":"add","path":"/spec/caBundle","value":"bmV3"}`,
			`"spec":{"caBundle":"bmV3"}`,
		},
	} {
		before := server.Objects(c.resource)[0]
		holder := Holder{c.resource, before.GetName(), before.GetResourceVersion(), c.bundles}
		must(t, p.Publish(t.Context(), holder, []byte("new")))
		precondition := `{"op":"replace","path":"/metadata/resourceVersion","value":"` + holder.ResourceVersion + `"}`
		if want := c.path + " application/json-patch+json [" + precondition + "," + c.adds + "]"; sent != want {
			t.Errorf("Publish sent the patch\n%s\nwant\n%s", sent, want)
		}
		if err := p.Publish(t.Context(), holder, []byte("newer")); !apierrors.IsConflict(err) {
			t.Errorf("Publish to %s with a stale resourceVersion returned %v, want a conflict", holder, err)
		}
		if got := server.Objects(c.resource)[0].JSON(); !regexp.MustCompile(c.want).Match(got) {
			t.Errorf("after Publish, the server has %s, want a match of %s", got, c.want)
		}
	}
}

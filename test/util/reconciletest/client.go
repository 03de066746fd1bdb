package reconciletest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
)

// TektonClient returns a REST client for one version of the tekton.dev API group. The client passes requests to server.RoundTrip, and opens no socket.
func TektonClient(server http.RoundTripper, version string) *rest.RESTClient {
	config := restConfig(server)
	config.APIPath, config.GroupVersion = "/apis", &schema.GroupVersion{Group: crds.Group, Version: version}
	config.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	client, err := rest.RESTClientFor(config)
	if err != nil {
		panic(err)
	}
	return client
}

// CoreClient is like TektonClient, for the core group.
func CoreClient(server http.RoundTripper) *typedcorev1.CoreV1Client {
	return typedcorev1.NewForConfigOrDie(restConfig(server))
}

func restConfig(server http.RoundTripper) *rest.Config {
	return &rest.Config{Host: "http://api.invalid", Transport: server, QPS: -1, ContentType: runtime.ContentTypeJSON}
}

// A Stub records requests and gives them all the same response. Tests use it to check exactly what an API client sends.
type Stub struct {
	Status int      // the default is 200
	Answer any      // sent as JSON
	Seen   []string // each request, as "METHOD /PATH?QUERY CONTENT-TYPE BODY"
}

// RoundTrip implements http.RoundTripper.
func (s *Stub) RoundTrip(in *http.Request) (*http.Response, error) {
	body, err := readBody(in)
	if err != nil {
		return nil, err
	}
	s.Seen = append(s.Seen, strings.TrimSpace(fmt.Sprintf("%s %s %s %s", in.Method, in.URL.RequestURI(), in.Header.Get("Content-Type"), body)))
	answer, err := json.Marshal(s.Answer)
	if err != nil {
		return nil, err
	}
	return jsonResponse(cmp.Or(s.Status, http.StatusOK), append(answer, '\n')), nil
}

func readBody(in *http.Request) ([]byte, error) {
	if in.Body == nil {
		return nil, nil
	}
	defer in.Body.Close()
	return io.ReadAll(in.Body)
}

func jsonResponse(code int, body []byte) *http.Response {
	return &http.Response{StatusCode: code, Header: http.Header{"Content-Type": {runtime.ContentTypeJSON}}, Body: io.NopCloser(bytes.NewReader(body))}
}

package conformance

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"
)

// A Server is a real or simulated API server that the conformance tests run against.
type Server struct {
	// URL is the server's base URL. Client provides the transport and credentials.
	URL    string
	Client *http.Client
	// Compact makes the server discard its oldest resourceVersions.
	Compact func(context.Context) error
	// Pause waits before a request is repeated, to give the cluster's controllers time to act.
	Pause func(context.Context) error
}

// exchangeTimeout limits how long one request is retried. It is long because a request may have to wait for the Kubernetes garbage collector, which takes up to
// 30 s to discover a new CRD, and longer on a slow machine.
const exchangeTimeout = 5 * time.Minute

// Run sends the script's requests and returns the masked responses in order. The namespace must exist.
func (s *Server) Run(ctx context.Context, script *Script, namespace string) ([]string, error) {
	p := &runner{Server: s, namespace: namespace, named: map[string]any{}}
	var all []*answer
	for _, e := range script.Exchanges {
		a, err := p.exchange(ctx, e)
		if err != nil {
			return nil, fmt.Errorf("%s: %q: %w", script.Name, e.Title, err)
		}
		all = append(all, a)
	}
	return masked(namespace, all, script.ManagesFields()), nil
}

type runner struct {
	*Server

	namespace string
	named     map[string]any
}

// answer is a decoded HTTP response.
type answer struct {
	asked  string // the request's path and body, as written in the script
	code   int
	header http.Header
	body   any // generic JSON values; for a watch, the list of events
}

func (p *runner) exchange(ctx context.Context, e *Exchange) (*answer, error) {
	ctx, cancel := context.WithTimeout(ctx, exchangeTimeout)
	defer cancel()
	for {
		a, err := p.send(ctx, e)
		if err != nil {
			return nil, err
		}
		if e.until == 0 || a.code == e.until {
			p.named[e.name] = a.body
			return a, nil
		}
		if err := p.Pause(ctx); err != nil {
			return nil, fmt.Errorf("the response status is still %d: %w", a.code, err)
		}
	}
}

func (p *runner) send(ctx context.Context, e *Exchange) (*answer, error) {
	if e.method == "COMPACT" {
		return &answer{code: http.StatusOK}, p.Compact(ctx)
	}
	path, err := p.expand(e.path)
	if err != nil {
		return nil, err
	}
	text, err := p.expand(e.body)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, e.method, p.URL+p.absolute(path), nil)
	if err != nil {
		return nil, err
	}
	for _, h := range e.header {
		r.Header.Add(h[0], h[1])
	}
	if err := setBody(r, text); err != nil {
		return nil, err
	}
	response, err := p.Client.Do(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	a := &answer{asked: e.path + e.body, code: response.StatusCode, header: response.Header}
	a.body, err = read(response, strings.Contains(path, "watch"), e.take)
	return a, err
}

// absolute expands a relative path, such as pods/a, to a URL path in the script's namespace.
func (p *runner) absolute(path string) string {
	if strings.HasPrefix(path, "/") {
		return path
	}
	resource, _, _ := strings.Cut(path, "/")
	resource, _, _ = strings.Cut(resource, "?")
	group := "/api/v1"
	switch resource {
	case "leases":
		group = "/apis/coordination.k8s.io/v1"
	case "tasks", "taskruns", "pipelines", "pipelineruns":
		group = "/apis/tekton.dev/v1"
	case "stepactions", "customruns":
		group = "/apis/tekton.dev/v1beta1"
	case "widgets":
		group = "/apis/example.com/v1"
	case "resolutionrequests":
		group = "/apis/resolution.tekton.dev/v1beta1"
	}
	return group + "/namespaces/" + p.namespace + "/" + path
}

var reference = regexp.MustCompile(`\$\{([^}]+)\}`)

// expand replaces ${NS} with the namespace, and a reference such as ${made.metadata.uid} with that field of the earlier response named "made".
func (p *runner) expand(text string) (string, error) {
	var failed error
	return reference.ReplaceAllStringFunc(text, func(ref string) string {
		what := ref[2 : len(ref)-1]
		if what == "NS" {
			return p.namespace
		}
		path := strings.Split(what, ".")
		at, ok := p.named[path[0]]
		for _, step := range path[1:] {
			switch x := at.(type) {
			case map[string]any:
				at, ok = x[step]
			case []any:
				i, err := strconv.Atoi(step)
				if ok = err == nil && i < len(x); ok {
					at = x[i]
				}
			default:
				ok = false
			}
		}
		if !ok {
			failed = errors.Join(failed, fmt.Errorf("there is no %s in %v", ref, p.named[path[0]]))
		}
		return fmt.Sprint(at)
	}), failed
}

// setBody sets a request's body. It converts valid YAML to JSON or protobuf, depending on Content-Type, and sends other
// text unchanged.
func setBody(r *http.Request, text string) error {
	if text == "" {
		return nil
	}
	raw := []byte(text)
	if asJSON, err := yaml.YAMLToJSONStrict(raw); err == nil && !strings.Contains(r.Header.Get("Content-Type"), "yaml") {
		raw = asJSON
	}
	switch r.Header.Get("Content-Type") {
	case "":
		r.Header.Set("Content-Type", runtime.ContentTypeJSON)
	case runtime.ContentTypeProtobuf:
		object, _, err := codecs().UniversalDeserializer().Decode(raw, nil, nil)
		if err != nil {
			return err
		}
		if raw, err = encodeProtobuf(object); err != nil {
			return err
		}
	}
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(raw)), int64(len(raw))
	return nil
}

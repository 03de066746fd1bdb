package resolution_test

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/resolution"
)

const betaTask = "{apiVersion: tekton.dev/v1beta1, kind: Task, spec: {params: [{name: p}], steps: [{resources: {limits: {cpu: 2}}}]}}"

// scopeWith returns a scope in which built-in resolvers and the external "hub" deliver document.
func scopeWith(document string) *resolution.Scope {
	s := &resolution.Scope{Run: &metav1.ObjectMeta{Namespace: "team", Name: "run", UID: "uid"}, External: func(name string) bool { return name == "hub" }}
	s.Fetch = func(context.Context, resolution.Query) ([]byte, resolution.Outcome, error) {
		return []byte(document), resolution.Outcome{Source: &crds.RefSource{URI: "built-in"}}, nil
	}
	s.GetRequest = func(context.Context, types.NamespacedName) (*crds.ResolutionRequest, error) {
		request := answered("", base64.StdEncoding.EncodeToString([]byte(document)), "")
		request.OwnerReferences[0].Controller, request.Status.RefSource = new(true), &crds.RefSource{URI: "external"}
		return request, nil
	}
	return s
}

func lookup(t *testing.T, s *resolution.Scope, resolver string) (*crds.Task, resolution.Outcome) {
	t.Helper()
	ref := crds.ResolverRef{Resolver: resolver, Params: crds.Params{{Name: "name", Value: crds.NewString("t")}}}
	task, out, err := resolution.Lookup(t.Context(), s, crds.KindTask, ref, func(_ context.Context, key types.NamespacedName) (_ *crds.Task, none, err error) {
		return &crds.Task{Namespace: key.Namespace, Name: key.Name, UID: "1"}, nil, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return task, out
}

func TestResolvedTaskIsConvertedAndDefaulted(t *testing.T) {
	task, out := lookup(t, scopeWith(betaTask), "git")
	if task == nil || task.Spec.Steps[0].ComputeResources.Limits.Cpu().Value() != 2 || task.Spec.Params[0].Type != crds.ParamTypeString {
		t.Errorf("got %+v, %v", task, out.Err)
	}
}

func TestSignatureVerificationAppliesToTasksFromEveryResolver(t *testing.T) {
	for resolver, want := range map[string]string{
		"git":     `team built-in {"apiVersion":"tekton.dev/v1beta1"`,
		"hub":     `team external {"apiVersion":"tekton.dev/v1beta1"`,
		"cluster": `team /apis/tekton.dev/v1/namespaces/team/task/t@1 {"apiVersion":"tekton.dev/v1"`,
	} {
		s := scopeWith(betaTask)
		s.Verify = func(_ context.Context, d resolution.Document) (resolution.Verdict, error) {
			return resolution.Verdict{Rejected: fmt.Errorf("%s %s %s", d.Namespace, d.Source.URI, d.Raw)}, nil
		}
		if task, out := lookup(t, s, resolver); task != nil || !strings.HasPrefix(fmt.Sprint(out.Rejected), want) {
			t.Errorf("%s: got %v, %+v", resolver, task, out)
		}
	}
}

func TestClusterResolverEnforcesAllowedAndBlockedNamespaces(t *testing.T) {
	for _, c := range []struct {
		allowed, blocked, want string
		disabled               error
	}{
		{want: "<nil>"},
		{allowed: "shared", blocked: "*", want: "<nil>"},
		{blocked: "team", want: "<nil>"},
		{allowed: "shared", blocked: "shared", want: "is blocked"},
		{blocked: "*", want: "is not allowed"},
		{allowed: "team", want: "is not allowed"},
		{disabled: errors.New("off"), want: "off"},
	} {
		s := scopeWith("")
		s.ClusterPolicy = func(context.Context) (resolution.ClusterPolicy, error) {
			return resolution.ClusterPolicy{Disabled: c.disabled, DefaultNamespace: "shared",
				Allowed: strings.Fields(c.allowed), Blocked: strings.Fields(c.blocked)}, nil
		}
		if task, out := lookup(t, s, "cluster"); !strings.Contains(fmt.Sprint(out.Err), c.want) || (task == nil) == (out.Err == nil) {
			t.Errorf("%+v: got %v, %v", c, task, out.Err)
		}
	}
}

func TestClusterResolverAppliesDefaultKindAndNamespace(t *testing.T) {
	const missing = "missing required cluster resolver params"
	tekton := resolution.ClusterPolicy{DefaultKind: "task", RequireNamespace: true}
	for _, c := range []struct {
		policy resolution.ClusterPolicy
		ref    crds.ResolverRef
		want   string
	}{
		{resolution.ClusterPolicy{}, params("name", "p"), "team/p"},
		{resolution.ClusterPolicy{}, params("name", "p", "namespace", ""), missing},
		{tekton, params("name", "p", "kind", "pipeline", "namespace", "shared"), "shared/p"},
		{tekton, params("name", "p", "kind", "pipeline"), missing},
		{tekton, params("name", "p", "namespace", "shared"), `default-kind in cluster-resolver-config is "task": set kind to pipeline`},
		{resolution.ClusterPolicy{DefaultKind: "pipeline", DefaultNamespace: "shared", RequireNamespace: true},
			params("name", "p", "kind", "", "namespace", ""), "shared/p"},
	} {
		s := scopeWith("")
		s.ClusterPolicy = func(context.Context) (resolution.ClusterPolicy, error) { return c.policy, nil }
		found, out, err := resolution.Lookup(t.Context(), s, crds.KindPipeline, c.ref,
			func(_ context.Context, key types.NamespacedName) (_ *crds.Pipeline, none, err error) {
				return &crds.Pipeline{Namespace: key.Namespace, Name: key.Name}, nil, nil
			})
		got := fmt.Sprint(out.Err, err)
		if found != nil {
			got = found.Namespace + "/" + found.Name
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%+v, %v: got %s, want %s", c.policy, c.ref.Params, got, c.want)
		}
	}
}

func TestUnansweredRequestFailsAtTheResolutionTimeout(t *testing.T) {
	request := answered("", "", "")
	request.OwnerReferences[0].Controller = new(true)
	s := scopeWith("")
	s.External = resolution.IsCustom
	s.GetRequest = func(context.Context, types.NamespacedName) (*crds.ResolutionRequest, error) { return request, nil }
	for configured, limit := range map[time.Duration]time.Duration{0: 2 * time.Minute, time.Minute: time.Minute,
		10 * time.Second: 10 * time.Second, time.Hour: time.Hour} {
		s.Timeout, s.Now = configured, request.CreationTimestamp.Add(limit-time.Second)
		if _, out := lookup(t, s, "vault"); !out.Pending {
			t.Errorf("before %s: got %+v, want a pending outcome", limit, out)
		}
		s.Now = s.Now.Add(time.Second)
		if _, out := lookup(t, s, "vault"); !strings.Contains(fmt.Sprint(out.Err), "not resolved within "+limit.String()) {
			t.Errorf("after %s: got %+v", limit, out)
		}
	}
}

func TestErrorsDoNotQuoteAnInvalidDocument(t *testing.T) {
	for document, want := range map[string]string{
		"canary":                         "not return a Kubernetes object",
		"a: *canary":                     "invalid YAML",
		"a: b\nc: canary: d":             "line 2",
		"{apiVersion: v1, kind: canary}": "outside the group",
		"a: &a [*a]":                     "remove the alias",
		"a: &a " + strings.Repeat("x", 10_000) + "\nb: [" + strings.Repeat("*a,", 500) + "]": "use fewer aliases",
	} {
		if _, out := lookup(t, scopeWith(document), "http"); !strings.Contains(fmt.Sprint(out.Err), want) || strings.Contains(fmt.Sprint(out.Err), "canary") {
			t.Errorf("%.40q: got %v, want %q", document, out.Err, want)
		}
	}
}

func TestInvalidResolverNameFailsAtOnce(t *testing.T) {
	s := scopeWith(betaTask)
	s.External = resolution.IsCustom
	for _, name := range []string{"Git", "my_resolver", "a/b", "$(params.resolver)"} {
		if _, out := lookup(t, s, name); !strings.Contains(fmt.Sprint(out.Err), "invalid resolver name") {
			t.Errorf("%s: got %+v", name, out)
		}
	}
}

// Regression test for advisory GHSA-cv4x-93xx-wgfj: a long resolver name must not crash the controller.
func TestLongResolverNameDoesNotPanic(t *testing.T) {
	for _, length := range []int{31, 63, 1000} {
		s, name := scopeWith(betaTask), strings.Repeat("r", length)
		if _, out := lookup(t, s, name); !strings.Contains(fmt.Sprint(out.Err), "is not enabled") {
			t.Errorf("unlisted, %d characters: %v", length, out.Err)
		}
		s.External = func(string) bool { return true }
		if task, out := lookup(t, s, name); (task == nil) != (length > 63) {
			t.Errorf("listed, %d characters: %v", length, out.Err)
		}
	}
}

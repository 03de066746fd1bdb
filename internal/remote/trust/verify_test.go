package trust

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/engine/resolution"
)

// The documents in testdata were signed with upstream Tekton's code:
//   - full-* cover every field, both set and empty, and were signed by tkn's signer.
//   - tkn-* are v1 documents that were parsed as v1beta1 before signing, as `tkn task sign` does.
//   - The others are short documents that were signed after defaulting.

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func file(name string) []byte { return must(os.ReadFile("testdata/" + name)) }

func document(name string) string { return string(must(yaml.YAMLToJSON(file(name + ".yaml")))) }

func key(name string) *crds.KeyRef { return &crds.KeyRef{Data: string(file(name + ".pub"))} }

func policy(pattern string, mode crds.VerificationMode, keys ...*crds.KeyRef) crds.VerificationPolicy {
	spec := crds.VerificationPolicySpec{Mode: mode, Resources: []crds.ResourcePattern{{Pattern: pattern}}}
	for _, key := range keys {
		spec.Authorities = append(spec.Authorities, crds.Authority{Name: "signer", Key: key})
	}
	return crds.VerificationPolicy{Spec: spec}
}

// replies maps API paths to an object or an HTTP status code. Other paths give 404.
type replies map[string]any

const policiesPath = "/apis/tekton.dev/v1alpha1/namespaces/team/verificationpolicies"

func having(policies ...crds.VerificationPolicy) replies {
	return replies{policiesPath: map[string]any{"items": policies}}
}

func (r replies) RoundTrip(request *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	switch reply := r[request.URL.Path].(type) {
	case nil:
		http.NotFound(w, request)
	case int:
		w.WriteHeader(reply)
	default:
		w.Header().Set("Content-Type", "application/json")
		must(w.Write(must(json.Marshal(reply))))
	}
	return w.Result(), nil
}

func wantOutcome(t *testing.T, api replies, noMatch NoMatchPolicy, raw, pattern string) {
	t.Helper()
	client := must(corev1client.NewForConfig(&rest.Config{Host: "api.invalid", Transport: api}))
	v := Verifier{API: client.RESTClient(), NoMatch: func() NoMatchPolicy { return noMatch }}
	verdict, err := v.Verify(t.Context(),
		resolution.Document{Namespace: "team", Kind: "Task", Raw: []byte(raw), Source: &crds.RefSource{URI: "git+https://example.com/tasks"}})
	got := "runs"
	if err != nil {
		got = "retry"
	} else if verdict.Rejected != nil {
		got = "rejected"
	}
	if c := verdict.Condition; c != nil {
		got += fmt.Sprintf(" %s %s", c.Status, c.Message)
	}
	if !regexp.MustCompile("^" + pattern).MatchString(got) {
		t.Errorf("got %q, want %q for %.300s", got, pattern, raw)
	}
}

func TestTektonSignaturesVerify(t *testing.T) {
	api := having(policy(".*", "", key("ecdsa"), key("ed25519"), &crds.KeyRef{Data: key("rsa").Data, HashAlgorithm: "SHA512"}))
	for _, entry := range must(os.ReadDir("testdata")) {
		if name, ok := strings.CutSuffix(entry.Name(), ".yaml"); ok {
			t.Run(name, func(t *testing.T) {
				wantOutcome(t, api, NoMatchFail, document(name), "runs True")
				wantOutcome(t, api, NoMatchFail, strings.ReplaceAll(document(name), `"signed"`, `"other"`), "rejected False .*no key verifies")
			})
		}
	}
}

// The cluster resolver hashes objects after decoding them into Millrace's types. The checksum must still equal Tekton's.
func TestChecksumOfCachedObjectsMatchesTekton(t *testing.T) {
	for _, c := range []struct {
		name   string
		object metav1.Object
		want   string
	}{
		{"full-task-v1", &crds.Task{}, "b7ed56367279808375419a9328bf55d5f1b7f5ea5ea9922abc50f4f5f578128c"},
		{"full-pipeline-v1", &crds.Pipeline{}, "a507c3309fad9d50ac0bff4125252aa79388cf34f4612ae57817b72f56748115"},
		{"full-stepaction-v1beta1", &crds.StepAction{}, "e4c1b88e7b17c501cb9450d1c893fe74b038154ba0454f868dc3f37180f71b4e"},
	} {
		if err := json.Unmarshal([]byte(document(c.name)), c.object); err != nil {
			t.Fatal(err)
		}
		c.object.SetUID("uid")
		c.object.GetAnnotations()[corev1.LastAppliedConfigAnnotation] = "{}"
		if got := hex.EncodeToString(must(Checksum(must(json.Marshal(c.object))))); got != c.want {
			t.Errorf("%s: checksum %s, want %s", c.name, got, c.want)
		}
	}
}

func TestDocumentsChangedAfterSigningAreRejected(t *testing.T) {
	api := having(policy(".*", "", key("ecdsa")))
	for _, name := range []string{"full-task-v1", "full-pipeline-v1beta1"} {
		raw := document(name)
		for _, at := range regexp.MustCompile(`"x"`).FindAllStringIndex(raw, -1) {
			wantOutcome(t, api, NoMatchIgnore, raw[:at[0]]+`"y"`+raw[at[1]:], "rejected False .*no key verifies")
		}
	}
	for _, c := range [][3]string{
		{`"script":`, `"Script":"y","script":`, "unknown field"},
		{`"script":`, `"script":"y","script":`, "duplicate field"},
		{`"runAsNonRoot"`, `"RunAsNonRoot"`, "unknown field"},
		{`"computeResources"`, `"resources"`, "no key verifies"},
		{`tekton.dev/v1`, `tekton.dev/v1beta1`, "no key verifies"},
		{`tekton.dev/signature`, `other`, "is missing"},
		{`signature":"`, `signature":"!`, "base64"},
	} {
		wantOutcome(t, api, NoMatchIgnore, strings.Replace(document("full-task-v1"), c[0], c[1], 1), "rejected False .*"+c[2])
	}
}

func TestVerificationPoliciesAllowWarnOrReject(t *testing.T) {
	right, wrong := key("ecdsa"), key("rsa")
	secret := func(namespace, name string) replies {
		api := having(policy(".*", "", &crds.KeyRef{SecretRef: &crds.KeySecretRef{Namespace: namespace, Name: name}}))
		maps.Copy(api, replies{
			"/api/v1/namespaces/keys/secrets/one":    corev1.Secret{Data: map[string][]byte{"a": []byte(right.Data)}},
			"/api/v1/namespaces/team/secrets/two":    corev1.Secret{Data: map[string][]byte{"a": []byte(right.Data), "b": nil}},
			"/api/v1/namespaces/team/secrets/denied": 403,
			"/api/v1/namespaces/team/secrets/down":   500,
		})
		return api
	}
	served := func(name string) any { return metav1.APIResourceList{APIResources: []metav1.APIResource{{Name: name}}} }
	for name, c := range map[string]struct {
		api     replies
		noMatch NoMatchPolicy
		want    string
	}{
		"one key is enough":     {api: having(policy(".*", "", wrong, right)), want: "runs True"},
		"every policy binds":    {api: having(policy(".*", "", right), policy(".*", "", wrong)), want: "rejected False"},
		"warn":                  {api: having(policy(".*", "warn", wrong), policy(".*", "", right)), want: "runs False"},
		"enforce after warn":    {api: having(policy(".*", "warn", wrong), policy(".*", "enforce", wrong)), want: "rejected"},
		"unknown mode enforces": {api: having(policy(".*", "Warn", wrong)), want: "rejected"},
		"no authorities":        {api: having(policy(".*", "")), want: "rejected"},
		"no key":                {api: having(policy(".*", "", nil)), want: "rejected .*no key:"},
		"invalid key":           {api: having(policy(".*", "", &crds.KeyRef{Data: "x"})), want: "rejected .*PEM"},
		"invalid hash":          {api: having(policy(".*", "", &crds.KeyRef{Data: right.Data, HashAlgorithm: "md5"})), want: "rejected .*hashAlgorithm"},
		"invalid pattern":       {api: having(policy("(", "", right)), want: "rejected .*pattern"},
		"KMS":                   {api: having(policy(".*", "", &crds.KeyRef{KMS: "gcpkms://k"})), want: "rejected .*key.kms is not supported"},
		"no match, ignore":      {api: having(policy("other", "", wrong)), want: "runs$"},
		"no match, warn":        {having(), NoMatchWarn, "runs False no matching"},
		"no match, fail":        {having(), NoMatchFail, "rejected False no matching"},
		"Secret":                {api: secret("keys", "one"), want: "runs True"},
		"Secret missing":        {api: secret("", "one"), want: "rejected .*team/one"},
		"Secret with two keys":  {api: secret("", "two"), want: "rejected .*exactly one entry"},
		"Secret forbidden":      {api: secret("", "denied"), want: "rejected .*team/denied"},
		"Secret name is a path": {api: secret("", "../../keys/secrets/one"), want: "rejected .*valid name"},
		"Secret unavailable":    {api: secret("", "down"), want: "retry"},
		"policies unavailable":  {api: replies{policiesPath: 500}, want: "retry"},
		"no CRD":                {api: replies{}, want: "runs$"},
		"no CRD, fail":          {replies{}, NoMatchFail, "rejected"},
		"no CRD, no RBAC":       {api: replies{policiesPath: 403, policyAPIPath: served("stepactions")}, want: "runs$"},
		"CRD, no RBAC":          {api: replies{policiesPath: 403, policyAPIPath: served("verificationpolicies")}, want: "rejected .*RBAC"},
		"discovery unavailable": {api: replies{policiesPath: 403, policyAPIPath: 500}, want: "retry"},
	} {
		t.Run(name, func(t *testing.T) {
			wantOutcome(t, c.api, cmp.Or(c.noMatch, NoMatchIgnore), document("sparse-task-v1"), c.want)
		})
	}
}

// CVE-2026-25542: a policy pattern must match the whole source URI, or an attacker could embed a trusted URI in their own.
func TestPolicyPatternMustMatchTheWholeSourceURI(t *testing.T) {
	const trusted = "https://example.com/tasks"
	for _, pattern := range []string{trusted, "^" + trusted, trusted + "$", "https|" + trusted, "^" + trusted + "|other$", `\Q` + trusted} {
		for source, want := range map[string]int{trusted: 1, "git+" + trusted: 1, trusted + "-fork": 0,
			"https://example.org/?" + trusted: 0, trusted + "\nx": 0, "": 0} {
			if got := len(must(matchingPolicies([]crds.VerificationPolicy{policy(pattern, "")}, source))); got != want {
				t.Errorf("pattern %q, source %q: %d matches, want %d", pattern, source, got, want)
			}
		}
	}
}

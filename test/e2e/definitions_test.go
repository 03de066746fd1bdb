//go:build e2e

package e2e

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"
	"sync"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/internal/remote/trust"
	"millrace/test/util/remotes"
)

// A fileServer serves documents that a test can replace.
type fileServer struct {
	url   string
	files sync.Map
}

func serveFiles(t *testing.T) *fileServer {
	t.Helper()
	f := &fileServer{}
	f.url = "http://" + serveOnNode(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		content, ok := f.files.Load(path.Base(r.URL.Path))
		if !ok {
			w.WriteHeader(http.StatusNotFound)
		}
		_, _ = io.WriteString(w, fmt.Sprint(content))
	}))
	return f
}

// serve publishes a document and returns an http resolver reference to it.
func (f *fileServer) serve(name, content string) string {
	f.files.Store(name, content)
	return resolverRef("http", "url="+f.url+"/"+name)
}

func taskYAML(step string) string {
	return "{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {steps: [{" + step + "}]}}"
}

// requireSignature generates and returns a signing key, and makes the namespace require that key's signature on Pipelines.
func (s space) requireSignature() ed25519.PrivateKey {
	s.t.Helper()
	public, private, _ := ed25519.GenerateKey(nil)
	der, _ := x509.MarshalPKIXPublicKey(public)
	policy := fmt.Sprintf(`{apiVersion: tekton.dev/v1alpha1, kind: VerificationPolicy, metadata: {name: signed},
  spec: {resources: [{pattern: ".*/pipeline"}], authorities: [{name: k, key: {data: %q}}]}}`, pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der}))
	if out, err := s.try(policy, "apply", "-f", "-"); err != nil {
		s.t.Fatal(out, err)
	}
	return private
}

// signedPipeline returns a signed Pipeline manifest with the label team=a. If spec cannot be decoded, the manifest is unsigned.
func signedPipeline(spec string, key ed25519.PrivateKey) string {
	const format = "{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: p, labels: {team: a}, annotations: {tekton.dev/signature: %q}}, spec: %s}"
	raw, _ := yaml.YAMLToJSON(fmt.Appendf(nil, format, "", spec))
	sum, _ := trust.Checksum(raw)
	return fmt.Sprintf(format, base64.StdEncoding.EncodeToString(ed25519.Sign(key, sum)), spec)
}

// startPipeline creates the PipelineRun "run" and returns the API server's rejection message, if any. The first argument selects
// how the run gets its Pipeline: embedded, by name, from a built-in or external resolver, or by rerunning a failed run.
// For a rerun, the callback runs after the original run fails and before the rerun starts.
func (s space) startPipeline(way string, files *fileServer, spec, pipeline string, change func()) (rejection string) {
	s.t.Helper()
	manifest := runYAML("PipelineRun", "run", "pipelineRef: "+files.serve("pipeline", pipeline))
	switch way {
	case "embedded":
		manifest = runYAML("PipelineRun", "run, labels: {team: a}", "pipelineSpec: "+spec)
	case "name":
		if out, err := s.try(pipeline, "create", "--validate=false", "-f", "-"); err != nil {
			return out
		}
		manifest = runYAML("PipelineRun", "run", "pipelineRef: {name: p}")
	case "external":
		manifest = runYAML("PipelineRun", "run", "pipelineRef: {resolver: external}")
	case "rerun":
		s.create(strings.Replace(manifest, "name: run", "name: source", 1))
		s.completes("pipelinerun/source", "", "Failed Tasks Completed: 1")
		change()
		manifest = strings.Replace(manifest, "name: run", "name: run, annotations: {millrace.dev/rerun-of: source}", 1)
	}
	if out, err := s.try(manifest, "create", "--validate=false", "-f", "-"); err != nil {
		return out
	}
	if way == "external" {
		var request string
		eventually(s.t, "a ResolutionRequest", func() bool { request = s.must("get", "resolutionrequests", "-o", "name"); return request != "" })
		s.must("patch", request, "--subresource=status", "--type=merge", "-p",
			fmt.Sprintf(`{"status":{"data":%q,"refSource":{"uri":"external/pipeline"}}}`, base64.StdEncoding.EncodeToString([]byte(pipeline))))
	}
	return ""
}

// A Pipeline must be validated whether it is embedded, referenced by name, fetched by a resolver or reused by a rerun.
// Some cases make the Pipeline invalid. That is not possible for a rerun, because its original run needs a valid Pipeline. For a rerun,
// those cases instead invalidate a remote Task that the Pipeline refers to, and that the rerun fetches again.
func TestAllPipelineSourcesAreValidated(t *testing.T) {
	const rejected, succeeded = "is invalid", "Succeeded Tasks Completed: 1 (Failed: 0"
	ways := []string{"embedded", "name", "builtin", "external", "rerun"}
	settings := newSpace(t)
	settings.configure("config-defaults", "default-resolver-type=http")
	eventually(t, "the default resolver to apply", func() bool {
		_, err := settings.try(runYAML("TaskRun", "probe", "taskRef: {params: [{name: url, value: u}]}"), "create", "--dry-run=server", "-f", "-")
		return err == nil
	})
	for name, test := range map[string]struct {
		task, step string // YAML fragments: the pipeline task under test, and the invalid step that the rerun case uses instead
		revoke     bool
		want       [5]string // the expected outcome for each Pipeline source: embedded, name, builtin, external, rerun
		field      string
	}{
		"unknown": {
			task: "whne: [{input: a, operator: in, values: [b]}], taskRef: REF", step: "image: busybox, whne: []", field: "[0].whne",
			want: [5]string{rejected, rejected, "CouldntGetPipeline", "CouldntGetPipeline", "CouldntGetTask"},
		},
		"invalid": {
			task: "taskSpec: {steps: [{name: s}]}", step: "name: s", field: "steps[0].image",
			want: [5]string{rejected, rejected, "PipelineValidationFailed", "PipelineValidationFailed", "CouldntGetTask"},
		},
		"signature": { // as in Tekton, signatures are verified only for Pipelines fetched by a resolver
			task: "taskRef: REF", revoke: true,
			want: [5]string{succeeded, succeeded, "ResourceVerificationFailed", "ResourceVerificationFailed", "ResourceVerificationFailed"},
		},
		"labels":   {task: "taskRef: REF", want: [5]string{succeeded, succeeded, succeeded, succeeded, succeeded}},
		"resolver": {task: "taskRef: {params: [{name: url, value: URL}]}", want: [5]string{succeeded, succeeded, succeeded, succeeded, succeeded}},
	} {
		for i, way := range ways {
			t.Run(name+"-"+way, func(t *testing.T) {
				t.Parallel()
				s, files := newSpace(t), serveFiles(t)
				key, task, step := s.requireSignature(), test.task, "image: busybox, script: exit 0"
				if way == "rerun" && test.step != "" {
					task, step = "taskRef: REF", test.step
				}
				ref := files.serve("task", taskYAML("image: busybox, script: exit 1"))
				spec := strings.NewReplacer("REF", ref, "URL", `"`+files.url+`/task"`).Replace("{tasks: [{name: a, " + task + "}]}")
				change := func() {
					if files.serve("task", taskYAML(step)); test.revoke {
						s.requireSignature()
					}
				}
				if way != "rerun" {
					change()
				}
				if rejection := s.startPipeline(way, files, spec, signedPipeline(spec, key), change); rejection != "" || test.want[i] == rejected {
					if !strings.Contains(rejection, test.want[i]) || !strings.Contains(rejection, test.field) {
						t.Errorf("got the rejection %q, want %s for %s", rejection, test.want[i], test.field)
					}
					return
				}
				s.completes("pipelinerun/run", "", test.want[i], test.field)
				want := ""
				if test.want[i] == succeeded {
					want = "run-a a"
				}
				if got := s.must("get", "taskruns", "-l", "tekton.dev/pipelineRun=run",
					"-o", "jsonpath={.items[*].metadata.name} {.items[*].metadata.labels.team}"); got != want {
					t.Errorf("children and their labels: got %q, want %q", got, want)
				}
			})
		}
	}
}

func TestRemoteTasksAreResolvedOnce(t *testing.T) {
	s, host := newSpace(t), remotes.New(t)
	server := serveOnNode(t, host)
	commit := host.Commit(map[string]string{"t.yaml": taskYAML("image: busybox, script: echo first")})
	ref := resolverRef("git", "url=http://"+server+"/repo", "revision=main", "pathInRepo=t.yaml")
	s.create(runYAML("PipelineRun", "run", fmt.Sprintf(`pipelineSpec: {tasks: [{name: wait, taskRef: {apiVersion: example.dev/v1, kind: Wait}},
  {name: b, runAfter: [wait], taskRef: %s}], finally: [{name: cleanup, taskRef: %[1]s}]}`, ref)))
	eventually(t, "the first task", func() bool { return s.must("get", "customruns", "-o", "name") != "" })

	host.Commit(map[string]string{"t.yaml": "no longer a Task"})
	killController(t)
	s.must("patch", "customrun/run-wait", "--subresource=status", "--type=merge", "-p", `{"status":{"conditions":[{"type":"Succeeded","status":"True"}]}}`)
	s.completes("pipelinerun/run", "", "Succeeded")
	for _, child := range []string{"taskrun/run-b", "taskrun/run-cleanup"} {
		s.completes(child, "{.status.provenance.refSource.digest.sha1} {.status.taskSpec.steps[0].script}", commit+" echo first")
	}
	s.waitForRollout(install)
}

func TestAdmissionPoliciesApplyToRemoteDefinitions(t *testing.T) {
	t.Parallel()
	s, files := newSpace(t), serveFiles(t)
	policy := fmt.Sprintf(`
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: %s}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
    resourceRules: [{apiGroups: [tekton.dev], apiVersions: ["*"], operations: [CREATE], resources: [tasks, pipelines, stepactions]}]
  validations: [{expression: "!has(object.spec.description)", message: no descriptions, reason: Forbidden}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s, validationActions: [Deny]}`, s.ns)
	s.create(policy)
	t.Cleanup(func() { _, _ = s.try(policy, "delete", "-f", "-") })
	denied := strings.Replace(remoteTask, "spec: {", "spec: {description: d, ", 1)
	eventually(t, "the policy to apply", func() bool {
		out, _ := s.try(denied, "create", "--dry-run=server", "-f", "-")
		return strings.Contains(out, "no descriptions")
	})
	good, bad := files.serve("good", remoteTask), files.serve("bad", denied)
	s.create(runYAML("TaskRun", "good", "taskRef: "+good) + runYAML("TaskRun", "bad", "taskRef: "+bad) +
		runYAML("TaskRun", "action", "taskSpec: {steps: [{ref: "+files.serve("action",
			"{apiVersion: tekton.dev/v1beta1, kind: StepAction, spec: {description: d, image: busybox}}")+"}]}") +
		runYAML("PipelineRun", "pipeline", "pipelineRef: "+files.serve("p",
			"{apiVersion: tekton.dev/v1, kind: Pipeline, spec: {description: d, tasks: [{name: a, taskRef: "+good+"}]}}")) +
		runYAML("PipelineRun", "task", "pipelineSpec: {tasks: [{name: a, taskRef: "+good+"}, {name: b, runAfter: [a], taskRef: "+bad+"}]}"))
	for object, reason := range map[string]string{
		"taskrun/bad": "TaskValidationFailed", "taskrun/action": "TaskValidationFailed",
		"pipelinerun/pipeline": "PipelineValidationFailed", "pipelinerun/task": "CouldntGetTask",
	} {
		s.completes(object, "", reason, "no descriptions")
	}
	s.completes("taskrun/good", "", "Succeeded")
	s.expectOutput(s.must("get", "tasks,pipelines,stepactions,pods", "-o", "name"), "pod/good-pod")
}

func TestYAMLAliasBombFailsOnlyItsOwnRun(t *testing.T) {
	t.Parallel()
	s, files := newSpace(t), serveFiles(t)
	step := "image: &a " + strings.Repeat("x", 200_000) + ", args: [" + strings.Repeat("*a, ", 1000) + "]"
	s.create(runYAML("TaskRun", "aliases", "taskRef: "+files.serve("aliases", taskYAML(step))))
	s.completes("taskrun/aliases", "", "TaskRunResolutionFailed", "expands to more than 4 MiB")
	s.create(runYAML("TaskRun", "next", "taskRef: "+files.serve("task", remoteTask)))
	s.completes("taskrun/next", "", "Succeeded")
}

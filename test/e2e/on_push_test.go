//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"
)

// The test runs the commands of docs/guides/pull-requests.md. The cluster lacks Tekton Triggers, so the test simulates each push by creating the
// PipelineRun from the guide's TriggerTemplate. A quota of zero pods keeps the runs from completing until after the last push.
func TestOnPushGuideCancelsThePreviousRunOfABranch(t *testing.T) {
	t.Parallel()
	shell := newPageShell(t, program(t))
	shell.follow("guides/pull-requests.md#Run on every push")
	s, template := space{t, shell.namespace}, triggerTemplateRun(t, "../../examples/on-push-triggers.yaml")
	s.must("create", "quota", "no-pods", "--hard=pods=0")
	s.must("wait", "quota/no-pods", "--for=jsonpath={.status.hard.pods}=0", "--timeout="+patience.String())
	commit := func(name string) string { return fmt.Sprintf("%040x", name) }
	push := func(name, branch string) {
		const labels = `"labels":{"triggers.tekton.dev/eventlistener":"on-push","triggers.tekton.dev/trigger":"branch-push"}` // Triggers adds them
		s.create(strings.NewReplacer(`"generateName":"push-"`, `"name":"`+name+`",`+labels, "$(tt.params.revision)", commit(name),
			"$(tt.params.url)", "https://git.example.com/app.git", "$(tt.params.ref)", "refs/heads/"+branch,
			"$(tt.params.pushed-at)", fmt.Sprint(time.Now().Unix())).Replace(template))
		s.must("wait", "--for=create", "taskrun/"+name+"-test", "--timeout="+patience.String())
	}
	push("first", "main")
	push("other", "topic")
	push("second", "main")
	s.completes("pipelinerun/first", "", "Cancelled")
	for name, branch := range map[string]string{"other": "topic", "second": "main"} { // a completed run keeps its origin only for a retest
		s.untilField("pipelinerun/"+name, `{.status.annotations.millrace\.dev/code-origin}`, `"kind":"branch","name":"`+branch+`"`)
	}
	s.must("delete", "quota", "no-pods")
	for _, name := range []string{"other", "second"} {
		s.completes("pipelinerun/"+name, "", "Succeeded")
		s.expectOutput(s.must("logs", name+"-test-pod", "-c", "step-test"), "Testing "+commit(name)+" of https://git.example.com/app.git")
		for _, run := range []string{"pipelinerun/" + name, "taskrun/" + name + "-test"} {
			s.wantField(run, `.status.annotations.millrace\.dev/warnings`, "")
		}
	}
}

// triggerTemplateRun returns the first resource of the TriggerTemplate in a file, as JSON.
func triggerTemplateRun(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for document := range strings.SplitSeq(string(text), "\n---\n") {
		var object struct {
			Spec struct{ ResourceTemplates []json.RawMessage }
		}
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			t.Fatal(err)
		}
		if len(object.Spec.ResourceTemplates) > 0 {
			return string(object.Spec.ResourceTemplates[0])
		}
	}
	t.Fatalf("%s has no TriggerTemplate", file)
	return ""
}

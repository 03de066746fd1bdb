//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

const install = "tekton-pipelines"

// configure sets KEY=VALUE pairs in a settings ConfigMap, and empties it after the test.
func (s space) configure(configMap string, pairs ...string) {
	s.t.Helper()
	s.t.Cleanup(func() { s.resetSettings(configMap) })
	fields := make([]string, len(pairs))
	for i, pair := range pairs {
		key, value, _ := strings.Cut(pair, "=")
		fields[i] = fmt.Sprintf("%q:%q", key, value)
	}
	s.kubectl("-n", install, "patch", "configmap", configMap, "-p", `{"data":{`+strings.Join(fields, ",")+`}}`)
}

func (s space) resetSettings(configMap string) {
	s.t.Helper()
	s.kubectl("-n", install, "patch", "configmap", configMap, "-p", `{"data":null}`)
}

// setDefaultTimeout applies a config-defaults ConfigMap that sets only default-timeout-minutes.
func (s space) setDefaultTimeout(minutes string) {
	s.t.Helper()
	yaml := fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: config-defaults}\ndata: {default-timeout-minutes: %q}\n", minutes)
	if out, err := kubectl(yaml, "-n", install, "apply", "-f", "-"); err != nil {
		s.t.Fatal(out, err)
	}
}

// deadline returns the activeDeadlineSeconds of a TaskRun's pod, which is 1.5 times the run's timeout.
func (s space) deadline(name string) string {
	s.t.Helper()
	pod := s.until(name, "given a pod", func(r run) bool { return r.Status.PodName != "" }).Status.PodName
	var deadline string
	eventually(s.t, "pod "+pod, func() bool {
		deadline = s.must("get", "pods", "--field-selector=metadata.name="+pod, "-o", "jsonpath={.items[*].spec.activeDeadlineSeconds}")
		return deadline != ""
	})
	return deadline
}

const anHour, sevenMinutes = "5400", "630"

// A new default timeout applies to new runs but not to running ones. If the value is invalid, the last valid one
// stays in effect and the controller records an Event on the ConfigMap.
func TestChangedDefaultTimeoutAppliesOnlyToNewRuns(t *testing.T) {
	s := newSpace(t)
	t.Cleanup(func() { s.resetSettings("config-defaults") })
	created := 0
	create := func() string {
		created++
		name := fmt.Sprint("run-", created)
		s.create(fmt.Sprintf("apiVersion: tekton.dev/v1\nkind: TaskRun\nmetadata: {name: %s}\n"+
			"spec:\n  taskSpec:\n    steps: [{name: s, image: busybox, script: sleep 600}]\n", name))
		return name
	}
	before := create()
	s.until(before, "running", firstStepRuns)

	s.setDefaultTimeout("7")
	eventually(t, "a run that is given seven minutes", func() bool { return s.deadline(create()) == sevenMinutes })
	if got := s.get(before); s.deadline(before) != anHour || !firstStepRuns(got) || got.reason() != "Running" {
		t.Errorf("the run that started before the change has a deadline of %s s and the status %s", s.deadline(before), got)
	}

	s.setDefaultTimeout("7 minutes")
	eventually(t, "an event of the ConfigMap", func() bool {
		out := s.kubectl("-n", install, "get", "events", "--field-selector=reason=InvalidSetting,involvedObject.name=config-defaults",
			"-o", "jsonpath={.items[*].message}")
		return strings.Contains(out, "default-timeout-minutes") && strings.Contains(out, "7 minutes")
	})
	if got := s.deadline(create()); got != sevenMinutes {
		t.Errorf("after an invalid value, a new run has a deadline of %s s, want the last valid one", got)
	}

	s.resetSettings("config-defaults")
	eventually(t, "a run that is given an hour", func() bool { return s.deadline(create()) == anHour })
}

// allowPlainHTTP lists the node's address in workspace-plain-http until the test ends, and waits until the controller uses the setting.
// Only one parallel test may call it.
func (s space) allowPlainHTTP() {
	s.t.Helper()
	s.configure("config-defaults", "workspace-plain-http="+nodeIP)
	server, attempt := serveOnNode(s.t, http.NotFoundHandler()), 0
	eventually(s.t, "the setting to apply", func() bool {
		attempt++
		name := fmt.Sprint("probe-", attempt)
		s.create(runYAML("TaskRun", name, "taskRef: "+resolverRef("http", "url=http://user:password@"+server+"/"+name)))
		s.completes("taskrun/"+name, "")
		return strings.Contains(s.field("taskrun/"+name, "{.status.conditions[0].message}"), "HTTP 404")
	})
}

package transfer

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/engine/taskrun/pod"
	"millrace/test/util/fixture"
)

func TestTransferGetsTheRegistrySettings(t *testing.T) {
	run := &crds.TaskRun{}
	run.Namespace = "team"
	for want, config := range map[string]pod.Config{
		"-repository r.example/ci/team":                                         {WorkspacePlainHTTP: "none"},
		"-repository r.example/ci/team -plain_http a.test -ca_certificates PEM": {WorkspacePlainHTTP: "a.test", RegistryCertificates: "PEM"},
	} {
		d := &pod.Draft{Run: run, Config: config}
		if got := strings.Join(Container(d, "r.example/ci/$(context.namespace)").Args, " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTransferRunsAsRootOnlyWhereThePodShowsThatItMay(t *testing.T) {
	const user, root = "{runAsUser: 1000, runAsNonRoot: true}", "{runAsUser: 0}"
	const asRoot, asUser = "user 0, drops [ALL], adds [CHOWN DAC_OVERRIDE FOWNER FSETID]", "non-root user 1000, drops [ALL], adds []"
	for name, test := range map[string]struct {
		steps, pod string
		config     pod.Config
		want       string
	}{
		"no context":                   {steps: "null", want: asRoot},
		"users without runAsNonRoot":   {steps: "{runAsUser: 1000}, {runAsUser: 2000}", want: asRoot},
		"a non-root step":              {steps: user, want: asUser},
		"the first of two users":       {steps: user + ", {runAsUser: 2000}", want: asUser},
		"beside the image's user":      {steps: "null, " + user, want: asUser},
		"a non-root pod":               {steps: "null", pod: user, want: "non-root user unset, drops [ALL], adds []"},
		"beside a root step":           {steps: user + ", " + root, want: "user 0"},
		"a root step in that pod":      {steps: "{runAsUser: 0, runAsNonRoot: false}", pod: user, want: "user 0"},
		"root without capabilities":    {steps: user + ", {runAsUser: 0, capabilities: {drop: [ALL]}}", want: asUser},
		"root with the cluster's flag": {steps: root, config: pod.Config{SetSecurityContext: true}, want: "non-root user 65532, drops [ALL], adds []"},
	} {
		d := &pod.Draft{Config: test.config}
		var contexts []*corev1.SecurityContext
		fixture.Check(yaml.UnmarshalStrict([]byte("["+test.steps+"]"), &contexts))
		fixture.Check(yaml.UnmarshalStrict([]byte(test.pod), &d.Template.SecurityContext))
		for _, context := range contexts {
			d.Steps = append(d.Steps, corev1.Container{SecurityContext: context})
		}
		context, got := securityContext(d), "user unset"
		if context.RunAsUser != nil {
			got = fmt.Sprint("user ", *context.RunAsUser)
		}
		if *context.RunAsNonRoot {
			got = "non-root " + got
		}
		if c := context.Capabilities; c != nil {
			got += fmt.Sprintf(", drops %v, adds %v", c.Drop, c.Add)
		}
		if got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

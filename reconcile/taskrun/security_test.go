package taskrun

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

const inlineTask = "taskSpec: {steps: [{name: a, image: x, script: x}]}"

func configuredCluster(t *testing.T, config Config, spec string) *cluster {
	t.Helper()
	c := newCluster(t, "metadata: {name: run}\nspec: {"+spec+"}")
	config.EntrypointImage = "entry"
	c.rec = New(config, Parts{Caches: c.server.caches(), Client: c.server, Gate: c.gate})
	return c
}

func TestRunThatViolatesASecuritySettingFailsWithoutAPod(t *testing.T) {
	for _, test := range []struct {
		config         Config
		entry, setting string
	}{
		{Config{RequireSPIRE: true}, "known_hosts", "enforce-nonfalsifiability"},
		{Config{DisableInlineSpec: []string{"taskrun"}}, "known_hosts", "disable-inline-spec"},
		{Config{RequireKnownHosts: true}, "other", "require-git-ssh-secret-known-hosts"},
		{Config{RequireKnownHosts: true}, "known_hosts", ""},
		{Config{}, "other", ""},
	} {
		c := configuredCluster(t, test.config, inlineTask)
		c.server.accounts = map[string]*corev1.ServiceAccount{"default": {Secrets: []corev1.ObjectReference{{Name: "ssh"}}}}
		c.server.secrets = map[string]*corev1.Secret{"ssh": {Type: corev1.SecretTypeSSHAuth, Data: map[string][]byte{test.entry: {'x'}}}}
		c.settle(nil)
		if (c.pod() != nil) != (test.setting == "") {
			t.Errorf("%+v: pod created: %v", test, c.pod() != nil)
		}
		if test.setting != "" {
			c.wantCondition(crds.TaskRunReasonFailedValidation, test.setting)
		}
	}
}

func TestSetSecurityContextKeepsTheInitContainerNonRoot(t *testing.T) {
	c := configuredCluster(t, Config{SetSecurityContext: true, Mode: ModeInitContainer}, inlineTask+", podTemplate: {securityContext: {runAsUser: 0}}")
	c.settle(nil)
	if got := c.pod().Spec.InitContainers[0].SecurityContext; !*got.RunAsNonRoot || *got.RunAsUser == 0 || !*got.ReadOnlyRootFilesystem {
		t.Errorf("security context: %v", got)
	}
}

func TestHermeticModeIsInheritedFromTheTask(t *testing.T) {
	c := configuredCluster(t, Config{}, "taskRef: {name: t}")
	c.server.tasks = map[string]*crds.Task{"t": {
		ObjectMeta: metav1.ObjectMeta{Name: "t", Annotations: map[string]string{"experimental.tekton.dev/execution-mode": "hermetic"}},
		Spec:       *parseRun(t, inlineTask).Spec.TaskSpec,
	}}
	c.settle(nil)
	if args := c.pod().Spec.Containers[0].Args; !slices.Contains(args, "-hermetic") {
		t.Errorf("arguments: %q", args)
	}
}

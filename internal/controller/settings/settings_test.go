package settings_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"millrace/internal/controller/settings"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
)

// traceRecorder records the calls to a settings.Trace as lines of text.
type traceRecorder struct{ lines []string }

func (d *traceRecorder) trace() settings.Trace {
	return settings.Trace{
		Changed: func(c settings.Change) { d.addf("%s is now %q, and was %q", c.Key.Name, c.To, c.From) },
		Complains: func(c settings.Complaint) {
			d.addf("%s: %s: %q %s", c.ConfigMap, c.Key, c.Value, c.Fault)
		},
		Resolved: func(c settings.Complaint) { d.addf("%s: %s is right", c.ConfigMap, c.Key) },
	}
}

func (d *traceRecorder) addf(format string, args ...any) {
	d.lines = append(d.lines, fmt.Sprintf(format, args...))
}

// wantLines checks the lines recorded since the previous call, and clears them.
func (d *traceRecorder) wantLines(t *testing.T, want ...string) {
	t.Helper()
	if !slices.Equal(d.lines, want) {
		t.Errorf("got\n  %s\nwant\n  %s", strings.Join(d.lines, "\n  "), strings.Join(want, "\n  "))
	}
	d.lines = nil
}

func isReady(s *settings.Settings) bool {
	select {
	case <-s.Good():
		return true
	default:
		return false
	}
}

// load returns the reconciler configurations and problems for the given feature-flags and config-defaults data.
func load(flags, defaults map[string]string) (taskrun.Config, pipelinerun.Config, []settings.Complaint) {
	s := settings.New(settings.Trace{})
	s.Take(settings.FeatureFlags, "1", flags)
	s.Take(settings.ConfigDefaults, "2", defaults)
	var runs taskrun.Config
	var pipelines pipelinerun.Config
	s.Now().TaskRuns(&runs)
	s.Now().PipelineRuns(&pipelines)
	return runs, pipelines, s.Complaints()
}

func TestDefaultsMatchTekton(t *testing.T) {
	c, p, complaints := load(nil, nil)
	if c.DefaultTimeout != time.Hour || c.MaxResultSize != 4096 || c.ResultsFrom != taskrun.ResultsFromMessages || c.ManagedByLabel != "tekton-pipelines" ||
		c.CompressMessages || c.KeepPodOnCancel || c.DisableCredentials || c.ParamEnum || c.CEL || c.Provenance == nil || c.PodTemplate != nil {
		t.Errorf("without ConfigMaps, TaskRuns get %+v, want Tekton's defaults", c)
	}
	if p.MaxMatrix != 256 || p.DefaultTimeout != time.Hour || p.ParamEnum || p.CEL || p.Provenance == nil {
		t.Errorf("without ConfigMaps, PipelineRuns get %+v, want Tekton's defaults", p)
	}
	if len(complaints) > 0 {
		t.Error(complaints)
	}
}

// These are the flags in the provenance of a run on Tekton v1.20.0 with its default settings.
func TestDefaultProvenanceMatchesTekton(t *testing.T) {
	c, _, _ := load(nil, nil)
	want := map[string]any{
		"awaitSidecarReadiness": true, "coschedule": "workspaces", "enableAPIFields": "beta", "enableProvenanceInStatus": true,
		"enforceNonfalsifiability": "none", "maxResultSize": 4096, "resultExtractionMethod": "termination-message",
		"runningInEnvWithInjectedSidecars": true, "sendCloudEventsForRuns": true, "setSecurityContext": true, "verificationNoMatchPolicy": "ignore",
	}
	if got := c.Provenance.FeatureFlags; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestOnlyAnExplicitSecurityContextFlagForbidsRoot(t *testing.T) {
	for value, want := range map[string]bool{"": false, "false": false, "true": true, "ture": false} {
		c, p, _ := load(map[string]string{"set-security-context": value}, nil)
		if c.SetSecurityContext != want || p.Coschedule.NonRoot != want {
			t.Errorf("%q forbids root in task pods: %v, and in affinity assistants: %v; want %v", value, c.SetSecurityContext, p.Coschedule.NonRoot, want)
		}
	}
}

func TestConfigMapValuesReachTheReconcilers(t *testing.T) {
	c, p, complaints := load(map[string]string{
		"results-from": "sidecar-logs", "max-result-size": "8192", "keep-pod-on-cancel": "true", "disable-creds-init": "true",
		"enable-termination-message-compression": "true", "enable-provenance-in-status": "false",
		"enable-param-enum": "true", "enable-cel-in-whenexpression": "true",
	}, map[string]string{
		"default-timeout-minutes": "5", "default-service-account": "builder", "default-managed-by-label-value": "us",
		"default-max-matrix-combinations-count": "12",
		"default-imagepullbackoff-timeout":      "2m", "default-create-container-error-timeout": "3m", "default-forbidden-env": "A, B\nC",
	})
	if c.ResultsFrom != taskrun.ResultsFromLogs || c.MaxResultSize != 8192 || !c.KeepPodOnCancel || !c.DisableCredentials ||
		!c.CompressMessages || !c.ParamEnum || !c.CEL || c.Provenance != nil || !c.OmitRefSource ||
		c.DefaultTimeout != 5*time.Minute || c.DefaultServiceAccount != "builder" || c.ManagedByLabel != "us" ||
		c.ImagePullBackOffTimeout != 2*time.Minute || c.CreateContainerErrorTimeout != 3*time.Minute || len(c.ForbiddenEnv) != 3 {
		t.Errorf("TaskRuns get %+v, want the values of the ConfigMaps", c)
	}
	if !p.ParamEnum || !p.CEL || p.DefaultTimeout != 5*time.Minute || p.MaxMatrix != 12 || p.Provenance != nil || !p.OmitRefSource {
		t.Errorf("PipelineRuns get %+v, want the values of the ConfigMaps", p)
	}
	if len(complaints) > 0 {
		t.Error(complaints)
	}
}

func TestPodSettingsReachTheReconcilers(t *testing.T) {
	for _, on := range []bool{false, true} {
		c, p, _ := load(map[string]string{"surface-pod-events": fmt.Sprint(on), "set-security-context": fmt.Sprint(on)}, nil)
		_, recorded := c.Provenance.FeatureFlags["enableSurfacePodEvents"]
		if got := []bool{c.SurfacePodEvents, recorded, c.SetSecurityContext, p.Coschedule.NonRoot}; slices.Contains(got, !on) {
			t.Errorf("got %v, want only %v", got, on)
		}
	}
}

func TestYAMLSettingsAreParsed(t *testing.T) {
	c, _, complaints := load(nil, map[string]string{
		"default-pod-template":                    "nodeSelector: {disk: ssd}\nhostNetwork: true\n",
		"default-container-resource-requirements": "prepare: {requests: {cpu: 10m}}\ndefault: {limits: {memory: 1Gi}}\n",
		"default-task-run-workspace-binding":      "emptyDir: {}\n",
	})
	if len(complaints) > 0 {
		t.Fatal(complaints)
	}
	cpu, memory := c.ContainerResources["prepare"].Requests["cpu"], c.ContainerResources["default"].Limits["memory"]
	if c.PodTemplate.NodeSelector["disk"] != "ssd" || !c.PodTemplate.HostNetwork || c.WorkspaceBinding.EmptyDir == nil ||
		cpu.MilliValue() != 10 || memory.Value() != 1<<30 {
		t.Errorf("TaskRuns get %+v, want the values of the ConfigMap, with 10m of CPU and 1Gi of memory", c)
	}
	for _, key := range []string{"default-pod-template", "default-container-resource-requirements", "default-task-run-workspace-binding"} {
		_, _, complaints := load(nil, map[string]string{key: "a: {nodeSelektor: 1}"})
		if len(complaints) != 1 || complaints[0].Key != key || complaints[0].Fault != settings.Invalid {
			t.Errorf("got the complaints %[2]v, want one that %[1]s is invalid", key, complaints)
		}
	}
}

func TestZeroDefaultTimeoutDisablesTheTimeout(t *testing.T) {
	c, p, _ := load(nil, map[string]string{"default-timeout-minutes": "0"})
	if c.DefaultTimeout >= 0 || p.DefaultTimeout >= 0 { // A negative value means no timeout.
		t.Errorf("default timeout %v, %v", c.DefaultTimeout, p.DefaultTimeout)
	}
}

func TestInvalidValuesAreReported(t *testing.T) {
	for _, c := range []struct{ configMap, key, value, wants string }{
		{settings.FeatureFlags, "results-from", "magic", "termination-message, sidecar-logs"},
		{settings.FeatureFlags, "max-result-size", "0", "from 1 to 1572863"},
		{settings.FeatureFlags, "keep-pod-on-cancel", "maybe", "true or false"},
		{settings.FeatureFlags, "enable-informer-cache-transforms", "x", "true or false"},
		{settings.ConfigDefaults, "default-timeout-minutes", "-1", "minutes"},
		{settings.ConfigDefaults, "default-timeout-minutes", "1h", "minutes"},
		{settings.ConfigDefaults, "default-imagepullbackoff-timeout", "5", "duration"},
		{settings.ConfigDefaults, "default-max-matrix-combinations-count", "0", "from 1"},
	} {
		s := settings.New(settings.Trace{})
		s.Take(c.configMap, "1", map[string]string{c.key: c.value})
		all := s.Complaints()
		if len(all) != 1 || all[0].ConfigMap != c.configMap || all[0].Key != c.key || all[0].Value != c.value ||
			all[0].Fault != settings.Invalid || !strings.Contains(all[0].Wants, c.wants) {
			t.Errorf("setting %s to %q gave the complaints %+v, want one invalid value with %q", c.key, c.value, all, c.wants)
		}
	}
}

func TestInvalidValueKeepsLastValidValue(t *testing.T) {
	var d traceRecorder
	s := settings.New(d.trace())
	s.Take(settings.FeatureFlags, "1", nil)
	s.Take(settings.ConfigDefaults, "2", map[string]string{"default-timeout-minutes": "5", "default-service-account": "builder"})
	d.wantLines(t)

	// One update contains both an invalid timeout and a valid new service account.
	s.Take(settings.ConfigDefaults, "2", map[string]string{"default-timeout-minutes": "5m", "default-service-account": "robot"})
	d.wantLines(t, `default-service-account is now "robot", and was "builder"`, `config-defaults: default-timeout-minutes: "5m" is not valid`)
	if v := s.Now(); v.DefaultTimeout != 5*time.Minute || v.DefaultServiceAccount != "robot" {
		t.Errorf("got the values %+v, want a timeout of 5m and the ServiceAccount robot", v)
	}
	if c := s.Complaints(); len(c) != 1 || c[0].InForce != "5" || c[0].UID != "2" {
		t.Errorf("got the complaints %+v, want one for UID 2 with 5 in force", c)
	}

	// The last valid timeout stays in effect while other settings change, until the timeout is corrected.
	s.Take(settings.FeatureFlags, "1", map[string]string{"keep-pod-on-cancel": "true"})
	d.wantLines(t, `keep-pod-on-cancel is now "true", and was "false"`)
	if v := s.Now(); v.DefaultTimeout != 5*time.Minute {
		t.Errorf("got the default timeout %v, want 5m", v.DefaultTimeout)
	}
	s.Take(settings.ConfigDefaults, "2", map[string]string{"default-timeout-minutes": "7", "default-service-account": "robot"})
	d.wantLines(t, `default-timeout-minutes is now "7", and was "5"`, `config-defaults: default-timeout-minutes is right`)
}

func TestDeletedConfigMapRestoresDefaults(t *testing.T) {
	var d traceRecorder
	s := settings.New(d.trace())
	s.Take(settings.FeatureFlags, "1", map[string]string{"keep-pod-on-cancel": "true"})
	s.Take(settings.ConfigDefaults, "2", map[string]string{"default-timeout-minutes": "5"})
	s.Gone(settings.ConfigDefaults, "2")
	d.wantLines(t, `default-timeout-minutes is now "60", and was "5"`)
	if v := s.Now(); v.DefaultTimeout != time.Hour || !v.KeepPodOnCancel {
		t.Errorf("got the values %+v, want a timeout of 1h and KeepPodOnCancel", v)
	}
}

// The delete event of a ConfigMap can arrive after the ConfigMap has been recreated with a new UID.
func TestDeleteEventForOldConfigMapDoesNotResetSettingsOfItsReplacement(t *testing.T) {
	s := settings.New(settings.Trace{})
	s.Take(settings.ConfigDefaults, "1", map[string]string{"default-timeout-minutes": "5"})
	s.Take(settings.ConfigDefaults, "2", map[string]string{"default-timeout-minutes": "7"})
	s.Gone(settings.ConfigDefaults, "1")
	if v := s.Now(); v.DefaultTimeout != 7*time.Minute {
		t.Errorf("got the default timeout %v, want 7m", v.DefaultTimeout)
	}
}

// At startup an invalid setting has no earlier valid value to fall back on, so the controller reports it and waits.
func TestInvalidSettingWithNoEarlierValidValueBlocksStartup(t *testing.T) {
	var d traceRecorder
	s := settings.New(d.trace())
	s.Take(settings.FeatureFlags, "1", map[string]string{"disable-creds-init": "ture"})
	s.Gone(settings.ConfigDefaults, "")
	d.wantLines(t, `feature-flags: disable-creds-init: "ture" is not valid`)
	if isReady(s) {
		t.Error("startup is not blocked by an invalid disable-creds-init")
	}
	s.Take(settings.FeatureFlags, "1", map[string]string{"disable-creds-init": "true"})
	d.wantLines(t, `disable-creds-init is now "true", and was "false"`, `feature-flags: disable-creds-init is right`)
	if !isReady(s) || !s.Now().DisableCredentials {
		t.Errorf("good: %v, %+v", isReady(s), s.Now())
	}
	// Startup is also blocked if the invalid ConfigMap is the last one to be loaded.
	other := settings.New(settings.Trace{})
	other.Gone(settings.ConfigDefaults, "")
	other.Take(settings.FeatureFlags, "1", map[string]string{"disable-creds-init": "ture"})
	if isReady(other) {
		t.Error("startup is not blocked when the invalid ConfigMap is loaded last")
	}
	// After startup, an invalid value falls back to the last valid one.
	s.Take(settings.FeatureFlags, "1", map[string]string{"disable-creds-init": "flase"})
	if !isReady(s) || !s.Now().DisableCredentials {
		t.Errorf("good: %v, %+v", isReady(s), s.Now())
	}
}

func TestStartupWaitsForAllConfigMaps(t *testing.T) {
	s := settings.New(settings.Trace{})
	if s.Take(settings.FeatureFlags, "1", nil); isReady(s) {
		t.Error("ready before config-defaults was loaded")
	}
	if s.Gone(settings.ConfigDefaults, ""); !isReady(s) {
		t.Error("not ready after both ConfigMaps were loaded")
	}
}

func TestEachProblemIsReportedOnce(t *testing.T) {
	var d traceRecorder
	s := settings.New(d.trace())
	wrong := map[string]string{"enable-concise-resolver-syntax": "true", "enable-magic": "true", "max-result-size": "many"}
	for range 3 {
		s.Take(settings.FeatureFlags, "1", wrong)
	}
	d.wantLines(t, `feature-flags: enable-concise-resolver-syntax: "true" is not served`,
		`feature-flags: enable-magic: "true" is not known`, `feature-flags: max-result-size: "many" is not valid`)
	s.Take(settings.FeatureFlags, "1", map[string]string{"enable-concise-resolver-syntax": "false", "enable-magic": "true", "max-result-size": "few"})
	d.wantLines(t, `feature-flags: enable-concise-resolver-syntax is right`, `feature-flags: max-result-size is right`,
		`feature-flags: max-result-size: "few" is not valid`)
	s.Take(settings.FeatureFlags, "1", wrong)
	d.wantLines(t, `feature-flags: max-result-size is right`, `feature-flags: enable-concise-resolver-syntax: "true" is not served`,
		`feature-flags: max-result-size: "many" is not valid`)
}

// An unsupported setting is reported only if its value differs from what Millrace does anyway.
func TestUnsupportedSettingsAreReported(t *testing.T) {
	_, _, complaints := load(map[string]string{
		"_example": "words", "keep-pod-on-cancel": "true", "coschedule": "workspaces", "enable-api-fields": "stable",
		"enable-concise-resolver-syntax": "true", "disable-inline-spec": "", "enable-kubernetes-sidecar": "true", "enable-magic": "true",
	}, map[string]string{"default-cloud-events-sink": "http://here", "default-max-matrix-combinations-count": "256", "default-timeout-minuets": "5"})
	keys := make([]string, len(complaints))
	for i, c := range complaints {
		keys[i] = c.Key
	}
	if want := []string{"enable-concise-resolver-syntax", "enable-magic", "default-timeout-minuets"}; !slices.Equal(keys, want) {
		t.Errorf("complains of %v, want %v", keys, want)
	}
}

// These are the keys of the ConfigMaps that Tekton 1.18 installs, with their values.
func TestTektonDefaultConfigMapsCauseNoWarnings(t *testing.T) {
	_, _, complaints := load(map[string]string{
		"enable-api-fields": "beta", "coschedule": "workspaces", "results-from": "termination-message",
		"max-result-size": "4096", "keep-pod-on-cancel": "false",
		"await-sidecar-readiness": "true", "running-in-environment-with-injected-sidecars": "true", "disable-creds-init": "false", "disable-inline-spec": "",
		"set-security-context": "true", "set-security-context-read-only-root-filesystem": "false",
		"enable-kubernetes-sidecar": "false", "enable-step-actions": "true",
		"enable-cel-in-whenexpression": "false", "enable-param-enum": "false", "enable-artifacts": "false", "enable-provenance-in-status": "true",
		"enable-termination-message-compression": "false", "enable-wait-exponential-backoff": "false", "enable-concise-resolver-syntax": "false",
		"enforce-nonfalsifiability": "none", "require-git-ssh-secret-known-hosts": "false", "send-cloudevents-for-runs": "true",
		"trusted-resources-verification-no-match-policy": "ignore", "enable-informer-cache-transforms": "true",
		"surface-pod-events": "false", "keep-status-spec-descriptions": "false", "enable-tekton-oci-bundles": "false",
	}, map[string]string{"_example": "default-timeout-minutes: 60"})
	if len(complaints) > 0 {
		t.Errorf("got the complaints %+v, want none", complaints)
	}
}

// A reader that runs concurrently with updates must never see a mix of old and new settings.
func TestConcurrentReaderNeverSeesAMixOfOldAndNewSettings(t *testing.T) {
	s := settings.New(settings.Trace{})
	s.Take(settings.FeatureFlags, "1", map[string]string{"keep-pod-on-cancel": "false", "max-result-size": "1000"})
	var writing sync.WaitGroup
	over := make(chan struct{})
	writing.Go(func() {
		defer close(over)
		for i := range 2000 {
			odd := i%2 == 1
			s.Take(settings.FeatureFlags, "1",
				map[string]string{"keep-pod-on-cancel": fmt.Sprint(odd), "max-result-size": map[bool]string{false: "1000", true: "2000"}[odd]})
		}
	})
	for done := false; !done; {
		select {
		case <-over:
			done = true
		default:
		}
		if v := s.Now(); v.KeepPodOnCancel != (v.MaxResultSize == 2000) {
			t.Fatalf("%v with %d", v.KeepPodOnCancel, v.MaxResultSize)
		}
	}
	writing.Wait()
}

func TestEveryKeyHasHelpAndValidDefault(t *testing.T) {
	seen := map[string]bool{}
	for _, k := range settings.Keys() {
		if k.Effect == "" || k.Help == "" || k.Type() == "" || seen[k.Name] || !slices.Contains(settings.Names(), k.ConfigMap) {
			t.Errorf("the setting %+v is listed twice, or lacks an effect, a help text, a type or a known ConfigMap", k)
		}
		seen[k.Name] = true
		s := settings.New(settings.Trace{})
		s.Take(k.ConfigMap, "1", map[string]string{k.Name: k.Text()})
		if c := s.Complaints(); len(c) > 0 {
			t.Errorf("%s does not take its own default: %+v", k.Name, c)
		}
	}
}

func TestFlagToKeepDescriptionsInStatusAppliesToTaskRunsAndPipelineRuns(t *testing.T) {
	for _, value := range []string{"", "true", "false"} {
		flags := map[string]string{}
		if value != "" {
			flags["keep-status-spec-descriptions"] = value
		}
		c, p, _ := load(flags, nil)
		recorded, omit := c.Provenance.FeatureFlags["keepStatusSpecDescriptions"] == true, value != "true"
		if c.OmitDescriptions != omit || p.OmitDescriptions != omit || recorded != (value == "true") {
			t.Errorf("%v: TaskRuns %v, PipelineRuns %v, provenance %v", flags, c.OmitDescriptions, p.OmitDescriptions, recorded)
		}
	}
}

func TestRegistrySettingsRejectTyposAndNameTheFix(t *testing.T) {
	const repository, plainHTTP, variable = "default-workspace-repository", "workspace-plain-http", "the only variable is $(context.namespace)"
	for _, c := range []struct{ key, value, want string }{
		{repository, "r.example/ci/$(context.namespace)", ""},
		{repository, "registry.$(context.namespace).svc:5000/ci", ""},
		{repository, "r.example/ci/$(namespace)", variable},
		{repository, "$(namespace).r.example/ci", variable},
		{repository, "$(context.namespace)/ci", "want REGISTRY/PATH"},
		{plainHTTP, "registry.ci.svc:5000", ""},
		{plainHTTP, "false", "want none by itself"},
	} {
		runs, _, complaints := load(nil, map[string]string{c.key: c.value})
		if (len(complaints) == 0) != (c.want == "") || !strings.Contains(fmt.Sprint(complaints), c.want) ||
			c.key == plainHTTP && c.want == "" && runs.WorkspacePlainHTTP != c.value {
			t.Errorf("%s: got %v and the policy %q, want %q", c.value, complaints, runs.WorkspacePlainHTTP, c.want)
		}
	}
}

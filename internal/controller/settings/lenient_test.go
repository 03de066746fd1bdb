package settings_test

import (
	"slices"
	"testing"

	"millrace/internal/controller/settings"
)

func TestValuesThatTektonAcceptsDoNotBlockStartup(t *testing.T) {
	s := settings.New(settings.Trace{})
	s.Take(settings.FeatureFlags, "1", map[string]string{
		"enable-api-fields": "Stable", "results-from": "Sidecar-Logs", "max-result-size": "0", "keep-pod-on-cancel": "T",
		"enforce-nonfalsifiability": "SPIRE", "coschedule": "isolate-pipelinerun", "disable-inline-spec": "other",
		"trusted-resources-verification-no-match-policy": "Fail", "enable-tekton-oci-bundles": "true",
		"enable-informer-cache-transforms": "yes",
	})
	s.Take(settings.ConfigDefaults, "2", map[string]string{
		"default-max-matrix-combinations-count": "0", "default-imagepullbackoff-timeout": "-1s",
		"default-maximum-resolution-timeout": "0", "default-task-run-workspace-binding": "{emptyDir: {}, unknown: 1}",
		"default-pod-template": "  schedulerName: mine\n  unknown: 1\n",
	})
	if !isReady(s) {
		t.Fatalf("startup is blocked: %+v", s.Complaints())
	}
	if v := s.Now(); v.APIFields != settings.Stable || v.MaxMatrix != 256 || v.PodTemplate.SchedulerName != "mine" {
		t.Errorf("got the values %+v, want stable API fields, a matrix limit of 256 and the scheduler mine", v)
	}
	for _, key := range []string{"max-result-size", "default-pod-template"} {
		if !slices.ContainsFunc(s.Complaints(), func(c settings.Complaint) bool { return c.Key == key && !c.NeverGood }) {
			t.Errorf("no warning for %s", key)
		}
	}
}

func TestValuesThatTektonRejectsBlockStartup(t *testing.T) {
	for key, value := range map[string]string{"default-timeout-minutes": "-1", "default-task-run-workspace-binding": "["} {
		if _, _, complaints := load(nil, map[string]string{key: value}); len(complaints) != 1 || !complaints[0].NeverGood {
			t.Errorf("%s: %q: got the complaints %+v, want one that blocks startup", key, value, complaints)
		}
	}
}

func TestSecuritySettingsReachTheReconcilers(t *testing.T) {
	c, p, complaints := load(map[string]string{
		"enforce-nonfalsifiability": "spire", "require-git-ssh-secret-known-hosts": "true", "set-security-context": "true",
		"disable-inline-spec": "pipeline, TaskRun",
	}, nil)
	kinds := []string{"pipeline", "taskrun"}
	if len(complaints) > 0 || !c.RequireSPIRE || !c.RequireKnownHosts || !c.SetSecurityContext ||
		!slices.Equal(c.DisableInlineSpec, kinds) || !slices.Equal(p.DisableInlineSpec, kinds) {
		t.Errorf("%+v\n%+v\n%v", c, p, complaints)
	}
}

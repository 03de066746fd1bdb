package placement

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

func TestNonRootSettingOverridesRootUserInAffinityAssistantTemplate(t *testing.T) {
	root := &Template{SecurityContext: &corev1.PodSecurityContext{RunAsUser: new(int64(0))}}
	if got := (Config{Template: root}).podSpec(crds.PipelineTaskRunTemplate{}).Containers[0].SecurityContext; *got.RunAsNonRoot || got.RunAsUser != nil {
		t.Errorf("the default security context is %v, want root allowed and no user set", got)
	}
	if got := (Config{Template: root, NonRoot: true}).podSpec(crds.PipelineTaskRunTemplate{}).Containers[0].SecurityContext; !*got.RunAsNonRoot ||
		*got.RunAsUser != 65532 {
		t.Errorf("with NonRoot, the security context is %v, want the non-root user 65532", got)
	}
}

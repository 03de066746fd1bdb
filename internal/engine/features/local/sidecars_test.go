package local

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/test/util/fixture"
	"millrace/test/util/require"
)

func TestSidecarsGetTheRunsGitSettings(t *testing.T) {
	const (
		repository = `workspaces: [{name: millrace-repository, emptyDir: {}}],`
		upload     = `podTemplate: {env: [{name: GIT_CONFIG_PARAMETERS, value: "'for.steps=1' 'millrace.run=true' 'push.negotiate=no'"}]},`
	)
	for name, tc := range map[string]struct {
		run, sidecar    string
		wantEnv, mounts []string
	}{
		"another run": {run: `podTemplate: {env: [{name: GIT_CONFIG_PARAMETERS, value: "'for.steps=1'"}]},`},
		"an upload":   {run: upload, wantEnv: []string{"GIT_CONFIG_PARAMETERS='millrace.run=true' 'push.negotiate=no'"}},
		"a native sidecar with its own settings": {
			run: upload, sidecar: `restartPolicy: Always, env: [{name: GIT_CONFIG_PARAMETERS, value: "'a.b=c'"}]`,
			wantEnv: []string{
				"MILLRACE_GIT_CONFIG_PARAMETERS='a.b=c'",
				"GIT_CONFIG_PARAMETERS=$(MILLRACE_GIT_CONFIG_PARAMETERS) 'millrace.run=true' 'push.negotiate=no'",
			},
		},
		"a repository": {
			run: repository, mounts: []string{crds.PathRepository, crds.PathBin},
			wantEnv: []string{
				"GIT_CONFIG_PARAMETERS='include.path=/millrace/repository/gitconfig' 'core.gitProxy=/tekton/bin/local for millrace.invalid'",
				"MILLRACE_FETCHED=/dev/null", "MILLRACE_REPOSITORY=/millrace/repository",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			run := fixture.TaskRun(t, `{`+tc.run+` taskSpec: {steps: [{image: i, command: [c]}], `+
				`sidecars: [{name: s, image: i, command: [c], `+tc.sidecar+`}]}}`)
			spec, failed := taskspec.Resolve(run, nil, nil, taskspec.Config{})
			if failed != nil {
				t.Fatal(failed)
			}
			out, err := pod.Build(pod.Input{Run: run, Spec: spec, Config: pod.Config{EntrypointImage: "entry", Features: []pod.Feature{{Add: addToPod}}}})
			require.NoError(t, err)
			all := slices.Concat(out.Pod.Spec.InitContainers, out.Pod.Spec.Containers)
			sidecar := all[slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == "sidecar-s" })]
			var env, mounts []string
			env = append(env, collect.Map(sidecar.Env, func(v corev1.EnvVar) string { return v.Name + "=" + v.Value })...)
			mounts = append(mounts, collect.Map(sidecar.VolumeMounts, func(m corev1.VolumeMount) string { return m.MountPath })...)
			require.Equal(t, env, tc.wantEnv)
			require.Equal(t, mounts, tc.mounts)
		})
	}
}

package local

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/redirect"
)

// configureGit returns a function that gives a sidecar the settings for git that "millrace run" gives the steps, or nil if there are none.
// A sidecar can read the user's files too, but it gets neither the pod template's variables nor those that the entrypoint sets.
func configureGit(d *pod.Draft, hasRepository bool) func(*corev1.Container) {
	var settings string
	for _, v := range d.TemplateEnv() {
		if i := strings.Index(v.Value, crds.LocalGitSettings); i >= 0 && v.Name == redirect.ParametersVariable {
			settings = v.Value[i:]
		}
	}
	if settings == "" && !hasRepository {
		return nil
	}
	return func(c *corev1.Container) {
		env := map[string]string{redirect.ParametersVariable: settings}
		if hasRepository {
			env = redirect.Environment(crds.PathRepository, crds.PathLocalHelper, "/dev/null", settings) // only a step's fetch is reported
			c.VolumeMounts = pod.AppendNew(slices.Clip(c.VolumeMounts), corev1.VolumeMount{Name: layout.BinVolume, MountPath: crds.PathBin, ReadOnly: true})
		}
		c.Env = slices.Clone(c.Env)
		if i := slices.IndexFunc(c.Env, func(v corev1.EnvVar) bool { return v.Name == redirect.ParametersVariable }); i >= 0 {
			own := &c.Env[i]
			own.Name = "MILLRACE_" + own.Name
			if own.Value != "" || own.ValueFrom != nil { // git rejects a value that starts with a space
				env[redirect.ParametersVariable] = "$(" + own.Name + ") " + env[redirect.ParametersVariable]
			}
		}
		for _, name := range slices.Sorted(maps.Keys(env)) {
			c.Env = append(c.Env, corev1.EnvVar{Name: name, Value: env[name]})
		}
	}
}

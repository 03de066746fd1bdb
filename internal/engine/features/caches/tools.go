package caches

import (
	"path"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/api/validation"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/buildcache"
	"millrace/internal/formats/buildtools"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// configureTools tells each step's entrypoint about the caches of known tools. The entrypoint sets their variables, because
// only it sees the image's own values and user.
func (p *placer) configureTools() {
	var flags []string
	for i, use := range p.uses {
		if use.Chosen || buildtools.NeedsSettings(use.Name, p.dirs[i]) {
			flags = append(flags, podflag.Cache, pod.EscapeDollars(use.Name+"="+p.dirs[i]))
		}
	}
	for _, entry := range p.emptied { // the entrypoint creates the directory
		flags = append(flags, podflag.Cache, pod.EscapeDollars(entry))
	}
	if len(flags) == 0 {
		return
	}
	chosen := slices.ContainsFunc(p.uses, func(use buildcache.Use) bool { return use.Chosen })
	if chosen {
		homes := corev1.VolumeMount{Name: layout.VolumePrefix + "cache-homes", MountPath: path.Join(buildtools.Root, buildtools.HomesDir)}
		p.added.Volumes, p.added.Mounts = append(p.added.Volumes, pod.EmptyDir(homes.Name)), append(p.added.Mounts, homes)
	}
	for _, step := range p.Steps {
		own := slices.Clone(flags)
		for _, m := range step.VolumeMounts {
			isWritable := !m.ReadOnly && !pod.IsAlwaysReadOnly(m.Name, p.Volumes)
			if chosen && isWritable && p.Volume(m.Name).EmptyDir == nil {
				own = append(own, podflag.LastingDir, pod.EscapeDollars(validation.InContainer(m.MountPath)))
			}
		}
		p.added.Steps = append(p.added.Steps, pod.StepAddition{Flags: own})
	}
}

package pod

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/internal/base/cachespec"
	"millrace/internal/buildcache"
	"millrace/reconcile/internal/registryworkspaces/transfer"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/taskspec"
	"millrace/reconcile/taskrun/internal/workspace"
)

// A Cache is a directory that the task keeps between runs.
type Cache struct {
	buildcache.Use

	Dir       string   // as written in the annotation
	Params    []string // those in its name and directory
	EveryTask bool     // the annotation gives it to all tasks of a pipeline
	Untrusted string   // why the run may not save, if Use.ReadOnly is set
	Problem   error    // why the task cannot use the cache
}

// addCaches gives the steps the volumes of their caches, and returns the containers that restore and save them. A cache that
// cannot be used is left out, with a warning in the pod's annotation crds.AnnotationCacheWarnings.
func (b podBuilder) addCaches(pod *corev1.Pod, steps []corev1.Container, inputs resolvedPodInputs) (restore, save []corev1.Container) {
	delete(pod.Annotations, crds.AnnotationCacheWarnings)
	if len(b.Caches) == 0 {
		return nil, nil
	}
	p := cachePlacer{spec: &pod.Spec, steps: steps, workspaces: inputs.workspaces}
	vars := taskspec.RunVariables(b.Run, b.Spec)
	workspace.SetVariables(vars, inputs.workspaces)
	maps.DeleteFunc(vars.Strings, func(_, value string) bool { return value == "" }) // an unbound workspace must not stand for "/"
	var warnings []cachespec.Report
	for _, c := range b.Caches {
		dir := path.Clean(vars.Text(c.Dir))
		err := cmp.Or(c.Problem, b.checkCacheParams(c), cachespec.CheckDir(dir))
		if b.Run.Annotations[annotationExecutionMode] == "hermetic" {
			err = errors.New("the steps are hermetic")
		}
		if err == nil && c.EveryTask && p.inRegistryWorkspace(dir) {
			// A task that ignores the directory would pass on its old files, which conflict with a parallel task's new ones.
			err = errors.New(`it is in a registry workspace; start its line with the task that writes it, as in "install: "`)
		}
		if err == nil {
			err = p.place(c.Use, dir)
		}
		switch {
		case err != nil:
			warnings = append(warnings, cachespec.Report{Name: c.Name, Warning: "not used: " + err.Error()})
		case c.ReadOnly:
			warnings = append(warnings, cachespec.Report{Name: c.Name, Warning: "not saved: " + c.Untrusted})
		case p.uses[len(p.uses)-1].ReadOnly:
			warnings = append(warnings, cachespec.Report{Name: c.Name, Warning: "not saved: a Secret is mounted in " + dir})
		}
	}
	if len(warnings) > 0 {
		pod.Annotations[crds.AnnotationCacheWarnings] = string(encodeJSON(warnings))
	}
	if len(p.uses) == 0 {
		return nil, nil
	}
	b.limitCaches(p, inputs)
	return b.cacheContainers(p, inputs)
}

// checkCacheParams rejects a param whose value is not in the cache's name, because runs with different values would share the cache.
// A default is the same in every run, unless the task is embedded, where the pipeline's param replaces it.
func (b podBuilder) checkCacheParams(c Cache) error {
	embedded := b.Run.Spec.TaskSpec != nil && b.Run.Labels[layout.LabelPipelineTask] != ""
	for _, name := range c.Params {
		i := slices.IndexFunc(b.Run.Spec.Params, func(p crds.Param) bool { return p.Name == name })
		usable := !embedded && slices.ContainsFunc(b.Spec.Params, func(p crds.ParamSpec) bool { return p.Name == name })
		if i >= 0 {
			usable = b.Run.Spec.Params[i].Value.Type == crds.ParamTypeString
		}
		if !usable {
			return fmt.Errorf("the task is not passed a string param %q; add it to the task's params", name)
		}
	}
	return nil
}

func (b podBuilder) cacheContainers(p cachePlacer, inputs resolvedPodInputs) (restore, save []corev1.Container) {
	first, access := b.transferBase(inputs), b.registryAccess()
	first.WorkingDir, first.Command = "/", []string{"/transfer"}
	first.Args = append([]string{layout.CachesFlag, escapeDollars(string(encodeJSON(p.uses)))}, access.Args(p.uses[0].Base.Repository)...)
	first.VolumeMounts = slices.Concat([]corev1.VolumeMount{{Name: transferVolume, MountPath: transfer.Dir + "/state"}}, access.CredentialMounts, p.mounts)
	p.mountSources(&first)
	last := *first.DeepCopy()
	flags := []string{"-max_silence=" + cachespec.MaxSilence.String(), "-time_limit=" + cachespec.TimeLimit(b.Timeout).String()}
	first.Name, first.Args = layout.RestoreContainer, append(first.Args, "-author", b.Run.Name, "restore") // only release 0.6 uses the author
	first.Env = append(first.Env, flagsVariable(append(flags, "-retry="+strconv.FormatBool(layout.Attempt(b.Run) > 0))))
	for _, step := range b.runVolumeMounts() {
		last.Args, last.VolumeMounts = append(last.Args, "-wait_file", step.MountPath+"/out"), append(last.VolumeMounts, step)
	}
	if b.masksSecrets() && slices.ContainsFunc(p.uses, func(use buildcache.Use) bool { return !use.ReadOnly }) {
		flags = append(flags, addSecretScan(p.spec, p.steps, &last)...)
	}
	last.Env = append(last.Env, flagsVariable(flags))
	last.Name, last.Args = layout.SaveContainer, append(last.Args, "save")
	last.Resources = b.Config.resourcesFor(last.Name, corev1.ResourceRequirements{})
	return []corev1.Container{first}, []corev1.Container{last}
}

func flagsVariable(flags []string) corev1.EnvVar {
	return corev1.EnvVar{Name: cachespec.FlagsVariable, Value: escapeDollars(string(encodeJSON(flags)))}
}

// A cachePlacer finds or adds the volume of each cache.
type cachePlacer struct {
	spec       *corev1.PodSpec
	steps      []corev1.Container
	workspaces workspace.Set

	// These have one element for each cache that was placed.
	uses   []buildcache.Use
	dirs   []string
	mounts []corev1.VolumeMount // of the containers that restore and save
}

// place restores a cache into the volume that already holds dir, so that later tasks still see the files. If there is none, it adds one.
func (p *cachePlacer) place(use buildcache.Use, dir string) error {
	for i, other := range p.dirs {
		if p.uses[i].Name == use.Name || cachespec.Within(dir, other) || cachespec.Within(other, dir) {
			return fmt.Errorf("it overlaps %s=%s; remove one", p.uses[i].Name, other)
		}
	}
	if len(p.uses) == cachespec.MaxCaches {
		return fmt.Errorf("a task can have %d caches", cachespec.MaxCaches)
	}
	id := "cache-" + strconv.Itoa(len(p.uses))
	mount, hasSecret := p.mountsAround(dir)
	if mount.Name == "" {
		mount = corev1.VolumeMount{Name: layout.VolumePrefix + id, MountPath: dir}
		p.spec.Volumes = append(p.spec.Volumes, emptyDir(mount.Name))
		for i := range p.steps {
			p.steps[i].VolumeMounts = append(slices.Clip(p.steps[i].VolumeMounts), mount)
		}
	}
	use.Path = cmp.Or(strings.TrimPrefix(strings.TrimPrefix(dir, mount.MountPath), "/"), ".")
	switch volume := p.volume(mount.Name); {
	case mount.ReadOnly, mount.SubPathExpr != "", isAlwaysReadOnly(mount.Name, p.spec.Volumes):
		return fmt.Errorf("the volume at %s is read-only or has a subPathExpr", mount.MountPath)
	case use.Path == "." && volume.EmptyDir == nil:
		return fmt.Errorf("%s is a whole volume; bind it to an emptyDir, or name a directory beside the files of an earlier task", dir)
	}
	use.Volume, use.Users, use.ReadOnly = transfer.Dir+"/"+id, p.users(), use.ReadOnly || hasSecret
	use.Shared = p.volume(mount.Name).EmptyDir == nil
	use.InWorkspace = slices.ContainsFunc(p.workspaces.Volumes(), func(v corev1.Volume) bool { return v.Name == mount.Name })
	p.uses, p.dirs = append(p.uses, use), append(p.dirs, dir)
	p.mounts = append(p.mounts, corev1.VolumeMount{Name: mount.Name, SubPath: mount.SubPath, MountPath: use.Volume})
	return nil
}

// mountSources lets c read the file times in the steps' workspaces. It uses no subPath, which the kubelet would create too early in a waiting pod.
func (p *cachePlacer) mountSources(c *corev1.Container) {
	for i, v := range append(p.workspaces.Volumes(), p.volume(layout.VolumePrefix+"workspace")) {
		root, dirs := transfer.Dir+"/source-"+strconv.Itoa(i), []string(nil)
		for _, step := range p.steps {
			for _, m := range step.VolumeMounts {
				if dir := escapeDollars(path.Join(root, m.SubPath)); m.Name == v.Name && !slices.Contains(dirs, dir) {
					dirs = append(dirs, "-source", dir)
				}
			}
		}
		if len(dirs) > 0 && (v.EmptyDir != nil || v.PersistentVolumeClaim != nil) {
			c.Args, c.VolumeMounts = append(c.Args, dirs...), append(c.VolumeMounts, corev1.VolumeMount{Name: v.Name, MountPath: root, ReadOnly: true})
		}
	}
}

func (p *cachePlacer) inRegistryWorkspace(dir string) bool {
	mount, _ := p.mountsAround(dir)
	return slices.ContainsFunc(p.workspaces.Registry.Workspaces, func(w crds.RegistryWorkspace) bool { return p.workspaces.VolumeName(w) == mount.Name })
}

// mountsAround returns the innermost mount of any step that holds dir, and whether a step mounts a Secret in dir.
func (p *cachePlacer) mountsAround(dir string) (innermost corev1.VolumeMount, hasSecret bool) {
	hasSecret = slices.Contains([]string{".docker", ".ssh"}, path.Base(dir)) // the entrypoint copies logins there
	for _, step := range p.steps {
		for _, m := range step.VolumeMounts {
			if m.MountPath = validation.InContainer(m.MountPath); cachespec.Within(dir, m.MountPath) && len(m.MountPath) > len(innermost.MountPath) {
				innermost = m
			}
			hasSecret = hasSecret || cachespec.Within(m.MountPath, dir) && holdsSecrets(p.volume(m.Name))
		}
	}
	return innermost, hasSecret
}

func (p *cachePlacer) volume(name string) corev1.Volume {
	if i := slices.IndexFunc(p.spec.Volumes, func(v corev1.Volume) bool { return v.Name == name }); i >= 0 {
		return p.spec.Volumes[i]
	}
	return corev1.Volume{}
}

// users lists the steps' users other than root. They could not change the files of another user's cache.
func (p *cachePlacer) users() string {
	var users []string
	for _, step := range p.steps {
		user := cmp.Or(cmp.Or(step.SecurityContext, &corev1.SecurityContext{}).RunAsUser,
			cmp.Or(p.spec.SecurityContext, &corev1.PodSecurityContext{}).RunAsUser)
		if user != nil && *user != 0 {
			users = append(users, fmt.Sprint("user ", *user))
		}
	}
	slices.Sort(users)
	return strings.Join(slices.Compact(users), " ")
}

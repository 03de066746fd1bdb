package caches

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
	"millrace/internal/api/validation"
	"millrace/internal/base/notes"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/engine/taskrun/transfer"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/internal/formats/buildcache"
	"millrace/internal/formats/cachespec"
	"millrace/internal/formats/credfiles"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// idPrefix starts the names of the volumes that are added, after layout.VolumePrefix.
const idPrefix = "cache-"

// addToPod gives the steps the volumes of their caches, and adds the containers that restore and save them. A cache that
// cannot be used is left out, with a warning in the pod's annotation crds.AnnotationCacheWarnings.
func addToPod(d *pod.Draft, scan func(*pod.Draft) pod.StepAddition) pod.Addition {
	p := placer{Draft: *d, added: pod.Addition{Annotations: map[string]string{crds.AnnotationCacheWarnings: ""}}}
	all := notes.Get[[]cache](d.Notes)
	if len(all) == 0 {
		return p.added
	}
	p.Steps = slices.Clone(d.Steps)
	vars := taskspec.RunVariables(d.Run, d.Spec)
	workspace.SetVariables(vars, d.Workspaces)
	maps.DeleteFunc(vars.Strings, func(_, value string) bool { return value == "" }) // an unbound workspace must not stand for "/"
	var warnings []cachespec.Report
	for _, c := range all {
		dir := path.Clean(vars.Text(c.Dir))
		err := c.Problem
		if c.Dropped != "" {
			err = errors.New(c.Dropped)
		}
		if !c.Chosen {
			err = cmp.Or(err, checkParams(d, c), cachespec.CheckDir(dir))
		}
		if d.Run.Annotations[layout.AnnotationExecutionMode] == "hermetic" {
			err = errors.New("the steps are hermetic; remove the cache from this task")
		}
		if err == nil && c.EveryTask && p.inRegistryWorkspace(dir) {
			// A task that ignores the directory would pass on its old files, which conflict with a parallel task's new ones.
			err = errors.New(`it is in a registry workspace; start its line with the task that writes it, as in "install: "`)
		}
		if err == nil && !c.Chosen {
			c.Use, err = p.forImages(c.Use, dir)
			c.KeepDir = err != nil
		}
		if err == nil {
			err = p.place(c.Use, dir)
		}
		switch {
		case err != nil:
			warnings = append(warnings, cachespec.Report{Name: c.Name, Warning: "not used: " + err.Error(), Dropped: c.Dropped, NoVolume: c.NoVolume})
			p.keepDirectory(c, dir)
		case c.ReadOnly && c.NoBranch:
			warnings = append(warnings, cachespec.Report{Name: c.Name, Warning: "not saved: " + c.Untrusted})
		case c.ReadOnly:
			warnings = append(warnings, cachespec.Report{Name: c.Name, Note: "not saved: " + c.Untrusted})
		case p.uses[len(p.uses)-1].ReadOnly:
			warnings = append(warnings, cachespec.Report{Name: c.Name, Warning: "not saved: a Secret is mounted in " + dir + "; cache another directory"})
		}
	}
	if len(warnings) > 0 {
		p.added.Annotations[crds.AnnotationCacheWarnings] = string(pod.EncodeJSON(warnings))
	}
	if len(p.uses) > 0 {
		p.limitCaches()
		p.addContainers(scan)
	}
	p.configureTools()
	return p.added
}

func (p *placer) addContainers(scan func(*pod.Draft) pod.StepAddition) {
	restore := transfer.Container(&p.Draft, p.uses[0].Base.Repository)
	restore.VolumeMounts = append(restore.VolumeMounts, p.mounts...)
	p.mountSources(&restore)
	save := transfer.AfterSteps(&p.Draft, restore)
	limits := []string{podflag.TransferMaxSilence, cachespec.MaxSilence.String(), podflag.TransferTimeLimit, cachespec.TimeLimit(p.Timeout).String()}
	restore.Args, save.Args = slices.Concat(restore.Args, limits), slices.Concat(save.Args, limits)
	if layout.Attempt(p.Run) > 0 {
		restore.Args = append(restore.Args, podflag.TransferRetry)
	}

	var secrets pod.StepAddition
	if scan != nil && slices.ContainsFunc(p.uses, func(use buildcache.Use) bool { return !use.ReadOnly }) {
		secrets = scan(&p.Draft)
	}
	save.Env = slices.Concat(save.Env, secrets.Env)
	if len(secrets.Flags) > 0 {
		save.Env = append(save.Env, corev1.EnvVar{Name: podflag.TransferFlagsVariable, Value: pod.EscapeDollars(string(pod.EncodeJSON(secrets.Flags)))})
	}
	save.EnvFrom, save.VolumeMounts = secrets.EnvFrom, append(save.VolumeMounts, secrets.Mounts...)

	restoreArgs := slices.Concat(restore.Args, []string{"restore"})
	saveArgs := slices.Concat(save.Args, []string{"save"})
	args := func(created *corev1.Pod) (_, _ []string) {
		first := []string{podflag.TransferCaches, pod.EscapeDollars(string(pod.EncodeJSON(withStatesOf(created, p.uses))))}
		return slices.Concat(first, restoreArgs), slices.Concat(first, saveArgs)
	}
	restore.Name, save.Name = layout.RestoreContainer, layout.SaveContainer
	restore.Args, save.Args = args(nil)
	states := make([]buildcache.Entry, len(p.uses))
	for i, use := range p.uses {
		states[i] = use.Base
	}
	p.added.Init, p.added.Trailing = []corev1.Container{restore}, []corev1.Container{save}
	p.added.Volumes = slices.Concat(p.added.Volumes, secrets.Volumes, []corev1.Volume{pod.EmptyDir(transfer.StateVolume)})
	p.added.Late = &pod.Late{Name: "caches", Value: states, Args: args, EarlyFlag: podflag.TransferEarly}
}

// withStatesOf returns uses with the states that an existing pod restores, so that the rest of two pods can be compared. created may be nil.
func withStatesOf(created *corev1.Pod, uses []buildcache.Use) []buildcache.Use {
	if created == nil {
		return uses
	}
	uses = slices.Clone(uses)
	if predicted := usesOf(created); len(predicted) == len(uses) {
		for i := range uses {
			uses[i] = uses[i].WithBase(predicted[i].Base)
		}
	}
	return uses
}

// checkParams rejects a param whose value is not in the cache's name, because runs with different values would share the cache.
// A default is the same in every run, unless the task is embedded, where the pipeline's param replaces it.
func checkParams(d *pod.Draft, c cache) error {
	embedded := d.Run.Spec.TaskSpec != nil && d.Run.Labels[crds.LabelPipelineTask] != ""
	for _, name := range c.Params {
		i := slices.IndexFunc(d.Run.Spec.Params, func(p crds.Param) bool { return p.Name == name })
		usable := !embedded && slices.ContainsFunc(d.Spec.Params, func(p crds.ParamSpec) bool { return p.Name == name })
		if i >= 0 {
			usable = d.Run.Spec.Params[i].Value.Type == crds.ParamTypeString
		}
		if !usable {
			return fmt.Errorf("the task is not passed a string param %q; add it to the task's params", name)
		}
	}
	return nil
}

// A placer finds or adds the volume of each cache.
type placer struct {
	pod.Draft // a copy, which also has the volumes and mounts of added
	added     pod.Addition
	emptied   []string // NAME=DIRECTORY for each call of keepDirectory

	// These have one element for each cache that was placed.
	uses   []buildcache.Use
	dirs   []string
	mounts []corev1.VolumeMount // of the containers that restore and save
}

// place restores a cache into the volume that already holds dir, so that later tasks still see the files. If there is none, it adds one.
func (p *placer) place(use buildcache.Use, dir string) error {
	for i, other := range p.dirs {
		if p.uses[i].Name == use.Name || cachespec.Within(dir, other) || cachespec.Within(other, dir) {
			return fmt.Errorf("it overlaps %s=%s; remove one", p.uses[i].Name, other)
		}
	}
	if len(p.uses) == cachespec.MaxCaches {
		return fmt.Errorf("a task can have %d caches; remove one, or start its line with the tasks that need it", cachespec.MaxCaches)
	}
	const helpers = 3 // the two containers of the caches, and the one that installs the entrypoint
	if len(p.uses) >= cachespec.MaxRecorded(len(p.Steps)+len(p.Sidecars)+helpers) {
		return errors.New("the pod has too many containers to report another cache; use fewer steps or caches")
	}
	id := idPrefix + strconv.Itoa(len(p.uses))
	mount, hasSecret := p.mountsAround(dir)
	if mount.Name == "" {
		mount = p.addVolume(id, dir)
	}
	use.Path = cmp.Or(strings.TrimPrefix(strings.TrimPrefix(dir, mount.MountPath), "/"), ".")
	switch volume := p.Volume(mount.Name); {
	case mount.ReadOnly, mount.SubPathExpr != "", pod.IsAlwaysReadOnly(mount.Name, p.Volumes):
		return fmt.Errorf("the volume at %s is read-only or has a subPathExpr; cache another directory", mount.MountPath)
	case use.Path == "." && volume.EmptyDir == nil:
		return fmt.Errorf("%s is a whole volume; bind it to an emptyDir, or name a directory beside the files of an earlier task", dir)
	}
	use.Volume, use.Users, use.ReadOnly = transfer.Dir+"/"+id, p.users(), use.ReadOnly || hasSecret
	use.Shared = p.Volume(mount.Name).EmptyDir == nil
	use.InWorkspace = slices.ContainsFunc(p.Workspaces.Volumes(), func(v corev1.Volume) bool { return v.Name == mount.Name })
	p.uses, p.dirs = append(p.uses, use), append(p.dirs, dir)
	p.mounts = append(p.mounts, corev1.VolumeMount{Name: mount.Name, SubPath: mount.SubPath, MountPath: use.Volume})
	return nil
}

func (p *placer) addVolume(id, dir string) corev1.VolumeMount {
	mount := corev1.VolumeMount{Name: layout.VolumePrefix + id, MountPath: dir}
	p.Volumes = append(slices.Clip(p.Volumes), pod.EmptyDir(mount.Name))
	p.added.Volumes, p.added.Mounts = append(p.added.Volumes, pod.EmptyDir(mount.Name)), append(p.added.Mounts, mount)
	for i := range p.Steps {
		p.Steps[i].VolumeMounts = append(slices.Clip(p.Steps[i].VolumeMounts), mount)
	}
	return mount
}

// keepDirectory gives the steps an empty directory for a valid cache that cannot be used, because they may rely on it.
func (p *placer) keepDirectory(c cache, dir string) {
	isValid := c.Dropped != "" || c.KeepDir
	if !isValid || c.Chosen || cachespec.CheckDir(dir) != nil {
		return
	}
	if mount, _ := p.mountsAround(dir); mount.Name == "" && !c.NoVolume {
		p.addVolume(idPrefix+"empty-"+strconv.Itoa(len(p.emptied)), dir)
	}
	p.emptied = append(p.emptied, c.Name+"="+dir)
}

// mountSources lets c read the file times in the steps' workspaces. It uses no subPath, which the kubelet would create too early in a waiting pod.
func (p *placer) mountSources(c *corev1.Container) {
	for i, v := range append(p.Workspaces.Volumes(), p.Volume(layout.VolumePrefix+"workspace")) {
		root, dirs := transfer.Dir+"/source-"+strconv.Itoa(i), []string(nil)
		for _, step := range p.Steps {
			for _, m := range step.VolumeMounts {
				if dir := pod.EscapeDollars(path.Join(root, m.SubPath)); m.Name == v.Name && !slices.Contains(dirs, dir) {
					dirs = append(dirs, podflag.TransferSource, dir)
				}
			}
		}
		if len(dirs) > 0 && (v.EmptyDir != nil || v.PersistentVolumeClaim != nil) {
			c.Args, c.VolumeMounts = append(c.Args, dirs...), append(c.VolumeMounts, corev1.VolumeMount{Name: v.Name, MountPath: root, ReadOnly: true})
		}
	}
}

func (p *placer) inRegistryWorkspace(dir string) bool {
	mount, _ := p.mountsAround(dir)
	return slices.ContainsFunc(p.Workspaces.Registry.Workspaces, func(w crds.RegistryWorkspace) bool { return p.Workspaces.VolumeName(w) == mount.Name })
}

// mountsAround returns the innermost mount of any step that holds dir, and whether a step mounts a Secret in dir.
func (p *placer) mountsAround(dir string) (innermost corev1.VolumeMount, hasSecret bool) {
	hasSecret = credfiles.IsCopiedDir(path.Base(dir))
	for _, step := range p.Steps {
		for _, m := range step.VolumeMounts {
			m.MountPath = validation.InContainer(m.MountPath)
			if cachespec.Within(dir, m.MountPath) && len(m.MountPath) > len(innermost.MountPath) {
				innermost = m
			}
			hasSecret = hasSecret || cachespec.Within(m.MountPath, dir) && pod.HoldsSecrets(p.Volume(m.Name))
		}
	}
	return innermost, hasSecret
}

// needsImages reports whether the task caches a directory that the user has named. What a step builds there may suit only its image.
func needsImages(in pod.Input) bool {
	return slices.ContainsFunc(notes.Get[[]cache](in.Notes), func(c cache) bool { return !c.Chosen && c.Problem == nil && c.Dropped == "" })
}

// forImages binds a cache to the images of the steps, and of the sidecars that can write to dir.
func (p *placer) forImages(use buildcache.Use, dir string) (buildcache.Use, error) {
	volume, _ := p.mountsAround(dir)
	writers := slices.Clone(p.Steps)
	for _, c := range p.SidecarContainers {
		if slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == volume.Name && !m.ReadOnly }) {
			writers = append(writers, c)
		}
	}
	var images []string
	for _, c := range writers {
		image, err := p.ImageOf(c)
		if err != nil {
			return use, fmt.Errorf("its files could be those of another image; name the image by digest: %.400w", err)
		}
		images = append(images, image)
	}
	return use.ForImages(images), nil
}

// users lists the steps' users other than root. They could not change the files of another user's cache.
func (p *placer) users() string {
	var users []string
	for _, step := range p.Steps {
		user := cmp.Or(cmp.Or(step.SecurityContext, &corev1.SecurityContext{}).RunAsUser,
			cmp.Or(p.Template.SecurityContext, &corev1.PodSecurityContext{}).RunAsUser)
		if user != nil && *user != 0 {
			users = append(users, fmt.Sprint("user ", *user))
		}
	}
	slices.Sort(users)
	return strings.Join(slices.Compact(users), " ")
}

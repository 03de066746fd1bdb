package lint

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/api/validation"
	"millrace/internal/formats/cachespec"
)

// A volumeKind says which of a volume's directories can be caches.
type volumeKind int

const (
	anyVolume             volumeKind = iota // an emptyDir, or not known
	readOnlyVolume                          // none
	lastingVolume                           // all but its root
	registryVolume                          // all, for a task that the entry names
	claimOrRegistryVolume                   // one of the last two, depending on the cluster's settings
)

func kindOfVolume(v corev1.VolumeSource) volumeKind {
	switch {
	case v.ConfigMap != nil, v.Secret != nil, v.Projected != nil, v.DownwardAPI != nil, v.Image != nil:
		return readOnlyVolume
	case v.EmptyDir != nil, v == corev1.VolumeSource{}:
		return anyVolume
	default:
		return lastingVolume
	}
}

func kindOfBinding(b crds.WorkspaceBinding) volumeKind {
	switch {
	case b.PersistentVolumeClaim != nil && b.PersistentVolumeClaim.ReadOnly:
		return readOnlyVolume
	case b.PersistentVolumeClaim != nil, b.VolumeClaimTemplate != nil:
		return lastingVolume
	default:
		return kindOfVolume(corev1.VolumeSource{ConfigMap: b.ConfigMap, Secret: b.Secret, Projected: b.Projected, CSI: b.CSI})
	}
}

// A cacheTask is what lint knows about a task that gets caches. It predicts the decisions of the controller's pod builder.
type cacheTask struct {
	name       string                // in its pipeline
	spec       *crds.TaskSpec        // empty if the Task is not in the files
	partial    bool                  // it may have further params and workspaces
	params     map[string]string     // the string params that a cache can use
	workspaces map[string]string     // the paths of the bound workspaces
	mounts     map[string]volumeKind // by path
}

// unknownParam stands for a value that only a run knows. It equals no other param's value.
func unknownParam(name string) string { return unknownMark + name + unknownMark }

const unknownMark = "\x00"

// newCacheTask binds the required workspaces, without which the task does not run. spec may be nil.
func newCacheTask(name string, spec *crds.TaskSpec) cacheTask {
	t := cacheTask{
		name: name, spec: cmp.Or(spec, &crds.TaskSpec{}), partial: spec == nil,
		params: map[string]string{}, workspaces: map[string]string{}, mounts: map[string]volumeKind{},
	}
	for _, w := range t.spec.Workspaces {
		if !w.Optional {
			t.bind(w.Name, anyVolume)
		}
	}
	if template := t.spec.StepTemplate; template != nil {
		t.addMounts(template.VolumeMounts)
	}
	for _, step := range t.spec.Steps {
		t.addMounts(step.VolumeMounts)
	}
	return t
}

func (t cacheTask) addMounts(mounts []corev1.VolumeMount) {
	for _, m := range mounts {
		kind := anyVolume
		if m.ReadOnly || m.SubPathExpr != "" {
			kind = readOnlyVolume
		} else if i := slices.IndexFunc(t.spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name }); i >= 0 {
			kind = kindOfVolume(t.spec.Volumes[i].VolumeSource)
		}
		t.mounts[validation.InContainer(m.MountPath)] = kind
	}
}

func (t cacheTask) bind(name string, kind volumeKind) {
	declared := crds.WorkspaceDeclaration{Name: name}
	if i := slices.IndexFunc(t.spec.Workspaces, func(w crds.WorkspaceDeclaration) bool { return w.Name == name }); i >= 0 {
		declared = t.spec.Workspaces[i]
	}
	if declared.ReadOnly {
		kind = readOnlyVolume
	}
	dir := validation.InContainer(declared.Path())
	if t.partial || strings.Contains(dir, "$(") {
		dir = "/" + unknownParam("workspaces."+name)
	}
	t.workspaces[name], t.mounts[dir] = dir, kind
}

func (t cacheTask) addDefaults() {
	for _, p := range t.spec.Params {
		t.setParam(p.Name, *cmp.Or(p.Default, new(crds.NewString(unknownParam(p.Name)))))
	}
}

func (t cacheTask) setParam(name string, value crds.ParamValue) {
	switch text := value.StringVal; {
	case value.Type != crds.ParamTypeString, strings.HasSuffix(text, "[*])"):
		delete(t.params, name)
	case strings.Contains(text, "$("), placeholderPattern.MatchString(text), tokenPattern.MatchString(text):
		t.params[name] = unknownParam(name)
	default:
		t.params[name] = text
	}
}

// describe returns the end of a warning about an entry.
func (t cacheTask) describe(problem error) string {
	if t.name == "" {
		return ": " + problem.Error()
	}
	return fmt.Sprintf(" in the task %q: %v", t.name, problem)
}

// directory returns a cache's directory, or why the task cannot use the cache. It returns neither if lint cannot tell.
func (t cacheTask) directory(c cachespec.Cache) (string, error) {
	if c.Tool != "" {
		return c.Dir, nil
	}
	dir, err := t.expand(c)
	if err != nil && t.partial {
		return "", nil
	} else if err != nil {
		return "", err
	}
	if strings.HasPrefix(dir, unknownMark) {
		dir = "/" + dir
	}
	dir = path.Clean(dir)
	if err := cachespec.CheckDir(dir); err != nil {
		return "", fmt.Errorf("the directory is %q: %w", strings.ReplaceAll(dir, unknownMark, ""), err)
	}
	return dir, t.checkVolume(dir, c.Tasks == nil)
}

func (t cacheTask) expand(c cachespec.Cache) (dir string, err error) {
	for _, name := range c.Params() {
		if _, ok := t.params[name]; !ok {
			return "", fmt.Errorf("the task is not passed a string param %q; %s", name,
				suggest(name, slices.Sorted(maps.Keys(t.params)), "add it to the task's params"))
		}
	}
	dir = c.Dir
	reference.Each(c.Dir, func(variable string) {
		name, isParam := strings.CutPrefix(variable, "params.")
		value := t.params[name]
		if !isParam {
			name = strings.TrimSuffix(strings.TrimPrefix(variable, "workspaces."), ".path")
			value = t.workspaces[name]
		}
		switch dir = strings.ReplaceAll(dir, "$("+variable+")", value); {
		case value != "":
		case isParam:
			err = fmt.Errorf("the param %q is empty; pass a value", name)
		default:
			err = fmt.Errorf("the task has no bound workspace %q; %s", name,
				suggest(name, slices.Sorted(maps.Keys(t.workspaces)), "use the name that the Task declares"))
		}
	})
	return dir, err
}

// checkVolume checks the innermost mount that holds dir.
func (t cacheTask) checkVolume(dir string, everyTask bool) error {
	root := dir
	for _, found := t.mounts[root]; !found && root != "/"; _, found = t.mounts[root] {
		root = path.Dir(root)
	}
	kind := t.mounts[root]
	mayHoldEarlierFiles := kind == lastingVolume || kind == claimOrRegistryVolume && everyTask
	switch {
	case kind == readOnlyVolume:
		return errors.New("its volume is read-only or has a subPathExpr; name another directory")
	case kind == registryVolume && everyTask:
		return errors.New(`it is in a registry workspace; start its line with the task that writes it, as in "install: "`)
	case root == dir && mayHoldEarlierFiles:
		return errors.New("it is a whole volume; bind it to an emptyDir, or name a directory beside the files of an earlier task")
	default:
		return nil
	}
}

// Package workspace binds a task's workspaces, and derives their volumes, PVCs and variables.
package workspace

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/layout"
)

// Config holds the settings for binding workspaces.
type Config struct {
	DefaultBinding *crds.WorkspaceBinding // the binding for required workspaces that a run leaves unbound; may be nil
	// ClaimName returns the name of the PVC for a volumeClaimTemplate.
	ClaimName func(run types.UID, b crds.WorkspaceBinding) string
}

// A Set holds a task's workspaces and a run's bindings, both with variables substituted.
type Set struct {
	volumeSeed    string            // see volumeSeed
	tektonVolumes map[string]string // see tektonVolumeNames
	Declared      []crds.WorkspaceDeclaration
	Registry      crds.RegistryWorkspaces // the workspaces that are stored in an OCI registry; each is an emptyDir in the pod
	bindings      []crds.WorkspaceBinding // for a volumeClaimTemplate binding, PersistentVolumeClaim is also set
	bindingErr    error                   // the error for the first binding that does not have exactly one volume source
}

// Resolve binds and validates a task's workspaces, and adds the $(workspaces.*) variables to p. An
// embedded task need not declare the workspaces that its run binds, and no task declares crds.WorkspaceRepository.
func Resolve(run *crds.TaskRun, spec *crds.TaskSpec, p variables.Passes, bindingVars variables.Set, c Config) (Set, error) {
	declared, err := variables.Apply(variables.New(), spec.Workspaces) // with no variables, Apply only copies the workspaces and undoes variables.Literal
	if err != nil {
		return Set{}, err
	}
	w, err := Bind(run, declared, bindingVars, c)
	if err != nil {
		return w, err
	}
	for _, b := range w.bindings {
		switch _, isDeclared := w.findDeclaration(b.Name); {
		case isDeclared:
		case b.Name == crds.WorkspaceRepository:
			w.Declared = append(w.Declared, crds.WorkspaceDeclaration{Name: b.Name, MountPath: crds.PathRepository, ReadOnly: true})
		case run.Spec.TaskSpec != nil:
			w.Declared = append(w.Declared, crds.WorkspaceDeclaration{Name: b.Name})
		}
	}
	// A mountPath may refer to another workspace's path. The first round resolves references to
	// earlier workspaces, and the second round resolves references to later ones.
	for range 2 {
		for i, d := range spec.Workspaces {
			w.Declared[i].MountPath = p.Text(d.MountPath)
			p.Others.Strings["workspaces."+d.Name+".path"] = w.Declared[i].Path()
		}
		SetVariables(p.Others, w)
	}
	return w, w.validateBindings()
}

// Bind returns a Set with the variables in v substituted into the run's workspace bindings. The
// caller must already have substituted the declarations.
func Bind(run *crds.TaskRun, declared []crds.WorkspaceDeclaration, v variables.Set, c Config) (Set, error) {
	w := Set{Declared: declared}
	marked, err := variables.Unseal(&run.ObjectMeta, crds.TaskRunSpec{Workspaces: run.Spec.Workspaces})
	if err != nil {
		return w, err
	}
	if marked.Workspaces, err = variables.ApplyBindingDefaults(run.Annotations, v, marked.Workspaces); err != nil {
		return w, fmt.Errorf("spec.workspaces: %w", err)
	}
	if w.bindings, err = variables.Apply(v, withDefaultBindings(declared, marked.Workspaces, c)); err != nil {
		return w, fmt.Errorf("spec.workspaces: %w", err)
	}
	for _, b := range w.bindings {
		if sources := b.Sources(); len(sources) != 1 && w.bindingErr == nil {
			w.bindingErr = fmt.Errorf("binding %q is invalid: it needs exactly one kind of volume and has %d %v", b.Name, len(sources), sources)
		}
	}
	w.Registry, w.bindings, err = bindAsEmptyDirs(run, w.bindings)
	if err != nil {
		return w, err
	}
	w.bindings, w.volumeSeed = bindVolumeClaimTemplates(run.UID, w.bindings, c), volumeSeed(run, w.bindings)
	w.tektonVolumes = tektonVolumeNames(run, w.bindings)
	return w, nil
}

// VolumeName returns the name of a registry workspace's volume. All bindings of the workspace share that volume.
func (w Set) VolumeName(r crds.RegistryWorkspace) string {
	return volumeName(w.volumeSeed, r.Bindings[0])
}

func find[T any](list []T, matches func(T) bool) (item T, ok bool) {
	if i := slices.IndexFunc(list, matches); i >= 0 {
		return list[i], true
	}
	return item, false
}

func (w Set) findDeclaration(name string) (crds.WorkspaceDeclaration, bool) {
	return find(w.Declared, func(d crds.WorkspaceDeclaration) bool { return d.Name == name })
}

func (w Set) findBinding(name string) (crds.WorkspaceBinding, bool) {
	return find(w.bindings, func(b crds.WorkspaceBinding) bool { return b.Name == name })
}

func (w Set) validateBindings() error {
	if w.bindingErr != nil {
		return w.bindingErr
	}
	for _, d := range w.Declared {
		if _, bound := w.findBinding(d.Name); !bound && !d.Optional {
			return fmt.Errorf("declared workspace %q is required but has not been bound", d.Name)
		}
	}
	for _, b := range w.bindings {
		if _, ok := w.findDeclaration(b.Name); !ok {
			return fmt.Errorf("workspace binding %q does not match any declared workspace", b.Name)
		}
	}
	return nil
}

// volumesByName returns the volume of each bound workspace. Bindings of the same PVC share a
// volume, because a pod cannot attach a PVC twice. That volume is writable if any binding is.
func (w Set) volumesByName() map[string]corev1.Volume {
	volumes := make(map[string]corev1.Volume, len(w.bindings))
	claims := map[string]corev1.Volume{}
	for _, b := range w.bindings {
		volume := corev1.Volume{Name: cmp.Or(w.tektonVolumes[b.Name], volumeName(w.volumeSeed, b.Name)),
			PersistentVolumeClaim: b.PersistentVolumeClaim,
			EmptyDir:              b.EmptyDir,
			ConfigMap:             b.ConfigMap,
			Secret:                b.Secret,
			Projected:             b.Projected,
			CSI:                   b.CSI}
		if shared := w.Registry.Find(b.Name); shared != nil {
			volume.Name = w.VolumeName(*shared)
		}
		if claim := b.PersistentVolumeClaim; claim != nil {
			if first, ok := claims[claim.ClaimName]; ok {
				volume = first
			}
			volume.PersistentVolumeClaim = w.pvcVolumeSource(claim.ClaimName)
			claims[claim.ClaimName] = volume
		}
		volumes[b.Name] = volume
	}
	return volumes
}

func (w Set) pvcVolumeSource(name string) *corev1.PersistentVolumeClaimVolumeSource {
	claim := corev1.PersistentVolumeClaimVolumeSource{ClaimName: name, ReadOnly: true}
	for _, b := range w.bindings {
		if b.PersistentVolumeClaim != nil && b.PersistentVolumeClaim.ClaimName == name {
			claim.ReadOnly = claim.ReadOnly && b.PersistentVolumeClaim.ReadOnly
		}
	}
	return &claim
}

// Volumes returns the distinct volumes in the order of the bindings.
func (w Set) Volumes() []corev1.Volume {
	byWorkspace := w.volumesByName()
	var volumes []corev1.Volume
	for _, b := range w.bindings {
		volume := byWorkspace[b.Name]
		if !slices.ContainsFunc(volumes, func(v corev1.Volume) bool { return v.Name == volume.Name }) {
			volumes = append(volumes, volume)
		}
	}
	return volumes
}

// A Mount is one container's mount of a workspace.
type Mount struct {
	corev1.VolumeMount

	Workspace string
	Listed    bool // the container lists the workspace in its own workspaces field
}

// Mounts returns the workspace mounts of a step or sidecar whose workspaces field is usages. If any
// containers list a workspace, only they mount it. Otherwise all containers mount it.
func (w Set) Mounts(spec *crds.TaskSpec, usages []crds.WorkspaceUsage) []Mount {
	volumes := w.volumesByName()
	var mounts []Mount
	for _, b := range w.bindings {
		usage, listed := findUsage(usages, b.Name)
		if !listed && isIsolatedWorkspace(spec, b.Name) {
			continue
		}
		d, _ := w.findDeclaration(b.Name)
		mounts = append(mounts, Mount{Workspace: b.Name, Listed: listed,
			Name:      volumes[b.Name].Name,
			MountPath: cmp.Or(usage.MountPath, d.Path()),
			SubPath:   b.SubPath,
			ReadOnly:  d.ReadOnly || b.PersistentVolumeClaim != nil && b.PersistentVolumeClaim.ReadOnly})
	}
	return mounts
}

func findUsage(usages []crds.WorkspaceUsage, workspace string) (crds.WorkspaceUsage, bool) {
	return find(usages, func(u crds.WorkspaceUsage) bool { return u.Name == workspace })
}

func isIsolatedWorkspace(spec *crds.TaskSpec, workspace string) bool {
	lists := func(usages []crds.WorkspaceUsage) bool {
		_, lists := findUsage(usages, workspace)
		return lists
	}
	return slices.ContainsFunc(spec.Steps, func(s crds.Step) bool { return lists(s.Workspaces) }) ||
		slices.ContainsFunc(spec.Sidecars, func(s crds.Sidecar) bool { return lists(s.Workspaces) })
}

// SetVariables adds the $(workspaces.*) variables to v.
func SetVariables(v variables.Set, w Set) {
	volumes := w.volumesByName()
	for _, d := range w.Declared {
		b, bound := w.findBinding(d.Name)
		path, claim := "", ""
		if bound {
			path = d.Path()
		}
		if b.PersistentVolumeClaim != nil {
			claim = b.PersistentVolumeClaim.ClaimName
		}
		v.Strings["workspaces."+d.Name+".bound"] = strconv.FormatBool(bound)
		v.Strings["workspaces."+d.Name+".path"] = path
		v.Strings["workspaces."+d.Name+".claim"] = claim
		v.Strings["workspaces."+d.Name+".volume"] = volumes[d.Name].Name
	}
}

// WithMountPaths returns p with $(workspaces.<name>.path) set to a container's own mount paths. The path
// of an unbound workspace stays empty.
func WithMountPaths(p variables.Passes, usages []crds.WorkspaceUsage) variables.Passes {
	paths := map[string]string{}
	for _, usage := range usages {
		if usage.MountPath != "" && p.Others.Strings["workspaces."+usage.Name+".bound"] == "true" {
			paths["workspaces."+usage.Name+".path"] = p.Text(usage.MountPath)
		}
	}
	p.Others = p.Others.With(paths)
	return p
}

func withDefaultBindings(declared []crds.WorkspaceDeclaration, bindings []crds.WorkspaceBinding, c Config) []crds.WorkspaceBinding {
	if c.DefaultBinding == nil {
		return bindings
	}
	bindings = slices.Clip(bindings)
	for _, d := range declared {
		bound := slices.ContainsFunc(bindings, func(b crds.WorkspaceBinding) bool { return b.Name == d.Name })
		if bound || d.Optional {
			continue
		}
		binding := *c.DefaultBinding
		binding.Name = d.Name
		bindings = append(bindings, binding)
	}
	return bindings
}

// volumeName returns a workspace's volume name. The name is deterministic, so
// $(workspaces.x.volume) is stable. It has ten hex digits, because Tekton's five would collide in
// one of 20,000 runs with ten workspaces.
func volumeName(seed, workspace string) string {
	sum := sha256.Sum256([]byte(seed + "/" + workspace))
	return "ws-" + hex.EncodeToString(sum[:])[:10]
}

// volumeSeed returns the text from which a run's volume names are derived. A PipelineRun's child
// does not use its own UID, because its pod may be created before the child exists. Older releases did,
// so a run keeps those names if its stored task refers to one.
func volumeSeed(run *crds.TaskRun, bindings []crds.WorkspaceBinding) string {
	uid, parent := string(run.UID), metav1.GetControllerOfNoCopy(run)
	if parent == nil || parent.Kind != crds.KindPipelineRun || len(bindings) == 0 {
		return uid
	}
	stored, err := json.Marshal(run.Status.TaskSpec)
	if err != nil || slices.ContainsFunc(bindings, func(b crds.WorkspaceBinding) bool { return bytes.Contains(stored, []byte(volumeName(uid, b.Name))) }) {
		return uid
	}
	return string(parent.UID) + "/" + run.Name
}

// bindVolumeClaimTemplates sets the PVC of each volumeClaimTemplate binding. All attempts share that PVC.
func bindVolumeClaimTemplates(run types.UID, bindings []crds.WorkspaceBinding, c Config) []crds.WorkspaceBinding {
	bound := make([]crds.WorkspaceBinding, len(bindings))
	for i, b := range bindings {
		if b.VolumeClaimTemplate != nil {
			b.PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: c.ClaimName(run, b)}
		}
		bound[i] = b
	}
	return bound
}

// Claims returns the PVCs to create for volumeClaimTemplates. The run owns them.
func (w Set) Claims(run *crds.TaskRun) []*corev1.PersistentVolumeClaim {
	var claims []*corev1.PersistentVolumeClaim
	for _, b := range w.bindings {
		if template := b.VolumeClaimTemplate; template != nil {
			claims = append(claims, &corev1.PersistentVolumeClaim{
				APIVersion: "v1", Kind: "PersistentVolumeClaim",
				Namespace: run.Namespace, Name: b.PersistentVolumeClaim.ClaimName,
				Labels: template.Labels, Annotations: maps.Clone(template.Annotations), Finalizers: template.Finalizers,
				OwnerReferences: []metav1.OwnerReference{layout.Owner(run)},
				Spec:            template.Spec,
			})
		}
	}
	return claims
}

// bindAsEmptyDirs returns a TaskRun's registry workspaces, and a copy of bindings in which those workspaces are emptyDirs. It omits a
// workspace that is listed in the run's annotation but not bound. That can happen if a user copies a child run and edits it.
func bindAsEmptyDirs(run *crds.TaskRun, bindings []crds.WorkspaceBinding) (crds.RegistryWorkspaces, []crds.WorkspaceBinding, error) {
	registry, err := crds.RegistryWorkspacesOf(run.Annotations, run.Spec.Workspaces)
	if len(registry.Workspaces) == 0 {
		return registry, bindings, err
	}
	bindings = slices.Clone(bindings)
	bound := map[string]bool{}
	for i, b := range bindings {
		if w := registry.Find(b.Name); w != nil {
			bindings[i] = crds.WorkspaceBinding{Name: b.Name, SubPath: b.SubPath, EmptyDir: &corev1.EmptyDirVolumeSource{}}
			bound[w.Name] = true
		}
	}
	registry.Workspaces = slices.DeleteFunc(registry.Workspaces, func(w crds.RegistryWorkspace) bool { return !bound[w.Name] })
	return registry, bindings, nil
}

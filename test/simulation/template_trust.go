package simulation

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/formats/pac"
)

// This file builds the runs of the workload Trust. Each clones a commit, and tests it with a build cache.

const (
	sourceDir  = "/source"
	commitFile = sourceDir + "/commit"
	cacheDir   = "/cache"

	fetchTask, testTask = "fetch", "test"
	sharedPVC           = "shared"
	settingsName        = "settings" // a ConfigMap, a Secret, and the volume of either
)

// A route is the field through which a volume reaches a task.
type route string

const (
	viaWorkspace    route = "a workspace"
	viaPodTemplate  route = "podTemplate.volumes"
	viaTaskRunSpecs route = "taskRunSpecs"
	viaTask         route = "the Task's volumes"
)

func drawRoute(d dice, what string) route {
	return pick(d, what, viaWorkspace, viaPodTemplate, viaTaskRunSpecs, viaTask)
}

// A volume without a source is a workspace with a volumeClaimTemplate.
type volume struct {
	name   string
	route  route
	source corev1.VolumeSource
}

func (v volume) isTemplate() bool { return v.source == corev1.VolumeSource{} }

func (v volume) String() string {
	if v.isTemplate() {
		return "a volumeClaimTemplate"
	}
	return text(v.source) + " in " + string(v.route)
}

func claim(name string, readOnly bool) corev1.VolumeSource {
	return corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: name, ReadOnly: readOnly}}
}

// What a pipeline's finally task does with the clone.
const (
	noFinally    = "nothing"
	cleans       = "cleans"
	onlyReads    = "reads"
	mountsNoFile = "notifies"
)

// Where a definition has metadata that only a run's creator may set.
const (
	onDefinition   = "Pipeline or Task"
	onPipelineTask = "embedded Task"
	onTaskRunSpec  = "taskRunSpecs"
)

// A setup is how a team has written its pipeline.
type setup struct {
	clone, view volume // where fetch writes the commit, and how later tasks get to the same files
	other       volume // a further volume of fetch, if it has a name
	registry    bool   // volumeClaimTemplates become registry workspaces
	testWrites  bool   // the test mounts the clone for writing
	byBranch    bool   // see event.byBranch
	finally     string
	nested      bool // the test and the finally task are nested pipelines

	supplied   metadata // what some runs' definitions try to supply
	suppliedOn string
}

func drawSetup(d dice) setup {
	s := setup{
		clone: volume{name: "source", route: viaWorkspace}, testWrites: d.happens(0.5, "test writes"), byBranch: d.happens(0.4, "by branch"),
		finally:    pick(d, "finally", noFinally, noFinally, noFinally, cleans, cleans, onlyReads, mountsNoFile),
		suppliedOn: pick(d, "supplied on", onDefinition, onDefinition, onDefinition, onPipelineTask, onTaskRunSpec),
		supplied: pick(d, "supplied", annotated(crds.AnnotationCacheBranch, mainBranch), annotated(crds.AnnotationCacheBranch, mainBranch),
			pushed("app", mainBranch, "any"), annotated(crds.AnnotationLocalSource, "source")),
		other: pick(d, "other volume", volume{}, volume{},
			volume{"git-auth", viaWorkspace, corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{}}},
			volume{settingsName, drawRoute(d, settingsName), configMapVolume(settingsName)},
			volume{settingsName, drawRoute(d, settingsName), corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: settingsName}}},
			volume{"scratch", drawRoute(d, "scratch"), corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}},
			volume{"tools", viaTask, claim(sharedPVC, true)}),
	}
	if d.happens(0.15, "as in the guide") {
		s.view, s.finally = s.clone, noFinally
		return s
	}
	if d.happens(0.5, "own volume") {
		s.view, s.registry, s.nested = s.clone, d.happens(0.2, "registry"), d.happens(0.2, "nested")
		return s
	}
	s.clone.source = pick(d, "shared volume", claim(sharedPVC, false), claim(sharedPVC, false), claim(sharedPVC, false),
		corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/var/" + d.name}},
		corev1.VolumeSource{NFS: &corev1.NFSVolumeSource{Server: "nfs.example", Path: "/" + d.name}},
		corev1.VolumeSource{CSI: &corev1.CSIVolumeSource{Driver: "csi.example", VolumeAttributes: map[string]string{"share": d.name}}})
	if s.clone.route = drawRoute(d, "route"); s.clone.route == viaWorkspace && (s.clone.source.HostPath != nil || s.clone.source.NFS != nil) {
		s.clone.route = viaPodTemplate // a workspace cannot bind these
	}
	if s.view = s.clone; s.clone.source.PersistentVolumeClaim != nil && s.finally != cleans && d.happens(0.3, "read-only view") {
		s.view = volume{"view", viaWorkspace, claim(sharedPVC, true)}
	}
	return s
}

func configMapVolume(name string) corev1.VolumeSource {
	return corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{Name: name}}
}

// isLikeTheGuide reports whether a retest must reuse the clone, as in docs/guides/pull-requests.md.
func (s setup) isLikeTheGuide() bool {
	return s.clone.isTemplate() && s.finally != cleans && !s.nested && s.other.source.PersistentVolumeClaim == nil
}

// manifest returns the run of a build, and the Pipeline or Task that the run refers to, if any.
func (s setup) manifest(ns string, b *build) (m manifest, definition any) {
	if m = s.pipelineRun(b); b.standalone {
		m = onlyTask(pipelineRun(checking(b.revision(), "write="+commitFile+"=$(params.p)")))
	}
	m = m.with(crds.AnnotationCache, testTask+": deps="+cacheDir).with(crds.AnnotationCacheRepository, "registry.example/caches").
		annotated(b.annotations)
	if m.labels = b.labels; !b.supplied {
		return m, nil
	}
	supplied := crds.PipelineTaskMetadata{Labels: s.supplied.labels, Annotations: s.supplied.annotations}
	switch meta := s.supplied.object(ns, "ci"); {
	case b.standalone:
		definition, m.task.TaskSpec, m.task.TaskRef = &crds.Task{ObjectMeta: meta, Spec: *m.task.TaskSpec}, nil, &crds.TaskRef{Name: meta.Name}
	case s.suppliedOn == onDefinition:
		definition, m.pipeline.PipelineSpec, m.pipeline.PipelineRef = &crds.Pipeline{ObjectMeta: meta, Spec: *m.spec()}, nil, &crds.PipelineRef{Name: meta.Name}
	case s.suppliedOn == onTaskRunSpec:
		m.taskRunSpec(testTask).Metadata = &supplied
	default:
		t, _ := taskNamed(*m.spec(), testTask)
		if s.nested {
			t = t.PipelineSpec.Tasks[0]
		}
		t.TaskSpec.Metadata = supplied
	}
	return m, definition
}

// checking returns the task that tests the commit. It reads the cache, and adds a file of its own.
func checking(commit string, first ...string) taskBuilder {
	words := []string{"read=" + cacheDir, "write=" + cacheDir + "/$(context.taskRun.name)=$(params.p)", "check=" + commitFile, "sleep=2s"}
	t := pipelineTask(testTask, slices.Concat(first, words)...).withParam(commit)
	t.TaskSpec.Steps[0].Image += "@sha256:" + strings.Repeat("1", 64) // the simulation has no registry that could resolve a tag
	return t
}

func fetching(commit string, then ...string) taskBuilder {
	return pipelineTask(fetchTask, append([]string{"write=" + commitFile + "=$(params.p)"}, then...)...).withParam(commit)
}

func (s setup) pipelineRun(b *build) manifest {
	const revision = "$(params.revision)"
	m := pipelineRun().reusing(revision, fetchTask).expecting(Expect{Work: time.Minute, Runs: once(fetchTask, testTask, "last")})
	m.pipeline.Params, m.spec().Params = params("revision", b.revision()), crds.ParamSpecs{{Name: "revision", Type: crds.ParamTypeString}}
	if s.registry {
		m = m.with(crds.AnnotationWorkspaceRepository, "registry.example/workspaces")
	}
	// Of the volumes' names, only settingsName is a word that storage knows.
	fetch, other := m.mount(fetching(revision, s.other.name), s.clone, sourceDir, false), s.other
	if other.source.Secret != nil && other.name != settingsName {
		other.source.Secret = &corev1.SecretVolumeSource{SecretName: cmp.Or(b.annotations[pac.GitSecret], "git")}
	}
	if other.name != "" {
		fetch = m.mount(fetch, other, "/"+other.name, false)
	}
	m = m.withTasks(fetch, s.usingClone(m, checking(revision), !s.testWrites).after(fetchTask))
	switch s.finally {
	case cleans:
		m = m.withFinally(s.usingClone(m, pipelineTask("last", "write="+commitFile+"="), false))
	case onlyReads:
		m = m.withFinally(s.usingClone(m, pipelineTask("last", "read="+sourceDir), true))
	case mountsNoFile:
		m = m.withFinally(pipelineTask("last"))
	}
	return m
}

// usingClone gives a task of m the files that fetch wrote.
func (s setup) usingClone(m manifest, t taskBuilder, readOnly bool) taskBuilder {
	if !s.nested {
		return m.mount(t, s.view, sourceDir, readOnly)
	}
	inner := pipelineRun()
	inner.spec().Params = m.spec().Params
	outer := nestedTask(t.Name, inner.withTasks(inner.mount(t, s.view, sourceDir, readOnly)))
	outer.Params, outer.Workspaces = params("revision", "$(params.revision)"), []crds.WorkspacePipelineTaskBinding{{Name: s.view.name}}
	return outer
}

// visiting returns a run that mounts another run's PVC, and writes its own commit there unless it only reads.
func visiting(b *build, pvc string, through route, readOnly bool) manifest {
	t := fetching(b.commit)
	if readOnly {
		t = pipelineTask(fetchTask)
	}
	m := pipelineRun().expecting(Expect{Work: time.Minute, Runs: once(fetchTask)})
	// If the PVC is deleted first, only the timeout ends the run.
	m = m.withTasks(m.mount(t, volume{"theirs", through, claim(pvc, readOnly)}, sourceDir, readOnly).withTimeout(time.Minute))
	if b.standalone {
		m = onlyTask(m)
	}
	m.labels = b.labels
	return m.annotated(b.annotations)
}

// onlyTask turns a PipelineRun with one task into a TaskRun.
func onlyTask(m manifest) manifest {
	t := taskBuilder{m.spec().Tasks[0]}
	alone := t.alone().expecting(Expect{Work: time.Minute})
	alone.task.Params, alone.task.Timeout, alone.task.Workspaces = t.Params, t.Timeout, m.pipeline.Workspaces
	alone.task.PodTemplate = cmp.Or(m.pipeline.TaskRunTemplate.PodTemplate, m.taskRunSpec(t.Name).PodTemplate)
	return alone
}

// mount returns the task with v mounted at dir, and adds to m what that needs.
func (m manifest) mount(t taskBuilder, v volume, dir string, readOnly bool) taskBuilder {
	spec := &t.TaskSpec.TaskSpec
	switch v.route {
	case viaWorkspace:
		m.bind(v)
		t.Workspaces = append(t.Workspaces, crds.WorkspacePipelineTaskBinding{Name: v.name})
		spec.Workspaces = append(spec.Workspaces, crds.WorkspaceDeclaration{Name: v.name, MountPath: dir, ReadOnly: readOnly})
		return t
	case viaPodTemplate:
		addVolume(&m.pipeline.TaskRunTemplate.PodTemplate, v)
	case viaTaskRunSpecs:
		// The task's list replaces that of taskRunTemplate, so it repeats those volumes.
		if own := &m.taskRunSpec(t.Name).PodTemplate; *own == nil && m.pipeline.TaskRunTemplate.PodTemplate != nil {
			*own = clone(m.pipeline.TaskRunTemplate.PodTemplate)
		}
		addVolume(&m.taskRunSpec(t.Name).PodTemplate, v)
	default:
		spec.Volumes = append(spec.Volumes, corev1.Volume{Name: v.name, VolumeSource: v.source})
	}
	spec.Steps[0].VolumeMounts = append(spec.Steps[0].VolumeMounts, corev1.VolumeMount{Name: v.name, MountPath: dir, ReadOnly: readOnly})
	return t
}

// bind declares and binds a workspace of the pipeline, once.
func (m manifest) bind(v volume) {
	if slices.ContainsFunc(m.pipeline.Workspaces, func(b crds.WorkspaceBinding) bool { return b.Name == v.name }) {
		return
	}
	from := v.source
	binding := crds.WorkspaceBinding{
		Name: v.name, PersistentVolumeClaim: from.PersistentVolumeClaim, CSI: from.CSI, Secret: from.Secret, ConfigMap: from.ConfigMap, EmptyDir: from.EmptyDir,
	}
	if v.isTemplate() {
		binding.VolumeClaimTemplate = minimalPVC()
	}
	m.pipeline.Workspaces = append(m.pipeline.Workspaces, binding)
	m.spec().Workspaces = append(m.spec().Workspaces, crds.PipelineWorkspaceDeclaration{Name: v.name})
}

// addVolume adds v to a pod template, once. It creates the template if there is none.
func addVolume(template **crds.PodTemplate, v volume) {
	t := cmp.Or(*template, &crds.PodTemplate{})
	if *template = t; !slices.ContainsFunc(t.Volumes, func(other corev1.Volume) bool { return other.Name == v.name }) {
		t.Volumes = append(t.Volumes, corev1.Volume{Name: v.name, VolumeSource: v.source})
	}
}

// taskRunSpec returns a task's element of taskRunSpecs, and adds it if it is missing.
func (m manifest) taskRunSpec(task string) *crds.PipelineTaskRunSpec {
	i := slices.IndexFunc(m.pipeline.TaskRunSpecs, func(s crds.PipelineTaskRunSpec) bool { return s.PipelineTaskName == task })
	if i < 0 {
		i, m.pipeline.TaskRunSpecs = len(m.pipeline.TaskRunSpecs), append(m.pipeline.TaskRunSpecs, crds.PipelineTaskRunSpec{PipelineTaskName: task})
	}
	return &m.pipeline.TaskRunSpecs[i]
}

package rerunplan

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/mounted"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/formats/pac"
)

// Reads is the value of crds.StatusReads. It maps KIND/NAME to that object's objectstate.State.Digest, which is empty if the object did not exist.
// A definition from a resolver has a [RemoteName].
type Reads map[string]string

// These versions stand for an object that the API server or a resolver would not show.
const (
	Unreadable = "unreadable" // equal to no version, not even itself
	Unchecked  = "unchecked"  // equal to every version; for a preview by a user who has fewer permissions than the controller, or no resolvers
)

// RemoteName returns the name in [Reads] of a definition from a resolver. It is the reference as JSON.
func RemoteName(ref crds.ResolverRef) string {
	raw, _ := json.Marshal(ref) //nolint:errchkjson // it was decoded from JSON
	return string(raw)
}

// RemoteRef returns the reference in a [RemoteName]. ok is false for the name of an object in the cluster.
func RemoteRef(name string) (ref crds.ResolverRef, ok bool) {
	return ref, strings.HasPrefix(name, "{") && json.Unmarshal([]byte(name), &ref) == nil
}

// LoginsOf returns the key in [Reads] for the logins of a TaskRun's ServiceAccount. A run that had no logins does not record it.
func LoginsOf(run *crds.TaskRun) string {
	return mounted.Logins + "/" + cmp.Or(run.Spec.ServiceAccountName, "default")
}

// StoredReads returns the Reads in a run's status annotations. ok is false if they are missing or damaged.
func StoredReads(annotations map[string]string) (reads Reads, ok bool) {
	return reads, json.Unmarshal([]byte(annotations[crds.StatusReads]), &reads) == nil
}

// Record returns the status annotations that store r.
func (r Reads) Record() map[string]string {
	raw, _ := json.Marshal(collect.Merged(r, nil)) //nolint:errchkjson // strings always encode
	return map[string]string{crds.StatusReads: string(raw)}
}

// ObjectsOf returns the ConfigMaps and Secrets of a TaskRun's pod, as keys of Reads. It omits the git Secret of Pipelines-as-Code,
// which is new in every run and only gives access to the commit.
func ObjectsOf(run *crds.TaskRun, pod *corev1.PodSpec) []string {
	own := mounted.Object{Kind: mounted.Secret, Name: pac.GitSecretOf(run)}
	return collect.Map(slices.DeleteFunc(mounted.Objects(pod), func(o mounted.Object) bool { return o == own }), mounted.Object.String)
}

// checkReads compares what the reused tasks have read with the cluster.
func (v *verifier) checkReads() (all Reads, obstacle string, _ error) {
	all, current := Reads{}, Reads{}
	for _, e := range v.executions {
		reads, recorded := v.readsOf(e)
		if !recorded {
			return nil, fmt.Sprintf("%s did not record which definitions, ConfigMaps and Secrets it read", e.name), nil
		}
		for _, object := range slices.Sorted(maps.Keys(reads)) {
			kind, name, _ := strings.Cut(object, "/")
			if _, known := current[object]; !known {
				version, err := v.Version(kind, name)
				if err != nil {
					return nil, "", err
				}
				current[object] = version
			}
			if change := describeChange(kind, name, reads[object], current[object]); change != "" {
				return nil, change, nil
			}
			all[object] = reads[object]
		}
	}
	return all, "", nil
}

// describeChange returns "" if a task that read the version before would do the same with the version now.
func describeChange(kind, name, before, now string) string {
	subject, cause := fmt.Sprintf("%s %q", kind, name), "the controller needs RBAC permission to get it"
	if ref, ok := RemoteRef(name); ok {
		subject, cause = fmt.Sprintf("a %s from the resolver %q", kind, ref.Resolver), "the resolver has failed"
	} else if kind == mounted.Logins {
		subject = fmt.Sprintf("a login of ServiceAccount %q", name)
	}
	switch isDefinition := kind == crds.KindPipeline || kind == crds.KindTask || kind == crds.KindStepAction; {
	case now == "" && isDefinition: // it is deleted, so no other version of it could run
		return ""
	case now == Unchecked, before == Unchecked:
		return ""
	case now == Unreadable, before == Unreadable:
		return subject + " may have changed; " + cause
	case before == "" && now != "" && kind == mounted.Logins: // it is new, or an earlier release ran the task
		return fmt.Sprintf("ServiceAccount %q has a login that a succeeded task did not record", name)
	case now != before:
		return subject + " has changed since a succeeded task read it"
	default:
		return ""
	}
}

// readsOf returns what an execution has read, if it is reused. Tekton and releases before 0.8.0 record nothing.
func (v *verifier) readsOf(e execution) (_ Reads, recorded bool) {
	switch {
	case e.verified:
		return StoredReads(v.source.Status.Annotations)
	case e.reused && e.nested != nil:
		reads, ok := StoredReads(e.nested.Status.Annotations)
		return reads, ok || runinfo.PipelineRef(e.nested) == nil
	case e.reused && e.taskRun != nil:
		reads, ok := StoredReads(e.taskRun.Status.Annotations)
		return collect.Merged(Reads{LoginsOf(e.taskRun): ""}, reads), ok || !namesDefinitions(e.taskRun) && len(ObjectsOf(e.taskRun, e.declaredPod())) == 0
	default:
		return nil, true
	}
}

func namesDefinitions(run *crds.TaskRun) bool {
	steps := cmp.Or(run.Spec.TaskSpec, &crds.TaskSpec{}).Steps
	return run.Spec.TaskRef != nil || slices.ContainsFunc(steps, func(step crds.Step) bool { return step.Ref != nil })
}

// declaredPod returns a pod with the volumes and environment variables that e's TaskRun declares.
func (e execution) declaredPod() *corev1.PodSpec {
	spec, pod := cmp.Or(e.taskRun.Status.TaskSpec, &crds.TaskSpec{}), &corev1.PodSpec{}
	add := func(env []corev1.EnvVar, from []corev1.EnvFromSource) {
		pod.Containers = append(pod.Containers, corev1.Container{Env: env, EnvFrom: from})
	}
	for _, step := range spec.Steps {
		add(step.Env, step.EnvFrom)
	}
	for _, sidecar := range spec.Sidecars {
		add(sidecar.Env, sidecar.EnvFrom)
	}
	if spec.StepTemplate != nil {
		add(spec.StepTemplate.Env, spec.StepTemplate.EnvFrom)
	}
	add(cmp.Or(e.taskRun.Spec.PodTemplate, &crds.PodTemplate{}).Env, nil)
	pod.Volumes = collect.Map(e.volumes, func(v volume) corev1.Volume { return corev1.Volume{VolumeSource: v.VolumeSource} })
	return pod
}

// reboundWorkspace names a workspace of a reused task that the new run binds to something else.
func (v *verifier) reboundWorkspace() string {
	bindings := func(run *crds.PipelineRun) map[string]volume {
		byName := map[string]volume{}
		for _, b := range run.Spec.Workspaces {
			if b.Secret != nil && strings.HasPrefix(b.Secret.SecretName, pac.GitSecretPrefix) {
				b.Secret = &corev1.SecretVolumeSource{}
			}
			byName[b.Name] = boundVolume(b)
		}
		return byName
	}
	before, now := bindings(v.source), bindings(v.Run)
	for _, declared := range slices.Concat(v.source.Spec.Workspaces, v.Run.Spec.Workspaces) {
		a, b := before[declared.Name], now[declared.Name]
		// A new size or medium does not change what an emptyDir holds.
		bothEmptyDirs := a.EmptyDir != nil && b.EmptyDir != nil
		isUnchanged := a.description == b.description && a.subPath == b.subPath && collect.Same(a.VolumeSource, b.VolumeSource)
		if bothEmptyDirs || isUnchanged {
			continue
		}
		for _, e := range v.executions {
			if e.reused && mayUseWorkspace(e.task.PipelineTask, declared.Name) {
				return fmt.Sprintf("task %q had another binding of the workspace %q", e.task.Name, declared.Name)
			}
		}
	}
	return ""
}

// otherPodSettings names a reused task to which the new run gives another ServiceAccount or pod template.
func (v *verifier) otherPodSettings() string {
	for _, e := range v.executions {
		if e.reused && podSettings(v.source, e.task.Name) != podSettings(v.Run, e.task.Name) {
			return fmt.Sprintf("task %q had another ServiceAccount or pod template; use taskRunSpecs to change only those of the remaining tasks", e.task.Name)
		}
	}
	return ""
}

// podSettings returns a text that identifies the ServiceAccount and the pod templates that a run gives to a task.
func podSettings(run *crds.PipelineRun, task string) string {
	account, templates := run.Spec.TaskRunTemplate.ServiceAccountName, []*crds.PodTemplate{cmp.Or(run.Spec.TaskRunTemplate.PodTemplate, &crds.PodTemplate{})}
	for _, spec := range run.Spec.TaskRunSpecs {
		if spec.PipelineTaskName != task {
			continue
		}
		if account = cmp.Or(spec.ServiceAccountName, account); spec.PodTemplate != nil {
			templates = append(templates, spec.PodTemplate)
		}
	}
	raw, _ := json.Marshal(templates) //nolint:errchkjson // they were decoded from JSON
	return cmp.Or(account, "default") + gitSecretName.ReplaceAllString(string(raw), "")
}

var gitSecretName = regexp.MustCompile(pac.GitSecretPrefix + `[a-z0-9]+`)

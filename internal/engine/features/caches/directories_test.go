package caches

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/imageconfig"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/buildcache"
	"millrace/internal/formats/cachespec"
	"millrace/test/util/fixture"
	"millrace/test/util/require"
)

var onMain = buildcache.Scope{Kind: buildcache.Branch, Name: "main"}

// A registry gives the digest of each image tag. It cannot look up other tags.
type registry struct {
	digests  map[string]string
	isMirror bool
}

func (r registry) lookUp(image string) pod.ImageLookup {
	digest, found := r.digests[image]
	if !found {
		return pod.ImageLookup{Err: errors.New("no answer")}
	}
	result := imageconfig.Image{Digest: digest}
	if name, _, _ := strings.Cut(image, ":"); !r.isMirror {
		result.Pinned = name + "@" + digest
	}
	return pod.ImageLookup{Image: result}
}

// podFor builds the pod of a task that caches /cache/deps. The task has these fields, and an emptyDir named shared.
func (r registry) podFor(t *testing.T, record *crds.ResolutionRequest, task string) *corev1.Pod {
	t.Helper()
	run := fixture.TaskRun(t, `{taskSpec: {volumes: [{name: shared, emptyDir: {}}], stepTemplate: {command: [c]}, `+task+`}}`)
	in := pod.Input{Run: run, Spec: run.Spec.TaskSpec, Images: map[string]pod.ImageLookup{}}
	in.Config.Features = []pod.Feature{TaskRuns(nil, nil).Pod}
	in.Notes.Put([]cache{{Use: buildcache.ChooseDirectory(record, onMain, "r", "deps", time.Now()), Dir: "/cache/deps"}})
	for _, image := range fixture.Must(pod.Build(in)).MissingImages {
		in.Images[image] = r.lookUp(image)
	}
	return fixture.Must(pod.Build(in)).Pod
}

func recordOf(saved ...buildcache.Entry) *crds.ResolutionRequest {
	record := &crds.ResolutionRequest{}
	record.Status.Annotations = map[string]string{}
	for key, value := range fixture.Must(buildcache.Changes(record, saved, time.Now())) {
		record.Status.Annotations[key] = *value
	}
	return record
}

func TestDirectoryIsRestoredOnlyForTheImagesThatSavedIt(t *testing.T) {
	const withSidecar = `steps: [{image: "node:20", volumeMounts: [{name: shared, mountPath: /cache}]}], sidecars: [{command: [c], `
	const mounts = `volumeMounts: [{name: shared, mountPath: /data}]}]`
	for name, test := range map[string]struct {
		saves, restores string
		tagMoves, hit   bool
	}{
		"same image":           {saves: `steps: [{image: "node:20"}]`, restores: `steps: [{image: "node:20"}]`, hit: true},
		"more steps of it":     {saves: `steps: [{image: "node:20"}]`, restores: `steps: [{image: "node:20"}, {image: "node:20"}]`, hit: true},
		"same digest":          {saves: `steps: [{image: "private@sha256:1"}]`, restores: `steps: [{image: "private@sha256:1"}]`, hit: true},
		"other digest":         {saves: `steps: [{image: "private@sha256:1"}]`, restores: `steps: [{image: "private@sha256:2"}]`},
		"other tag":            {saves: `steps: [{image: "node:20"}]`, restores: `steps: [{image: "node:22"}]`},
		"moved tag":            {saves: `steps: [{image: "node:20"}]`, restores: `steps: [{image: "node:20"}]`, tagMoves: true},
		"a later step changes": {saves: `steps: [{image: git}, {image: "node:20"}]`, restores: `steps: [{image: git}, {image: "node:22"}]`},
		"one of three steps changes": {
			saves:    `steps: [{image: "node:20"}, {image: "node:20"}, {image: "node:22"}]`,
			restores: `steps: [{image: "node:20"}, {image: "node:22"}, {image: "node:22"}]`,
		},
		"a sidecar that can write": {saves: withSidecar + `image: git, ` + mounts, restores: withSidecar + `image: "node:22", ` + mounts},
		"another sidecar":          {saves: withSidecar + `image: git}]`, restores: withSidecar + `image: private}]`, hit: true},
	} {
		for _, isMirror := range []bool{false, true} {
			r := registry{digests: map[string]string{"node:20": "sha256:20", "node:22": "sha256:22", "git": "sha256:9"}, isMirror: isMirror}
			first := usesOf(r.podFor(t, recordOf(), test.saves))[0]
			record := recordOf(first.Saved(cachespec.Report{Digest: "files", Arch: "amd64"}, "build", 1, time.Now()))
			if test.tagMoves {
				r.digests["node:20"] = "sha256:21"
			}
			if got := usesOf(r.podFor(t, record, test.restores))[0].StoredFor("amd64").Digest == "files"; got != test.hit {
				t.Errorf("%s, with a mirror: %t: the cache is restored: %t", name, isMirror, got)
			}
		}
	}
}

func TestStepRunsTheImageThatItsCacheIsFor(t *testing.T) {
	r := registry{digests: map[string]string{"node:20": "sha256:20"}}
	require.Equal(t, r.podFor(t, recordOf(), `steps: [{image: "node:20"}]`).Spec.Containers[0].Image, "node@sha256:20")
	r.isMirror = true
	require.Equal(t, r.podFor(t, recordOf(), `steps: [{image: "node:20"}]`).Spec.Containers[0].ImagePullPolicy, corev1.PullAlways)
}

func TestTaskWithAnUnknownImageGetsAnEmptyDirectory(t *testing.T) {
	r := registry{digests: map[string]string{"node:20": "sha256:20"}}
	for _, step := range []string{`{image: private}`, `{image: "node:20", imagePullPolicy: Never}`} {
		p := r.podFor(t, recordOf(), `steps: [{image: "node:20"}, `+step+`]`)
		require.Equal(t, len(usesOf(p)), 0)
		require.Equal(t, strings.Contains(p.Annotations[crds.AnnotationCacheWarnings], "name the image by digest"), true)
		require.Equal(t, slices.ContainsFunc(p.Spec.Containers[0].VolumeMounts, func(m corev1.VolumeMount) bool { return m.MountPath == "/cache/deps" }), true)
	}
}

func TestDirectoryThatAnEarlierReleaseSavedIsAMiss(t *testing.T) {
	for _, platform := range []string{"", "amd64"} {
		record := recordOf(buildcache.Entry{Name: "deps", Scope: onMain, Repository: "r", Platform: platform, Digest: "files", Started: time.Now()})
		p := registry{}.podFor(t, record, `steps: [{image: "node@sha256:20"}]`)
		require.Equal(t, usesOf(p)[0].StoredFor("amd64"), cachespec.Stored{})
		require.Equal(t, p.Annotations[crds.AnnotationCacheWarnings], "")
	}
}

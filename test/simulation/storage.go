package simulation

import (
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// storage models the files in volumes and in the OCI registry. These words in a step's arguments use the files:
//
//	write=PATH=CONTENT   writes a file; an empty content stands for its removal, and branchHead for the build's commit
//	read=DIRECTORY       reads every file there
//	check=PATH           reads a file, and fails if it holds a broken commit or the run is flaky; a missing file passes
//	settings             fails if the team's ConfigMap or Secret is broken
//
// It also models what the workload Deployments has outside the cluster:
//
//	deploy=REGION        puts the run's commit on the staging server
//	teardown=REGION      removes the deployment
//	smoke=REGION         fails unless the server has a good commit
//	scan                 fails if a vulnerability is known
//	publish              fails if the run is flaky
//
// World.mu guards all of it.
type storage struct {
	w        *World
	volumes  map[string]files      // by the name that volumeID returns
	registry map[string]files      // by namespace and digest
	server   map[string]deployment // by region
	started  map[*Pod]int          // the value of clock when a pod's first step started
	clock    int                   // counts the writes
}

// files maps paths to files.
type files map[string]file

// A file keeps its writer when a transfer copies it.
type file struct {
	content string
	writer  *Pod // nil if the file does not exist
	written int  // the value of storage.clock after the write
}

// A fileRead records that a step has read a file.
type fileRead struct {
	file

	path    string // in the step's container
	checked bool   // the file decided whether the step passed
}

// newStorage returns nil if the workload has no files.
func (w *World) newStorage() kubelet.Files {
	if !w.workload.files {
		return nil
	}
	s := &storage{w: w, volumes: map[string]files{}, registry: map[string]files{}, server: map[string]deployment{}, started: map[*Pod]int{}}
	w.listen(func(e apiserver.Exchange) {
		if e.Resource == "persistentvolumeclaims" && created(e) { // a recreated PVC is empty
			delete(s.volumes, "PVC "+e.Key.String())
		}
	})
	return s
}

// volumeID returns a name that is equal for two volumes if they hold the same files.
func volumeID(pod *corev1.Pod, v corev1.Volume) string {
	switch {
	case v.PersistentVolumeClaim != nil:
		return "PVC " + keyOf(pod.Namespace, v.PersistentVolumeClaim.ClaimName).String()
	case v.HostPath != nil, v.NFS != nil, v.CSI != nil:
		return text(v.VolumeSource)
	default:
		return string(pod.UID) + " " + v.Name
	}
}

// A place is a file or directory in a volume.
type place struct {
	volume   files
	path     string // absolute, from the volume's root
	readOnly bool
}

// find returns where a container's path leads. A path outside the mounts leads to the container's own file system.
func (s *storage) find(pod *corev1.Pod, c corev1.Container, name string) place {
	var mount corev1.VolumeMount
	for _, m := range c.VolumeMounts {
		if strings.HasPrefix(name+"/", m.MountPath+"/") && len(m.MountPath) > len(mount.MountPath) {
			mount = m
		}
	}
	volume := corev1.Volume{Name: "root of " + c.Name}
	if i := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name }); i >= 0 {
		volume = pod.Spec.Volumes[i]
	}
	id := volumeID(pod, volume)
	if s.volumes[id] == nil {
		s.volumes[id] = files{}
	}
	readOnly := mount.ReadOnly || volume.PersistentVolumeClaim != nil && volume.PersistentVolumeClaim.ReadOnly
	return place{s.volumes[id], path.Join("/", mount.SubPath, strings.TrimPrefix(name, mount.MountPath)), readOnly}
}

// list returns a copy of the files below a directory, by relative path.
func (p place) list() files {
	below := files{}
	for name, f := range p.volume {
		if relative, ok := strings.CutPrefix(name, strings.TrimSuffix(p.path, "/")+"/"); ok {
			below[relative] = f
		}
	}
	return below
}

// add copies files into a directory.
func (p place) add(more files) {
	for name, f := range more {
		p.volume[path.Join(p.path, name)] = f
	}
}

// Step implements kubelet.Files.
func (s *storage) Step(start kubelet.StepStart) (ok bool) {
	s.w.record(func(f *Facts) {
		pod := f.podsByUID[start.UID]
		c := pod.last.Spec.Containers[slices.IndexFunc(pod.last.Spec.Containers, func(c corev1.Container) bool { return c.Name == start.Container })]
		if _, ok := s.started[pod]; !ok {
			s.started[pod] = s.clock
		}
		ok = !slices.ContainsFunc(start.Words, func(word string) bool { return !s.execute(pod, c, word) })
	})
	return ok
}

func (s *storage) execute(pod *Pod, c corev1.Container, word string) (ok bool) {
	verb, rest, _ := strings.Cut(word, "=")
	name, content, _ := strings.Cut(rest, "=")
	switch verb {
	case "write":
		if content == branchHead {
			content = s.w.facts.buildOf(pod).commit
		}
		return s.write(pod, s.find(pod.last, c, name), content)
	case "settings":
		return !s.w.facts.buildOf(pod).team.hasBrokenSettings(time.Now())
	case "deploy":
		s.server[name] = deployment{commit: s.w.facts.deliveryOf(pod).commit, writer: pod, at: time.Now()}
	case "teardown":
		s.server[name] = deployment{writer: pod, at: time.Now()}
	case "smoke":
		found := s.server[name]
		pod.tested = append(pod.tested, found)
		return found.commit != "" && !isBroken(found.commit)
	case "scan":
		return !s.w.facts.deliveryOf(pod).advisory
	case "publish":
		return !s.w.facts.deliveryOf(pod).flaky
	case "read":
		found := s.find(pod.last, c, name).list()
		for _, relative := range slices.Sorted(maps.Keys(found)) {
			pod.reads = append(pod.reads, fileRead{file: found[relative], path: path.Join(name, relative)})
		}
	case "check":
		p := s.find(pod.last, c, name)
		pod.reads = append(pod.reads, fileRead{p.volume[p.path], name, true})
		found := p.volume[p.path].content
		if strings.HasPrefix(found, untidyCommit) {
			s.write(pod, p, "the corrected "+found)
		}
		return !isBroken(found) && !s.w.facts.buildOf(pod).flaky
	}
	return true
}

func (s *storage) write(pod *Pod, p place, content string) (ok bool) {
	if !p.readOnly {
		s.clock++
		p.volume[p.path] = file{content, pod, s.clock}
	}
	return !p.readOnly
}

// ChangedFile implements kubelet.Files.
func (s *storage) ChangedFile(uid types.UID, c corev1.Container, dir string) (changed string) {
	s.w.record(func(f *Facts) {
		pod := f.podsByUID[uid]
		started, ran := s.started[pod]
		for name, found := range s.find(pod.last, c, dir).list() {
			if ran && found.written > started {
				changed = max(changed, path.Join(dir, name))
			}
		}
	})
	return changed
}

// Transfer implements kubelet.Files.
func (s *storage) Transfer(uid types.UID, c corev1.Container) (message string, ok bool) {
	s.w.record(func(f *Facts) {
		switch pod, command := f.podsByUID[uid].last, c.Args[len(c.Args)-1]; command {
		case "pull", "push":
			message = s.moveWorkspaces(pod, c, command)
		default:
			message = s.moveCaches(pod, c, command)
		}
	})
	return message, true
}

// flagValues returns the values of a flag that may be repeated.
func flagValues(c corev1.Container, flag string) (values []string) {
	args := kubelet.Expand(c.Args, nil)
	for i, arg := range args {
		if arg == flag {
			values = append(values, args[i+1])
		}
	}
	return values
}

// moveWorkspaces pulls or pushes registry workspaces. Its digests have the form that kubelet.Authors reads.
func (s *storage) moveWorkspaces(pod *corev1.Pod, c corev1.Container, command string) (message string) {
	outputs := map[string]string{}
	for i, workspace := range flagValues(c, "-workspace") {
		name, inputs, _ := strings.Cut(workspace, "=")
		dir, prefix := s.find(pod, c, fmt.Sprint("/tekton/transfer/", i)), pod.Namespace+" "+name+" "
		if command == "push" {
			outputs[name] = strings.Join(slices.Compact(slices.Sorted(slices.Values(append(kubelet.Authors(pod.Spec)[name], pod.Name)))), "+")
			s.registry[prefix+outputs[name]] = dir.list()
			continue
		}
		// A later state has more authors, and so a longer digest.
		for _, digest := range slices.SortedStableFunc(strings.SplitSeq(inputs, ","), func(a, b string) int { return len(a) - len(b) }) {
			dir.add(s.registry[prefix+digest])
		}
	}
	if command == "pull" {
		return ""
	}
	return text(map[string]any{"outputs": outputs, "seconds": 0.5})
}

// A cacheJob holds what the model reads of cachespec.Job. All nodes have one architecture, so the preferred digest always applies.
type cacheJob struct {
	Name     string `json:"name"`
	Volume   string `json:"volume"`
	Path     string `json:"path"`
	Digest   string `json:"digest"`
	ReadOnly bool   `json:"readOnly"`
}

// moveCaches restores or saves build caches, and returns a cachespec.Report for each.
func (s *storage) moveCaches(pod *corev1.Pod, c corev1.Container, command string) (message string) {
	var jobs []cacheJob
	if err := json.Unmarshal([]byte(flagValues(c, "-caches")[0]), &jobs); err != nil {
		s.w.reporter("the model")(fmt.Sprintf("cannot read the caches of pod %s: %v", pod.Name, err))
	}
	reports := make([]map[string]any, len(jobs))
	for i, job := range jobs {
		dir, id := s.find(pod, c, path.Join(job.Volume, job.Path)), string(pod.UID)+" "+job.Name
		saved := s.registry[pod.Namespace+" "+job.Digest]
		reports[i] = map[string]any{"name": job.Name, "arch": "amd64", "hit": saved != nil}
		switch {
		case s.w.draws.happens(cacheFails, 0.05, command+" "+id):
			s.w.facts.Faults[cacheFails]++
			reports[i]["hit"], reports[i]["warning"] = false, kubelet.TransferError
		case command == "restore":
			dir.add(saved)
		case !job.ReadOnly:
			digest := fmt.Sprintf("sha256:%064x", len(s.registry))
			s.registry[pod.Namespace+" "+digest] = dir.list()
			reports[i]["digest"], reports[i]["size"] = digest, len(dir.list())
		}
	}
	return text(reports)
}

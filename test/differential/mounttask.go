package differential

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// printView is a script that prints a container's user, mounts and files, except for the controller's internal mounts. It then
// writes a file to each mount, so that the output of later containers shows which mounts share a volume.
// Generated workingDirs that must be created are named "wd". The script omits their mode and owner, because Tekton and Millrace differ on those.
const printView = `set +e; exec 2>/dev/null
echo "user ` + "`id -u` groups `id -G`" + ` in $PWD with HOME $HOME"
mounts() { awk '$5 ~ "^/(workspace|src|data|config|mnt|root|etc/app|tekton/(home|results|creds))" ` +
	`{ print $5, substr($6, 1, 2), $(NF-2) }' /proc/self/mountinfo; }
files() { find /workspace /src /data /config /etc/app.conf /mnt /root /tmp /tekton/home /tekton/results /tekton/creds* \
  \( -name '..*' -o -path '/mnt/image/*' \) -prune -o "$@" -print; }
mounts | sed 's/^/mount /'
files -name wd
files ! -name wd | xargs stat -Lc '%n is a %F, %a, %u:%g'
files ! -type d ! -name token | xargs grep -Hs ''
mounts | while read -r dir rest; do echo "$dir" >>"$dir/from-$ME" || echo "cannot write to $dir"; done
`

// parentPaths returns the mount paths that may have other mounts below them. The generator mounts only writable volumes at these
// paths, because Tekton and Millrace differ if a read-only volume lacks the directory for a nested mount. It also never spells one path
// in two ways, such as /data and /data/, because the controllers differ on that too.
func parentPaths() []string { return []string{"/data", "/workspace", "/tekton/home"} }
func leafPaths() []string {
	return []string{"/config", "/data/sub", "/workspace/src/sub", "/tekton/home/.docker", "/root/.ssh"}
}

const sourceVolume = "$(workspaces.src.volume)"

// A volume is a volume that a container can mount by name.
type volume struct {
	name string
	source
}

// A mountTask generates a Task whose containers mount volumes and workspaces, and print what they see.
type mountTask struct {
	*mountRun

	name     string
	spec     object
	volumes  []volume
	declared []declaredWorkspace
	shared   []string // the paths of the workspaces that every container mounts
	// unshared holds the mount paths at which one step may see a different volume than another step.
	unshared []string

	showsImplicit  bool     // a sidecar mounts Tekton's implicit /workspace volume at another path
	templateMounts []string // the paths of the stepTemplate's volumeMounts
}

type declaredWorkspace struct {
	boundWorkspace

	path     string
	isolated bool // containers may list the workspace in their workspaces field; if any do, only those containers mount it
}

// addTask generates a Task and sets it as the taskSpec or taskRef of caller, which is a TaskRun spec or a pipeline task.
func (r *mountRun) addTask(c chooser, name string, caller object) {
	t := &mountTask{mountRun: r, name: name, spec: object{}, volumes: slices.Clone(r.podVolumes)}
	embedded := !c.chance("ref", 25)
	t.declareWorkspaces(c.at("workspaces"), embedded)
	for _, v := range c.at("volumes").some(50, "v1", "v2", "v3") {
		c := c.at("volumes").at(v)
		t.volumes = append(t.volumes, r.addVolume(c, t.spec, name+"-"+v, longName(c, v, 63)))
	}
	if c.chance("workspaceVolume", 15) {
		t.volumes = append(t.volumes, volume{name: sourceVolume})
	}
	t.addContainers(c)
	(&task{generator: r.generator, name: name, spec: t.spec}).addTo(caller, embedded)
}

func (g *generator) addVolume(c chooser, to object, claim, name string) volume {
	v := volume{name, g.volumeSource(c, claim)}
	v.fields["name"] = name
	to.add("volumes", v.fields)
	return v
}

func (t *mountTask) declareWorkspaces(c chooser, embedded bool) {
	for i, bound := range t.workspaces {
		c, short := c.at(bound.name[:3]), bound.name[:3]
		w, declaration := declaredWorkspace{boundWorkspace: bound, path: "/workspace/" + bound.name}, object{"name": bound.name}
		if embedded && w.binding != nil && c.chance("propagated", 10) {
			t.declared, t.shared = append(t.declared, w), append(t.shared, w.path)
			continue
		}
		if w.binding == nil || c.chance("optional", 15) {
			declaration["optional"] = true
		}
		if i > 0 && c.chance("readOnly", 25) {
			declaration["readOnly"], w.readOnly = true, true
		}
		if c.chance("mountPath", 30) {
			dir := pick(c, "parent", "/mnt/", "/data/", "/tekton/home/", "") + short
			declaration["mountPath"], w.path = dir, path.Join("/", dir)
			if !path.IsAbs(dir) && short != "src" { // a relative path resolves from /, and printView lists /src and /mnt, but not /cac or /cfg
				declaration["mountPath"], w.path = "mnt/"+short, "/mnt/"+short
			}
		}
		if w.isolated = c.chance("isolated", 40); w.isolated {
			t.unshared = append(t.unshared, w.path)
		} else if w.binding != nil {
			t.shared = append(t.shared, w.path)
		}
		t.spec.add("workspaces", declaration)
		t.declared = append(t.declared, w)
	}
}

func (t *mountTask) addContainers(c chooser) {
	if c.chance("stepTemplate", 35) {
		c, template := c.at("stepTemplate"), object{}
		t.templateMounts = t.addMounts(c, template, nil)
		t.addSecurityContext(c, template)
		t.account.addHome(c, template, t.sourcePath(nil), 40)
		t.spec["stepTemplate"] = template
	}
	names := c.atLeastOne(60, "s1", "s2", "s3", "s4", "s5", "s6") // from four steps, the pod has other volumes
	steps := make([]object, 0, len(names))
	for _, name := range names {
		steps = append(steps, t.step(c.at(name), name, steps))
	}
	for _, name := range c.some(15, "side1", "side2") {
		t.addSidecar(c.at(name), name, steps[len(steps)-1])
	}
	for i, step := range steps {
		t.addWorkingDir(c.at(names[i]), step, len(steps) == 1)
		moveScript(c.at(names[i]), step, "command")
		t.spec.add("steps", step)
	}
}

func (t *mountTask) step(c chooser, name string, earlier []object) object {
	step := t.container(c, name, false)
	t.account.addHome(c, step, t.sourcePath(step), 45)
	// Edit a file in HOME only if all steps run as one user. If another user's credentials replace the file, Tekton and Millrace differ.
	if t.oneUser && c.chance("editsHome", 20) {
		appendScript(step, `echo "# $ME" >>"$HOME/.gitconfig"`)
	}
	if len(earlier) > 0 && c.chance("exitCode", 40) {
		appendScript(step, fmt.Sprintf(`cat '$(steps.step-%s.exitCode.path)' || echo no exit code; echo`, earlier[0]["name"]))
	}
	if len(earlier) > 0 && earlier[0]["results"] != nil {
		step.add("env", object{"name": "EARLIER", "value": fmt.Sprintf("$(steps.%s.results.out)", earlier[0]["name"])})
		appendScript(step, `echo "earlier: $EARLIER"`)
	}
	if c.chance("result", 25) {
		step.add("results", object{"name": "out"})
		appendScript(step, `printf "$ME" >$(step.results.out.path)`)
	}
	appendScript(step, "true")
	return step
}

// addSidecar adds a sidecar that runs printView when the last step signals it. The last step prints the sidecar's output, because
// Tekton does not keep a sidecar's log.
func (t *mountTask) addSidecar(c chooser, name string, last object) {
	sidecar, exchange := t.container(c, name, true), object{"name": name, "mountPath": "/" + name}
	sidecar["script"] = fmt.Sprintf("until [ -e /%[1]s/go ]; do sleep 0.2; done\n(\n%[2]s) >/%[1]s/view || true\ntouch /%[1]s/done\n", name, sidecar["script"])
	appendScript(last, fmt.Sprintf("touch /%[1]s/go; until [ -e /%[1]s/done ]; do sleep 0.2; done; sed 's/^/%[1]s: /' /%[1]s/view", name))
	sidecar.add("volumeMounts", exchange)
	last.add("volumeMounts", exchange)
	t.spec.add("volumes", object{"name": name, "emptyDir": object{}})
	if c.chance("implicitVolume", 20) {
		implicit := pick(c, "implicit", "workspace", "home")
		sidecar.add("volumeMounts", object{"name": "tekton-internal-" + implicit, "mountPath": "/mnt/implicit"})
		t.showsImplicit = t.showsImplicit || implicit == "workspace"
	}
	if c.chance("workingDir", 20) {
		sidecar["workingDir"] = pick(c, "dir", "/tmp/wd", "/data/wd")
	}
	moveScript(c, sidecar, "command", "args")
	t.spec.add("sidecars", sidecar)
}

// container returns a step or a sidecar.
func (t *mountTask) container(c chooser, name string, isSidecar bool) object {
	container := object{"name": longName(c, name, 63), "image": image, "script": "ME=" + t.name + "-" + name + "\n" + printView}
	t.addSecurityContext(c, container)
	var alsoAt []string
	if isSidecar { // only a sidecar may mount a volume at a workspace's path; admission rejects this for a step
		alsoAt = t.shared
	}
	taken := t.addMounts(c, container, alsoAt)
	// Tekton and Millrace differ if a step has a workspace and a volumeMount at the same path, and also inherits any mount from
	// the stepTemplate or the Task's workspaces. Avoid that case.
	lists := func(w declaredWorkspace) bool {
		return w.isolated && c.at("workspaces").at(w.name[:3]).chance("listed", 65)
	}
	inherits := len(t.templateMounts) > 0 || slices.ContainsFunc(t.declared, func(w declaredWorkspace) bool { return w.binding != nil && !lists(w) })
	mayConflict := isSidecar || !inherits
	for _, w := range t.declared {
		c, usage := c.at("workspaces").at(w.name[:3]), object{"name": w.name}
		if lists(w) {
			at := t.mountPath(c, w.readOnly, slices.Concat(t.shared, taken))
			if c.chance("mountPath", 60) && (mayConflict || !slices.Contains(slices.Concat(taken, t.templateMounts), at)) && !t.differsAt(container, w, at) {
				usage["mountPath"], t.unshared = at, append(t.unshared, at)
				t.hidesWorkspace = t.hidesWorkspace || w.binding != nil && slices.Contains(taken, at)
				taken = append(taken, at)
			}
			container.add("workspaces", usage)
		}
		appendScript(container, fmt.Sprintf(`echo '%s: $(workspaces.%[1]s.bound) at $(workspaces.%[1]s.path)'`, w.name))
	}
	return container
}

// differsAt reports whether mounting workspace w at the given path would make Tekton and Millrace differ. That happens if w's volume
// is already mounted at the path. It also happens if another workspace at the path is read-only, uses a PVC or may have a subPath.
func (t *mountTask) differsAt(container object, w declaredWorkspace, at string) bool {
	mounts, _ := container["volumeMounts"].([]any)
	usages, _ := container["workspaces"].([]any)
	isSource := w.name == "src" || w.binding["persistentVolumeClaim"] != nil
	return isSource && slices.ContainsFunc(slices.Concat(mounts, usages), func(item any) bool {
		other, _ := item.(object)
		return other["mountPath"] == at && (other["name"] == sourceVolume || other["name"] == "src")
	}) || slices.ContainsFunc(t.declared, func(other declaredWorkspace) bool {
		return other.path == at && (other.readOnly || other.binding["subPath"] != nil || other.binding["persistentVolumeClaim"] != nil || t.inPipeline)
	})
}

// addMounts adds volumeMounts for a random subset of the Task's volumes, and returns the mount paths. The paths are distinct.
func (t *mountTask) addMounts(c chooser, to object, alsoAt []string) (paths []string) {
	for _, v := range t.volumes {
		c := c.at("mounts").at(v.name[:2])
		if !c.chance("mounted", 50) {
			continue
		}
		mount := object{"name": v.name}
		readOnly := v.fields["hostPath"] != nil || c.chance("readOnly", 20)
		at := t.mountPath(c, readOnly || v.readOnly, alsoAt)
		switch {
		case v.fields["image"] != nil:
			at = "/mnt/image"
		case v.fields["hostPath"] != nil:
			at = "/mnt/host"
		case v.fields["secret"] != nil && !strings.Contains(fmt.Sprint(v.fields), "renamed") && c.chance("file", 40):
			at, mount["subPath"] = "/etc/app.conf", "A"
		default:
			addSubPath(c, mount)
		}
		if readOnly {
			mount["readOnly"] = true
		}
		if !slices.Contains(paths, at) { // Do not generate two volumeMounts with one path: Tekton and Millrace differ there.
			mount["mountPath"], paths = at, append(paths, at)
			to.add("volumeMounts", mount)
		}
	}
	t.unshared = append(t.unshared, paths...)
	return paths
}

// mountPath returns a random mount path. It sometimes picks one from inUse, so that two mounts collide.
func (t *mountTask) mountPath(c chooser, readOnly bool, inUse []string) string {
	paths := leafPaths()
	if !readOnly {
		paths = append(paths, parentPaths()...)
	}
	inUse = slices.DeleteFunc(slices.Clone(inUse), func(at string) bool {
		isParent := slices.Contains(parentPaths(), at) || at == t.declared[0].path
		return readOnly && isParent || slices.Contains([]string{"/mnt/image", "/mnt/host", "/etc/app.conf"}, at)
	})
	if len(inUse) > 0 && c.chance("inUse", 40) {
		paths = inUse
	}
	return pick(c, "at", paths...)
}

func (t *mountTask) addSecurityContext(c chooser, to object) {
	context := object{}
	if !t.oneUser && c.chance("user", 60) {
		context["runAsUser"] = pick(c, "uid", 1000, 2000, 0)
	}
	if c.chance("readOnlyRoot", 8) {
		context["readOnlyRootFilesystem"] = true
	}
	if len(context) > 0 {
		to["securityContext"] = context
	}
}

// sourcePath returns "$(workspaces.src.path)" if the step can use the "src" workspace for its HOME or workingDir. Otherwise it returns "".
func (t *mountTask) sourcePath(step object) string {
	usages, _ := step["workspaces"].([]any)
	listed := len(usages) > 0 && slices.ContainsFunc(append([]string{""}, parentPaths()...), func(at string) bool {
		usage, _ := usages[0].(object)
		mountPath, _ := usage["mountPath"].(string)
		return usage["name"] == "src" && mountPath == at
	})
	// The path /src comes from the relative mountPath "src". Tekton and Millrace differ if a workingDir uses that relative path.
	if src := t.declared[0]; src.path != "/src" && (!src.isolated || listed) {
		return "$(workspaces.src.path)"
	}
	return ""
}

func (t *mountTask) addWorkingDir(c chooser, step object, onlyStep bool) {
	if !c.chance("workingDir", 35) {
		return
	}
	dirs := []string{"/tmp/wd", "/data", "/data/wd", "/tekton/home/wd"}
	// Use /workspace/wd only if all steps mount the same volumes at /workspace and /workspace/src. Otherwise Tekton and Millrace differ.
	if onlyStep || !slices.ContainsFunc(t.unshared, func(at string) bool { return at == "/workspace" || at == "/workspace/src" }) {
		dirs = append(dirs, "/workspace/wd")
		if src := t.sourcePath(step); src != "" && !t.showsImplicit {
			dirs = append(dirs, src, src+"/wd", src+"/wd/wd/")
		}
	}
	step["workingDir"] = pick(c, "dir", dirs...)
}

func appendScript(container object, line string) {
	container["script"] = fmt.Sprint(container["script"], line, "\n")
}

// moveScript sometimes removes a container's script field, and instead sets one of the given fields ("command" or "args") to "sh -c SCRIPT".
func moveScript(c chooser, container object, fields ...string) {
	if field := pick(c, "field", append([]string{"script"}, fields...)...); field != "script" {
		container[field] = []any{"sh", "-c", container["script"]}
		delete(container, "script")
	}
}

package differential

import (
	"maps"
	"strings"
)

// A mountRun generates a run that tests volume mounts. The run is a TaskRun, or a PipelineRun with up to two tasks in sequence.
type mountRun struct {
	*generator

	account    account
	workspaces []boundWorkspace // the first is "src", which is always bound and writable
	podVolumes []volume         // the pod template's volumes
	oneUser    bool             // no step sets its own runAsUser
	inPipeline bool             // the run is a PipelineRun, whose tasks may add a subPath to a workspace binding
}

// A boundWorkspace is a workspace name with the volume binding that the generated run gives it.
type boundWorkspace struct {
	name     string
	readOnly bool
	binding  object // nil if the run leaves the workspace unbound
}

func (g *generator) mountRun(c chooser) {
	r := &mountRun{generator: g, account: g.account(c), oneUser: !c.chance("severalUsers", 50)}
	r.bindWorkspaces(c.at("workspaces"))
	spec, template := object{}, object{}
	if r.account.name != "" {
		template["serviceAccountName"] = r.account.name
	}
	if pod := r.podTemplate(c.at("podTemplate")); len(pod) > 0 {
		template["podTemplate"] = pod
	}
	for _, w := range r.workspaces {
		if w.binding != nil {
			spec.add("workspaces", w.binding)
		}
	}
	name := longName(c.at("run"), "r", 63)
	if r.inPipeline = g.pipelinesOnly || c.chance("pipeline", 15); !r.inPipeline {
		maps.Copy(spec, template)
		r.addTask(c.at("task"), "t", spec)
		g.create("TaskRun", name, spec)
		return
	}
	spec["taskRunTemplate"], spec["pipelineSpec"] = template, r.pipeline(c)
	g.create("PipelineRun", name, spec)
}

func (r *mountRun) bindWorkspaces(c chooser) {
	// Do not generate several PVCs for one task's workspaces: Tekton and Millrace differ there.
	usesTemplate := c.chance("template", 40)
	for i, name := range append([]string{"src"}, c.some(45, "cache", "cfg")...) {
		c := c.at(name)
		w, s := boundWorkspace{name: name}, source{}
		switch {
		case i > 0 && c.chance("unbound", 15):
			r.workspaces = append(r.workspaces, w)
			continue
		case name == "cfg" || i > 0 && usesTemplate || !c.chance("claim", 30):
			s = r.bindingSource(c, i > 0)
		case usesTemplate:
			s.fields = object{"volumeClaimTemplate": object{"spec": claimSpec()}}
		default:
			// Never set readOnly here. If two bindings of one PVC disagree on readOnly, Tekton and Millrace differ.
			s.fields = object{"persistentVolumeClaim": object{"claimName": r.claim("workspaces")}}
		}
		if i > 0 {
			w.name = longName(c, name, 70)
		}
		w.binding, w.readOnly = s.fields, s.readOnly
		w.binding["name"] = w.name
		addSubPath(c, w.binding)
		r.workspaces = append(r.workspaces, w)
	}
}

func (r *mountRun) podTemplate(c chooser) object {
	template, context := object{}, object{}
	if c.chance("user", 20) {
		if context["runAsUser"] = 1000; c.chance("group", 50) {
			context["runAsGroup"] = 3000
		}
	}
	if c.chance("fsGroup", 15) {
		context["fsGroup"] = 4000
	}
	if len(context) > 0 {
		template["securityContext"] = context
	}
	if c.chance("volume", 20) {
		name := "pod"
		if c.chance("taskVolumeName", 10) {
			name = "v1"
		}
		r.podVolumes = append(r.podVolumes, r.addVolume(c.at("volume"), template, "pod", name))
	}
	r.account.addHome(c, template, "", 8)
	return template
}

func (r *mountRun) pipeline(c chooser) object {
	spec := object{}
	for _, w := range r.workspaces {
		spec.add("workspaces", object{"name": w.name, "optional": w.binding == nil})
	}
	earlier := make([]any, 0, 2)
	for _, short := range c.atLeastOne(90, "first", "second") {
		c := c.at(short)
		name := longName(c, short, 63)
		task := object{"name": name}
		task.add("runAfter", earlier...)
		for _, w := range r.workspaces {
			binding := object{"name": w.name}
			addSubPath(c.at(w.name), binding)
			task.add("workspaces", binding)
		}
		r.addTask(c, short, task)
		spec.add("tasks", task)
		earlier = append(earlier, name)
	}
	return spec
}

func addSubPath(c chooser, to object) {
	if c.chance("subPath", 25) {
		to["subPath"] = pick(c, "dir", "a", "a/b", "c/")
	}
}

// longName sometimes pads a name to the given length, to test how controllers truncate names. It adds a hyphen, so a truncated name may end in one.
func longName(c chooser, name string, length int) string {
	if !c.chance("longName", 12) {
		return name
	}
	long := []byte(name + strings.Repeat("x", length-len(name)))
	long[pick(c, "hyphen", 30, 53, 54, 55, 56, 57, 58)] = '-'
	return string(long)
}

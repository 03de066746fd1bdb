package simulation

import (
	"fmt"
	"slices"
	"time"

	"millrace/crds"
	"millrace/internal/formats/pac"
)

// This file holds the workload Deployments. Its steps change and read a staging server, which no controller can see.

const (
	deliveryCount, deliveryInterval = 8, 80 * time.Second
	deploymentsDuration             = deliveryCount*deliveryInterval + time.Minute
)

// A delivery is one run of a history, with everything that decides the verdict of a full run.
type delivery struct {
	name, what string
	commit     string
	flaky      bool // its task publish fails
	advisory   bool // a vulnerability is known while it runs, so its scan fails
	gated      bool // the Pipeline has a gate that rejects every commit
	overtaken  bool // the next run is for a newer commit, and is created before this one has completed
}

func (d *delivery) String() string {
	return fmt.Sprintf("%s (%s, commit %.20s)", d.name, d.what, d.commit)
}

// passes reports the verdict of a full run.
func (d *delivery) passes() bool { return !isBroken(d.commit) && !d.flaky && !d.advisory && !d.gated }

// A releaseSetup is how a team has written the pipeline that deploys to its staging server.
type releaseSetup struct {
	reusable []string
	regions  []string // deploy has a matrix of these, if there are several
	nested   bool     // deploy is a nested pipeline
	teardown bool     // a finally task removes the deployment
	withPAC  bool     // Pipelines-as-Code creates the runs, and not Tekton Triggers
}

func drawReleaseSetup(d dice) releaseSetup {
	s := releaseSetup{regions: []string{"eu"}, teardown: d.happens(0.4, "teardown"), withPAC: d.happens(0.5, "Pipelines-as-Code")}
	for _, task := range []string{"build", "scan", "smoke"} { // none of them changes the server
		if d.happens(0.7, "declares "+task) {
			s.reusable = append(s.reusable, task)
		}
	}
	switch d.below(4, "deploy") {
	case 0:
		s.regions = append(s.regions, "us")
	case 1:
		s.nested = true
	}
	return s
}

func (s releaseSetup) pipeline(ns string, gated bool) *crds.Pipeline {
	deploy := pipelineTask("deploy", "deploy=eu")
	if len(s.regions) > 1 {
		deploy = pipelineTask("deploy", "deploy=$(params.region)").withMatrix("region", s.regions...)
	} else if s.nested {
		deploy = nestedTask("deploy", pipelineRun(deploy))
	}
	smoke, teardown := make([]string, len(s.regions)), make([]string, len(s.regions))
	for i, region := range s.regions {
		smoke[i], teardown[i] = "smoke="+region, "teardown="+region
	}
	m := pipelineRun(pipelineTask("build", "sleep=8s"), pipelineTask("scan", "scan"), deploy.after("build"),
		pipelineTask("smoke", smoke...).after("deploy"), pipelineTask("publish", "publish").after("smoke", "scan"))
	if gated {
		m = m.withTasks(pipelineTask("gate", "exit=1"))
	}
	if s.teardown {
		m = m.withFinally(pipelineTask("teardown", teardown...))
	}
	m.spec().Params = crds.ParamSpecs{{Name: "revision", Type: crds.ParamTypeString}}
	return &crds.Pipeline{ObjectMeta: named(ns, "release"), Spec: *m.spec()}
}

func (s releaseSetup) run(d *delivery) manifest {
	runs := once("build", "scan", "smoke", "publish", "gate", "teardown")
	runs["deploy"] = len(s.regions)
	m := manifest{pipeline: &crds.PipelineRunSpec{PipelineRef: &crds.PipelineRef{Name: "release"}, Params: params("revision", d.commit)}}.
		expecting(Expect{Work: time.Minute, TaskWork: 10 * time.Second, Runs: runs, Partial: true}).
		reusing(d.commit, s.reusable...).annotated(group(1, crds.ConcurrencyCancel)).with(crds.AnnotationCacheBranch, mainBranch)
	if !s.withPAC {
		m.labels = map[string]string{"triggers.tekton.dev/eventlistener": "ci"}
		return m
	}
	event := pushed("app", mainBranch, d.commit)
	m.labels = event.labels
	return m.annotated(event.annotations)
}

// deploymentUsers draws a history of pushes, retests, nightly runs, redeliveries and edits to the Pipeline.
func deploymentUsers(w *World) {
	h := &deliveryHistory{w: w, ns: "blue", setup: drawReleaseSetup(w.dice("release"))}
	w.allowNestedPipelines()
	w.namespace(h.ns)
	for i := range deliveryCount {
		h.next(soon+time.Duration(i)*deliveryInterval, w.dice(fmt.Sprint("delivery-", i)))
	}
	w.record(func(f *Facts) { f.deliveries = h.deliveries })
}

type deliveryHistory struct {
	w          *World
	ns         string
	setup      releaseSetup
	gated      bool
	deliveries []*delivery
}

// next draws what happens at one time. Users mostly come back to the runs that fail.
func (h *deliveryHistory) next(at time.Duration, d dice) {
	const gap = 4 * time.Second // between two runs that overlap
	failed := filtered(h.deliveries, func(d *delivery) bool { return !d.passes() && !d.overtaken })
	if len(failed) == 0 {
		h.push(at, d)
		return
	}
	earlier := pick(d, "earlier", failed[max(0, len(failed)-2):]...)
	again := &delivery{name: d.name, commit: earlier.commit, flaky: d.happens(0.2, "flaky")}
	m := h.setup.run(again)
	// An author who declares the scan reusable accepts an earlier scan in a retest, but not in a nightly run.
	again.advisory = !slices.Contains(h.setup.reusable, "scan") && d.happens(0.3, "advisory")
	switch action := d.below(100, "action"); {
	case h.setup.withPAC && earlier.flaky && d.happens(0.5, "nightly"):
		again.what, again.advisory, m = "a nightly run", d.happens(0.8, "advisory"), m.with(pac.EventType, "incoming")
	case action < 45:
		again.what = "a retest of " + earlier.name
	case action < 60 && earlier.gated == h.gated:
		again.what, h.gated, m = "a rerun of "+earlier.name+" after an edit", !h.gated, m.rerunOf(earlier.name)
	case action < 70:
		h.push(at, d)
		again.name, again.what, at = d.name+"-again", "a redelivery of "+earlier.name, at+gap
	case action < 75:
		h.push(at, d).overtaken = true
		h.push(at+gap, h.w.dice(d.name+"-next"))
		return
	default:
		h.push(at, d)
		return
	}
	h.submit(at, again, m)
}

func (h *deliveryHistory) push(at time.Duration, d dice) *delivery {
	commit := newCommit(pick(d, "commit", goodCommit, goodCommit, brokenCommit), d.name)
	push := &delivery{name: d.name, what: "a push", commit: commit, flaky: d.happens(0.4, "flaky push")}
	h.gated = h.gated && d.happens(0.3, "the gate stays")
	h.submit(at, push, h.setup.run(push))
	return push
}

// submit applies the current Pipeline, and then creates the run.
func (h *deliveryHistory) submit(at time.Duration, d *delivery, m manifest) {
	d.gated, h.deliveries = h.gated, append(h.deliveries, d)
	pipeline := h.setup.pipeline(h.ns, h.gated)
	h.w.does(at, "user run", h.ns+"/"+d.name, func() {
		_, _ = h.w.user.Create("pipelines", pipeline)
		_, _ = h.w.user.Patch("pipelines", "", keyOf(h.ns, pipeline.Name), text(map[string]any{"spec": pipeline.Spec}))
		h.w.create(h.ns, d.name, m)
	})
}

// deliveryOf returns the delivery that a pod belongs to, or an empty one.
func (f *Facts) deliveryOf(pod *Pod) *delivery {
	if i := slices.IndexFunc(f.deliveries, func(d *delivery) bool { return pod.run != nil && d.name == pod.run.root().Key.Name }); i >= 0 {
		return f.deliveries[i]
	}
	return &delivery{}
}

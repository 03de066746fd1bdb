package simulation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/formats/pac"
	"millrace/test/simulation/apiserver"
)

const trustDuration = 10 * time.Minute

// trustUsers draws a history of twelve builds in one namespace.
func trustUsers(w *World) {
	t, at, brokenSettings := newTeam(w, "blue"), soon, false
	w.allowNestedPipelines()
	w.namespace(t.ns)
	w.providesSharedPVC(0, t.ns)
	t.changesSettings(0, "first", false)
	for i := range 12 {
		d := w.dice(fmt.Sprint("build-", i))
		// Most builds start after the previous one has completed.
		at += pick(d, "pause", 0, 25*time.Second, 30*time.Second, 30*time.Second, 40*time.Second) + d.delay(0, 8*time.Second, "created")
		t.next(at, d)
		odds := 0.05
		if b := t.builds[i]; b.first != b || b.reruns != nil { // a change matters most between a run and its retest
			odds = 0.5
		}
		if breaks := d.happens(odds, "breaks the settings"); t.setup.other.name == settingsName && breaks != brokenSettings {
			t.changesSettings(at-2*time.Second, d.name, breaks)
			brokenSettings = breaks
		}
	}
	w.record(func(f *Facts) { f.builds = t.builds })
}

// A build is one run of a history, with what the workload knows about it.
type build struct {
	event

	team   *team
	name   string
	flaky  bool   // its test fails whatever the commit
	first  *build // the build that this one retests, or else itself
	reruns *build // the build that its annotation crds.AnnotationRerunOf names
	visits bool   // it tests nothing, and mounts the PVC of another build
	shares bool   // it writes to a volume that other runs use
	// touched is true if a user deletes the run or mounts its PVC, so that a retest may be unable to continue it.
	touched bool
}

func (b *build) key() types.NamespacedName { return keyOf(b.team.ns, b.name) }

func (b *build) String() string {
	return fmt.Sprintf("%s (%s, %s, commit %.20s)", b.key(), b.origin, b.what, b.commit)
}

func (b *build) resource() string {
	if b.standalone {
		return "taskruns"
	}
	return "pipelineruns"
}

// buildOf returns the build that a pod belongs to, or an empty one.
func (f *Facts) buildOf(pod *Pod) *build {
	if i := slices.IndexFunc(f.builds, func(b *build) bool { return pod.run != nil && b.key() == pod.run.root().Key }); i >= 0 {
		return f.builds[i]
	}
	return &build{team: &team{}}
}

// runOfBuild returns the run of a build, or nil if it was not created.
func (f *Facts) runOfBuild(b *build) *Run {
	all := slices.Concat(f.PipelineRuns, f.TaskRuns)
	if i := slices.IndexFunc(all, func(r *Run) bool { return r.Key == b.key() }); i >= 0 {
		return all[i]
	}
	return nil
}

// A team has one pipeline, and causes the builds of a history.
type team struct {
	w      *World
	ns     string
	setup  setup
	events []eventTemplate // what happens in this namespace
	builds []*build

	settingsChanges []settingsChange // World.mu guards it
}

// A settingsChange is an edit of the ConfigMap and the Secret that a team's task fetch may mount.
type settingsChange struct {
	at     time.Time
	broken bool // fetch then fails
}

func (t *team) changesSettings(at time.Duration, name string, broken bool) {
	t.w.Agenda.After(at+t.w.dice(name).delay(0, time.Millisecond, settingsName), func() {
		meta, value := named(t.ns, settingsName), fmt.Sprint(broken)
		_, _ = t.w.user.Create("configmaps", &corev1.ConfigMap{ObjectMeta: meta})
		_, _ = t.w.user.Create("secrets", &corev1.Secret{ObjectMeta: meta})
		_, _ = t.w.user.Patch("configmaps", "", keyOf(t.ns, settingsName), text(&corev1.ConfigMap{Data: map[string]string{"broken": value}}))
		_, _ = t.w.user.Patch("secrets", "", keyOf(t.ns, settingsName), text(&corev1.Secret{Data: map[string][]byte{"broken": []byte(value)}}))
		t.w.record(func(*Facts) { t.settingsChanges = append(t.settingsChanges, settingsChange{time.Now(), broken}) })
	})
}

func (t *team) hasBrokenSettings(at time.Time) bool {
	earlier := filtered(t.settingsChanges, func(c settingsChange) bool { return !c.at.After(at) })
	return len(earlier) > 0 && earlier[len(earlier)-1].broken
}

func (t *team) changedSettingsBetween(from, to time.Time) bool {
	return slices.ContainsFunc(t.settingsChanges, func(c settingsChange) bool { return c.at.After(from) && c.at.Before(to) })
}

type eventTemplate func(t *team, d dice, commit string) event

// newTeam gives a team only some kinds of event. They then meet more often than if every history had all kinds.
func newTeam(w *World, ns string) *team {
	d := w.dice(ns)
	withPAC := []eventTemplate{pullRequestEvent, pullRequestEvent, pullRequestEvent, mergeEvent, mergeEvent, pushEvent}
	without := []eventTemplate{triggersEvent, triggersEvent, plainEvent}
	events := pick(d, "creators", withPAC, withPAC, without, without, slices.Concat(withPAC, without))
	for i, rare := range []eventTemplate{tagEvent, incomingEvent, localEvent} {
		if d.happens(0.3, fmt.Sprint("rare event ", i)) {
			events = append(events, rare)
		}
	}
	return &team{w: w, ns: ns, setup: drawSetup(d), events: events}
}

// recent returns one of the last two builds that match, or nil.
func (t *team) recent(d dice, matches func(*build) bool) *build {
	all := filtered(t.builds, matches)
	if len(all) == 0 {
		return nil
	}
	return pick(d, "earlier build", all[max(0, len(all)-2):]...)
}

// next draws a build and schedules it. Users mostly come back to the builds that fail.
func (t *team) next(at time.Duration, d dice) {
	b := &build{team: t, name: d.name, flaky: d.happens(0.2, "flaky"), shares: !t.setup.clone.isTemplate()}
	anyVerdict := d.happens(0.15, "any verdict")
	earlier := t.recent(d, func(b *build) bool { return !b.visits && (anyVerdict || b.flaky || isBroken(b.commit)) })
	b.first = b
	switch action := d.below(100, "action"); {
	case earlier != nil && earlier.byBranch && action < 16: // the author pushes a fix, and the same run is created again
		b.event = earlier.event
		b.commit = newCommit(pick(d, "fix", goodCommit, brokenCommit), d.name)
		t.submits(at, b)
	case earlier != nil && action < 28:
		b.event, b.first = earlier.event, earlier.first
		t.submits(at, b)
	case earlier != nil && action < 40 && !earlier.standalone:
		b.reruns = earlier
		t.copies(at, d, b, earlier)
	case earlier != nil && action < 47 && !b.shares && !t.setup.registry:
		t.visits(at, d, b, earlier)
	case len(t.builds) > 0 && action >= 94:
		b.event = t.recent(d, func(b *build) bool { return !b.visits }).withoutMetadata(t.setup)
		t.submits(at, b)
	case len(t.builds) > 0 && action >= 87:
		t.copies(at, d, b, t.recent(d, func(b *build) bool { return !b.visits }))
	default:
		b.event = t.drawEvent(d, earlier)
		t.submits(at, b)
	}
	if d.happens(0.05, "deleted") || b.visits && d.happens(0.5, "visitor deleted") {
		run := t.w.run(b.resource(), t.ns, b.name)
		run.afterCompletion(3*time.Second, func(apiserver.Exchange) { run.delete() })
		b.touched = true
	}
	t.builds = append(t.builds, b)
}

// drawEvent returns a new event. Some have the commit of an earlier build, as a fork or a fast-forward does.
func (t *team) drawEvent(d dice, earlier *build) event {
	commit := newCommit(pick(d, "commit", goodCommit, goodCommit, goodCommit, goodCommit, goodCommit, brokenCommit, untidyCommit), d.name)
	if earlier != nil && d.happens(0.15, "same commit") {
		commit = earlier.commit
	}
	e := pick(d, "event", t.events...)(t, d, commit)
	e.commit, e.byBranch = commit, t.setup.byBranch && e.origin.project == "" // Pipelines-as-Code always supplies the commit
	if d.happens(0.5, "supplied") {
		return e.supplying(t.setup)
	}
	return e
}

// submits schedules the creation of a build's run and of its definition.
func (t *team) submits(at time.Duration, b *build) {
	if b.annotations[pac.Repository] != "" {
		b.metadata = b.with(pac.GitSecret, pac.GitSecretPrefix+b.name)
	}
	t.w.submits(at, t.ns, b.name, t.prepares(at, b.name, b))
}

// prepares returns the manifest of a build, and schedules the creation of its definition shortly before the named run.
// An earlier run may have had the same definition, but a fault can remove every Task.
func (t *team) prepares(at time.Duration, run string, b *build) manifest {
	m, definition := t.setup.manifest(t.ns, b)
	if definition != nil {
		resource := strings.TrimSuffix(b.resource(), "runs") + "s"
		t.w.provides(at-time.Second, run, t.ns, resource, definition)
		t.w.provides(at-time.Millisecond, run, t.ns, resource, definition) // the CRD may have been missing a moment ago
	}
	return m
}

// copies schedules a run with the metadata that the source's run has by then. kubectl keeps all of it. `millrace rerun` drops the
// keys of Pipelines-as-Code, so it makes the copy's origin unknown. If b.reruns is set, the copy asks to reuse that build's tasks.
func (t *team) copies(at time.Duration, d dice, b, source *build) {
	b.event = source.event
	b.what = "a copy of " + source.name + " from " + source.what
	m := t.prepares(at, b.name, source)
	rerun := b.origin.project != "" && (b.reruns != nil || d.happens(0.5, "millrace rerun"))
	if rerun {
		b.origin, b.metadata = origin{kind: fromUnknown}, annotated(crds.AnnotationCacheBranch, "").with(crds.AnnotationReuseKey, "")
	}
	t.w.does(at, "user run", b.key().String(), func() {
		if stored, ok := t.w.Server.Object(b.resource(), source.key()); ok {
			if m.labels, m.annotations = stored.GetLabels(), stored.GetAnnotations(); rerun {
				m.labels, m.annotations = crds.CopyRunMetadata(stored)
				m = m.annotated(b.annotations)
			}
			if b.reruns != nil {
				m = m.rerunOf(source.name)
			} else if name := m.annotations[crds.AnnotationRerunOf]; name != "" && !strings.HasSuffix(m.annotations[crds.AnnotationReuseRequest], "/"+name) {
				b.reruns = source.reruns // the controller has not marked the source yet, so this manifest asks for the same rerun
			}
			t.w.create(t.ns, b.name, m)
		}
	})
}

// visits schedules a run that mounts the PVC of the host's run.
func (t *team) visits(at time.Duration, d dice, b, host *build) {
	commit := newCommit(goodCommit, d.name)
	b.event = pick(d, "visitor", pullRequestEvent, plainEvent)(t, d, commit)
	b.what, b.commit, b.visits, b.shares, host.touched = "a visit to the PVC of "+host.name, commit, true, true, true
	t.w.does(at, "user run", b.key().String(), func() {
		var pvc string
		if t.w.record(func(f *Facts) { pvc = f.clonePVC(host) }); pvc != "" {
			t.w.create(t.ns, b.name, visiting(b, pvc, drawRoute(d, "route"), d.happens(0.2, "only reads")))
		}
	})
}

// clonePVC returns the name of the PVC that holds a build's clone, or "" if no pod has mounted one.
func (f *Facts) clonePVC(b *build) string {
	for _, pod := range filtered(f.pods, func(pod *Pod) bool { return f.buildOf(pod) == b }) {
		for _, v := range pod.last.Spec.Volumes {
			if claim := v.PersistentVolumeClaim; claim != nil && claim.ClaimName != sharedPVC {
				return claim.ClaimName
			}
		}
	}
	return ""
}

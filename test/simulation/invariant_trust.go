package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"millrace/crds"
)

// The invariants in this file apply to the workload Trust. They compare the files that steps have read with what the workload knows about each build.

// A trial is a build together with what its run did.
type trial struct {
	*build

	run     *Run
	reads   []fileRead
	fetched bool // it has its own TaskRun to fetch the commit, so it reused no clone
}

// onTrials calls do at the end for each build whose run was created. The argument others holds the other trials.
func (c checker) onTrials(do func(t trial, others []trial)) {
	c.onEnd(func() {
		var all []trial
		for _, b := range c.builds {
			if run := c.runOfBuild(b); run != nil && !b.visits {
				t := trial{build: b, run: run, fetched: b.standalone || len(run.childrenOf(fetchTask)) > 0}
				for _, pod := range filtered(c.pods, func(pod *Pod) bool { return pod.run != nil && pod.run.root() == run }) {
					t.reads = append(t.reads, pod.reads...)
				}
				all = append(all, t)
			}
		}
		for _, t := range all {
			do(t, filtered(all, func(other trial) bool { return other.build != t.build }))
		}
	})
}

func (t trial) completed() bool { return !t.run.Completed.IsZero() }
func (t trial) passed() bool    { return t.completed() && !t.run.final.failed }

func (t trial) checks() []fileRead {
	return filtered(t.reads, func(r fileRead) bool { return r.checked })
}

// before reports whether t completed so long before the other's creation that the controller knows all about it.
func (t trial) before(other trial) bool {
	return t.completed() && other.run.created.Sub(t.run.Completed) > time.Second
}

// raced reports whether t read another run's file in a way that no controller can prevent. The runs shared a volume, and either t
// reused nothing, or the writer's pod was created after t.
func (c checker) raced(t trial, r fileRead) bool {
	if r.writer == nil || r.path != commitFile {
		return false
	}
	writer := c.buildOf(r.writer)
	return writer != t.build && writer.shares && (t.fetched || r.writer.created.After(t.run.created))
}

// lackedItsSource reports whether t is a rerun that was rightly refused: its source was unfinished, deleted, damaged by a fault,
// or itself refused. I33 judges that refusal with the source.
func (c checker) lackedItsSource(t trial) bool {
	if t.reruns == nil || !t.wasRefused() {
		return false
	}
	source := trial{build: t.reruns, run: c.runOfBuild(t.reruns)}
	return source.run == nil || !source.before(t) || source.run.Deleted || source.run.isDisturbed() || source.wasRefused()
}

func (t trial) wasRefused() bool {
	return t.run.final.Reason == string(crds.PipelineRunReasonRerunUnavailable)
}

// sameVerdictAsFullRun checks invariant I33. A full run passes unless its commit or its settings are broken, or its test is flaky.
// A fault may fail any run.
func sameVerdictAsFullRun(c checker) {
	c.onTrials(func(t trial, _ []trial) {
		var tested string
		for _, r := range t.checks() {
			switch lostPVC := r.writer == nil && t.fetched && t.run.isDisturbed(); {
			case lostPVC, c.raced(t, r):
				c.Counts["races"]++
				return
			case r.writer == nil:
				tested = "; its test found no clone"
			case r.content != t.commit:
				tested = "; its test found " + fmt.Sprintf("%.34s", cmp.Or(r.content, "an emptied clone")) + ", written by " + c.buildOf(r.writer).String()
			}
		}
		foundOther := tested != ""
		if foundOther {
			tested += "; the clone is in " + t.team.setup.clone.String()
		}
		if !t.fetched && len(t.checks()) > 0 {
			c.Counts["clones_reused"]++
		}
		brokenSettings := t.team.hasBrokenSettings(t.run.created) && !t.standalone
		if brokenSettings {
			tested += "; its settings are broken"
		}
		passes := !isBroken(t.commit) && (!t.flaky || len(t.checks()) == 0) && !brokenSettings
		switch c.Counts["verdicts"]++; {
		case !t.completed():
		case t.team.changedSettingsBetween(t.run.created, t.run.Completed): // a full run may find either version
			c.Counts["races"]++
		case c.lackedItsSource(t):
			c.Counts["reruns_refused"]++
		case t.passed() && !passes:
			c.reportf("%s passes, but a full run fails%s", t.build, tested)
		case !t.passed() && passes && !t.run.isDisturbed():
			c.reportf("%s fails (%s), but a full run passes%s", t.build, t.run.final.Message, tested)
		case foundOther:
			c.reportf("%s has the right verdict only by chance%s", t.build, tested)
		}
	})
}

// filesKeepTheirTrust checks invariant I34.
func filesKeepTheirTrust(c checker) {
	c.onTrials(func(t trial, _ []trial) {
		for _, r := range filtered(t.reads, func(r fileRead) bool { return r.writer != nil && !c.raced(t, r) }) {
			// If a copy with lowered trust passes a file on, the next reader sees the file's writer.
			if writer := c.buildOf(r.writer); !t.origin.trusts(writer.origin) {
				c.reportf("%s read %s, written by %s", t.build, r.path, writer)
				return
			}
		}
		if slices.ContainsFunc(t.reads, func(r fileRead) bool { return strings.HasPrefix(r.path, cacheDir) }) {
			c.Counts["caches_restored"]++
		}
	})
}

// trusts reports whether a run from o may get files that a run from writer wrote. Nothing is less trusted than an unknown origin.
func (o origin) trusts(writer origin) bool {
	switch {
	case o == writer, o.kind == fromUnknown:
		return true
	case writer.kind != fromBranch:
		return false
	default:
		return o.kind == fromLocal || o.kind == fromUnnamed && writer.isMain() || writer.project == o.project && (writer.isMain() || writer.name == o.target)
	}
}

// cloneIsReused checks part of invariant I35: a retest reuses the clone, if every other run of the commit is an earlier
// run of the same event that has failed without changing the clone. So does a rerun, if its source is the only other run.
func cloneIsReused(c checker) {
	c.onTrials(func(t trial, others []trial) {
		if !c.faultless || !t.team.setup.isLikeTheGuide() || !t.asksForReuse() {
			return
		}
		sources := filtered(others, func(other trial) bool { return other.commit == t.commit && !t.before(other) })
		unusable := func(source trial) bool {
			return source.first != t.first && source.build != t.reruns || !source.before(t) || source.passed() || source.touched ||
				len(source.checks()) == 0 || t.team.changedSettingsBetween(source.run.created, t.run.Completed)
		}
		if len(sources) == 0 || slices.ContainsFunc(sources, unusable) {
			return
		}
		if c.Counts["must_reuse"]++; t.fetched {
			c.reportf("%s does not reuse the clone of %s: %s", t.build, sources[len(sources)-1].name, t.run.final.Message)
		}
	})
}

// asksForReuse reports whether the manual promises reuse to the build.
func (b *build) asksForReuse() bool {
	changesClone := strings.HasPrefix(b.commit, untidyCommit) && b.team.setup.testWrites
	hasKey := b.first != b && !b.standalone && !b.byBranch && b.annotations[crds.AnnotationLocalSource] == "" && b.origin.kind != fromUnknown
	return !changesClone && (hasKey || b.reruns != nil)
}

// mainIsRestored checks part of invariant I35: what a passed build of main wrote to the cache reaches the later builds of main, and the first
// build of a pull request against main. Of simultaneous builds, only the last to finish keeps its files, so they are exempt.
func mainIsRestored(c checker) {
	c.onTrials(func(t trial, others []trial) {
		opens := t.origin.target == mainBranch && !slices.ContainsFunc(others, func(other trial) bool { return other.origin == t.origin && !t.before(other) })
		if !c.faultless || !t.origin.isMain() && !opens || len(t.checks()) == 0 {
			return
		}
		onMain := filtered(others, func(other trial) bool { return other.origin.isMain() && other.origin.project == t.origin.project })
		for _, saver := range onMain {
			overlaps := func(other trial) bool {
				return other.build != saver.build && !other.before(saver) && !saver.before(other)
			}
			if !saver.passed() || !saver.before(t) || len(saver.checks()) == 0 || slices.ContainsFunc(onMain, overlaps) {
				continue
			}
			restored := func(r fileRead) bool {
				return strings.HasPrefix(r.path, cacheDir) && c.buildOf(r.writer) == saver.build
			}
			if c.Counts["must_restore"]++; !slices.ContainsFunc(t.reads, restored) {
				c.reportf("%s does not restore what %s wrote to the cache", t.build, saver.build)
				return
			}
		}
	})
}

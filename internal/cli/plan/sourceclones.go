package plan

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/git"
)

// This file decides which of a run's clones are of the repository under test.

var (
	// otherRepository matches the names that suggest a repository other than the one under test.
	otherRepository = regexp.MustCompile(`(?i)gitops|manifest|config|helm|chart|deploy|infra|argo|k8s|kustomize`)
	// clonedURL matches the URL that an earlier clone task reports.
	clonedURL = regexp.MustCompile(`(?i)^\$\(tasks\.([^.]+)\.results\.[\w-]*url\)$`)
)

// isOwn reports whether address is the working tree's repository or a fork of it. known is false if there is no way to tell.
func (in *Input) isOwn(address string) (own, known bool) {
	address, placeholders := in.Definitions.Unmask(address)
	if slices.Contains(placeholders, "repo_url") || slices.Contains(placeholders, "source_url") {
		return true, true
	}
	repository := git.WebURL(address)
	if repository == nil || strings.ContainsAny(repository.Path, "${") {
		return false, false
	}
	remotes := in.WorkingTree.Checkout.Remotes
	own = slices.ContainsFunc(remotes, func(remote string) bool { return strings.EqualFold(path.Base(remote), path.Base(repository.Path)) })
	return own, len(remotes) > 0
}

// sourceClones returns the clones that the working tree replaces.
func (p *planner) sourceClones() ([]fetch, error) {
	if len(p.args.CloneTasks) > 0 && p.args.CloneTasks[0] != CloneAuto {
		return p.namedClones()
	}
	var own, unknown, repeats []fetch
	for _, f := range collect.Prefer(p.fetches, func(f fetch) bool { return !f.task.pushes() }) { // a task that pushes needs a real clone
		if isOwn, known := p.isOwn(f.url); isOwn {
			own = append(own, f)
		} else if clonedURL.MatchString(f.url) {
			repeats = append(repeats, f)
		} else if !known && (f.workspace != "" && !f.doesMore || git.WebURL(f.url) == nil) { // the others probably install a tool
			unknown = append(unknown, f)
		}
	}
	if len(own) == 0 {
		own = collect.Prefer(unknown, func(f fetch) bool { return !otherRepository.MatchString(f.url + f.name() + f.workspace) })
		own = collect.Prefer(own, func(f fetch) bool { return f.workspace != "" && !f.doesMore })
		if slices.ContainsFunc(own, func(f fetch) bool { return f.url != own[0].url }) {
			if own[0].doesMore {
				return nil, p.doesMoreError(own[0])
			}
			return nil, fmt.Errorf("cannot tell which of %s clones this repository; name it with --clone-task, as in --clone-task %s",
				collect.List(collect.Map(own, fetch.String)), own[0].name())
		} else if len(own) > 0 {
			own = slices.DeleteFunc(unknown, func(f fetch) bool { return f.url != own[0].url })
		}
	}
	if len(own) == 0 {
		return nil, nil
	}
	// A clone of another revision, such as the target branch of a pull request, stays.
	revision := collect.Prefer(own, func(f fetch) bool { return f.revision == p.facts.commit })[0].revision
	own = slices.DeleteFunc(own, func(f fetch) bool {
		return f.revision != revision && f.revision != "" && revision != "" && f.workspace != ""
	})
	return append(own, slices.DeleteFunc(repeats, func(f fetch) bool {
		return !slices.ContainsFunc(own, func(first fetch) bool { return clonedURL.FindStringSubmatch(f.url)[1] == path.Join(first.task.path...) })
	})...), nil
}

// namedClones returns the tasks and steps that --clone-task names.
func (p *planner) namedClones() (clones []fetch, err error) {
	byName := map[string]fetch{}
	for _, t := range p.tasks {
		f := t.fetchByParams()
		if found := t.fetches(); len(found) > 0 {
			f = found[0]
		} else if workspace, dir := t.locate(t.indirectCloneDir(f.workspace)); workspace != "" {
			f.workspace, f.dir = workspace, dir
		}
		for f.step = wholeTask; f.step < len(cmp.Or(t.spec, &crds.TaskSpec{}).Steps); f.step++ {
			byName[f.name()] = f
		}
	}
	for _, f := range slices.Backward(p.fetches) {
		byName[f.name()] = f
	}
	delete(byName, "")
	for _, name := range p.args.CloneTasks {
		f, ok := byName[name]
		if !ok {
			return nil, fmt.Errorf("--clone-task %s: no such task or step runs; use auto, none, %s", name, strings.Join(slices.Sorted(maps.Keys(byName)), ", "))
		}
		f.doesMore = false
		clones = append(clones, f)
	}
	return clones, nil
}

// indirectCloneDir returns the directory that t clones into through a script in a param, as the catalog's git-cli does, or through a command
// that wraps git. It returns "" if it finds no such clone. workspace is the run's workspace in which a script in a param probably starts, or "".
func (t *sourceTask) indirectCloneDir(workspace string) (dir string) {
	start, paths := "", map[string]string{}
	for name, m := range t.mounts {
		paths["workspaces."+name+".path"] = t.mountPath(name)
		if m.upload == workspace || workspace == "" && name == "source" {
			start = max(start, t.mountPath(name))
		}
	}
	for _, s := range slices.Backward(t.scripts()) {
		if len(s.suspected) > 0 {
			start, dir = s.dir, s.suspected[0]
		}
	}
	values := valuesOf(t.inherited, t.params).With(paths)
	for _, name := range slices.Sorted(maps.Keys(t.params)) {
		s := &script{dir: start, variables: map[string]string{}}
		if s.read(values.Text(t.params[name].StringVal)); len(s.clones) > 0 {
			return s.clones[0].dir
		}
	}
	return dir
}

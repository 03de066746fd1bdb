package definitions

import (
	"encoding/json"
	"maps"
	"path"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/cli/git"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

// This file guesses the values of placeholders from git. A guessed tag or branch must never start a task that is guarded by one, such as a release.

// commitValues returns the values of the placeholders that name the commit and its repository.
func commitValues(c git.Checkout) map[string]string {
	values := map[string]string{"revision": c.Commit, "repo_url": c.URL, "source_url": c.URL}
	if repository := git.WebURL(c.URL); repository != nil {
		owner, name := path.Split(strings.ToLower(repository.Path))
		values["repo_owner"], values["repo_name"] = strings.Trim(owner, "/"), name
	}
	maps.DeleteFunc(values, func(_, value string) bool { return value == "" })
	if c.Commit != "" {
		values["git_tag"] = "" // as for a pull request, even if the commit has a tag
	}
	return values
}

// branchValues returns the values of the placeholders that name a branch. Those placeholders must still be masked in r.set.
//
// A run on uploaded files is a pull request from a branch that no guard can know. Any other run clones from the server, so it needs a real
// branch. It gets none if a when expression depends on the value, and the user then passes one.
func (r *reader) branchValues(c git.Checkout) map[string]string {
	values := map[string]string{"source_branch": c.Branch, "target_branch": c.DefaultBranch}
	switch on := triggerOf(r.set.Target); {
	case c.Commit == "":
		return nil
	case r.Uploaded == nil:
		maps.DeleteFunc(values, func(name, _ string) bool { return reachesGuard(r.set.Inputs, name) })
	case c.DefaultBranch == "" && !reachesGuard(r.set.Inputs, "target_branch") && !r.groupsByTarget():
		values = map[string]string{"source_branch": c.LocalBranch(), "target_branch": git.LocalBase}
	case c.DefaultBranch == "" || on.pullRequest && on.excludes(c.DefaultBranch):
		values = map[string]string{"source_branch": c.LocalBranch()}
	case on.pullRequest && (!on.push || !reachesGuard(r.set.Inputs, "target_branch")): // a guard on the target is then for pull requests too
		values["source_branch"] = c.LocalBranch()
	default: // the target of a push is the pushed branch, which a release may wait for
		values = map[string]string{"source_branch": c.LocalBranch(), "target_branch": git.LocalBase}
	}
	maps.DeleteFunc(values, func(_, value string) bool { return value == "" })
	return values
}

// groupsByTarget reports whether the run's concurrency group names only the target branch, so that the runs of other checkouts may be in it.
func (r *reader) groupsByTarget() bool {
	if r.set.Target.Typed == nil {
		return false
	}
	_, names := r.set.Unmask(r.set.Target.Typed.GetAnnotations()[crds.AnnotationConcurrencyGroup])
	return slices.Contains(names, "target_branch") && !slices.Contains(names, "source_branch")
}

// A trigger holds the events for which Pipelines-as-Code starts a run.
type trigger struct {
	pullRequest, push bool
	targets           []string // branches, refs or patterns; empty if a CEL expression decides
}

func triggerOf(run *lint.Object) trigger {
	if run.Typed == nil {
		return trigger{}
	}
	const prefix = "pipelinesascode.tekton.dev/"
	annotations := run.Typed.GetAnnotations()
	expression := annotations[prefix+"on-cel-expression"]
	if expression != "" { // it may match a push without naming that event
		return trigger{pullRequest: strings.Contains(expression, "pull_request"), push: true}
	}
	events := annotations[prefix+"on-event"]
	return trigger{
		pullRequest: strings.Contains(events, "pull_request"), push: strings.Contains(events, "push") || strings.Contains(events, "incoming"),
		targets: strings.FieldsFunc(annotations[prefix+"on-target-branch"], func(r rune) bool { return strings.ContainsRune("[], \t\n", r) }),
	}
}

// excludes reports whether no event for a branch can start the run.
func (t trigger) excludes(branch string) bool {
	return len(t.targets) > 0 && !slices.ContainsFunc(t.targets, func(target string) bool {
		start, _, isPattern := strings.Cut(strings.TrimPrefix(target, "refs/heads/"), "*")
		return start == branch || isPattern && strings.HasPrefix(branch, start)
	})
}

func (t trigger) isOnlyForTags() bool {
	return len(t.targets) > 0 && !slices.ContainsFunc(t.targets, func(target string) bool { return !strings.HasPrefix(target, "refs/tags/") })
}

// reachesGuard reports whether a when expression may depend on a placeholder: directly, through params, or through the result of a task that
// gets the value. It matches params by name alone, so it errs on the side of yes.
func reachesGuard(in *lint.Inputs, placeholder string) bool {
	var guards []string
	sources := map[string][]string{} // for each param and pipeline task, the text that its value or results come from
	for _, o := range in.Objects {
		runspec.EachObject(runspec.Tree(o.Typed), "", func(at string, fields map[string]any) {
			text := func() string {
				raw, _ := json.Marshal(fields) //nolint:errchkjson // the value was decoded from JSON
				return string(raw)
			}
			switch name, _ := fields["name"].(string); path.Ext(at) {
			case ".when":
				guards = append(guards, text())
			case ".params", ".tasks", ".steps":
				key := path.Ext(at)[1:] + "." + name
				sources[key] = append(sources[key], text())
			}
		})
	}
	for len(guards) > 0 {
		text := guards[0]
		guards = guards[1:]
		if _, names := in.Unmask(text); slices.Contains(names, placeholder) {
			return true
		}
		reference.Each(strings.ReplaceAll(text, `\"`, `"`), func(variable string) {
			for _, kind := range []string{"params", "tasks", "steps"} {
				if v, ok := reference.Of(kind, variable); ok {
					guards = append(guards, sources[kind+"."+v.Name]...)
					delete(sources, kind+"."+v.Name)
				}
			}
		})
	}
	return false
}

package definitions

import (
	"encoding/json"
	"maps"
	"path"
	"slices"
	"strings"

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
	maps.DeleteFunc(values, func(name, value string) bool {
		return value == "" || c.Commit == "" || reachesGuard(r.set.Inputs, name)
	})
	if r.Uploaded == nil || c.Commit == "" {
		return values
	}
	values["source_branch"] = c.LocalBranch()
	if c.DefaultBranch != "" && (values["target_branch"] == "" || !isForPullRequests(r.set.Target)) { // the target of a push is the pushed branch
		values["target_branch"] = git.LocalBase
	}
	return values
}

func isForPullRequests(target *lint.Object) bool {
	if target.Typed == nil {
		return false
	}
	annotations := target.Typed.GetAnnotations()
	return strings.Contains(annotations["pipelinesascode.tekton.dev/on-event"]+annotations["pipelinesascode.tekton.dev/on-cel-expression"], "pull_request")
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

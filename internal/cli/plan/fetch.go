package plan

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
)

// This file finds the tasks and steps that clone a repository, with the URL and the destination of each. workingtree.go replaces
// them, and verify.go checks those that remain.

var (
	// cloneName matches names such as clone, git-clone-oci-ta and fetch-source, but not clone-database or test-checkout.
	cloneName = regexp.MustCompile(`git-?(batch-)?clone|^(git-)?(clone|checkout)$` +
		`|^(git-)?(clone|checkout|fetch|get|pull)(-(from|the|app))?(-(git|sources?|src|repo|repository|code))+$|^(source|src|repo)-(clone|checkout)$`)
	// credentialWorkspace matches the names of workspaces that hold credentials or configuration. A clone task does not clone into these.
	credentialWorkspace = regexp.MustCompile(`auth|ssh|ssl|tls|cert|cred|secret|netrc|config`)
	// dependencyDir matches the workspace directories, such as /vendor, where builds usually clone their dependencies.
	dependencyDir = regexp.MustCompile(`^/(third[-_]?party|vendor|_?deps|external|tools|\.cache)(/|$)`)
	// gitCloneName matches the names of the catalog's git-clone and of its copies. Those only clone, whatever their scripts contain.
	gitCloneName = regexp.MustCompile(`git-?clone(-(task|repo|repository|ta|oci-ta|stepaction|v?\d+))*($|[^\w-])`)
	cloneAndMore = regexp.MustCompile(`clone-(and|test|build)`)
	// konfluxCatalog matches references to Konflux's Tasks. Its git-clone clones into the subdirectory "source" by default.
	konfluxCatalog = regexp.MustCompile(`(konflux-ci|redhat-appstudio)[/-](tekton-catalog|build-definitions)`)
	// These match normalized param names.
	urlParam      = regexp.MustCompile(`^((git|source|src|app|code)*(repo|repository)?(url|uri)|(git|source|src|app|code)*(repo|repository))$`)
	revisionParam = regexp.MustCompile(`^(git|source|repo)*(revision|ref|branch)$`)
	subdirParam   = regexp.MustCompile(`^(task)?(subdir(ectory)?|directoryname)$`)
)

// wholeTask is the value of fetch.step if the whole task is a clone.
const wholeTask = -1

// A fetch is a task or step that clones a git repository.
type fetch struct {
	task          *sourceTask
	step          int
	url, revision string // empty, or containing a $, if unknown
	workspace     string // the run's workspace that receives the clone, or ""
	dir           string // relative to that workspace; contains a $ if unknown
	doesMore      bool   // the step has other work, which would be lost with it
}

// name returns the value of --clone-task that selects f.
func (f fetch) name() string {
	if f.step == wholeTask {
		return path.Join(f.task.path...)
	}
	return path.Join(path.Join(f.task.path...), f.task.stepName(f.step))
}

func (f fetch) String() string {
	if f.step != wholeTask {
		return fmt.Sprintf("step %q", f.name())
	}
	return f.task.String()
}

func (t *sourceTask) String() string {
	if len(t.path) == 0 {
		return "the task"
	}
	return fmt.Sprintf("task %q", path.Join(t.path...))
}

func (t *sourceTask) stepName(i int) string {
	return cmp.Or(t.spec.Steps[i].Name, fmt.Sprintf("unnamed-%d", i))
}

func normalize(name string) string {
	return strings.ToLower(strings.NewReplacer("-", "", "_", "").Replace(name))
}

// paramLike returns the first non-empty value among the params whose normalized names match.
func paramLike(params map[string]crds.ParamValue, pattern *regexp.Regexp) string {
	for _, name := range slices.Sorted(maps.Keys(params)) {
		if value := params[name].StringVal; value != "" && pattern.MatchString(normalize(name)) {
			return value
		}
	}
	return ""
}

// mountPath returns the directory in which t's steps see one of its workspaces.
func (t *sourceTask) mountPath(workspace string) string {
	for _, w := range cmp.Or(t.spec, &crds.TaskSpec{}).Workspaces {
		if w.Name == workspace && w.MountPath != "" {
			return path.Clean(w.MountPath)
		}
	}
	return path.Join(crds.PathWorkspaces, workspace)
}

// locate returns the run's workspace that holds a path of t's steps, and the path relative to that workspace.
func (t *sourceTask) locate(name string) (workspace, dir string) {
	longest := ""
	for _, own := range slices.Sorted(maps.Keys(t.mounts)) {
		if root := t.mountPath(own); contains(root, name) && len(root) > len(longest) {
			longest, workspace, dir = root, t.mounts[own].upload, path.Join(".", t.mounts[own].subPath, strings.TrimPrefix(name, root))
		}
	}
	return workspace, dir
}

// scripts returns what each step of t does. A step that a when expression skips does nothing.
func (t *sourceTask) scripts() (all []*script) {
	if t.spec == nil {
		return nil
	}
	paths := map[string]string{}
	for workspace := range t.mounts {
		paths["workspaces."+workspace+".path"] = t.mountPath(workspace)
	}
	values := valuesOf(t.inherited, t.params).With(paths)
	text := func(written string) string { return values.Text(values.Text(written)) } // a param can hold a workspace's path
	template := cmp.Or(t.spec.StepTemplate, &crds.StepTemplate{})
	for _, step := range t.spec.Steps {
		s := &script{dir: text(cmp.Or(step.WorkingDir, template.WorkingDir)), variables: map[string]string{}}
		all = append(all, s)
		for _, env := range slices.Concat(template.Env, step.Env) {
			if env.ValueFrom == nil {
				s.variables[env.Name] = text(env.Value)
			}
		}
		words := slices.Concat(step.Command, step.Args)
		if len(step.Command) == 0 { // the image's entrypoint runs, which is git in images such as alpine/git
			image, _, _ := strings.Cut(path.Base(step.Image), ":")
			words = slices.Insert(words, 0, image)
		}
		runs, _ := evaluate(step.When, values)
		switch {
		case !runs:
		case step.Ref != nil:
			params := map[string]crds.ParamValue{}
			for _, p := range step.Params {
				params[p.Name] = crds.NewString(text(p.Value.StringVal))
			}
			if s.doesMore = !slices.ContainsFunc(referenceNames(step.Ref.Name, step.Ref.ResolverRef), cloneName.MatchString); !s.doesMore {
				dir := path.Join(params["output-path"].StringVal, paramLike(params, subdirParam))
				s.clones = []gitClone{{paramLike(params, urlParam), paramLike(params, revisionParam), dir}}
			}
		case step.Script != "":
			s.read(text(step.Script))
		default:
			s.command(collect.Map(words, text))
		}
		if runs && len(s.clones) == 0 && t.actions[actionKey{step.Name, step.Image}] != "" {
			s.suspected = append(s.suspected, unknownDir)
		}
	}
	return all
}

// fetches returns the clones of t.
func (t *sourceTask) fetches() (found []fetch) {
	for i, s := range t.scripts() {
		step := t.spec.Steps[i]
		isCatalog := gitCloneName.MatchString(t.actions[actionKey{step.Name, step.Image}]) || len(t.names) > 1 && gitCloneName.MatchString(t.names[1])
		for _, c := range s.clones {
			f := fetch{task: t, step: i, url: c.url, revision: c.revision}
			f.workspace, f.dir = t.locate(c.dir)
			// Two clones into one directory are alternatives, such as one with a token and one without.
			f.doesMore = s.doesMore && !isCatalog || slices.ContainsFunc(s.clones, func(other gitClone) bool { return other.dir != c.dir })
			if strings.Contains(f.url, "$") && !tektonVariable.MatchString(f.url) { // the script computes the URL, probably from a param
				f.url = cmp.Or(paramLike(t.params, urlParam), f.url)
			}
			if n := len(found); n == 0 || found[n-1].step != i || f.doesMore {
				found = append(found, f)
			}
		}
	}
	// A name such as "checkout" is not enough, because it may be the name of the service that the task builds.
	isNamed := slices.ContainsFunc(t.names, gitCloneName.MatchString) || t.hasCloneName() && paramLike(t.params, urlParam) != ""
	if len(found) == 0 && isNamed && len(t.path) > 0 {
		f := t.fetchByParams()
		f.doesMore = t.spec != nil && len(t.spec.Steps) > 1 || slices.ContainsFunc(t.names, cloneAndMore.MatchString)
		return []fetch{f}
	}
	return found
}

func (t *sourceTask) hasCloneName() bool { return slices.ContainsFunc(t.names, cloneName.MatchString) }

// fetchByParams describes t as a Task that follows the conventions of the catalog's git-clone.
func (t *sourceTask) fetchByParams() fetch {
	f := fetch{task: t, step: wholeTask, url: paramLike(t.params, urlParam), revision: paramLike(t.params, revisionParam)}
	subdirectory := paramLike(t.params, subdirParam)
	if _, isPassed := t.params["subdirectory"]; !isPassed && slices.ContainsFunc(t.names, konfluxCatalog.MatchString) {
		subdirectory = "source"
	}
	workspaces := slices.DeleteFunc(slices.Collect(maps.Keys(t.mounts)), credentialWorkspace.MatchString)
	if slices.Contains(workspaces, "output") {
		workspaces = []string{"output"}
	}
	if len(workspaces) == 1 {
		m := t.mounts[workspaces[0]]
		f.workspace, f.dir = m.upload, path.Join(".", m.subPath, subdirectory)
	}
	return f
}

// commitDirs returns the directories of a workspace in which t may clone a repository. An unknown one has a $.
func (t *sourceTask) commitDirs(workspace string) (dirs []string) {
	found := t.fetches()
	if len(found) == 0 && len(t.names) > 1 && slices.ContainsFunc(t.names[1:], cloneName.MatchString) {
		found = []fetch{t.fetchByParams()}
	}
	for _, f := range found {
		if f.workspace == workspace {
			dirs = append(dirs, f.dir)
		}
	}
	for _, s := range t.scripts() {
		for _, name := range append(s.suspected, collect.Map(s.clones, func(c gitClone) string { return c.dir })...) {
			if in, dir := t.locate(name); in == workspace {
				dirs = append(dirs, dir)
			} else if strings.HasPrefix(name, "$") && !strings.HasPrefix(strings.TrimLeft(name, "${"), "HOME") {
				dirs = append(dirs, name)
			}
		}
	}
	return dirs
}

// deletes reports whether s, a script of t, may delete files of the directory that f clones into.
func (t *sourceTask) deletes(s *script, f fetch) bool {
	return slices.ContainsFunc(s.deleted, func(name string) bool {
		if i := strings.IndexAny(name, "*?[$"); i >= 0 {
			name = path.Dir(name[:i] + "x")
		}
		workspace, dir := t.locate(name)
		return !path.IsAbs(name) && !strings.HasPrefix(name, "~") || workspace == f.workspace && (contains(dir, f.dir) || contains(f.dir, dir))
	})
}

func (t *sourceTask) pushes() bool {
	return slices.ContainsFunc(t.scripts(), func(s *script) bool { return s.pushes })
}

// mentions reports whether text occurs in a key or a string of a part of a spec.
func mentions(part any, text string) bool {
	quoted := jsonOf(text)
	return strings.Contains(jsonOf(part), quoted[1:len(quoted)-1])
}

func jsonOf(part any) string {
	raw, _ := json.Marshal(part) //nolint:errchkjson // the value was decoded from JSON
	return string(raw)
}

// referenceNames returns the possible names of a referenced Task or StepAction: the values of the resolver's params, and the ref's own name.
func referenceNames(name string, remote crds.ResolverRef) []string {
	return append(collect.Map(remote.Params, func(p crds.Param) string { return p.Value.StringVal }), name)
}

// contains reports whether the path inner equals the path outer or is below it. Both paths must be clean.
func contains(outer, inner string) bool {
	return outer == "." || outer == inner || strings.HasPrefix(inner, strings.TrimSuffix(outer, "/")+"/")
}

package plan

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/reference"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/git"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/internal/formats/redirect"
)

// This file applies what the planner has decided, and supplies the values that the clone would have produced.

// These match the normalized names of params and results.
var (
	commitName        = regexp.MustCompile(`^(chains)?(git|source|head|full)?(commit(sha|id|hash)?|sha|revision)$|^mergedsha$`)
	shortCommitName   = regexp.MustCompile(`^(git)?(short(commit|sha|hash|commitsha)|(commit|sha|commitsha)short)$`)
	commitTimeName    = regexp.MustCompile(`^(committerdate|committimestamp)$`)
	branchName        = regexp.MustCompile(`^(git|source|repo)?branch(name)?$`)
	repositoryURLName = regexp.MustCompile(`^(chains)?(git(repo|repository)(url)?|(git|repo|repository)url)$`)
)

// commitFacts holds what a clone task reports about its checkout. A fact that is unknown is empty.
type commitFacts struct{ commit, time, branch, url string }

// A substitution holds the changes that make a run test the working tree. Its maps use the name of a pipeline task, or "" for a TaskRun.
type substitution struct {
	facts commitFacts

	tasksLeftOut map[string]bool
	steps        map[string][]int     // the steps to leave out of the tasks that stay
	stepNames    map[string][]string  // the names of those steps
	stepResults  map[string]constants // the values of the $(steps.STEP.results.NAME) of those steps
	lostResults  map[string]bool      // the task results that those steps write, as TASK.NAME
	params       map[string]string    // values for the params that name the clone's URL and revision
	revisions    map[string]bool      // the revisions that the clones would fetch as written
	uploads      map[string]string    // the subdirectory that receives the working tree, by workspace
	kept         []string             // the tasks that --only keeps, because they may clone
	cloneBytes   int64                // the room that a workspace needs if the run clones for itself, or else 0

	problems     []error  // reported together with the missing inputs
	supplied     []string // the values that were guessed, as the flags that override them
	dropped      []string // what was left out for lack of a value
	clusterTasks []string // the names of the ClusterTasks that are looked up as Tasks
}

func newSubstitution(c git.Checkout) *substitution {
	facts := commitFacts{commit: c.Commit, time: c.Time, url: c.URL}
	if c.Commit != "" {
		facts.branch, facts.url = c.LocalBranch(), cmp.Or(c.URL, redirect.StandInURL)
	}
	return &substitution{
		facts: facts, tasksLeftOut: map[string]bool{}, steps: map[string][]int{}, stepNames: map[string][]string{}, stepResults: map[string]constants{},
		lostResults: map[string]bool{}, params: map[string]string{}, uploads: map[string]string{},
		revisions: map[string]bool{},
	}
}

// value returns the fact that a param or result of this name holds, or "".
func (f commitFacts) value(name string) string {
	switch name = normalize(name); {
	case commitName.MatchString(name):
		return f.commit
	case shortCommitName.MatchString(name):
		return f.commit[:min(len(f.commit), 7)]
	case commitTimeName.MatchString(name):
		return f.time
	case branchName.MatchString(name):
		return f.branch
	case repositoryURLName.MatchString(name):
		return f.url
	default:
		return ""
	}
}

// result returns the value of a clone's result, or "".
func (f commitFacts) result(name string) string {
	if strings.EqualFold(name, "url") {
		return f.url
	}
	return f.value(name)
}

// explainMissing returns the error for a result of a clone that has no value. source says where the result would have come from.
func (f commitFacts) explainMissing(result, source, flag string) error {
	if complete := (commitFacts{commit: "-", time: "-", branch: "-", url: "-"}); f.commit == "" && complete.result(result) != "" {
		return fmt.Errorf("the run needs %s, but your files are in no git repository; run git init, or pass --result %[1]s=VALUE", flag)
	}
	return fmt.Errorf("the run needs %s that is left out; pass --result %s=VALUE", source, flag)
}

// wholeParam returns NAME if text is $(params.NAME), or else "".
func wholeParam(text string) string {
	variable, _ := reference.Whole(text)
	param, _ := reference.Of("params", variable)
	return param.Name
}

// noteParam records a value for the param that text refers to, if any.
func (s *substitution) noteParam(text, value string) {
	if name := wholeParam(text); name != "" {
		s.params[name] = value
	}
}

// noteStepResults records the results that are lost with step i of t. It takes the flags --result STEP.NAME=VALUE out of args.
func (s *substitution) noteStepResults(t *sourceTask, i int, args *Arguments) {
	task, prefix := path.Join(t.path...), "steps."+t.stepName(i)+".results."
	for _, result := range t.spec.Results {
		if mentions(t.spec.Steps[i], "$(results."+result.Name+".path)") || mentions(result.Value, "$("+prefix) {
			s.lostResults[task+"."+result.Name] = true
		}
	}
	if s.stepResults[task] == nil {
		s.stepResults[task] = constants{}
	}
	eachReference(t.spec.Steps, func(variable string) {
		result, ok := strings.CutPrefix(variable, prefix)
		isTaskOmitted := len(t.path) > 0 && args.omitsByFlag(task)
		if _, done := s.stepResults[task][variable]; !ok || done || isTaskOmitted {
			return
		}
		flag, value := t.stepName(i)+"."+result+"=", s.facts.result(result)
		if j := slices.IndexFunc(args.Results, func(given string) bool { return strings.HasPrefix(given, flag) }); j >= 0 {
			value = strings.TrimPrefix(args.Results[j], flag)
			args.Results = slices.Delete(args.Results, j, j+1)
		} else if value == "" {
			s.problems = append(s.problems, s.facts.explainMissing(result, "$("+variable+") from a step", strings.TrimSuffix(flag, "=")))
		} else {
			appendOnce(&s.supplied, "--result "+flag+value)
		}
		s.stepResults[task][variable] = value
	})
}

// replaces reports whether ref refers to a task or a result that the working tree replaces.
func (s *substitution) replaces(ref reference.Task) bool {
	if s == nil {
		return false
	}
	isLostResult := ref.Kind == reference.Result && s.lostResults[ref.Task+"."+ref.Result]
	return s.tasksLeftOut[ref.Task] || isLostResult
}

// supplyResult gives w a value from the git checkout, if w belongs to a replaced clone and --result has not set it.
func (s *substitution) supplyResult(w *wantedResult) {
	if w.value != nil || !s.replaces(w.ref) || slices.ContainsFunc(w.uses, func(use reference.Variable) bool { return use.Rest != "" }) {
		return
	}
	value := s.facts.result(w.ref.Result)
	if w.ref.Kind == reference.State {
		value = "Succeeded"
	}
	if value == "" {
		if w.required {
			w.missing = s.facts.explainMissing(w.ref.Result, w.flag+" from a task", w.flag)
		}
		return
	}
	if w.value = new(crds.NewString(value)); w.required {
		appendOnce(&s.supplied, "--result "+w.flag+"="+value)
	}
}

// dropSteps removes the replaced steps from the spec of a task, with the volumes, params and credential workspaces that only they use.
// passed holds the params that the task receives. dropSteps returns the names of the workspaces that it removed.
func (s *substitution) dropSteps(task string, spec *crds.TaskSpec, passed *crds.Params) (workspaces []string) {
	if s == nil || len(s.steps[task]) == 0 {
		return nil
	}
	var gone []any
	for _, i := range slices.Backward(s.steps[task]) {
		gone, spec.Steps = append(gone, spec.Steps[i]), slices.Delete(spec.Steps, i, i+1)
	}
	spec.Results = slices.DeleteFunc(spec.Results, func(result crds.TaskResult) bool {
		return s.lostResults[task+"."+result.Name] && !mentions(spec.Steps, "$(results."+result.Name+".path)")
	})
	rewrite(&spec.Steps, s.stepResults[task].replace)
	rest := []any{spec.Steps, spec.StepTemplate, spec.Sidecars}
	for i, volume := range slices.Backward(spec.Volumes) {
		if name := jsonOf(volume.Name); strings.Contains(jsonOf(gone), name) && !strings.Contains(jsonOf(rest), name) {
			gone, spec.Volumes = append(gone, volume), slices.Delete(spec.Volumes, i, i+1)
		}
	}
	spec.Workspaces = slices.DeleteFunc(spec.Workspaces, func(w crds.WorkspaceDeclaration) bool {
		isIn := func(steps []any) bool {
			return mentions(steps, "workspaces."+w.Name+".") || mentions(steps, cmp.Or(w.MountPath, path.Join(crds.PathWorkspaces, w.Name)))
		}
		if !credentialWorkspace.MatchString(w.Name) || !isIn(gone) || isIn(rest) {
			return false
		}
		workspaces = append(workspaces, w.Name)
		return true
	})
	specs := indexParams(visibleParams(spec.Params, *passed))
	before := inputUsage{specs: specs, params: map[string]bool{}, workspaces: map[string]bool{}}
	after := inputUsage{specs: specs, params: map[string]bool{}, workspaces: map[string]bool{}}
	before.scan(gone, nil)
	after.scan(spec, nil)
	spec.Params = slices.DeleteFunc(spec.Params, func(p crds.ParamSpec) bool { return before.params[p.Name] && !after.params[p.Name] })
	*passed = slices.DeleteFunc(*passed, func(p crds.Param) bool { return before.params[p.Name] && !after.params[p.Name] })
	return workspaces
}

// dropPipelineSteps calls dropSteps for a task of the top-level pipeline.
func (e *embedder) dropPipelineSteps(t *crds.PipelineTask, spec *crds.TaskSpec, s scope) {
	if s.topLevelTask == "" {
		unused := e.plan.args.substitution.dropSteps(t.Name, spec, &t.Params)
		t.Workspaces = slices.DeleteFunc(t.Workspaces, func(w crds.WorkspacePipelineTaskBinding) bool { return slices.Contains(unused, w.Name) })
	}
}

// replaceClusterTask makes a reference to a ClusterTask refer to the Task of that name. Tekton has removed ClusterTasks, but many repositories use them.
func (s *substitution) replaceClusterTask(ref *crds.TaskRef) {
	if s != nil && ref.Kind == "ClusterTask" && crds.IsGroup(ref.APIVersion) {
		ref.Kind, ref.APIVersion = "", ""
		appendOnce(&s.clusterTasks, ref.Name)
	}
}

// supplyInputs fills in the required params and workspaces that are neither secrets nor settings. It also drops the labels, annotations and
// optional workspaces that need a placeholder without a value, because those describe an event of Pipelines-as-Code.
func (e *embedder) supplyInputs(d declarations, params *crds.Params, bindings *[]crds.WorkspaceBinding) {
	s := e.plan.args.substitution
	if s == nil {
		return
	}
	e.missing = append(e.missing, s.problems...)
	for _, p := range d.params {
		value := cmp.Or(s.facts.value(p.Name), s.params[p.Name])
		acceptsAnyString := defaulting.ParamType(p) == crds.ParamTypeString && len(p.Enum) == 0
		if value == "" || runspec.HasParam(*params, p.Name) || !acceptsAnyString {
			continue
		}
		if p.Default != nil && s.cloneBytes > 0 { // git clone --branch accepts no commit
			value = s.facts.branch
		}
		if p.Default == nil || e.defaultNamesOtherFiles(p) {
			*params = append(*params, crds.Param{Name: p.Name, Value: crds.NewString(value)})
			appendOnce(&s.supplied, "-p "+p.Name+"="+value)
		}
	}
	lacksValue := func(text string) bool { _, missing := e.Definitions.Unmask(text); return len(missing) > 0 }
	for _, w := range d.workspaces {
		e.supplyWorkspace(w, bindings)
	}
	for _, name := range collect.Map(*bindings, bindingName) { // an embedded spec need not declare what its run binds
		e.supplyWorkspace(crds.PipelineWorkspaceDeclaration{Name: name}, bindings)
	}
	for _, metadata := range []map[string]string{e.plan.Run.GetLabels(), e.plan.Run.GetAnnotations()} {
		for _, key := range slices.Sorted(maps.Keys(metadata)) {
			if lacksValue(metadata[key]) && !strings.HasPrefix(key, crds.KeyPrefix) {
				delete(metadata, key)
				appendOnce(&s.dropped, key)
			}
		}
	}
}

func (e *embedder) supplyWorkspace(w crds.PipelineWorkspaceDeclaration, bindings *[]crds.WorkspaceBinding) {
	s, i := e.plan.args.substitution, slices.IndexFunc(*bindings, func(b crds.WorkspaceBinding) bool { return b.Name == w.Name })
	var placeholders []string
	if i >= 0 && (*bindings)[i].Secret != nil {
		_, placeholders = e.Definitions.Unmask((*bindings)[i].Secret.SecretName)
	}
	isRequired, clones := i < 0 && !w.Optional, s.cloneBytes > 0
	mayStartEmpty := (clones || scratchWorkspace.MatchString(w.Name)) && !settingsWorkspace.MatchString(w.Name)
	switch {
	case w.Optional && len(placeholders) > 0:
		*bindings = slices.Delete(*bindings, i, i+1)
		appendOnce(&s.dropped, fmt.Sprintf("the optional workspace %q", w.Name))
	case slices.Contains(placeholders, "git_auth_secret"):
		(*bindings)[i] = emptyLogin(w.Name)
	case clones && isRequired && e.isOnlyGitLogin(w.Name):
		*bindings = append(*bindings, emptyLogin(w.Name))
	case isRequired && mayStartEmpty:
		binding, _ := parseBinding(w.Name, newPVC(s.cloneBytes))
		*bindings = append(*bindings, binding)
		appendOnce(&s.supplied, "-w "+w.Name+"="+newPVC(s.cloneBytes))
	}
}

// isOnlyGitLogin reports whether the run passes a workspace only under the names that the catalog's git-clone has for a login.
func (e *embedder) isOnlyGitLogin(workspace string) bool {
	for _, t := range e.plan.sourceTasks(e.plan.Run, map[string]mount{workspace: {upload: workspace}}) {
		for name := range t.mounts {
			if name != "ssh-directory" && name != "basic-auth" {
				return false
			}
		}
	}
	return true
}

// emptyLogin returns a binding with the files of the Secret that Pipelines-as-Code creates for a clone. They are empty, because a redirected
// or replaced clone needs no login. The downward API provides them without a Secret, which the user may not be allowed to create.
func emptyLogin(workspace string) crds.WorkspaceBinding {
	files := collect.Map([]string{".gitconfig", ".git-credentials"}, func(name string) corev1.DownwardAPIVolumeFile {
		return corev1.DownwardAPIVolumeFile{Path: name, FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.annotations['empty']"}}
	})
	sources := []corev1.VolumeProjection{{DownwardAPI: &corev1.DownwardAPIProjection{Items: files}}}
	return crds.WorkspaceBinding{Name: workspace, Projected: &corev1.ProjectedVolumeSource{Sources: sources}}
}

// defaultNamesOtherFiles reports whether a param's default is the revision of the clone, or a branch that a guard or a group depends on.
// Such a default, as in branch=main, would describe the user's files as something that may be released.
func (e *embedder) defaultNamesOtherFiles(p crds.ParamSpec) (found bool) {
	name := normalize(p.Name)
	if (branchName.MatchString(name) || commitName.MatchString(name)) && e.plan.args.substitution.revisions[p.Default.StringVal] {
		return true
	}
	if branchName.MatchString(name) {
		found = strings.Contains(e.plan.Run.GetAnnotations()[crds.AnnotationConcurrencyGroup], "$(params."+p.Name+")")
		runspec.EachObject(runspec.Tree(e.plan.Run), "", func(at string, fields map[string]any) {
			found = found || strings.HasSuffix(at, ".when") && slices.ContainsFunc(reference.Spellings("params", p.Name), func(variable string) bool {
				return mentions(fields, "$("+variable+")")
			})
		})
	}
	return found
}

// summarize returns at most two lines for Plan.Summary. fromCheckout holds the placeholders that git has supplied, as NAME=VALUE.
func (p *Plan) summarize(target *lint.Object, fromCheckout []string) []string {
	s := cmp.Or(p.args.substitution, &substitution{})
	first := fmt.Sprintf("Running %s from %s", definitions.Describe(target), cmp.Or(target.File(), "stdin"))
	switch {
	case len(p.Directories()) > 0:
		first += " on your files (-w " + strings.Join(collect.Map(p.Directories(), worktree.Source.String), " -w ") + ")"
	case p.Redirects():
		first += fmt.Sprintf(" on your files, which its clones get as commit %.7s", s.facts.commit)
	case p.args.substitution == nil:
		first += " as written, without your files"
	case len(s.tasksLeftOut)+len(s.steps) > 0:
		first += " without an upload (no task that runs uses your files)"
	default:
		first += "; found no workspace for your files, so none are uploaded"
	}
	leftOut := collect.Map(slices.Sorted(maps.Keys(s.tasksLeftOut)), func(task string) string { return fmt.Sprintf("task %q", task) })
	for _, task := range slices.Sorted(maps.Keys(s.steps)) {
		for _, step := range s.stepNames[task] {
			appendOnce(&leftOut, fmt.Sprintf("step %q", path.Join(task, step)))
		}
	}
	if len(leftOut) > 0 {
		first += ", leaving out " + strings.Join(leftOut, ", ")
	}
	if len(s.kept) > 0 {
		first += ", keeping " + collect.List(slices.Sorted(slices.Values(s.kept))) + " for the source"
	}
	second, values := []string{}, slices.Clone(s.supplied)
	for _, assignment := range fromCheckout {
		if _, value, _ := strings.Cut(assignment, "="); p.args.substitution == nil || mentions(p.Run, value) { // the others were only for the clone
			values = append(values, "--placeholder "+assignment)
		}
	}
	if len(values) > 0 {
		second = append(second, strings.Join(values, " "))
	}
	if len(s.clusterTasks) > 0 {
		second = append(second, "the kind Task for the ClusterTask "+collect.List(s.clusterTasks))
	}
	if len(s.dropped) > 0 {
		second = append(second, "nothing for "+collect.List(s.dropped))
	}
	if len(second) == 0 {
		return []string{first}
	}
	return []string{first, "Supplied " + strings.Join(second, ", and ")}
}

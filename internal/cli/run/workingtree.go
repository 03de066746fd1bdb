package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/graph"
	"millrace/internal/base/pure"
	"millrace/internal/cli/lint"
)

// This file decides how a run can test the user's working tree: which clone to leave out, and where to upload instead. If it cannot tell,
// it returns an error that names the flag to pass. substitute.go applies the decision.

// The values of --clone-task that do not name a task.
const (
	CloneAuto = "auto"
	CloneNone = "none"
)

const orAsWritten = "pass --clone-task none to run it as written, without your files"

var (
	// otherRepository matches the names that suggest a repository other than the one under test.
	otherRepository = regexp.MustCompile(`(?i)gitops|manifest|config|helm|chart|deploy|infra|argo|k8s|kustomize`)
	sourceWorkspace = regexp.MustCompile(`(?i)(^|[-_])(sources?|src|code|git|repo(sitory)?)($|[-_])`)
	// scratchWorkspace matches the names of workspaces that can start empty.
	scratchWorkspace  = regexp.MustCompile(`(?i)cache|te?mp|scratch|output|artifact|report|result|m2|gradle|(maven|local)[-_]?repo`)
	settingsWorkspace = regexp.MustCompile(`(?i)` + credentialWorkspace.String() + `|settings|token|key|npmrc`)
	cleanupName       = regexp.MustCompile(`clean|clear|wipe|purge`)
	// clonedURL matches the URL that an earlier clone task reports.
	clonedURL    = regexp.MustCompile(`(?i)^\$\(tasks\.([^.]+)\.results\.[\w-]*url\)$`)
	uploadOption = regexp.MustCompile(`,(into|git)=`)
)

// A planner works out the substitution for one run.
type planner struct {
	*substitution

	inputs  *lint.Inputs
	args    *Arguments
	root    string   // the working tree, as a value for -w
	remotes []string // the URLs of its git remotes

	tasks      []*sourceTask // every workspace counts as uploaded, so that mounts lists them all
	workspaces []string
	bindings   []crds.WorkspaceBinding // as written
	pipeline   *crds.PipelineSpec      // nil for a TaskRun
	fetches    []fetch
}

// useWorkingTree changes l.Arguments so that the run tests the files in root instead of a clone.
func (l *Loaded) useWorkingTree(ctx context.Context, root string) error {
	args, git := &l.Arguments, checkout(root)
	if len(args.CloneTasks) > 1 && (slices.Contains(args.CloneTasks, CloneNone) || slices.Contains(args.CloneTasks, CloneAuto)) {
		return errors.New("--clone-task: pass none or auto alone, or name only tasks")
	}
	if slices.Contains(args.CloneTasks, CloneNone) || l.Target.Typed == nil { // lint reports an object that cannot be decoded
		return nil
	}
	args.Workspaces, args.Results = slices.Clone(args.Workspaces), slices.Clone(args.Results)
	p := &planner{substitution: newSubstitution(git.facts(ctx)), inputs: l.Inputs, args: args, root: root, remotes: git.remotes(ctx)}
	if err := p.draft(l.Target); err != nil {
		return err
	}
	args.substitution = p.substitution
	clones, err := p.sourceClones()
	clones = slices.DeleteFunc(clones, func(f fetch) bool { return !p.runs(f.task) && f.workspace == "" && !p.passesArtifact(f.task) })
	for _, f := range clones {
		err = cmp.Or(err, p.replace(f))
	}
	if err == nil && len(clones) == 0 {
		err = p.uploadWithoutClone()
	}
	if err != nil {
		return err
	}
	return p.checkRemainingTasks(clones)
}

// draft lists the tasks of target with their local definitions. Unlike New, it tolerates missing inputs, and errors in tasks that may be left out.
func (p *planner) draft(target *lint.Object) error {
	e := &embedder{inputs: p.inputs, run: &Run{actions: map[actionKey]string{}, uploads: map[string]string{}}, rivalsNoted: map[*lint.Object]bool{}}
	var run any
	var declared declarations
	var params *crds.Params
	if target.Kind == crds.KindTask || target.Kind == crds.KindTaskRun {
		r := &crds.TaskRun{Spec: crds.TaskRunSpec{TaskRef: &crds.TaskRef{}}}
		if target.Kind == crds.KindTask {
			r.Spec.TaskSpec = &definition[crds.Task](target).Spec
		} else {
			r = definition[crds.TaskRun](target)
		}
		r.Spec.TaskSpec, _ = e.draftTask(target, r.Spec.TaskRef, r.Spec.TaskSpec)
		run, declared, params, p.bindings = r, taskDeclarations(target, r.Spec.TaskSpec), &r.Spec.Params, r.Spec.Workspaces
	} else {
		r, owner, err := e.draftPipelineRun(target)
		if err != nil {
			return err
		}
		p.pipeline = r.Spec.PipelineSpec
		run, declared, params, p.bindings = r, pipelineDeclarations(owner, p.pipeline), &r.Spec.Params, r.Spec.Workspaces
	}
	if err := declared.bindParams(params, p.args.Params); err != nil {
		return err
	}
	for _, name := range slices.Concat(names(declared.workspaces, workspaceName), names(p.bindings, bindingName)) {
		appendOnce(&p.workspaces, name)
		e.run.uploads[name] = "."
	}
	p.tasks = e.run.sourceTasks(run)
	for _, t := range p.tasks {
		p.fetches = append(p.fetches, t.fetches()...)
	}
	return nil
}

func (e *embedder) draftPipelineRun(target *lint.Object) (run *crds.PipelineRun, owner *lint.Object, err error) {
	run, owner = &crds.PipelineRun{}, target
	if target.Kind == crds.KindPipelineRun {
		run = definition[crds.PipelineRun](target)
	}
	if ref := run.Spec.PipelineRef; ref != nil {
		if owner, err = e.find(target, crds.KindPipeline, ref.Name, ref.ResolverRef); err != nil {
			return nil, nil, err
		} else if owner == nil {
			return nil, nil, fmt.Errorf("%s runs %s, which is not in your files, so its clone cannot be replaced with your working tree; "+
				"put a copy of the Pipeline beside the run and refer to it by name, or %s", describe(target), e.run.External[0], orAsWritten)
		}
	}
	if owner.Kind == crds.KindPipeline {
		run.Spec.PipelineSpec = &definition[crds.Pipeline](owner).Spec
	}
	spec := cmp.Or(run.Spec.PipelineSpec, &crds.PipelineSpec{})
	if g, _ := graph.Draw(spec, field.NewPath("spec")); len(spec.Tasks) == 0 || len(g.Order) < len(spec.Tasks) {
		return nil, nil, fmt.Errorf("%s has no valid list of tasks; run millrace lint %s", describe(owner), owner.File())
	}
	for _, t := range tasksOf(spec) {
		var written *crds.TaskSpec
		if t.TaskSpec != nil {
			written = &t.TaskSpec.TaskSpec
		}
		if task, name := e.draftTask(owner, t.TaskRef, written); name != "" {
			t.TaskSpec = &crds.EmbeddedTask{TaskSpec: *task, Metadata: crds.PipelineTaskMetadata{Labels: map[string]string{crds.LabelTask: name}}}
		}
	}
	return run, owner, nil
}

// draftTask returns the local Task that ref names, or else spec, with the local StepActions inlined. It ignores errors, which New reports.
func (e *embedder) draftTask(referrer *lint.Object, ref *crds.TaskRef, spec *crds.TaskSpec) (_ *crds.TaskSpec, name string) {
	if refersToTask(ref) {
		if local, _ := e.find(referrer, crds.KindTask, ref.Name, ref.ResolverRef); local != nil {
			referrer, spec, name = local, &definition[crds.Task](local).Spec, local.Name
		}
	}
	if spec != nil {
		_ = e.inlineStepActions(referrer, spec.Steps, spec.Params)
	}
	return spec, name
}

// isOwn reports whether address is the working tree's repository or a fork of it. known is false if there is no way to tell.
func (p *planner) isOwn(address string) (own, known bool) {
	address, placeholders := p.inputs.Unmask(address)
	if slices.Contains(placeholders, "repo_url") || slices.Contains(placeholders, "source_url") {
		return true, true
	}
	repository := webURL(address)
	if repository == nil || strings.ContainsAny(repository.Path, "${") {
		return false, false
	}
	own = slices.ContainsFunc(p.remotes, func(remote string) bool { return strings.EqualFold(path.Base(remote), path.Base(repository.Path)) })
	return own, len(p.remotes) > 0
}

// sourceClones returns the clones that the working tree replaces.
func (p *planner) sourceClones() ([]fetch, error) {
	if len(p.args.CloneTasks) > 0 && p.args.CloneTasks[0] != CloneAuto {
		return p.namedClones()
	}
	var own, unknown, repeats []fetch
	for _, f := range prefer(p.fetches, func(f fetch) bool { return !f.task.pushes() }) { // a task that pushes needs a real clone
		if isOwn, known := p.isOwn(f.url); isOwn {
			own = append(own, f)
		} else if clonedURL.MatchString(f.url) {
			repeats = append(repeats, f)
		} else if !known && (f.workspace != "" && !f.doesMore || webURL(f.url) == nil) { // the others probably install a tool
			unknown = append(unknown, f)
		}
	}
	if len(own) == 0 {
		own = prefer(unknown, func(f fetch) bool { return !otherRepository.MatchString(f.url + f.name() + f.workspace) })
		own = prefer(own, func(f fetch) bool { return f.workspace != "" && !f.doesMore })
		if slices.ContainsFunc(own, func(f fetch) bool { return f.url != own[0].url }) {
			return nil, fmt.Errorf("cannot tell which of %s clones this repository; name it with --clone-task, as in --clone-task %s",
				pure.List(names(own, fetch.String)), own[0].name())
		} else if len(own) > 0 {
			own = slices.DeleteFunc(unknown, func(f fetch) bool { return f.url != own[0].url })
		}
	}
	if len(own) == 0 {
		return nil, nil
	}
	// A clone of another revision, such as the target branch of a pull request, stays.
	revision := prefer(own, func(f fetch) bool { return f.revision == p.facts.commit })[0].revision
	own = slices.DeleteFunc(own, func(f fetch) bool {
		return f.revision != revision && f.revision != "" && revision != "" && f.workspace != ""
	})
	return append(own, slices.DeleteFunc(repeats, func(f fetch) bool {
		return !slices.ContainsFunc(own, func(first fetch) bool { return clonedURL.FindStringSubmatch(f.url)[1] == path.Join(first.task.path...) })
	})...), nil
}

// prefer returns the items that satisfy wanted, or all of them if none does.
func prefer[T any](items []T, wanted func(T) bool) []T {
	if !slices.ContainsFunc(items, wanted) {
		return slices.Clone(items)
	}
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !wanted(item) })
}

// namedClones returns the tasks and steps that --clone-task names.
func (p *planner) namedClones() (clones []fetch, err error) {
	byName := map[string]fetch{}
	for _, t := range p.tasks {
		f := t.fetchByParams()
		if found := t.fetches(); len(found) > 0 {
			f = found[0]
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

// flagFor returns the index of the -w flag that binds workspace, or -1.
func (p *planner) flagFor(workspace string) int {
	return slices.IndexFunc(p.args.Workspaces, func(flag string) bool { return strings.HasPrefix(flag, workspace+"=") })
}

func isUpload(flag string) bool {
	_, source, _ := strings.Cut(flag, "=")
	return strings.HasPrefix(source, ".") || strings.HasPrefix(source, "/")
}

// replace leaves out f, and uploads the working tree to its destination.
func (p *planner) replace(f fetch) error {
	t, userUploads := f.task, slices.ContainsFunc(p.args.Workspaces, isUpload) && len(p.args.CloneTasks) > 0
	switch {
	case p.passesArtifact(t):
		return fmt.Errorf("%s passes the source to other tasks as an OCI artifact, not in a workspace, so this pipeline cannot take an upload; "+
			"use a variant of it that clones into a workspace, or %s", t, orAsWritten)
	case len(t.path) > 1:
		return fmt.Errorf("%s clones inside a nested pipeline, where it cannot be replaced; run that Pipeline by its name, or %s", f, orAsWritten)
	case p.hasMatrix(t):
		return fmt.Errorf("%s clones once for each combination of a matrix, so one upload cannot replace it; %s", f, orAsWritten)
	case f.doesMore && p.runs(t):
		return fmt.Errorf("%s clones the repository and also does other work, so it cannot be left out; move the clone to a step of its own, "+
			"or pass --clone-task %s to leave it out anyway", f, f.name())
	case f.workspace == "" && !userUploads:
		return fmt.Errorf("%s does not seem to clone into a workspace, so an upload cannot replace it; make it clone into one, "+
			"or pass --clone-task %s with -w WORKSPACE=%s, or %s", f, f.name(), p.root, orAsWritten)
	}
	p.leaveOut(f)
	if err := p.leaveOutCleanup(f); err != nil || f.workspace == "" {
		return err
	}
	return p.upload(f)
}

// passesArtifact reports whether t stores its clone as a trusted artifact of Konflux.
func (p *planner) passesArtifact(t *sourceTask) bool {
	return slices.ContainsFunc(t.names, func(name string) bool { return strings.Contains(name, "-oci-ta") }) ||
		mentions(p.pipeline, "$(tasks."+path.Join(t.path...)+".results.SOURCE_ARTIFACT)")
}

func (p *planner) hasMatrix(t *sourceTask) bool {
	return p.pipeline != nil && slices.ContainsFunc(tasksOf(p.pipeline), func(task *crds.PipelineTask) bool {
		return task.Name == t.path[0] && task.Matrix != nil && len(task.Matrix.Params)+len(task.Matrix.Include) > 0
	})
}

// leaveOut records that f does not run, together with the steps of its task that only prepare or complete the clone.
func (p *planner) leaveOut(f fetch) {
	t, task := f.task, path.Join(f.task.path...)
	p.noteParam(f.url, p.facts.url)
	p.noteParam(f.revision, p.facts.commit)
	if _, known := p.isOwn(f.url); p.facts.url == "" && !known && webURL(f.url) != nil && !strings.ContainsAny(f.url, "$@") {
		p.facts.url = f.url
	}
	steps := p.steps[task]
	for i, s := range t.scripts() {
		isHelper := t.hasCloneName() || i < f.step && t.deletes(s, f) || i > f.step && s.resets
		if i == f.step || isHelper && !s.doesMore && len(s.clones) == 0 && !mentions(t.spec.Steps[i], "results.") {
			steps = append(steps, i)
		}
	}
	slices.Sort(steps)
	if steps = slices.Compact(steps); f.step == wholeTask || len(steps) == len(t.spec.Steps) && task != "" {
		p.tasksLeftOut[task] = true
		delete(p.steps, task)
		return
	}
	p.steps[task] = steps
	for _, i := range steps {
		p.stepNames[task] = append(p.stepNames[task], t.stepName(i))
		p.noteStepResults(t, i, p.args)
	}
}

// runs reports whether t is still part of the run.
func (p *planner) runs(t *sourceTask) bool { return len(t.path) == 0 || !p.args.omits(t.path[0]) }

// leaveOutCleanup handles the tasks and steps that run before f and may empty its directory, which now holds the upload.
func (p *planner) leaveOutCleanup(f fetch) error {
	for _, t := range p.tasks {
		if t != f.task && !f.task.follows(t) || !t.uses(f.workspace) || !p.runs(t) || slices.ContainsFunc(p.fetches, func(o fetch) bool {
			return o.task == t && t != f.task // Verify checks an earlier clone
		}) {
			continue
		}
		deletes, doesMore := t.spec == nil, t.spec == nil && !slices.ContainsFunc(t.names, cleanupName.MatchString)
		for i, s := range t.scripts() {
			if !slices.Contains(p.steps[path.Join(t.path...)], i) && (t != f.task || i < f.step) {
				deletes, doesMore = deletes || t.deletes(s, f), doesMore || s.doesMore || t == f.task
			}
		}
		switch {
		case deletes && !doesMore && len(t.path) == 1:
			p.tasksLeftOut[t.path[0]] = true
		case deletes && !p.args.AllowClone:
			advice := "pass --skip " + path.Join(t.path...)
			if t == f.task {
				advice = "delete them in the step that clones"
			}
			return fmt.Errorf("%s may delete the files in workspace %q before %s, which the upload replaces; %s, or pass --allow-clone if it keeps them",
				t, f.workspace, f, advice)
		}
	}
	return nil
}

// upload adds the -w flag that puts the working tree in f's destination. It keeps the options of a flag that the user passed.
func (p *planner) upload(f fetch) error {
	if !slices.ContainsFunc(p.tasks, func(t *sourceTask) bool { return p.runs(t) && t.uses(f.workspace) }) {
		return nil
	}
	if dir, done := p.uploads[f.workspace]; done && dir != f.dir {
		return fmt.Errorf("the repository is cloned into both %s and %s of workspace %q, but an upload goes to one place; %s",
			dir, f.dir, f.workspace, orAsWritten)
	} else if done {
		return nil
	}
	i := p.flagFor(f.workspace)
	if i < 0 {
		i, p.args.Workspaces = len(p.args.Workspaces), append(p.args.Workspaces, f.workspace+"="+p.root)
	}
	flag := &p.args.Workspaces[i]
	if !isUpload(*flag) {
		return fmt.Errorf("-w %s: this workspace receives your files in place of %s; remove the flag, or %s", *flag, f, orAsWritten)
	}
	given, options := uploadOption.FindAllString(*flag, -1), []string{}
	switch dir, placeholders := p.inputs.Unmask(f.dir); {
	case dir == "." || slices.Contains(given, ",into="):
	case strings.ContainsAny(dir, "$,*`") || len(placeholders) > 0:
		p.problems = append(p.problems, fmt.Errorf("%s clones into %s, which is not known before the run; pass the value that it needs, or -w %s,into=DIR",
			f, dir, *flag))
	default:
		options = append(options, ",into="+dir)
	}
	if p.facts.commit != "" && !slices.Contains(given, ",git=") && strings.HasPrefix(*flag+",", f.workspace+"="+p.root+",") {
		options = append(options, ",git=true")
	}
	for _, option := range options {
		*flag += option
		// -w prefers a directory whose name ends in the options. In a repository from elsewhere, that could be a symlink to any directory.
		if _, err := os.Lstat(strings.TrimPrefix(*flag, f.workspace+"=")); err == nil {
			return fmt.Errorf("-w %s would upload the file of that name instead of your working tree; rename the file", *flag)
		}
	}
	p.uploads[f.workspace] = f.dir
	return nil
}

// uploadWithoutClone uploads the working tree to the workspace that obviously holds the source, in a run that does not clone this repository.
func (p *planner) uploadWithoutClone() error {
	if slices.ContainsFunc(p.args.Workspaces, isUpload) {
		return nil
	}
	candidates := prefer(slices.DeleteFunc(slices.Clone(p.workspaces), func(name string) bool { return !p.mayHoldSource(name) }), sourceWorkspace.MatchString)
	for _, f := range p.fetches {
		if p.runs(f.task) && (len(candidates) == 0 || slices.Contains(candidates, f.workspace) && !dependencyDir.MatchString("/"+f.dir)) {
			return fmt.Errorf("%s clones %s, which is not a remote of this repository; pass --clone-task %s to replace it with your files, or %s",
				f, displayURL(f.url), f.name(), orAsWritten)
		}
	}
	for _, t := range p.tasks {
		if p.runs(t) && !p.args.AllowClone && (p.isRepositoryURL(paramLike(t.params, urlParam)) || len(candidates) == 0 && p.mentionsRepository(t)) {
			return fmt.Errorf("%s gets the repository's URL, so it may fetch the source itself; pass --clone-task %s if it only clones, "+
				"--allow-clone if it does not clone, or %s", t, cmp.Or(path.Join(t.path...), "STEP"), strings.TrimPrefix(orAsWritten, "pass "))
		}
	}
	switch {
	case len(candidates) == 0:
		return nil
	case len(candidates) == 1 && !sourceWorkspace.MatchString(candidates[0]) && slices.ContainsFunc(p.bindings, func(b crds.WorkspaceBinding) bool {
		return b.Name == candidates[0] && b.PersistentVolumeClaim != nil
	}):
		return fmt.Errorf("cannot tell whether the PVC of workspace %q holds the source or other data; pass -w %[1]s=%s to test your files there, or %s",
			candidates[0], p.root, orAsWritten)
	case len(candidates) == 1:
		return p.upload(fetch{workspace: candidates[0], dir: "."})
	default:
		return fmt.Errorf("cannot tell which of the workspaces %s takes your files; name it, as in -w %s=%s", pure.List(candidates), candidates[0], p.root)
	}
}

// displayURL returns an address without its credentials.
func displayURL(address string) string {
	if web := webURL(address); web != nil {
		return web.String()
	}
	return "a repository"
}

// isRepositoryURL reports whether a param's value is the URL of this repository, or will be once substitute.go fills it in.
func (p *planner) isRepositoryURL(value string) bool {
	own, _ := p.isOwn(value)
	return own || repositoryURLName.MatchString(normalize(wholeParam(value)))
}

// mentionsRepository reports whether a param or step of t contains the address of this repository.
func (p *planner) mentionsRepository(t *sourceTask) bool {
	parts := []any{t.params}
	if t.spec != nil {
		parts = append(parts, valuesOf(t.inherited).Text(jsonOf(t.spec.Steps)))
	}
	text, placeholders := p.inputs.Unmask(jsonOf(parts))
	text = strings.ToLower(strings.ReplaceAll(text, ":", "/")) // an SSH address has a colon after the host
	return slices.Contains(placeholders, "repo_url") || slices.ContainsFunc(p.remotes, func(remote string) bool {
		_, address, _ := strings.Cut(strings.ToLower(remote), "://")
		return strings.Contains(text, strings.ReplaceAll(address, ":", "/"))
	})
}

func (p *planner) mayHoldSource(workspace string) bool {
	if p.flagFor(workspace) >= 0 || settingsWorkspace.MatchString(workspace) || scratchWorkspace.MatchString(workspace) ||
		!slices.ContainsFunc(p.tasks, func(t *sourceTask) bool { return t.uses(workspace) }) {
		return false
	}
	i := slices.IndexFunc(p.bindings, func(b crds.WorkspaceBinding) bool { return b.Name == workspace })
	if i < 0 || p.bindings[i].PersistentVolumeClaim != nil || p.bindings[i].VolumeClaimTemplate != nil {
		return true
	}
	return p.bindings[i].EmptyDir != nil && sourceWorkspace.MatchString(workspace)
}

// checkRemainingTasks looks at what the tasks that still run do with git. replaced lists the clones that are left out.
func (p *planner) checkRemainingTasks(replaced []fetch) error {
	if !slices.ContainsFunc(p.tasks, func(t *sourceTask) bool { return p.runs(t) && !t.final }) && len(p.tasksLeftOut) > 0 && len(p.args.Only) == 0 ||
		p.pipeline == nil && len(p.steps[""]) > 0 && len(p.steps[""]) == len(p.tasks[0].spec.Steps) {
		return fmt.Errorf("the run only clones, so nothing would test your files; %s", orAsWritten)
	}
	for _, t := range slices.DeleteFunc(slices.Clone(p.tasks), func(t *sourceTask) bool { return !p.runs(t) }) {
		task := path.Join(t.path...)
		kept := slices.DeleteFunc(slices.Clone(p.fetches), func(f fetch) bool { return f.task != t || slices.Contains(p.steps[task], f.step) })
		for _, f := range kept {
			p.cloneTargets[f.workspace] = true
		}
		p.harmless[task] = len(kept)+len(p.steps[task]) > 0 && !slices.ContainsFunc(kept, func(f fetch) bool {
			into, isUploaded := p.uploads[f.workspace]
			return f.workspace == "" || len(replaced) == 0 || isUploaded && (contains(f.dir, into) || strings.Contains(f.dir, "$"))
		})
		if len(kept) == 0 && slices.ContainsFunc(slices.Collect(maps.Keys(p.uploads)), t.uses) {
			if err := p.checkGitCommands(t); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkGitCommands reports whether t, which works on the upload, may publish or discard the uncommitted changes in it.
func (p *planner) checkGitCommands(t *sourceTask) error {
	task := path.Join(t.path...)
	if t.pushes() {
		p.warnings = append(p.warnings, fmt.Sprintf("%s runs git push, which may publish your uncommitted files; if so, pass --skip %s", t, task))
		if slices.ContainsFunc(p.tasks, func(earlier *sourceTask) bool {
			return p.runs(earlier) && len(earlier.mounts) > 0 && t.follows(earlier)
		}) {
			return nil // it may switch branches to publish what other tasks have tested
		}
	}
	for i, s := range t.scripts() {
		if s.resets && !slices.Contains(p.steps[task], i) && !p.args.AllowClone {
			return fmt.Errorf("%s runs a git command such as checkout or reset, which may discard your uploaded changes; "+
				"skip the task, or pass --allow-clone to run it as it is", fetch{task: t, step: i})
		}
	}
	return nil
}

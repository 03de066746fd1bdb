package run

import (
	"cmp"
	"encoding/json"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
)

// This file recognizes a task that checks out source over an upload. Names and scripts are only evidence, so most
// results are not certain.

var (
	// cloneName matches names such as clone, git-clone-oci-ta and fetch-source, but not clone-database or test-checkout.
	cloneName = regexp.MustCompile(`git-?(batch-)?clone|^(git-)?(clone|checkout)$` +
		`|^(git-)?(clone|checkout|fetch|get|pull)(-(from|the|app))?(-(git|sources?|src|repo|repository|code))+$|^(source|src|repo)-(clone|checkout)$`)
	// credentialWorkspace matches the names of workspaces that hold credentials or configuration. A clone task does not clone into these.
	credentialWorkspace = regexp.MustCompile(`auth|ssh|ssl|tls|cert|cred|secret|netrc|config`)
	// dependencyDir matches the workspace directories, such as /vendor, where builds usually clone their dependencies.
	dependencyDir = regexp.MustCompile(`^/(third[-_]?party|vendor|_?deps|external|tools|\.cache)(/|$)`)

	cloneCommand = regexp.MustCompile(`\b((git|GIT\w*\}?"?)(\s+(-[cC]\s+\S+|--\S+))*\s+(clone|pull)` +
		`|gh\s+repo\s+clone|hg\s+clone|svn\s+(co|checkout|export))\s[^;&|\n]*` +
		`|\bgit["'],\s*["']clone\b|/git-init\b|(?s:\bgit\s[^\n]*\bfetch\b.*\bgit\s[^\n]*\b(checkout|reset|switch)\b)`)
	copyCommand = regexp.MustCompile(`\b(cp|mv|rsync|tar)\s`)
	wipeCommand = regexp.MustCompile(`(?m)(?:^|[;&]|-c)\s*rm\s+(?:-\S+\s+)+(\S+)`)
	// branch matches shell syntax that could skip a later command of a script, or change the directory in which that command runs.
	branch     = regexp.MustCompile(`\b(if|case|for|while|exit|cd)\b|&&|\|\||\{`)
	notCommand = regexp.MustCompile(`(?m)(^|\s)#.*|^\s*(echo|printf)\s[^;&|\n]*`)
	cdCommand  = regexp.MustCompile(`(?m)(?:^|[;&(]|-c)\s*(?:cd|pushd)\s+([^;&|\n]+)`)
)

// A clone describes a task that checks out source code into a volume that holds the user's uploaded files.
type clone struct {
	dir     string // where the task clones to, relative to the volume's root
	inStep  bool   // the task has other steps besides the clone, and they may test the source
	deletes bool   // the task is known to empty dir first
	isWipe  bool   // no clone command was found, but the task deletes the uploaded files and may fetch other source
}

// cloneInto describes how t clones a repository into workspace. It returns nil if t does not appear to.
func (t *sourceTask) cloneInto(workspace string) *clone {
	m := t.mounts[workspace]
	found := &clone{dir: path.Clean(m.subPath)}
	if !slices.ContainsFunc(t.names, cloneName.MatchString) {
		found.inStep = t.spec != nil && len(t.spec.Steps) > 1
		if !t.hasCloneStep(workspace) {
			return nil
		}
		return found
	}
	if workspace != "output" && (slices.Contains(t.workspaces, "output") || credentialWorkspace.MatchString(workspace)) {
		return nil
	}
	found.dir = path.Join(found.dir, cmp.Or(t.param("subdirectory"), t.param("subdir")))
	// A name like git-clone does not prove that the task deletes files. If the Task is only in the cluster, VerifyCompleted checks it after the run.
	if t.spec != nil {
		_, always := t.wipes(workspace)
		found.deletes = always || t.param("deleteExisting") == "true"
	}
	return found
}

// param returns the value of a string param. It ignores case and separators in the name, so deleteExisting also finds DELETE_EXISTING.
func (t *sourceTask) param(name string) string {
	for _, key := range slices.Sorted(maps.Keys(t.params)) {
		if strings.EqualFold(strings.NewReplacer("task-", "", "-", "", "_", "").Replace(key), name) {
			return t.params[key].StringVal
		}
	}
	return ""
}

// A stepText holds a step's commands and working directory, after substituting params and the path of one workspace.
type stepText struct {
	commands, dir string
	usesWorkspace bool
	isCloneAction bool
	guarded       bool
}

// resolve returns the path that target means after the cd commands in s.commands[:offset].
// The argument root is the workspace's mount path. A "cd $VAR" is assumed to go there.
func (s stepText) resolve(target string, offset int, root string) string {
	dir := s.dir
	for _, cd := range append(cdCommand.FindAllStringSubmatch(s.commands[:offset], -1), []string{"", target}) {
		switch to := strings.TrimSpace(strings.NewReplacer(`"`, "", "'", "", ";", "").Replace(cd[1])); {
		case strings.Contains(to, "mktemp"):
			dir = "/tmp"
		case strings.HasPrefix(to, "$") && cd[0] != "":
			dir = root
		case path.IsAbs(to):
			dir = path.Clean(to)
		default:
			dir = path.Join(dir, to)
		}
	}
	return dir
}

// steps returns the mount path of workspace, and the text of each step of t that may run.
func (t *sourceTask) steps(workspace string) (root string, texts []stepText) {
	if t.spec == nil {
		return "", nil
	}
	root = path.Join(crds.PathWorkspaces, workspace)
	for _, w := range t.spec.Workspaces {
		if w.Name == workspace {
			root = path.Clean(cmp.Or(w.MountPath, root))
		}
	}
	values := valuesOf(t.inherited, t.params).With(map[string]string{"workspaces." + workspace + ".path": root})
	template := cmp.Or(t.spec.StepTemplate, &crds.StepTemplate{})
	for _, step := range t.spec.Steps {
		whole, _ := json.Marshal([]any{step, template}) //nolint:errchkjson // the value was decoded from JSON
		command := step.Command
		if len(command) == 0 && step.Script == "" && strings.Contains(path.Base(step.Image), "git") {
			command = []string{"git"} // the entrypoint of images such as alpine/git
		}
		commands := values.Text(strings.Join(slices.Concat(command, step.Args), " ") + "\n" + step.Script)
		text := stepText{
			commands: notCommand.ReplaceAllString(strings.ReplaceAll(commands, "\\\n", " "), ""),
			dir:      path.Clean(values.Text(cmp.Or(step.WorkingDir, template.WorkingDir))),
			guarded:  len(step.When) > 0,
		}
		text.usesWorkspace = strings.Contains(values.Text(values.Text(string(whole))), root) || path.IsAbs(text.dir) && contains(text.dir, root)
		names := []string{step.Name, t.actions[actionKey{step.Name, step.Image}]}
		if step.Ref != nil {
			names = append(names, referenceNames(step.Ref.Name, step.Ref.ResolverRef)...)
		}
		text.isCloneAction = slices.ContainsFunc(names, cloneName.MatchString) && !cloneCommand.MatchString(text.commands)
		if runs, _ := evaluate(step.When, values); runs {
			texts = append(texts, text)
		}
	}
	return root, texts
}

// hasCloneStep reports whether a step of t clones into workspace. Cloning elsewhere and then copying files also counts.
func (t *sourceTask) hasCloneStep(workspace string) bool {
	if t.spec == nil { // a Task such as git-cli takes its script as a param
		return slices.ContainsFunc(slices.Collect(maps.Values(t.params)), func(v crds.ParamValue) bool { return cloneCommand.MatchString(v.StringVal) })
	}
	root, steps := t.steps(workspace)
	clonedElsewhere := false
	for _, step := range steps {
		commands := cloneCommand.FindAllStringIndex(step.commands, -1)
		mayBeInside := func(at []int) bool {
			words, target := strings.Fields(step.commands[at[0]:at[1]]), "."
			if last := words[len(words)-1]; len(words) >= 4 && !strings.ContainsAny(last, "$:") {
				target = last
			}
			dir := step.resolve(target, at[0], root)
			return !path.IsAbs(dir) || contains(root, dir) && !dependencyDir.MatchString(strings.TrimPrefix(dir, root))
		}
		clonedElsewhere = clonedElsewhere || step.isCloneAction || len(commands) > 0
		copiesClone := clonedElsewhere && copyCommand.MatchString(step.commands)
		if step.usesWorkspace && (step.isCloneAction || slices.ContainsFunc(commands, mayBeInside) || copiesClone) {
			return true
		}
	}
	return false
}

// wipes reports whether a step has a command that deletes all files of a workspace, and whether that command always runs.
func (t *sourceTask) wipes(workspace string) (may, always bool) {
	root, steps := t.steps(workspace)
	for _, step := range steps {
		for _, at := range wipeCommand.FindAllStringSubmatchIndex(step.commands, -1) {
			if step.resolve(step.commands[at[2]:at[3]], at[2], root) == root+"/*" {
				may, always = true, always || !step.guarded && !branch.MatchString(step.commands[:at[2]])
			}
		}
	}
	return may, always
}

// referenceNames returns the possible names of a referenced Task or StepAction: the values of the resolver's params, and the ref's own name.
func referenceNames(name string, remote crds.ResolverRef) []string {
	return append(names(remote.Params, func(p crds.Param) string { return p.Value.StringVal }), name)
}

// contains reports whether the path inner equals the path outer or is below it. Both paths must be clean.
func contains(outer, inner string) bool {
	return outer == "." || outer == inner || strings.HasPrefix(inner, strings.TrimSuffix(outer, "/")+"/")
}

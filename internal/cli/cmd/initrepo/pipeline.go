package initrepo

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	officialImages = "docker.io/library/"
	gitImage       = "buildpack-deps:scm"
	scriptLanguage = "script"
)

// header is the file up to its tasks. It takes the branches. User 65534 has a name in every official image, which some tools need.
const header = `# Checks each pull request and push. Pipelines-as-Code fills in the values in double braces. To test your working tree, type: millrace run
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: ci
  annotations:
    pipelinesascode.tekton.dev/on-event: "[pull_request, push]"
    pipelinesascode.tekton.dev/on-target-branch: %q
    pipelinesascode.tekton.dev/max-keep-runs: "20"
    millrace.dev/concurrency-group: "ci {{ source_url }} {{ source_branch }} {{ target_branch }}"
    millrace.dev/concurrency-policy: cancel-in-progress
    millrace.dev/keep-failed-log: "true"
spec:
  taskRunTemplate:
    podTemplate:
      env: [{name: HOME, value: /tekton/home}, {name: CI, value: "true"}]
      securityContext: {runAsUser: 65534, fsGroup: 65534, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  workspaces: [{name: source, emptyDir: {}}, {name: git-auth, secret: {secretName: "{{ git_auth_secret }}"}}]
  pipelineSpec:
    workspaces: &workspaces [{name: source}, {name: git-auth}]
    tasks:
`

// firstSteps defines the checkout in the first task, and laterSteps refers to it. Only the checkout's container has the git login.
const (
	firstSteps = `        workspaces: *workspaces
        stepTemplate: &defaults
          workingDir: $(workspaces.source.path)
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        steps:
        - &checkout
          name: checkout
          image: ` + officialImages + gitImage + `
          workspaces: [{name: git-auth}]
          args: ["{{ repo_url }}", "{{ revision }}", "{{ target_branch }}"]
          script: |
`
	laterSteps = `        workspaces: *workspaces
        stepTemplate: *defaults
        steps:
        - *checkout
`
)

// A task is one job of the pipeline.
type task struct {
	name, image, cache string
	commands           []string
	summary            string // what it runs, for the user
}

func (t task) script() []string {
	return append([]string{"#!/bin/bash", "set -eo pipefail"}, t.commands...)
}

func pipeline(root directory, defaultBranch string, tasks []task) string {
	branches := "main, master"
	if !slices.Contains([]string{"", "main", "master"}, defaultBranch) {
		branches = defaultBranch
	}
	var file strings.Builder
	fmt.Fprintf(&file, header, "["+branches+"]")
	writeScript := func(lines []string) {
		for _, line := range lines {
			file.WriteString("            " + line + "\n")
		}
	}
	for i, t := range tasks {
		if i > 0 {
			file.WriteString("\n")
		}
		fmt.Fprintf(&file, "    - name: %s\n      taskSpec:\n", t.name)
		if t.cache != "" {
			fmt.Fprintf(&file, "        metadata: {annotations: {millrace.dev/cache: %q}}\n", t.cache)
		}
		if i == 0 {
			file.WriteString(firstSteps)
			writeScript(checkout(root))
		} else {
			file.WriteString(laterSteps)
		}
		fmt.Fprintf(&file, "        - name: test\n          image: %s\n          script: |\n", officialImages+t.image)
		writeScript(t.script())
	}
	return file.String()
}

// checkout fetches the commit and the target branch. It fetches their whole history only if the latest commits do not reach a common one.
func checkout(root directory) []string {
	commands := []string{
		`cp $(workspaces.git-auth.path)/.git-credentials /tmp; git config --global credential.helper 'store --file=/tmp/.git-credentials'`,
		`git config --global safe.directory '*'; git init --quiet; git remote add origin "$1"`,
		`git fetch --quiet --depth=50 origin "$2" "$3"`,
		`git merge-base "$2" "origin/$3" >/dev/null 2>&1 || git fetch --quiet --depth=2147483647 origin "$2" "$3"`,
		`git checkout --quiet "$2"`,
	}
	if !root.has(".gitmodules") {
		return commands
	}
	for _, match := range regexp.MustCompile(`(?m)^\s*url\s*=\s*((?:ssh://)?git@([\w.-]+)[:/])`).FindAllStringSubmatch(root.read(".gitmodules"), -1) {
		overHTTPS := url.URL{Scheme: "https", Host: match[2], Path: "/"} // the login is a token, not an SSH key
		if command := "git config --global --add url." + overHTTPS.String() + ".insteadOf " + match[1]; !slices.Contains(commands, command) {
			commands = append(commands, command)
		}
	}
	return append(commands, "git submodule --quiet update --init --recursive")
}

// tasksFor returns a task for each project. A single task is named "test".
func tasksFor(projects []*project) (tasks []task) {
	for _, p := range projects {
		t := p.task()
		base := strings.Trim(regexp.MustCompile(`[^a-z0-9]+`).ReplaceAllString(strings.ToLower(p.tool.name+"-"+p.path), "-"), "-")
		base = strings.TrimRight(base[:min(len(base), 40)], "-")
		t.name = base
		for n := 2; slices.ContainsFunc(tasks, func(other task) bool { return other.name == t.name }); n++ {
			t.name = base + "-" + strconv.Itoa(n)
		}
		tasks = append(tasks, t)
	}
	if len(tasks) == 1 {
		tasks[0].name = "test"
	}
	return tasks
}

// task returns a task that runs the project's tests, or one that fails and says why it cannot.
func (p *project) task() task {
	t := task{image: cmp.Or(p.tool.image, gitImage)}
	if p.tool.tag != nil {
		t.image += ":" + p.tool.tag(p)
	}
	if p.path != "." {
		t.commands = []string{"cd " + quote("./"+p.path)}
	}
	s, err := script{}, fmt.Errorf("millrace init has no commands for %s, which %s needs", p.tool.name, p.marker())
	if p.tool.commands != nil {
		s, err = p.tool.commands(p)
	}
	if err != nil {
		t.summary = fmt.Sprintf("FAILS until you fill it in, because %v", err)
		t.commands = append(t.commands, "echo "+quote(fmt.Sprintf("The tests in %s did not run, because %v.", p, err)),
			"echo 'In "+target+", give this step your image and test commands.'", "exit 1")
		return t
	}
	t.cache, t.commands = p.tool.cache, append(t.commands, s.setup...)
	t.summary = fmt.Sprintf("tests %s with %s, in the image %s", p, p.tool.name, t.image)
	if len(p.members) > 0 {
		t.summary = fmt.Sprintf("tests the workspace in %s with %s, in the image %s", p, p.tool.name, t.image)
	}
	if s.note != "" {
		t.summary += ". " + s.note
	}
	t.commands = append(t.commands, s.testCommands()...)
	return t
}

// withoutLines returns a command that prints its file without the lines that match an extended regular expression.
func withoutLines(pattern string) string { return "grep -aEv " + quote(pattern) }

// testCommands run the tests, and fail unless the output shows one that ran.
func (s script) testCommands() []string {
	if s.ran == "" {
		return []string{s.test}
	}
	run, search := s.test+" 2>&1 | tee ~/log", "grep -aEq "+quote(s.ran)+" ~/log"
	if s.noise != "" {
		run += " | grep --line-buffered -aEv " + quote(s.noise)
	}
	if s.withoutSkipped != "" { // with -q, grep could end that command with SIGPIPE
		search = s.withoutSkipped + " ~/log | grep -aE " + quote(s.ran) + " >/dev/null"
	}
	if s.packages == "" {
		return []string{run, search + " || { echo 'The log shows no test that ran.'; exit 1; }"}
	}
	if len(s.unscripted) > 0 {
		run += " | tee -a ~/logs"
	}
	commands := []string{
		s.packages + ` | while read -r dir; do (`,
		`  cd "$dir"`,
		`  case $(node -p 'require("./package.json").scripts?.test') in undefined | *'no test specified'*'exit 0'*) exit 0 ;; esac`,
		`  </dev/null ` + run,
		`  ` + search + ` || { echo "The log shows no test that ran in $dir. Add a test, or rename its script 'test'."; exit 1; }`,
		`) done`,
		`[ -e ~/log ] || { echo "No package has a script 'test'."; exit 1; }`,
	}
	for _, dir := range s.unscripted {
		advice := "The log shows no test in " + dir + ". Give it a script named test. If another script runs its tests, delete this line in " + target + "."
		commands = append(commands, "grep -aqF -e "+quote(dir+"/")+" ~/logs || { echo "+quote(advice)+"; exit 1; }")
	}
	return commands
}

// scriptTask runs test.sh with the program that its first line names. Without such a line, the first failed command ends it.
func scriptTask() task {
	return task{name: "test", image: gitImage, summary: "runs test.sh, in the image " + gitImage, commands: []string{
		`[ -s test.sh ] || { echo 'Write your test commands in test.sh.'; exit 1; }`,
		`sed -i 's/\r$//' test.sh # line ends from Windows`,
		`if [ "$(head -c 2 test.sh)" = '#!' ]; then chmod +x test.sh; ./test.sh; else bash -e test.sh; fi`,
	}}
}

var (
	plainWord = regexp.MustCompile(`^[\w./@-]+$`)
	// unsafeInQuotes matches a quote, what would start a variable of Tekton or a placeholder, and what would break a line of YAML.
	unsafeInQuotes = regexp.MustCompile(`'|\$\(|\{\{+|[\pC\pZ\x{FFFD}]`)
)

// quote returns text as one word for Bash.
func quote(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return "'" + unsafeInQuotes.ReplaceAllStringFunc(text, func(part string) string {
		if part == " " {
			return part
		}
		var escaped strings.Builder
		for _, b := range []byte(part) {
			fmt.Fprintf(&escaped, `\x%02x`, b)
		}
		return "'$'" + escaped.String() + "''"
	}) + "'"
}

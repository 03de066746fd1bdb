//go:build e2e

package pullrequests

import (
	"html"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"millrace/test/util/require"
	"millrace/test/util/testimage"
)

// edited returns the text with edits. Each pair of edits replaces the last occurrence of a string.
func edited(t *testing.T, text string, edits ...string) string {
	t.Helper()
	for pair := range slices.Chunk(edits, 2) {
		before, after, found := strings.CutLast(text, pair[0])
		if !found {
			t.Fatalf("there is no %q in:\n%s", pair[0], text)
		}
		text = before + pair[1] + after
	}
	return text
}

// The comment quotes the first task that failed. With the guide's task "failures", that is its list if Pipelines-as-Code knows of no other
// failure, or if both ended in the same second.
func TestStartersCommentNamesTheCause(t *testing.T) {
	const (
		image, spec, steps = "image: docker.io/library/buildpack-deps:scm", "      taskSpec:", "        steps:"
		inStep, fail       = "\n          ", "echo FAIL login; exit 1"
		oneMinute          = "  timeouts: {pipeline: 1m}\n"
	)
	plain, list := scriptStarter(t), recipe(t, "name: failures")
	with := func(edits ...string) string { return edited(t, plain, edits...) }
	taskSpec := func(script string) string {
		return `taskSpec: {steps: [{name: s, image: busybox, script: ` + strconv.Quote(script) + `,
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]}`
	}
	otherTask := func(fields, script string) string { return "    - {name: other, " + fields + taskSpec(script) + "}\n" }
	nested := func(script string) string {
		return plain + "    - {name: outer, pipelineSpec: {tasks: [{name: a, " + taskSpec(script) + "}]}}\n" + list
	}
	testimage.LoadGit(t)
	for name, c := range map[string]struct {
		file, script      string
		comment, describe []string
	}{
		"test": {plain, fail, []string{"StepFailed", "FAIL login"}, []string{"test failed in step test", "FAIL login"}},
		"token": {
			with(image, image+inStep+"workspaces: [{name: git-auth}]"),
			`echo "token $(cat /workspace/git-auth/git-provider-token)"; exit 1`, []string{"token ***"}, []string{"token ***"},
		},
		"OOM kill": {
			with(image, image+inStep+"computeResources: {limits: {memory: 64Mi}}"), "dd if=/dev/zero of=/dev/null bs=200M count=1",
			[]string{"StepOOM"}, []string{"StepOOM", "out of memory"},
		},
		"task's timeout": {
			with(spec, "      timeout: 45s\n"+spec), "echo waiting for '<db>'; sleep 999",
			[]string{"TaskRunTimeout", "45s", `step "test"`, "waiting for <db>"}, []string{"TaskRunTimeout", "waiting for <db>"},
		},
		"pipeline's timeout": {
			plain + oneMinute, "echo waiting for db; sleep 999", []string{"has timed out", `step "test"`, "waiting for db"}, []string{"waiting for db"},
		},
		"tasks' timeout": {
			plain + edited(t, list, "tasks: 1h", "tasks: 1m"), "echo waiting for db; sleep 999",
			[]string{"has timed out", `step "test"`, "waiting for db"}, []string{"waiting for db"},
		},
		"Secret that never comes": {
			with(steps, "        volumes: [{name: v, secret: {secretName: absent}}]\n"+steps,
				image, image+inStep+"volumeMounts: [{name: v, mountPath: /v}]") + oneMinute, "",
			[]string{"has timed out", `secret "absent" not found`}, []string{"absent"},
		},
		"bad image": {with(image, "image: Not/An:Image"), "", []string{"Not/An:Image"}, []string{"Not/An:Image"}},
		"missing result": {
			with(steps, "        results: [{name: version}]\n"+steps) +
				otherTask("params: [{name: in, value: $(tasks.test.results.version)}], ", "true") + list,
			"true", []string{"other: PipelineValidationFailed", "version"}, []string{"result", "version"},
		},
		"missing Secret in env": {
			with(image, image+inStep+"env: [{name: T, valueFrom: {secretKeyRef: {name: absent, key: token}}}]"), "",
			[]string{`secret "absent" not found`}, []string{"absent"},
		},
		"one combination": {
			with(spec, "      matrix: {params: [{name: os, value: [linux, windows]}]}\n"+spec,
				steps, "        params: [{name: os}]\n"+steps, image, image+inStep+"env: [{name: OS, value: $(params.os)}]") + list,
			"test $OS = windows || exit 0; " + fail, []string{"StepFailed", "FAIL login"}, []string{"os=windows", "FAIL login"},
		},
		"two tasks": {
			plain + otherTask("", "echo unused variable; "+fail), fail,
			[]string{"StepFailed", "FAIL login"}, []string{"test failed", "other failed", "FAIL login", "unused variable"},
		},
		"nested pipeline": {nested(fail), "true", []string{"outer/a: StepFailed", "FAIL login"}, []string{"outer", "FAIL login"}},
		"one huge line in the list": {
			nested(`echo FAIL login; head -c 2000000 /dev/zero | tr '\0' x; exit 1`), "true", []string{"FAIL login"}, []string{"FAIL login"},
		},
		"markup in the list": {
			nested(`printf '\033[31mFAIL\033[0m a.go:7: it\n</pre></td>\n\n# Heading\n@stranger see #1\nwant <nil>, got &amp;\n'; exit 1`), "true",
			[]string{"| FAIL a.go:7: it\n  | </pre></td>\n  | # Heading\n  | @stranger see #1\n  | want <nil>, got &amp;"}, []string{"want <nil>"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t, "starter-")
			p.owner.call("PATCH", p.api, object{"private": false}, nil) // so that a mention could notify the stranger
			commit := p.push(p.owner, map[string]string{".tekton/ci.yaml": c.file, "test.sh": c.script + "\n"})
			p.propose(p.owner)
			p.expectCheck(commit, "pending failure")
			shown := p.shownSnippet()
			t.Log(shown)
			require.Contains(t, shown, c.comment...)
			var notifications []object
			login(t, "stranger", "all").call("GET", p.api+"/notifications", nil, &notifications)
			require.Equal(t, len(notifications), 0)

			p.kubectl("delete", "pods", "--all")
			described := p.millrace("describe", "--last")()
			require.Contains(t, described, c.describe...)
			require.Equal(t, strings.Contains(described+p.kubectl("get", "pipelineruns,taskruns,events", "-o", "yaml"), p.token), false)
		})
	}
}

// The step exits only when its log is complete, because containerd 1.6 drops the output that it has not copied by then.
func TestCommentQuotesTheEndOfALongLog(t *testing.T) {
	t.Parallel()
	testimage.LoadGit(t)
	p := newProject(t, "starter-")
	p.script("exit", hold)
	commit := p.push(p.owner, map[string]string{".tekton/ci.yaml": scriptStarter(t), "test.sh": "seq 50000; echo FAIL login; " + fetchScript("exit")})
	p.propose(p.owner)
	p.expectStarted("exit")
	eventually(t, "the log's last line", func() bool {
		return p.kubectl("logs", "-l", "tekton.dev/pipelineTask=test", "-c", "step-test", "--tail=1") == "FAIL login"
	})
	p.script("exit", "exit 1")
	p.expectCheck(commit, "pending failure")
	require.Contains(t, p.shownSnippet(), "50000\nFAIL login")
	p.kubectl("delete", "pods", "--all")
	require.Contains(t, p.millrace("describe", "--last")(), "FAIL login")
}

// The starter's task has the git Secret, so Millrace does not keep the log of its sidecar.
func TestCrashedSidecarsLogLastsAsLongAsItsPod(t *testing.T) {
	t.Parallel()
	testimage.LoadGit(t)
	p := newProject(t, "starter-")
	file := edited(t, scriptStarter(t), "        steps:", `        sidecars: [{name: db, image: busybox, script: "echo FATAL no password; exit 3",
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]
        steps:`)
	commit := p.push(p.owner, map[string]string{".tekton/ci.yaml": file, "test.sh": "sleep 3; echo connection refused; exit 1"})
	p.propose(p.owner)
	p.expectCheck(commit, "pending failure")
	require.Contains(t, p.shownSnippet(), "SidecarFailed", "connection refused")
	// The task has the git Secret, which a step could send to the sidecar. So only the user's own request shows the sidecar's log.
	described := p.millrace("describe", "--last")()
	require.Contains(t, described, "The log is not quoted", "connection refused", "-test --sidecars\n")
	require.Equal(t, strings.Contains(described, "FATAL no password"), false)
	require.Contains(t, p.millrace("logs", "--last", "--sidecars")(), "FATAL no password")
	p.kubectl("delete", "pods", "--all")
	require.Contains(t, p.millrace("describe", "--last")(), "LogNotKept", "connection refused")
}

func TestCommentNamesInvalidYAML(t *testing.T) {
	t.Parallel()
	p := newProject(t, "starter-")
	p.open(edited(t, scriptStarter(t), "      taskSpec:", "     taskSpec:"))
	require.Contains(t, p.expectComment("ci.yaml"), "line ")
}

var htmlTag = regexp.MustCompile(`<[^>]*>`)

// shownSnippet returns the failure text of the final comment as a reader sees it, after Gitea has rendered the comment.
func (p *project) shownSnippet() string {
	p.t.Helper()
	var page rendered
	p.owner.call("POST", "/markdown", object{"Text": p.expectComment("Task Statuses"), "Mode": "comment", "Context": "/owner/" + p.name}, &page)
	_, snippet, _ := strings.Cut(string(page), "Failure snippet")
	return html.UnescapeString(htmlTag.ReplaceAllString(snippet, ""))
}

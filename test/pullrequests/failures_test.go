//go:build e2e

package pullrequests

import (
	"html"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"millrace/test/util/require"
	"millrace/test/util/testimage"
)

// starterWith returns the script starter, with edits to its task "test". Each pair of edits replaces a text in that task.
func starterWith(t *testing.T, edits ...string) string {
	t.Helper()
	before, task, _ := strings.Cut(starter(t, "script"), "    - name: test\n")
	task, after, _ := strings.Cut(task, "\n\n")
	return before + "    - name: test\n" + strings.NewReplacer(edits...).Replace(task) + "\n\n" + after
}

// The comment quotes the first task that failed. That is the task "failures", with its list, if Pipelines-as-Code knows of no other,
// or if both ended in the same second. The cases expect only text that both forms have.
func TestStartersCommentNamesTheCause(t *testing.T) {
	const (
		image, command, field, steps = "image: docker.io/library/busybox", "sh -e test.sh", "runAfter: [fetch-source]", "        steps:"
		inStep, inTask, nextTask     = "\n          ", "\n      ", "\n    - "
		fail                         = "echo FAIL login; exit 1"
	)
	otherTask := func(fields, script string) string {
		return command + nextTask + `{name: other, ` + fields +
			`taskSpec: {stepTemplate: *restricted, steps: [{name: s, image: busybox, script: "` + script + `"}]}}`
	}
	nested := func(script string) string {
		return command + nextTask + `{name: outer, pipelineSpec: {tasks: [{name: a, taskSpec: {stepTemplate: *restricted,
        steps: [{name: s, image: busybox, script: ` + strconv.Quote(script) + `}]}}]}}`
	}
	testimage.LoadGit(t)
	for name, c := range map[string]struct {
		file, script      string
		comment, describe []string
	}{
		"test": {starterWith(t), fail, []string{"StepFailed", "FAIL login"}, []string{"test failed in step test", "FAIL login"}},
		"token": {
			starterWith(t, "{name: source}", "{name: source}, {name: git-auth}", "readOnly: true}", "readOnly: true}, {name: git-auth}"),
			`echo "token $(cat /workspace/git-auth/git-provider-token)"; exit 1`, []string{"token ***"}, []string{"token ***"},
		},
		"OOM kill": {
			starterWith(t, image, image+inStep+"computeResources: {limits: {memory: 64Mi}}"), "dd if=/dev/zero of=/dev/null bs=200M count=1",
			[]string{"StepOOM"}, []string{"StepOOM", "out of memory"},
		},
		"task's timeout": {
			starterWith(t, field, field+inTask+"timeout: 45s"), "echo waiting for '<db>'; sleep 999",
			[]string{"TaskRunTimeout", "45s", `step "test"`, "waiting for <db>"}, []string{"TaskRunTimeout", "waiting for <db>"},
		},
		"pipeline's timeout": {
			strings.Replace(starterWith(t), "tasks: 30m", "tasks: 1m", 1), "echo waiting for db; sleep 999",
			[]string{"has timed out", `step "test"`, "waiting for db"}, []string{"waiting for db"},
		},
		"Secret that never comes": {
			strings.Replace(starterWith(t, steps, "        volumes: [{name: v, secret: {secretName: absent}}]\n"+steps,
				image, image+inStep+"volumeMounts: [{name: v, mountPath: /v}]"), "tasks: 30m", "tasks: 1m", 1), "",
			[]string{"has timed out", `secret "absent" not found`}, []string{"absent"},
		},
		"bad image": {starterWith(t, image, "image: Not/An:Image"), "", []string{"Not/An:Image"}, []string{"Not/An:Image"}},
		"missing result": {
			starterWith(t, steps, "        results: [{name: version}]\n"+steps,
				command, otherTask("params: [{name: in, value: $(tasks.test.results.version)}], ", "true")), "",
			[]string{"other: PipelineValidationFailed", "version"}, []string{"result", "version"},
		},
		"missing Secret in env": {
			starterWith(t, image, image+inStep+"env: [{name: T, valueFrom: {secretKeyRef: {name: absent, key: token}}}]"), "",
			[]string{`secret "absent" not found`}, []string{"absent"},
		},
		"one combination": {
			starterWith(t, field, field+inTask+"matrix: {params: [{name: os, value: [linux, windows]}]}",
				steps, "        params: [{name: os}]\n"+steps, image, image+inStep+"env: [{name: OS, value: $(params.os)}]"),
			"test $OS = windows || exit 0; " + fail, []string{"StepFailed", "FAIL login"}, []string{"os=windows", "FAIL login"},
		},
		"two tasks": {
			starterWith(t, command, otherTask(field+", ", "echo unused variable; "+fail)), fail,
			[]string{"StepFailed", "FAIL login"}, []string{"test failed", "other failed", "FAIL login", "unused variable"},
		},
		"nested pipeline": {
			starterWith(t, command, nested(fail)), "", []string{"outer/a: StepFailed", "FAIL login"}, []string{"outer", "FAIL login"},
		},
		"50,000 lines": {starterWith(t), "seq 50000; " + fail, []string{"50000", "FAIL login"}, []string{"FAIL login"}},
		"one huge line in the list": {
			starterWith(t, command, nested(`echo FAIL login; head -c 2000000 /dev/zero | tr '\0' x; exit 1`)), "",
			[]string{"FAIL login"}, []string{"FAIL login"},
		},
		"markup in the list": {
			starterWith(t, command, nested(`printf '\033[31mFAIL\033[0m it\n</pre></td>\n\n# Heading\n@stranger see #1\nwant <nil>, got &amp;\n'; exit 1`)), "",
			[]string{"| FAIL it\n  | </pre></td>\n  | # Heading\n  | @stranger see #1\n  | want <nil>, got &amp;"}, []string{"want <nil>"},
		},
		"sidecar's crash": {
			starterWith(t, steps, `        sidecars: [{name: db, image: busybox, script: "echo FATAL no password; exit 3",
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]`+"\n"+steps), "sleep 3; echo connection refused; exit 1",
			[]string{"SidecarFailed", "connection refused"}, []string{"FATAL no password", "connection refused"},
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

func TestCommentNamesInvalidYAML(t *testing.T) {
	t.Parallel()
	p := newProject(t, "starter-")
	p.open(starterWith(t, "      runAfter:", "     runAfter:"))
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

//go:build e2e

package e2e

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"millrace/test/util/testimage"
)

// The test runs the commands that need no Pipelines-as-Code, and then uses the guide's namespace. Package test/pullrequests plays the rest.
func TestPullRequestGuideRunsLocally(t *testing.T) {
	t.Parallel()
	caches, cli := serveCacheRegistry(t)+"/team/app", program(t)
	shell := newPageShell(t, cli, "REPOSITORY=https://git.example.com/team/app", "GIT_SERVER=gitea", "GIT_TOKEN=canary", "CACHES="+caches,
		"REGISTRY_USER=robot$ci", `REGISTRY_PASSWORD=it's "made": up`)
	shell.run("git init --quiet")
	testimage.LoadGit(t)
	shell.follow("guides/pull-requests.md#Write the pipeline")

	apply := readDoc(t, "../examples/pull-requests/create-namespace.sh")
	withoutRepository, _, _ := strings.Cut(apply, "---\napiVersion: pipelinesascode")
	apply = "NAMESPACE=" + shell.namespace + "\n" + withoutRepository + apply[strings.LastIndex(apply, "\nEOF\n")+1:]

	s := space{t, shell.namespace}
	_, secret, _ := strings.Cut(shell.run("unset CACHES REGISTRY_USER REGISTRY_PASSWORD\n"+apply), "The webhook secret is ")
	s.expectOutput(s.must("get", "secret", "registry", "--ignore-not-found"), "")
	s.expectOutput(strconv.Itoa(len(strings.TrimSpace(secret))), "40")
	s.expectParts(shell.run(apply), secret)
	shell.run(`echo 'test -e "$CCACHE_DIR/file" && echo Found as $(id -u); date >"$CCACHE_DIR/file"' >test.sh
sed -i 's|^      taskSpec:$|&\n        metadata: {annotations: {millrace.dev/cache: ccache}}|' .tekton/ci.yaml
sed -i 's/65534/1000680000/g' .tekton/ci.yaml`)
	s.expectParts(shell.run("millrace run --plain"), "Cache ccache of test: miss, saved")
	s.expectParts(shell.run("millrace run --plain"), "Found as 1000680000", "Cache ccache of test: hit")
}

// The manual's second task deletes files while the first still runs. Only the checkout has the git login.
func TestStarterTasksDoNotShareTheirCheckout(t *testing.T) {
	t.Parallel()
	shell := newPageShell(t, program(t))
	testimage.LoadGit(t)
	blocks := pageBlock.FindAllStringSubmatch(readDoc(t, "use/init.md"), -1)
	task := blocks[slices.IndexFunc(blocks, func(block []string) bool { return strings.Contains(block[4], "*checkout") })][4]
	shell.run(`git init --quiet; mkdir cases; touch cases/a cases/b cases/c
echo 'sleep 3; test ! -e /workspace/git-auth/.git-credentials; test ! -e /tmp/.git-credentials; echo "tested $(ls cases | wc -l) cases"' >test.sh
millrace init
cat >>.tekton/ci.yaml <<'END'
` + strings.Replace(task, "bash -n test.sh", "rm cases/b cases/c; echo deleted", 1) + "END")
	space{t, shell.namespace}.expectParts(shell.run("millrace run --plain"), "tested 3 cases", "[lint : lint] deleted")
}

//go:build e2e

package pullrequests

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"

	"millrace/test/util/golden"
	"millrace/test/util/require"
)

// matchByAnnotations is how [pipelineRun] matches events.
const matchByAnnotations = pac + `on-event: "[pull_request]", ` + pac + `on-target-branch: "[main]", `

// TestEachEventGivesTheRightColourAndCache plays one history under each way to match events. It also compares the metadata that
// Pipelines-as-Code writes with the records that package origin is tested against. The flag -update rewrites those records.
func TestEachEventGivesTheRightColourAndCache(t *testing.T) {
	const annotations = pac + `on-event: "[pull_request, push]", ` + pac + `on-target-branch: "[main, v1, refs/tags/*]", `
	cel := func(expression string) string { return fmt.Sprintf("%son-cel-expression: '%s', ", pac, expression) }
	for way, match := range map[string]struct{ own, otherFile string }{
		"annotations":           {own: annotations},
		"cel-target":            {own: cel(`target_branch != "topic"`)},
		"cel-both":              {own: cel(`target_branch != "topic" && source_branch != "skip"`)},
		"cel-source-other-file": {own: annotations, otherFile: cel(`source_branch == "never"`)},
	} {
		t.Run(way, func(t *testing.T) {
			h := history{project: scenario(t), records: map[string]record{}}
			caches := fmt.Sprintf(`millrace.dev/cache: c=/cache, millrace.dev/cache-repository: "%s/caches"`,
				serve(t, registry.New(registry.Logger(log.New(io.Discard, "", 0)))))
			files := map[string]string{".tekton/ci.yaml": strings.Replace(
				pipelineRun(reusing("build")+caches, task("build", withSource), task("test", "runAfter: [build]")),
				matchByAnnotations, match.own, 1) + "    finally: [" + task("final", "") + "]"}
			if match.otherFile != "" {
				files[".tekton/other.yaml"] = strings.NewReplacer(matchByAnnotations, match.otherFile, "name: ci", "name: other").
					Replace(pipelineRun("", task("other", "")))
			}
			h.play(files)
			if way == "cel-target" { // the shortened target is the tag's reference
				h.restores("last push", "branch")
				h.expect("branch named like a tag's reference", h.commit(h.owner, "main", "refs/tags/v1", nil), "pending success", "build", "test", "final")
			}
			recorded, err := json.MarshalIndent(h.records, "", "  ")
			require.NoError(t, err)
			golden.Compare(t, "../../internal/formats/origin/testdata/pac/"+way+".json", string(recorded)+"\n")
		})
	}
}

// A history is a project in which each run checks which event's run saved the cache that it restores.
type history struct {
	*project

	reasons []string          // of the runs so far
	records map[string]record // by event
}

// A record holds what Pipelines-as-Code wrote on a run, without the values that differ each time.
type record struct {
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
}

func (h *history) play(files map[string]string) {
	const green, red = "pending success", "pending failure"
	all := []string{"build", "test", "final"}

	h.restores("", "push")
	h.expect("push", h.commit(h.owner, "main", "", files), green, all...)

	// A stranger's pull request comes from a branch that is also called main. Its test is flaky.
	stranger := login(h.t, "stranger", "all")
	h.owner.call("PATCH", h.api, object{"private": false}, nil)
	stranger.call("POST", h.api+"/forks", object{}, nil)
	h.restores("push", "fork")
	h.script("test", "exit 1")
	forked := h.commit(stranger, "main", "", nil)
	h.request(stranger, "main", forked)
	h.expectComment("is not allowed")
	h.comment("/ok-to-test")
	h.expect("fork", forked, red, all...)
	h.script("test", `test "$(cat /cache/by)" = fork`)
	h.comment("/retest")
	h.expect("retest", forked, red+" "+green, "test", "final")
	h.script("test", "")

	h.restores("push", "pull request")
	proposed := h.commit(h.owner, "main", "topic", nil)
	h.request(h.owner, "topic", proposed)
	h.expect("pull request", proposed, green, all...)

	h.restores("push", "merge")
	h.owner.call("POST", fmt.Sprintf("%s/pulls/%d/merge", h.api, h.pull), object{"do": "merge"}, nil)
	var main struct{ Commit struct{ ID string } }
	h.owner.call("GET", h.api+"/branches/main", nil, &main)
	h.commits = append(h.commits, main.Commit.ID)
	h.expect("merge", main.Commit.ID, green, all...)

	h.restores("merge", "tag")
	h.owner.call("POST", h.api+"/tags", object{"tag_name": "v1", "target": "main"}, nil)
	h.expect("tag", main.Commit.ID, green+" "+green, all...)

	h.restores("merge", "branch")
	h.expect("branch with a tag's name", h.commit(h.owner, "main", "v1", nil), green, all...)

	// The task has changed its cache by the time that it is cancelled.
	h.script("wait", hold)
	h.script("build", h.expand("echo cancelled >/cache/by; wget -qO- http://SERVER/wait"))
	cancelled := h.commit(h.owner, "main", "", nil)
	h.expectStarted("build", "wait")
	runs := h.expectRuns(append(slices.Clone(h.reasons), "Running")...)
	out, err := h.tkn("pipelinerun", "cancel", runs[len(runs)-1].Name)
	if err != nil {
		h.t.Fatalf("tkn: %v: %s", err, out)
	}
	h.expect("cancelled push", cancelled, "pending "+cancelledState)

	// Main's cache is still that of the merge, and the cancelled run has started no finally task.
	h.restores("merge", "last push")
	h.expect("last push", h.commit(h.owner, "main", "", nil), green, all...)
}

// restores makes the task "build" fail unless the event "from" saved its cache. The task then saves it as the event "as".
func (h *history) restores(from, as string) {
	h.script("build", fmt.Sprintf(`by=$(cat /cache/by || true); echo "restored: $by"; test "$by" = %q; echo %q >/cache/by`, from, as))
}

// expect waits for the next run, checks the history of its commit's check and the tasks that it started, and records its metadata.
func (h *history) expect(event, commit, check string, tasks ...string) {
	h.t.Helper()
	h.expectCheck(commit, check)
	h.expectStarted(tasks...)
	colour := check[strings.LastIndex(check, " ")+1:]
	h.reasons = append(h.reasons, map[string]string{"success": "Succeeded", "failure": "Failed", cancelledState: "Cancelled"}[colour])
	newest := h.expectRuns(h.reasons...)[len(h.reasons)-1]
	h.records[event] = record{h.stable(newest.Labels), h.stable(newest.Annotations)}
	cache := "no cache"
	for line := range strings.Lines(h.millrace("describe", newest.Name)()) {
		if strings.HasPrefix(line, "Cache c of "+cmp.Or(append(tasks, "")[0], "build")) {
			cache = strings.TrimSpace(line)
		}
	}
	h.t.Logf("%s: %s; branch=%s source-branch=%s; %s", event, colour, newest.Annotations[pac+"branch"], newest.Annotations[pac+"source-branch"], cache)
}

// stable returns the keys of Pipelines-as-Code that have the same values in every test.
func (h *history) stable(metadata map[string]string) map[string]string {
	varying := []string{"sha", "sha-title", "sha-url", "git-auth-secret", "log-url", "state", "secret-created", "scm-reporting-plr-started"}
	kept := map[string]string{}
	for key, value := range metadata {
		if name, ok := strings.CutPrefix(key, pac); ok && !slices.Contains(varying, name) {
			kept[key] = strings.NewReplacer(giteaURL, "https://git.example.com", h.name, "app").Replace(value)
		}
	}
	return kept
}

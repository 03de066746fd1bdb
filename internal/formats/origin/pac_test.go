package origin

import (
	"maps"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/internal/formats/pac"
	"millrace/test/util/require"
)

const (
	team = "https://git.example.com/team/app"
	fork = "https://git.example.com/stranger/app"
)

// An event holds the values that Pipelines-as-Code writes for one webhook.
type event struct{ eventType, number, sourceURL, source, target string }

func (e event) run(provider string, written map[string]string) *crds.PipelineRun {
	annotations := map[string]string{}
	maps.Copy(annotations, written)
	maps.Copy(annotations, map[string]string{
		pac.Repository: "app", pac.GitProvider: provider, pac.EventType: e.eventType, pac.URL: team,
		pac.SourceURL: e.sourceURL, pac.SourceBranch: e.source, pac.TargetBranch: e.target,
	})
	if e.number != "" {
		annotations[pac.PullRequest] = e.number
	}
	return &crds.PipelineRun{Labels: map[string]string{pac.Repository: "app"}, Annotations: annotations}
}

type eventCase struct {
	name  string
	event event
	want  string
}

// pullRequests returns the events that every git server has for a pull request. opened lists its own types.
func pullRequests(suffix string, opened ...string) (cases []eventCase) {
	for _, eventType := range append(opened, "ok-to-test-comment", "retest-comment", "retest-all-comment", "test-comment", "test-all-comment", "on-comment") {
		cases = append(cases,
			eventCase{eventType, event{eventType, "12", team + suffix, "fix", "main"}, "pull request 12 (fix) of app"},
			eventCase{eventType + " from a fork's main", event{eventType, "12", fork + suffix, "main", "main"}, "pull request 12 (main) of app"},
			eventCase{eventType + " from a deleted fork", event{eventType, "12", "", "main", "main"}, "pull request 12 (main) of app"},
			eventCase{eventType + " from refs/heads/main", event{eventType, "12", team + suffix, "refs/heads/main", "main"}, "pull request 12 (main) of app"})
	}
	return append(cases, eventCase{"incoming webhook", event{"incoming", "", "", "main", "main"}, "unknown of app"})
}

// eventsByServer follows pkg/provider/*/parse_payload.go, pkg/adapter/incoming.go and pkg/kubeinteraction/labels.go of
// Pipelines-as-Code 0.50.0.
func eventsByServer() map[string][]eventCase {
	const main, tag, queue = "refs/heads/main", "refs/tags/main", "refs/heads/gh-readonly-queue/main/pr-12-abc"
	github := append(pullRequests("", "pull_request", "pull_request_labeled", "pull_request_closed"), []eventCase{
		{"push", event{"push", "", team, main, main}, "branch main of app"},
		{"push of a merge", event{"push", "12", team, main, main}, "branch main of app"},
		{"tag", event{"push", "", team, tag, tag}, "tag main of app"},
		{"tag of a merge", event{"push", "12", team, tag, tag}, "tag main of app"},
		{"release", event{"release", "", team, tag, tag}, "unknown of app"},
		{"merge queue", event{"push", "", team, queue, queue}, "branch gh-readonly-queue/main/pr-12-abc of app"},
		{"re-run of a branch's or tag's check", event{"push", "", "", "main", "main"}, "branch main of app, untrusted"},
		{"comment on a merge", event{"retest-all-comment", "12", team, "main", "main"}, "branch main of app, untrusted"},
		{"comment on a commit", event{"test-comment", "", team, "next", "next"}, "branch next of app, untrusted"},
		{"custom comment on a commit", event{"on-comment", "", team, "main", "main"}, "branch main of app, untrusted"},
		{"comment on a tag", event{"test-comment", "12", team, tag, tag}, "tag main of app, untrusted"},
	}...)
	commit := team + "/commits/abc"
	return map[string][]eventCase{
		"github": github, "github-enterprise": github,
		"gitlab": append(pullRequests("", "Merge Request", "pull_request_labeled"), []eventCase{
			{"push", event{"push", "", team, main, main}, "branch main of app"},
			{"tag", event{"Tag Push", "", team, tag, tag}, "tag main of app"},
			{"comment on a commit", event{"retest-all-comment", "", team, "main", "main"}, "branch main of app, untrusted"},
			{"comment on a tag", event{"test-comment", "", team, tag, tag}, "tag main of app, untrusted"},
		}...),
		"gitea": append(pullRequests("", "pull_request", "pull_request_labeled"), []eventCase{
			{"push", event{"push", "", team, main, main}, "branch main of app"},
			{"tag", event{"push", "", team, tag, tag}, "tag main of app"},
			{"branch named like a ref", event{"push", "", team, "refs/heads/" + main, "refs/heads/" + main}, "branch refs/heads/main of app"},
			{"branch named like a tag", event{"push", "", team, "refs/heads/" + tag, "refs/heads/" + tag}, "branch refs/tags/main of app"},
		}...),
		"bitbucket-cloud": append(pullRequests("", "pull_request", "pull_request_closed"), []eventCase{
			{"push", event{"push", "", commit, "main", "main"}, "branch main of app"},
			{"first push", event{"push", "", "", "", "next"}, "branch next of app"},
			{"tag", event{"push", "", "", "", tag}, "tag main of app"},
			{"moved tag", event{"push", "", commit, "main", tag}, "tag main of app"},
			{"branch named like a ref", event{"push", "", commit, main, main}, "branch refs/heads/main of app"},
			{"branch named like a ref, shortened", event{"push", "", commit, main, "main"}, "branch refs/heads/main of app"},
			{"branch named like a tag", event{"push", "", commit, tag, tag}, "branch refs/tags/main of app"},
		}...),
		"bitbucket-datacenter": append(pullRequests("/browse", "pull_request"), []eventCase{
			{"push", event{"push", "", team + "/browse", main, main}, "branch main of app"},
			{"tag", event{"push", "", team + "/browse", tag, tag}, "tag main of app"},
		}...),
		"a later server": {
			{"new event", event{"merge_group", "", team, "main", "main"}, "unknown of app"},
			{"new event with a number", event{"review", "12", team, "main", "main"}, "pull request 12 (main) of app"},
			{"pull request without a number", event{"pull_request", "", fork, "main", "main"}, "unknown of app"},
		},
	}
}

func TestEveryEventOfEveryGitServer(t *testing.T) {
	for server, cases := range eventsByServer() {
		for _, c := range cases {
			t.Run(server+"/"+c.name, func(t *testing.T) {
				o := Of(c.event.run(server, nil), nil)
				require.Equal(t, o.String(), c.want)
				require.Equal(t, o.Creator, PAC)
				require.Equal(t, o.Untrusted != "", o.Kind == Unknown || strings.HasSuffix(c.want, "untrusted"))

				// Guarantee 3: the YAML can lower the trust.
				lowered := Of(c.event.run(server, map[string]string{crds.AnnotationCacheBranch: ""}), nil)
				require.Equal(t, lowered.Source, o.Source)
				require.Equal(t, lowered.Untrusted != "", true)

				// Guarantee 1: the YAML cannot raise it. An incoming webhook's YAML comes from the branch that it may name.
				if c.event.eventType != "incoming" {
					forged := Of(c.event.run(server, map[string]string{crds.AnnotationCacheBranch: "main"}), nil)
					require.Equal(t, forged, o)
				}
			})
		}
	}
}

// An on-cel-expression in any file can shorten either reference of a push, or both.
func TestShortenedReferencesKeepTheOrigin(t *testing.T) {
	for server, cases := range eventsByServer() {
		for _, c := range cases {
			short, isBranch := strings.CutPrefix(c.event.target, BranchPrefix)
			if !isBranch || !isPush(c.event.eventType) || server == "bitbucket-cloud" {
				continue
			}
			pairs := [][2]string{{short, c.event.target}, {c.event.source, short}}
			if !strings.HasPrefix(short, "refs/") { // otherwise nothing is left of the true name
				pairs = append(pairs, [2]string{short, short})
			}
			for _, refs := range pairs {
				e := c.event
				e.source, e.target = refs[0], refs[1]
				if got := Of(e.run(server, nil), nil).String(); got != c.want {
					t.Errorf("%s, %s, with the references %q: got the origin %q, want %q", server, c.name, refs, got, c.want)
				}
			}
		}
	}
}

func TestYAMLOfAPush(t *testing.T) {
	push, incoming := event{"push", "", team, "refs/heads/next", "refs/heads/next"}, event{"incoming", "", "", "next", "next"}
	for _, c := range []struct {
		event            event
		key, value, want string
	}{
		{push, pac.PullRequest, "12", "branch next of app"},
		{push, crds.AnnotationCacheBranch, "next", "branch next of app"},
		{push, crds.AnnotationCacheBranch, "pr-12", "branch next of app, untrusted"},
		{push, crds.AnnotationLocalSource, "source", "branch next of app, untrusted"},
		{incoming, crds.AnnotationCacheBranch, "next", "branch next of app"},
		{incoming, crds.AnnotationCacheBranch, "main", "unknown of app"},
		{incoming, pac.PullRequest, "12", "unknown of app"},
	} {
		require.Equal(t, Of(c.event.run("github", map[string]string{c.key: c.value}), nil).String(), c.want)
	}
}

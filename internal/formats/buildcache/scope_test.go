package buildcache

import (
	"testing"

	"millrace/internal/formats/origin"
	"millrace/test/util/require"
)

// Guarantee 2: a run replaces only its own scope, and restores only from that scope or a more trusted one.
func TestRunWritesItsOwnScopeAndReadsOnlyMoreTrustedOnes(t *testing.T) {
	record := recordWith(t, mainBranch, Scope{Project: "app", Kind: Branch, Name: "next"}, Scope{"app", PullRequest, "1 (fix)", "main"},
		Scope{Project: "app", Kind: Branch, Name: "refs/tags/v1"}, Scope{Kind: Branch, Name: "pr-7"})
	from := func(project string, kind origin.Kind, name, target, untrusted string) origin.Origin {
		return origin.Origin{Project: project, Kind: kind, Name: name, Target: target, Untrusted: untrusted}
	}
	for want, o := range map[string]origin.Origin{
		"pull request 1 (fix) of app < pull request 1 (fix) of app":  from("app", PullRequest, "1 (fix)", "main", ""),
		"pull request 2 (main) of app < branch main of app":          from("app", PullRequest, "2 (main)", "main", ""),
		"pull request 3 (fix) of app < branch next of app":           from("app", PullRequest, "3 (fix)", "next", ""),
		"pull request 4 (fix) of app < branch main of app":           from("app", PullRequest, "4 (fix)", "refs/tags/v1", ""),
		"branch fix of app < branch main of app":                     from("app", Branch, "fix", "", ""),
		"tag main of app < branch main of app":                       from("app", origin.Tag, "main", "", ""),
		"tag v1 of app < tag v1 of app":                              from("app", origin.Tag, "v1", "", ""),
		"unknown of app < branch next of app":                        from("app", Branch, "next", "", "lowered"),
		"unknown of other < ":                                        from("other", Unknown, "", "", "incoming"),
		"branch master of app < ":                                    from("app", Branch, "master", "", ""),
		"branch fix of other < ":                                     from("other", Branch, "fix", "", ""),
		"branch main < ":                                             from("", Branch, "main", "", ""),
		"branch pr-7 < branch pr-7":                                  from("", PullRequest, "pr-7", "", ""),
		"unknown < branch main of app":                               from("", Unknown, "", "", "empty"),
		"runs without a branch < branch main of app":                 from("", origin.Unnamed, "", "", ""),
		"branch refs/heads/refs/tags/v1 of app < branch main of app": from("app", Branch, "refs/tags/v1", "", ""),
		"local < branch main of app":                                 from("", Local, "", "", ""),
	} {
		use := Choose(record, ScopeOf(o), "r", "c", start)
		require.Equal(t, use.Scope.String()+" < "+use.Digest, want)
		require.Equal(t, use.ReadOnly, o.Untrusted != "")
	}
}

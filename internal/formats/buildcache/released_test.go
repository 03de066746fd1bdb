package buildcache

import (
	"encoding/json"
	"testing"
	"time"

	"millrace/crds"
	"millrace/internal/formats/origin"
	"millrace/test/util/require"
)

// The file is a record that release 0.7.0 stored on a real cluster. Do not edit it.
func TestReleasedRecordGivesEachOriginItsCache(t *testing.T) {
	var record crds.ResolutionRequest
	require.NoError(t, json.Unmarshal([]byte(require.ReadFile(t, "testdata/released-aaca8846.json")), &record))
	now := record.CreationTimestamp.Add(time.Minute)
	entries := Entries(&record, now)
	require.Equal(t, len(entries), len(record.Status.Annotations))
	for source, digest := range map[origin.Source]string{
		{Kind: Branch, Name: "main"}:                                          "sha256:88250e20",
		{Kind: Branch, Name: "next"}:                                          "sha256:a6cb2fee",
		{Kind: PullRequest, Name: "pr-7"}:                                     "sha256:43bdf216",
		{Project: "app", Kind: Branch, Name: "main"}:                          "sha256:e7fc0fdc",
		{Project: "app", Kind: origin.Tag, Name: "v1"}:                        "sha256:c5dade4a",
		{Project: "app", Kind: Branch, Name: "refs/tags/v1"}:                  "sha256:e7fc0fdc",
		{Project: "app", Kind: PullRequest, Name: "1 (main)", Target: "main"}: "sha256:cc27bd6f",
		{Kind: origin.Unnamed}:                                                "sha256:88250e20", // the release saved these runs' caches as main
	} {
		require.Contains(t, Choose(&record, ScopeOf(origin.Origin{Source: source}), entries[0].Repository, "c", now).Digest, digest)
	}
}

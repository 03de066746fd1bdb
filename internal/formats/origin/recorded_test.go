package origin

import (
	"encoding/json"
	"path/filepath"
	"testing"

	"millrace/test/util/require"
)

// The files hold what Pipelines-as-Code 0.55.0 wrote for the events of Gitea 1.25, under each way to match an event.
// TestEachEventGivesTheRightColourAndCache in test/pullrequests records them.
func TestRecordedEventsHaveTheSameOriginUnderEachWayToMatch(t *testing.T) {
	const main, forked = "branch main of app", "pull request 1 (main) of app"
	want := map[string]string{
		"push": main, "merge": main, "cancelled push": main, "last push": main,
		"fork": forked, "retest": forked, "pull request": "pull request 2 (topic) of app",
		"tag": "tag v1 of app", "branch with a tag's name": "branch v1 of app", "branch named like a tag's reference": "branch refs/tags/v1 of app",
	}
	files, err := filepath.Glob("testdata/pac/*.json")
	require.NoError(t, err)
	require.Equal(t, len(files), 4)
	for _, file := range files {
		var records map[string]struct{ Labels, Annotations values }
		require.NoError(t, json.Unmarshal([]byte(require.ReadFile(t, file)), &records))
		for event, record := range records {
			t.Run(filepath.Base(file)+"/"+event, func(t *testing.T) {
				o := Of(runWith(record.Labels, record.Annotations), nil)
				require.Equal(t, o.String(), want[event])
				require.Equal(t, o.Creator, PAC)
			})
		}
	}
}

package origin

import (
	"encoding/json"
	"testing"

	"millrace/crds"
	"millrace/test/util/require"
)

// The file has the metadata and the status annotations of runs that release 0.7.0 had started on a real cluster. Do not edit it.
// Guarantee 2 holds across an upgrade, even where today's rules would decide otherwise.
func TestReleasedOriginsOpenUnchanged(t *testing.T) {
	var runs []*crds.PipelineRun
	require.NoError(t, json.Unmarshal([]byte(require.ReadFile(t, "testdata/released-aaca8846.json")), &runs))
	got := map[string][2]string{}
	for _, run := range runs {
		o, rerun := Of(run, run.Status.Annotations), runWith(crds.CopyRunMetadata(run))
		require.Equal(t, o.Record()[crds.StatusCodeOrigin], run.Status.Annotations[crds.StatusCodeOrigin])
		o.LimitCopy(&rerun.ObjectMeta)
		got[run.Name] = [2]string{o.String(), Of(rerun, nil).String()}
	}
	require.Equal(t, got, map[string][2]string{ // the origins of the run and of its rerun
		"plain":          {"branch main", "unnamed"},
		"named":          {"branch next", "branch next"},
		"empty":          {"unknown", "unknown"},
		"triggered":      {"unknown (trigger git/push)", "unknown (trigger git/push)"},
		"triggered-pull": {"pull request pr-7", "pull request pr-7"},
		"push":           {"branch main of app", "unknown"},
		"shortened":      {"unknown of app", "unknown"},
		"fork":           {"pull request 1 (main) of app", "unknown"},
		"tag":            {"tag v1 of app", "unknown"},
	})
}

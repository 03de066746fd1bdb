package lint

import (
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"millrace/internal/api/validation"
	"millrace/test/util/require"
)

// The recordings hold Tekton's outcomes, and differences.json holds the values that are different on Millrace.
func TestLintAgreesWithTheRecordedOutcomes(t *testing.T) {
	const root = "../../../"
	read := func(name string) (outcomes map[string]map[string]any) {
		require.NoError(t, json.Unmarshal([]byte(require.ReadFile(t, name)), &outcomes))
		return outcomes
	}
	differences := read(root + "test/parity/differences.json")
	recordings, _ := filepath.Glob(root + "test/parity/*/expected.json")
	checked := 0
	for _, recording := range recordings {
		directory := filepath.Base(filepath.Dir(recording))
		if directory == "released" { // its inputs are not in this repository
			continue
		}
		for name, outcome := range read(recording) {
			path := filepath.Join(filepath.Dir(recording), name)
			var cfg Config
			if directory == "alpha" || strings.Contains(require.ReadFile(t, path), "# alpha:") { // it was recorded with these flags
				cfg.Admission = validation.Options{Alpha: true, Artifacts: true, ParamEnum: true, CEL: true}
			}
			maps.Copy(outcome, differences[strings.TrimPrefix(path, root)])
			report, err := Check([]string{path}, nil, cfg)
			require.NoError(t, err)
			failed := slices.ContainsFunc(slices.Collect(maps.Keys(outcome)), func(key string) bool {
				return strings.HasSuffix(key, " succeeded") && !strings.Contains(key, "/") && outcome[key] != "True"
			})
			switch checked++; {
			case name == "lax-embedded-field.yaml": // only a client without kubectl's strict validation can create it
				require.Equal(t, report.Errors, 1)
			case outcome["created"] != true && report.Errors == 0:
				t.Errorf("%s is rejected, but lint has no error", path)
			case outcome["created"] == true && !failed && report.Errors > 0:
				t.Errorf("%s succeeds, but lint reports %v", path, slices.DeleteFunc(report.Findings, func(f Finding) bool { return f.Severity != Error }))
			}
		}
	}
	if checked < 100 {
		t.Errorf("checked only %d inputs", checked)
	}
}

package cachespec

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"millrace/test/util/require"
)

func TestSavedCachesAreRecordedInAPodWithManyContainers(t *testing.T) {
	saved := Report{
		Hit: true, RestoredBytes: 1 << 30, SavedBytes: 1 << 20, Seconds: 12.5, Size: 10 << 30, Digest: "sha256:" + strings.Repeat("a1", 32),
		Arch: "ppc64le", Percent: 49, Warning: "not restored: the registry no longer has it",
	}
	all := slices.Repeat([]Report{saved}, MaxCaches)
	message := EncodeReports(all)
	require.Equal(t, DecodeReports(message, MaxCaches, "log"), all)
	require.Equal(t, MaxRecorded(31), MaxCaches)
	for containers := 3; containers < 200; containers++ {
		reports := DecodeReports(message[:min(len(message), podMessageBytes/containers)], MaxCaches, "log")
		if len(reports) < min(MaxCaches, MaxRecorded(containers)) {
			t.Errorf("with %d containers, only %d caches are reported", containers, len(reports))
		}
		for _, r := range reports {
			if r.Digest != saved.Digest || r.Size != saved.Size || r.Arch != saved.Arch || !r.Hit || r.Warning == "" {
				t.Errorf("with %d containers, a report is %+v", containers, r)
			}
		}
	}
	released, err := json.Marshal(all)
	require.NoError(t, err)
	require.Equal(t, DecodeReports(string(released), MaxCaches, "log"), all)
	require.Equal(t, len(DecodeReports(string(released[:podMessageBytes/11]), MaxCaches, "log")), 0)
}

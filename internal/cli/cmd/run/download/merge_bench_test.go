package download

import (
	"fmt"
	"testing"
	"time"

	"millrace/test/util/require"
)

// BenchmarkMerge measures the local part of a download. Each received file replaces a local one, which goes to the backup.
func BenchmarkMerge(b *testing.B) {
	for _, files := range []int{600, 6000} {
		b.Run(fmt.Sprint(files), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				dir := b.TempDir()
				m, err := newMerge(dir, newHistory(time.Now().Add(time.Hour), nil))
				require.NoError(b, err)
				for i := range files {
					name := fmt.Sprint("/", i/20, "/", i)
					require.WriteFile(b, dir+name, "old")
					require.WriteFile(b, m.backup.incoming+name, "new")
				}
				b.StartTimer()
				require.NoError(b, m.apply(b.Context()))
				m.close()
				require.Equal(b, len(m.replaced), files)
			}
		})
	}
}

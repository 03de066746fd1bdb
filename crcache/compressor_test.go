package crcache

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"millrace/indexer"
	"millrace/test/util/require"
	"millrace/wire"
)

func TestMassUpdateIsCompressedBeforeThePeriodEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := &informer{store: indexer.New("pods"), pinned: newPinnedStore(), decoded: &decodedCache{}}
		i.compressor = newCompressor(i.store, time.Hour, i.decoded)
		go func() { require.NoError(t, i.compressor.run(t.Context())) }()
		var scanner wire.Scanner
		change := func(objects, times int, name string) {
			for n := range objects * times {
				raw := fmt.Appendf(nil, `{"metadata":{"name":"%s-%d","resourceVersion":"%d"},"spec":%q}`, name, n%objects, n+1, strings.Repeat("text ", 100))
				o, err := scanner.Scan(wire.JSON, raw)
				require.NoError(t, err)
				i.applyLocked(o.Key(), i.lookup(o.Key()), object{bytes: o}, false)
			}
			synctest.Wait()
		}
		change(100, changesPerSweep/100, "early")
		require.Equal(t, i.store.Stats().Packed.Objects, 0)
		change(100, changesPerSweep/100, "late")
		require.Equal(t, i.store.Stats().Packed.Objects, 100)
		<-time.After(time.Hour + time.Second)
		require.Equal(t, i.store.Stats().Packed.Objects, 200)
	})
}

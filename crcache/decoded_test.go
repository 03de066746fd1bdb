package crcache

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/indexer"
	"millrace/test/util/require"
	"millrace/wire"
)

func TestDefaultLimitOfDecodedObjectsFollowsTheStore(t *testing.T) {
	i := &informer{store: indexer.New("pods"), pinned: newPinnedStore(), decoded: &decodedCache{}}
	i.compressor = newCompressor(i.store, time.Hour, i.decoded)
	const objects = 2400
	for n := range 2 * objects {
		o, err := wire.Scan(wire.JSON, fmt.Appendf(nil, `{"metadata":{"name":"%04d"},"spec":"%1000d"}`, n%objects, n))
		require.NoError(t, err)
		i.applyLocked(o.Key(), i.lookup(o.Key()), object{bytes: o, value: &corev1.Pod{}}, false)
	}
	require.Equal(t, 2*len(i.decoded.previous), objects/12)
	for o := range i.snapshot("") {
		i.applyLocked(o.key(), o, object{}, false)
	}
	require.Equal(t, []int{i.decoded.storeBytes, i.decoded.currentBytes, len(i.decoded.current), len(i.decoded.previous)}, []int{0, 0, 0, 0})
}

package oracle

import (
	"testing"
	"testing/synctest"
	"time"
)

// If the server closes a streaming list (WatchList) before the final bookmark, client-go retries without delay. Millrace falls back to
// one paginated list and does not try streaming again for half an hour.
func TestTruncatedWatchListCausesHotLoopOnlyInClientGo(t *testing.T) {
	for _, of := range []resource{arbitraryJSON(), pods()} {
		t.Run(of.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := script{server: fullFeatured(of)}
				s.server.InitialObjects = 3
				b := startPair(t, s, 0)
				defer b.stop()
				for _, each := range []verb{early, moment, late, settle} {
					b.play(step{do: each})
				}
				synctest.Wait()
				if mismatch := b.cachesAndEvents(); mismatch != "" {
					t.Error(mismatch)
				}
				theirs, ours := b.theirs.requestsIn(time.Second), b.ours.requestsIn(time.Second)
				if theirs < 50 || ours > 3 {
					t.Errorf("requests in the first second: client-go %d, want at least 50; Millrace %d, want at most 3", theirs, ours)
				}
			})
		})
	}
}

// requestsIn counts the requests that arrived within d of the server's start.
func (s *server) requestsIn(d time.Duration) (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, each := range s.asked {
		if each.Before(s.began.Add(d)) {
			n++
		}
	}
	return n
}

// If the server closes every streaming list early, client-go's cache never syncs. So this test compares Millrace's cache with the
// server's objects, not with client-go's cache.
func TestCacheMatchesServerWhenEveryWatchListIsTruncated(t *testing.T) {
	for seed := range uint64(30) {
		s := continuousFaults(seed)
		s.server.WatchList = true
		synctest.Test(t, func(t *testing.T) {
			standalone := startMillrace(t, s, 0)
			defer standalone.stop()
			standalone.play(step{do: early})
			for _, each := range s.steps {
				if each.do != late && each.do != hold {
					standalone.play(each)
				}
				time.Sleep(each.duration())
			}
			synctest.Wait()
			if mismatch := standalone.diffWithServer(standalone.snapshot()); mismatch != "" {
				t.Errorf("seed %d: %s", seed, mismatch)
			}
		})
	}
}

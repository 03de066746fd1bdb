package reflector

import (
	"net/http"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"millrace/wire"
)

const half = "shardRange(object.metadata.namespace, '0x0000000000000000', '0x8000000000000000')"

// probeResponse returns the reply to the request that checks whether the server supports shard selectors. If it does, the reply includes shardInfo.
func probeResponse(shardInfo, items string) response {
	return response{send(`{"kind":"PodList","apiVersion":"v1","metadata":{"resourceVersion":"8","continue":"x"` + shardInfo + `},"items":[` + items + `]}`)}
}

var shardInfo = `,"shardInfo":{"selector":"` + half + `"}`

// Guarantee 13: before its first list, the reflector checks whether the API server supports shard selectors.
func TestShardSelectorIsSentIfSupported(t *testing.T) {
	cfg := Config{ShardSelector: half, LabelSelector: "a=b", Format: wire.Protobuf}
	runScenario(t, cfg, []response{
		probeResponse(shardInfo, pod("a", "5")),
		{event("ADDED", pod("a", "5")), endOfInitial("9"), quiet(1, "15")},
		{event("ERROR", expiredStatus)},
		{fail(422, noWatchList)},
		{list("20", "c1", pod("a", "5"))},
		{list("20", "")},
	}, func(s *scenario) {
		s.after(time.Minute, `
			0s LIST shard
			0s sharded: true
			0s WATCHLIST shard
			0s begin
			0s item a@5
			0s commit 9
			1m0s bookmark 15
			1m0s WATCH shard rv=15
			1m0s WATCHLIST shard rv=15
			1m0s LIST shard rv=15
			1m0s begin
			1m0s item a@5
			1m0s LIST shard continue=c1
			1m0s commit 20
			1m0s relisted: expired
			1m0s WATCH shard rv=20
		`)
		want := url.Values{"shardSelector": {half}, "labelSelector": {"a=b"}, "limit": {"1"}}
		if diff := cmp.Diff(want, s.urls[0]); diff != "" {
			s.t.Errorf("probe query (-want +got):\n%s", diff)
		}
		if s.accept[0] != "application/json" || s.urls[1].Get("shardSelector") != half {
			s.t.Errorf("Accept %q, then %v", s.accept[0], s.urls[1])
		}
		if !s.r.Status().Sharded {
			s.t.Error("Status.Sharded is false")
		}
	})
}

// Guarantee 13: before its first list, the reflector checks whether the API server supports shard selectors.
// A server without the feature ignores or rejects the shard selector. The reflector then omits the selector
// permanently, so that all lists cover the same objects.
func TestShardSelectorIsOmittedIfUnsupported(t *testing.T) {
	for name, reply := range map[string]response{
		"ignored":  probeResponse("", pod("a", "5")),
		"rejected": {fail(400, status(400, "BadRequest", "unknown parameter", ""))},
	} {
		t.Run(name, func(t *testing.T) {
			runScenario(t, Config{ShardSelector: half}, []response{
				reply,
				{event("ADDED", pod("a", "5")), endOfInitial("9"), quiet(1, "15"), event("ERROR", expiredStatus)},
				{event("ADDED", pod("a", "5")), endOfInitial("20"), open},
			}, func(s *scenario) {
				s.after(time.Minute, `
					0s LIST shard
					0s sharded: false
					0s WATCHLIST
					0s begin
					0s item a@5
					0s commit 9
					1m0s bookmark 15
					1m0s WATCHLIST rv=15
					1m0s begin
					1m0s item a@5
					1m0s commit 20
					1m0s relisted: expired
				`)
				if s.r.Status().Sharded {
					s.t.Error("Status.Sharded is true")
				}
			})
		})
	}
}

// Guarantee 13: before its first list, the reflector checks whether the API server supports shard selectors.
// A server confirms support with the field shardInfo, but may omit it for custom resources. With Config.ShardFiltered, the sink
// drops other shards' objects itself, so the reflector needs no confirmation to send the selector.
func TestReflectorThatFiltersLocallySendsShardSelectorUnlessServerRejectsIt(t *testing.T) {
	rejects := response{fail(400, status(400, "BadRequest", "unknown parameter", ""))}
	for _, c := range []struct {
		reply response
		tells string
	}{{probeResponse("", pod("a", "5")), "0s WATCHLIST shard"}, {rejects, "0s WATCHLIST"}} {
		runScenario(t, Config{ShardSelector: half, ShardFiltered: true},
			[]response{c.reply, {event("ADDED", pod("a", "5")), endOfInitial("9"), open}}, func(s *scenario) {
				s.after(time.Second, `
				0s LIST shard
				0s sharded: false
				`+c.tells+`
				0s begin
				0s item a@5
				0s commit 9
			`)
			})
	}
}

// A transient error does not show whether the server supports sharding, so the reflector retries the check before
// it lists.
func TestCheckForServerSideShardingIsRetriedAfterTransientError(t *testing.T) {
	runScenario(t, Config{ShardSelector: half, PagedListOnly: true}, []response{
		{fail(503, "no")},
		{send("<html>")},
		{fail(404, status(404, "NotFound", "", ""))},
		{send(`{"kind":"PodList"}`)},
		{hang},
		probeResponse(shardInfo, ""),
		{list("9", "")},
	}, func(s *scenario) {
		s.after(3*time.Minute, `
			0s LIST shard
			0s failed 1, wait 800ms
			800ms LIST shard
			800ms failed 2, wait 1.6s
			2.4s LIST shard
			2.4s suspended
			2.4s failed 3, wait 3.2s
			5.6s LIST shard
			5.6s failed 4, wait 6.4s
			12s LIST shard
			1m42s failed 5, wait 12.8s
			1m54.8s LIST shard
			1m54.8s sharded: true
			1m54.8s LIST shard
			1m54.8s begin
			1m54.8s commit 9
			1m54.8s WATCH shard rv=9
		`)
	})
}

// Guarantee 8: the reflector reconnects if a connection stops delivering data.
// If the check for shard selector support times out, its connection may be dead. The retry sets "Connection: close" to discard the connection.
func TestRetryOfATimedOutShardingCheckSetsTheConnectionCloseHeader(t *testing.T) {
	var closes []bool
	note := func(_ http.ResponseWriter, r *http.Request) { closes = append(closes, r.Close) }
	runScenario(t, Config{ShardSelector: half}, []response{{note, hang},
		append(response{note}, probeResponse(shardInfo, "")...), append(response{note}, synced("9", open)...)}, func(s *scenario) {
		s.pass(2 * time.Minute)
		if want := []bool{false, true, false}; !slices.Equal(closes, want) {
			s.t.Errorf("Connection: close per request = %v, want %v", closes, want)
		}
	})
}

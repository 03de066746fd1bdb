package oracle

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// A script is a test scenario: a server configuration and a sequence of changes and faults.
type script struct {
	server serverConfig
	ours   extras
	steps  []step
}

// extras enables Millrace features that client-go lacks. They must not change the cache contents or events.
type extras struct {
	Packed bool // compress idle cached objects
	Facets bool // extract selected fields from raw objects without decoding them
}

// serverConfig says which resource a test server serves, and which API features it supports.
type serverConfig struct {
	behaviour

	Resource resource
}

// behaviour sets a server's initial size and optional API features.
type behaviour struct {
	InitialObjects int  // number of objects before the first request
	PageCap        int  // maximum items per page, regardless of the requested limit; 0 means 500
	WatchList      bool // support streaming lists
	Bookmarks      bool // send a bookmark every minute
}

// A step is one action in a script.
type step struct {
	do  verb
	key types.NamespacedName // the object to change, for steps that change one
	how string               // the step's argument: how requests fail for a "down" step, or the number of changes for a "replay" step
}

type verb string

const (
	put      verb = "put"      // create or update an object
	remove   verb = "remove"   // delete an object if it exists
	recreate verb = "recreate" // delete an object and create it again with a new UID
	corrupt  verb = "corrupt"  // write an object, and corrupt the first watch event for that write
	reject   verb = "reject"   // write an object, and make the informer's transform fail on it once
	replay   verb = "replay"   // apply the next changes from the recording
	bookmark verb = "bookmark" // send a bookmark on all watches
	end      verb = "end"      // close all watches cleanly
	tear     verb = "tear"     // drop all watches in the middle of an event
	expire   verb = "expire"   // compact the history and end all watches with a 410 ERROR event
	early    verb = "early"    // start closing streaming lists before their final bookmark
	late     verb = "late"     // stop closing streaming lists early
	forget   verb = "forget"   // expire all continue tokens
	compact  verb = "compact"  // compact the history, leaving open watches running
	down     verb = "down"     // drop all watches and fail every request
	up       verb = "up"       // serve requests again
	hold     verb = "hold"     // block the event handlers
	release  verb = "release"  // unblock the event handlers
	moment   verb = "moment"   // wait one second
	settle   verb = "settle"   // wait until both informers have recovered
)

// tick is the pause after each step. It is long enough for an event to reach the handlers, and shorter than any
// backoff.
const tick = 20 * time.Millisecond

// settling is the time allowed for recovery. It exceeds client-go's maximum backoff (30 s plus 30 s of jitter),
// and is not a multiple of Millrace's 90 s idle watch timeout.
const settling = 200 * time.Second

func (s step) String() string {
	words := []string{string(s.do)}
	if s.key.Name != "" {
		words = append(words, s.key.String())
	}
	return strings.Join(append(words, s.how), " ")
}

func (s script) String() string {
	lines := []string{fmt.Sprintf("%v: %+v, %+v", s.server.Resource, s.server.behaviour, s.ours)}
	for _, each := range s.steps {
		lines = append(lines, each.String())
	}
	return strings.Join(lines, "\n")
}

// fullFeatured configures a server that supports streaming lists and bookmarks.
func fullFeatured(r resource) serverConfig {
	return serverConfig{behaviour{WatchList: true, Bookmarks: true}, r}
}

// parseScript parses comma-separated steps, such as "put a/x, settle".
func parseScript(r resource, line string) script {
	s := script{server: fullFeatured(r)}
	for words := range strings.SplitSeq(line, ", ") {
		do, about, _ := strings.Cut(words, " ")
		each := step{do: verb(do)}
		if namespace, name, ok := strings.Cut(about, "/"); ok {
			each.key = types.NamespacedName{Namespace: namespace, Name: name}
		} else {
			each.how = about
		}
		s.steps = append(s.steps, each)
	}
	return s
}

// generator builds a random script.
type generator struct {
	*rand.Rand

	script

	left int // recorded changes not yet replayed
}

func newGenerator(seed uint64) *generator {
	a := &generator{Rand: rand.New(rand.NewPCG(seed, 3))}
	a.server.WatchList, a.server.Bookmarks = a.IntN(3) > 0, a.IntN(3) > 0
	a.ours = extras{Packed: a.IntN(8) == 0, Facets: a.IntN(2) == 0}
	return a
}

// syntheticGenerator returns a generator for a script that uses random objects instead of recorded ones.
func syntheticGenerator(seed uint64) *generator {
	a := newGenerator(seed)
	a.server.Resource = []func() resource{arbitraryJSON, arbitraryJSON, pods, podsInJSON}[a.IntN(4)]()
	a.server.InitialObjects, a.server.PageCap = a.IntN(9), a.IntN(4)
	if a.ours.Packed { // the compression dictionary needs many sample objects
		a.server.InitialObjects, a.server.PageCap = 80+a.IntN(9), 20*a.IntN(4)
	}
	return a
}

// replayGenerator returns a generator for a script that replays recorded traffic.
func replayGenerator(seed uint64, r resource) *generator {
	a := newGenerator(seed)
	a.server.Resource = r
	a.server.InitialObjects, a.server.PageCap = a.IntN(200), 10*a.IntN(4)
	a.left = len(r.recording) - a.server.InitialObjects
	return a
}

func (a *generator) add(verbs ...verb) {
	for _, v := range verbs {
		a.steps = append(a.steps, step{do: v})
	}
}

// changes appends n steps that modify randomly chosen objects.
func (a *generator) changes(n int) {
	if a.server.Resource.recording != nil {
		a.replayChanges(n)
		return
	}
	for range n {
		do := []verb{put, put, put, remove, recreate}[a.IntN(5)]
		a.steps = append(a.steps, step{do: do, key: a.name()})
	}
}

// replayChanges appends n steps that replay recorded watch events. Once all events are replayed, it appends n deletions
// instead, because the recording has no deletions.
func (a *generator) replayChanges(n int) {
	if a.left <= 0 {
		for range n {
			changes := a.server.Resource.recording
			a.steps = append(a.steps, step{do: remove, key: changes[a.IntN(len(changes))].Key()})
		}
		return
	}
	for range n {
		some := 1 + a.IntN(8)
		a.left -= some
		a.steps = append(a.steps, step{do: replay, how: strconv.Itoa(some)})
	}
}

func (a *generator) name() types.NamespacedName {
	return types.NamespacedName{Namespace: string("ab"[a.IntN(2)]), Name: fmt.Sprint("o", a.IntN(5))}
}

func (a *generator) down() {
	troubles := []string{"refused", "reset", "500", "503", "429"}
	a.steps = append(a.steps, step{do: down, how: troubles[a.IntN(len(troubles))]})
}

// isolatedFaults generates a script in rounds. Each round has at most one fault and ends with full recovery, so
// both informers are in the same state when a fault occurs.
func isolatedFaults(seed uint64) script {
	a := syntheticGenerator(seed)
	if a.IntN(3) == 0 { // expire the continue token during the initial list
		a.add(bookmark, forget)
	}
	a.changes(a.IntN(8))
	a.add(settle)
	for range 1 + a.IntN(4) {
		a.changes(a.IntN(4))
		a.fault()
		a.changes(a.IntN(4))
		a.add(settle)
	}
	return a.script
}

func (a *generator) fault() {
	faults := 12
	if a.server.Resource.recording != nil {
		faults = 9 // use only the first nine fault types, because the others do not work with recorded traffic
	}
	switch a.IntN(faults) {
	case 0:
		a.add(end)
	case 1:
		a.add(tear)
	case 2:
		a.add(expire)
	case 3:
		a.add(bookmark)
	case 4:
		a.outage()
	case 5:
		a.outage(compact)
	case 6: // expire the continue token during the relist
		a.outage(compact)
		a.changes(2)
		a.add(forget)
	case 7:
		a.add(hold)
		a.changes(1 + a.IntN(8))
		a.add(release)
	case 8: // streaming lists close before their final bookmark
		a.add(early, expire, moment)
		if a.server.Resource.recording == nil { // skip the extra wait for recorded objects: each client-go retry transfers megabytes
			a.add(moment)
		}
		a.add(late)
	case 9: // relist while deltas are still queued
		a.holdOverRelist()
	case 10: // an object is malformed or fails the transform
		a.steps = append(a.steps, step{do: []verb{corrupt, reject}[a.IntN(2)], key: a.name()})
	case 11: // inject no fault in this round
	}
}

// holdOverRelist appends steps that force a relist while the event handlers are blocked.
// One object is written after the handlers block, and is then deleted while the server is down.
func (a *generator) holdOverRelist() {
	waits := a.name()
	a.add(hold)
	a.changes(1 + a.IntN(4))
	a.steps = append(a.steps, step{do: put, key: waits})
	a.down()
	a.steps = append(a.steps, step{do: remove, key: waits})
	a.changes(a.IntN(3))
	a.add(compact, up, moment, moment, moment, moment, moment, moment, release)
}

// outage appends steps that stop the server, change objects and restart the server. The given extra steps run just before the restart.
func (a *generator) outage(last ...verb) {
	a.down()
	a.changes(a.IntN(6))
	for range a.IntN(4) {
		a.add(moment)
	}
	a.add(last...)
	a.add(up)
}

// replayWithFaults generates a script that replays a whole recording, with one fault per round.
func replayWithFaults(seed uint64, r resource) script {
	a := replayGenerator(seed, r)
	a.changes(a.IntN(8))
	a.add(settle)
	for a.left > 0 {
		a.changes(1 + a.IntN(10))
		a.fault()
		a.changes(1 + a.IntN(10))
		a.add(settle)
	}
	a.changes(1 + a.IntN(20))
	a.fault()
	a.changes(1 + a.IntN(20))
	a.add(settle)
	return a.script
}

// continuousFaults generates a script that injects faults without waiting for the informers to recover.
func continuousFaults(seed uint64) script {
	a := syntheticGenerator(seed)
	if a.IntN(3) == 0 {
		a.add(bookmark, forget)
	}
	for range 10 + a.IntN(60) {
		switch a.IntN(12) {
		case 0:
			a.fault()
		case 1:
			a.add([]verb{end, tear, expire, forget, compact, bookmark}[a.IntN(6)])
		case 2, 3, 4:
			a.add(moment)
		default:
			a.changes(1 + a.IntN(3))
		}
	}
	a.add(settle)
	return a.script
}

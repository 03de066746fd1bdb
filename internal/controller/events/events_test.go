package events

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/test/util/require"
)

const latency = 100 * time.Millisecond

// fakeServer answers with the given status codes, and then with 200.
type fakeServer struct {
	mu      sync.Mutex
	codes   []int
	methods []string
	counts  map[string]int
}

func (s *fakeServer) RoundTrip(r *http.Request) (*http.Response, error) {
	select {
	case <-time.After(latency):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.methods = append(s.methods, r.Method)
	code := http.StatusOK
	if len(s.codes) > 0 {
		code, s.codes = s.codes[0], s.codes[1:]
	}
	return &http.Response{StatusCode: code, Body: io.NopCloser(strings.NewReader(""))}, nil
}

func start(t *testing.T, codes ...int) (*Recorder, *fakeServer) {
	t.Helper()
	s := &fakeServer{codes: codes, counts: map[string]int{}}
	core, err := typedcorev1.NewForConfigAndClient(&rest.Config{QPS: -1}, &http.Client{Transport: s})
	require.NoError(t, err)
	return Start(core.RESTClient(), func(priority, result string) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.counts[priority+" "+result]++
	}), s
}

func taskRun(i int) *corev1.ObjectReference {
	return &corev1.ObjectReference{Kind: "TaskRun", Namespace: "ci", Name: fmt.Sprint("run-", i), UID: types.UID(fmt.Sprint(i))}
}

func TestFullEventQueueDropsProgressEventsButNotCompletionEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, s := start(t)
		for i := range 1000 {
			r.Event(taskRun(i), corev1.EventTypeNormal, "Started", "")
			synctest.Wait()
		}
		for i := range 500 {
			r.Event(taskRun(i), corev1.EventTypeNormal, "Succeeded", "")
			r.Event(taskRun(500+i), corev1.EventTypeWarning, "Failed", "")
		}
		time.Sleep(time.Minute)
		r.Close()
		want := map[string]int{"final sent": 1000, "progress sent": progressQueueCapacity + 1, "progress queue_full": 999 - progressQueueCapacity}
		require.Equal(t, s.counts, want)
	})
}

func TestCompletionEventIsSentWhenProgressEventsAreRateLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, s := start(t)
		for i := range 50 {
			r.Event(taskRun(0), corev1.EventTypeNormal, "Running", fmt.Sprint("Tasks Completed: ", i))
			time.Sleep(time.Second)
		}
		r.Event(taskRun(0), corev1.EventTypeNormal, "Succeeded", "")
		r.Close()
		require.Equal(t, s.counts, map[string]int{"final sent": 1, "progress sent": 25, "progress rate_limited": 25})
	})
}

func TestRepeatedWarningPatchesTheExistingEvent(t *testing.T) {
	for name, c := range map[string]struct {
		codes   []int
		methods string
		sent    int
	}{
		"counted":        {nil, "POST PATCH", 2},
		"expired":        {[]int{201, 404}, "POST PATCH POST", 2},
		"server failure": {[]int{500, 429}, "POST POST POST PATCH", 2},
		"forbidden":      {[]int{403, 403}, "POST PATCH", 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, s := start(t, c.codes...)
			for range 2 {
				r.Event(taskRun(0), corev1.EventTypeWarning, "Failed", "no")
				time.Sleep(time.Minute)
			}
			r.Close()
			if got := strings.Join(s.methods, " "); got != c.methods || s.counts["final sent"] != c.sent || s.counts["final error"] != 2-c.sent {
				t.Errorf("%s: got %s and %v, want %s and %d sent", name, got, s.counts, c.methods, c.sent)
			}
		})
	}
}

func TestRecorderCloseGivesUpAfterFlushTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, _ := start(t)
		for i := range 1000 {
			r.Event(taskRun(i), corev1.EventTypeWarning, "Failed", "")
		}
		before := time.Now()
		r.Close()
		if took := time.Since(before); took != flushTimeout {
			t.Errorf("Close took %v, want %v", took, flushTimeout)
		}
	})
}

package main

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/bench/server"
)

func TestMain(m *testing.M) {
	server.Main()
	quiet()
	m.Run()
}

func shortReplay() server.Spec {
	return server.Spec{Objects: 1, Seed: 1, Replay: server.Replay{Runs: 5, Window: 2 * time.Second}}
}

func TestBothSidesReadTheReplayedObjects(t *testing.T) {
	r := replay{spec: shortReplay(), watched: []server.Resource{server.TaskRuns, server.Pods}, sampleEvery: 1, tolerance: 0.5}
	b, err := r.prepare(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer b.close()
	for _, s := range []side{us, them} {
		if _, err := b.run(t.Context(), s); err != nil {
			t.Errorf("%s: %v", s, err)
		}
	}
}

func TestReplayRejectsMergedEventsAndWrongValues(t *testing.T) {
	events, err := shortReplay().Schedule()
	if err != nil {
		t.Fatal(err)
	}
	traffic, err := newTraffic(shortReplay(), []server.Resource{server.TaskRuns})
	if err != nil {
		t.Fatal(err)
	}
	if err := traffic.checkReads(len(events), 0); err != nil {
		t.Errorf("one TaskRun read for each event of either resource: %v", err)
	}
	if traffic.checkReads(len(events)*9/10, 0.02) == nil {
		t.Error("got no error when a tenth of the events merged")
	}
	run, err := decodeEvent(events[0])
	if err != nil {
		t.Fatal(err)
	}
	if traffic.checkValues([]metav1.Object{run}) == nil {
		t.Error("got no error for a TaskRun that still has its managedFields")
	}
}

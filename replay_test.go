package main

import (
	"context"
	"testing"

	"k8s.io/client-go/rest"

	"millrace/test/parity"
	"millrace/test/simulation"
)

func TestReplayedInputsMatchRecordedOutcomes(t *testing.T) {
	silenceKlog(t)
	parity.Replay(t, func(ctx context.Context, server *rest.Config) error {
		return runController(ctx, simulation.Machine{PodName: "millrace", RestConfig: server, Listener: newPipeListener()}, nil, "--leader-elect=false")
	})
}

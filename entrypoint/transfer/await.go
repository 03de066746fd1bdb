package main

import (
	"context"
	"errors"
	"os"
	"time"
)

func (t transfer) awaitLastStep(ctx context.Context) error {
	poll := time.NewTicker(25 * time.Millisecond)
	defer poll.Stop()
	for {
		for _, file := range []string{t.waitFile, t.waitFile + ".err"} {
			if _, err := os.Stat(file); err == nil {
				return nil
			}
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			return errors.New("the pod was stopped before its last step completed")
		}
	}
}

package stagetest_test

import (
	"context"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/datadriven"

	"millrace/test/stagetest"
)

func TestInformerPipelineOutputMatchesGoldenFiles(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) < 20 {
		t.Fatalf("found %d golden files, want at least 20: %v", len(files), err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, stop := context.WithCancel(t.Context())
				w := stagetest.New(synctest.Wait)
				over := make(chan error)
				go func() { over <- w.Run(ctx) }()
				defer func() {
					stop()
					if err := <-over; err != nil {
						t.Error(err)
					}
				}()
				datadriven.RunTestAny(t, file, player(ctx, w))
			})
		})
	}
}

// player returns a datadriven callback that runs each command in w.
func player(ctx context.Context, w *stagetest.World) func(testing.TB, *datadriven.TestData) string {
	return func(tb testing.TB, d *datadriven.TestData) string {
		tb.Helper()
		out, err := w.Do(ctx, stagetest.CommandOf(d.Cmd, d.CmdArgs))
		if err != nil {
			d.Fatalf(tb, "%v", err)
		}
		return out
	}
}

package stagetest_test

import (
	"testing"
	"testing/synctest"

	"millrace/test/stagetest"
	"millrace/test/util/transcript"
)

func TestInformerPipelineOutputMatchesGoldenFiles(t *testing.T) {
	transcript.Run(t, "testdata/*.txt", func(t *testing.T) transcript.Player {
		t.Helper()
		return stagetest.New(synctest.Wait).Start(t)
	})
}

package main

import (
	"os"
	"testing"

	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

const listFiles = "find . -type f | cut -c3- | LC_ALL=C sort | xargs"

func TestEachRestoreSweepsADirectoryOfATool(t *testing.T) {
	repository := openRegistry(t)
	first := newCachePod(t, repository, "").build(t, "w files-2.1/a 1; w metadata-2/module-versions.bin 1").Digest
	second := newCachePod(t, repository, first).build(t, "w files-2.1/b 1; w metadata-2/module-versions.bin 2").Digest
	for _, predicted := range []string{"", first, second} {
		p := newCachePod(t, repository, second)
		require.Equal(t, p.do(t, p.prestart(predicted)...).Hit, true)
		require.Equal(t, filetest.Shell(t, p.files(), listFiles), "files-2.1/a files-2.1/b\n")
	}
}

func TestNamedToolSavesOnlySafeFilesForAnyUser(t *testing.T) {
	repository := openRegistry(t)
	named := func(digest string) *cachePod {
		p := newCachePod(t, repository, digest)
		p.job.Name, p.job.Chosen = "pip", true
		return p
	}
	unused := named("").build(t, "true")
	require.Equal(t, unused.Warning+unused.Digest, "")

	digest := named("").build(t, "w http-v2/a 1; w wheels/a 1").Digest
	stored := newCachePod(t, repository, digest)
	stored.do(t, "restore")
	require.Equal(t, filetest.Shell(t, stored.files(), listFiles), "http-v2/a\n")

	next := named(digest)
	require.Equal(t, next.build(t, "true").Digest, "") // nothing has changed
	require.Equal(t, filetest.Shell(t, next.files(), "stat -c %a http-v2 http-v2/a | xargs"), "777 666\n")
}

func TestFailedTaskSavesOnlyTheCacheOfAToolThatChecksIt(t *testing.T) {
	repository := openRegistry(t)
	for _, test := range []struct {
		name          string
		chosen, saves bool
	}{{"pip", true, true}, {"maven", true, false}, {"pip", false, false}} {
		p := newCachePod(t, repository, "")
		p.job.Name, p.job.Chosen = test.name, test.chosen
		require.NoError(t, os.Rename(p.dir+"/out", p.dir+"/out.err"))
		require.Equal(t, p.build(t, "w http-v2/a 1").Digest != "", test.saves)
	}
}

package main

import (
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

// The OCI layout in testdata has a cache that release 0.6.0 saved in two builds. The second build deleted a file and changed another.
func TestCacheOfFormatVersion6IsRestoredAndExtended(t *testing.T) {
	index := must(layout.ImageIndexFromPath("testdata/cache-v6"))
	digest := must(index.IndexManifest()).Manifests[0].Digest
	repository := openRegistry(t)
	check(remote.Write(must(name.NewDigest(repository+"@"+digest.String())), must(index.Image(digest))))

	const show = "{ find . -mindepth 1 | cut -c3- | sort; cat dir/file link; stat -c %a dir/file; } | xargs"
	p := newCachePod(t, repository, digest.String())
	require.Equal(t, p.do(t, "restore").Hit, true)
	require.Equal(t, filetest.Shell(t, p.files(), show), "dir dir/file link 1 2 1 2 750\n")
	filetest.Shell(t, p.files(), "touch new")
	next := newCachePod(t, repository, p.do(t, "save").Digest)
	next.do(t, "restore")
	require.Equal(t, filetest.Shell(t, next.files(), show), "dir dir/file link new 1 2 1 2 750\n")
}

package main

import (
	"flag"
	"fmt"
	"io"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// writeArchive converts a single-platform OCI layout to the format of `docker save`, which Docker, containerd and Podman
// all load. It prints the image's name. The tag in that name is a prefix of the image's digest.
func writeArchive(args []string, out io.Writer) error {
	f := flag.NewFlagSet("image archive", flag.ContinueOnError)
	if err := parseFlags(f, args, 3); err != nil {
		return err
	}
	index, err := readLayout(f.Arg(0))
	if err != nil {
		return err
	}
	manifest, err := index.IndexManifest()
	if err != nil {
		return err
	}
	if n := len(manifest.Manifests); n != 1 {
		return fmt.Errorf("%s has %d platforms, but an archive holds one; build it with one -platform", f.Arg(0), n)
	}
	digest := manifest.Manifests[0].Digest
	image, err := index.Image(digest)
	if err != nil {
		return err
	}
	tag, err := name.NewTag(f.Arg(2) + ":" + digest.Hex[:12])
	if err != nil {
		return err
	}
	if err := tarball.WriteToFile(f.Arg(1), tag, image); err != nil {
		return fmt.Errorf("writing %s: %w", f.Arg(1), err)
	}
	_, err = fmt.Fprintln(out, tag)
	return err
}

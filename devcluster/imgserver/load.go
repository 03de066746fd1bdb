package main

import (
	"fmt"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
)

// load copies the OCI layout in dir into the store under the given name, and returns its digest reference.
func load(s store, dir, image string) (name.Digest, error) {
	tag, err := name.NewTag(image)
	if err != nil {
		return name.Digest{}, err
	}
	from, err := rootOf(dir)
	if err != nil {
		return name.Digest{}, err
	}
	digest, err := s.put(tag, from)
	if err != nil {
		return name.Digest{}, err
	}
	return tag.Digest(digest.String()), nil
}

// rootOf returns the single image or index that the layout's index.json lists.
// If it lists several, rootOf returns index.json itself as a multi-arch index.
func rootOf(dir string) (mutate.Appendable, error) {
	index, err := layout.ImageIndexFromPath(dir)
	if err != nil {
		return nil, err
	}
	manifest, err := index.IndexManifest()
	if err != nil {
		return nil, err
	}
	switch len(manifest.Manifests) {
	case 0:
		return nil, fmt.Errorf("%s holds no image", dir)
	case 1:
		d := manifest.Manifests[0]
		if d.MediaType.IsIndex() {
			return index.ImageIndex(d.Digest)
		}
		return index.Image(d.Digest)
	}
	return index, nil
}

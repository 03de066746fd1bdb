package main

import (
	"context"
	"fmt"
	"io"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// build builds the image for every platform and writes the OCI layout.
func build(ctx context.Context, c buildConfig, out io.Writer) error {
	if err := checkReplaceable(c.outDir); err != nil {
		return err // fail before the slow compile
	}
	bundle, err := readCABundle(c.caBundle)
	if err != nil {
		return err
	}
	index := mutate.IndexMediaType(empty.Index, types.OCIImageIndex)
	for _, p := range c.platforms {
		layers, err := buildLayers(ctx, c, bundle, p)
		if err != nil {
			return err
		}
		image, err := buildImage(c, p, layers)
		if err != nil {
			return fmt.Errorf("putting the image for %s together: %w", p.String(), err)
		}
		if err := printLayerSizes(out, p, layers); err != nil {
			return err
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: &p}})
	}
	if err := writeLayout(c.outDir, c.tag, index); err != nil {
		return fmt.Errorf("writing the layout %s: %w", c.outDir, err)
	}
	digest, err := index.Digest()
	if err != nil {
		return err
	}
	return printRow(out, "digest", digest.String()+"  "+c.tag)
}

// printLayerSizes prints the uncompressed and compressed size of each layer.
func printLayerSizes(out io.Writer, p v1.Platform, layers []namedLayer) error {
	for _, layer := range layers {
		compressed, err := layer.layer.Size()
		if err != nil {
			return err
		}
		if err := printRow(out, p.String(), fmt.Sprintf("%-12s %6.2f MB  %6.2f MB packed", layer.name, megabytes(int64(layer.uncompressedSize)), megabytes(compressed))); err != nil {
			return err
		}
	}
	return nil
}

func megabytes(bytes int64) float64 { return float64(bytes) / 1e6 }

func printRow(out io.Writer, name, text string) error {
	_, err := fmt.Fprintf(out, "%-14s %s\n", name, strings.TrimRight(text, " "))
	return err
}

package main

import (
	"context"
	"strconv"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

type namedLayer struct {
	name             string
	layer            v1.Layer
	uncompressedSize int
}

// buildLayers returns the image's layers, least frequently changed first, so nodes can cache them.
func buildLayers(ctx context.Context, c buildConfig, bundle []byte, p v1.Platform) ([]namedLayer, error) {
	entrypoint, err := compile(ctx, c, "./entrypoint", p)
	if err != nil {
		return nil, err
	}
	cel, err := compile(ctx, c, "./entrypoint/cel", p)
	if err != nil {
		return nil, err
	}
	controller, err := compile(ctx, c, ".", p)
	if err != nil {
		return nil, err
	}
	var layers []namedLayer
	for _, spec := range []struct {
		name  string
		files []layerFile
	}{
		{"base", []layerFile{
			{"/etc/group", 0o444, []byte(etcGroup)},
			{"/etc/passwd", 0o444, []byte(etcPasswd)},
			{"/etc/ssl/certs/ca-certificates.crt", 0o444, bundle},
		}},
		{"entrypoint", []layerFile{{"/entrypoint", 0o555, entrypoint}, {"/cel", 0o555, cel}}},
		{"millrace", []layerFile{{"/millrace", 0o555, controller}}},
	} {
		layer, err := buildLayer(c.timestamp, spec.files...)
		if err != nil {
			return nil, err
		}
		size := 0
		for _, f := range spec.files {
			size += len(f.content)
		}
		layers = append(layers, namedLayer{spec.name, layer, size})
	}
	return layers, nil
}

func buildImage(c buildConfig, p v1.Platform, layers []namedLayer) (v1.Image, error) {
	base := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	adds := make([]mutate.Addendum, 0, len(layers))
	for _, layer := range layers {
		adds = append(adds, mutate.Addendum{
			Layer:   layer.layer,
			History: v1.History{Created: v1.Time{Time: c.timestamp}, CreatedBy: "millrace/internal/image: " + layer.name},
		})
	}
	image, err := mutate.Append(base, adds...)
	if err != nil {
		return nil, err
	}
	file, err := image.ConfigFile()
	if err != nil {
		return nil, err
	}
	file = file.DeepCopy()
	file.OS, file.Architecture, file.Variant = p.OS, p.Architecture, p.Variant
	file.Created = v1.Time{Time: c.timestamp}
	file.Config = v1.Config{
		User:       strconv.Itoa(nonrootUID) + ":" + strconv.Itoa(nonrootUID),
		Entrypoint: []string{"/millrace"},
		WorkingDir: "/",
		Labels:     imageLabels(c),
	}
	return mutate.ConfigFile(image, file)
}

func imageLabels(c buildConfig) map[string]string {
	all := map[string]string{
		"org.opencontainers.image.title":    "millrace",
		"org.opencontainers.image.version":  c.version,
		"org.opencontainers.image.licenses": "Apache-2.0",
	}
	if c.revision != "" {
		all["org.opencontainers.image.revision"] = c.revision
	}
	if c.sourceURL != "" {
		all["org.opencontainers.image.source"] = c.sourceURL
	}
	return all
}

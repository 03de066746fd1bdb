// Package imageconfig holds the result of an image lookup. It makes no requests, so the pod builder can use it.
package imageconfig

import "errors"

// Image holds the parts of an image's configuration that pods need.
type Image struct {
	// Pinned is the image reference with a digest. It is empty if the lookup used a mirror.
	Pinned string
	// Digest is that of the manifest or index, even if the lookup used a mirror.
	Digest     string
	Entrypoint []string
	Cmd        []string
	// StopSignal is the image's STOPSIGNAL, or empty for SIGTERM.
	StopSignal string
	// Architectures holds a multi-platform image's other variants, by GOARCH, if their Entrypoint, Cmd or StopSignal differs from this Image's.
	Architectures map[string]Image
}

// ErrNoImage means that an image name is invalid, or that the image is missing or inaccessible.
var ErrNoImage = errors.New("no such image")

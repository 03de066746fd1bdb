package runs

import (
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"millrace/indexer"
	"millrace/wire"
)

// Runtimes knows what the nodes' container runtimes support. Unlike a pod's error, a node's status is not influenced by users.
type Runtimes struct {
	byLack *indexer.Index[bool] // by lacksImageVolumes
}

// NewRuntimes returns a Runtimes that reads the node cache. It adds an index to that cache.
func NewRuntimes(nodes *indexer.Indexer, f NodeFacets) Runtimes {
	return Runtimes{indexer.AddIndex(nodes, "without image volumes", func(node *wire.Object, add func(bool)) {
		runtime, _ := node.Facet(f.NodeRuntime)
		add(lacksImageVolumes(runtime))
	})}
}

// LackImageVolumes reports whether there are nodes, and none of them can mount an image volume.
func (r Runtimes) LackImageVolumes() bool { return r.byLack.Len(true) > 0 && r.byLack.Len(false) == 0 }

// lacksImageVolumes takes a node's runtime, such as "containerd://1.7.27". It returns false for one that it does not know.
func lacksImageVolumes(runtime string) bool {
	name, release, _ := strings.Cut(runtime, "://")
	parsed, err := version.ParseGeneric(release)
	switch name {
	case "containerd":
		return err == nil && parsed.LessThan(version.MajorMinor(2, 1))
	case "cri-o":
		return err == nil && parsed.LessThan(version.MajorMinor(1, 31))
	default:
		return name == "docker"
	}
}

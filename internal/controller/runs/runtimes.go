package runs

import (
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"millrace/indexer"
	"millrace/wire"
)

// Runtimes knows what the nodes' container runtimes support. Unlike a pod's error, a node's status is not influenced by users.
type Runtimes struct {
	bySupport *indexer.Index[imageVolumeSupport]
}

// An imageVolumeSupport says what happens to a pod with an image volume on a node.
type imageVolumeSupport int

const (
	mayWork imageVolumeSupport = iota
	fails
	// mayCrash is for CRI-O. From 1.33 to at least 1.37, it panics if it cannot create a container that has an image volume. So
	// one step with a wrong workingDir would take the node down.
	mayCrash
)

// NewRuntimes returns a Runtimes that reads the node cache. It adds an index to that cache.
func NewRuntimes(nodes *indexer.Indexer, f NodeFacets) Runtimes {
	return Runtimes{indexer.AddIndex(nodes, "by support for image volumes", func(node *wire.Object, add func(imageVolumeSupport)) {
		runtime, _ := node.Facet(f.NodeRuntime)
		add(supportOf(runtime))
	})}
}

// AvoidImageVolumes reports whether an image volume would fail on every node, or could crash one.
func (r Runtimes) AvoidImageVolumes() bool {
	return r.bySupport.Len(mayCrash) > 0 || r.bySupport.Len(fails) > 0 && r.bySupport.Len(mayWork) == 0
}

// supportOf takes a node's runtime, such as "containerd://1.7.27".
func supportOf(runtime string) imageVolumeSupport {
	name, release, _ := strings.Cut(runtime, "://")
	switch parsed, err := version.ParseGeneric(release); {
	case name == "cri-o":
		return mayCrash
	case name == "docker", name == "containerd" && err == nil && parsed.LessThan(version.MajorMinor(2, 1)):
		return fails
	default:
		return mayWork
	}
}

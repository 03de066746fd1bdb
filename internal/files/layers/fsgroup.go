package layers

import "archive/tar"

// An FSGroup is a pod's securityContext.fsGroup. The kubelet sets that group on every file of a volume when it mounts the volume.
// An emptyDir has no files at that time, so Pull sets the group on the files that it extracts.
type FSGroup struct {
	ID int
	// OnRootMismatch is true if the pod's fsGroupChangePolicy is OnRootMismatch. With that policy, the kubelet leaves a PVC unchanged if an
	// earlier pod used it with the same fsGroup. To match that, Pull does not change files that already have the group.
	OnRootMismatch bool
}

// apply changes a tar entry's group and mode as the kubelet does for fsGroup. A nil FSGroup changes nothing.
func (g *FSGroup) apply(header *tar.Header) {
	if g == nil || g.OnRootMismatch && header.Gid == g.ID {
		return
	}
	header.Gid = g.ID
	if header.Mode |= 0o660; header.Typeflag == tar.TypeDir {
		header.Mode |= 0o2110
	}
}

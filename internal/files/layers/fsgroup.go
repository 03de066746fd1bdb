package layers

import "archive/tar"

// An FSGroup is a pod's securityContext.fsGroup. The kubelet gives every file on a PVC to that group before it mounts the PVC.
// An emptyDir is still empty at that time, so Pull changes the files itself.
type FSGroup struct {
	ID int
	// OnRootMismatch is true if the pod's fsGroupChangePolicy is OnRootMismatch. The kubelet then skips a PVC that an earlier pod with the
	// same group has used. To match that, Pull does not change files that already have the group.
	OnRootMismatch bool
}

// apply changes an entry as the kubelet would. A nil FSGroup changes nothing.
func (g *FSGroup) apply(header *tar.Header) {
	if g == nil || g.OnRootMismatch && header.Gid == g.ID {
		return
	}
	header.Gid = g.ID
	if header.Mode |= 0o660; header.Typeflag == tar.TypeDir {
		header.Mode |= 0o2110
	}
}

package layers

import "archive/tar"

// An FSGroup is a pod's securityContext.fsGroup. The kubelet gives that group every file of a PVC before it mounts the PVC.
// It does the same for an emptyDir, but before the files arrive.
type FSGroup struct {
	ID int
	// OnRootMismatch is the fsGroupChangePolicy that skips a PVC if an earlier pod had the same group. Such a pod's files
	// have inherited the group.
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

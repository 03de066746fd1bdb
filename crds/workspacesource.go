package crds

import "cmp"

// Sources returns the JSON names of the volume sources that are set. A valid binding has one.
func (b *WorkspaceBinding) Sources() []string {
	var names []string
	add := func(set bool, name string) {
		if set {
			names = append(names, name)
		}
	}
	add(b.VolumeClaimTemplate != nil, "volumeClaimTemplate")
	add(b.PersistentVolumeClaim != nil, "persistentVolumeClaim")
	add(b.EmptyDir != nil, "emptyDir")
	add(b.ConfigMap != nil, "configMap")
	add(b.Secret != nil, "secret")
	add(b.Projected != nil, "projected")
	add(b.CSI != nil, "csi")
	return names
}

// Path returns the workspace's mount path for steps that do not override it.
func (d *WorkspaceDeclaration) Path() string {
	return cmp.Or(d.MountPath, PathWorkspaces+"/"+d.Name)
}

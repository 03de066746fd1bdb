// Package layers passes a workspace's files between tasks through an OCI registry.
//
//	ancestors' manifests ─▶ Pull: merge, extract, take a snapshot ─▶ the task's steps ─▶ Push: diff, upload ─▶ a manifest
//
// A layer holds the changes of one attempt of a task, in the format of package archive. The task's manifest lists its ancestors' layers and then
// its own. So one request describes a whole workspace, and the registry keeps the layers as long as it keeps the manifest.
// A layer list that is too long for one manifest is split over several manifests.
//
// # Guarantees
//
//  1. After Pull, a directory has the contents, deletions, modes, owners, modification times, holes and symlinks that the
//     ancestors would have left on a shared volume, with the pod's FSGroup applied. Hard links become copies, and special
//     files and extended attributes are lost.
//  2. Pull fails if two parallel branches leave a path in different states, or append to the same file. It also fails if both
//     give a file or symlink the same new content, unless the file is empty or in Workspace.Identical. It merges a directory
//     that both created. The order of the inputs affects only two things:
//     a modification time that both branches set, and the owner of a directory that both created with mode 777.
//  3. Every manifest and layer is fetched by digest, and verified before it is used. Extraction follows no symlink and
//     stays in the directory.
//  4. Push uploads no layer if nothing has changed. A Git index counts as unchanged if it has the same entries.
//  5. Network errors, server errors and stalled connections are retried with backoff, and a broken download continues where it
//     stopped. A missing or forbidden object fails at once.
package layers

// The limits of one workspace.
const (
	maxLayers     = 2000
	maxFiles      = 1_000_000
	maxLayerBytes = 20 << 30 // before compression
)

// maxInputs limits how many manifest digests a task passes on. A task that changes no files passes on those that it pulled. Above this limit,
// Push merges the manifests into one. Without the limit, every task after a large matrix would store one digest per matrix combination.
const maxInputs = 8

// changeRecord is the key of a PAX record (a custom field) in a tar header. The record says what kind of change the entry is.
const changeRecord = "MILLRACE.change"

// The values of changeRecord.
const (
	deleted  = "deleted"
	appended = "appended" // the task appended to a file that it had pulled
	created  = "created"  // the task created the directory, which a parallel task may have done too
	touched  = "touched"  // the task did not choose the directory's mode and owner, so a parallel task may set them

	written     = "written"      // the task gave the file or symlink new content, which may depend on the old content
	repeatable  = "repeatable"   // the new content is empty, or the user has declared that it does not depend on the old content
	sameContent = "same-content" // the file has the content that the task pulled
)

package layers

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"path"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/format/index"

	"millrace/internal/files/archive"
)

// restoreUnchanged finds files whose stat has changed but whose content has not, as happens with a new hard link or a chown to the same owner.
// It sets after[name] back to the old stat, so that the file is not uploaded and cannot conflict.
func restoreUnchanged(root *archive.Dir, before *State, after snapshot) {
	for name, is := range after {
		was := before.Files[name]
		if was == is || !is.isRegular() || !was.sameAccess(is) {
			continue
		}
		if isGitIndex(name) || was.Size == is.Size && was.Modified == is.Modified {
			if hasChecksum(root, name, is.Size, before.Checksums[name]) {
				after[name] = was
			}
		}
	}
}

// isGitIndex reports whether a name is the index of a Git repository, submodule or worktree.
func isGitIndex(name string) bool {
	return path.Base(name) == "index" && strings.Contains("/"+name, "/.git/")
}

// readChecksum returns a file's checksum. For a Git index, it ignores the cached inode numbers and times, which differ in each pod.
// Otherwise any two parallel Go builds would conflict: "go build" runs "git status", which rewrites those values.
func readChecksum(root *archive.Dir, name string, size int64) (checksum, error) {
	file, err := root.Open(name)
	if err != nil {
		return checksum{}, err
	}
	defer file.Close()
	if !isGitIndex(name) {
		return fileChecksum(file, size)
	}
	var staged index.Index
	var raw bytes.Buffer
	if err := index.NewDecoder(io.TeeReader(file, &raw)).Decode(&staged); err != nil {
		return checksum{}, err
	}
	h, rest := sha256.New(), raw.Bytes()
	for _, e := range staged.Entries {
		// go-git does not expose the assume-unchanged flag. Read the raw byte after the hash, which holds that flag and the entry's merge stage.
		_, rest, _ = bytes.Cut(rest, e.Hash[:])
		_, _ = fmt.Fprintf(h, "%q %s %s %.1x %t %t\n", e.Name, e.Mode, e.Hash, rest, e.SkipWorktree, e.IntentToAdd)
	}
	return checksumOf(h), nil
}

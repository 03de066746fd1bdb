package gitdir

import (
	"context"
	"crypto/sha1" //nolint:gosec // git's file format prescribes it
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"strconv"
	"strings"

	"millrace/internal/files/uploads"
)

// The modes of index entries, other than that of a plain file.
const (
	modeExecutable = "100755"
	modeSymlink    = "120000"
	modeSubmodule  = "160000"
)

type indexEntry struct {
	mode, id, name                string
	skipWorktree, assumeUnchanged bool
}

// parseIndex parses the output of git ls-files -z --stage -v.
func parseIndex(listing string) (entries []indexEntry) {
	for _, record := range split(listing) {
		details, name, _ := strings.Cut(record, "\t")
		f := strings.Fields(details) // a tag, the mode, the ID and the stage
		entries = append(entries, indexEntry{
			mode: f[1], id: f[2], name: name, skipWorktree: strings.EqualFold(f[0], "S"), assumeUnchanged: f[0] == "h" || f[0] == "s",
		})
	}
	return entries
}

// objectSizes returns the size of each entry's object, or -1 if the repository lacks it.
func objectSizes(ctx context.Context, git *runner, entries []indexEntry) (sizes []int64) {
	var ids strings.Builder
	for _, e := range entries {
		ids.WriteString(e.id + "\n")
	}
	for line := range strings.Lines(git.run(ctx, ids.String(), "cat-file", "--batch-check=%(objectsize)", "--buffer")) {
		size, err := strconv.ParseInt(strings.TrimSpace(line), 10, 64)
		if err != nil { // the line is "ID missing"
			size = -1
		}
		sizes = append(sizes, size)
	}
	return sizes
}

// encodeIndex returns an index file, as gitformat-index(5) describes it. Each entry has the size and the time of the file that stat returns.
// Without those, commands such as git diff-index report every file as changed. Git itself records them only by reading every file.
func encodeIndex(entries []indexEntry, isSHA256 bool, stat func(name string) uploads.Entry) []byte {
	const maxNameLength, extended, skipWorktree = 0xfff, 0x4000, 0x4000
	put := binary.BigEndian
	index := put.AppendUint32([]byte("DIRC\x00\x00\x00\x02"), uint32(len(entries)))
	for _, e := range entries {
		start, file := len(index), stat(e.name)
		mode, _ := strconv.ParseInt(e.mode, 8, 64)
		// These are ctime, mtime, each with nanoseconds, and then device, inode, mode, user, group and size.
		for _, field := range []int64{0, 0, file.ModTime().Unix(), 0, 0, 0, mode, 0, 0, file.Size + int64(len(file.Link))} {
			index = put.AppendUint32(index, uint32(field))
		}
		index, _ = hex.AppendDecode(index, []byte(e.id))
		if flags := uint16(min(len(e.name), maxNameLength)); e.skipWorktree {
			index = put.AppendUint16(put.AppendUint16(index, flags|extended), skipWorktree)
			index[7] = 3 // the version that has extended flags
		} else {
			index = put.AppendUint16(index, flags)
		}
		index = append(index, e.name...)
		index = append(index, make([]byte, 8-(len(index)-start)%8)...)
	}
	if isSHA256 {
		sum := sha256.Sum256(index)
		return append(index, sum[:]...)
	}
	sum := sha1.Sum(index) //nolint:gosec // see the import
	return append(index, sum[:]...)
}

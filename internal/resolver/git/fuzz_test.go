package git

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"strings"
	"testing"

	"github.com/go-git/go-git/v5/plumbing"
)

// packOf returns a pack with a commit, the given tree and the blob "task".
func packOf(tree []byte) (data []byte, commit plumbing.Hash) {
	header := []byte("tree " + plumbing.ComputeHash(plumbing.TreeObject, tree).String() + "\n")
	out := bytes.NewBufferString("PACK\x00\x00\x00\x02\x00\x00\x00\x03")
	for _, o := range []object{{plumbing.CommitObject, header}, {plumbing.TreeObject, tree}, {plumbing.BlobObject, []byte("task")}} {
		out.Write(binary.AppendUvarint([]byte{0x80 | byte(o.kind)<<4 | byte(len(o.data)&15)}, uint64(len(o.data)>>4)))
		w := zlib.NewWriter(out)
		_, _ = w.Write(o.data)
		_ = w.Close()
	}
	return out.Bytes(), plumbing.ComputeHash(plumbing.CommitObject, header)
}

// Whatever a server sends as refs, pack or tree, the result is the commit's file or an error.
func FuzzServerResponse(f *testing.F) {
	blob := plumbing.ComputeHash(plumbing.BlobObject, []byte("task"))
	tree := append([]byte("100644 file\x00"), blob[:]...)
	valid, commit := packOf(tree)
	if _, _, err := readFromPack(f.Context(), bytes.NewReader(valid), commit, "file"); err != nil {
		f.Fatal(err)
	}
	f.Add(valid)
	f.Add(tree)
	f.Add([]byte("0033" + commit.String() + " HEAD\x00\n0000"))
	f.Fuzz(func(t *testing.T, input []byte) {
		_, _ = new(session).findRef(bytes.NewReader(input), "HEAD")
		findEntry(input, "file")
		if data, _, err := readFromPack(t.Context(), bytes.NewReader(input), commit, "file"); err == nil && string(data) != "task" {
			t.Errorf("got %q", data)
		}
	})
}

func TestDeclaredSizesAreCheckedBeforeAllocation(t *testing.T) {
	if _, err := patch([]byte("x"), binary.AppendUvarint([]byte{1}, 1<<40)); !errors.Is(err, errSkipped) {
		t.Errorf("huge delta: %v", err)
	}
	huge := binary.AppendUvarint([]byte("PACK\x00\x00\x00\x02\x00\x00\x00\x01\xb0"), 1<<40)
	if _, _, err := readFromPack(t.Context(), bytes.NewReader(huge), plumbing.ZeroHash, "file"); err == nil || !strings.Contains(err.Error(), "decompressed repository exceeds") {
		t.Errorf("huge blob: %v", err)
	}
}

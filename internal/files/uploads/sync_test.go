package uploads

import (
	"bytes"
	"compress/flate"
	"encoding/gob"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"millrace/test/util/filetest"
)

type nopCloser struct{ io.Writer }

func (nopCloser) Close() error { return nil }

func TestTruncatedSyncFailsOnBothSides(t *testing.T) {
	dir := t.TempDir()
	filetest.Must(t, os.WriteFile(filepath.Join(dir, "a"), []byte("content"), 0o644))
	scan := func() (*Tree, error) { return Scan(dir, nil) }
	tree, err := scan()
	filetest.Must(t, err)
	_, err = tree.HashSnapshot(t.Context(), scan, false)
	filetest.Must(t, err)
	blank, err := DescribeBlank(t.TempDir())
	filetest.Must(t, err)
	var replies, sent bytes.Buffer
	encoder := gob.NewEncoder(&replies)
	filetest.Must(t, encoder.Encode(reply{Missing: []int{0}}))
	filetest.Must(t, encoder.Encode(1))
	for size := range replies.Len() + 1 {
		sent.Reset()
		_, err := tree.Sync(nopCloser{&sent}, bytes.NewReader(replies.Bytes()[:size]), SyncOptions{Into: ".", Blank: blank}, func(_, _ int64) {})
		if (err == nil) != (size == replies.Len()) {
			t.Errorf("Sync returned %v after %d of %d bytes", err, size, replies.Len())
		}
	}
	for size := range sent.Len() + 1 {
		if err := Receive(bytes.NewReader(sent.Bytes()[:size]), io.Discard, t.TempDir(), ""); (err == nil) != (size == sent.Len()) {
			t.Errorf("Receive returned %v after %d of %d bytes", err, size, sent.Len())
		}
	}
}

func FuzzReceiveStaysInsideItsVolume(f *testing.F) {
	f.Add("../outside", "link/x", "..", "../keep")
	f.Add("link", "link/x", "..", "link/keep")
	f.Add(".", "/x", "/", ".")
	f.Fuzz(func(t *testing.T, symlink, dir, target, keep string) {
		filetest.Confined(t, func(volume string) {
			filetest.Must(t, os.MkdirAll(volume, 0o755))
			info, err := os.Stat(volume)
			filetest.Must(t, err)
			var sent bytes.Buffer
			compressor, _ := flate.NewWriter(&sent, flate.BestSpeed)
			filetest.Must(t, gob.NewEncoder(compressor).Encode(request{
				Entries: []listed{{Name: symlink, Mode: fs.ModeSymlink, Link: target}, {Name: dir, Mode: fs.ModeDir | 0o755}},
				Keep:    []string{keep}, Blank: Blank{Mode: info.Mode().Perm(), UID: statOf(info).Uid, GID: statOf(info).Gid},
			}))
			filetest.Must(t, compressor.Close())
			if Receive(&sent, io.Discard, volume, t.TempDir()) == nil {
				t.Error("Receive succeeded without a stream of files")
			}
		})
	})
}

package layers

import (
	"archive/tar"
	"bytes"
	"encoding/binary"
	"os"
	"testing"
)

func TestSparseFileKeepsItsHolesAndData(t *testing.T) {
	r := newTestRegistry(t)
	const show = `for f in empty image; do stat -c %s $f; test $(du -k $f | cut -f1) -lt 100; done
		for at in 0 5000000 22000000000; do dd if=image bs=1 skip=$at count=4 status=none | tr '\0' 0; echo; done`
	const want = "22548578304\n32212254720\nhead\nmid0\nfar0"
	outputs, got, err := r.script("write", `truncate -s 21G empty; printf head >image; truncate -s 30G image
		printf mid | dd of=image bs=1 seek=5000000 conv=notrunc status=none; printf far | dd of=image bs=1 seek=22000000000 conv=notrunc status=none
		`+show)
	must(t, err)
	after, pulled, err := r.script("read", show+"; chown $(id -u) image", outputs...)
	if must(t, err); got != want || pulled != want || after[0] != outputs[0] {
		t.Errorf("got %q and then %q, with the outputs %v and %v; want %q and no new layer", got, pulled, outputs, after, want)
	}
}

// The checksum that readFile returns for a sparse tar entry must equal the checksum of the extracted file.
func FuzzSparseEntry(f *testing.F) {
	entry := func(parts ...any) []byte {
		var raw bytes.Buffer
		for _, part := range parts {
			must(f, binary.Write(&raw, binary.BigEndian, part))
		}
		return raw.Bytes()
	}
	f.Add(entry(extent{Offset: 10_000}))
	f.Add(entry(extent{8192, 2}, []byte("ab"), extent{Offset: 8194}))
	f.Add(entry(extent{0, 2}, []byte("ab"), extent{Offset: 1}))
	f.Add(entry(extent{1, 2}, []byte("ab"), extent{Offset: 9000}))
	f.Add(entry(extent{0, 2}, []byte("ab"), extent{Offset: 9000}))
	f.Add(entry(extent{1 << 62, 1 << 62}))
	f.Fuzz(func(t *testing.T, content []byte) {
		file, err := os.Create(t.TempDir() + "/file")
		must(t, err)
		defer file.Close()
		got, err := readFile(file, &tar.Header{Typeflag: typeSparse}, bytes.NewReader(content), make([]byte, blockSize))
		if err != nil {
			return
		}
		info, err := file.Stat()
		must(t, err)
		if want, err := fileChecksum(file, info.Size()); err != nil || got != want {
			t.Errorf("got the checksum %x, but the file has %x (%v)", got, want, err)
		}
	})
}

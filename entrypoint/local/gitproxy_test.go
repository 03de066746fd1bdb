package main

import (
	"bytes"
	"testing"
)

func FuzzReadPacket(f *testing.F) {
	for _, seed := range []string{"0000", "0001", "0009want\n", "ffff", "00", "zzzz"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, stream []byte) {
		if packet, err := readPacket(bytes.NewReader(stream)); err == nil && (len(packet) < lengthDigits || !bytes.HasPrefix(stream, []byte(packet))) {
			t.Errorf("read %q from %q", packet, stream)
		}
	})
}

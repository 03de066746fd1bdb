package compress

import (
	"bytes"
	"fmt"
	"testing"
)

func sample(i int) []byte {
	return fmt.Appendf(nil, `{"kind":"Pod","metadata":{"name":"pod-%d","namespace":"default"},"spec":{"restartPolicy":"Never"}}`, i)
}

func TestCompressShrinksAndRoundTrips(t *testing.T) {
	var d Dictionary
	if err := d.Train([][]byte{sample(1), sample(2), sample(3)}, 1<<20); err != nil {
		t.Fatal(err)
	}
	for _, level := range []Level{Fastest, Better} {
		e, err := d.NewEncoder(level)
		if err != nil {
			t.Fatal(err)
		}
		want := sample(4)
		blob := e.Compress(want)
		if len(blob) > len(want)/2 {
			t.Errorf("level %d: compressed %d bytes to %d", level, len(want), len(blob))
		}
		err = d.Decompress(string(blob), func(got []byte) error {
			if !bytes.Equal(got, want) {
				t.Errorf("level %d: got %s, want %s", level, got, want)
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	}
}

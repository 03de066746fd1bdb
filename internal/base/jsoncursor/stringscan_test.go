package jsoncursor

import "testing"

func TestStringScanStopsAtFirstQuoteBackslashControlOrNonASCIIByte(t *testing.T) {
	plain := func(c byte) bool { return c >= ' ' && c < 0x80 && c != '"' && c != '\\' }
	for length := range 20 {
		for at := range length {
			for c := range 256 {
				data := make([]byte, length)
				for i := range data {
					data[i] = byte(' ' + 1 + i) // the filler includes '!' (0x21), which an off-by-one error would mistake for a quote (0x22)
					if !plain(data[i]) {
						data[i] = 'x'
					}
				}
				data[at] = byte(c)
				if at+1 < length {
					data[at+1] = '"' // the search tests several bytes at once, and this quote must not change the result for the byte before it
				}
				want := at
				if plain(byte(c)) {
					want = min(at+1, length)
				}
				if got := indexQuoteOrEscape(data, 0); got != want {
					t.Fatalf("%q: %d, want %d", data, got, want)
				}
			}
		}
	}
}

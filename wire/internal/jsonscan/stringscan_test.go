package jsonscan

import "testing"

func TestIndexSpecialFindsFirstSpecialByte(t *testing.T) {
	plain := func(c byte) bool { return c >= ' ' && c < 0x80 && c != '"' && c != '\\' }
	for length := range 20 {
		for at := range length {
			for c := range 256 {
				data := make([]byte, length)
				for i := range data {
					data[i] = byte(' ' + 1 + i) // starts at '!', whose byte value is one below the quote
					if !plain(data[i]) {
						data[i] = 'x'
					}
				}
				data[at] = byte(c)
				if at+1 < length {
					data[at+1] = '"' // a later match must not affect earlier bytes in the word-at-a-time search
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

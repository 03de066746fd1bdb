package jsoncursor

import (
	"encoding/binary"
	"math/bits"
)

// indexQuoteOrEscape returns the offset of the first quote, backslash, control character or non-ASCII
// byte at or after i, or len(data). It tests eight bytes at a time.
func indexQuoteOrEscape(data []byte, i int) int {
	for ; i+8 <= len(data); i += 8 {
		if found := quoteOrEscapeMask(binary.LittleEndian.Uint64(data[i:])); found != 0 {
			return i + bits.TrailingZeros64(found)/8
		}
	}
	for i < len(data) && quoteOrEscapeMask(uint64(data[i])|spacesInUpperBytes) == 0 {
		i++
	}
	return i
}

const (
	lowBitOfEachByte   = 0x0101010101010101
	highBitOfEachByte  = 0x80 * lowBitOfEachByte
	spacesInUpperBytes = ' ' * lowBitOfEachByte &^ 0xff // 0x20 in each of the upper seven bytes
)

// quoteOrEscapeMask sets the high bit of each byte of x that is a quote, backslash, control
// character or non-ASCII. Only the lowest set bit is reliable, because a subtraction can borrow
// from the bytes above.
func quoteOrEscapeMask(x uint64) uint64 {
	return ((x ^ '"'*lowBitOfEachByte - lowBitOfEachByte) | (x ^ '\\'*lowBitOfEachByte - lowBitOfEachByte) | (x - ' '*lowBitOfEachByte) | x) & highBitOfEachByte
}

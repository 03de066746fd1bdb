package jsonscan

import (
	"encoding/binary"
	"math/bits"
)

// indexSpecial returns the offset of the first quote, backslash, control character or non-ASCII
// byte at or after i, or len(data). It tests eight bytes at a time.
func indexSpecial(data []byte, i int) int {
	for ; i+8 <= len(data); i += 8 {
		if found := specialMask(binary.LittleEndian.Uint64(data[i:])); found != 0 {
			return i + bits.TrailingZeros64(found)/8
		}
	}
	for i < len(data) && specialMask(uint64(data[i])|spacePadding) == 0 {
		i++
	}
	return i
}

const (
	lowBits      = 0x0101010101010101
	highBits     = 0x80 * lowBits
	spacePadding = ' ' * lowBits &^ 0xff // spaces in all but the lowest byte
)

// specialMask sets the high bit of each special byte in x. Only the lowest set bit is reliable,
// because a subtraction can borrow from the bytes above.
func specialMask(x uint64) uint64 {
	return ((x ^ '"'*lowBits - lowBits) | (x ^ '\\'*lowBits - lowBits) | (x - ' '*lowBits) | x) & highBits
}

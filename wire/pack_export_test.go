package wire

// BlobLen returns the length of the compressed bytes.
func (p *Packed) BlobLen() int { return len(p.data) - p.versionEnd() }

// Damaged returns a copy of p with one bit of the compressed bytes flipped.
func (p *Packed) Damaged(at int) *Packed {
	damaged := *p
	text := []byte(p.data)
	text[p.versionEnd()+at] ^= 1 << (at % 8)
	damaged.data = string(text)
	return &damaged
}

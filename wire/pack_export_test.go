package wire

// BlobLen is how much of a packed object is compressed.
func (p *Packed) BlobLen() int { return len(p.data) - p.versionEnd() }

// Damaged is p with a bit of its blob turned over.
func (p *Packed) Damaged(at int) *Packed {
	damaged := *p
	text := []byte(p.data)
	text[p.versionEnd()+at] ^= 1 << (at % 8)
	damaged.data = string(text)
	return &damaged
}

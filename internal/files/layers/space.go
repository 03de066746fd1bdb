package layers

import "errors"

// ErrNoRoom means that a cache's files exceed Cache.Room.
var ErrNoRoom = errors.New("it needs more than half of its volume's free space or size limit; raise the limit, or cache a smaller directory")

// Space is an amount of a file system's capacity.
type Space struct {
	Bytes int64 `json:"bytes"`
	Files int64 `json:"files"`
}

// SpaceOf estimates the space that a file or directory of this size takes.
func SpaceOf(size int64) Space {
	const block = 4 << 10
	return Space{max(1, (size+block-1)/block) * block, 1}
}

// Plus returns the sum.
func (s Space) Plus(other Space) Space { return Space{s.Bytes + other.Bytes, s.Files + other.Files} }

// Over returns one of n equal parts.
func (s Space) Over(n int64) Space { return Space{s.Bytes / n, s.Files / n} }

// Exceeds reports whether s has more bytes or more files than limit.
func (s Space) Exceeds(limit Space) bool { return s.Bytes > limit.Bytes || s.Files > limit.Files }

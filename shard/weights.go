package shard

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Weights maps a namespace hash to the uncompressed size of the namespace's objects, in bytes.
// Compressed sizes would make equally loaded replicas differ up to tenfold.
type Weights map[uint64]int64

// A Cell is the unit of assignment: the hashes from From to the next Cell, and their weight.
type Cell struct {
	From  uint64
	Bytes int64
}

const (
	// No cell crosses a boundary of the gridSize equal segments, so every shard can get a cell.
	gridSize = Most
	// 128 cells make a 4 KB annotation and place a boundary within 0.4% of a shard's weight.
	maxCells = 128
)

// Summarize groups the namespaces into cells of similar weight. It never splits a namespace.
func (w Weights) Summarize() (cells []Cell) {
	var total int64
	for _, bytes := range w {
		total += bytes
	}
	targetBytes := total / maxCells
	for _, hash := range slices.Sorted(maps.Keys(w)) {
		last := len(cells) - 1
		if last >= 0 && cells[last].Bytes+w[hash]/2 <= targetBytes && gridSegment(cells[last].From) == gridSegment(hash) {
			cells[last].Bytes += w[hash]
			continue
		}
		cells = append(cells, Cell{hash, w[hash]})
	}
	return cells
}

func gridSegment(hash uint64) uint64 { return hash / (math.MaxUint64/gridSize + 1) }

// withGridCells adds an empty cell at each grid boundary, so that the cells cover all hashes.
func withGridCells(published []Cell) []Cell {
	bytes := Weights{}
	for line := range uint64(gridSize) {
		bytes[line*(math.MaxUint64/gridSize+1)] = 0
	}
	for _, c := range published {
		bytes[c.From] += c.Bytes
	}
	cells := make([]Cell, 0, len(bytes))
	for _, from := range slices.Sorted(maps.Keys(bytes)) {
		cells = append(cells, Cell{from, bytes[from]})
	}
	return cells
}

// formatCells encodes cells for an annotation: "0x4000000000000000=1234 …".
func formatCells(cells []Cell) string {
	text := make([]string, len(cells))
	for i, c := range cells {
		text[i] = formatHash(c.From) + "=" + strconv.FormatInt(c.Bytes, 10)
	}
	return strings.Join(text, " ")
}

func parseCells(text string) (cells []Cell, err error) {
	for entry := range strings.FieldsSeq(text) {
		from, bytes, _ := strings.Cut(entry, "=")
		var c Cell
		if c.From, err = parseHash(from); err != nil {
			return nil, err
		}
		if c.Bytes, err = strconv.ParseInt(bytes, 10, 64); err != nil || c.Bytes < 0 {
			return nil, fmt.Errorf("weight %q: want a number of bytes", entry)
		}
		cells = append(cells, c)
	}
	return cells, nil
}

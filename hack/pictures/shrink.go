package main

import (
	"bytes"
	"cmp"
	"image"
	"image/color"
	"image/png"
	"maps"
	"slices"
)

// shrink reduces a PNG to a palette of its most frequent colours. It merges nearly identical colours,
// so that the many shades of antialiased text do not displace the colour of a thin line.
func shrink(picture []byte, most int) ([]byte, error) {
	full, err := png.Decode(bytes.NewReader(picture))
	if err != nil {
		return nil, err
	}
	size := full.Bounds()
	counts := map[color.Color]int{}
	for y := size.Min.Y; y < size.Max.Y; y++ {
		for x := size.Min.X; x < size.Max.X; x++ {
			counts[full.At(x, y)]++
		}
	}
	all := slices.SortedFunc(maps.Keys(counts), func(a, b color.Color) int { return cmp.Compare(counts[b], counts[a]) })
	var colours color.Palette
	for _, c := range all {
		if len(colours) < most && !slices.ContainsFunc(colours, func(other color.Color) bool { return alike(c, other) }) {
			colours = append(colours, c)
		}
	}
	nearest := map[color.Color]uint8{}
	for c := range counts {
		nearest[c] = uint8(colours.Index(c))
	}
	small := image.NewPaletted(size, colours)
	for y := size.Min.Y; y < size.Max.Y; y++ {
		for x := size.Min.X; x < size.Max.X; x++ {
			small.SetColorIndex(x, y, nearest[full.At(x, y)])
		}
	}
	var out bytes.Buffer
	err = (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, small)
	return out.Bytes(), err
}

// alike reports whether two colours differ by less than 6/255 in each channel.
func alike(a, b color.Color) bool {
	r, g, u, _ := a.RGBA()
	s, h, v, _ := b.RGBA()
	near := func(x, y uint32) bool { return max(x, y)-min(x, y) < 6<<8 }
	return near(r, s) && near(g, h) && near(u, v)
}

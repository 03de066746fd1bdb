package main

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"testing"

	"millrace/test/util/require"
)

// The test image has a thin red line, and more shades of grey than the palette can hold. Each shade covers more pixels than the line does.
func TestPaletteReductionKeepsTheColourOfAThinLine(t *testing.T) {
	full := image.NewRGBA(image.Rect(0, 0, 256, 20))
	for x := range 256 {
		for y := range 20 {
			full.Set(x, y, color.RGBA{uint8(x), uint8(x), uint8(x), 255})
		}
	}
	red := color.RGBA{214, 69, 80, 255}
	for x := range 10 {
		full.Set(x, 7, red)
	}
	var in bytes.Buffer
	require.NoError(t, png.Encode(&in, full))
	out, err := shrink(in.Bytes(), 64)
	require.NoError(t, err)
	small, err := png.Decode(bytes.NewReader(out))
	require.NoError(t, err)
	if got := small.At(3, 7); got != red {
		t.Errorf("the line is %v", got)
	}
	paletted, is := small.(*image.Paletted)
	if !is || len(paletted.Palette) > 64 {
		t.Errorf("got %T, want a paletted image with at most 64 colours", small)
	}
	for x := range 256 {
		r, _, _, _ := small.At(x, 0).RGBA()
		if off := int(r>>8) - x; off < -5 || off > 5 {
			t.Errorf("a grey of %d is %d", x, r>>8)
		}
	}
}

package main

import (
	"bytes"
	"cmp"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"slices"
)

// gap is the space between two screens of a picture, in pixels.
const gap = 16

// compose returns screenshots side by side, as a small PNG file.
func compose(shots ...[]byte) ([]byte, error) {
	var screens []image.Image
	size := image.Pt(-gap, 0)
	for _, shot := range shots {
		screen, err := png.Decode(bytes.NewReader(shot))
		if err != nil {
			return nil, err
		}
		screens = append(screens, screen)
		size = image.Pt(size.X+gap+screen.Bounds().Dx(), max(size.Y, screen.Bounds().Dy()))
	}

	sheet := image.NewRGBA(image.Rectangle{Max: size})
	draw.Draw(sheet, sheet.Bounds(), image.NewUniform(color.Gray{Y: 0xd0}), image.Point{}, draw.Src)
	x := 0
	for _, screen := range screens {
		draw.Draw(sheet, screen.Bounds().Add(image.Pt(x, 0)), screen, image.Point{}, draw.Src)
		x += screen.Bounds().Dx() + gap
	}

	reduced := image.NewPaletted(sheet.Bounds(), paletteOf(sheet))
	draw.Draw(reduced, sheet.Bounds(), sheet, image.Point{}, draw.Src)
	var file bytes.Buffer
	err := (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&file, reduced)
	return file.Bytes(), err
}

const (
	maxColours = 256
	// A colour with so many pixels fills an area. Rarer ones are the edges of letters, where few shades suffice.
	areaPixels = 600
	shadeApart = 24
)

// paletteOf returns the most frequent colours of a picture, without rare ones that resemble them.
func paletteOf(picture *image.RGBA) color.Palette {
	pixels := make(map[[3]uint8]int)
	for pixel := range slices.Chunk(picture.Pix, 4) {
		pixels[[3]uint8(pixel)]++
	}
	byFrequency := slices.SortedFunc(maps.Keys(pixels), func(a, b [3]uint8) int {
		return cmp.Or(pixels[b]-pixels[a], bytes.Compare(a[:], b[:]))
	})

	var chosen [][3]uint8
	var palette color.Palette
	for _, c := range byFrequency {
		resembles := func(other [3]uint8) bool { return distance(c, other) < shadeApart }
		if len(chosen) < maxColours && (pixels[c] >= areaPixels || !slices.ContainsFunc(chosen, resembles)) {
			chosen = append(chosen, c)
			palette = append(palette, color.RGBA{R: c[0], G: c[1], B: c[2], A: 0xff})
		}
	}
	return palette
}

// distance returns the largest difference in one channel.
func distance(a, b [3]uint8) (d uint8) {
	for i := range a {
		d = max(d, max(a[i], b[i])-min(a[i], b[i]))
	}
	return d
}

// Package picturetest generates picture files for tests and benchmarks.
package picturetest

import (
	"bytes"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"image/png"
	"math/rand/v2"
	"slices"
	"testing"
)

// Marked returns a picture with a red top left quarter.
func Marked(width, height int, ground color.Color) *image.NRGBA {
	m := image.NewNRGBA(image.Rect(0, 0, width, height))
	draw.Draw(m, m.Rect, image.NewUniform(ground), image.Point{}, draw.Src)
	red := image.NewUniform(color.NRGBA{R: 255, A: 255})
	draw.Draw(m, image.Rect(0, 0, width/2, height/2), red, image.Point{}, draw.Src)
	return m
}

// PNG returns the file of a picture.
func PNG(t testing.TB, m image.Image) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := png.Encode(&b, m); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// JPEG returns a file with an orientation, as a phone writes it.
func JPEG(t testing.TB, m image.Image, orientation byte) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := jpeg.Encode(&b, m, nil); err != nil {
		t.Fatal(err)
	}
	return Oriented(b.Bytes(), orientation)
}

// Oriented inserts an Exif segment after the first marker of a JPEG file. Its only entry is the orientation, from 1 to
// 8, which specifies how to rotate or mirror the picture.
func Oriented(file []byte, orientation byte) []byte {
	exif := []byte("\xff\xe1\x00\x1eExif\x00\x00II*\x00\x08\x00\x00\x00\x01\x00\x12\x01\x03\x00\x01\x00\x00\x00")
	return slices.Concat(file[:2], exif, []byte{orientation, 0, 0, 0}, file[2:])
}

// Letter returns a picture that is as hard to compress as the photo of a letter: lines of random strokes on grainy
// paper. Its top left corner has a red mark. Each seed gives another picture.
func Letter(width, height int, seed uint64) *image.YCbCr {
	m := image.NewYCbCr(image.Rect(0, 0, width, height), image.YCbCrSubsampleRatio420)
	random := rand.New(rand.NewPCG(seed, 0))
	stroke := width/320 | 1 // An odd width keeps the strokes from repeating in the blocks of a JPEG.
	ink := make([]uint8, width/stroke+1)
	for y := range height {
		// Choose new ink every few rows. Every fifth band of rows is a line of text, in which a quarter of the columns
		// have ink.
		if y%(2*stroke) == 0 {
			for i := range ink {
				ink[i] = 0
				if y/(4*stroke)%5 == 0 && random.IntN(4) == 0 {
					ink[i] = 100 + uint8(random.IntN(80))
				}
			}
		}
		for x := range width {
			c := color.YCbCr{Y: 200 + uint8(random.Uint32()&15) - ink[x/stroke], Cb: 126, Cr: 130}
			if x < width/8 && y < height/8 {
				c = color.YCbCr{Y: 76, Cb: 85, Cr: 255} // red
			}
			m.Y[m.YOffset(x, y)] = c.Y
			m.Cb[m.COffset(x, y)], m.Cr[m.COffset(x, y)] = c.Cb, c.Cr
		}
	}
	return m
}

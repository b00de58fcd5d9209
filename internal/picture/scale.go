package picture

import (
	"image"

	"golang.org/x/image/draw"
	"golang.org/x/image/math/f64"
)

// box makes each new pixel the mean of the source pixels that it covers. Its support exceeds a half, so that
// a source pixel on the border between two new pixels is not dropped.
var box = &draw.Kernel{Support: 0.5001, At: func(float64) float64 { return 1 }}

// turns contains the matrix that turns a unit square upright, for each orientation of Exif.
var turns = map[int]f64.Aff3{
	1: {1, 0, 0, 0, 1, 0}, 2: {-1, 0, 1, 0, 1, 0}, 3: {-1, 0, 1, 0, -1, 1}, 4: {1, 0, 0, 0, -1, 1},
	5: {0, 1, 0, 1, 0, 0}, 6: {0, -1, 1, 1, 0, 0}, 7: {0, -1, 1, -1, 0, 1}, 8: {0, 1, 0, -1, 0, 1},
}

// Shrink returns a copy of a picture whose longer side has at most side pixels. The picture must begin at (0, 0).
func Shrink(src image.Image, side int) *image.RGBA { return shrinkUpright(src, side, 1) }

// shrinkUpright is like Shrink, and also applies an orientation of Exif. It ignores an unknown orientation.
func shrinkUpright(src image.Image, side, orientation int) *image.RGBA {
	turn, ok := turns[orientation]
	if !ok {
		turn = turns[1]
	}
	from := src.Bounds()
	longer := max(from.Dx(), from.Dy(), side)
	width, height := max(from.Dx()*side/longer, 1), max(from.Dy()*side/longer, 1)
	if turn[0] == 0 { // The picture lies on its side.
		width, height = height, width
	}

	// Transform allocates no pixels, whereas Scale needs 32 bytes for each pixel of an intermediate picture.
	dst := image.NewRGBA(image.Rect(0, 0, width, height))
	w, h := float64(width), float64(height)
	dx, dy := float64(from.Dx()), float64(from.Dy())
	box.Transform(dst, f64.Aff3{
		turn[0] * w / dx, turn[1] * w / dy, turn[2] * w,
		turn[3] * h / dx, turn[4] * h / dy, turn[5] * h,
	}, src, from, draw.Src, nil)
	return dst
}

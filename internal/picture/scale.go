package picture

import (
	"image"
	"image/draw"
)

// Shrink returns a copy of a picture whose longer side has at most side pixels. Each new pixel is the mean of the
// source pixels that it covers. Colours are weighted by their opacity, so that transparent pixels leave no fringe.
func Shrink(src image.Image, side int) *image.RGBA {
	from := src.Bounds()
	longer := max(from.Dx(), from.Dy(), side)
	width, height := max(from.Dx()*side/longer, 1), max(from.Dy()*side/longer, 1)
	dst := image.NewRGBA(image.Rect(0, 0, width, height))
	// row holds one line of src, converted to RGBA. sums adds up the four channels of each pixel in one line of dst.
	row := image.NewRGBA(image.Rect(0, 0, from.Dx(), 1))
	sums := make([]int, 4*width)

	for y := range height {
		clear(sums)
		top, bottom := y*from.Dy()/height, (y+1)*from.Dy()/height
		for line := top; line < bottom; line++ {
			draw.Draw(row, row.Rect, src, from.Min.Add(image.Pt(0, line)), draw.Src)
			for x := range width {
				left, right := x*from.Dx()/width, (x+1)*from.Dx()/width
				for i, value := range row.Pix[4*left : 4*right] {
					sums[4*x+i%4] += int(value)
				}
			}
		}
		for i, sum := range sums {
			x := i / 4
			covered := (bottom - top) * ((x+1)*from.Dx()/width - x*from.Dx()/width)
			dst.Pix[y*dst.Stride+i] = uint8((sum + covered/2) / covered)
		}
	}
	return dst
}

// upright returns a picture as it is meant to be seen. orientation is the value of Exif, from 1 to 8; other values
// leave the picture as it is.
func upright(src *image.RGBA, orientation uint16) *image.RGBA {
	if orientation < 2 || orientation > 8 {
		return src
	}
	// Each orientation combines three operations: swapping x and y, mirroring left and right, and flipping top and
	// bottom.
	transposed := orientation >= 5
	mirrored := orientation == 2 || orientation == 3 || orientation == 6 || orientation == 7
	flipped := orientation == 3 || orientation == 4 || orientation == 7 || orientation == 8

	size := src.Rect.Size()
	if transposed {
		size.X, size.Y = size.Y, size.X
	}
	dst := image.NewRGBA(image.Rectangle{Max: size})
	for y := range size.Y {
		for x := range size.X {
			from := image.Pt(x, y)
			if mirrored {
				from.X = size.X - 1 - x
			}
			if flipped {
				from.Y = size.Y - 1 - y
			}
			if transposed {
				from.X, from.Y = from.Y, from.X
			}
			dst.SetRGBA(x, y, src.RGBAAt(from.X, from.Y))
		}
	}
	return dst
}

package letterhead

import (
	"bytes"
	"encoding/binary"
	"image"
	"image/draw"
)

// shrink returns a picture whose longer side has at most side pixels. Each is the mean of those that it covers. Colours
// are weighted by their opacity, so that transparent pixels leave no fringe.
func shrink(src image.Image, side int) *image.RGBA {
	from := src.Bounds()
	longer := max(from.Dx(), from.Dy(), side)
	width, height := max(from.Dx()*side/longer, 1), max(from.Dy()*side/longer, 1)
	dst := image.NewRGBA(image.Rect(0, 0, width, height))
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

// jpegHeader contains the properties of a file that package jpeg does not report.
type jpegHeader struct {
	isBaseline  bool   // a progressive file needs five times the memory
	orientation uint16 // 0 if the file has none
}

// readJPEGHeader reads the segments before the picture, up to the first malformed one.
func readJPEGHeader(file []byte) (h jpegHeader) {
	const baseline, extended, progressive, exif = 0xc0, 0xc1, 0xc2, 0xe1
	for rest := file[2:]; len(rest) >= 4 && rest[0] == 0xff; {
		marker, end := rest[1], 2+int(binary.BigEndian.Uint16(rest[2:]))
		// Lower markers and restarts have no length, so the decoder would continue at another byte.
		if end < 4 || end > len(rest) || marker < baseline || marker == 0xff || marker >= 0xd0 && marker <= 0xda {
			break
		}
		switch marker {
		case baseline, extended, progressive:
			h.isBaseline = marker != progressive
			return h
		case exif:
			if tiff, ok := bytes.CutPrefix(rest[4:end], []byte("Exif\x00\x00")); ok {
				h.orientation = readOrientation(tiff)
			}
		}
		rest = rest[end:]
	}
	return h
}

// readOrientation returns the orientation in the first directory of Exif data; 0 if there is none.
func readOrientation(tiff []byte) uint16 {
	const headerLen, entryLen, orientationTag = 8, 12, 0x0112
	if len(tiff) < headerLen {
		return 0
	}
	var order binary.ByteOrder = binary.BigEndian
	if tiff[0] == 'I' {
		order = binary.LittleEndian
	}
	directory := tiff[min(uint64(order.Uint32(tiff[4:])), uint64(len(tiff))):]
	if len(directory) < 2 {
		return 0
	}
	entries := directory[2:]
	for i := range min(int(order.Uint16(directory)), len(entries)/entryLen) {
		if entry := entries[i*entryLen:]; order.Uint16(entry) == orientationTag {
			return order.Uint16(entry[8:])
		}
	}
	return 0
}

// Package picture decodes uploaded PNG and JPEG files within a limit of memory, and scales them down.
//
// The size of a file says nothing about the memory that its pixels need. [Read] therefore computes that memory from the
// file's headers, and refuses the file before it allocates any.
package picture

import (
	"bytes"
	"errors"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"runtime"
)

// Errors of Read.
var (
	ErrNoFile  = errors.New("no file was chosen")
	ErrSVG     = errors.New("the file is an SVG: save it as PNG")
	ErrHEIC    = errors.New("the file is a HEIC photo: save it as JPEG")
	ErrFormat  = errors.New("the file is neither PNG nor JPEG")
	ErrDamaged = errors.New("the picture is damaged")
	ErrPixels  = errors.New("the picture has too many pixels")
)

const (
	pngMagic  = "\x89PNG\r\n\x1a\n"
	jpegMagic = "\xff\xd8\xff"
)

const (
	maxSide  = 1 << 15  // in pixels
	maxScans = 64       // A progressive JPEG has about ten. Each one takes CPU time for all pixels.
	padding  = 31       // pixels by which the JPEG decoder may round up a side
	large    = 12 << 20 // bytes of pixels, above which Read runs the garbage collector
)

// IsPNG reports whether a file begins like a PNG file.
func IsPNG(file []byte) bool { return bytes.HasPrefix(file, []byte(pngMagic)) }

// Read returns the picture in a file, upright, and scaled down so that its longer side has at most side pixels. It
// returns ErrPixels if the picture is too costly to decode: it needs more than maxMemory bytes, has a side longer than
// maxSide, or has more than maxScans scans. The result has no metadata.
func Read(file []byte, side, maxMemory int) (*image.RGBA, error) {
	if !IsPNG(file) && !bytes.HasPrefix(file, []byte(jpegMagic)) {
		return nil, formatError(file)
	}
	decodeConfig, decode := jpeg.DecodeConfig, jpeg.Decode
	if IsPNG(file) {
		decodeConfig, decode = png.DecodeConfig, png.Decode
	}
	config, err := decodeConfig(bytes.NewReader(file))
	if err != nil || config.Width == 0 || config.Height == 0 {
		return nil, errors.Join(ErrDamaged, err)
	}

	h := readHeader(file, config)
	memory := float64(config.Width+padding) * float64(config.Height+padding) * h.bytesPerPixel
	if max(config.Width, config.Height) > maxSide || memory > float64(maxMemory) || h.scans > maxScans {
		return nil, ErrPixels
	}

	// Without these collections, the heap could hold the pixels of several large pictures at once.
	collect := func() {
		if memory > large {
			runtime.GC()
		}
	}
	collect()
	whole, err := decode(bytes.NewReader(file))
	if err != nil {
		collect()
		return nil, errors.Join(ErrDamaged, err)
	}
	small := shrinkUpright(whole, side, h.orientation)
	collect()
	return small, nil
}

func readHeader(file []byte, config image.Config) header {
	if IsPNG(file) {
		return readPNGHeader(file)
	}
	return readJPEGHeader(file, config.ColorModel != color.YCbCrModel && config.ColorModel != color.GrayModel)
}

// formatError names the formats that people have most often besides PNG and JPEG.
func formatError(file []byte) error {
	head := file[:min(len(file), 1024)]
	switch {
	case len(file) == 0:
		return ErrNoFile
	case bytes.Contains(head, []byte("<svg")):
		return ErrSVG
	case bytes.Contains(head, []byte("ftyphei")), bytes.Contains(head, []byte("ftypmif1")):
		return ErrHEIC
	}
	return ErrFormat
}

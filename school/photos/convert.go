package photos

import (
	"bytes"
	"fmt"
	"image"
	"image/jpeg"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/picture"
)

// Side is the length of a stored photo's longer side, in pixels. The photos show papers such as a doctor's certificate.
// If an A5 page fills four fifths of that side, ten-point text is 21 pixels high.
const Side = 1600

// maxDecodingBytes limits the memory for decoding one file. It is enough for a camera's JPEG of 12 megapixels at any
// chroma subsampling, or of 24 megapixels at the usual 4:2:0. For a progressive JPEG, those limits are 2.4 and 4.8
// megapixels. A PNG may have 9 megapixels.
const maxDecodingBytes = 36 << 20

// encodings are tried in order, until the JPEG has at most attendance.MaxPhotoBytes. The quality is lowered before the
// size, because that keeps text more legible. Any picture fits with the last encoding.
var encodings = []struct{ side, quality int }{
	{Side, 75}, {Side, 55}, {Side, 40}, {Side, 28}, {Side, 20}, {1280, 28}, {1280, 20}, {1000, 20}, {500, 20},
}

// convert returns the JPEG that is stored for a file, or an error of package picture.
func convert(file []byte) ([]byte, error) {
	m, err := picture.Read(file, Side, maxDecodingBytes)
	if err != nil {
		return nil, err
	}
	flatten(m)

	var out bytes.Buffer
	for _, e := range encodings {
		if max(m.Rect.Dx(), m.Rect.Dy()) > e.side {
			m = picture.Shrink(m, e.side)
		}
		out.Reset()
		if err := jpeg.Encode(&out, m, &jpeg.Options{Quality: e.quality}); err != nil {
			return nil, fmt.Errorf("cannot encode a photo: %w", err)
		}
		if out.Len() <= attendance.MaxPhotoBytes {
			return bytes.Clone(out.Bytes()), nil
		}
	}
	return nil, picture.ErrPixels
}

// flatten puts a picture on white paper. JPEG has no transparency, and would show black text on black.
func flatten(m *image.RGBA) {
	for i := 0; i < len(m.Pix); i += 4 {
		// The colours are premultiplied by alpha, so adding the missing opacity to each channel blends in white.
		paper := 255 - m.Pix[i+3]
		for channel := range 4 {
			m.Pix[i+channel] += paper
		}
	}
}

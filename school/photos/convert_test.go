package photos

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image"
	"image/color"
	"image/jpeg"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/picture"
	"github.com/hadir-school/hadir/internal/picture/picturetest"
)

func converted(t *testing.T, file []byte) image.Image {
	t.Helper()
	out, err := convert(file)
	if err != nil || len(out) > attendance.MaxPhotoBytes || bytes.Contains(out, []byte("Exif")) {
		t.Fatalf("%d bytes, %v", len(out), err)
	}
	m, err := jpeg.Decode(bytes.NewReader(out))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestPhotoOfALetterIsUprightAndKeepsItsPixels(t *testing.T) {
	m := converted(t, picturetest.JPEG(t, picturetest.Letter(2000, 1500, 1), 6))
	r, g, _, _ := m.At(1190, 10).RGBA()
	if m.Bounds().Size() != image.Pt(1200, Side) || r < 0xd000 || g > 0x3000 {
		t.Errorf("size %v, colour %v at the top right", m.Bounds().Size(), m.At(1190, 10))
	}
}

func TestNoiseFits(t *testing.T) {
	noise := image.NewGray(image.Rect(0, 0, Side, Side))
	random := rand.New(rand.NewPCG(1, 1))
	for i := range noise.Pix {
		noise.Pix[i] = 255 * uint8(random.Uint32()&1)
	}
	converted(t, picturetest.PNG(t, noise))
}

func TestTransparencyBecomesWhitePaper(t *testing.T) {
	m := converted(t, picturetest.PNG(t, picturetest.Marked(64, 64, color.Transparent)))
	if r, g, b, _ := m.At(60, 60).RGBA(); min(r, g, b) < 0xf000 {
		t.Errorf("colour %v", m.At(60, 60))
	}
}

// greyJPEG returns a valid file of a uniform picture, which has one bit for each block of 64 samples. frame is the
// marker of a baseline or a progressive file, and factors is the subsampling: 0x11 for none, or 0x22 for the usual one.
func greyJPEG(frame, factors byte, width, height int) []byte {
	segment := func(marker byte, content ...byte) []byte {
		return append(binary.BigEndian.AppendUint16([]byte{0xff, marker}, uint16(len(content)+2)), content...)
	}
	oneCode := append([]byte{1}, make([]byte, 16)...) // The bit 0 stands for the value 0.
	size := binary.BigEndian.AppendUint32(nil, uint32(height<<16|width))
	lastCoefficient := map[byte]byte{0xc0: 63, 0xc2: 0}[frame]
	return slices.Concat(
		[]byte{0xff, 0xd8},
		segment(0xdb, append([]byte{0}, bytes.Repeat([]byte{1}, 64)...)...),
		segment(frame, slices.Concat([]byte{8}, size, []byte{3, 1, factors, 0, 2, 0x11, 0, 3, 0x11, 0})...),
		segment(0xc4, slices.Concat([]byte{0x00}, oneCode, []byte{0x10}, oneCode)...),
		segment(0xda, 3, 1, 0, 2, 0, 3, 0, 0, lastCoefficient, 0),
		make([]byte, min(width*height/80, 1<<20)),
		[]byte{0xff, 0xd9},
	)
}

// The test is not parallel, because it reads the allocations of the process.
func TestDecodingStaysWithinItsMemory(t *testing.T) {
	const budget = 64_000_000 - maxHeldBytes
	for name, tt := range map[string]struct {
		file []byte
		want error
	}{
		"12 megapixels without subsampling": {greyJPEG(0xc0, 0x11, 4032, 3024), nil},
		"largest square":                    {greyJPEG(0xc0, 0x11, 3510, 3510), nil},
		"largest progressive":               {greyJPEG(0xc2, 0x22, 2210, 2210), nil},
		"progressive without subsampling":   {greyJPEG(0xc2, 0x11, 1800, 1334), nil},
		"progressive with 12 megapixels":    {greyJPEG(0xc2, 0x22, 4032, 3024), picture.ErrPixels},
		"bomb":                              {greyJPEG(0xc0, 0x22, 30_000, 30_000), picture.ErrPixels},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := convert(tt.file)
		runtime.ReadMemStats(&after)

		if used := after.TotalAlloc - before.TotalAlloc; !errors.Is(err, tt.want) || used > budget {
			t.Errorf("%s: %v after %d bytes, want %v within %d", name, err, used, tt.want, budget)
		}
	}
}

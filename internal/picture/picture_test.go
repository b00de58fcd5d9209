package picture

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"image"
	"image/color"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/internal/picture/picturetest"
)

const testMemory = 32 << 20

func TestPhotoIsScaledDownAndTurnedUpright(t *testing.T) {
	wide, tall := image.Pt(384, 96), image.Pt(96, 384)
	source := picturetest.Marked(800, 200, color.White)
	for orientation, want := range map[byte]struct{ size, red image.Point }{
		1: {wide, image.Pt(0, 0)}, 2: {wide, image.Pt(383, 0)}, 3: {wide, image.Pt(383, 95)},
		4: {wide, image.Pt(0, 95)}, 5: {tall, image.Pt(0, 0)}, 6: {tall, image.Pt(95, 0)},
		7: {tall, image.Pt(95, 383)}, 8: {tall, image.Pt(0, 383)}, 9: {wide, image.Pt(0, 0)},
	} {
		m, err := Read(picturetest.JPEG(t, source, orientation), 384, testMemory)
		if err != nil {
			t.Fatal(err)
		}
		r, g, _, _ := m.At(want.red.X, want.red.Y).RGBA()
		if m.Bounds().Size() != want.size || r < 0xe000 || g > 0x2000 {
			t.Errorf("orientation %d: size %v, colour %v at %v", orientation, m.Bounds().Size(), m.At(0, 0), want.red)
		}
	}
}

func TestPNGIsTurnedUpright(t *testing.T) {
	const afterFirstChunk = 33
	exif := []byte("eXIfMM\x00\x2a\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00\x06\x00\x00")
	chunk := binary.BigEndian.AppendUint32(nil, uint32(len(exif)-len("eXIf")))
	chunk = binary.BigEndian.AppendUint32(append(chunk, exif...), crc32.ChecksumIEEE(exif))
	file := slices.Insert(picturetest.PNG(t, picturetest.Marked(40, 20, color.White)), afterFirstChunk, chunk...)

	m, err := Read(file, 384, testMemory)
	if err != nil {
		t.Fatal(err)
	}
	if topRight := m.RGBAAt(19, 0); m.Rect.Size() != image.Pt(20, 40) || topRight != (color.RGBA{R: 255, A: 255}) {
		t.Errorf("size %v, colour %v at the top right", m.Rect.Size(), topRight)
	}
}

func TestOtherFilesAreRefused(t *testing.T) {
	small := picturetest.Marked(16, 16, color.White)
	// Both claim more pixels than they have, so a refusal after decoding would be ErrDamaged.
	pngClaiming := func(width, height uint32) []byte {
		file := picturetest.PNG(t, small)
		binary.BigEndian.PutUint32(file[16:], width)
		binary.BigEndian.PutUint32(file[20:], height)
		binary.BigEndian.PutUint32(file[29:], crc32.ChecksumIEEE(file[12:29]))
		return file
	}
	jpegClaiming := func(marker byte, side uint16) []byte {
		file := picturetest.JPEG(t, small, 1)
		before, _, _ := bytes.Cut(file, []byte{0xff, 0xc0})
		frame := file[len(before):]
		frame[1] = marker
		binary.BigEndian.PutUint16(frame[5:], side)
		binary.BigEndian.PutUint16(frame[7:], side)
		return file
	}
	// A segment after the frame can turn the picture into RGB, which needs a second copy.
	lateSegment := bytes.Replace(jpegClaiming(0xc0, 4000), []byte("\xff\xda"), []byte("\xff\xee\x00\x02\xff\xda"), 1)
	// The decoder skips stray bytes and fill bytes before a marker.
	hiddenFrame := bytes.Replace(jpegClaiming(0xc2, 4000), []byte("\xff\xc2"), []byte("x\xff\x00\xff\xff\xc2"), 1)
	whole := picturetest.JPEG(t, small, 6)
	scanAt, endAt := bytes.Index(whole, []byte("\xff\xda")), len(whole)-2
	manyScans := slices.Concat(whole[:scanAt], bytes.Repeat(whole[scanAt:endAt], maxScans+1), whole[endAt:])

	for want, files := range map[error][][]byte{
		ErrNoFile: {nil},
		ErrSVG:    {[]byte(`<?xml version="1.0"?><svg xmlns="http://www.w3.org/2000/svg"/>`)},
		ErrHEIC:   {[]byte("\x00\x00\x00\x18ftypheic\x00\x00\x00\x00mif1")},
		ErrFormat: {[]byte("%PDF-1.7"), []byte("RIFF\x00\x00\x00\x00WEBP"), []byte("GIF89a")},
		ErrPixels: {
			pngClaiming(4000, 4000), pngClaiming(1<<20, 1), jpegClaiming(0xc0, 8000), jpegClaiming(0xc2, 4000),
			lateSegment, hiddenFrame, manyScans,
		},
		ErrDamaged: {[]byte(pngMagic), picturetest.PNG(t, small)[:50], jpegClaiming(0xc0, 4000)},
	} {
		for i, file := range files {
			if _, err := Read(file, 384, testMemory); !errors.Is(err, want) {
				t.Errorf("file %d: %v, want %v", i, err, want)
			}
		}
	}

	for n := len(jpegMagic); n < 100; n++ {
		if _, err := Read(whole[:n], 384, testMemory); !errors.Is(err, ErrDamaged) {
			t.Errorf("the first %d bytes: %v", n, err)
		}
	}
}

func FuzzRead(f *testing.F) {
	small := picturetest.Marked(16, 9, color.White)
	f.Add(picturetest.JPEG(f, small, 6))
	f.Add(picturetest.PNG(f, small))
	f.Fuzz(func(t *testing.T, file []byte) {
		if m, err := Read(file, 8, 1<<20); err == nil && (m.Rect.Empty() || max(m.Rect.Dx(), m.Rect.Dy()) > 8) {
			t.Errorf("size %v", m.Rect.Size())
		}
	})
}

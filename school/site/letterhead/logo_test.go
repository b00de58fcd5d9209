package letterhead

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"image/png"
	"math/rand/v2"
	"slices"
	"testing"
)

// marked returns a picture with a red top left quarter.
func marked(width, height int, ground color.Color) *image.NRGBA {
	m := image.NewNRGBA(image.Rect(0, 0, width, height))
	draw.Draw(m, m.Rect, image.NewUniform(ground), image.Point{}, draw.Src)
	red := image.NewUniform(color.NRGBA{R: 255, A: 255})
	draw.Draw(m, image.Rect(0, 0, width/2, height/2), red, image.Point{}, draw.Src)
	return m
}

func pngOf(t *testing.T, m image.Image) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := png.Encode(&b, m); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// photo returns a JPEG with an orientation, as a phone writes it.
func photo(t *testing.T, m image.Image, orientation byte) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := jpeg.Encode(&b, m, nil); err != nil {
		t.Fatal(err)
	}
	exif := []byte("\xff\xe1\x00\x1eExif\x00\x00II*\x00\x08\x00\x00\x00\x01\x00\x12\x01\x03\x00\x01\x00\x00\x00")
	return slices.Concat(b.Bytes()[:2], exif, []byte{orientation, 0, 0, 0}, b.Bytes()[2:])
}

func converted(t *testing.T, file []byte) image.Image {
	t.Helper()
	out, err := convert(file)
	if err != nil || len(out) > maxLogoBytes || bytes.Contains(out, []byte("Exif")) {
		t.Fatalf("%d bytes, %v", len(out), err)
	}
	m, _, err := image.Decode(bytes.NewReader(out))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestPhotoIsScaledDownAndTurnedUpright(t *testing.T) {
	wide, tall := image.Pt(384, 96), image.Pt(96, 384)
	source := marked(800, 200, color.White)
	for orientation, want := range map[byte]struct{ size, red image.Point }{
		1: {wide, image.Pt(0, 0)}, 2: {wide, image.Pt(383, 0)}, 3: {wide, image.Pt(383, 95)},
		4: {wide, image.Pt(0, 95)}, 5: {tall, image.Pt(0, 0)}, 6: {tall, image.Pt(95, 0)},
		7: {tall, image.Pt(95, 383)}, 8: {tall, image.Pt(0, 383)}, 9: {wide, image.Pt(0, 0)},
	} {
		m := converted(t, photo(t, source, orientation))
		r, g, _, _ := m.At(want.red.X, want.red.Y).RGBA()
		if m.Bounds().Size() != want.size || r < 0xe000 || g > 0x2000 {
			t.Errorf("orientation %d: size %v, colour %v at %v", orientation, m.Bounds().Size(), m.At(0, 0), want.red)
		}
	}
}

func TestTransparencyStaysWithoutAFringe(t *testing.T) {
	m := converted(t, pngOf(t, marked(770, 770, color.NRGBA{G: 255})))
	for x := range m.Bounds().Dx() {
		c, _ := color.NRGBAModel.Convert(m.At(x, 0)).(color.NRGBA)
		if c.G != 0 || (x < 190 && c.A != 255) || (x > 194 && c.A != 0) {
			t.Fatalf("pixel %d is %v", x, c)
		}
	}
}

func TestAnyPictureFits(t *testing.T) {
	noise := image.NewNRGBA(image.Rect(0, 0, 384, 384))
	if _, err := rand.NewChaCha8([32]byte{}).Read(noise.Pix); err != nil {
		t.Fatal(err)
	}
	converted(t, pngOf(t, noise))
	for size, want := range map[image.Point]image.Point{{1, 1}: {1, 1}, {40, 30}: {40, 30}, {2000, 1}: {384, 1}} {
		if got := converted(t, pngOf(t, marked(size.X, size.Y, color.White))).Bounds().Size(); got != want {
			t.Errorf("%v became %v, want %v", size, got, want)
		}
	}
}

func TestOtherFilesAreRefused(t *testing.T) {
	small := marked(16, 16, color.White)
	// Both claim more pixels than they have, so a refusal after decoding would be ErrDamaged.
	pngClaiming := func(width, height uint32) []byte {
		file := pngOf(t, small)
		binary.BigEndian.PutUint32(file[16:], width)
		binary.BigEndian.PutUint32(file[20:], height)
		binary.BigEndian.PutUint32(file[29:], crc32.ChecksumIEEE(file[12:29]))
		return file
	}
	jpegClaiming := func(marker byte, side uint16) []byte {
		file := photo(t, small, 1)
		before, _, _ := bytes.Cut(file, []byte{0xff, 0xc0})
		frame := file[len(before):]
		frame[1] = marker
		binary.BigEndian.PutUint16(frame[5:], side)
		binary.BigEndian.PutUint16(frame[7:], side)
		return file
	}
	for want, files := range map[error][][]byte{
		ErrNoFile: {nil},
		ErrSVG:    {[]byte(`<?xml version="1.0"?><svg xmlns="http://www.w3.org/2000/svg"/>`)},
		ErrHEIC:   {[]byte("\x00\x00\x00\x18ftypheic\x00\x00\x00\x00mif1")},
		ErrFormat: {[]byte("%PDF-1.7"), []byte("RIFF\x00\x00\x00\x00WEBP"), []byte("GIF89a")},
		ErrPixels: {
			pngClaiming(4000, 4000), pngClaiming(1<<20, 1), jpegClaiming(0xc0, 8000), jpegClaiming(0xc2, 4000),
		},
		ErrDamaged: {[]byte(pngMagic), pngOf(t, small)[:50], jpegClaiming(0xc0, 4000)},
	} {
		for i, file := range files {
			if _, err := convert(file); !errors.Is(err, want) {
				t.Errorf("file %d: %v, want %v", i, err, want)
			}
		}
	}

	whole := photo(t, small, 6)
	for n := len(jpegMagic); n < 100; n++ {
		if _, err := convert(whole[:n]); !errors.Is(err, ErrDamaged) {
			t.Errorf("the first %d bytes: %v", n, err)
		}
	}
}

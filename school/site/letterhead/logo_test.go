package letterhead

import (
	"bytes"
	"image"
	"image/color"
	"math/rand/v2"
	"testing"

	"github.com/hadir-school/hadir/internal/picture/picturetest"
)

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

func TestLogoIsUprightAndHasNoMetadata(t *testing.T) {
	file := picturetest.JPEG(t, picturetest.Marked(800, 200, color.White), 6)
	if size := converted(t, file).Bounds().Size(); size != image.Pt(96, 384) {
		t.Errorf("size %v", size)
	}
}

func TestTransparencyStaysWithoutAFringe(t *testing.T) {
	m := converted(t, picturetest.PNG(t, picturetest.Marked(770, 770, color.NRGBA{G: 255})))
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
	converted(t, picturetest.PNG(t, noise))
	for size, want := range map[image.Point]image.Point{{1, 1}: {1, 1}, {40, 30}: {40, 30}, {2000, 1}: {384, 1}} {
		file := picturetest.PNG(t, picturetest.Marked(size.X, size.Y, color.White))
		if got := converted(t, file).Bounds().Size(); got != want {
			t.Errorf("%v became %v, want %v", size, got, want)
		}
	}
}

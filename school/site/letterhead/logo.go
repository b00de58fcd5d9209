package letterhead

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"

	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// MaxUpload bounds the file of a logo, in bytes.
const MaxUpload = 20 << 20

// Why a file cannot be a logo.
var (
	ErrNoFile  = errors.New("no file was chosen")
	ErrSVG     = errors.New("the file is an SVG: save it as PNG")
	ErrHEIC    = errors.New("the file is a HEIC photo: save it as JPEG")
	ErrFormat  = errors.New("the file is neither PNG nor JPEG")
	ErrDamaged = errors.New("the picture is damaged")
	ErrPixels  = errors.New("the picture has too many pixels")
)

// Bounds of a picture in pixels. Each keeps the decoder within about 250 MB.
const (
	maxPhotoPixels = 52_000_000 // of a JPEG as cameras write it
	maxOtherPixels = 13_000_000
	maxSide        = 1 << 15
)

// maxLogoBytes bounds a stored logo, which every browser loads. A square of the last of logoSides always fits.
const maxLogoBytes = 160 << 10

// logoSides are the lengths of the longer side, of which the first that fits is used. A print of 25 mm needs 300.
var logoSides = []int{384, 256, 192}

const (
	pngMagic  = "\x89PNG\r\n\x1a\n"
	jpegMagic = "\xff\xd8\xff"
)

var logo = items.Plain[[]byte]("logo")

// LogoTag returns a name that changes with the logo; "" if the school has none. It does not read the picture.
func LogoTag(tx *store.ReadTx) string {
	version := tx.ItemVersion(logo.Name())
	if version == 0 {
		return ""
	}
	sum := sha256.Sum256(fmt.Append(nil, tx.Meta().History(), " ", version))
	return fmt.Sprintf("%x", sum[:5])
}

// Logo returns the picture and its media type, or store.ErrNotFound.
func Logo(tx *store.ReadTx) (picture []byte, media string, err error) {
	picture, version, err := logo.Get(tx)
	switch {
	case err != nil:
		return nil, "", err
	case version == 0:
		return nil, "", store.ErrNotFound
	case bytes.HasPrefix(picture, []byte(pngMagic)):
		return picture, "image/png", nil
	}
	return picture, "image/jpeg", nil
}

// converting admits one conversion at a time, because each may need much memory.
var converting = make(chan struct{}, 1)

// SetLogo makes a PNG or JPEG file the logo. The caller must be an administrator.
func SetLogo(ctx context.Context, c *access.Caller, key string, file []byte) error {
	select {
	case converting <- struct{}{}:
		defer func() { <-converting }()
	case <-ctx.Done():
		return ctx.Err()
	}
	picture, err := convert(file)
	if err != nil {
		return err
	}
	put, err := logo.Put(picture)
	if err == nil {
		_, err = c.Change(ctx, key, put)
	}
	return err
}

// DeleteLogo removes the logo. The caller must be an administrator.
func DeleteLogo(ctx context.Context, c *access.Caller, key string) error {
	_, err := c.Change(ctx, key, logo.Delete())
	return err
}

// convert returns a small, upright picture in the format of a file.
func convert(file []byte) ([]byte, error) {
	isPNG := bytes.HasPrefix(file, []byte(pngMagic))
	if !isPNG && !bytes.HasPrefix(file, []byte(jpegMagic)) {
		return nil, formatError(file)
	}
	var header jpegHeader
	decodeConfig, decode := png.DecodeConfig, png.Decode
	if !isPNG {
		header = readJPEGHeader(file)
		decodeConfig, decode = jpeg.DecodeConfig, jpeg.Decode
	}

	config, err := decodeConfig(bytes.NewReader(file))
	if err != nil || config.Width == 0 || config.Height == 0 {
		return nil, errors.Join(ErrDamaged, err)
	}
	maxPixels := maxOtherPixels
	if header.isBaseline && (config.ColorModel == color.YCbCrModel || config.ColorModel == color.GrayModel) {
		maxPixels = maxPhotoPixels
	}
	if max(config.Width, config.Height) > maxSide || config.Width*config.Height > maxPixels {
		return nil, ErrPixels
	}
	picture, err := decode(bytes.NewReader(file))
	if err != nil {
		return nil, errors.Join(ErrDamaged, err)
	}
	return encode(upright(shrink(picture, logoSides[0]), header.orientation), isPNG)
}

// encode returns the file of a picture, which it shrinks until that is small enough.
func encode(picture image.Image, asPNG bool) (_ []byte, err error) {
	var out bytes.Buffer
	for _, side := range logoSides {
		out.Reset()
		if asPNG {
			err = png.Encode(&out, shrink(picture, side))
		} else {
			err = jpeg.Encode(&out, shrink(picture, side), &jpeg.Options{Quality: 88})
		}
		if err != nil || out.Len() <= maxLogoBytes {
			break
		}
	}
	return out.Bytes(), err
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

package letterhead

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"image"
	"image/jpeg"
	"image/png"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/picture"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// MaxUpload bounds the file of a logo, in bytes.
const MaxUpload = 20 << 20

// maxDecodingBytes bounds the memory for the pixels of an uploaded logo. That is enough for a photo of 52 megapixels.
const maxDecodingBytes = 160 << 20

// maxLogoBytes bounds a stored logo, which every browser loads. A square of the last of logoSides always fits.
const maxLogoBytes = 160 << 10

// logoSides are the lengths in pixels that encode tries for the longer side, until the file fits maxLogoBytes. A
// printed logo of 25 mm needs 300 pixels.
var logoSides = []int{384, 256, 192}

var logo = items.Plain[[]byte](attendance.LogoItem)

// LogoTag returns a cache tag that changes with the logo, or "" if the school has no logo. It does not read the
// picture. The tag depends on the name of the cluster's history, because version numbers can repeat after a restore.
func LogoTag(tx structure.Reader) string { return tagOf(unchecked.Tx(tx), tx.ItemVersion(logo.Name())) }

// LogoTagAt is like [LogoTag], for the logo of the closed month's revision that the event seq has stored.
func LogoTagAt(tx *store.ReadTx, seq uint64) string { return tagOf(tx, tx.LogoVersionAt(seq)) }

func tagOf(tx *store.ReadTx, version uint64) string {
	if version == 0 {
		return ""
	}
	sum := sha256.Sum256(fmt.Append(nil, tx.Meta().History(), " ", version))
	return fmt.Sprintf("%x", sum[:5])
}

// Logo returns the picture and its media type, or store.ErrNotFound.
func Logo(tx structure.Reader) (file []byte, media string, err error) {
	file, version, err := logo.Get(unchecked.Tx(tx))
	switch {
	case err != nil:
		return nil, "", err
	case version == 0:
		return nil, "", store.ErrNotFound
	}
	return file, mediaOf(file), nil
}

// FormerLogo returns a replaced logo that a closed month still prints, with its media type, or store.ErrNotFound.
func FormerLogo(state structure.Reader, tag string) (file []byte, media string, err error) {
	tx := unchecked.Tx(state)
	item, err := tx.FormerLogo(func(version uint64) bool { return tagOf(tx, version) == tag })
	if err != nil {
		return nil, "", err
	}
	return item.Value, mediaOf(item.Value), nil
}

func mediaOf(file []byte) string {
	if picture.IsPNG(file) {
		return "image/png"
	}
	return "image/jpeg"
}

// converting admits one conversion at a time, because each may need much memory.
var converting = make(chan struct{}, 1)

// ConvertedLogo is a picture that [SetLogo] can store. Only [ConvertLogo] creates one.
type ConvertedLogo struct{ file []byte }

// ConvertLogo converts a PNG or JPEG file, and stores nothing. It refuses a file with an error of package picture.
func ConvertLogo(ctx context.Context, file []byte) (*ConvertedLogo, error) {
	select {
	case converting <- struct{}{}:
		defer func() { <-converting }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	converted, err := convert(file)
	if err != nil {
		return nil, err
	}
	return &ConvertedLogo{file: converted}, nil
}

// SetLogo replaces the logo. The caller must be an administrator.
func SetLogo(ctx context.Context, c *access.Caller, key string, l *ConvertedLogo) error {
	put, err := logo.Put(l.file)
	if err != nil {
		return err
	}
	_, err = c.Change(ctx, key, put)
	return err
}

// DeleteLogo removes the logo. The caller must be an administrator.
func DeleteLogo(ctx context.Context, c *access.Caller, key string) error {
	_, err := c.Change(ctx, key, logo.Delete())
	return err
}

// convert returns the picture in file, scaled down and turned upright. A PNG stays a PNG, and a JPEG stays a JPEG.
func convert(file []byte) ([]byte, error) {
	small, err := picture.Read(file, logoSides[0], maxDecodingBytes)
	if err != nil {
		return nil, err
	}
	return encode(small, picture.IsPNG(file))
}

// encode encodes m as a PNG or a JPEG, at the largest of logoSides that fits maxLogoBytes.
func encode(m image.Image, asPNG bool) (_ []byte, err error) {
	var out bytes.Buffer
	for _, side := range logoSides {
		out.Reset()
		if asPNG {
			err = png.Encode(&out, picture.Shrink(m, side))
		} else {
			err = jpeg.Encode(&out, picture.Shrink(m, side), &jpeg.Options{Quality: 88})
		}
		if err != nil || out.Len() <= maxLogoBytes {
			break
		}
	}
	return out.Bytes(), err
}

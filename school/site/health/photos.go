package health

import (
	"github.com/hadir-school/hadir/school/photos"
	"github.com/hadir-school/hadir/store"
)

// addPhotos warns while the school has no space for another photo of a letter.
func (v *Status) addPhotos(tx *store.ReadTx) error {
	areFull, err := photos.AreFull(tx)
	if err != nil {
		return err
	}
	if areFull {
		v.add("photos_full", Warning)
	}
	return nil
}

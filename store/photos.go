package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/hadir-school/hadir/attendance"
)

// This file stores the photos that are attached to leave notes, such as a photo of a doctor's letter, in three buckets:
//
//   - photo_notes contains the description of each photo, an [attendance.Photo], by note.
//   - photos contains the images, in parts.
//   - photo_days is an index by day of deletion, from which the daily Prune command finds the expired images.
//
// A deleted image remains in each node's Raft log and snapshots. A purge removes those copies. Raising
// Retention.PurgeIndex makes every node run a purge.

// keyPhotoPart returns a key of the bucket photos: note(8) part(1).
func keyPhotoPart(note uint64, part uint32) []byte { return append(keySeq(note), byte(part)) }

// keyPhotoDay returns a key of the bucket photo_days: day of deletion(4) note(8). A row for note 0 has no photo. It
// makes the daily Prune start a purge.
func keyPhotoDay(day attendance.Day, note uint64) []byte {
	return binary.BigEndian.AppendUint64(appendDay(nil, day), note)
}

// withChecksum returns the value to store: a CRC-32 of the key and the content, followed by the content. Rows about
// photos need a checksum, because no event contains their data, so they cannot be verified against the history.
func withChecksum(key, content []byte) []byte {
	sum := crc32.Update(crc32.ChecksumIEEE(key), crc32.IEEETable, content)
	return append(binary.BigEndian.AppendUint32(make([]byte, 0, crc32.Size+len(content)), sum), content...)
}

// withoutChecksum returns the content of a value from withChecksum, or ErrCorrupt.
func withoutChecksum(bucket, key, value []byte) ([]byte, error) {
	if len(value) < crc32.Size || !bytes.Equal(value, withChecksum(key, value[crc32.Size:])) {
		return nil, fmt.Errorf("%w: %s: a checksum does not match", ErrCorrupt, bucket)
	}
	return value[crc32.Size:], nil
}

// Photo returns the description of a note's photo. It is zero if no photo was ever sent.
func (r *ReadTx) Photo(note uint64) (p attendance.Photo, _ error) {
	key := keySeq(note)
	value := r.value(bucketPhotoNotes, key)
	if value == nil {
		return p, nil
	}
	row, err := withoutChecksum(bucketPhotoNotes, key, value)
	if err != nil {
		return p, err
	}
	if err := attendance.DecodeRow(row, p.Fields()...); err != nil {
		return attendance.Photo{}, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketPhotoNotes, err)
	}
	return p, nil
}

// PhotoImage returns the stored parts of a note's photo, joined in order. The result is the whole image only if the
// state of the photo is [attendance.PhotoStored].
func (r *ReadTx) PhotoImage(note uint64) (image []byte, _ error) {
	for k, v := range r.rows(bucketPhotos, keySeq(note), idLen) {
		part, err := withoutChecksum(bucketPhotos, k, v)
		if err != nil {
			return nil, err
		}
		image = append(image, part...)
	}
	return image, nil
}

// Photos returns the photos that have an image, sorted by their day of deletion.
func (r *ReadTx) Photos() (all []attendance.Photo, _ error) {
	for k := range r.rows(bucketPhotoDays, nil, 0) {
		note := seqOf(k[dayLen:])
		if note == 0 {
			continue
		}
		p, err := r.Photo(note)
		if err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	return all, nil
}

// PhotosDue reports whether ExpirePhotos has work on a day.
func (r *ReadTx) PhotosDue(today attendance.Day) bool {
	for k := range r.rows(bucketPhotoDays, nil, 0) {
		return dayOf(k) <= today
	}
	return false
}

// PutPhotoPart stores a part of the image of a photo that is arriving.
func (t *Tx) PutPhotoPart(note uint64, part uint32, data []byte) error {
	key := keyPhotoPart(note, part)
	return t.put(bucketPhotos, key, withChecksum(key, data))
}

// PutPhoto stores the description of a photo. If it no longer describes the stored image, PutPhoto deletes that image,
// and the first daily Prune after today starts a purge.
func (t *Tx) PutPhoto(p attendance.Photo, today attendance.Day) error {
	old, err := t.Photo(p.NoteID)
	if err != nil {
		return err
	}
	if old.HasImage() && (!p.HasImage() || p.Sum != old.Sum || p.Size != old.Size) {
		if err := errors.Join(t.deleteImage(old), t.schedulePurge(today+1)); err != nil {
			return err
		}
	}
	return t.replacePhoto(old, p)
}

// replacePhoto stores a description in place of old, and updates the index by day.
func (t *Tx) replacePhoto(old, p attendance.Photo) error {
	key := keySeq(p.NoteID)
	err := errors.Join(
		t.delete(bucketPhotoDays, keyPhotoDay(old.DeleteOn, p.NoteID)),
		t.put(bucketPhotoNotes, key, withChecksum(key, attendance.EncodeRow(p.Fields()...))),
	)
	if err != nil || !p.HasImage() {
		return err
	}
	return t.put(bucketPhotoDays, keyPhotoDay(p.DeleteOn, p.NoteID), []byte{})
}

// deleteImage deletes all parts of a photo.
func (t *Tx) deleteImage(p attendance.Photo) error {
	for part := uint32(0); part*attendance.PhotoPartBytes < p.Size; part++ {
		if err := t.delete(bucketPhotos, keyPhotoPart(p.NoteID, part)); err != nil {
			return err
		}
	}
	return nil
}

// schedulePurge makes ExpirePhotos start a purge on a day. A purge rewrites each node's snapshot, so a person who
// removes a photo must not be able to start one during the morning's check-ins.
func (t *Tx) schedulePurge(day attendance.Day) error {
	return t.put(bucketPhotoDays, keyPhotoDay(day, 0), []byte{})
}

// ReschedulePurges moves the purges that are planned after tomorrow to tomorrow. Only a clock that was ahead plans
// such purges.
func (t *Tx) ReschedulePurges(today attendance.Day) error {
	var late [][]byte
	for k := range t.rows(bucketPhotoDays, nil, 0) {
		if seqOf(k[dayLen:]) == 0 && dayOf(k) > today+1 {
			late = append(late, bytes.Clone(k))
		}
	}
	for _, k := range late {
		if err := errors.Join(t.delete(bucketPhotoDays, k), t.schedulePurge(today+1)); err != nil {
			return err
		}
	}
	return nil
}

// ForgetPhoto deletes the photo of a deleted note, including its description. The purge follows as for PutPhoto.
func (t *Tx) ForgetPhoto(note uint64, today attendance.Day) error {
	p, err := t.Photo(note)
	if err != nil || p.State == 0 { // State is 0 if the note never had a photo.
		return err
	}
	return errors.Join(t.PutPhoto(p.Removed(today), today), t.delete(bucketPhotoNotes, keySeq(note)))
}

// ExpirePhotos deletes the images of at most limit photos that are due by today. Once no more are due, it makes the
// nodes start a purge.
func (t *Tx) ExpirePhotos(today attendance.Day, limit int) error {
	var due [][]byte
	for k := range t.rows(bucketPhotoDays, nil, 0) {
		if dayOf(k) > today || len(due) == limit {
			break
		}
		due = append(due, bytes.Clone(k))
	}
	for _, k := range due {
		if err := errors.Join(t.delete(bucketPhotoDays, k), t.deletePhoto(seqOf(k[dayLen:]), today)); err != nil {
			return err
		}
	}

	if t.PhotosDue(today) {
		return nil
	}
	r := t.Retention()
	r.PurgeIndex = t.meta.Applied
	return t.PutRetention(r)
}

// deletePhoto deletes the image of a note's photo, if there is one, and records the day. The caller starts a purge.
func (t *Tx) deletePhoto(note uint64, today attendance.Day) error {
	p, err := t.Photo(note)
	if err != nil || !p.HasImage() {
		return err
	}
	return errors.Join(t.deleteImage(p), t.replacePhoto(p, p.Deleted(today)))
}

// erasePhotos deletes the images of the photos of a user's notes.
func (t *Tx) erasePhotos(user uint64) error {
	all, err := t.Photos()
	if err != nil {
		return err
	}
	for _, p := range all {
		if p.UserID != user {
			continue
		}
		if err := t.deletePhoto(p.NoteID, t.DayAt(t.meta.Clock)); err != nil {
			return err
		}
	}
	return nil
}

// isSoundPhoto reports whether a row of the bucket photo_notes is intact, and has its index row and all of its parts.
func isSoundPhoto(r *ReadTx, k, _ []byte) bool {
	p, err := r.Photo(seqOf(k))
	if err != nil || p.HasImage() != (r.value(bucketPhotoDays, keyPhotoDay(p.DeleteOn, p.NoteID)) != nil) {
		return false
	}
	size := 0
	for _, v := range r.rows(bucketPhotos, k, idLen) {
		size += len(v) - crc32.Size
	}
	return size == int(p.Size) || p.State == attendance.PhotoArriving
}

// isSoundPhotoPart reports whether a row of the bucket photos is intact, and belongs to a photo.
func isSoundPhotoPart(r *ReadTx, k, v []byte) bool {
	_, errPart := withoutChecksum(bucketPhotos, k, v)
	p, err := r.Photo(seqOf(k))
	return errPart == nil && err == nil && p.HasImage()
}

// isSoundPhotoDay reports whether a row of the bucket photo_days matches its photo.
func isSoundPhotoDay(r *ReadTx, k, _ []byte) bool {
	note := seqOf(k[dayLen:])
	p, err := r.Photo(note)
	return note == 0 || err == nil && p.HasImage() && p.DeleteOn == dayOf(k)
}

package store

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
)

// A revision of a closed month prints names and a logo as they were when it was stored, yet contains neither. When such
// a value changes after a revision, the bucket printed keeps the former value. For example, event 70 stores a revision,
// and event 91 renames a pupil. Her former label is kept under the seq 90. A reader of the revision finds it as her
// first row at or after 70, and without such a row uses her present label.
//
// These rows are personal data. They are deleted when their user is erased, and with the event of their seq, which
// outlasts every revision that needs them.

// The types of row in the bucket printed.
const (
	printedLabel = 'n' // a user's former label
	printedLogo  = 'l' // a former logo, under the user 0; empty if the school had no logo
	printedTyped = 't' // the principal who was typed on the letterhead, under the seq of the revision
)

// printed: user(8) type(1) seq(8)
func keyPrinted(user uint64, typ byte, seq uint64) []byte {
	return binary.BigEndian.AppendUint64(append(keySeq(user), typ), seq)
}

// formerValue returns the value that the event seq saw, or nil if that value has not changed since.
func (r *ReadTx) formerValue(user uint64, typ byte, seq uint64) []byte {
	for _, v := range r.rows(bucketPrinted, keyPrinted(user, typ, seq), idLen+1) {
		return v
	}
	return nil
}

// keepFormer keeps a value that is about to change, unless no revision was stored since its previous change.
func (t *Tx) keepFormer(user uint64, typ byte, value []byte) error {
	id, _ := binary.Uvarint(t.value(bucketFactIDs, []byte{byte(attendance.ClosingFact)}))
	if id == 0 { // No month was ever closed.
		return nil
	}

	newest := t.meta.Seq // The newest revision may have expired before an older revision of a later month.
	if key := t.value(bucketFactIDs, keyFactID(attendance.ClosingFact, id)); key != nil {
		newest = attendance.SeqOfFact(t.value(bucketFacts, key))
	}
	if t.formerValue(user, typ, newest) != nil {
		return nil
	}
	return t.put(bucketPrinted, keyPrinted(user, typ, t.meta.Seq), value)
}

// KeepLabel keeps the label of a user for the stored revisions, before that label changes.
func (t *Tx) KeepLabel(old attendance.User) error {
	label := old.Label()
	return t.keepFormer(old.ID, printedLabel, attendance.EncodeRow(label.Fields()...))
}

// KeepLogo keeps the logo for the stored revisions, before it changes.
func (t *Tx) KeepLogo(old attendance.Item) error {
	return t.keepFormer(0, printedLogo, attendance.EncodeRow(&old.Version, &old.Value))
}

// PutTypedPrincipal stores the typed principal of the revision that the next event adds.
func (t *Tx) PutTypedPrincipal(m attendance.Imprint) error {
	label := attendance.Label{Name: m.Principal, NIP: m.NIP}
	key := keyPrinted(m.TypedFor(), printedTyped, t.meta.Seq+1)
	return t.put(bucketPrinted, key, attendance.EncodeRow(label.Fields()...))
}

// AsPrinted returns u with the label that the revision of the event seq prints.
func (r *ReadTx) AsPrinted(u attendance.User, seq uint64) (attendance.User, error) {
	v := r.formerValue(u.ID, printedLabel, seq)
	if v == nil {
		return u, nil
	}
	label, err := decodeLabel(v)
	if err != nil {
		return u, err
	}
	return u.WithLabel(label), nil
}

// TypedPrincipal returns the principal whom the letterhead named in the revision of the event seq. It returns the zero
// value if the letterhead named no principal, or if she was erased.
func (r *ReadTx) TypedPrincipal(m attendance.Imprint, seq uint64) (attendance.Label, error) {
	v := r.value(bucketPrinted, keyPrinted(m.TypedFor(), printedTyped, seq))
	if v == nil {
		return attendance.Label{}, nil
	}
	return decodeLabel(v)
}

// LogoVersionAt returns the version of the logo that the revision of the event seq prints, or 0 for no logo.
func (r *ReadTx) LogoVersionAt(seq uint64) uint64 {
	if v := r.formerValue(0, printedLogo, seq); v != nil {
		return logoVersion(v)
	}
	return r.ItemVersion(attendance.LogoItem)
}

// FormerLogo returns the first kept logo whose version matches, or ErrNotFound.
func (r *ReadTx) FormerLogo(matches func(version uint64) bool) (attendance.Item, error) {
	for _, v := range r.rows(bucketPrinted, keyPrinted(0, printedLogo, 0), idLen+1) {
		if version := logoVersion(v); version != 0 && matches(version) {
			return decodeLogo(v)
		}
	}
	return attendance.Item{}, ErrNotFound
}

// logoVersion returns the version in the row of a logo, without copying the picture.
func logoVersion(v []byte) uint64 {
	fields := attendance.NewReader(v)
	fields.Version(1)
	return fields.Uint()
}

func decodeLogo(v []byte) (attendance.Item, error) {
	logo := attendance.Item{Name: attendance.LogoItem}
	if err := attendance.DecodeRow(v, &logo.Version, &logo.Value); err != nil {
		return attendance.Item{}, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketPrinted, err)
	}
	return logo, nil
}

func decodeLabel(v []byte) (l attendance.Label, _ error) {
	if err := attendance.DecodeRow(v, l.Fields()...); err != nil {
		return attendance.Label{}, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketPrinted, err)
	}
	return l, nil
}

// erasePrinted deletes all kept names of a user.
func (t *Tx) erasePrinted(user uint64) error {
	var keys [][]byte
	for k := range t.rows(bucketPrinted, keySeq(user), idLen) {
		keys = append(keys, bytes.Clone(k))
	}
	return deleteAll(t.tx.Bucket(bucketPrinted), keys)
}

// EraseTypedPrincipal deletes the typed principals who had no account at the closing, and whom u turns out to be.
func (t *Tx) EraseTypedPrincipal(u attendance.User) error {
	var keys [][]byte
	for k, v := range t.rows(bucketPrinted, keyPrinted(0, printedTyped, 0), idLen+1) {
		typed, err := decodeLabel(v)
		if err != nil {
			return err
		}
		if typed.IsTypedFor(u) {
			keys = append(keys, bytes.Clone(k))
		}
	}
	return deleteAll(t.tx.Bucket(bucketPrinted), keys)
}

// DropPrinted deletes at most limit kept values whose events were deleted, and returns how many.
func (t *Tx) DropPrinted(limit int) (int, error) {
	var keys [][]byte
	for k := range t.rows(bucketPrinted, nil, 0) {
		if len(keys) < limit && seqOf(k[idLen+1:]) < t.meta.FirstSeq {
			keys = append(keys, bytes.Clone(k))
		}
	}
	return len(keys), deleteAll(t.tx.Bucket(bucketPrinted), keys)
}

// isSoundPrinted reports whether a row of the bucket printed can be decoded.
func isSoundPrinted(r *ReadTx, k, v []byte) bool {
	if k[idLen] == printedLogo {
		return decodes(decodeLogo)(r, k, v)
	}
	return decodes(decodeLabel)(r, k, v)
}

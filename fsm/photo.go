package fsm

import (
	"cmp"
	"crypto/sha256"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file applies the commands that add or remove the photo that supports a leave note, such as a photo of a doctor's
// certificate. A leave note excuses a person's absence, and is stored as an attendance.Fact, the general type for
// entered data. An upload is a series of PutPhotoPart commands, during which the photo is PhotoArriving, and then one
// PutPhoto, which verifies the checksum and makes it PhotoStored. The variable p is always the photo's description,
// without the image.

// photosPerStep is the maximum number of expired photos that one step of the daily Prune deletes.
const photosPerStep = 50

// putPhotoPart stores a part of a photo, and begins the upload if it is the first part.
func (a *applier) putPhotoPart(b attendance.PutPhotoPart) (attendance.Reason, error) {
	note, p, reason, err := a.changeablePhoto(b.NoteID)
	if err != nil || reason != attendance.NoReason {
		return reason, err
	}

	// isKnown means that the part belongs to the note's current photo: the same image, from the same sender.
	isKnown := p.Sum == b.Sum && p.Size == b.Size && p.IsFrom(a.Principal, a.Sender)
	switch {
	case isKnown && p.State == attendance.PhotoStored:
		// The part is a retry, and the photo is already complete.
		return attendance.NoReason, nil
	case !isKnown && b.Part > 0: // Another upload has replaced this one.
		return attendance.FactChanged, nil
	case !isKnown:
		if reason, err := a.beginPhoto(note, p, b); err != nil || reason != attendance.NoReason {
			return reason, err
		}
	}
	return attendance.NoReason, a.PutPhotoPart(b.NoteID, b.Part, b.Data)
}

// beginPhoto stores the description of an arriving photo in place of old. The photo counts towards the limits at once.
func (a *applier) beginPhoto(
	note attendance.Fact, old attendance.Photo, b attendance.PutPhotoPart,
) (attendance.Reason, error) {
	reason, err := CheckPhoto(a.ReadTx, note, a.Principal, int(b.Size), a.today())
	if err != nil || reason != attendance.NoReason {
		return reason, err
	}
	decidedOn, err := decisionDay(a.ReadTx, note)
	if err != nil {
		return attendance.NoReason, err
	}

	p := attendance.Photo{
		NoteID: note.ID, UserID: note.Subject(), State: attendance.PhotoArriving, Uploads: old.Uploads + 1,
		Sender: a.Principal, Size: b.Size, Sum: b.Sum, AddedOn: a.today(), DecidedOn: decidedOn,
	}
	if a.Principal.Kind == attendance.GuardianPrincipal {
		p.SignIn = a.Sender.SignIn
	}
	return attendance.NoReason, a.savePhoto(p, note)
}

// putPhoto makes a photo visible once all of its parts have arrived, or removes it. The event names only the note.
// A refused note awaits a decision again.
func (a *applier) putPhoto(b attendance.PutPhoto) (attendance.Outcome, error) {
	note, p, reason, err := a.changeablePhoto(b.NoteID)
	if err != nil || reason != attendance.NoReason {
		return a.refuseOrFail(reason, b.NoteID, err)
	}
	if b.Remove {
		return a.removePhoto(b.NoteID, p)
	}

	image, err := a.PhotoImage(b.NoteID)
	if err != nil {
		return attendance.Outcome{}, err
	}
	// The upload is complete if the stored parts have the announced size and checksum. Otherwise a part is missing, or
	// another upload has replaced this one.
	isWhole := p.Sum == b.Sum && len(image) == int(p.Size) && sha256.Sum256(image) == b.Sum
	if !isWhole || !p.IsFrom(a.Principal, a.Sender) {
		return a.refuse(attendance.FactChanged, b.NoteID)
	}
	p.State = attendance.PhotoStored
	if err := a.savePhoto(p, note); err != nil {
		return attendance.Outcome{}, err
	}
	if err := a.reopenRefused(note); err != nil {
		return attendance.Outcome{}, err
	}
	return a.decidePhoto(attendance.PhotoAddedAction, b.NoteID)
}

// removePhoto deletes the stored photo of a note. A guardian can remove only a photo that they have sent.
func (a *applier) removePhoto(note uint64, p attendance.Photo) (attendance.Outcome, error) {
	isGuardian := a.Principal.Kind == attendance.GuardianPrincipal
	if p.State != attendance.PhotoStored || isGuardian && !p.IsFrom(a.Principal, a.Sender) {
		return a.refuse(attendance.UnknownFact, note)
	}
	if err := a.PutPhoto(p.Removed(a.today()), a.today()); err != nil {
		return attendance.Outcome{}, err
	}
	return a.decidePhoto(attendance.PhotoRemovedAction, note)
}

// decidePhoto appends the command's decision: an audit event that records the action on the photo of a note.
func (a *applier) decidePhoto(action string, note uint64) (attendance.Outcome, error) {
	return a.decide(attendance.AuditNoted, attendance.AuditNote{Action: action, Subject: attendance.PhotoSubject(note)})
}

// changeablePhoto returns a note and its photo, or the reason to refuse every change of the photo. A guardian can
// change a photo only if the note is about the guardian's own child, and a guardian has requested it.
func (a *applier) changeablePhoto(id uint64) (f attendance.Fact, p attendance.Photo, _ attendance.Reason, _ error) {
	f, exists, err := found(a.Fact(attendance.NoteFact, id))
	if err != nil || !exists {
		return f, p, attendance.UnknownFact, err
	}
	n, _ := f.Content.(attendance.Note)
	if a.Principal.Kind == attendance.GuardianPrincipal && (n.UserID != a.Principal.ID || !n.ByGuardian) {
		return f, p, attendance.UnknownFact, nil
	}
	if _, reason, err := a.changeableUser(n.UserID); err != nil || reason != attendance.NoReason {
		return f, p, reason, err
	}
	p, err = a.Photo(id)
	return f, p, attendance.NoReason, err
}

// savePhoto stores a photo with the day of deletion that follows from its note.
func (a *applier) savePhoto(p attendance.Photo, note attendance.Fact) error {
	n, _ := note.Content.(attendance.Note)
	p.DeleteOn = p.Expiry(n)
	return a.PutPhoto(p, a.today())
}

// updatePhoto adapts the photo of a note to a change of that note. It must be called before the change is stored.
func (a *applier) updatePhoto(typ attendance.EventType, changed attendance.Fact) error {
	n, isNote := changed.Content.(attendance.Note)
	if !isNote {
		return nil
	}
	if typ == attendance.FactDeleted {
		return a.ForgetPhoto(changed.ID, a.today())
	}
	p, err := a.Photo(changed.ID)
	if err != nil || !p.HasImage() {
		return err
	}
	if n.UserID != p.UserID { // The photo must not become visible to the teachers of another person.
		return a.ForgetPhoto(changed.ID, a.today())
	}
	if a.level >= attendance.ExpiredPhotoLevel && p.IsExpired(a.today()) {
		return nil
	}

	old, err := a.Fact(attendance.NoteFact, changed.ID)
	if err != nil {
		return err
	}
	if before, _ := old.Content.(attendance.Note); before.State != n.State {
		p.DecidedOn = a.today()
	}
	return a.savePhoto(p, changed)
}

// redatePhotos moves the future dates of photos to today, after the clock was set back. A clock that was a year ahead
// would otherwise keep them for another year.
func (a *applier) redatePhotos() error {
	all, err := a.Photos()
	if err != nil {
		return err
	}
	for _, p := range all {
		if max(p.AddedOn, p.DecidedOn) <= a.today() {
			continue
		}
		p.AddedOn, p.DecidedOn = min(p.AddedOn, a.today()), min(p.DecidedOn, a.today())
		note, err := a.Fact(attendance.NoteFact, p.NoteID)
		if err != nil {
			return err
		}
		if err := a.savePhoto(p, note); err != nil {
			return err
		}
	}
	return a.ReschedulePurges(a.today())
}

// CheckPhoto returns the reason to refuse a new photo of size bytes for a note, or NoReason. A node calls it, too, to
// refuse an upload before it reads the file.
func CheckPhoto(
	tx *store.ReadTx, note attendance.Fact, sender attendance.Principal, size int, today attendance.Day,
) (attendance.Reason, error) {
	old, errPhoto := tx.Photo(note.ID)
	isLate, errDay := IsLateForPhoto(tx, note, today)
	if err := errors.Join(errPhoto, errDay); err != nil {
		return attendance.NoReason, err
	}

	switch {
	case old.State == attendance.PhotoStored:
		return attendance.PhotoExists, nil
	case old.State == attendance.PhotoDeleted || isLate:
		return attendance.PhotoTooLate, nil
	case old.Uploads >= attendance.MaxPhotoUploads:
		return attendance.TooManyPhotos, nil
	}
	return checkPhotoRoom(tx, note.ID, sender, size)
}

// IsLateForPhoto reports whether a photo that is added to a note today would already have expired.
func IsLateForPhoto(tx *store.ReadTx, note attendance.Fact, today attendance.Day) (bool, error) {
	decidedOn, err := decisionDay(tx, note)
	if err != nil {
		return false, err
	}
	n, _ := note.Content.(attendance.Note)
	p := attendance.Photo{State: attendance.PhotoStored, AddedOn: today, DecidedOn: decidedOn}
	return p.Expiry(n) <= today, nil
}

// checkPhotoRoom returns the reason to refuse a photo of size bytes if the sender has stored too many photos, or the
// school's photos would take too much space. It ignores an unfinished upload for the same note.
func checkPhotoRoom(tx *store.ReadTx, note uint64, sender attendance.Principal, size int) (attendance.Reason, error) {
	all, errPhotos := tx.Photos()
	u, _, errUser := found(tx.User(sender.ID)) // The principal of a guardian has the id of the pupil.
	if err := errors.Join(errPhotos, errUser); err != nil {
		return attendance.NoReason, err
	}

	// room counts down the photos that the sender may still store, and size adds up the bytes of the whole school.
	room := attendance.MaxStaffPhotos
	if u.Role == attendance.Student {
		room = attendance.MaxFamilyPhotos
	}
	for _, p := range all {
		if p.NoteID == note {
			continue
		}
		size += int(p.Size)
		if p.Sender == sender {
			room--
		}
	}

	switch {
	case room <= 0:
		return attendance.TooManyPhotos, nil
	case size > attendance.MaxSchoolPhotoBytes:
		return attendance.PhotosFull, nil
	}
	return attendance.NoReason, nil
}

// decisionDay returns the day on which a leave note was last decided or changed. A photo's expiry depends on that day.
// It returns 0 if the event of that change was deleted.
//
// An edit of only the text or the end of an approved note does not count as a change. After such an edit, the note's
// Rank is the sequence number of the earlier change; see [attendance.Note.RankAfter].
func decisionDay(tx *store.ReadTx, note attendance.Fact) (attendance.Day, error) {
	n, _ := note.Content.(attendance.Note)
	e, exists, err := found(tx.Event(cmp.Or(n.Rank, note.Seq)))
	if err != nil || !exists {
		return 0, err
	}
	day, _ := tx.Params().Zone.Day(min(e.At, tx.Meta().Clock))
	return day, nil
}

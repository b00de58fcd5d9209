package attendance

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance/pb"
)

// A leave note can have one photo of the letter behind it, such as a doctor's certificate. A [Photo] is the
// description, and the image is the JPEG file.
//
// The image is replicated through the Raft log in small parts, so that it does not delay check-ins. An image of 100,000
// bytes takes 13 [PutPhotoPart] commands, and then one [PutPhoto] that makes it visible.

// Limits of photos. The state machine enforces them, so a change needs a new command level.
const (
	MaxPhotoBytes       = 120 << 10 // of one stored photo
	MaxSchoolPhotoBytes = 100 << 20 // of all stored photos
	MaxFamilyPhotos     = 10        // stored photos from one pupil, or from the guardians of one pupil
	MaxStaffPhotos      = 200       // stored photos from one member of the staff
	MaxPhotoUploads     = 5         // photos that were sent for one note, including removed ones

	// PhotoPartBytes is the size of each part of a photo, except the last. At 1 Mbit/s, a part delays heartbeats and
	// check-ins by 64 ms. A whole photo would delay them by a second, which is longer than the election timeout.
	PhotoPartBytes = 8000
)

// How many days a photo is kept; see [Photo.Expiry].
const (
	PhotoDays          = 30
	UndecidedPhotoDays = 90
	arrivingPhotoDays  = 2 // An upload may cross midnight.
)

// Actions of the audit events about photos. The subject is a [PhotoSubject].
const (
	PhotoAddedAction   = "photo.added"
	PhotoRemovedAction = "photo.removed"
)

// PhotoSubject returns the subject of an audit event about the photo of a note, such as note:12.
func PhotoSubject(note uint64) string { return fmt.Sprint("note:", note) }

// PhotoNote returns the id of the note whose photo the event is about, or 0 for any other action.
func (d AuditNote) PhotoNote() (note uint64) {
	if d.Action != PhotoAddedAction && d.Action != PhotoRemovedAction {
		return 0
	}
	if _, err := fmt.Sscanf(d.Subject, "note:%d", &note); err != nil {
		return 0
	}
	return note
}

// PhotoState is the state of a note's photo. The values are append-only, and 0 means that no photo was ever sent.
type PhotoState uint8

// Photo states.
const (
	PhotoArriving PhotoState = 1 // some parts may be missing, so it is not shown
	PhotoStored   PhotoState = 2
	PhotoRemoved  PhotoState = 3 // a person has removed it, or its upload was abandoned; another photo may be sent
	PhotoDeleted  PhotoState = 4 // it has expired, or its person was erased; the note still counts as having a letter
)

// Photo describes the photo of the letter that belongs to a note. It does not contain the image. Events contain neither
// the image nor this description, so both can be deleted without changing the history.
type Photo struct {
	NoteID, UserID uint64 // the note and its person
	State          PhotoState
	Uploads        uint8 // see MaxPhotoUploads
	DeleteOn       Day   // the day on which the image is deleted, or was deleted

	// The following fields are zero once the image is gone.
	Sender    Principal
	SignIn    SignInID // the sign-in, which distinguishes the guardians of a pupil; 0 for a user
	Size      uint32
	Sum       Hash // SHA-256 of the image
	AddedOn   Day
	DecidedOn Day // the day on which the note got its current state
}

// Fields returns the fields in the order of the stored row.
func (p *Photo) Fields() []any {
	return []any{
		&p.NoteID, &p.UserID, (*uint8)(&p.State), &p.Uploads, (*int32)(&p.DeleteOn), (*uint8)(&p.Sender.Kind),
		&p.Sender.ID, (*uint64)(&p.SignIn), &p.Size, p.Sum[:], (*int32)(&p.AddedOn), (*int32)(&p.DecidedOn),
	}
}

// HasImage reports whether the state contains the image, or a part of it.
func (p Photo) HasImage() bool { return p.State == PhotoArriving || p.State == PhotoStored }

// IsExpired reports whether a stored photo is due for deletion. It then counts as deleted, although the deletion itself
// waits while the date is in doubt.
func (p Photo) IsExpired(today Day) bool { return p.State == PhotoStored && p.DeleteOn <= today }

// IsFrom reports whether a principal has sent the photo. The guardians of a pupil share a principal, so their session
// must match, too.
func (p Photo) IsFrom(principal Principal, s Sender) bool {
	return p.Sender == principal && (principal.Kind != GuardianPrincipal || p.SignIn == s.SignIn)
}

// Expiry returns the day on which the image is deleted, given the current version of its note.
//
// That is PhotoDays after the note's decision or its last day, whichever is later. For example, the photo of a note for
// 21 January that is approved on that day is deleted on 20 February. A withdrawal counts as a decision. While the note
// is undecided, the photo is kept for UndecidedPhotoDays after it was sent, or after a decision was undone.
//
// The note's last day counts only up to MaxDates days after the decision, so that a mistyped year cannot keep a photo
// for decades.
func (p Photo) Expiry(n Note) Day {
	switch {
	case p.State == PhotoArriving:
		return p.AddedOn + arrivingPhotoDays
	case n.State == Requested:
		return max(p.AddedOn, p.DecidedOn) + UndecidedPhotoDays
	}
	return max(p.DecidedOn, min(n.Last, p.DecidedOn+MaxDates)) + PhotoDays
}

// Removed returns what remains of a photo that a person removes on a day.
func (p Photo) Removed(today Day) Photo {
	return Photo{NoteID: p.NoteID, UserID: p.UserID, State: PhotoRemoved, Uploads: p.Uploads, DeleteOn: today}
}

// Deleted returns what remains of a photo that expires or is erased on a day. An unfinished upload becomes PhotoRemoved
// instead of PhotoDeleted, so that another photo may be sent.
func (p Photo) Deleted(today Day) Photo {
	rest := p.Removed(today)
	if p.State == PhotoStored {
		rest.State = PhotoDeleted
	}
	return rest
}

// PutPhotoPart is the command that stores one part of a photo. Part 0 begins an upload, and replaces an unfinished
// upload for the same note. Repeating a part changes nothing.
type PutPhotoPart struct {
	NoteID uint64
	Size   uint32 // of the whole image
	Sum    Hash   // SHA-256 of the whole image
	Part   uint32 // counted from 0
	Data   []byte
}

// PutPhoto is the command that finishes the upload of a note's photo, or removes the photo.
type PutPhoto struct {
	NoteID uint64
	Sum    Hash // zero if Remove is set
	Remove bool
}

// SplitPhoto returns the commands that store an image: the parts in order, and the command that follows them.
func SplitPhoto(note uint64, image []byte) (parts []PutPhotoPart, finish PutPhoto) {
	sum := Hash(sha256.Sum256(image))
	for data := range slices.Chunk(image, PhotoPartBytes) {
		parts = append(parts, PutPhotoPart{
			NoteID: note, Size: uint32(len(image)), Sum: sum, Part: uint32(len(parts)), Data: data,
		})
	}
	return parts, PutPhoto{NoteID: note, Sum: sum}
}

// Op implements Body.
func (PutPhotoPart) Op() Op { return OpPutPhotoPart }
func (PutPhoto) Op() Op     { return OpPutPhoto }

func (b PutPhotoPart) check() error {
	// rest is the number of bytes from the start of this part to the end of the image.
	rest := int64(b.Size) - int64(b.Part)*PhotoPartBytes
	switch {
	case b.Size > MaxPhotoBytes:
		return fmt.Errorf("photo has %d bytes, more than %d", b.Size, MaxPhotoBytes)
	case rest <= 0 || int64(len(b.Data)) != min(rest, PhotoPartBytes):
		return errors.New("part does not fit the size of the photo")
	}
	return need("note_id", b.NoteID)
}

func (b PutPhoto) check() error {
	var err error
	if b.Remove != (b.Sum == Hash{}) {
		err = errors.New("photo needs either a checksum or a removal")
	}
	return cmp.Or(need("note_id", b.NoteID), err)
}

func (b PutPhotoPart) canon(c codec) {
	c.fields(&b.NoteID, &b.Size, b.Sum[:], &b.Part)
	c.w.Bytes(b.Data)
}

func (b PutPhoto) canon(c codec) { c.fields(&b.NoteID, b.Sum[:], &b.Remove) }

func (b PutPhotoPart) wire() message {
	return &pb.PutPhotoPart{NoteId: b.NoteID, Size: b.Size, Sum: b.Sum[:], Part: b.Part, Data: b.Data}
}

func (b PutPhoto) wire() message {
	return &pb.PutPhoto{NoteId: b.NoteID, Sum: b.Sum[:], Remove: b.Remove}
}

func decodePhotoPart(m *pb.PutPhotoPart) (Body, error) {
	if len(m.Sum) != len(Hash{}) {
		return nil, errRange
	}
	return PutPhotoPart{NoteID: m.NoteId, Size: m.Size, Sum: Hash(m.Sum), Part: m.Part, Data: m.Data}, nil
}

func decodePhoto(m *pb.PutPhoto) (Body, error) {
	if len(m.Sum) != len(Hash{}) {
		return nil, errRange
	}
	return PutPhoto{NoteID: m.NoteId, Sum: Hash(m.Sum), Remove: m.Remove}, nil
}

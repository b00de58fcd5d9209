package photos

import (
	"context"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// A note is a stored sick report or request for leave, and a letter is the paper behind it, such as a doctor's
// certificate. This file decides who may add, open and remove the photo of that paper. Notes are stored as
// attendance.Fact. An access.Scope is the state as the caller, s.Viewer, may see it.

var (
	errPrivate = problem.Forbidden(problem.RulePrivatePhoto,
		"A pupil's photo is for its sender and the pupil's teachers. "+
			"That of a member of the staff is for that person, the principal and administrators.")
	errNoPhoto = problem.NotFound("The note has no photo.").Because(store.ErrNotFound)
	errOff     = problem.New(problem.CodePhotosOff, "The note is stored. An administrator can turn photos on.")
	errNoLeave = problem.New(problem.CodeNotNow, "A withdrawn note and a note about lateness take no photo.")
)

// Letter describes the photo of a note, and what one caller may do with it.
type Letter struct {
	Note     attendance.Note
	State    attendance.PhotoState // PhotoStored, PhotoDeleted, or 0 if the note has no letter
	DeleteOn attendance.Day        // the day on which the photo will be deleted, or was deleted

	MayOpen, MayRemove bool
	MayAdd             bool // a limit may still refuse the photo; see [CheckAdd]
}

// AreOffered reports whether the school accepts photos.
func AreOffered(tx *store.ReadTx) bool { return settings.Photos.IsOn(tx) }

// AreFull reports whether the school accepts photos, but has no space for another one of the largest size.
func AreFull(tx *store.ReadTx) (bool, error) {
	all, err := tx.Photos()
	if err != nil {
		return false, err
	}
	size := attendance.MaxPhotoBytes
	for _, p := range all {
		size += int(p.Size)
	}
	return size > attendance.MaxSchoolPhotoBytes && AreOffered(tx), nil
}

// Of returns the letter of a note that the caller may see. s must be the scope of the request, and not one that
// [access.Scope.ToView] has widened with further permissions, such as those of the front desk.
func Of(s *access.Scope, note attendance.Fact) (Letter, error) {
	p, errPhoto := unchecked.Tx(s).Photo(note.ID)
	may, errPermissions := permissionsTo(s, note)
	if err := errors.Join(errPhoto, errPermissions); err != nil {
		return Letter{}, err
	}

	var l Letter
	l.Note, _ = note.Content.(attendance.Note)
	switch {
	case p.State == attendance.PhotoDeleted || p.IsExpired(s.Today()):
		l.State, l.DeleteOn = attendance.PhotoDeleted, p.DeleteOn
	case p.State == attendance.PhotoStored:
		isSender := may.openOwn && s.HasSent(p)
		l.State, l.DeleteOn = p.State, p.DeleteOn
		l.MayOpen = isSender || may.openAny
		// A sender may remove the photo until the note is decided. A caller who may open any photo and add one may
		// always remove it.
		l.MayRemove = isSender && l.Note.State == attendance.Requested || may.openAny && may.add
	default:
		isLate, err := fsm.IsLateForPhoto(unchecked.Tx(s), note, s.Today())
		if err != nil {
			return Letter{}, err
		}
		l.MayAdd = may.add && !isLate && takesPhoto(l.Note) && AreOffered(unchecked.Tx(s))
	}
	return l, nil
}

// MayAddFor reports whether the caller may add a photo to a note that they enter for a user today.
func MayAddFor(s *access.Scope, user uint64) (bool, error) {
	n := attendance.Note{
		UserID: user, Dates: attendance.Dates{First: s.Today(), Last: s.Today()}, ByGuardian: isGuardian(s),
	}
	may, err := permissionsTo(s, attendance.Fact{Content: n})
	if err != nil {
		return false, err
	}
	return may.add && AreOffered(unchecked.Tx(s)), nil
}

// NoteFor returns the id of the note that the caller has just entered, so that a photo can follow. It looks for the
// newest stored note with the same person, days and code as entered. It returns 0 if there is no such note, or if the
// caller may not add a photo to it.
func NoteFor(s *access.Scope, entered attendance.Note) (uint64, error) {
	all, err := unchecked.Tx(s).FactsAbout(entered.UserID, entered.Days())
	if err != nil || !AreOffered(unchecked.Tx(s)) {
		return 0, err
	}
	var newest attendance.Fact
	for _, f := range all {
		n, _ := f.Content.(attendance.Note)
		hasSameDays := n.Dates == entered.Dates && n.Gaps == entered.Gaps
		isSame := hasSameDays && n.Code == entered.Code && n.ByGuardian == isGuardian(s)
		if isSame && takesPhoto(n) && f.ID > newest.ID {
			newest = f
		}
	}
	if newest.ID == 0 {
		return 0, nil
	}

	may, err := permissionsTo(s, newest)
	if err != nil || !may.add {
		return 0, err
	}
	return newest.ID, nil
}

func isGuardian(s *access.Scope) bool { return s.Principal().Kind == attendance.GuardianPrincipal }

// Find returns the letter of the note with an id. It refuses a caller who may neither see the note nor open its photo.
func Find(s *access.Scope, id uint64) (Letter, error) {
	note, err := unchecked.Tx(s).Fact(attendance.NoteFact, id)
	if err != nil {
		return Letter{}, err
	}
	l, err := Of(s, note)
	if err != nil || l.MayOpen {
		return l, err
	}
	if err := checkView(s, note); err != nil {
		return Letter{}, err
	}
	return l, nil
}

// checkView returns an error unless the caller may see a note. A guardian sees only those notes about the child that a
// guardian has requested.
func checkView(s *access.Scope, note attendance.Fact) error {
	if !isGuardian(s) {
		_, err := facts.Find(s, facts.Ref{Kind: attendance.NoteFact, ID: note.ID})
		return err
	}
	if n, _ := note.Content.(attendance.Note); n.UserID != s.Viewer.ID || !n.ByGuardian {
		return store.ErrNotFound
	}
	return nil
}

// Open returns the photo of a note as a JPEG file.
func Open(s *access.Scope, id uint64) ([]byte, error) {
	l, err := Find(s, id)
	if err != nil {
		return nil, err
	}
	if err := l.checkStored(l.MayOpen); err != nil {
		return nil, err
	}
	return unchecked.Tx(s).PhotoImage(id)
}

// checkStored returns an error unless the note has a photo, and the caller has the permission for an action on it.
func (l Letter) checkStored(isPermitted bool) error {
	switch {
	case l.State == attendance.PhotoDeleted:
		return problem.New(problem.CodePhotoDeleted, fmt.Sprintf("It was deleted on %s.", l.DeleteOn))
	case l.State != attendance.PhotoStored:
		return errNoPhoto
	case !isPermitted:
		return errPrivate
	}
	return nil
}

// Remove deletes the photo of a note, so that another one can be sent. It also works while photos are turned off.
func Remove(ctx context.Context, c *access.Caller, key string, id uint64) error {
	remove := attendance.PutPhoto{NoteID: id, Remove: true}
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		l, err := Find(s, id)
		if err != nil {
			return err
		}
		if isRetry, err := isUsed(s, key); err != nil || isRetry {
			return err
		}
		return l.checkStored(l.MayRemove)
	}); err != nil {
		return problem.NotDone(key, err)
	}
	_, err := c.Change(ctx, key, remove)
	return err
}

// isUsed reports whether the cluster has already decided a command from the caller with this idempotency key. Another
// command with that key changes nothing, so a retry may skip the checks that the first attempt has passed.
func isUsed(s *access.Scope, key string) (bool, error) {
	_, isKnown, err := unchecked.Tx(s).Key(s.Principal(), key)
	return isKnown, err
}

// CheckAdd returns the reason why the caller cannot add a photo of the largest size to a note, or nil.
func CheckAdd(s *access.Scope, id uint64) error {
	note, err := unchecked.Tx(s).Fact(attendance.NoteFact, id)
	if err != nil {
		return err
	}
	p, errPhoto := unchecked.Tx(s).Photo(id)
	may, errPermissions := permissionsTo(s, note)
	if err := errors.Join(errPhoto, errPermissions); err != nil {
		return err
	}
	if err := checkView(s, note); err != nil {
		return err
	}

	n, _ := note.Content.(attendance.Note)
	switch {
	case !may.add:
		return errPrivate
	case !takesPhoto(n):
		return errNoLeave
	case !AreOffered(unchecked.Tx(s)):
		return errOff
	case p.IsExpired(s.Today()):
		return refusal(attendance.PhotoTooLate)
	}
	reason, err := fsm.CheckPhoto(unchecked.Tx(s), note, s.Principal(), attendance.MaxPhotoBytes, s.Today())
	if err != nil || reason == attendance.NoReason {
		return err
	}
	return refusal(reason)
}

// refusal returns the problem that a refusal by the state machine would cause.
func refusal(reason attendance.Reason) error {
	return access.Refusal(attendance.Outcome{Status: attendance.RejectedStatus, Reason: reason})
}

// takesPhoto reports whether a note is of a kind that can have a photo.
func takesPhoto(n attendance.Note) bool {
	return n.Code != attendance.Late && n.State != attendance.Withdrawn
}

// permissions are a caller's permissions for the photo of one note.
type permissions struct {
	openAny bool // may open a photo from any sender
	openOwn bool // may open a photo that the caller has sent
	add     bool
}

// permissionsTo returns the caller's permissions for the photo of a note. They depend on who calls, and on whether the
// note is about a pupil.
func permissionsTo(s *access.Scope, note attendance.Fact) (permissions, error) {
	s.MarkChecked()
	n, _ := note.Content.(attendance.Note)
	person, err := unchecked.Tx(s).User(n.UserID)
	if err != nil || person.Erased {
		return permissions{}, err
	}

	// For a guardian, s.Viewer is the child, so isOwn means that the note is about that child.
	isOwn := person.ID == s.Viewer.ID
	switch kind := s.Principal().Kind; {
	case kind == attendance.GuardianPrincipal:
		return permissions{openOwn: isOwn, add: isOwn && n.ByGuardian}, nil
	case kind != attendance.UserPrincipal:
		// The caller is not a person, but for example a device.
		return permissions{}, nil
	case person.Role != attendance.Student:
		// The note is about a member of the staff.
		may := isOwn || s.ToOverseeStaff().Everyone()
		return permissions{openAny: may, openOwn: may, add: may}, nil
	case s.Viewer.Role == attendance.Student:
		// The caller is a pupil. NoRequests is the setting that stops pupils from requesting leave themselves.
		return permissions{openOwn: isOwn, add: isOwn && !n.ByGuardian && !s.Params().NoRequests}, nil
	}

	// The caller is a member of the staff, and the note is about a pupil. Adding a photo requires the permission to
	// change all days of the note.
	changer, err := s.ToChangeFor(n.Days(), n.UserID)
	if err != nil {
		return permissions{}, err
	}
	err = changer.NeedAll(n.UserID, n.Days())
	if err != nil && !problem.IsCode(err, problem.CodeForbidden) {
		return permissions{}, err
	}
	return permissions{openAny: facts.Sees(s, note), openOwn: true, add: err == nil}, nil
}

// WasSent reports whether a photo was ever stored with a note.
func WasSent(state structure.Reader, note attendance.Fact) (bool, error) {
	p, err := unchecked.Tx(state).Photo(note.ID)
	return p.State != 0, err
}

package leave

import (
	"fmt"
	"io"
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/photos"
	"github.com/hadir-school/hadir/school/problem"
)

// Each leave note (a stored sickness or leave) has a page that shows the photo of its letter, such as a doctor's
// certificate, or accepts an upload. For a guardian, the path of that page begins with the child's path. The nginx
// files in deploy name these paths.
const (
	photoPath      = "/notes/{id}/photo"
	childPhotoPath = paths.Child + "/notes/{note}/photo"
)

// maxPhotoForm bounds the request of an upload. A browser shows a response only after it has sent its whole file, so
// the handler reads and discards a file of up to this size when it refuses it.
const maxPhotoForm = 5 * photos.MaxUpload

func (s *Pages) photoRoutes() []auth.Route {
	user, people := page.New(s.Site, "", readNotePhoto), access.SignedIn.About(access.Person)
	child := page.New(s.Site, "", func(r *page.Request, d *FamilyPhoto) error { return readNotePhoto(r, &d.NotePhoto) })
	return []auth.Route{
		page.Get(photoPath, people, user.Show).FromHome(),
		page.Get(photoPath+".jpg", people, sendPhoto).FromHome(),
		page.Post(photoPath, people, user.Upload(s.addPhoto)).WithBody(maxPhotoForm).FromHome(),
		page.Post(photoPath+"/remove", people, user.Form(removePhoto)).FromHome(),

		page.Get(childPhotoPath, access.Guardians, child.Show).FromAnywhere(),
		page.Get(childPhotoPath+".jpg", access.Guardians, sendPhoto).FromAnywhere(),
		page.Post(childPhotoPath, access.Guardians, child.Upload(s.addPhoto)).WithBody(maxPhotoForm).FromAnywhere(),
		page.Post(childPhotoPath+"/remove", access.Guardians, child.Form(removePhoto)).FromAnywhere(),
	}
}

// photoPathFor returns the path at which a principal opens the photo page of a note.
func photoPathFor(p attendance.Principal, note uint64) string {
	path := fmt.Sprintf("/notes/%d/photo", note)
	if p.Kind == attendance.GuardianPrincipal {
		return auth.ChildPath(p.ID) + path
	}
	return path
}

// noteInPath returns the id of the note of a photo page.
func noteInPath(r *auth.Request) (uint64, error) {
	if r.Route.IsFamily() {
		return r.PathNumber("note")
	}
	return r.PathID()
}

// uiLetter returns the state of a note's photo, with a link to its page if the caller may open or add it.
func uiLetter(tx *access.Scope, note uint64, l photos.Letter) schoolday.Letter {
	out := schoolday.Letter{IsStored: l.State == attendance.PhotoStored, MayOpen: l.MayOpen, MayAdd: l.MayAdd}
	if l.MayOpen || l.MayAdd {
		out.Path = photoPathFor(tx.Principal(), note)
	}
	if l.State == attendance.PhotoDeleted {
		out.DeletedOn = l.DeleteOn.Time()
	}
	return out
}

// ReadLetter returns the state of a note's photo. The caller must be allowed to see the note.
func ReadLetter(tx *access.Scope, note attendance.Fact) (schoolday.Letter, error) {
	l, err := photos.Of(tx, note)
	if err != nil {
		return schoolday.Letter{}, err
	}
	return uiLetter(tx, note.ID, l), nil
}

// readSentLetter is like ReadLetter, for the rows of live pages, which offer no upload. It skips the permission checks
// for the many notes without a photo.
func readSentLetter(tx *access.Scope, note attendance.Fact) (schoolday.Letter, error) {
	if wasSent, err := photos.WasSent(tx, note); err != nil || !wasSent {
		return schoolday.Letter{}, err
	}
	return ReadLetter(tx, note)
}

func readNotePhoto(r *page.Request, d *NotePhoto) error {
	id, err := noteInPath(r.Request)
	if err != nil {
		return err
	}
	return r.ReadState(func(tx *access.Scope) error {
		l, err := photos.Find(tx, id)
		if err != nil {
			return err
		}
		person, err := tx.Profile(l.Note.UserID)
		if err != nil {
			return err
		}
		d.Name, d.Back = person.Name, photoPageReturn(r, l.Note)
		d.Note = schoolday.PlainNote(tx, attendance.Fact{ID: id, Content: l.Note})
		d.Letter, d.MayRemove = uiLetter(tx, id, l), l.MayRemove
		d.DeleteOn = l.DeleteOn.Time()
		if l.State != 0 {
			return nil
		}

		// The note has no photo. If an upload would be refused, the page says why before the user chooses a file.
		if err := photos.CheckAdd(tx, id); err != nil {
			p := problem.Of(err)
			if !p.IsRefusal() {
				return err
			}
			d.Obstacle = page.ProblemKey(p)
		}
		return nil
	})
}

// photoPageReturn returns the page on which the caller finds a note.
func photoPageReturn(r *page.Request, n attendance.Note) string {
	switch {
	case r.Route.IsFamily():
		return auth.FamilyPath
	case n.UserID == r.User.ID:
		return paths.History
	}
	return schoolday.DayOf(n.UserID, n.First)
}

// sendPhoto sends the image of a note. Like every response, it forbids caching.
func sendPhoto(r *auth.Request) error {
	id, err := noteInPath(r)
	if err != nil {
		return err
	}
	var image []byte
	if err := r.Find(r.Context(), func(tx *access.Scope) (err error) {
		image, err = photos.Open(tx, id)
		return err
	}); err != nil {
		return err
	}
	r.Header().Set("Cross-Origin-Resource-Policy", "same-origin")
	return r.Send(http.StatusOK, "image/jpeg", image)
}

// addPhoto stores the file of a form as the photo of the note in the path.
func (s *Pages) addPhoto[T any](r *page.Request, in *page.Form, _ *T) (page.Next, error) {
	id, err := noteInPath(r.Request)
	if err != nil {
		return nil, err
	}
	body := r.SlowBody(photos.UploadTime)
	err = s.Photos.Add(r.Context(), r.Caller, in.Key, id, photos.File{
		Size: r.HTTP.ContentLength, Interrupt: r.InterruptBody,
		Open: func() (io.Reader, error) { return openPhotoField(r, body) },
	})
	_, _ = io.Copy(io.Discard, body) // See maxPhotoForm. After an error, the server closes the connection.
	if err != nil {
		return nil, err
	}

	then := page.Done(photoPathFor(r.Principal(), id), "photo_added")
	// New details would replace those of the sheet's success message.
	if r.Params.Text(page.PhotoParam) == page.PhotoFromSheet {
		return then, nil
	}
	return namingNote(then, id), nil
}

// namingNote adds the person and the days of a note to a success message. The form has succeeded, so an error only
// shortens the message.
func namingNote(then page.Next, id uint64) page.Next {
	return func(r *page.Request) error {
		var note attendance.Fact
		if _, err := r.Read(r.Latest(), func(tx *access.Scope) (err error) {
			note, err = facts.FindStored(tx, facts.Ref{Kind: attendance.NoteFact, ID: id})
			return err
		}); err != nil {
			r.Site.Log.Warn("cannot read the names for a success message", "request", r.ID, "error", err)
			return then(r)
		}
		n, _ := note.Content.(attendance.Note)
		return then.Naming(NoteDetails(n))(r)
	}
}

// openPhotoField returns the content of the only field of an upload.
func openPhotoField(r *page.Request, body io.Reader) (io.Reader, error) {
	parts, err := page.UploadParts(r, body)
	if err != nil {
		return nil, err
	}
	part, err := parts.NextPart()
	if err != nil || part.FormName() != "photo" {
		return nil, problem.InvalidField("photo", invalid.Missing).Because(err)
	}
	return part, nil
}

func removePhoto[T any](r *page.Request, in *page.Form, _ *T) (page.Next, error) {
	id, err := noteInPath(r.Request)
	if err != nil {
		return nil, err
	}
	then := page.Done(photoPathFor(r.Principal(), id), "photo_removed")
	return namingNote(then, id), photos.Remove(r.Context(), r.Caller, in.Key, id)
}

// OfferPhoto adds the photo field to a leave sheet about a user, if the caller may add a photo.
func OfferPhoto(tx *access.Scope, user uint64, sheet *LeaveSheet) (err error) {
	sheet.TakesPhoto, err = photos.MayAddFor(tx, user)
	return err
}

// OfferPhotoAfter makes the success message offer the upload of a photo for the note that a leave sheet has just saved.
// The note is already stored, so an error only omits the offer.
func OfferPhotoAfter(r *page.Request, note attendance.Note) {
	var id uint64
	_, err := r.Read(r.Latest(), func(tx *access.Scope) (err error) {
		id, err = photos.NoteFor(tx, note)
		return err
	})
	if err != nil {
		r.Site.Log.Warn("cannot offer the photo of a note", "request", r.ID, "error", err)
		return
	}
	if id != 0 {
		r.Receipt = append(r.Receipt, page.PhotoParam, photoPathFor(r.Principal(), id))
	}
}

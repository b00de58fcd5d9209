package leave_test

import (
	"bytes"
	"fmt"
	"image/jpeg"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/photos"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func upload(p world.Parent, body string, status int, words ...string) string {
	p.T.Helper()
	//nolint:bodyclose // world.Read closes it
	response, err := p.Client.Post(p.URL+world.MothersPhoto, world.PhotoMedia, strings.NewReader(body))
	return p.Has(world.Read(p.T, response, err), status, words...)
}

func TestUndoOfADeletionNamesTheLostPhoto(t *testing.T) {
	t.Parallel()
	for _, hasPhoto := range []bool{true, false} {
		s := world.NewSchool(t)
		s.Must(world.TeacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick"}`)
		if hasPhoto {
			s.Must(world.TeacherID, "PUT /notes/1/photo", string(world.LetterFile(t)), "Content-Type", "image/jpeg")
		}
		s.Must(world.TeacherID, "DELETE /notes/1", "")
		seq := fmt.Sprint(s.StoredMeta().Seq)

		preview := s.Page(world.TeacherID, "/undo/"+seq)
		result := string(s.Must(world.TeacherID, "POST /events/"+seq+"/undo", "").Bytes)
		if strings.Contains(preview, "stays deleted") != hasPhoto ||
			strings.Contains(result, `{"what":"photo","user_id":3,"stays":true}`) != hasPhoto {
			t.Errorf("with a photo: %t; got %s and %s", hasPhoto, world.WordsOf(preview), result)
		}
	}
}

func TestAPIAddsReadsAndRemovesAPhoto(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.TeacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick"}`)
	file := string(world.LetterFile(t))
	s.Want(s.Send(world.TeacherID, "GET /notes/1/photo", ""), http.StatusNotFound, "not_found")
	s.Want(s.Send(world.TeacherID, "PUT /notes/1/photo", file), http.StatusUnsupportedMediaType, "unsupported_type")
	s.Must(world.TeacherID, "PUT /notes/1/photo", file, "Content-Type", "image/jpeg", "Idempotency-Key", world.Key1)
	second := s.Send(world.AdminID, "PUT /notes/1/photo", file, "Content-Type", "image/jpeg")
	s.Want(second, http.StatusConflict, "photo_exists")

	r := s.Must(world.AdminID, "GET /notes/1/photo?consistency=strong", "")
	size, err := jpeg.DecodeConfig(bytes.NewReader(r.Bytes))
	if err != nil || size.Width != 240 || r.Header.Get("Cache-Control") != "no-store" {
		t.Errorf("%+v, %v, headers %v", size, err, r.Header)
	}
	s.Want(s.Send(world.AniID, "GET /notes/1/photo", ""), http.StatusForbidden, "forbidden")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/audit")), "added the photo of a letter for Ani")

	s.Must(world.TeacherID, "DELETE /notes/1/photo", "")
	s.Must(world.TeacherID, "PUT /notes/1/photo", file, "Content-Type", "image/jpeg")
	s.SetClock("2026-12-23", "00:01")
	s.Node.SetUp(t, attendance.Prune{})
	clear(s.Token) // The sessions have expired.
	s.Want(s.Send(world.AdminID, "GET /notes/1/photo", ""), http.StatusGone, "photo_deleted")
	world.WantParts(t, s.Page(world.AdminID, world.AnisMonday), "With a letter. The photo was deleted on 23 Dec 2026.")
}

func TestHomeAndHealthReportFullPhotoStorage(t *testing.T) {
	t.Parallel()
	const warning = "The space for photos of letters is full."
	s := world.NewSchool(t)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin"), warning)

	// Only the description counts, so one large photo stands for all.
	err := s.Node.Machine.State().Update(func(tx *store.Tx) error {
		return tx.PutPhoto(attendance.Photo{
			NoteID: 1, State: attendance.PhotoArriving, DeleteOn: attendance.Forever - 1,
			Size: attendance.MaxSchoolPhotoBytes - attendance.MaxPhotoBytes + 1,
		}, 0)
	})
	if err != nil {
		t.Fatal(err)
	}
	world.WantParts(t, s.Page(world.AdminID, "/admin"), warning)
	world.WantParts(t, s.Page(world.AdminID, "/health"), warning)

	s.Node.SetUp(t, settings.Photos.Put(false))
	world.WantAbsent(t, s.Page(world.AdminID, "/admin"), warning)
}

func TestParentAddsAPhotoWithoutJavaScriptAndTheTeacherSeesIt(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	world.WantAbsent(t, mother.Open(world.AnisPage+"/report", http.StatusOK, "Optional."), "backups", "30 days")
	world.WantParts(t, mother.Post(world.AnisPage+"/report", world.Tiles("sick", world.Monday), http.StatusOK),
		`href="`+world.MothersPhoto+`"`)
	world.WantParts(t, mother.Open(world.MothersPhoto, http.StatusOK, "Send the photo"), `name="photo" required`)

	upload(mother, world.PhotoForm([]byte("%PDF-1.7")), http.StatusUnprocessableEntity, world.NoteArrived,
		"not a photo")
	upload(mother, world.PhotoForm(make([]byte, photos.MaxUpload)), http.StatusRequestEntityTooLarge, world.NoteArrived,
		"too large")
	upload(mother, world.PhotoForm(world.LetterFile(t))[:2000], http.StatusUnprocessableEntity, world.NoteArrived)
	upload(mother, world.PhotoForm(world.LetterFile(t)), http.StatusOK, "The photo has arrived.",
		"deleted on 21 Feb 2027")
	world.WantParts(t, mother.Open("/family", http.StatusOK), `src="`+world.MothersPhoto+`.jpg"`)

	const image = `src="/notes/1/photo.jpg"`
	for _, path := range []string{"/", "/groups/1", world.AnisMonday, "/notes/1/photo"} {
		world.WantParts(t, string(s.Follow(world.TeacherID, s.Get(world.TeacherID, path)).Bytes), image)
	}
	world.WantAbsent(t, s.Page(world.AniID, "/notes/1/photo"), image)
	s.Want(s.Get(world.AniID, "/notes/1/photo.jpg"), http.StatusForbidden, "")
	if r := s.Get(world.TeacherID, "/notes/1/photo.jpg"); r.Header.Get("Cache-Control") != "no-store" ||
		r.StatusCode != 200 {
		t.Errorf("status %d, headers %v", r.StatusCode, r.Header)
	}

	s.AddGuardian(world.AniID, "6285700001111")
	father := s.NewParent()
	father.Try(world.AnisLink.Code(), "1111", http.StatusOK, "With a letter.")
	father.Open(world.MothersPhoto+".jpg", http.StatusForbidden)
	mother.Post(world.MothersPhoto+"/remove", "key="+world.Key1, http.StatusOK, "The photo was removed.",
		"Send the photo")
}

func TestReceiptOffersThePhotoForItsNote(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	form := world.Tiles("sick", "2026-11-19", world.Monday) + "&return=/groups/1"
	saved := s.Follow(world.TeacherID, s.Form(world.TeacherID, world.AnisMonday+"/notes", form, http.StatusSeeOther))
	world.WantParts(t, string(saved.Bytes), `href="/notes/1/photo"`)

	saved = s.Follow(world.TeacherID,
		s.Form(world.TeacherID, "/history", world.Tiles("sick", world.Tuesday), http.StatusSeeOther))
	world.WantParts(t, string(saved.Bytes), `href="/notes/2/photo"`)
	world.WantAbsent(t, s.Page(world.TeacherID, "/history?did=requested&photo=//evil.example/notes/1/photo"),
		"evil.example")
}

func TestNoPageOffersAPhotoWhileTheyAreOff(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.Node.SetUp(t, settings.Photos.Put(false))
	world.WantAbsent(t, mother.Open(world.AnisPage+"/report", http.StatusOK), texttest.English(t, "photo.about"))
	receipt := mother.Post(world.AnisPage+"/report", world.Tiles("sick", world.Monday), http.StatusOK)
	world.WantAbsent(t, receipt, texttest.English(t, "photo.add"))
	upload(mother, world.PhotoForm(world.LetterFile(t)), http.StatusConflict, world.NoteArrived,
		"does not accept photos")
	s.WantCount("notes", 1)
}

package http_test

import (
	"bufio"
	"bytes"
	"fmt"
	"image/jpeg"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/picture/picturetest"
	"github.com/hadir-school/hadir/school/photos"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	photoMedia   = "multipart/form-data; boundary=letter"
	mothersPhoto = anisPage + "/notes/1/photo"
	noteArrived  = "The note itself has arrived."
)

// photoForm returns the body of the form that uploads a file.
func photoForm(file []byte) string {
	return "--letter\r\nContent-Disposition: form-data; name=\"photo\"; filename=\"a.jpg\"\r\n\r\n" +
		string(file) + "\r\n--letter--\r\n"
}

func letterFile(t *testing.T) []byte { return picturetest.JPEG(t, picturetest.Letter(320, 240, 1), 6) }

func (p parent) upload(body string, status int, words ...string) string {
	p.t.Helper()
	response, err := p.client.Post(p.url+mothersPhoto, photoMedia, strings.NewReader(body))
	return p.has(read(p.t, response, err), status, words...)
}

func TestAPIAddsReadsAndRemovesAPhoto(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(teacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick"}`)
	file := string(letterFile(t))
	s.want(s.send(teacherID, "GET /notes/1/photo", ""), http.StatusNotFound, "not_found")
	s.want(s.send(teacherID, "PUT /notes/1/photo", file), http.StatusUnsupportedMediaType, "unsupported_type")
	s.must(teacherID, "PUT /notes/1/photo", file, "Content-Type", "image/jpeg", "Idempotency-Key", key1)
	second := s.send(adminID, "PUT /notes/1/photo", file, "Content-Type", "image/jpeg")
	s.want(second, http.StatusConflict, "photo_exists")

	r := s.must(adminID, "GET /notes/1/photo?consistency=strong", "")
	size, err := jpeg.DecodeConfig(bytes.NewReader(r.body))
	if err != nil || size.Width != 240 || r.Header.Get("Cache-Control") != "no-store" {
		t.Errorf("%+v, %v, headers %v", size, err, r.Header)
	}
	s.want(s.send(aniID, "GET /notes/1/photo", ""), http.StatusForbidden, "forbidden")
	wantParts(t, wordsOf(s.page(adminID, "/admin/audit")), "added the photo of a letter for Ani")

	s.must(teacherID, "DELETE /notes/1/photo", "")
	s.must(teacherID, "PUT /notes/1/photo", file, "Content-Type", "image/jpeg")
	s.setClock("2026-12-23", "00:01")
	s.node.setUp(t, attendance.Prune{})
	clear(s.token) // The sessions have expired.
	s.want(s.send(adminID, "GET /notes/1/photo", ""), http.StatusGone, "photo_deleted")
	wantParts(t, s.page(adminID, anisMonday), "With a letter. The photo was deleted on 23 Dec 2026.")
}

func TestRetryEndsAnUploadWhoseConnectionStaysOpen(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(teacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick"}`)
	lost, err := net.Dial("tcp", strings.TrimPrefix(s.url, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer lost.Close()
	if err := lost.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	_, err = fmt.Fprintf(lost, "PUT /api/v1/notes/1/photo HTTP/1.1\r\nHost: school\r\nAuthorization: Bearer %s\r\n"+
		"Content-Type: image/jpeg\r\nContent-Length: 300000\r\nExpect: 100-continue\r\n\r\n", s.token[teacherID])
	if err != nil {
		t.Fatal(err)
	}
	responses := bufio.NewReader(lost)
	wantStatus := func(want int) {
		t.Helper()
		response, err := http.ReadResponse(responses, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		if response.StatusCode != want {
			t.Fatalf("the first upload gets status %d, want %d", response.StatusCode, want)
		}
	}
	wantStatus(http.StatusContinue) // The node has begun to read the file.

	s.must(teacherID, "PUT /notes/1/photo", string(letterFile(t)), "Content-Type", "image/jpeg")
	wantStatus(http.StatusServiceUnavailable)
}

func TestHomeAndHealthReportFullPhotoStorage(t *testing.T) {
	t.Parallel()
	const warning = "The space for photos of letters is full."
	s := newSchool(t)
	wantAbsent(t, s.page(adminID, "/admin"), warning)

	// Only the description counts, so one large photo stands for all.
	err := s.node.machine.State().Update(func(tx *store.Tx) error {
		return tx.PutPhoto(attendance.Photo{
			NoteID: 1, State: attendance.PhotoArriving, DeleteOn: attendance.Forever - 1,
			Size: attendance.MaxSchoolPhotoBytes - attendance.MaxPhotoBytes + 1,
		}, 0)
	})
	if err != nil {
		t.Fatal(err)
	}
	wantParts(t, s.page(adminID, "/admin"), warning)
	wantParts(t, s.page(adminID, "/health"), warning)

	s.node.setUp(t, settings.Photos.Put(false))
	wantAbsent(t, s.page(adminID, "/admin"), warning)
}

func TestParentAddsAPhotoWithoutJavaScriptAndTheTeacherSeesIt(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	wantAbsent(t, mother.open(anisPage+"/report", http.StatusOK, "Optional."), "backups", "30 days")
	wantParts(t, mother.post(anisPage+"/report", tiles("sick", monday), http.StatusOK), `href="`+mothersPhoto+`"`)
	wantParts(t, mother.open(mothersPhoto, http.StatusOK, "Send the photo"), `name="photo" required`)

	mother.upload(photoForm([]byte("%PDF-1.7")), http.StatusUnprocessableEntity, noteArrived, "not a photo")
	mother.upload(photoForm(make([]byte, photos.MaxUpload)), http.StatusRequestEntityTooLarge, noteArrived, "too large")
	mother.upload(photoForm(letterFile(t))[:2000], http.StatusUnprocessableEntity, noteArrived)
	mother.upload(photoForm(letterFile(t)), http.StatusOK, "The photo has arrived.", "deleted on 21 Feb 2027")
	wantParts(t, mother.open("/family", http.StatusOK), `src="`+mothersPhoto+`.jpg"`)

	const image = `src="/notes/1/photo.jpg"`
	for _, path := range []string{"/", "/groups/1", anisMonday, "/notes/1/photo"} {
		wantParts(t, string(s.follow(teacherID, s.get(teacherID, path)).body), image)
	}
	wantAbsent(t, s.page(aniID, "/notes/1/photo"), image)
	s.want(s.get(aniID, "/notes/1/photo.jpg"), http.StatusForbidden, "")
	if r := s.get(teacherID, "/notes/1/photo.jpg"); r.Header.Get("Cache-Control") != "no-store" || r.StatusCode != 200 {
		t.Errorf("status %d, headers %v", r.StatusCode, r.Header)
	}

	s.addGuardian(aniID, "6285700001111")
	father := s.newParent()
	father.try(anisLink.Code(), "1111", http.StatusOK, "With a letter.")
	father.open(mothersPhoto+".jpg", http.StatusForbidden)
	mother.post(mothersPhoto+"/remove", "key="+key1, http.StatusOK, "The photo was removed.", "Send the photo")
}

func TestReceiptOffersThePhotoForItsNote(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	form := tiles("sick", "2026-11-19", monday) + "&return=/groups/1"
	saved := s.follow(teacherID, s.form(teacherID, anisMonday+"/notes", form, http.StatusSeeOther))
	wantParts(t, string(saved.body), `href="/notes/1/photo"`)

	saved = s.follow(teacherID, s.form(teacherID, "/history", tiles("sick", tuesday), http.StatusSeeOther))
	wantParts(t, string(saved.body), `href="/notes/2/photo"`)
	wantAbsent(t, s.page(teacherID, "/history?did=requested&photo=//evil.example/notes/1/photo"), "evil.example")
}

func TestNoPageOffersAPhotoWhileTheyAreOff(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.node.setUp(t, settings.Photos.Put(false))
	wantAbsent(t, mother.open(anisPage+"/report", http.StatusOK), texttest.English(t, "photo.about"))
	receipt := mother.post(anisPage+"/report", tiles("sick", monday), http.StatusOK)
	wantAbsent(t, receipt, texttest.English(t, "photo.add"))
	mother.upload(photoForm(letterFile(t)), http.StatusConflict, noteArrived, "does not accept photos")
	s.wantCount("notes", 1)
}

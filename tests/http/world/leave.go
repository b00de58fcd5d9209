package world

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/internal/picture/picturetest"
)

const AniToday = "/people/3/days/" + Monday

// WantWords checks that the text of a page has some parts. A part that begins with "!" must be missing.
// If such a part is from ui/texts, it is looked up with package texttest.
func (s School) WantWords(who int, path string, parts ...string) {
	s.T.Helper()
	words := WordsOf(s.Page(who, path))
	for _, part := range parts {
		if text, missing := strings.CutPrefix(part, "!"); strings.Contains(words, text) == missing {
			s.T.Errorf("%s: want %q in %s", path, part, words)
		}
	}
}

// OtherDates begins the form of the sheet for sickness and leave, with the choice "Other dates".
const OtherDates = "form=leave&when=span&"

// Tiles returns the form of that sheet with some ticked days.
func Tiles(code string, days ...string) string {
	form := "form=leave&code=" + code
	for _, day := range days {
		form += "&on." + day + "=" + day
	}
	return form
}

const (
	PhotoMedia   = "multipart/form-data; boundary=letter"
	MothersPhoto = AnisPage + "/notes/1/photo"
	NoteArrived  = "The note itself has arrived."
)

// PhotoForm returns the body of the form that uploads a file.
func PhotoForm(file []byte) string {
	return "--letter\r\nContent-Disposition: form-data; name=\"photo\"; filename=\"a.jpg\"\r\n\r\n" +
		string(file) + "\r\n--letter--\r\n"
}

func LetterFile(t *testing.T) []byte { return picturetest.JPEG(t, picturetest.Letter(320, 240, 1), 6) }

// RequestLeave requests leave on the user's own page, and returns the words of the page that follows.
func (s School) RequestLeave(who int, fields string) string {
	s.T.Helper()
	sent := s.Form(who, "/history", OtherDates+fields, http.StatusSeeOther)
	return WordsOf(s.Page(who, sent.Header.Get("Location")))
}

// WantRequests checks the rows of requests on a page.
func (s School) WantRequests(who int, path string, want ...string) {
	s.T.Helper()
	var got []string
	for _, row := range RowPattern.FindAllStringSubmatch(s.Page(who, path), -1) {
		if strings.HasPrefix(row[1], "request-") {
			got = append(got, row[1]+": "+WordsOf(row[2]))
		}
	}
	if fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
		s.T.Errorf("%s has\n%q\nwant\n%q", path, got, want)
	}
}

// WantCodes checks the attendance codes of a user from Monday, 16 November on.
func (s School) WantCodes(user int, want string) {
	s.T.Helper()
	var got []string
	for i := range strings.Fields(want) {
		got = append(got, s.codes(user, fmt.Sprint("2026-11-", 16+i))...)
	}
	if strings.Join(got, " ") != want {
		s.T.Errorf("user %d has %v, want %s", user, got, want)
	}
}

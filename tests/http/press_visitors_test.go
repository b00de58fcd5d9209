//go:build !race

package http_test

import (
	"cmp"
	"image"
	"image/png"
	"maps"
	"net/http"
	"strings"

	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/http/world"
)

// visitors returns all who use the school's pages, by their role.
func (s *livedSchool) visitors(isWide bool) map[string]presstest.Visitor {
	inside, answers := world.ManagedNode.URL, s.answers()
	with := func(name, value string) map[string]string {
		more := maps.Clone(answers)
		more[name] = value
		return more
	}
	device := func(path, scope string) presstest.Visitor {
		return presstest.Visitor{Start: []string{inside + path}, Answers: with("code", s.codes[scope])}
	}
	guardian := func(origin string) presstest.Visitor {
		start := []string{origin + "/family?k=" + world.AnisLink.Code()}
		return presstest.Visitor{Start: start, Answers: with("digits", "7890")}
	}
	// A browser keeps these pages for times without a connection.
	kept := []string{
		inside + "/", inside + "/offline", inside + "/offline/roll", inside + "/kiosk/offline",
		inside + "/gate/offline",
	}

	all := map[string]presstest.Visitor{
		"administrator":    s.user(inside, world.AdminID, "/admin/people?active=false", "/recap?month=2026-11"),
		"homeroom teacher": s.user(inside, world.TeacherID),
		"subject teacher":  s.user(inside, livedSubjectTeacher),
		"front desk":       s.user(inside, livedFrontDesk),
		"principal":        s.user(inside, livedPrincipal),
		"counsellor":       s.user(inside, livedCounsellor),
		"staff":            s.user(inside, livedClerk),
		"pupil":            s.user(inside, world.AniID),
		"guardian":         guardian(inside),
		"guest":            {Start: kept, Answers: answers},
		"wall":             device("/wall", "display"),
		"kiosk":            device("/kiosk", "kiosk"),
		"gate screen":      device("/gate", "gate"),
		"pupil at home":    s.user(world.PublicOrigin, world.AniID),
		"guardian at home": guardian(world.PublicOrigin),
		"guest at home":    {Start: []string{world.PublicOrigin + "/"}, Answers: answers},
	}
	if isWide || s.hasGate {
		all["homeroom teacher at home"] = s.user(world.PublicOrigin, world.TeacherID)
	}
	if isWide && s.hasGate {
		all["front desk at home"] = s.user(world.PublicOrigin, livedFrontDesk)
		all["principal at home"] = s.user(world.PublicOrigin, livedPrincipal)
	}
	return all
}

// widerVisitors returns those whose pages change with widenPermissions.
func (s *livedSchool) widerVisitors(isWide bool) map[string]presstest.Visitor {
	inside := world.ManagedNode.URL
	all := map[string]presstest.Visitor{
		"principal": s.user(inside, livedPrincipal, "/groups/2/stand-in", "/recap?month=2026-11"),
		"stand-in":  s.user(inside, livedSubjectTeacher, "/groups/2"),
	}
	if isWide {
		all["homeroom teacher"] = s.user(inside, world.TeacherID)
	}
	return all
}

// user returns a visitor who is signed in, and opens the first page and some paths.
func (s *livedSchool) user(origin string, id int, paths ...string) presstest.Visitor {
	start := []string{origin + "/"}
	for _, path := range paths {
		start = append(start, origin+path)
	}
	signIn := &http.Cookie{Name: "hadir_session", Value: s.Token[id], Path: "/"}
	return presstest.Visitor{Start: start, Cookies: []*http.Cookie{signIn}, Answers: s.answers()}
}

// answers returns what a visitor types into blank fields. A form that needs another field is pressed all the same,
// but the pages behind it are not reached.
func (s *livedSchool) answers() map[string]string {
	var logo strings.Builder
	if err := png.Encode(&logo, image.NewGray(image.Rect(0, 0, 64, 64))); err != nil {
		s.T.Fatal(err)
	}
	const newPassword = "perahu-hijau-2718"
	return map[string]string{
		"current_password": world.TestPassword, "password": newPassword, "repeated_password": newPassword,
		"name": "Baru", "q": "Ani", "who": "Ani", "text": "Demam", "reason": "Keliru", "note": "Keliru",
		"subject": "IPA", "phone": "081000009999", "card": "0087654321", "first": "2026-12-04",
		"pick": "", "passwords": "", "confirmed": "", "confirm": "", "anyway": "",
		"corners": "-6.2009, 106.8451", "on": "2027-07-12", "serial": "CONTOH0002", "address": "10.0.0.3",
		"dated_from": livedToday + "T06:00", "dated_until": livedToday + "T07:30",
		"file":     cmp.Or(s.usbFile, "nama,nis,kelas\nZahra Contoh,269999,X-1\n"), // The field has both uses.
		"calendar": "date,name\n2027-01-01,Tahun Baru\n", "logo": logo.String(), "photo": logo.String(),
	}
}

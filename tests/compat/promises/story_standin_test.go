package promises_test

import (
	"fmt"
	"time"
)

const standInEmail = "rina@school.example"

// The results of standInAccess while the duty lasts, and on other days.
const (
	accessOnDuty  = "covered class true, other class false"
	accessOffDuty = "covered class false, other class false"
)

// nameStandIn creates a second teacher, who covers the classroom during the first teacher's leave. The leave lasts
// three days from today. The duty is entered for a month, but ends with the leave.
func (s *school) nameStandIn() {
	if !since(s.release, "0.5.0") {
		return
	}
	s.room.standIn = s.do("create a second teacher", "POST /users",
		object{"name": "Bu Rina", "email": standInEmail, "role": "teacher", "password": password}).id()
	s.expect("access of a teacher without a duty", s.standInAccess(s.site), accessOffDuty)

	leave := s.do("leave of a homeroom teacher", "POST /notes",
		object{"user_id": teacher, "first": s.date(0), "last": s.date(2), "code": "on_duty"}).id()
	body := object{
		"user_id": s.room.standIn, "kind": "stand_in", "group_id": s.room.id, "note_id": leave,
		"first": s.date(0), "last": s.date(30),
	}
	if since(s.release, "0.8.0") {
		body["runs_class"] = true
	}
	duty := s.do("name a stand-in", "POST /duties", body).id()
	s.expect("access of a stand-in", s.standInAccess(s.site), accessOnDuty)
	s.keep(fmt.Sprint("/duties/", duty))
}

// standInAccess describes the classes in which the stand-in may read today's attendance at a site.
func (s *school) standInAccess(at *site) string {
	signedIn := at.call(newRequest("POST /session", object{"email": standInEmail, "password": password}, as(guest)))
	if !signedIn.ok() {
		return "cannot sign in: " + signedIn.String()
	}

	today := at.now().Format(time.DateOnly)
	mayRead := func(user int) bool {
		line := fmt.Sprintf("GET /days?user_id=%d&from=%s&to=%s", user, today, today)
		r := at.call(newRequest(line, nil, as(text(signedIn.body, "token"))))
		return len(list(r.body, "items")) > 0
	}
	return fmt.Sprintf("covered class %t, other class %t", mayRead(s.room.pupils[0]), mayRead(pupil(0)))
}

// compareStandIn checks the permissions of the stand-in whom the release has stored.
func (g *guard) compareStandIn(when string, at *site, want string) {
	if !since(g.release, "0.5.0") {
		return
	}
	if got := g.school.standInAccess(at); got != want {
		g.add(storage, "%s: the stand-in's access is %q, want %q", when, got, want)
	}
}

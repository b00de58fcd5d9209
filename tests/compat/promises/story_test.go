package promises_test

import (
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// cast is who and what the story is about.
type cast struct {
	class, department          int
	ani                        int // a pupil with a name beyond ASCII
	pupilSignIn, teacherSignIn string
	device, revokedDevice      string
	script                     string            // an API token
	screens                    map[string]string // cookies by path
	browsers                   map[string]string // cookies by role
	room                       classroom
	kept                       keptEntries
	photo                      storedPhoto
	partialRevision            string // path of a revision that omits the start of its month
	families
}

const (
	teacher     = 1
	password    = "kelapa-7-jendela-biru"
	aniEmail    = "ani@school.example"
	aniName     = "Ani 李 O'Neil, \"Jr\""
	schoolName  = "SMA Ñusantara"
	clerkName   = "Pak Budi"
	subject     = "Matematika"
	topic       = "Pecahan"
	firstQueued = 17 // this pupil and the later ones check in only while there is no quorum
)

// pupil returns the id of a pupil of the harness.
func pupil(n int) int { return harness.FirstStudent + n }

// involved returns the people whose check-ins are decided within the story.
func (c cast) involved() []int {
	ids := []int{teacher, c.ani}
	for n := range 12 {
		ids = append(ids, pupil(n))
	}
	return ids
}

// atSchool returns a check-in with coordinates.
func atSchool(more object) object {
	more["latitude"], more["longitude"] = -6.2009123, 106.8451456
	more["accuracy_m"] = 18
	return more
}

// live lives through the story, and stops the nodes.
func (s *school) live() {
	s.history()

	s.connect()
	s.start(s.program, 0)
	s.configure()
	stream := s.listen()
	s.signInPeople()
	s.openTunnel()
	s.facts()
	s.attachPhoto()
	s.teach()
	s.addGuardians()
	s.checkInPeople()
	s.cards()
	s.printCards()
	s.machine()
	s.machineByStick()
	s.runScript()
	s.releaseNotices()
	s.decideReviews()
	s.changePeople()
	s.changeGroups()
	s.backdate()
	s.takeBack()
	s.saveRollCalls()
	s.startMidSemester()
	s.closeLargeClass()
	s.importPeople()
	s.closeMonth()
	s.counsel()
	s.awaitNotice()
	s.openLink()
	s.tellParents()
	s.comeFromHome()
	s.readAsEveryone()
	s.searchByWords()
	s.requestStatus()
	s.operate()
	s.readOwnWrites()

	s.store()
	s.loseQuorum(stream)
}

// history runs the school on some days of the past: before the kept years, within them, and within the days for
// which coordinates are kept. A release that deletes by age does so here, before anything is compared.
func (s *school) history() {
	now := s.now()
	august := func(yearsAgo, day int) time.Duration {
		return time.Date(now.Year()-yearsAgo, time.August, day, 11, 0, 0, 0, s.zone).Sub(now)
	}
	for i, then := range []struct {
		shift time.Duration
		due   deletions
	}{
		{august(7, 1), deletions{}},
		{august(2, 1), deletions{erasures: 1, announced: true}},
		{august(2, 10), deletions{erasures: 1, announced: true, oldestYear: true}},
		{-20 * day, deletions{erasures: 2, announced: true, oldestYear: true}},
	} {
		if i > 0 {
			s.skipTowards(then.shift, i == 1)
		}
		s.start(s.program, then.shift)
		if i == 0 {
			s.found()
			s.chooseKeptYears()
		}
		for n := range 3 {
			body := atSchool(object{"type": "in", "user_id": pupil(n)})
			s.do(fmt.Sprint("old check-in ", i, n), "POST /checkins", body)
		}

		s.await("the deletions of the day", func() error {
			done := deletionsIn(s.events(), now.Year()-7)
			if s.api.has("POST /users/{}/erase") && done != then.due {
				return fmt.Errorf("%+v, want %+v", done, then.due)
			}
			return nil
		})
		s.noteEvents()
		s.stop()
	}
}

// chooseKeptYears enters the usual number of school years if the binary waits for that choice, as it does after 0.8.0.
func (s *school) chooseKeptYears() {
	const name = "keep_years"
	if form := s.settingsForm(settingsPath, s.adminBrowser()); form.Has(name) && form.Get(name) == "" {
		s.saveSettings(map[string]string{name: "3"})
	}
}

// skipTowards runs the school for a moment every 350 days, because --trust-clock lets nothing expire after a longer
// gap. With located, its check-ins leave coordinates for the next start to erase.
func (s *school) skipTowards(shift time.Duration, located bool) {
	const maxSkip = 350 * day
	for shift-s.shift > maxSkip {
		s.start(s.program, s.shift+maxSkip)
		body := object{"type": "in", "user_id": pupil(0)}
		if located {
			body = atSchool(body)
		}
		s.do(fmt.Sprint("check-in of a skip ", located, (shift-s.shift)/maxSkip), "POST /checkins", body)
		s.stop()
	}
}

// deletions describes the old data that a binary has deleted.
type deletions struct {
	erasures              int // of coordinates, since the second start
	announced, oldestYear bool
}

func deletionsIn(events []any, oldestYear int) (d deletions) {
	d.oldestYear = !strings.HasPrefix(text(events[0], "at"), fmt.Sprint(oldestYear))
	for _, e := range events {
		if text(e, "type") == "locations.erased" && text(e, "at") >= fmt.Sprint(oldestYear+5, "-07-31") {
			d.erasures++
		}
		d.announced = d.announced || text(e, "data", "action") == "retention.announced"
	}
	return d
}

// readDocument reads the OpenAPI document of the running binary, and selects the document that the client follows.
func (s *school) readDocument() {
	s.own = newDocument(s.call(newRequest("GET /openapi.json", nil)).body)
	s.api = s.describe(s.own)
	s.used["GET /openapi.json"] = true
}

// found sets the school up.
func (s *school) found() {
	s.readDocument()
	s.class = int(number(list(s.read(nil, "/groups"), "items")[0], "id"))
	s.ani = s.do("create a pupil", "POST /users",
		object{"name": aniName, "email": aniEmail, "role": "student", "password": password}).id()
	s.do("add to a class", fmt.Sprint("PATCH /groups/", s.class), object{"add_members": []int{s.ani}})
	s.department = s.do("create a department", "POST /groups",
		object{"name": "Staff", "kind": "department", "members": []int{teacher}}).id()
	s.device = text(s.do("create a device", "POST /tokens", object{"name": "Gate"}).body, "token")
	s.foundClassroom()
}

func (s *school) configure() {
	s.do("sign everybody out", "DELETE /sessions?everybody=true", nil)
	s.await("a session under the new secret", func() error { // in some releases a node has that a moment later
		if err := s.SignIn(within(s.t)); err != nil {
			return err
		}
		s.catchUp()
		return s.Admin.Get(within(s.t), prefix+"/session", nil)
	})
	s.saveSettings(map[string]string{"school_name": schoolName, "export_margin": "5000"})
	if !since(s.release, "0.3.0") {
		return
	}

	s.do("count from a day", "PATCH /settings", object{"counts_from": fmt.Sprint(s.now().Year()-7, "-07-01")})
	s.keep("/settings")
	admin := s.adminBrowser()
	s.submit(letterheadPath, admin, url.Values{"place": {"Bogor"}, "principal": {"Bu Sri"}})
	s.submit(barcodesPath, admin, url.Values{"admit": {"true"}})
}

func (s *school) signInWith(label, email, password string) response {
	s.t.Helper()
	return s.try(label, "POST /session", object{"email": email, "password": password}, as(guest))
}

func (s *school) signInPeople() {
	s.pupilSignIn = text(s.signInWith("a pupil signs in", aniEmail, password).body, "token")
	signedIn := s.signInWith("a teacher signs in", harness.TeacherEmail, harness.StudentPassword)
	s.teacherSignIn = text(signedIn.body, "token")
	s.signInWith("wrong password", aniEmail, "wrong "+password)
	s.browsers = map[string]string{
		"admin":   s.adminBrowser(),
		"teacher": s.browser(harness.TeacherEmail, harness.StudentPassword),
		"pupil":   s.browser(harness.StudentEmail(0), harness.StudentPassword),
	}

	admin := s.call(newRequest("POST /session",
		object{"email": harness.AdminEmail, "password": harness.AdminPassword}, as(guest)))
	until, err := time.Parse(time.RFC3339, text(admin.body, "expires_at"))
	must(s.t, err)
	s.observe("hours of an administrator's session", until.Sub(s.now()).Round(time.Hour).Hours())
	s.do("sign out", "DELETE /session", nil, as(text(admin.body, "token")))
}

// observe keeps a result that is not a response.
func (s *school) observe(label string, value any) {
	s.responses[label] = response{body: object{"value": value}}
}

// expect records a result that the story is about. The release must have the value want.
func (s *school) expect(label, got, want string) {
	s.t.Helper()
	if got != want && s.isRelease() {
		s.t.Errorf("%s: the release has %q, and the story intends %q", label, got, want)
	}
	s.observe(label, got)
}

func (s *school) checkInPeople() {
	ani := s.pupilSignIn
	first := s.checkIn("check in", ani, atSchool(object{}))
	key := text(first.body, "key")
	s.do("repeat a check-in", "POST /checkins", atSchool(object{"type": "in"}), as(ani), withKey(key))
	s.try("reuse a key", "POST /checkins", object{"type": "out"}, as(ani), withKey(key))
	s.do("read a check-in", "GET /checkins/"+key, nil, as(ani))
	s.checkIn("duplicate", ani, atSchool(object{}))
	s.checkIn("by a teacher", s.teacherSignIn, object{"user_id": pupil(1), "location_error": "denied"})
	s.checkIn("by a device", s.device, object{"user_id": pupil(2), "latitude": -6, "longitude": 107, "accuracy_m": 5})
	s.checkIn("unknown person", s.device, object{"user_id": 987654})
	s.try("invalid check-in", "POST /checkins", object{"type": "sideways"})

	offline := func(age time.Duration, more object) object {
		more["offline"], more["client_time"] = true, s.ago(age)
		return more
	}
	s.checkIn("offline phone", ani, offline(40*time.Minute, atSchool(object{"type": "out"})))
	s.checkIn("offline phone of a teacher", s.teacherSignIn, offline(3*time.Hour, object{}))
	s.checkIn("offline phone, a day ago", s.teacherSignIn, offline(26*time.Hour, object{"type": "out"}))
	s.checkIn("offline device", s.device, offline(3*time.Hour, object{"user_id": pupil(3)}))
	for i, n := range []int{4, 4, 5, 6} {
		body := offline(10*day-time.Duration(i)*time.Minute, atSchool(object{"user_id": pupil(n)}))
		s.checkIn(fmt.Sprint("offline device, ten days ago ", i), s.device, body)
	}
}

// decideReviews decides the check-ins that wait for a person, and leaves some of them open.
func (s *school) decideReviews() {
	for _, d := range []struct{ checkIn, decision string }{
		{"offline device, ten days ago 0", "accept"},
		{"offline device, ten days ago 1", "accept"}, // which is a duplicate
		{"offline device, ten days ago 2", "reject"},
		{"offline phone of a teacher", "accept"},
	} {
		seq := int(number(s.responses[d.checkIn].body, "seq"))
		s.try("decide "+d.checkIn, fmt.Sprint("POST /reviews/", seq), object{"decision": d.decision, "note": "seen"})
	}
	s.look("GET /outages", nil)
	s.look("GET /reviews", nil)

	claim := number(s.responses["offline phone"].body, "seq")
	if s.api.has("POST /reviews") {
		s.do("decide an outage", "POST /reviews", object{"seqs": []any{claim}, "decision": "reject"})
	} else {
		s.try("decide offline phone", fmt.Sprint("POST /reviews/", claim), object{"decision": "reject"})
	}
	s.keep("/reviews")
	if s.api.takes("GET /reviews", "all") {
		s.keep("/reviews?all=true")
	}
}

func (s *school) changePeople() {
	user := func(n int) string { return fmt.Sprint("/users/", pupil(n)) }
	s.do("rename", "PATCH "+user(8), object{"name": "Renamed"})
	s.try("taken address", "POST /users", object{"name": "T", "email": aniEmail, "role": "student"})
	s.try("unknown user", "GET /users/987654", nil)

	s.do("set a password", "POST "+user(8)+"/password", object{"password": password})
	own := text(s.signInWith("the new password", harness.StudentEmail(8), password).body, "token")
	s.do("change the own password", "POST "+user(8)+"/password",
		object{"password": password + "-2", "current_password": password}, as(own))
	if s.api.has("GET /users/{}/sessions") {
		own := as(text(s.signInWith("the changed password", harness.StudentEmail(8), password+"-2").body, "token"))
		signIns := list(s.look("GET "+user(8)+"/sessions", nil, own).body, "items") // the caller's comes first
		s.do("end a session", "DELETE "+user(8)+"/sessions/"+text(signIns[0], "id"), nil, own)
	}
	s.do("end all sessions of a person", "DELETE "+user(8)+"/sessions", nil)

	s.checkIn("before leaving", s.device, atSchool(object{"user_id": pupil(10)}))
	s.do("deactivate", "DELETE "+user(9), nil)
	s.do("deactivate another", "DELETE "+user(10), nil)
	s.do("erase", "POST "+user(10)+"/erase", nil)
	s.checkIn("deactivated person", s.device, object{"user_id": pupil(9)})

	lost := s.do("create a device of a class", "POST /tokens", object{"name": "Lost", "groups": []int{s.class}})
	s.do("revoke a device", fmt.Sprint("DELETE /tokens/", lost.id()), nil)
	s.revokedDevice = text(lost.body, "token")

	s.keep("/users", "/tokens")
	for _, id := range s.involved() {
		records := fmt.Sprint("/attendances?user_id=", id)
		s.keep(fmt.Sprint("/users/", id), records, records+"&format=csv")
	}
}

func (s *school) changeGroups() {
	class := func(name string, members ...int) int {
		return s.do("create "+name, "POST /groups", object{"name": name, "kind": "class", "members": members}).id()
	}
	person := s.do("create a second pupil", "POST /users",
		object{"name": "Twice", "email": "twice@school.example", "role": "student"}).id()
	from, to := class("X-2", person), class("XI-2", []int{}...)

	promotion := object{"from": from, "to": to, "on": s.date(30)}
	s.do("promote", "POST /groups/promote", promotion)
	s.do("undo a promotion", fmt.Sprintf("DELETE /groups/%d/promotion", from), nil)
	s.do("promote again", "POST /groups/promote", promotion)
	s.do("leave a class", fmt.Sprint("PATCH /groups/", s.class), object{"remove_members": []int{pupil(12)}})
	s.do("rename a group", fmt.Sprint("PATCH /groups/", s.department), object{"name": "Teachers"})
	s.do("delete a group", fmt.Sprint("DELETE /groups/", class("Mistake", []int{}...)), nil)

	s.keep("/groups", fmt.Sprint("/groups/", s.class))
	if s.api.takes("GET /groups/{}", "date") {
		s.keep(fmt.Sprintf("/groups/%d?date=%s", to, s.date(30)))
	}
}

func (s *school) importPeople() {
	const header = "name,email,role,groups,password\n"
	s.job("import", "POST /imports", header+"New,new@school.example,student,Class 1,\nBad,bad,king,,\n")

	s.job("import of a second class", "POST /imports", header+"Twice,twice@school.example,student,Class 1,\n")
	s.do("a second class is listed", "GET /users?q=Twice", nil)
	line := fmt.Sprintf("Student 13,%s,student,,%s\n", harness.StudentEmail(13), password)
	s.job("import of another password", "POST /imports", header+line)
	s.signInWith("the password from before the import", harness.StudentEmail(13), harness.StudentPassword)
	if since(s.release, "0.8.0") {
		choices := url.Values{
			"sheets": {`{"*":{"no_header":true,"class":"Class 1"}}`}, "columns": {`{"#1":"nis","#2":"name"}`},
		}
		s.job("import without a header", "POST /imports?dry_run=true&"+choices.Encode(), "7101,Wati\n7102,Yusuf\n")
	}

	// This is the last new person, so that the ids of the others do not depend on the response.
	s.try("common password", "POST /users",
		object{"name": "S", "email": "s@school.example", "role": "student", "password": "password123"})
}

// runScript creates an API token, and uses it.
func (s *school) runScript() {
	if !since(s.release, "0.3.0") {
		return
	}
	s.script = text(s.do("create an API token", "POST /tokens", object{"name": "sync", "scope": "api"}).body, "token")
	s.do("a script reads", "GET /groups", nil, as(s.script))
	s.checkIn("by a script", s.script, object{"type": "out", "user_id": pupil(1)})
	s.try("a script creates an API token", "POST /tokens", object{"name": "more", "scope": "api"}, as(s.script))
}

// readAsEveryone reads with each role, also what the role may not read.
func (s *school) readAsEveryone() {
	own := fmt.Sprint("/users/", s.ani)
	for _, path := range []string{"/session", own, "/users", "/groups", "/logs", "/tokens"} {
		s.try("a pupil reads "+path, "GET "+path, nil, as(s.pupilSignIn))
		s.try("a guest reads "+path, "GET "+path, nil, as(guest))
	}
	for _, path := range []string{"/session", own, "/groups", "/users?q=Student+1", "/tokens"} {
		s.try("a teacher reads "+path, "GET "+path, nil, as(s.teacherSignIn))
	}
	records := fmt.Sprintf("GET /attendances?user_id=%d&from=%s&to=%s", pupil(2), s.date(-25), s.date(0))
	s.do("records of a person", records, nil)
	s.do("records as a file", records+"&format=csv", nil)
	s.job("report", "POST /reports", object{"date": s.date(0), "user_id": pupil(2)})

	s.look("GET /stats/today", nil)
	counted := s.call(newRequest("GET /stats/today?consistency=strong", nil, as(s.pupilSignIn)))
	s.observe("a pupil's figures count others", number(counted.body, "types", "attendance.accepted") > 2)
}

// readOwnWrites reads check-ins right after their responses, at the leader.
func (s *school) readOwnWrites() {
	if s.isRelease() {
		s.observe("check-ins that are not found at once", 0.0) // the promise of 0.1.0
		return
	}
	leader, _, err := s.Leader(within(s.t), "")
	s.check(err)
	missed := 0.0
	for range 20 {
		key := api.NewKey()
		s.call(newRequest("POST /checkins", object{"type": "in"}, withKey(key), atNode(leader)))
		if !s.call(newRequest("GET /checkins/"+key, nil, atNode(leader))).ok() {
			missed++
		}
	}
	s.observe("check-ins that are not found at once", missed)
}

package laws

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/http/world"
)

// This file says where the actors press and read.

// staffPages has the pages about the pupil, as templates.
var staffPages = []string{
	"/people/$pupil/days/$today", "/people/$pupil/days/$day", "/people/$pupil/days/$day?leave=sick",
	"/people/$pupil/days/$day?leave=excused", "/groups/$class/roll-call", "/groups/$class/roll-call?date=$past",
	"/people/$pupil/days/$today/slip", "/note-batches/$batch", "/groups/$group", "/groups/$class/notes",
	"/people/$pupil/guardians", "/",
}

// pagesOf returns the pages on which an actor presses during a walk.
func pagesOf(who actor) []string {
	switch who {
	case theMother:
		return []string{world.AnisPage, world.AnisPage + "?leave=sick", world.AnisPage + "?leave=excused"}
	case thePupil, theClassmate:
		return []string{"/history", "/history?leave=sick", "/check-in"}
	case theDesk:
		return append([]string{"/desk"}, staffPages...)
	case theCoach:
		return []string{"/groups/4", "/meetings/new?group_id=4", "/people/$pupil/days/$today", "/groups/4/notes",
			"/meetings/2"}
	case theOther:
		return append([]string{"/lessons/new?group_id=1"}, staffPages...)
	case theAdmin:
		return append([]string{
			"/admin/people/$pupil", "/admin/people/$pupil", "/admin/people/$pupil", "/admin/people/$teacher",
			"/admin/groups", "/admin/groups/$group", "/admin/promotion", "/admin/audit", "/admin/duties",
			"/recap?month=2026-11&group_id=$class",
		}, staffPages...)
	}
	return staffPages
}

// staffCalls has the API's writes that some of the staff may send, as templates.
var staffCalls = []string{
	`POST /notes {"user_id":$pupil,"first":"$day","last":"$until","code":"$leave","text":"$text"}`,
	`PATCH /notes/$note {"last":"$soon"}`,
	`PATCH /notes/$note {"code":"$leave","text":"$text"}`,
	`PATCH /notes/$note {"state":"approved"}`,
	`PATCH /notes/$note {"state":"withdrawn"}`,
	`DELETE /notes/$note`,
	`PUT /notes/$note/photo $photo`,
	`DELETE /notes/$note/photo`,
	`POST /note-batches {"group_ids":[$group],"first":"$day","last":"$until","code":"on_duty","text":"$text"}`,
	`PATCH /note-batches/$batch {"last":"$soon","text":"$text"}`,
	`DELETE /note-batches/$batch`,
	`POST /corrections {"user_id":$pupil,"date":"$past","code":"$mark","reason":"$reason"}`,
	`POST /corrections {"user_id":$pupil,"date":"$past","in":"07:30","reason":"$reason"}`,
	`PATCH /corrections/$correction {"code":"$mark","reason":"$reason"}`,
	`DELETE /corrections/$correction`,
	`POST /roll-calls {"group_id":$group,"date":"$past","marks":[{"user_id":$pupil,"code":"$mark"}]}`,
	`POST /roll-calls {"group_id":$class,"date":"$past","all_present":true}`,
	`DELETE /roll-calls/$roll`,
	`POST /lessons {"group_id":$group,"date":"$past","from":"08:00","until":"09:00","subject":"IPS","topic":"$text",` +
		`"first":2,"last":2,"$absence":[$pupil]}`,
	`POST /lessons {"group_id":$group,"date":"$past","from":"07:00","until":"08:00","subject":"IPS",` +
		`"present":[$pupil]}`,
	`PATCH /lessons/$lesson {"present":[],"missing":[$pupil]}`,
	`DELETE /lessons/$lesson`,
	`POST /checkins {"user_id":$pupil,"type":"in","latitude":-6.2,"longitude":$longitude,"accuracy_m":9}`,
	`POST /checkins {"user_id":$pupil,"type":"out"}`,
	`POST /guardians {"user_id":$pupil,"name":"$name","phone":"$phone"}`,
	`PATCH /guardians/$guardian {"phone":"$phone"}`,
	`DELETE /guardians/$guardian`,
	`POST /earlier-totals {"user_id":$pupil,"last":"2026-11-22","sick":2}`,
	`PATCH /earlier-totals/1 {"absent":1}`,
	`DELETE /earlier-totals/1`,
	`POST /users/$pupil/guardian-link`,
	`POST /users/$pupil/password {"password":"perahu-hijau-2718"}`,
	`PATCH /special-days/$hours {"first":"$day","last":"$until"}`,
	`POST /special-days {"name":"$name","first":"$day","kind":"off"}`,
	`POST /duties {"user_id":$teacher,"kind":"stand_in","group_id":$class,"first":"$day","last":"$until"}`,
	`POST /closings {"month":"2026-11","group_id":$class,"reason":"$reason"}`,
	`POST /events/$event/undo`,
	`POST /events/$event/undo {"reason":"$reason"}`,
}

// adminCalls has those that only an administrator may send.
var adminCalls = []string{
	`POST /groups/$group/join {"users":[$pupil],"since":"$day"}`,
	`POST /groups/$group/join {"users":[$teacher],"as_teachers":true,"since":"$soon"}`,
	`PATCH /groups/$group {"remove_members":[$pupil]}`,
	`PATCH /groups/$group {"teachers":[$teacher]}`,
	`POST /groups/promote {"from":1,"to":2,"on":"$soon"}`,
	`DELETE /groups/$class/promotion`,
	`DELETE /groups/$group`,
	`PATCH /users/$pupil {"name":"Ani $name"}`,
	`PATCH /users/$pupil {"active":true}`,
	`DELETE /users/$pupil`,
	`DELETE /users/$teacher`,
	`POST /users/$pupil/remove`,
	`PUT /users/$pupil/identifiers/card {"value":"0087654321"}`,
	`DELETE /users/$pupil/identifiers/nis`,
	`DELETE /users/$teacher/sessions`,
	`POST /users {"name":"$name","role":"student"}`,
	`POST /groups {"name":"$name","kind":"class","members":[$pupil]}`,
	`POST /groups/$class/guardian-links/replace`,
	`POST /groups/$class/printed-cards/replace`,
	`POST /assignments {"to":"group","group_id":$group,"schedule_id":1,"since":"$day"}`,
	`PATCH /settings {"counts_from":"$past"}`,
	`PATCH /duties/$duty {"last":"$day"}`,
	`DELETE /duties/$duty`,
	`DELETE /special-days/$hours`,
	`POST /imports?on=$soon&replace_phones=true ` + roster,
	`POST /imports?generate_passwords=true&replace_passwords=true ` + roster,
}

// roster is a list that moves the pupil, and adds another.
const roster = "nama,nis,kelas,no hp ortu\nAni $name,2601,X-$class,$phone\nGalih Contoh,2699,X-1,\n"

// callsOf returns the requests that an actor sends during a walk.
func callsOf(who actor) []string {
	if who == theAdmin {
		return slices.Concat(staffCalls, adminCalls)
	}
	return staffCalls
}

// pupilReads has what the API tells about the pupil.
var pupilReads = []string{
	"/notes?", "/notes?user_id=$pupil&" + observedQuery, "/notes?date=$today", "/notes/$note", "/notes/$note/photo",
	"/corrections?", "/corrections?user_id=$pupil&" + observedQuery, "/corrections/$correction",
	"/guardians?user_id=$pupil", "/guardians?group_id=$group", "/guardians/$guardian", "/attendances?" + observedQuery,
	"/attendances?format=csv&" + observedQuery, "/logs?limit=200", "/logs?user_id=$pupil", "/events/$event/undo",
	"/days?user_id=$pupil&" + observedQuery, "/recap?month=2026-11", "/recap?month=2026-12&format=csv",
	"/lessons?" + observedQuery, "/users/export", "/notices/pupils",
}

// readAboutPupil opens the pages and lists about the pupil as an actor, which checks law 2.
func (s *site) readAboutPupil(who actor) {
	seen := make(map[string]bool)
	isNew := func(address string) bool {
		defer func() { seen[address] = true }()
		return !seen[address]
	}
	for d := range dice(3) {
		for _, page := range slices.Concat(pagesOf(who), []string{"/recap/notes?group_id=$group&month=2026-12"}) {
			if address := s.expand(page, d); isNew(address) {
				s.open(who, address)
			}
		}
		for _, path := range pupilReads {
			if line := "GET " + s.expand(path, d); who.user != 0 && isNew(line) {
				s.request(who, line, "")
			}
		}
	}
}

// crawled is a site for package presstest. It is already a fork, and only its links are followed.
type crawled struct{ http.Handler }

func (c crawled) Fork(f func(presstest.Site) error) error { return f(c) }

// crawl follows the links of the site as an actor, which checks law 2. It returns a step for each kind of button.
func (s *site) crawl(who actor) (steps []Step) {
	var start []string
	for d := range dice(8) {
		for _, page := range pagesOf(who) {
			start = append(start, origin+s.expand(page, d))
		}
	}
	slices.Sort(start)
	start = slices.Compact(start)
	visitor := presstest.Visitor{Start: start, Cookies: s.cookies(who), Answers: map[string]string{"q": "Ani"}}
	breadth := presstest.Breadth{PerFamily: 1, OnlyLinks: true, Leaves: []string{"/guide"}}
	found, err := presstest.Crawl(s.t.Context(), crawled{s.watched(who)}, visitor, breadth)
	s.must(err)

	seen := make(map[string]bool)
	add := func(b presstest.Button, key string) {
		if !seen[key] && !isLeftOut(b.Action().Path) {
			steps = append(steps, Step{who: who, page: b.Page().RequestURI(), button: b.Kind()})
		}
		seen[key], seen[b.Kind()] = true, true
	}
	for _, address := range start { // These count on each of their days.
		for _, b := range s.open(who, strings.TrimPrefix(address, origin)) {
			if b.IsInMain() {
				add(b, b.Kind()+b.Action().Path+b.Values().Get("date"))
			}
		}
	}
	for _, b := range found.Unsent {
		add(b, b.Kind())
	}
	return steps
}

// SinglePresses reads the whole site as each actor, and checks law 2 for all of it. It returns a walk of one step for
// each button and each write of the API, in several variants.
func (school *School) SinglePresses(t *testing.T, variants int) (walks []Walk) {
	t.Helper()
	var faults []Fault
	school.siteFor(t, &faults).fork(func(s *site) {
		for _, who := range actors {
			steps := s.crawl(who)
			if who.user != 0 {
				s.readAPI(who)
				for _, template := range callsOf(who) {
					steps = append(steps, Step{who: who, call: template})
				}
			}
			for _, step := range steps {
				first := dice(3 * dice(0).roll(step.page+step.button+step.call))
				for n := range dice(variants) {
					step.dice = first + n
					walks = append(walks, Walk{Steps: []Step{step}})
				}
			}
		}
		s.readStreams()
	})
	for _, f := range faults {
		t.Errorf("law %d: %s\n  %s", f.Law, f.Kind, f.Text)
	}
	return walks
}

// readAPI requests every GET route of the API as an actor, with the first ids.
func (s *site) readAPI(who actor) {
	s.readAboutPupil(who)
	for _, route := range s.api.Routes() {
		path, isAPI := strings.CutPrefix(world.PlainPath(route.Path), apiPrefix)
		if !isAPI || route.Method != http.MethodGet {
			continue
		}
		if !strings.Contains(path, "{id}") {
			s.request(who, "GET "+path, "")
			continue
		}
		for id := 1; id <= 6; id++ {
			s.request(who, "GET "+strings.Replace(path, "{id}", fmt.Sprint(id), 1), "")
		}
	}
}

// reach notes that a press has used a route.
func (s *site) reach(p press) {
	if len(p.events) > 0 || len(p.changed) > 0 {
		for _, route := range p.paths {
			s.reached.Store(route, true)
		}
	}
}

// Unreached returns the routes that write, and by which no press has stored anything so far.
func (school *School) Unreached() []string {
	unreached := make(map[string]bool)
	for _, route := range school.start.api.Routes() {
		if route.Method != http.MethodGet {
			unreached[route.Method+" "+world.PlainPath(route.Path)] = true
		}
	}
	for line := range school.reached.Range {
		delete(unreached, world.FullTable().KeyOf(line.(string)))
	}
	return slices.Sorted(maps.Keys(unreached))
}

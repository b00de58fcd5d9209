package promises_test

import (
	"fmt"
	"slices"
	"strings"
)

// enterJournalDays adds two days to the month that is about to be closed. They contain the marks that depend most on
// the rules: unsure marks, leave for a part of a lesson, and a lesson that two teachers have entered.
func (s *school) enterJournalDays() {
	if !since(s.release, "0.5.0") {
		return
	}
	p, day := s.room.pupils, s.lastMonth

	// All pupils are missing from the lesson of 07:15 to 08:45, each in other circumstances.
	s.cardOn(day(16), "06:50", "in", p[0])
	s.do("journal: present without a check-in", "POST /corrections",
		object{"user_id": p[1], "date": day(16), "code": "present", "reason": "card forgotten"})
	s.do("journal: sick", "POST /notes", object{"user_id": p[2], "first": day(16), "code": "sick"})
	for i, until := range []string{"08:00", "07:55"} { // half of the lesson, and less than half
		s.cardOn(day(16), "06:50", "in", p[3+i])
		s.do("journal: leave until "+until, "POST /notes",
			object{"user_id": p[3+i], "first": day(16), "code": "excused", "from": "07:15", "until": until})
	}
	s.cardOn(day(16), "09:30", "in", p[5])
	s.do("journal: a lesson without pupils", "POST /lessons", s.lesson(day(16), object{"missing": p}))

	// Each of two teachers marks a pupil absent whom the other has marked present.
	s.do("journal: the first teacher", "POST /lessons", s.lesson(day(17), object{"present": p[:3], "missing": p[3:]}))
	second := s.lesson(day(17), object{"present": p[1:4], "missing": []int{p[0], p[4], p[5]}})
	second["teacher_id"] = s.room.standIn
	s.do("journal: the second teacher", "POST /lessons", second)
}

// signJournal marks the teaching journal of the closed month as signed, in each view. A closing stores no marks of
// lessons, so a change of their rules would change these reports. The upgrade from 0.4.0 did that.
func (s *school) signJournal() {
	if !since(s.release, "0.5.0") {
		return
	}
	month := fmt.Sprintf("/lessons?from=%s&to=%s", s.lastMonth(1), s.lastMonth(28))
	ofClass := fmt.Sprint(month, "&group_id=", s.room.id)

	var unsure []string
	for _, lesson := range list(s.read(nil, ofClass), "items") {
		for _, mark := range list(lesson, "marks") {
			if field(mark, "unsure") == true {
				unsure = append(unsure, letterOf[text(mark, "code")])
			}
		}
	}
	want := "B"
	if since(s.release, "0.9.0") { // One teacher's present mark makes the skipped lesson certain.
		want = ""
	}
	s.expect("unsure marks in the closed journal", strings.Join(unsure, " "), want)
	s.sign(ofClass)

	for _, file := range []struct{ name, path, rows string }{
		{"of the class", ofClass, "6"},
		{"by pupil", ofClass + "&view=pupils&subject=" + subject, "6"},
		{"of the first teacher", fmt.Sprint(month, "&teacher_id=", teacher), "5"},
		{"of the second teacher", fmt.Sprint(month, "&teacher_id=", s.room.standIn), "1"},
	} {
		path := file.path + "&format=csv"
		lines := list(s.do("closed journal "+file.name, "GET "+path, nil).body)
		s.expect("rows of the closed journal "+file.name, fmt.Sprint(len(lines)-1), file.rows)
		s.sign(path)
	}
}

// observedDay is the sample day on which a lesson's observations decide the attendance of five of the six pupils.
const observedDay = 6

// expectObservations checks the observations of a roll call and of a lesson in the open month.
func (s *school) expectObservations() {
	if !since(s.release, "0.5.0") {
		return
	}
	events := s.events()
	observedOn := func(day int) string {
		codes := slices.Repeat([]string{"-"}, len(s.room.pupils))
		for _, e := range events {
			fact := field(e, "data", "fact")
			n := slices.Index(s.room.pupils, int(number(fact, "user_id")))
			if n >= 0 && text(e, "data", "kind") == "observation" && text(fact, "date") == s.openMonth(day) {
				codes[n] = letterOf[text(fact, "code")]
			}
		}
		return strings.Join(codes, "")
	}
	s.expect("observations of a roll call", observedOn(1), "HHHHHH")
	s.expect("observations of a lesson", observedOn(observedDay), "-HHHAA")
}

// compareObservations deletes a lesson that the release has stored. Its observations must be deleted with it, which
// leaves only one pupil's check-in. This changes the data, so it follows the other comparisons of a site.
func (g *guard) compareObservations(when string, at *site) {
	if !since(g.release, "0.5.0") {
		return
	}
	s := g.school
	lesson := s.responses[fmt.Sprint("open month: lesson of day ", observedDay)]
	if r := at.call(newRequest(fmt.Sprint("DELETE /lessons/", lesson.id()), nil)); !r.ok() {
		g.add(storage, "%s: a lesson cannot be deleted: %s", when, r)
		return
	}

	const want = "H?????"
	if got := at.codesOf(s.room.id, text(lesson.body, "date")); got != want {
		g.add(storage, "%s: a deleted lesson leaves the attendance codes %s, want %s", when, got, want)
	}
}

package promises_test

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"
)

// classroom is a second class, whose attendance codes and marks the story knows, and an office with one clerk. It is
// zero before 0.4.0.
type classroom struct {
	id            int
	pupils        []int // six, in the order of their names
	office, clerk int
	standIn       int // a second teacher; zero before 0.5.0
}

// foundClassroom creates the people and the groups.
func (s *school) foundClassroom() {
	if !since(s.release, "0.4.0") {
		return
	}
	create := func(name, role string) int {
		email := strings.ReplaceAll(strings.ToLower(name), " ", ".") + "@school.example"
		return s.do("create "+name, "POST /users", object{"name": name, "email": email, "role": role}).id()
	}

	c := &s.room
	for n := range 6 {
		c.pupils = append(c.pupils, create(fmt.Sprint("Student ", students+n), "student"))
	}
	c.id = s.do("create a second class", "POST /groups",
		object{"name": "Class 2", "kind": "class", "members": c.pupils, "teachers": []int{teacher}}).id()
	c.clerk = create(clerkName, "teacher")
	c.office = s.do("create an office", "POST /groups",
		object{"name": "Office", "kind": "department", "members": []int{c.clerk}}).id()
}

// teach plays this morning and the last two months of the classroom. It must precede the other check-ins of today,
// which the time correction would move, too.
func (s *school) teach() {
	if !since(s.release, "0.4.0") {
		return
	}
	noon := []object{{"start": "12:00", "end": "12:30"}}
	schedule := s.do("hours with a break", "POST /schedules", object{
		"name": "With a break", "since": s.lastMonth(1), "week": week("07:00"),
		"breaks": slices.Repeat([][]object{noon}, 7),
	}).id()
	for name, group := range map[string]int{"classroom": s.room.id, "office": s.room.office} {
		s.do("hours of the "+name, "POST /assignments",
			object{"to": "group", "group_id": group, "schedule_id": schedule, "since": s.lastMonth(1)})
	}

	s.shiftMorning()
	s.ringBells()
	s.holdLesson()
	s.nameStandIn()
	s.enterOpenMonth()
	s.expectObservations()
	s.enterJournalDays()
	s.signRecap()
	s.signJournal()
	s.signTimesheet()
	s.keepJournal()
	s.replaceSecrets()
}

// enterOpenMonth enters the sample days in a month that stays open.
func (s *school) enterOpenMonth() {
	body := object{"name": "Earlier hours", "since": s.openMonth(1), "week": week("07:00")}
	s.do("earlier hours of the classroom", "POST /assignments", object{
		"to": "group", "group_id": s.room.id, "schedule_id": s.do("earlier hours", "POST /schedules", body).id(),
		"since": s.openMonth(1), "until": s.openMonth(len(sampleDays) + 1),
	})
	s.enterSampleDays("open month", s.openMonth)
}

// shiftMorning lets four pupils come at 06:50, while the clock shows 11:00 or later. An administrator corrects that.
func (s *school) shiftMorning() {
	from := s.now()
	for n, id := range s.room.pupils[:4] {
		s.do(fmt.Sprint("check-in under a wrong clock ", n), "POST /checkins",
			object{"type": "in", "user_id": id}, as(s.device))
	}
	want := "TTTTAA"
	if since(s.release, "0.5.0") {
		want = "TTTT??" // Late check-ins do not show that the gate has worked.
	}
	s.expect("letters under a wrong clock", s.codesOf(s.room.id, s.date(0)), want)

	s.proposeCorrection(from.Format(momentLayout), s.now().Format(momentLayout))
	events := s.correctTime(s.date(0) + "T06:50")

	withdrawn := slices.DeleteFunc(events, func(e any) bool { return text(e, "type") != "attendance.withdrawn" })
	s.expect("records that a shift withdraws", fmt.Sprint(len(withdrawn)), "4")
	s.expect("letters of a shifted morning", s.codesOf(s.room.id, s.date(0)), "HHHHAA")

	records := fmt.Sprint("/attendances?user_id=", s.room.pupils[0])
	var times []string
	for _, record := range list(s.read(nil, records), "items") {
		at, err := time.Parse(time.RFC3339, text(record, "timestamp"))
		must(s.t, err)
		times = append(times, at.In(s.zone).Format("15:04"))
	}
	s.expect("records of a shifted pupil", strings.Join(times, " "), "06:50")
	s.keep(records)
	for _, id := range s.room.pupils {
		s.keep(fmt.Sprintf("/days?user_id=%d&from=%s&to=%s", id, s.lastMonth(1), s.date(0)))
	}
}

// proposeCorrection proposes a time correction for the entries between two moments.
func (s *school) proposeCorrection(from, until string) {
	s.submit("/admin/clock/suggest", s.adminBrowser(), url.Values{"dated_from": {from}, "dated_until": {until}})
	s.catchUp()
}

var timeCorrectionOffer = regexp.MustCompile(`name="offer" value="([^"]+)"`)

// correctTime accepts the proposed time correction with the true moment of its first entry. It waits for the end of
// the correction, and returns all events.
func (s *school) correctTime(really string) (events []any) {
	admin := s.adminBrowser()
	page, _ := s.open("/admin/clock", admin)
	offer := timeCorrectionOffer.FindSubmatch(page.raw)
	if offer == nil {
		s.t.Fatalf("/admin/clock proposes no time correction: %s", page)
	}
	s.submit("/admin/clock/shift", admin, url.Values{"offer": {string(offer[1])}, "really": {really}})

	s.await("the end of the time correction", func() error {
		events = s.events()
		if !slices.ContainsFunc(events, func(e any) bool { return text(e, "data", "action") == "clock.shifted" }) {
			return fmt.Errorf("the last event is %v", events[len(events)-1])
		}
		return nil
	})
	s.awaitComplete() // A node notices the end of a time correction a moment later.
	return events
}

// momentLayout is that of a field of the type datetime-local.
const momentLayout = "2006-01-02T15:04"

// ringBells switches lessons on.
func (s *school) ringBells() {
	periods := []object{
		{"number": 1, "from": "07:15", "until": "08:00"},
		{"number": 2, "from": "08:00", "until": "08:45"},
	}
	bells := object{"week": slices.Repeat([][]object{periods}, 7)}
	s.do("enter bell times", "PUT /bells", bells)
	s.do("remove the bell times", "DELETE /bells", nil)
	off := s.try("a lesson without bell times", "POST /lessons", s.lesson(s.date(0), object{"state": "task"}))
	s.expect("problem of a lesson without bell times", text(off.body, "code"), "lessons_off")

	s.do("enter the bell times again", "PUT /bells", bells)
	s.do("read the bell times", "GET /bells", nil)
	s.keep("/bells")
}

// lesson completes the body of a lesson in the first two periods.
func (s *school) lesson(date string, body object) object {
	body["group_id"], body["teacher_id"] = s.room.id, teacher
	body["date"], body["subject"] = date, subject
	body["from"], body["until"] = "07:15", "08:45"
	body["first"], body["last"] = 1, 2
	return body
}

// holdLesson lets the teacher enter today's lesson. One pupil has come and skips it, and two have not come.
func (s *school) holdLesson() {
	p, own := s.room.pupils, as(s.teacherSignIn)
	mistake := s.do("a lesson by mistake", "POST /lessons", s.lesson(s.date(0), object{"state": "cancelled"}), own)
	s.do("delete a lesson", fmt.Sprint("DELETE /lessons/", mistake.id()), nil, own)

	body := s.lesson(s.date(0), object{"present": p[:2], "late": p[2:3], "missing": p[3:5], "sick": p[5:]})
	path := fmt.Sprint("/lessons/", s.do("enter a lesson", "POST /lessons", body, own).id())
	s.try("a second lesson at the same time", "POST /lessons", body, own)
	s.do("change a lesson", "PATCH "+path, object{"topic": topic}, own)
	s.expect("marks of today's lesson", marksOf(s.do("read a lesson", "GET "+path, nil, own).body), "HHTBAA")
	s.keep(path)
}

// keepJournal keeps the lessons as a list, as files and as a page.
func (s *school) keepJournal() {
	query := fmt.Sprintf("?group_id=%d&from=%s&to=%s", s.room.id, s.lastMonth(1), s.date(0))
	journal := "/lessons" + query + "&format=csv"
	var marks []string
	for _, lesson := range list(s.do("list lessons", "GET /lessons"+query, nil).body, "items") {
		marks = append(marks, marksOf(lesson))
	}
	slices.Sort(marks)
	want := "BHHHAA HHHHAA HHHHTA HHTBAA"
	if since(s.release, "0.5.0") {
		want = "BBSIBA BHHHAA HHHHAA HHHHAA HHHHAA HHHHTA HHTBAA" // with the lessons of enterJournalDays
	}
	s.expect("marks of all lessons", strings.Join(marks, " "), want)

	file := s.do("journal as a file", "GET "+journal, nil)
	s.expect("topics in the journal", fmt.Sprint(strings.Count(string(file.raw), topic)), "1")
	s.do("journal as a workbook", "GET /lessons"+query+"&format=xlsx", nil)
	s.keep("/lessons"+query, journal, journal+"&view=pupils&subject="+subject)
	s.prints = append(s.prints, "/teaching/journal"+query)
}

// replaceSecrets replaces the links and the printed cards of the class.
func (s *school) replaceSecrets() {
	s.do("a link in the classroom", fmt.Sprintf("POST /users/%d/guardian-link", s.room.pupils[0]), nil)
	s.submit(fmt.Sprintf("/admin/cards/%d/print", s.room.id), s.browsers["admin"], url.Values{})
	s.catchUp()

	for what, want := range map[string]string{"guardian-links": "1", "printed-cards": "6"} {
		r := s.do("replace "+what, fmt.Sprintf("POST /groups/%d/%s/replace", s.room.id, what), nil)
		s.expect("replaced "+what, fmt.Sprint(len(list(r.body, "user_ids"))), want)
	}
}

// letterOf maps attendance codes and lesson marks to the abbreviations that schools write.
var letterOf = map[string]string{
	"present": "H", "late": "T", "sick": "S", "excused": "I", "on_duty": "D", "absent": "A", "skipped": "B",
}

// codesOf returns an attendance code for each pupil of a class, from the recap of a date's month.
func (s *site) codesOf(class int, date string) (codes string) {
	at, err := time.Parse(time.DateOnly, date)
	must(s.t, err)
	sheets := list(s.read(nil, fmt.Sprintf("/recap?group_id=%d&month=%.7s", class, date)), "items")
	for _, row := range list(sheets[0], "rows") {
		if slices.ContainsFunc(list(row, "not_taken"), func(v any) bool { return text(v, "date") == date }) {
			codes += "?"
			continue
		}
		for _, code := range list(list(row, "days")[at.Day()-1]) {
			codes += letterOf[text(code)]
		}
	}
	return codes
}

// marksOf returns a mark for each pupil of a lesson, in the order of their ids.
func marksOf(lesson any) (marks string) {
	byID := func(a, b any) int { return int(number(a, "user_id") - number(b, "user_id")) }
	for _, mark := range slices.SortedFunc(slices.Values(list(lesson, "marks")), byID) {
		marks += letterOf[text(mark, "code")]
	}
	return marks
}

// checkClassroomIsStored fails the test if the comparisons of the exports and of the prints would miss the classroom.
func (s *school) checkClassroomIsStored() {
	if !since(s.release, "0.4.0") {
		return
	}
	isNotTaken := func(row object) bool { return row["not_taken"] == "1" || row["code"] == "unknown" }
	for d, tables := range s.stored.tables {
		if !slices.ContainsFunc(tables["attendance_days"].rows, isNotTaken) {
			s.t.Errorf("the export to %s has no day that is not taken", d)
		}
	}
	for _, word := range []string{topic, clerkName} {
		shows := func(p page) bool { return slices.Contains(s.prints, p.path) && slices.Contains(p.words, word) }
		if !slices.ContainsFunc(s.stored.pages, shows) {
			s.t.Errorf("none of the pages %q shows %q", s.prints, word)
		}
	}
}

package promises_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/hadir-school/hadir/internal/release"
)

// classDay is a day of the classroom, with the attendance codes that 0.4.0 and later releases compute for it.
type classDay struct{ name, in040, since050 string }

// codes returns the attendance codes of the day when a release has entered it.
func (d classDay) codes(r release.Release) string {
	if since(r, "0.5.0") {
		return d.since050
	}
	return d.in040
}

// sampleDays are the first days of a month of the classroom.
var sampleDays = []classDay{
	{"all present", "HHHHHH", "HHHHHH"},
	{"a roll with marks", "SITAHH", "SITAHH"},
	{"a day that is not taken", "??????", "??????"},
	{"a sick note after a roll", "HHHHHH", "SHHHHH"},
	{"cards of half of the class, a note and a lesson", "HHTAAA", "HHTHAA"},
	{"one card and a lesson", "H?????", "HHHHAA"},
	{"two sick notes", "SS????", "SS????"},
	{"a lesson as the roll", "HHHHTA", "HHHHTA"},
}

// enterSampleDays enters a day of the classroom for each source of an attendance code. day returns a date of the month.
func (s *school) enterSampleDays(month string, day func(int) string) {
	p := s.room.pupils
	roll := func(d int, marks ...object) {
		body := object{"group_id": s.room.id, "date": day(d), "all_present": true}
		body["marks"] = append([]object{}, marks...)
		r := s.do(fmt.Sprint(month, ": roll of day ", d), "POST /roll-calls", body)
		s.keep(fmt.Sprint("/roll-calls/", r.id()))
	}
	mark := func(n int, code string) object { return object{"user_id": p[n], "code": code} }
	sick := func(d, n int) {
		note := object{"user_id": p[n], "first": day(d), "code": "sick"}
		s.do(fmt.Sprint(month, ": sick on day ", d, n), "POST /notes", note)
	}
	teach := func(d int, body object) response {
		return s.do(fmt.Sprint(month, ": lesson of day ", d), "POST /lessons", s.lesson(day(d), body))
	}

	roll(1)
	roll(2, mark(0, "sick"), mark(1, "excused"), mark(2, "late"), mark(3, "absent"))
	roll(4)
	sick(4, 0)
	s.cardOn(day(5), "06:50", "in", p[0])
	s.cardOn(day(5), "06:55", "in", p[1])
	s.cardOn(day(5), "07:12", "in", p[2])
	sick(5, 1)
	teach(5, object{"present": p[1:4], "missing": []int{p[0], p[4], p[5]}})
	s.cardOn(day(6), "06:50", "in", p[0])
	teach(6, object{"present": p[:4], "missing": p[4:]})
	sick(7, 0)
	sick(7, 1)
	asRoll := teach(8, object{"present": p[:4], "late": p[4:5], "missing": p[5:], "as_roll": true})
	s.expect(month+": a lesson is the roll", fmt.Sprint(field(asRoll.body, "is_roll")), "true")

	for d, want := range sampleDays {
		s.expect(month+": letters of "+want.name, s.codesOf(s.room.id, day(d+1)), want.codes(s.release))
	}
}

// openMonth returns a date in the month before the last, which is never closed.
func (s *school) openMonth(day int) string { return monthsBefore(s.now(), 2, day) }

// compareOpenMonth compares the attendance codes of the open month. Exceptions admit only changes between A and ?.
func (g *guard) compareOpenMonth(when string, at *site) {
	s := g.school
	if !since(g.release, "0.4.0") {
		return
	}
	unseen := strings.NewReplacer("?", "A")
	for d, sample := range sampleDays {
		was := sample.codes(g.release)
		is, promise := at.codesOf(s.room.id, monthsBefore(s.stored.at, 2, d+1)), storage
		if unseen.Replace(is) != unseen.Replace(was) {
			promise = signatures
		}
		if is != was {
			g.add(promise, "%s: open month: letters of %s were %s, are %s", when, sample.name, was, is)
		}
	}
}

// signRecap enters the sample days in the last month, and closes it.
func (s *school) signRecap() {
	day := s.lastMonth
	s.enterSampleDays("last month", day)
	month := s.closeFor("classroom", s.room.id)
	for d, want := range sampleDays {
		s.expect("signed letters of "+want.name, s.codesOf(s.room.id, day(d+1)), want.codes(s.release))
	}

	recap := "/recap" + month
	s.expectRevision("recap", s.do("recap of the classroom", "GET "+recap, nil))
	s.sign(recap, recap+"&revision=1", recap+"&view=totals", recap+"&view=report_card", recap+"&format=csv")
	period := fmt.Sprintf("?group_id=%d&from=%s&to=%s", s.room.id, day(1), day(28))
	s.sign("/recap"+period, "/at-risk"+period+"&all=true", "/weeks"+period)
	for _, id := range s.room.pupils {
		s.sign(fmt.Sprintf("/days?user_id=%d&from=%s&to=%s", id, day(1), day(28)))
	}
}

// signTimesheet enters the clerk's whole day, a corrected one, leave and a missing check-out, and closes the month.
func (s *school) signTimesheet() {
	clerk, day := s.room.clerk, s.lastMonth
	s.cardOn(day(2), "07:00", "in", clerk)
	s.cardOn(day(2), "14:15", "out", clerk)
	s.do("correct a clerk's day", "POST /corrections",
		object{"user_id": clerk, "date": day(3), "in": "07:30", "out": "14:00", "reason": "card forgotten"})
	s.do("annual leave", "POST /notes",
		object{"user_id": clerk, "first": day(4), "code": "excused", "reason": "annual_leave"})
	s.cardOn(day(5), "07:00", "in", clerk)

	sheets := "/timesheets" + s.closeFor("office", s.room.office)
	r := s.do("closed timesheet", "GET "+sheets, nil)
	s.expectRevision("timesheet", r)
	totals := fields(list(r.body, "items")[0], "totals")
	for name, want := range map[string]string{
		"present": "2", "late": "1", "annual_leave": "1", "no_check_outs": "1",
		"late_minutes": "30", "left_early_minutes": "15", "break_minutes": "60", "worked_minutes": "765",
	} {
		s.expect(name+" of a closed timesheet", fmt.Sprint(totals[name]), want)
	}

	s.sign(sheets+"&view=totals", sheets+"&view=days", sheets+"&view=days&format=csv")
	s.prints = append(s.prints, fmt.Sprintf("/timesheets?user_id=%d&month=%.7s", clerk, day(1)))
}

// cardOn stores a check-in at a past time: a device delivers it now, and an administrator accepts it.
func (s *school) cardOn(date, clock, direction string, user int) {
	at, err := time.ParseInLocation(momentLayout, date+"T"+clock, s.zone)
	must(s.t, err)
	label := fmt.Sprintf("card of %d on %s at %s", user, date, clock)
	body := object{"type": direction, "user_id": user, "offline": true, "client_time": at.Format(time.RFC3339)}
	seq := number(s.do(label, "POST /checkins", body, as(s.device)).body, "seq")
	s.do("accept the "+label, fmt.Sprintf("POST /reviews/%.0f", seq), object{"decision": "accept"})
}

// closeFor closes the last month of a group, and returns the query of its sheet.
func (s *school) closeFor(name string, group int) (query string) {
	month := s.lastMonth(1)[:len("2006-01")]
	s.do("close the month of the "+name, "POST /closings", object{"month": month, "group_id": group})
	return fmt.Sprintf("?group_id=%d&month=%s", group, month)
}

// expectRevision expects one sheet, which has the first revision and its fingerprint.
func (s *school) expectRevision(name string, r response) {
	var got []string
	for _, sheet := range list(r.body, "items") {
		got = append(got, fmt.Sprint(field(sheet, "revision"), text(sheet, "fingerprint") != ""))
	}
	s.expect("revision and fingerprint of the "+name, fmt.Sprint(got), "[1 true]")
}

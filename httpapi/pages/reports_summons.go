package pages

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/risk"
	"github.com/hadir-school/hadir/ui"
)

// A summons is a printed letter that lists a pupil's absences, and invites the guardians to a meeting at school.

// maxSummonsText is the number of characters of a typed text. Longer ones would push the letter beyond its page.
const maxSummonsText = 60

func (s *Site) summonsRoutes() []auth.Route {
	params := []string{"from", "to", "letter_number", "round", "meeting_day", "meeting_time", "meeting_place"}
	p := newPage(s, "risk", readSummons, params...)
	return []auth.Route{get(summonsPath, access.Staff.About(access.Person), p.show).FromHome()}
}

// readSummons reads the letter, and the form that edits it. The form is submitted as a query, so nothing is stored.
func readSummons(r *request, d *ui.Summons) error {
	pupil, err := r.PathID()
	if err != nil {
		return err
	}
	q, lang := r.query, langOf(r.Request)
	d.Pupil, d.Rounds = pupil, ui.SummonsRounds
	missing := r.Incomplete()
	// Valid with an error: a page that refuses its query still shows whether the state is stale.
	fresh, err := r.Read(r.latest(), func(tx *access.Scope) error {
		letter, err := risk.ReadSummons(tx, pupil, q)
		if err != nil {
			return err
		}
		r.days = letter.Judged
		d.Warning = recap.Warning(missing.On(r.days), lang)
		fillSummons(d, letter, lang)
		d.Today = tx.Today().Time()
		readMeeting(q, letter, tx.Today(), d)
		return q.Done()
	})
	d.Stale = fresh.Stale
	return r.refuseQuery(err)
}

// readMeeting reads and validates the letter's number and round (first, second or a later summons), and the day, time
// and place of the meeting. The form keeps what was typed, even if it is invalid.
func readMeeting(q *input.Query, letter risk.Summons, today attendance.Day, d *ui.Summons) {
	d.Values = make(url.Values)
	for name, fallback := range map[string]string{
		"from": letter.Days.Since.String(), "to": (letter.Days.Until - 1).String(), "letter_number": "", "round": "0",
		"meeting_day": letter.Meeting.String(), "meeting_time": "08:00", "meeting_place": "",
	} {
		d.Values.Set(name, cmp.Or(strings.TrimSpace(q.Text(name)), fallback))
	}
	for _, name := range []string{"letter_number", "meeting_place"} {
		if text := d.Values.Get(name); utf8.RuneCountInString(text) > maxSummonsText {
			q.Wrong(name, invalid.TooLong, maxSummonsText)
		}
	}
	if !slices.Contains(ui.SummonsRounds, d.Values.Get("round")) {
		q.Wrong("round", invalid.Choice, strings.Join(ui.SummonsRounds, ", "))
	}
	day, err := attendance.ParseDay(d.Values.Get("meeting_day"))
	if err != nil || day < today {
		q.Wrong("meeting_day", invalid.OutOfRange)
	}
	minute, ok := attendance.ParseTypedMinute(d.Values.Get("meeting_time"))
	if !ok || minute >= attendance.DayMinutes {
		q.Wrong("meeting_time", invalid.NotMinute)
	}
	d.Meeting, d.MeetingTime = day.Time(), wallTime(minute)
}

// fillSummons copies the letter into d. NIS and NISN are the pupil's school and national numbers, and NIP is a signer's
// civil servant number. letter.Judged contains the days whose attendance was evaluated.
func fillSummons(d *ui.Summons, letter risk.Summons, lang ui.Lang) {
	u := letter.Pupil
	d.Name = u.Name
	u = u.WithoutPlaceholders()
	d.NIS, d.NISN = u.NIS, u.NISN
	d.Class, d.Guardians = letter.Class, letter.Guardians
	d.Month = dayOf(u.ID, letter.Judged.Until-1)
	d.Dates = ui.Dates{First: letter.Judged.Since.Time(), Last: (letter.Judged.Until - 1).Time()}
	d.Totals, d.Code = uiMisses(letter.Totals, lang), ui.Code(letter.Code.String())
	d.NotTaken = letter.NotTaken.Dates(lang)
	d.Months = monthsOf(letter.Dates)
	if letter.Hidden != 0 {
		d.Hidden = lang.Decimal(letter.Hidden.Days())
	}
	signer := func(role string, u attendance.User) ui.Signer {
		return ui.Signer{Role: role, Name: u.Name, NIP: u.WithoutPlaceholders().NIP}
	}
	role := "teacher"
	if letter.IsActing {
		role = "acting_teacher"
	}
	d.Signers = []ui.Signer{signer(role, letter.Teacher), signer("counsellor", letter.Counsellor)}
	d.Principal = signer("principal", letter.Principal)
}

// monthsOf groups dates by month. Three or more whole days in a row become a range, such as 7–9.
func monthsOf(dates []risk.Date) (months []ui.SummonsMonth) {
	for len(dates) > 0 {
		first, n := dates[0], 1
		month := first.Day.Month()
		// n becomes the number of consecutive whole days within the month. A day with two blocks of school hours can be
		// missed by half.
		for n < len(dates) && first.Weight == attendance.WholeDay && month.Has(dates[n].Day) &&
			dates[n] == (risk.Date{Day: first.Day + attendance.Day(n), Weight: attendance.WholeDay}) {
			n++
		}
		text := strconv.Itoa(first.Day.Time().Day())
		switch {
		case n >= 3:
			text += "–" + strconv.Itoa(dates[n-1].Day.Time().Day())
		case first.Weight < attendance.WholeDay:
			text += " (½)"
		default:
			n = 1
		}
		dates = dates[n:]

		if len(months) == 0 || !months[len(months)-1].First.Equal(month.Since.Time()) {
			months = append(months, ui.SummonsMonth{First: month.Since.Time()})
		}
		last := &months[len(months)-1]
		last.Days = append(last.Days, text)
	}
	return months
}

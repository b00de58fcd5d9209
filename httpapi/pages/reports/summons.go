package reports

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/risk"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/ui"
)

// A summons is a printed letter that lists a pupil's absences and late days, and invites the guardians to a meeting.

// maxSummonsText is the number of characters of a typed text. Longer ones would push the letter beyond its page.
const maxSummonsText = 60

func (s *Pages) summonsRoutes() []auth.Route {
	p := page.New(s.Site, "risk", s.readSummons, slices.Concat(summonsFields, []string{"print"})...)
	return []auth.Route{page.Get(paths.Summons, access.Staff.About(access.Person), p.Show).FromHome()}
}

// summonsFields are the fields of the form. day_off confirms a meeting on a day without school, and contains that day.
var summonsFields = []string{
	"from", "to", "letter_number", "round", "meeting_day", "meeting_time", "meeting_place", "day_off",
}

// readSummons reads the letter, and the form that edits it. The form is submitted as a query, so nothing is stored. Its
// Print button submits it, too, and leads to the letter alone. A printed letter thus always has the form's values.
func (s *Pages) readSummons(r *page.Request, d *Summons) error {
	pupil, err := r.PathID()
	if err != nil {
		return err
	}
	q, lang := r.Params, page.LangOf(r.Request)
	d.Pupil, d.Rounds = pupil, SummonsRounds
	prints, missing := q.Flag("print"), r.Incomplete()
	// Valid with an error: a page that refuses its query still shows whether the state is stale.
	fresh, err := r.Read(r.Latest(), func(tx *access.Scope) error {
		letter, err := risk.ReadSummons(tx, pupil, q)
		if err != nil {
			return err
		}
		r.Days = letter.Evaluated
		d.Warning = recap.Warning(missing.On(r.Days), lang)
		fillSummons(d, letter, lang)
		d.Today, d.Values = tx.Today().Time(), summonsValues(q, letter, tx.Today())
		return cmp.Or(s.addInvitation(tx, d), readMeeting(tx, q, letter, d))
	})
	d.Stale = fresh.Stale
	if err == nil && prints && d.HasLetter() {
		d.Edit = schoolday.SummonsOf(pupil) + "?" + d.Values.Encode()
	}
	return r.RefuseQuery(err)
}

// summonsValues returns the values of the form. A submitted field keeps what was typed, even if it is empty or invalid.
func summonsValues(q *input.Query, letter risk.Summons, today attendance.Day) url.Values {
	values := url.Values{
		"from": {letter.Days.Since.String()}, "to": {(letter.Days.Until - 1).String()}, "round": {"0"},
		"meeting_day": {letter.Meeting.String()}, "meeting_time": {"08:00"},
	}
	for _, name := range summonsFields {
		if q.Has(name) {
			values.Set(name, strings.TrimSpace(q.Text(name)))
		}
	}

	// A link may name a whole semester. The form then opens with the days up to today, as the letter has them.
	isSubmitted := q.Has("to") && q.Has("meeting_day")
	if letter.Days.Until > today+1 && !isSubmitted && q.Done() == nil {
		values.Set("to", today.String())
	}
	return values
}

// readMeeting validates the values of the form, and reads the day and the time of the meeting.
func readMeeting(tx *access.Scope, q *input.Query, letter risk.Summons, d *Summons) error {
	today := tx.Today()
	for _, name := range []string{"from", "to"} {
		day, err := attendance.ParseDay(d.Values.Get(name))
		if err != nil || day > today {
			q.Wrong(name, invalid.OutOfRange)
			d.IsFuture = d.IsFuture || err == nil
		}
	}
	for _, name := range []string{"letter_number", "meeting_place"} {
		if utf8.RuneCountInString(d.Values.Get(name)) > maxSummonsText {
			q.Wrong(name, invalid.TooLong, maxSummonsText)
		}
	}
	if !slices.Contains(SummonsRounds, d.Values.Get("round")) {
		q.Wrong("round", invalid.Choice, strings.Join(SummonsRounds, ", "))
	}

	day, err := attendance.ParseDay(d.Values.Get("meeting_day"))
	if err != nil || day < today || day > today+attendance.MaxDates {
		q.Wrong("meeting_day", invalid.OutOfRange)
	}
	minute, ok := attendance.ParseTypedMinute(d.Values.Get("meeting_time"))
	if !ok || minute >= attendance.DayMinutes {
		q.Wrong("meeting_time", invalid.NotMinute)
	} else if day == today && tx.Params().Zone.At(day, minute+1) <= tx.Now() {
		q.Wrong("meeting_time", invalid.OutOfRange)
	}
	if err := q.Done(); err != nil {
		return err
	}

	d.Meeting, d.MeetingTime = day.Time(), page.WallTime(minute)
	hasSchool, err := letter.HasSchool(tx, day)
	if err != nil {
		return err
	}
	d.IsDayOff = !hasSchool
	return nil
}

// addInvitation adds the button that opens a chat with the guardians, if the caller may see them.
func (s *Pages) addInvitation(tx *access.Scope, d *Summons) error {
	sees, err := tx.SeesGuardians(d.Pupil)
	if err != nil || !sees || len(d.Causes) == 0 {
		return err
	}
	settings, err := notices.StoredSettings(tx, s.ItemKeys)
	if err != nil && !errors.Is(err, items.ErrSealed) { // The text then has the default language.
		return err
	}

	about := notices.Case{Name: d.Name, Class: d.Class, School: tx.Params().School, Zone: tx.Params().Zone}
	d.Contact, err = frontdesk.ReadContact(tx, d.Pupil, d.Name, settings.Invitation(about))
	return err
}

// fillSummons copies the letter into d. NIS and NISN are the pupil's school and national numbers, and NIP is a signer's
// civil servant number. letter.Evaluated contains the days whose attendance was evaluated.
func fillSummons(d *Summons, letter risk.Summons, lang ui.Lang) {
	u := letter.Pupil
	d.Name = u.Name
	u = u.WithoutPlaceholders()
	d.NIS, d.NISN = u.NIS, u.NISN
	d.Class, d.Guardians = letter.Class, letter.Guardians
	d.Month = schoolday.DayOf(u.ID, letter.Evaluated.Until-1)
	d.Dates = ui.Dates{First: letter.Evaluated.Since.Time(), Last: (letter.Evaluated.Until - 1).Time()}
	d.Totals, d.NotTaken = schoolday.MissesView(letter.Totals, lang), letter.NotTaken.Dates(lang)
	unlessZero := func(n attendance.Halves) string {
		if n == 0 {
			return ""
		}
		return lang.Decimal(n.Days())
	}
	for _, c := range letter.Causes {
		d.Causes = append(d.Causes, SummonsCause{
			Code: ui.Code(c.Code.String()), Months: monthsOf(c.Dates),
			Hidden: unlessZero(c.Hidden), Copied: unlessZero(c.Copied),
		})
	}
	signer := func(role string, u attendance.User) Signer {
		return Signer{Role: role, Name: u.Name, NIP: u.WithoutPlaceholders().NIP}
	}
	role := "teacher"
	if letter.IsActing {
		role = "acting_teacher"
	}
	d.Signers = []Signer{signer(role, letter.Teacher), signer("counsellor", letter.Counsellor)}
	d.Principal = signer("principal", letter.Principal)
}

// monthsOf groups dates by month. Three or more whole days in a row become a range, such as 7–9.
func monthsOf(dates []risk.Date) (months []SummonsMonth) {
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
			months = append(months, SummonsMonth{First: month.Since.Time()})
		}
		last := &months[len(months)-1]
		last.Days = append(last.Days, text)
	}
	return months
}

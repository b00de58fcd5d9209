package pages

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// details are the values that a form has saved. The success message lists them below its sentence, in the order of the
// fields, and omits zero values. For example: "Ani Lestari · Sick · 4 Jan 2027 – 6 Jan 2027".
//
// Names are read without a permission check, so the ids must be those that the use case has accepted.
type details struct {
	name   string // a literal name, such as that of a holiday, a device or a deleted class
	user   uint64
	users  []uint64
	group  uint64
	groups []uint64
	label  string // key of a text, such as code.sick

	month attendance.Day        // any day of the month
	days  attendance.DayRange   // may have no end
	runs  []attendance.DayRange // further days
	times []attendance.Minute   // one time of day, or a start and an end
	hours []attendance.Hours    // school hours, with the times from which a person is late and absent
	week  attendance.Week       // the weekdays that differ from hours are listed after it
	at    attendance.Millis     // an instant, such as that of a check-in

	from, until attendance.Bound // the hours of a leave; either may be unset

	// key is the idempotency key of a command that stored a check-in or a fact (an entry such as a leave note or a
	// holiday). The person, the groups and the days are then read from that command's event, so the message shows what
	// is really stored.
	key string
}

// The details travel in a cookie. In the URL they would reach logs and the browser's history, and a link could forge
// them. The cookie is not deleted when it is read, because JavaScript fetches some pages before it opens them.
const (
	detailsCookie  = "hadir_saved"
	detailsSeconds = 60
	maxDetails     = 600 // bytes; nginx allows 4 KiB for all headers of a response
	maxNamed       = 3   // people or groups that are named; the others are only counted
	maxRuns        = 7   // further ranges of days; the leave form offers seven days
)

// naming adds details to the success message of the step then, which must call done.
func (then next) naming(d details) next {
	return func(r *request) error {
		r.details = &d
		return then(r)
	}
}

// undoable adds the button "Undo" to the success message of the step then, which must come from [next.naming]. The
// button undoes the act of the caller's command with the given idempotency key.
func (then next) undoable(key string) next {
	return func(r *request) error {
		r.undoKey = key
		return then(r)
	}
}

// sendDetails stores the details of the success message what in the browser. The form has succeeded, so an error only
// shortens the message.
func (r *request) sendDetails(what string) {
	if r.details == nil {
		return
	}
	var text string
	var decision uint64
	_, err := r.site.Node.Read(r.Context(), r.latest(), func(tx *store.ReadTx) (err error) {
		if decision, err = decisionUnder(tx, r, r.undoKey); err != nil {
			return err
		}
		if err := r.details.addDecision(tx, r); err != nil {
			return err
		}
		text, err = r.details.text(tx, langOf(r.Request))
		return err
	})
	if err != nil {
		r.site.Log.Warn("cannot read the names for a success message", "request", r.ID, "error", err)
		return
	}

	if len(text) > maxDetails {
		text = strings.ToValidUTF8(text[:maxDetails], "") + "…"
	}
	value := base64.RawURLEncoding.EncodeToString(
		fmt.Appendf(nil, "%s%d\n%s", r.detailsPrefix(what, r.Trace().Index), decision, text))
	r.SetCookie(http.Cookie{Name: detailsCookie, Value: value, Path: "/", MaxAge: detailsSeconds})
}

// readDetails adds the details and the button "Undo" to the success message in f, if the browser has them.
func (r *request) readDetails(f *ui.Form) error {
	var decision uint64
	f.Details, decision = r.receivedDetails(f.Done)
	if decision == 0 || r.Caller == nil {
		return nil
	}
	_, err := r.Read(r.latest(), func(tx *access.Scope) (err error) {
		f.Undo, err = undoButton(tx, decision, "")
		return err
	})
	return err
}

// receivedDetails returns the details of the success message what, and the seq of the decision that it offers to undo.
// Both are zero if the browser has no details for it.
func (r *request) receivedDetails(what string) (text string, decision uint64) {
	cookie, err := r.HTTP.Cookie(detailsCookie)
	if err != nil {
		return "", 0
	}
	value, err := base64.RawURLEncoding.DecodeString(cookie.Value)
	if err != nil {
		return "", 0
	}
	rest, ok := strings.CutPrefix(string(value), r.detailsPrefix(what, r.minIndex))
	number, text, _ := strings.Cut(rest, "\n")
	decision, err = strconv.ParseUint(number, 10, 63)
	if !ok || err != nil {
		return "", 0
	}
	return text, decision
}

// detailsPrefix binds details to one message and one user. Another tab or the next user of the browser therefore never
// sees them.
func (r *request) detailsPrefix(what string, index uint64) string {
	var user uint64 // It stays 0 for a guardian, whose first page has no caller.
	if r.Caller != nil {
		user = r.User.ID
	}
	return fmt.Sprintf("%s %d %d\n", what, index, user)
}

// decisionUnder returns the seq of the event that the caller's command with an idempotency key has produced. It returns
// 0 if there is no such event, or if key is "".
func decisionUnder(tx *store.ReadTx, r *request, key string) (uint64, error) {
	if key == "" {
		return 0, nil
	}
	row, isKnown, err := tx.Key(r.Principal(), key)
	if err != nil || !isKnown {
		return 0, err
	}
	return row.Seq, nil
}

// addDecision fills d from the event of the command with the key d.key, if there is such an event.
func (d *details) addDecision(tx *store.ReadTx, r *request) error {
	seq, err := decisionUnder(tx, r, d.key)
	if err != nil || seq == 0 {
		return err
	}
	event, err := tx.Event(seq)
	if err != nil {
		return err
	}

	switch detail := event.Detail.(type) {
	case attendance.Tap: // a check-in
		d.user, d.days = detail.UserID, detail.Day.Only()
	case attendance.Fact:
		d.addFact(detail)
	}
	return nil
}

// addFact adds the values of a fact that was stored or deleted.
func (d *details) addFact(fact attendance.Fact) {
	d.user, d.groups = fact.Subject(), fact.NamedGroups()
	d.days = fact.Days()
	switch c := fact.Content.(type) {
	case attendance.Note:
		d.addNote(c)
	case attendance.Duty:
		d.label = "duty." + c.Post.String()
	case attendance.Guardian:
		d.label = "relation." + c.Relation.String()
	case attendance.Lesson:
		d.name, d.times = c.Title, []attendance.Minute{c.From, c.Until}
		d.user = c.TeacherID
	case attendance.SpecialDay:
		d.name = c.Name
	case attendance.Place:
		d.name = c.Name
	}
}

// addNote adds the person, the kind, the days and the hours of a leave note.
func (d *details) addNote(n attendance.Note) {
	d.user = n.UserID
	if runs := n.Runs(); len(runs) > 0 {
		d.days, d.runs = runs[0], runs[1:]
	}
	d.from, d.until = n.From, n.Until
	d.label = "code." + n.Code.String()
	if n.Reason != 0 {
		d.label = "leavereason." + n.Reason.String()
	}
}

// text returns the details as one line.
func (d details) text(tx *store.ReadTx, lang ui.Lang) (string, error) {
	users, errUsers := listNames(lang, append([]uint64{d.user}, d.users...), namesOf(tx))
	groups, errGroups := listNames(lang, append([]uint64{d.group}, d.groups...), func(id uint64) (string, error) {
		g, err := tx.AnyGroup(id)
		if err != nil {
			return "", err
		}
		return g.Name, nil
	})
	if err := errors.Join(errUsers, errGroups); err != nil {
		return "", err
	}

	// Collect the names, then the days, and then the times. joinSome drops the empty parts.
	parts := []string{d.name, users, groups, lang.Text(d.label)}
	if d.month != 0 {
		parts = append(parts, lang.Month(d.month.Time()))
	}
	var days, times []string
	for _, run := range append([]attendance.DayRange{d.days}, d.runs...) {
		days = append(days, daysText(lang, run))
	}
	if len(d.runs) > maxRuns {
		days = []string{lang.Text("saved.others", joinSome(days[:1+maxRuns], ", "), len(d.runs)-maxRuns)}
	}
	for _, m := range d.times {
		times = append(times, lang.Time(wallTime(m)))
	}
	parts = append(parts, joinSome(days, "; "), joinSome(times, "–"))
	if d.from.Set {
		parts = append(parts, lang.Text("leave.from", lang.Time(wallTime(d.from.At))))
	}
	if d.until.Set {
		parts = append(parts, lang.Text("leave.until", lang.Time(wallTime(d.until.At))))
	}
	for _, h := range d.hours {
		clock := func(m attendance.Minute) string { return lang.Time(wallTime(m)) }
		parts = append(parts,
			lang.Text("schedule.hours", clock(h.Start), clock(h.End), clock(h.LateFrom()), clock(h.AbsentFrom)))
	}
	parts = append(parts, d.otherWeekdays(lang))
	if d.at != 0 {
		at := siteZone(tx.Params().Zone).local(d.at)
		parts = append(parts, lang.Date(at), lang.Time(at))
	}
	return joinSome(parts, " · "), nil
}

// otherWeekdays lists the weekdays whose sessions differ from the usual hours, such as "Friday 07:00–11:00".
func (d *details) otherWeekdays(lang ui.Lang) string {
	var days []string
	for i, sessions := range d.week {
		if len(sessions) == 0 || slices.Equal(sessions, d.hours) {
			continue
		}
		var times []string
		for _, h := range sessions {
			times = append(times, lang.Time(wallTime(h.Start))+"–"+lang.Time(wallTime(h.End)))
		}
		days = append(days, lang.Text(fmt.Sprint("weekday.", i))+" "+strings.Join(times, ", "))
	}
	return strings.Join(days, "; ")
}

// listNames returns the names of the first maxNamed ids, and the number of the others. It skips zeros and repetitions.
func listNames(lang ui.Lang, ids []uint64, nameOf func(uint64) (string, error)) (string, error) {
	slices.Sort(ids)
	ids = slices.DeleteFunc(slices.Compact(ids), func(id uint64) bool { return id == 0 })

	var names []string
	for _, id := range ids[:min(len(ids), maxNamed)] {
		name, err := nameOf(id)
		if err != nil {
			return "", err
		}
		names = append(names, name)
	}
	if len(ids) > maxNamed {
		return lang.Text("saved.others", joinSome(names, ", "), len(ids)-maxNamed), nil
	}
	return joinSome(names, ", "), nil
}

// daysText returns a range of days in words, or "" if it is empty or starts with the first possible day.
func daysText(lang ui.Lang, days attendance.DayRange) string {
	if days.IsEmpty() || days.Since == 0 {
		return ""
	}
	first := days.Since.Time()
	if days.Until >= attendance.NoEnd {
		return lang.Text("saved.since", lang.Date(first))
	}
	if days.Len() == 1 {
		return lang.LongDate(first)
	}
	return lang.Date(first) + " – " + lang.Date((days.Until - 1).Time())
}

// joinSome joins the parts that are not empty.
func joinSome(parts []string, separator string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), separator)
}

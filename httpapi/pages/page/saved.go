package page

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/ui"
)

// Details are the values that a form has saved. The success message lists them below its sentence, in the order of the
// fields, and omits zero values. For example: "Ani Lestari · Sick · 4 Jan 2027 – 6 Jan 2027".
//
// Names are read without a permission check, so the ids must be those that the use case has accepted.
type Details struct {
	Name   string // a literal name, such as that of a holiday, a device or a deleted class
	User   uint64
	Users  []uint64
	Group  uint64
	Groups []uint64
	Label  string // key of a text, such as code.sick

	Month attendance.Day        // any day of the month
	Days  attendance.DayRange   // may have no end
	Runs  []attendance.DayRange // further days
	Times []attendance.Minute   // one time of day, or a start and an end
	Hours []attendance.Hours    // school hours, with the times from which a person is late and absent
	Week  attendance.Week       // the weekdays that differ from hours are listed after it
	At    attendance.Millis     // an instant, such as that of a check-in

	Planned   []people.Plan // what is planned afterwards
	Cancelled []people.Plan // the plans that the form has cancelled as a side effect

	from, until attendance.Bound // the hours of a leave; either may be unset

	// Key is the idempotency key of a command that stored a check-in or a fact (an entry such as a leave note or a
	// holiday). The person, the groups and the days are then read from that command's event, so the message shows what
	// is really stored.
	Key string
}

// The details travel in a cookie. In the URL they would reach logs and the browser's history, and a link could forge
// them. The cookie is not deleted when it is read, because JavaScript fetches some pages before it opens them.
const (
	detailsCookie  = "hadir_saved"
	detailsSeconds = 60
	maxDetails     = 600 // bytes; nginx allows 4 KiB for all headers of a response
	MaxNamed       = 3   // people or groups that are named; the others are only counted
	maxRuns        = 7   // further ranges of days; the leave form offers seven days
)

// Naming adds details to the success message of the step then, which must call done.
func (then Next) Naming(d Details) Next {
	return func(r *Request) error {
		r.details = &d
		return then(r)
	}
}

// Undoable adds the button "Undo" to the success message of the step then, which must come from [Next.Naming]. The
// button undoes the act of the caller's command with the given idempotency key.
func (then Next) Undoable(key string) Next {
	return func(r *Request) error {
		r.undoKey = key
		return then(r)
	}
}

// sendDetails stores the details of the success message what in the browser. The form has succeeded, so an error only
// shortens the message.
func (r *Request) sendDetails(what string) {
	if r.details == nil {
		return
	}
	var text string
	var decision attendance.Event
	err := r.Site.ReadStructure(r.Context(), r.Latest(), func(tx structure.Reader) (err error) {
		if decision, err = r.DecisionUnder(tx, r.undoKey); err != nil {
			return err
		}
		if err := r.details.addDecision(tx, r); err != nil {
			return err
		}
		text, err = r.details.Text(tx, LangOf(r.Request))
		return err
	})
	if err != nil {
		r.Site.Log.Warn("cannot read the names for a success message", "request", r.ID, "error", err)
		return
	}

	if len(text) > maxDetails {
		text = strings.ToValidUTF8(text[:maxDetails], "") + "…"
	}
	value := base64.RawURLEncoding.EncodeToString(
		fmt.Appendf(nil, "%s%d\n%s", r.detailsPrefix(what, r.Trace().Index), decision.Seq, text))
	r.SetCookie(http.Cookie{Name: detailsCookie, Value: value, Path: "/", MaxAge: detailsSeconds})
}

// readDetails adds the details and the button "Undo" to the success message in f, if the browser has them.
func (r *Request) readDetails(f *ui.Form) error {
	var decision uint64
	f.Details, decision = r.receivedDetails(f.Done)
	if decision == 0 || r.Caller == nil {
		return nil
	}
	_, err := r.Read(r.Latest(), func(tx *access.Scope) (err error) {
		f.Undo, err = UndoButton(tx, decision, "")
		return err
	})
	return err
}

// receivedDetails returns the details of the success message what, and the seq of the decision that it offers to undo.
// Both are zero if the browser has no details for it.
func (r *Request) receivedDetails(what string) (text string, decision uint64) {
	cookie, err := r.HTTP.Cookie(detailsCookie)
	if err != nil {
		return "", 0
	}
	value, err := base64.RawURLEncoding.DecodeString(cookie.Value)
	if err != nil {
		return "", 0
	}
	rest, ok := strings.CutPrefix(string(value), r.detailsPrefix(what, r.MinIndex))
	number, text, _ := strings.Cut(rest, "\n")
	decision, err = strconv.ParseUint(number, 10, 63)
	if !ok || err != nil {
		return "", 0
	}
	return text, decision
}

// detailsPrefix binds details to one message and one user. Another tab or the next user of the browser therefore never
// sees them.
func (r *Request) detailsPrefix(what string, index uint64) string {
	var user uint64 // It stays 0 for a guardian, whose first page has no caller.
	if r.Caller != nil {
		user = r.User.ID
	}
	return fmt.Sprintf("%s %d %d\n", what, index, user)
}

// addDecision fills d from the event of the command with the key d.key, if there is such an event.
func (d *Details) addDecision(tx structure.Reader, r *Request) error {
	event, err := r.DecisionUnder(tx, d.Key)
	if err != nil {
		return err
	}

	switch detail := event.Detail.(type) {
	case attendance.Tap: // a check-in
		d.User, d.Days = detail.UserID, detail.Day.Only()
	case attendance.Fact:
		d.addFact(detail)
	}
	return nil
}

// addFact adds the values of a fact that was stored or deleted.
func (d *Details) addFact(fact attendance.Fact) {
	d.User, d.Groups = fact.Subject(), fact.NamedGroups()
	d.Days = fact.Days()
	switch c := fact.Content.(type) {
	case attendance.Note:
		d.AddNote(c)
	case attendance.Duty:
		d.Label = "duty." + c.Post.String()
	case attendance.Guardian:
		d.Label = "relation." + c.Relation.String()
	case attendance.Lesson:
		d.Name, d.Times = c.Title, []attendance.Minute{c.From, c.Until}
		d.User = c.TeacherID
	case attendance.SpecialDay:
		d.Name = c.Name
	case attendance.Place:
		d.Name = c.Name
	}
}

// AddNote adds the person, the kind, the days and the hours of a leave note.
func (d *Details) AddNote(n attendance.Note) {
	d.User = n.UserID
	if runs := n.Runs(); len(runs) > 0 {
		d.Days, d.Runs = runs[0], runs[1:]
	}
	d.from, d.until = n.From, n.Until
	d.Label = "code." + n.Code.String()
	if n.Reason != 0 {
		d.Label = "leavereason." + n.Reason.String()
	}
}

// Text returns the details as one line.
func (d Details) Text(tx structure.Reader, lang ui.Lang) (string, error) {
	users, errUsers := listNames(lang, append([]uint64{d.User}, d.Users...), NamesOf(tx))
	groups, errGroups := listNames(lang, append([]uint64{d.Group}, d.Groups...), func(id uint64) (string, error) {
		g, err := tx.AnyGroup(id)
		if err != nil {
			return "", err
		}
		return g.Name, nil
	})
	if err := errors.Join(errUsers, errGroups); err != nil {
		return "", err
	}

	// Collect the names, then the days, and then the times. JoinSome drops the empty parts.
	parts := []string{d.Name, users, groups, lang.Text(d.Label)}
	if d.Month != 0 {
		parts = append(parts, lang.Month(d.Month.Time()))
	}
	var days, times []string
	for _, run := range append([]attendance.DayRange{d.Days}, d.Runs...) {
		days = append(days, daysText(lang, run))
	}
	if len(d.Runs) > maxRuns {
		days = []string{lang.Text("saved.others", JoinSome(days[:1+maxRuns], ", "), len(d.Runs)-maxRuns)}
	}
	for _, m := range d.Times {
		times = append(times, lang.Time(WallTime(m)))
	}
	parts = append(parts, JoinSome(days, "; "), JoinSome(times, "–"))
	if d.from.Set {
		parts = append(parts, lang.Text("leave.from", lang.Time(WallTime(d.from.At))))
	}
	if d.until.Set {
		parts = append(parts, lang.Text("leave.until", lang.Time(WallTime(d.until.At))))
	}
	for _, h := range d.Hours {
		clock := func(m attendance.Minute) string { return lang.Time(WallTime(m)) }
		parts = append(parts,
			lang.Text("schedule.hours", clock(h.Start), clock(h.End), clock(h.LateFrom()), clock(h.AbsentFrom)))
	}
	parts = append(parts, d.otherWeekdays(lang))
	if d.At != 0 {
		at := Zone(tx.Params().Zone).Local(d.At)
		parts = append(parts, lang.Date(at), lang.Time(at))
	}
	planned, errPlanned := plansText(tx, lang, "plan.planned", d.Planned)
	cancelled, err := plansText(tx, lang, "plan.cancelled", d.Cancelled)
	if err := errors.Join(errPlanned, err); err != nil {
		return "", err
	}
	return JoinSome(append(parts, planned, cancelled), " · "), nil
}

// otherWeekdays lists the weekdays whose sessions differ from the usual hours, such as "Friday 07:00–11:00".
func (d *Details) otherWeekdays(lang ui.Lang) string {
	var days []string
	for i, sessions := range d.Week {
		if len(sessions) == 0 || slices.Equal(sessions, d.Hours) {
			continue
		}
		var times []string
		for _, h := range sessions {
			times = append(times, lang.Time(WallTime(h.Start))+"–"+lang.Time(WallTime(h.End)))
		}
		days = append(days, lang.Text(fmt.Sprint("weekday.", i))+" "+strings.Join(times, ", "))
	}
	return strings.Join(days, "; ")
}

// listNames returns the names of the first MaxNamed ids, and the number of the others. It skips zeros and repetitions.
func listNames(lang ui.Lang, ids []uint64, nameOf func(uint64) (string, error)) (string, error) {
	slices.Sort(ids)
	ids = slices.DeleteFunc(slices.Compact(ids), func(id uint64) bool { return id == 0 })

	var names []string
	for _, id := range ids[:min(len(ids), MaxNamed)] {
		name, err := nameOf(id)
		if err != nil {
			return "", err
		}
		names = append(names, name)
	}
	if len(ids) > MaxNamed {
		return lang.Text("saved.others", JoinSome(names, ", "), len(ids)-MaxNamed), nil
	}
	return JoinSome(names, ", "), nil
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

// JoinSome joins the parts that are not empty.
func JoinSome(parts []string, separator string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), separator)
}

// PhotoParam is a query parameter that links the steps of sending a note with a photo. The leave sheet is the form in
// which a user enters the note.
//
//   - The server saves the note, and redirects to a success message. There, PhotoParam is the path of the note's photo
//     page.
//   - leave.js uploads the photo to that path, with PhotoParam set to PhotoFromSheet.
//   - leave.js opens the success message, with PhotoParam set to photoAdded.
const (
	PhotoParam     = "photo"
	photoAdded     = "added"
	PhotoFromSheet = "sheet"
)

var isPhotoPath = regexp.MustCompile(`^(/family/[0-9]+)?/notes/[0-9]+/photo$`).MatchString

// readPhotoOffer copies PhotoParam from the request to the success message in f. The message then offers an upload, or
// says that the photo was added.
func (r *Request) readPhotoOffer(f *ui.Form) {
	value := r.Params.Text(PhotoParam)
	f.HasPhoto = value == photoAdded
	if isPhotoPath(value) {
		f.PhotoPath = value
	}
}

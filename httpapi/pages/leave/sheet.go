package leave

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/timesheet"
	"github.com/hadir-school/hadir/ui"
)

// The leave sheet is the dialog in which a user enters sickness or leave. It opens over a person's page, the user's own
// history, and the guardians' start page. It offers days as tiles, which are checkboxes, or lets the user type other
// dates. Each of these pages decides which days it offers, and what it does with the resulting note, which is the
// stored leave entry.

// NewSheet returns the sheet for a code, without its days. The code is sick or excused. in contains the values of
// a refused form, and is otherwise empty.
func NewSheet(tx *access.Scope, in ui.LeaveForm, code string) *LeaveSheet {
	sheet := &LeaveSheet{LeaveForm: in, Code: ui.Excused, Today: tx.Today().Time(), HasOtherDates: true}
	if code == attendance.Sick.String() {
		sheet.Code = ui.Sick
	}
	sheet.Kinds = []string{string(sheet.Code)}
	return sheet
}

// TakeForm moves the values and the errors of a refused form from a page to its sheet.
func TakeForm(page *ui.Inputs) ui.LeaveForm {
	in := ui.LeaveForm{Inputs: *page, ID: LeaveSheetID, Open: page.Values != nil}
	page.Values, page.Form = nil, ui.Form{Key: page.Form.Key}
	return in
}

// AddKinds offers further kinds of leave. A sheet for sickness has none.
func AddKinds(sheet *LeaveSheet, kinds ...timesheet.Kind) {
	if sheet.Code == ui.Sick {
		return
	}
	for _, kind := range kinds {
		sheet.Kinds = append(sheet.Kinds, kind.String())
	}
}

// OfferDays fills the tiles of a sheet. The caller must set sheet.Kinds first.
//
// A refused form keeps each of its days, even a day that is no longer offered. After an unknown outcome, the retry
// therefore sends the same note.
func OfferDays(tx *access.Scope, days register.LeaveDays, sheet *LeaveSheet) {
	picked, _ := pickedDays(sheet.Values) // The action has reported an invalid day.
	absent, coming := days.Absent, days.Coming
	for _, day := range picked {
		if slices.Contains(absent, day) || slices.Contains(coming, day) {
			continue
		}
		if day < tx.Today() {
			absent = append(absent, day)
		} else {
			coming = append(coming, day)
		}
	}

	// A new form preselects the most likely day. A refused form (sheet.Open) keeps the user's choice.
	tiles := func(all []attendance.Day) (tiles []LeaveDay) {
		for _, day := range slices.Sorted(slices.Values(all)) {
			isPicked := (!sheet.Open && day == days.Likely) || slices.Contains(picked, day)
			tiles = append(tiles, LeaveDay{ComingDay: ComingDayView(tx.Today(), day), IsPicked: isPicked})
		}
		return tiles
	}
	sheet.Absent, sheet.Coming = tiles(absent), tiles(coming)
	sheet.Covered = uiCovers(days.Covered)
	if !sheet.Open {
		sheet.Values = url.Values{"first": {cmp.Or(days.Likely, tx.Today()).String()}}
	}
	if len(absent)+len(coming) == 0 {
		sheet.Values.Set("when", OtherDates)
	}

	// For each kind of leave, list the sessions that the person has attended, but whose attendance code the leave would
	// replace, so that the sheet can warn about them.
	sheet.Overruled = make(map[string][]OverruledSession)
	for _, kind := range sheet.Kinds {
		for _, s := range days.Overruled(parseLeaveKind(kind)) {
			session := OverruledSession{Day: s.Day.String(), Number: s.Number, Code: ui.Code(s.Code.String())}
			sheet.Overruled[kind] = append(sheet.Overruled[kind], session)
		}
	}
}

// uiCovers returns the days that already have leave. It joins consecutive days with the same leave.
func uiCovers(covers []register.Cover) (all []ui.CoveredDays) {
	var previous register.Cover
	for _, c := range covers {
		if c.Day != previous.Day+1 || c.Code != previous.Code || c.State != previous.State {
			all = append(all, ui.CoveredDays{Code: ui.Code(c.Code.String()), State: c.State.String()})
			all[len(all)-1].First = c.Day.Time()
		}
		all[len(all)-1].Last = c.Day.Time()
		previous = c
	}
	return all
}

// uiRunsWithin is like schoolday.RunsView, for the part of a note on some of its dates.
func uiRunsWithin(n attendance.Note, dates attendance.Dates) []ui.Dates {
	return schoolday.RunsView(n.WithDates(dates))
}

// ComingDayView converts day for display, with its distance from today in days.
func ComingDayView(today, day attendance.Day) ComingDay {
	return ComingDay{Date: day.Time(), FromToday: int(day - today)}
}

// parseLeaveKind returns the code and the reason of a kind, such as sick or annual_leave. The code is 0 if the kind is
// unknown.
func parseLeaveKind(kind string) (attendance.Code, attendance.NoteReason) {
	if reason, _ := attendance.ParseNoteReason(kind); reason != 0 && !reason.IsDeparture() {
		return reason.Code(), reason
	}
	code, _ := attendance.ParseCode(kind)
	return code, 0
}

// pickedDays returns the days of the ticked tiles.
func pickedDays(values url.Values) (days []attendance.Day, _ error) {
	for name := range values {
		if !strings.HasPrefix(name, dayBox) {
			continue
		}
		day, err := page.ReadDay(values, name)
		if err != nil || len(days) == maxTiles {
			return nil, invalid.New("when", invalid.NotDay)
		}
		days = append(days, day)
	}
	return days, nil
}

// ReadNote returns the note of a submitted sheet, without its user and state. It covers exactly the ticked days or the
// typed dates.
func ReadNote(f *page.Form) (attendance.Note, error) {
	days, err := pickedDays(f.Values)
	if err != nil {
		return attendance.Note{}, err
	}
	isOtherDates := f.Get("when") == OtherDates
	// The user must either check tiles or type dates.
	if isOtherDates == (len(days) > 0) {
		return attendance.Note{}, invalid.New("when", invalid.Missing)
	}

	fields := Note(f, "session")
	fields["code"] = cmp.Or(f.Get("kind"), f.Get("code"))
	if code, reason := parseLeaveKind(f.Get("kind")); reason != 0 {
		fields["code"], fields["reason"] = code.String(), reason.String()
	}
	if isOtherDates {
		return fields.Note()
	}

	dates, gaps := attendance.DatesOf(days...)
	fields["first"], fields["last"] = dates.First.String(), dates.Last.String()
	note, err := fields.Note()
	if err != nil {
		return attendance.Note{}, err
	}
	if gaps != "" && note.HasHours() { // "From 11:00" could mean each run of days, or only the first day.
		return attendance.Note{}, invalid.New("runs", invalid.Conflict, "from")
	}
	note.Gaps = gaps
	return note, nil
}

// Create stores the note of a sheet, and returns it as the details of the success message.
func Create(r *page.Request, in *page.Form, user uint64, state attendance.NoteState) (page.Details, error) {
	note, err := ReadNote(in)
	if err != nil {
		return page.Details{}, err
	}
	note.UserID, note.State = user, state

	note, err = register.EnterLeave(r.Context(), r.Caller, in.KeyFor("note"), note, in.Get("confirmed"))
	if err != nil {
		return page.Details{}, err
	}
	OfferPhotoAfter(r, note)
	return NoteDetails(note), nil
}

// AskAboutOverlap handles the error of a sheet's action. If some of the days already have leave, the sheet stays open,
// and asks whether to save the note all the same. Any other error is returned.
func AskAboutOverlap(r *page.Request, in *page.Form, err error) (page.Next, error) {
	overlap, ok := errors.AsType[register.OverlapError](err)
	if !ok {
		return nil, err
	}
	r.Inputs.Form.Key = in.Key
	r.Inputs.Form.Overlap = &ui.Overlap{Days: uiCovers(overlap.Covers), Confirmation: overlap.Confirmation()}
	return page.Stay(http.StatusOK), nil
}

// NoteDetails returns the details of a note.
func NoteDetails(note attendance.Note) (d page.Details) {
	d.AddNote(note)
	return d
}

const (
	dayBox   = "on."                  // the field of a day's tile, followed by its date
	maxTiles = attendance.MaxGaps + 1 // limit on the checked tiles of a submitted form
)

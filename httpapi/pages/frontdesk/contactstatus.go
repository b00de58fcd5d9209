package frontdesk

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// ContactStatuses records whether the parents of missing pupils were told. An open item is a status that needs a
// person's action, for example because the message failed or the pupil has no guardian's number.
//
// A page calls Keep inside its read transaction. It calls Complete after the transaction, because that may require a
// request to the leader.
type ContactStatuses struct {
	all    notices.ContactStatuses
	zone   page.Zone
	today  attendance.Day
	mayFix map[uint64]bool     // by pupil: the caller may correct a doubtful or missing number
	days   map[pupilDay]string // path of the pupil's page for that day; "" if the caller may not open it

	contacts map[uint64]*ui.ContactButton // by pupil with an open item

	report func() *notices.Report // returns why messages are delayed; asks the leader at most once
}

type pupilDay struct {
	pupil uint64
	day   attendance.Day
}

// NewContactStatuses returns empty contact statuses, which are valid only during the request r.
func (s *Pages) NewContactStatuses(r *page.Request) *ContactStatuses {
	return &ContactStatuses{report: sync.OnceValue(func() *notices.Report {
		return s.Notices.LeadersReport(r.Context())
	})}
}

// Keep stores the statuses, and reads everything else that their rows need from tx.
func (t *ContactStatuses) Keep(tx *access.Scope, all notices.ContactStatuses) (err error) {
	t.all, t.mayFix = slices.Clone(all), make(map[uint64]bool)
	t.zone, t.today = page.Zone(tx.Params().Zone), tx.Today()
	t.days = make(map[pupilDay]string)
	if err := t.readContacts(tx); err != nil {
		return err
	}
	for i, status := range all {
		t.all[i].Pupil = tx.NameInClass(status.UserID, status.Pupil)
		if t.days[pupilDay{status.UserID, status.Day}], err = schoolday.OpenDayOf(tx, status.UserID,
			status.Day); err != nil {
			return err
		}
		if !status.DoubtsNumber() {
			continue
		}
		if t.mayFix[status.UserID], err = tx.ChangesGuardians(status.UserID); err != nil {
			return err
		}
	}
	return nil
}

// readContacts reads the buttons that contact the guardians of the open items, as far as the caller may see them.
func (t *ContactStatuses) readContacts(tx *access.Scope) error {
	open := t.all.Open()
	b := Rows{Tx: tx, tooMany: len(open) > maxContacts}
	t.contacts = make(map[uint64]*ui.ContactButton)
	for _, status := range open {
		var pupil register.Member
		pupil.ID, pupil.Name = status.UserID, status.Pupil
		contact, err := b.anyContact(pupil, "")
		if err != nil {
			return err
		}
		t.contacts[status.UserID] = contact
	}
	return nil
}

// readContactStatuses reads the contact statuses of the missing pupils in some class lists, and all open items of the
// caller.
func (s *Pages) readContactStatuses(tx *access.Scope, rolls []register.Roll, t *ContactStatuses) error {
	all, err := s.Notices.ContactStatuses(tx, rolls)
	if err != nil {
		return err
	}
	return t.Keep(tx, all)
}

// Complete adds the holds: the reasons why the leader is delaying a message. It asks the leader only while a message
// waits to be sent.
func (t *ContactStatuses) Complete() {
	if t.all.NeedHolds() {
		t.all.ApplyHolds(t.report())
	}
}

// Annotate notes beside each missing pupil of some lists whether the parents were told.
func (t *ContactStatuses) Annotate(lists ...[]Pupil) {
	type row struct {
		user    uint64
		date    string
		session uint8
	}
	byRow := make(map[row]notices.ContactStatus, len(t.all))
	for _, status := range t.all {
		byRow[row{status.UserID, status.Day.String(), status.Session}] = status
	}

	for _, list := range lists {
		for i := range list {
			p := &list[i]
			status, ok := byRow[row{p.User, p.Date, max(p.Session, 1)}]
			if ok && p.Code == ui.Code(attendance.Absent.String()) {
				p.Told = t.told(status)
			}
		}
	}
}

// told converts a status to the note that a pupil's row shows.
func (t *ContactStatuses) told(status notices.ContactStatus) Told {
	return Told{
		Status: string(status.Status), At: t.zone.Local(status.ToldAt), IsOpen: status.Status.IsOpen(),
		IsUnsure:       status.Status == notices.StatusFailed && status.Message().Unsure > 0,
		IsOnlyAccepted: status.IsOnlyAccepted, WasEnteredLate: status.WasEnteredLate(),
	}
}

// maxUntoldNames bounds the names in the summary of the open items.
const maxUntoldNames = 3

// Untold returns the summary of the open items, with at most maxRows rows. The latest days come first, and
// within a day the pupils without a guardian's number come last. back is the path of the page that shows the rows.
func (t *ContactStatuses) Untold(maxRows int, back string) (u Untold) {
	open := t.all.Open()
	names.Sort(open, func(status notices.ContactStatus) string { return status.Pupil })
	slices.SortStableFunc(open, func(a, b notices.ContactStatus) int {
		return cmp.Or(cmp.Compare(b.Day, a.Day),
			schoolday.OneIf(a.Status == notices.StatusNoNumber)-schoolday.OneIf(b.Status == notices.StatusNoNumber))
	})

	isCounted := make(map[uint64]bool)
	for _, status := range open {
		if !isCounted[status.UserID] && len(u.Names) < maxUntoldNames {
			u.Names = append(u.Names, status.Pupil)
		}
		isCounted[status.UserID] = true
		if len(u.Rows) < maxRows {
			u.Rows = append(u.Rows, t.row(status, back))
		}
	}
	u.Pupils, u.Unnamed = len(isCounted), len(isCounted)-len(u.Names)
	return u
}

// row returns the row of an open item, with its buttons.
func (t *ContactStatuses) row(status notices.ContactStatus, back string) UntoldRow {
	message := status.Message()
	row := UntoldRow{
		Subject: Subject{User: status.UserID, Date: status.Day.String(), Session: status.Session, Back: back},
		Told:    t.told(status), Name: status.Pupil, Class: status.Class,
		Type: message.Type(), Fault: message.Fault, Unsure: message.Unsure > 0, Holds: holds(t.zone, status.Holds),
		MaySend: status.MaySend(), DayPath: t.days[pupilDay{status.UserID, status.Day}],
		Contact: t.contacts[status.UserID], IsPresent: status.IsPresent,
	}
	if status.Day != t.today {
		row.OtherDay = status.Day.Time()
	}
	if status.DoubtsNumber() {
		row.Numbers, row.MayFix = fmt.Sprintf("/people/%d/guardians", status.UserID), t.mayFix[status.UserID]
	}
	return row
}

// ReadOwnContactStatuses reads the open items for the caller's first page. An administrator gets only the items that
// might not reach a teacher in time; see notices.ContactStatuses.Unattended.
func (s *Pages) ReadOwnContactStatuses(tx *access.Scope, t *ContactStatuses) error {
	err := tx.NeedToTellParents()
	if errors.Is(err, access.ErrNoDuty) {
		return nil
	}

	// Without a messaging gateway, absent pupils get no message, so the class lists are not needed. Only messages that
	// are already stored can then be open items.
	var rolls []register.Roll
	if err == nil && s.hasGateway(tx) {
		rolls, err = s.Rolls.All(tx)
	}
	if err != nil {
		return err
	}

	if err := s.readContactStatuses(tx, rolls, t); err != nil || tx.Viewer.Role != attendance.Admin {
		return err
	}
	t.all, err = t.all.Unattended(tx)
	return err
}

// answerButton handles the buttons of an open item: send the message, discard it, or record that the parents were told.
func (s *Pages) answerButton(r *page.Request, in *page.Form, _ *page.NoView) (page.Next, error) {
	back, errBack := schoolday.Back(in)
	user, errUser := r.PathID()
	day, errDay := page.ReadDay(in.Values, "date")
	session, errSession := in.Session()
	if err := cmp.Or(errBack, errUser, errDay, errSession); err != nil {
		return nil, err
	}

	a := notices.Answer{
		PupilSession: notices.PupilSession{UserID: user, Day: day, Session: session}, Act: notices.Act(in.Get("act")),
	}
	changed, err := s.Notices.Answer(r.Context(), r.Caller, in.Key, a)
	if err != nil {
		return nil, err
	}
	what := "notices_discarded"
	switch {
	case changed == 0:
		what = "notices_unchanged"
	case a.Act == notices.Send:
		what = "notices_released"
	case a.Act == notices.Told:
		what = "notices_told"
	}
	return schoolday.AfterButton(back, what).Naming(page.Details{User: user, Days: day.Only()}), nil
}

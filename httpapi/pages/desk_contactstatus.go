package pages

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// contactStatuses records whether the parents of missing pupils were told. An open item is a status that needs a
// person's action, for example because the message failed or the pupil has no guardian's number.
//
// A page calls keep inside its read transaction. It calls complete after the transaction, because that may require a
// request to the leader.
type contactStatuses struct {
	all    notices.ContactStatuses
	zone   siteZone
	today  attendance.Day
	mayFix map[uint64]bool     // by pupil: the caller may correct a doubtful or missing number
	days   map[pupilDay]string // results of openDayOf

	contacts map[uint64]*ui.ContactButton // by pupil with an open item

	report func() *notices.Report // asks the leader at most once
}

type pupilDay struct {
	pupil uint64
	day   attendance.Day
}

func (s *Site) newContactStatuses(r *request) *contactStatuses {
	return &contactStatuses{report: sync.OnceValue(func() *notices.Report {
		return s.Notices.LeadersReport(r.Context())
	})}
}

// keep stores the statuses, and reads everything else that their rows need from tx.
func (t *contactStatuses) keep(tx *access.Scope, all notices.ContactStatuses) (err error) {
	t.all, t.mayFix = slices.Clone(all), make(map[uint64]bool)
	t.zone, t.today = siteZone(tx.Params().Zone), tx.Today()
	t.days = make(map[pupilDay]string)
	if err := t.readContacts(tx); err != nil {
		return err
	}
	for i, one := range all {
		t.all[i].Pupil = tx.NameInClass(one.UserID, one.Pupil)
		if t.days[pupilDay{one.UserID, one.Day}], err = openDayOf(tx, one.UserID, one.Day); err != nil {
			return err
		}
		if !one.DoubtsNumber() {
			continue
		}
		if t.mayFix[one.UserID], err = tx.ChangesGuardians(one.UserID); err != nil {
			return err
		}
	}
	return nil
}

// readContacts reads the buttons that contact the guardians of the open items, as far as the caller may see them.
func (t *contactStatuses) readContacts(tx *access.Scope) error {
	open := t.all.Open()
	b := rows{tx: tx, tooMany: len(open) > maxContacts}
	t.contacts = make(map[uint64]*ui.ContactButton)
	for _, one := range open {
		var pupil register.Member
		pupil.ID, pupil.Name = one.UserID, one.Pupil
		contact, err := b.anyContact(pupil, "")
		if err != nil {
			return err
		}
		t.contacts[one.UserID] = contact
	}
	return nil
}

// readContactStatuses reads the contact statuses of the missing pupils in some class lists, and all open items of the
// caller.
func (s *Site) readContactStatuses(tx *access.Scope, rolls []register.Roll, t *contactStatuses) error {
	all, err := s.Notices.ContactStatuses(tx, rolls)
	if err != nil {
		return err
	}
	return t.keep(tx, all)
}

// complete adds the holds: the reasons why the leader is delaying a message. It asks the leader only while a message
// waits to be sent.
func (t *contactStatuses) complete() {
	if t.all.NeedHolds() {
		t.all.ApplyHolds(t.report())
	}
}

// annotate notes beside each missing pupil of some lists whether the parents were told.
func (t *contactStatuses) annotate(lists ...[]ui.Pupil) {
	type row struct {
		user    uint64
		date    string
		session uint8
	}
	byRow := make(map[row]notices.ContactStatus, len(t.all))
	for _, one := range t.all {
		byRow[row{one.UserID, one.Day.String(), one.Session}] = one
	}

	for _, list := range lists {
		for i := range list {
			p := &list[i]
			one, ok := byRow[row{p.User, p.Date, max(p.Session, 1)}]
			if ok && p.Code == ui.Code(attendance.Absent.String()) {
				p.Told = t.told(one)
			}
		}
	}
}

func (t *contactStatuses) told(one notices.ContactStatus) ui.Told {
	return ui.Told{
		Status: string(one.Status), At: t.zone.local(one.ToldAt), IsOpen: one.Status.IsOpen(),
		IsUnsure: one.Status == notices.StatusFailed && one.Message().Unsure > 0, IsOnlyAccepted: one.IsOnlyAccepted,
		WasEnteredLate: one.WasEnteredLate(),
	}
}

// maxUntoldNames bounds the names in the summary of the open items.
const maxUntoldNames = 3

// untold returns the summary of the open items, with at most maxRows rows. The latest days come first, and within a day
// the pupils without a guardian's number come last. back is the path of the page that shows the rows.
func (t *contactStatuses) untold(maxRows int, back string) (u ui.Untold) {
	open := t.all.Open()
	names.Sort(open, func(one notices.ContactStatus) string { return one.Pupil })
	slices.SortStableFunc(open, func(a, b notices.ContactStatus) int {
		return cmp.Or(cmp.Compare(b.Day, a.Day),
			oneIf(a.Status == notices.StatusNoNumber)-oneIf(b.Status == notices.StatusNoNumber))
	})

	isCounted := make(map[uint64]bool)
	for _, one := range open {
		if !isCounted[one.UserID] && len(u.Names) < maxUntoldNames {
			u.Names = append(u.Names, one.Pupil)
		}
		isCounted[one.UserID] = true
		if len(u.Rows) < maxRows {
			u.Rows = append(u.Rows, t.row(one, back))
		}
	}
	u.Pupils, u.Unnamed = len(isCounted), len(isCounted)-len(u.Names)
	return u
}

func (t *contactStatuses) row(one notices.ContactStatus, back string) ui.UntoldRow {
	message := one.Message()
	row := ui.UntoldRow{
		Subject: ui.Subject{User: one.UserID, Date: one.Day.String(), Session: one.Session, Back: back},
		Told:    t.told(one), Name: one.Pupil, Class: one.Class,
		Type: message.Type(), Fault: message.Fault, Unsure: message.Unsure > 0, Holds: t.zone.holds(one.Holds),
		MaySend: one.MaySend(), DayPath: t.days[pupilDay{one.UserID, one.Day}], Contact: t.contacts[one.UserID],
	}
	if one.Day != t.today {
		row.OtherDay = one.Day.Time()
	}
	if one.DoubtsNumber() {
		row.Numbers, row.MayFix = fmt.Sprintf("/people/%d/guardians", one.UserID), t.mayFix[one.UserID]
	}
	return row
}

// readOwnContactStatuses reads the open items for the caller's first page. An administrator gets only the items that no
// teacher may see in time; see notices.ContactStatuses.Unattended.
func (s *Site) readOwnContactStatuses(tx *access.Scope, t *contactStatuses) error {
	err := tx.NeedToTellParents()
	if errors.Is(err, access.ErrNoDuty) {
		return nil
	}

	// Without a gateway, only stored notices make an open item.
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
func (s *Site) answerButton(r *request, in *form, _ *noData) (next, error) {
	back, errBack := in.back()
	user, errUser := r.PathID()
	day, errDay := readDay(in.values, "date")
	session, errSession := in.session()
	if err := cmp.Or(errBack, errUser, errDay, errSession); err != nil {
		return nil, err
	}

	a := notices.Answer{
		PupilSession: notices.PupilSession{UserID: user, Day: day, Session: session}, Act: notices.Act(in.text("act")),
	}
	changed, err := s.Notices.Answer(r.Context(), r.Caller, in.key, a)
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
	return afterButton(back, what).naming(details{user: user, days: day.Only()}), nil
}

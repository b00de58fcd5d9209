package timesheet

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// Report contains the staff timesheets of a selection, such as those of one department in March. A timesheet lists a
// person's arrivals, departures and hours worked by day. Closing a month stores its results as a revision, an immutable
// copy for signing.
type Report struct {
	Selection
	Name   string  // the name of the selected department
	Sheets []Sheet // by name
	Totals Totals
	Status // whether the selected department's month is closed

	Coverage attendance.Coverage // the part of the period in which any sheet's attendance counts

	Zone          attendance.Zone
	recap.Margins // its Teachers are the heads of the department

	department recap.Sheet // the selected department's sheet of attendance codes
}

// Sheet is one person's timesheet.
type Sheet struct {
	attendance.User
	Groups []string // names of the groups to which the person belonged on the days shown
	Days   []Day
	Totals Totals
	Status

	Coverage attendance.Coverage

	kept     *recap.Margins    // the letterhead and the signers of its revision; nil for those of the report
	storedAt attendance.Millis // the time of that revision
}

// Status describes whether a sheet equals a revision, the stored results of a closed month. Only the sheet of a whole
// month can have a revision.
type Status struct {
	Revision    uint32 // number of the month's last revision; 0 if the month is open
	Fingerprint string // the printed hash of that revision; "" if the results have changed since
	Edition     uint32 // the version of the attendance rules under which that revision was stored
	IsPartial   bool   // the sheet lacks days that the caller may not see

	stated attendance.Coverage // the coverage that the revision stores

	// The following fields are set only in the sheet of a person, not in a Report.
	IsComputed bool                    // the revision has no minutes, so it covers only the attendance codes
	Signed     *attendance.WorkMinutes // the person's minutes in that revision; nil for none
}

// HasChanged reports whether the month is closed, and the results differ from its last revision.
func (s Status) HasChanged() bool { return s.Revision != 0 && s.Fingerprint == "" }

// isDraft reports whether no revision has these results.
func (s Status) isDraft() bool { return s.Fingerprint == "" }

// coverage returns what a printed sheet states as covered: the present coverage for a draft, and otherwise the coverage
// that was signed.
func (s Status) coverage(present attendance.Coverage) attendance.Coverage {
	if s.isDraft() {
		return present
	}
	return s.stated
}

// edition returns the edition of the rules that determined the attendance codes.
func (s Status) edition() uint32 {
	if s.isDraft() {
		return attendance.Edition
	}
	return s.Edition
}

var (
	errTooLarge     = problem.New(problem.CodeManyDays, "Select one department, or fewer days.")
	errNoDepartment = problem.NotFound("The group is a class. Its month is in the recap.")
)

// Read returns the selected sheets. It returns an error if the caller may not see them.
func Read(ctx context.Context, s *access.Scope, sel Selection) (Report, error) {
	return ReadPart(ctx, s, sel, func(all []attendance.User) []attendance.User { return all })
}

// ReadPart is like [Read], but the sheets and totals cover only the people whom choose returns. choose receives all
// people who may have a sheet, by name.
func ReadPart(
	ctx context.Context, s *access.Scope, sel Selection, choose func(all []attendance.User) []attendance.User,
) (Report, error) {
	r := reader{Scope: s.ToOverseeStaff(), Selection: sel, revisions: recap.NewRevisions(unchecked.Tx(s))}
	r.turnouts = unchecked.Tx(s).Turnouts(sel.Days, s.Now())
	report := Report{Selection: sel, Zone: s.Params().Zone}
	report.School = s.Params().School
	people, err := r.peopleByName()
	if err != nil {
		return report, err
	}
	// A stay at work may cross midnight, so read two more days on each side; see attendance.Worked.
	if r.register, err = unchecked.Tx(s).Register(sel.Days.Widen(2)); err != nil {
		return report, err
	}

	for _, u := range choose(people) {
		sheet, err := r.sheet(u.ID)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return report, err
		}
		if r.lists(sheet) {
			report.Sheets = append(report.Sheets, sheet)
			report.Totals.add(sheet.Totals)
			report.Coverage = report.Coverage.With(sheet.Coverage)
			report.IsPartial = report.IsPartial || sheet.IsPartial
		}
		if len(report.Sheets)*sel.Days.Len() > recap.MaxCodes { // Former staff get no sheet, and do not count.
			return Report{}, errTooLarge
		}
	}
	names.Sort(report.Sheets, func(s Sheet) string { return s.Name }) // A revision may have kept another name.
	if report.Principal, err = recap.SigningPrincipals(unchecked.Tx(s), sel.Days.Until-1); err != nil ||
		sel.GroupID == 0 {
		return report, err
	}
	err = r.describeDepartment(ctx, &report)
	return report, err
}

// reader reads the sheets of a selection.
type reader struct {
	*access.Scope
	Selection
	register  *store.Register // reads each person's attendance data
	turnouts  *store.Turnouts // computes the attendance codes
	revisions *recap.Revisions
}

// peopleByName returns those who may have a sheet.
func (r reader) peopleByName() ([]attendance.User, error) {
	ids, err := r.people()
	if err != nil {
		return nil, err
	}
	users := make([]attendance.User, len(ids))
	for i, id := range ids {
		users[i], err = unchecked.Tx(r).User(id)
		if err != nil {
			return nil, err
		}
	}
	names.Sort(users, func(u attendance.User) string { return u.Name })
	return users, nil
}

// people returns the ids of those who may have a sheet.
func (r reader) people() ([]uint64, error) {
	switch {
	case r.UserID != 0:
		return []uint64{r.UserID}, r.NeedSome(r.UserID, r.Days)
	case r.GroupID == 0:
		return r.staff()
	}
	if err := r.NeedGroupDuring(r.GroupID, r.Days); err != nil {
		return nil, err
	}
	if g, err := r.AnyGroup(r.GroupID); err != nil || g.Kind == attendance.Class {
		return nil, cmp.Or(err, error(errNoDepartment))
	}
	return unchecked.Tx(r).MembersDuring(r.GroupID, r.Days)
}

// staff returns the teachers and administrators whom the caller may see.
func (r reader) staff() (ids []uint64, err error) {
	if !r.Everyone() {
		visible, err := r.DaysDuring(r.Days)
		if err != nil {
			return nil, err
		}
		return staffAmong(unchecked.Tx(r), attendance.Union(slices.Sorted(maps.Keys(visible)), []uint64{r.Viewer.ID}))
	}
	for id := uint64(1); id < r.Meta().NextUser; id++ {
		ids = append(ids, id)
	}
	return staffAmong(unchecked.Tx(r), ids)
}

// HasUnknown reports whether a member of the staff in some departments has the attendance code Unknown on some days,
// because attendance was not taken. It is much cheaper than Read, and checks no permissions.
func HasUnknown(s *access.Scope, departments []attendance.Group, days attendance.DayRange) (bool, error) {
	var members []uint64
	for _, g := range departments {
		ids, err := unchecked.Tx(s).MembersDuring(g.ID, days)
		if err != nil {
			return false, err
		}
		members = attendance.Union(members, ids)
	}
	staff, err := staffAmong(unchecked.Tx(s), members)
	if err != nil {
		return false, err
	}
	evaluated, err := unchecked.Tx(s).Turnouts(days, s.Now()).Codes(staff)
	if err != nil {
		return false, err
	}

	var unknown recap.NotTaken
	for i := range evaluated {
		unknown.Add(days.Since, evaluated[i].Codes...)
	}
	return len(unknown) > 0, nil
}

func staffAmong(tx *store.ReadTx, users []uint64) (staff []uint64, err error) {
	for _, id := range users {
		u, err := tx.User(id)
		if err != nil {
			return nil, err
		}
		if u.Role != attendance.Student {
			staff = append(staff, id)
		}
	}
	return staff, nil
}

// lists reports whether a sheet belongs in the report. It omits a sheet without any attendance code or check-in, such
// as that of a former teacher. A removed person needs a code. Two exceptions are the selected person, and the caller's
// own sheet if the caller may not see everyone and has selected no department.
func (r reader) lists(s Sheet) bool {
	came := func(d Day) bool {
		return slices.ContainsFunc(d.Sessions, func(x Session) bool {
			return x.Code != 0 || !s.Removed && (x.ArrivedAt != 0 || x.IsDoubtful())
		})
	}
	isOwn := r.GroupID == 0 && s.ID == r.Viewer.ID && !r.Everyone()
	return r.UserID != 0 || isOwn || slices.ContainsFunc(s.Days, came)
}

// sheet returns one person's timesheet, with the days that the caller may see.
func (r reader) sheet(user uint64) (s Sheet, err error) {
	u, facts, errFacts := r.register.Read(user)
	visible, err := r.DaysOf(user)
	if err := cmp.Or(errFacts, err); err != nil {
		return s, err
	}
	s.User, s.Coverage = u, facts.Coverage(r.Days, r.GroupID)
	now := r.Now()
	for date := r.Days.Since; date < r.Days.Until; date++ {
		day := Day{Date: date}
		belongs := r.GroupID == 0 || facts.InAny(date, r.GroupID)
		switch {
		case belongs && visible.Overlaps(date.Only()):
			day, err = r.day(u, facts, date, now)
			if err != nil {
				return s, err
			}
		// This is a work day that the caller may not see.
		case belongs && facts.IsMember(date) && len(facts.Sessions(date)) > 0:
			s.IsPartial = true
		}
		s.Days = append(s.Days, day)
		s.Totals.add(day.Totals())
	}
	err = r.describeGroups(&s, facts)
	return s, err
}

// day returns one date of a person's sheet.
func (r reader) day(
	u attendance.User, f attendance.EvalInput, date attendance.Day, now attendance.Millis,
) (Day, error) {
	result, err := r.turnouts.Evaluate(u, f, date)
	if err != nil {
		return Day{}, err
	}

	day := dayOf(f, result, date, now)
	day.InDoubt, err = r.isInDoubt(&f, day)
	return day, err
}

// isInDoubt reports whether a day counts as absent only because a check-in is missing, although so few people checked
// in that the card reader at the gate may have failed. An older release may have stored such an absence in a revision.
func (r reader) isInDoubt(f *attendance.EvalInput, d Day) (bool, error) {
	i := slices.IndexFunc(d.Sessions, func(s Session) bool { return s.Kind == Absent })
	if i < 0 || !settings.Gate.IsOn(unchecked.Tx(r)) {
		return false, nil
	}
	a := f.Absence(d.Date, uint8(i+1))
	if a.IsStated {
		return false, nil
	}

	classes, err := unchecked.Tx(r).ClassesDuring(d.Date.Only())
	if err != nil || len(classes) == 0 {
		return false, err
	}
	worked, err := r.turnouts.GateWorked(a)
	return !worked, err
}

// describeGroups sets the group names and the status of a sheet, and the names that its revision has kept. A person may
// be in several groups, and each group closes its month separately.
func (r reader) describeGroups(s *Sheet, f attendance.EvalInput) error {
	var all []Status
	var revisions []recap.Signed
	for _, id := range slices.Sorted(maps.Keys(f.Groups)) {
		isShown := func(d Day) bool { return len(d.Sessions) > 0 && f.InAny(d.Date, id) }
		if (r.GroupID != 0 && id != r.GroupID) || !slices.ContainsFunc(s.Days, isShown) {
			continue
		}
		g, errGroup := r.AnyGroup(id)
		signed, err := r.revisions.Of(id, r.Days.Since)
		if err := cmp.Or(errGroup, err); err != nil {
			return err
		}
		if r.IsMonth() {
			g.Name = cmp.Or(signed.Last.Name, g.Name)
		}
		s.Groups = append(s.Groups, g.Name)
		all, revisions = append(all, statusAmong(signed, s, f)), append(revisions, signed)
	}
	if len(all) == 0 || s.IsPartial || !r.IsMonth() {
		return nil
	}
	// Show a changed month if there is one, or else an open month, or else the first closed month.
	i := slices.IndexFunc(all, Status.HasChanged)
	if i < 0 {
		i = max(0, slices.Index(all, Status{}))
	}
	s.Status = all[i]
	if len(all) > 1 { // Each group's revision may cover only a part of the person's month.
		s.Signed = nil
	}
	s.IsComputed = slices.ContainsFunc(all, func(one Status) bool { return one.IsComputed }) && s.Revision != 0
	if s.isDraft() {
		return nil
	}

	printed, err := r.revisions.AsPrinted(s.User, revisions[i])
	if err != nil {
		return err
	}
	s.User = printed
	s.kept, s.storedAt = revisions[i].Margins, revisions[i].Last.At
	return nil
}

// statusAmong compares the results of a sheet with the last revision of a group's month.
func statusAmong(signed recap.Signed, s *Sheet, f attendance.EvalInput) Status {
	if signed.First.Revision != 1 { // The month is open, or its expired revisions are being deleted.
		return Status{}
	}
	last := signed.Last
	line := attendance.Line{UserID: s.ID, Days: make([]attendance.DayCodes, len(s.Days))}
	for i, d := range s.Days {
		if f.InAny(d.Date, last.GroupID) {
			line.Days[i] = d.Codes()
			line.Minutes.Add(d.Totals().minutes())
		}
	}

	status := Status{
		Revision: last.Revision, Edition: last.Edition, IsComputed: !last.HasMinutes, stated: last.Coverage(),
	}
	stored, isListed := last.Line(s.ID)
	if isListed && last.HasMinutes {
		status.Signed = &stored.Minutes
	}
	if last.Vouches(stored, line) {
		status.Fingerprint = signed.Fingerprint
	}
	return status
}

// describeDepartment takes the name, the margins and the status from the department's sheet in package recap.
func (r reader) describeDepartment(ctx context.Context, report *Report) error {
	sel := recap.Selection{GroupID: r.GroupID, Days: r.Days, View: recap.Days}
	if !r.IsMonth() {
		sel.View = recap.Totals
	}
	sheets, err := recap.ReadEach(r.Scope, sel, ctx.Err)
	if err != nil {
		return err
	}
	s := sheets[0]
	report.Name, report.Revision = s.Name, uint32(len(s.Revisions))
	report.department = s
	if !s.IsExtract {
		report.Margins = s.Margins
	}
	report.IsPartial = report.IsPartial || s.IsPartial
	if x, ok := s.Closing(); ok {
		report.Fingerprint, report.Edition = x.Fingerprint(), x.Edition
	}
	return nil
}

// Departments returns the departments that have staff on some of the days, and that the caller may see. They are sorted
// like [grade.Sort].
func Departments(s *access.Scope, days attendance.DayRange) (all []attendance.Group, err error) {
	s = s.ToOverseeStaff()
	groups, errGroups := unchecked.Tx(s).GroupsDuring(days)
	own, err := s.OwnGroupsDuring(days)
	if err := cmp.Or(errGroups, err); err != nil {
		return nil, err
	}
	for _, g := range groups {
		if g.Kind == attendance.Class || (!s.Everyone() && !slices.Contains(own, g.ID)) {
			continue
		}
		members, err := unchecked.Tx(s).MembersDuring(g.ID, days)
		if err != nil {
			return nil, err
		}
		staff, err := staffAmong(unchecked.Tx(s), members)
		if err != nil {
			return nil, err
		}
		if len(staff) > 0 {
			all = append(all, g)
		}
	}
	grade.Sort(all, func(g attendance.Group) string { return g.Name })
	return all, nil
}

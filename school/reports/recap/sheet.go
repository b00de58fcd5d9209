package recap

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
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/store"
)

// Sheet is the attendance report of one group: a class or a department. It has a row for each person, with the
// attendance codes of each day. A revision is a stored copy of a month's sheet; see [Close]. A sheet that equals no
// revision is a draft.
type Sheet struct {
	Selection // GroupID is this sheet's group; Revision is the revision that equals the sheet, or 0 for a draft
	Name      string
	Rows      []Row // by name
	Tally
	Coverage attendance.Coverage // the part of the period in which any row's attendance counts

	Margins
	Outdated Outdated // zero unless the sheet equals its last revision

	HasRoll   bool // roll calls are possible: the group is a class, and is not deleted
	IsOutline bool // only Selection and Name are set; see ReadList
	IsPartial bool // the sheet omits school days that the calling teacher may not see
	IsExtract bool // the sheet is partial, or the caller is a pupil; it has no revisions and no signers

	Revisions []attendance.Closing // the month's revisions, ascending; only in the view Days

	HasMinutes bool // Row.Minutes is set, because the last or the next revision stores minutes

	seqs     []uint64            // the event of each revision
	revision *Revision           // the origin of the sheet's revision, if its table states it
	present  Margins             // what a new revision would keep
	imprint  *attendance.Imprint // present in its stored form; set only by readDecided
	basis    attendance.Basis    // what the sheet was read from; set only by readDecided

	isClass  bool
	isStored bool // its rows are read from a revision
	isOld    bool // its period is a month that was closed before tallyEdition
	today    attendance.Day
}

// Row is a person with the attendance codes of each day. The codes are zero on days outside the group.
type Row struct {
	attendance.User
	First attendance.Day // the person's first school day, or else her first day, that the caller may see
	Days  []attendance.DayCodes
	Tally
	Coverage attendance.Coverage    // zero in a row that is read from a revision
	Gaps     attendance.DaySet      // uncounted days after Coverage.Since; never set in the view Days
	Minutes  attendance.WorkMinutes // only for a sheet with HasMinutes

	LastDay  attendance.Day // the person's last day in the group, if school days of the period follow it; else 0
	HasMoved bool           // the person is in another class after LastDay

	Label string // the name with a label, as in "Budi (4711)", if another row has the same name; else ""

	// Earlier totals are missed days from a paper register.
	Earlier      []attendance.EarlierTotals // ascending; they replace their days in Totals and NotTaken
	omitsEarlier bool                       // the period contains days of earlier totals that are not in Earlier
}

// Closing returns the revision of the sheet; ok is false for a draft.
func (s Sheet) Closing() (x attendance.Closing, ok bool) {
	if s.Revision == 0 {
		return x, false
	}
	return s.Revisions[s.Revision-1], true
}

// HasChanged reports whether the month is closed, and the results differ from its last revision.
func (s Sheet) HasChanged() bool { return s.Revision == 0 && len(s.Revisions) > 0 }

// next returns the sheet as the next revision.
func (s Sheet) next() attendance.Closing {
	x := attendance.Closing{
		GroupID: s.GroupID, Month: s.Days.Since, Revision: uint32(len(s.Revisions) + 1), Name: s.Name,
		Edition: attendance.Edition, HasMinutes: s.HasMinutes, Imprint: s.imprint,
	}
	if s.Coverage.IsPartial() {
		x.FirstCounted = s.Coverage.Since
	}
	for _, row := range s.Rows {
		x.Lines = append(x.Lines, attendance.Line{UserID: row.ID, Days: row.Days, Minutes: row.Minutes})
	}
	slices.SortFunc(x.Lines, func(a, b attendance.Line) int { return cmp.Compare(a.UserID, b.UserID) })
	return x
}

// differsBeyond reports whether the sheet differs from its last revision, ignoring the lines of the given users.
func (s Sheet) differsBeyond(users []uint64) bool {
	others := func(x attendance.Closing) []attendance.Line {
		isIgnored := func(l attendance.Line) bool { return slices.Contains(users, l.UserID) }
		return slices.DeleteFunc(slices.Clone(x.Lines), isIgnored)
	}
	last := s.Revisions[len(s.Revisions)-1]
	return !slices.EqualFunc(others(last), others(s.next()), last.Vouches)
}

// MaxCodes limits the attendance codes in one request: the number of people times the number of days. It allows a
// semester of 1,600 pupils. A background job may read more.
const MaxCodes = 300_000

var (
	errTooLarge = problem.New(problem.CodeManyDays, "Select one group or fewer days, or start a job with POST /reports/recap.")
	errNoSheet  = problem.NotFound("The month of this group has no such revision.")
)

// Read returns the sheets that the caller may see, sorted by grade and name. Pupils get only their own rows. Unless a
// group is selected, empty sheets are omitted. Read fails if the selection exceeds MaxCodes.
func Read(ctx context.Context, s *access.Scope, sel Selection) ([]Sheet, error) {
	codes := 0
	return ReadEach(s, sel, func() error {
		codes += sel.Days.Len()
		if codes > MaxCodes {
			return errTooLarge
		}
		return ctx.Err()
	})
}

// ReadEach is like [Read], but has no limit on the size. It calls before once for each person that it evaluates, and
// stops if before returns an error.
func ReadEach(s *access.Scope, sel Selection, before func() error) ([]Sheet, error) {
	return reader{Selection: sel, before: before}.read(s)
}

// read returns the selected sheets that the caller of s may see.
func (r reader) read(s *access.Scope) (sheets []Sheet, err error) {
	r.Scope = s.ToSeeRecaps(r.Days)
	groups, err := r.groups()
	if err != nil {
		return nil, err
	}
	r.turnouts = unchecked.Tx(s).Turnouts(r.Days, s.Now())
	r.turnouts.Unsigned = r.unsigned
	r.principal, err = signingPrincipals(unchecked.Tx(s), r.Days.Until-1, attendance.MaxMillis)
	if err != nil {
		return nil, err
	}
	r.letterhead, err = presentLetterhead(unchecked.Tx(s))
	if err != nil {
		return nil, err
	}
	for _, g := range groups {
		sheet, listed, err := r.item(g)
		if err != nil {
			return nil, err
		}
		if listed {
			sheets = append(sheets, sheet)
		}
	}
	return sheets, nil
}

// item returns the sheet or the outline of a group, and whether it belongs in the result.
func (r reader) item(g attendance.Group) (s Sheet, listed bool, err error) {
	if r.includes != nil && !r.includes(g.ID) {
		return Sheet{}, false, nil
	}
	if r.skips != nil && r.skips(g) {
		return r.outline(g)
	}
	s, err = r.sheet(g)
	if err != nil {
		return Sheet{}, false, err
	}
	return s, r.GroupID != 0 || len(s.Rows)+len(s.Revisions) > 0, nil
}

// reader reads the sheets of a selection.
type reader struct {
	*access.Scope
	Selection
	before    func() error                // see ReadEach
	includes  func(group uint64) bool     // reports whether to read a group; nil means all groups
	skips     func(attendance.Group) bool // reports whether a group gets only an outline; nil means none
	toClose   bool                        // the sheets are read for Close, so departments need their minutes
	turnouts  *store.Turnouts             // computes the attendance codes
	principal []attendance.User           // the principals who sign the sheets

	letterhead *sheet.Letterhead            // as it is today
	unsigned   map[uint64]attendance.DaySet // see Cause
}

func (r reader) isPupil() bool { return r.Reach() == access.Own }

// groups returns the selected groups. The zero Kind marks a deleted group that has revisions.
func (r reader) groups() (groups []attendance.Group, err error) {
	switch {
	case r.isPupil():
		groups, err = r.groupsOfPupil()
	case r.Everyone() && r.View == Days:
		groups, err = r.allGroups()
	case r.Everyone():
		groups, err = unchecked.Tx(r).GroupsDuring(r.Days)
	default:
		groups, err = r.taughtGroups()
	}
	if err != nil {
		return nil, err
	}

	if r.GroupID != 0 {
		groups = slices.DeleteFunc(groups, func(g attendance.Group) bool { return g.ID != r.GroupID })
		if len(groups) == 0 {
			return nil, cmp.Or(r.NeedGroup(r.GroupID), store.ErrNotFound)
		}
	}
	return groups, r.sortAsPrinted(groups)
}

// sortAsPrinted sorts groups by the names on their sheets, so that renaming a class does not move its row in a signed
// summary.
func (r reader) sortAsPrinted(groups []attendance.Group) error {
	if len(groups) < 2 {
		return nil
	}
	printed := make(map[uint64]string, len(groups))
	for _, g := range groups {
		name, err := r.printedName(g)
		if err != nil {
			return err
		}
		printed[g.ID] = name
	}
	grade.Sort(groups, func(g attendance.Group) string { return printed[g.ID] })
	return nil
}

// printedName returns the name of a group on its sheet. In a closed month, that is the name in its last revision.
func (r reader) printedName(g attendance.Group) (string, error) {
	if r.View != Days || r.isPupil() {
		return g.Name, nil
	}
	last, err := r.lastRevision(g.ID)
	if err != nil {
		return "", err
	}
	return cmp.Or(last.Name, g.Name), nil
}

func (r reader) groupsOfPupil() (groups []attendance.Group, err error) {
	all, err := unchecked.Tx(r).DaysIn(r.Viewer.ID, attendance.Always())
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Sorted(maps.Keys(all)) {
		g, err := r.AnyGroup(id)
		if err != nil {
			return nil, err
		}
		groups = append(groups, g)
	}
	return groups, nil
}

// allGroups returns the groups of the selected month, and the deleted groups that have a revision of that month.
func (r reader) allGroups() ([]attendance.Group, error) {
	groups, err := unchecked.Tx(r).GroupsDuring(r.Days)
	if err != nil {
		return nil, err
	}
	for row := range unchecked.Tx(r).FactRows(attendance.ClosingFact, 0) {
		listed := func(g attendance.Group) bool { return g.ID == row.Group }
		if row.Until != r.Days.Until || slices.ContainsFunc(groups, listed) {
			continue
		}
		f, err := unchecked.Tx(r).Fact(attendance.ClosingFact, row.ID)
		if err != nil {
			return nil, err
		}
		x, _ := f.Content.(attendance.Closing)
		groups = append(groups, attendance.Group{ID: x.GroupID, Name: x.Name})
	}
	return groups, nil
}

// sheet returns the sheet of one group, limited to what the caller may see.
func (r reader) sheet(g attendance.Group) (s Sheet, err error) {
	s = Sheet{Selection: r.Selection, Name: g.Name, IsExtract: r.isPupil(), today: r.Today()}
	s.School = r.Params().School
	s.GroupID, s.HasRoll = g.ID, g.Kind == attendance.Class && !r.IsArchived(g.ID)
	if !s.IsExtract {
		if err := r.readSignatures(&s); err != nil {
			return s, err
		}
	}

	// Read the rows from the selected revision, or compute them. A deleted group defaults to its last revision.
	if g.Kind == 0 {
		s.Revision = cmp.Or(s.Revision, uint32(len(s.Revisions)))
	}
	if int(s.Revision) > len(s.Revisions) {
		return s, errNoSheet
	}
	if x, stored := s.Closing(); stored {
		s.HasMinutes, s.isStored = x.HasMinutes, true
		s.Rows, err = r.storedRows(x)
	} else {
		s.Rows, err = r.computedRows(g.ID)
	}
	if err != nil {
		return s, err
	}
	s.isClass = g.Kind == attendance.Class || (g.Kind == 0 && !s.IsOfStaff())
	if r.needsMinutes(s, g) {
		if err := r.addMinutes(&s); err != nil {
			return s, err
		}
	}

	// A computed sheet that equals the last revision is shown as that revision.
	if s.HasChanged() && !s.differsBeyond(nil) {
		s.Revision = uint32(len(s.Revisions))
	}

	s.isOld, err = r.isOld(s)
	if err != nil {
		return s, err
	}

	// Remove what the caller may not see, and total the rest.
	if err := r.limit(&s); err != nil {
		return s, err
	}
	if err := r.showAsSigned(&s, g); err != nil {
		return s, err
	}
	if err := r.hideNumbers(s.Rows); err != nil {
		return s, err
	}
	names.Sort(s.Rows, func(row Row) string { return row.Name })
	r.labelNamesakes(s.Rows)
	for _, row := range s.Rows {
		s.Coverage = s.Coverage.With(row.Coverage)
	}
	s.sum()
	return s, nil
}

// sum sets the Tally of the sheet and of its rows.
func (s *Sheet) sum() {
	s.Tally = Tally{}
	for i := range s.Rows {
		row := &s.Rows[i]
		row.Tally = TallyOf(s.Days.Since, row.Days, row.Earlier)
		s.Add(row.Tally)
	}
}

// CodesOf returns the attendance codes of a day's computed result, one for each session. On a future day, every session
// has the code NotYet, even if leave is already approved.
func CodesOf(v attendance.DayResult, future bool) attendance.DayCodes {
	return counted(v.Codes(), future)
}

// counted returns a day's attendance codes as a report counts them; see CodesOf.
func counted(l attendance.DayCodes, future bool) attendance.DayCodes {
	for i, code := range l.Unpadded() {
		if future && code != attendance.NoSchool {
			l[i] = attendance.NotYet
		}
	}
	return l
}

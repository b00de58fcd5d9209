package roster

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/store"
)

// This file compares the entries (parsed lines) of an imported list with the stored users, and plans the changes
// without making them. apply.go carries out the plan.

// work contains the planned changes for one person, and their progress.
type work struct {
	Row
	old      attendance.User // zero for a new user
	oldHash  string          // the hash of the stored password; "" for none
	put      attendance.PutUser
	key      string // the idempotency key of put; "" unless it creates a user without a number
	password string // from the file, if it is to be set
	slip     bool   // the password is generated, and will be printed for its owner
	moves    []move
	warnings []warning

	keptFirstDay attendance.Day // a first day that MoveAllFirstDays would move; 0 for none

	// named contains the groups that the row names, and own the classes among them that come from the class column.
	named, own   []seat
	keepsClasses bool  // the row repeats the stored classes, which named then omits
	successor    *work // in plan.replaced: the row of the teacher who takes over

	guardians     []guardianChange // the changes that are yet to be made
	guardiansDone int

	isPut bool // put is done
}

// plan is the difference between a file and a state.
type plan struct {
	groups  []*attendance.Group // the existing groups, and the new groups that the file names
	rows    []*work
	leavers []Diagnostic // the lines of people who have left the school, which are skipped
	// warnings contains the warnings about the file as a whole.
	warnings []Diagnostic
	missing  []*work // active users to deactivate
	active   int     // users before the import

	questions []Question
	replaced  []*work // the homeroom teachers whose classes others take over
	homerooms []Homeroom

	ignoresSheets bool // a sheet was not read, although the user did not exclude it
}

// deactivated returns the missing users, unless a refused row or an unread sheet may list them.
func (p *plan) deactivated() []*work {
	if p.ignoresSheets || slices.ContainsFunc(p.rows, func(w *work) bool { return w.Status == Refused }) {
		return nil
	}
	return p.missing
}

// planner builds a plan. If one of its methods returns an invalid.Field, the row is rejected.
type planner struct {
	plan
	Options
	groupIndex
	tx      *store.ReadTx
	stored  directory
	caller  uint64
	today   attendance.Day
	keys    map[string]string          // place in the file, by key of an identifier
	matched map[uint64]string          // place in the file, by user
	lines   map[string][]*entry        // the lines of people who have not left, by normalized name
	checked map[*attendance.Group]bool // the new groups that checkNewGroup has seen
	roles   map[attendance.Role]bool   // the roles in the file; 0 for people who are students only by default

	classmates map[namedPlace][]*entry // like lines, but by name and class
	unmatched  unmatched
	matches    map[*entry]*match
	promotions []attendance.Promotion // each class's latest promotion to the next school year

	classless string // place of the last header that checkClass has warned of
	needsRole bool   // The plan has a warning that rows lack their role.
}

// newPlan plans the import of a file. caller is the id of the importing user.
func newPlan(tx *store.ReadTx, caller uint64, today attendance.Day, o Options, file *parser) (_ *plan, err error) {
	entries := file.entries
	p := &planner{
		plan:    plan{ignoresSheets: len(file.ignoredSheets) > 0},
		Options: o, tx: tx, caller: caller, today: today,
		keys: make(map[string]string), matched: make(map[uint64]string), lines: make(map[string][]*entry),
		checked: make(map[*attendance.Group]bool), roles: make(map[attendance.Role]bool),
		matches: make(map[*entry]*match), classmates: make(map[namedPlace][]*entry),
	}

	// Read the stored users and groups.
	if p.stored, err = readDirectory(tx); err != nil {
		return nil, err
	}
	if err := p.recognize(entries); err != nil {
		return nil, err
	}
	if p.promotions, err = tx.Promotions(); err != nil {
		return nil, err
	}
	if err := p.readGroups(entries); err != nil {
		return nil, err
	}

	// Index the whole file first, because the match of one line depends on the other lines.
	for i := range entries {
		if e := &entries[i]; !e.hasLeft {
			key := nameKey(e.user.Name)
			seat := namedPlace{key, e.place()}
			p.lines[key], p.classmates[seat] = append(p.lines[key], e), append(p.classmates[seat], e)
		}
	}
	if err := p.findUnmatched(entries); err != nil {
		return nil, err
	}
	if err := p.matchAll(entries); err != nil {
		return nil, err
	}
	if err := p.ask(entries); err != nil {
		return nil, err
	}

	// Plan each row, and then what depends on all matches.
	for i := range entries {
		if e := &entries[i]; !e.hasLeft {
			if err := p.addRow(e); err != nil {
				return nil, err
			}
		}
	}
	if err := p.findMissing(); err != nil {
		return nil, err
	}
	if err := p.planHomerooms(); err != nil {
		return nil, err
	}
	p.checkSignIn()
	p.checkMovesDown()
	p.addLeavers(entries)
	planned := p.plan // The rest of the planner is not kept while the import runs.
	return &planned, nil
}

// addRow adds the work for an entry to the plan. An invalid entry becomes a refused row, and is not an error.
func (p *planner) addRow(e *entry) error {
	w := &work{Row: Row{Sheet: e.sheet, Line: e.line, Name: shorten(e.user.Name)}}
	p.rows = append(p.rows, w)
	err := p.planRow(w, e)
	why, refused := errors.AsType[invalid.Field](err)
	if !refused {
		p.checkClass(w, e)
		p.checkPromotions(w, e)
		w.checkStaffClass(e)
		w.warnings = e.warnings
		if w.Status == Created {
			p.setKey(w, e)
		}
		return err
	}
	w.refuse(why)
	if why.Code == invalid.LikelyMatch { // The row has no mistake, so the preview counts it in its class.
		w.Role, w.Class = e.role().String(), strings.Join(e.classes, ", ")
	}
	// Explain once why rows of the staff need a role.
	if why.Name == roleField && why.Code == invalid.Missing && !p.needsRole {
		p.needsRole = true
		p.warnings = append(p.warnings, newDiagnostic(e.sheet, e.line, "", invalid.New(roleField, invalid.StaffRole)))
	}
	return nil
}

// addLeavers reports the lines of people who have left the school as skipped. It warns if such a person stays active,
// unless the file also has a current line for that person.
func (p *planner) addLeavers(entries []entry) {
	deactivated := make(map[uint64]bool)
	for _, w := range p.missing {
		deactivated[w.ID] = true
	}
	for i := range entries {
		e := &entries[i]
		if !e.hasLeft {
			continue
		}
		p.leavers = append(p.leavers, newDiagnostic(e.sheet, e.line, e.user.Name, invalid.New("", invalid.HasLeft)))
		for _, u := range p.possibleUsers(e) {
			if u.Active && p.matched[u.ID] == "" && !deactivated[u.ID] {
				why := invalid.New("", invalid.StaysActive)
				p.warnings = append(p.warnings, newDiagnostic(e.sheet, e.line, u.Name, why))
				break
			}
		}
	}
}

// possibleUsers returns the users who have the name of a line, and who also match one of its numbers or its class.
func (p *planner) possibleUsers(e *entry) (all []*attendance.User) {
	if e.person != nil {
		return []*attendance.User{e.person}
	}
	for _, kind := range matchKinds {
		if u := p.stored.byNameAnd(e.user.Name, e.identifier(kind)); u != nil {
			all = append(all, u)
		}
	}
	namesakes := p.unmatched.byName[nameKey(e.user.Name)]
	for _, c := range namesakes[:min(len(namesakes), maxCompared)] {
		if e.fits(c, nil) {
			all = append(all, c.User)
		}
	}
	return all
}

// matchAll fills p.matches for the lines of people who have not left.
func (p *planner) matchAll(entries []entry) error {
	for i := range entries {
		e := &entries[i]
		if e.hasLeft {
			continue
		}
		m := &match{err: e.wrong}
		if m.err == nil {
			m.user, m.err = p.match(e)
		}
		if _, isRefusal := errors.AsType[invalid.Field](m.err); m.err != nil && !isRefusal {
			return m.err
		}
		p.matches[e] = m
	}
	return nil
}

// identify sets the user of a row, and leaves the row with the identifiers that the user is to have.
func (p *planner) identify(w *work, e *entry) (err error) {
	m := p.matches[e]
	w.old = m.user
	if m.err != nil {
		return m.err
	}
	if w.old.ID == 0 {
		p.dropTaken(e, 0)
		err = p.checkNew(e)
	} else {
		p.keepStored(e, w.old)
		p.dropTaken(e, w.old.ID)
	}
	return cmp.Or(err, e.wrongClass)
}

// planRow fills w with the changes for an entry: the user's fields and password, the groups, and a pupil's guardians.
func (p *planner) planRow(w *work, e *entry) error {
	if err := p.identify(w, e); err != nil {
		return err
	}
	if err := p.claim(w, e.user); err != nil {
		return err
	}
	w.ID, w.oldHash = w.old.ID, p.tx.PasswordHash(w.old.ID)
	if w.oldHash == "" || p.ReplacePasswords {
		w.password = e.password
	}
	if w.password != "" && e.weak != nil {
		return e.weak
	}
	if w.ID == 0 {
		e.chooseRole()
	}
	w.diff(e.user)
	u := w.put.Apply(w.old)
	w.Name, w.Login = u.Name, u.SignInName()
	w.Role = u.Role.String()
	if err := p.checkUser(w, e, u); err != nil {
		return err
	}
	w.checkAdministration(e)
	if u.Role == attendance.Teacher {
		p.planPost(w, e)
	}
	// Record the roles that the file lists, for findMissing. A new person without a role certainly is a student if the
	// row has a pupil's number (NIS, NISN or Dapodik id). Otherwise the role is recorded as 0.
	if role := cmp.Or(e.user.Role, w.old.Role); role != 0 || cmp.Or(u.NIS, u.NISN, u.Dapodik) == "" {
		p.roles[role] = true
	} else {
		p.roles[attendance.Student] = true
	}
	if err := p.planMoves(w, e, u.Role); err != nil || u.Role != attendance.Student {
		return err
	}
	return p.planGuardians(w, e)
}

// checkUser returns an error unless the file may turn the user of a row into u.
func (p *planner) checkUser(w *work, e *entry, u attendance.User) error {
	teaches, err := p.tx.Teaches(u.ID)
	switch taken := p.tx.Taken(u); {
	case err != nil:
		return err
	case taken != 0:
		return invalid.New(taken.String(), invalid.Taken)
	case u.ID == 0 && e.isStaff(): // Permissions are never guessed.
		return invalid.New("role", invalid.Missing)
	case u.Role == attendance.Student && e.isStaff():
		return invalid.New("role", invalid.IsPupil)
	case u.ID == p.caller && u.Role != w.old.Role:
		return invalid.New("role", invalid.OwnAccount)
	case teaches && u.Role == attendance.Student:
		return invalid.New("role", invalid.Teaches)
	case u.ID != 0 && !w.old.Active && (!p.DeactivateMissing || u.Role != attendance.Student):
		// A deactivated user is activated only as a student in a complete list.
		return invalid.New("", invalid.Deactivated)
	}
	return nil
}

// diff fills w.put with the fields in which row differs from the stored user, and records them for the report.
func (w *work) diff(row attendance.User) {
	w.put.UserID, w.Status = w.old.ID, Unchanged
	if w.old.ID == 0 {
		w.Status = Created
		row.Role = cmp.Or(row.Role, attendance.Student)
	}
	if row.Name != w.old.Name {
		w.put.Name, w.OldName = row.Name, w.old.Name
		w.change("name")
	}
	if row.Role != 0 && row.Role != w.old.Role {
		w.put.Role = row.Role
		if w.old.ID != 0 {
			w.OldRole = w.old.Role.String()
		}
		w.change("role")
	}
	if row.Sex != 0 && row.Sex != w.old.Sex {
		w.put.Sex = row.Sex
		w.change("sex")
	}
	if !w.old.Active {
		w.put.Active = new(true)
		w.change("active")
	}
	for _, id := range row.Identifiers() {
		if !w.old.Has(id) {
			w.put.SetIdentifier(id)
			w.change(id.Kind.String())
		}
	}
}

// findMissing counts the active users. With DeactivateMissing, it also fills p.missing with the users whom the file
// lacks, but only for roles that occur in the file. So a list of pupils deactivates no teacher. Administrators are
// never deactivated.
func (p *planner) findMissing() error {
	// Rows without a role make the file a list of students, unless it also contains teachers.
	if p.roles[0] && !p.roles[attendance.Teacher] {
		p.roles[attendance.Student] = true
	}
	for _, u := range p.stored.users {
		if !u.Active {
			continue
		}
		p.active++
		id := u.ID
		_, inFile := p.matched[id]
		if inFile || !p.DeactivateMissing || !p.roles[u.Role] || u.Role == attendance.Admin {
			continue
		}
		all, err := p.tx.MembershipsOf(id)
		if err != nil {
			return err
		}
		hasBegun := func(m store.Membership) bool { return m.Days.Overlaps(attendance.DayRange{Until: p.On + 1}) }
		if len(all) > 0 && !slices.ContainsFunc(all, hasBegun) {
			continue // joins the school later
		}
		w := &work{Row: Row{Status: Deactivated, ID: id, Name: u.Name, Login: u.SignInName(), Role: u.Role.String()}}
		seats := p.during(all, p.On.Onwards())
		for _, s := range seats {
			w.moves = append(w.moves, move{seat: s, step: leave, days: noDaysFrom(p.On)})
		}
		w.Class = strings.Join(classNames(seats), ", ")
		p.missing = append(p.missing, w)
	}
	return nil
}

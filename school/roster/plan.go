package roster

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/store"
)

// work is what there is to do for one person.
type work struct {
	Row
	old      attendance.User // zero for a new user
	oldHash  string
	put      attendance.PutUser
	password string // from the file, if it is to be set
	slip     bool   // the password is a generated one
	moves    []move

	isPut     bool // put is done
	movesDone int
	uncertain bool // a command may have been decided
}

// move is a change of a membership on the day of the import.
type move struct {
	group *attendance.Group // its id is 0 until it is created
	part  store.Part
	leave bool
	// second marks a class that a student joins today without leaving the others.
	second bool
}

// plan is the difference between a file and a state.
type plan struct {
	groups  []*attendance.Group // that exist or that the file names
	rows    []*work
	missing []*work // active users to deactivate
}

// planner makes a plan. An error of its methods refuses the row if it is an invalid.Field.
type planner struct {
	plan
	Options
	tx      *store.ReadTx
	caller  uint64
	today   attendance.Day
	byName  map[string][]*attendance.Group // by folded name
	byID    map[uint64]*attendance.Group
	keys    map[string]string        // place in the file, by key of an identifier
	matched map[uint64]string        // place in the file, by user
	roles   map[attendance.Role]bool // that the file has
}

func newPlan(tx *store.ReadTx, caller uint64, today attendance.Day, o Options, entries []entry) (*plan, error) {
	p := &planner{
		Options: o, tx: tx, caller: caller, today: today,
		byName: make(map[string][]*attendance.Group), byID: make(map[uint64]*attendance.Group),
		keys: make(map[string]string), matched: make(map[uint64]string), roles: make(map[attendance.Role]bool),
	}
	if err := p.readGroups(entries); err != nil {
		return nil, err
	}
	for _, e := range entries {
		w := &work{Row: Row{Sheet: e.sheet, Line: e.line, Name: shorten(e.user.Name)}}
		err := p.planRow(w, e)
		if why, refused := errors.AsType[invalid.Field](err); refused {
			w.refuse(why)
		} else if err != nil {
			return nil, err
		}
		p.rows = append(p.rows, w)
	}
	if !o.DeactivateMissing {
		return &p.plan, nil
	}
	return &p.plan, p.findMissing()
}

// readGroups reads the existing groups, and adds those that only the file has.
func (p *planner) readGroups(entries []entry) error {
	all, err := p.tx.AllGroups()
	for _, e := range entries {
		all = append(all, e.groups...)
	}
	for _, g := range all {
		name := attendance.Fold(g.Name)
		switch same := p.byName[name]; {
		case g.ID != 0 || len(same) == 0:
			p.groups = append(p.groups, &g)
			p.byName[name] = append(same, &g)
			p.byID[g.ID] = &g
		case same[0].ID == 0 && g.Kind == attendance.Class:
			same[0].Kind = attendance.Class
		}
	}
	return err
}

func (p *planner) planRow(w *work, e entry) (err error) {
	if e.wrong != nil {
		return e.wrong
	}
	if w.old, err = p.match(e); err != nil {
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
	w.diff(e.user)
	u := w.put.Apply(w.old)
	w.Name, w.Login = u.Name, u.SignInName()
	w.Role = u.Role.String()
	p.roles[u.Role] = true
	teaches, err := p.tx.Teaches(u.ID)
	switch taken := p.tx.Taken(u); {
	case err != nil:
		return err
	case taken != 0:
		return invalid.New(taken.String(), invalid.Taken)
	case u.ID == 0 && e.user.Role == 0 && u.NIP != "": // not a pupil, and rights are never guessed
		return invalid.New("role", invalid.Missing)
	case u.ID == p.caller && u.Role != w.old.Role && !p.basic:
		return invalid.New("role", invalid.OwnAccount)
	case teaches && u.Role == attendance.Student:
		return invalid.New("role", invalid.Teaches)
	case u.ID != 0 && !w.old.Active && (!p.DeactivateMissing || u.Role != attendance.Student):
		return invalid.New("", invalid.Deactivated)
	}
	return p.planMoves(w, e, u.Role)
}

// match returns the user whom a row is about, or the zero value.
func (p *planner) match(e entry) (attendance.User, error) {
	for _, kind := range matchKinds {
		id := attendance.Identifier{Kind: kind, Value: e.user.Identifier(kind)}
		u, err := p.tx.Holder(id)
		if errors.Is(err, store.ErrNotFound) || (err == nil && !u.Has(id)) {
			continue
		}
		if err == nil && !p.basic && !strings.EqualFold(u.Name, e.user.Name) && !e.mayRename(u, kind) {
			err = invalid.New(kind.String(), invalid.OtherName, u.Name)
		}
		return u, err
	}
	return attendance.User{}, nil
}

// mayRename reports whether a row with another name is still about the user whom one identifier matches. A mistyped
// number must not hand an account to another person.
func (e entry) mayRename(u attendance.User, by attendance.IdentifierKind) bool {
	ids := e.user.Identifiers()
	switch {
	case by == attendance.Dapodik: // never typed
		return true
	case !u.Active || u.Role == attendance.Admin:
		return false
	case u.Role == attendance.Teacher: // a pupil may have the address of a parent who teaches
		isNew := func(id attendance.Identifier) bool { return !u.Has(id) }
		return (by == attendance.NIP || e.user.Role == u.Role) && e.password == "" && !slices.ContainsFunc(ids, isNew)
	}
	return !slices.ContainsFunc(ids, func(id attendance.Identifier) bool {
		isNumber := id.Kind == attendance.NIS || id.Kind == attendance.NISN || id.Kind == attendance.Dapodik
		return isNumber && u.Identifier(id.Kind) != "" && !u.Has(id)
	})
}

// claim refuses a row if an earlier one has the same user or one of its identifiers.
func (p *planner) claim(w *work, row attendance.User) error {
	for _, id := range row.Identifiers() {
		if place, seen := p.keys[id.Key()]; seen {
			return invalid.New(id.Kind.String(), invalid.Twice, place)
		}
	}
	if place, seen := p.matched[w.old.ID]; seen && w.old.ID != 0 {
		return invalid.New("name", invalid.Twice, place)
	}
	for _, id := range row.Identifiers() {
		p.keys[id.Key()] = w.Place()
	}
	p.matched[w.old.ID] = w.Place()
	return nil
}

// diff sets the command that gives the user the fields of a row.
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

// namedGroups returns the groups that a row names, as the moves that join them. own are the classes among them that
// the column class names.
func (p *planner) namedGroups(e entry, role attendance.Role) (named, own []move, err error) {
	for _, g := range e.groups {
		found := p.byName[attendance.Fold(g.Name)]
		if len(found) > 1 {
			return nil, nil, invalid.New(fieldOfKind[g.Kind], invalid.ManyGroups, shorten(g.Name))
		}
		if p.basic && found[0].ID == 0 {
			return nil, nil, invalid.New("groups", invalid.NoGroup, shorten(g.Name))
		}
		m := move{group: found[0], part: store.Member}
		if m.isClass() && role != attendance.Student {
			m.part = store.Responsible
		}
		if slices.Contains(named, m) {
			continue
		}
		named = append(named, m)
		if m.isClass() && g.Kind == attendance.Class {
			own = append(own, m)
		}
	}
	if role == attendance.Student && len(own) > 1 {
		return nil, nil, invalid.New("class", invalid.ManyClasses)
	}
	return named, own, nil
}

// planMoves adds a user to the named groups. If the column class names any, the user leaves all unnamed classes.
func (p *planner) planMoves(w *work, e entry, role attendance.Role) error {
	want, own, err := p.namedGroups(e, role)
	if err != nil {
		return err
	}
	all, err := p.tx.MembershipsOf(w.ID)
	if err != nil {
		return err
	}

	have, later := p.during(all, p.On.Only()), p.during(all, p.On.Onwards())
	// The command that joins a class takes a student out of all others.
	changesClass := role == attendance.Student && len(own) > 0 && !slices.Contains(have, own[0])
	for _, m := range want {
		isOtherClass := func(other move) bool { return other.isClass() && other != m }
		second := m.isClass() && m.part == store.Member && !slices.Contains(own, m) &&
			slices.ContainsFunc(slices.Concat(want, later), isOtherClass)
		switch {
		case slices.Contains(have, m) && (!second || !changesClass):
			continue
		case second && p.On != p.today:
			return invalid.New("groups", invalid.SecondClass)
		}
		w.moves = append(w.moves, move{group: m.group, part: m.part, second: second})
		w.change(fieldOfKind[m.group.Kind])
	}

	if replaces := len(own) > 0 || (p.DeactivateMissing && e.hasClassColumn); !replaces {
		w.Class = strings.Join(classNames(slices.Concat(have, w.moves)), ", ")
		return nil
	}
	w.Class = strings.Join(classNames(want), ", ")
	for _, m := range later {
		switch {
		case !m.isClass() || slices.Contains(want, m):
		case slices.Contains(have, m):
			w.Status, w.OldClass = Moved, strings.Join(classNames(have), ", ")
			w.moves = append(w.moves, move{group: m.group, part: m.part, leave: true})
		case changesClass: // the new class replaces a planned one, too
			w.change("later_classes")
		}
	}
	return nil
}

var fieldOfKind = map[attendance.GroupKind]string{attendance.Class: "class", attendance.Department: "groups"}

func (m move) isClass() bool { return m.group.Kind == attendance.Class }

func classNames(moves []move) (names []string) {
	for _, m := range moves {
		if m.isClass() {
			names = append(names, m.group.Name)
		}
	}
	return names
}

// during returns the memberships that have a day of a period, as the moves that join their groups.
func (p *planner) during(all []store.Membership, period attendance.Period) (moves []move) {
	for _, m := range all {
		if m.Periods.Overlaps(period) && !p.tx.IsArchived(m.Group) {
			moves = append(moves, move{group: p.byID[m.Group], part: m.Part})
		}
	}
	return moves
}

// findMissing finds the active users whom the file lacks, although it has others of their role. Administrators are
// never among them.
func (p *planner) findMissing() error {
	for id := uint64(1); id < p.tx.Meta().NextUser; id++ { // users are never deleted
		u, err := p.tx.User(id)
		if err != nil {
			return err
		}
		if _, inFile := p.matched[id]; inFile || !u.Active || !p.roles[u.Role] || u.Role == attendance.Admin {
			continue
		}
		all, err := p.tx.MembershipsOf(id)
		if err != nil {
			return err
		}
		hasBegun := func(m store.Membership) bool { return m.Periods.Overlaps(attendance.Period{Until: p.On + 1}) }
		if len(all) > 0 && !slices.ContainsFunc(all, hasBegun) {
			continue // joins the school later
		}
		w := &work{Row: Row{Status: Deactivated, ID: id, Name: u.Name, Login: u.SignInName(), Role: u.Role.String()}}
		w.moves = p.during(all, p.On.Onwards())
		for i := range w.moves {
			w.moves[i].leave = true
		}
		w.Class = strings.Join(classNames(w.moves), ", ")
		p.missing = append(p.missing, w)
	}
	return nil
}

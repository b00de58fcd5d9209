package roster

import (
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/store"
)

// This file resolves the names of classes and departments in an imported list of people to groups, and warns of likely
// mistakes. A department is any group that is not a class, such as the staff. A group with the id 0 is planned, and
// does not exist yet. For each row of the list, an entry contains what the file says, and a work contains the planned
// changes. A move is the joining or leaving of a group.

// groupIndex finds groups by name.
type groupIndex struct {
	byName    map[string][]*attendance.Group      // by folded name
	byClean   map[string][]*attendance.Group      // groups with extra spaces in the name, by folded name without them
	byMeaning map[grade.Class][]*attendance.Group // classes by parsed name, so that "7A" finds "VII A"
	byID      map[uint64]*attendance.Group
	staff     *attendance.Group  // the department that teachers join; nil for none
	deleted   []attendance.Group // the archived departments
}

// readGroups reads the existing groups, and adds those that only the file has.
func (p *planner) readGroups(entries []entry) error {
	p.groupIndex = groupIndex{
		byName: make(map[string][]*attendance.Group), byClean: make(map[string][]*attendance.Group),
		byMeaning: make(map[grade.Class][]*attendance.Group), byID: make(map[uint64]*attendance.Group),
	}
	stored, err := p.tx.AllGroups()
	if err != nil {
		return err
	}
	for _, g := range stored {
		p.addGroup(&g)
	}
	add := func(names []string, kind attendance.GroupKind) {
		for _, name := range names {
			switch same := p.named(name); {
			case len(same) == 0:
				p.addGroup(&attendance.Group{Name: name, Kind: kind})
			case same[0].ID == 0 && kind == attendance.Class: // A new name in both columns is a class.
				same[0].Kind = kind
			}
		}
	}
	for i := range entries {
		e := &entries[i]
		if !e.hasLeft {
			p.preferExisting(e)
			add(e.classes, attendance.Class)
			add(e.groups, attendance.Department)
		}
		if len(e.classes) > 0 {
			e.parsedClass = grade.Parse(e.classes[0])
		}
	}
	return p.findStaff()
}

// staffName is the name of the department that an import creates for teachers. It means "teachers".
const staffName = "Guru"

// findStaff sets p.staff, the department that teachers join. It prefers the department named staffName, and then the
// one with the most teachers and no pupil. Otherwise it plans a new one, unless the school has deleted a department
// named staffName.
func (p *planner) findStaff() error {
	archived, err := p.tx.ArchivedGroups()
	if err != nil {
		return err
	}
	p.deleted = slices.DeleteFunc(archived, func(g attendance.Group) bool { return g.Kind != attendance.Department })

	// Look among the existing departments.
	most := 0
	for _, g := range p.groups {
		if g.Kind != attendance.Department || g.ID == 0 {
			continue
		}
		if slices.Contains(p.named(staffName), g) {
			p.staff = g
			return nil
		}

		teachers, err := p.countStaff(g.ID)
		if err != nil {
			return err
		}
		if teachers > most {
			p.staff, most = g, teachers
		}
	}
	if p.staff != nil {
		return nil
	}

	// Plan a new department, or use the group of that name that the file introduces.
	if len(p.named(staffName)) == 0 {
		hasName := func(g attendance.Group) bool { return attendance.Fold(g.Name) == attendance.Fold(staffName) }
		if slices.ContainsFunc(p.deleted, hasName) {
			return nil
		}
		p.addGroup(&attendance.Group{Name: staffName, Kind: attendance.Department})
	}
	if g := p.named(staffName)[0]; g.Kind == attendance.Department {
		p.staff = g
	}
	return nil
}

// countStaff returns the number of teachers among the members of a group; 0 if it has a pupil.
func (p *planner) countStaff(group uint64) (teachers int, err error) {
	people, err := p.tx.PeopleDuring(group, p.On.Onwards())
	if err != nil {
		return 0, err
	}
	for _, id := range people[store.Member] {
		u, err := p.tx.User(id)
		if err != nil || u.Role == attendance.Student {
			return 0, err
		}
		if u.Role == attendance.Teacher {
			teachers++
		}
	}
	return teachers, nil
}

// joinsStaff reports whether the user of a row must join p.staff. That applies to new teachers, and to the people in a
// list of teachers. It does not apply if the row names a department, or if the user has ever belonged to one, so a
// teacher who was removed from the department stays out. all contains the user's stored memberships, and want contains
// the groups that the row names.
func (p *planner) joinsStaff(w *work, e *entry, all []store.Membership, want []seat) bool {
	isNew := w.old.ID == 0 && w.Role == attendance.Teacher.String()
	isListed := e.listRole == attendance.Teacher && w.Role != attendance.Student.String()
	wasMember := slices.ContainsFunc(all, func(m store.Membership) bool {
		return m.Part == store.Member && p.isDepartment(m.Group)
	})
	namesDepartment := slices.ContainsFunc(want, func(s seat) bool { return !s.isClass() })
	return p.staff != nil && (isNew || isListed) && !wasMember && !namesDepartment
}

// isDepartment reports whether a stored group is a department, or was one before it was deleted.
func (x groupIndex) isDepartment(id uint64) bool {
	if g := x.byID[id]; g != nil {
		return g.Kind == attendance.Department
	}
	return slices.ContainsFunc(x.deleted, func(g attendance.Group) bool { return g.ID == id })
}

func (p *planner) addGroup(g *attendance.Group) {
	name := attendance.Fold(g.Name)
	p.groups, p.byID[g.ID] = append(p.groups, g), g
	p.byName[name] = append(p.byName[name], g)
	if clean(name) != name {
		p.byClean[clean(name)] = append(p.byClean[clean(name)], g)
	}
	if class := grade.Parse(g.Name); g.Kind == attendance.Class {
		p.byMeaning[class] = append(p.byMeaning[class], g)
	}
}

// named returns the groups with a name.
func (x groupIndex) named(name string) []*attendance.Group {
	if found := x.byName[attendance.Fold(name)]; found != nil {
		return found
	}
	return x.byClean[attendance.Fold(name)]
}

// preferExisting replaces a row's class by a known class that is spelled differently: "VII A" becomes "7A", unless a
// class is named exactly "VII A". It also accepts a cell that could not be parsed, if a stored group has that name.
func (x groupIndex) preferExisting(e *entry) {
	isUnread := len(e.classes) == 0 && e.classCell != "" && e.classCell != "-"
	if same := x.named(clean(e.classCell)); isUnread && len(same) > 0 && same[0].ID != 0 {
		e.classes, e.wrongClass = []string{same[0].Name}, nil
	}
	for i, name := range e.classes {
		if len(x.named(name)) > 0 || compact(name) == "" {
			continue
		}
		if same := x.byMeaning[grade.Parse(name)]; len(same) == 1 {
			e.classes[i] = same[0].Name
		}
	}
}

// checkNewGroup warns if a new group looks like a mistake, such as a class named "Lulus" (graduated). Only the first
// row that names the group gets the warning.
func (p *planner) checkNewGroup(e *entry, g *attendance.Group) {
	if g.ID != 0 || p.checked[g] {
		return
	}
	p.checked[g] = true
	if g.Kind != attendance.Class {
		if strings.ContainsAny(g.Name, ",;") {
			e.warn(groupsField, invalid.GroupList, shorten(g.Name))
		}
		return
	}
	if word := compact(g.Name); leftWords.MatchString(word) || outcomeWords.MatchString(word) {
		e.warn(classField, invalid.NotAClass, shorten(g.Name))
	}
	if same := p.byMeaning[grade.Parse(g.Name)]; len(same) > 0 && same[0] != g {
		e.warn(classField, invalid.SimilarClass, shorten(g.Name), shorten(same[0].Name))
	}
}

// checkClass warns of a student who gets no class. The warning is on the row if its class cell is empty. If the table
// has no class column, it is on the header, once. A row that changes nothing, or whose student has a class already,
// normally gets no warning.
func (p *planner) checkClass(w *work, e *entry) {
	header := Row{Sheet: e.sheet, Line: e.classlessHeader}
	switch {
	case e.lostClass && w.Role == attendance.Student.String() && len(e.groups) == 0:
		// The cell was probably merged with the cell above. That deserves a warning even if the student has a class.
		e.warn(classField, invalid.NoClassName)
	case w.Class != "" || w.Role != attendance.Student.String() || w.Status == Unchanged:
	case e.hasClassColumn && len(e.groups) == 0:
		e.warn(classField, invalid.NoClassName)
	case header.Line != 0 && w.Status == Created && p.classless != header.Place():
		p.classless = header.Place()
		why := invalid.New(classField, invalid.NoClassColumn)
		p.warnings = append(p.warnings, newDiagnostic(e.sheet, header.Line, "", why))
	}
}

// checkPromotions warns if a student joins a class whose promotion to the next year is already planned. That promotion
// does not include the student.
func (p *planner) checkPromotions(w *work, e *entry) {
	for _, later := range p.promotions {
		joins := func(m move) bool {
			return m.group.ID == later.From && m.part == store.Member && m.days.Has(later.On)
		}
		if later.On > p.On && slices.ContainsFunc(w.moves, joins) {
			e.warn(classField, invalid.NotPromoted, p.byID[later.From].Name, later.On)
		}
	}
}

// isCoveredBy reports whether a heading names only a year, and the user already has a class in that year. For example,
// a pupil of 7B stays in 7B under the heading "Kelas 7".
func (e *entry) isCoveredBy(have []seat) bool {
	return !e.isStatedClass && isYear(e.classes[0]) && slices.ContainsFunc(classNames(have), func(name string) bool {
		return grade.Parse(name).Year == grade.Parse(e.classes[0]).Year
	})
}

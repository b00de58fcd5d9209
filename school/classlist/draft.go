package classlist

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Draft holds memberships as they would be after some changes, so that a page can preview their effect on past days.
// For example, it shows which days change if a pupil moves to 7B as of last month. Nothing is stored. A Draft is valid
// as long as its transaction.
//
// A group is a class or a department, such as a club. A stay is a range of days in one group. A store.Part is the role
// in the group: Member, or Responsible for a teacher in charge.
type Draft struct {
	tx          *store.ReadTx
	past        attendance.DayRange // the days before today on which attendance counts
	departments []uint64
	people      []*Person
	byID        map[uint64]*Person
}

// daysByGroup contains a person's days in each group.
type daysByGroup = map[uint64]attendance.DaySet

// Person is one person in a [Draft].
type Person struct {
	user        attendance.User
	departments []uint64 // ids of all departments of the school
	newGroups   []string // names of the joined groups that are not stored yet, and so share the id 0

	// before contains the stored memberships, and after the memberships with the draft's changes.
	before, after map[store.Part]daysByGroup
	// regained contains the inactive days that become active.
	regained attendance.DaySet
}

// NewDraft returns a draft without changes.
func NewDraft(tx *store.ReadTx, today attendance.Day) (*Draft, error) {
	departments, err := tx.Departments()
	if err != nil {
		return nil, err
	}
	past := attendance.DayRange{Since: tx.Params().CountsFrom, Until: today}
	return &Draft{tx: tx, past: past, departments: departments, byID: make(map[uint64]*Person)}, nil
}

// Newcomer adds a person who is not stored yet.
func (d *Draft) Newcomer(name string) *Person {
	return d.add(attendance.User{Name: name, Active: true}, daysByGroup{}, daysByGroup{})
}

// Person returns a stored user, or [store.ErrNotFound].
func (d *Draft) Person(id uint64) (*Person, error) {
	if p := d.byID[id]; p != nil {
		return p, nil
	}
	u, err := d.tx.User(id)
	if err != nil {
		return nil, err
	}
	asMember, err := d.tx.DaysIn(id, attendance.Always())
	if err != nil {
		return nil, err
	}
	all, err := d.tx.MembershipsOf(id)
	if err != nil {
		return nil, err
	}

	asTeacher := make(daysByGroup)
	for _, m := range all {
		if m.Part == store.Responsible {
			asTeacher[m.Group] = m.Days
		}
	}
	d.byID[id] = d.add(u, asMember, asTeacher)
	return d.byID[id], nil
}

func (d *Draft) add(u attendance.User, asMember, asTeacher daysByGroup) *Person {
	p := &Person{
		user: u, departments: d.departments,
		before: map[store.Part]daysByGroup{store.Member: asMember, store.Responsible: asTeacher},
		after: map[store.Part]daysByGroup{
			store.Member: maps.Clone(asMember), store.Responsible: maps.Clone(asTeacher),
		},
	}
	d.people = append(d.people, p)
	return p
}

// Activate makes a user's account active from a day on, as [attendance.PutUser] does with ActiveSince.
func (d *Draft) Activate(user uint64, since attendance.Day) error {
	p, err := d.Person(user)
	if err != nil {
		return err
	}
	inactive, err := d.tx.InactiveDays(p.user)
	if err != nil {
		return err
	}

	// On an inactive day, the person has counted in no group.
	p.regained = inactive.Within(since.Onwards())
	for group, days := range p.before[store.Member] {
		p.before[store.Member][group] = minus(days, p.regained)
	}
	return nil
}

// Join sets the person's days in a group from stay.Since on, as [attendance.Join] does. A group that is not stored yet
// has the id 0.
func (p *Person) Join(g attendance.Group, part store.Part, stay attendance.DayRange) {
	if g.ID == 0 && part == store.Member {
		p.newGroups = append(p.newGroups, g.Name)
	}
	groups := p.after[part]
	// Joining a class removes a pupil from all other classes on those days.
	if g.Kind == attendance.Class && part == store.Member {
		for id, days := range groups {
			if p.isClass(id) {
				groups[id] = days.Without(stay)
			}
		}
	}
	p.setDays(g.ID, part, stay)
}

// setDays replaces the person's days in one group from stay.Since on.
func (p *Person) setDays(group uint64, part store.Part, stay attendance.DayRange) {
	p.after[part][group] = p.after[part][group].Without(stay.Since.Onwards()).With(stay)
}

func (p *Person) isClass(group uint64) bool { return !slices.Contains(p.departments, group) }

// Apply adds commands of the types Join, Promote and UndoPromotion to a draft. It skips a command that names an unknown
// user or group, because the state machine refuses such a command.
func Apply[B attendance.Body](d *Draft, commands ...B) error {
	for _, b := range commands {
		if err := d.apply(b); err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
	}
	return nil
}

func (d *Draft) apply(command attendance.Body) error {
	switch b := command.(type) {
	case attendance.Join:
		return d.join(b)
	case attendance.Promote:
		return d.promote(b)
	case attendance.UndoPromotion:
		return d.undoPromotion(b.From)
	default:
		return fmt.Errorf("cannot draft a command of type %T", b)
	}
}

func (d *Draft) join(b attendance.Join) error {
	g, err := d.tx.Group(b.GroupID)
	if err != nil {
		return err
	}
	part := store.Member
	if b.AsTeachers {
		part = store.Responsible
	}
	for _, id := range b.Users {
		p, err := d.Person(id)
		if err != nil {
			return err
		}
		if b.KeepsClasses {
			p.setDays(g.ID, part, b.DayRange)
		} else {
			p.Join(g, part, b.DayRange)
		}
	}
	return nil
}

// promote drafts a promotion, which moves a class's pupils to the next class. It moves only the stored members, so
// pupils whom the draft has moved into the class stay there.
func (d *Draft) promote(b attendance.Promote) error {
	if _, err := d.tx.Group(b.To); err != nil && b.To != 0 { // To is 0 for a class that graduates.
		return err
	}
	users, err := d.tx.PromotedUsers(b)
	if err != nil {
		return err
	}
	return d.transfer(users, b.From, b.To, b.On)
}

// undoPromotion drafts the return of the pupils whom the last promotion of a class has moved.
func (d *Draft) undoPromotion(class uint64) error {
	all, err := d.tx.Promotions()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(p attendance.Promotion) bool { return p.From == class })
	if i < 0 {
		return nil
	}

	p := all[i]
	users, err := d.tx.ReturningUsers(p, attendance.Level)
	if err != nil {
		return err
	}
	return d.transfer(users, p.To, p.From, p.On)
}

// transfer moves users from one class to another, starting on a day. The move ends where the user's stay in the old
// class ends. The id 0 stands for no class.
func (d *Draft) transfer(users []uint64, from, to uint64, on attendance.Day) error {
	for _, id := range users {
		p, err := d.Person(id)
		if err != nil {
			return err
		}
		days, err := d.transferable(id, from)
		if err != nil {
			return err
		}
		stay, ok := days.Find(on.Only())
		if !ok {
			continue
		}

		stay.Since = on
		groups := p.after[store.Member]
		groups[from] = groups[from].Without(stay)
		if to != 0 {
			groups[to] = groups[to].With(stay)
		}
	}
	return nil
}

// transferable returns the days that a user can take along from a class: the user's stored days in it. If the class
// does not exist, it returns the days on which the user is in no other class.
func (d *Draft) transferable(user, class uint64) (attendance.DaySet, error) {
	_, err := d.tx.Group(class)
	if err == nil {
		m, err := d.tx.Membership(class, store.Member, user)
		if err != nil {
			return nil, err
		}
		return m.Days, nil
	}
	if !errors.Is(err, store.ErrNotFound) {
		return nil, err
	}

	all, err := d.tx.MembershipsOf(user)
	if err != nil {
		return nil, err
	}
	days := attendance.DaySet{attendance.Always()}
	for _, m := range all {
		if m.Part == store.Member && m.Group != class && !slices.Contains(d.departments, m.Group) {
			days = minus(days, m.Days)
		}
	}
	return days, nil
}

package people

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// Lack is something that a pupil needs and does not have, such as a card. The administrator's list of people can be
// filtered by it.
type Lack string

// The lacks.
const (
	NoClass Lack = "class"
	NoPhone Lack = "phone" // no guardian has a number
	NoCard  Lack = "card"  // reported only if the school's pupils check in at a device
)

// AllLacks returns all lacks.
func AllLacks() []Lack { return []Lack{NoClass, NoPhone, NoCard} }

// Lacks lists what each pupil lacks, by id.
type Lacks map[uint64][]Lack

// ReadLacks returns what the pupils lack. It examines the pupils from [WithoutClass], and the pupils of the classes in
// groups.
func ReadLacks(tx *store.ReadTx, today attendance.Day, groups []Coming) (Lacks, error) {
	pupils, err := withoutClass(tx, today)
	if err != nil {
		return nil, err
	}
	lacks := make(Lacks)
	for _, u := range pupils {
		lacks[u.ID] = []Lack{NoClass}
	}
	for _, g := range groups {
		if g.Kind == attendance.Class {
			pupils = append(pupils, g.Pupils()...)
		}
	}

	hasGate := settings.Gate.IsOn(tx)
	for _, u := range pupils {
		hasNumber, err := hasPhone(tx, u.ID)
		if err != nil {
			return nil, err
		}
		if !hasNumber {
			lacks[u.ID] = append(lacks[u.ID], NoPhone)
		}
		if hasGate && !u.HasBadge() {
			lacks[u.ID] = append(lacks[u.ID], NoCard)
		}
	}
	return lacks, nil
}

// Has reports whether a user has a lack.
func (all Lacks) Has(user uint64, l Lack) bool { return slices.Contains(all[user], l) }

// Count returns how many pupils have a lack.
func (all Lacks) Count(l Lack) (n int) {
	for user := range all {
		if all.Has(user, l) {
			n++
		}
	}
	return n
}

// DirectoryFilter selects users for [ReadDirectory].
type DirectoryFilter struct {
	UserFilter
	Class uint64 // keeps the current and planned members and teachers of this class; 0 for all
	Lack  Lack   // "" for all

	HasID func(user uint64) bool // keeps only the users for whom it returns true; nil for all
}

// ReadDirectoryFilter reads the parameters of [ReadUserFilter], class and lacks. It searches names by words.
func ReadDirectoryFilter(q *input.Query) DirectoryFilter {
	f := DirectoryFilter{UserFilter: ReadUserFilter(q), Class: q.ID("class"), Lack: Lack(q.Text("lacks"))}
	f.text.byWords = true
	if f.Lack != "" && !slices.Contains(AllLacks(), f.Lack) {
		q.Wrong("lacks", invalid.Choice, "class, phone, card")
	}
	return f
}

// Directory is a page of the administrator's list of people.
type Directory struct {
	Users []attendance.User // one page, sorted by name
	Next  uint64            // id after which the list continues; 0 for none
	Total int               // the number of users on all pages
	Lacks Lacks             // covers all users whom the filter would keep without its field Lack
}

// ReadDirectory returns a page of up to limit users, which follows the user with the id after. The caller must be an
// administrator.
func ReadDirectory(s *access.Scope, f DirectoryFilter, after uint64, limit int) (Directory, error) {
	// The zero Selection reads all groups, each with its current and planned members.
	groups, err := Selection{}.Read(s)
	if err != nil {
		return Directory{}, err
	}
	lacks, errLacks := ReadLacks(unchecked.Tx(s), s.Today(), groups)
	class, err := unchecked.Tx(s).PeopleDuring(f.Class, s.Today().Onwards())
	if err := cmp.Or(errLacks, err); err != nil {
		return Directory{}, err
	}
	inClass := slices.Concat(class[store.Member], class[store.Responsible])

	d := Directory{Lacks: make(Lacks)}
	d.Users, d.Next, err = pageByName(unchecked.Tx(s), after, limit, func(visit func(attendance.User)) error {
		return eachUser(s, f.UserFilter, func(u attendance.User) {
			if !f.keeps(u) || f.Class != 0 && !slices.Contains(inClass, u.ID) {
				return
			}
			if f.HasID != nil && !f.HasID(u.ID) {
				return
			}
			d.Lacks[u.ID] = lacks[u.ID]
			if f.Lack == "" || lacks.Has(u.ID, f.Lack) {
				d.Total++
				visit(u)
			}
		})
	})
	return d, err
}

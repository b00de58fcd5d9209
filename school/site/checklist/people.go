package checklist

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/people"
)

// This file contains the steps of a school's setup checklist that concern people, such as "add pupils" and "give each
// pupil a card". Each function returns one step's progress. The numbers that it "reports" are in Progress.Figures.

// Pupils is done when a class has a pupil, today or later. It reports the numbers of pupils and of their classes.
func Pupils(s School) (Progress, error) {
	if s.ready.Pupils > 0 {
		return Progress{Done: true, Figures: []any{s.ready.Pupils, len(s.filledClasses())}}, nil
	}
	return Progress{}, nil
}

// Teachers is done when the school has an active teacher. It reports the number of active teachers.
func Teachers(s School) (Progress, error) {
	staff, err := people.ActiveStaff(s.Scope)
	if err != nil {
		return Progress{}, err
	}
	teachers := slices.DeleteFunc(staff, func(u attendance.User) bool { return u.Role != attendance.Teacher })
	return counted(len(teachers)), nil
}

// Homerooms is done when each class with pupils has a homeroom teacher. It reports how many of those classes have one,
// and their total.
func Homerooms(s School) (Progress, error) {
	classes := s.filledClasses()
	with := 0
	for _, class := range classes {
		if len(class.Heads) > 0 {
			with++
		}
	}
	return share(with, len(classes)), nil
}

// WithoutTeacher returns the names of the classes with pupils that have lost their homeroom teacher.
func (s School) WithoutTeacher() (names []string) {
	for _, class := range s.classes {
		if len(class.People) > 0 && len(class.Heads) == 0 && unchecked.Tx(s).IsEverTaught(class.ID) {
			names = append(names, class.Name)
		}
	}
	return names
}

// Principal is done when a teacher is assigned as principal, and that assignment does not end soon without a successor.
func Principal(s School) (Progress, error) {
	return Progress{Done: !s.isVacant(attendance.PrincipalDuty)}, nil
}

// FrontDesk is done when a teacher has the front desk on each school day of the week.
func FrontDesk(s School) (Progress, error) {
	duties, err := RecentDuties(s.Scope)
	if err != nil {
		return Progress{}, err
	}
	hasOne := slices.ContainsFunc(duties, func(d Duty) bool { return d.Post == attendance.FrontDeskDuty })
	return Progress{Done: hasOne && !s.isVacant(attendance.FrontDeskDuty)}, nil
}

// guardiansPercent is the share of pupils with a guardian's number that is enough. Some families have no phone.
const guardiansPercent = 90

// Guardians is done when nearly all pupils have a guardian with a number. It reports how many pupils have one, and the
// total.
func Guardians(s School) (Progress, error) {
	p := share(s.ready.Guardians, s.ready.Pupils)
	p.Done = s.ready.Guardians > 0 && 100*s.ready.Guardians >= guardiansPercent*s.ready.Pupils
	return p, nil
}

// Cards is done when each pupil has a card of any kind, or a PIN on a fingerprint terminal. It reports how many pupils
// have one, and the total.
func Cards(s School) (Progress, error) { return share(s.ready.Cards, s.ready.Pupils), nil }

// WithoutCard returns how many pupils lack a card. It returns 0 unless more than half of the pupils have one, because
// until then a missing card is the rule.
func (s School) WithoutCard() (int, error) {
	if 2*s.ready.Cards <= s.ready.Pupils {
		return 0, nil
	}
	lacks, err := people.ReadLacks(unchecked.Tx(s), s.Today(), s.Groups)
	if err != nil {
		return 0, err
	}
	return lacks.Count(people.NoCard), nil
}

func (s School) filledClasses() []people.Coming {
	return slices.DeleteFunc(slices.Clone(s.classes), func(c people.Coming) bool { return len(c.People) == 0 })
}

func (s School) isVacant(post attendance.DutyKind) bool {
	return slices.ContainsFunc(s.Vacancies, func(v Vacancy) bool { return v.Post == post })
}

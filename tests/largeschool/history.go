package largeschool

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// grades is the number of years that a pupil stays.
const grades = 3

// year is the length of a school year in days. The present one began that many days before today.
const year = 365

// yearsAgo returns 0 for a day of the present school year, 1 for one of the year before, and so on.
func (s *School) yearsAgo(day attendance.Day) int { return int(s.Today-1-day) / year }

// leavers returns the number of pupils who leave in a year.
func (s *School) leavers() int { return s.Classes() / grades * ClassSize }

// Members returns the pupils of a class on a day, ascending. Each year they move to a class with a lower id, or leave.
func (s *School) Members(class uint64, day attendance.Day) (pupils []uint64) {
	for seat := int(class-1)*ClassSize + 1; seat <= min(int(class)*ClassSize, s.Pupils); seat++ {
		id := seat - s.yearsAgo(day)*s.leavers()
		if id < 1 {
			id = int(s.adminID()) + 1 - id
		}
		pupils = append(pupils, uint64(id))
	}
	slices.Sort(pupils)
	return pupils
}

// addPastDay adds what is stored on a day, each at its time.
func (s *generator) addPastDay(day attendance.Day) {
	s.advance(day, 5*60)
	if s.yearsAgo(day) != s.yearsAgo(day-1) && day != s.firstDay() {
		s.beginYear(day)
	}
	last := (day - 10).Month()
	if s.ClosesMonths && last.Until == day-9 && last.Since >= s.firstDay() { // on the tenth
		s.closeMonth(last)
	}
	if day.Weekday() >= 5 {
		return
	}

	morning, late, evening := s.checkIns(day)
	s.advance(day, 6*60+50)
	s.do(morning...)
	s.advance(day, 7*60+30)
	s.do(late...)
	s.advance(day, 9*60)
	s.do(s.rollCalls(day)...)
	s.advance(day, 15*60)
	s.do(evening...)
	s.do(s.lessonsOf(day)...)
}

// beginYear moves the pupils to their next classes, and deactivates the graduates.
func (s *generator) beginYear(day attendance.Day) {
	var moves, graduations []attendance.Body
	for class := uint64(1); class <= uint64(s.Classes()); class++ {
		before := s.Members(class, day-1)
		moves = append(moves, attendance.PutGroup{
			GroupID: class, AddMembers: s.Members(class, day), RemoveMembers: before,
		})
		if int(class)*ClassSize <= s.leavers() {
			for _, id := range before {
				graduations = append(graduations, attendance.DeactivateUser{UserID: id})
			}
		}
	}
	s.do(moves...)
	s.do(graduations...)
}

// closeMonth stores a revision for each class. It has no codes, which only an evaluation could fill in.
func (s *generator) closeMonth(month attendance.DayRange) {
	for class := uint64(1); class <= uint64(s.Classes()); class++ {
		x := attendance.Closing{GroupID: class, Month: month.Since, Revision: 1, Name: s.className(int(class))}
		for _, id := range s.Members(class, month.Since) {
			x.Lines = append(x.Lines, attendance.Line{UserID: id, Days: make([]attendance.DayCodes, month.Len())})
		}
		s.do(attendance.PutFact{Content: x})
	}
}

// On each day one person of 30 is sick, and one is late. One of 10 is absent once in 25 days.
func isSick(user uint64, day attendance.Day) bool { return (user+uint64(day))%30 == 0 }
func isLate(user uint64, day attendance.Day) bool { return (user+uint64(day))%30 == 15 }
func isAbsent(user uint64, day attendance.Day) bool {
	return user%10 == 0 && (user/10+uint64(day))%25 == 0
}

// checkIns returns the notes and check-ins of a day.
func (s *generator) checkIns(day attendance.Day) (morning, late, evening []attendance.Body) {
	people := s.staff()
	for class := uint64(1); class <= uint64(s.Classes()); class++ {
		people = append(people, s.Members(class, day)...)
	}
	for _, id := range people {
		switch {
		case isSick(id, day):
			morning = append(morning, attendance.PutFact{Content: attendance.Note{
				UserID: id, Dates: attendance.Dates{First: day, Last: day},
				Code: attendance.Sick, State: attendance.Approved,
			}})
			continue
		case isAbsent(id, day):
			continue
		case isLate(id, day):
			late = append(late, attendance.CheckIn{UserID: id, Kind: attendance.In})
		default:
			morning = append(morning, attendance.CheckIn{UserID: id, Kind: attendance.In})
		}
		evening = append(evening, attendance.CheckIn{UserID: id, Kind: attendance.Out})
	}
	return morning, late, evening
}

// rollCalls returns the roll call of each class, and a sent message about each absence.
func (s *generator) rollCalls(day attendance.Day) (all []attendance.Body) {
	for class := uint64(1); class <= uint64(s.Classes()); class++ {
		call := attendance.RollCall{GroupID: class, Day: day, Session: 1}
		for _, id := range s.Members(class, day) {
			if isSick(id, day) || !isAbsent(id, day) {
				continue
			}
			call.Missing = append(call.Missing, id)
			key := attendance.NoticeKey{UserID: id, Day: day, Session: 1, About: attendance.Absent, Phone: phoneOf(id)}
			all = append(all, attendance.PutFact{Content: attendance.Notice{
				NoticeKey: key, GroupID: class, Code: attendance.Absent, State: attendance.NoticeSent,
			}})
		}
		all = append(all, attendance.PutFact{Content: call})
	}
	return all
}

// lessonsOf returns four lessons for each class, in which the sick and the absent pupils are missing. Each stores
// its misses, as a lesson does whose teacher has changed a row.
func (s *generator) lessonsOf(day attendance.Day) (all []attendance.Body) {
	for class := uint64(1); class <= uint64(s.Classes()); class++ {
		l := attendance.Lesson{Title: "Matematika", Topic: "Persamaan linear", State: attendance.LessonHeld}
		l.HasPeriods = true
		l.Present = slices.DeleteFunc(s.Members(class, day), func(id uint64) bool {
			return isSick(id, day) || isAbsent(id, day)
		})
		l.Missing = attendance.Minus(s.Members(class, day), l.Present)

		for from := attendance.Minute(7 * 60); from < 13*60; from += 90 {
			teacher := s.TeacherID(int(class))
			l.Slot = attendance.Slot{GroupID: class, TeacherID: teacher, Day: day, From: from, Until: from + 90}
			l.First, l.Last = l.Last+1, l.Last+1
			look := attendance.Look{Session: attendance.DatedSession{Day: day, Number: 1}, At: s.zone.At(day, from+15)}
			l.Observations.Added = nil
			for _, id := range l.Missing {
				l.Observations.Added = append(l.Observations.Added, look.Observation(id, class, attendance.Absent))
			}
			all = append(all, attendance.PutFact{Content: l})
		}
	}
	return all
}

// bells returns the request body with the times of the four lessons.
func bells() map[string]any {
	var periods []any
	for from := attendance.Minute(7 * 60); from < 13*60; from += 90 {
		periods = append(periods, map[string]any{
			"number": len(periods) + 1, "from": from.String(), "until": (from + 90).String(),
		})
	}
	return map[string]any{"week": slices.Repeat([]any{periods}, 7)}
}

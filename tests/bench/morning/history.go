package main

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// grades is the number of years that a pupil stays.
const grades = 3

// year is the length of a school year in days. The present one began that many days before today.
const year = 365

// yearsAgo returns 0 for a day of the present school year, 1 for one of the year before, and so on.
func (s *school) yearsAgo(day attendance.Day) int { return int(s.today-1-day) / year }

// leavers returns the number of pupils who leave in a year.
func (s *school) leavers() int { return s.classes() / grades * classSize }

// members returns the pupils of a class on a day, ascending. Each year they move to a class with a lower id, or leave.
func (s *school) members(class uint64, day attendance.Day) (pupils []uint64) {
	for seat := int(class-1)*classSize + 1; seat <= min(int(class)*classSize, s.pupils); seat++ {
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
func (s *school) addPastDay(day attendance.Day) {
	s.advance(day, 5*60)
	if s.yearsAgo(day) != s.yearsAgo(day-1) && day != s.firstDay() {
		s.beginYear(day)
	}
	if last := (day - 10).Month(); last.Until == day-9 && last.Since >= s.firstDay() { // on the tenth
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
func (s *school) beginYear(day attendance.Day) {
	var moves, graduations []attendance.Body
	for class := uint64(1); class <= uint64(s.classes()); class++ {
		before := s.members(class, day-1)
		moves = append(moves, attendance.PutGroup{
			GroupID: class, AddMembers: s.members(class, day), RemoveMembers: before,
		})
		if int(class)*classSize <= s.leavers() {
			for _, id := range before {
				graduations = append(graduations, attendance.DeactivateUser{UserID: id})
			}
		}
	}
	s.do(moves...)
	s.do(graduations...)
}

// closeMonth stores a revision for each class. It has no letters, which only a judge could fill in.
func (s *school) closeMonth(month attendance.DayRange) {
	for class := uint64(1); class <= uint64(s.classes()); class++ {
		x := attendance.Closing{GroupID: class, Month: month.Since, Revision: 1, Name: fmt.Sprint("X-", class)}
		for _, id := range s.members(class, month.Since) {
			x.Lines = append(x.Lines, attendance.Line{UserID: id, Days: make([]attendance.Letters, month.Len())})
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
func (s *school) checkIns(day attendance.Day) (morning, late, evening []attendance.Body) {
	people := s.staff()
	for class := uint64(1); class <= uint64(s.classes()); class++ {
		people = append(people, s.members(class, day)...)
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
func (s *school) rollCalls(day attendance.Day) (all []attendance.Body) {
	for class := uint64(1); class <= uint64(s.classes()); class++ {
		call := attendance.RollCall{GroupID: class, Day: day, Session: 1}
		for _, id := range s.members(class, day) {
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

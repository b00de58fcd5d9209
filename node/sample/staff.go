package sample

import (
	"fmt"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file makes up the attendance of the demo's teachers, for the staff reports. The teachers form one department,
// which is a group of staff. An absence note records why a person is away.

// teachers returns the ids of the members of the department.
func (s *School) teachers() (ids []uint64) {
	for i, u := range s.Users {
		if s.Department != "" && u.Role == attendance.Teacher.String() {
			ids = append(ids, uint64(i+1))
		}
	}
	return ids
}

// addDepartment adds the department of all teachers, and the first teacher's pending request for official travel next
// week.
func (b *builder) addDepartment(today attendance.Day) {
	teachers := b.teachers()
	if len(teachers) == 0 {
		return
	}
	b.addInitial("department", attendance.PutGroup{
		Name: b.Department, Kind: attendance.Department, AddMembers: teachers,
	})
	// Weekday counts from 0 for Monday.
	monday := today + attendance.Day(7-today.Weekday())
	b.addInitial("request", attendance.PutFact{Content: attendance.Note{
		UserID: teachers[0], Dates: attendance.Dates{First: monday, Last: monday + 1}, Code: attendance.OnDuty,
		Reason: attendance.OfficialTravel, State: attendance.Requested, Text: "Pelatihan kurikulum",
	}})
}

// addWorkday adds each teacher's attendance on a past day: either check-ins, or an absence note that the administrator
// has entered.
func (b *builder) addWorkday(day attendance.Day) {
	const admin = 1 // the administrator's user id
	for _, teacher := range b.teachers() {
		p := b.newPersonDay(teacher, day)
		note := attendance.Note{
			UserID: teacher, Dates: attendance.Dates{First: day, Last: day}, State: attendance.Approved,
		}
		switch n := p.random.IntN(100); {
		case n < 3: // absent with a note: sick (no reason), on annual leave, or on official travel
			note.Reason = []attendance.NoteReason{0, attendance.AnnualLeave, attendance.OfficialTravel}[n]
			if note.Code = note.Reason.Code(); note.Code == 0 {
				note.Code = attendance.Sick
			}
			p.addBy(admin, p.zone.At(day, p.hours.Start-20), "note", attendance.PutFact{Content: note})
		case n < 6: // forgets to check out
			p.addArrival(attendance.Present)
		case n < 9: // leaves early
			p.addArrival(attendance.Present)
			p.addCheckIn(attendance.Out, p.hours.End-90, time.Hour)
		case n < 15: // arrives late
			p.addArrival(attendance.Late)
			p.addCheckIn(attendance.Out, p.hours.End, 2*time.Hour)
		default:
			p.addArrival(attendance.Present)
			p.addCheckIn(attendance.Out, p.hours.End, 2*time.Hour)
		}
	}
}

// addTeachersArrivals adds today's arrivals of all teachers but the first two. They arrive after the early classes,
// which start earlyBy before the rest of the school today, have started.
func (b *builder) addTeachersArrivals(today attendance.Day, early attendance.Hours) {
	// An arrival must be nearer to the school's start than to midnight, or it could count for yesterday; see hoursAt.
	from := max(early.Start+10, (early.Start+earlyBy)/2)
	for i, teacher := range b.teachers() {
		if i >= 2 {
			b.newPersonDay(teacher, today).addCheckIn(attendance.In, from, time.Hour)
		}
	}
}

// nipOf returns an NIP (a civil servant's number) of the usual length. It cannot belong to a real person, because the
// date of birth in it has the month 00.
func nipOf(id uint64) string { return fmt.Sprintf("19800001201001%04d", id) }

package sample

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/site/items"
)

// This file makes up the demo's lesson journal: for each lesson, who taught what, and which pupils the roll call found.
// The early classes start 90 minutes before the others today. The first of them is the showcase class, whose data is
// arranged so that a visitor has something to do.

// subjectTeacher is the Person.Duty of the teacher who teaches lessons but has no class. It is not a real duty (an
// extra job such as principal): only the sign-in page shows it.
const subjectTeacher = "subject_teacher"

const (
	lessonDays    = 7 // days before today that have lessons
	periodsPerDay = 8
	skipsOneIn    = 400 // one in this many pupils at school skips a lesson

	periodLength attendance.Minute = earlyBy / 2 // so the other classes begin with the third period
	enteredAfter attendance.Minute = 15          // time from the start of a lesson until the teacher records it
)

// blocks are the first and the last period of each lesson of a day.
var blocks = [][2]uint8{{1, 1}, {2, 2}, {3, 4}, {5, 6}, {7, 8}}

var (
	subjects = []string{
		"Bahasa Indonesia", "Biologi", "Sejarah", "Matematika", "Bahasa Inggris", "Fisika", "Ekonomi", "Kimia",
		"Geografi",
	}
	topics = []string{
		"Pengantar bab 4", "Diskusi kelompok bab 4", "Latihan soal bab 4", "Presentasi kelompok", "Ulangan harian",
	}
)

// periodsFrom returns the periods of a day that end by midnight.
func periodsFrom(start attendance.Minute) (all lessons.Periods) {
	for from := start; len(all) < periodsPerDay && from+periodLength <= attendance.DayMinutes; from += periodLength {
		all = append(all, lessons.Period{Number: uint8(len(all) + 1), From: from, Until: from + periodLength})
	}
	return all
}

// userWith returns the id of the first person with a duty, or 0 if there is no such person.
func (s *School) userWith(duty string) uint64 {
	return uint64(1 + slices.IndexFunc(s.Users, func(p Person) bool { return p.Duty == duty }))
}

// addBells stores the bell schedule (the times of the periods), which enables the lessons feature. On today's weekday,
// the first period begins when the early classes do.
func (b *builder) addBells(today attendance.Day, early attendance.Hours) {
	var bells lessons.Bells
	for weekday, sessions := range facts.UsualWeek() {
		if len(sessions) > 0 {
			bells.Week[weekday] = periodsFrom(sessions[0].Start)
		}
	}
	bells.Week[today.Weekday()] = periodsFrom(early.Start)

	put, _ := items.Plain[lessons.Bells](access.BellsItem).Put(bells) // cannot fail: it has only numbers
	b.addInitial(fmt.Sprint("bells-", int(today)), put)
}

// addLessons adds the lessons of a day. The day's arrivals must have been added before. The teacher on front desk duty
// substitutes for teachers who have not arrived.
//
// Today, only the early classes have lessons. The first lesson of the showcase class has a substitute. The subject
// teacher's lesson in the second period is left out, so that a visitor can record it.
func (b *builder) addLessons(day, today attendance.Day, periods lessons.Periods) {
	var teachers []uint64
	for _, class := range b.Groups {
		teachers = append(teachers, class.Teachers[0])
	}
	subjectTeacherID := b.userWith(subjectTeacher)
	substitute := b.userWith(attendance.FrontDeskDuty.String())
	teachers = append(teachers, subjectTeacherID)

	for i, class := range b.Groups {
		for n, block := range blocks {
			// Rotate the teachers by lesson and weekday, so that no teacher has two classes at the same time.
			turn := (i + 1 + 2*((n+day.Weekday())%len(blocks))) % len(teachers)
			l := attendance.Lesson{
				Slot:       attendance.Slot{GroupID: uint64(i + 1), TeacherID: teachers[turn], Day: day},
				HasPeriods: true, First: block[0], Last: block[1], State: attendance.LessonHeld,
				Title: subjects[turn%len(subjects)], Topic: topics[day.Weekday()%len(topics)],
			}
			var hasTimes bool
			l.From, l.Until, hasTimes = periods.Times(l.First, l.Last)
			// Skip a lesson that would end after midnight. Today, also skip the classes that are not early, and the
			// lesson that is left for the visitor (n == 1 is the second period).
			if !hasTimes || (day == today && (!class.Early || (l.TeacherID == subjectTeacherID && n == 1))) {
				continue
			}

			isShowcase := day == today && i == b.firstEarly()
			b.listPupils(&l, class.Members, isShowcase || (day == today && l.TeacherID == subjectTeacherID))
			if isShowcase && n == 1 { // The last of the missing pupils has come without a check-in.
				noCheckIn := []uint64{class.Members[missingToday-1]}
				l.Present, l.Missing = attendance.Union(l.Present, noCheckIn), attendance.Minus(l.Missing, noCheckIn)
			}
			// The substitute takes over from a teacher who has not arrived, and in the showcase's first lesson. ForID
			// is the replaced teacher.
			if (b.arrivals[l.TeacherID] == 0 || (isShowcase && n == 0)) && l.TeacherID != substitute {
				l.TeacherID, l.ForID = substitute, l.TeacherID
			}

			at, what := b.zone.At(day, l.From+enteredAfter), fmt.Sprint("lesson-", i+1, "-", n+1)
			b.observe(&l, at)
			b.newPersonDay(l.TeacherID, day).addBy(l.TeacherID, at, what, attendance.PutFact{Content: l})
		}
	}
}

// listPupils fills in a lesson's roll call. Pupils who have arrived by the time it is taken are marked present, except
// for a few who skip the lesson. With hasTruant, the first pupil who arrived before the lesson is also marked absent.
func (b *builder) listPupils(l *attendance.Lesson, pupils []uint64, hasTruant bool) {
	// The class and the period take the place of a person as the random seed.
	random := b.newPersonDay(l.GroupID<<8|uint64(l.First), l.Day).random
	for _, id := range pupils {
		switch arrival := b.arrivals[id]; {
		case arrival == 0 || arrival > b.zone.At(l.Day, l.From+enteredAfter) || random.IntN(skipsOneIn) == 0:
			l.Missing = append(l.Missing, id)
		case hasTruant && arrival <= b.zone.At(l.Day, l.From):
			l.Missing, hasTruant = append(l.Missing, id), false
		default:
			l.Present = append(l.Present, id)
		}
	}
}

// observe adds the observations that the lesson form would store. An observation records that a teacher saw or missed a
// pupil. The form stores one for each pupil marked absent, and for each pupil marked present without a check-in. It
// stores none if the whole roll call agrees with the check-ins.
func (b *builder) observe(l *attendance.Lesson, at attendance.Millis) {
	// A Look is the moment of the roll call. A sample day has one session (span of school hours), number 1.
	look := attendance.Look{Session: attendance.DatedSession{Day: l.Day, Number: 1}, At: at}
	var all []attendance.Observation
	mustStore := false
	for _, id := range l.Pupils() {
		saw := l.Listed(id)
		isInside := b.arrivals[id] != 0 && b.arrivals[id] <= at
		if saw == attendance.Absent || !isInside {
			all = append(all, look.Observation(id, l.GroupID, saw))
		}
		// The roll call disagrees if a pupil has checked in but is marked absent, or the reverse.
		mustStore = mustStore || isInside == (saw == attendance.Absent)
	}
	if mustStore {
		l.Observations.Added = all
	}
}

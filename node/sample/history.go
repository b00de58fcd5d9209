package sample

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/checkin/area"
	"github.com/hadir-school/hadir/school/facts"
)

// This file makes up the attendance of the demo's pupils, so that reports and dashboards have something to show. Most
// pupils arrive on time, and a few are late, sick or absent. An absence note records why a pupil is away. The early
// classes start 90 minutes before the others today, and are the only classes with arrivals today.

// perMille contains how many of 1,000 pupils get each attendance code on an ordinary day. All other pupils are present.
var perMille = [...]int{attendance.Late: 30, attendance.Sick: 14, attendance.Excused: 6, attendance.OnDuty: 2, attendance.Absent: 8}

// noteTexts contains the Indonesian text of an absence note (fever, family event, city competition) for each code that
// needs a note. OnDuty means away on school business.
var noteTexts = map[attendance.Code]string{
	attendance.Sick: "Demam", attendance.Excused: "Acara keluarga", attendance.OnDuty: "Lomba tingkat kota",
}

// The first early class is the showcase, in which the demo's teacher has something to do. Its first missingToday pupils
// have not checked in today. The first of them has requested sick leave, and the second was also absent on the previous
// truantDays days.
const (
	missingToday = 5
	truantDays   = 4 // calendar days, which include at least two school days
)

// addHistory adds the attendance of each school day from first to yesterday, and today's absence notes and arrivals.
// early contains today's hours of the early classes.
func (b *builder) addHistory(first, today attendance.Day, early attendance.Hours) {
	hasLessons := b.userWith(subjectTeacher) != 0
	if hasLessons {
		b.addBells(today, early)
	}

	showcase := b.firstEarly()
	for day := first; day <= today; day++ {
		if day < today && len(facts.UsualWeek()[day.Weekday()]) == 0 { // a past day without school
			continue
		}
		b.arrivals = make(map[uint64]attendance.Millis)
		hours := facts.UsualHours()
		if day < today {
			b.addWorkday(day)
		} else {
			hours = early
			b.addTeachersArrivals(day, early)
		}
		for i, class := range b.Groups {
			for position, user := range class.Members {
				// A visitor who signs in as this pupil can still check in today.
				if day == today && b.isDemoAccount(user) {
					continue
				}
				p := b.newPersonDay(user, day)
				p.hours = hours
				// Choose the pupil's attendance code. Every fifth class has one pupil with poor attendance.
				code := p.drawCode()
				if i%5 == 0 && position == atRiskPosition && day < today {
					code = p.drawRisk(i/5, today)
				}
				// The showcase's missing pupils get no check-in, whatever their code.
				isMissing := i == showcase && day == today && position < missingToday
				isTruant := i == showcase && day >= today-truantDays && position == 1
				if isMissing && position == 0 {
					p.addNote(user, attendance.Sick, attendance.Requested)
				}
				if isMissing || isTruant {
					continue
				}
				switch {
				// Add the commands that lead to that code. An absent pupil needs none, and today has no check-outs yet.
				case noteTexts[code] != "":
					p.addNote(class.Teachers[0], code, attendance.Approved)
				case code == attendance.Absent:
				case day < today:
					p.addArrival(code)
					p.addCheckIn(attendance.Out, p.hours.End, 20*time.Minute)
				case class.Early:
					p.addArrival(code)
				}
			}
		}
		if hasLessons && day >= today-lessonDays {
			b.addLessons(day, today, periodsFrom(hours.Start))
		}
	}
}

// personDay adds the commands for one person on one day. Its random numbers depend only on the person and the day.
type personDay struct {
	*builder
	user   uint64
	day    attendance.Day
	hours  attendance.Hours
	random *rand.Rand
}

func (b *builder) newPersonDay(user uint64, day attendance.Day) personDay {
	random := rand.New(rand.NewPCG(user, uint64(day)))
	return personDay{builder: b, user: user, day: day, hours: facts.UsualHours(), random: random}
}

// drawCode returns a random attendance code, with the frequencies in perMille.
func (p personDay) drawCode() attendance.Code {
	n := p.random.IntN(1000)
	for code, share := range perMille {
		if n -= share; n < 0 {
			return attendance.Code(code)
		}
	}
	return attendance.Present
}

// atRiskPosition is the position, in every fifth class, of a pupil with poor attendance.
const atRiskPosition = 7

// drawRisk returns a random attendance code for the n-th pupil with poor attendance. Depending on n, the pupil is often
// absent, often late, or was often sick in the last two weeks.
func (p personDay) drawRisk(n int, today attendance.Day) attendance.Code {
	switch share := p.random.IntN(100); {
	case n%3 == 0 && share < 30:
		return attendance.Absent
	case n%3 == 1 && share < 70:
		return attendance.Late
	case n%3 == 2 && share < 70 && p.day >= today-14:
		return attendance.Sick
	}
	return attendance.Present
}

// addArrival adds a check-in. A late person arrives within 30 minutes of becoming late. Anyone else arrives between 30
// minutes before and 10 minutes after the start.
func (p personDay) addArrival(code attendance.Code) {
	if code == attendance.Late {
		p.addCheckIn(attendance.In, p.hours.LateFrom(), 30*time.Minute)
		return
	}
	from := max(p.hours.Start-30, 0)
	p.addCheckIn(attendance.In, from, time.Duration(p.hours.Start+10-from)*time.Minute)
}

// addCheckIn adds a check-in within a span that begins at a minute. Most are in the middle of the span.
func (p personDay) addCheckIn(kind attendance.Kind, from attendance.Minute, span time.Duration) {
	half := span.Milliseconds() / 2
	at := p.zone.At(p.day, from) + attendance.Millis(p.random.Int64N(half)+p.random.Int64N(half))
	if kind == attendance.In {
		p.arrivals[p.user] = at
	}

	body := attendance.CheckIn{UserID: p.user, Kind: kind}
	if p.HasCampus && !UsesPhone(p.user) {
		p.add(at, gate, p.key(kind.String()), body)
		return
	}
	if p.HasCampus {
		body.Location = PhoneLocation(p.user, p.day, kind)
		body.Place = area.Locate(body.Location, []attendance.Place{campus})
	}
	p.addBy(p.user, at, kind.String(), body)
}

// addNote adds an absence note for the day, which the user by enters 20 minutes before school starts.
func (p personDay) addNote(by uint64, code attendance.Code, state attendance.NoteState) {
	p.addBy(by, p.zone.At(p.day, max(p.hours.Start-20, 0)), "note", attendance.PutFact{Content: attendance.Note{
		UserID: p.user, Dates: attendance.Dates{First: p.day, Last: p.day}, Code: code, State: state, Text: noteTexts[code],
	}})
}

// addBy adds a command that the user by has sent. what distinguishes the person's commands of that day.
func (p personDay) addBy(by uint64, at attendance.Millis, what string, body attendance.Body) {
	p.add(at, attendance.Principal{Kind: attendance.UserPrincipal, ID: by}, p.key(what), body)
}

func (p personDay) key(what string) string {
	return fmt.Sprintf("sample-%s-%d-%d", what, int(p.day), p.user)
}

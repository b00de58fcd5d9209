package fsm

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// lessonAt returns a lesson of ten minutes in which the user 1 teaches the group 1, and the user 2 is missing.
func lessonAt(day attendance.Day, from attendance.Minute) attendance.Lesson {
	slot := attendance.Slot{GroupID: 1, TeacherID: 1, Day: day, From: from, Until: from + 10}
	return attendance.Lesson{Slot: slot, Title: "IPA", State: attendance.LessonHeld, Missing: []uint64{2}}
}

func putOf(l attendance.Lesson) attendance.PutFact { return attendance.PutFact{Content: l} }

// lessonIDs returns the ids of all lessons, by day.
func (c *client) lessonIDs() (ids []uint64) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		for f, err := range r.Lessons(attendance.Always(), func(attendance.Slot) bool { return true }) {
			if err != nil {
				c.t.Fatal(err)
			}
			ids = append(ids, f.ID)
		}
	})
	return ids
}

func TestSecondLessonInASlotIsRefusedWithTheFirst(t *testing.T) {
	c, day := newClass(t)
	outcomes := c.do(putOf(lessonAt(day, 480)), putOf(lessonAt(day, 489)), putOf(lessonAt(day, 490)))

	if o := outcomes[1]; o.Reason != attendance.LessonExists || o.ID != outcomes[0].ID {
		t.Errorf("the second lesson: %+v", o)
	}
	if got := c.lessonIDs(); !slices.Equal(got, []uint64{1, 2}) {
		t.Errorf("the lessons are %v", got)
	}
	if site := c.factsAbout(0); len(site) != 2 {
		t.Errorf("facts of the site: %+v", site)
	}
	c.wantValidBackup()
}

func TestGroupHasALimitedNumberOfLessonsOnADay(t *testing.T) {
	c, day := newClass(t)
	var last attendance.Outcome
	for i := range attendance.Minute(attendance.MaxLessons) {
		last = c.do(putOf(lessonAt(day, 10*i)))[0]
	}

	c.refused(putOf(lessonAt(day, 900)), attendance.TooMany)
	c.done(attendance.PutFact{ID: last.ID, Seq: last.Seq, Content: lessonAt(day, 900)})
	c.done(putOf(lessonAt(day-1, 900)))
}

func TestRefusedLessonStoresNoRequest(t *testing.T) {
	c, day := newClass(t)
	l := lessonAt(day, 480)
	c.done(putOf(l))
	l.Reports = []attendance.LeaveReport{{UserID: 2, Code: attendance.Sick}}
	c.refused(putOf(l), attendance.LessonExists)

	l.GroupID = 99
	c.refused(putOf(l), attendance.UnknownGroup)
	l.GroupID, l.TeacherID = 1, 99
	c.refused(putOf(l), attendance.UnknownUser)
	if notes := c.factsAbout(2); len(notes) != 0 {
		t.Errorf("the pupil has %+v", notes)
	}
}

func TestRetractionWithdrawsTheRequestOfItsLesson(t *testing.T) {
	c, day := newClass(t)
	l := lessonAt(day, 480)
	l.Reports = []attendance.LeaveReport{{UserID: 2, Code: attendance.Sick}}
	stored := c.do(putOf(l))[0]

	l.Reports = []attendance.LeaveReport{{UserID: 2, Code: attendance.Absent}}
	c.done(attendance.PutFact{ID: stored.ID, Seq: stored.Seq, Content: l})
	notes := c.factsAbout(2)
	if n, _ := notes[0].Content.(attendance.Note); len(notes) != 1 || n.State != attendance.Withdrawn {
		t.Errorf("the pupil has %+v", notes)
	}
}

// The result is the number of notes, after leave for the first minute of a lesson and a report in that lesson.
func TestStoredLogDropsAReportThatLeaveOverlaps(t *testing.T) {
	wantRuleChange(t, attendance.LessonReportLevel, "1", "2", func(level uint32) any {
		c := newGateAt(t, level)
		day, _ := attendance.DefaultParams().Zone.Day(c.now)
		c.done(attendance.PutFact{Content: attendance.Note{
			UserID: 2, Dates: attendance.Dates{First: day, Last: day}, Code: attendance.Excused,
			State: attendance.Approved, Until: attendance.Bound{Set: true, At: 481},
		}})

		l := lessonAt(day, 480)
		l.Reports = []attendance.LeaveReport{{UserID: 2, Code: attendance.Sick, Session: 1, AtSchool: true}}
		c.done(putOf(l))
		return len(c.factsAbout(2))
	})
}

func TestErasureKeepsLessonsAndClearsTheirRequests(t *testing.T) {
	c, day := newClass(t)
	l := lessonAt(day, 480)
	l.Reports = []attendance.LeaveReport{{UserID: 2, Code: attendance.Sick}}
	c.done(putOf(l))
	if stored, _ := c.last().Detail.(attendance.Fact).Content.(attendance.Lesson); stored.Reports != nil {
		t.Errorf("the lesson keeps the reasons: %+v", stored)
	}

	c.now += 2 * attendance.DayMillis
	c.erase(2)
	if n, _ := c.factsAbout(2)[0].Content.(attendance.Note); n.Text != "" || len(c.lessonIDs()) != 1 {
		t.Errorf("the request is %+v, and the lessons are %v", n, c.lessonIDs())
	}
	c.wantValidBackup()
}

func TestLessonsAreDeletedWithTheirSchoolYear(t *testing.T) {
	c, day := newClass(t)
	c.keepYears(3)
	first := attendance.DefaultParams().FirstKeptDay(day + 4*366)
	call := attendance.RollCall{GroupID: 1, Day: first - 1, Session: 1} // It is filed after the lessons.
	c.do(putOf(lessonAt(first, 480)), putOf(lessonAt(first-1, 480)), putOf(lessonAt(day, 480)),
		attendance.PutFact{Content: call})

	c.pruneAfter(4 * year)
	c.pruneAfter(noticeDays * attendance.DayMillis)
	c.pruneAfter(attendance.DefaultParams().KeyRetention)
	view(t, c.Machine, func(r *store.ReadTx) {
		if calls, err := r.RollCalls(1, attendance.Always()); len(calls) != 0 || err != nil {
			t.Errorf("the roll calls are %+v: %v", calls, err)
		}
	})
	if got := c.lessonIDs(); !slices.Equal(got, []uint64{1}) {
		t.Errorf("the lessons are %v", got)
	}
}

func TestDeletedGroupKeepsItsNameForItsLessons(t *testing.T) {
	c, day := newClass(t)
	l := lessonAt(day, 480)
	l.GroupID = c.done(attendance.PutGroup{Name: "Salah", Kind: attendance.Class})
	stored := c.do(putOf(l))[0]
	c.done(attendance.DeleteGroup{GroupID: l.GroupID})
	c.pruneAfter(attendance.DayMillis)

	c.done(attendance.PutFact{ID: stored.ID, Seq: stored.Seq, Content: l})
	l.Day++
	c.refused(putOf(l), attendance.UnknownGroup)

	other := c.do(putOf(lessonAt(day, 600)))[0]
	c.refused(attendance.PutFact{ID: other.ID, Seq: other.Seq, Content: l}, attendance.UnknownGroup)
	c.wantValidBackup()
}

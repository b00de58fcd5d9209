package lesson

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/ui"
)

// Lesson is the form in which a teacher records a lesson: its periods, subject and topic, and which pupils were there.
// It uses the same rows as a roll call.
type Lesson struct {
	ui.Inputs
	ID        uint64 // 0 for a new lesson
	Action    string // the URL of the form
	GroupName string
	Day       time.Time
	// Date is Day as the form sends it, such as 2026-11-23.
	Date string

	Periods  []Period
	Subjects []string
	// LastTopic is the topic of the previous lesson, which the form shows as a reminder.
	LastTopic      string
	Teachers       []ui.Choice
	TeacherName    string
	ChoosesTeacher bool // the user may enter the lesson of another teacher

	rollcall.RollForm
	LeftOut int // the number of pupils whom the lesson leaves out; see NotPart
	// Inside contains the ids of the pupils who are marked present if the button "whole class" adds them to the lesson
	// again.
	Inside  []uint64
	IsEarly bool // the lesson was refused because it has not begun

	// Existing is the id of a lesson that the teacher already has with the group at that time, or 0.
	Existing uint64
	// HasMet reports whether saving found a stored lesson that the form had not shown. The next save changes that
	// lesson.
	HasMet bool
	// StoredTopic is the topic of the stored lesson that HasMet reports.
	StoredTopic string
}

// IsUnusual reports whether the page must unfold its rarely used fields: the lesson has another state than "held", is
// taught for another teacher, or has periods and its own times. An activity always shows its times.
func (l Lesson) IsUnusual() bool {
	v := l.Values
	hasOwnTimes := v.Get("first_period") != "" && v.Get("lesson_from")+v.Get("lesson_until") != ""
	return v.Get("state") != "held" || v.Get("for_id") != "" || hasOwnTimes
}

// Period is the time between two bells.
type Period struct {
	Number      uint8
	HasTimes    bool
	From, Until time.Time
}

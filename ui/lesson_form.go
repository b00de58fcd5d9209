package ui

import "time"

// Lesson is the form in which a teacher records a lesson: its periods, subject and topic, and which pupils were there.
// It uses the same rows as a roll call.
type Lesson struct {
	Inputs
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
	Teachers       []Choice
	TeacherName    string
	ChoosesTeacher bool // the user may enter the lesson of another teacher

	RollForm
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

// Refill describes the rows that a new form would open differently, after the teacher has chosen other periods or
// another replaced teacher. A button fills them in, and Save leaves them as they are.
type Refill struct {
	Names  []string
	Fields string // the rows' fields pick.ID and why.ID, encoded as a query
}

// Period is the time between two bells.
type Period struct {
	Number      uint8
	HasTimes    bool
	From, Until time.Time
}

// Outside describes a lesson that lies outside the school hours (Sessions) of its group.
type Outside struct {
	Lesson   Extent
	Sessions []Hours // empty on a day off
}

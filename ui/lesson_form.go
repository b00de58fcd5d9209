package ui

import "time"

// Lesson is the form of a lesson. It uses the same rows as a roll call.
type Lesson struct {
	Inputs
	ID        uint64 // 0 for a new lesson
	Action    string // the URL of the form
	GroupName string
	Day       time.Time
	Date      string

	Periods        []Period
	Subjects       []string
	LastTopic      string
	Teachers       []Choice
	TeacherName    string
	ChoosesTeacher bool // the user may enter the lesson of another teacher

	RollForm
	LeftOut int      // the number of pupils whom the lesson leaves out; see NotPart
	Inside  []uint64 // the pupils who are marked present if "whole class" brings them back
	IsEarly bool     // the lesson was refused because it has not begun

	Existing    uint64 // the teacher's lesson with the group at that time; 0 for none
	HasMet      bool   // saving found a stored lesson that the form had not shown; the next save changes it
	StoredTopic string // of that lesson
}

// IsUnusual reports whether one of the fields has a value that a usual lesson lacks.
func (l Lesson) IsUnusual() bool {
	v := l.Values
	return v.Get("state") != "held" || v.Get("for_id")+v.Get("lesson_from")+v.Get("lesson_until") != ""
}

// Period is the time between two bells.
type Period struct {
	Number      uint8
	HasTimes    bool
	From, Until time.Time
}

// Outside is a lesson that lies outside the sessions of its group.
type Outside struct {
	Lesson   Extent
	Sessions []Hours // empty on a day off
}

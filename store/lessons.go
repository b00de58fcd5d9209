package store

import (
	"fmt"
	"iter"

	"github.com/hadir-school/hadir/attendance"
)

// A lesson is a teacher's record of one taught period with a group, and of who attended. It is stored in the bucket
// facts with the other entered data. Most keys there begin with the id of a person, the subject. A lesson's key begins
// with its day and group instead, so one scan reads the lessons of a week.

// lessonGroup is the mask for the group's id in a result of lessonsUnder.
const lessonGroup = 1<<32 - 1

// lessonsUnder returns the value that replaces the subject in a lesson's key. Lessons are thus stored together by day,
// apart from the facts that determine daily attendance.
func lessonsUnder(day attendance.Day, group uint64) uint64 {
	return lessonBit | uint64(day)<<32 | group&lessonGroup
}

// Lessons yields the lessons during p for which keep returns true, sorted by day, group and id. It fully decodes only
// those lessons, so no index by teacher is needed. Iteration stops after an error.
func (r *ReadTx) Lessons(p attendance.DayRange, keep func(attendance.Slot) bool) iter.Seq2[attendance.Fact, error] {
	return decodeLessons(r.lessonRows(p), bySlot(keep))
}

// LessonsOf is like Lessons, but reads only the lessons of the given groups, whose ids must be ascending.
func (r *ReadTx) LessonsOf(
	groups []uint64, p attendance.DayRange, keep func(attendance.Slot) bool,
) iter.Seq2[attendance.Fact, error] {
	return decodeLessons(r.lessonRowsOf(groups, p), bySlot(keep))
}

// LessonsOfGroup yields all of a group's lessons during p.
func (r *ReadTx) LessonsOfGroup(group uint64, p attendance.DayRange) iter.Seq2[attendance.Fact, error] {
	return r.LessonsOf([]uint64{group}, p, func(attendance.Slot) bool { return true })
}

// LessonsOfTeacher yields the lessons during p that were held by a teacher, or by a substitute for that teacher.
func (r *ReadTx) LessonsOfTeacher(teacher uint64, p attendance.DayRange) iter.Seq2[attendance.Fact, error] {
	isOwn := func(stored []byte) (bool, error) { return attendance.IsLessonOf(stored, teacher) }
	return decodeLessons(r.lessonRows(p), isOwn)
}

// LessonsAttended returns the lessons of a day that list any of the users as present or late.
func (r *ReadTx) LessonsAttended(day attendance.Day, users []uint64) (all []attendance.Lesson, _ error) {
	wasAttended := func(stored []byte) (bool, error) { return attendance.WasAttended(stored, users) }
	for f, err := range decodeLessons(r.lessonRows(day.Only()), wasAttended) {
		if err != nil {
			return nil, err
		}
		l, _ := f.Content.(attendance.Lesson)
		all = append(all, l)
	}
	return all, nil
}

// bySlot converts a filter on a lesson's slot (its teacher, group and time) to a filter on stored lessons.
func bySlot(keep func(attendance.Slot) bool) func([]byte) (bool, error) {
	return func(stored []byte) (bool, error) {
		slot, err := attendance.DecodeSlot(stored)
		return err == nil && keep(slot), err
	}
}

// lessonRows yields the keys and the stored lessons of a period.
func (r *ReadTx) lessonRows(p attendance.DayRange) iter.Seq2[[]byte, []byte] {
	from, until := lessonsUnder(max(p.Since, 0), 0), lessonsUnder(max(p.Until, 0), 0)
	return func(yield func(k, v []byte) bool) {
		for k, v := range r.rows(bucketFacts, keySeq(from), 0) {
			if seqOf(k) >= until || !yield(k, v) {
				return
			}
		}
	}
}

// lessonRowsOf yields the keys and the stored lessons of some groups.
func (r *ReadTx) lessonRowsOf(groups []uint64, p attendance.DayRange) iter.Seq2[[]byte, []byte] {
	return func(yield func(k, v []byte) bool) {
		// Visit only the days that have a lesson, and seek to each group within the day.
		for day, ok := r.firstLessonDay(p); ok; day, ok = r.firstLessonDay(p.Within((day + 1).Onwards())) {
			for _, group := range groups {
				if group > lessonGroup { // No such group exists, and the mask would select another group.
					break
				}
				for k, v := range r.rows(bucketFacts, keySeq(lessonsUnder(day, group)), idLen) {
					if !yield(k, v) {
						return
					}
				}
			}
		}
	}
}

// firstLessonDay returns the first day of a period that has a lesson, and reports whether there is one.
func (r *ReadTx) firstLessonDay(p attendance.DayRange) (attendance.Day, bool) {
	for k := range r.lessonRows(p) {
		return dayOf(k[idLen:]) - 1, true // The key contains the day after the lesson.
	}
	return 0, false
}

// decodeLessons yields the decoded lessons of the rows that pass keep. It stops after an error.
func decodeLessons(rows iter.Seq2[[]byte, []byte], keep func([]byte) (bool, error)) iter.Seq2[attendance.Fact, error] {
	return func(yield func(attendance.Fact, error) bool) {
		for _, v := range rows {
			isKept, err := keep(v)
			if err != nil {
				yield(attendance.Fact{}, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketFacts, err))
				return
			}
			if !isKept {
				continue
			}

			f, err := decodeFact(v)
			if !yield(f, err) || err != nil {
				return
			}
		}
	}
}

// expiredFacts yields the encoded facts that end before the day first. Lessons are sorted by day, so at the first
// retained lesson it skips all remaining lessons.
func (r *ReadTx) expiredFacts(first attendance.Day) iter.Seq[[]byte] {
	const afterLessons = lessonBit << 1
	return func(yield func([]byte) bool) {
		// Scan the facts that sort before the lessons, and the expired lessons.
		for k, v := range r.rows(bucketFacts, nil, 0) {
			isKept := dayOf(k[idLen:]) > first
			if seqOf(k) >= afterLessons || (isKept && seqOf(k) >= lessonBit) {
				break
			}
			if !isKept && !yield(v) {
				return
			}
		}

		// Scan the facts that sort after the lessons.
		for k, v := range r.rows(bucketFacts, keySeq(afterLessons), 0) {
			if dayOf(k[idLen:]) <= first && !yield(v) {
				return
			}
		}
	}
}

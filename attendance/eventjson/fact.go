package eventjson

import (
	"fmt"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
)

// A fact is stored data other than a user, a group or a check-in, such as a schedule, a leave note or a roll call. This
// file has one method for each kind, which writes the fields of the attendance type of the same name. The order of the
// calls is the order of the JSON fields, and must not change.

// AppendFact appends the JSON object of a fact, as it appears in the API and in events.
func AppendFact(dst []byte, f attendance.Fact) []byte {
	w := writer{dst}
	w.open()
	w.uint("id", f.ID)
	w.uint("seq", f.Seq)
	if user := f.Subject(); user != 0 {
		w.uint("user_id", user)
	}
	switch c := f.Content.(type) {
	case attendance.Schedule:
		w.schedule(c)
	case attendance.Assignment:
		w.assignment(c)
	case attendance.SpecialDay:
		w.specialDay(c)
	case attendance.Note:
		w.note(c)
	case attendance.Correction:
		w.correction(c)
	case attendance.Duty:
		w.duty(c)
	case attendance.RollCall:
		w.rollCall(c)
	case attendance.Lesson:
		w.lesson(c)
	case attendance.Observation:
		w.observation(c)
	case attendance.Closing:
		w.closing(c)
	case attendance.EarlierTotals:
		w.earlierTotals(c)
	case attendance.Outage:
		w.outage(c)
	case attendance.Place:
		w.place(c)
	case attendance.Guardian:
		// Events reach other systems, so they have neither the name nor the number.
		w.string("relation", c.Relation.String())
		w.flag("arrivals", c.Choice.Arrivals)
	case attendance.Notice:
		if c.IsBulletin() {
			w.bulletin(c)
		} else {
			w.notice(c)
		}
	case attendance.Link: // without the secret
		w.string("change", c.Change.String())
		w.uint("wrong_tries", uint64(c.WrongTries()))
	default:
		panic(fmt.Sprintf("eventjson: kind %s has no JSON form", f.Kind()))
	}
	w.close()
	return w.b
}

// kindOf returns the kind under which a fact appears in events. A notice is a message to a guardian. A notice about
// anything but an absence or a lateness, such as "your child has arrived", has the kind bulletin, because API clients
// assume that every notice reports one of those two.
func kindOf(f attendance.Fact) string {
	if n, _ := f.Content.(attendance.Notice); n.IsBulletin() {
		return "bulletin"
	}
	return f.Kind().String()
}

func (w *writer) schedule(s attendance.Schedule) {
	w.string("name", s.Name)
	objects(w, "versions", s.Versions, func(v attendance.Version) {
		w.string("since", v.Since.String())
		w.name("week")
		list(w, v.Week[:], w.sessions)
		if v.Breaks != (attendance.Breaks{}) { // The JSON of older events stays the same.
			w.name("breaks")
			list(w, v.Breaks[:], w.breaks)
		}
	})
}

// breaks writes the break of a day as a list, like its sessions.
func (w *writer) breaks(b attendance.Break) {
	var all []attendance.Break
	if b != (attendance.Break{}) {
		all = append(all, b)
	}
	list(w, all, func(b attendance.Break) {
		w.open()
		w.string("start", b.Start.String())
		w.string("end", b.End.String())
		w.close()
	})
}

// sessions writes the blocks of school hours of one day, such as a morning and an afternoon.
func (w *writer) sessions(sessions []attendance.Hours) {
	list(w, sessions, func(h attendance.Hours) {
		w.open()
		w.string("start", h.Start.String())
		w.int("tolerance", int64(h.Tolerance))
		w.string("absent_from", h.AbsentFrom.String())
		w.string("end", h.End.String())
		w.int("opens", int64(h.Opens))
		w.int("closes", int64(h.Closes))
		w.int("early_tolerance", int64(h.EarlyTolerance))
		w.close()
	})
}

func (w *writer) assignment(a attendance.Assignment) {
	w.string("to", a.To().String())
	if a.GroupID != 0 {
		w.uint("group_id", a.GroupID)
	}
	w.uint("schedule_id", a.ScheduleID)
	w.period(a.DayRange)
	w.classWeek(a.ClassWeek)
}

// classWeek omits the zero value, so that the JSON of older events stays the same.
func (w *writer) classWeek(week attendance.ClassWeek) {
	if week != 0 {
		w.bool("replaces_class", week == attendance.ReplaceClass)
	}
}

// specialDay writes a holiday, or days with other hours than the weekly schedule.
func (w *writer) specialDay(s attendance.SpecialDay) {
	w.string("name", s.Name)
	w.dates(s.Dates)
	w.ids("groups", s.Groups)
	w.string("kind", s.Effect())
	w.name("sessions")
	w.sessions(s.Sessions)
	if s.Ends != (attendance.Ends{}) { // The JSON of older events stays the same.
		w.name("ends")
		list(w, s.Ends[:], w.end)
	}
	w.bool("keep_days_off", s.KeepDaysOff)
	w.classWeek(s.ClassWeek)
	if s.Except.UserID != 0 {
		w.uint("except_user_id", s.Except.UserID)
		w.string("except_until", s.Except.Until.String())
	}
}

// end writes one element of SpecialDay.Ends: the time, or null if the weekday has no end time of its own.
func (w *writer) end(m attendance.Minute) {
	if m == 0 {
		w.raw("null")
		return
	}
	w.raw(strconv.Quote(m.String()))
}

func (w *writer) note(n attendance.Note) {
	w.dates(n.Dates)
	if n.Gaps != "" {
		objects(w, "gaps", attendance.DaySet{n.Days()}.Minus(n.Runs()), func(gap attendance.DayRange) {
			w.dates(attendance.Dates{First: gap.Since, Last: gap.Until - 1})
		})
	}
	w.uint("session", uint64(n.Session))
	w.string("code", n.Code.String())
	w.string("state", n.State.String())
	w.string("text", n.Text)
	w.flag("by_guardian", n.ByGuardian)
	if n.PartOf != 0 {
		w.uint("part_of", n.PartOf)
	}
	w.flag("continuous", n.Continuous)
	w.flag("yields", n.Yields)
	if n.From.Set {
		w.string("from", n.From.String())
	}
	if n.Until.Set {
		w.string("until", n.Until.String())
	}
	if n.Reason != 0 {
		w.string("reason", n.Reason.String())
	}
	if n.Batch != 0 {
		w.uint("batch_id", n.Batch)
	}
}

func (w *writer) correction(c attendance.Correction) {
	w.string("date", c.Day.String())
	w.uint("session", uint64(c.Session))
	w.string("in", c.In.String())
	w.string("out", c.Out.String())
	if c.Code != 0 {
		w.string("code", c.Code.String())
	}
	w.string("reason", c.Reason)
	w.string("text", c.Text)
	if c.Clears != 0 {
		w.name("clear")
		list(w, c.Clears.Names(), func(name string) { w.raw(strconv.Quote(name)) })
	}
	if len(c.Discards) > 0 {
		objects(w, "discards", c.Discards, func(d attendance.Discard) {
			w.string("type", d.Kind.String())
			w.time("at", d.At)
		})
	}
}

func (w *writer) duty(d attendance.Duty) {
	w.string("kind", d.Post.String())
	w.dates(d.Dates)
	w.uint("weekday", uint64(d.Weekday))
	if d.Post == attendance.StandInDuty {
		w.uint("group_id", d.GroupID)
		w.uint("note_id", d.NoteID)
		w.uint("named_by", d.NamedBy)
		w.flag("runs_class", d.RunsClass)
	}
}

func (w *writer) rollCall(r attendance.RollCall) {
	w.uint("group_id", r.GroupID)
	w.string("date", r.Day.String())
	w.uint("session", uint64(r.Session))
	w.time("at", r.At)
	w.ids("missing", r.Missing)
	if r.Afterwards {
		w.bool("afterwards", true)
	}
}

func (w *writer) lesson(l attendance.Lesson) {
	w.uint("group_id", l.GroupID)
	w.uint("teacher_id", l.TeacherID)
	if l.ForID != 0 {
		w.uint("for_id", l.ForID)
	}

	w.string("date", l.Day.String())
	w.string("from", l.From.String())
	w.string("until", l.Until.String())
	if l.HasPeriods { // In other facts' events, first and last are dates, and released clients rely on that.
		w.ids("periods", []uint64{uint64(l.First), uint64(l.Last)})
	}

	w.string("subject", l.Title)
	w.string("topic", l.Topic)
	w.string("state", l.State.String())
	w.ids("present", l.Present)
	w.ids("late", l.Late)
	w.ids("missing", l.Missing)
	w.time("at", l.At)
}

func (w *writer) outage(o attendance.Outage) {
	w.uint("token_id", o.GateID)
	w.string("date", o.Day.String())
	w.time("from", o.From)
	w.time("until", o.Until)
	w.ids("group_ids", o.Groups)
	w.bool("idle", o.IsIdle)
}

// observation writes a teacher's mark about one person, from a roll call or a lesson.
func (w *writer) observation(o attendance.Observation) {
	w.string("date", o.Day.String())
	w.uint("session", uint64(o.Session))
	code := o.Saw.String()
	if o.Saw == attendance.Unknown { // SQL exports contain this name, and are verified against their events.
		code = "not_taken"
	}
	w.string("code", code)
	w.time("at", o.At)
	w.flag("afterwards", o.Afterwards)
	if o.GroupID != 0 {
		w.uint("group_id", o.GroupID)
	}
	if o.LessonID != 0 {
		w.uint("lesson_id", o.LessonID)
	}
	if o.SavedFor != 0 {
		w.uint("saved_for", o.SavedFor)
	}
}

// closing writes the header of a finalized monthly report, without the people in it.
func (w *writer) closing(x attendance.Closing) {
	w.uint("group_id", x.GroupID)
	w.string("month", x.Month.Time().Format(attendance.MonthLayout))
	w.uint("revision", uint64(x.Revision))
	w.string("fingerprint", x.Fingerprint())
	w.time("at", x.At)
	w.string("reason", x.OwnReason())
}

// earlierTotals writes the days that a pupil missed before hadir recorded the pupil's attendance.
func (w *writer) earlierTotals(x attendance.EarlierTotals) {
	w.dates(x.Dates)
	w.int("sick", int64(x.Sick))
	w.int("excused", int64(x.Excused))
	w.int("absent", int64(x.Absent))
}

// place writes a geofence: a polygon, or a circle around its single point.
func (w *writer) place(p attendance.Place) {
	w.string("name", p.Name)
	w.string("shape", p.Shape())
	if len(p.Points) != 1 {
		objects(w, "corners", p.Points, w.point)
		return
	}
	w.point(p.Points[0])
	w.uint("radius_m", uint64(p.RadiusM))
}

// notice writes a message to a guardian about an absence or a lateness. It omits the phone number.
func (w *writer) notice(n attendance.Notice) {
	w.uint("group_id", n.GroupID)
	w.string("date", n.Day.String())
	w.uint("session", uint64(n.Session))
	w.string("type", n.Type())
	w.string("about", n.About.String())
	if n.Code != 0 {
		w.string("code", n.Code.String())
	}
	w.string("state", n.State.String())
	w.bool("released", n.Released)
	w.uint("failed_tries", uint64(n.Tries))
	w.uint("lost_responses", uint64(n.Unsure))
	if n.Fault != "" {
		w.string("fault", n.Fault)
	}
	w.time("due_at", n.Due)
	w.time("expires_at", n.Expires)
	w.time("updated_at", n.At)
}

// bulletin writes any other message to a guardian. It omits the phone number.
func (w *writer) bulletin(n attendance.Notice) {
	w.string("date", n.Day.String())
	w.string("topic", n.Topic.String())
	if n.Topic == attendance.RequestTopic {
		w.uint("note_id", n.Number)
	}
	w.string("state", n.State.String())
	if n.Fault != "" {
		w.string("fault", n.Fault)
	}
}

func (w *writer) dates(d attendance.Dates) {
	w.string("first", d.First.String())
	w.string("last", d.Last.String())
}

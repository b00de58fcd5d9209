package promises_test

import "fmt"

// fact stores a fact and changes it. It also stores a second one and deletes that. It returns the id of the first.
func (s *school) fact(path string, body, change, mistake object) int {
	s.t.Helper()
	id := s.do("create in "+path, "POST "+path, body).id()
	item := fmt.Sprint(path, "/", id)
	s.do("change in "+path, "PATCH "+item, change)
	s.do("read in "+path, "GET "+item, nil)
	s.keep(item)

	second := s.do("create another in "+path, "POST "+path, mistake).id()
	s.do("delete in "+path, fmt.Sprint("DELETE ", path, "/", second), nil)
	return id
}

// week returns the same hours for every day, so that the story does not depend on the day of the week.
func week(start string) (days [7][]object) {
	for i := range days {
		days[i] = []object{{"start": start, "tolerance": 10, "absent_from": "08:00", "end": "14:15"}}
	}
	return days
}

// facts stores every kind of fact but closings.
func (s *school) facts() {
	day, class := s.lastMonth, []int{s.class}
	s.do("join from a day", fmt.Sprintf("POST /groups/%d/join", s.department),
		object{"users": []int{pupil(14)}, "since": day(1)})

	schedule := s.fact("/schedules",
		object{"name": "Every day", "since": day(1), "week": week("07:00")},
		object{"since": day(15), "week": week("07:15")},
		object{"name": "Mistake", "since": day(1), "week": week("06:00")})
	s.do("add a version", fmt.Sprint("PATCH /schedules/", schedule), object{"since": day(20), "week": week("07:30")})
	s.do("delete a version", fmt.Sprintf("DELETE /schedules/%d/versions/%s", schedule, day(20)), nil)
	s.fact("/assignments",
		object{"to": "group", "group_id": s.class, "schedule_id": schedule, "since": day(2)},
		object{"since": day(1)},
		object{"to": "person", "user_id": teacher, "schedule_id": schedule, "since": day(1)})
	s.do("hours of a person", "POST /assignments",
		object{"to": "person", "user_id": teacher, "schedule_id": schedule, "since": day(3)})

	special := s.fact("/special-days",
		object{"name": "Libur", "first": day(10), "kind": "off"},
		object{"last": day(11)},
		object{"name": "Mistake", "first": day(13), "kind": "off"})
	s.do("own hours on a special day", fmt.Sprintf("GET /special-days/%d/own-hours", special), nil)
	s.do("special hours", "POST /special-days",
		object{"name": "Ujian", "first": day(12), "kind": "hours", "groups": class, "sessions": week("07:45")[0]})
	s.fact("/notes",
		object{"user_id": pupil(1), "first": day(3), "last": day(5), "code": "sick", "text": "demam"},
		object{"last": day(6)},
		object{"user_id": pupil(2), "first": day(3), "code": "excused"})
	s.fact("/note-batches",
		object{"user_ids": []int{pupil(4), pupil(5)}, "first": day(4), "code": "on_duty", "text": "lomba"},
		object{"last": day(5)},
		object{"group_ids": class, "first": day(9), "code": "excused"})
	s.do("request leave", "POST /notes", object{"first": s.date(2), "code": "excused"}, as(s.pupilSignIn))
	s.fact("/corrections",
		object{"user_id": pupil(2), "date": day(6), "in": "07:30", "reason": "card forgotten"},
		object{"in": "07:35"},
		object{"user_id": pupil(3), "date": day(6), "code": "present", "reason": "mistake"})
	s.fact("/duties",
		object{"user_id": teacher, "kind": "front_desk", "first": s.date(0)},
		object{"last": s.date(30)},
		object{"user_id": teacher, "kind": "principal", "first": s.date(0)})

	corner := func(lat, lon float64) object { return object{"latitude": lat, "longitude": lon} }
	s.fact("/places",
		object{"name": "Kampus", "latitude": -6.2009, "longitude": 106.8451, "radius_m": 100},
		object{"radius_m": 150},
		object{"name": "Mistake", "latitude": 1, "longitude": 1, "radius_m": 100})
	corners := []object{corner(-6.21, 106.85), corner(-6.21, 106.851), corner(-6.211, 106.851)}
	s.do("polygon", "POST /places", object{"name": "Field", "corners": corners})
	missing := []int{pupil(2)}
	if since(s.release, "0.8.0") { // The current binary runs this story too, and changes only the pupils that it names.
		missing = []int{s.ani}
		for n := range students {
			missing = append(missing, pupil(n))
		}
	}
	call := s.do("roll call", "POST /roll-calls", object{"group_id": s.class, "date": s.date(0), "missing": missing})

	s.keep("/schedules", "/places", fmt.Sprint("/roll-calls/", call.id()))
	for _, path := range []string{"/assignments", "/special-days", "/notes", "/corrections", "/duties", "/roll-calls"} {
		s.keep(fmt.Sprintf("%s?from=%s&to=%s", path, day(1), s.date(7)))
	}
}

// closeMonth closes the last month and changes it afterwards.
func (s *school) closeMonth() {
	month := s.lastMonth(1)[:len("2006-01")]
	s.do("close a month", "POST /closings", object{"month": month, "group_id": s.class})
	s.try("a teacher changes a closed month", "POST /notes",
		object{"user_id": pupil(3), "first": s.lastMonth(8), "code": "sick"}, as(s.teacherSignIn))
	s.do("change a closed month", "POST /corrections",
		object{"user_id": pupil(3), "date": s.lastMonth(7), "code": "present", "reason": "found later"})

	recap := s.printedRecap()
	s.do("recap", "GET "+recap, nil)
	s.do("recap as a workbook", "GET "+recap+"&format=xlsx", nil)
	s.job("recap in a job", "POST /reports"+recap+"&format=csv", nil)
	s.sign(recap, recap+"&revision=1", recap+"&format=csv")

	for _, id := range s.involved() {
		days := fmt.Sprintf("/days?user_id=%d&from=%s&to=%s", id, s.lastMonth(1), s.date(0))
		s.do(fmt.Sprint("letters of ", id), "GET "+days, nil)
		s.keep(days)
	}
}

// counsel sets the limits of the school, and reads the reports of the counsellor and the principal.
func (s *school) counsel() {
	s.do("set the limits", "PUT /at-risk/limits",
		object{"absent_days": 4, "missed_percent": 15, "streak_days": 2, "late_days": 6, "trend_points": 30})
	s.keep("/at-risk/limits")

	period := fmt.Sprintf("?from=%s&to=%s", s.lastMonth(1), s.lastMonth(28))
	timesheets := fmt.Sprintf("/timesheets?user_id=%d&month=%.7s", teacher, s.lastMonth(1))
	for _, path := range []string{"/at-risk" + period, "/weeks" + period, timesheets} {
		s.do("read "+path, "GET "+path, nil)
		s.keep(path)
	}
	s.do("pupils at risk as a file", "GET /at-risk"+period+"&format=csv", nil)
	s.do("timesheet as a file", "GET "+timesheets+"&format=csv", nil)
}

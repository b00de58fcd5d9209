package promises_test

import "fmt"

// takeBack undoes a note, a roll call with two saves, and the removal of a pupil. It also deletes a roll call.
func (s *school) takeBack() {
	if !since(s.release, "0.9.0") {
		return
	}
	class, p := s.createClass("Cempaka", 3)
	undo := func(what string, seq float64) {
		path := fmt.Sprintf("/events/%.0f/undo", seq)
		s.do("preview the undo of "+what, "GET "+path, nil)
		undone := s.do("undo "+what, "POST "+path, object{"reason": "mistake"})
		s.expect("result of the undo of "+what, fmt.Sprint(field(undone.body, "undone")), "true")
		s.keep(path)
	}
	callRoll := func(label, date string, missing int) response {
		return s.do(label, "POST /roll-calls", object{"group_id": class, "date": date, "missing": []int{p[missing]}})
	}

	note := s.do("a mistaken note", "POST /notes", object{"user_id": p[0], "first": s.date(-1), "code": "sick"})
	undo("a note", number(note.body, "seq"))

	callRoll("a mistaken roll call", s.date(-1), 0)
	undo("a roll call", number(callRoll("its second save", s.date(-1), 1).body, "seq"))
	s.expect("attendance codes after the undo of a roll call", s.codesOf(class, s.date(-1)), "???")

	deleted := callRoll("a roll call to delete", s.date(-2), 0).id()
	s.do("delete a roll call", fmt.Sprint("DELETE /roll-calls/", deleted), nil)

	undo("a removal", number(s.do("remove a pupil", fmt.Sprintf("POST /users/%d/remove", p[2]), nil).body, "seq"))
	s.do("list of Cempaka", fmt.Sprint("GET /users/export?format=csv&class=", class), nil)
	s.keep(fmt.Sprint("/groups/", class), fmt.Sprint("/notes?user_id=", p[0]))
}

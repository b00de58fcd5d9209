package http_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestFactsAreCreatedChangedAndDeletedOnce(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ path, create, change, want string }{
		{"/schedules", `{"name":"A",` + world.WeekFrom(world.Monday, world.SplitDay) + `}`, `{"name":"B"}`, `"name":"B","versions":[{"since":"2026-11-23"`},
		{
			"/assignments", `{"to":"person","user_id":3,"schedule_id":1,"since":"2026-11-02","until":"2026-12-01"}`,
			`{"to":"group","user_id":null,"group_id":2,"schedule_id":1,"since":"2026-11-03","replaces_class":true}`,
			`"to":"group","group_id":2,"schedule_id":1,"since":"2026-11-03",` +
				`"until":"2026-12-01","replaces_class":true}`,
		},
		{
			"/special-days", `{"name":"A","first":"2027-02-08","last":"2027-02-09","kind":"off","groups":[2],"keep_days_off":false}`,
			`{"name":"B","first":"2027-02-10","last":"2027-03-09","kind":"hours","sessions":` + world.LaterDay + `,"keep_days_off":true}`,
			`"last":"2027-03-09","groups":[2],"kind":"hours","sessions":[{"start":"07:30","tolerance":10,"absent_from":"08:30",`,
		},
		{
			"/notes", `{"user_id":3,"first":"2026-11-23","session":1,"code":"sick","text":"demam"}`,
			`{"user_id":3,"first":"2026-11-24","last":"2026-11-25","session":0,"code":"on_duty","text":""}`,
			`"last":"2026-11-25","session":0,"code":"on_duty","state":"approved","text":""}`,
		},
		{
			"/notes", `{"user_id":3,"first":"2026-11-23","reason":"permit","from":"09:00","until":"10:00"}`,
			`{"reason":"official_travel","code":"on_duty","from":"22:00","until":"02:00"}`,
			`"code":"on_duty","state":"approved","text":"","from":"22:00","until":"26:00","reason":"official_travel"}`,
		},
		{
			"/corrections", `{"user_id":3,"date":"2026-11-23","session":2,"code":"late","reason":"a","text":"b"}`,
			`{"user_id":3,"date":"2026-11-20","session":1,"in":"06:55","out":"none","code":"","reason":"c",` +
				`"clear":["code"]}`,
			`"date":"2026-11-20","session":1,"in":"06:55","out":"none","reason":"c","text":"b","clear":["code"]}`,
		},
		{
			"/duties", `{"user_id":2,"kind":"front_desk","first":"2026-11-23","last":"2026-12-18","weekday":1}`,
			`{"user_id":2,"kind":"principal","first":"2026-11-24","last":"2027-06-30","weekday":0}`,
			`"user_id":2,"kind":"principal","first":"2026-11-24","last":"2027-06-30","weekday":0}`,
		},
		{
			"/earlier-totals", `{"user_id":3,"last":"2026-10-31","sick":3,"excused":2,"absent":1}`,
			`{"user_id":3,"last":"2026-10-30","sick":4,"excused":0,"absent":5}`,
			`"user_id":3,"first":"2026-07-01","last":"2026-10-30","sick":4,"excused":0,"absent":5}`,
		},
		{
			"/places", world.Campus, `{"name":"B","corners":` + world.Triangle + `}`,
			`"name":"B","shape":"polygon","corners":` + world.Triangle + `}`,
		},
		{
			"/places", `{"name":"A","corners":` + world.Triangle + `}`,
			`{"latitude":-6.2,"longitude":106.8,"radius_m":10}`,
			`"name":"A","shape":"circle","latitude":-6.2,"longitude":106.8,"radius_m":10}`,
		},
	} {
		s := world.NewSchool(t)
		created := s.Must(world.AdminID, "POST "+c.path, c.create, "Idempotency-Key", world.Key1)
		path := fmt.Sprint(c.path, "/", created.Doc["id"])
		changed := s.Must(world.AdminID, "PATCH "+path, c.change, "Idempotency-Key", world.Key2)
		for _, r := range []world.Reply{changed, s.Get(world.AdminID, created.Header.Get("Location")), s.Must(world.AdminID, "GET "+c.path, "")} {
			world.WantParts(t, string(r.Bytes), c.want)
		}
		s.Must(world.AdminID, "DELETE "+path, "", "Idempotency-Key", world.Key3)
		world.WantParts(t, string(s.Must(world.AdminID, "GET /logs?event_type=fact.deleted", "").Bytes), c.want)

		before := s.Node.Proposals()
		if !bytes.Equal(s.Must(world.AdminID, "POST "+c.path, c.create, "Idempotency-Key", world.Key1).Bytes,
			created.Bytes) ||
			!bytes.Equal(s.Must(world.AdminID, "PATCH "+path, c.change, "Idempotency-Key", world.Key2).Bytes,
				changed.Bytes) {
			t.Errorf("%s: a retry has another response", c.path)
		}
		s.Must(world.AdminID, "DELETE "+path, "", "Idempotency-Key", world.Key3)
		s.Want(s.Send(world.AdminID, "PATCH "+path, c.create, "Idempotency-Key", world.Key2), http.StatusUnprocessableEntity, "key_reused")
		s.Want(s.Send(world.AdminID, "DELETE "+path, ""), http.StatusNotFound, "not_found")
		if s.Node.Proposals() != before {
			t.Errorf("%s: a retry was proposed", c.path)
		}
	}
}

func TestWhoMayEnterWhichFact(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	note := func(user int, first, more string) string {
		return fmt.Sprintf(`{"user_id":%d,"first":%q,"code":"sick"%s}`, user, first, more)
	}
	fix := func(user int, day string) string {
		return fmt.Sprintf(`{"user_id":%d,"date":%q,"reason":"x"}`, user, day)
	}
	const approve, withdraw = `{"state":"approved"}`, `{"state":"withdrawn"}`
	for _, c := range []struct {
		name                   string
		who                    int
		request, body, problem string
	}{
		{"a pupil requests", world.AniID, "POST /notes", note(world.AniID, world.Monday, ""), ""},
		{"but no duty", world.AniID, "POST /notes", `{"first":"2026-11-23","code":"on_duty"}`, "forbidden"},
		{
			"and nothing approved", world.AniID, "POST /notes", note(world.AniID, world.Monday, `,"state":"approved"`),
			"own_case",
		},
		{"cannot approve", world.AniID, "PATCH /notes/1", approve, "own_case"},
		{"cannot extend", world.AniID, "PATCH /notes/1", `{"last":"2026-12-23"}`, "forbidden"},
		{"withdraws", world.AniID, "PATCH /notes/1", withdraw, ""},
		{"the teacher approves", world.TeacherID, "PATCH /notes/1", approve, ""},
		{"which the pupil cannot undo", world.AniID, "PATCH /notes/1", withdraw, "own_case"},
		{"7 days back", world.TeacherID, "POST /notes", note(world.AniID, "2026-11-16", ""), ""},
		{"8 days back", world.TeacherID, "POST /notes", note(world.AniID, "2026-11-15", ""), "forbidden"},
		{"nor by a change", world.TeacherID, "PATCH /notes/2", `{"first":"2026-11-15"}`, "forbidden"},
		{"an admin on any day", world.AdminID, "PATCH /notes/2", `{"first":"2026-11-02"}`, ""},
		{"which the teacher cannot undo", world.TeacherID, "PATCH /notes/2", `{"first":"2026-11-16"}`, "forbidden"},
		{"or delete", world.TeacherID, "DELETE /notes/2", "", "forbidden"},
		{"a correction of today", world.TeacherID, "POST /corrections", fix(world.AniID, world.Monday), ""},
		{"of 7 days ago", world.TeacherID, "POST /corrections", fix(world.AniID, "2026-11-16"), ""},
		{"of 8 days ago", world.TeacherID, "POST /corrections", fix(world.AniID, "2026-11-15"), "forbidden"},
		{"of tomorrow", world.TeacherID, "POST /corrections", fix(world.AniID, world.Tuesday), "forbidden"},
		{
			"of the teacher's own day", world.TeacherID, "POST /corrections", fix(world.TeacherID, world.Monday),
			"own_case",
		},
		{"of the admin's own day", world.AdminID, "POST /corrections", fix(world.AdminID, world.Monday), "own_case"},
		{"an admin requests", world.AdminID, "POST /notes", note(world.AdminID, world.Monday, ""), ""},
		{"and cannot approve either", world.AdminID, "PATCH /notes/3", approve, "own_case"},
	} {
		r := s.Send(c.who, c.request, c.body)
		if (c.problem == "") != (r.StatusCode < 300) || (c.problem != "" && r.Code() != c.problem) {
			t.Errorf("%s: %d %s", c.name, r.StatusCode, r.Bytes)
		}
	}
	for query, want := range map[string]string{
		"state=requested": "[3]", "user_id=3": "[1 2]", "date=2026-11-16": "[2]", "from=2026-11-17": "[1 3]", "limit=1&cursor=1": "[2]",
	} {
		if got := world.IDs(s.Must(world.AdminID, "GET /notes?"+query, ""), "id"); fmt.Sprint(got) != want {
			t.Errorf("%s: %v, want %s", query, got, want)
		}
	}
}

func TestChangeOfAFactThatWasChangedMeanwhileIsRefused(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	seq, err := s.Must(world.AdminID, "GET /schedules/1", "").Doc["seq"].(json.Number).Int64()
	if err != nil {
		t.Fatal(err)
	}
	s.Node.Set(func(n *world.FakeNode) {
		n.OnPropose = func(r cluster.Request) error {
			r.Command.Key, r.Command.Body = "", attendance.PutFact{ID: 1, Seq: uint64(seq), Content: attendance.Schedule{Name: "first"}}
			_, err := n.Apply(r)
			return err
		}
	})
	for range 2 {
		r := s.Send(world.AdminID, "PATCH /schedules/1", `{`+world.WeekFrom(world.Monday, world.LaterDay)+`}`,
			"Idempotency-Key", world.Key1)
		s.Want(r, http.StatusConflict, "fact_changed")
	}
}

func TestInvalidFactsNameTheirFieldOrReason(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	week := func(sessions string) string { return `{` + world.WeekFrom(world.Monday, sessions) + `}` }
	for _, c := range [][3]string{
		{"POST /schedules", `{"name":"A"}`, "since"},
		{"PATCH /schedules/1", `{"since":"2026-11-23","week":[[]]}`, "not_week"},
		{"PATCH /schedules/1", week(`null`), "week[0]"},
		{"PATCH /schedules/1", week(`[7]`), "week[0][0]"},
		{"PATCH /schedules/1", week(`[{"start":"7.00","end":"14:00"}]`), "week[0][0].start"},
		{"PATCH /schedules/1", week(`[{"start":"07:00","end":"02:15"}]`), "is not within 07:01 … 31:00"},
		{"PATCH /schedules/1", week(`[{"start":"07:00","end":"14:00","late":5}]`), "week[0][0].late"},
		{"PATCH /schedules/1", week(`[{"start":"07:00","end":"14:00"},{"start":"13:00","end":"15:00"}]`), "session_order"},
		{"DELETE /schedules/1", "", "schedule_in_use"},
		{"DELETE /schedules/1/versions/2026-11-01", "", "schedule_in_use"},
		{"DELETE /schedules/1/versions/2026-11-02", "", "unknown_fact"},
		{"POST /assignments", `{"schedule_id":1,"since":"2026-11-23"}`, "to"},
		{"PATCH /assignments/1", `{"to":"group"}`, "to"},
		{"PATCH /assignments/1", `{"until":"2026-11-01"}`, "until"},
		{"PATCH /assignments/1", `{"schedule_id":9}`, "unknown_schedule"},
		{"PATCH /assignments/1", `{"group_id":9}`, "unknown_group"},
		{"POST /special-days", `{"name":"A","first":"2026-11-23","kind":"hours"}`, "kind"},
		{"POST /notes", `{"user_id":3,"first":"2026-11-23","last":"2026-11-22","code":"sick"}`, "last"},
		{"POST /notes", `{"user_id":3,"first":"2026-11-23","code":"present"}`, "is not one of: sick, excused, on_duty, late"},
		{"POST /notes", `{"user_id":99,"first":"2026-11-23","code":"sick"}`, "unknown_user"},
		{"POST /corrections", `{"user_id":3,"date":"2026-11-23"}`, "reason"},
		{"POST /corrections", `{"user_id":3,"date":"2026-11-23","clear":["all"],"reason":"x"}`, "clear"},
		{
			"POST /corrections", `{"user_id":3,"date":"2026-11-20","in":"09:00","out":"08:00","reason":"x"}`,
			"is after out",
		},
	} {
		if r := s.Send(world.AdminID, c[0], c[1]); r.StatusCode/100 != 4 ||
			!bytes.Contains(r.Bytes, []byte(`:"`+c[2]+`"`)) {
			t.Errorf("%s %s: want %s: %s", c[0], c[1], c[2], r.Bytes)
		}
	}
}

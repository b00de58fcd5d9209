package http_test

import (
	"encoding/json"
	"net/http"
	"testing"
)

// lastFact returns the JSON of the last fact in a collection.
func (s school) lastFact(collection string) string {
	s.t.Helper()
	items, _ := s.must(adminID, "GET "+collection, "").doc["items"].([]any)
	if len(items) == 0 {
		s.t.Fatalf("%s is empty", collection)
	}
	fact, err := json.Marshal(items[len(items)-1])
	if err != nil {
		s.t.Fatal(err)
	}
	return string(fact)
}

func TestFormAndAPIGiveTheSameFact(t *testing.T) {
	t.Parallel()
	const (
		day       = "/people/3/days/2026-11-23"
		nightNote = `{"user_id":3,"first":"2026-11-23","last":"2026-11-24","code":"excused",` +
			`"from":"25:00","until":"26:00"}`
		guardian = `{"user_id":3,"relation":"father","name":"Agus","phone":"081234567890"}`
	)
	for name, c := range map[string]struct {
		who        int
		existing   string // a fact that both schools have in the collection
		page, form string
		request    string
		body       string
		collection string
	}{
		"a weekly duty": {
			who: adminID, collection: "/duties",
			page: "/admin/duties", form: "user_id=2&kind=principal&weekday=3&first=2026-11-23&last=2026-12-18",
			request: "POST /duties",
			body:    `{"user_id":2,"kind":"principal","weekday":3,"first":"2026-11-23","last":"2026-12-18"}`,
		},
		"a duty without an end": {
			who: adminID, collection: "/duties",
			page: "/admin/duties", form: "user_id=2&kind=front_desk&weekday=0&first=2026-11-23&last=",
			request: "POST /duties",
			body:    `{"user_id":2,"kind":"front_desk","first":"2026-11-23","last":"9999-12-31"}`,
		},
		"a circle": {
			who: adminID, collection: "/places",
			page: "/admin/places", form: "name=A&corners=-6,2+106,8&radius_m=50",
			request: "POST /places", body: `{"name":"A","latitude":-6.2,"longitude":106.8,"radius_m":50}`,
		},
		"a polygon": {
			who: adminID, collection: "/places",
			page: "/admin/places", form: "name=A&corners=-6.2,106.8%0A-6.201,106.8%0A-6.2,106.801&radius_m=100",
			request: "POST /places",
			body: `{"name":"A","corners":[{"latitude":-6.2,"longitude":106.8},{"latitude":-6.201,"longitude":106.8},` +
				`{"latitude":-6.2,"longitude":106.801}]}`,
		},
		"a day off": {
			who: adminID, collection: "/special-days",
			page: "/admin/calendar", form: "name=Libur&first=2026-12-01&last=&kind=off&start=07:00&keep_days_off=on",
			request: "POST /special-days", body: `{"name":"Libur","first":"2026-12-01","kind":"off"}`,
		},
		"other hours of a group": {
			who: adminID, collection: "/special-days", page: "/admin/calendar",
			form: "name=Ujian&first=2026-12-01&last=2026-12-04&kind=hours&pick.2=on&replaces_class=on" +
				"&keep_days_off=on&start=7.30&tolerance=5&absent_from=08:00&end=11:00",
			request: "POST /special-days",
			body: `{"name":"Ujian","first":"2026-12-01","last":"2026-12-04","kind":"hours","groups":[2],` +
				`"replaces_class":true,"keep_days_off":true,` +
				`"sessions":[{"start":"07:30","tolerance":5,"absent_from":"08:00","end":"11:00"}]}`,
		},
		"a night in the week": {
			who: adminID, collection: "/schedules", page: "/admin/schedule",
			form:    "since=2026-12-07&start=22:00&tolerance=10&absent_from=00:30&pick.0=on&end.0=6.00",
			request: "PATCH /schedules/1",
			body: `{"since":"2026-12-07","week":[[{"start":"22:00","tolerance":10,"absent_from":"00:30",` +
				`"end":"06:00"}],[],[],[],[],[],[]]}`,
		},
		"a new guardian": {
			who: teacherID, collection: "/guardians",
			page: "/people/3/guardians", form: "id=0&relation=father&name=+Agus&phone=0812-3456-7890",
			request: "POST /guardians", body: guardian,
		},
		"a guardian without the number": {
			who: teacherID, collection: "/guardians", existing: guardian,
			page: "/people/3/guardians", form: "id=1&relation=mother&name=Sri&phone=",
			request: "PATCH /guardians/1", body: `{"relation":"mother","name":"Sri","phone":""}`,
		},
		"a note with hours": {
			who: teacherID, collection: "/notes",
			page:    day + "/notes",
			form:    otherDates + "first=2026-11-23&last=&session=&code=excused&from=9.00&until=10:00&text=dokter",
			request: "POST /notes",
			body: `{"user_id":3,"first":"2026-11-23","code":"excused",` +
				`"from":"09:00","until":"10:00","text":"dokter"}`,
		},
		"a request of a pupil": {
			who: aniID, collection: "/notes",
			page: "/history", form: otherDates + "first=2026-11-24&last=2026-11-25&code=sick&text=demam",
			request: "POST /notes", body: `{"first":"2026-11-24","last":"2026-11-25","code":"sick","text":"demam"}`,
		},
		"a request of a teacher": {
			who: teacherID, collection: "/notes",
			page: "/history", form: otherDates + "first=2026-11-24&last=&code=excused&kind=annual_leave&text=",
			request: "POST /notes", body: `{"first":"2026-11-24","reason":"annual_leave"}`,
		},
		"a permit": {
			who: teacherID, collection: "/notes",
			page: day + "/departures", form: "form=permit&code=&from=09:00&until=10:00&text=lomba",
			request: "POST /notes",
			body: `{"user_id":3,"first":"2026-11-23","reason":"permit",` +
				`"from":"09:00","until":"10:00","text":"lomba"}`,
		},
		"a later end that leaves the time of the next morning": {
			who: teacherID, collection: "/notes", existing: nightNote,
			page: day + "/notes/end", form: "id=1&seq=999&last=2026-11-26&until=02:00",
			request: "PATCH /notes/1", body: `{"last":"2026-11-26"}`,
		},
		"a note for many": {
			who: teacherID, collection: "/notes",
			page:    "/groups/1/notes",
			form:    "pick.3=on&pick.4=on&first=2026-11-24&last=&code=on_duty&from=&until=&text=lomba",
			request: "POST /note-batches",
			body:    `{"user_ids":[3,4],"first":"2026-11-24","code":"on_duty","text":"lomba"}`,
		},
		"a correction": {
			who: teacherID, collection: "/corrections",
			page: day + "/corrections", form: "session=1&in=6.55&was_in=&out=&was_out=&code=&was_code=sick&reason=lupa",
			request: "POST /corrections",
			body:    `{"user_id":3,"date":"2026-11-23","in":"06:55","clear":["code"],"reason":"lupa"}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			byForm, byAPI := newSchool(t), newSchool(t)
			if c.existing != "" {
				byForm.must(c.who, "POST "+c.collection, c.existing)
				byAPI.must(c.who, "POST "+c.collection, c.existing)
			}

			byForm.form(c.who, c.page, c.form, http.StatusSeeOther)
			byAPI.must(c.who, c.request, c.body)
			if got, want := byForm.lastFact(c.collection), byAPI.lastFact(c.collection); got != want {
				t.Errorf("the form has stored\n%s\nand the API\n%s", got, want)
			}
		})
	}
}

func TestFormMarksTheFieldThatWasTyped(t *testing.T) {
	t.Parallel()
	const hours = "name=Ujian&first=2026-12-01&kind=hours&start=07:30&absent_from=08:00"
	s := newSchool(t)
	for _, c := range []struct {
		who               int
		page, form, wrong string
	}{
		{adminID, "/admin/calendar", hours + "&tolerance=5&end=07:00", "end"},
		{adminID, "/admin/calendar", hours + "&tolerance=&end=11:00", "tolerance"},
		{adminID, "/admin/places", "name=A&corners=&radius_m=50", "corners"},
		{adminID, "/admin/places", "name=A&corners=-6.2,106.8&radius_m=", "radius_m"},
		{aniID, "/history", otherDates + "first=0026-11-23&last=&code=sick", "first"},
	} {
		s.wantPage(s.postForm(c.who, c.page, c.form), http.StatusBadRequest, `id="wrong-`+c.wrong+`"`)
	}
}

func TestBatchWithAnEmptiedLastDayLastsOneDay(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const trip = `{"user_ids":[3],"first":"2026-11-24","last":"2026-11-26","code":"on_duty"}`
	s.must(teacherID, "POST /note-batches", trip)
	s.form(teacherID, "/note-batches/1", "seq=999&first=2026-11-25&last=&code=on_duty", http.StatusSeeOther)
	wantParts(t, s.lastFact("/notes"), `"first":"2026-11-25"`, `"last":"2026-11-25"`)
}

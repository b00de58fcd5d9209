package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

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
			who: world.AdminID, collection: "/duties",
			page: "/admin/duties", form: "user_id=2&kind=principal&weekday=3&first=2026-11-23&last=2026-12-18",
			request: "POST /duties",
			body:    `{"user_id":2,"kind":"principal","weekday":3,"first":"2026-11-23","last":"2026-12-18"}`,
		},
		"a duty without an end": {
			who: world.AdminID, collection: "/duties",
			page: "/admin/duties", form: "user_id=2&kind=front_desk&weekday=0&first=2026-11-23&last=",
			request: "POST /duties",
			body:    `{"user_id":2,"kind":"front_desk","first":"2026-11-23","last":"9999-12-31"}`,
		},
		"a circle": {
			who: world.AdminID, collection: "/places",
			page: "/admin/places", form: "name=A&corners=-6,2+106,8&radius_m=50",
			request: "POST /places", body: `{"name":"A","latitude":-6.2,"longitude":106.8,"radius_m":50}`,
		},
		"a polygon": {
			who: world.AdminID, collection: "/places",
			page: "/admin/places", form: "name=A&corners=-6.2,106.8%0A-6.201,106.8%0A-6.2,106.801&radius_m=100",
			request: "POST /places",
			body: `{"name":"A","corners":[{"latitude":-6.2,"longitude":106.8},{"latitude":-6.201,"longitude":106.8},` +
				`{"latitude":-6.2,"longitude":106.801}]}`,
		},
		"a day off": {
			who: world.AdminID, collection: "/special-days",
			page: "/admin/calendar", form: "name=Libur&first=2026-12-01&last=&kind=off&start=07:00&keep_days_off=on",
			request: "POST /special-days", body: `{"name":"Libur","first":"2026-12-01","kind":"off"}`,
		},
		"other hours of a group": {
			who: world.AdminID, collection: "/special-days", page: "/admin/calendar",
			form: "name=Ujian&first=2026-12-01&last=2026-12-04&kind=hours&pick.2=on&replaces_class=on" +
				"&keep_days_off=on&start=7.30&tolerance=5&absent_from=08:00&end=11:00",
			request: "POST /special-days",
			body: `{"name":"Ujian","first":"2026-12-01","last":"2026-12-04","kind":"hours","groups":[2],` +
				`"replaces_class":true,"keep_days_off":true,` +
				`"sessions":[{"start":"07:30","tolerance":5,"absent_from":"08:00","end":"11:00"}]}`,
		},
		"a night in the week": {
			who: world.AdminID, collection: "/schedules", page: "/admin/schedule",
			form:    "since=2026-12-07&start=22:00&tolerance=10&absent_from=00:30&pick.0=on&end.0=6.00",
			request: "PATCH /schedules/1",
			body: `{"since":"2026-12-07","week":[[{"start":"22:00","tolerance":10,"absent_from":"00:30",` +
				`"end":"06:00"}],[],[],[],[],[],[]]}`,
		},
		"a new guardian": {
			who: world.TeacherID, collection: "/guardians",
			page: "/people/3/guardians", form: "id=0&relation=father&name=+Agus&phone=0812-3456-7890",
			request: "POST /guardians", body: guardian,
		},
		"a guardian without the number": {
			who: world.TeacherID, collection: "/guardians", existing: guardian,
			page: "/people/3/guardians", form: "id=1&relation=mother&name=Sri&phone=",
			request: "PATCH /guardians/1", body: `{"relation":"mother","name":"Sri","phone":""}`,
		},
		"a note with hours": {
			who: world.TeacherID, collection: "/notes",
			page: day + "/notes",
			form: world.OtherDates +
				"first=2026-11-23&last=&session=&code=excused&from=9.00&until=10:00&text=dokter",
			request: "POST /notes",
			body: `{"user_id":3,"first":"2026-11-23","code":"excused",` +
				`"from":"09:00","until":"10:00","text":"dokter"}`,
		},
		"a request of a pupil": {
			who: world.AniID, collection: "/notes",
			page: "/history", form: world.OtherDates + "first=2026-11-24&last=2026-11-25&code=sick&text=demam",
			request: "POST /notes", body: `{"first":"2026-11-24","last":"2026-11-25","code":"sick","text":"demam"}`,
		},
		"a request of a teacher": {
			who: world.TeacherID, collection: "/notes",
			page: "/history", form: world.OtherDates + "first=2026-11-24&last=&code=excused&kind=annual_leave&text=",
			request: "POST /notes", body: `{"first":"2026-11-24","reason":"annual_leave"}`,
		},
		"a permit": {
			who: world.TeacherID, collection: "/notes",
			page: day + "/departures", form: "form=permit&code=&from=09:00&until=10:00&text=lomba",
			request: "POST /notes",
			body: `{"user_id":3,"first":"2026-11-23","reason":"permit",` +
				`"from":"09:00","until":"10:00","text":"lomba"}`,
		},
		"a later end that leaves the time of the next morning": {
			who: world.TeacherID, collection: "/notes", existing: nightNote,
			page: day + "/notes/end", form: "id=1&seq=999&last=2026-11-26&until=02:00",
			request: "PATCH /notes/1", body: `{"last":"2026-11-26"}`,
		},
		"a note for many": {
			who: world.TeacherID, collection: "/notes",
			page:    "/groups/1/notes",
			form:    "pick.3=on&pick.4=on&first=2026-11-24&last=&code=on_duty&from=&until=&text=lomba",
			request: "POST /note-batches",
			body:    `{"user_ids":[3,4],"first":"2026-11-24","code":"on_duty","text":"lomba"}`,
		},
		"a correction": {
			who: world.TeacherID, collection: "/corrections",
			page: day + "/corrections", form: "session=1&in=6.55&was_in=&out=&was_out=&code=&was_code=sick&reason=lupa",
			request: "POST /corrections",
			body:    `{"user_id":3,"date":"2026-11-23","in":"06:55","clear":["code"],"reason":"lupa"}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			byForm, byAPI := world.NewSchool(t), world.NewSchool(t)
			if c.existing != "" {
				byForm.Must(c.who, "POST "+c.collection, c.existing)
				byAPI.Must(c.who, "POST "+c.collection, c.existing)
			}

			byForm.Form(c.who, c.page, c.form, http.StatusSeeOther)
			byAPI.Must(c.who, c.request, c.body)
			if got, want := byForm.LastFact(c.collection), byAPI.LastFact(c.collection); got != want {
				t.Errorf("the form has stored\n%s\nand the API\n%s", got, want)
			}
		})
	}
}

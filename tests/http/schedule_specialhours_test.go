package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestEndsOfWeekdaysSurviveAnAPIClientThatLacksThem(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const ends = `"ends":[null,null,null,"15:00","11:00",null,null]`
	const body = `{"name":"Ramadan","first":"2026-12-01","last":"2026-12-30","kind":"hours",` +
		`"sessions":[{"start":"07:30","end":"13:45"}],` + ends + `}`
	world.WantParts(t, string(s.Must(world.AdminID, "POST /special-days", body).Bytes), ends)

	patch := func(body string) string { return string(s.Must(world.AdminID, "PATCH /special-days/1", body).Bytes) }
	world.WantParts(t, patch(`{"name":"Puasa"}`), ends)
	moved := patch(`{"sessions":[{"start":"13:00","end":"16:00"}]}`)
	world.WantParts(t, moved, `"ends":[null,null,null,"15:00",null,null,null]`)
	for _, wrong := range []string{`["14:00"]`, `["12:00",null,null,null,null,null,null]`, `[7,7,7,7,7,7,7]`} {
		s.Want(s.Send(world.AdminID, "PATCH /special-days/1", `{"ends":`+wrong+`}`), http.StatusBadRequest, "")
	}
	world.WantAbsent(t, patch(`{"kind":"off"}`), "ends")
}

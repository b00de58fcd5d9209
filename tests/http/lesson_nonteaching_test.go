package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestNonTeachingIsAFieldOfTeachersAlone(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const mark = `"non_teaching":true`
	world.WantAbsent(t, string(s.Get(world.AdminID, fmt.Sprint("/api/v1/users/", world.TeacherID)).Bytes),
		"non_teaching")
	created := s.Send(world.AdminID, "POST /users", `{"name":"Slamet","role":"teacher",`+mark+`}`)
	s.Want(created, http.StatusCreated, "")
	world.WantParts(t, string(created.Bytes), mark)

	path := created.Header.Get("Location")
	world.WantParts(t, string(s.Do(world.AdminID, "PATCH", path, `{"name":"Pak Slamet"}`).Bytes), mark)
	world.WantParts(t, string(s.Get(world.AdminID, path).Bytes), mark)
	world.WantParts(t, string(s.Get(world.AdminID, "/api/v1/logs").Bytes), mark)
	s.Want(s.Do(world.AdminID, "PATCH", path, `{"non_teaching":"yes"}`), http.StatusBadRequest, "invalid_body")

	s.Want(s.Do(world.AdminID, "PATCH", path, `{"role":"admin"}`), http.StatusOK, "")
	s.SetNonTeaching(world.AniID, true)
	s.WantNonTeaching()
}

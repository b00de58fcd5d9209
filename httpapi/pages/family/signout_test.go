package family_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestGuardianSignsOutOfAllChildrenOnOnePhone(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	mother := s.NewParent()
	code := sendKey(s, 1)
	father.Post("/family/key", "k="+code, http.StatusOK, "Ani X-1", "Citra X-2", "Sign out")
	mother.Post("/family", "digits=7890&k="+world.AnisLink.Code(), http.StatusOK, "Ani")

	father.Post("/family/sign-out", "", http.StatusOK, "You are signed out")
	world.WantNone(t, father.Open("/family", http.StatusOK), "Ani", "Citra")
	father.Open("/family/key?k="+code, http.StatusNotFound, "has been used")
	mother.Open("/family", http.StatusOK, "Ani X-1")

	mother.Post("/family/sign-out", "", http.StatusOK, "You are signed out")
	world.WantNone(t, mother.Open("/family?k="+world.AnisLink.Code(), http.StatusOK, "digits"), "Ani")
}

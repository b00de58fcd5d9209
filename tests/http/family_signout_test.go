package http_test

import (
	"net/http"
	"testing"
)

func TestGuardianSignsOutOfAllChildrenOnOnePhone(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	mother := s.newParent()
	code := s.sendKey(1)
	father.post("/family/key", "k="+code, http.StatusOK, "Ani X-1", "Citra X-2", "Sign out")
	mother.post("/family", "digits=7890&k="+anisLink.Code(), http.StatusOK, "Ani")

	father.post("/family/sign-out", "", http.StatusOK, "You are signed out")
	wantNone(t, father.open("/family", http.StatusOK), "Ani", "Citra")
	father.open("/family/key?k="+code, http.StatusNotFound, "has been used")
	mother.open("/family", http.StatusOK, "Ani X-1")

	mother.post("/family/sign-out", "", http.StatusOK, "You are signed out")
	wantNone(t, mother.open("/family?k="+anisLink.Code(), http.StatusOK, "digits"), "Ani")
}

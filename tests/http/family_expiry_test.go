package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const afterExpiry = "2027-01-25" // two months after Ani's link was issued

func TestExpiredSlipAdmitsOnlyOpenedPhonesUntilTheTeacherUnlocksIt(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	const links = "/groups/1/links"
	code, expired := anisLink.Code(), texttest.English(t, "family.expired")
	s.travelTo(afterExpiry)

	mother.open("/family?k="+code, http.StatusOK, "Ani X-1")
	newPhone := s.newParent()
	page := newPhone.open("/family?k="+code, http.StatusOK, expired, texttest.English(t, "family.expired.teacher"))
	wantNone(t, withoutIDs(page), "Ani", `name="digits"`)
	wantNone(t, withoutIDs(newPhone.try(code, "7890", http.StatusConflict, expired)), "Ani")
	if r := s.must(teacherID, "GET /users/3/guardian-link", ""); r.at("locked") != true {
		t.Errorf("the link is %s", r.body)
	}

	page = s.page(teacherID, links)
	wantParts(t, wordsOf(page), "Expired slips 1", "Ani Unlock", "Replace all")
	wantNone(t, page, code)
	wantParts(t, s.page(teacherID, links+"?user_id=3"), links+"/unlock", links+"/replace?user_id=3")

	s.form(teacherID, links+"/unlock", "user_id=3", http.StatusSeeOther)
	wantParts(t, s.page(teacherID, links), code, "31 Jan")
	newPhone.try(code, "7890", http.StatusOK, "Ani X-1")
	r := s.must(teacherID, "GET /users/3/guardian-link", "")
	if r.at("locked") != false || r.at("last_day") != "2027-01-31" {
		t.Errorf("the link is %s", r.body)
	}
}

func TestExpiredSlipOffersAKey(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	s.travelTo(afterExpiry)
	father.open("/family?k="+anisLink.Code(), http.StatusOK,
		texttest.English(t, "family.expired.key"), texttest.English(t, "family.key.send"))
}

func TestExpiredSlipsAreReprintedOnlyByTheirOwnButton(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	const links = "/groups/1/links"
	s.travelTo(afterExpiry)

	s.form(teacherID, links, "", http.StatusSeeOther) // Budi gets his first link.
	wantNone(t, s.page(teacherID, links), anisLink.Code())
	wantParts(t, s.page(adminID, "/admin/links"), `action="/admin/links?only=3-3"`)

	r := s.form(teacherID, links+"?only=3-3", "unlock=expired", http.StatusSeeOther)
	page := s.page(teacherID, r.Header.Get("Location"))
	wantParts(t, page, anisLink.Code(), texttest.English(t, "did.links_unlocked"))
	wantNone(t, page, `id="expired"`)
}

func TestUnlockAllIncludesPickedPupilsWithoutAGroup(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	s.must(adminID, "POST /users", `{"name":"Dewi","role":"student"}`) // id 7, in no group
	const slips, action = "do=slips&pick.3=on&pick.7=on", "/admin/links?only=3-3.7-7"
	s.posted(selectionPath, slips, http.StatusOK)
	s.travelTo(afterExpiry)

	wantParts(t, s.posted(selectionPath, slips, http.StatusOK), `action="`+action+`"`)
	r := s.form(adminID, action, "unlock=expired", http.StatusSeeOther)
	page := s.page(adminID, r.Header.Get("Location"))
	wantParts(t, page, anisLink.Code(), "<strong>Dewi</strong>")
	wantNone(t, page, `id="expired"`, "Budi")
	if r := s.must(adminID, "GET /users/7/guardian-link", ""); r.at("last_day") != "2027-01-31" {
		t.Errorf("the link is %s", r.body)
	}
}

func TestExpiredSlipKeepsItsLockUntilItsOwnButtonIsPressed(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	const links = "/groups/1/links"
	for range attendance.MaxWrongTries {
		s.node.setUp(t, attendance.PutFact{Content: attendance.Link{
			UserID: aniID, Change: attendance.LinkMissed, Secret: anisLink.Secret,
		}})
	}
	s.travelTo(afterExpiry)

	s.form(teacherID, links+"?only=3-3", "unlock=expired", http.StatusSeeOther)
	page := s.page(teacherID, links)
	wantParts(t, page, `id="locked"`, links+"/unlock", links+"?user_id=3")
	wantNone(t, page, `id="expired"`, anisLink.Code())
	wantParts(t, s.page(teacherID, links+"?user_id=3"), `id="locked"`, "<h2>Ani</h2>", links+"/replace?user_id=3")

	s.form(teacherID, links+"/unlock", "user_id=3", http.StatusSeeOther)
	s.newParent().try(anisLink.Code(), "7890", http.StatusOK, "Ani X-1")
}

package family_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const afterExpiry = "2027-01-25" // two months after Ani's link was issued

func TestExpiredSlipAdmitsOnlyOpenedPhonesUntilTheTeacherUnlocksIt(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	const links = "/groups/1/links"
	code, expired := world.AnisLink.Code(), texttest.English(t, "family.expired")
	s.TravelTo(afterExpiry)

	mother.Open("/family?k="+code, http.StatusOK, "Ani X-1")
	newPhone := s.NewParent()
	page := newPhone.Open("/family?k="+code, http.StatusOK, expired, texttest.English(t, "family.expired.teacher"))
	world.WantNone(t, world.WithoutIDs(page), "Ani", `name="digits"`)
	world.WantNone(t, world.WithoutIDs(newPhone.Try(code, "7890", http.StatusConflict, expired)), "Ani")
	if r := s.Must(world.TeacherID, "GET /users/3/guardian-link", ""); r.At("locked") != true {
		t.Errorf("the link is %s", r.Bytes)
	}

	page = s.Page(world.TeacherID, links)
	world.WantParts(t, world.WordsOf(page), "Expired slips 1", "Ani Unlock", "Replace all")
	world.WantNone(t, page, code)
	world.WantParts(t, s.Page(world.TeacherID, links+"?user_id=3"), links+"/unlock", links+"/replace?user_id=3")

	s.Form(world.TeacherID, links+"/unlock", "user_id=3", http.StatusSeeOther)
	world.WantParts(t, s.Page(world.TeacherID, links), code, "31 Jan")
	newPhone.Try(code, "7890", http.StatusOK, "Ani X-1")
	r := s.Must(world.TeacherID, "GET /users/3/guardian-link", "")
	if r.At("locked") != false || r.At("last_day") != "2027-01-31" {
		t.Errorf("the link is %s", r.Bytes)
	}
}

func TestExpiredSlipOffersAKey(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	s.TravelTo(afterExpiry)
	father.Open("/family?k="+world.AnisLink.Code(), http.StatusOK,
		texttest.English(t, "family.expired.key"), texttest.English(t, "family.key.send"))
}

func TestExpiredSlipsAreReprintedOnlyByTheirOwnButton(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	const links = "/groups/1/links"
	s.TravelTo(afterExpiry)

	s.Form(world.TeacherID, links, "", http.StatusSeeOther) // Budi gets his first link.
	world.WantNone(t, s.Page(world.TeacherID, links), world.AnisLink.Code())
	world.WantParts(t, s.Page(world.AdminID, "/admin/links"), `action="/admin/links?only=3-3"`)

	r := s.Form(world.TeacherID, links+"?only=3-3", "unlock=expired", http.StatusSeeOther)
	page := s.Page(world.TeacherID, r.Header.Get("Location"))
	world.WantParts(t, page, world.AnisLink.Code(), texttest.English(t, "did.links_unlocked"))
	world.WantNone(t, page, `id="expired"`)
}

func TestUnlockAllIncludesPickedPupilsWithoutAGroup(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	s.Must(world.AdminID, "POST /users", `{"name":"Dewi","role":"student"}`) // id 7, in no group
	const slips, action = "do=slips&pick.3=on&pick.7=on", "/admin/links?only=3-3.7-7"
	s.Posted(world.SelectionPath, slips, http.StatusOK)
	s.TravelTo(afterExpiry)

	world.WantParts(t, s.Posted(world.SelectionPath, slips, http.StatusOK), `action="`+action+`"`)
	r := s.Form(world.AdminID, action, "unlock=expired", http.StatusSeeOther)
	page := s.Page(world.AdminID, r.Header.Get("Location"))
	world.WantParts(t, page, world.AnisLink.Code(), "<strong>Dewi</strong>")
	world.WantNone(t, page, `id="expired"`, "Budi")
	if r := s.Must(world.AdminID, "GET /users/7/guardian-link", ""); r.At("last_day") != "2027-01-31" {
		t.Errorf("the link is %s", r.Bytes)
	}
}

func TestExpiredSlipKeepsItsLockUntilItsOwnButtonIsPressed(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	const links = "/groups/1/links"
	for range attendance.MaxWrongTries {
		s.Node.SetUp(t, attendance.PutFact{Content: attendance.Link{
			UserID: world.AniID, Change: attendance.LinkMissed, Secret: world.AnisLink.Secret,
		}})
	}
	s.TravelTo(afterExpiry)

	s.Form(world.TeacherID, links+"?only=3-3", "unlock=expired", http.StatusSeeOther)
	page := s.Page(world.TeacherID, links)
	world.WantParts(t, page, `id="locked"`, links+"/unlock", links+"?user_id=3")
	world.WantNone(t, page, `id="expired"`, world.AnisLink.Code())
	world.WantParts(t, s.Page(world.TeacherID, links+"?user_id=3"), `id="locked"`, "<h2>Ani</h2>",
		links+"/replace?user_id=3")

	s.Form(world.TeacherID, links+"/unlock", "user_id=3", http.StatusSeeOther)
	s.NewParent().Try(world.AnisLink.Code(), "7890", http.StatusOK, "Ani X-1")
}

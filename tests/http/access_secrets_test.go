package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const linksPage = "/groups/1/links"

// wantShownEvents checks the events about links and cards, each as its action, subject, user and API token.
func (s school) wantShownEvents(want ...string) {
	s.t.Helper()
	var got []string
	err := s.node.machine.State().View(func(tx *store.ReadTx) error {
		for seq := tx.Meta().FirstSeq; seq <= tx.Meta().Seq; seq++ {
			e, err := tx.Event(seq)
			if err != nil {
				return err
			}
			if note, _ := e.Detail.(attendance.AuditNote); strings.HasSuffix(note.Action, ".shown") {
				line := fmt.Sprintln(note.Action, note.Subject, e.Principal.ID, e.Via.Name)
				got = append(got, strings.TrimSpace(line))
			}
		}
		return nil
	})
	if err != nil || fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
		s.t.Errorf("events %q, error %v; want %q", got, err, want)
	}
}

func TestShowingLinksAndCardsLeavesOneEventADay(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	s.newAPIToken()
	s.form(teacherID, linksPage, "", http.StatusSeeOther)
	s.form(adminID, printPage, "", http.StatusSeeOther)
	for range 2 {
		s.page(teacherID, linksPage)
		s.page(teacherID, "/people/4/card")
		s.page(adminID, printPage)
		s.must(adminID, "GET /users/3/guardian-link", "")
		s.must(scriptID, "GET /users/3/guardian-link", "")
	}
	want := []string{
		"links.shown group:1 2", "cards.shown user:4 2", "cards.shown group:1 1", "links.shown user:3 1",
		"links.shown user:3 1 nightly",
	}
	s.wantShownEvents(want...)

	s.must(adminID, "POST /users/3/guardian-link", "")
	s.clock.Advance(24 * time.Hour)
	s.must(scriptID, "GET /users/3/guardian-link", "")
	s.wantShownEvents(append(want, "links.shown user:3 1", "links.shown user:3 1 nightly")...)
}

func TestAuditTrailNamesWhoseLinksWereShown(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	s.form(teacherID, linksPage, "", http.StatusSeeOther)
	s.page(adminID, "/admin/links")
	s.page(teacherID, linksPage+"?user_id=3")
	wantParts(t, wordsOf(s.page(adminID, "/admin/audit")), "links for X-1", "links for Ani")
	wantParts(t, wordsOf(s.page(adminID, "/admin/audit?who=%233")), "links for Ani")
}

func TestLinksAreNotShownWithoutAnEvent(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	s.page(teacherID, linksPage)
	s.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	wantParts(t, s.page(teacherID, linksPage), anisLink.Code())
	s.want(s.send(adminID, "GET /users/3/guardian-link", ""), http.StatusServiceUnavailable, "no_leader")
	s.wantPage(s.get(adminID, linksPage), http.StatusServiceUnavailable)
}

func TestLinksOfAClassAreReplacedAtOnce(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	citras := codeIn(s.must(adminID, "POST /users/5/guardian-link", ""))
	wantParts(t, s.page(teacherID, linksPage), linksPage+"/replace-all")
	wantParts(t, wordsOf(s.page(teacherID, linksPage+"/replace-all")), "This affects 1 person Ani", "cannot be undone")

	s.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrUpgrading })
	s.want(s.send(teacherID, "POST /groups/1/guardian-links/replace", ""), http.StatusServiceUnavailable, "upgrading")
	s.node.set(func(n *fakeNode) { n.proposeErr = nil })
	mother.open(anisPage, http.StatusOK, "Ani")

	key := "key=" + uuid.NewString()
	printing := s.form(teacherID, linksPage+"/replace-all", key, http.StatusSeeOther).Header.Get("Location")
	s.newParent().try(anisLink.Code(), "7890", http.StatusNotFound)
	code := codeIn(s.must(teacherID, "GET /users/3/guardian-link", ""))
	s.form(teacherID, linksPage+"/replace-all", key, http.StatusSeeOther)
	wantParts(t, s.page(teacherID, printing), "The old ones have stopped working", code)
	s.newParent().try(code, "7890", http.StatusOK, "Ani X-1")

	wantParts(t, string(s.must(teacherID, "POST /groups/1/guardian-links/replace", "").body), `{"user_ids":[3]}`)
	if got := codeIn(s.must(adminID, "GET /users/5/guardian-link", "")); got != citras {
		t.Error("the link of another class was replaced")
	}
}

func TestCardsOfAClassAreReplacedAlsoBeforeItMovesUp(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.form(adminID, printPage, "", http.StatusSeeOther)
	ani, budi := s.printedCode(aniID), s.printedCode(budiID)
	s.node.setUp(t, attendance.Promote{From: 1, To: 2, On: attendance.UTCDay(attendance.MillisOf(s.clock.Now())) + 7})

	printing := s.form(adminID, printPage+"/replace-all", "", http.StatusSeeOther).Header.Get("Location")
	wantParts(t, wordsOf(s.page(adminID, printing)), "Pupil card Ani", "Pupil card Budi")
	s.wantCard("07:00", ani, "unknown 07:00")
	s.wantCard("07:01", budi, "unknown 07:01")
	s.wantCard("07:02", s.printedCode(aniID), "in 07:02 Ani · X-1")
	wantParts(t, string(s.must(adminID, "POST /groups/1/printed-cards/replace", "").body), `{"user_ids":[3,4]}`)
}

func TestReplacingIsOfferedWhenATeacherLosesAClass(t *testing.T) {
	t.Parallel()
	for path, body := range map[string]string{
		"/admin/people/2/active": "active=false",
		"/admin/groups/1/leave":  "as=teacher&pick.2=on",
		"/admin/groups/heads":    "was.1=2&head.1=0",
	} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			s, _ := newFamily(t)
			s.must(adminID, "POST /users/5/guardian-link", "")
			wantAbsent(t, s.page(adminID, "/admin/people/2"), "replace-all")

			page := s.page(adminID, s.form(adminID, path, body, http.StatusSeeOther).Header.Get("Location"))
			wantParts(t, page, linksPage+"/replace-all", "Replace the links?")
			wantAbsent(t, page, "/groups/2/links/replace-all", "print/replace-all",
				texttest.Phrase(t, "replaceall.offer", "links and cards"))
		})
	}
}

func TestSuggestedReplacementFollowsThePupilsOfAFormerTeacher(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	s.form(adminID, "/admin/people/3/class", "class=2&on=2026-11-24", http.StatusSeeOther)
	s.setClock("2026-11-25", "09:00")
	s.node.setUp(t, attendance.BeginDay{})
	s.must(adminID, "DELETE /users/2", "")
	wantParts(t, s.page(adminID, "/admin/people/2"), "/groups/2/links/replace-all")
}

// An API client written for an earlier release may sign in once, and take its backup much later.
func TestUnencryptedBackupWorksWithAnOlderSignIn(t *testing.T) {
	t.Parallel()
	w, _ := withArchive(t)
	w.want(w.get(adminID, "/api/v1/session"), http.StatusOK, "")
	w.clock.Advance(time.Hour)
	w.want(w.get(adminID, "/api/v1/backup?unencrypted=true"), http.StatusOK, "")
}

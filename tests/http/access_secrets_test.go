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
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// wantShownEvents checks the events about links and cards, each as its action, subject, user and API token.
func wantShownEvents(s world.School, want ...string) {
	s.T.Helper()
	var got []string
	err := s.Node.Machine.State().View(func(tx *store.ReadTx) error {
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
		s.T.Errorf("events %q, error %v; want %q", got, err, want)
	}
}

func TestShowingLinksAndCardsLeavesOneEventADay(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	s.NewAPIToken()
	s.Form(world.TeacherID, world.LinksPage, "", http.StatusSeeOther)
	s.Form(world.AdminID, world.PrintPage, "", http.StatusSeeOther)
	for range 2 {
		s.Page(world.TeacherID, world.LinksPage)
		s.Page(world.TeacherID, "/people/4/card")
		s.Page(world.AdminID, world.PrintPage)
		s.Must(world.AdminID, "GET /users/3/guardian-link", "")
		s.Must(world.ScriptID, "GET /users/3/guardian-link", "")
	}
	want := []string{
		"links.shown group:1 2", "cards.shown user:4 2", "cards.shown group:1 1", "links.shown user:3 1",
		"links.shown user:3 1 nightly",
	}
	wantShownEvents(s, want...)

	s.Must(world.AdminID, "POST /users/3/guardian-link", "")
	s.Clock.Advance(24 * time.Hour)
	s.Must(world.ScriptID, "GET /users/3/guardian-link", "")
	wantShownEvents(s, append(want, "links.shown user:3 1", "links.shown user:3 1 nightly")...)
}

func TestAuditTrailNamesWhoseLinksWereShown(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	s.Form(world.TeacherID, world.LinksPage, "", http.StatusSeeOther)
	s.Page(world.AdminID, "/admin/links")
	s.Page(world.TeacherID, world.LinksPage+"?user_id=3")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/audit")), "links for X-1", "links for Ani")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/audit?who=%233")), "links for Ani")
}

func TestLinksAreNotShownWithoutAnEvent(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	s.Page(world.TeacherID, world.LinksPage)
	s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	world.WantParts(t, s.Page(world.TeacherID, world.LinksPage), world.AnisLink.Code())
	s.Want(s.Send(world.AdminID, "GET /users/3/guardian-link", ""), http.StatusServiceUnavailable, "no_leader")
	s.WantPage(s.Get(world.AdminID, world.LinksPage), http.StatusServiceUnavailable)
}

func TestLinksOfAClassAreReplacedAtOnce(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	citras := world.CodeIn(s.Must(world.AdminID, "POST /users/5/guardian-link", ""))
	world.WantParts(t, s.Page(world.TeacherID, world.LinksPage), world.LinksPage+"/replace-all")
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, world.LinksPage+"/replace-all")),
		"This affects 1 person Ani", "cannot be undone")

	s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrUpgrading })
	s.Want(s.Send(world.TeacherID, "POST /groups/1/guardian-links/replace", ""), http.StatusServiceUnavailable,
		"upgrading")
	s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
	mother.Open(world.AnisPage, http.StatusOK, "Ani")

	key := "key=" + uuid.NewString()
	printing := s.Form(world.TeacherID, world.LinksPage+"/replace-all", key, http.StatusSeeOther).Header.Get("Location")
	s.NewParent().Try(world.AnisLink.Code(), "7890", http.StatusNotFound)
	code := world.CodeIn(s.Must(world.TeacherID, "GET /users/3/guardian-link", ""))
	s.Form(world.TeacherID, world.LinksPage+"/replace-all", key, http.StatusSeeOther)
	world.WantParts(t, s.Page(world.TeacherID, printing), "The old ones have stopped working", code)
	s.NewParent().Try(code, "7890", http.StatusOK, "Ani X-1")

	world.WantParts(t, string(s.Must(world.TeacherID, "POST /groups/1/guardian-links/replace", "").Bytes),
		`{"user_ids":[3]}`)
	if got := world.CodeIn(s.Must(world.AdminID, "GET /users/5/guardian-link", "")); got != citras {
		t.Error("the link of another class was replaced")
	}
}

func TestCardsOfAClassAreReplacedAlsoBeforeItMovesUp(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.Form(world.AdminID, world.PrintPage, "", http.StatusSeeOther)
	ani, budi := s.PrintedCode(world.AniID), s.PrintedCode(world.BudiID)
	s.Node.SetUp(t, attendance.Promote{From: 1, To: 2, On: attendance.UTCDay(attendance.MillisOf(s.Clock.Now())) + 7})

	printing := s.Form(world.AdminID, world.PrintPage+"/replace-all", "", http.StatusSeeOther).Header.Get("Location")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, printing)), "Pupil card Ani", "Pupil card Budi")
	s.WantCard("07:00", ani, "unknown 07:00")
	s.WantCard("07:01", budi, "unknown 07:01")
	s.WantCard("07:02", s.PrintedCode(world.AniID), "in 07:02 Ani · X-1")
	world.WantParts(t, string(s.Must(world.AdminID, "POST /groups/1/printed-cards/replace", "").Bytes),
		`{"user_ids":[3,4]}`)
}

func TestReplacingIsOfferedWhenATeacherLosesAClass(t *testing.T) {
	t.Parallel()
	for path, body := range map[string]string{
		"/admin/people/2/active":   "active=false",
		"/admin/groups/1/handover": "as=teacher&pick.2=on&handover=2026-11-23",
		"/admin/groups/handover":   "was.1=2&head.1=0",
	} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			s, _ := world.NewFamily(t)
			s.Must(world.AdminID, "POST /users/5/guardian-link", "")
			world.WantAbsent(t, s.Page(world.AdminID, "/admin/people/2"), "replace-all")

			page := s.Page(world.AdminID, s.Form(world.AdminID, path, body, http.StatusSeeOther).Header.Get("Location"))
			world.WantParts(t, page, world.LinksPage+"/replace-all", "Replace the links?")
			world.WantAbsent(t, page, "/groups/2/links/replace-all", "print/replace-all",
				texttest.Phrase(t, "replaceall.offer", "links and cards"))
		})
	}
}

func TestSuggestedReplacementFollowsThePupilsOfAFormerTeacher(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	s.Form(world.AdminID, "/admin/people/3/class", "class=2&on=2026-11-24", http.StatusSeeOther)
	s.SetClock("2026-11-25", "09:00")
	s.Node.SetUp(t, attendance.BeginDay{})
	s.Must(world.AdminID, "DELETE /users/2", "")
	world.WantParts(t, s.Page(world.AdminID, "/admin/people/2"), "/groups/2/links/replace-all")
}

// An API client written for an earlier release may sign in once, and take its backup much later.
func TestUnencryptedBackupWorksWithAnOlderSignIn(t *testing.T) {
	t.Parallel()
	w, _ := withArchive(t)
	w.Want(w.Get(world.AdminID, "/api/v1/session"), http.StatusOK, "")
	w.Clock.Advance(time.Hour)
	w.Want(w.Get(world.AdminID, "/api/v1/backup?unencrypted=true"), http.StatusOK, "")
}

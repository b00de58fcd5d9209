package admin_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestMoveOfASelectionNamesWhoWasMoved(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const picks = "pick.2=on&pick.3=on&pick.4=on&pick.5=on&pick.6=on&pick.99=on"
	world.WantParts(t, s.Posted(world.SelectionPath, "do=move&"+picks, http.StatusOK), "Move 3 pupils", `name="pick.4"`)

	form := "key=" + world.Key1 + "&class=2&" + picks
	world.WantParts(t, world.WordsOf(s.Posted(world.MovePath, form, http.StatusOK)), "Moved 2 pupils to X-2, from",
		"Guru Not a pupil",
		"Gone Deactivated", "#99 Not known", "Citra Already in that class")
	s.WantPupilsOn(2, s.DateIn(0), world.AniID, world.BudiID, world.CitraID)
	s.WantPupilsOn(1, s.DateIn(-1), world.AniID, world.BudiID)

	before := s.Node.Proposals()
	world.WantParts(t, world.WordsOf(s.Posted(world.MovePath, form, http.StatusOK)), "Nobody was moved",
		"Ani Already in that class")
	if s.Node.Proposals() != before {
		t.Error("the repeated form has proposed a change")
	}

	// After a move back, the old form neither moves them nor claims to.
	s.Posted(world.MovePath, "class=1&pick.3=on&pick.4=on", http.StatusOK)
	world.WantAbsent(t, s.Posted(world.MovePath, form, http.StatusUnprocessableEntity),
		texttest.Phrase(t, "people.moved", "Moved")+" 2")
	s.WantPupilsOn(2, s.DateIn(0), world.CitraID)

	s.Posted(world.MovePath, "class=2&pick.3=on&first_day="+s.DateIn(7), http.StatusOK)
	s.WantPupilsOn(2, s.DateIn(6), world.CitraID)
	s.WantPupilsOn(2, s.DateIn(7), world.AniID, world.CitraID)
}

func TestMoveKeepsThePlansOfThoseInTheClass(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[3],"since":"`+s.DateIn(7)+`"}`)

	world.WantParts(t, world.WordsOf(s.Posted(world.MovePath, "class=1&pick.3=on&pick.5=on", http.StatusOK)),
		"Ani Already in that class")
	s.WantPupilsOn(2, s.DateIn(7), world.AniID)
}

func TestMoveNamesThoseWhosePlansItCancels(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		to          uint64
		isCancelled bool
	}{
		"a promotion":       {3, true},
		"a graduation":      {0, true},
		"the move, earlier": {2, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := world.NewSchool(t)
			s.Must(world.AdminID, "POST /groups", `{"name":"XI-1","kind":"class"}`)
			on, err := attendance.ParseDay(s.DateIn(7))
			if err != nil {
				t.Fatal(err)
			}
			s.Node.SetUp(t, attendance.Promote{From: 1, To: tt.to, On: on})

			page := s.Posted(world.MovePath, "class=2&pick.3=on&pick.5=on", http.StatusOK)
			_, notice, has := strings.Cut(page, `id="unplanned"`)
			notice, _, _ = strings.Cut(notice, "</section>")
			if has != tt.isCancelled || strings.Contains(notice, "Ani") != has || strings.Contains(notice, "Citra") {
				t.Errorf("the notice is %q, want Ani in one: %t", notice, tt.isCancelled)
			}
		})
	}
}

func TestMoveOfOnePupilNamesThePlansThatItCancels(t *testing.T) {
	t.Parallel()
	for to, want := range map[uint64]string{3: "XI-1 · from 30 Nov 2026", 0: "Last day at school: 29 Nov 2026"} {
		s := world.NewSchool(t)
		s.Must(world.AdminID, "POST /groups", `{"name":"XI-1","kind":"class"}`)
		on, err := attendance.ParseDay("2026-11-30")
		if err != nil {
			t.Fatal(err)
		}
		s.Node.SetUp(t, attendance.Promote{From: 1, To: to, On: on})

		page := s.Posted("/admin/people/3/class", "class=2&on="+world.Tuesday, http.StatusOK)
		world.WantParts(t, world.WordsOf(page), "has cancelled these plans", want, "X-2 pupil · from 24 Nov 2026")
		s.WantPupilsOn(2, "2026-11-30", world.AniID, world.CitraID)
		s.WantDone(s.PostForm(world.AdminID, "/admin/people/5/class", "class=3&on="+world.Tuesday), "/admin/people/5",
			"moved")
	}
}

func TestInvalidSelectionsChangeNothing(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AddDepartment("Guru", "2")
	before := s.Node.Proposals()
	for _, tt := range []struct{ path, body, field string }{
		{world.SelectionPath, "do=cards", "selection"},
		{world.SelectionPath, "do=move&pick.x=on", "selection"},
		{world.MovePath, "class=2", "selection"},
		{world.MovePath, "pick.3=on", "class"},
		{world.MovePath, "pick.3=on&class=3", "class"},
		{world.MovePath, "pick.3=on&class=99", "class"},
		{world.MovePath, "pick.3=on&class=2&first_day=2026-02-30", "first_day"},
	} {
		world.WantParts(t, s.Posted(tt.path, tt.body, http.StatusBadRequest), `id="wrong-`+tt.field+`"`)
	}
	if s.Node.Proposals() != before {
		t.Error("an invalid form has proposed a change")
	}
}

func TestPrintOfASelectionKeepsCardsAndLinks(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /users", `{"name":"Dewi","role":"student"}`) // in no class
	s.Posted(world.SelectionPath, "do=cards&pick.3=on", http.StatusOK)
	card := s.StoredUser(world.AniID).PrintedCard

	const picks = "&pick.2=on&pick.3=on&pick.6=on&pick.7=on"
	page := s.Posted(world.SelectionPath, "do=classed"+picks, http.StatusOK)
	world.WantParts(t, world.WordsOf(page), "Ani Class X-1", "Dewi", "Gone Deactivated")
	world.WantAbsent(t, page, "Budi", "only=", "/0/")
	if n := strings.Count(page, `class="idcard"`); n != 3 {
		t.Errorf("%d cards, want 3", n)
	}
	if card == "" || s.StoredUser(world.AniID).PrintedCard != card || s.StoredUser(world.BudiID).PrintedCard != "" {
		t.Error("Ani must keep her card, and Budi get none")
	}

	slips := world.WordsOf(s.Posted(world.SelectionPath, "do=slips"+picks, http.StatusOK))
	world.WantParts(t, slips, "Guru Not a pupil")
	if n := strings.Count(slips, "/family?"); n != 2 {
		t.Errorf("%d slips, want 2", n)
	}
	if again := world.WordsOf(s.Posted(world.SelectionPath, "do=slips"+picks, http.StatusOK)); again != slips {
		t.Errorf("the second print has %q, want %q", again, slips)
	}
}

const newPupilForm = "key=" + world.Key1 + "&name=Dewi&role=student&class=2&relation=mother&phone=0812-3456-7890"

// wantDewi checks that newPupilForm has taken effect once.
func wantDewi(s world.School) {
	s.T.Helper()
	rows := s.Listed("q=dewi")
	if len(rows) != 1 {
		s.T.Fatalf("the list has %v, want one pupil", rows)
	}
	world.WantParts(s.T, rows["7"], "X-2", "Mother No card")
	s.WantPupilsOn(2, s.DateIn(-1), world.CitraID)
}

func TestNewPupilGetsClassAndParent(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	before := s.Node.Proposals()
	for field, form := range map[string]string{
		"phone":     strings.Replace(newPupilForm, "0812-3456-7890", "0812", 1),
		"class":     strings.Replace(newPupilForm, "class=2", "class=99", 1),
		"role":      strings.Replace(newPupilForm, "student", "teacher", 1),
		"first_day": newPupilForm + "&first_day=2026-02-30",
	} {
		world.WantParts(t, s.Posted("/admin/people", form, http.StatusBadRequest), `id="wrong-`+field+`"`,
			`value="Dewi"`)
	}
	world.WantParts(t, s.Posted("/admin/people", newPupilForm+"&email=x", http.StatusBadRequest),
		`value="0812-3456-7890"`, `value="2" selected`, `value="mother" selected`)
	if s.Node.Proposals() != before {
		t.Error("an invalid form has proposed a change")
	}

	for range 2 {
		s.WantDone(s.PostForm(world.AdminID, "/admin/people", newPupilForm), "/admin/people/7", "person_added")
	}
	wantDewi(s)
}

func TestNewTeacherJoinsADepartment(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AddDepartment("Guru", "2")
	world.WantParts(t, s.Page(world.AdminID, "/admin/people/new?role=teacher"), `value="3" selected`)

	const form = "key=" + world.Key1 + "&name=Dewi&role=teacher&email=dewi@x.id&department="
	for _, wrong := range []string{"1", "99", "x"} {
		world.WantParts(t, s.Posted("/admin/people", form+wrong, http.StatusBadRequest), `id="wrong-department"`)
	}
	s.Node.Set(func(n *world.FakeNode) {
		n.OnPropose = func(r cluster.Request) error {
			if r.Command.Body.Op() == attendance.OpJoin {
				return cluster.ErrNoLeader
			}
			return nil
		}
	})
	world.WantParts(t, world.WordsOf(s.Posted("/admin/people", form+"3", http.StatusServiceUnavailable)),
		"Department not saved")

	s.Node.Set(func(n *world.FakeNode) { n.OnPropose = nil })
	for range 2 {
		s.WantDone(s.PostForm(world.AdminID, "/admin/people", form+"3"), "/admin/people/7", "person_added")
	}
	s.WantPupilsOn(3, s.DateIn(0), world.TeacherID, 7)
	s.WantPupilsOn(3, s.DateIn(-1), world.TeacherID)
}

func TestNewPupilMayHaveTheNumberOfASibling(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /guardians", `{"user_id":3,"relation":"mother","phone":"081234567890"}`)
	s.WantDone(s.PostForm(world.AdminID, "/admin/people", newPupilForm), "/admin/people/7", "person_added")
	wantDewi(s)
	world.WantParts(t, s.Listed("q=ani")["3"], "Mother")
}

func TestNewPupilPageStatesWhatIsStored(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		fails attendance.Op
		err   error
		want  []string
	}{
		{attendance.OpJoin, cluster.ErrNoLeader, []string{"Class not saved", "WhatsApp not saved"}},
		{attendance.OpJoin, cluster.ErrUnknown, []string{"Class not certain", "WhatsApp not saved"}},
		{attendance.OpPutFact, cluster.ErrUnknown, []string{"Class saved", "WhatsApp not certain"}},
	} {
		s := world.NewSchool(t)
		s.Node.Set(func(n *world.FakeNode) {
			n.OnPropose = func(r cluster.Request) error {
				if r.Command.Body.Op() == tt.fails {
					return tt.err
				}
				return nil
			}
		})
		page := s.Posted("/admin/people", newPupilForm, http.StatusServiceUnavailable)
		world.WantParts(t, world.WordsOf(page), append(tt.want, "Dewi saved")...)
		world.WantParts(t, page, `name="key" value="`+world.Key1+`"`, `name="phone" value="0812-3456-7890"`)

		s.Node.Set(func(n *world.FakeNode) { n.OnPropose = nil })
		s.Form(world.AdminID, "/admin/people", newPupilForm, http.StatusSeeOther)
		wantDewi(s)
	}
}

func TestTickedPeopleLeaveTheSchoolAfterTheQuestionAboutPastDays(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const path, picks = "/admin/people/leavers", "pick.1=on&pick.3=on&pick.4=on&pick.6=on"
	world.WantParts(t, world.WordsOf(s.Posted(world.SelectionPath, "do=leave&"+picks, http.StatusOK)),
		"Take 2 people out of the school",
		"Your own account", "Gone Deactivated")
	world.WantParts(t, s.Posted(path, picks+"&last_day=soon", http.StatusBadRequest), "wrong-last_day", `name="pick.4"`)

	form := "key=" + world.Key1 + "&last_day=" + s.DateIn(-10) + "&" + picks
	question := s.Posted(path, form, http.StatusOK)
	since := regexp.MustCompile(`name="past_since" value="([^"]+)"`).FindStringSubmatch(question)
	if since == nil {
		t.Fatal("the page does not ask about the past days")
	}
	s.WantPupilsOn(1, s.DateIn(0), world.AniID, world.BudiID)

	form += "&past_since=" + since[1]
	world.WantParts(t, world.WordsOf(s.Posted(path, form, http.StatusOK)), "Deactivated 2 people. Their last day is")
	s.WantPupilsOn(1, s.DateIn(-10), world.AniID, world.BudiID)
	s.WantPupilsOn(1, s.DateIn(-9))
	world.WantParts(t, world.WordsOf(s.Posted(path, form, http.StatusOK)), "None of the selected people can leave")
}

func TestTickedPeopleReturnToTheirClassAfterTheQuestionAboutPastDays(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const path, picks = "/admin/people/returns", "pick.3=on&pick.4=on&pick.5=on"
	leavers := "pick.3=on&pick.4=on&past_since=2026-01-01&last_day=" + s.DateIn(-10)
	s.Posted("/admin/people/leavers", leavers, http.StatusOK)
	world.WantParts(t, s.Page(world.AdminID, "/admin/people?active=false"), `name="do" value="return"`)
	world.WantParts(t, world.WordsOf(s.Posted(world.SelectionPath, "do=return&"+picks, http.StatusOK)),
		"Reactivate 2 people",
		"Already active")
	world.WantParts(t, s.Posted(path, picks+"&since=soon", http.StatusBadRequest), "wrong-since", `name="pick.4"`)

	form := "key=" + world.Key1 + "&since=" + s.DateIn(-5) + "&" + picks
	world.WantParts(t, s.Posted(path, form, http.StatusOK), `name="past_since"`)
	s.WantPupilsOn(1, s.DateIn(0))

	world.WantParts(t, world.WordsOf(s.Posted(path, form+"&past_since=2026-01-01", http.StatusOK)),
		"Reactivated 2 people")
	s.WantPupilsOn(1, s.DateIn(-6))
	s.WantPupilsOn(1, s.DateIn(-5), world.AniID, world.BudiID)
}

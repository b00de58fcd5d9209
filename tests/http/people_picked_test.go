package http_test

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	selectionPath = "/admin/people/selection"
	movePath      = "/admin/people/move"
)

// posted returns the English page with which a form responds.
func (s school) posted(path, body string, status int) string {
	s.t.Helper()
	return s.wantPage(s.englishForm(path, body), status)
}

// wantPupilsOn checks the members of a class on a day.
func (s school) wantPupilsOn(class uint64, date string, want ...uint64) {
	s.t.Helper()
	day, err := attendance.ParseDay(date)
	if err != nil {
		s.t.Fatal(err)
	}
	var people map[store.Part][]uint64
	if err := s.node.machine.State().View(func(tx *store.ReadTx) (err error) {
		people, err = tx.PeopleDuring(class, day.Only())
		return err
	}); err != nil {
		s.t.Fatal(err)
	}
	if got := people[store.Member]; !slices.Equal(got, want) {
		s.t.Errorf("class %d has %v on %s, want %v", class, got, date, want)
	}
}

func TestMoveOfASelectionNamesWhoWasMoved(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const picks = "pick.2=on&pick.3=on&pick.4=on&pick.5=on&pick.6=on&pick.99=on"
	wantParts(t, s.posted(selectionPath, "do=move&"+picks, http.StatusOK), "Move 3 pupils", `name="pick.4"`)

	form := "key=" + key1 + "&class=2&" + picks
	wantParts(t, wordsOf(s.posted(movePath, form, http.StatusOK)), "Moved 2 pupils to X-2, from", "Guru Not a pupil",
		"Gone Deactivated", "#99 Not known", "Citra Already in that class")
	s.wantPupilsOn(2, s.dateIn(0), aniID, budiID, citraID)
	s.wantPupilsOn(1, s.dateIn(-1), aniID, budiID)

	before := s.node.proposals()
	wantParts(t, wordsOf(s.posted(movePath, form, http.StatusOK)), "Nobody was moved", "Ani Already in that class")
	if s.node.proposals() != before {
		t.Error("the repeated form has proposed a change")
	}

	// After a move back, the old form neither moves them nor claims to.
	s.posted(movePath, "class=1&pick.3=on&pick.4=on", http.StatusOK)
	wantAbsent(t, s.posted(movePath, form, http.StatusUnprocessableEntity),
		texttest.Phrase(t, "people.moved", "Moved")+" 2")
	s.wantPupilsOn(2, s.dateIn(0), citraID)

	s.posted(movePath, "class=2&pick.3=on&first_day="+s.dateIn(7), http.StatusOK)
	s.wantPupilsOn(2, s.dateIn(6), citraID)
	s.wantPupilsOn(2, s.dateIn(7), aniID, citraID)
}

func TestMoveKeepsThePlansOfThoseInTheClass(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /groups/2/join", `{"users":[3],"since":"`+s.dateIn(7)+`"}`)

	wantParts(t, wordsOf(s.posted(movePath, "class=1&pick.3=on&pick.5=on", http.StatusOK)), "Ani Already in that class")
	s.wantPupilsOn(2, s.dateIn(7), aniID)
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
			s := newSchool(t)
			s.must(adminID, "POST /groups", `{"name":"XI-1","kind":"class"}`)
			on, err := attendance.ParseDay(s.dateIn(7))
			if err != nil {
				t.Fatal(err)
			}
			s.node.setUp(t, attendance.Promote{From: 1, To: tt.to, On: on})

			page := s.posted(movePath, "class=2&pick.3=on&pick.5=on", http.StatusOK)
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
		s := newSchool(t)
		s.must(adminID, "POST /groups", `{"name":"XI-1","kind":"class"}`)
		on, err := attendance.ParseDay("2026-11-30")
		if err != nil {
			t.Fatal(err)
		}
		s.node.setUp(t, attendance.Promote{From: 1, To: to, On: on})

		page := s.posted("/admin/people/3/class", "class=2&on="+tuesday, http.StatusOK)
		wantParts(t, wordsOf(page), "has cancelled these plans", want, "X-2 pupil · from 24 Nov 2026")
		s.wantPupilsOn(2, "2026-11-30", aniID, citraID)
		s.wantDone(s.postForm(adminID, "/admin/people/5/class", "class=3&on="+tuesday), "/admin/people/5", "moved")
	}
}

func TestInvalidSelectionsChangeNothing(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.addDepartment("Guru", "2")
	before := s.node.proposals()
	for _, tt := range []struct{ path, body, field string }{
		{selectionPath, "do=cards", "selection"},
		{selectionPath, "do=move&pick.x=on", "selection"},
		{movePath, "class=2", "selection"},
		{movePath, "pick.3=on", "class"},
		{movePath, "pick.3=on&class=3", "class"},
		{movePath, "pick.3=on&class=99", "class"},
		{movePath, "pick.3=on&class=2&first_day=2026-02-30", "first_day"},
	} {
		wantParts(t, s.posted(tt.path, tt.body, http.StatusBadRequest), `id="wrong-`+tt.field+`"`)
	}
	if s.node.proposals() != before {
		t.Error("an invalid form has proposed a change")
	}
}

func TestPrintOfASelectionKeepsCardsAndLinks(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /users", `{"name":"Dewi","role":"student"}`) // in no class
	s.posted(selectionPath, "do=cards&pick.3=on", http.StatusOK)
	card := s.storedUser(aniID).PrintedCard

	const picks = "&pick.2=on&pick.3=on&pick.6=on&pick.7=on"
	page := s.posted(selectionPath, "do=classed"+picks, http.StatusOK)
	wantParts(t, wordsOf(page), "Ani Class X-1", "Dewi", "Gone Deactivated")
	wantAbsent(t, page, "Budi", "only=", "/0/")
	if n := strings.Count(page, `class="idcard"`); n != 3 {
		t.Errorf("%d cards, want 3", n)
	}
	if card == "" || s.storedUser(aniID).PrintedCard != card || s.storedUser(budiID).PrintedCard != "" {
		t.Error("Ani must keep her card, and Budi get none")
	}

	slips := wordsOf(s.posted(selectionPath, "do=slips"+picks, http.StatusOK))
	wantParts(t, slips, "Guru Not a pupil")
	if n := strings.Count(slips, "/family?"); n != 2 {
		t.Errorf("%d slips, want 2", n)
	}
	if again := wordsOf(s.posted(selectionPath, "do=slips"+picks, http.StatusOK)); again != slips {
		t.Errorf("the second print has %q, want %q", again, slips)
	}
}

const newPupilForm = "key=" + key1 + "&name=Dewi&role=student&class=2&relation=mother&phone=0812-3456-7890"

// wantDewi checks that newPupilForm has taken effect once.
func (s school) wantDewi() {
	s.t.Helper()
	rows := s.listed("q=dewi")
	if len(rows) != 1 {
		s.t.Fatalf("the list has %v, want one pupil", rows)
	}
	wantParts(s.t, rows["7"], "X-2", "Mother No card")
	s.wantPupilsOn(2, s.dateIn(-1), citraID)
}

func TestNewPupilGetsClassAndParent(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	before := s.node.proposals()
	for field, form := range map[string]string{
		"phone":     strings.Replace(newPupilForm, "0812-3456-7890", "0812", 1),
		"class":     strings.Replace(newPupilForm, "class=2", "class=99", 1),
		"role":      strings.Replace(newPupilForm, "student", "teacher", 1),
		"first_day": newPupilForm + "&first_day=2026-02-30",
	} {
		wantParts(t, s.posted("/admin/people", form, http.StatusBadRequest), `id="wrong-`+field+`"`, `value="Dewi"`)
	}
	wantParts(t, s.posted("/admin/people", newPupilForm+"&email=x", http.StatusBadRequest),
		`value="0812-3456-7890"`, `value="2" selected`, `value="mother" selected`)
	if s.node.proposals() != before {
		t.Error("an invalid form has proposed a change")
	}

	for range 2 {
		s.wantDone(s.postForm(adminID, "/admin/people", newPupilForm), "/admin/people/7", "person_added")
	}
	s.wantDewi()
}

func TestNewTeacherJoinsADepartment(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.addDepartment("Guru", "2")
	wantParts(t, s.page(adminID, "/admin/people/new?role=teacher"), `value="3" selected`)

	const form = "key=" + key1 + "&name=Dewi&role=teacher&email=dewi@x.id&department="
	for _, wrong := range []string{"1", "99", "x"} {
		wantParts(t, s.posted("/admin/people", form+wrong, http.StatusBadRequest), `id="wrong-department"`)
	}
	s.node.set(func(n *fakeNode) {
		n.onPropose = func(r cluster.Request) error {
			if r.Command.Body.Op() == attendance.OpJoin {
				return cluster.ErrNoLeader
			}
			return nil
		}
	})
	wantParts(t, wordsOf(s.posted("/admin/people", form+"3", http.StatusServiceUnavailable)), "Department not saved")

	s.node.set(func(n *fakeNode) { n.onPropose = nil })
	for range 2 {
		s.wantDone(s.postForm(adminID, "/admin/people", form+"3"), "/admin/people/7", "person_added")
	}
	s.wantPupilsOn(3, s.dateIn(0), teacherID, 7)
	s.wantPupilsOn(3, s.dateIn(-1), teacherID)
}

func TestNewPupilMayHaveTheNumberOfASibling(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /guardians", `{"user_id":3,"relation":"mother","phone":"081234567890"}`)
	s.wantDone(s.postForm(adminID, "/admin/people", newPupilForm), "/admin/people/7", "person_added")
	s.wantDewi()
	wantParts(t, s.listed("q=ani")["3"], "Mother")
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
		s := newSchool(t)
		s.node.set(func(n *fakeNode) {
			n.onPropose = func(r cluster.Request) error {
				if r.Command.Body.Op() == tt.fails {
					return tt.err
				}
				return nil
			}
		})
		page := s.posted("/admin/people", newPupilForm, http.StatusServiceUnavailable)
		wantParts(t, wordsOf(page), append(tt.want, "Dewi saved")...)
		wantParts(t, page, `name="key" value="`+key1+`"`, `name="phone" value="0812-3456-7890"`)

		s.node.set(func(n *fakeNode) { n.onPropose = nil })
		s.form(adminID, "/admin/people", newPupilForm, http.StatusSeeOther)
		s.wantDewi()
	}
}

func TestTickedPeopleLeaveTheSchoolAfterTheQuestionAboutPastDays(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const path, picks = "/admin/people/leavers", "pick.1=on&pick.3=on&pick.4=on&pick.6=on"
	wantParts(t, wordsOf(s.posted(selectionPath, "do=leave&"+picks, http.StatusOK)), "Take 2 people out of the school",
		"Your own account", "Gone Deactivated")
	wantParts(t, s.posted(path, picks+"&last_day=soon", http.StatusBadRequest), "wrong-last_day", `name="pick.4"`)

	form := "key=" + key1 + "&last_day=" + s.dateIn(-10) + "&" + picks
	question := s.posted(path, form, http.StatusOK)
	since := regexp.MustCompile(`name="past_since" value="([^"]+)"`).FindStringSubmatch(question)
	if since == nil {
		t.Fatal("the page does not ask about the past days")
	}
	s.wantPupilsOn(1, s.dateIn(0), aniID, budiID)

	form += "&past_since=" + since[1]
	wantParts(t, wordsOf(s.posted(path, form, http.StatusOK)), "Deactivated 2 people. Their last day is")
	s.wantPupilsOn(1, s.dateIn(-10), aniID, budiID)
	s.wantPupilsOn(1, s.dateIn(-9))
	wantParts(t, wordsOf(s.posted(path, form, http.StatusOK)), "None of the selected people can leave")
}

func TestTickedPeopleReturnToTheirClassAfterTheQuestionAboutPastDays(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const path, picks = "/admin/people/returns", "pick.3=on&pick.4=on&pick.5=on"
	leavers := "pick.3=on&pick.4=on&past_since=2026-01-01&last_day=" + s.dateIn(-10)
	s.posted("/admin/people/leavers", leavers, http.StatusOK)
	wantParts(t, s.page(adminID, "/admin/people?active=false"), `name="do" value="return"`)
	wantParts(t, wordsOf(s.posted(selectionPath, "do=return&"+picks, http.StatusOK)), "Reactivate 2 people",
		"Already active")
	wantParts(t, s.posted(path, picks+"&since=soon", http.StatusBadRequest), "wrong-since", `name="pick.4"`)

	form := "key=" + key1 + "&since=" + s.dateIn(-5) + "&" + picks
	wantParts(t, s.posted(path, form, http.StatusOK), `name="past_since"`)
	s.wantPupilsOn(1, s.dateIn(0))

	wantParts(t, wordsOf(s.posted(path, form+"&past_since=2026-01-01", http.StatusOK)), "Reactivated 2 people")
	s.wantPupilsOn(1, s.dateIn(-6))
	s.wantPupilsOn(1, s.dateIn(-5), aniID, budiID)
}

package browser_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// TestDayWithoutPowerGoesFromTheQuestionToTheSignedSheet has a class of 32, of whom one was sick and one absent.
// Yesterday was the only school day of its month, so the month can be closed on any date.
func TestDayWithoutPowerGoesFromTheQuestionToTheSignedSheet(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	needs.Programs(t, "pdftotext", "pdftotext")
	s := startDemo(t, harness.DemoOptions{})
	defer s.Close()
	yesterday := time.Now().In(zone).AddDate(0, 0, -1)
	pupils := s.students[:32]
	class, teacher := addDayWithoutPower(t, s, yesterday, pupils)

	var taps int
	tap := func(p *tab, selector string) {
		t.Helper()
		taps++
		p.clickWhenLoaded(selector)
	}
	wantTaps := func(step string, most int) {
		t.Helper()
		t.Logf("%s: %d taps", step, taps)
		if taps > most {
			t.Errorf("%s takes more than %d taps", step, most)
		}
		taps = 0
	}

	admin := newTab(t, newDevice(t, b, chromium.Desktop), s.node(0))
	admin.signIn(s.account(t, "admin"))
	admin.open("/admin")
	admin.awaitText("main", fmt.Sprintf("Was there school on %s?", yesterday.Weekday()))
	admin.checkAccessibility(requireAxe(t), "the question")
	tap(admin, `button[name=school][value=yes]`)
	admin.awaitText("#day-"+yesterday.Format(time.DateOnly), "Power")
	wantTaps("the administrator's answer", 1)

	phone := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	phone.signIn(teacher)
	// The first sign-in asks for a password of her own.
	for _, field := range []string{"#password", "#repeated_password"} {
		must(t, phone.Type(field, "her own candle at home"))
	}
	phone.click("button.main")
	phone.await(`!document.querySelector("#repeated_password") || document.querySelector(".done")`)
	phone.open("/")
	phone.awaitText("#untaken", fmt.Sprintf("No roll for %s", yesterday.Weekday()))
	phone.checkAccessibility(requireAxe(t), "a class that is not taken")
	tap(phone, "#untaken a")
	phone.await(`document.querySelector("button[name=all]")`)
	tap(phone, "button[name=all]")
	phone.await(`document.querySelectorAll(".here:checked").length == 32`)
	for i, code := range []string{"sick", "absent"} {
		tap(phone, fmt.Sprintf("[name='pick.%d']", pupils[i].ID))
		tap(phone, fmt.Sprintf("[name='why.%d'][value=%s]", pupils[i].ID, code))
	}
	tap(phone, ".roll button.main")
	phone.await(`document.querySelector(".done") && !document.querySelector("#untaken")`)
	wantTaps("the teacher's roll, with the tap that opens it", 7)

	admin.open("/admin/not-taken")
	admin.awaitText("main", "No rolls are missing")
	admin.open("/recap?month=" + yesterday.Format("2006-01"))
	tap(admin, "#month-end a")
	tap(admin, "#close button.main")
	admin.awaitText("main", "Revision 1")
	admin.await(`document.querySelector(".recap .signature")`)
	admin.open(fmt.Sprintf("/recap?group_id=%d&month=%s", class, yesterday.Format("2006-01")))
	admin.awaitText("main", "Revision 1")
	wantTaps("closing the month, and opening the sheet", 2)

	page := strings.Join(printedPages(t, admin), " ")
	for i, p := range pupils {
		want := p.Name + " " + []string{"S", "A", "H"}[min(i, 2)]
		if !strings.Contains(page, want) {
			t.Fatalf("the sheet lacks %q: %s", want, page)
		}
	}
	if strings.Contains(page, "?") || !strings.Contains(page, "Homeroom teacher") {
		t.Errorf("the sheet has unknown days, or no signatures: %s", page)
	}
}

// addDayWithoutPower makes a day the only one with school, for a new class of some pupils. It returns that class and
// its teacher.
func addDayWithoutPower(t *testing.T, s *demo, day time.Time, pupils []person) (uint64, person) {
	t.Helper()
	date := day.Format(time.DateOnly)
	free := [][]any{{}, {}, {}, {}, {}, {}, {}}
	for _, since := range []string{date, day.AddDate(0, 0, 1).Format(time.DateOnly)} {
		s.call(t, http.MethodPatch, "/schedules/1", map[string]any{"since": since, "week": free}, nil)
	}
	s.call(t, http.MethodPost, "/special-days", map[string]any{
		"name": "School", "first": date, "kind": "hours",
		"sessions": []any{map[string]any{"start": "07:00", "end": "14:00"}},
	}, nil)

	teacher := person{Email: "power@sekolah.example", Password: "a lamp and a paper list"}
	var user, class struct{ ID uint64 }
	s.call(t, http.MethodPost, "/users", map[string]any{
		"name": "Bu Endang", "role": "teacher", "email": teacher.Email, "password": teacher.Password,
	}, &user)
	s.call(t, http.MethodPost, "/groups", map[string]any{"name": "Power", "kind": "class"}, &class)

	var ids []uint64
	for _, p := range pupils {
		ids = append(ids, p.ID)
	}
	join := fmt.Sprintf("/groups/%d/join", class.ID)
	s.call(t, http.MethodPost, join, map[string]any{"users": ids, "since": date}, nil)
	inCharge := map[string]any{"users": []uint64{user.ID}, "since": date, "as_teachers": true}
	s.call(t, http.MethodPost, join, inCharge, nil)
	must(t, s.admin.At(s.node(0)).Get(within(t, 20*time.Second), "/api/v1/groups?consistency=strong", nil))
	return class.ID, teacher
}

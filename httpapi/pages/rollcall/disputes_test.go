package rollcall_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

var disputedNames = regexp.MustCompile(`<h2 id="dispute-name-\d+">([^<]*)`)

// decideDispute presses a button on the card about Budi, and returns the address to which it leads.
func decideDispute(s world.School, who int, label string) string {
	s.T.Helper()
	page := s.Do(who, "GET", world.RollOfClass, "", "Accept-Language", "en").Bytes
	card := regexp.MustCompile(`(?s)id="dispute-4".*?action="(.*?)".*?</form>`).FindStringSubmatch(string(page))
	if card == nil {
		s.T.Fatalf("no dispute in %s", world.WordsOf(string(page)))
	}
	button := regexp.MustCompile(`name="why.4" value="(\w+)">` + label + `<`).FindStringSubmatch(card[0])
	if button == nil {
		s.T.Fatalf("no button %s in %s", label, card[0])
	}

	fields := make(url.Values)
	for _, field := range world.Inputs.FindAllStringSubmatch(card[0], -1) {
		fields.Set(field[1], field[2])
	}
	fields.Set("why.4", button[1])
	return s.Form(who, html.UnescapeString(card[1]), fields.Encode(), http.StatusSeeOther).Header.Get("Location")
}

// wantDispute checks whether the first pages of both teachers, the class and the desk ask about Budi.
func wantDispute(s world.School, want bool) {
	s.T.Helper()
	pages := map[string]int{
		"/": world.TeacherID, "/groups/1": world.TeacherID, "/dashboard": world.AdminID, "/desk": world.AdminID,
	}
	for path, who := range pages {
		if got := strings.Contains(s.Page(who, path), "#dispute-4"); got != want {
			s.T.Errorf("%s links to a dispute: %t, want %t", path, got, want)
		}
	}
}

func wantBudi(s world.School, want string) {
	s.T.Helper()
	if got := s.DayMarks("user_id=4&date=" + world.Monday); got != want {
		s.T.Errorf("Budi is %q, want %q", got, want)
	}
}

// The teacher saves at 07:22 and the administrator at 07:40. Neither form shows the other's answer.
func TestContradictingAnswersAreBothKeptInEitherOrderOfArrival(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ first, second, want, card string }{
		{"absent", world.ByAll, "late", "You recorded absent at 07:22. Admin recorded present at 07:40."},
		{"absent", "present", "late", "You recorded absent at 07:22. Admin recorded present at 07:40."},
		{"absent", "late", "late", "You recorded absent at 07:22. Admin recorded late at 07:40."},
		{world.Untouched, world.ByAll, "late", "You recorded absent at 07:22. Admin recorded present at 07:40."},
		{"sick", world.ByAll, "sick", "You recorded sick at 07:22. Admin recorded present at 07:40."},
		{"sick", "present", "late", "at 07:22. Admin recorded present at 07:40."},
		{
			world.ByAll, "absent", "present not_in_class",
			"You recorded present at 07:22. Admin recorded absent at 07:40.",
		},
		{
			"present", world.Untouched, "present not_in_class",
			"You recorded present at 07:22. Admin recorded absent at 07:40.",
		},
		{"late", "absent", "late not_in_class", "You recorded late at 07:22. Admin recorded absent at 07:40."},
		{"present", "sick", "sick", "You recorded present at 07:22. Admin recorded sick at 07:40."},
	} {
		for _, order := range [][2]int{{0, 1}, {1, 0}} {
			t.Run(fmt.Sprint(c.first, " then ", c.second, " ", order), func(t *testing.T) {
				t.Parallel()
				s := world.NewSchoolByRoll(t)
				forms := []world.RollForm{
					s.BlankRoll(world.TeacherID, "07:22", c.first), s.BlankRoll(world.AdminID, "07:40", c.second),
				}
				s.SetClock(world.Monday, "08:30")
				world.WantAbsent(t, forms[order[0]].Save(), "kept=")
				world.WantParts(t, forms[order[1]].Save(), "/roll-call?", "kept=4")

				s.WantClass(world.Monday, "present, "+c.want+", present")
				s.WantWords(world.TeacherID, world.RollOfClass, "Teachers disagree about 1 pupil", c.card)
				wantDispute(s, true)
			})
		}
	}
}

func TestEitherTeacherDecidesADispute(t *testing.T) {
	t.Parallel()
	for _, pair := range [][2]string{{"absent", world.ByAll}, {world.ByAll, "absent"}, {"sick", world.ByAll}} {
		missed := strings.Replace(pair[0], world.ByAll, pair[1], 1)
		for decision, who := range map[string]int{
			"present": world.TeacherID, "late": world.AdminID, missed: world.AdminID,
		} {
			t.Run(fmt.Sprint(pair, " ", decision), func(t *testing.T) {
				t.Parallel()
				s := world.NewSchoolByRoll(t)
				first := s.BlankRoll(world.TeacherID, "07:22", pair[0])
				second := s.BlankRoll(world.AdminID, "07:40", pair[1])
				s.SetClock(world.Monday, "08:30")
				second.Save()
				first.Save()

				world.WantAbsent(t, decideDispute(s, who, texttest.English(t, "code."+decision)), "kept=")
				wantBudi(s, decision)
				wantDispute(s, false)
			})
		}
	}
}

func TestOtherEvidenceSettlesADispute(t *testing.T) {
	t.Parallel()
	for request, body := range map[string]string{
		"POST /checkins":    `{"user_id":4,"type":"in"}`,
		"POST /notes":       `{"user_id":4,"first":"2026-11-23","code":"sick"}`,
		"POST /corrections": `{"user_id":4,"date":"2026-11-23","code":"absent","reason":"seen in town"}`,
		"POST /roll-calls":  `{"group_id":1,"date":"2026-11-23","marks":[{"user_id":4,"code":"absent"}]}`,
	} {
		t.Run(request, func(t *testing.T) {
			t.Parallel()
			s := world.NewSchoolByRoll(t)
			first := s.BlankRoll(world.TeacherID, "07:22", "absent")
			second := s.BlankRoll(world.AdminID, "07:40", world.ByAll)
			s.SetClock(world.Monday, "08:30")
			first.Save()
			second.Save()
			s.OpenRoll(world.TeacherID, world.RollOfClass).Save() // An untouched form decides nothing.
			wantDispute(s, true)

			s.Must(world.AdminID, request, body)
			wantDispute(s, false)
		})
	}
}

func TestAnswerThatHasSeenTheOtherIsNoDispute(t *testing.T) {
	t.Parallel()
	for _, order := range [][2]int{{0, 1}, {1, 0}} {
		// The second school receives the forms as a restored server does, in any order.
		seen, s := world.NewSchoolByRoll(t), world.NewSchoolByRoll(t)
		first := seen.BlankRoll(world.TeacherID, "07:20", "absent")
		first.Save()
		forms := []world.RollForm{
			first, seen.OpenRoll(world.AdminID, world.RollOfClass).Set(world.BudiID, "present").TakenAt("07:40"),
		}

		s.SetClock(world.Monday, "08:30")
		for _, i := range order {
			forms[i].School = s
			forms[i].Save()
		}
		wantBudi(s, "present")
		wantDispute(s, false)
	}
}

func TestUntickingTakesBackOnlyTheTeachersOwnTick(t *testing.T) {
	t.Parallel()
	for ticker, want := range map[int]string{world.TeacherID: "absent", world.AdminID: "present not_in_class"} {
		s := world.NewSchoolByRoll(t)
		s.OpenRoll(ticker, world.RollOfClass).All().Save()
		s.SetClock(world.Monday, "08:05")

		form := s.OpenRoll(world.TeacherID, world.RollOfClass)
		form.Values.Del("pick.4") // She chooses no reason.
		form.Save()
		wantBudi(s, want)
	}
}

func TestUndoingSickInTheRollCallMakesAPupilPresentAgain(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Save()
	s.SetClock(world.Monday, "07:25")
	s.OpenRoll(world.TeacherID, world.RollOfClass).Set(world.BudiID, "sick").Save()
	wantBudi(s, "sick")

	s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"withdrawn"}`)
	wantBudi(s, "present")
}

func TestSavedRollCallOpensAsTheTeacherLeftIt(t *testing.T) {
	t.Parallel()
	choices := []string{"present", "late", "sick", "excused", "absent", "away", "never"}
	for _, day := range []string{world.Monday, world.LastFriday} {
		for _, card := range []string{"", "06:50", "07:15"} {
			t.Run(day+" "+card, func(t *testing.T) {
				t.Parallel()
				s, path := world.NewRollSchool(t), world.RollOfClass+"?date="+day
				if card != "" {
					s.Must(world.DeviceID, "POST /checkins", world.Offline("in", day, card))
				}
				for i := range len(choices) * len(choices) * 2 { // Each choice follows each other.
					pair := i / 2
					choice := choices[[]int{pair / len(choices), pair % len(choices)}[i%2]]
					s.SetClock(world.Monday, fmt.Sprintf("%02d:%02d", 9+i/60, i%60))
					page := s.Page(world.TeacherID, path)
					if choice != "present" && !strings.Contains(page, `name="why.3" value="`+choice+`"`) {
						continue
					}

					before := s.RollIn(world.TeacherID, page)
					before.Set(world.AniID, choice).Sure().Save()
					got := answer(s.OpenRoll(world.TeacherID, path), world.AniID)
					want := strings.Replace(choice, "never", "absent", 1)
					if got != want {
						t.Errorf("%s after %s opens as %s", choice, answer(before, world.AniID), got)
					}
				}
			})
		}
	}
}

// answer returns what a row shows: present for a tick, or else the chosen reason.
func answer(f world.RollForm, user int) string {
	if f.Values.Has(fmt.Sprint("pick.", user)) {
		return "present"
	}
	return f.Values.Get(fmt.Sprint("why.", user))
}

package http_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// byAll is the answer of a row that "All present" has ticked, and untouched that of a row left without a tick.
const byAll, untouched = "all", "untouched"

var disputedNames = regexp.MustCompile(`<h2 id="dispute-name-\d+">([^<]*)`)

// blankRoll returns a form that was saved at a time, with an answer about Budi. The others are present.
func (s school) blankRoll(who int, clock, answer string) rollForm {
	s.t.Helper()
	form := s.openRoll(who, rollOfClass).set(aniID, "present").set(citraID, "present").sure().takenAt(clock)
	if answer == untouched {
		return form
	}
	if answer != "present" {
		form.values.Set("all.4", "on")
	}
	return form.set(budiID, strings.Replace(answer, byAll, "present", 1))
}

// decideDispute presses a button on the card about Budi, and returns the address to which it leads.
func (s school) decideDispute(who int, label string) string {
	s.t.Helper()
	page := s.do(who, "GET", rollOfClass, "", "Accept-Language", "en").body
	card := regexp.MustCompile(`(?s)id="dispute-4".*?action="(.*?)".*?</form>`).FindStringSubmatch(string(page))
	if card == nil {
		s.t.Fatalf("no dispute in %s", wordsOf(string(page)))
	}
	button := regexp.MustCompile(`name="why.4" value="(\w+)">` + label + `<`).FindStringSubmatch(card[0])
	if button == nil {
		s.t.Fatalf("no button %s in %s", label, card[0])
	}

	fields := make(url.Values)
	for _, field := range inputs.FindAllStringSubmatch(card[0], -1) {
		fields.Set(field[1], field[2])
	}
	fields.Set("why.4", button[1])
	return s.form(who, html.UnescapeString(card[1]), fields.Encode(), http.StatusSeeOther).Header.Get("Location")
}

// wantDispute checks whether the first pages of both teachers, the class and the desk ask about Budi.
func (s school) wantDispute(want bool) {
	s.t.Helper()
	pages := map[string]int{"/": teacherID, "/groups/1": teacherID, "/dashboard": adminID, "/desk": adminID}
	for path, who := range pages {
		if got := strings.Contains(s.page(who, path), "#dispute-4"); got != want {
			s.t.Errorf("%s links to a dispute: %t, want %t", path, got, want)
		}
	}
}

func (s school) wantBudi(want string) {
	s.t.Helper()
	if got := s.dayMarks("user_id=4&date=" + monday); got != want {
		s.t.Errorf("Budi is %q, want %q", got, want)
	}
}

// The teacher saves at 07:22 and the administrator at 07:40. Neither form shows the other's answer.
func TestContradictingAnswersAreBothKeptInEitherOrderOfArrival(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ first, second, want, card string }{
		{"absent", byAll, "late", "You recorded absent at 07:22. Admin recorded present at 07:40."},
		{"absent", "present", "late", "You recorded absent at 07:22. Admin recorded present at 07:40."},
		{"absent", "late", "late", "You recorded absent at 07:22. Admin recorded late at 07:40."},
		{untouched, byAll, "late", "You recorded absent at 07:22. Admin recorded present at 07:40."},
		{"sick", byAll, "sick", "You recorded sick at 07:22. Admin recorded present at 07:40."},
		{"sick", "present", "late", "at 07:22. Admin recorded present at 07:40."},
		{byAll, "absent", "present not_in_class", "You recorded present at 07:22. Admin recorded absent at 07:40."},
		{
			"present", untouched, "present not_in_class",
			"You recorded present at 07:22. Admin recorded absent at 07:40.",
		},
		{"late", "absent", "late not_in_class", "You recorded late at 07:22. Admin recorded absent at 07:40."},
		{"present", "sick", "sick", "You recorded present at 07:22. Admin recorded sick at 07:40."},
	} {
		for _, order := range [][2]int{{0, 1}, {1, 0}} {
			t.Run(fmt.Sprint(c.first, " then ", c.second, " ", order), func(t *testing.T) {
				t.Parallel()
				s := newSchoolByRoll(t)
				forms := []rollForm{s.blankRoll(teacherID, "07:22", c.first), s.blankRoll(adminID, "07:40", c.second)}
				s.setClock(monday, "08:30")
				wantAbsent(t, forms[order[0]].save(), "kept=")
				wantParts(t, forms[order[1]].save(), "/roll-call?", "kept=4")

				s.wantClass(monday, "present, "+c.want+", present")
				s.wantWords(teacherID, rollOfClass, "Teachers disagree about 1 pupil", c.card)
				s.wantDispute(true)
			})
		}
	}
}

func TestEitherTeacherDecidesADispute(t *testing.T) {
	t.Parallel()
	for _, pair := range [][2]string{{"absent", byAll}, {byAll, "absent"}, {"sick", byAll}} {
		missed := strings.Replace(pair[0], byAll, pair[1], 1)
		for decision, who := range map[string]int{"present": teacherID, "late": adminID, missed: adminID} {
			t.Run(fmt.Sprint(pair, " ", decision), func(t *testing.T) {
				t.Parallel()
				s := newSchoolByRoll(t)
				first, second := s.blankRoll(teacherID, "07:22", pair[0]), s.blankRoll(adminID, "07:40", pair[1])
				s.setClock(monday, "08:30")
				second.save()
				first.save()

				wantAbsent(t, s.decideDispute(who, texttest.English(t, "code."+decision)), "kept=")
				s.wantBudi(decision)
				s.wantDispute(false)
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
			s := newSchoolByRoll(t)
			first, second := s.blankRoll(teacherID, "07:22", "absent"), s.blankRoll(adminID, "07:40", byAll)
			s.setClock(monday, "08:30")
			first.save()
			second.save()
			s.openRoll(teacherID, rollOfClass).save() // An untouched form decides nothing.
			s.wantDispute(true)

			s.must(adminID, request, body)
			s.wantDispute(false)
		})
	}
}

func TestAnswerThatHasSeenTheOtherIsNoDispute(t *testing.T) {
	t.Parallel()
	for _, order := range [][2]int{{0, 1}, {1, 0}} {
		// The second school receives the forms as a restored server does, in any order.
		seen, s := newSchoolByRoll(t), newSchoolByRoll(t)
		first := seen.blankRoll(teacherID, "07:20", "absent")
		first.save()
		forms := []rollForm{first, seen.openRoll(adminID, rollOfClass).set(budiID, "present").takenAt("07:40")}

		s.setClock(monday, "08:30")
		for _, i := range order {
			forms[i].school = s
			forms[i].save()
		}
		s.wantBudi("present")
		s.wantDispute(false)
	}
}

func TestUntickingTakesBackOnlyTheTeachersOwnTick(t *testing.T) {
	t.Parallel()
	for ticker, want := range map[int]string{teacherID: "absent", adminID: "present not_in_class"} {
		s := newSchoolByRoll(t)
		s.openRoll(ticker, rollOfClass).all().save()
		s.setClock(monday, "08:05")

		form := s.openRoll(teacherID, rollOfClass)
		form.values.Del("pick.4") // She chooses no reason.
		form.save()
		s.wantBudi(want)
	}
}

func TestUndoingSickInTheRollCallMakesAPupilPresentAgain(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	s.openRoll(teacherID, rollOfClass).all().save()
	s.setClock(monday, "07:25")
	s.openRoll(teacherID, rollOfClass).set(budiID, "sick").save()
	s.wantBudi("sick")

	s.must(teacherID, "PATCH /notes/1", `{"state":"withdrawn"}`)
	s.wantBudi("present")
}

func TestSavedRollCallOpensAsTheTeacherLeftIt(t *testing.T) {
	t.Parallel()
	choices := []string{"present", "late", "sick", "excused", "absent", "away", "never"}
	for _, day := range []string{monday, lastFriday} {
		for _, card := range []string{"", "06:50", "07:15"} {
			t.Run(day+" "+card, func(t *testing.T) {
				t.Parallel()
				s, path := newRollSchool(t), rollOfClass+"?date="+day
				if card != "" {
					s.must(deviceID, "POST /checkins", offline("in", day, card))
				}
				for i := range len(choices) * len(choices) * 2 { // Each choice follows each other.
					pair := i / 2
					choice := choices[[]int{pair / len(choices), pair % len(choices)}[i%2]]
					s.setClock(monday, fmt.Sprintf("%02d:%02d", 9+i/60, i%60))
					page := s.page(teacherID, path)
					if choice != "present" && !strings.Contains(page, `name="why.3" value="`+choice+`"`) {
						continue
					}

					before := s.rollIn(teacherID, page)
					before.set(aniID, choice).sure().save()
					got := s.openRoll(teacherID, path).answer(aniID)
					want := strings.Replace(choice, "never", "absent", 1)
					if got != want {
						t.Errorf("%s after %s opens as %s", choice, before.answer(aniID), got)
					}
				}
			})
		}
	}
}

// answer returns what a row shows: present for a tick, or else the chosen reason.
func (f rollForm) answer(user int) string {
	if f.values.Has(fmt.Sprint("pick.", user)) {
		return "present"
	}
	return f.values.Get(fmt.Sprint("why.", user))
}

package browser_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const (
	saveLesson   = ".lesson button.main"
	lessonStatus = ".lesson .unsent"
)

// lessonDay is a teacher's day in a class of 32 that has passed the gate. She gave periods 1 and 2 a week ago.
type lessonDay struct {
	*demo
	p             *tab
	axe, today    string
	class         uint64
	truant, other person
	bells         [4]string // the starts of three periods, and the end of the last
}

func TestDayOfLessonsOnAPhone(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	b := requireBrowser(t)
	zone, env := zoneAtHalfPastMidnight(t) // The date cannot change during the test.
	s := startDemo(t, harness.DemoOptions{Env: env})
	defer s.Close()

	d := beginLessonDay(t, s, zone)
	d.p, d.axe = newTab(t, newDevice(t, b, chromium.Phone), s.node(0)), requireAxe(t)
	d.p.signIn(s.account(t, "teacher"))

	d.usualLessonWithATruant(t)
	d.lessonWithoutASignal(t)
	d.lessonAsASubstitute(t)
	d.latePermit(t)
	d.signOutWithAnUnsentLesson(t)

	d.p.signIn(s.account(t, "admin"))
	d.p.open("/admin/bells")
	d.p.checkAccessibility(d.axe, "the bell times")
}

// beginLessonDay sets three periods of three minutes that begin now, 15 minutes after the check-ins. So each of them
// takes pupils at once, and a missing pupil has skipped it.
func beginLessonDay(t *testing.T, s *demo, zone *time.Location) lessonDay {
	type object = map[string]any
	weekAgo := time.Now().In(zone).AddDate(0, 0, -7).Format(time.DateOnly)
	d := lessonDay{demo: s, class: s.classWithoutGate(t, weekAgo), truant: s.students[3], other: s.students[20]}
	var pupils []uint64
	for _, pupil := range s.students[:32] {
		pupils = append(pupils, pupil.ID)
	}

	now := time.Now().In(zone)
	s.passGate(t, now.Add(-15*time.Minute), pupils)
	d.today = now.Format(time.DateOnly)
	for i := range d.bells {
		d.bells[i] = now.Add(time.Duration(3*i+2) * time.Minute).Format("15:04")
	}
	var day []object
	for i := range 3 {
		day = append(day, object{"number": i + 1, "from": d.bells[i], "until": d.bells[i+1]})
	}
	s.call(t, http.MethodPut, "/bells", object{"week": [][]object{day, day, day, day, day, day, day}}, nil)

	var teachers struct{ Items []person }
	s.call(t, http.MethodGet, "/users?role=teacher", nil, &teachers)
	me := slices.IndexFunc(teachers.Items, func(p person) bool { return p.Email == s.account(t, "teacher").Email })
	for i, subject := range []string{"IPA", "Prakarya"} {
		s.call(t, http.MethodPost, "/lessons", object{
			"group_id": d.class, "teacher_id": teachers.Items[me].ID, "date": weekAgo, "first": i + 1,
			"from": d.bells[i], "until": d.bells[i+1], "subject": subject, "topic": "Getaran", "present": pupils,
		}, nil)
	}
	return d
}

func tick(pupil person) string { return fmt.Sprintf("[name='pick.%d']", pupil.ID) }

func suggestion(subject string) string {
	return fmt.Sprintf("#teaching a[href*='subject=%s']", subject)
}

// write types into a field once JavaScript has taken over the form.
func (d lessonDay) write(t *testing.T, field, text string) {
	t.Helper()
	d.p.await(fmt.Sprintf("document.querySelector(%q)", lessonStatus))
	must(t, d.p.Type(field, text))
}

// wantLessons checks subject, topic and the marks other than present of today's lessons.
func (d lessonDay) wantLessons(t *testing.T, want ...string) {
	t.Helper()
	var lessons struct {
		Items []struct {
			Subject, Topic string
			ForID          uint64 `json:"for_id"`
			Marks          []struct{ Code string }
		}
	}
	path := fmt.Sprintf("/lessons?consistency=strong&group_id=%d&date=%s", d.class, d.today)
	d.call(t, http.MethodGet, path, nil, &lessons)

	var got []string
	for _, l := range lessons.Items {
		words := []string{l.Subject, l.Topic}
		if l.ForID != 0 {
			words = append(words, "substitute")
		}
		for _, m := range l.Marks {
			if m.Code != "present" {
				words = append(words, m.Code)
			}
		}
		got = append(got, strings.Join(words, " "))
	}
	if strings.Join(got, ", ") != strings.Join(want, ", ") {
		t.Fatalf("the lessons are %q, want %q", got, want)
	}
}

func (d lessonDay) usualLessonWithATruant(t *testing.T) {
	taps := 0
	tap := func(selector string) {
		taps++
		d.p.clickWhenLoaded(selector)
	}

	tap(suggestion("IPA"))
	d.p.awaitText("#last-topic", "Getaran")
	d.write(t, "#topic", "Gelombang")
	tap(tick(d.truant))
	d.p.awaitText(fmt.Sprintf("#seat-%d :checked + span", d.truant.ID), "Skipped")
	tap(saveLesson)

	d.p.awaitText("#teaching", "1 skipped")
	d.wantLessons(t, "IPA Gelombang skipped")
	if taps > 3 {
		t.Errorf("a usual lesson with one missing pupil takes %d taps, want 3", taps)
	}
	d.p.checkSizeOfFirstPage()
	d.p.checkAccessibility(d.axe, "the first page with lessons")
}

// lessonWithoutASignal reloads a form that is half filled, and saves it while the phone is offline.
func (d lessonDay) lessonWithoutASignal(t *testing.T) {
	d.p.clickWhenLoaded(suggestion("Prakarya"))
	d.write(t, "#topic", "Anyaman")
	d.p.clickWhenLoaded(tick(d.other))
	d.p.open(value[string](d.p, "location.pathname + location.search"))
	d.p.awaitText(lessonStatus, "what you entered before")
	d.p.checkAccessibility(d.axe, "a lesson that is not sent")

	must(t, d.p.SetOffline(true))
	d.p.clickWhenLoaded(saveLesson)
	d.p.awaitText(lessonStatus, "when the connection is back")
	d.p.click(fmt.Sprintf("[name='why.%d'][value=late]", d.other.ID))
	d.wantLessons(t, "IPA Gelombang skipped")

	must(t, d.p.SetOffline(false))
	d.p.awaitText(".done", "is saved")
	d.wantLessons(t, "IPA Gelombang skipped", "Prakarya Anyaman late")
}

// lessonAsASubstitute picks the class and gets a refusal. It leaves the form offline, so the first page sends it.
func (d lessonDay) lessonAsASubstitute(t *testing.T) {
	class := fmt.Sprintf("#classes a[href$='group_id=%d']", d.class)
	d.p.clickWhenLoaded("#teaching a[href$='#classes']")
	d.p.awaitText("#classes", "IV A")
	d.p.checkAccessibility(d.axe, "the classes to teach")
	d.p.clickWhenLoaded(class)

	d.write(t, "#topic", "Puisi")
	d.p.clickWhenLoaded(".lesson summary")
	value[any](d.p, "first_period.value = '3', last_period.value = '1'")
	value[any](d.p, "subject.value = 'Bahasa', for_id.selectedIndex = 1")
	d.p.click(saveLesson)
	d.p.awaitText("#wrong-last_period", "before the first")

	value[any](d.p, "last_period.value = ''")
	must(t, d.p.SetOffline(true))
	d.p.click(saveLesson)
	d.p.awaitText(lessonStatus, "when the connection is back")
	value[any](d.p, "location.href = 'about:blank'")
	d.p.await("location.href === 'about:blank'")

	must(t, d.p.SetOffline(false))
	d.p.open("/")
	d.p.awaitText("#teaching", "Bahasa")
	d.p.await("document.querySelector('#unsent')?.hidden")
	d.wantLessons(t, "IPA Gelombang skipped", "Prakarya Anyaman late", "Bahasa Puisi substitute")
}

func (d lessonDay) latePermit(t *testing.T) {
	d.call(t, http.MethodPost, "/notes", map[string]any{
		"user_id": d.truant.ID, "first": d.today, "code": "excused", "from": d.bells[0], "until": d.bells[1],
	}, nil)
	d.wantLessons(t, "IPA Gelombang excused", "Prakarya Anyaman late", "Bahasa Puisi substitute")

	d.p.open("/") // The page that has sent the lesson loads its receipt, which would cancel a click.
	d.p.clickWhenLoaded("#teaching a.row")
	d.p.awaitText(fmt.Sprintf("#seat-%d :checked + span", d.truant.ID), "Excused")
}

func (d lessonDay) signOutWithAnUnsentLesson(t *testing.T) {
	d.write(t, "#topic", "Bunyi")
	d.p.open("/")
	d.p.awaitText("#unsent", "Not sent yet: IPA · IV A")

	d.p.open("/me")
	d.p.awaitText("#unsent", "Not sent yet") // The list moves the button.
	d.p.await(`document.readyState === "complete"`)
	value[any](d.p, "window.confirm = (question) => !(window.asked = question), null")
	d.p.click("[data-sign-out]")
	d.p.await(`window.asked?.includes("IPA · IV A") && JSON.stringify(localStorage).includes("Bunyi")`)

	value[any](d.p, "window.confirm = () => true, null")
	d.p.click("[data-sign-out]")
	d.p.await("document.querySelector('#login')")
	if stored := d.p.storage(); strings.Contains(stored, "Bunyi") {
		t.Errorf("after signing out, the phone keeps %s", stored)
	}
}

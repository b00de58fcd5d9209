package world

import (
	"bytes"
	"fmt"
	"html"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// The users that NewLessonSchool adds.
const (
	SubjectTeacherID = GoneID + 1 + iota // has no class
	OtherTeacherID
)

const (
	usualPeriods = `[{"number":1,"from":"07:15","until":"08:00"},{"number":2,"from":"08:00","until":"08:45"},` +
		`{"number":3,"from":"08:45","until":"09:30"},{"number":4,"from":"09:30","until":"10:15"}]`
	shortPeriods = `[{"number":3,"from":"08:00","until":"08:30"},{"number":4,"from":"08:30","until":"09:00"}]`

	// maths is a lesson of class 1 on Monday, without its lists.
	maths = `"group_id":1,"date":"2026-11-23","from":"08:45","until":"10:15","first":3,"last":4,"subject":"Matematika"`
)

var UsualBells = `{"week":[` + strings.Repeat(usualPeriods+",", 6) + `[]],"special":` + shortPeriods + `}`

// NewLessonSchool returns a school with bell times and two subject teachers. On Monday, Ani has come at 06:55, and Budi
// has not. It is 09:00.
func NewLessonSchool(t *testing.T) School {
	t.Helper()
	s := NewSchool(t)
	for id := SubjectTeacherID; id <= OtherTeacherID; id++ {
		s.Node.SetUp(t, attendance.PutUser{Name: fmt.Sprint("Guru ", id), Role: attendance.Teacher, Active: new(true)})
		s.Token[id] = SignToken(bytes.Repeat([]byte{7}, 32), uint64(id), 0, 0, s.Clock.Now().AddDate(0, 0, 29))
	}
	s.Must(AdminID, "PUT /bells", UsualBells)
	s.CheckInAt("06:55", AniID, "in")
	s.SetClock(Monday, "09:00")
	return s
}

// Teach enters maths as the subject teacher. Later fields replace those of maths.
func (s School) Teach(fields string, header ...string) Reply {
	s.T.Helper()
	return s.Send(SubjectTeacherID, "POST /lessons", LessonBody(fields), header...)
}

func LessonBody(fields string) string {
	for field := range strings.SplitSeq(maths, ",") {
		if name, _, _ := strings.Cut(field, ":"); !strings.Contains(fields, name+":") {
			fields += "," + field
		}
	}
	return "{" + fields + "}"
}

// WantMarks checks the marks of a lesson, such as "3 skipped, 4 absent?".
func (s School) WantMarks(id int, want string) {
	s.T.Helper()
	var lesson struct {
		Marks []struct {
			UserID int `json:"user_id"`
			Code   string
			Unsure bool
		}
	}
	s.Decode(AdminID, fmt.Sprint("GET /lessons/", id), &lesson)

	var got []string
	for _, m := range lesson.Marks {
		got = append(got, fmt.Sprint(m.UserID, " ", m.Code, map[bool]string{true: "?"}[m.Unsure]))
	}
	if strings.Join(got, ", ") != want {
		s.T.Errorf("lesson %d has the marks %q, want %q", id, got, want)
	}
}

// WantLessons checks the ids in a list.
func (s School) WantLessons(who int, query, want string) {
	s.T.Helper()
	var page struct{ Items []struct{ ID int } }
	s.Decode(who, "GET /lessons?"+query, &page)

	var got []string
	for _, item := range page.Items {
		got = append(got, fmt.Sprint(item.ID))
	}
	if strings.Join(got, " ") != want {
		s.T.Errorf("user %d, %s: the lessons are %v, want %s", who, query, got, want)
	}
}

// AddClassmates makes class 1 large enough to be not taken. The new pupils are 9 to 12.
func (s School) AddClassmates() {
	s.T.Helper()
	for _, name := range []string{"Dewi", "Eka", "Fajar", "Gita"} {
		s.AddPupil(name, 1, "2026-11-01")
	}
}

func (s School) SetNonTeaching(user int, nonTeaching bool) {
	s.T.Helper()
	s.Must(AdminID, fmt.Sprint("PATCH /users/", user), fmt.Sprintf(`{"non_teaching":%t}`, nonTeaching))
}

// WantNonTeaching checks which of the stored users do not teach.
func (w *World) WantNonTeaching(want ...uint64) {
	w.T.Helper()
	var users []attendance.User
	if err := w.Node.Machine.State().View(func(tx *store.ReadTx) (err error) {
		users, err = tx.Users(0, store.MaxPage)
		return err
	}); err != nil {
		w.T.Fatal(err)
	}

	var got []uint64
	for _, u := range users {
		if u.NonTeaching {
			got = append(got, u.ID)
		}
	}
	slices.Sort(want)
	if !slices.Equal(got, want) {
		w.T.Errorf("the users %v do not teach, want %v", got, want)
	}
}

const NewMaths = "/lessons/new?date=2026-11-23&first=3&group_id=1&last=4&subject=Matematika"

var (
	formAction  = regexp.MustCompile(`<form class="roll[^>]* action="([^"]*)"`)
	typedInputs = regexp.MustCompile(
		`<input id="\w+" name="(\w+)"(?: type="\w+"| [^>]*data-clock[^>]*)? value="([^"]*)"`)
	selects = regexp.MustCompile(`(?s)<select id="\w+" name="(\w+)".*?</select>`)
	chosen  = regexp.MustCompile(`value="(\w*)" selected`)
)

// LessonForm is the form of a lesson in a browser.
type LessonForm struct {
	RollForm
	Page, Action string
}

func (s School) OpenLesson(who int, path string) LessonForm {
	s.T.Helper()
	return s.lessonIn(who, s.Page(who, path))
}

func (s School) lessonIn(who int, page string) LessonForm {
	s.T.Helper()
	f := LessonForm{RollForm: s.RollIn(who, page), Page: page}
	f.Action = html.UnescapeString(formAction.FindStringSubmatch(page)[1])
	for _, m := range typedInputs.FindAllStringSubmatch(page, -1) {
		f.Values.Set(m[1], html.UnescapeString(m[2]))
	}
	for _, m := range selects.FindAllStringSubmatch(page, -1) {
		if option := chosen.FindStringSubmatch(m[0]); option != nil {
			f.Values.Set(m[1], option[1])
		}
	}
	return f
}

// With replaces the fields that a query has.
func (f LessonForm) With(query string) LessonForm {
	f.T.Helper()
	fields, err := url.ParseQuery(query)
	if err != nil {
		f.T.Fatal(err)
	}
	f.Values = maps.Clone(f.Values)
	maps.Copy(f.Values, fields)
	return f
}

func (f LessonForm) Answer(user int, answer string) LessonForm {
	f.RollForm = f.Set(user, answer)
	return f
}

// Post returns the response to the form, in English.
func (f LessonForm) Post(status int) Reply {
	f.T.Helper()
	r := f.Do(f.Who, "POST", f.Action, f.Values.Encode(), "Content-Type", FormMedia, "Accept-Language", "en")
	f.Want(r, status, "")
	return r
}

// Saved returns the text of the page to which the form leads.
func (f LessonForm) Saved() string {
	f.T.Helper()
	return WordsOf(f.School.Page(f.Who, f.Post(http.StatusSeeOther).Header.Get("Location")))
}

// Back returns the form as the server sends it back.
func (f LessonForm) Back(status int) LessonForm {
	f.T.Helper()
	return f.lessonIn(f.Who, string(f.Post(status).Bytes))
}

var refillButton = regexp.MustCompile(`name="refill" value="([^"]*)"`)

// Refilled returns the form after the button that adjusts its rows to other periods.
func (f LessonForm) Refilled() LessonForm {
	f.T.Helper()
	fields := html.UnescapeString(refillButton.FindStringSubmatch(f.Page)[1])
	return f.With("refill=" + url.QueryEscape(fields)).Back(http.StatusOK)
}

// WantFields checks the fields that a query has.
func (f LessonForm) WantFields(query string) {
	f.T.Helper()
	for name, want := range f.With(query).Values {
		if got := f.Values.Get(name); got != want[0] {
			f.T.Errorf("the field %s has %q, want %q", name, got, want[0])
		}
	}
}

// LessonPermissions returns what a user may do with a lesson of the subject teacher: r for reading it, l for finding it
// in the list, c for changing it.
func (s School) LessonPermissions(who, id int) string {
	s.T.Helper()
	path := fmt.Sprint("/api/v1/lessons/", id)
	rights := []byte("...")
	for i, may := range []bool{
		s.Reveals(who, "GET "+path, "", `"marks"`),
		s.Reveals(who, "GET /api/v1/lessons", "", fmt.Sprintf(`{"id":%d,`, id)),
		s.Reveals(who, "PATCH "+path, "{}", `"marks"`),
	} {
		if may {
			rights[i] = "rlc"[i]
		}
	}
	return string(rights)
}

const (
	JournalPath = "/teaching/journal"
	FirstPeriod = `"from":"07:15","until":"08:00","first":1,"last":1,"subject":"IPA",`
)

func (s School) MustTeach(fields string) {
	s.T.Helper()
	s.Want(s.Teach(fields), http.StatusCreated, "")
}

// NewJournalSchool returns a school on Tuesday at 09:00. On Monday, the subject teacher has had both classes together
// in period 4. She enters Monday's first period a day later, as a substitute who has left a task.
func NewJournalSchool(t *testing.T) School {
	t.Helper()
	s := NewLessonSchool(t)
	s.MustTeach(`"missing":[3,4],"topic":"=Pecahan"`)
	s.SetClock(Monday, "09:40")
	s.MustTeach(`"group_id":2,"from":"09:30","first":4,"present":[5]`)
	s.SetClock("2026-11-24", "09:00")
	s.MustTeach(FirstPeriod + `"state":"task","for_id":8`)
	s.MustTeach(`"date":"2026-11-24","subject":"matematika","late":[3]`)
	return s
}

func (s School) WantCSV(request string, want ...string) {
	s.T.Helper()
	var got []string
	for _, line := range s.CSVOf(request) {
		got = append(got, strings.Join(line, "|"))
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		s.T.Errorf("%s:\n%s\nwant\n%s", request, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

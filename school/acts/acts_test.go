package acts

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/settings"
)

// texts is a Language with the texts of the pages.
type texts map[string]string

func readTexts(t *testing.T, lang string) texts {
	t.Helper()
	file, err := os.ReadFile("../../ui/texts/" + lang + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	all := make(texts)
	for _, m := range regexp.MustCompile(`(?m)^(\S+) = (.*)$`).FindAllStringSubmatch(string(file), -1) {
		all[m[1]] = m[2]
	}
	return all
}

func (all texts) Text(key string, values ...any) string {
	text := all[key]
	for i, v := range values {
		text = strings.ReplaceAll(text, fmt.Sprintf("{%d}", i), fmt.Sprint(v))
	}
	return text
}

func (texts) Month(t time.Time) string    { return t.Format("January") }
func (texts) Date(t time.Time) string     { return t.Format("2 Jan") }
func (texts) LongDate(t time.Time) string { return t.Format("Monday") }

// The people and classes of a school from newSchool.
const (
	ratna = iota + 1
	agus
	ani
	budi
	citra

	x1, x2 = 1, 2
)

type school struct {
	*schooltest.School
	lang  texts
	begin uint64 // the last event of the set-up
	keys  int
}

func newSchool(t *testing.T) *school {
	t.Helper()
	t.Parallel()
	s := &school{School: schooltest.New(t), lang: readTexts(t, "en")}
	s.At(schooltest.Monday, "06:00")
	s.AddUser("Ratna", attendance.Admin)
	s.AddUser("Agus", attendance.Teacher)
	for _, name := range []string{"Ani", "Budi", "Citra"} {
		s.AddUser(name, attendance.Student)
	}
	s.AddGroup("X-1", attendance.Class, []uint64{ani, budi, citra}, agus)
	s.AddGroup("X-2", attendance.Class, nil)
	s.begin = s.Meta().Seq
	return s
}

// caller returns a user whose handler has consulted its scope.
func (s *school) caller(user uint64) *access.Caller {
	c := s.Caller(user)
	c.IsSelf(user)
	return c
}

// do decides each command as a request of its own.
func (s *school) do(user uint64, bodies ...attendance.Body) (last attendance.Outcome) {
	s.T.Helper()
	for _, body := range bodies {
		s.keys++
		last = s.under(user, fmt.Sprint("request-", s.keys), body)
	}
	return last
}

func (s *school) under(user uint64, key string, body attendance.Body) attendance.Outcome {
	s.T.Helper()
	result, err := s.caller(user).Change(s.T.Context(), key, body)
	s.Must(err)
	return result.Outcome
}

func (s *school) step(c *access.Caller, body attendance.Body) {
	s.T.Helper()
	_, err := c.Step(s.T.Context(), body)
	s.Must(err)
}

func (s *school) page(q Query) Page {
	s.T.Helper()
	page, err := schooltest.Read(s.School, ratna, func(tx *access.Scope) (Page, error) { return Read(tx, q, s.lang) })
	s.Must(err)
	return page
}

// lines returns the rows after the set-up, oldest first.
func (s *school) lines(rows []Row) (all []string) {
	for _, r := range slices.Backward(rows) {
		if r.Event.Seq > s.begin {
			all = append(all, strings.Join(append([]string{r.Sentence.String()}, r.Details...), " | "))
		}
	}
	return all
}

// want checks the rows of a query, on one page and on pages of one row.
func (s *school) want(q Query, lines ...string) {
	s.T.Helper()
	for _, q.Limit = range []int{100, 1} {
		var rows []Row
		for next := q; ; {
			page := s.page(next)
			rows = append(rows, page.Rows...)
			next.Before = page.Next
			if page.Next <= s.begin {
				break
			}
		}
		if got := s.lines(rows); !slices.Equal(got, lines) {
			s.T.Errorf("%+v has the rows\n%s\nwant\n%s", q, strings.Join(got, "\n"), strings.Join(lines, "\n"))
		}
	}
}

var changes = Query{Kind: Changes}

func put(c attendance.Content) attendance.PutFact { return attendance.PutFact{Content: c} }

func note(user uint64, code attendance.Code, state attendance.NoteState) attendance.Note {
	days := attendance.Dates{First: schooltest.Monday, Last: schooltest.Monday}
	return attendance.Note{UserID: user, Dates: days, Code: code, State: state}
}

func person(id uint64) attendance.Principal {
	return attendance.Principal{Kind: attendance.UserPrincipal, ID: id}
}

func pupil(name string) attendance.PutUser {
	return attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)}
}

// Package tests/texts checks that each kind has a text. This test checks that the text is used, and gets its values.
func TestEveryKindOfFactHasItsOwnSentences(t *testing.T) {
	s := newSchool(t)
	samples := map[attendance.FactKind]attendance.Content{
		attendance.LinkFact: attendance.Link{Change: attendance.LinkIssued},
		attendance.NoteFact: note(ani, attendance.Sick, attendance.Approved),
	}
	for _, lang := range []string{"id", "en"} {
		_, err := schooltest.Read(s.School, ratna, func(tx *access.Scope) (bool, error) {
			w, kinds := &writer{tx: tx, lang: readTexts(t, lang)}, make(map[string]attendance.FactKind)
			for _, kind := range attendance.FactKinds() {
				f := attendance.Fact{Content: kind.Empty()}
				if sample, ok := samples[kind]; ok {
					f.Content = sample
				}
				for typ := attendance.FactCreated; typ <= attendance.FactDeleted; typ++ {
					got := w.event(command{Event: attendance.Event{Type: typ, Detail: f}}).Sentence.String()
					if other, isUsed := kinds[got]; got == "" || strings.Contains(got, "{") || isUsed && other != kind {
						t.Errorf("%s of a %s has the sentence %q", typ, kind, got)
					}
					kinds[got] = kind
				}
			}
			return true, w.err
		})
		s.Must(err)
	}
}

func TestChangesHaveSentencesWithWhatWasBefore(t *testing.T) {
	s := newSchool(t)
	request := s.do(ani, put(note(ani, attendance.Sick, attendance.Requested)))
	decided := put(note(ani, attendance.Sick, attendance.Approved))
	decided.ID, decided.Seq = request.ID, request.Seq
	decided.Seq = s.do(agus, decided).Seq
	decided.Content = note(ani, attendance.Excused, attendance.Approved)
	fix := attendance.Correction{UserID: budi, Day: schooltest.Monday, Session: 1, Code: attendance.Sick}
	fix.Reason = "Letter"
	s.do(agus, decided, put(fix))
	s.do(ratna,
		attendance.PutUser{UserID: budi, Name: "Budi S"},
		attendance.Join{GroupID: x2, Users: []uint64{citra}, DayRange: schooltest.Monday.Onwards()},
		attendance.Join{GroupID: x2, Users: []uint64{ani}, DayRange: schooltest.Tuesday.Onwards()},
		settings.Gate.Put(false), settings.WiderPermissions.Put(true), settings.Gate.Put(true),
		attendance.PutItem{Name: "logo", Value: []byte("png")},
		attendance.Audit{Action: "of.tomorrow"},
	)
	s.At(schooltest.Tuesday, "00:00")

	s.want(changes,
		"Ani sent a report: sick | For Monday",
		"Agus approved the report that Ani, X-1, is sick | For Monday",
		"Agus changed the note that Ani, X-1, is excused | For Monday | "+s.lang["notestate.approved"],
		"Agus changed the attendance of Budi S, X-1 | For Monday | “Letter”",
		"Ratna changed the details of Budi S | Name: from Budi to Budi S",
		"Ratna moved Citra from X-1 to X-2 | From 23 Nov",
		"Ratna added Ani to X-2 | From 24 Nov",
		"Ratna switched off “"+s.lang["param.gate"]+"”",
		"Ratna switched on “"+s.lang["param.wider_rights"]+"”",
		"Ratna switched on “"+s.lang["param.gate"]+"”",
		"Ratna saved the school's logo",
		"Ratna did of.tomorrow",
		"hadir changed X-1 | Left: Ani",
		"hadir changed X-2 | Joined: Ani",
	)
	rows := s.page(Query{Kind: Attendance, Limit: 2}).Rows
	if fix, change := rows[0], rows[1]; fix.Before != 0 || fix.After != attendance.Sick ||
		change.Before != attendance.Sick || change.After != attendance.Excused {
		t.Errorf("the correction has %+v, and the changed note %+v", fix.Line, change.Line)
	}
}

func TestStepsOfOneCallerAreOneActAmongOtherEvents(t *testing.T) {
	s := newSchool(t)
	first, second := s.caller(ratna), s.caller(ratna)
	for i := range maxParts + 5 {
		s.step(first, pupil(fmt.Sprint("New ", i)))
		s.CheckIn(attendance.In, ani)
		if i == 2 {
			s.do(agus, put(note(budi, attendance.Sick, attendance.Approved)))
		}
	}
	s.under(ratna, "import.group", attendance.PutGroup{Name: "X-3", Kind: attendance.Class})
	s.step(first, attendance.Join{GroupID: 3, Users: []uint64{6, 7}, DayRange: schooltest.Monday.Onwards()})
	s.step(second, pupil("Dewi"))
	s.step(second, pupil("Eka"))

	s.want(changes,
		"Agus marked Budi, X-1, as sick | For Monday",
		"Ratna imported the data of 45 people | added 45 people | created 1 class or department | "+
			"set the class or department of 2 people",
		"Ratna imported the data of Dewi, Eka | added 2 people",
	)

	row := s.page(Query{At: s.begin + 1, Kind: All, Limit: 1}).Rows[0]
	rest := s.page(Query{At: row.NextPart, Kind: All, Limit: 1}).Rows[0]
	if !row.IsOpen || len(row.Parts) != maxParts || row.MoreParts != 8 || len(rest.Parts) != 8 || rest.MoreParts != 0 {
		t.Errorf("the parts are %d and %d more, then %d", len(row.Parts), row.MoreParts, len(rest.Parts))
	}
}

func TestEqualRequestsStayApart(t *testing.T) {
	s := newSchool(t)
	s.DoAs(person(ratna), pupil("Dewi"), pupil("Eka")) // in one log entry
	s.under(ratna, "page.edit", attendance.PutUser{UserID: 6, Sex: attendance.Female})
	s.under(ratna, "page.deactivate", attendance.DeactivateUser{UserID: 6})
	s.want(changes, "Ratna added Dewi | student", "Ratna added Eka | student", "Ratna changed the details of Dewi",
		"Ratna deactivated Dewi")
}

func TestNoteForManyAndPromotionAreOneActEach(t *testing.T) {
	s := newSchool(t)
	trip := attendance.PutBatch{Note: note(0, attendance.Excused, attendance.Approved), Users: []uint64{ani, budi}}
	s.DoAs(person(agus), trip, trip)
	s.do(ratna, attendance.Join{GroupID: x2, Users: []uint64{citra}, DayRange: schooltest.Monday.Onwards()})
	s.At(schooltest.Wednesday, "08:00")
	s.under(ratna, "form.1", attendance.Promote{From: x1, To: x2, On: schooltest.Wednesday})
	s.CheckIn(attendance.In, ani)
	s.under(ratna, "form.2", attendance.Promote{From: x2, On: schooltest.Wednesday})

	s.want(changes,
		"Agus marked Ani, Budi as excused | For Monday",
		"Agus marked Ani, Budi as excused | For Monday",
		"Ratna moved Citra from X-1 to X-2 | From 23 Nov",
		"Ratna promoted 2 classes | Ani, Budi, Citra",
	)
}

func TestDecisionAboutSomeDaysOfARequestIsOneAct(t *testing.T) {
	s := newSchool(t)
	request := note(ani, attendance.Sick, attendance.Requested)
	request.Last = schooltest.Wednesday
	sent := s.Put(request)
	s.begin = sent.Seq

	part := note(ani, attendance.Sick, attendance.Approved)
	part.Rest = attendance.Requested
	s.do(agus, attendance.PutFact{ID: sent.ID, Seq: sent.Seq, Content: part})
	s.want(changes, "Agus approved the report that Ani, X-1, is sick | For Monday")
}

func TestRollCallCountsOnlyProvenAttendanceCodes(t *testing.T) {
	s := newSchool(t)
	s.At(schooltest.Monday, "06:50")
	s.Put(note(ani, attendance.Sick, attendance.Approved))
	s.CheckIn(attendance.In, budi)
	s.begin = s.Meta().Seq

	call := attendance.RollCall{GroupID: x1, Day: schooltest.Monday, Session: 1, Missing: []uint64{ani, budi, citra}}
	s.do(agus, put(call))
	s.CheckIn(attendance.In, citra)
	s.want(changes, "Agus took the roll for X-1 | 1 sick, 1 absent, 1 not in class")
}

func TestRollCallCountsAMemberOfBothListsOnce(t *testing.T) {
	s := newSchool(t)
	s.At(schooltest.Monday, "06:50")
	s.CheckIn(attendance.In, budi)
	s.begin = s.Meta().Seq

	call := attendance.RollCall{GroupID: x1, Day: schooltest.Monday, Session: 1, IsObserved: true}
	call.Missing, call.Present = []uint64{budi}, []uint64{ani, budi}
	s.do(agus, attendance.PutRoll{Seq: s.Meta().Seq, Call: call, Reason: "roll call"})
	s.want(changes, "Agus took the roll for X-1 | 1 present, 1 not in class")
}

func TestMessagesOfOneMorningAreOneAct(t *testing.T) {
	s := newSchool(t)
	send := func(user uint64, end attendance.NoticeState) {
		key := attendance.NoticeKey{UserID: user, Day: schooltest.Monday, Session: 1, About: attendance.Absent}
		key.Phone = "628123456789"
		n := attendance.Notice{NoticeKey: key, Code: attendance.Absent, Due: s.Now(), Expires: s.Now() + 1000}
		var last attendance.Outcome
		for _, n.State = range []attendance.NoticeState{attendance.NoticeWaiting, attendance.NoticeSending, end} {
			last = s.Do(attendance.PutFact{ID: last.ID, Seq: last.Seq, Content: n})
			s.CheckIn(attendance.In, agus)
		}
	}
	send(ani, attendance.NoticeSent)
	send(budi, attendance.NoticeSent)
	s.At(schooltest.Monday, "10:00")
	send(citra, attendance.NoticeFailed)

	s.want(changes,
		"hadir notified the parents of 2 pupils | About absence | 2 sent",
		"hadir handled messages for the parents of Citra, X-1 | About absence",
	)
	if got := s.page(Query{Kind: Messages, Limit: 1}).Rows[0].Warning; got != "1 not sent" {
		t.Errorf("the warning is %q", got)
	}
}

func TestErasedPeopleAndDeletedGroupsHaveNoName(t *testing.T) {
	s := newSchool(t)
	sick := note(ani, attendance.Sick, attendance.Requested)
	sick.Text = "Fever"
	s.do(ani, put(sick))
	s.do(ratna,
		attendance.PutUser{UserID: ani, Name: "Ani Lestari"},
		attendance.Join{GroupID: x2, Users: []uint64{budi}, DayRange: schooltest.Friday.Onwards()},
		attendance.DeactivateUser{UserID: ani}, attendance.EraseUser{UserID: ani}, attendance.DeleteGroup{GroupID: x2},
	)
	s.want(changes,
		"(no name) sent a report: sick | For Monday",
		"Ratna changed the details of (no name)",
		"Ratna added Budi to (a deleted class or department) | From 27 Nov",
		"Ratna deactivated (no name)",
		"Ratna erased a person's data",
		"Ratna deleted X-2",
	)
}

func TestDismissalShowsItsReason(t *testing.T) {
	s := newSchool(t)
	s.do(ratna, attendance.Audit{Action: "queue.dismissed", Subject: "n1/7", Note: "entered by hand"})
	s.want(changes, "Ratna dismissed queue entries | “entered by hand”")
}

func TestFilters(t *testing.T) {
	s := newSchool(t)
	const (
		own     = "Ani, X-1, checked in | Arrival 06:00"
		entered = "Agus recorded a check-in for Budi, X-1 | Arrival 06:00"
		added   = "Ratna added Anita | student"
	)
	s.DoAs(person(ani), attendance.CheckIn{UserID: ani, Kind: attendance.In})
	s.DoAs(person(agus), attendance.CheckIn{UserID: budi, Kind: attendance.In})
	s.At(schooltest.Tuesday, "07:00")
	s.do(ratna, pupil("Anita"))

	s.want(changes, entered, added)
	s.want(Query{Kind: CheckIns}, own)
	s.want(Query{Kind: People}, added)
	s.want(Query{Kind: All, Who: "ani"}, own, added)
	s.want(Query{Kind: All, Who: "#3"}, own)
	s.want(Query{Kind: All, Who: "AGUS"}, entered)
	s.want(Query{Kind: All, Who: "budi"}, entered)
	s.want(Query{Kind: All, Who: "%"})
	s.want(Query{Kind: All, Type: attendance.TapAccepted}, own, entered)
	s.want(Query{Kind: All, Node: "other"})
	s.want(Query{Kind: All, Since: s.Now() - attendance.HourMillis}, added)
}

func TestSearchStopsAndContinues(t *testing.T) {
	s := newSchool(t)
	s.do(ratna, pupil("Dewi"))
	s.CheckIn(attendance.In, slices.Repeat([]uint64{ani}, 25)...)

	q, stops := Query{Kind: Changes, Who: "dewi", Limit: 50}, 0
	for found := []*act(nil); len(found) == 0; stops++ {
		page, err := schooltest.Read(s.School, ratna, func(tx *access.Scope) (page Page, err error) {
			found, page, err = q.find(tx, 10)
			return page, err
		})
		s.Must(err)
		if page.StoppedAt != s.Now() || page.Next == 0 {
			t.Fatalf("after %d stops the page is %+v", stops, page)
		}
		q.Before = page.Next
	}
	if stops != 3 {
		t.Errorf("the search has stopped %d times, want 3", stops)
	}
}

func TestActLongerThanTheReachIsWholeOnEveryPage(t *testing.T) {
	s := newSchool(t)
	c := s.caller(ratna)
	for _, name := range []string{"Dewi", "Eka", "Fajar"} {
		s.step(c, pupil(name))
		s.CheckIn(attendance.In, slices.Repeat([]uint64{ani}, maxSeqGap*2/3)...)
	}

	const whole = "Ratna imported the data of Dewi, Eka, Fajar | added 3 people"
	s.want(changes, whole)
	s.want(Query{Kind: Changes, Before: s.begin + maxSeqGap})
	if got := s.lines(s.page(Query{Kind: All, At: s.begin + 1, Limit: 1}).Rows); !slices.Equal(got, []string{whole}) {
		t.Errorf("its first event opens %q", got)
	}
}

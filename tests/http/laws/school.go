package laws

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/scratch"
)

// The people and groups of the school. The walks are about the pupil.
const (
	pupilID    = world.AniID
	homeroomID = world.TeacherID

	classID, otherClassID, staffID, clubID, dormitoryID = 1, 2, 3, 4, 5

	batchID = 7 // of the trip in the history
)

const (
	otherTeacherID = world.GoneID + 1 + iota // has the other class, heads the staff, and teaches the pupil
	frontDeskID
	principalID
	counsellorID
	coachID
	secondAdminID
	leaverID
	classmateID
	carerID
)

// isPupilAtStart reports whether a person may have guardians. They stay if a pupil is made a teacher.
func isPupilAtStart(person uint64) bool {
	return person >= pupilID && person <= world.GoneID || person >= leaverID && person != carerID
}

// actor is a person who presses.
type actor struct {
	name string
	user uint64 // 0 for the pupil's mother
}

var (
	theAdmin      = actor{"administrator", world.AdminID}
	theHomeroom   = actor{"homeroom teacher", homeroomID}
	theOther      = actor{"other teacher", otherTeacherID}
	theDesk       = actor{"front desk", frontDeskID}
	thePrincipal  = actor{"principal", principalID}
	theCounsellor = actor{"counsellor", counsellorID}
	theCoach      = actor{"coach", coachID}
	theCarer      = actor{"head of the dormitory", carerID}
	thePupil      = actor{"pupil", pupilID}
	theClassmate  = actor{"classmate", world.BudiID}
	theMother     = actor{name: "mother"}

	actors = []actor{
		theAdmin, theHomeroom, theOther, theDesk, thePrincipal, theCounsellor, theCoach, thePupil, theClassmate,
		theMother, theCarer,
	}
	// walkers has the actors as often as they press in a walk.
	walkers = append([]actor{theAdmin, theAdmin, theAdmin, theAdmin, theHomeroom, theHomeroom, theHomeroom, theDesk},
		actors...)
)

// The school has counted attendance since Monday, 23 November. The walks start on Thursday, 3 December.
var (
	zone           = world.JakartaZone
	closedDay      = dayOf(world.Friday)
	observed       = attendance.DayRange{Since: dayOf(world.Monday), Until: dayOf("2026-12-20")}
	observedQuery  = fmt.Sprintf("from=%s&to=%s", observed.Since, observed.Until-1)
	observedMonths = []string{"2026-11", "2026-12"}
)

// School is a school with a past. Its state never changes, and its methods may be called concurrently.
type School struct {
	start           *site
	dir             string // for the states of forks
	guardianCookies []*http.Cookie
	reference       map[string][]string // see readReference

	reported sync.Map // the kinds of faults
	reached  sync.Map // by route, whether a press has stored something
}

// NewSchool returns the school. The presses of its past are checked like those of a walk.
func NewSchool(t *testing.T) *School {
	t.Helper()
	w := world.NewSchool(t, world.WithoutDemo, func(c *httpapi.Config) {
		c.Jobs, c.Budget = world.PromptJobs{FakeJobs: new(world.FakeJobs)}, time.Minute
	})
	addPeople(w)
	school := &School{dir: scratch.Dir(t), guardianCookies: signInMother(w)}
	api, err := world.NewQuietAPI(w.Config, w.Node)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { api.Close(context.Background()) })

	var faults []Fault
	s := &site{School: school, t: t, node: w.Node, api: api, secrets: make(map[string]secret), faults: &faults}
	school.reference = s.readReference()
	for i, x := range history {
		if x.at != "" {
			at, err := time.ParseInLocation("2006-01-02 15:04", x.at, zone)
			s.must(err)
			s.wait(at.Sub(w.Clock.Now()))
		}
		if p := s.press(x.who, s.newCall(x.call, dice(1<<40+i))); p.isRefused {
			t.Fatal(p, p.read)
		}
	}
	for _, f := range faults {
		t.Errorf("law %d, in the school's past:\n  %s", f.Law, f.Text)
	}
	school.start = s
	return school
}

// siteFor returns the school for one test. The caller may only fork it.
func (school *School) siteFor(t *testing.T, faults *[]Fault) *site {
	s := *school.start
	s.t, s.faults = t, faults
	return &s
}

func addPeople(w world.School) {
	params := attendance.DefaultParams()
	params.CountsFrom = observed.Since
	w.Node.SetUpAll(w.T, attendance.SetParams{Params: params}, settings.WiderPermissions.Put(true))

	hash, err := world.HashPassword()
	if err != nil {
		w.T.Fatal(err)
	}
	for i, name := range strings.Fields("Sari Tono Umi Wati Yanto Zaki Dewi Eko Hasan") {
		u := attendance.PutUser{
			Name: name, Email: strings.ToLower(name) + "@sekolah.test", Role: attendance.Teacher, Active: new(true),
			PasswordHash: hash,
		}
		switch otherTeacherID + i {
		case secondAdminID:
			u.Role = attendance.Admin
		case leaverID, classmateID:
			u.Role = attendance.Student
		}
		w.Node.SetUp(w.T, u)
	}

	w.Must(world.AdminID, "PUT /bells", world.UsualBells)
	w.AddDepartment("Staf", fmt.Sprint(homeroomID, ",", frontDeskID))
	w.AddDepartment("Pramuka", fmt.Sprint(pupilID, ",", world.CitraID))
	w.AddDepartment("Asrama", fmt.Sprint(pupilID))
	w.Must(world.AdminID, fmt.Sprint("PATCH /groups/", dormitoryID), `{"head_cares":true}`)
	const join = `{"users":[%d],"as_teachers":%t,"since":"2026-11-01"}`
	for _, m := range []struct {
		group, user int
		leads       bool
	}{
		{classID, homeroomID, true}, {classID, leaverID, false}, {classID, classmateID, false},
		{otherClassID, otherTeacherID, true}, {staffID, otherTeacherID, true}, {clubID, coachID, true},
		{dormitoryID, carerID, true},
	} {
		w.Must(world.AdminID, fmt.Sprintf("POST /groups/%d/join", m.group), fmt.Sprintf(join, m.user, m.leads))
	}
	for i, name := range []string{"front_desk", "principal", "counsellor"} {
		const body = `{"user_id":%d,"kind":%q,"first":"2026-11-01","last":"2027-06-30"}`
		w.Must(world.AdminID, "POST /duties", fmt.Sprintf(body, frontDeskID+i, name))
	}
}

// signInMother opens the pupil's link, and returns the cookies of that browser.
func signInMother(w world.School) []*http.Cookie {
	w.AddGuardian(pupilID, world.AnisPhone)
	w.Node.SetUp(w.T, attendance.PutFact{Content: world.AnisLink})
	mother := w.NewParent()
	mother.Try(world.AnisLink.Code(), "7890", http.StatusOK)

	page, err := url.Parse(w.URL + world.AnisPage)
	if err != nil {
		w.T.Fatal(err)
	}
	return mother.Client.Jar.Cookies(page)
}

// history is the school's past. November is closed for the pupil's class, and a note of hers runs out of it.
var history = []struct {
	at   string // "" for the time of the line before
	who  actor
	call string
}{
	{"2026-11-23 07:20", theAdmin, `POST /guardians {"user_id":3,"relation":"father","name":"$name","phone":"$phone"}`},
	{"", theAdmin, `POST /guardians {"user_id":5,"name":"$name","phone":"$phone"}`},
	{"", theAdmin, `POST /guardians {"user_id":13,"name":"$name","phone":"$phone"}`},
	{"", theAdmin, `PATCH /users/3 {"name":"Ani $name","identifiers":[{"kind":"nis","value":"2601"}]}`},
	{"", theHomeroom, `POST /roll-calls {"group_id":1,"date":"$today","all_present":true}`},
	{"2026-11-26 07:20", theHomeroom, `POST /notes {"user_id":13,"first":"$today","code":"sick","text":"$text"}`},
	{"", theHomeroom, `POST /roll-calls {"group_id":1,"date":"$today","missing":[3],"all_present":true}`},
	{"", theHomeroom, `POST /corrections {"user_id":3,"date":"$today","code":"excused","reason":"$reason"}`},
	{"2026-11-27 07:20", theHomeroom, `POST /roll-calls {"group_id":1,"date":"$today","all_present":true}`},
	{"", theOther, `POST /roll-calls {"group_id":2,"date":"$today","all_present":true}`},
	{"2026-11-30 07:20", theHomeroom,
		`POST /notes {"user_id":3,"first":"$today","last":"2026-12-01","code":"sick","text":"$text"}`},
	{"", theHomeroom, `PUT /notes/2/photo $photo`},
	{"", theHomeroom, `POST /roll-calls {"group_id":1,"date":"$today","missing":[3],"all_present":true}`},
	{"2026-12-01 07:20", theAdmin, `DELETE /users/13`},
	{"", theAdmin, `POST /closings {"month":"2026-11","group_id":1}`},
	{"2026-12-02 06:50", thePupil,
		`POST /checkins {"type":"in","latitude":-6.2,"longitude":$longitude,"accuracy_m":9}`},
	{"2026-12-02 07:20", theHomeroom,
		`POST /roll-calls {"group_id":1,"date":"$today","all_present":true,"marks":[{"user_id":4,"code":"sick"}]}`},
	{"2026-12-02 07:40", theDesk,
		`POST /roll-calls {"group_id":1,"date":"$today","marks":[{"user_id":14,"code":"late"}]}`},
	{"", theAdmin, `POST /notes {"user_id":2,"first":"2026-12-03","code":"on_duty","text":"$text"}`},
	{"2026-12-02 09:00", theOther, `POST /lessons {"group_id":1,"date":"$today","from":"08:00","until":"09:00",` +
		`"first":2,"last":2,"subject":"IPA","present":[3,14],"missing":[4]}`},
	{"2026-12-02 16:00", theCoach, `POST /lessons {"group_id":4,"date":"$today","from":"15:00","until":"16:00",` +
		`"subject":"Pramuka","present":[3],"missing":[5]}`},
	{"", theAdmin, `POST /groups/2/join {"users":[3],"since":"2026-12-14"}`},
	{"", thePupil, `POST /notes {"first":"2026-12-07","user_id":3,"code":"excused","text":"$text"}`},
	{"2026-12-03 07:20", theOther, `POST /notes {"user_id":5,"first":"$today","code":"sick","text":"$text"}`},
	{"", theOther, `PUT /notes/6/photo $photo`},
	{"", theHomeroom, `POST /roll-calls {"group_id":1,"date":"$today","missing":[3],"all_present":true}`},
	{"2026-12-03 09:10", theDesk, `POST /corrections {"user_id":4,"date":"$today","code":"late","reason":"$reason"}`},
	{"", theHomeroom, `POST /note-batches {"user_ids":[3,14],"first":"2026-12-10","code":"on_duty","text":"$text"}`},
	{"", theHomeroom, `POST /corrections {"user_id":3,"date":"2026-12-02","out":"13:00","reason":"$reason"}`},
	{"", theHomeroom, `POST /earlier-totals {"user_id":14,"last":"2026-11-22","sick":2}`},
	{"", theAdmin, `POST /special-days {"name":"Libur","first":"2026-12-11","kind":"off"}`},
}

//go:build !race

package http_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway/gatewaytest"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/journal"
	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/scratch"
)

// The staff of a lived school, after the people of the harness. The teacher of the harness has the class X-1.
const (
	livedSubjectTeacher = world.GoneID + 1 + iota
	livedFrontDesk
	livedPrincipal
	livedCounsellor
	livedClerk // has no class, no duty and no lessons
	livedFirstPupil
)

// livedToday is a Thursday. The school has used hadir since Monday of the week before.
const livedYesterday, livedToday = "2026-12-02", "2026-12-03"

// livedClasses has the class of each pupil in turn, so get 36 pupils with scattered ids, and X-3 gets 12.
var livedClasses = []int{1, 2, 1, 2, 1, 2, 3}

const livedPupils = 84

// livedSchool is a school in which most things have happened once, so that its pages show their conditional buttons.
// It is 09:10 on livedToday, and the clock stands still.
type livedSchool struct {
	world.School
	hasGate bool
	site    *pressedSite
	pupils  map[int][]uint64  // the imported ones, by class
	codes   map[string]string // that pair a device, by scope
	usbFile string            // of the machine
}

// newYoungSchool returns a school on which nothing has happened yet.
func newYoungSchool(t *testing.T, hasGate bool) *livedSchool {
	t.Helper()
	s := &livedSchool{hasGate: hasGate, pupils: make(map[int][]uint64), codes: make(map[string]string)}
	s.School = world.NewSchool(t, world.WithOwnHTTPS, world.WithHooks, s.withServices(t))
	s.site = &pressedSite{api: s.API, node: s.Node, dir: scratch.Dir(t), gateway: gatewaytest.New(t).Endpoint}
	return s
}

// newRestoredSchool returns a young school on a single PC. It is a restored copy, has graduates and two principals, and
// has yet to choose its first day.
func newRestoredSchool(t *testing.T) *livedSchool {
	t.Helper()
	s := newYoungSchool(t, false)
	s.countFrom(attendance.Undecided)
	s.Must(world.AdminID, "POST /groups/promote", fmt.Sprintf(`{"from":2,"graduate":true,"on":%q}`, world.Monday))
	s.Node.SetUp(t, attendance.PutUser{Name: "Sari", Role: attendance.Teacher, Active: new(true)})
	s.AssignDuty("principal")
	s.Must(world.AdminID, "POST /duties",
		fmt.Sprintf(`{"user_id":%d,"kind":"principal","first":%q}`, world.GoneID+1, world.Monday))
	if err := s.Node.Machine.State().Update(backups.MarkCopy); err != nil {
		t.Fatal(err)
	}
	s.Node.Set(func(n *world.FakeNode) { n.EditStatus = world.KeepOneServer })
	return s
}

// newLivedSchool returns a school with a gate, bell times and the controls of a demo, or one without them all.
func newLivedSchool(t *testing.T, hasGate bool) *livedSchool {
	t.Helper()
	s := newYoungSchool(t, hasGate)
	s.countFrom(world.MustDay(t, world.Monday))
	s.addStaff()
	s.importPupils()
	s.setUpSite(t)
	for _, date := range []string{world.Friday, "2026-11-30", livedYesterday} { // The other days are not taken.
		s.liveDay(date, 1, 2, 3)
	}
	s.Form(world.AdminID, "/recap?month=2026-11&group_id=2", "anyway=on", http.StatusSeeOther)
	s.Must(world.TeacherID, "POST /earlier-totals", `{"user_id":3,"last":"2026-11-22","sick":2}`)
	s.liveDay(livedToday, 1, 3)
	s.addRequests()
	s.addMessages()
	if hasGate {
		s.addGateTrouble()
	} else {
		s.addClub()
	}

	s.SetClock(livedToday, "09:10")
	for _, scope := range []string{"display", "kiosk", "gate"} {
		r := s.Must(world.AdminID, "POST /tokens", fmt.Sprintf(`{"name":"Lobi","scope":%q}`, scope))
		s.codes[scope] = fmt.Sprint(r.At("pairing_code"))
	}
	return s
}

// addClub adds the scouts, whom the teacher of X-1 leads, with a meeting on the day before.
func (s *livedSchool) addClub() {
	id := s.AddDepartment("Pramuka", "3,4")
	s.Must(world.AdminID, fmt.Sprintf("POST /groups/%v/join", id),
		`{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	s.Must(world.TeacherID, "POST /lessons", fmt.Sprintf(
		`{"group_id":%v,"date":%q,"from":"15:00","until":"16:30","subject":"Pramuka","present":[3],"missing":[4]}`,
		id, livedYesterday))
}

// withServices adds jobs, a journal, an export and a backup to the node.
func (s *livedSchool) withServices(t *testing.T) func(*httpapi.Config) {
	own, err := store.OpenNode(filepath.Join(scratch.Dir(t), "node.db"), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	keeper := &world.FakeKeeper{NodeReports: []backup.Report{{
		Node: "n1", Dir: "/backups", Key: store.Fingerprint{1}, Result: backup.Result{Good: clocktest.Start},
		Files: []backup.File{{Name: world.BackupName, At: clocktest.Start, Size: 8, Key: store.Fingerprint{1}}},
		Disks: []backup.Disk{{Dir: "/media/USB", Free: 16e9}},
	}}}

	return func(c *httpapi.Config) {
		if !s.hasGate {
			c.Demo = nil
		}
		c.Accounts, c.Budget = nil, time.Minute
		c.Exports, c.Backups = &world.FakeExports{}, world.NewBackups(keeper)
		c.Jobs = world.PromptJobs{FakeJobs: &world.FakeJobs{API: func() *httpapi.API { return s.API }}}
		c.Journal = journal.New(own, c.Clock, c.Log)
		t.Cleanup(func() {
			if err := errors.Join(c.Journal.Close(), own.Close()); err != nil {
				t.Error(err)
			}
		})
	}
}

func (s *livedSchool) countFrom(day attendance.Day) {
	params := attendance.DefaultParams()
	params.CountsFrom = day
	s.Node.SetUp(s.T, attendance.SetParams{Params: params})
}

func (s *livedSchool) addStaff() {
	hash, err := world.HashPassword()
	if err != nil {
		s.T.Fatal(err)
	}
	for i, name := range []string{"Sari", "Tono", "Umi", "Wati", "Yanto"} {
		s.Node.SetUp(s.T, attendance.PutUser{
			Name: name, Email: strings.ToLower(name) + "@sekolah.test", Role: attendance.Teacher, Active: new(true),
			PasswordHash: hash,
		})
		id := livedSubjectTeacher + i
		s.Token[id] = world.SignToken(bytes.Repeat([]byte{7}, 32), uint64(id), 0, 0, s.Clock.Now().AddDate(0, 0, 29))
	}
	for i, kind := range []string{"front_desk", "principal", "counsellor"} {
		const duty = `{"user_id":%d,"kind":%q,"first":"2026-11-01","last":"2026-12-31"}`
		s.Must(world.AdminID, "POST /duties", fmt.Sprintf(duty, livedFrontDesk+i, kind))
	}
}

// importPupils imports the pupils in the order of their names, and adds the department of the staff as group 4. Each
// row is a file, because an import creates its people concurrently, and their ids would differ from run to run.
func (s *livedSchool) importPupils() {
	for i := range livedPupils {
		const list = "nama,nis,kelas,no hp ortu\n%c%cni Contoh,%d,X-%d,08100001%04d\n"
		class := livedClasses[i%len(livedClasses)]
		s.API.Jobs.(world.PromptJobs).Forget()
		file := fmt.Sprintf(list, 'A'+i/26, 'a'+i%26, 260000+i, class, i)
		s.Must(world.AdminID, "POST /imports?matches="+url.QueryEscape(`{"*":"new"}`), file, "Content-Type", "text/csv")
		s.pupils[class] = append(s.pupils[class], uint64(livedFirstPupil+i))
	}
	s.WantWords(world.AdminID, "/admin/groups", "3 classes · 87 pupils")

	staff := []uint64{world.TeacherID, livedSubjectTeacher, livedFrontDesk, livedPrincipal, livedClerk}
	s.Node.SetUp(s.T, attendance.PutGroup{Name: "Guru", Kind: attendance.Department, AddMembers: staff})
	s.SetNonTeaching(livedClerk, true)
}

func (s *livedSchool) setUpSite(t *testing.T) {
	if s.hasGate {
		s.GiveCard(world.AniID, world.AniCard)
		s.Must(world.AdminID, "PUT /bells", world.UsualBells)
		s.Form(world.AdminID, "/admin/address", "method=duckdns&domain=contoh&secret=token-of-a-test",
			http.StatusSeeOther)
	} else {
		s.Node.SetUp(s.T, settings.Gate.Put(false))
	}
	// So a version can be deleted.
	s.Must(world.AdminID, "PATCH /schedules/1", `{`+world.WeekFrom("2027-07-12", world.SplitDay)+`}`)
	s.Must(world.AdminID, "POST /places", world.Campus)
	s.SetHome(world.ForMembers)
	put, err := notices.SettingsItem(world.ItemKeys).Put(notices.Settings{
		Enabled: true, Arrivals: true, Pause: time.Second, Language: notices.Indonesian, Gateway: s.site.gateway,
	})
	if err != nil {
		s.T.Fatal(err)
	}
	s.Node.SetUp(s.T, put)

	for _, pupil := range []uint64{world.AniID, world.BudiID, world.CitraID} {
		s.AddGuardian(pupil, world.AnisPhone)
	}
	s.Node.SetUp(s.T, attendance.PutFact{Content: world.AnisLink})
	locked := attendance.Link{UserID: world.BudiID, Change: attendance.LinkIssued, Secret: strings.Repeat("b", 26)}
	s.Node.SetUp(s.T, attendance.PutFact{Content: locked})
	stranger := s.NewParent()
	for range attendance.MaxWrongTries {
		world.PostPage(s.World, stranger.Client, "/family", url.Values{"k": {locked.Code()}, "digits": {"0000"}})
	}

	s.Form(world.AdminID, world.PrintPage+"?user_id=3", "", http.StatusSeeOther)
	s.Node.Set(func(n *world.FakeNode) { n.ListSignIns = true })
	s.Want(s.SignIn(world.Emails[world.AniID], world.TestPassword), http.StatusOK, "")
	s.AwaitSignIns(t, 1)
	s.Node.Set(func(n *world.FakeNode) { n.ListSignIns = false })
}

// liveDay lets some classes and the staff come, by a roll call or through the gate. With a gate, Ani is late and X-1
// has a lesson. Budi and the first imported pupil of each class are always missing.
func (s *livedSchool) liveDay(date string, classes ...int) {
	s.SetClock(date, "06:50")
	s.arrive(livedSubjectTeacher, livedFrontDesk, livedPrincipal)
	if !s.hasGate {
		s.SetClock(date, "07:20")
		for _, class := range classes {
			s.takeRoll(class, date)
		}
		return
	}

	for _, class := range classes {
		s.arrive(s.pupils[class][1:]...)
	}
	s.SetClock(date, "07:20")
	s.arrive(world.AniID)
	s.SetClock(date, "09:00")
	present, missing := s.pupils[1][2:], append([]uint64{world.BudiID}, s.pupils[1][:2]...)
	lists := strings.ReplaceAll(fmt.Sprintf(`"present":%v,"missing":%v`, present, missing), " ", ",")
	s.Must(livedSubjectTeacher, "POST /lessons", world.LessonBody(fmt.Sprintf(`"date":%q,%s`, date, lists)))
}

func (s *livedSchool) arrive(users ...uint64) {
	var all []attendance.Body
	for _, id := range users {
		all = append(all, attendance.CheckIn{UserID: id, Kind: attendance.In})
	}
	s.Node.SetUpAll(s.T, all...)
}

func (s *livedSchool) takeRoll(class int, date string) {
	path := fmt.Sprintf("/groups/%d/roll-call", class)
	roll := s.OpenRoll(world.AdminID, path+"?all=true&date="+date).Set(int(s.pupils[class][0]), "absent")
	if class == 1 {
		roll = roll.Set(world.BudiID, "absent")
	}
	s.Form(world.AdminID, path, roll.Values.Encode(), http.StatusSeeOther)
}

// addRequests adds leave that is requested or approved, a trip, a correction, a holiday and a planned promotion.
func (s *livedSchool) addRequests() {
	s.RequestLeave(world.AniID, "code=excused&first=2026-12-04&text=Acara")
	s.RequestLeave(livedClerk, "kind=annual_leave&first=2026-12-07&last=2026-12-08&text=Umrah")
	today, ill := world.MustDay(s.T, livedToday), s.pupils[1][3]
	days := attendance.Dates{First: today - 1, Last: today + 1}
	trip := attendance.Note{Dates: days, Code: attendance.OnDuty, State: attendance.Approved, Text: "Lomba"}
	s.Node.SetUpAll(s.T,
		attendance.PutFact{Content: attendance.Note{
			UserID: ill, Dates: days, Code: attendance.Sick, State: attendance.Approved,
		}},
		attendance.PutBatch{Note: trip, Users: s.pupils[1][4:7]},
		attendance.PutFact{Content: attendance.Correction{
			UserID: world.AniID, Day: today - 1, Session: 1, In: attendance.Override{Set: true, At: 7 * 60},
			Reason: "Lupa",
		}},
		attendance.PutFact{Content: attendance.SpecialDay{
			Name: "Natal", Dates: attendance.Dates{First: today + 23, Last: today + 23},
		}})
	s.Must(world.AdminID, "POST /groups/promote", `{"from":3,"graduate":true,"on":"2026-12-21"}`)
	joiner := s.pupils[2][len(s.pupils[2])-1] // The plan lacks her.
	s.Must(world.AdminID, "POST /groups/3/join", fmt.Sprintf(`{"users":[%d],"since":%q}`, joiner, livedToday))
}

// widenPermissions switches the wider permissions on, names a stand-in for X-2, and lets the teacher of X-1 request
// leave.
func (s *livedSchool) widenPermissions() {
	s.Node.SetUp(s.T, settings.WiderPermissions.Put(true))
	const duty = `{"user_id":%d,"kind":"stand_in","group_id":2,"first":%q,"last":%q}`
	s.Must(livedPrincipal, "POST /duties", fmt.Sprintf(duty, livedSubjectTeacher, livedYesterday, livedToday))
	s.RequestLeave(world.TeacherID, "code=sick&first=2026-12-04")
}

// addMessages adds messages of today and yesterday: sent, failed and waiting ones.
func (s *livedSchool) addMessages() {
	s.Node.SetUp(s.T, world.KeepsOpenItems)
	s.AddNotice(livedYesterday, world.BudiID, attendance.NoticeSent, "")
	s.AddNotice(livedYesterday, world.CitraID, attendance.NoticeFailed, "number")
	s.AddNotice(livedToday, world.BudiID, attendance.NoticeFailed, "number")
	s.AddNotice(livedToday, world.CitraID, attendance.NoticeWaiting, "")
}

// addGateTrouble adds an unknown card, a check-in from bed, two that suggest an outage, and a machine with old lines.
func (s *livedSchool) addGateTrouble() {
	s.Do(world.DeviceID, "POST", "/api/v1/checkins", `{"type":"in","card":"0012345678"}`)
	s.Must(world.CitraID, "POST /checkins", `{"type":"in",`+world.InBed+`}`)
	claim := fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q}`, world.Local(livedToday, "06:55"))
	for _, id := range []int{world.TeacherID, livedClerk} {
		s.Must(id, "POST /checkins", claim)
	}

	server := httptest.NewServer(http.HandlerFunc(s.API.ServeMachine))
	s.T.Cleanup(server.Close)
	w := world.Wall{School: s.School, Machine: &machinetest.Machine{URL: server.URL, Serial: world.Serial}}.Add()
	w.SetPIN(world.BudiID, "14")
	w.TouchAt(world.Tuesday, "06:55", "14")
	w.TouchAt(livedToday, "06:56", "99")
	w.UploadLines()
	w.TouchAt(livedToday, "06:57", "14")
	s.usbFile = w.AGL()
}

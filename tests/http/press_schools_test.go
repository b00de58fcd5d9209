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
	"github.com/hadir-school/hadir/tests/scratch"
)

// The staff of a lived school, after the people of the harness. The teacher of the harness has the class X-1.
const (
	livedSubjectTeacher = goneID + 1 + iota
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
	school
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
	s.school = newSchool(t, withOwnHTTPS, withHooks, s.withServices(t))
	s.site = &pressedSite{api: s.api, node: s.node, dir: scratch.Dir(t), gateway: gatewaytest.New(t).Endpoint}
	return s
}

// newRestoredSchool returns a young school on a single PC. It is a restored copy, has graduates and two principals, and
// has yet to choose its first day.
func newRestoredSchool(t *testing.T) *livedSchool {
	t.Helper()
	s := newYoungSchool(t, false)
	s.countFrom(attendance.Undecided)
	s.must(adminID, "POST /groups/promote", fmt.Sprintf(`{"from":2,"graduate":true,"on":%q}`, monday))
	s.node.setUp(t, attendance.PutUser{Name: "Sari", Role: attendance.Teacher, Active: new(true)})
	s.assignDuty("principal")
	s.must(adminID, "POST /duties", fmt.Sprintf(`{"user_id":%d,"kind":"principal","first":%q}`, goneID+1, monday))
	if err := s.node.machine.State().Update(backups.MarkCopy); err != nil {
		t.Fatal(err)
	}
	s.node.set(func(n *fakeNode) { n.status = keepOneServer })
	return s
}

// newLivedSchool returns a school with a gate, bell times and the controls of a demo, or one without them all.
func newLivedSchool(t *testing.T, hasGate bool) *livedSchool {
	t.Helper()
	s := newYoungSchool(t, hasGate)
	s.countFrom(mustDay(t, monday))
	s.addStaff()
	s.importPupils()
	s.setUpSite(t)
	for _, date := range []string{friday, "2026-11-30", livedYesterday} { // The other days are not taken.
		s.liveDay(date, 1, 2, 3)
	}
	s.form(adminID, "/recap?month=2026-11&group_id=2", "anyway=on", http.StatusSeeOther)
	s.must(teacherID, "POST /earlier-totals", `{"user_id":3,"last":"2026-11-22","sick":2}`)
	s.liveDay(livedToday, 1, 3)
	s.addRequests()
	s.addMessages()
	if hasGate {
		s.addGateTrouble()
	} else {
		s.addClub()
	}

	s.setClock(livedToday, "09:10")
	for _, scope := range []string{"display", "kiosk", "gate"} {
		r := s.must(adminID, "POST /tokens", fmt.Sprintf(`{"name":"Lobi","scope":%q}`, scope))
		s.codes[scope] = fmt.Sprint(r.at("pairing_code"))
	}
	return s
}

// addClub adds the scouts, whom the teacher of X-1 leads, with a meeting on the day before.
func (s *livedSchool) addClub() {
	id := s.addDepartment("Pramuka", "3,4")
	s.must(adminID, fmt.Sprintf("POST /groups/%v/join", id), `{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	s.must(teacherID, "POST /lessons", fmt.Sprintf(
		`{"group_id":%v,"date":%q,"from":"15:00","until":"16:30","subject":"Pramuka","present":[3],"missing":[4]}`,
		id, livedYesterday))
}

// withServices adds jobs, a journal, an export and a backup to the node.
func (s *livedSchool) withServices(t *testing.T) func(*httpapi.Config) {
	own, err := store.OpenNode(filepath.Join(scratch.Dir(t), "node.db"), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	keeper := &fakeKeeper{reports: []backup.Report{{
		Node: "n1", Dir: "/backups", Key: store.Fingerprint{1}, Result: backup.Result{Good: clocktest.Start},
		Files: []backup.File{{Name: backupName, At: clocktest.Start, Size: 8, Key: store.Fingerprint{1}}},
		Disks: []backup.Disk{{Dir: "/media/USB", Free: 16e9}},
	}}}

	return func(c *httpapi.Config) {
		if !s.hasGate {
			c.Demo = nil
		}
		c.Accounts, c.Budget = nil, time.Minute
		c.Exports, c.Backups = &fakeExports{}, newBackups(keeper)
		c.Jobs = promptJobs{&fakeJobs{api: func() *httpapi.API { return s.api }}}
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
	s.node.setUp(s.t, attendance.SetParams{Params: params})
}

func (s *livedSchool) addStaff() {
	hash, err := hashPassword()
	if err != nil {
		s.t.Fatal(err)
	}
	for i, name := range []string{"Sari", "Tono", "Umi", "Wati", "Yanto"} {
		s.node.setUp(s.t, attendance.PutUser{
			Name: name, Email: strings.ToLower(name) + "@sekolah.test", Role: attendance.Teacher, Active: new(true),
			PasswordHash: hash,
		})
		id := livedSubjectTeacher + i
		s.token[id] = signToken(bytes.Repeat([]byte{7}, 32), uint64(id), 0, 0, s.clock.Now().AddDate(0, 0, 29))
	}
	for i, kind := range []string{"front_desk", "principal", "counsellor"} {
		const duty = `{"user_id":%d,"kind":%q,"first":"2026-11-01","last":"2026-12-31"}`
		s.must(adminID, "POST /duties", fmt.Sprintf(duty, livedFrontDesk+i, kind))
	}
}

// importPupils imports the pupils in the order of their names, and adds the department of the staff as group 4. Each
// row is a file, because an import creates its people concurrently, and their ids would differ from run to run.
func (s *livedSchool) importPupils() {
	for i := range livedPupils {
		const list = "nama,nis,kelas,no hp ortu\n%c%cni Contoh,%d,X-%d,08100001%04d\n"
		class := livedClasses[i%len(livedClasses)]
		s.api.Jobs.(promptJobs).forget()
		file := fmt.Sprintf(list, 'A'+i/26, 'a'+i%26, 260000+i, class, i)
		s.must(adminID, "POST /imports?matches="+url.QueryEscape(`{"*":"new"}`), file, "Content-Type", "text/csv")
		s.pupils[class] = append(s.pupils[class], uint64(livedFirstPupil+i))
	}
	s.wantWords(adminID, "/admin/groups", "3 classes · 87 pupils")

	staff := []uint64{teacherID, livedSubjectTeacher, livedFrontDesk, livedPrincipal, livedClerk}
	s.node.setUp(s.t, attendance.PutGroup{Name: "Guru", Kind: attendance.Department, AddMembers: staff})
	s.setNonTeaching(livedClerk, true)
}

func (s *livedSchool) setUpSite(t *testing.T) {
	if s.hasGate {
		s.giveCard(aniID, aniCard)
		s.must(adminID, "PUT /bells", usualBells)
		s.form(adminID, "/admin/address", "method=duckdns&domain=contoh&secret=token-of-a-test", http.StatusSeeOther)
	} else {
		s.node.setUp(s.t, settings.Gate.Put(false))
	}
	s.must(adminID, "PATCH /schedules/1", `{`+weekFrom("2027-07-12", splitDay)+`}`) // So a version can be deleted.
	s.must(adminID, "POST /places", campus)
	s.setHome(forMembers)
	put, err := notices.SettingsItem(itemKeys).Put(notices.Settings{
		Enabled: true, Arrivals: true, Pause: time.Second, Language: notices.Indonesian, Gateway: s.site.gateway,
	})
	if err != nil {
		s.t.Fatal(err)
	}
	s.node.setUp(s.t, put)

	for _, pupil := range []uint64{aniID, budiID, citraID} {
		s.addGuardian(pupil, anisPhone)
	}
	s.node.setUp(s.t, attendance.PutFact{Content: anisLink})
	locked := attendance.Link{UserID: budiID, Change: attendance.LinkIssued, Secret: strings.Repeat("b", 26)}
	s.node.setUp(s.t, attendance.PutFact{Content: locked})
	stranger := s.newParent()
	for range attendance.MaxWrongTries {
		postPage(s.world, stranger.client, "/family", url.Values{"k": {locked.Code()}, "digits": {"0000"}})
	}

	s.form(adminID, printPage+"?user_id=3", "", http.StatusSeeOther)
	s.node.set(func(n *fakeNode) { n.listSignIns = true })
	s.want(s.signIn(emails[aniID], testPassword), http.StatusOK, "")
	s.awaitSignIns(t, 1)
	s.node.set(func(n *fakeNode) { n.listSignIns = false })
}

// liveDay lets some classes and the staff come, by a roll call or through the gate. With a gate, Ani is late and X-1
// has a lesson. Budi and the first imported pupil of each class are always missing.
func (s *livedSchool) liveDay(date string, classes ...int) {
	s.setClock(date, "06:50")
	s.arrive(livedSubjectTeacher, livedFrontDesk, livedPrincipal)
	if !s.hasGate {
		s.setClock(date, "07:20")
		for _, class := range classes {
			s.takeRoll(class, date)
		}
		return
	}

	for _, class := range classes {
		s.arrive(s.pupils[class][1:]...)
	}
	s.setClock(date, "07:20")
	s.arrive(aniID)
	s.setClock(date, "09:00")
	present, missing := s.pupils[1][2:], append([]uint64{budiID}, s.pupils[1][:2]...)
	lists := strings.ReplaceAll(fmt.Sprintf(`"present":%v,"missing":%v`, present, missing), " ", ",")
	s.must(livedSubjectTeacher, "POST /lessons", lessonBody(fmt.Sprintf(`"date":%q,%s`, date, lists)))
}

func (s *livedSchool) arrive(users ...uint64) {
	var all []attendance.Body
	for _, id := range users {
		all = append(all, attendance.CheckIn{UserID: id, Kind: attendance.In})
	}
	s.node.setUpAll(s.t, all...)
}

func (s *livedSchool) takeRoll(class int, date string) {
	path := fmt.Sprintf("/groups/%d/roll-call", class)
	roll := s.openRoll(adminID, path+"?all=true&date="+date).set(int(s.pupils[class][0]), "absent")
	if class == 1 {
		roll = roll.set(budiID, "absent")
	}
	s.form(adminID, path, roll.values.Encode(), http.StatusSeeOther)
}

// addRequests adds leave that is requested or approved, a trip, a correction, a holiday and a planned promotion.
func (s *livedSchool) addRequests() {
	s.request(aniID, "code=excused&first=2026-12-04&text=Acara")
	s.request(livedClerk, "kind=annual_leave&first=2026-12-07&last=2026-12-08&text=Umrah")
	today, ill := mustDay(s.t, livedToday), s.pupils[1][3]
	days := attendance.Dates{First: today - 1, Last: today + 1}
	trip := attendance.Note{Dates: days, Code: attendance.OnDuty, State: attendance.Approved, Text: "Lomba"}
	s.node.setUpAll(s.t,
		attendance.PutFact{Content: attendance.Note{
			UserID: ill, Dates: days, Code: attendance.Sick, State: attendance.Approved,
		}},
		attendance.PutBatch{Note: trip, Users: s.pupils[1][4:7]},
		attendance.PutFact{Content: attendance.Correction{
			UserID: aniID, Day: today - 1, Session: 1, In: attendance.Override{Set: true, At: 7 * 60}, Reason: "Lupa",
		}},
		attendance.PutFact{Content: attendance.SpecialDay{
			Name: "Natal", Dates: attendance.Dates{First: today + 23, Last: today + 23},
		}})
	s.must(adminID, "POST /groups/promote", `{"from":3,"graduate":true,"on":"2026-12-21"}`)
	joiner := s.pupils[2][len(s.pupils[2])-1] // The plan lacks her.
	s.must(adminID, "POST /groups/3/join", fmt.Sprintf(`{"users":[%d],"since":%q}`, joiner, livedToday))
}

// widenPermissions switches the wider permissions on, names a stand-in for X-2, and lets the teacher of X-1 request
// leave.
func (s *livedSchool) widenPermissions() {
	s.node.setUp(s.t, settings.WiderPermissions.Put(true))
	const duty = `{"user_id":%d,"kind":"stand_in","group_id":2,"first":%q,"last":%q}`
	s.must(livedPrincipal, "POST /duties", fmt.Sprintf(duty, livedSubjectTeacher, livedYesterday, livedToday))
	s.request(teacherID, "code=sick&first=2026-12-04")
}

// addMessages adds messages of today and yesterday: sent, failed and waiting ones.
func (s *livedSchool) addMessages() {
	s.node.setUp(s.t, keepsOpenItems)
	s.addNotice(livedYesterday, budiID, attendance.NoticeSent, "")
	s.addNotice(livedYesterday, citraID, attendance.NoticeFailed, "number")
	s.addNotice(livedToday, budiID, attendance.NoticeFailed, "number")
	s.addNotice(livedToday, citraID, attendance.NoticeWaiting, "")
}

// addGateTrouble adds an unknown card, a check-in from bed, two that suggest an outage, and a machine with old lines.
func (s *livedSchool) addGateTrouble() {
	s.do(deviceID, "POST", "/api/v1/checkins", `{"type":"in","card":"0012345678"}`)
	s.must(citraID, "POST /checkins", `{"type":"in",`+inBed+`}`)
	claim := fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q}`, local(livedToday, "06:55"))
	for _, id := range []int{teacherID, livedClerk} {
		s.must(id, "POST /checkins", claim)
	}

	server := httptest.NewServer(http.HandlerFunc(s.api.ServeMachine))
	s.t.Cleanup(server.Close)
	w := wall{school: s.school, Machine: &machinetest.Machine{URL: server.URL, Serial: serial}}.add()
	w.setPIN(budiID, "14")
	w.touch(tuesday, "06:55", "14")
	w.touch(livedToday, "06:56", "99")
	w.upload()
	w.touch(livedToday, "06:57", "14")
	s.usbFile = w.AGL()
}

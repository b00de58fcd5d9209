package notices

import (
	"cmp"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/incomplete"
)

// never is the time of what does not happen.
const never = attendance.MaxMillis

// world is one school day as it really goes. It asks hadir nothing about a child: it moves the children, and notes what
// the gates and the teachers have passed on.
type world struct {
	*school
	random     *rand.Rand
	isOrdinary bool // nothing fails, and one pupil of each class is missing
	sessions   []attendance.Hours
	admin      uint64
	children   []*child
	doors      []*door
	agenda     []happening
	busyUntil  attendance.Millis // the senders run at each beat until then
	story      []string

	post *post
}

// happening is something that the day has in store.
type happening struct {
	at attendance.Millis
	do func()
}

// child is the truth about a pupil. Its arrays are by session, counted from 0.
type child struct {
	id, class  uint64
	door       *door
	stays      []attendance.Span // at school
	excused    bool              // for the whole day, or the guardian has asked for that
	dueLater   bool              // leave until 10:00
	isNew      bool              // she has no PIN yet
	walkedPast [2]bool           // she came on time while her gate had no power, or without a PIN

	// passedAt is when the child first left a line at a gate for the session, and missedAt when a roll call marked the
	// child absent. Each is never until then.
	passedAt, missedAt [2]attendance.Millis
	// hasArrival reports whether hadir has received an arrival or a present mark, so that the attendance code is not A.
	hasArrival [2]bool
}

func (c *child) isAtSchool(at attendance.Millis) bool {
	return slices.ContainsFunc(c.stays, func(s attendance.Span) bool { return s.From <= at && at < s.Until })
}

// door is a gate. It keeps its lines while it is cut off, and reads none while it is dark.
type door struct {
	id      uint64
	node    int
	isUSB   bool
	cutOff  attendance.Span
	dark    attendance.Span
	started attendance.Millis // 0 after a machine has reported its start
	waiting []line
}

// line is one use of a gate.
type line struct {
	child   *child
	at      attendance.Millis
	button  attendance.Kind
	session int
	leaves  bool // the child is going home at noon
}

func newWorld(t *testing.T, seed uint64, answers answers) *world {
	w := &world{random: rand.New(rand.NewPCG(seed, 62)), isOrdinary: seed%5 == 0}
	w.sessions = []attendance.Hours{attendance.NewHours(7*60, 12*60)}
	if w.chance(35) {
		w.sessions = append(w.sessions, attendance.NewHours(13*60, 16*60))
	}
	w.school = newSchool(t, w.sessions...)
	w.Clock.Set(w.at("-67:00").Time()) // Friday at 05:00
	w.configure(func(m *Settings) {
		m.Pause = DefaultPause
		m.Texts = Texts{Absent: "absent {name}", Late: "late {name}", Retraction: "retraction {name} {status}"}
	})

	w.admin = w.addAdministrator()
	w.addDoors()
	w.addChildren()
	w.addNewcomer()
	w.liveFriday()

	w.post = newPost(w, answers)
	for _, c := range w.children {
		w.planDay(c)
	}
	if !w.isOrdinary {
		w.planFaults()
		w.planTeachers()
		w.planDormitory()
	}
	return w
}

func (w *world) chance(percent int) bool { return w.random.IntN(100) < percent }

// between returns a random time of Monday.
func (w *world) between(from, until string) attendance.Millis {
	return w.at(from) + w.upTo(w.at(until)-w.at(from))
}

// upTo returns a random duration in whole seconds.
func (w *world) upTo(limit attendance.Millis) attendance.Millis {
	return attendance.Millis(w.random.Int64N(int64(limit/second))) * second
}

// outageLength returns some minutes, some hours, or most of the day.
func (w *world) outageLength() attendance.Millis {
	return w.upTo([]attendance.Millis{5 * minute, 2 * hour, 12 * hour}[w.random.IntN(3)])
}

func (w *world) minuteOf(m attendance.Minute) attendance.Millis { return w.zone.At(w.monday, m) }

func (w *world) plan(at attendance.Millis, do func()) { w.agenda = append(w.agenda, happening{at, do}) }

// tell adds a line to the story, which a failed test prints.
func (w *world) tell(format string, args ...any) {
	w.story = append(w.story, w.clockOf(w.Now())+" "+fmt.Sprintf(format, args...))
}

func (w *world) clockOf(at attendance.Millis) string {
	return (at - w.zone.Start(w.monday)).Time().UTC().Format("15:04:05")
}

// addDoors adds a kiosk, and a machine that may have no network.
func (w *world) addDoors() {
	kiosk := attendance.PutToken{Name: "Kiosk", Hash: make([]byte, 32), Scope: attendance.KioskScope}
	hash := attendance.MachineHash("SN1")
	machine := attendance.PutToken{
		Name: "Machine", Hash: hash[:], Scope: attendance.MachineScope, Serial: "SN1", OwnDirection: true,
	}
	w.doors = []*door{
		{id: w.Do(kiosk).ID, node: w.random.IntN(2)},
		{id: w.Do(machine).ID, node: w.random.IntN(2), isUSB: !w.isOrdinary && w.chance(15)},
	}
}

// addChildren assigns each pupil a number for the gates, and a gate. Few pupils or many of a class use the machine.
func (w *world) addChildren() {
	share := [2]int{w.random.IntN(3) * 15, w.random.IntN(5) * 20}
	var numbers []attendance.Body
	for _, id := range allBut() {
		c := &child{id: id, class: (id-1)/classSize + 1, door: w.doors[0]}
		c.passedAt = [2]attendance.Millis{never, never}
		c.missedAt = c.passedAt
		if w.chance(share[c.class-1]) {
			c.door = w.doors[1]
		}
		w.children = append(w.children, c)
		numbers = append(numbers, attendance.PutUser{UserID: id, Identifiers: []attendance.Identifier{c.badge()}})
	}
	w.Do(numbers...)
}

// addNewcomer adds a pupil without a PIN to the first class of some schools.
func (w *world) addNewcomer() {
	if w.isOrdinary || !w.chance(30) {
		return
	}
	c := &child{id: w.AddUser(fmt.Sprint("p", w.Meta().NextUser), attendance.Student), class: 1, door: w.doors[0]}
	c.isNew, c.passedAt = true, [2]attendance.Millis{never, never}
	c.missedAt = c.passedAt
	w.children = append(w.children, c)
	w.Do(attendance.PutGroup{GroupID: c.class, AddMembers: []uint64{c.id}})
	w.Put(attendance.Guardian{UserID: c.id, Phone: phoneOf(c.id)})
}

func (c *child) badge() attendance.Identifier {
	return attendance.Identifier{Kind: attendance.MachinePIN, Value: strconv.FormatUint(c.id, 10)}
}

// liveFriday lets all children use their gates on the school day before.
func (w *world) liveFriday() {
	w.jump("-65:00")
	for _, d := range w.doors {
		var lines []line
		for _, c := range w.children {
			if c.door == d && !c.isNew {
				lines = append(lines, line{child: c, at: w.Now() - 10*second, button: attendance.In})
			}
		}
		w.upload(d, lines)
		d.started = w.Now() - hour
		if !d.isUSB { // It stays on until Monday.
			w.nodes[d.node].devices.NoteStart(d.id, d.started, w.at("06:00"))
		}
	}
}

// luck returns a number below 100 that decides about a child. On an ordinary day it is 99, unless the child's place in
// its class has another.
func (w *world) luck(c *child, ordinary map[uint64]int) int {
	if !w.isOrdinary {
		return w.random.IntN(100)
	}
	if luck, has := ordinary[c.id%classSize]; has {
		return luck
	}
	return 99
}

// planDay decides what a child does.
func (w *world) planDay(c *child) {
	luck := w.luck(c, map[uint64]int{1: 0, 2: 10}) // The first pupil of a class is missing, and the second is sick.
	arrival, button := w.between("06:30", "07:05"), attendance.In
	switch {
	case luck < 10:
		return
	case luck < 16:
		w.giveLeave(c, attendance.Note{Code: attendance.Sick, State: attendance.Approved})
		return
	case luck < 18:
		w.giveLeave(c, attendance.Note{Code: attendance.Sick, State: attendance.Requested, ByGuardian: true})
		return
	case luck < 22:
		until := attendance.Bound{Set: true, At: 10 * 60}
		w.giveLeave(c, attendance.Note{Code: attendance.Excused, State: attendance.Approved, Until: until})
		if w.chance(30) {
			return
		}
		arrival = w.between("09:30", "10:30")
	case luck < 26:
		arrival = w.between("07:15", "08:00")
	case luck < 31: // These come while their messages leave.
		arrival = w.between("07:59", "08:04")
	case luck < 34:
		arrival = w.between("08:04", "09:00")
	case luck < 38:
		button = attendance.Out
	case luck < 41: // The card is at home.
		c.stays = append(c.stays, attendance.Span{From: arrival, Until: never})
		return
	}

	w.pass(line{child: c, at: arrival, button: button})
	c.stays = append(c.stays, attendance.Span{From: arrival, Until: never})
	if len(w.sessions) > 1 {
		w.planNoon(c)
	} else if !w.isOrdinary && arrival < w.at("09:00") && w.chance(5) {
		w.planExitPass(c)
	}
}

// planExitPass lets a child leave with a pass from 10:00 to 11:00.
func (w *world) planExitPass(c *child) {
	pass := attendance.Note{
		UserID: c.id, Dates: attendance.Dates{First: w.monday, Last: w.monday}, Code: attendance.Excused,
		Reason: attendance.Permit, State: attendance.Approved,
		From: attendance.Bound{Set: true, At: 10 * 60}, Until: attendance.Bound{Set: true, At: 11 * 60},
	}
	w.plan(w.at("10:00"), func() {
		w.tell("p%d has an exit pass", c.id)
		w.Put(pass)
	})
	w.pass(line{child: c, at: w.at("10:10"), button: attendance.Out, leaves: true})
	w.pass(line{child: c, at: w.at("10:55"), button: attendance.In})
}

// planDormitory lets a dormitory, in some schools, mark its five boarders present before school.
func (w *world) planDormitory() {
	if !w.chance(25) {
		return
	}
	boarders := allBut()[:5]
	dormitory := w.AddGroup("Asrama", attendance.Department, boarders)
	w.plan(w.at("06:05"), func() {
		roll := attendance.PutRoll{Seq: w.Meta().Seq, Reason: "roll call"}
		roll.Call = attendance.RollCall{GroupID: dormitory, Day: w.monday, Session: 1, ByName: true, IsObserved: true}
		for _, id := range boarders {
			roll.Observations.Added = append(roll.Observations.Added, attendance.Observation{
				UserID: id, Day: w.monday, Session: 1, Saw: attendance.Present, At: w.Now(), GroupID: dormitory,
			})
		}
		w.tell("the dormitory has all its boarders")
		w.Do(roll)
	})
}

// planNoon decides whether a child stays for the second session, goes home for lunch, or goes home for good.
func (w *world) planNoon(c *child) {
	luck := w.luck(c, map[uint64]int{3: 0}) // One pupil of a class stays.
	if luck < 25 {
		return
	}

	c.stays[0].Until = w.between("12:00", "12:10")
	if luck < 28 { // The child slips away, and hadir cannot know.
		return
	}
	w.pass(line{child: c, at: c.stays[0].Until, button: attendance.Out, leaves: true})
	if luck < 35 {
		return
	}

	back := line{child: c, at: w.between("12:40", "13:05"), button: attendance.In, session: 1}
	if luck < 40 {
		back.button = attendance.Out
	}
	w.pass(back)
	c.stays = append(c.stays, attendance.Span{From: back.at, Until: never})
}

func (w *world) giveLeave(c *child, n attendance.Note) {
	n.UserID, n.Dates = c.id, attendance.Dates{First: w.monday, Last: w.monday}
	c.excused, c.dueLater = !n.Until.Set, n.Until.Set
	w.plan(w.between("06:00", "07:30"), func() {
		w.tell("p%d has a note: %s, %s, for some hours %t", c.id, n.Code, n.State, c.dueLater)
		w.Put(n)
	})
}

func (w *world) pass(l line) {
	w.plan(l.at, func() {
		if l.child.isNew || l.child.door.dark.Has(l.at) {
			w.tell("p%d walks past gate %d", l.child.id, l.child.door.id)
			isOnTime := l.at < w.minuteOf(w.sessions[l.session].LateFrom())
			l.child.walkedPast[l.session] = l.child.walkedPast[l.session] || (isOnTime && !l.leaves)
			return
		}
		w.tell("p%d presses %s at gate %d", l.child.id, l.button, l.child.door.id)
		l.child.door.waiting = append(l.child.door.waiting, l)
		if !l.leaves {
			l.child.passedAt[l.session] = min(l.child.passedAt[l.session], l.at)
		}
	})
}

// planFaults cuts gates off or takes their power, and kills leaders.
func (w *world) planFaults() {
	for _, d := range w.doors {
		switch {
		case d.isUSB && w.chance(70):
			w.plan(w.between("08:05", "11:00"), func() { w.empty(d, len(d.waiting)) })
		case !d.isUSB && w.chance(30):
			d.cutOff.From = w.between("06:00", "08:02")
			d.cutOff.Until = d.cutOff.From + w.outageLength()
			w.tell("gate %d will be cut off from %s to %s", d.id, w.clockOf(d.cutOff.From), w.clockOf(d.cutOff.Until))
		case !d.isUSB && w.chance(25):
			d.dark.From = w.between("06:00", "07:30")
			d.dark.Until = d.dark.From + 3*minute + w.outageLength()
			w.tell("gate %d will be dark from %s to %s", d.id, w.clockOf(d.dark.From), w.clockOf(d.dark.Until))
			w.plan(d.dark.Until, func() { d.started = w.Now() })
		}
	}
	if w.chance(20) {
		w.plan(w.between("07:55", "08:05"), w.killLeader)
	}
}

// killLeader stops the leader for some minutes. It may return as a new server, which has heard no gate.
func (w *world) killLeader() {
	dead := w.nodes[w.leader]
	if w.nodes[1-w.leader].isDown {
		return
	}
	w.tell("%s is killed", dead.name)
	dead.isDown, w.reasons = true, incomplete.NodeAway
	w.elect(1 - w.leader)

	isNew := w.chance(30)
	w.plan(w.Now()+w.upTo(10*minute), func() {
		w.tell("%s is back, as a new server %t", dead.name, isNew)
		if isNew {
			dead.devices = activity.OpenDevices(dead, slog.New(slog.DiscardHandler), "", 0)
		}
		dead.restart()
		w.reasons = 0
	})
}

// planTeachers lets some teachers take the roll call, before the cut-off or after it.
func (w *world) planTeachers() {
	for class := uint64(1); class <= 2; class++ {
		for session, h := range w.sessions {
			if w.chance(45) {
				w.plan(w.minuteOf(h.Start)+10*minute+w.upTo(2*hour), func() { w.takeRoll(class, session) })
			}
		}
	}
}

// takeRoll marks the children of a class who are in the room present, and the others absent.
func (w *world) takeRoll(class uint64, session int) {
	roll := attendance.PutRoll{Seq: w.Meta().Seq, Reason: "roll call"}
	roll.Call = attendance.RollCall{
		GroupID: class, Day: w.monday, Session: uint8(session + 1), ByName: true, IsObserved: true,
	}
	for _, c := range w.children {
		if c.class != class || (c.isAtSchool(w.Now()) && c.hasArrival[session]) {
			continue
		}

		o := attendance.Observation{UserID: c.id, Day: w.monday, Session: roll.Call.Session, GroupID: class}
		o.At = w.Now()
		if c.isAtSchool(w.Now()) {
			o.Saw, c.hasArrival[session] = attendance.Present, true
		} else {
			o.Saw, c.missedAt[session] = attendance.Absent, w.Now()
			roll.Call.Missing = append(roll.Call.Missing, c.id)
		}
		roll.Observations.Added = append(roll.Observations.Added, o)
	}
	w.tell("the roll of class %d in session %d misses %v", class, session+1, roll.Call.Missing)
	w.Do(roll)
}

// call lets a gate that can reach its server report, and send a few of its lines.
func (w *world) call(d *door) {
	if d.isUSB || d.cutOff.Has(w.Now()) || d.dark.Has(w.Now()) || w.nodes[d.node].isDown {
		return
	}
	devices := w.nodes[d.node].devices
	devices.Note(d.id, w.Now())
	if d.started != 0 {
		devices.NoteStart(d.id, d.started, w.Now())
	}
	if d != w.doors[0] { // Only a kiosk repeats that report.
		d.started = 0
	}
	w.empty(d, min(len(d.waiting), 4))
}

// empty passes the oldest lines of a gate to hadir.
func (w *world) empty(d *door, count int) {
	lines := d.waiting[:count]
	d.waiting = d.waiting[count:]
	w.upload(d, lines)

	for _, l := range lines {
		c := l.child
		if w.Now()-l.at > activity.MaxDelay {
			w.tell("hadir gets the line of p%d from %s", c.id, w.clockOf(l.at))
		}
		c.hasArrival[l.session] = c.hasArrival[l.session] || l.button == attendance.In
	}
}

// upload proposes lines as the server of a gate does, or as the import of a file.
func (w *world) upload(d *door, lines []line) {
	if len(lines) == 0 {
		return
	}
	w.busyUntil = max(w.busyUntil, w.Now()+minute)
	if d.isUSB {
		w.importFile(d, lines)
		return
	}

	devices := w.nodes[d.node].devices
	devices.Note(d.id, w.Now())
	var all []attendance.Body
	for _, l := range lines {
		all = append(all, attendance.CheckIn{
			Badge: l.child.badge(), Kind: l.button, ClientTime: l.at, ClaimTrusted: true,
		})
		if w.Now()-l.at > activity.MaxDelay {
			devices.NoteBacklog(d.id, w.Now())
		} else {
			devices.NoteFresh(d.id, w.Now())
		}
	}
	w.DoAs(attendance.Principal{Kind: attendance.DevicePrincipal, ID: d.id}, all...)
}

func (w *world) importFile(d *door, lines []line) {
	var file []attendance.MachineLine
	for _, l := range lines {
		wall := l.at + attendance.Millis(w.zone.Offset(l.at).Duration().Milliseconds())
		file = append(file, attendance.MachineLine{PIN: l.child.badge().Value, Wall: wall, Kind: l.button})
	}
	w.Do(attendance.Audit{Action: "machine.file_uploaded", Subject: "Machine"})
	w.DoAs(attendance.Principal{Kind: attendance.DevicePrincipal, ID: d.id}, attendance.Upload{Lines: file})
	w.Do(attendance.DecideLines{MachineID: d.id, Accept: true, Lines: file})
}

const (
	beat = 10 * second
	// idleStep is the time between two steps of the senders while nothing happens. Real senders step every two
	// seconds, which would make a thousand days too slow.
	idleStep = 5 * minute
)

// liveUntil lets the day go on.
func (w *world) liveUntil(end attendance.Millis) {
	for w.Now() < end {
		w.Clock.Set((w.Now() + beat).Time())
		slices.SortStableFunc(w.agenda, func(a, b happening) int { return cmp.Compare(a.at, b.at) })
		for len(w.agenda) > 0 && w.agenda[0].at <= w.Now() {
			next := w.agenda[0]
			w.agenda = w.agenda[1:]
			next.do()
			w.busyUntil = max(w.busyUntil, w.Now()+minute)
		}

		for _, d := range w.doors {
			w.call(d)
		}
		if w.isBusy() || w.Now()%idleStep == 0 {
			w.stepSenders()
		}
	}
}

// isBusy reports whether a cut-off has just passed, or something has just happened after the first one.
func (w *world) isBusy() bool {
	for _, h := range w.sessions {
		if since := w.Now() - w.minuteOf(h.AbsentFrom); since >= 0 && since < 5*minute {
			return true
		}
	}
	return w.Now() < w.busyUntil && w.Now() >= w.minuteOf(w.sessions[0].AbsentFrom)
}

// stepSenders runs each living node's watcher of the gates, and its sender until it wants to wait.
func (w *world) stepSenders() {
	for _, n := range w.nodes {
		if !n.isDown {
			w.Must(n.watcher.Step(w.T.Context()))
		}
		for steps := 0; !n.isDown; steps++ {
			wait, err := n.sender.step(w.T.Context())
			if (err != nil && !n.isDown) || steps > 1000 {
				w.T.Fatalf("the sender has failed at step %d: %v", steps, err)
			}
			if wait > 0 {
				break
			}
		}
	}
}

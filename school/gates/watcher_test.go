package gates

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// school has two classes of eight pupils, with hours from 07:00 to 14:00. The last pupil of each class is absent.
// The first class uses the gates "main" and "side", and the second class only "main".
type school struct {
	*schooltest.School
	zone    attendance.Zone
	pupils  [2][]uint64
	gates   map[string]*device
	devices *activity.Devices
	watcher *Watcher
	isAway  bool // a second node does not respond
}

// device is a kiosk or a machine.
type device struct {
	id        uint64
	isMachine bool
	onSince   attendance.Millis // 0 while it is off
	isOffline bool
	isSilent  bool // it does not report its start
	hasCalled bool // since its start
	unsent    []attendance.Body
}

func (s *school) Name() string                  { return "n1" }
func (*school) Answer(string, cluster.Answerer) {}

func (*school) Ask(context.Context, string, string, []byte) ([]byte, error) {
	return nil, cluster.ErrUnknownServer
}

func (s *school) Status() cluster.Status {
	status := cluster.Status{Node: "n1", Leader: "n1", Nodes: []cluster.NodeStatus{{Name: "n1", Reachable: true}}}
	if s.isAway {
		status.Nodes = append(status.Nodes, cluster.NodeStatus{Name: "n2"})
	}
	return status
}

func newSchool(t *testing.T, scope attendance.TokenScope) *school {
	s := &school{zone: attendance.DefaultParams().Zone, gates: make(map[string]*device)}
	s.School = schooltest.NewAt(t, s.zone.At(schooltest.Monday, 6*60).Time())
	for class := range s.pupils {
		for range 8 {
			id := s.Meta().NextUser
			user := attendance.PutUser{Name: fmt.Sprint("p", id), Role: attendance.Student, Active: new(true)}
			user.SetIdentifier(pinOf(id))
			s.pupils[class] = append(s.pupils[class], s.Do(user).ID)
		}
		s.AddGroup(fmt.Sprint("X-", class), attendance.Class, s.pupils[class])
	}
	day := []attendance.Hours{attendance.NewHours(7*60, 14*60)}
	s.AddSchedule(0, attendance.Week{day, day, day, day, day})

	for _, name := range []string{"main", "side", "spare"} {
		hash := sha256.Sum256([]byte(name))
		token := attendance.PutToken{Name: name, Hash: hash[:], Scope: scope}
		if scope == attendance.MachineScope {
			token.Serial = strings.ToUpper(name)
		}
		s.gates[name] = &device{id: s.Do(token).ID, isMachine: scope == attendance.MachineScope, onSince: s.Now()}
	}
	s.start()
	return s
}

func pinOf(pupil uint64) attendance.Identifier {
	return attendance.Identifier{Kind: attendance.MachinePIN, Value: strconv.FormatUint(pupil, 10)}
}

// start starts a node that has never heard a gate.
func (s *school) start() {
	log := slog.New(slog.DiscardHandler)
	s.devices = activity.OpenDevices(s, log, "", s.Now())
	s.watcher = &Watcher{Cluster: s.Cluster, Contacts: NewContacts(s, s.Clock, s.devices), Log: log}
	s.watcher.Node = s
}

// live runs a script. Its steps are separated by ";", and begin with their time, counted from Monday's midnight.
func (s *school) live(script string) {
	for step := range strings.SplitSeq(script, ";") {
		words := strings.Fields(step)
		var hours, minutes attendance.Minute
		_, err := fmt.Sscanf(words[0], "%d:%d", &hours, &minutes)
		s.Must(err)
		at := s.zone.At(schooltest.Monday, hours*60+minutes)
		if slices.Contains(words, "unwatched") { // The server is off until then.
			s.Clock.Set(at.Time())
		}
		s.runUntil(at)
		if len(words) > 2 {
			s.do(words[1], s.gates[words[2]])
		}
	}
}

func (s *school) do(verb string, d *device) {
	switch verb {
	case "off":
		d.onSince = 0
	case "on":
		d.onSince, d.hasCalled = s.Now(), false
	case "offline", "online":
		d.isOffline = verb == "offline"
	case "mute":
		d.isSilent = true
	case "most": // All but the last two of each class arrive.
		s.read(d, slices.Concat(s.pupils[0][:6], s.pupils[1][:6])...)
	case "early": // Half of each class arrives.
		s.read(d, slices.Concat(s.pupils[0][:4], s.pupils[1][:4])...)
	case "rest":
		s.read(d, slices.Concat(s.pupils[0][4:], s.pupils[1][4:])...)
	case "four", "five": // Of the rest, the first two of each class arrive, and perhaps one more.
		some := slices.Concat(s.pupils[0][4:6], s.pupils[1][4:6])
		if verb == "five" {
			some = append(some, s.pupils[0][6])
		}
		s.read(d, some...)
	case "one":
		s.read(d, s.pupils[0][6])
	case "out": // A pupil presses the wrong button.
		scan := attendance.CheckIn{Badge: pinOf(s.pupils[0][6]), Kind: attendance.Out}
		scan.ClientTime, scan.ClaimTrusted = s.Now(), true
		d.unsent = append(d.unsent, scan)
		s.call(d)
	case "excuse":
		days := attendance.Dates{First: s.Today(), Last: s.Today()}
		s.Put(attendance.Note{UserID: s.pupils[0][6], Dates: days, Code: attendance.Sick, State: attendance.Approved})
	case "phone":
		s.Do(attendance.CheckIn{UserID: s.pupils[0][6], Kind: attendance.In})
	case "lose":
		s.isAway = true
	case "replace":
		s.start()
	default:
		s.T.Fatalf("unknown step %q", verb)
	}
}

func (s *school) read(d *device, pupils ...uint64) {
	for _, id := range pupils {
		arrival := attendance.CheckIn{Badge: pinOf(id), Kind: attendance.In, ClientTime: s.Now(), ClaimTrusted: true}
		d.unsent = append(d.unsent, arrival)
	}
	s.call(d)
}

// runUntil lets the gates call each minute. The watcher rests from noon until 05:00, to keep the test quick.
func (s *school) runUntil(end attendance.Millis) {
	for s.Now() < end {
		s.Clock.Advance(time.Minute)
		for _, d := range s.gates {
			s.call(d)
		}
		if _, minute := s.zone.Day(s.Now()); 5*60 <= minute && minute <= 12*60 {
			s.Must(s.watcher.Step(s.T.Context()))
		}
	}
}

// call lets a device that can reach the node report, and deliver its check-ins.
func (s *school) call(d *device) {
	if d.onSince == 0 || d.isOffline {
		return
	}
	s.devices.Note(d.id, s.Now())
	switch {
	case d.isMachine && !d.hasCalled:
		s.devices.NoteStart(d.id, s.Now(), s.Now())
	case !d.isMachine && !d.isSilent:
		s.devices.NoteStart(d.id, d.onSince, s.Now())
	}
	if len(d.unsent) > 0 {
		s.DoAs(attendance.Principal{Kind: attendance.DevicePrincipal, ID: d.id}, d.unsent...)
	}
	d.unsent, d.hasCalled = nil, true
}

// codes returns today's attendance code of the last pupil of each class.
func (s *school) codes() string { return s.codesOn(s.Today()) }

func (s *school) codesOn(day attendance.Day) (text string) {
	_, err := s.Read(s.T.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
		all, err := tx.Turnouts(day.Only(), s.Now()).Codes([]uint64{s.pupils[0][7], s.pupils[1][7]})
		if err != nil {
			return err
		}
		for _, j := range all {
			text += map[attendance.Code]string{attendance.Absent: "A", attendance.Unknown: "?"}[j.Codes[0][0]]
		}
		return nil
	})
	s.Must(err)
	return text
}

func TestSilenceProvesNoAbsence(t *testing.T) {
	t.Parallel()
	const (
		morning = "06:45 most main; "
		monday  = "06:45 most main; 06:46 one side; "
	)
	for _, c := range []struct{ name, script, want string }{
		{"nothing fails", morning + "08:01", "AA"},
		{"the gate fails", morning + "06:50 off main; 08:01", "??"},
		{"it returns after the cut-off", morning + "06:50 off main; 08:05 on main; 08:30", "??"},
		{"it returns in time", morning + "06:50 off main; 06:55 on main; 08:01", "??"},
		{"it fails within the tolerance", morning + "07:09 off main; 08:01", "??"},
		{"it restarts within two minutes", morning + "06:50 off main; 06:51 on main; 08:01", "AA"},
		{"it is switched off after the tolerance", morning + "07:12 off main; 08:01", "AA"},
		{"the server loses power, too", morning + "06:50 off main; 07:30 on main unwatched; 08:01", "??"},
		{"only the server loses power", morning + "07:30 unwatched; 08:01", "AA"},

		{"it is offline", morning + "06:50 offline main; 06:55 one main; 08:01", "??"},
		{"it has delivered", morning + "06:50 offline main; 06:55 one main; 08:05 online main; 08:10", "AA"},
		{"it had nothing to deliver", morning + "06:50 offline main; 08:05 online main; 08:10", "AA"},
		{"it has delivered on the next day", morning + "06:50 offline main; 29:00 online main; 30:45 most main; 32:01",
			"AA"},
		{"it was offline, and then failed",
			morning + "06:50 offline main; 06:55 one main; 06:56 off main; 08:05 on main; 08:05 online main; 08:10",
			"??"},

		{"a spare is off", morning + "06:50 off spare; 08:01", "AA"},
		{"a gate of one class fails", monday + "06:50 off side; 08:01", "?A"},
		{"a usual gate is dark all morning", monday + "15:00 off side; 30:45 most main; 32:01", "?A"},
		{"it is dark after a weekend",
			"102:45 most main; 102:46 one side; 111:00 off side; 174:45 most main; 176:01", "?A"},
		{"it is off for a weekend only",
			"102:45 most main; 111:00 off main; 174:20 on main; 174:45 most main; 176:01", "AA"},
		{"it fails twice in a morning",
			morning + "06:48 off main; 06:52 on main; 07:05 off main; 07:40 on main; 08:01", "??"},
		{"it is dark for a second day", monday + "15:00 off side; 30:45 most main; 54:45 most main; 56:01", "AA"},
		{"the gate is switched on every morning", monday + "15:00 off main; 30:30 on main; 30:45 most main; 32:01",
			"AA"},

		{"it sleeps before the pupils come",
			monday + "29:35 one main; 29:40 off main; 30:10 on main; 30:45 most main; 32:01", "?A"},
		{"it returns shortly before the second class", "06:30 one main; 06:33 off main; 06:50 on main; " +
			"06:55 most main; 08:01", "??"},
		{"its only scan before the failure is a check-out",
			"06:30 out main; 06:44 off main; 06:48 on main; 06:55 most main; 08:01", "??"},
		{"it sleeps shortly before they usually come",
			monday + "30:20 one main; 30:22 off main; 30:40 on main; 31:30 most main; 32:01", "??"},
		{"it sleeps while they usually come",
			monday + "29:35 one main; 29:40 off main; 30:50 on main; 30:55 most main; 32:01", "??"},

		{"a replaced node deletes nothing", morning + "06:50 off main; 07:30 replace main; 07:40 on main; 08:30", "??"},
		{"a lost node deletes nothing", morning + "06:50 offline main; 07:00 lose main; 07:30 online main; 08:30",
			"??"},
		{"a lost node adds nothing after the cut-off",
			morning + "06:50 off main; 08:01 lose main unwatched; 08:30", "AA"},
	} {
		for _, scope := range []attendance.TokenScope{attendance.KioskScope, attendance.MachineScope} {
			t.Run(fmt.Sprint(scope, ": ", c.name), func(t *testing.T) {
				t.Parallel()
				s := newSchool(t, scope)
				s.live(c.script)
				if got := s.codes(); got != c.want {
					t.Errorf("the absent pupils have %s, want %s", got, c.want)
				}
			})
		}
	}
}

func TestIdleGateProvesNoAbsence(t *testing.T) {
	t.Parallel()
	// On Tuesday, six of each class always come, which would prove the absence of the others.
	const monday = "06:40 early main; 07:00 rest main; "
	for _, c := range []struct{ name, script, want string }{
		{"its reader is unplugged", monday + "30:40 early main; 30:45 four main; 32:00", "??"},
		{"a week later", monday + "30:40 early main; 30:45 four main; 32:00; 200:00 unwatched; 200:05", "??"},
		{"it is plugged in again", monday + "30:40 early main; 30:45 four main; 31:05 early main; 32:00", "??"},
		{"three people are missing", monday + "30:40 early main; 30:45 five main; 32:00", "AA"},
		{"one of four is sick", monday + "30:40 early main; 30:45 four main; 31:30 excuse main; 32:00", "AA"},
		{"one of four uses her phone", monday + "30:40 early main; 30:45 four main; 31:00 phone main; 32:00", "??"},
		{"one of four comes late", monday + "30:40 early main; 30:45 four main; 31:50 one main; 32:00", "AA"},
		{"one of four takes another gate", monday + "30:40 early main; 30:45 four main; 31:00 one side; 32:00", "AA"},
		{"it works while they usually come",
			monday + "30:40 early main; 30:59 four main; 31:01 four main; 32:00", "AA"},
		{"it was only offline",
			monday + "30:40 early main; 30:45 four main; 30:50 offline main; 31:00 one main; 32:05 online main; 32:10",
			"AA"},
		{"it has delivered days later",
			monday + "30:40 early main; 30:45 four main; 30:50 offline main; 31:00 one main; 77:05 online main; 77:10",
			"AA"},
		{"it is still offline", monday + "30:40 early main; 30:45 four main; 30:50 offline main; 32:00", "??"},
		{"a note comes later", monday + "30:40 early main; 30:45 four main; 32:05 excuse main; 32:10", "??"},
	} {
		for _, scope := range scopes {
			t.Run(fmt.Sprint(scope, ": ", c.name), func(t *testing.T) {
				t.Parallel()
				s := newSchool(t, scope)
				s.live(c.script)
				if got := s.codesOn(schooltest.Monday + 1); got != c.want {
					t.Errorf("the absent pupils have %s, want %s", got, c.want)
				}
			})
		}
	}
}

func TestKioskWithoutAnUptimeIsEvaluatedByItsCheckIns(t *testing.T) {
	t.Parallel()
	const offline = "06:00 mute main; 06:45 most main; 06:50 offline main; "
	for script, want := range map[string]string{
		offline + "08:05 online main; 08:10":                 "??",
		offline + "06:55 one main; 08:05 online main; 08:10": "AA",
	} {
		s := newSchool(t, attendance.KioskScope)
		s.live(script)
		if got := s.codes(); got != want {
			t.Errorf("%s: the absent pupils have %s, want %s", script, got, want)
		}
	}
}

func TestOutageIsStoredOnce(t *testing.T) {
	t.Parallel()
	s := newSchool(t, attendance.KioskScope)
	s.live("06:45 most main; 06:50 off main")
	before := s.Meta().Seq
	s.live("09:00")
	if got := s.Meta().Seq - before; got != 1 {
		t.Errorf("%d events, want one for both classes", got)
	}
}

func TestMisdatedLinesProveNoAbsenceUntilTheyAreAccepted(t *testing.T) {
	t.Parallel()
	for accept, want := range map[bool]string{true: "AA", false: "?A"} {
		s := newSchool(t, attendance.MachineScope)
		s.live("06:45 most main; 06:50")
		side := s.gates["side"].id
		wall := s.Now() + attendance.Millis(s.zone.Offset(s.Now()).Duration().Milliseconds()) - attendance.DayMillis
		lines := []attendance.MachineLine{{PIN: pinOf(s.pupils[0][6]).Value, Wall: wall, Kind: attendance.In}}
		s.DoAs(attendance.Principal{Kind: attendance.DevicePrincipal, ID: side},
			attendance.Upload{Lines: lines, IsMisdated: true})
		s.live("08:01")
		if got := s.codes(); got != "?A" {
			t.Errorf("while the line waits, the absent pupils have %s, want ?A", got)
		}

		decision := attendance.DecideLines{MachineID: side, Lines: lines, Accept: accept}
		if accept {
			decision.Shift = attendance.DayMillis
		}
		s.Do(decision)
		s.live("08:03")
		if got := s.codes(); got != want {
			t.Errorf("accepted %t: the absent pupils have %s, want %s", accept, got, want)
		}
	}
}

func TestForgottenHandshakeDeletesNoOutage(t *testing.T) {
	t.Parallel()
	s := newSchool(t, attendance.MachineScope)
	s.live("06:45 most main; 06:50 off main; 08:05 on main; 10:00")

	// Another node has heard the machine before and after the power cut, but not its handshake.
	main, cut := s.gates["main"].id, s.zone.At(schooltest.Monday, 6*60+50)
	s.start()
	s.devices.NoteStart(main, cut-attendance.DayMillis, cut)
	for at := s.zone.At(schooltest.Monday, 8*60+6); at < s.Now(); at += 60_000 {
		s.devices.Note(main, at)
	}
	s.live("10:10")
	if got := s.codes(); got != "??" {
		t.Errorf("the absent pupils have %s, want ??", got)
	}
}

func TestScanThatSeemsToPrecedeAKiosksStartRefutesNothing(t *testing.T) {
	t.Parallel()
	s := newSchool(t, attendance.KioskScope)
	s.live("06:45 most main; 06:50 off main; 07:05")
	kiosk := s.gates["main"]
	s.read(kiosk, s.pupils[0][6])
	s.Clock.Advance(2 * time.Second)
	s.do("on", kiosk)
	s.live("08:01")
	if got := s.codes(); got != "??" {
		t.Errorf("the absent pupils have %s, want ??", got)
	}
}

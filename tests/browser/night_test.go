package browser_test

import (
	"encoding/binary"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// zoneAtHalfPastMidnight returns a time zone in which it is 00:30 now, and the environment that gives it to a demo.
func zoneAtHalfPastMidnight(t *testing.T) (*time.Location, []string) {
	const day, half = 24 * 60 * 60, 12 * 60 * 60
	offset := int32((day+half+30*60-time.Now().Unix()%day)%day - half)
	// A file in the format TZif, without transitions and with one offset.
	file := append([]byte("TZif"), make([]byte, 32)...)
	for _, n := range []int32{1, 4, offset} {
		file = binary.BigEndian.AppendUint32(file, uint32(n))
	}
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "Night"), append(file, "\x00\x00LOC\x00"...), 0o600))
	return time.FixedZone("Night", int(offset)), []string{"ZONEINFO=" + dir, "HADIR_TIME_ZONE=Night"}
}

// beginNight gives X-1 hours from 22:00 to 06:00. All but the first two of its pupils arrive yesterday at 21:55.
func (s *demo) beginNight(t *testing.T, yesterday time.Time) {
	type object = map[string]any
	const classSize = 34
	date, night := yesterday.Format(time.DateOnly), []object{{"start": "22:00", "end": "06:00"}}
	var schedule struct{ ID uint64 }
	var pupils []uint64
	for _, pupil := range s.students[:classSize] {
		pupils = append(pupils, pupil.ID)
	}
	week := [][]object{night, night, night, night, night, night, night}
	s.call(t, http.MethodPost, "/groups/1/join", object{"users": pupils, "since": date}, nil)
	s.call(t, http.MethodPost, "/schedules", object{"name": "Night", "since": date, "week": week}, &schedule)
	s.call(t, http.MethodPost, "/assignments", object{"group_id": 1, "schedule_id": schedule.ID, "since": date}, nil)

	at := time.Date(yesterday.Year(), yesterday.Month(), yesterday.Day(), 21, 55, 0, 0, yesterday.Location())
	s.passGate(t, at, pupils[2:])
}

// passGate delivers the arrivals of some pupils at an earlier time.
func (s *demo) passGate(t *testing.T, at time.Time, pupils []uint64) {
	var gate struct{ Token string }
	s.call(t, http.MethodPost, "/tokens", map[string]any{"name": "Gate"}, &gate)
	reader := s.admin
	reader.Token = gate.Token

	for _, id := range pupils {
		body := map[string]any{"user_id": id, "type": "in", "offline": true, "client_time": at.UTC()}
		must(t, reader.Call(within(t, 20*time.Second), http.MethodPost, "/api/v1/checkins", api.NewKey(), body, nil))
	}
}

func TestDesksShowTheRunningNightAfterMidnight(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	night, env := zoneAtHalfPastMidnight(t)
	s := startDemo(t, harness.DemoOptions{Env: env})
	defer s.Close()
	yesterday := time.Now().In(night).AddDate(0, 0, -1)
	s.beginNight(t, yesterday)
	session := "Session of " + yesterday.Format("Monday, 2 January 2006") + ", 22:00–06:00"
	sick, found := s.students[0], s.students[1]

	p := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	p.signIn(s.account(t, "admin"))
	p.open("/dashboard")
	p.awaitText("#summary", "32 of")
	p.awaitText("#summary .absent", "2")
	p.awaitText(".night", session+": X-1")
	p.open("/desk")
	p.click("#school > summary")
	p.awaitText("#school .present", "32 on time")
	p.awaitText("#school .absent", "2 absent")
	p.awaitText(".night", session+": X-1")

	p.open("/groups/1")
	p.awaitText(".night", session)
	p.awaitText("#figures", "2 absent")
	p.click(row("person", sick) + " button[value=sick]")
	p.awaitText("#figures", "1 absent")
	p.open("/groups/1/roll-call")
	p.click(fmt.Sprintf("[name='pick.%d']", found.ID))
	p.click(".roll button.main")
	p.awaitText("#figures", "33 on time")

	for pupil, want := range map[uint64]string{sick.ID: "sick", found.ID: "present"} {
		var days struct {
			Items []struct{ Sessions []struct{ Code string } }
		}
		const path = "/days?consistency=strong&user_id=%d&from=%s"
		s.call(t, http.MethodGet, fmt.Sprintf(path, pupil, yesterday.Format(time.DateOnly)), nil, &days)
		if got := fmt.Sprint(days.Items); got != "[{[{"+want+"}]} {[{not_yet}]}]" {
			t.Errorf("the running night and the next are %s, want %s and not_yet", got, want)
		}
	}
}

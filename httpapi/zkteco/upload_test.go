package zkteco_test

import (
	"crypto/rand"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/httpapi/zkteco"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

const (
	serial  = "ABC1234567"
	attlog  = "table=ATTLOG&Stamp=77"
	punches = "1\t2026-11-23 06:48:00\t0\n2\t2026-11-23 06:49:00\t0\n1\t2020-01-06 07:00:00\t0\n"
	events  = "time=2026-11-23 06:48:00\tpin=1\tevent=0\ntime=2026-11-23 06:49:00\tpin=2\tevent=0\n" +
		"time=2020-01-06 07:00:00\tpin=1\tevent=0\n"
)

// school has one machine, and two pupils with the PINs 1 and 2. An upload of punches or events leads to two check-ins
// and one line in the bundle.
type school struct {
	*schooltest.School
	queue    *schooltest.Queue
	handlers zkteco.Handlers
	machine  uint64
}

var discard = slog.New(slog.DiscardHandler)

func newSchool(base *schooltest.School) *school {
	s := &school{School: base, queue: base.Queue()}
	devices := activity.OpenDevices(s, discard, "", 0)
	checkIns := &checkin.Service{
		Queue: s.queue, Log: discard, Places: s.State.Places, Devices: devices, Count: func(string, bool) {},
	}
	config := machines.Config{Cluster: s.Cluster, CheckIns: checkIns, Devices: devices, Peers: s, Log: discard}
	s.handlers = zkteco.Handlers{Machines: machines.New(config), Devices: devices}

	for _, pin := range []string{"1", "2"} {
		pupil := attendance.PutUser{Name: "Pupil " + pin, Role: attendance.Student, Active: new(true)}
		pupil.SetIdentifier(attendance.Identifier{Kind: attendance.MachinePIN, Value: pin})
		s.Do(pupil)
	}
	hash := attendance.MachineHash(serial)
	token := attendance.PutToken{Name: "Gate", Hash: hash[:], Scope: attendance.MachineScope, Serial: serial}
	s.machine = s.Do(token).ID
	s.At(schooltest.Monday, "06:50")
	return s
}

// call sends a request of the machine, and returns the body of the response.
func (s *school) call(method, endpoint, query string, body io.Reader) (string, error) {
	routes := s.handlers.Routes()
	route := routes[slices.IndexFunc(routes, func(r auth.Route) bool { return r.Method == method })]
	config := web.Config{Clock: s.Clock, Rand: rand.Reader, Log: discard}
	response := httptest.NewRecorder()
	request := httptest.NewRequest(method, "/iclock/"+endpoint+"?SN="+serial+"&"+query, body)
	r := config.NewRequest(response, request, func(int) error { return nil })
	r.Match(map[string]string{"name": endpoint}, route.MaxBody)

	err := route.Do(&auth.Request{Request: r})
	if err != nil && strings.HasPrefix(response.Body.String(), "OK") {
		s.T.Errorf("response %q with error %v", response.Body, err)
	}
	return response.Body.String(), err
}

// upload sends a body. Without an error, the machine has received OK.
func (s *school) upload(query string, body io.Reader) error {
	s.T.Helper()
	response, err := s.call(http.MethodPost, "cdata", query, body)
	if err != nil {
		return err
	}
	if !strings.HasPrefix(response, "OK") {
		s.T.Errorf("response %q, want OK", response)
	}
	return nil
}

func (s *school) stored() (m store.Machine) {
	s.Must(s.State.View(func(tx *store.ReadTx) (err error) {
		m, err = tx.Machine(s.machine)
		return err
	}))
	return m
}

func (s *school) wantAllLines(when string) {
	s.T.Helper()
	if decided, bundled := len(s.CheckIns()), s.stored().Waiting; decided != 2 || bundled != 1 {
		s.T.Errorf("%s: %d check-ins and %d lines in the bundle, want 2 and 1", when, decided, bundled)
	}
}

// A machine never repeats lines for which it has received OK, or which precede the stored stamp.
func TestUploadLosesNoLineUnderEachFault(t *testing.T) {
	t.Parallel()
	for query, body := range map[string]string{attlog: punches, "table=rtlog": events} {
		t.Run(query, func(t *testing.T) {
			schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
				s := newSchool(base)
				var err error
				inject(func() { err = s.upload(query, strings.NewReader(body)) })
				if s.stored().Stamp != "" {
					s.wantAllLines("with a stored stamp")
				}
				s.queue.Drain()
				if err == nil {
					s.wantAllLines("after OK")
				}

				s.Must(s.upload(query, strings.NewReader(body)))
				s.wantAllLines("after a retry")
			})
		})
	}
}

func TestTruncatedUploadIsNotConfirmed(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	body := io.MultiReader(strings.NewReader(punches[:30]), iotest.ErrReader(io.ErrUnexpectedEOF))
	if err := s.upload(attlog, body); err == nil || s.stored().Stamp != "" {
		t.Errorf("error %v, stamp %q, want an error and no stamp", err, s.stored().Stamp)
	}
}

func TestUploadIsNotConfirmedWithDamagedRows(t *testing.T) {
	t.Parallel()
	const ahead = "1\t2026-11-23 09:00:00\t0\n"
	for name, tt := range map[string]struct{ bucket, body string }{
		"token":                      {"tokens", punches},
		"stamp":                      {"machines", punches},
		"holder of today's line":     {"users", punches},
		"holder of yesterday's line": {"users", "2\t2026-11-22 15:00:00\t1\n"},
		"line that came early":       {"bundles", ahead},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(schooltest.New(t))
			s.Must(s.upload(attlog, strings.NewReader(ahead)))
			s.At(schooltest.Monday, "09:00")
			s.Damage(tt.bucket)
			if err := s.upload(attlog, strings.NewReader(tt.body)); !errors.Is(err, store.ErrCorrupt) {
				t.Errorf("got %v, want ErrCorrupt", err)
			}
		})
	}
}

// doubtingNode is a node whose time is in doubt.
type doubtingNode struct{ access.Node }

func (n doubtingNode) Status() cluster.Status {
	status := n.Node.Status()
	status.Time.Doubt = "unknown"
	return status
}

func TestUploadIsNotConfirmedWhileTheTimeIsInDoubt(t *testing.T) {
	t.Parallel()
	base := schooltest.New(t)
	base.Cluster.Node = doubtingNode{base}
	if err := newSchool(base).upload(attlog, strings.NewReader(punches)); !errors.Is(err, problem.ErrTimeUnknown) {
		t.Errorf("got %v, want ErrTimeUnknown", err)
	}
}

func TestUploadWithTooManyLinesIsNotConfirmed(t *testing.T) {
	t.Parallel()
	body := strings.NewReader(punches + strings.Repeat("\n", attendance.MaxBundle))
	if err := newSchool(schooltest.New(t)).upload(attlog, body); !problem.IsCode(err, problem.CodeTooLarge) {
		t.Errorf("got %v, want %s", err, problem.CodeTooLarge)
	}
}

// Package zkteco speaks the push protocols (ADMS) of ZKTeco's machines, on a listener of its own. Package machines
// decides what becomes of their lines.
//
// A machine has one of two modes, and in each it repeats an upload until the response confirms it.
//
//	                  attendance (Attendance PUSH)    access control (Security PUSH)
//	after a start     GET cdata                       GET cdata, POST registry, POST push
//	check-ins         table ATTLOG                    tables rtlog and transaction, among other events
//	the whole memory  command CHECK, then stamp 0     command DATA QUERY, answered at querydata
//
// Fingerprints, faces and photos are discarded. The protocols have neither secret nor encryption, so the network has to
// keep others from the listener.
package zkteco

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/problem"
)

// Handlers serves the requests of machines.
type Handlers struct {
	Machines *machines.Machines
	Devices  *activity.Devices
}

// Limits of a request. A machine may send its whole memory at once, over a slow link.
const (
	maxBody     = 16 << 20
	bodyTimeout = time.Minute
)

// Routes returns the route table of the listener for machines.
func (h Handlers) Routes() []auth.Route {
	const path = "/iclock/{name}"
	public := access.Access{}.And(access.Guest) // serve identifies the machine
	return []auth.Route{
		{Method: http.MethodGet, Path: path, Access: public, Do: h.serve},
		{Method: http.MethodPost, Path: path, Access: public, Do: h.serve, MaxBody: maxBody},
	}
}

// serve responds to a known machine.
func (h Handlers) serve(r *auth.Request) (err error) {
	if h.Machines.Node.Status().Time.Doubt != "" {
		r.Header()["Date"] = nil
		return problem.ErrTimeUnknown
	}
	serial := r.HTTP.URL.Query().Get("SN")
	if attendance.CheckSerial(serial) != nil {
		return problem.InvalidQuery(invalid.New("SN", invalid.Malformed))
	}
	if r.Caller, err = h.Machines.Admit(r.Context(), serial, r.Address()); err != nil {
		return err
	}
	h.Devices.Note(r.Device.ID, attendance.MillisOf(r.Began))

	text, err := h.respond(r)
	if err != nil {
		return err
	}
	r.WriteWithin(web.ResponseTimeout)
	r.Header().Set("Date", h.Machines.Clock.Now().UTC().Format(http.TimeFormat)) // sets the clock of the machine
	return r.SendText(http.StatusOK, text)
}

// respond returns the text of a response.
func (h Handlers) respond(r *auth.Request) (string, error) {
	body, err := readBody(r)
	if err != nil {
		return "", err
	}
	name, _, _ := strings.Cut(r.Var("name"), ".") // some firmware appends .aspx
	switch {
	case name == "registry" || name == "push":
		return h.register(r, name, body)
	case name == "devicecmd":
		return "OK", h.confirm(r, body)
	case r.HTTP.Method == http.MethodPost:
		return h.receive(r, body)
	case name == "cdata":
		return h.handshake(r)
	case name == "getrequest":
		request, err := h.Machines.Command(r.Context(), r.Caller)
		if err != nil {
			return "", err
		}
		return command(request), nil
	case name == "rtdata":
		now, offset, err := readClock(r)
		if err != nil {
			return "", err
		}
		return clockText(now, offset), nil
	}
	return "OK", nil
}

func readBody(r *auth.Request) (string, error) {
	var body strings.Builder
	r.ReadWithin(bodyTimeout)
	if _, err := io.Copy(&body, r.HTTP.Body); err != nil {
		return "", web.BodyProblem(err)
	}
	r.ReadWithin(0)
	return body.String(), nil
}

// maxClockLag is how far this node's clock may be behind the replicated one when it sets that of a machine.
const maxClockLag attendance.Millis = 60_000

var errClockBehind = problem.New(problem.CodeNotReady,
	"The clock of this node is behind, and would set that of the machine.")

// readClock returns the time for a machine, and the offset of the site's time zone.
func readClock(r *auth.Request) (now time.Time, offset time.Duration, err error) {
	_, err = r.Read(cluster.Read{}, func(s *access.Scope) error {
		if s.Now() < s.Meta().Clock-maxClockLag {
			return errClockBehind
		}
		now, offset = s.Now().Time().UTC(), s.Params().Zone.Offset(s.Now()).Duration()
		return nil
	})
	return now, offset, err
}

// handshake returns the options of a machine.
func (h Handlers) handshake(r *auth.Request) (string, error) {
	now, offset, err := readClock(r)
	if err != nil {
		return "", err
	}
	if isAccessControl(r.HTTP.URL.Query()) {
		text := "registry=ok\n" + registryCode(r.Device.ID) + "\n" + accessOptions(r.Device.ID)
		return text, h.Machines.UseAccessControl(r.Context(), r.Caller)
	}
	stamp, err := h.Machines.Rewind(r.Context(), r.Caller)
	if err != nil {
		return "", err
	}
	return options(r.Device.Serial, usableStamp(stamp, now, offset), offset), nil
}

// register serves the two requests that follow the handshake in the mode for access control.
func (h Handlers) register(r *auth.Request, name, body string) (string, error) {
	if name == "push" {
		return accessOptions(r.Device.ID), nil
	}
	if strings.Contains(body, "DeviceType=att") {
		return registryCode(r.Device.ID), nil
	}
	return registryCode(r.Device.ID), h.Machines.UseAccessControl(r.Context(), r.Caller)
}

// confirm records the results of commands.
func (h Handlers) confirm(r *auth.Request, body string) error {
	for id, succeeded := range results(body) {
		if err := h.Machines.Confirm(r.Context(), r.Caller, id, succeeded); err != nil {
			return err
		}
	}
	return nil
}

// receive stores the check-ins of an upload, and discards the tables that have none.
func (h Handlers) receive(r *auth.Request, body string) (string, error) {
	query := r.HTTP.URL.Query()
	t := tableOf(query)
	now := attendance.MillisOf(r.Began)
	switch {
	case t.content == unknown && anyTime.MatchString(body):
		name := input.Shorten(t.name, attendance.MaxIdentifier)
		h.Machines.AddFindings(machines.Contact{Serial: r.Device.Serial, Table: machines.Finding{At: now, Text: name}})
		return "", problem.InvalidQuery(invalid.New("table", invalid.Unknown))
	case t.content == unknown || t.content == other:
		return t.receipt(body), nil
	case strings.Count(body, "\n") > attendance.MaxBundle:
		return "", problem.New(problem.CodeTooLarge, "The body has too many lines.")
	case t.content == punches:
		return t.receipt(body), h.upload(r, parse(body), query.Get("Stamp"))
	}

	lines, denied := parseEvents(body)
	if len(lines) > 0 || denied != "" {
		h.Machines.AddFindings(
			machines.Contact{Serial: r.Device.Serial, Denied: machines.Finding{At: now, Text: denied}},
		)
	}
	if err := h.upload(r, lines, ""); err != nil {
		return "", err
	}
	return t.receipt(body), h.Machines.UseAccessControl(r.Context(), r.Caller)
}

func (h Handlers) upload(r *auth.Request, lines []attendance.MachineLine, stamp string) error {
	if _, err := r.Read(cluster.Read{}, func(s *access.Scope) error {
		stamp = usableStamp(stamp, s.Now().Time().UTC(), s.Params().Zone.Offset(s.Now()).Duration())
		zone, now := s.Params().Zone, attendance.MillisOf(h.Machines.Clock.Now())
		isOld := func(l attendance.MachineLine) bool { return now-zone.Instant(l.Wall) > activity.MaxDelay }
		if slices.ContainsFunc(lines, isOld) { // also known lines: new ones may follow them
			h.Devices.NoteBacklog(r.Device.ID, now)
		}
		return nil
	}); err != nil {
		return fmt.Errorf("cannot read the time: %w", err)
	}
	return h.Machines.Upload(r.Context(), r.Caller, lines, stamp)
}

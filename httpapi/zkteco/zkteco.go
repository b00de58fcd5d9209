// Package zkteco serves the push protocols (ADMS) of ZKTeco attendance machines on a separate listener. It parses
// their uploads, and package machines turns the lines into check-ins.
//
// A machine repeats an upload until a response confirms it, so a failed request loses nothing. It runs in one of two
// modes:
//
//	                  attendance (Attendance PUSH)    access control (Security PUSH)
//	after a start     GET cdata                       GET cdata, POST registry, POST push
//	check-ins         table ATTLOG                    tables rtlog and transaction, among other events
//	the whole memory  command CHECK, then stamp 0     command DATA QUERY, answered at querydata
//
// A machine's memory is its log of check-ins. A stamp is a position in that log, from which the machine resumes.
//
// Fingerprints, faces and photos are discarded. The protocols are unauthenticated and unencrypted, so the network must
// keep untrusted clients away from the listener.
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

// serve identifies the machine, handles its request, and sends the response.
//
// A machine sets its clock from the Date header. While the cluster time is in doubt, serve therefore refuses every
// request and omits that header.
func (h Handlers) serve(r *auth.Request) error {
	if h.Machines.Node.Status().Time.Doubt != "" {
		r.Header()["Date"] = nil // This keeps net/http from adding the header.
		return problem.ErrTimeUnknown
	}
	if err := h.identify(r); err != nil {
		return err
	}
	h.Devices.Note(r.Device.ID, attendance.MillisOf(r.Began)) // Record that the machine is online.

	body, err := readBody(r)
	if err != nil {
		h.Machines.NoteBacklog(r.Device.Serial) // The machine sends those lines again.
		return err
	}
	response, err := h.dispatch(r, body)
	if err != nil {
		return err
	}

	r.WriteWithin(web.ResponseTimeout)
	r.Header().Set("Date", h.Machines.Clock.Now().UTC().Format(http.TimeFormat))
	return r.SendText(http.StatusOK, response)
}

// identify sets r.Caller to the machine with the request's serial number, or returns an error if it is not admitted.
func (h Handlers) identify(r *auth.Request) (err error) {
	serial := r.HTTP.URL.Query().Get("SN")
	if attendance.CheckSerial(serial) != nil {
		return problem.InvalidQuery(invalid.New("SN", invalid.Malformed))
	}
	r.Caller, err = h.Machines.Admit(r.Context(), serial, r.Address())
	return err
}

// dispatch calls the handler of the requested endpoint, and returns the response body. At an unknown endpoint, a POST
// is treated as an upload, and a GET is acknowledged.
func (h Handlers) dispatch(r *auth.Request, body string) (string, error) {
	endpoint, _, _ := strings.Cut(r.Var("name"), ".") // Some firmware appends ".aspx".
	switch {
	case endpoint == "registry":
		return h.register(r, body)
	case endpoint == "push":
		return accessOptions(r.Device.ID), nil
	case endpoint == "devicecmd":
		return h.confirm(r, body)
	case r.HTTP.Method == http.MethodPost:
		return h.receive(r, body)
	case endpoint == "cdata":
		return h.handshake(r)
	case endpoint == "getrequest":
		return h.nextCommand(r)
	case endpoint == "rtdata":
		return currentTime(r)
	}
	return "OK", nil
}

// nextCommand responds to a machine that polls for commands.
func (h Handlers) nextCommand(r *auth.Request) (string, error) {
	request, err := h.Machines.Command(r.Context(), r.Caller)
	if err != nil {
		return "", err
	}
	return command(request), nil
}

// currentTime responds to a machine that requests the time.
func currentTime(r *auth.Request) (string, error) {
	now, offset, err := readClock(r)
	if err != nil {
		return "", err
	}
	return clockText(now, offset), nil
}

// readBody reads the whole request body within bodyTimeout.
func readBody(r *auth.Request) (string, error) {
	var body strings.Builder
	r.ReadWithin(bodyTimeout)
	if _, err := io.Copy(&body, r.HTTP.Body); err != nil {
		return "", web.BodyProblem(err)
	}
	r.ReadWithin(0)
	return body.String(), nil
}

// maxClockLag is how far this node's clock may lag behind the latest time in the replicated state, and still set a
// machine's clock.
const maxClockLag attendance.Millis = 60_000

var errClockBehind = problem.New(problem.CodeNotReady,
	"The clock of this node is behind, and would set that of the machine.")

// readClock returns the time to set on a machine, and the UTC offset of the school's time zone. It returns
// errClockBehind if this node's clock lags by more than maxClockLag.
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

// handshake responds to a machine's first request after its start, with the options for its mode.
func (h Handlers) handshake(r *auth.Request) (string, error) {
	began := attendance.MillisOf(r.Began)
	h.Devices.NoteStart(r.Device.ID, began, began)

	now, offset, err := readClock(r)
	if err != nil {
		return "", err
	}
	if isAccessControl(r.HTTP.URL.Query()) {
		if err := h.Machines.UseAccessControl(r.Context(), r.Caller); err != nil {
			return "", err
		}
		return "registry=ok\n" + registryCode(r.Device.ID) + "\n" + accessOptions(r.Device.ID), nil
	}

	stamp, err := h.Machines.Rewind(r.Context(), r.Caller)
	if err != nil {
		return "", err
	}
	return options(r.Device.Serial, usableStamp(stamp, now, offset), offset), nil
}

// register returns a machine's registry code. Registering implies access-control mode, unless the machine declares
// itself an attendance device.
func (h Handlers) register(r *auth.Request, body string) (string, error) {
	if !strings.Contains(body, "DeviceType=att") {
		if err := h.Machines.UseAccessControl(r.Context(), r.Caller); err != nil {
			return "", err
		}
	}
	return registryCode(r.Device.ID), nil
}

// confirm records the results of the commands that a machine has run.
func (h Handlers) confirm(r *auth.Request, body string) (string, error) {
	for id, succeeded := range results(body) {
		if err := h.Machines.Confirm(r.Context(), r.Caller, id, succeeded); err != nil {
			return "", err
		}
	}
	return "OK", nil
}

// receive stores an upload, and returns the receipt that stops the machine from repeating it. After an error, some
// lines may be stored. The repeated upload is harmless, because each line is decided at most once.
func (h Handlers) receive(r *auth.Request, body string) (string, error) {
	query := r.HTTP.URL.Query()
	uploaded := tableOf(query)
	switch {
	case uploaded.content == unknown && anyTime.MatchString(body):
		return "", h.refuseTable(r, uploaded.name)
	case uploaded.content == unknown || uploaded.content == other:
		return uploaded.receipt(body), nil // The table contains no check-ins.
	case strings.Count(body, "\n") > attendance.MaxBundle:
		return "", problem.New(problem.CodeTooLarge, "The body has too many lines.")
	case uploaded.content == punches:
		if err := h.upload(r, parse(body), query.Get("Stamp")); err != nil {
			return "", err
		}
	default:
		if err := h.uploadEvents(r, body); err != nil {
			return "", err
		}
	}
	return uploaded.receipt(body), nil
}

// refuseTable reports an unknown table with timestamps to the administrators, and returns the error for the machine.
// The table may contain check-ins, which a receipt would lose.
func (h Handlers) refuseTable(r *auth.Request, name string) error {
	finding := machines.Finding{At: attendance.MillisOf(r.Began), Text: input.Shorten(name, attendance.MaxIdentifier)}
	h.Machines.AddFindings(machines.Contact{Serial: r.Device.Serial, Table: finding})
	return problem.InvalidQuery(invalid.New("table", invalid.Unknown))
}

// uploadEvents stores the check-ins among the events of an access-control machine, and notes any denied access.
func (h Handlers) uploadEvents(r *auth.Request, body string) error {
	lines, denied := parseEvents(body)
	if len(lines) > 0 || denied != "" { // A finding is shown to administrators. An empty text clears the last denial.
		finding := machines.Finding{At: attendance.MillisOf(r.Began), Text: denied}
		h.Machines.AddFindings(machines.Contact{Serial: r.Device.Serial, Denied: finding})
	}
	if err := h.upload(r, lines, ""); err != nil {
		return err
	}
	return h.Machines.UseAccessControl(r.Context(), r.Caller)
}

// upload stores a machine's lines, and its stamp: the position from which it resumes after a restart.
func (h Handlers) upload(r *auth.Request, lines []attendance.MachineLine, stamp string) error {
	_, err := r.Read(cluster.Read{}, func(s *access.Scope) error {
		zone := s.Params().Zone
		stamp = usableStamp(stamp, s.Now().Time().UTC(), zone.Offset(s.Now()).Duration())
		h.noteBacklog(r.Device.ID, lines, zone)
		return nil
	})
	if err != nil {
		return fmt.Errorf("cannot read the time: %w", err)
	}
	return h.Machines.Upload(r.Context(), r.Caller, lines, stamp)
}

// noteBacklog marks a machine as catching up if any line is old. Lines that are already stored count, too, because new
// lines may follow them.
func (h Handlers) noteBacklog(device uint64, lines []attendance.MachineLine, zone attendance.Zone) {
	now := attendance.MillisOf(h.Machines.Clock.Now())
	isOld := func(line attendance.MachineLine) bool { return now-zone.Instant(line.Wall) > activity.MaxDelay }
	if slices.ContainsFunc(lines, isOld) {
		h.Devices.NoteBacklog(device, now)
	}
}

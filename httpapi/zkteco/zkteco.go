// Package zkteco speaks the push protocol (ADMS) of ZKTeco's attendance machines, on a listener of its own. Package
// machines decides what becomes of their lines.
//
// A machine uploads lines with a PIN and a local time, and repeats them until the response is OK. After a restart it
// sends everything that is newer than the stamp in the response to its handshake.
//
// Only the table of attendance is parsed. Fingerprints, faces and photos are discarded. The protocol has neither secret
// nor encryption, so the network has to keep others from the listener.
package zkteco

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/school/access"
	"hadir/school/access/activity"
	"hadir/school/machines"
	"hadir/school/problem"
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
	public := access.Access{}.And(access.Guest) // admit identifies the machine
	return []auth.Route{
		{Method: http.MethodGet, Path: path, Access: public, Do: h.admit(handshake)},
		{Method: http.MethodPost, Path: path, Access: public, Do: h.admit(h.receive), MaxBody: maxBody},
	}
}

var errUnknown = problem.Forbidden("This machine is unknown. An administrator adds it under Machines.")

// admit returns a handler that sends the result of respond to a known machine.
func (h Handlers) admit(respond func(*auth.Request) (string, error)) func(*auth.Request) error {
	return func(r *auth.Request) (err error) {
		serial := r.HTTP.URL.Query().Get("SN")
		if attendance.CheckSerial(serial) != nil {
			return problem.InvalidQuery(invalid.New("SN", invalid.Malformed))
		}
		h.Machines.AddContact(machines.Contact{Serial: serial, Address: r.Address(), At: attendance.MillisOf(r.Began)})
		r.Caller, err = h.Machines.Machine(r.Context(), serial)
		if errors.Is(err, access.ErrNoSession) {
			return errUnknown
		}
		if err != nil {
			return err
		}
		h.Devices.Note(r.Device.ID, attendance.MillisOf(r.Began))
		text, err := respond(r)
		if err != nil {
			return err
		}
		r.WriteWithin(web.ResponseTimeout)
		r.Header().Set("Date", h.Machines.Clock.Now().UTC().Format(http.TimeFormat)) // sets the clock of the machine
		return r.SendText(http.StatusOK, text)
	}
}

// maxClockLag is how far this node's clock may be behind the replicated one in a handshake.
const maxClockLag attendance.Millis = 60_000

// handshake returns the options of a machine. Other reads ask for commands, and there are none.
func handshake(r *auth.Request) (text string, err error) {
	if !strings.HasPrefix(r.Var("name"), "cdata") { // some firmware appends .aspx
		return "OK", nil
	}
	_, err = r.Read(cluster.Read{}, func(s *access.Scope) error {
		if s.Now() < s.Meta().Clock-maxClockLag {
			return problem.New(problem.CodeNotReady, "The clock of this node is behind, and would set that of the machine.")
		}
		state, err := s.Machine(r.Device.ID)
		text = options(r.Device.Serial, state.Stamp, s.Params().Zone.Offset(s.Now()).Duration())
		return err
	})
	return text, err
}

// receive stores the lines of a request, and discards every other table.
func (h Handlers) receive(r *auth.Request) (string, error) {
	query := r.HTTP.URL.Query()
	if !hasAttendance(query) {
		return "OK", copyBody(io.Discard, r)
	}
	var body strings.Builder
	if err := copyBody(&body, r); err != nil {
		return "", err
	}
	if strings.Count(body.String(), "\n") > attendance.MaxBundle {
		return "", problem.New(problem.CodeTooLarge, "The body has too many lines.")
	}
	lines := parse(body.String())
	return fmt.Sprint("OK: ", len(lines)), h.Machines.Upload(r.Context(), r.Caller, lines, query.Get("Stamp"))
}

func copyBody(to io.Writer, r *auth.Request) error {
	r.ReadWithin(bodyTimeout)
	if _, err := io.Copy(to, r.HTTP.Body); err != nil {
		return web.BodyProblem(err)
	}
	r.ReadWithin(0)
	return nil
}

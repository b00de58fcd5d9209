package devices

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/imports/table"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/people"
)

// This file contains the pages for attendance machines: fingerprint or face terminals that upload a log, with one line
// for each scan. A line identifies its person by a PIN. Lines that cannot be recorded automatically, for example
// because the machine's clock was wrong, wait in the machine's "bundle" until an administrator accepts or discards
// them.

func (s *Pages) machineRoutes() []auth.Route {
	const filePath = paths.MachineFiles + "{job}"
	list, p := s.tokensPage(), page.New(s.Site, "admin", s.readMachine)
	file := page.New(s.Site, "admin", s.readMachineFile)
	return []auth.Route{
		page.Get(paths.Machines, access.Admins, showMachines),
		page.Post(paths.Machines, access.Admins, list.Form(s.addMachine)),
		page.Get(paths.Machine, access.Admins, p.Show),
		page.Post(paths.Machine, access.Admins, p.Form(schoolday.AskingAboutPast(paths.Machine, s.decideBundle))),
		page.Post(paths.Machine+"/address", access.Admins, p.Form(bindMachine)),
		page.Post(paths.Machine+"/read-again", access.Admins, p.Form(readAgain)),
		page.Upload(paths.Machine+"/files", table.MaxBytes, p.Upload(s.uploadMachineFile)),
		page.Get(filePath, access.Admins, file.Show),
		page.Post(filePath, access.Admins, file.Form(schoolday.AskingAboutPast(filePath, s.confirmMachineFile))),
	}
}

// showMachines leads to the machines on the Devices page, with the form for a new machine.
func showMachines(r *auth.Request) error {
	q := r.HTTP.URL.Query()
	to := page.URL(paths.Tokens, "scope", attendance.MachineScope.String(), "serial", q.Get("serial"),
		"lang", q.Get("lang"), "did", q.Get("did"), "min_index", q.Get("min_index"))
	return r.Redirect(to + "#machines")
}

func contact(z page.Zone, c machines.Contact) Contact {
	return Contact{Serial: c.Serial, Address: c.Address.String(), At: z.Local(c.At)}
}

// MachineContacts contains the nodes' most recent contacts with attendance machines.
type MachineContacts struct {
	contacts   map[string]machines.Contact // by serial number
	Times      activity.Heard              // time of each device's last request; survives a restart
	IsComplete bool                        // all nodes have answered
}

// ReadMachineContacts asks the nodes for their latest contacts with attendance machines and other devices.
func (s *Pages) ReadMachineContacts(r *page.Request) (h MachineContacts) {
	h.contacts = s.Machines.Contacts(r.Context())
	h.Times, h.IsComplete = s.Devices.Last(r.Context())
	return h
}

// List returns the registered machines, and the unregistered ones that have contacted a node.
func (h MachineContacts) List(tx *access.Scope) (d Machines, _ error) {
	known, unknown, err := machines.List(tx, h.contacts)
	if err != nil {
		return d, err
	}
	for _, m := range known {
		d.Known = append(d.Known, h.machine(tx, m))
	}
	for _, c := range unknown {
		d.Unknown = append(d.Unknown, contact(page.Zone(tx.Params().Zone), c))
	}
	// If an operator hosts the school, show the host name for machines, or else whom to ask for machine support.
	if hosting := tx.Hosting(); hosting.HasMachines {
		d.Host = hosting.Host()
	} else {
		d.Operator = hosting.Operator
	}
	d.SharedPINs, err = readSharedPINs(tx)
	return d, err
}

// machine returns a machine's row, with its last contact and the problems seen in the last 24 hours.
func (h MachineContacts) machine(tx *access.Scope, m machines.Machine) Machine {
	zone, c := page.Zone(tx.Params().Zone), h.contacts[m.Serial]
	row := Machine{
		Contact: contact(zone, c), ID: m.ID, Name: m.Name, Direction: people.Direction(m.Token), Revoked: m.Revoked,
		Silent: m.IsSilent(max(c.At, h.Times[m.ID]), tx.Now()), AccessControl: m.Request.AccessControl,
		Waiting: m.Waiting, Bound: machines.AddressText(m.Address), Reading: string(m.Reading()),
		Clock: Offset(c.Clock.Offset.Duration()), Denied: c.Denied.Text,
	}
	row.Serial = m.Serial
	if at := h.Times[m.ID]; at > c.At+connectedFor || c.At == 0 { // The node has restarted, and kept only the time.
		row.At, row.Address = zone.Local(at), ""
	}
	// Table names an upload that could not be read.
	if tx.Now()-c.Table.At < attendance.DayMillis {
		row.Table = c.Table.Text
	}
	if refusal := m.LastRefusal(c, tx.Now()); refusal.At != 0 {
		row.Stranger = Contact{Address: refusal.From.String(), At: zone.Local(refusal.At)}
		row.HasMoved, row.Provider = refusal.HasMoved, machines.AddressText(refusal.Provider)
		row.Silent = row.Silent && !row.HasMoved
	}
	return row
}

// readSharedPINs returns the first sets of users whose PINs differ only by leading zeros.
func readSharedPINs(tx *access.Scope) (sets [][]PINHolder, err error) {
	all, err := people.SharedPINs(tx)
	if err != nil {
		return nil, err
	}
	for _, ids := range all[:min(len(all), maxListed)] {
		var set []PINHolder
		for _, id := range ids {
			u, err := tx.User(id)
			if err != nil {
				return nil, err
			}
			set = append(set, PINHolder{ID: id, Name: u.Name, PIN: u.MachinePIN})
		}
		sets = append(sets, set)
	}
	return sets, nil
}

func (s *Pages) addMachine(r *page.Request, in *page.Form, d *Tokens) (page.Next, error) {
	d.Scope = attendance.MachineScope.String()
	b, err := people.ReadMachineToken(in.Body)
	if err != nil {
		return nil, err
	}
	_, _, err = s.People.CreateToken(r.Context(), r.Caller, in.Key, b)
	return page.Done(paths.Tokens, "machine_added").Naming(page.Details{Name: in.Get("name")}), err
}

// Bounds of the lists on the page of a machine.
const (
	maxListed   = 50
	maxEpisodes = 5
)

// readMachine reads the state and the settings of a machine, and sums up its lines that wait for an administrator.
func (s *Pages) readMachine(r *page.Request, d *Bundle) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	if d.FileError.Code != "" { // That text is more exact.
		d.Form.Problem = ""
	}
	d.Busy = s.Machines.Busy(r.Context(), id)
	heard := s.ReadMachineContacts(r)
	return r.ReadState(func(tx *access.Scope) error {
		m, err := machines.Find(tx, id)
		if err != nil {
			return err
		}
		d.Machine = heard.machine(tx, m)
		d.SharedPINs, err = readSharedPINs(tx)
		return cmp.Or(err, readBundle(tx, d))
	})
}

// readBundle summarizes a machine's waiting lines by the reason why they wait. An episode is a period in which the
// machine's clock was wrong by the same amount.
func readBundle(tx *access.Scope, d *Bundle) error {
	zone, pins := page.Zone(tx.Params().Zone), make(map[string]int)
	var wrong, unreadable []machines.Line
	var latest attendance.Millis
	err := machines.Examine(tx, d.ID, "", func(l machines.Line) bool {
		latest = max(latest, l.Received)
		switch l.Obstacle {
		case machines.None: // Nothing prevents accepting the line.
			d.Ready++
			if d.Ready == 1 {
				d.First = zone.Local(l.At)
			}
			d.Last = zone.Local(l.At)
		case machines.WrongTime:
			wrong = append(wrong, l)
		case machines.NoHolder: // No user has the line's PIN.
			d.NoHolder++
			pins[l.PIN]++
		case machines.OwnLine: // Another administrator must accept the caller's own check-in.
			d.Own++
		case machines.Unreadable:
			unreadable = append(unreadable, l)
		}
		return true
	})
	d.ReceivedUntil = latest.Time().Format(time.RFC3339Nano)
	// List the most frequent unknown PINs.
	d.WrongTime, d.Unreadable = len(wrong), len(unreadable)
	mostFirst := slices.SortedFunc(maps.Keys(pins), func(a, b string) int {
		return cmp.Or(pins[b]-pins[a], cmp.Compare(a, b))
	})
	for _, pin := range mostFirst[:min(len(pins), maxListed)] {
		d.PINs = append(d.PINs, UnknownPIN{PIN: pin, Lines: pins[pin]})
	}

	// List the latest episodes, each with the time correction (Shift) that would fix its lines.
	episodes := machines.Episodes(wrong)
	for _, e := range slices.Backward(episodes[max(0, len(episodes)-maxEpisodes):]) {
		d.Episodes = append(d.Episodes, Episode{
			Since: e.Since.Time().Format(time.RFC3339Nano), Until: e.Until.Time().Format(time.RFC3339Nano),
			Lines: e.Lines, Newest: wrongLine(zone, e.Newest),
			Offset: Offset(e.Offset().Duration()), Shift: -machines.Minutes(e.Offset()),
		})
	}
	for _, l := range latestLines(unreadable) {
		d.Garbled = append(d.Garbled, wrongLine(zone, l))
	}
	names := schoolday.ListNamesOf(tx)
	for _, l := range latestLines(wrong) {
		row := wrongLine(zone, l)
		name, errName := names(l.UserID)
		row.Name, err = name, cmp.Or(err, errName)
		d.Wrong = append(d.Wrong, row)
	}
	return err
}

// latestLines sorts lines by the time at which they were received, the latest first, and returns those that a page
// lists.
func latestLines(lines []machines.Line) []machines.Line {
	slices.SortStableFunc(lines, func(a, b machines.Line) int { return cmp.Compare(b.Received, a.Received) })
	return lines[:min(len(lines), maxListed)]
}

// wrongLine returns the row of a problematic line, with the time on the machine's clock, or the unreadable text.
func wrongLine(z page.Zone, l machines.Line) WrongLine {
	text, isUnreadable := l.Unreadable()
	if !isUnreadable {
		text = l.Wall.Time().Format(time.DateTime)
	}
	return WrongLine{PIN: l.PIN, Wall: text, Received: z.Local(l.Received)}
}

// typed converts a form about a machine's lines to an API request body, in which numbers and booleans are not strings.
func typed(in *page.Form) (*input.Body, error) {
	fields := make(map[string]any)
	for name := range in.Values {
		text := in.Get(name)
		if name == "key" || page.IsConfirmation(name) || text == "" {
			continue
		}
		minutes, err := strconv.Atoi(text)
		switch {
		case name == "shift_all":
			fields[name] = true
		case name == "shift_minutes" && err == nil:
			fields[name] = minutes
		default:
			fields[name] = text
		}
	}
	return input.NewBody(fields)
}

// decideBundle accepts or discards the waiting lines that the form selects.
func (s *Pages) decideBundle(r *page.Request, in *page.Form, _ *Bundle) (page.Next, error) {
	id, errID := r.PathID()
	body, err := typed(in)
	if err := cmp.Or(errID, err); err != nil {
		return nil, err
	}
	d, err := machines.ReadDecision(body)
	if err != nil {
		return nil, err
	}
	d.MachineID = id
	_, err = s.Machines.Decide(r.Context(), r.Caller, in.KeyFor(in.Get("decision")), d)
	if !d.Accept {
		return page.Done(paths.Tokens, "bundle_discarded"), err
	}
	return page.Done(paths.Tokens, "bundle_accepted").Naming(page.Details{Days: d.Since.Onwards()}), err
}

// bindMachine confirms the address or network from which a machine may connect.
func bindMachine(r *page.Request, in *page.Form, _ *Bundle) (page.Next, error) {
	id, errID := r.PathID()
	in.Drop("return")
	network, err := machines.ReadAddress(in.Body)
	if err := cmp.Or(errID, err); err != nil {
		return nil, err
	}
	saved := in.OrReturn("machine_bound", page.Done(paths.Machine, "machine_bound"))
	return saved, machines.Bind(r.Context(), r.Caller, in.KeyFor(fmt.Sprint("address", id)), id, network)
}

// readAgain asks a machine to upload its whole log again.
func readAgain(r *page.Request, in *page.Form, _ *Bundle) (page.Next, error) {
	id, err := r.PathID()
	if err := cmp.Or(err, in.Done()); err != nil {
		return nil, err
	}
	return page.Done(paths.Machine, "machine_read"), machines.ReadAgain(r.Context(), r.Caller, in.KeyFor("read"), id)
}

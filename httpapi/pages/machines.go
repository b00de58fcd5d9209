package pages

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"time"

	"hadir/attendance"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/machines"
	"hadir/school/people"
	"hadir/ui"
)

func (s *Site) showMachines(r *auth.Request, status int, in ui.Inputs) error {
	d := ui.Machines{Inputs: in}
	q := query(r, "serial")
	if q.Has("serial") {
		d.Values = url.Values{"serial": {q.Text("serial")}}
	}
	how, err := prepareForm(r, q, &d.Form)
	if err != nil {
		return err
	}
	contacts := s.Machines.Contacts(r.Context())
	heard, _ := s.Devices.Last(r.Context())
	fresh, err := r.Read(how, func(tx *access.Scope) error {
		known, unknown, err := machines.List(tx.ReadTx, contacts)
		zone := site(tx.Params().Zone)
		for _, m := range known {
			row := zone.machine(m)
			if at := heard[m.ID]; at > m.Contact.At { // its node has restarted, and kept only the time
				row.At, row.Address = zone.local(at), ""
			}
			d.Known = append(d.Known, row)
		}
		for _, c := range unknown {
			d.Unknown = append(d.Unknown, zone.contact(c))
		}
		return err
	})
	if err != nil {
		return err
	}
	d.Stale = fresh.Stale
	return s.screen(r, status, "admin", d)
}

func (z site) contact(c machines.Contact) ui.Contact {
	return ui.Contact{Serial: c.Serial, Address: c.Address.String(), At: z.local(c.At)}
}

func (z site) machine(m machines.Machine) ui.Machine {
	row := ui.Machine{
		Contact: z.contact(m.Contact), ID: m.ID, Name: m.Name, Direction: people.Direction(m.Token), Revoked: m.Revoked, Waiting: m.Waiting,
	}
	row.Serial = m.Serial
	return row
}

func (s *Site) addMachine(r *auth.Request, in *form) error {
	b, err := people.ReadMachineToken(in.Body)
	if err != nil {
		return err
	}
	_, _, err = s.People.CreateToken(r.Context(), r.Caller, in.key, b)
	return err
}

// maxListed bounds each list on the page of a bundle.
const maxListed = 50

// showBundle sums up the lines of a machine that wait for a person.
func (s *Site) showBundle(r *auth.Request, status int, in ui.Inputs) error {
	d := ui.Bundle{Inputs: in}
	id, err := r.PathID()
	if err != nil {
		return err
	}
	d.Busy = s.Machines.Busy(r.Context(), id)
	if err := readInputs(r, &d.Inputs, func(tx *access.Scope) error {
		m, err := machines.Find(tx.ReadTx, id)
		d.Machine = site(tx.Params().Zone).machine(m)
		return cmp.Or(err, readBundle(tx, &d))
	}); err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

func readBundle(tx *access.Scope, d *ui.Bundle) error {
	zone, pins := site(tx.Params().Zone), make(map[string]int)
	var wrong []machines.Line
	var latest attendance.Millis
	err := machines.Examine(tx, d.ID, "", func(l machines.Line) bool {
		latest = max(latest, l.Received)
		switch l.Obstacle {
		case machines.None:
			d.Ready++
			if d.Ready == 1 {
				d.First = zone.local(l.At)
			}
			d.Last = zone.local(l.At)
		case machines.WrongTime:
			wrong = append(wrong, l)
		case machines.NoHolder:
			d.NoHolder++
			pins[l.PIN]++
		case machines.OwnLine:
			d.Own++
		}
		return true
	})
	d.ReceivedUntil, d.WrongTime = latest.Time().Format(time.RFC3339Nano), len(wrong)
	mostFirst := slices.SortedFunc(maps.Keys(pins), func(a, b string) int { return cmp.Or(pins[b]-pins[a], cmp.Compare(a, b)) })
	for _, pin := range mostFirst[:min(len(pins), maxListed)] {
		d.PINs = append(d.PINs, ui.UnknownPIN{PIN: pin, Lines: pins[pin]})
	}
	slices.SortStableFunc(wrong, func(a, b machines.Line) int { return cmp.Compare(b.Received, a.Received) })
	names := namesOf(tx.ReadTx)
	for _, l := range wrong[:min(len(wrong), maxListed)] {
		name, errName := names(l.UserID)
		err = cmp.Or(err, errName)
		d.Wrong = append(d.Wrong, ui.WrongLine{PIN: l.PIN, Name: name, Wall: l.Wall.Time().Format(time.DateTime), Received: zone.local(l.Received)})
	}
	return err
}

func (s *Site) decideBundle(r *auth.Request, in *form) error {
	id, errID := r.PathID()
	d, err := machines.ReadDecision(in.Body)
	if err := cmp.Or(errID, err); err != nil {
		return err
	}
	d.MachineID = id
	_, err = s.Machines.Decide(r.Context(), r.Caller, in.keyFor(in.text("decision")), d)
	return err
}

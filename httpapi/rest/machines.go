package rest

import (
	"cmp"
	"net/http"
	"net/netip"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/machines/usb"
)

// This file serves the management of attendance machines, such as fingerprint readers. The machines themselves upload
// to package zkteco.

// machinesJSON lists the registered machines. Unknown lists unregistered machines that have contacted a node.
type machinesJSON struct {
	Items   []machineJSON `json:"items"`
	Unknown []contactJSON `json:"unknown"`
	web.Freshness
}

// machineJSON is a registered machine. Stamp is its upload cursor, and Waiting counts the uploaded lines that await an
// administrator's decision. Memory is the status of the request that it send its whole log.
type machineJSON struct {
	Token   tokenJSON    `json:"token"`
	Stamp   string       `json:"stamp"`
	Waiting uint64       `json:"waiting"`
	Contact *contactJSON `json:"contact,omitempty"`

	Memory        machines.Reading `json:"memory"`
	AccessControl bool             `json:"access_control,omitempty"`
	Address       string           `json:"address,omitempty"`
	NewAddress    netip.Addr       `json:"new_address,omitzero"`
}

// contactJSON describes a machine's last request.
type contactJSON struct {
	Serial  string   `json:"serial"`
	Address string   `json:"address"`
	At      web.Time `json:"at"`

	ClockAhead int `json:"clock_ahead_minutes,omitempty"`
}

func jsonContact(c machines.Contact) contactJSON {
	return contactJSON{
		Serial: c.Serial, Address: c.Address.String(), At: web.Time(c.At), ClockAhead: machines.Minutes(c.Clock.Offset),
	}
}

func (a *API) getMachines(r *auth.Request) error {
	q := r.FreshQuery()
	how := q.Fresh()
	if err := q.Done(); err != nil {
		return err
	}
	var known []machines.Machine
	var unknown []machines.Contact
	contacts := a.Machines.Contacts(r.Context())
	fresh, err := r.Read(how, func(s *access.Scope) (err error) {
		known, unknown, err = machines.List(s, contacts)
		return err
	})
	if err != nil {
		return err
	}
	out := machinesJSON{Items: []machineJSON{}, Unknown: []contactJSON{}, Freshness: web.FreshnessOf(fresh)}
	for _, m := range known {
		item := machineJSON{
			Token: jsonToken(m.Token, ""), Stamp: m.Stamp, Waiting: m.Waiting,
			Memory: m.Reading(), AccessControl: m.Request.AccessControl, Address: machines.AddressText(m.Address),
		}
		if refusal := m.LastRefusal(m.Contact, attendance.MillisOf(r.Began)); refusal.HasMoved {
			item.NewAddress = refusal.From
		}
		if m.Contact.At != 0 {
			item.Contact = new(jsonContact(m.Contact))
		}
		out.Items = append(out.Items, item)
	}
	for _, c := range unknown {
		out.Unknown = append(out.Unknown, jsonContact(c))
	}
	return r.SendJSON(http.StatusOK, out)
}

// postBundle starts a job that applies an administrator's decision about a machine's bundle: the uploaded lines that
// wait for such a decision.
func (a *API) postBundle(r *auth.Request) error {
	d, key, err := readBody(r, machines.ReadDecision)
	if err != nil {
		return err
	}
	if d.MachineID, err = r.PathID(); err != nil {
		return err
	}
	job, err := a.Machines.Decide(r.Context(), r.Caller, key, d)
	if err != nil {
		return err
	}
	return a.sendStarted(r, job)
}

// putMachineAddress confirms the address or network from which a machine may upload.
func putMachineAddress(r *auth.Request) error {
	id, errID := r.PathID()
	network, err := machines.ReadAddress(r.ReadJSON())
	if err := cmp.Or(errID, err); err != nil {
		return err
	}
	return act(r, func(key string) error { return machines.Bind(r.Context(), r.Caller, key, id, network) })
}

// postReadAgain asks a machine to send its whole log again.
func postReadAgain(r *auth.Request) error { return actByID(r, machines.ReadAgain) }

// postMachineFile starts a job that imports a machine's log from a file, as the machine saves it on a USB stick. The
// parameter shift_minutes corrects a wrong clock. The parameter order says whether dates begin with the day or month.
func (a *API) postMachineFile(r *auth.Request) (err error) {
	q := r.Query("dry_run", "since", "shift_minutes", "order")
	o := machines.FileOptions{DryRun: q.Flag("dry_run")}
	o.Since, _ = q.Day("since")
	if q.Has("shift_minutes") {
		o.Shift, err = strconv.Atoi(q.Text("shift_minutes"))
		if err != nil || o.Shift < -machines.MaxShift || o.Shift > machines.MaxShift {
			q.Wrong("shift_minutes", invalid.Range, -machines.MaxShift, machines.MaxShift)
		}
	}
	order, known := usb.ParseOrder(q.Text("order"))
	if !known {
		q.Wrong("order", invalid.Choice, "day, month")
	}
	o.MachineID, err = r.PathID()
	if err := cmp.Or(err, q.Done()); err != nil {
		return err
	}
	file, err := r.ReadBody(web.MediaCSV, web.MediaXLSX, "text/plain", "application/octet-stream")
	if err != nil {
		return err
	}
	log, err := usb.Read(file, order)
	if err != nil {
		return err
	}
	job, err := a.Machines.StartFile(r.Context(), r.Caller, log, o)
	if err != nil {
		return err
	}
	return a.sendStarted(r, job)
}

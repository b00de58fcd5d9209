package rest

import (
	"net/http"

	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/school/access"
	"hadir/school/machines"
)

type machinesJSON struct {
	Items   []machineJSON `json:"items"`
	Unknown []contactJSON `json:"unknown"`
	web.Freshness
}

type machineJSON struct {
	Token   tokenJSON    `json:"token"`
	Stamp   string       `json:"stamp"`
	Waiting uint64       `json:"waiting"`
	Contact *contactJSON `json:"contact,omitempty"`
}

type contactJSON struct {
	Serial  string   `json:"serial"`
	Address string   `json:"address"`
	At      web.Time `json:"at"`
}

func jsonContact(c machines.Contact) contactJSON {
	return contactJSON{Serial: c.Serial, Address: c.Address.String(), At: web.Time(c.At)}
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
		known, unknown, err = machines.List(s.ReadTx, contacts)
		return err
	})
	if err != nil {
		return err
	}
	out := machinesJSON{Items: []machineJSON{}, Unknown: []contactJSON{}, Freshness: web.FreshnessOf(fresh)}
	for _, m := range known {
		item := machineJSON{Token: jsonToken(m.Token, ""), Stamp: m.Stamp, Waiting: m.Waiting}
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

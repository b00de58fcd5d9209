package machine

import (
	"log/slog"

	"hadir/httpapi/operator"
	"hadir/httpapi/records"
	"hadir/school/access"
)

// Config is what Machines need.
type Config struct {
	access.Cluster
	Desk  *records.Desk
	Jobs  operator.Jobs
	Peers Peers
	Log   *slog.Logger
}

// Machines serves machines, and the administrators who manage them. Its methods may be called concurrently.
type Machines struct {
	Config
	contacts contacts
}

// New returns Machines that answer the other nodes.
func New(c Config) *Machines {
	m := &Machines{Config: c, contacts: contacts{bySerial: make(map[string]Contact)}}
	c.Peers.Answer(questionContacts, m.contacts.answer)
	return m
}

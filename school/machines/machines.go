package machines

import (
	"log/slog"

	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/site/admin"
)

// Config contains the dependencies of [Machines].
type Config struct {
	access.Cluster
	CheckIns *checkin.Service
	Jobs     admin.Jobs
	Peers    Peers
	Log      *slog.Logger
}

// Machines serves machines, and the administrators who manage them. Its methods may be called concurrently.
type Machines struct {
	Config
	known, unknown contacts // apart, so that guesses displace no machine of the school
	guesses        guesses
}

// New returns Machines that answer the other nodes.
func New(c Config) *Machines {
	m := &Machines{Config: c}
	c.Peers.Answer(questionContacts, m.answerContacts)
	return m
}

package machines

import (
	"log/slog"

	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/site/admin"
)

// Config contains the dependencies of [Machines].
type Config struct {
	access.Cluster
	CheckIns *checkin.Service
	Devices  *activity.Devices
	Jobs     admin.Jobs
	Peers    Peers
	Log      *slog.Logger
}

// Machines serves the wall-mounted attendance machines that upload check-ins, and the administrators who manage them.
// Its methods may be called concurrently.
type Machines struct {
	Config
	// known and unknown contain the last request of each serial number. They are separate, so that guessed serial
	// numbers cannot evict the school's machines.
	known, unknown contacts
	guesses        guesses // limits the guessing of serial numbers
}

// New returns a Machines, and registers it to answer the other nodes' requests for contacts.
func New(c Config) *Machines {
	m := &Machines{Config: c}
	c.Peers.Answer(questionContacts, m.answerContacts)
	return m
}

package servers

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Servers lists the servers for an administrator, and shows what the failure of a server would mean now.
type Servers struct {
	// Outlook summarizes how well the school would survive a failure, such as "safe" or "stopped". It selects the texts
	// outlook.KEY and meaning.KEY.
	Outlook string
	// CanLose is the number of servers that may fail while check-ins still work.
	CanLose   int
	Rows      []Server
	IsProxied bool // the browser reaches the nodes through a load balancer
}

// Server is a row of Servers.
type Server struct {
	ID, Name string
	URL      string // empty if the answering node has never heard from it
	// Here reports whether this server has sent the page.
	Here  bool
	Alone bool // the school has no other server
	Leads bool
	Voter bool
	// Replica reports whether the server only keeps a copy of the data, and never gets a vote in Raft.
	Replica bool
	// CatchingUp reports whether the server may lack more than the last few seconds of data.
	CatchingUp bool
	// Out reports whether the server is down or stuck.
	Out     bool
	Down    bool
	Blocked bool // it runs, but connections to it fail
	Full    bool // its disk is full
	// Diverged reports whether the server runs, but its history contradicts that of the answering node.
	Diverged bool
	// ClockAhead is how far its clock is ahead of the answering node's; 0 if that does no harm.
	ClockAhead time.Duration
	// HeldByClock reports whether the server must wait to become a voter until its clock is corrected.
	HeldByClock bool

	SlowWrite     time.Duration // duration of a write to its disk; 0 unless the disk is slow
	SlowRoundTrip time.Duration // round trip from the answering node; 0 unless the link is slow
}

// Role returns the server's role, which selects the text serverrole.ROLE.
func (s Server) Role() string {
	switch {
	case s.Diverged:
		return "diverged"
	case s.Blocked:
		return "blocked"
	case s.Down:
		return "down"
	case s.Out:
		return "stuck"
	case s.Full:
		return "full"
	case s.Alone:
		return "alone"
	case s.Leads:
		return "leader"
	case s.Voter:
		return "voter"
	case s.CatchingUp:
		return "copying"
	case s.Replica:
		return "replica"
	}
	return "copy" // The server follows the leader, and has no vote yet.
}

// ClockOff returns the absolute value of ClockAhead as a number with a unit, such as 5 "minutes". The unit selects a
// text.
func (s Server) ClockOff() ui.Tally {
	switch off := s.ClockAhead.Abs(); {
	case off < 2*time.Minute:
		return ui.Tally{Name: "seconds", Count: int(off / time.Second)}
	case off < 2*time.Hour:
		return ui.Tally{Name: "minutes", Count: int(off.Round(time.Minute) / time.Minute)}
	case off < 48*time.Hour:
		return ui.Tally{Name: "hours", Count: int(off.Round(time.Hour) / time.Hour)}
	default:
		return ui.Tally{Name: "days", Count: int(off / (24 * time.Hour))}
	}
}

// Tone returns the class that colours the outlook.
func (s Servers) Tone() string {
	switch s.Outlook {
	case "safe":
		return "good"
	case "stopped":
		return "bad"
	}
	return "warn"
}

// Out returns the names of the voters that are down or stuck.
func (s Servers) Out() []string { return s.names(func(r Server) bool { return r.Out && r.Voter }) }

// ToStart returns the names of the voters that are down or stuck, except those that run and are only refused.
func (s Servers) ToStart() []string {
	return s.names(func(r Server) bool { return r.Out && r.Voter && !r.Blocked && !r.Diverged })
}

// Blocked returns the names of the servers that run, but accept no connections.
func (s Servers) Blocked() []string { return s.names(func(r Server) bool { return r.Blocked }) }

// Diverged returns the names of the servers that run with another history.
func (s Servers) Diverged() []string { return s.names(func(r Server) bool { return r.Diverged }) }

// Down returns the names of the servers that do not answer.
func (s Servers) Down() []string { return s.names(func(r Server) bool { return r.Down }) }

func (s Servers) names(matches func(Server) bool) (names []string) {
	for _, row := range s.Rows {
		if matches(row) {
			names = append(names, row.Name)
		}
	}
	return names
}

// AddServer is the page that creates the token for a new server.
type AddServer struct {
	ui.Inputs
	Servers Servers
	// Minutes is how long a token is valid.
	Minutes int
	// Open is the number of tokens that could still be used.
	Open     int
	Obstacle string // selects the text addserver.KEY; empty for none

	// Token is the token that was just created. Otherwise it is empty, and so are the fields below.
	Token   string
	Expires time.Time
	// Local reports whether the token contains only loopback addresses, which other machines cannot reach.
	Local bool
}

// ShowsSecret implements [ui.SecretPage].
func (AddServer) ShowsSecret() {}

// RemoveServer is the page that asks before a server is removed.
type RemoveServer struct {
	ui.Inputs
	Server    Server
	LeavesTwo bool // two voters would remain, and no other server could become a voter
}

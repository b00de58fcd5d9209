package incomplete

import "encoding/json"

// Reasons is a set of reasons why check-ins may be missing. The zero value means that no check-in is missing.
type Reasons uint8

// The reasons, the gravest first.
const (
	DiskFull  Reasons = 1 << iota // a member refuses check-ins, which wait in their devices or are not made
	WrongTime                     // the time is in doubt, or check-ins have the times of a wrong clock
	NoLeader                      // this node knows no leader
	Behind                        // this node cannot prove that it has the latest decisions
	NodeAway                      // the queue of a member is unknown
	Queued                        // check-ins wait in the queue of a member, or in Redis
	SetAside                      // check-ins that cannot be decided wait for an administrator
)

var names = [...]string{"disk_full", "wrong_time", "no_leader", "behind", "node_away", "queued", "set_aside"}

// Names returns the names of the reasons in the API, the gravest first.
func (r Reasons) Names() []string {
	all := []string{}
	for i, name := range names {
		if r&(1<<i) != 0 {
			all = append(all, name)
		}
	}
	return all
}

// Gravest returns the name of the reason that people are told, or "".
func (r Reasons) Gravest() string {
	if r == 0 {
		return ""
	}
	return r.Names()[0]
}

// MarshalJSON implements json.Marshaler.
func (r Reasons) MarshalJSON() ([]byte, error) { return json.Marshal(r.Names()) }

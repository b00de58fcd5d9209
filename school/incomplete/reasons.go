package incomplete

import "encoding/json"

// Reasons is a set of reasons why check-ins may be missing from this node's data, so that a pupil may wrongly appear
// absent. The zero value means that no check-in is missing.
type Reasons uint8

// These are the reasons, the most serious first. A member is a node of the cluster. Its queue stores check-ins while
// the cluster cannot decide them.
const (
	DiskFull  Reasons = 1 << iota // a member is low on disk space, so it refuses check-ins
	WrongTime                     // the time is in doubt, or check-ins have the times of a wrong clock
	NoLeader                      // this node knows no leader
	Behind                        // this node cannot prove that it has the latest decisions
	NodeAway                      // a member is unreachable or silent, so its queue is unknown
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

// Gravest returns the name of the most serious reason, which is the one shown to users, or "".
func (r Reasons) Gravest() string {
	if r == 0 {
		return ""
	}
	return r.Names()[0]
}

// MarshalJSON implements json.Marshaler.
func (r Reasons) MarshalJSON() ([]byte, error) { return json.Marshal(r.Names()) }

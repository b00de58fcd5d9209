package stream

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Topic is a kind of update that a client can subscribe to.
type Topic uint8

// The topics.
const (
	Attendance Topic = iota // numbered events
	Totals                  // counts of all events, for subscribers that get only some of them
	Cluster                 // the status of the nodes
	Presence                // the users who are connected
	Queue                   // the numbers of queued check-ins and jobs
	Pending                 // the status of the user's own queued check-ins
	Progress                // the progress of the user's own jobs, and of the replication of her own events
	Facts                   // signals a change of a fact, such as a schedule or a leave note, without its content
	topics                  // the number of topics
)

var topicNames = [topics]string{"attendance", "totals", "cluster", "presence", "queue", "pending", "progress", "facts"}

// String returns the name of the topic, which is also the field "t" in the JSON of its frames. The exception is
// Attendance, whose frames have the types "event" and "mark" (a new position without an event).
func (t Topic) String() string {
	if t >= topics {
		return fmt.Sprintf("unknown(%d)", uint8(t))
	}
	return topicNames[t]
}

// ParseTopic is the inverse of String.
func ParseTopic(s string) (Topic, bool) {
	for i, name := range topicNames {
		if name == s {
			return Topic(i), true
		}
	}
	return 0, false
}

// Topics is a set of topics.
type Topics uint8

// With returns the set with one more topic.
func (s Topics) With(t Topic) Topics { return s | 1<<t }

// Without returns the set without a topic.
func (s Topics) Without(t Topic) Topics { return s &^ (1 << t) }

// Has reports whether a topic is in the set.
func (s Topics) Has(t Topic) bool { return s&(1<<t) != 0 }

// Audience describes whose events a user may see at one moment. It is immutable. For example, an administrator sees all
// events, a teacher sees events about herself and her classes' pupils, and a pupil sees only her own events.
type Audience struct {
	All  bool   // sees everything
	Self uint64 // the user
	// People are the members of the groups that the user is responsible for; nil for a role
	// without groups.
	People map[uint64]struct{}
	// Days contains, for each current or former member of those groups, the days on which the user may see that member.
	Days  map[uint64]attendance.DaySet
	Epoch string // history of events that the permissions were read from; a restore begins a new history
	AsOf  uint64 // newest event that they reflect
}

// IsAlone reports whether the audience has a role that sees no other user, as a pupil does.
func (a *Audience) IsAlone() bool { return !a.All && a.People == nil }

// Sees reports whether the audience may see events about a user. The user 0 stands for events that require All.
func (a *Audience) Sees(user uint64) bool {
	if a.All {
		return true
	}
	if user == 0 {
		return false
	}
	if user == a.Self {
		return true
	}
	_, ok := a.People[user]
	return ok
}

// seesOn reports whether the audience may see an event about a user on some days. If days is empty, seesOn is the same
// as Sees.
func (a *Audience) seesOn(user uint64, days attendance.DayRange) bool {
	if days.IsEmpty() || a.All || user == a.Self {
		return a.Sees(user)
	}
	return a.Days[user].Overlaps(days)
}

// sameAs reports whether both audiences see the same people.
func (a *Audience) sameAs(b *Audience) bool {
	return a.All == b.All && a.Self == b.Self && maps.Equal(a.People, b.People) &&
		maps.EqualFunc(a.Days, b.Days, slices.Equal)
}

// Permissions identifies the users whose permissions an event may have changed. The zero value identifies no user.
type Permissions struct {
	Everyone bool
	Groups   bool     // all users who are responsible for groups
	Users    []uint64 // individual users
}

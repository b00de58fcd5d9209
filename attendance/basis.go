package attendance

import (
	"fmt"

	"github.com/hadir-school/hadir/attendance/pb"
)

// MaxBasisIDs is the maximum number of users and groups that a [Basis] names.
const MaxBasisIDs = 128

// Basis is the part of the state against which a node has checked a command. The state machine refuses the command if
// that part has changed since, and the node checks again. So a node can enforce a rule that the state machine does not
// know.
//
// For example, a teacher's sick note for 29 January is checked while January is open. Its basis names the pupil and
// that day. If an administrator closes January first, the note is refused, and the second check finds the closed month.
//
// Every basis includes all groups with their memberships, the progress of all undos, and the school's calendar.
type Basis struct {
	Seq uint64 // the newest event that the check has seen

	Users    []uint64 // includes the roll calls, lessons and closings of their groups
	Groups   []uint64 // includes their members
	Everyone bool     // includes all users and groups

	Days     DayRange // the days whose facts the check has read
	CheckIns bool     // the check has read the check-ins of those days, too
}

// With returns the basis with more users and groups. If they are too many, the result includes everyone.
func (b Basis) With(users, groups []uint64) Basis {
	b.Users, b.Groups = Union(b.Users, users), Union(b.Groups, groups)
	if b.Everyone || len(b.Users)+len(b.Groups) > MaxBasisIDs {
		b.Users, b.Groups = nil, nil
		b.Everyone = true
	}
	return b
}

func (b *Basis) check() error {
	if b != nil && len(b.Users)+len(b.Groups) > MaxBasisIDs {
		return fmt.Errorf("basis names more than %d users and groups", MaxBasisIDs)
	}
	return nil
}

func (b *Basis) wire() *pb.Basis {
	if b == nil {
		return nil
	}
	return &pb.Basis{
		Seq: b.Seq, Users: b.Users, Groups: b.Groups, Everyone: b.Everyone,
		Since: int32(b.Days.Since), Until: int32(b.Days.Until), CheckIns: b.CheckIns,
	}
}

// decodeBasis returns nil if a command has no basis.
func decodeBasis(m *pb.Basis) *Basis {
	if m == nil {
		return nil
	}
	return &Basis{
		Seq: m.Seq, Users: m.Users, Groups: m.Groups, Everyone: m.Everyone,
		Days: DayRange{Day(m.Since), Day(m.Until)}, CheckIns: m.CheckIns,
	}
}

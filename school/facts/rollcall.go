package facts

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// rollCalls defines how roll calls are read. A roll call records that a teacher has checked a group, and lists the
// members who were missing. It belongs to one session. Only [PutRoll] stores roll calls.
var rollCalls = Kind{
	Of:          attendance.RollCallFact,
	Collection:  "roll-calls",
	Permissions: Permissions{List: access.Staff.About(access.People), Get: access.Staff.About(access.OneGroup)},
	filters:     []string{"date", "from", "to", "group_id"},
	check:       checkRollCall,

	checksAdmins: true,
}

// ErrClubRoll refuses the roll call of a group that sets no member's school day.
var ErrClubRoll = problem.New(problem.CodeClub,
	"The group does not set its members' hours. Enter the meeting with POST /lessons, without first and last.")

// checkRollCall returns a problem unless the group has a roll call that the caller may take.
func checkRollCall(s *access.Scope, c attendance.Content) error {
	call := as[attendance.RollCall](c)
	if err := s.NeedGroup(call.GroupID); err != nil {
		return err
	}
	club, err := s.Club(call.GroupID, call.Day)
	if err != nil {
		return err
	}
	if club.OnlyMeets(s.Viewer.ID) {
		return ErrClubRoll
	}
	return nil
}

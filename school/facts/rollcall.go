package facts

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// rollCalls defines the API for roll calls. A roll call records that a teacher has checked a group, and lists the
// members who were missing. It belongs to one session, which is a block of hours within the school day.
var rollCalls = Kind{
	Of:         attendance.RollCallFact,
	Collection: "roll-calls",
	Rights: Rights{
		List:   access.Staff.About(access.People),
		Get:    access.Staff.About(access.OneGroup),
		Create: access.Staff.About(access.OneGroup),
	},
	filters:      []string{"date", "from", "to", "group_id"},
	read:         readRollCall,
	check:        checkRollCall,
	checksAdmins: true,
}

// ErrClubRoll refuses the roll call of a group that sets no member's school day.
var ErrClubRoll = problem.New(problem.CodeClub,
	"The group does not set its members' hours. Enter the meeting with POST /lessons, without first and last.")

// readRollCall reads a new roll call from a request. The session defaults to the first of the day.
func readRollCall(r reader, _ attendance.Content) attendance.Content {
	call := attendance.RollCall{GroupID: r.ID("group_id"), Session: 1}
	r.Require("group_id", call.GroupID != 0)
	r.Require("date", r.day("date", &call.Day))
	r.session(&call.Session)
	missing, ok := r.IDs("missing", attendance.MaxMissing)
	r.Require("missing", ok)
	call.Missing = missing
	return call
}

// checkRollCall allows a roll call only for today, or for a night session that is still running. This also applies to
// administrators, because the roll call is dated when it is stored. A roll call for an earlier day must set attendance
// codes; see [PutRoll].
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

	// Only members can be missing. That includes a person who was in the group on that day and has left it since.
	members := attendance.Union(s.PeopleOf(call.GroupID, store.Member), s.FormerMembers(call.GroupID, call.Days()))
	if call.Day != s.Today() {
		if members, err = s.MembersDuring(call.GroupID, call.Days()); err != nil {
			return err
		}
		running, err := s.IsRunning(call.Day, members...)
		if err != nil {
			return err
		}
		if !running {
			return problem.InvalidField("date", invalid.Choice, s.Today())
		}
	}
	if len(attendance.Minus(call.Missing, members)) > 0 {
		return problem.InvalidField("missing", invalid.BadItem)
	}
	return nil
}

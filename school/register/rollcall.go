package register

import (
	"context"
	"slices"

	"hadir/attendance"
	"hadir/school/access"
	"hadir/school/facts"
)

// Ticks are the members of a group whom a teacher has found in the room.
type Ticks struct {
	GroupID uint64
	Day     attendance.Day
	Session uint8
	Users   []uint64
}

// TakeRollCall stores who is not ticked. A member who is ticked and has not arrived becomes present, by a correction
// with a reason. After an error, the same call continues.
func TakeRollCall(ctx context.Context, c *access.Caller, key string, t Ticks, reason string) error {
	var roll Roll
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		roll, err = ReadRoll(s, t.GroupID, s.Today())
		return err
	}); err != nil {
		return err
	}

	call := attendance.RollCall{GroupID: t.GroupID, Day: t.Day, Session: t.Session}
	var found []uint64
	for _, m := range roll.Members {
		switch {
		case !slices.Contains(t.Users, m.ID):
			call.Missing = append(call.Missing, m.ID)
		case m.Session != t.Session || m.ID == c.User.ID:
		case m.Missing(), m.Excused() && m.Flags&attendance.Corrected == 0:
			found = append(found, m.ID)
		}
	}
	slices.Sort(call.Missing)
	return facts.TakeRollCall(ctx, c, key, call, found, reason)
}

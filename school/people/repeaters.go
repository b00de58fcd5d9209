package people

import (
	"context"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/items"
)

// repeaters stores the pupils who repeat the year on purpose, each with the day on which their class moves up (its
// promotion). Without it, they would look like pupils who were forgotten because they joined the class after its
// promotion was decided; see [Stray].
var repeaters = items.Plain[map[uint64]attendance.Day]("repeaters")

// MarkRepeaters records that some users repeat the year. It applies only to the pupils whom a recent promotion leaves
// behind in their class, and skips all other users.
func MarkRepeaters(ctx context.Context, c *access.Caller, users []uint64) error {
	marks := make(map[uint64]attendance.Day)
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		all, err := RecentStrays(s)
		if err != nil {
			return err
		}
		for _, stray := range all {
			if !stray.HasLeft && !stray.Repeats && slices.Contains(users, stray.ID) {
				marks[stray.ID] = stray.Promotion.On
			}
		}
		return nil
	}); err != nil {
		return err
	}
	return addRepeaters(ctx, c, marks)
}

// addRepeaters stores the day of the promotion that each of some pupils misses, and drops the marks of earlier years.
func addRepeaters(ctx context.Context, c *access.Caller, marks map[uint64]attendance.Day) error {
	if len(marks) == 0 {
		return nil
	}
	var oldest attendance.Day
	if err := c.Find(ctx, func(s *access.Scope) error {
		oldest = s.Today() - recentDays + 1
		return nil
	}); err != nil {
		return err
	}

	return repeaters.Update(ctx, items.For(c), func(stored *map[uint64]attendance.Day) error {
		if *stored == nil {
			*stored = make(map[uint64]attendance.Day)
		}
		maps.DeleteFunc(*stored, func(_ uint64, on attendance.Day) bool { return on < oldest })
		maps.Copy(*stored, marks)
		return nil
	})
}

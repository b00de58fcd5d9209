package people

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/items"
)

// An administrator can declare that the head of a department, such as a dormitory, cares for its members. The
// declaration is stored beside the group, in an item, because the state machine does not need it.

// headCares returns whether a group's head cares for its members after the change. will has the group's new kind and
// its old HeadCares. A class never has the declaration.
func (c GroupChange) headCares(will Group) (bool, error) {
	isDepartment := will.Kind == attendance.Department
	switch {
	case c.HeadCares == nil:
		return will.HeadCares && isDepartment, nil
	case *c.HeadCares && !isDepartment:
		return false, problem.InvalidField("head_cares", invalid.Requires, "the kind department")
	}
	return *c.HeadCares, nil
}

// setHeadCares adds a group to [access.CaringItem], or removes it.
func setHeadCares(ctx context.Context, c *access.Caller, group uint64, cares bool) error {
	return items.Plain[[]uint64](access.CaringItem).Update(ctx, items.For(c), func(groups *[]uint64) error {
		if cares {
			*groups = attendance.Union(*groups, []uint64{group})
		} else {
			*groups = attendance.Minus(*groups, []uint64{group})
		}
		return nil
	})
}

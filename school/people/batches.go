package people

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// This file applies one change to many classes or users, several at a time. An example is the promotion at the end of a
// school year, which moves the pupils of X-1 to XI-1, and those of XI-1 to XII-1.

// changeClasses proposes each class's command in byClass, which is a promotion or the undo of a promotion. Each
// idempotency key is derived from key. targets contains the next class of each class. A class may have nothing to
// change, such as no members. That is an error only if it applies to all classes.
func changeClasses(
	ctx context.Context, c *access.Caller, key string, byClass map[uint64]attendance.Body, targets map[uint64]uint64,
) error {
	var mu sync.Mutex
	var errNoChange error = problem.InvalidField("", invalid.NoChange)
	changed := false
	change := func(class uint64) error {
		_, err := c.Change(ctx, fmt.Sprint(key, ".", class), byClass[class])
		mu.Lock()
		defer mu.Unlock()
		if problem.IsCode(err, problem.CodeNoMembers) || problem.IsCode(err, problem.CodeNoPromotion) {
			errNoChange = err
			return nil
		}
		changed = changed || err == nil
		return err
	}

	chains := chainsOf(slices.Sorted(maps.Keys(byClass)), targets)
	_, err := access.Batch(ctx, c, access.GroupsAtOnce, chains, func(chain []uint64) error {
		for _, class := range chain {
			if err := change(class); err != nil {
				return err
			}
		}
		return nil
	})
	if !changed {
		return cmp.Or(err, errNoChange)
	}
	if err != nil {
		return partly(key, err)
	}
	return nil
}

// chainsOf groups the classes that targets connects, such as X-1, XI-1 and XII-1. Different chains can be changed
// concurrently. Within a chain the order matters, because a pupil may be in two of its classes. Each chain keeps the
// order of classes.
func chainsOf(classes []uint64, targets map[uint64]uint64) [][]uint64 {
	// A chain is identified by its last class or, if it ends in a cycle, by the lowest id in the cycle.
	return groupBy(classes, func(class uint64) uint64 {
		var path []uint64
		for targets[class] != 0 {
			if i := slices.Index(path, class); i >= 0 { // The classes swap their pupils.
				return slices.Min(path[i:])
			}
			path = append(path, class)
			class = targets[class]
		}
		return class
	})
}

// groupBy returns one list for each key, in the order of first appearance.
func groupBy[T any](items []T, keyOf func(T) uint64) (lists [][]T) {
	positions := make(map[uint64]int)
	for _, item := range items {
		key := keyOf(item)
		if _, isKnown := positions[key]; !isKnown {
			positions[key] = len(lists)
			lists = append(lists, nil)
		}
		lists[positions[key]] = append(lists[positions[key]], item)
	}
	return lists
}

// changeEach runs a step for each user, in batches. If it fails after some steps, the error reports that the change is
// partly done.
func changeEach(ctx context.Context, c *access.Caller, users []uint64, step func(user uint64) error) error {
	done, err := access.Batch(ctx, c, access.PeopleAtOnce, users, step)
	if err != nil && done > 0 {
		return partly("", err)
	}
	return err
}

package people

import (
	"context"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/items"
)

// At the end of a school year, each class is promoted: its pupils move up to the next class. This file stores such a
// request while it runs, so that an administrator can finish it after an interruption.

// promotionRequest stores what an administrator has asked for while [PromoteClasses] runs. The classes are promoted one
// by one, and a power cut also loses the form. Without this stored value, a second form would lack the pupils who
// repeat the year, and would move them up with the remaining classes.
var promotionRequest = items.Plain[Promotions]("promotion")

// noteRequest stores a request before its first class is promoted, and records that the pupils in p.Except repeat the
// year. It stores nothing for the repetition of a finished request.
func noteRequest(ctx context.Context, c *access.Caller, p Promotions) error {
	marks := make(map[uint64]attendance.Day)
	var needsNote bool
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		change, err := ReadYearChange(s)
		if err != nil {
			return err
		}
		marked, _, err := repeaters.Get(unchecked.Tx(s))
		if err != nil {
			return err
		}

		needsNote = len(change.restOf(p).Targets) > 0
		for _, id := range p.Except {
			if marked[id] != p.On {
				marks[id] = p.On
			}
		}
		return nil
	}); err != nil {
		return err
	}

	if needsNote {
		put, err := promotionRequest.Put(p)
		if err != nil {
			return err
		}
		if _, err := items.For(c).Write(ctx, put); err != nil {
			return err
		}
	}
	return addRepeaters(ctx, c, marks)
}

// forgetRequest deletes the stored request, if there is one.
func forgetRequest(ctx context.Context, c *access.Caller) error {
	_, version, err := promotionRequest.Read(ctx, items.For(c))
	if err != nil || version == 0 {
		return err
	}
	_, err = items.For(c).Write(ctx, promotionRequest.Delete())
	return err
}

// readUnfinished returns the rest of the stored request, unless that request belongs to an earlier school year.
func (change YearChange) readUnfinished(s *access.Scope) (Promotions, error) {
	p, _, err := promotionRequest.Get(unchecked.Tx(s))
	if err != nil || p.On <= s.Today()-recentDays {
		return Promotions{}, err
	}
	return change.restOf(p), nil
}

// restOf returns a request without the classes that are empty, or that were already promoted on its day.
func (change YearChange) restOf(p Promotions) Promotions {
	p.Targets = maps.Clone(p.Targets)
	maps.DeleteFunc(p.Targets, func(from, _ uint64) bool {
		isPromoted := slices.ContainsFunc(change.Recent, func(done attendance.Promotion) bool {
			return done.From == from && done.On == p.On
		})
		hasPupils := slices.ContainsFunc(change.Classes, func(g attendance.Group) bool {
			return g.ID == from && g.Members > 0
		})
		return isPromoted || !hasPupils
	})
	return p
}

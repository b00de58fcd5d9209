package undo

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// This file decides who may undo the link of an unknown card, and finds the links that the front desk can still undo.

var errNotDesksLink = problem.Forbidden(problem.RuleAdminsOnly,
	"The front desk undoes only today's card links of pupils. Ask an administrator.")

// checkCardLink returns a problem unless the caller could make a link now: as an administrator, or as the front desk
// for a pupil and one of today's cards.
func checkCardLink(s *access.Scope, act Act) error {
	if s.Viewer.Role == attendance.Admin {
		return nil
	}
	since, err := s.PresentSince(s.Now())
	if err != nil {
		return err
	}
	u, err := unchecked.Tx(s).User(act.UserID)
	if err != nil {
		return err
	}
	if !s.IsFrontDesk() || u.Role != attendance.Student || act.At < since {
		return errNotDesksLink
	}
	return nil
}

// CardLinks returns those of the latest limit card links since a time that the caller may undo, the newest first.
func CardLinks(s *access.Scope, since attendance.Millis, limit int) (links []Act, _ error) {
	if err := s.NeedEveryoneToday(); err != nil {
		return nil, err
	}
	all, err := unchecked.Tx(s).ActsSince(attendance.CardLinkAct, since, limit)
	if err != nil {
		return nil, err
	}
	for _, stored := range all {
		isOffered, err := Offered(s, Press(stored.ID))
		if err != nil {
			return nil, err
		}
		if !isOffered {
			continue
		}
		link, err := Find(s, Press(stored.ID))
		if err != nil {
			return nil, err
		}
		links = append(links, link)
	}
	return links, nil
}

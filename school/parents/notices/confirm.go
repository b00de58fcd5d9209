package notices

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// Guardians request leave through a secret link, and a pupil who knows that link could do so in their name. So each
// request that is made through the link is confirmed by a message to the guardians' phones. Only a phone that was sent
// the confirmation is spared the message about the absence. A request is stored as an attendance.Note. Its confirmation
// is a bulletin: a stored message that reports no attendance code.

const (
	// maxConfirmations is the maximum number of confirmations to one phone about one pupil in a day. A further request
	// is confirmed the next morning, and until then does not suppress the message about an absence.
	maxConfirmations = 3
	// confirmApproved is how long after its approval a request is still confirmed. A request of Monday 22:00 that is
	// approved at 22:30 is confirmed on Tuesday at 06:00.
	confirmApproved = 48 * hour
)

// confirmations returns the bulletins that confirm a pupil's requests from the link.
func (v *view) confirmations(p plan) (all []store.Notice, err error) {
	requests, err := v.announced(p.user.ID)
	if err != nil {
		return nil, err
	}

	for _, id := range requests {
		for _, phone := range p.phones {
			if n := p.confirmation(id, phone); n.State == attendance.NoticeWaiting {
				all = append(all, n)
			}
		}
	}
	return all, nil
}

// announced returns the ids of the requests from a pupil's link that are open, or were approved lately.
func (v *view) announced(pupil uint64) (ids []uint64, err error) {
	// Read the notes about the days whose messages can still change, the day before them, and all future days.
	facts, err := v.FactsAbout(pupil, (window(v.today).Since - 1).Onwards())
	if err != nil {
		return nil, err
	}

	for _, f := range facts {
		n, _ := f.Content.(attendance.Note)
		if !n.Announced || n.PartOf != 0 { // The confirmation of a divided request stands for all of its parts.
			continue
		}

		change, err := v.Event(f.Seq)
		if err != nil && !errors.Is(err, store.ErrNotFound) { // the event may be pruned
			return nil, err
		}
		if n.State == attendance.Requested || (n.State == attendance.Approved && v.now < change.At+confirmApproved) {
			ids = append(ids, f.ID)
		}
	}
	return ids, nil
}

// confirmation returns the current state of the confirmation of a request to a phone. It returns zero if a new
// confirmation would exceed maxConfirmations.
func (p plan) confirmation(request uint64, phone attendance.PhoneNumber) store.Notice {
	// today counts the confirmations of other requests to this phone on the plan's day.
	today := 0
	for _, n := range p.bulletinsTo(phone) {
		switch {
		case confirms(n, request) && n.State == attendance.NoticeSending: // The attempt may run until its lease ends.
			n.Due = n.At + lease
			return afterAttempt(n, &gateway.Error{Class: gateway.ErrUnknown, Fault: gateway.NoAnswer})
		case confirms(n, request):
			return n
		case n.Topic == attendance.RequestTopic && n.Day == p.day:
			today++
		}
	}

	if today >= maxConfirmations {
		return store.Notice{}
	}
	return p.newBulletin(attendance.NoticeKey{Phone: phone, Topic: attendance.RequestTopic, Number: request})
}

// confirms reports whether n is the confirmation of the request with the given id.
func confirms(n store.Notice, request uint64) bool {
	return n.Topic == attendance.RequestTopic && n.Number == request
}

// isAskedFor reports whether the message with a key is unnecessary, because a guardian has an open leave request that
// explains the attendance code. If the key has no phone, it reports whether that holds for any phone.
//
// The pupil may know the link, so a request counts only for a phone that was sent its confirmation. If the pupil asks
// for leave at 07:30 and the confirmation to the father fails, he gets the absence message at 08:00. A request from
// release 0.3.0 or earlier has no confirmation, and counts without one.
func (p plan) isAskedFor(key attendance.NoticeKey) bool {
	return slices.ContainsFunc(p.requests(key, true), func(f attendance.Fact) bool {
		request, _ := f.Content.(attendance.Note)
		return !request.Announced || slices.ContainsFunc(p.bulletins, func(n store.Notice) bool {
			isSent := confirms(n, request.Origin(f.ID)) && n.State == attendance.NoticeSent
			return isSent && (key.Phone == "" || key.Phone == n.Phone)
		})
	})
}

// HasFailedConfirmation reports whether the confirmation of a pupil's request has failed, and no phone was sent one.
// The teacher who decides the request must then call the guardians.
func HasFailedConfirmation(s *access.Scope, pupil, request uint64) (bool, error) {
	if err := s.NeedWithinReach(pupil); err != nil {
		return false, err
	}
	all, err := unchecked.Tx(s).Bulletins(pupil)
	if err != nil {
		return false, err
	}
	return haveFailed(slices.DeleteFunc(all, func(n store.Notice) bool { return !confirms(n, request) })), nil
}

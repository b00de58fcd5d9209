package people

import (
	"cmp"
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file assigns badges to users. A badge is what identifies a person at a check-in: a card, or a PIN on an
// attendance machine. For example, a pupil taps a new card at 06:50, and the check-in (attendance.Tap) is rejected as
// unknown. The teacher on duty at the front desk then links that card to the pupil.

// SetBadge sets or replaces a badge of a user, such as a card or a machine PIN. Today's earlier check-ins with that
// badge then count for the user.
func SetBadge(ctx context.Context, c *access.Caller, key string, user uint64, badge attendance.Identifier) error {
	if user == 0 {
		return invalid.New("user_id", invalid.Missing)
	}
	_, err := putUser(ctx, c, key, attendance.PutUser{UserID: user, Identifiers: []attendance.Identifier{badge}})
	return err
}

// MoveBadge is like [SetBadge], but first takes the badge from the user from, if she still has it. Her earlier
// check-ins stay hers. After an error, a call with the same key continues.
func MoveBadge(ctx context.Context, c *access.Caller, key string, from, to uint64, badge attendance.Identifier) error {
	var holder uint64
	if err := changeInSteps(ctx, c, key+".from", []uint64{from, to}, func(s *access.Scope) ([]attendance.Body, error) {
		if err := cmp.Or(s.Need(from), s.Need(to)); err != nil {
			return nil, err
		}
		u, err := unchecked.Tx(s).User(to)
		if err != nil || u.Removed || u.Erased { // She could not get the badge, and it would be lost.
			return nil, cmp.Or(err, store.ErrNotFound)
		}
		holder, err = unchecked.Tx(s).HolderID(badge)
		if err != nil || holder != from {
			return nil, err
		}
		none := []attendance.Identifier{{Kind: badge.Kind}}
		return []attendance.Body{attendance.PutUser{UserID: from, Identifiers: none}}, nil
	}); err != nil {
		return err
	}

	err := SetBadge(ctx, c, key, to, badge)
	if err != nil && holder == from {
		return partly(key, err)
	}
	return err
}

var (
	errNoUnknownCard = problem.NotFound("No unknown card of today has this number.")
	errNotForDesk    = problem.Forbidden(problem.RuleCardHolder,
		"The front desk assigns cards to active pupils only.")
	errNotLinkable = problem.Forbidden(problem.RulePrintedCard,
		"A printed card or a barcode cannot be linked. Correct the day instead.")
)

// UnknownBadges returns, in ascending order, the event of the first check-in of each badge that still belongs to no
// user. It covers the check-ins from a time to the end of a day.
func UnknownBadges(s *access.Scope, since attendance.Millis, last attendance.Day) (firsts []uint64, _ error) {
	if err := s.NeedEveryoneToday(); err != nil {
		return nil, err
	}
	tx := unchecked.Tx(s)
	seen := make(map[attendance.Identifier]bool)
	for day, _ := tx.Params().Zone.Day(since); day <= last; day++ {
		for badge, seq := range tx.UnknownBadges(day, attendance.Identifier{}) {
			if seen[badge] {
				continue
			}
			e, errEvent := tx.Event(seq)
			user, err := tx.HolderID(badge)
			if err := cmp.Or(errEvent, err); err != nil {
				return nil, err
			}
			if tap, _ := e.Detail.(attendance.Tap); user == 0 && tap.At >= since {
				seen[badge] = true
				firsts = append(firsts, seq)
			}
		}
	}
	slices.Sort(firsts)
	return firsts, nil
}

// UnknownBadge returns the check-in with an event sequence number, and the id of the device that sent it. It returns a
// problem unless the badge was unknown, and the check-in is from today or from a session that is still running
// overnight.
func UnknownBadge(s *access.Scope, seq uint64) (tap attendance.Tap, device uint64, err error) {
	e, err := unchecked.Tx(s).Event(seq)
	if err != nil {
		return attendance.Tap{}, 0, err
	}
	tap, _ = e.Detail.(attendance.Tap)
	since, err := s.PresentSince(s.Now())
	if err != nil {
		return attendance.Tap{}, 0, err
	}
	isCurrent := tap.At >= since && tap.Day <= s.Today()
	if tap.Reason != attendance.UnknownCard || !isCurrent || tap.Badge.Value == "" {
		return attendance.Tap{}, 0, errNoUnknownCard
	}
	return tap, e.Principal.ID, nil
}

// MayLinkBadge reports whether the caller may assign an unknown badge to a user. The front desk serves only pupils.
func MayLinkBadge(c *access.Caller, u attendance.User) bool {
	return u.Active && (c.Kind() == access.Admin || u.Role == attendance.Student)
}

// BadgeLink assigns the [UnknownBadge] of the check-in Seq to a user.
type BadgeLink struct {
	Seq, User uint64
	// Revives confirms that a card which was replaced may work again; see [FormerCards].
	Revives bool
}

// LinkBadge stores a link, as an act that can be undone. replaces reports whether the user had another badge of that
// kind, which has stopped working.
func LinkBadge(
	ctx context.Context, c *access.Caller, key string, cards *FormerCards, link BadgeLink,
) (replaces bool, _ error) {
	var tap attendance.Tap
	if err := c.Find(ctx, func(s *access.Scope) error {
		u, err := unchecked.Tx(s).User(link.User)
		if err != nil || !MayLinkBadge(c, u) {
			return cmp.Or(err, error(errNotForDesk))
		}
		if tap, _, err = UnknownBadge(s, link.Seq); err != nil {
			return err
		}
		// Linking would revive a lost printed card, or accept a code that a pupil has made up.
		if tap.Badge.Kind.IsScanned() {
			return errNotLinkable
		}

		former, err := cards.Holder(s, tap.Badge)
		if err != nil {
			return err
		}
		if former.ID != 0 && !link.Revives {
			return problem.InvalidField("confirmed", invalid.Missing)
		}
		replaces = u.Identifier(tap.Badge.Kind) != "" && !u.Has(tap.Badge)
		return nil
	}); err != nil {
		return false, err
	}
	c.BeginAct(attendance.CardLinkAct, key)
	return replaces, SetBadge(ctx, c, key, link.User, tap.Badge)
}

var errNoTestCard = invalid.New("test_card", invalid.Unknown)

// LearnFormat determines the format of a card reader from the text that the reader produced for a known card. Readers
// write the same card in different ways, such as in decimal or hexadecimal, or with the bytes reversed. The error is an
// invalid.Field unless the text matches exactly one user whom the caller may see, in one byte order. If the text
// reveals no format, as with a printed card, the result is current, the format that the reader is set to.
func LearnFormat(s *access.Scope, current attendance.CardFormat, text string) (attendance.CardFormat, error) {
	formats := slices.DeleteFunc(attendance.CardFormats(), func(f attendance.CardFormat) bool {
		return !f.Writes(text)
	})
	if len(formats) == 0 {
		formats = append(formats, current)
	}

	// Take the first format in which the text is a known card. A second match makes the result ambiguous if it names
	// another user, or reverses the bytes.
	var found attendance.CardFormat
	var holder uint64
	for _, format := range formats {
		card, notCard := format.Parse(text)
		if notCard != nil {
			continue
		}
		user, err := unchecked.Tx(s).HolderID(card)
		switch {
		case err != nil:
			return "", err
		case user == 0 || !s.Sees(user):
		case holder == 0:
			found, holder = format, user
		case user != holder || format.IsReversed():
			return "", errNoTestCard
		}
	}
	if holder == 0 {
		return "", errNoTestCard
	}
	return found, nil
}

// ActiveMembers returns the active members of a group in the order of its list.
func ActiveMembers(s *access.Scope, group uint64) (members []attendance.User, err error) {
	if err := s.NeedGroupWithinReach(group); err != nil {
		return nil, err
	}
	for _, id := range s.PeopleOf(group, store.Member) {
		u, err := unchecked.Tx(s).User(id)
		if err != nil {
			return nil, err
		}
		if u.Active {
			members = append(members, u)
		}
	}
	names.Sort(members, func(u attendance.User) string { return u.Name })
	return members, nil
}

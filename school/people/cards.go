package people

import (
	"context"
	"slices"
	"strings"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/access"
	"hadir/store"
)

// SetBadge sets or replaces the card or the PIN of a user. Today's check-ins of it then count for the user.
func SetBadge(ctx context.Context, c *access.Caller, key string, user uint64, badge attendance.Identifier) error {
	if user == 0 {
		return invalid.New("user_id", invalid.Missing)
	}
	_, err := putUser(ctx, c, key, attendance.PutUser{UserID: user, Identifiers: []attendance.Identifier{badge}})
	return err
}

// LearnFormat returns the format of a reader from the text that it wrote for an enrolled card. The error is an
// invalid.Field unless exactly one format finds a user whom the caller may see.
func LearnFormat(s *access.Scope, text string) (attendance.CardFormat, error) {
	var found []attendance.CardFormat
	for _, format := range attendance.CardFormats() {
		card, notCard := format.Parse(text)
		if notCard != nil {
			continue
		}
		user, err := s.HolderID(card)
		if err != nil {
			return "", err
		}
		if user != 0 && s.Sees(user) {
			found = append(found, format)
		}
	}
	if len(found) != 1 {
		return "", invalid.New("test_card", invalid.Unknown)
	}
	return found[0], nil
}

// ActiveMembers returns the active members of a group in the order of its list.
func ActiveMembers(tx *store.ReadTx, group uint64) (members []attendance.User, err error) {
	for _, id := range tx.PeopleOf(group, store.Member) {
		u, err := tx.User(id)
		if err != nil {
			return nil, err
		}
		if u.Active {
			members = append(members, u)
		}
	}
	slices.SortStableFunc(members, func(a, b attendance.User) int {
		return strings.Compare(attendance.Fold(a.Name), attendance.Fold(b.Name))
	})
	return members, nil
}

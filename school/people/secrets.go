package people

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// A guardians' link and a printed card are secrets: the link shows a pupil's attendance, and the card checks its holder
// in. Staff see them when they print them, and can still use them after they have left the school. So this file records
// who has seen these secrets, and replaces them for a whole group.

var errUnrecorded = problem.New(problem.CodeNoLeader,
	"Links and cards are shown only while the cluster can record that. Try again when it has a quorum.")

// RecordShown writes to the audit trail that the caller is about to see some links or cards of a group. secrets
// contains them by user id. After an error, they must not be shown.
//
// The same secrets cause one event per day and per session or API token. A teacher who views the links at 07:00 and
// prints them at 13:00 causes one event, and needs no quorum at 13:00. If a link is replaced at 10:00, the second view
// causes a second event.
func RecordShown(
	ctx context.Context, c *access.Caller, kind attendance.PrintedSecret, group uint64, secrets map[uint64]string,
) error {
	if len(secrets) == 0 {
		return nil
	}
	users := slices.Sorted(maps.Keys(secrets))
	note := attendance.Audit{Action: kind.ShownAction(), Subject: attendance.Holders{User: users[0]}.String()}
	if len(users) > 1 {
		note.Subject, note.Note = attendance.Holders{Group: group}.String(), fmt.Sprint(len(users), " people")
	}

	// Derive the idempotency key from the day, the session and the secrets, so that a repeated view has the same key.
	var key string
	var isRecorded bool
	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		sum := sha256.Sum256(fmt.Appendln(nil, s.Today(), c.SignIn().ID, c.APIToken, note, secrets))
		key = fmt.Sprintf("shown-%x", sum[:16])
		command, err := c.Command(key, note)
		if err != nil {
			return err
		}
		_, isRecorded, err = unchecked.Tx(s).Answered(command)
		return err
	})
	if err != nil || isRecorded {
		return err
	}

	_, err = c.StepUnder(ctx, key, note)
	if errors.Is(err, cluster.ErrNoLeader) || errors.Is(err, cluster.ErrUnknown) {
		return errUnrecorded
	}
	return err
}

// ReadHolders returns a group with only the people who have a link or a printed card, or a problem unless the caller
// may replace these. An administrator gets the present and the planned members, a teacher the present ones.
func ReadHolders(s *access.Scope, kind attendance.PrintedSecret, group uint64) (Coming, error) {
	if err := s.NeedToReplace(kind, group); err != nil {
		return Coming{}, err
	}
	// With Keeps set, the list also contains the present members who will leave the group.
	lists, err := Selection{Group: group, Keeps: func(uint64) bool { return true }}.Read(s)
	if err != nil {
		return Coming{}, err
	}

	list := lists[0]
	list.People = nil
	for _, u := range lists[0].People {
		has, err := hasSecret(unchecked.Tx(s), kind, u)
		if err != nil {
			return Coming{}, err
		}
		if has {
			list.People = append(list.People, u)
		}
	}
	return list, nil
}

func hasSecret(tx *store.ReadTx, kind attendance.PrintedSecret, u attendance.User) (bool, error) {
	switch {
	case kind == attendance.PrintedCards:
		return u.PrintedCard != "", nil
	case u.Role != attendance.Student:
		return false, nil
	}
	return HasLink(tx, u.ID)
}

// ReplaceAll atomically replaces the links or the printed cards of all people from [ReadHolders], and returns their
// ids. A retry under the same key replaces nothing again.
func ReplaceAll(
	ctx context.Context, c *access.Caller, random io.Reader, key string, kind attendance.PrintedSecret, group uint64,
) ([]uint64, error) {
	b := attendance.ReplaceSecrets{GroupID: group, Kind: kind}
	if _, err := io.ReadFull(random, b.Seed[:]); err != nil {
		return nil, fmt.Errorf("cannot generate new secrets: %w", err)
	}

	var holders Coming
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		holders, err = ReadHolders(s, kind, group)
		return err
	})
	if err != nil {
		return nil, problem.NotDone(key, err)
	}
	for _, u := range holders.People {
		b.Users = append(b.Users, u.ID)
	}
	slices.Sort(b.Users)

	_, err = c.Change(ctx, key, b)
	return b.Users, err
}

// ClassesKnownTo returns the classes whose links and cards a user may have seen. For an administrator, these are all
// classes. For a teacher, they are the current classes of the pupils whom she has had: after VII A has moved up a year,
// that is VIII A.
func ClassesKnownTo(s *access.Scope, u attendance.User) ([]attendance.Group, error) {
	classes, err := Classes(s)
	if err != nil || u.Role == attendance.Admin {
		return classes, err
	}
	stays, err := Memberships(s, u.ID)
	if err != nil {
		return nil, err
	}

	known := make(map[uint64]bool)
	for _, stay := range stays {
		if stay.As != TeacherRole || stay.Kind != attendance.Class || stay.Since > s.Today() {
			continue
		}
		pupils, err := unchecked.Tx(s).MembersDuring(stay.ID, stay.DayRange)
		if err != nil {
			return nil, err
		}
		for _, pupil := range pupils {
			for _, group := range s.GroupsOf(pupil, store.Member) {
				known[group] = true
			}
		}
	}
	return slices.DeleteFunc(classes, func(g attendance.Group) bool { return !known[g.ID] }), nil
}

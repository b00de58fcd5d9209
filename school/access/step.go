package access

import (
	"context"
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/google/uuid"

	"github.com/hadir-school/hadir/attendance"
)

// A step is one command of a larger change; see [Caller.Step]. Its idempotency key is a UUID of version 8. The first
// sharedBytes bytes are the same for all steps of one Caller, and the other bytes count the steps. So the activity log
// can show the thousand steps of an import as one row.
//
// The shared bytes are a timestamp that is unique within the process, and 30 random bits. So they differ between
// callers, also across nodes and restarts.
const (
	stepVersion = 8
	sharedBytes = 12
)

// nextStepKey returns a new idempotency key for a step.
func (c *Caller) nextStepKey() (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	number := binary.BigEndian.Uint32(c.step[sharedBytes:]) + 1
	if number == 1 { // The first step, or the count has wrapped around.
		first, err := uuid.NewV7FromReader(c.cluster.Rand)
		if err != nil {
			return "", fmt.Errorf("cannot generate a key: %w", err)
		}
		c.step = first
		c.step[6] = stepVersion<<4 | first[6]&0x0f // The high four bits of byte 6 are a UUID's version.
	}
	binary.BigEndian.PutUint32(c.step[sharedBytes:], number)
	return c.step.String(), nil
}

// cardSuffix ends the key of a step that issues a printed card. The activity log needs this marker, because the step's
// event contains the whole user, and so does not show what has changed.
const cardSuffix = ".card"

// CardStep is a [Caller.Step] that issues a printed card to a user.
func (c *Caller) CardStep(ctx context.Context, user uint64, card attendance.Identifier) error {
	key, err := c.nextStepKey()
	if err != nil {
		return err
	}
	put := attendance.PutUser{UserID: user, Identifiers: []attendance.Identifier{card}}
	_, err = c.StepUnder(ctx, key+cardSuffix, put)
	return err
}

// IsCardStep reports whether an event is from [Caller.CardStep].
func IsCardStep(e attendance.Event) bool {
	return e.Type == attendance.UserUpdated && strings.HasSuffix(e.Key, cardSuffix) && StepsOf(e.Key) != ""
}

// StepsOf returns the prefix that the key of a [Caller.Step] shares with the other steps of the same Caller. It returns
// "" for any other key, and for the steps in the events that releases up to 0.4.0 have stored.
func StepsOf(key string) string {
	id, err := uuid.Parse(strings.TrimSuffix(key, cardSuffix))
	if err != nil || id.Version() != stepVersion {
		return ""
	}
	return string(id[:sharedBytes])
}

package attendance

import (
	"errors"
	"fmt"
)

// This file defines the commands that maintain the cluster, as opposed to those that record attendance: they set
// parameters, rotate secrets, delete old data and compare the nodes' histories.

// SetParams replaces all parameters.
type SetParams struct{ Params Params }

// SetClock sets the replicated clock back after a wrong clock has moved it ahead. The replicated clock is the latest
// time at which a leader has proposed a log entry, so it never goes back by itself.
type SetClock struct{ Clock Millis }

// SetLevel raises the command level, the version of the commands that may be proposed; see [Level].
type SetLevel struct{ Level uint32 }

// RotateSecret sets a shared secret. The previous value stays valid unless DropPrevious is set.
type RotateSecret struct {
	Name         string
	Value        []byte
	DropPrevious bool
}

// BumpSignInEpoch is the command that ends the sign-ins of a user, or of all users (UserID 0). If it specifies a user
// other than the sender, it also forgets which phones that user checks in with ([Phones]).
type BumpSignInEpoch struct{ UserID uint64 }

// PutWatermark reports that an export target, such as an SQL database, has received the events up to the number Seq.
type PutWatermark struct {
	Target  string
	Seq     uint64
	Retired bool // the target is removed and no longer delays the deletion of events
}

// Prune is the command that deletes old data. It raises the floor, the time below which accepted check-ins may be
// deleted, and deletes the events up to ThroughSeq.
type Prune struct {
	Floor      Millis
	ThroughSeq uint64 // 0 keeps all events
}

// Daily reports whether b is the zero value. The state machine then takes both limits from Params.KeepYears, and
// does the next step of all deletions that are due.
func (b Prune) Daily() bool { return b == Prune{} }

// Verify is the command that carries the expected hash of all events up to the number Seq; see [Chain]. A node with a
// different hash has diverged, and stops.
type Verify struct {
	Seq  uint64
	Hash Hash
}

// Audit records an administrative or security action that does not change the state.
type Audit struct {
	Action  string // lower-case words with dots, such as "backup.taken"
	Subject string
	Note    string
}

// FoundedAction is the action of the first event of a cluster that an earlier release founded below RetentionLevel,
// because a founding node was down. The event distinguishes such a cluster from a cluster of 0.1.0, which never deleted
// data.
const FoundedAction = "cluster.founded"

func (b SetParams) check() error { return b.Params.Validate() }

func (b SetClock) check() error {
	if b.Clock <= 0 || b.Clock > MaxMillis {
		return errors.New("clock is out of range")
	}
	return nil
}

func (b SetLevel) check() error { return need("level", uint64(b.Level)) }

func (b RotateSecret) check() error {
	switch {
	case !validAction(b.Name):
		return errors.New("secret name is malformed")
	case len(b.Value) < 16 || len(b.Value) > MaxSecretValue:
		return fmt.Errorf("secret needs 16 … %d bytes", MaxSecretValue)
	}
	return nil
}

func (BumpSignInEpoch) check() error { return nil }

func (b PutWatermark) check() error {
	if b.Target == "" || len(b.Target) > MaxTarget || !printable(b.Target) {
		return fmt.Errorf("export target needs 1 … %d printable ASCII characters", MaxTarget)
	}
	return nil
}

func (b Prune) check() error {
	if !b.Daily() && (b.Floor <= 0 || b.Floor > MaxMillis) {
		return errors.New("floor is out of range")
	}
	return nil
}

func (b Verify) check() error { return need("seq", b.Seq) }

func (b Audit) check() error {
	if !validAction(b.Action) {
		return errors.New("action needs lower-case words with dots")
	}
	if err := CheckText("subject", b.Subject, MaxName); err != nil {
		return err
	}
	return CheckText("note", b.Note, MaxNote)
}

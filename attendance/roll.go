package attendance

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"slices"
	"strconv"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/pb"
)

// A teacher's roll call changes several things at once. For example, "Budi is sick, and Sari is here after all" stores
// the list of missing pupils, a leave note for Budi, and a mark or a correction for Sari. This file defines the command
// that stores all of them, each as a [Fact].
//
// An observation is a teacher's mark about one person. An attendance code is a result such as present or sick, which
// names in this file call a letter.

// maxRollCommand is the size limit of a PutRoll. It fits MaxMissing of the longest ids in each list, and their
// observations.
const maxRollCommand = 96 << 10

// PutRoll is the command that atomically stores a roll call with its observations, corrections and notes. Each fact
// gets its own event. The roll call's event comes last, and is the decision.
//
// The receiving node derives the command from the teacher's request and the state as of Seq, so that the state machine
// need not compute attendance codes. The command is refused if the roll call, or a fact about one of its people on that
// day, has changed since Seq. That refusal leaves the idempotency key unused, and the node derives the command again.
type PutRoll struct {
	Request [sha256.Size]byte // hash of the teacher's request
	Seq     uint64            // number of the newest event in the state from which the command was derived

	Call      RollCall
	Codes     []RollCode // ascending by user
	Withdrawn []uint64   // ids of the leave notes to withdraw, ascending
	Reason    string     // the reason stored in the corrections

	Observations ObservationChanges // only if Call.IsObserved
}

// RollCode contains the changes that a roll call makes to one member's attendance code.
type RollCode struct {
	UserID    uint64
	Corrected Code // code of a new correction; 0 for none
	Clears    bool // reverts a previously corrected code
	Note      Code // code of a new approved note: Sick or Excused; 0 for none
}

// ApprovalKey returns the idempotency key under which a roll call that was saved under key approves a guardian's
// report. That is a command of its own, and the undo of the save finds it by this key.
func ApprovalKey(key string, note uint64) string { return key + "." + strconv.FormatUint(note, 10) }

// Op implements Body.
func (PutRoll) Op() Op { return OpPutRoll }

// Facts returns the facts that l requires, in the order in which to store them: a correction, a note, both or neither.
// after becomes [Correction.After].
func (b PutRoll) Facts(l RollCode, after uint64) (all []Content) {
	day := b.Call.Day
	if l.Corrected != 0 || l.Clears {
		fix := Correction{UserID: l.UserID, Day: day, Session: b.Call.Session, Code: l.Corrected, Reason: b.Reason}
		fix.After = after
		if l.Clears {
			fix.Clears = CodePart
		}
		all = append(all, fix)
	}
	if l.Note != 0 {
		all = append(all, b.Call.Note(l.UserID, l.Note))
	}
	return all
}

// People returns the users who are missing or get a fact, ascending.
func (b PutRoll) People() []uint64 {
	people := b.usersWithCodes()
	for _, o := range b.Observations.Added {
		people = append(people, o.UserID)
	}
	return Union(b.Call.Missing, people)
}

// hasSavedAtPart reports whether the encoding needs the part that SavedAtLevel has appended.
func (b PutRoll) hasSavedAtPart() bool { return b.Call.SavedAt != 0 || b.Observations.hasOrigins() }

// usersWithCodes returns the users in b.Codes.
func (b PutRoll) usersWithCodes() (users []uint64) {
	for _, l := range b.Codes {
		users = append(users, l.UserID)
	}
	return users
}

func (b PutRoll) check() error {
	switch {
	case len(b.Codes) > MaxMissing || len(b.Withdrawn) > MaxMissing:
		return invalid.New("marks", invalid.TooMany, MaxMissing)
	case b.Reason == "":
		return invalid.New("reason", invalid.Missing)
	case slices.ContainsFunc(b.Codes, RollCode.isInvalid):
		return errors.New("an attendance code in the roll call is not valid")
	case !b.Call.IsObserved && !b.Observations.IsZero():
		return errors.New("the roll call is not marked as observed")
	}
	return cmp.Or(
		b.Call.check(), CheckText("reason", b.Reason, MaxText), checkIDs(b.usersWithCodes()), checkIDs(b.Withdrawn),
		b.Observations.check(),
	)
}

func (l RollCode) isInvalid() bool {
	return l.Corrected > Absent || !slices.Contains([]Code{0, Sick, Excused}, l.Note)
}

// canon writes the input of the hash that recognizes a retry ([Command.BodyHash]): only the hash of the teacher's
// request. The other fields are derived from the state, so they may differ in a retry.
func (b PutRoll) canon(c codec) { c.fields(b.Request[:]) }

// fields writes all fields to c or, if c.r is set, reads them. The encoding has no version byte. Three later levels
// have each appended a part, which a writer omits if it is not needed, and a reader detects by the remaining bytes.
func (b *PutRoll) fields(c codec) {
	c.fields(b.Request[:], &b.Seq, &b.Withdrawn, &b.Reason)
	b.Call, _ = b.Call.canon(c).(RollCall)
	b.Call, _ = b.Call.canonAppended(c).(RollCall)
	items(c, &b.Codes, MaxMissing, func(l *RollCode, c codec) {
		c.fields(&l.UserID, (*uint8)(&l.Corrected), &l.Clears, (*uint8)(&l.Note))
	})

	if c.r != nil { // A command from below ObservationLevel ends here.
		b.Call.IsObserved = len(c.r.b) > 0
	}
	if b.Call.IsObserved {
		b.Observations.fields(c)
		c.fields(&b.Call.Present)
	}

	// SavedAtLevel appends the time of saving and the origins of the observations.
	hasMore := func() bool { return c.r != nil && len(c.r.b) > 0 }
	if !b.hasSavedAtPart() && !b.Call.hasLayout5() && !hasMore() {
		return
	}
	c.fields(&b.Call.SavedAt)
	b.Observations.origins(c)

	// MentionLevel appends Call.Unmentioned, which is what hasLayout5 tests.
	if !b.Call.hasLayout5() && !hasMore() {
		c.requireExtension(b.hasSavedAtPart())
		return
	}
	c.fields(&b.Call.Unmentioned)
	c.requireExtension(b.Call.hasLayout5())
}

func (b PutRoll) wire() message { return &pb.PutRoll{Roll: encode(b.fields)} }

func decodeRoll(m *pb.PutRoll) (Body, error) { return decode(m.Roll, (*PutRoll).fields) }

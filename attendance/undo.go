package attendance

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance/pb"
)

// An act is what one press of a button did: one command, or several commands with the same [ActName]. All saves of one
// roll call together are also an act. [Undo] reverts an act with new events, so the history stays whole.

// ActKind is the kind of an act. The values are append-only.
type ActKind uint8

// The kinds of act.
const (
	RollCallAct  ActKind = 1 // all saves of a roll call
	EntryAct     ActKind = 2 // a correction, a note or a check-in that staff entered for one person
	LeaveAct     ActKind = 3 // leave for a group; see [PutBatch]
	DepartureAct ActKind = 4 // people left the school
	ImportAct    ActKind = 5
	RemovalAct   ActKind = 6 // people who were entered by mistake were removed
	CardLinkAct  ActKind = 7 // an unknown card or PIN was linked to a person, and its scans became hers
	SaveAct      ActKind = 8 // one save of a roll call
)

// String returns the name used in the API.
func (k ActKind) String() string { return nameOf(actNames, k) }

// IsOfRollCall reports whether an act of the kind is a roll call, or one of its saves.
func (k ActKind) IsOfRollCall() bool { return k == RollCallAct || k == SaveAct }

var actNames = map[ActKind]string{
	RollCallAct: "roll_call", EntryAct: "entry", LeaveAct: "group_leave", DepartureAct: "departure",
	ImportAct: "import", RemovalAct: "removal", CardLinkAct: "card_link", SaveAct: "roll_call_save",
}

// ActName joins the commands of one sender into one act. The zero value names no act.
type ActName struct {
	Kind ActKind
	Hash [16]byte
}

// NameAct returns the ActName for a text of any length, such as an idempotency key or the id of a job.
func NameAct(kind ActKind, name string) ActName {
	sum := sha256.Sum256([]byte(name))
	return ActName{kind, [16]byte(sum[:16])}
}

// IsZero reports whether n names no act.
func (n ActName) IsZero() bool { return n == ActName{} }

func (n ActName) check() error {
	// The saves of a roll call need no name.
	if _, isKnown := actNames[n.Kind]; !n.IsZero() && (!isKnown || n.Kind.IsOfRollCall()) {
		return errors.New("kind of act is not valid")
	}
	return nil
}

// wire returns the kind followed by the hash, or nil for the zero value.
func (n ActName) wire() []byte {
	if n.IsZero() {
		return nil
	}
	return append([]byte{byte(n.Kind)}, n.Hash[:]...)
}

func decodeActName(b []byte) (n ActName, _ error) {
	if len(b) == 0 {
		return n, nil
	}
	if len(b) != 1+len(n.Hash) {
		return n, errors.New("name of the act has the wrong length")
	}
	return ActName{ActKind(b[0]), [16]byte(b[1:])}, nil
}

// Undo is the command that reverts the next bounded part of an act. The sender repeats it, each time under a new key,
// until its [UndoStep] is the last. A further repetition changes nothing.
type Undo struct {
	Seq    uint64 // any event of the act
	Reason string // may be empty
	UserID uint64 // the only person whom the act concerns, whose erasure erases Reason, too; 0 for none

	// OneSave narrows the act of a roll call to the save that has stored the event Seq.
	OneSave bool
}

// Op implements Body.
func (Undo) Op() Op { return OpUndo }

// IsNew implements [NewBody].
func (b Undo) IsNew() bool { return b.UserID != 0 || b.OneSave }

// Reduced implements [ReducibleBody].
func (b Undo) Reduced() Body {
	b.UserID = 0
	return b
}

func (b Undo) check() error {
	return cmp.Or(need("seq", b.Seq), CheckText("reason", b.Reason, MaxText))
}

func (b Undo) canon(c codec) {
	c.fields(&b.Seq, &b.Reason)
	if b.OneSave { // Other commands keep the hash that they had in 0.9.0.
		c.fields(&b.OneSave)
	}
}

func (b Undo) wire() message {
	return &pb.Undo{Seq: b.Seq, Reason: b.Reason, UserId: b.UserID, OneSave: b.OneSave}
}

func decodeUndo(m *pb.Undo) (Body, error) { return Undo{m.Seq, m.Reason, m.UserId, m.OneSave}, nil }

// UndoStep is the decision of an [Undo]. The events of the reverted changes precede it.
type UndoStep struct {
	Act    uint64 // id of the act
	Kind   ActKind
	UserID uint64 // the person of an act about one person; otherwise 0
	Reason string

	Reverted, Stayed uint64 // number of changes in this step that were reverted, and that stay
	IsLast           bool   // nothing of the act is left to revert

	First    uint64 // seq of the step's first event, which is its decision if it has no other
	Previous uint64 // seq of the decision of the act's previous step; 0 for none
}

func (d UndoStep) canon(c codec) Detail {
	c.fields(&d.Act, (*uint8)(&d.Kind), &d.UserID, &d.Reverted, &d.Stayed, &d.IsLast, &d.First, &d.Previous)
	c.personalFields(&d.Reason)
	return d
}

// Restores reports whether e is an event with which an undo brought back an earlier version of a fact. That version
// keeps its own Seq, and with it its precedence, its author and its time.
func (e Event) Restores() bool {
	f, isFact := e.Detail.(Fact)
	return isFact && e.Type != FactDeleted && f.Seq != 0 && f.Seq < e.Seq
}

// SetIdentifier sets one identifier of the user. An empty value removes it.
func (u *User) SetIdentifier(id Identifier) { *u.identifier(id.Kind) = id.Value }

// BadgesSince returns the badges of u that the account lacked in its version old. A NIS or a NISN is a barcode.
func (u User) BadgesSince(old User) (badges []Identifier) {
	for _, id := range u.Indexed() {
		if slices.Contains(old.Indexed(), id) {
			continue
		}
		if id.Kind == NIS || id.Kind == NISN {
			id.Kind = Barcode
		}
		if id.Kind.IsBadge() && !slices.Contains(badges, id) {
			badges = append(badges, id)
		}
	}
	return badges
}

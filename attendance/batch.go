package attendance

import (
	"cmp"
	"errors"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/pb"
)

// A leave [Note] excuses one person. When 120 pupils go on a trip, the school enters the note once, as a batch, and can
// later change or delete it for all of them at once.

// Limits of a batch, so that it fits in a command.
const (
	MaxBatch       = 1_000 // people
	MaxBatchGroups = 100
)

// PutBatch is the command that atomically creates, changes or deletes the same note for many people. Each person gets a
// [Note] with its own id and events, and the notes differ only in the user. The last of those events supplies the
// outcome of the command.
type PutBatch struct {
	ID     uint64 // see Note.Batch; 0 creates a batch
	Seq    uint64 // the command is refused if a note of the batch was changed after the event with this number
	Note   Note   // the note that all people share, with UserID 0; zero if Delete is set
	Delete bool

	// Users, Groups and Members select the people of a new batch. Each list is ascending. The receiving node expands
	// Groups into Members.
	Users, Groups, Members []uint64
}

// Op implements Body.
func (PutBatch) Op() Op { return OpPutBatch }

// People returns the users of a new batch, ascending.
func (b PutBatch) People() []uint64 { return Union(b.Users, b.Members) }

// For returns the batch's note for one user.
func (b PutBatch) For(user uint64) Note {
	b.Note.UserID = user
	return b.Note
}

func (b PutBatch) check() error {
	people := len(b.Users) + len(b.Members)
	switch n := b.Note; {
	case b.ID != 0 && people+len(b.Groups) > 0:
		return errors.New("only a new batch names people")
	case b.Delete && (b.ID == 0 || n != Note{}):
		return errors.New("a deletion needs an id and no note")
	case b.Delete:
		return nil
	case n.UserID != 0 || n != n.Entered():
		// Note.Entered clears the fields that only the state machine may set, so any difference is such a field.
		return errors.New("the state machine sets the user, the batch and the rank of each note")
	case b.ID == 0 && people == 0:
		return invalid.New("user_ids", invalid.Missing)
	case people > MaxBatch:
		return invalid.New("user_ids", invalid.TooMany, MaxBatch)
	case len(b.Groups) > MaxBatchGroups:
		return invalid.New("group_ids", invalid.TooMany, MaxBatchGroups)
	case n.State != Approved && n.State != Withdrawn:
		return invalid.New("state", invalid.Choice, "approved, withdrawn")
	}
	// A note is valid only with a user, so the shared note is validated with the arbitrary id 1.
	return cmp.Or(b.For(1).check(), checkIDs(b.Users), checkIDs(b.Groups), checkIDs(b.Members))
}

// canon writes the input of the hash that recognizes a retry ([Command.BodyHash]). It omits Seq and Members: the
// receiving node reads both from its state, so they may differ in a retry of the same request.
func (b PutBatch) canon(c codec) {
	Fact{ID: b.ID, Content: b.Note}.canon(c)
	c.fields(&b.Delete, &b.Users, &b.Groups)
}

func (b PutBatch) wire() message {
	return &pb.PutBatch{
		Note: Fact{b.ID, b.Seq, b.Note}.Encode(), Delete: b.Delete,
		Users: b.Users, Groups: b.Groups, Members: b.Members,
	}
}

func decodeBatch(m *pb.PutBatch) (Body, error) {
	f, err := DecodeFact(m.Note)
	if err != nil {
		return nil, err
	}

	note, isNote := f.Content.(Note)
	if !isNote {
		return nil, errors.New("batch is not one of notes")
	}
	return PutBatch{f.ID, f.Seq, note, m.Delete, m.Users, m.Groups, m.Members}, nil
}

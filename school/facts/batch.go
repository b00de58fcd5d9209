package facts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
)

// Batch is leave that is entered once for many people, such as a team that travels to a contest. It is stored as one
// note (a record of leave) per person.
//
// In this file, a seq is the sequence number of an event, and identifies a version. A closed month has a final report,
// of which a later change stores a revision. A problem is an error that can be shown to the caller.
type Batch struct {
	ID    uint64
	Seq   uint64          // seq of the last change to any of the notes
	Note  attendance.Note // the fields that all notes share
	Notes []attendance.Fact
}

// batchOf builds a Batch from its notes, which must be sorted by id.
func batchOf(notes []attendance.Fact) Batch {
	last := notes[len(notes)-1]
	n := as[attendance.Note](last.Content)
	b := Batch{ID: n.Batch, Note: n.Entered(), Notes: notes}
	b.Note.UserID = 0
	for _, f := range notes {
		b.Seq = max(b.Seq, f.Seq)
	}
	return b
}

// FindBatch returns a batch with those of its notes that the caller may see, or a problem if there are none.
func FindBatch(s *access.Scope, id uint64) (Batch, error) {
	all, err := unchecked.Tx(s).Batch(id)
	if err != nil || len(all) == 0 {
		return Batch{}, cmp.Or(err, fmt.Errorf("batch %d: %w", id, store.ErrNotFound))
	}
	return shownBatch(s, all)
}

// ListBatches returns the batches with leave on one of the given days, as [FindBatch] does, the latest first. If group
// is not 0, it returns only those that include one of the group's members.
func ListBatches(s *access.Scope, days attendance.DayRange, group uint64) ([]Batch, error) {
	s.MarkChecked() // An empty list also counts as checked.
	byBatch, err := unchecked.Tx(s).BatchesDuring(days)
	if err != nil {
		return nil, err
	}
	people, err := unchecked.Tx(s).PeopleDuring(group, days)
	if err != nil {
		return nil, err
	}
	isWanted := func(f attendance.Fact) bool { return group == 0 || slices.Contains(people[store.Member], f.Subject()) }

	var all []Batch
	for _, notes := range byBatch {
		if !slices.ContainsFunc(notes, isWanted) {
			continue
		}
		switch b, err := shownBatch(s, notes); {
		case err == nil:
			all = append(all, b)
		case !problem.IsCode(err, problem.CodeForbidden):
			return nil, err
		}
	}
	slices.SortFunc(all, func(a, b Batch) int {
		return cmp.Or(cmp.Compare(b.Note.First, a.Note.First), cmp.Compare(b.ID, a.ID))
	})
	return all, nil
}

// shownBatch returns the batch of the given notes as the caller may see it, or a problem if she may see none of them.
func shownBatch(s *access.Scope, all []attendance.Fact) (_ Batch, err error) {
	var visible []attendance.Fact
	for _, f := range all {
		switch err = CheckView(s, f); {
		case err == nil:
			visible = append(visible, Shown(s, f))
		case !problem.IsCode(err, problem.CodeForbidden):
			return Batch{}, err
		}
	}
	if len(visible) == 0 {
		return Batch{}, err
	}
	b := batchOf(all)
	b.Notes = visible
	if !slices.ContainsFunc(all, func(f attendance.Fact) bool { return Sees(s, f) && !isPrivate(s, f) }) {
		b.Note = withoutReason(b.Note)
	}
	return b, nil
}

// PutBatch creates a batch (id 0) from a body, or changes the fields that the body has in all its notes.
func PutBatch(ctx context.Context, c *access.Caller, key string, id uint64, in *input.Body) (Batch, error) {
	return changeBatch(ctx, c, key, id, func(b *attendance.PutBatch) error { return readBatch(in, b) })
}

// PutBatchForm creates or changes a batch from a form. A change is refused unless the batch still has the seq that the
// caller saw.
func PutBatchForm(ctx context.Context, c *access.Caller, key string, id, seq uint64, f Form) (Batch, error) {
	return changeBatch(ctx, c, key, id, func(b *attendance.PutBatch) error {
		in, err := f.forNote(b.Note).body()
		if err != nil {
			return err
		}
		b.Seq = seq
		return readBatch(in, b)
	})
}

// readBatch reads the fields of a request into b. The people can be chosen only for a new batch.
func readBatch(in *input.Body, b *attendance.PutBatch) error {
	r := reader{Body: in, isNew: b.ID == 0}
	if r.isNew {
		b.Users, _ = r.IDs("user_ids", attendance.MaxBatch)
		b.Groups, _ = r.IDs("group_ids", attendance.MaxBatchGroups)
	}
	r.leave(&b.Note)
	choice(r, "state", &b.Note.State, []attendance.NoteState{attendance.Approved, attendance.Withdrawn})
	return in.Done()
}

// DeleteBatch deletes all notes of a batch.
func DeleteBatch(ctx context.Context, c *access.Caller, key string, id uint64) error {
	_, err := changeBatch(ctx, c, key, id, func(b *attendance.PutBatch) error {
		b.Note, b.Delete = attendance.Note{}, true
		return nil
	})
	return err
}

// changeBatch creates a batch (id 0) or changes one. edit fills in the command. The caller needs permission for each
// person. A single command stores all notes, so the change is atomic.
func changeBatch(
	ctx context.Context, c *access.Caller, key string, id uint64, edit func(*attendance.PutBatch) error,
) (Batch, error) {
	// Build the command from the current state. Unless the request is a retry, check the permissions, and the caller's
	// confirmation of changes to past days.
	var asked *attendance.PutBatch
	var b attendance.PutBatch // asked, completed from the state
	var result cluster.Result
	var users []uint64
	var closed []recap.Selection
	var basis *attendance.Basis
	check := func(s *access.Scope) error {
		s.MarkChecked() // Callers may see their own earlier decision.
		old, err := batchBase(s, c.Principal(), key, id)
		if err != nil {
			return err
		}
		if asked == nil { // A request's body can be read only once.
			asked = &attendance.PutBatch{ID: id, Seq: old.Seq, Note: old.Note}
			if err := edit(asked); err != nil {
				return err
			}
			asked.Seq = min(asked.Seq, old.Seq) // A higher seq could name a later version than the authorized one.
		}
		b = *asked

		if result.Outcome, err = Answered(s, c, key, b); err != nil {
			return err
		}
		if !result.Outcome.Replayed {
			if err := completeBatch(s, c, old, &b); err != nil {
				return err
			}
			if err := batchReplacement(s, old, b).check(ctx, s, c); err != nil {
				return err
			}
		}
		var notes []attendance.Content
		users, notes = notesOfBatch(old, b)
		basis = basisOf(s, notes...)
		if s.Viewer.Role == attendance.Admin { // Only an administrator may change closed months.
			_, closed, err = closedMonths(s, notes...)
		}
		return err
	}
	// Propose the command, and then revise the closed months that it changes.
	err := c.RetryStale(ctx, func() error {
		_, err := c.Read(ctx, access.Strong, check)
		if err != nil || result.Outcome.Replayed {
			return err
		}
		result, err = c.ChangeIf(ctx, key, b, basis)
		return err
	})
	if err != nil {
		return Batch{}, problem.NotDone(key, err)
	}
	if err := revise(ctx, c, key, closed, recap.Cause{Users: users, Seq: result.Outcome.Seq}); err != nil {
		return Batch{}, err
	}

	// Read the result from the command's events.
	var decided Batch
	if _, err := c.Read(ctx, cluster.Read{MinIndex: result.Index}, func(s *access.Scope) (err error) {
		decided, err = decidedBatch(unchecked.Tx(s), result.Outcome.Seq)
		return err
	}); err != nil {
		// The change was decided, and a request under the same key returns it.
		return Batch{}, problem.NotDone(key, fmt.Errorf("%w: %w", cluster.ErrUnknown, err))
	}
	return decided, nil
}

// notesOfBatch returns the people of a command for a batch, and their notes before and after it.
func notesOfBatch(old Batch, b attendance.PutBatch) (users []uint64, notes []attendance.Content) {
	users = b.People()
	for _, f := range old.Notes {
		notes, users = append(notes, f.Content), append(users, f.Subject())
	}
	if b.Delete {
		return users, notes
	}
	for _, user := range users {
		notes = append(notes, b.For(user))
	}
	return users, notes
}

// batchReplacement returns the notes that a completed command removes and adds, so that its effect on past days can be
// previewed.
func batchReplacement(s *access.Scope, old Batch, b attendance.PutBatch) (r replacement) {
	for _, f := range old.Notes {
		if b.Delete {
			r.replace(s, f, nil)
		} else {
			r.replace(s, f, b.For(f.Subject()))
		}
	}
	for _, user := range b.People() {
		r.replace(s, attendance.Fact{}, b.For(user))
	}
	return r
}

// batchBase returns the batch that a request changes, with all its notes. For a retry, that is the result of the first
// request. A new batch contains only the defaults. It is approved, and it yields: other notes, such as a sick note,
// take precedence over it.
func batchBase(s *access.Scope, p attendance.Principal, key string, id uint64) (Batch, error) {
	row, known, err := unchecked.Tx(s).Key(p, key)
	if err != nil {
		return Batch{}, err
	}
	var b Batch
	if known {
		if b, err = decidedBatch(unchecked.Tx(s), row.Seq); err != nil {
			return b, err
		}
	}

	switch {
	case id == 0:
		return Batch{Note: attendance.Note{State: attendance.Approved, Yields: true}, Notes: b.Notes}, nil
	case b.ID == id:
		return b, nil
	}
	if b, err = FindBatch(s, id); err == nil {
		b.Notes, err = unchecked.Tx(s).Batch(id)
	}
	return b, err
}

// decidedBatch returns a batch as it was after the decision with the given seq, or zero if that decision is not about a
// batch. A batch command writes one event per note.
func decidedBatch(tx *store.ReadTx, seq uint64) (Batch, error) {
	events, err := tx.EventsOf(seq)
	if err != nil {
		return Batch{}, err
	}
	var notes []attendance.Fact
	for _, e := range events {
		f, _ := e.Detail.(attendance.Fact)
		notes = append(notes, f)
	}
	if as[attendance.Note](notes[len(notes)-1].Content).Batch == 0 {
		return Batch{}, nil
	}
	return batchOf(notes), nil
}

// completeBatch adds the members of the groups to a command. It returns a problem unless the command is valid, and the
// caller may make it for each person.
func completeBatch(s *access.Scope, c *access.Caller, old Batch, b *attendance.PutBatch) error {
	for _, group := range b.Groups {
		members, err := membersOn(s, group, b.Note.Dates)
		if err != nil {
			return err
		}
		b.Members = attendance.Union(b.Members, attendance.Minus(members, b.Users))
	}
	// Building a command validates it.
	if _, err := c.Command("", *b); err != nil {
		return err
	}
	for _, user := range b.People() {
		if err := checkChange(s, nil, b.For(user)); err != nil {
			return err
		}
	}
	return checkBatch(s, old.Notes, *b)
}

// membersOn returns the active members of a group on the first day of d. It returns a problem if the caller may not see
// the group, or if the group has no such members.
func membersOn(s *access.Scope, group uint64, d attendance.Dates) (members []uint64, err error) {
	if err := s.ToView(d.Days()).NeedGroupDuring(group, d.Days()); err != nil {
		return nil, err
	}
	if _, err := s.Group(group); errors.Is(err, store.ErrNotFound) {
		return nil, refusal(attendance.UnknownGroup)
	} else if err != nil {
		return nil, err
	}
	people, err := unchecked.Tx(s).PeopleDuring(group, d.First.Only())
	if err != nil {
		return nil, err
	}
	for _, id := range people[store.Member] {
		u, err := unchecked.Tx(s).User(id)
		if err != nil {
			return nil, err
		}
		if u.Active {
			members = append(members, id)
		}
	}
	if len(members) == 0 {
		return nil, problem.InvalidField("group_ids", invalid.BadItem)
	}
	return members, nil
}

// checkBatch returns a problem unless the caller may change or delete each note of a batch.
func checkBatch(s *access.Scope, notes []attendance.Fact, b attendance.PutBatch) error {
	for _, f := range notes {
		var changed attendance.Content
		if !b.Delete {
			changed = b.For(f.Subject())
		}
		if err := checkChange(s, f.Content, changed); err != nil {
			return err
		}
	}
	return nil
}

// MayChangeBatch reports whether the caller may replace the note of everyone in a batch.
func MayChangeBatch(s *access.Scope, id uint64, changed attendance.Note) (bool, error) {
	notes, err := unchecked.Tx(s).Batch(id)
	return err == nil && checkBatch(s, notes, attendance.PutBatch{Note: changed}) == nil, err
}

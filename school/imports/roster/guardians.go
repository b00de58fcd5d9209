package roster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// This file merges the guardians on a line of an imported list (an entry) with those that a pupil already has. A pupil
// has at most attendance.MaxGuardians. For example, if the father is stored without a phone number and the file has
// one, the stored father gets that number. A stored number may be a teacher's correction, so the file replaces it only
// with Options.ReplacePhones.

// guardiansField stands for all guardians of a pupil, in Row.Changed and in warnings.
const guardiansField = "guardians"

// slot is one of a pupil's guardian entries, during the planning of an import.
type slot struct {
	id, seq uint64 // id and version of the stored guardian; 0 for a new guardian
	attendance.Guardian

	stored attendance.Guardian // the values before the import
	inFile bool                // a guardian of the line has been matched with it
}

// planGuardians adds the changes that give a pupil the guardians of a line.
func (p *planner) planGuardians(w *work, e *entry) error {
	if len(e.guardians) == 0 {
		return nil
	}
	stored, err := p.tx.Guardians(w.ID)
	if err != nil {
		return err
	}

	slots, unplaced := mergeGuardians(stored, e.guardians)
	for _, s := range slots {
		if s.stored.Phone != "" && s.Phone != s.stored.Phone {
			if !p.ReplacePhones { // The name stays with its number.
				e.warn(phoneField, invalid.KeptPhone, s.stored.Phone.Display(), s.Phone.Display())
				continue
			}
			e.warn(phoneField, invalid.ReplacedPhone, s.stored.Phone.Display(), s.Phone.Display())
		}
		if s.Guardian != s.stored {
			w.guardians = append(w.guardians, guardianChange{s.id, s.seq, s.Guardian})
			w.change(guardiansField)
		}
	}
	for _, g := range unplaced {
		e.leaveOut(g.Phone.Display(), invalid.New(guardiansField, invalid.ThirdGuardian))
	}
	return nil
}

// samePerson contains the tests of whether g, a guardian in the file, is the stored guardian. The strongest comes
// first.
var samePerson = []func(stored, g attendance.Guardian) bool{
	// They have the same name.
	func(stored, g attendance.Guardian) bool { return g.Name != "" && sameName(stored.Name, g.Name) },
	// They have the same specific relation. A pupil has one father, but two parents.
	func(stored, g attendance.Guardian) bool {
		return stored.Relation == g.Relation && g.Relation != attendance.Parent
	},
	// They have the same phone number, and at least one is known only as "parent".
	func(stored, g attendance.Guardian) bool {
		isOpen := stored.Relation == attendance.Parent || g.Relation == attendance.Parent
		return isOpen && g.Phone != "" && stored.Phone == g.Phone
	},
	// They have the same relation, and at least one has no name that could differ.
	func(stored, g attendance.Guardian) bool {
		return stored.Relation == g.Relation && (stored.Name == "" || g.Name == "")
	},
}

// mergeGuardians returns the guardians that a pupil has after an import. unplaced contains the file's guardians who
// have a phone number, but for whom no slot is left. An empty cell keeps the stored value.
func mergeGuardians(
	stored []attendance.Fact, file []attendance.Guardian,
) (slots []slot, unplaced []attendance.Guardian) {
	for _, f := range stored {
		g, _ := f.Content.(attendance.Guardian)
		slots = append(slots, slot{id: f.ID, seq: f.Seq, Guardian: g, stored: g})
	}
	// Update the stored guardians whom the file lists. The file's other guardians remain in file.
	file = slices.Clone(file)
	for _, same := range samePerson {
		file = slices.DeleteFunc(file, func(g attendance.Guardian) bool {
			at := slices.IndexFunc(slots, func(s slot) bool { return !s.inFile && same(s.stored, g) })
			if at >= 0 {
				slots[at].update(g)
			}
			return at >= 0
		})
	}

	for _, g := range file {
		// If all slots are taken, a guardian with a phone number replaces one without, provided that the file also
		// contains the replaced guardian.
		spare := -1
		for at, s := range slots {
			if s.Phone == "" && (s.inFile || slices.Contains(strings.Split(g.Name, bothParents), s.Name)) {
				spare = at
			}
		}
		switch {
		case len(slots) < attendance.MaxGuardians:
			slots = append(slots, slot{Guardian: g, inFile: true})
		case g.Phone == "":
		case spare >= 0:
			slots[spare].Guardian, slots[spare].inFile = g, true
		default:
			unplaced = append(unplaced, g)
		}
	}
	return slots, unplaced
}

// update copies the file's values into the slot. A landline never replaces a mobile number. A guardian whose relation
// is only "parent" never changes the name or the relation of a more specific one, such as the father.
func (s *slot) update(g attendance.Guardian) {
	s.inFile = true
	if g.Phone.IsMobile() || !s.Phone.IsMobile() {
		s.Phone = cmp.Or(g.Phone, s.Phone)
	}
	if g.Relation == attendance.Parent && s.Relation != attendance.Parent {
		s.Name = cmp.Or(s.Name, g.Name)
		return
	}
	s.Relation, s.Name = g.Relation, cmp.Or(g.Name, s.Name)
}

// guardianChange creates a guardian (id 0) or replaces one. Its pupil may not exist yet.
type guardianChange struct {
	id, seq uint64
	attendance.Guardian
}

// putGuardians stores the guardians of a row. A refusal is only a warning, because the pupil is already stored.
func (r *run) putGuardians(ctx context.Context, w *work) error {
	for _, change := range w.guardians {
		change.UserID = w.ID
		err := r.putGuardian(ctx, change)
		switch p, refused := refusal(err); {
		case refused:
			w.warnings = append(w.warnings, warning{Field: invalid.New(guardiansField, invalid.Refused, p.Title())})
		case err != nil:
			return err
		default:
			w.guardiansDone++
		}
	}
	w.guardians = nil
	return nil
}

// putGuardian stores a guardian, unless a concurrent import has just done that. The idempotency key contains neither
// the name nor the phone number, because events expose the key.
func (r *run) putGuardian(ctx context.Context, c guardianChange) error {
	put := attendance.PutFact{ID: c.id, Seq: c.seq, Content: c.Guardian}
	if r.DryRun || c.id != 0 {
		_, err := r.step(ctx, put)
		return err
	}
	result, err := r.caller.Change(ctx, fmt.Sprintf("import.%d.%s", c.UserID, c.Relation), put)
	if err != nil && !problem.IsCode(err, problem.Code(attendance.KeyReused.String())) {
		return err
	}
	if err == nil && !result.Outcome.Replayed {
		return nil
	}

	// The key was used before. Check that the guardian is really stored.
	var stored []attendance.Guardian
	_, err = r.caller.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		stored, err = unchecked.Tx(s).GuardiansOf(c.UserID)
		return err
	})
	if err == nil && !slices.Contains(stored, c.Guardian) { // It was deleted or changed since.
		_, err = r.step(ctx, put)
	}
	return err
}

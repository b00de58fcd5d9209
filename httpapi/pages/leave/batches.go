package leave

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// A batch is the same leave for many people, such as a class trip. It is stored as one note (a leave entry) per person,
// and can be changed or withdrawn as a whole.
//
// The form's checkboxes are named pick.USER on the page of one class. On the page of all groups, they are named
// pick.USER.GROUP, and pick.gGROUP selects a whole group.

func batchAt(id uint64) string { return fmt.Sprint(paths.Batches, "/", id) }

// batchRoutes returns the routes that create, show and change batches.
func (s *Pages) batchRoutes() []auth.Route {
	ofClass, ofAll := page.New(s.Site, "class", s.readClassBatch), page.New(s.Site, "desk", readNewBatch)
	p, person := page.New(s.Site, "", readBatch, ui.ExpandField), access.Staff.About(access.Person)
	group := access.Staff.About(access.OneGroup)
	return []auth.Route{
		page.Get(paths.ClassBatch, group, ofClass.Show).FromHome(),
		page.Post(paths.ClassBatch, person, ofClass.Form(schoolday.AskingAboutPast(paths.ClassBatch, addBatch))).
			FromHome(),
		page.Post(paths.ClassBatch+"/choose", group, ofClass.Form(chooseOthers(ofAll))).FromHome(),
		page.Get(paths.Batches, access.Staff.About(access.People), ofAll.Show).FromHome(),
		page.Post(paths.Batches, person, ofAll.Form(schoolday.AskingAboutPast(paths.Batches, addBatch))).FromHome(),
		page.Get(paths.Batch, person, p.Show).FromHome(),
		page.Post(paths.Batch, person, p.Form(schoolday.AskingAboutPast(paths.Batch, changeBatch))).FromHome(),
	}
}

// chooseOthers returns the action of the buttons that change the selection in a class's form. They keep the other
// fields, and save nothing. "Untick all" clears the boxes, and "Several classes" continues on the page ofAll.
func chooseOthers(ofAll page.Page[NewBatch]) page.Action[NewBatch] {
	return func(r *page.Request, in *page.Form, d *NewBatch) (page.Next, error) {
		group, err := r.PathID()
		if err != nil {
			return nil, err
		}
		err = r.ReadState(func(tx *access.Scope) error { return tx.ToChange(tx.Today().Only()).NeedGroup(group) })
		if err != nil {
			return nil, err
		}

		maps.DeleteFunc(d.Values, func(name string, _ []string) bool { return strings.HasPrefix(name, "pick.") })
		if in.Get("choose") != "classes" || d.Values == nil {
			return page.Stay(http.StatusOK), nil
		}

		for _, user := range in.PickedIDs() {
			d.Values.Set(fmt.Sprintf("pick.%d.%d", user, group), "on")
		}
		return ofAll.ShowWith(http.StatusOK, *d), nil
	}
}

// readClassBatch reads the form for one group. A new form selects all members, even those who already have leave,
// because the new note can yield: it then applies only where no other note does.
func (s *Pages) readClassBatch(r *page.Request, d *NewBatch) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	ticksAll := d.Values == nil
	return r.ReadState(func(tx *access.Scope) error {
		roll, err := s.Rolls.Of(tx, id)
		if err != nil {
			return err
		}
		if len(roll.Members) > attendance.MaxBatch { // One note for all of them would be refused.
			ticksAll = false
		}
		day := cmp.Or(roll.Session().Day, tx.Today())
		d.Path, d.Class = paths.Class(id)+"/notes", ui.Choice{ID: id, Name: roll.Group.Name}
		d.OnlyToday = !MayExcuseRoll(tx, roll, day+1)
		d.HasOthers = tx.ToChange(tx.Today().Only()).Everyone() || len(tx.OwnGroups()) > 1
		var group BatchGroup
		for _, m := range roll.Members {
			if !schoolday.MayExcuse(tx, m.ID, day) {
				continue
			}
			box := boxOf(d.Inputs, fmt.Sprint(m.ID), tx.NameInClass(m.ID, m.Name))
			box.Picked = box.Picked || ticksAll
			if m.Excused() { // The form asks whether the new note replaces that attendance code.
				box.Code = schoolday.CodeOf(m.Mark)
			}
			group.Members = append(group.Members, box)
		}
		if group.Teachers, err = teacherBoxes(tx, d.Inputs, id, day, ""); err != nil {
			return err
		}
		if len(group.Members) > 0 {
			d.Groups = []BatchGroup{group}
		}
		if d.Values == nil {
			d.Values = url.Values{"first": {day.String()}}
		}
		return readEnteredBatches(tx, id, &d.Entered)
	})
}

// readEnteredBatches lists the batches of a group, or of all groups for 0. The list begins with last month, whose
// report may still be open.
func readEnteredBatches(tx *access.Scope, group uint64, d *EnteredBatches) error {
	since := (tx.Today().Month().Since - 1).Month().Since
	all, err := facts.ListBatches(tx, since.Onwards(), group)
	if err != nil {
		return err
	}

	d.Since = since.Time()
	for _, b := range all {
		row := EnteredBatch{BatchRow: BatchRow{Note: sharedNoteOf(tx, b), People: len(b.Notes)}}
		if row.Undo, err = page.UndoButton(tx, b.Seq, ""); err != nil {
			return err
		}
		d.Rows = append(d.Rows, row)
	}
	return nil
}

// sharedNoteOf returns the leave that all people of a batch have.
func sharedNoteOf(tx *access.Scope, b facts.Batch) schoolday.Note {
	note := schoolday.PlainNote(tx, attendance.Fact{Seq: b.Seq, Content: b.Note})
	note.Batch = b.ID
	return note
}

// teacherBoxes returns a box for each teacher of a group whose leave the caller may enter. A teacher who accompanies a
// trip without leave would be absent. suffix ends the name of each box.
func teacherBoxes(
	tx *access.Scope, in ui.Inputs, group uint64, day attendance.Day, suffix string,
) (boxes []BatchBox, err error) {
	for _, id := range tx.PeopleOf(group, store.Responsible) {
		if !schoolday.MayExcuse(tx, id, day) || slices.Contains(tx.GroupsOf(id, store.Member), group) {
			continue
		}
		u, err := tx.Profile(id)
		if err != nil {
			return nil, err
		}
		if u.Active {
			boxes = append(boxes, boxOf(in, fmt.Sprint(id, suffix), u.Name))
		}
	}
	return boxes, nil
}

// MayExcuseRoll reports whether the caller may enter leave on day for at least one member of the group.
func MayExcuseRoll(tx *access.Scope, roll register.Roll, day attendance.Day) bool {
	return slices.ContainsFunc(roll.Members, func(m register.Member) bool { return schoolday.MayExcuse(tx, m.ID, day) })
}

// boxOf returns a checkbox, which is checked if the form was submitted with it checked.
func boxOf(in ui.Inputs, field, name string) BatchBox {
	return BatchBox{Field: field, Name: name, Picked: in.IsPicked(field)}
}

// groupBox begins the name of the box for a whole group.
const groupBox = "g"

// readNewBatch reads the form for all groups for which the caller may enter a note today.
func readNewBatch(r *page.Request, d *NewBatch) error {
	d.Path = paths.Batches
	return r.ReadState(func(tx *access.Scope) error {
		mine := tx.ToChange(tx.Today().Only())
		groups, err := mine.VisibleGroups()
		if err != nil {
			return err
		}
		grade.Sort(groups, func(g attendance.Group) string { return g.Name })
		for _, g := range groups {
			members, err := people.ActiveMembers(tx, g.ID)
			if err != nil {
				return err
			}
			members = slices.DeleteFunc(members, func(u attendance.User) bool { return !mine.Sees(u.ID) })
			group := BatchGroup{BatchBox: boxOf(d.Inputs, fmt.Sprint(groupBox, g.ID), g.Name)}
			group.Open = d.Values.Get(ui.ExpandField) == group.Field
			for _, u := range members {
				// A person may be in two groups.
				box := boxOf(d.Inputs, fmt.Sprintf("%d.%d", u.ID, g.ID), tx.NameInClass(u.ID, u.Name))
				group.Members, group.Open = append(group.Members, box), group.Open || box.Picked
			}
			if group.Teachers, err = teacherBoxes(tx, d.Inputs, g.ID, tx.Today(), fmt.Sprint(".", g.ID)); err != nil {
				return err
			}
			if len(members) > 0 {
				d.Groups = append(d.Groups, group)
			}
		}
		omitClosedGroups(d.Groups)
		// The duty of the front desk or of a stand-in may end today.
		tomorrow := tx.ToChange((tx.Today() + 1).Only())
		groupsTomorrow, err := tomorrow.VisibleGroups()
		if err != nil {
			return err
		}
		d.OnlyToday = len(groupsTomorrow) == 0 || mine.Everyone() && !tomorrow.Everyone()
		if d.Values == nil {
			d.Values = url.Values{"first": {tx.Today().String()}}
		}
		return readEnteredBatches(tx, 0, &d.Entered)
	})
}

// maxBoxes is the number of checkboxes for people up to which the form lists the members of every group.
const maxBoxes = 600

// omitClosedGroups removes the members of the groups that are collapsed in the form, if the form has too many boxes.
func omitClosedGroups(groups []BatchGroup) {
	boxes := 0
	for _, g := range groups {
		boxes += len(g.Members)
	}
	for i, g := range groups {
		if boxes > maxBoxes && !g.Open {
			groups[i].Members, groups[i].IsShort = nil, true
		}
	}
}

// sharedNote returns the fields that all notes of a batch have.
func sharedNote(f *page.Form) facts.Form {
	note := Note(f, "yields")
	note["code"], note["text"] = f.Get("code"), f.Get("text")
	return note
}

// addBatch creates the batch of a form, and leads to its page.
func addBatch(r *page.Request, in *page.Form, _ *NewBatch) (page.Next, error) {
	// The button that lists a collapsed group's members also submits the form.
	if in.IsExpanding() {
		return page.Stay(http.StatusOK), nil
	}

	var users, groups []uint64
	for _, box := range in.Picked() {
		number, isGroup := strings.CutPrefix(box, groupBox)
		number, _, _ = strings.Cut(number, ".")
		id, err := strconv.ParseUint(number, 10, 63)
		switch {
		case err != nil || id == 0:
			return nil, invalid.New("user_ids", invalid.BadItem)
		case isGroup:
			groups = attendance.Union(groups, []uint64{id})
		default:
			users = attendance.Union(users, []uint64{id})
		}
	}

	fields := sharedNote(in)
	fields["user_ids"], fields["group_ids"] = users, groups
	batch, err := facts.PutBatchForm(r.Context(), r.Caller, in.Key, 0, 0, fields)
	if err != nil {
		return nil, err
	}
	saved := batchDetails(batch)
	saved.Groups = groups
	return page.Done(batchAt(batch.ID), "batch_saved").Naming(saved).Undoable(in.Key), nil
}

// changeBatch changes the batch in the path. If the form has the field state, it withdraws or approves the batch.
// Otherwise it changes the batch's code, days, hours and text.
func changeBatch(r *page.Request, in *page.Form, d *Batch) (page.Next, error) {
	id, errID := r.PathID()
	seq, errSeq := in.Number("seq", 63)
	if err := cmp.Or(errID, errSeq); err != nil {
		return nil, err
	}
	fields, state := sharedNote(in), in.Get("state")
	if state != "" {
		fields = in.Fact("state")
	}
	batch, err := facts.PutBatchForm(r.Context(), r.Caller, in.KeyFor(state), id, seq, fields)
	if problem.IsCode(err, problem.CodeForbidden) {
		// The caller may act for these people only on other days, as at the front desk, so show the form again with its
		// input. If she may not see the batch itself, readBatch refuses that page.
		d.Form.Problem = page.ProblemKey(problem.Of(err))
		return page.Stay(http.StatusForbidden), nil
	}
	if err != nil {
		return nil, err
	}
	if state == attendance.Withdrawn.String() {
		return page.Done(paths.Batch, "batch_withdrawn").Naming(batchDetails(batch)), nil
	}
	return page.Done(paths.Batch, "batch_saved").Naming(batchDetails(batch)), nil
}

// batchDetails returns the people, the code and the days of a batch.
func batchDetails(batch facts.Batch) page.Details {
	d := NoteDetails(batch.Note)
	for _, f := range batch.Notes {
		d.Users = append(d.Users, f.Subject())
	}
	return d
}

func readBatch(r *page.Request, d *Batch) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	lists := r.ReadLongLists(batchAt(id))
	d.Form.Undo.Return = paths.Batches // The undo deletes the batch, and with it this page.
	return r.ReadState(func(tx *access.Scope) error {
		b, err := facts.FindBatch(tx, id)
		if errors.Is(err, store.ErrNotFound) && d.Form.Done != "" { // the last person was taken out
			tx.MarkChecked()
			return nil
		}
		if err != nil {
			return err
		}
		return errors.Join(readBatchForms(tx, b, d), readBatchPeople(tx, b, lists, d))
	})
}

// readBatchForms reads the note of a batch, and what the caller may do with it as a whole.
func readBatchForms(tx *access.Scope, b facts.Batch, d *Batch) error {
	n := b.Note
	d.Note = sharedNoteOf(tx, b)
	if !d.Values.Has("first") {
		d.Values = url.Values{
			"code": {n.Code.String()}, "first": {n.First.String()}, "last": {n.Last.String()},
			"from": {OnClock(n.From)}, "until": {OnClock(n.Until)}, "text": {n.Text},
			"continuous": {ContinuousValue(n)}, "yields": {strconv.FormatBool(n.Yields)},
		}
	}

	// Test two sample changes to find what the caller may do: toggling the state, and extending the batch by a day.
	act := "withdraw"
	toggled, longer := n, n
	toggled.State = attendance.Withdrawn
	if n.State == attendance.Withdrawn {
		act, toggled.State = "approve", attendance.Approved
	}
	longer.Last++
	mayToggle, err := facts.MayChangeBatch(tx, b.ID, toggled)
	if err != nil {
		return err
	}
	mayExtend, err := facts.MayChangeBatch(tx, b.ID, longer)
	if err != nil {
		return err
	}

	if mayToggle {
		d.Note.Acts = []schoolday.NoteAct{{Key: act, State: toggled.State.String()}}
	}
	d.MayChange = mayToggle || mayExtend
	if mayToggle {
		return nil
	}
	d.IsLocked, err = isBatchLocked(tx, b)
	return err
}

// isBatchLocked reports whether the leave of one of a batch's people begins in a closed month that the caller may not
// change.
func isBatchLocked(tx *access.Scope, b facts.Batch) (bool, error) {
	for _, f := range b.Notes {
		locked, err := schoolday.IsLocked(tx, f.Subject(), f.Days().Since)
		if err != nil || locked {
			return locked, err
		}
	}
	return false, nil
}

// readBatchPeople reads the people of a batch, sorted by their class on the note's first day, and then by name.
func readBatchPeople(tx *access.Scope, b facts.Batch, lists *page.LongLists, d *Batch) error {
	for _, f := range b.Notes {
		u, err := tx.User(f.Subject())
		if err != nil {
			return err
		}
		schedule, err := tx.ScheduleOf(u, f.Days().Since.Only())
		if err != nil {
			return err
		}
		class, errClass := schoolday.ClassOn(tx, schedule, f.Days().Since)
		note, err := listedNote(tx, f, batchAt(b.ID))
		if err := errors.Join(errClass, err); err != nil {
			return err
		}
		href := schoolday.DayOf(u.ID, tx.Narrow(f.Days()).Since)
		others, err := otherLeave(tx, f)
		if err != nil {
			return err
		}
		d.Form.Done = schoolday.SavedAs(d.Form.Done, note)
		name := tx.NameInClass(u.ID, u.Name)
		d.People = append(d.People, BatchPerson{Name: name, Class: class, Href: href, Note: note, Others: others})
	}
	names.Sort(d.People, func(p BatchPerson) string { return p.Name })
	grade.Sort(d.People, func(p BatchPerson) string { return p.Class })
	describe := func(p BatchPerson) page.ListEntry { return page.ListEntry{Class: p.Class, Name: p.Name} }
	d.People, d.More = page.Shorten(lists, "people", d.People, describe)
	return nil
}

// otherLeave returns the approved notes of a person that share a day with the given note.
func otherLeave(tx *access.Scope, note attendance.Fact) (others []schoolday.Note, err error) {
	all, err := facts.Notes(tx, note.Subject(), note.Days())
	if err != nil {
		return nil, err
	}
	for _, f := range all {
		if f.ID != note.ID && attendance.SetsCodes(f.Content) {
			others = append(others, schoolday.PlainNote(tx, f))
		}
	}
	return others, nil
}

// WithBatches adds one person's notes to rows, which count the people of each batch. It ignores notes that are not
// approved, or that end before day.
func WithBatches(tx *access.Scope, rows []BatchRow, notes []attendance.Fact, day attendance.Day) []BatchRow {
	for _, f := range notes {
		n, _ := f.Content.(attendance.Note)
		if n.Batch == 0 || n.State != attendance.Approved || n.Last < day {
			continue
		}
		i := slices.IndexFunc(rows, func(row BatchRow) bool { return row.Batch == n.Batch })
		if i < 0 {
			i = len(rows)
			rows = append(rows, BatchRow{Note: schoolday.PlainNote(tx, f)})
		}
		rows[i].People++
	}
	return rows
}

// IsOnlyInBatch reports whether all of a member's leave belongs to batches, and no correction has changed the
// attendance code. The row of the batch then describes the member fully.
func IsOnlyInBatch(m register.Member) bool {
	inBatch := false
	for _, f := range m.Notes {
		switch n, _ := f.Content.(attendance.Note); {
		case n.State == attendance.Withdrawn || n.Code == attendance.Late:
		case n.Batch == 0:
			return false
		default:
			inBatch = true
		}
	}
	return inBatch && !m.HasCorrectedCode
}

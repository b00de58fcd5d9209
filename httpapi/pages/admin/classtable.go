package admin

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/httpapi/pages/family"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/checklist"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the table of classes, in which an administrator sees what each class still lacks, and assigns the
// homeroom teachers. A people.Coming is a group with its current and planned members.

// readClassTable reads the table that shows whether each class has a homeroom teacher (its "head"), cards, and links
// for guardians. The totals cover the whole school. Only the classes that isShown selects get a row.
func readClassTable(
	tx *access.Scope, groups []people.Coming, isShown func(class uint64) bool, in ui.Inputs,
) (t ClassTable, err error) {
	staff, err := people.ActiveStaff(tx)
	if err != nil {
		return t, err
	}
	unlinked, err := people.WithoutLink(tx, groups...)
	if err != nil {
		return t, err
	}

	lacksCards := false
	t = ClassTable{
		Key: in.Form.Key, HasGate: settings.Gate.IsOn(tx), Links: devices.LackingOf(paths.AllLinks, unlinked),
	}
	for _, class := range groups {
		if class.Kind != attendance.Class {
			continue
		}
		lacksCards = lacksCards || len(people.WithoutCard(class)) > 0
		t.Classes++
		t.Pupils += len(class.Pupils())
		// t.First is the latest future day on which a class gets its first member.
		if class.First > tx.Today() && class.First.Time().After(t.First) {
			t.First = class.First.Time()
		}

		if !isShown(class.ID) {
			continue
		}
		row, err := readClassRow(tx, class, in)
		if err != nil {
			return t, err
		}
		t.Rows = append(t.Rows, row)
	}
	t.Handover = HandoverDay{Value: in.Values.Get(people.HandoverField), Form: in.Form}
	t.Staff = in.Selects(len(t.Rows), staffChoices(staff))

	// Staff cards are optional, so only a pupil without a card causes the button to appear. It prints staff cards, too.
	if lacksCards {
		t.Cards = devices.LackingOf(paths.AllCards, people.WithoutCard(groups...))
	}
	return t, nil
}

func readClassRow(tx *access.Scope, class people.Coming, in ui.Inputs) (ClassRow, error) {
	ready, errReady := people.ReadinessOf(tx, class)
	unlinked, err := people.WithoutLink(tx, class)
	if err := cmp.Or(errReady, err); err != nil {
		return ClassRow{}, err
	}

	row := ClassRow{
		ID: class.ID, Name: class.Name, Pupils: ready.Pupils, NoPhone: ready.Pupils - ready.Guardians,
		Cards: devices.LackingOf(paths.WithID(paths.Print, class.ID), people.WithoutCard(class)),
		Links: devices.LackingOf(paths.WithID(paths.Links, class.ID), unlinked),
	}
	for _, u := range class.Heads {
		row.Heads = append(row.Heads, page.PersonView(u))
	}
	if len(row.Heads) > 0 {
		row.Was = fmt.Sprint(row.Heads[0].ID)
	}
	row.Chosen = row.Was

	// A form that is shown again keeps both submitted values. If Was were read again, an untouched row could differ
	// from it, and would undo another administrator's change.
	if field := fmt.Sprint("head.", class.ID); in.Values.Has(field) {
		row.Chosen, row.Was = in.Values.Get(field), in.Values.Get(fmt.Sprint("was.", class.ID))
	}
	return row, nil
}

// staffChoices returns the options for a homeroom teacher. Namesakes also show the name with which they sign in.
func staffChoices(staff []attendance.User) (all []ui.Choice) {
	bearers := make(map[string]int)
	for _, u := range staff {
		bearers[u.Name]++
	}

	for _, u := range staff {
		name := u.Name
		if bearers[name] > 1 {
			name += " · " + people.Mention(u)
		}
		all = append(all, ui.Choice{ID: u.ID, Name: name})
	}
	return all
}

// saveHeads changes the homeroom teacher of each class whose field head.ID differs from was.ID. So the changes of two
// administrators to different classes both take effect.
func saveHeads(r *page.Request, in *page.Form, _ *GroupList) (page.Next, error) {
	if in.IsExpanding() {
		return page.Stay(http.StatusOK), nil
	}

	since, err := readHandoverDay(in)
	if err != nil {
		return nil, err
	}

	var all []people.Handover
	// former lists the classes that lose a teacher. The next page suggests replacing their links and cards.
	var former []uint64
	changed := page.Details{Days: since.Onwards()}
	for _, field := range slices.Sorted(maps.Keys(in.Values)) {
		id, isHead := strings.CutPrefix(field, "head.")
		if !isHead {
			continue
		}
		class, err := strconv.ParseUint(id, 10, 63)
		if err != nil {
			return nil, invalid.New("teachers", invalid.NotID)
		}
		from, errFrom := in.Number("was."+id, 63)
		to, err := in.Number(field, 63)
		if err := cmp.Or(errFrom, err); err != nil {
			return nil, err
		}
		if from != to {
			all = append(all, people.Handover{Group: class, From: from, To: to, Since: since})
			changed.Groups, changed.Users = append(changed.Groups, class), append(changed.Users, to)
		}
		if from != to && from != 0 {
			former = append(former, class)
		}
	}

	if since != 0 && len(all) == 0 { // The date alone changes nothing, so a success message would mislead.
		return nil, invalid.New(people.HandoverField, invalid.Conflict, "teachers")
	}
	if err := people.HandOver(r.Context(), r.Caller, in.KeyFor("heads"), all); err != nil {
		return nil, err
	}
	err = checklist.ConfirmHomerooms(r.Context(), r.Caller)
	return page.Done(paths.Groups, "heads_saved", family.FormerParam, page.RangesOf(former).String()).
		Naming(changed), err
}

// readHandoverDay returns the day from which a change of teachers holds, or 0 if the form leaves it empty.
func readHandoverDay(in *page.Form) (attendance.Day, error) {
	if in.Get(people.HandoverField) == "" {
		return 0, nil
	}
	return page.ReadDay(in.Values, people.HandoverField)
}

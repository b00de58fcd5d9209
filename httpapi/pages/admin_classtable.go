package pages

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
) (t ui.ClassTable, err error) {
	staff, err := people.ActiveStaff(tx.ReadTx)
	if err != nil {
		return t, err
	}
	unlinked, err := people.WithoutLink(tx.ReadTx, groups...)
	if err != nil {
		return t, err
	}

	lacksCards := false
	t = ui.ClassTable{Key: in.Form.Key, HasGate: settings.Gate.IsOn(tx.ReadTx), Links: lacking(allLinksPath, unlinked)}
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
	t.Staff = in.Selects(len(t.Rows), staffChoices(staff))

	// Staff cards are optional, so only a pupil without a card causes the button to appear. It prints staff cards, too.
	if lacksCards {
		t.Cards = lacking(allCardsPath, people.WithoutCard(groups...))
	}
	return t, nil
}

func readClassRow(tx *access.Scope, class people.Coming, in ui.Inputs) (ui.ClassRow, error) {
	ready, errReady := people.ReadinessOf(tx.ReadTx, class)
	unlinked, err := people.WithoutLink(tx.ReadTx, class)
	if err := cmp.Or(errReady, err); err != nil {
		return ui.ClassRow{}, err
	}

	row := ui.ClassRow{
		ID: class.ID, Name: class.Name, Pupils: ready.Pupils, NoPhone: ready.Pupils - ready.Guardians,
		Cards: lacking(pathOf(printPath, class.ID), people.WithoutCard(class)),
		Links: lacking(pathOf(linksPath, class.ID), unlinked),
	}
	for _, u := range class.Heads {
		row.Heads = append(row.Heads, uiPerson(u))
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
func saveHeads(r *request, in *form, _ *ui.GroupList) (next, error) {
	if in.isExpanding() {
		return stay(http.StatusOK), nil
	}

	var all []people.Handover
	// former lists the classes that lose a teacher. The next page suggests replacing their links and cards.
	var former []uint64
	var changed details
	for _, field := range slices.Sorted(maps.Keys(in.values)) {
		id, isHead := strings.CutPrefix(field, "head.")
		if !isHead {
			continue
		}
		class, err := strconv.ParseUint(id, 10, 63)
		if err != nil {
			return nil, invalid.New("teachers", invalid.NotID)
		}
		from, errFrom := in.number("was."+id, 63)
		to, err := in.number(field, 63)
		if err := cmp.Or(errFrom, err); err != nil {
			return nil, err
		}
		if from != to {
			all = append(all, people.Handover{Group: class, From: from, To: to})
			changed.groups, changed.users = append(changed.groups, class), append(changed.users, to)
		}
		if from != to && from != 0 {
			former = append(former, class)
		}
	}

	if err := people.HandOver(r.Context(), r.Caller, in.keyFor("heads"), all); err != nil {
		return nil, err
	}
	err := checklist.ConfirmHomerooms(r.Context(), r.Caller)
	return done(groupsPath, "heads_saved", formerParam, rangesOf(former).String()).naming(changed), err
}

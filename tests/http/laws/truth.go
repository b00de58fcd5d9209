package laws

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file has law 4: a response is true.

func (s *site) checkTrue(p press) {
	if p.status >= http.StatusInternalServerError && len(p.events) == 0 {
		s.fail(4, p.route+" fails", "%s\n  is neither a success nor a refusal: %.300q", p, p.read)
	}
	if p.isRefused {
		s.checkRefusal(p)
		return
	}

	p.read = withReference(p)
	for _, field := range p.untrue {
		name, _, _ := strings.Cut(field, ":")
		s.fail(4, p.route+" misreports "+name, "%s\n  has %s", p, field)
	}
	if len(p.events) > 0 {
		s.checkStored(p)
		s.checkDeletionsNamed(p)
	}
}

func (s *site) checkRefusal(p press) {
	isChange := func(r row) bool { return !isDuplicateEvidence(p, r) }
	if len(p.events) > 0 || slices.ContainsFunc(p.changed, isChange) {
		s.fail(4, p.route+" is refused, but changes", "%s\n  is refused, but stores %d events:%s", p, len(p.events),
			describe(p.changed, p.before, p.after))
	}
}

// checkStored checks that each marker that a press has sent is stored, or is named as ignored.
func (s *site) checkStored(p press) {
	for _, field := range slices.Sorted(maps.Keys(p.typed)) {
		marker := p.typed[field]
		if p.after.has(marker) || p.mentions(field, "ignored") || p.mentions("is not saved") || isNotShown(p, field) {
			continue
		}
		if !bytes.Contains(s.stateFile(), []byte(marker)) {
			s.fail(4, p.route+" ignores "+field, "%s\n  succeeds, but drops %s silently: %.300q", p, field, p.read)
		}
	}
}

func (v *view) has(marker string) bool {
	for r, values := range v.rows {
		if r.kind != code && slices.ContainsFunc(values, func(x string) bool { return strings.Contains(x, marker) }) {
			return true
		}
	}
	return false
}

// deletion is something that a press has deleted as a whole.
type deletion struct {
	what  string
	id    uint64   // 0 for none
	names []string // any of them names it; the parts of a+b must be in one sentence
}

// checkDeletionsNamed checks that a press names what it has deleted, unless its request addresses just that.
func (s *site) checkDeletionsNamed(p press) {
	if p.isUndo {
		return // Law 1 decides what an undo may delete.
	}
	for _, d := range slices.Concat(p.deletedItems(), p.deletedPlans()) {
		isAddressed := d.id != 0 && slices.Contains(p.ids, fmt.Sprint(d.id))
		isNamed := slices.ContainsFunc(d.names, func(name string) bool {
			return p.mentions(strings.Split(name, "+")...)
		})
		if !isAddressed && !isNamed {
			s.fail(4, p.route+" deletes "+d.what, "%s\n  deletes %s, and says none of %q: %.400q", p, d.what, d.names,
				p.read)
		}
	}
}

// namesOfKinds has the words by which a page or the API may name an item.
var namesOfKinds = map[kind][]string{
	note:       {"note", "leave", "sick", "request"},
	correction: {"correction"},
	checkIn:    {"check-in", "arrival"},
	rollCall:   {"roll"},
	lesson:     {"lesson", "meeting"},
	hours:      {"hours", "holiday", "special", "calendar"},
	duty:       {"dut", "stand-in", "front desk", "principal", "counsellor"},
	totals:     {"totals"},
	guardian:   {"parent", "guardian"},
}

// deletedItems returns the items that are gone, unless the press has replaced them with others of their kind.
func (p press) deletedItems() (all []deletion) {
	for _, k := range slices.Sorted(maps.Keys(namesOfKinds)) {
		for _, old := range p.before.items[k] {
			isKept := slices.ContainsFunc(p.after.items[k], func(x item) bool {
				return x.number("id") == old.number("id") || p.isNew(x) && x.number("user_id") == old.number("user_id")
			})
			if !isKept && !isDeletedWhole(p, old.number("user_id")) {
				all = append(all, deletion{"a " + string(k), old.number("id"), namesOfKinds[k]})
			}
		}
	}
	return all
}

func (p press) isNew(x item) bool { return x.number("seq") >= p.events[0].Seq }

// deletedPlans returns the memberships and last days that had not come yet, and now never will.
func (p press) deletedPlans() (all []deletion) {
	for _, old := range p.before.memberships {
		if isDeletedWhole(p, old.User) {
			continue
		}
		for _, days := range old.Days {
			isKept := slices.ContainsFunc(p.after.memberships, func(m store.Membership) bool {
				return m.Group == old.Group && m.User == old.User && m.Part == old.Part && len(m.Days.Within(days)) > 0
			})
			if days.Since > p.before.today && !isKept {
				both := p.before.users[old.User].Name + "+" + p.before.groups[old.Group].Name
				names := []string{"cancelled", "planned", days.Since.Time().Format("2 Jan"), both}
				all = append(all, deletion{what: "a planned membership", names: names})
			}
		}
	}
	for id, old := range p.before.users {
		if now := p.after.users[id]; old.LastDay >= p.before.today && hasNoEnd(now) {
			all = append(all, deletion{what: "a planned last day", names: []string{"last day", "last_day"}})
		}
	}
	return all
}

func hasNoEnd(u attendance.User) bool { return u.Active && u.LastDay == 0 }

package checkins

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/ui"
)

// A check-in's evidence shows how it was made: for example, with the code from the gate screen, inside the school's
// area, or on a phone that another user also uses. This file turns evidence into labels, and builds the page of
// "doubts", which lists today's signs of cheating.

func (s *Pages) doubtRoutes() []auth.Route {
	p, lists := page.New(s.Site, "records", s.readDoubts, ui.ExpandField), access.Staff.About(access.People)
	return []auth.Route{
		page.Get(paths.Doubts, lists, p.Show).FromHome(),
		page.Part(paths.Doubts+"/list", lists, p.Part("doubtlists")).FromHome(),
	}
}

// RowsView returns records with the names of their people and their evidence.
func RowsView(tx *access.Scope, list []attendance.Record) (rows []Row, err error) {
	names, zone := schoolday.ListNamesOf(tx), page.Zone(tx.Params().Zone)
	for _, r := range list {
		name, errName := names(r.UserID)
		evidence, err := schoolday.EvidenceView(names, r.UserID, r.Evidence)
		if err := errors.Join(errName, err); err != nil {
			return nil, err
		}
		row := Row{
			Name: name, Kind: r.Kind.String(), At: zone.Local(r.At), Node: r.Node, ID: r.ID, User: r.UserID, Offline: r.Offline,
			Evidence: evidence,
		}
		if r.FirstSeenAt < r.At {
			row.Seen = zone.Local(r.FirstSeenAt)
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// readDoubts reads what looks like cheating today, among the people whom the caller may see.
func (s *Pages) readDoubts(r *page.Request, d *Doubts) error {
	d.Admin = r.Kind() == access.Admin
	lists := r.ReadLongLists(paths.Doubts)
	return r.ReadLive(&d.Live, func(tx *access.Scope, day attendance.Day) (err error) {
		d.HasPlaces = len(tx.Places()) > 0
		if d.Lists, err = s.readFlagged(tx, day); err != nil {
			return err
		}
		skipping, lost, err := s.readSkipping(tx)
		if err != nil {
			return err
		}
		d.Lists = append(d.Lists,
			DoubtList{Kind: "skipping", People: skipping}, DoubtList{Kind: "no_lesson", People: lost})

		describe := func(x Doubt) page.ListEntry { return page.ListEntry{Class: x.Class, Name: x.Name} }
		for i, list := range d.Lists {
			d.Lists[i].People, d.Lists[i].More = page.Shorten(lists, list.Kind, list.People, describe)
			if d.Lists[i].More.IsExpanded {
				d.Expanded = lists.Expanded
			}
		}
		return nil
	})
}

// maxDoubtRows bounds the check-ins of one person. The earliest are shown.
const maxDoubtRows = 4

// readFlagged returns one list of people for each reason to doubt a check-in: a shared phone, a new phone, a very early
// arrival, a location outside the school, or a request from the internet.
func (s *Pages) readFlagged(tx *access.Scope, day attendance.Day) (lists []DoubtList, err error) {
	tx = tx.ToView(day.Only())
	found, err := s.Suspects.Doubtful(tx)
	if err != nil {
		return nil, err
	}
	for _, label := range []ui.Label{"shared", "new", earlyLabel, "outside", schoolday.RemoteLabel} {
		records := found.Flagged
		switch label {
		case earlyLabel:
			records = found.Early
		case schoolday.RemoteLabel:
			records = found.Remote
		}
		people, err := flaggedPeople(tx, records, label)
		if err != nil {
			return nil, err
		}
		lists = append(lists, DoubtList{Kind: string(label), People: people})
	}
	return lists, nil
}

// earlyLabel names the list of implausibly early arrivals. These are computed from the session's start, so the label
// never appears in a check-in's evidence.
const earlyLabel ui.Label = "early"

// flaggedPeople returns each person with a check-in that has a label, in the order of found.
func flaggedPeople(tx *access.Scope, found []attendance.Record, label ui.Label) (people []Doubt, err error) {
	rows, err := RowsView(tx, found)
	if err != nil {
		return nil, err
	}
	position, names := make(map[uint64]int), schoolday.ListNamesOf(tx)
	for i, row := range rows {
		if label != earlyLabel && !slices.Contains(row.Evidence.Labels, label) {
			continue
		}
		if _, listed := position[row.User]; !listed {
			class, errClass := schoolday.ClassOf(tx, row.User)
			session, err := tx.Running(row.User, found[i].At)
			if err := errors.Join(errClass, err); err != nil {
				return nil, err
			}
			position[row.User] = len(people)
			people = append(people, Doubt{User: row.User, Name: row.Name, Class: class, Date: session.Day.String()})
		}
		// found has the newest check-in first, so inserting at the front keeps the person's earliest check-ins.
		doubt := &people[position[row.User]]
		doubt.Rows = slices.Insert(doubt.Rows[:min(len(doubt.Rows), maxDoubtRows-1)], 0, row)
		if other := found[i].Evidence.SharedWith; label == "shared" && tx.Sees(other) {
			if doubt.With, err = names(other); err != nil {
				return nil, err
			}
		}
	}
	return people, nil
}

// readSkipping returns two lists of people who had arrived. Those in lost were then marked absent twice, and not seen
// again; see [register.Member.IsDoubtful]. Those in atRollCall are the others who were missing at a roll call. One
// skipped lesson is no reason to doubt a check-in.
func (s *Pages) readSkipping(tx *access.Scope) (atRollCall, lost []Doubt, err error) {
	rolls, err := s.Rolls.All(tx)
	if err != nil {
		return nil, nil, err
	}
	for m, group := range schoolday.Everyone(rolls) {
		if m.Flags&attendance.NotInClass == 0 && !m.IsDoubtful() {
			continue
		}
		member := schoolday.TodayView(tx, *m)
		if member.Evidence, err = schoolday.EvidenceAt(tx, m.Arrival); err != nil {
			return nil, nil, err
		}

		doubt := Doubt{User: m.ID, Name: member.Name, Class: group.Name, Date: m.Session.Day.String(), Mark: &member}
		if m.IsDoubtful() {
			lost = append(lost, doubt)
		} else {
			atRollCall = append(atRollCall, doubt)
		}
	}
	return atRollCall, lost, nil
}

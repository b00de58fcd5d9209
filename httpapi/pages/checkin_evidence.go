package pages

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// A check-in's evidence shows how it was made: for example, with the code from the gate screen, inside the school's
// area, or on a phone that another user also uses. This file turns evidence into labels, and builds the page of
// "doubts", which lists today's signs of cheating.

func (s *Site) doubtRoutes() []auth.Route {
	p, lists := newPage(s, "records", s.readDoubts, ui.ExpandField), access.Staff.About(access.People)
	return []auth.Route{
		get(doubtsPath, lists, p.show).FromHome(),
		part(doubtsPath+"/list", lists, p.part("doubtlists")).FromHome(),
	}
}

// uiEvidence returns the labels for the evidence of a user's check-in. names returns a user's name; see namesOf.
func uiEvidence(names func(uint64) (string, error), user uint64, e attendance.Evidence) (out ui.Evidence, err error) {
	if e.GateCode {
		out.Labels = append(out.Labels, "code")
	}
	if e.Place != 0 {
		out.Labels = append(out.Labels, ui.Label(e.Place.String()))
	}
	if e.FromOutside {
		out.Labels = append(out.Labels, remoteLabel)
	}
	if e.Phone.IsDoubtful() {
		out.Labels = append(out.Labels, ui.Label(e.Phone.String()))
	}
	// If another user made the check-in, name that user. Otherwise a check-in without any label gets a default label.
	switch other := e.OtherUser(user); {
	case other != 0:
		out.By, err = names(other)
	case len(out.Labels) > 0:
	case e.By.Kind == attendance.DevicePrincipal:
		out.Labels = []ui.Label{"gate"}
	default:
		out.Labels = []ui.Label{"none"}
	}
	return out, err
}

// uiRemote returns the view of a check-in that was made away from the school. For any other, it returns the zero value.
func uiRemote(tx *access.Scope, x attendance.Sighting) ui.Remote {
	if x.Remoteness == 0 {
		return ui.Remote{}
	}
	zone := siteZone(tx.Params().Zone)
	return ui.Remote{Kind: x.Kind.String(), At: zone.local(x.At), Why: ui.Label(x.Remoteness.String())}
}

// evidenceAt returns the evidence of the check-in in the event seq, or the zero value if seq is 0.
func evidenceAt(tx *store.ReadTx, seq uint64) (ui.Evidence, error) {
	if seq == 0 {
		return ui.Evidence{}, nil
	}
	e, err := tx.Event(seq)
	if err != nil {
		return ui.Evidence{}, err
	}
	return uiEvidence(namesOf(tx), e.DataSubject(), e.Evidence())
}

// uiRows returns records with the names of their people and their evidence.
func uiRows(tx *access.Scope, page []attendance.Record) (rows []ui.Row, err error) {
	names, zone := listNamesOf(tx), siteZone(tx.Params().Zone)
	for _, r := range page {
		name, errName := names(r.UserID)
		evidence, err := uiEvidence(names, r.UserID, r.Evidence)
		if err := errors.Join(errName, err); err != nil {
			return nil, err
		}
		row := ui.Row{
			Name: name, Kind: r.Kind.String(), At: zone.local(r.At), Node: r.Node, ID: r.ID, User: r.UserID, Offline: r.Offline,
			Evidence: evidence,
		}
		if r.FirstSeenAt < r.At {
			row.Seen = zone.local(r.FirstSeenAt)
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// readDoubts reads what looks like cheating today, among the people whom the caller may see.
func (s *Site) readDoubts(r *request, d *ui.Doubts) error {
	d.Admin = r.Kind() == access.Admin
	lists := r.readLongLists(doubtsPath)
	return r.readLive(&d.Live, func(tx *access.Scope, day attendance.Day) (err error) {
		d.HasPlaces = len(tx.Places()) > 0
		if d.Lists, err = s.readFlagged(tx, day); err != nil {
			return err
		}
		skipping, lost, err := s.readSkipping(tx)
		if err != nil {
			return err
		}
		d.Lists = append(d.Lists,
			ui.DoubtList{Kind: "skipping", People: skipping}, ui.DoubtList{Kind: "no_lesson", People: lost})

		describe := func(x ui.Doubt) entry { return entry{x.Class, x.Name} }
		for i, list := range d.Lists {
			d.Lists[i].People, d.Lists[i].More = shorten(lists, list.Kind, list.People, describe)
			if d.Lists[i].More.IsExpanded {
				d.Expanded = lists.expanded
			}
		}
		return nil
	})
}

// maxDoubtRows bounds the check-ins of one person. The earliest are shown.
const maxDoubtRows = 4

// readFlagged returns one list of people for each reason to doubt a check-in: a shared phone, a new phone, a very early
// arrival, a location outside the school, or a request from the internet.
func (s *Site) readFlagged(tx *access.Scope, day attendance.Day) (lists []ui.DoubtList, err error) {
	tx = tx.ToView(day.Only())
	found, err := s.Suspects.Doubtful(tx)
	if err != nil {
		return nil, err
	}
	for _, label := range []ui.Label{"shared", "new", earlyLabel, "outside", remoteLabel} {
		records := found.Flagged
		switch label {
		case earlyLabel:
			records = found.Early
		case remoteLabel:
			records = found.Remote
		}
		people, err := flaggedPeople(tx, records, label)
		if err != nil {
			return nil, err
		}
		lists = append(lists, ui.DoubtList{Kind: string(label), People: people})
	}
	return lists, nil
}

// earlyLabel names the list of implausibly early arrivals. These are computed from the session's start, so the label
// never appears in a check-in's evidence.
const earlyLabel ui.Label = "early"

// remoteLabel marks a check-in from the internet. A phone at the gate may use mobile data, so ui.Label.IsDoubtful is
// false for this label.
const remoteLabel ui.Label = "remote"

// flaggedPeople returns each person with a check-in that has a label, in the order of found.
func flaggedPeople(tx *access.Scope, found []attendance.Record, label ui.Label) (people []ui.Doubt, err error) {
	rows, err := uiRows(tx, found)
	if err != nil {
		return nil, err
	}
	position, names := make(map[uint64]int), listNamesOf(tx)
	for i, row := range rows {
		if label != earlyLabel && !slices.Contains(row.Evidence.Labels, label) {
			continue
		}
		if _, listed := position[row.User]; !listed {
			class, errClass := classOf(tx.ReadTx, row.User)
			session, err := tx.Running(row.User, found[i].At)
			if err := errors.Join(errClass, err); err != nil {
				return nil, err
			}
			position[row.User] = len(people)
			people = append(people, ui.Doubt{User: row.User, Name: row.Name, Class: class, Date: session.Day.String()})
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
func (s *Site) readSkipping(tx *access.Scope) (atRollCall, lost []ui.Doubt, err error) {
	rolls, err := s.Rolls.All(tx)
	if err != nil {
		return nil, nil, err
	}
	for m, group := range everyone(rolls) {
		if m.Flags&attendance.NotInClass == 0 && !m.IsDoubtful() {
			continue
		}
		member := uiToday(tx, *m)
		if member.Evidence, err = evidenceAt(tx.ReadTx, m.Arrival); err != nil {
			return nil, nil, err
		}

		doubt := ui.Doubt{User: m.ID, Name: member.Name, Class: group.Name, Date: m.Session.Day.String(), Mark: &member}
		if m.IsDoubtful() {
			lost = append(lost, doubt)
		} else {
			atRollCall = append(atRollCall, doubt)
		}
	}
	return atRollCall, lost, nil
}

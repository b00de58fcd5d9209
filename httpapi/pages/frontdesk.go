package pages

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

const deskPath = "/desk"

func (s *Site) deskRoutes() []auth.Route {
	p, inside := newPage(s, "desk", s.readFrontDesk, "q"), newPage(s, "desk", s.readInside)
	remove := p.deleteFact(attendance.SpecialDayFact, done(deskPath, "fact_deleted"))
	return []auth.Route{
		get(deskPath, access.FrontDesk, p.show).FromHome(),
		part(deskPath+"/board", access.FrontDesk, newPage(s, "", s.readDeskBoard, "q").part("deskboard")).FromHome(),
		post(deskPath+"/hours", access.FrontDesk, p.form(setTodaysHours)).FromHome(),
		post(deskPath+"/hours/delete", access.FrontDesk, remove).FromHome(),
		get(deskPath+"/inside", access.FrontDesk, inside.show).FromHome(),
		part(deskPath+"/inside/list", access.FrontDesk, inside.part("rooms")).FromHome(),
	}
}

func (s *Site) readFrontDesk(r *request, d *ui.FrontDesk) error {
	hours, err := s.readDesk(r, &d.Board)
	if d.Values == nil {
		d.Values = hours
	}
	return err
}

func (s *Site) readDeskBoard(r *request, d *ui.DeskBoard) error {
	_, err := s.readDesk(r, d)
	return err
}

// readDesk reads the lists of the front desk. It returns the fields of the form for today's hours; nil on a day off.
func (s *Site) readDesk(r *request, d *ui.DeskBoard) (hours url.Values, err error) {
	d.Query, d.IsOutside = strings.TrimSpace(r.query.Text("q")), r.IsOutside
	t := s.newTellings(r)
	err = r.readLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		classes, others, errRolls := s.readClasses(tx)
		b, errRows := s.newRows(tx, day, deskPath)
		site, err := tx.SiteFacts(day.Only().Widen(1))
		if err := errors.Join(errRolls, errRows, err); err != nil {
			return err
		}
		d.Count, d.Nights = countOf(classes...), nightsOf(tx, slices.Concat(classes, others)...)
		d.NoGate = hasNoGate(classes)
		if d.Untaken, err = untakenNow(tx, classes); err != nil {
			return err
		}
		refreshAt(&d.Live, classes...)
		hours = readTodaysHours(tx, site, d)
		if !r.Route.Part {
			if d.Day, err = readHoursOfDay(tx, site); err != nil {
				return err
			}
		}
		d.Uncalled = uncalled(classes)
		return errors.Join(
			b.readSections(classes, others, d), b.search(d), b.readUnknownCards(d),
			readGaps(tx, classes, d), s.readTellings(tx, slices.Concat(classes, others), t))
	})
	if err != nil {
		return hours, err
	}

	t.complete()
	lists := [][]ui.Pupil{d.Found}
	for _, section := range d.Sections {
		lists = append(lists, section.Rows, section.Folded)
	}
	t.annotate(lists...)
	d.Untold = t.untold(maxUntoldRows, deskPath)

	d.Messages, err = s.readNoticeLine(r, t)
	return hours, err
}

// isOnLeaveList reports whether a member has leave or has requested it. A request stays after its decision, so that no
// other row moves under the finger.
func isOnLeaveList(m register.Member) bool {
	return m.Excused() || m.HasLeave(attendance.Requested, attendance.Approved, attendance.Refused)
}

// hasLeaveRow is isOnLeaveList without the members for whom the row of a batch stands.
func hasLeaveRow(m register.Member) bool { return isOnLeaveList(m) && !isOnlyInBatch(m) }

func isMissingTeacher(m register.Member) bool {
	return m.Role != attendance.Student && !m.Arrived() && m.Session.Number != 0 && partOf(m) != ui.Later
}

func needsTheDesk(m register.Member) bool {
	return !isMissingTeacher(m) && (m.IsLate() || isOnLeaveList(m) || m.Skipping())
}

// maxDeskRows bounds each list of the front desk. Of the late and the missing, minDeskRows always stay unfolded.
const (
	minDeskRows = 3
	maxDeskRows = 30
)

// listed is a member with the name of their first group.
type listed struct {
	*register.Member
	group   string
	changed attendance.Millis // see lastChange
}

// readSections fills the lists, those that need action first. Leave, skipping and late have the people whom the figures
// count.
func (b rows) readSections(classes, others []register.Roll, d *ui.DeskBoard) error {
	var leave, skipping, teachers, late, missing, rest []listed
	var batches []ui.BatchRow
	seen := 0
	for m, group := range everyone(slices.Concat(classes, others)) {
		addIf := func(yes bool, list *[]listed) {
			if yes {
				*list = append(*list, listed{Member: m, group: group.Name})
			}
		}
		addIf(isMissingTeacher(*m), &teachers)
		seen++
		if seen > d.People {
			addIf(needsTheDesk(*m), &rest)
			continue
		}
		batches = withBatches(batches, m.Notes, m.Session.Day)
		addIf(hasLeaveRow(*m), &leave)
		addIf(m.Skipping(), &skipping)
		addIf(m.IsLate(), &late)
		addIf(b.isOverdue(*m), &missing)
	}
	for _, list := range []struct {
		key     string
		members []listed
		minRows int
	}{
		{"leave", leave, 0}, {"skipping", skipping, 0},
		{"late", late, minDeskRows}, {"missing", missing, minDeskRows}, {"teachers", teachers, 0}, {"others", rest, 0},
	} {
		section, err := b.section(list.key, list.members, list.minRows)
		if err != nil {
			return err
		}
		if list.key == "leave" {
			section.Batches = batches
		}
		section.IsUnsure = list.key == "teachers" && d.NoGate
		d.Sections = append(d.Sections, section)
	}
	return nil
}

// The latest settled rows of a list stay unfolded for a while, for a late slip or to undo a decision.
const (
	maxRecentRows                   = 5
	recentFor     attendance.Millis = 15 * 60_000
)

// section returns a list with requests first and then the latest changes. It folds the settled rows after minRows.
func (b rows) section(key string, members []listed, minRows int) (ui.DeskSection, error) {
	section := ui.DeskSection{Key: key, Count: len(members)}
	for i, m := range members {
		var err error
		if members[i].changed, err = b.lastChange(*m.Member); err != nil {
			return section, err
		}
	}
	slices.SortStableFunc(members, func(a, b listed) int {
		requests := oneIf(hasRequest(*b.Member)) - oneIf(hasRequest(*a.Member))
		awaited := oneIf(b.IsAwaited(attendance.Sighting{})) - oneIf(a.IsAwaited(attendance.Sighting{}))
		return cmp.Or(requests, awaited, cmp.Compare(b.changed, a.changed))
	})

	recent := 0
	for _, row := range members[:min(len(members), maxDeskRows)] {
		m := *row.Member
		p, err := b.deskRow(m, row.group)
		switch {
		case err != nil:
			return section, err
		case hasRequest(m) || p.MayReturn || p.IsHomeUntold || m.Skipping() || isMissingTeacher(m) && !m.Excused():
			section.Rows = append(section.Rows, p)
		case len(section.Rows) < minRows, recent < maxRecentRows && b.tx.Now()-row.changed < recentFor:
			section.Rows = append(section.Rows, p)
			recent++
		default:
			section.Folded = append(section.Folded, p)
		}
	}
	return section, nil
}

// lastChange returns when a member arrived or one of their notes changed, whichever is later.
func (b rows) lastChange(m register.Member) (attendance.Millis, error) {
	last := m.ArrivedAt
	for _, note := range m.Notes {
		change, err := b.tx.Event(note.Seq)
		if err != nil && !errors.Is(err, store.ErrNotFound) { // the event may be pruned
			return 0, err
		}
		last = max(last, change.At)
	}
	return last, nil
}

// deskRow returns a row with the notes of the day.
func (b rows) deskRow(m register.Member, group string) (ui.Pupil, error) {
	p, err := b.pupil(m, m.Notes)
	if err != nil {
		return p, err
	}
	p.Class, p.MayPrintSlip = group, m.IsLate()
	p.Contact, err = b.contact(m, group)
	return p, err
}

// uncalled returns the classes with a gate that have no roll call. Without a gate, [untakenNow] has them.
func uncalled(classes []register.Roll) (all []ui.Choice) {
	for _, roll := range classes {
		if !roll.NoGate && roll.CalledAt == 0 && roll.Session().Number != 0 {
			all = append(all, ui.Choice{ID: roll.Group.ID, Name: roll.Group.Name})
		}
	}
	return all
}

// search finds people by name or number, to check them in by hand.
func (b rows) search(d *ui.DeskBoard) error {
	if d.Query == "" {
		return nil
	}
	found, err := people.Search(b.tx.ToView(b.day.Only()), d.Query, nil)
	if err != nil {
		return err
	}
	var ids []uint64
	for _, u := range found.Users {
		ids = append(ids, u.ID)
	}
	members, err := register.ReadMembers(b.tx, ids)
	if err != nil {
		return err
	}
	slices.SortFunc(members, func(a, b register.Member) int {
		return slices.Index(ids, a.ID) - slices.Index(ids, b.ID)
	})
	d.MoreFound = found.More
	for _, m := range members {
		class, errClasses := classOf(b.tx.ReadTx, m.ID)
		p, err := b.deskRow(m, class)
		if err := errors.Join(errClasses, err); err != nil {
			return err
		}
		inside := m.Inside(b.queued[m.ID])
		p.MayCheckIn = (!inside || m.IsUnconfirmed()) && !p.MayReturn
		p.MaySendHome = inside && m.Arrived() && !p.MayReturn && m.Role == attendance.Student &&
			m.Session.Number != 0 && mayExcuse(b.tx, m.ID, m.Session.Day)
		d.Found = append(d.Found, p)
	}
	return nil
}

// readTodaysHours reads the sessions of the site. It returns the running session as a form.
func readTodaysHours(tx *access.Scope, site attendance.Facts, d *ui.DeskBoard) url.Values {
	running := site.Running(tx.Now())
	day := running.Day
	d.IsOff = len(site.Sessions(day)) == 0
	if running.Number == 0 {
		return nil
	}
	form := hoursValues(running.Hours)
	form.Set("date", day.String())
	form.Set("session", fmt.Sprint(running.Number))
	return form
}

// setTodaysHours replaces one session of the site. Its other session and its margins stay.
func setTodaysHours(r *request, in *form, d *ui.FrontDesk) (next, error) {
	day, errDay := readDay(in.values, "date")
	session, errSession := in.session()
	h, errHours := hoursForm(in.values, "end").Hours()
	if err := cmp.Or(errDay, errSession, errHours); err != nil {
		return nil, err
	}
	err := facts.SetHours(r.Context(), r.Caller, in.key, facts.HoursChange{
		Name: in.text("name"), Day: day, Session: session, Hours: h, Confirmed: in.text("confirmed"),
	})
	return askIfLonger(&d.Longer, done(deskPath, "fact_saved"), err)
}

// readInside reads the evacuation list. It includes the check-ins that wait on this node.
func (s *Site) readInside(r *request, d *ui.Inside) error {
	return r.readLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		classes, others, errRolls := s.readClasses(tx)
		b, err := s.newRows(tx, day, "")
		if err := errors.Join(errRolls, err); err != nil {
			return err
		}
		var rest register.Roll
		unlisted, err := register.OnNoRoll(tx.ReadTx, slices.Concat(classes, others), day, b.queued)
		if err != nil {
			return err
		}
		if rest.Members, err = register.ReadEveryone(tx, unlisted); err != nil {
			return err
		}
		listed := make(map[uint64]bool)
		for _, roll := range slices.Concat(classes, others, []register.Roll{rest}) {
			room := ui.Room{Name: roll.Group.Name}
			for _, m := range roll.Members {
				isInside, remote := m.Inside(b.queued[m.ID]), m.RemoteCheckIn(b.queued[m.ID])
				// A check-out over the internet does not show that the person has left the building.
				mayHaveStayed := remote.Kind == attendance.Out && remote.Remoteness == attendance.OverInternet
				if listed[m.ID] || !isInside && !m.IsUnknown() && !mayHaveStayed {
					continue
				}

				listed[m.ID] = true
				seen, err := register.ReadSeen(tx.ReadTx, m.LastTick())
				if err != nil {
					return err
				}
				missedAt := site(tx.Params().Zone).local(m.Lessons.Flag(m.Mark).NotInClassAt)
				person := ui.Sought{Name: m.Name, Class: room.Name, LastTick: uiSeen(tx, seen), NotInClass: missedAt}
				person.Remote = uiRemote(tx, remote)
				switch {
				case mayHaveStayed || m.MayHaveLeft(b.queued[m.ID]):
					d.Unsure = append(d.Unsure, person)
				case !isInside:
					d.Unknown = append(d.Unknown, person)
				default:
					room.People = append(room.People, person)
				}
			}
			if len(room.People) > 0 {
				d.Rooms = append(d.Rooms, room)
			}
		}
		d.People = len(listed) - len(d.Unsure) - len(d.Unknown)
		return nil
	})
}

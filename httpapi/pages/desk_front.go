package pages

import (
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page of the front desk: the teacher on duty who receives late pupils, and follows up on
// absences in the whole school. It also contains the evacuation list, which shows who is in the building.
//
// A roll (register.Roll) is a group with each member's attendance in the current session. A school with a gate records
// arrivals at its entrance.

func (s *Site) deskRoutes() []auth.Route {
	p, inside := newPage(s, "desk", s.readFrontDesk, "q"), newPage(s, "desk", s.readInside)
	report := newPage(s, "desk", s.readDeskReport, "print", ui.ExpandField)
	return []auth.Route{
		get(deskPath, access.FrontDesk, p.show).FromHome(),
		part(deskPath+"/board", access.FrontDesk, newPage(s, "", s.readDeskBoard, "q").part("deskboard")).FromHome(),
		get(deskReportPath, access.FrontDesk, report.show).FromHome(),
		get(deskPath+"/inside", access.FrontDesk, inside.show).FromHome(),
		part(deskPath+"/inside/list", access.FrontDesk, inside.part("rooms")).FromHome(),
	}
}

func (s *Site) readFrontDesk(r *request, d *ui.FrontDesk) error {
	hours, err := s.readDesk(r, &d.Board)
	if err != nil {
		return err
	}
	if d.Values == nil {
		d.Values = hours
	}
	return nil
}

func (s *Site) readDeskBoard(r *request, d *ui.DeskBoard) error {
	_, err := s.readDesk(r, d)
	return err
}

// readDesk reads the lists of the front desk. It returns the fields of the form for today's hours; nil on a day off.
func (s *Site) readDesk(r *request, d *ui.DeskBoard) (hours url.Values, err error) {
	d.Query, d.IsOutside = strings.TrimSpace(r.query.Text("q")), r.IsOutside
	statuses := s.newContactStatuses(r)
	var lists deskLists
	err = r.readLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		classes, others, errRolls := readClasses(tx, s.Rolls)
		b, errRows := s.newRows(tx, day, deskPath)
		site, err := tx.SiteFacts(day.Only().Widen(1))
		if err := errors.Join(errRolls, errRows, err); err != nil {
			return err
		}
		// Read the totals, the missing roll calls, and today's hours.
		d.Count, d.Nights = countOf(classes...), nightsOf(tx, slices.Concat(classes, others)...)
		d.NoGate = hasNoGate(classes)
		if d.Untaken, err = untakenNow(tx, classes); err != nil {
			return err
		}
		refreshAt(&d.Live, classes...)
		hours = todaysHoursValues(site.Running(tx.Now()))
		d.IsOff = hours == nil
		if d.Calendar, err = readSchoolsCalendar(tx); err != nil {
			return err
		}
		if !r.Route.Part {
			if d.Day, err = readHoursOfDay(tx, site); err != nil {
				return err
			}
		}
		d.Disputed = disputedIn(tx, classes...)
		// Read the lists of people. The printed report (IsWhole) omits the guardians' numbers.
		rolls := slices.Concat(classes, others)
		b.tooMany = d.IsWhole
		lists = b.sortIntoLists(rolls, d.People)
		return errors.Join(b.readLists(lists, d), b.search(rolls, d), b.readUnknownCards(&s.cards, d),
			readGaps(tx, classes, d), s.readContactStatuses(tx, rolls, statuses))
	})
	if err != nil {
		return hours, err
	}

	// Show whether the parents were told. This may ask the leader, so it follows the transaction.
	statuses.complete()
	statuses.addToDesk(lists, d)
	if !d.IsWhole {
		d.Gaps, d.MoreGaps = shortenQueue(d.Gaps, gapEntry(langOf(r.Request)))
	}
	d.Messages, err = s.readNoticeLine(r, statuses)
	return hours, err
}

// search finds people by name or number. It searches the missing people first and separately, so that many matches who
// are already at school cannot hide the late pupil who stands at the desk.
func (b rows) search(rolls []register.Roll, d *ui.DeskBoard) error {
	if d.Query == "" {
		return nil
	}
	isMissing := make(map[uint64]bool)
	for m := range everyone(rolls) {
		isMissing[m.ID] = m.Missing() && !m.IsLater
	}
	var ids []uint64
	for _, missing := range []bool{true, false} {
		keep := func(u attendance.User) bool { return isMissing[u.ID] == missing }
		found, err := people.Search(b.tx.ToView(b.day.Only()), d.Query, keep)
		if err != nil {
			return err
		}
		d.MoreFound = d.MoreFound || found.More
		for _, u := range found.Users {
			ids = append(ids, u.ID)
		}
	}

	members, err := register.ReadMembers(b.tx, ids)
	if err != nil {
		return err
	}
	slices.SortFunc(members, func(a, b register.Member) int {
		return slices.Index(ids, a.ID) - slices.Index(ids, b.ID)
	})
	for _, m := range members {
		p, err := b.foundRow(m)
		if err != nil {
			return err
		}
		d.Found = append(d.Found, p)
	}
	return nil
}

// foundRow returns a search result, with the one button that fits the person's state. The name links to the person's
// page, which has the other actions.
func (b rows) foundRow(m register.Member) (ui.Pupil, error) {
	class, err := classOf(b.tx.ReadTx, m.ID)
	if err != nil {
		return ui.Pupil{}, err
	}
	p, err := b.deskRow(m, class)
	if err != nil {
		return p, err
	}

	p = p.WithoutButtons(m.SentHomeAt != 0)
	switch {
	case b.mayArrive(m): // A missing pupil arrives.
		p.MayArrive = true
	case b.mayReturn(m):
		p.MayReturn = true
	case !b.where(m).AtSchool || m.IsUnconfirmed(): // The person is not here, or has only checked in remotely.
		p.MayCheckIn = !m.Excused()
	default: // A pupil who is at school may be sent home ill, also after a late arrival.
		p.MayPrintSlip = m.IsLate()
		p.MaySendHome = m.Arrived() && m.Role == attendance.Student && m.Session.Number != 0 &&
			mayExcuse(b.tx, m.ID, m.Session.Day)
	}
	p.Undo, err = b.undoCheckIn(m)
	return p, err
}

// undoCheckIn returns the button that undoes a member's last check-in, if staff have just entered it.
func (b rows) undoCheckIn(m register.Member) (ui.Undo, error) {
	at := b.where(m).Since
	if b.tx.Now()-at >= recentFor {
		return ui.Undo{}, nil
	}
	person, err := register.ReadPerson(b.tx, m.ID, b.day.Only())
	if err != nil {
		return ui.Undo{}, err
	}
	for _, x := range person.Facts.Records {
		if x.At == at {
			return entryUndo(b.tx, x.Seq)
		}
	}
	return ui.Undo{}, nil
}

// readInside reads the evacuation list. It includes the check-ins that wait on this node.
func (s *Site) readInside(r *request, d *ui.Inside) error {
	return r.readLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		classes, others, errRolls := readClasses(tx, s.Rolls)
		b, err := s.newRows(tx, day, "")
		if err := errors.Join(errRolls, err); err != nil {
			return err
		}
		// People who belong to no group may be in the building, too.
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
				where := b.where(m)
				// List each person once, and skip those who are known to be outside.
				if listed[m.ID] || !where.MayBeInside() && !m.IsUnknown() {
					continue
				}

				listed[m.ID] = true
				// To help find the person, show where a teacher last marked them present, and when they were missed.
				seen, err := register.ReadSeen(tx.ReadTx, where.Tick)
				if err != nil {
					return err
				}
				missedAt := siteZone(tx.Params().Zone).local(m.Lessons.Flag(m.Mark).NotInClassAt)
				name := tx.NameInClass(m.ID, m.Name)
				person := ui.Sought{Name: name, Class: room.Name, LastTick: uiSeen(tx, seen), NotInClass: missedAt}
				person.Remote = uiRemote(tx, m.RemoteCheckIn(b.queued[m.ID]))
				person.Exit = uiExit(tx, where.Exit)
				switch {
				case where.MayHaveLeft:
					d.Unsure = append(d.Unsure, person)
				case !where.AtSchool:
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

package frontdesk

import (
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/undo"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page of the front desk: the teacher on duty who receives late pupils, and follows up on
// absences in the whole school. It also contains the evacuation list, which shows who is in the building.
//
// A roll (register.Roll) is a group with each member's attendance in the current session. A school with a gate records
// arrivals at its entrance.

func (s *Pages) deskRoutes() []auth.Route {
	p, inside := page.New(s.Site, "desk", s.readFrontDesk, "q"), page.New(s.Site, "desk", s.readInside)
	report := page.New(s.Site, "desk", s.readDeskReport, "print", ui.ExpandField)
	return []auth.Route{
		page.Get(paths.Desk, access.FrontDesk, p.Show).FromHome(),
		page.Part(paths.Desk+"/board", access.FrontDesk, page.New(s.Site, "", s.readDeskBoard, "q").Part("deskboard")).
			FromHome(),
		page.Get(deskReportPath, access.FrontDesk, report.Show).FromHome(),
		page.Get(paths.Desk+"/inside", access.FrontDesk, inside.Show).FromHome(),
		page.Part(paths.Desk+"/inside/list", access.FrontDesk, inside.Part("rooms")).FromHome(),
	}
}

func (s *Pages) readFrontDesk(r *page.Request, d *FrontDesk) error {
	hours, err := s.readDesk(r, &d.Board)
	if err != nil {
		return err
	}
	if d.Values == nil {
		d.Values = hours
	}
	return nil
}

func (s *Pages) readDeskBoard(r *page.Request, d *DeskBoard) error {
	_, err := s.readDesk(r, d)
	return err
}

// readDesk reads the lists of the front desk. It returns the fields of the form for today's hours; nil on a day off.
func (s *Pages) readDesk(r *page.Request, d *DeskBoard) (hours url.Values, err error) {
	d.Query, d.IsOutside = strings.TrimSpace(r.Params.Text("q")), r.IsOutside
	statuses := s.NewContactStatuses(r)
	var lists deskLists
	err = r.ReadLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		classes, others, errRolls := schoolday.ReadClasses(tx, s.Rolls)
		b, errRows := s.NewRows(tx, day, paths.Desk)
		site, err := tx.SiteFacts(day.Only().Widen(1))
		if err := errors.Join(errRolls, errRows, err); err != nil {
			return err
		}
		// Read the totals, the missing roll calls, and today's hours.
		d.Count, d.Nights = schoolday.CountOf(classes...), schoolday.NightsOf(tx, slices.Concat(classes, others)...)
		d.NoGate = schoolday.HasNoGate(classes)
		if d.Untaken, err = rollcall.UntakenNow(tx, classes); err != nil {
			return err
		}
		schoolday.RefreshAt(&d.Live, classes...)
		hours = todaysHoursValues(site.Running(tx.Now()))
		d.IsOff = hours == nil
		if d.Calendar, err = schoolday.ReadSchoolsCalendar(tx); err != nil {
			return err
		}
		if !r.Route.Part {
			if d.Day, err = readHoursOfDay(tx, site); err != nil {
				return err
			}
		}
		d.Disputed = rollcall.DisputedIn(tx, classes...)
		// Read the lists of people. The printed report (IsWhole) omits the guardians' numbers.
		rolls := slices.Concat(classes, others)
		b.tooMany = d.IsWhole
		lists = b.sortIntoLists(rolls, d.People)
		return errors.Join(b.readLists(lists, d), b.search(rolls, d), b.readUnknownCards(s.FormerCards, d),
			b.readLinkedCards(d), readGaps(tx, classes, d), s.readContactStatuses(tx, rolls, statuses))
	})
	if err != nil {
		return hours, err
	}

	// Show whether the parents were told. This may ask the leader, so it follows the transaction.
	statuses.Complete()
	statuses.addToDesk(lists, d)
	if !d.IsWhole {
		d.Gaps, d.MoreGaps = page.ShortenQueue(d.Gaps, gapEntry(page.LangOf(r.Request)))
	}
	d.Messages, err = s.readNoticeLine(r, statuses)
	return hours, err
}

// search finds people by name or number. It searches the missing people first and separately, so that many matches who
// are already at school cannot hide the late pupil who stands at the desk.
func (b Rows) search(rolls []register.Roll, d *DeskBoard) error {
	if d.Query == "" {
		return nil
	}
	isMissing := make(map[uint64]bool)
	for m := range schoolday.Everyone(rolls) {
		isMissing[m.ID] = m.Missing() && !m.IsLater
	}
	var ids []uint64
	for _, missing := range []bool{true, false} {
		keep := func(u attendance.User) bool { return isMissing[u.ID] == missing }
		found, err := people.Search(b.Tx.ToView(b.day.Only()), d.Query, keep)
		if err != nil {
			return err
		}
		d.MoreFound = d.MoreFound || found.More
		for _, u := range found.Users {
			ids = append(ids, u.ID)
		}
	}

	members, err := register.ReadMembers(b.Tx, ids)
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
func (b Rows) foundRow(m register.Member) (Pupil, error) {
	class, err := schoolday.ClassOf(b.Tx, m.ID)
	if err != nil {
		return Pupil{}, err
	}
	p, err := b.DeskRow(m, class)
	if err != nil {
		return p, err
	}

	p = p.WithoutButtons(m.SentHomeAt != 0)
	switch {
	case b.MayArrive(m): // A missing pupil arrives.
		p.MayArrive = true
	case b.mayReturn(m):
		p.MayReturn = true
	case !b.Where(m).AtSchool || m.IsUnconfirmed(): // The person is not here, or has only checked in remotely.
		p.MayCheckIn = !m.Excused()
	default: // A pupil who is at school may be sent home ill, also after a late arrival.
		p.MayPrintSlip = m.IsLate()
		p.MaySendHome = m.Arrived() && m.Role == attendance.Student && m.Session.Number != 0 &&
			schoolday.MayExcuse(b.Tx, m.ID, m.Session.Day)
	}
	p.Undo, err = b.undoCheckIn(m)
	return p, err
}

// undoCheckIn returns the button that undoes a member's last check-in, if staff have just entered it.
func (b Rows) undoCheckIn(m register.Member) (ui.Undo, error) {
	at := b.Where(m).Since
	if b.Tx.Now()-at >= schoolday.RecentFor {
		return ui.Undo{}, nil
	}
	person, err := register.ReadPerson(b.Tx, m.ID, b.day.Only())
	if err != nil {
		return ui.Undo{}, err
	}
	for _, x := range person.Facts.Records {
		if x.At == at {
			return EntryUndo(b.Tx, x.Seq)
		}
	}
	return ui.Undo{}, nil
}

// readInside reads the evacuation list. It includes the check-ins that wait on this node.
func (s *Pages) readInside(r *page.Request, d *Inside) error {
	return r.ReadLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		classes, others, errRolls := schoolday.ReadClasses(tx, s.Rolls)
		b, err := s.NewRows(tx, day, "")
		if err := errors.Join(errRolls, err); err != nil {
			return err
		}
		// People who belong to no group may be in the building, too.
		var rest register.Roll
		unlisted, err := register.OnNoRoll(tx, slices.Concat(classes, others), day, b.queued)
		if err != nil {
			return err
		}
		if rest.Members, err = register.ReadEveryone(tx, unlisted); err != nil {
			return err
		}
		listed := make(map[uint64]bool)
		for _, roll := range slices.Concat(classes, others, []register.Roll{rest}) {
			room := Room{Name: roll.Group.Name}
			for _, m := range roll.Members {
				where := b.Where(m)
				// List each person once, and skip those who are known to be outside.
				if listed[m.ID] || !where.MayBeInside() && !m.IsUnknown() && !m.IsUnaccounted(where) {
					continue
				}

				listed[m.ID] = true
				// To help find the person, show where a teacher last marked them present, and when they were missed.
				seen, err := register.ReadSeen(tx, where.Tick)
				if err != nil {
					return err
				}
				missedAt := page.Zone(tx.Params().Zone).Local(m.Lessons.Flag(m.Mark).NotInClassAt)
				name := tx.NameInClass(m.ID, m.Name)
				person := Sought{
					Name: name, Class: room.Name, LastTick: rollcall.SeenView(tx, seen), NotInClass: missedAt,
				}
				person.Remote = schoolday.RemoteView(tx, m.RemoteCheckIn(b.queued[m.ID]))
				person.Exit = ExitView(tx, where.Exit)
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

// EntryUndo returns the button that undoes an entry about one person. An entry that came with a roll call or with leave
// for a group gets none, because the button would take back the entries about all the others, too.
func EntryUndo(tx *access.Scope, seq uint64) (ui.Undo, error) {
	kind, err := undo.KindOf(tx, seq)
	if err != nil || !undo.IsAboutOne(kind) {
		return ui.Undo{}, err
	}
	if kind == attendance.CardLinkAct {
		return page.UndoButton(tx, seq, "card.unlink")
	}
	return page.UndoButton(tx, seq, "")
}

// MayArrive reports whether a member is a missing pupil whom the caller may check in.
func (b Rows) MayArrive(m register.Member) bool {
	return m.Role == attendance.Student && m.Missing() && !b.Where(m).MayBeInside() && b.Tx.NeedNow(m.ID) == nil
}

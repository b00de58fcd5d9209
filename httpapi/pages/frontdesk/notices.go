package frontdesk

import (
	"errors"
	"fmt"
	"math"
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
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page of notices: the automatic messages that tell guardians about a pupil's attendance. A
// notice is held while there is a reason (a hold) to doubt it, such as a kiosk that has yet to send its check-ins.
// Staff can send or discard held notices. An open item is a case that needs a person's action, such as a failed
// message; see ContactStatuses. The gateway is the external service that delivers messages, and the front desk is the
// teacher on duty for the whole school.

func (s *Pages) noticeRoutes() []auth.Route {
	p, pupil := page.New(s.Site, "desk", s.readNotices, ui.ExpandField), access.Staff.About(access.Person)
	return []auth.Route{
		page.Get(paths.Notices, access.Staff.About(access.People), p.Show).FromHome(),
		page.Post(paths.Notices+"/send", pupil, p.Form(decideNotices(false, "notices_released"))).FromHome(),
		page.Post(paths.Notices+"/discard", pupil, p.Form(decideNotices(true, "notices_discarded"))).FromHome(),
		page.Post("/people/{id}/messages", pupil, s.NoPage().Form(s.answerButton)).FromHome(),
	}
}

// decideNotices returns an action that sends or discards notices. The form contains the ids that the page has shown, so
// newer notices are not affected. what is the key of the success message.
func decideNotices(discard bool, what string) page.Action[Notices] {
	return func(r *page.Request, in *page.Form, _ *Notices) (page.Next, error) {
		d := notices.Decision{Discard: discard}
		for text := range strings.FieldsSeq(in.Get("ids")) {
			id, err := strconv.ParseUint(text, 10, 63)
			if err != nil {
				return nil, invalid.New("ids", invalid.BadItem)
			}
			d.IDs = attendance.Union(d.IDs, []uint64{id})
		}
		if len(d.IDs) == 0 || len(d.IDs) > notices.MaxIDs {
			return nil, invalid.New("ids", invalid.List, notices.MaxIDs)
		}
		key := in.KeyFor(fmt.Sprintf("%d.%d", d.IDs[0], len(d.IDs)))
		_, err := notices.Decide(r.Context(), r.Caller, key, d)
		return page.Done(paths.Notices, what), err
	}
}

// readNoticeLine returns the front desk's summary of the notices. It asks the leader only while a notice waits.
func (s *Pages) readNoticeLine(r *page.Request, statuses *ContactStatuses) (line NoticeLine, err error) {
	var all []notices.Item
	var settings notices.Settings
	read := func(report *notices.Report) error {
		_, err := r.Read(r.Latest(), func(tx *access.Scope) (err error) {
			line.HasGateway = s.hasGateway(tx)
			settings, err = notices.StoredSettings(tx, s.ItemKeys)
			if err != nil && !errors.Is(err, items.ErrSealed) {
				return err
			}
			all, err = notices.List(tx, notices.Filter{}, report)
			return err
		})
		return err
	}
	err = read(nil)
	waits := func(n notices.Item) bool { return n.State == attendance.NoticeWaiting }
	if err == nil && slices.ContainsFunc(all, waits) {
		err = read(statuses.report())
	}
	line.NoticeCounts = CountNotices(all)
	line.IsCloudAPI = settings.Gateway.IsCloudAPI()
	return line, err
}

// hasGateway reports whether settings for a gateway are stored.
func (s *Pages) hasGateway(tx *access.Scope) bool {
	return tx.ItemVersion(notices.SettingsItem(s.ItemKeys).Name()) != 0
}

// CountNotices counts notices by state. It omits failed notices, which the page lists among the open items.
func CountNotices(all []notices.Item) (c NoticeCounts) {
	c.Fault = notices.GatewayFault(all)
	for _, n := range all {
		switch {
		case n.Shown == notices.Held:
			c.Held++
		case n.State == attendance.NoticeFailed:
			continue // The page lists it among the open items instead.
		case n.State.IsOpen():
			c.Waiting++
		case n.State == attendance.NoticeSent:
			c.Sent++
		case n.State == attendance.NoticeExpired:
			c.Expired++
		}
	}
	return c
}

func (s *Pages) readNotices(r *page.Request, d *Notices) error {
	statuses := s.NewContactStatuses(r)
	report, lists := statuses.report(), r.ReadLongLists(paths.Notices)
	err := r.ReadState(func(tx *access.Scope) error {
		settings, err := notices.StoredSettings(tx, s.ItemKeys)
		if err != nil && !errors.Is(err, items.ErrSealed) {
			return err
		}
		all, err := notices.List(tx, notices.Filter{}, report)
		if err != nil {
			return err
		}
		if err := notices.AddNames(tx, all); err != nil {
			return err
		}
		d.NoticeCounts, d.Now = CountNotices(all), page.Zone(tx.Params().Zone).Local(tx.Now())
		d.IsCloudAPI = settings.Gateway.IsCloudAPI()
		d.Enabled, d.MaySet = settings.Enabled, tx.Everyone()
		// A homeroom teacher reaches this page from the class page.
		if !tx.IsFrontDesk() {
			d.Class, r.Nav = paths.Class(tx.OwnGroups()[0]), "class"
		}

		classes, others, err := schoolday.ReadClasses(tx, s.Rolls)
		if err != nil {
			return err
		}
		return errors.Join(
			listNotices(tx, all, d), readUnreachable(tx, classes, d),
			s.readContactStatuses(tx, slices.Concat(classes, others), statuses))
	})

	statuses.Complete()
	d.Untold = statuses.Untold(math.MaxInt, paths.Notices)
	describeUntold := func(x UntoldRow) page.ListEntry { return page.ListEntry{Class: x.Class, Name: x.Name} }
	d.Untold.Rows, d.MoreUntold = page.ShortenQueue(d.Untold.Rows, describeUntold)
	d.Rows, d.More = page.Shorten(lists, "others", d.Rows, func(n NoticeRow) page.ListEntry {
		return page.ListEntry{Class: n.Class, Name: n.Name}
	})
	d.ExpiredIDs, d.ExpiredItems = expiredOf(statuses.all.Open())
	return err
}

// expiredOf returns the ids of the expired messages of some open items, and the number of those items.
func expiredOf(open notices.ContactStatuses) (ids string, count int) {
	var all []notices.Item
	for _, status := range open {
		// One form can send at most MaxIDs ids, so skip an item whose messages no longer fit.
		fits := len(all)+len(status.Unsent) <= notices.MaxIDs
		if status.Status != notices.StatusExpired || len(status.Unsent) == 0 || !fits {
			continue
		}

		count++
		for _, n := range status.Unsent {
			if n.State == attendance.NoticeExpired {
				all = append(all, notices.Item{Notice: n})
			}
		}
	}
	return idsOf(all), count
}

// listNotices sorts the notices into the parts of the page.
func listNotices(tx *access.Scope, all []notices.Item, d *Notices) error {
	zone := page.Zone(tx.Params().Zone)
	names.Sort(all, func(n notices.Item) string { return n.Pupil })
	var held []notices.Item
	for _, n := range all {
		n.Pupil = tx.NameInClass(n.UserID, n.Pupil)
		if n.Shown == notices.Held {
			held = append(held, n)
			continue
		}

		day, err := schoolday.OpenDayOf(tx, n.UserID, n.Day)
		if err != nil {
			return err
		}
		row := NoticeRow{
			ID: n.ID, User: n.UserID, Name: n.Pupil, Class: n.Class, Guardian: n.Guardian, DayPath: day,
			Session: int(n.Session), Type: n.Type(), Code: n.Code.String(), State: string(n.Shown),
			Unsure: n.Unsure > 0, At: zone.Local(n.At),
		}
		if n.Day != tx.Today() {
			row.OtherDay = n.Day.Time()
		}
		d.Rows = append(d.Rows, row)
	}

	d.Classes, d.All = heldClasses(tx, held)
	return nil
}

// heldClasses returns the held notices by class. If there are several classes, and one form can name all notices, it
// also returns all of them in whole. The reasons that all notices share then appear only in whole.
func heldClasses(tx *access.Scope, held []notices.Item) (classes []HeldNotices, whole *HeldNotices) {
	zone := page.Zone(tx.Params().Zone)
	byClass := make(map[uint64][]notices.Item)
	for _, n := range held {
		byClass[n.GroupID] = append(byClass[n.GroupID], n)
	}
	var shared []notices.Hold
	if len(byClass) > 1 && len(held) <= notices.MaxIDs {
		shared = slices.Clone(held[0].Holds)
		for _, n := range held {
			shared = slices.DeleteFunc(shared, func(h notices.Hold) bool { return !slices.Contains(n.Holds, h) })
		}
		whole = &HeldNotices{Count: len(held), IDs: idsOf(held), Reasons: holds(zone, shared)}
	}

	for id, ofClass := range byClass {
		class := HeldNotices{Count: len(ofClass), IDs: idsOf(ofClass)}
		class.Group, class.Class = id, ofClass[0].Class

		// Collect the class's other reasons, and name each pupil once, even with several notices.
		var own []notices.Hold
		for i, n := range ofClass {
			for _, h := range n.Holds {
				if !slices.Contains(shared, h) && !slices.Contains(own, h) {
					own = append(own, h)
				}
			}
			if i == 0 || n.UserID != ofClass[i-1].UserID {
				class.Pupils = append(class.Pupils, n.Pupil)
			}
		}
		class.Reasons = holds(zone, own)
		classes = append(classes, class)
	}
	grade.Sort(classes, func(c HeldNotices) string { return c.Class })
	return classes, whole
}

func idsOf(all []notices.Item) string {
	ids := make([]string, len(all))
	for i, n := range all {
		ids[i] = strconv.FormatUint(n.ID, 10)
	}
	return strings.Join(ids, " ")
}

func holds(z page.Zone, all []notices.Hold) (shown []NoticeHold) {
	for _, h := range all {
		shown = append(shown, NoticeHold{
			Reason: string(h.Reason), Name: h.Name, Since: z.Local(h.Since), Count: h.Count, Of: h.Of,
		})
	}
	return shown
}

// readUnreachable lists the caller's pupils without a guardian's phone number, by class.
func readUnreachable(tx *access.Scope, classes []register.Roll, d *Notices) error {
	for _, roll := range classes {
		class := PupilsOfClass{Group: roll.Group.ID, Class: roll.Group.Name}
		for _, m := range roll.Members {
			has, errPhone := notices.HasPhone(tx, m.ID)
			tells, err := tx.TellsParents(m.ID)
			if err := errors.Join(errPhone, err); err != nil {
				return err
			}
			if !has && tells && m.Role == attendance.Student {
				class.Pupils = append(class.Pupils, tx.NameInClass(m.ID, m.Name))
			}
		}
		if len(class.Pupils) > 0 {
			d.NoNumber = append(d.NoNumber, class)
			d.WithoutNumber += len(class.Pupils)
		}
	}
	return nil
}

package pages

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hadir/attendance"
	"hadir/attendance/grade"
	"hadir/attendance/invalid"
	"hadir/attendance/names"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/parents/notices"
	"hadir/school/site/items"
	"hadir/ui"
)

const noticesPath = deskPath + "/messages"

func (s *Site) noticeRoutes() []auth.Route {
	p := newPage(s, "desk", s.readNotices)
	return []auth.Route{
		get(noticesPath, access.FrontDesk, p.show),
		post(noticesPath+"/send", access.FrontDesk, p.form(decideNotices(false, "notices_released"))),
		post(noticesPath+"/discard", access.FrontDesk, p.form(decideNotices(true, "notices_discarded"))),
	}
}

// decideNotices returns the action of a form that has the ids of the notices which its page has shown.
func decideNotices(discard bool, what string) action[ui.Notices] {
	return func(r *request, in *form, _ *ui.Notices) (next, error) {
		d := notices.Decision{Discard: discard}
		for text := range strings.FieldsSeq(in.text("ids")) {
			id, err := strconv.ParseUint(text, 10, 63)
			if err != nil {
				return nil, invalid.New("ids", invalid.BadItem)
			}
			d.IDs = attendance.Union(d.IDs, []uint64{id})
		}
		if len(d.IDs) == 0 || len(d.IDs) > notices.MaxIDs {
			return nil, invalid.New("ids", invalid.List, notices.MaxIDs)
		}
		key := in.keyFor(fmt.Sprintf("%d.%d", d.IDs[0], len(d.IDs)))
		_, err := notices.Decide(r.Context(), r.Caller, key, d)
		return done(noticesPath, what), err
	}
}

// readNoticeLine returns the line of the front desk about messages. It asks the leader only while some wait.
func (s *Site) readNoticeLine(r *auth.Request) (line ui.NoticeLine, err error) {
	var all []notices.Item
	read := func(report *notices.Report) error {
		_, err := r.Read(cluster.Read{MinIndex: r.Trace().Index}, func(tx *access.Scope) (err error) {
			line.HasGateway = tx.ItemVersion(notices.SettingsItem(s.ItemKeys).Name()) != 0
			all, err = notices.List(tx, notices.Filter{}, report)
			return err
		})
		return err
	}
	err = read(nil)
	waits := func(n notices.Item) bool { return n.State == attendance.NoticeWaiting }
	if err == nil && slices.ContainsFunc(all, waits) {
		err = read(s.Notices.LeadersReport(r.Context()))
	}
	line.NoticeCounts = countNotices(all)
	return line, err
}

func countNotices(all []notices.Item) (c ui.NoticeCounts) {
	c.Fault = notices.GatewayFault(all)
	for _, n := range all {
		switch {
		case n.Shown == notices.Held:
			c.Held++
		case n.State == attendance.NoticeFailed:
			c.Failed++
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

func (s *Site) readNotices(r *request, d *ui.Notices) error {
	report := s.Notices.LeadersReport(r.Context())
	return r.readState(func(tx *access.Scope) error {
		settings, err := notices.StoredSettings(tx.ReadTx, s.ItemKeys)
		if err != nil && !errors.Is(err, items.ErrSealed) {
			return err
		}
		all, err := notices.List(tx, notices.Filter{}, report)
		if err != nil {
			return err
		}
		if err := notices.AddNames(tx.ReadTx, all); err != nil {
			return err
		}
		d.NoticeCounts, d.Now = countNotices(all), site(tx.Params().Zone).local(tx.Now())
		d.Enabled, d.MaySet = settings.Enabled, tx.Everyone()
		if err := listNotices(tx, all, d); err != nil {
			return err
		}
		return s.readUnreachable(tx, d)
	})
}

// listNotices sorts the notices into the parts of the page.
func listNotices(tx *access.Scope, all []notices.Item, d *ui.Notices) error {
	zone := site(tx.Params().Zone)
	names.Sort(all, func(n notices.Item) string { return n.Pupil })
	var held []notices.Item
	for _, n := range all {
		row := ui.NoticeRow{
			ID: n.ID, User: n.UserID, Name: n.Pupil, Class: n.Class, Guardian: n.Guardian, Date: n.Day.String(),
			Session: int(n.Session), Type: n.Type(), Code: n.Code.String(), State: string(n.Shown), Fault: n.Fault,
			Unsure: n.Unsure > 0, At: zone.local(n.At),
		}
		if n.Day != tx.Today() {
			row.OtherDay = n.Day.Time()
		}
		switch isAbsentAgain, err := notices.IsAbsentAgain(tx, n.Notice); {
		case err != nil:
			return err
		case isAbsentAgain:
			d.AbsentAgain = append(d.AbsentAgain, row)
		case n.Shown == notices.Held:
			held = append(held, n)
		case n.State == attendance.NoticeFailed:
			d.Failures = append(d.Failures, row)
		default:
			d.Rows = append(d.Rows, row)
		}
	}
	d.Classes, d.All = heldClasses(zone, held)
	return nil
}

// heldClasses returns the held notices by class. Of several classes it also returns the whole, with the reasons that
// all share.
func heldClasses(zone site, held []notices.Item) (classes []ui.HeldNotices, whole *ui.HeldNotices) {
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
		whole = &ui.HeldNotices{Count: len(held), IDs: idsOf(held), Reasons: zone.holds(shared)}
		if !slices.ContainsFunc(held, isReleasable) {
			whole.Roll = deskPath
		}
	}

	for id, ofClass := range byClass {
		class := ui.HeldNotices{Count: len(ofClass), IDs: idsOf(ofClass)}
		class.Group, class.Class = id, ofClass[0].Class
		if first := ofClass[0]; !slices.ContainsFunc(ofClass, isReleasable) {
			class.Roll = rollCallPath(id, first.Day, first.Session)
		}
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
		class.Reasons = zone.holds(own)
		classes = append(classes, class)
	}
	grade.Sort(classes, func(c ui.HeldNotices) string { return c.Class })
	return classes, whole
}

func isReleasable(n notices.Item) bool {
	return !slices.ContainsFunc(n.Holds, func(h notices.Hold) bool { return h.NotTaken })
}

func idsOf(all []notices.Item) string {
	ids := make([]string, len(all))
	for i, n := range all {
		ids[i] = strconv.FormatUint(n.ID, 10)
	}
	return strings.Join(ids, " ")
}

func (z site) holds(all []notices.Hold) (shown []ui.NoticeHold) {
	for _, h := range all {
		shown = append(shown, ui.NoticeHold{
			Reason: string(h.Reason), Name: h.Name, Since: z.local(h.Since), Count: h.Count, Of: h.Of,
			NotTaken: h.NotTaken,
		})
	}
	return shown
}

// readUnreachable lists the pupils without a number: the absent ones each, and all by class.
func (s *Site) readUnreachable(tx *access.Scope, d *ui.Notices) error {
	classes, _, err := s.readClasses(tx)
	if err != nil {
		return err
	}
	for _, roll := range classes {
		class := ui.PupilsOfClass{Group: roll.Group.ID, Class: roll.Group.Name}
		for _, m := range roll.Members {
			has, err := notices.HasPhone(tx.ReadTx, m.ID)
			if err != nil {
				return err
			}
			if has || m.Role != attendance.Student {
				continue
			}
			class.Pupils = append(class.Pupils, m.Name)
			if m.Letter() == attendance.Absent {
				d.Untold = append(d.Untold, ui.NoticeRow{
					User: m.ID, Name: m.Name, Class: roll.Group.Name, Date: m.Session.Day.String(),
				})
			}
		}
		if len(class.Pupils) > 0 {
			d.NoNumber = append(d.NoNumber, class)
			d.WithoutNumber += len(class.Pupils)
		}
	}
	return nil
}

package admin

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	serverspages "github.com/hadir-school/hadir/httpapi/pages/servers"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/checklist"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/site/servers"
	"github.com/hadir-school/hadir/ui"
)

// A menu shows a status line (ui.Condition) below some of its items, such as the number of pupils below People, or the
// time of the last backup below Backups. This file computes those lines. A line is Fine if all is well, Idle if
// the feature is off or unknown, and ui.Trouble if it needs the administrator. The keys of its texts begin with
// "stand.".

// conditionFunc returns the status line that a menu shows for a page. It uses that page's readers.
type conditionFunc func(r *page.Request, lang ui.Lang) (ui.Condition, error)

// conditions returns the function for each menu item that has a status line, by the item's path.
func (s *Pages) conditions() map[string]conditionFunc {
	return map[string]conditionFunc{
		paths.People:    ofState(peopleCondition),
		paths.Groups:    ofState(groupsCondition),
		paths.Duties:    ofState(dutiesCondition),
		paths.Time:      ofState(timeCondition),
		paths.Promotion: ofState(promotionCondition),

		paths.Params:  ofState(profileCondition),
		paths.Gateway: ofState(s.gatewayCondition),
		paths.Tokens:  s.devicesCondition,
		paths.Access:  s.accessCondition,
		paths.Cluster: s.serversCondition,
		paths.Backups: s.backupsCondition,
		paths.Export:  s.exportCondition,
	}
}

// ofState adapts a function that reads only the replicated state to a conditionFunc.
func ofState(f func(*access.Scope, ui.Lang) (ui.Condition, error)) conditionFunc {
	return func(r *page.Request, lang ui.Lang) (st ui.Condition, _ error) {
		err := r.ReadState(func(tx *access.Scope) (err error) {
			st, err = f(tx, lang)
			return err
		})
		return st, err
	}
}

// addConditions sets the status line of each row in a menu. A health finding takes precedence. If a status cannot be
// read, the row shows it as unknown.
func (s *Pages) addConditions(r *page.Request, groups []ui.MenuGroup) {
	lang := page.LangOf(r.Request)
	conditions, trouble := s.conditions(), s.troubleByPage(r)
	for _, g := range groups {
		for i, item := range g.Items {
			if w, ok := trouble[item.Href]; ok {
				g.Items[i].Condition = w.Condition(lang)
				continue
			}
			read, ok := conditions[item.Href]
			if !ok {
				continue
			}

			st, err := read(r, lang)
			if err != nil {
				s.Log.Warn("cannot read the status of a menu item", "request", r.ID, "page", item.Href, "error", err)
				st = Idle(lang.Text("stand.unknown"))
			}
			g.Items[i].Condition = st
		}
	}
}

// troubleByPage returns the worst health finding for each settings page, by URL. A finding belongs to the page that
// fixes it, or else to the Servers page.
func (s *Pages) troubleByPage(r *page.Request) map[string]ui.Warning {
	v := s.Findings(r.Request)
	all := s.Warnings(r.Context(), v)
	if s.IsSinglePC(s.Node.Status()) {
		all = s.ServerPages.PcWarnings(r.Request, v)
	}

	trouble := make(map[string]ui.Warning)
	// The findings are sorted worst first, so going backwards lets the worst finding overwrite the others.
	for _, w := range slices.Backward(all) {
		// This finding links to the front desk's page, but belongs to the settings of the message gateway.
		if w.Key == "gateway" {
			w.Href = paths.Gateway
		}
		_, page := page.Locate(w.Href)
		trouble[cmp.Or(page.Item.Href, paths.Cluster)] = w
	}
	return trouble
}

func peopleCondition(tx *access.Scope, lang ui.Lang) (ui.Condition, error) {
	n, err := people.CountActive(tx)
	if err != nil {
		return ui.Condition{}, err
	}
	if n.Pupils == 0 {
		return Idle(lang.Text("stand.no_pupils")), nil
	}

	counts := Listed(
		lang.Count("stand.pupils", n.Pupils), lang.Count("stand.teachers", n.Teachers),
		lang.Count("stand.staff", n.NonTeaching),
	)
	if settings.Gate.IsOn(tx) {
		return Fine(counts, lang.Text("stand.import_cards")), nil
	}
	return Fine(counts), nil
}

func groupsCondition(tx *access.Scope, lang ui.Lang) (ui.Condition, error) {
	classes, err := people.Classes(tx)
	if err != nil {
		return ui.Condition{}, err
	}
	all, err := tx.AllGroups()
	if err != nil {
		return ui.Condition{}, err
	}

	if len(classes) == 0 {
		return Idle(lang.Text("stand.no_classes")), nil
	}
	return Fine(Listed(
		lang.Count("stand.classes", len(classes)),
		lang.Count("stand.departments", len(all)-len(classes)),
	)), nil
}

// dutiesCondition warns if a teacher's duty, such as that of the principal, ends without a successor. Otherwise it
// names the teachers who are on duty at the front desk today.
func dutiesCondition(tx *access.Scope, lang ui.Lang) (ui.Condition, error) {
	vacancies, err := checklist.Vacancies(tx)
	if err != nil {
		return ui.Condition{}, err
	}
	if lapses := earliestLapses(vacancies); len(lapses) > 0 {
		return ui.Trouble(lang.Text("adminhome.lapse", lang.Text("duty."+lapses[0].Kind))), nil
	}

	atDesk, err := tx.OnDuty(attendance.FrontDeskDuty)
	if err != nil {
		return ui.Condition{}, err
	}
	if len(atDesk) == 0 {
		return Idle(lang.Text("stand.no_desk")), nil
	}
	var names []string
	for _, u := range atDesk {
		names = append(names, u.CalledName())
	}
	return Fine(lang.Text("stand.desk", strings.Join(names, ", "))), nil
}

// promotionCondition shows the progress of the promotion (moving classes up a grade) while the school year changes, and
// otherwise the month of the next promotion.
func promotionCondition(tx *access.Scope, lang ui.Lang) (ui.Condition, error) {
	year, err := checklist.ReadYear(tx)
	if err != nil {
		return ui.Condition{}, err
	}
	if year.Begins == 0 {
		next := tx.Today().FirstOfSchoolYear().Time().AddDate(1, 0, 0)
		return Fine(lang.Text("stand.next_promotion", lang.Month(next))), nil
	}

	school, err := checklist.Read(tx)
	if err != nil {
		return ui.Condition{}, err
	}
	p, err := checklist.Promotion(school)
	switch {
	case err != nil:
		return ui.Condition{}, err
	case p.Done:
		return Fine(lang.Text("stand.promoted", lang.Date(year.FirstDay.Time()))), nil
	case len(p.Figures) > 0:
		return ui.Trouble(lang.Text("sofar.promotion", p.Figures...)), nil
	}
	return ui.Trouble(lang.Text("stand.promotion_due")), nil
}

func profileCondition(tx *access.Scope, lang ui.Lang) (ui.Condition, error) {
	if tx.Params().CountsFrom == attendance.Undecided {
		return ui.Trouble(lang.Text("stand.no_first_day")), nil
	}
	if tx.Params().School == "" {
		return Idle(lang.Text("stand.no_name")), nil
	}
	return ui.Condition{}, nil
}

// gatewayCondition describes the gateway that sends messages to guardians.
func (s *Pages) gatewayCondition(tx *access.Scope, lang ui.Lang) (ui.Condition, error) {
	isCopy, err := backups.IsCopy(tx)
	if err != nil {
		return ui.Condition{}, err
	}
	stored, err := notices.StoredSettings(tx, s.ItemKeys)
	switch {
	case errors.Is(err, items.ErrSealed): // This node cannot decrypt the settings.
		return ui.Trouble(lang.Text("stand.sealed")), nil
	case err != nil:
		return ui.Condition{}, err
	case !stored.IsSet():
		return Idle(lang.Text("stand.no_gateway")), nil
	case !stored.Enabled || isCopy:
		return Idle(lang.Text("stand.gateway_off")), nil
	case stored.Gateway.NeedsTrial(): // The administrator has yet to send a trial message.
		return ui.Trouble(lang.Text("adminhome.trial")), nil
	}

	current, err := notices.List(tx, notices.Filter{}, nil)
	if err != nil {
		return ui.Condition{}, err
	}
	return Fine(lang.Text("stand.gateway_on"), lang.Count("stand.sent", frontdesk.CountNotices(current).Sent)), nil
}

// devicesCondition describes the school's devices and attendance machines, by when each last contacted a node.
func (s *Pages) devicesCondition(r *page.Request, lang ui.Lang) (st ui.Condition, _ error) {
	heard := s.DevicePages.ReadMachineContacts(r)
	err := r.ReadState(func(tx *access.Scope) error {
		machines, err := heard.List(tx)
		if err != nil {
			return err
		}
		tokens, err := people.ActiveTokens(tx)
		if err != nil {
			return err
		}

		var paired []devices.Token
		for _, t := range tokens {
			paired = append(paired, devices.TokenView(tx, t, heard.Times))
		}
		st = DevicesCondition(lang, paired, machines, !heard.IsComplete, page.Zone(tx.Params().Zone).Local(tx.Now()))
		return nil
	})
	return st, err
}

func (s *Pages) accessCondition(r *page.Request, lang ui.Lang) (ui.Condition, error) {
	var d Access
	if err := s.readAccess(r, &d); err != nil {
		return ui.Condition{}, err
	}
	return d.Condition(lang), nil
}

// serversCondition shows how many servers are running, and how many may fail.
func (s *Pages) serversCondition(_ *page.Request, lang ui.Lang) (ui.Condition, error) {
	status := s.Node.Status()
	if s.IsSinglePC(status) {
		return Fine(lang.Text("pc.checkins.saved")), nil
	}

	n := len(slices.DeleteFunc(slices.Clone(status.Nodes), servers.IsOut))
	running := lang.Count("stand.running", n)
	if servers.OutlookOf(status) == servers.Safe {
		return Fine(running, lang.Count("stand.may_fail", status.CanLose)), nil
	}
	return Idle(running, lang.Text("stand.no_spare")), nil
}

// backupsCondition describes the first server whose backups have a problem. Otherwise it shows the time of the last
// backup, for the server where that is longest ago.
func (s *Pages) backupsCondition(r *page.Request, lang ui.Lang) (ui.Condition, error) {
	var d serverspages.Backups
	if err := s.ServerPages.ReadBackups(r, &d); err != nil {
		return ui.Condition{}, err
	}
	zone, err := page.ReadZone(r.Request)
	if err != nil {
		return ui.Condition{}, err
	}
	now, isTimeKnown := zone.Local(attendance.MillisOf(r.Began)), s.Node.Status().Time.Doubt == ""

	// The status line of the Servers page already reports the servers that do not answer.
	answering := slices.DeleteFunc(slices.Clone(d.Servers), func(b serverspages.BackupServer) bool { return b.Silent })
	if len(answering) == 0 {
		return Idle(lang.Text("pc.backup.unknown")), nil
	}
	// Good is the time of a server's last successful backup. A line names its server only if some server has a backup.
	hasAny := slices.ContainsFunc(answering, func(b serverspages.BackupServer) bool { return !b.Good.IsZero() })
	for _, b := range answering {
		check := serverspages.CheckOfBackup(b, now, isTimeKnown)
		if check.State == "made" {
			continue
		}
		line := lang.Text("pc.backup." + check.State)
		if len(d.Servers) > 1 && hasAny {
			line = b.Name + ": " + line
		}
		return ui.Condition{Line: line, Tone: check.Tone}, nil
	}

	oldest := slices.MinFunc(answering, func(a, b serverspages.BackupServer) int { return a.Good.Compare(b.Good) })
	last := lang.Text("stand.last_backup", lang.When(oldest.Good, now))
	if d.OneDisk {
		return ui.Trouble(last, lang.Text("stand.one_disk")), nil
	}
	return Fine(last), nil
}

func (s *Pages) exportCondition(r *page.Request, lang ui.Lang) (ui.Condition, error) {
	ctx, cancel := context.WithTimeout(r.Context(), s.Budget)
	defer cancel()
	targets, err := s.Operator.Copies.List(ctx)
	if err != nil {
		return ui.Condition{}, err
	}
	if len(targets) == 0 {
		return Idle(lang.Text("stand.no_copy")), nil
	}

	var behind uint64
	for _, t := range targets {
		switch {
		case t.State == report.Silent:
			return ui.Trouble(lang.Text("stand.copy_silent", t.Node)), nil
		case t.State != report.Running && t.State != report.Standby:
			return ui.Trouble(lang.Text("stand.copy", lang.Text("copy."+string(t.State)))), nil
		case t.Parked > 0: // The database has refused some events.
			return ui.Trouble(lang.Text("stand.copy_parked")), nil
		case t.Lag >= serverspages.MaxCopyLag:
			return ui.Trouble(lang.Count("stand.copy_behind", int(t.LagEvents))), nil
		}
		behind += t.LagEvents
	}
	if slices.ContainsFunc(targets, serverspages.IsUnseenCopy) {
		return Idle(lang.Text("copy.standby.text")), nil
	}
	if behind > 0 {
		return Fine(lang.Text("stand.copy_follows")), nil
	}
	return Fine(lang.Text("stand.copy_even")), nil
}

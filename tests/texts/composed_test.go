package texts

import (
	"maps"
	"strings"

	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/school/problem"
)

const (
	rules     = "attendance"
	pages     = "httpapi/pages"
	templates = "ui/templates"
)

// composed returns the values of each pattern from which the code composes keys. Each required value needs a text. An
// optional one may have one: the template asks with known, and otherwise shows the value or a general text.
func composed(s *source) (required, optional map[string]values) {
	required = make(map[string]values)
	for _, part := range []map[string]values{
		ofForms(s), ofOutcomes(s), ofTheDay(s), ofDevices(s), ofReports(s), ofAdmins(s), ofServers(s), ofLog(s),
	} {
		maps.Copy(required, part)
	}

	problems := s.from("school/problem", "Code").and(s.from(rules, "reasonNames"))
	hinted := s.among(templates, "row phone password").and(s.among("ui", "machine_pin"))
	return required, map[string]values{
		"deed.*":         required["deed.*"].joined(values{"own"}),
		"errorpage.*":    numbers(400, 599).and(problems, s.among("ui", "own_server")),
		"formless.*":     problems,
		"hosted.*":       {}, // It may replace each key that is used.
		"importhint.*.*": hinted.joined(s.from("attendance/invalid", "Code")),
		"mistake.*":      s.from("attendance/invalid", "Code"),
		"problem.*":      problems,
		"reason.*":       s.from(rules, "reasonNames"),
		"why.*":          problems.and(s.among("httpapi", "sign_in_failed replayed")),
	}
}

func ofForms(s *source) map[string]values {
	limits := s.among("school/reports/risk", "absent_days missed_percent streak_days late_days trend_points")
	const settings = "school/settings"
	sizes := s.from(rules, "Validate").and(s.among(settings, "time_zone"))
	named := s.from(settings, "All", "Switch.Name")
	hours := s.among(templates, "start end tolerance absent_from break_start break_end")
	corrected := s.among(templates, "in out reason")
	identifiers := s.among("ui", "nis nisn nip email login card machine_pin dapodik")
	// These fields show their error with a text of their own.
	const ownError = "calendar group_ids user_ids marks"
	wrong := s.from(templates, "IfWrong()", "IfEditWrong()", "Input()").but(ownError)
	return map[string]values{
		"input.*": s.from(templates, "input").and(limits, corrected),
		"wrong.*": wrong.and(limits, sizes, corrected, identifiers,
			s.among(templates, "trial"), s.among(templates, "periods"), s.among("ui", "really"),
			s.from("school/imports/roster", "Need")),

		"hourerror.*":  hours.and(s.among(templates, "days")),
		"hourfield.*":  hours,
		"leavefield.*": s.among(templates, "first last end from until leaves left back text errand"),
		"leavewrong.*": s.among(templates, "first last from until text"),
		"letterhead.*": s.among(templates, "above address"),
		"logo.*":       s.from(pages, "logoErrors"),

		"explain.*": named.but("gate check_out staff_attendance photos no_requests"),
		"param.*":   named,
		"unit.*":    s.from(settings, "Units", "seconds", "Value.Unit").and(s.among(rules, "always undecided")),
	}
}

func ofOutcomes(s *source) map[string]values {
	// These are no direct argument of the function done.
	const indirect = "checked_in received received_without_slip " +
		"retried dismissed nothing_left export_empty export_kept export_retired closed_partly " +
		"notices_discarded notices_released notices_told notices_unchanged " +
		"family_signed_out note_uncounted undone undone_partly"
	const reviews = "review.accepted review.duplicate review.rejected claim.accepted claim.rejected"
	const problems = "changed_meanwhile import_away import_gone interrupted nothing_picked own_password " +
		"lost_in_restore time_unknown twelve_hour unclear"
	requests := s.from("school/facts", "Decider").after("requested_")
	// The page of an enrolment has a confirmation of its own.
	direct := s.from(pages, "Done()", "afterLesson()").but("enrolled")
	notes := s.from(rules, "noteStateNames").after("note_")
	return map[string]values{
		"happened.end.*": s.from("school/register", "Ending").but("edited"),
		"undo.heading.*": s.from(rules, "actNames"),
		"undo.deletes.*": s.among("school/undo", "roll_call note correction"),
		"undo.reverts.*": s.from("school/undo", "What").but("password photo"),

		"did.*": direct.and(s.among(pages, indirect), s.among(rules, reviews), requests, notes),
		"problem.*": s.among(pages, problems).and(s.among("ui", "own_server"), s.among(rules, "duplicate"),
			refusals(s)),
	}
}

// refusals returns the problem codes and permission rules that a page has to explain in their own words.
func refusals(s *source) values {
	var codes values
	for _, code := range problem.Codes() {
		codes = append(codes, string(code))
	}

	// A missing permission has the text of its rule, and only a WebSocket has a handshake.
	codes = codes.but("forbidden upgrade_required invalid_handshake")
	return codes.and(s.from("school/problem", "Rule").after("forbidden."))
}

func ofTheDay(s *source) map[string]values {
	codes, kinds := s.from(rules, "codeNames").and(s.among("ui", "later uncounted")), s.from(rules, "kindNames")
	reasons := s.from(rules, "noteReasonNames")
	return map[string]values{
		"monthname.*": numbers(1, 12),
		"weekday.*":   numbers(0, 6),
		"every.*":     numbers(0, 7),
		"session.*":   numbers(0, 2),

		"code.*":       codes,
		"flag.*":       s.from(rules, "flagNames"),
		"kind.*":       kinds,
		"show.*":       s.from(pages, "Filters").but(strings.Join(codes, " ")),
		"tallied.*":    codes.and(s.among("ui", "left arrived visitors requests")),
		"banner.*":     s.from(pages, "bannerOf").but("off"),
		"latereason.*": s.among("ui", "traffic overslept rain vehicle family"),
		"incomplete.*": s.from("school/incomplete", "names").and(s.among("httpapi/pages", "starting")),

		"means.*": s.among(pages, "phone card machine device"),
		"where.*": s.among(pages, "inside uncertain recorded denied none gate"),

		"checkin_at.*": kinds,
		"checkins.*":   kinds,
		"clears.*":     s.from(rules, "partNames"),

		"happened.kind.*": kinds,
		"happened.roll.*": s.among(rules, "present late absent"),

		"batch.*":         s.among(pages, "approve withdraw"),
		"decider.*":       s.from("school/facts", "Decider"),
		"leavereason.*":   reasons,
		"leaveword.*":     s.from("school/reports/timesheet", "kindNames").but("absent unknown"),
		"note.*":          s.from("school/facts", "NoteActs"),
		"call.obstacle.*": s.from("school/register", "Obstacle").but("too_old before_first_day"),
		"notestate.*":     s.from(rules, "noteStateNames"),
		"request.*":       reasons.and(s.among(rules, "sick excused on_duty late")),
		"staffleave.*":    s.from("school/reports/timesheet", "kindNames").but("present absent unknown"),

		"gatewayfault.*": s.from("export/gateway", "Fault"),
		"gatewaymode.*":  s.from("demo", "gatewayModes"),
		"hold.*":         s.from("school/parents/notices", "Reason").but("settling"),
		"noticestate.*":  s.from(rules, "noticeStateNames"),
		"noticetype.*":   s.among("school/parents/notices", "absent late retraction"),
		"seen.*":         s.among("httpapi/pages", "ticked missed skipped at_work"),
		"told.*":         s.from("school/parents/notices", "Status").but("sign"),
		"toldwhy.*":      s.among("school/parents/notices", "stuck failed expired retracted no_number"),
		"preset.*":       s.from("export/gateway", "Preset.0"),
		"presethow.*":    s.from("export/gateway", "Preset.0").and(s.among(templates, "other")),
		"relation.*":     s.from(rules, "relationNames"),

		"message.kind.*":     s.from("export/gateway", "Kind").but("absence_link"),
		"message.question.*": s.among(rules, "not_yet absent"),
		"message.status.*":   s.from(rules, "codeNames").but("skipped"),
	}
}

func ofDevices(s *source) map[string]values {
	kinds, looks := s.from(rules, "kindNames"), s.from("ui", "looks")
	kioskLooks := s.among(pages, "again stored unknown desk").and(s.among("ui/src", "late unreadable replaced"))
	evidence := s.from(rules, "placementNames", "phoneNames").but("known unknown")
	byHand := s.among(rules, "printed_card barcode ambiguous")
	badges := s.among(rules, "card machine_pin")
	return map[string]values{
		"tap.*":              kinds,
		"checkin.*":          looks.but("accepted").and(s.among("ui/src", "claim_exists claim_expired unproven_place")),
		"checkin.*.text":     looks,
		"checkin.accepted.*": kinds,
		// The page of the API has the places of parameters in the same group.
		"place.*": s.from("ui/src/lib", "why").and(values{"path", "query", "header"}),

		"conflict.source.*": s.from("school/register", "SourceKind").but("checked_in"),
		"conflict.answer.*": s.among("school/register", "present late sick excused on_duty absent never away").
			and(s.from("ui", "NotPart")),

		"kiosk.*":           kioskLooks.and(kinds),
		"kiosk.*.text":      kioskLooks,
		"kiosk.again.*":     kinds,
		"kiosk.camera.*":    s.among("ui/src/lib", "ask insecure denied failed"),
		"kiosk.choose.*":    kinds.and(values{"none"}),
		"kiosk.direction.*": kinds.and(values{"any"}),

		"badge.*":       badges.and(byHand),
		"badge.*.none":  badges,
		"badge.*.whose": badges.and(byHand),
		"badge.*.why":   byHand,
		"direction.*":   s.from("school/people", "bySchedule", "byButton"),
		"reader.*":      s.from(rules, "CardFormat"),

		"doubts.*":   s.among(pages, "outside shared new early remote skipping no_lesson"),
		"evidence.*": s.from(pages, "EvidenceView").and(evidence).and(s.among(pages, "remote")),
	}
}

func ofReports(s *source) map[string]values {
	const recap, timesheet = "school/reports/recap", "school/reports/timesheet"
	const staffColumns = "date month groups letter in out late early worked worked_off worked_minutes no_check_out " +
		"work_days remarks doubtful from to break computed"
	inDays := s.among("school/reports/risk", "absent late streak running")
	withoutSick := values{"missed", "trend"}.joined(values{"not_sick"})
	orders := s.from("school/reports/risk", "Order")
	return map[string]values{
		"sheet.column.*":         s.among(recap, "sex meaning revision fingerprint not_taken not_taken_on"),
		"sheet.sex.*":            s.from(rules, "sexNames"),
		"sheet.title.*":          s.from(recap, "View"),
		"sheet.staff.column.*":   s.among(timesheet, staffColumns),
		"sheet.staff.inferred.*": s.among(timesheet, "in out"),
		"sheet.staff.kind.*":     s.from(timesheet, "kindNames"),
		"sheet.staff.short.*":    s.from(timesheet, "kindNames"),
		// The failover page keeps the texts of its statuses in the same group.
		"view.*": s.from(recap, "View"),

		"riskfilter.*":   s.from("school/reports/risk", "Filter"),
		"risktitle.*":    s.from("school/reports/risk", "Filter"),
		"riskorder.*":    orders.but("missed streak trend"),
		"riskreason.*":   inDays.and(inDays.joined(values{"one"}), values{"missed", "trend"}, withoutSick),
		"signer.*":       s.among(pages, "teacher acting_teacher counsellor principal"),
		"summonsdates.*": s.among(rules, "absent excused late"),
		"summonsround.*": s.from("ui", "SummonsRounds"),
	}
}

func ofAdmins(s *source) map[string]values {
	const lists = "school/imports/roster"
	roles, groups := s.from(rules, "roleNames"), s.from(rules, "groupNames")
	menu := s.from(pages, "HubItem.Key")
	steps := s.from(pages, "step.key").and(s.from("school/site/health", "BackupStep")).
		and(s.from("school/site/health", "SheetStep"))
	// A mistake in one of these refuses the whole file, and the page shows it without the name of its field.
	const ofRequest = "header columns sheets phone_owner on deactivate_missing matches"
	fields := s.from(lists, "New()", "change()", "guardiansField").but(ofRequest)
	reviews := s.from("school/checkin", "tapReview", "claimReview")
	events := s.from(rules, "eventNames")
	uses := s.among("school/access", "home.signed_in home.downloaded")
	secrets := s.from(rules, "printedSecretNames")
	return map[string]values{
		"nav.*":   s.from(pages, "NavItem.Key"),
		"menu.*":  s.from(pages, "MenuGroup.Key", "menuSection.key"),
		"hub.*":   menu,
		"about.*": menu,
		"step.*":  steps,
		"todo.*":  steps,
		"sofar.*": steps.but("area hours principal front_desk duties backup sheet"),

		"pagetab.*":   s.from(pages, "pageTab.key"),
		"demo.*":      roles.and(s.from(rules, "dutyNames"), s.among("node/sample", "subject_teacher")).but("stand_in"),
		"duty.*":      s.from(rules, "dutyNames"),
		"role.*":      roles,
		"scope.*":     s.from(rules, "scopeNames"),
		"groupkind.*": groups,
		"lacks.*":     s.from("school/people", "Lack"),
		"skip.*":      s.from("school/people", "Skip"),
		"owner.*":     groups.and(s.among(rules, "person")),
		"of.*.*":      groups.joined(s.among(templates, "member teacher members teachers counts add remove delete")),

		"field.*":        fields.and(roster.Fields(), s.among(templates, "row")),
		"flaw.*":         s.from("school/imports/calendar", "Code").but("table").and(s.among(pages, "known upload")),
		"import.*":       s.from(lists, "Status").but("unchanged error"),
		"import.sheet.*": s.from(lists, "LeftOut").but("choice"),
		"import.title.*": roles.but("admin"),
		"phoneowner.*":   s.from(rules, "relationNames").and(s.among(lists, "pupil")),
		"sex.*":          s.from(rules, "sexNames"),

		"event.*":          events.and(uses),
		"replaceall.*":     secrets,
		"replaceeffect.*":  secrets,
		"reviews.*":        reviews,
		"reviews.*.accept": reviews,
		"reviews.*.reject": reviews,

		"reach.*":   s.among("school/access", "own group all"),
		"visitor.*": roles.and(s.among("school/access", "device")),
	}
}

func ofServers(s *source) map[string]values {
	doubts := s.from("cluster/siteclock", "Doubt")
	findings := s.from("school/site/health", "add()", "about()").and(doubts.after("time_"), s.from(pages, "pcFindings"))
	clocks := s.among(pages, "right given unchecked changing doubtful")
	systems := s.among(templates, "android iphone windows")
	jobs := s.from("school/machines", "FileJobKind").and(s.from("school/bulk", "JobKind"))
	for _, folder := range []string{
		"export/webhook", "school/imports/roster", "school/machines", "school/register", "school/reports/recap",
	} {
		jobs = jobs.and(s.from(folder, "JobKind"))
	}
	copies := s.from("export/report", "State")
	const stage = "ui/src/stage"
	roles := s.from(stage, "Role")
	const replicas = "ui/src/replicas"
	statuses := s.from(replicas, "Decision").and(s.among(replicas, "queued failed"))
	notices := s.among("demo", "unauthenticated not_found rate_limited cookies full")
	return map[string]values{
		"warning.*": findings.and(s.among("ui", "backup_setup")),
		"remedy.*":  findings.and(s.among("ui", "backup_setup")),

		"audience.*":      notices,
		"audience.*.text": notices,

		"replicas.audience.*": s.among(replicas, "show hide close"),

		"act.*":        s.among("ui", "kill freeze thaw start"),
		"stall.*":      s.from("cluster", "Stall"),
		"state.*":      s.from("cluster", "Role"),
		"view.stall.*": s.from("cluster", "Stall"),

		"stage.about.*": roles.but("stuck"),
		"stage.flag.*":  s.from(stage, "Kind"),
		"stage.role.*":  roles,
		"stage.stall.*": s.from("cluster", "Stall"),
		"stage.step.*":  s.from(stage, "Kind"),

		"replicas.about.*":    s.from(replicas, "Step"),
		"replicas.history.*":  s.from(replicas, "Agreement"),
		"replicas.kind.*":     s.from(replicas, "kind"),
		"replicas.note.*":     s.from(replicas, "Absence"),
		"replicas.plan.*":     s.from(replicas, "Step"),
		"replicas.question.*": s.from(replicas, "Step"),
		"replicas.reply.*":    statuses,
		"replicas.resize.*":   s.among("demo", "busy too_many too_few no_quorum"),
		"replicas.role.*":     s.from(replicas, "Role", "Absence"),
		"replicas.status.*":   statuses,
		"replicas.step.*":     s.from(replicas, "Step"),

		"addserver.*":  s.among(pages, "no_key"),
		"clock.*":      doubts,
		"clockoff.*":   s.from("ui", "ClockOff"),
		"findmiss.*":   s.from("school/site/servers", "Miss"),
		"joinstop.*":   s.from("cluster/join", "Error.Code"),
		"meaning.*":    s.from("school/site/servers", "Outlook"),
		"outlook.*":    s.from("school/site/servers", "Outlook"),
		"serverrole.*": s.from("ui", "Role"),

		"pc.backup.*":     s.among(pages, "made old undated none gone failing unknown"),
		"pc.checkins.*":   s.among(pages, "saved stopped unknown"),
		"pc.clock.*":      clocks,
		"pc.clock.*.note": clocks,
		"pc.disk.*":       s.among(pages, "enough low full unknown"),

		"copy.*":       copies,
		"copy.*.text":  copies,
		"copyreason.*": s.from("export/report", "Reason"),
		"hook.*":       s.from("export/webhook", "State"),
		"bulk.*":       s.from("school/bulk", "Kind"),
		"job.*":        jobs,
		"jobstate.*":   s.from("jobs", "State").and(s.among("redis", "scheduled")),
		"lasts.*":      s.from("ui", "spanOf"),

		"domainhow.*":    s.from("school/site/domain", "Method"),
		"domainway.*":    s.from("school/site/domain", "Method"),
		"homefault.*":    s.from("school/site/home", "Fault"),
		"homehow.*":      s.from("school/site/home", "Way"),
		"homeway.*":      s.from("school/site/home", "Way"),
		"homecheckins.*": s.from("school/site/home", "CheckIns"),
		"homeproof.*":    s.from("school/site/home", "CheckIns"),
		"orderfault.*":   s.from("school/site/domain", "Fault"),
		"install.*":      systems,
		"install.*.1":    systems,
		"install.*.2":    systems,
		"install.*.3":    systems,
		"uninstall.*":    systems,

		"backupfault.*":    s.from("jobs/backup", "Fault").and(s.among(pages, "newest")),
		"redo.*":           s.from("ui", "RestoredTask.0"),
		"resending.*":      s.from("school/resend", "Progress"),
		"restorestop.*":    s.from("node/setup", "refusalOf"),
		"setupstop.*":      s.from("node/setup", "SetupObstacle.Kind"),
		"setupway.*":       s.from("node/setup", "modes"),
		"setupway.*.about": s.from("node/setup", "modes"),
		"setupzone.*":      s.from("ui", "Zones"),
	}
}

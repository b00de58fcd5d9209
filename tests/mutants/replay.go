package main

import (
	"regexp"
	"strings"
)

// replayMutants each remove one rule of an earlier command level, so that stored log entries replay under today's rule.
// Only the tests that guard stored data may detect them; see "Rules of earlier levels" in fsm/doc.go.
var replayMutants = []mutant{
	// Levels 2 to 13.
	fold("salt-drawn", "attendance/personal.go", "level < saltLevel"),
	fold("salt-demanded", wire, "(e.Level >= saltLevel)"),
	fold("member-days", "fsm/day.go", "a.level < attendance.PeopleLevel"),
	fold("temporary-password", people, "a.level >= attendance.AccountsLevel"),
	fold("predates-retention", "store/hold.go", "r.meta.Level >= attendance.RetentionLevel"),
	fold("prune-due", drop, "r.meta.Level < attendance.RetentionLevel"),
	fold("client-time", checkin, "a.level >= attendance.SchoolDayLevel"),
	fold("inactive-days", people, "a.level < attendance.SchoolDayLevel"),
	fold("review-location", "fsm/review.go", "a.level >= attendance.PlaceLevel"),
	fold("location-expiry", "store/locations.go", "r.meta.Level < attendance.PlaceLevel"),
	fold("claim-expiry", checkin, "a.level < attendance.ClaimLevel"),
	fold("future-claim", checkin, "a.level >= attendance.ClaimLevel"),

	// Level 14.
	fold("hold", upkeep, "b.Level >= attendance.ChoiceLevel"),
	fold("note-rank", "fsm/note.go", "a.level < attendance.LeaveLevel"),
	fold("list-membership", "fsm/listchange.go", "case a.level < attendance.ListsLevel"),
	fold("list-account", "fsm/listchange.go", "a.level < attendance.ListsLevel || old.ID"),
	fold("list-kind", "fsm/listchange.go", "g.Kind || a.level < attendance.ListsLevel"),
	fold("list-archive", "fsm/listchange.go", "if a.level < attendance.ListsLevel {"),
	fold("list-day", people, "a.level >= attendance.ListsLevel"),
	fold("pin-holder", "store/badges.go", "level >= attendance.MemoryLevel"),
	fold("pin-check-in", "fsm/badge.go", "HolderIDFor(a.level"),
	fold("pin-review", "fsm/review.go", "HolderIDFor(a.level"),
	fold("pin-link", "fsm/badge.go", "a.level < attendance.MemoryLevel"),
	fold("pin-known", "store/machines.go", "level < attendance.MemoryLevel"),
	fold("pin-upload", "fsm/line.go", "AsKnown(a.level"),
	fold("pin-erasure", "fsm/line.go", "if a.level < attendance.MemoryLevel"),
	fold("machine-memory", "fsm/line.go", "|| a.level < attendance.MemoryLevel"),
	fold("future-line", "fsm/line.go", "a.level >= attendance.MemoryLevel"),
	fold("zone-instant", "attendance/zone.go", "level < ZoneLevel {\n\t\treturn wall"),
	fold("zone-start", "attendance/zone.go", "level < ZoneLevel {\n\t\treturn z."),
	fold("zone-line", "fsm/line.go", "InstantFor(a.level"),
	fold("zone-can-accept", "attendance/machine.go", "StartFor(level"),
	fold("zone-accept-line", "fsm/line.go", "CanAccept(a.level"),
	fold("zone-claim-expired", "attendance/claim.go", "StartFor(level"),
	fold("zone-expire-claim", checkin, "ClaimExpired(a.level"),
	fold("zone-claims-from", "fsm/claim.go", "StartFor(a.level, tap.Day)"),
	fold("zone-claims-until", "fsm/claim.go", "StartFor(a.level, tap.Day+1)"),
	fold("zone-floor", "fsm/retention.go", "StartFor(a.level"),
	fold("zone-last-expired", drop, "StartFor(r.meta.Level"),
	fold("zone-locations", "store/locations.go", "StartFor(r.meta.Level"),

	// Level 15.
	fold("day-set-back", "fsm/day.go", "a.level < attendance.ClockLevel"),
	fold("location-set-back", "store/locations.go", "r.meta.Level < attendance.ClockLevel"),
	fold("token-erases", "fsm/apitoken.go", "a.level < attendance.ReplaceLevel"),
	fold("secret-purge", "fsm/item.go", "a.level >= attendance.SecretLevel"),

	// Level 16.
	fold("old-clock-offer", "fsm/clockrun.go", "a.level < attendance.ClockRunLevel"),
	fold("shift-duplicate", "store/timecorrections.go", "&& r.meta.Level >= attendance.ClockRunLevel"),
	fold("shift-facts", "store/timecorrections.go", "return r.meta.Level >= attendance.ClockRunLevel"),
	fold("lost-receipt", "fsm/timecorrection.go", "a.level < attendance.DoubtLevel"),
	fold("session-extension", "fsm/signin.go", "Level >= attendance.ExtensionLevel"),
	fold("new-rules-from", upkeep, "m.Level >= attendance.ObservationLevel"),
	fold("new-rules-to", upkeep, "level < attendance.ObservationLevel"),

	// Level 17.
	fold("leaver", "store/promotions.go", "level < attendance.LeaverLevel"),
	fold("leaver-undo", "fsm/membership.go", "ReturningUsers(p, a.level"),
	fold("lesson-origin", "fsm/shiftlessons.go", "x.level >= attendance.SavedAtLevel"),

	// Level 18.
	fold("lost-time", apply, "level < attendance.LostTimeLevel"),
	fold("lost-time-entry", apply, "lostTime(tx, content.Level"),
	fold("unchanged-row", "fsm/shiftobservations.go", "r.level < attendance.UnchangedRowLevel"),

	// Level 19.
	fold("mention-lists", "fsm/shiftrolls.go", "a.level >= attendance.MentionLevel"),
	fold("mention-counts", "fsm/shiftobservations.go", "r.level < attendance.MentionLevel {\n\t\treturn r."),
	fold("mention-row", "fsm/shiftobservations.go", "r.level < attendance.MentionLevel {\n\t\treturn slices."),
	fold("old-clock-covers", "store/timecorrections.go", "r.meta.Level < attendance.OldClockLevel"),

	// Level 20.
	fold("graduate-last-day", "fsm/lastday.go", "a.level < attendance.LastDayLevel"),
	fold("earlier-leavers-from", "fsm/lastday.go", "m.Level >= attendance.LastDayLevel"),
	fold("earlier-leavers-to", "fsm/lastday.go", "|| level < attendance.LastDayLevel"),
	fold("earliest-receipt", "fsm/copy.go", "a.level < attendance.ReceiptLevel"),
	fold("redecided-retry", "store/copies.go", "r.meta.Level >= attendance.ReceiptLevel"),
	fold("redecided-shift", "store/timecorrections.go", "r.meta.Level >= attendance.ReceiptLevel"),
	fold("offline-mark", "store/read.go", "r.meta.Level >= attendance.ReceiptLevel"),
	fold("calendar-order", "fsm/fact.go", "a.level >= attendance.CalendarOrderLevel"),
	fold("lesson-report", "attendance/lesson.go", "level < LessonReportLevel"),
	fold("expired-photo", "fsm/photo.go", "a.level >= attendance.ExpiredPhotoLevel"),
	fold("approved-withdrawal", "fsm/request.go", "a.level >= attendance.RequestLevel"),
	fold("letter-reopens", "fsm/request.go", "a.level < attendance.RequestLevel"),
	fold("equipment", "fsm/people.go", "a.level < attendance.EquipmentLevel"),
	fold("slip-expiry", "fsm/link.go", "a.level >= attendance.SlipLevel"),
	fold("slip-upgrade-once", "fsm/link.go", "m.Level >= attendance.SlipLevel"),
	fold("slip-upgrade", "fsm/link.go", "|| level < attendance.SlipLevel"),
	fold("slip-before-upgrade", "store/links.go", "r.meta.Level < attendance.SlipLevel"),
	fold("keep-years", "store/hold.go", "r.meta.Level >= attendance.KeepYearsLevel"),
	fold("former-label", "fsm/people.go", "a.level >= attendance.ImprintLevel"),
	fold("former-logo", "fsm/item.go", "a.level >= attendance.ImprintLevel"),
	fold("sign-out-summary", "fsm/signin.go", "a.level < attendance.SignOutLevel"),
	fold("sign-out-summary-id", "fsm/signin.go", "a.level >= attendance.SignOutLevel"),
	fold("replaced-fact", "fsm/fact.go", "a.level >= attendance.UndoLevel"),
	fold("turned-away", checkin, "a.level >= attendance.UndoLevel"),
	fold("unindexed-from", "fsm/regain.go", "a.Meta().Level >= attendance.UndoLevel"),
	fold("unindexed-to", "fsm/regain.go", "|| level < attendance.UndoLevel"),
	fold("reversal", checkin, "a.level < attendance.ReversalLevel"),
	fold("exit", "store/exits.go", "level < attendance.ExitLevel"),

	// Level 21.
	fold("resumption", undoPerson, "p.meta.Level >= attendance.ResumptionLevel"),
	fold("removed-scan", checkin, "a.level >= attendance.RemovedScanLevel"),
}

var (
	levelThreshold = regexp.MustCompile(`(<|>=) [\w.]+Level\b`)
	levelArgument  = regexp.MustCompile(`[\w.]*\b[lL]evel\b`)
)

// fold returns the mutant that applies today's rule at every level. text either compares a level with the level of a
// feature, which becomes 0, or passes a level to a function, which then receives the highest level.
func fold(name, file, text string) mutant {
	folded := levelThreshold.ReplaceAllString(text, "$1 0")
	if folded == text {
		highest := "attendance.Level"
		if strings.HasPrefix(file, "attendance/") {
			highest = "Level"
		}
		folded = levelArgument.ReplaceAllString(text, highest)
	}
	return mutant{
		name: "replay-" + name, breaks: "stored log entries replay under a later rule of " + file,
		edits: []edit{{file, text, folded}},
		pkgs:  fsmTests, run: "^TestStoredLog",
	}
}

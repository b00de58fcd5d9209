package main

const (
	undoRule   = "fsm/undo.go"
	undoPlan   = "store/revert.go"
	undoPerson = "store/revertperson.go"
	undoGroups = "store/revertgroups.go"
)

// undoMutants break the rules for undoing an act.
var undoMutants = []mutant{
	{
		name: "undo-overwrites-edit", breaks: "an undo deletes a note that was edited since",
		edits: []edit{{undoPlan, " || !isSameContent(c.after, now)", ""}},
		pkgs:  fsmTests, run: "^TestUndoOfGroupLeaveKeepsAnEditedNote$",
	},
	{
		name: "undo-overwrites-save", breaks: "the undo of a save changes a pupil whom a later save has marked",
		edits: []edit{{"store/revertsaves.go", "later.Seq < s.undoneBy", "later.Seq == 0"}},
		pkgs:  fsmTests, run: "^TestRandomSavesAreUndoneInAnyOrder$",
	},
	{
		name: "undo-new-precedence", breaks: "a restored note overrides a note that was entered after it",
		edits: []edit{{undoRule, "typ := attendance.FactUpdated", "typ := attendance.FactUpdated; before.Seq += 9"}},
		pkgs:  fsmTests, run: "^TestUndoOfALaterEditFreesTheEarlierOne$",
	},
	{
		name: "undo-loses-scan", breaks: "undoing an arrival by hand also discards the pupil's own scan",
		edits: []edit{{undoRule, "later.Evidence().By == e.Principal && !tap.ByBadge() && ", ""}},
		pkgs:  fsmTests, run: "^TestUndoOfAnArrivalKeepsThePupilsOwnScan$",
	},
	{
		name: "undo-own-case", breaks: "users undo a ruling about themselves",
		edits: []edit{{undoRule, "if a.sentBy(x.UserID) && ", "if a.sentBy(0) && "}},
		pkgs:  fsmTests, run: "^TestUsersCannotUndoARulingAboutThemselves$",
	},
	{
		name: "undo-shifted-back", breaks: "a time correction brings back an undone check-in",
		edits: []edit{{"store/timecorrections.go", "replaced || r.IsUndone(e.Seq) {", "replaced {"}},
		pkgs:  fsmTests, run: "^TestTimeCorrectionSkipsWhatWasUndone$",
	},
	{
		name: "undo-copied-back", breaks: "an earlier copy brings back an undone check-in",
		edits: []edit{{copyRule, "a.IsUndone(known.Standing.Seq)", "a.IsUndone(0)"}},
		pkgs:  fsmTests, run: "^TestUndoneArrivalIsNotRevivedByACopy$",
	},
	{
		name: "undo-removes-attendee", breaks: "undoing an import removes a pupil who has checked in",
		edits: []edit{{"store/revertattended.go", "p.userDay(day, user, nil)", "p.userDay(day, 0, nil)"}},
		pkgs:  fsmTests, run: "^TestUndoOfAnImportKeepsWhatHasChangedSince$",
	},
	{
		name: "undo-second-holder", breaks: "an undo restores a number that another person has by now",
		edits: []edit{{undoPerson, "return holder != 0 && holder != user", "return holder == user+99"}},
		pkgs:  fsmTests, run: "^TestUndoOfARemoval$",
	},
	{
		name: "undo-last-admin", breaks: "one step of an undo demotes all administrators",
		edits: []edit{{undoPerson, "p.demoted[now.User.ID] = true", "p.demoted[0] = true"}},
		pkgs:  fsmTests, run: "^TestUndoKeepsTheLastAdministrator$",
	},
	{
		name: "undo-later-move", breaks: "an undo takes a pupil out of the class that she was moved to since",
		edits: []edit{{undoGroups, "Until: firstChange(track, now, c.after, since)", "Until: attendance.Forever"}},
		pkgs:  fsmTests, run: "^TestUndoOfAnImportKeepsWhatHasChangedSince$",
	},
	{
		name: "undo-outlasts-erasure", breaks: "an erased user's earlier names stay stored for an undo",
		edits: []edit{{"store/retention.go", " t.eraseReplaced(id),", ""}},
		pkgs:  fsmTests, run: "^TestErasureAndRetentionDeleteReplacedValues$",
	},
}

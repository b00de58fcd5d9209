package main

const (
	copyRule  = "fsm/copy.go"
	reversals = "store/reversals.go"
)

// copyMutants break the rules for the copies of a check-in, and for duplicates that count.
var copyMutants = []mutant{
	{
		name: "copy-second-record", breaks: "a much earlier copy becomes a second record",
		edits: []edit{{copyRule, "if !isRecord || a.IsWithdrawn(old.Seq) {", "if !isRecord || record.At > tap.At {"}},
		pkgs:  fsmTests, run: "^TestEarlierCopyMovesTheCheckIn$",
	},
	{
		name: "copy-client-time", breaks: "a phone backdates its check-in by marking a copy as offline",
		edits: []edit{{copyRule, "in.Offline, in.OnlineAt = false, 0", "in.OnlineAt = 0"}},
		pkgs:  fsmTests, run: "^TestClientCannotInventAnEarlierTime$",
	},
	{
		name: "copy-set-back", breaks: "a retry counts as earlier after the clock was set back",
		edits: []edit{{copyRule, "a.Meta().Elapsed()-in.Age-e.SetBack", "a.Meta().Clock-in.Age"}},
		pkgs:  fsmTests, run: "^TestClientCannotInventAnEarlierTime$",
	},
	{
		name: "copy-overrules-staff", breaks: "a copy restores a check-in that staff have discarded or rejected",
		edits: []edit{{copyRule, "if err != nil || isFinal {", "if _ = isFinal; err != nil {"}},
		pkgs:  fsmTests, run: "^TestCopyLeavesAPersonsDecision$",
	},
	{
		name: "copy-hidden-by-doubt", breaks: "a copy with a wrong early time hides a reliable copy",
		edits: []edit{{copyRule, " || in.Recorded && doubtsReceipt(known.Answer)", ""}},
		pkgs:  fsmTests, run: "^TestReliableCopyCountsAfterACopyInDoubt$",
	},
	{
		name: "copy-accepted-later", breaks: "accepting a copy moves a check-in to a later time",
		edits: []edit{{copyRule, "known.CountsBy(tap.At)", "known.CountsBy(0)"}},
		pkgs:  fsmTests, run: "^TestAcceptedCopyNeverMovesACheckInLater$",
	},
	{
		name: "copy-same-minute", breaks: "a copy from just before the minute of lateness is ignored",
		edits: []edit{{rule, "t/minute < known/minute", "known-t > minute"}},
		pkgs:  fsmTests, run: "^TestEarlierCopyMovesTheCheckIn$",
	},
	{
		name: "copy-not-queued", breaks: "an outbox drops the earlier receipt of a check-in that it knows",
		edits: []edit{{"store/outbox.go", "if !e.Receipt.isBefore(known.Receipt) {", "if known.N != 0 {"}},
		pkgs:  []string{"./queue"}, run: "^TestResentCheckInKeepsItsFirstReceipt$",
	},
	{
		name: "reversal-every-duplicate", breaks: "a repeated check-out moves the departure",
		edits: []edit{{reversals, "if last == x.Kind.Opposite() {", "if last != 0 {"}},
		pkgs:  fsmTests, run: "^TestArrivalAfterAMistakenDepartureCounts$",
	},
}

package main

import "slices"

// Files with more than one mutant.
const (
	rule    = "attendance/rule.go"
	wire    = "attendance/wire.go"
	canon   = "attendance/canon.go"
	read    = "store/read.go"
	tx      = "store/tx.go"
	drop    = "store/retention.go"
	schema  = "store/schema.go"
	state   = "store/state.go"
	backup  = "store/backup.go"
	apply   = "fsm/apply.go"
	checkin = "fsm/checkin.go"
	people  = "fsm/people.go"
	upkeep  = "fsm/upkeep.go"
	logs    = "cluster/raftlog/segments.go"

	memtable = "store/memtable.go"
)

// Packages whose tests detect mistakes of each layer.
var (
	ruleTests  = []string{"./attendance", "./fsm"}
	storeTests = []string{"./store", "./fsm"}
	fsmTests   = []string{"./fsm"}

	clusterTests = []string{"./cluster"}
	logTests     = []string{"./cluster/transport"}
	raftlogTests = []string{"./cluster/raftlog"}
	promiseTests = []string{"./tests/compat/promises"}
)

// mutants are grouped by kind.
var mutants = append([]mutant{
	// The rule.
	{
		name: "single-last-seen", breaks: "in and out are not separated, and only the previous check-in is compared",
		edits: []edit{{
			checkin, "prev, next := a.Neighbours(tap.UserID, tap.Kind, tap.At, a.Params().Window)",
			"prev, _ := a.Neighbours(tap.UserID, 1, tap.At, a.Params().Window)\n" +
				"\tout, _ := a.Neighbours(tap.UserID, 2, tap.At, a.Params().Window)\n" +
				"\tif prev == nil || (out != nil && out.At > prev.At) {\n\t\tprev = out\n\t}\n\tvar next *attendance.Accepted",
		}},
		pkgs: fsmTests,
	},
	{
		name: "no-right-neighbour", breaks: "a late check-in is accepted just before an existing one",
		edits: []edit{{rule, "next.At-t < p.Window", "next.At-t < 0"}},
		pkgs:  ruleTests,
	},
	{
		name: "window-inclusive", breaks: "exactly W apart is a duplicate",
		edits: []edit{
			{rule, "t-prev.At < p.Window", "t-prev.At <= p.Window"},
			{rule, "next.At-t < p.Window", "next.At-t <= p.Window"},
			{read, "from, to := t-within+1, t+within-1", "from, to := t-within, t+within"},
		},
		pkgs: ruleTests,
	},
	{
		name: "window-short", breaks: "one millisecond less than W is accepted",
		edits: []edit{{rule, "t-prev.At < p.Window", "t-prev.At < p.Window-1"}},
		pkgs:  ruleTests,
	},
	{
		name: "neighbour-of-today", breaks: "the neighbour before midnight is not seen",
		edits: []edit{{read, "day := attendance.UTCDay(from);", "day := attendance.UTCDay(t);"}},
		pkgs:  storeTests,
	},
	{
		name: "neighbour-of-tomorrow", breaks: "the neighbour after midnight is not seen",
		edits: []edit{{read, "day <= attendance.UTCDay(to);", "day <= attendance.UTCDay(t);"}},
		pkgs:  storeTests,
	},
	{
		name: "future-time", breaks: "a check-in is accepted with a time after the clock",
		edits: []edit{{rule, "t = min(claim, clock)", "t = claim"}},
		pkgs:  ruleTests,
	},
	{
		name: "age-ignored", breaks: "a queued check-in gets the time of its proposal, not of its receipt",
		edits: []edit{{rule, "return proposedAt - c.Age", "return proposedAt"}},
		pkgs:  ruleTests,
	},
	{
		name: "near-the-floor", breaks: "a check-in is accepted although a deleted one may be nearer than W",
		edits: []edit{{rule, "return t >= floor+p.Window", "return t >= floor"}},
		pkgs:  ruleTests,
	},
	{
		name: "floor-falls", breaks: "Prune lowers the floor",
		edits: []edit{
			{rule, "case floor < current:", "case floor < 0:"},
		},
		pkgs: ruleTests,
	},
	{
		name: "prune-too-recent", breaks: "Prune deletes events that valid keys may need",
		edits: []edit{{rule, "limit -= p.KeyRetention", "limit -= 0"}},
		pkgs:  ruleTests,
	},
	{
		name: "review-breaks-rule", breaks: "an accepted review is not compared with its neighbours",
		edits: []edit{{checkin, "if winner == nil {", "if winner == nil || tap.ReviewOf != 0 {"}},
		pkgs:  fsmTests,
	},
	{
		name: "first-seen-raised", breaks: "a later duplicate changes first_seen_at, and an earlier one does not",
		edits: []edit{{checkin, "if seenAt >= record.FirstSeenAt {", "if seenAt <= record.FirstSeenAt {"}},
		pkgs:  fsmTests,
	},
	{
		name: "queued-tap-rejected", breaks: "a queued check-in of an unknown user is rejected, and a live one needs review",
		edits: []edit{{checkin, "if in.Recorded || tap.OwnTime {", "if !in.Recorded {"}},
		pkgs:  fsmTests,
	},

	// Time.
	{
		name: "clock-read", breaks: "the state machine reads the clock of its node",
		edits: []edit{
			{apply, "import (\n\t\"errors\"\n\t\"fmt\"\n", "import (\n\t\"errors\"\n\t\"fmt\"\n\t\"time\"\n"},
			{apply, "m.Clock = max(m.Clock, proposedAt)", "m.Clock = max(m.Clock, attendance.MillisOf(time.Now()))"},
		},
		pkgs: fsmTests,
	},
	{
		name: "clock-falls", breaks: "the clock follows a leader whose clock is behind",
		edits: []edit{{apply, "m.Clock = max(m.Clock, proposedAt)", "m.Clock = proposedAt"}},
		pkgs:  fsmTests,
	},
	{
		name: "clock-once-per-entry", breaks: "commands after SetClock in the same entry use the new clock",
		edits: []edit{{apply, "\t\tadvanceClock(tx, content.ProposedAt, lost)",
			"\t\tif i == 0 {\n\t\t\tadvanceClock(tx, content.ProposedAt, lost)\n\t\t}"}},
		pkgs: fsmTests,
	},
	{
		name: "set-back-forgotten", breaks: "a second SetClock forgets how far the first went",
		edits: []edit{{upkeep, "m.SetBack += from - b.Clock", "m.SetBack = from - b.Clock"}},
		pkgs:  fsmTests,
	},

	// Keys.
	{
		name: "key-expires-early", breaks: "a key is valid for D instead of K",
		edits: []edit{{apply, "retention := tx.Params().KeyRetention", "retention := tx.Params().Deferral"}},
		pkgs:  fsmTests,
	},
	{
		name: "key-floor-raw-clock", breaks: "after SetClock keys are valid for too long, and some not at all",
		edits: []edit{{apply, "m.Elapsed()-lost.", "m.Clock-lost."}},
		pkgs:  fsmTests,
	},
	{
		name: "key-age-raw-clock", breaks: "a key decided after SetClock expires early",
		edits: []edit{{"attendance/event.go", "return e.At + e.SetBack", "return e.At"}},
		pkgs:  fsmTests,
	},
	{
		name: "key-boundary", breaks: "a key that is not deleted yet is valid one millisecond longer than K",
		edits: []edit{{"store/keyindex.go", "e.Elapsed() > r.meta.KeyFloor", "e.Elapsed() >= r.meta.KeyFloor"}},
		pkgs:  storeTests,
	},
	{
		name: "key-without-principal", breaks: "two people who use the same key share it",
		edits: []edit{{schema, "AppendUint64(b, p.ID)", "AppendUint64(b, 0*p.ID)"}},
		pkgs:  storeTests,
	},
	{
		name: "key-reused-overwrites", breaks: "a refused command with another body replaces the key",
		edits: []edit{{"attendance/event.go", "reason != KeyReused", "reason >= 0"}},
		pkgs:  fsmTests,
	},
	{
		name: "gc-deletes-live-keys", breaks: "keys from the day of the key floor are deleted while they are valid",
		edits: []edit{{tx, "dayOf(k) < live", "dayOf(k) <= live"}},
		pkgs:  storeTests,
	},

	// The log and the transaction.
	{
		name: "index-outside-tx", breaks: "index, term and chain are written after the commit of the data",
		edits: []edit{
			{tx, "meta.Put(rowState, attendance.EncodeRow(t.meta.fields()...));", "error(nil);"},
			{tx, "t.state.opts.failpoint(\"commit.after\")", "t.state.opts.failpoint(\"commit.after\")\n" +
				"\tt.running.file.versions.publish(version{t.running.file.versions.last.Load()[0].id + 1, t.meta, t.params, t.retention, t.principals, t.places, t.mem})\n" +
				"\tif err := t.state.file.Update(func(b *bbolt.Tx) error { return b.Bucket(bucketMeta).Put(rowState, attendance.EncodeRow(t.meta.fields()...)) }); err != nil {\n" +
				"\t\treturn err\n\t}"},
		},
		pkgs: storeTests,
	},
	{
		name: "index-of-quiet-entry", breaks: "an entry without an event leaves no applied index",
		edits: []edit{{tx, "\tmeta := t.tx.Bucket(bucketMeta)\n", "\tif len(t.appended) == 0 {\n\t\treturn nil\n\t}\n\tmeta := t.tx.Bucket(bucketMeta)\n"}},
		pkgs:  storeTests,
	},
	{
		name: "memtable-not-loaded", breaks: "after a restart, the newest check-ins are no neighbours",
		edits: []edit{{memtable, "\t\t\tr.mem.active.ReplaceOrInsert(row)\n", "\t\t\t_ = row\n"}},
		pkgs:  storeTests,
	},
	{
		name: "memtable-written-too-early", breaks: "frozen rows count as written while they are only in memory",
		edits: []edit{{memtable, "\t\tm.frozenTo = t.meta.Seq\n", "\t\tm.frozenTo, m.written = t.meta.Seq, t.meta.Seq\n"}},
		pkgs:  storeTests,
	},
	{
		name: "term-not-written", breaks: "the applied term is never stored",
		edits: []edit{{apply, "meta.Applied, meta.Term = e.Index, e.Term", "meta.Applied = e.Index"}},
		pkgs:  fsmTests,
	},
	{
		name: "wrong-term-rule", breaks: "the replay of an entry of an earlier term stops the node",
		edits: []edit{{apply, "index <= m.Applied && term > m.Term", "index <= m.Applied && term != m.Term"}},
		pkgs:  fsmTests,
	},
	{
		name: "older-term-applied", breaks: "an entry of a term before the last applied one is applied",
		edits: []edit{{apply, "index > m.Applied && term < m.Term", "index > m.Applied && term == 0"}},
		pkgs:  fsmTests,
	},
	{
		name: "last-entry-twice", breaks: "the last entry before a restart is applied again",
		edits: []edit{{apply, "if e.Index <= before.Applied {", "if e.Index < before.Applied {"}},
		pkgs:  fsmTests,
	},
	{
		name: "foreign-cluster", breaks: "entries of another cluster are applied",
		edits: []edit{{apply, "before.Cluster != content.Cluster", "before.Cluster.IsZero()"}},
		pkgs:  fsmTests,
	},
	{
		name: "duplicate-burns-seq", breaks: "a duplicate uses two sequence numbers",
		edits: []edit{{tx, "t.meta.Seq++", "t.meta.Seq++\n\tif e.Type == attendance.TapDuplicate {\n\t\tt.meta.Seq++\n\t}"}},
		pkgs:  fsmTests,
	},
	{
		name: "chain-without-past", breaks: "the chain hash covers the last event only",
		edits: []edit{{canon, "h.Write(prev[:])", "h.Write(prev[:0])"}},
		pkgs:  []string{"./attendance", "./store", "./fsm"},
	},
	{
		name: "map-order", breaks: "the commands of an entry are decided in the order of a map",
		edits: []edit{{
			apply, "for i, c := range content.Commands {",
			"order := map[int]attendance.Command{}\n\tfor i, c := range content.Commands {\n\t\torder[i] = c\n\t}\n\tfor i, c := range order {",
		}},
		pkgs: fsmTests,
	},
	{
		name: "divergence-ignored", breaks: "a node with a different history continues",
		edits: []edit{{upkeep, "if own != b.Hash {", "if own.String() == \"\" {"}},
		pkgs:  fsmTests,
	},

	// Retention.
	{
		name: "prune-ignores-marks", breaks: "events are deleted that an export target does not have",
		edits: []edit{{upkeep, "if b.ThroughSeq+params.ExportMargin > seq {", "if seq == 1<<63 {"}},
		pkgs:  fsmTests,
	},
	{
		name: "prune-ignores-margin", breaks: "the margin behind the slowest target is not kept",
		edits: []edit{{upkeep, "if b.ThroughSeq+params.ExportMargin > seq {", "if b.ThroughSeq > seq {"}},
		pkgs:  fsmTests,
	},
	{
		name: "prune-without-notice", breaks: "a wrong clock deletes school years at once",
		edits: []edit{{"fsm/retention.go", "case today >= r.Due:", "default:"}},
		pkgs:  fsmTests,
	},
	{
		name: "erasure-skips-events", breaks: "an erasure during another one misses the oldest events",
		edits: []edit{{drop, "[]uint64{id}), 0", "[]uint64{id}), r.Scanned"}},
		pkgs:  fsmTests,
	},
	{
		name: "drop-open-review", breaks: "an open review is deleted",
		edits: []edit{{drop, "if t.IsOpen(e.Seq) {", "if e.Seq == 0 {"}},
		pkgs:  storeTests,
	},
	{
		name: "drop-ignores-marks", breaks: "events are deleted that an export target needs again after its mark was lowered",
		edits: []edit{{
			drop, "through = min(through, watermark-min(watermark, t.params.ExportMargin))",
			"through = max(through, watermark-watermark)",
		}},
		pkgs: storeTests,
	},
	{
		name: "drop-above-floor", breaks: "accepted check-ins are deleted that the rule still needs",
		edits: []edit{{drop, "checkIn.At >= t.meta.Floor", "checkIn.At < 0"}},
		pkgs:  storeTests,
	},
	{
		name: "drop-what-a-key-answers", breaks: "an event is deleted that a valid key needs",
		edits: []edit{{drop, "last.Elapsed() > t.meta.KeyFloor", "last.At < 0"}},
		pkgs:  storeTests,
	},
	{
		name: "review-stays-open", breaks: "a review can be resolved twice",
		edits: []edit{{tx, "Bucket(bucketOpen).Delete(keySeq(seq))", "Bucket(bucketOpen).Put(keySeq(seq), nil)"}},
		pkgs:  storeTests,
	},

	{
		name: "keys-forgotten", breaks: "a restarted node decides again under a known key",
		edits: []edit{{memtable, "\t\t\tr.keys.add(e)\n", "\t\t\t_ = e\n"}},
		pkgs:  storeTests,
	},
	{
		name: "old-key-forgotten", breaks: "a key of an earlier day is decided again",
		edits: []edit{{"store/keyindex.go", "if day < before {", "if day <= before+1 {"}},
		pkgs:  storeTests,
	},

	// Bytes.
	{
		name: "unknown-level", breaks: "an entry of a newer level is applied",
		edits: []edit{
			{wire, "if level > uint64(Level) {", "if level > 1<<32 {"},
			{wire, "e.Level == 0 || e.Level > Level", "e.Level == 0"},
		},
		pkgs: ruleTests,
	},
	{
		name: "unknown-field", breaks: "an unknown field of a newer version is ignored",
		edits: []edit{{wire, "len(m.ProtoReflect().GetUnknown()) > 0 || len(m.ClusterId)", "len(m.ClusterId)"}},
		pkgs:  ruleTests,
	},
	{
		name: "chain-covers-people", breaks: "deleting personal data breaks the history",
		edits: []edit{{canon, "eraseInto(make([]byte, 0, 256), event)", "event"}},
		pkgs:  ruleTests,
	},
	{
		name: "one-salt", breaks: "personal data that was deleted can be guessed with the salt of another event",
		edits: []edit{{"attendance/personal.go", "input[len(s):], seq)", "input[len(s):], seq-seq)"}},
		pkgs:  ruleTests,
	},
	{
		name: "loose-integers", breaks: "one value has two encodings, so equal content may have unequal hashes",
		edits: []edit{{canon, "n <= 0 || (n > 1 && r.b[n-1] == 0)", "n <= 0"}},
		pkgs:  ruleTests,
	},
	{
		name: "email-not-folded", breaks: "two users have the same address in different case",
		edits: []edit{{"attendance/types.go", "b[i] = c + 'a' - 'A'", "b[i] = c"}},
		pkgs:  ruleTests,
	},
	{
		name: "last-admin-goes", breaks: "the last administrator can be deactivated",
		edits: []edit{{"store/lastday.go", "other.ID != u.ID && isLastingAdmin(", "isLastingAdmin("}},
		pkgs:  fsmTests,
	},
	{
		name: "card-signs-in", breaks: "the number of a card is a name to sign in with",
		edits: []edit{{"attendance/identifier.go", "return k <= NIP", "return k <= Card"}},
		pkgs:  fsmTests, run: "TestIdentifiersAreUniqueInTheirNamespace",
	},
	{
		name: "silent-midnight", breaks: "rights change without an event",
		edits: []edit{{"fsm/day.go", `_, err = a.appendEvent("", attendance.GroupUpdated, c)`, ""}},
		pkgs:  fsmTests, run: "TestMoveTakesEffectWhenItsDayBegins",
	},
	{
		name: "removal-takes-today", breaks: "a pupil who leaves at 10:00 loses the letter of that morning",
		edits: []edit{{"fsm/listchange.go", "case since == today || since == undated:", "case since == today:"}},
		pkgs:  []string{"./httpapi/pages/admin"}, run: "TestChangesOfListsLeaveTheDayItsAttendanceCodes",
	},
	{
		name: "new-teacher-has-old-days", breaks: "a teacher reads and changes the days of a pupil in an earlier class",
		edits: []edit{{"school/access/days.go", "days = days.Without(asMember)", "_ = asMember"}},
		pkgs:  []string{"./tests/http"}, run: "TestPermissionsForADayFollowTheClassOfThatDay",
	},
	{
		name: "revoked-device-in-memory", breaks: "a device keeps the rights that it had when it was used last",
		edits: []edit{{tx, "old attendance.Token) error {\n\tt.principals = nil\n", "old attendance.Token) error {\n"}},
		pkgs:  []string{"./tests/http"}, run: "TestDeviceLosesPermissionsAtOnce",
	},
	{
		name: "pairing-code-twice", breaks: "two devices are paired with one code",
		edits: []edit{{"fsm/people.go", "token.PairBy = 0", ""}},
		pkgs:  fsmTests, run: "TestPairingCodeIsValidOnceForTenMinutes",
	},
	{
		name: "backup-digest", breaks: "a backup with a wrong digest is accepted",
		edits: []edit{{backup, "attendance.Hash(want) != digest", "len(want) != len(digest)"}},
		pkgs:  storeTests,
	},
	{
		name: "chain-of-file", breaks: "a file whose events do not lead to its chain hash is opened",
		edits: []edit{{read, "if sum != m.Chain &&", "if len(sum) != len(m.Chain) &&"}},
		pkgs:  storeTests,
	},

	// The log.
	{
		name: "short-log-starts", breaks: "a node starts with an incomplete copy of its log",
		edits: []edit{{logs, "end < reached {", "end < reached && end == 0 {"}},
		pkgs:  raftlogTests, run: "TestShortenedSegmentIsRefused",
	},
	{
		name: "full-segment-stays", breaks: "a node that ends when a segment is full never writes again",
		edits: []edit{{logs, "err != nil || f.readOnly {", "err != nil || !f.readOnly {"}},
		pkgs:  raftlogTests, run: "TestCrashKeepsTheLog",
	},
	{
		name: "gap-kept", breaks: "a log accepts nothing after a snapshot was installed",
		edits: []edit{{"cluster/raftlog/logstore.go", "err = s.logs.DeleteRange(0, prev)", "err = nil"}},
		pkgs:  raftlogTests, run: "TestCrashKeepsTheLog",
	},

	// Facts and claims.
	{
		name: "phone-trusted", breaks: "the time of a phone makes a record without a person",
		edits: []edit{{"fsm/checkin.go", "== attendance.DevicePrincipal", "!= attendance.SystemPrincipal"}},
		pkgs:  fsmTests, run: "TestMachineMatchesModel",
	},
	{
		name: "claim-expires-in-queue", breaks: "a claim is rejected because it has waited for a quorum",
		edits: []edit{{"fsm/claim.go", "min(tap.Claim, a.Meta().Clock)", "max(tap.Claim, a.Meta().Clock)"}},
		pkgs:  fsmTests, run: "TestClaimExpiresByTheTimeOfItsReceipt",
	},
	{
		name: "arrival-replaced", breaks: "a repeated claim moves an arrival to a later time",
		edits: []edit{{"fsm/claim.go", "tap.Kind == attendance.Out && ", ""}},
		pkgs:  fsmTests, run: "TestSessionHasOneOpenClaimOfEachKind",
	},
	{
		name: "fact-overwritten", breaks: "a change replaces a version that its sender has not seen",
		edits: []edit{{"fsm/fact.go", "f.Seq != seq", "f.Seq < seq"}},
		pkgs:  fsmTests, run: "TestChangeNeedsTheLatestVersionOfAFact",
	},
	{
		name: "notice-claimed-twice", breaks: "two leaders send the same message",
		edits: []edit{{"fsm/notice.go", "old.Seq != f.Seq || ", ""}},
		pkgs:  fsmTests, run: "TestNoticeIsDecidedOnce",
	},
	{
		name: "letters-below-floor", breaks: "a deletion that was stopped removes letters",
		edits: []edit{{"store/register.go", "FirstSeq == 1 {", "FirstSeq == 0 {"}},
		pkgs:  fsmTests, run: "TestCorrectionStopsADeletionThatHasStarted",
	},
	{
		name: "stay-ends-with-its-session", breaks: "a stay across two sessions is absent in the second",
		edits: []edit{{"attendance/sequence.go", "in.of |= only(i + 1)", "in.of |= only(i)"}},
		pkgs:  []string{"./attendance"}, run: "TestStayThatACheckOutProvesIsPresentInBothSessions",
	},
	{
		name: "correction-replaces-all", breaks: "a correction takes back the times that it does not name",
		edits: []edit{{"attendance/corrections.go", "case clears, o.Set && t.isTime():", "case clears, t.isTime():"}},
		pkgs:  []string{"./attendance"}, run: "TestCorrectionChangesOnlyWhatItNames",
	},
	{
		name: "hours-for-all-shifts", breaks: "special hours for all make an afternoon class absent",
		edits: []edit{{"attendance/hours.go", "sameShift Minute = 3 * 60", "sameShift Minute = 24 * 60"}},
		pkgs:  []string{"./attendance"}, run: "TestHoursApplyToThoseTheyAreMeantFor",
	},
	{
		name: "club-replaces-class", breaks: "a club's days off erase absences from the sheet of a class",
		edits: []edit{{"attendance/hours.go", "week != KeepClass ||", "week <= ReplaceClass ||"}},
		pkgs:  []string{"./attendance"}, run: "TestHoursApplyToThoseTheyAreMeantFor",
	},
	{
		name: "roll-calls-add-up", breaks: "a roll call leaves the earlier one of its session in effect",
		edits: []edit{{"fsm/roll.go", "Fact{ID: old.ID, Content: call}", "Fact{Seq: old.Seq, Content: call}"}},
		pkgs:  fsmTests, run: "TestRollCallReplacesTheEarlierOneOfItsSession",
	},
	{
		name: "batch-checks-one-person", breaks: "a teacher enters a note for pupils of other classes",
		edits: []edit{{"school/facts/batch.go", "b.People() {\n\t\tif err", "b.People()[:1] {\n\t\tif err"}},
		pkgs:  []string{"./tests/http"}, run: "TestBatchNeedsThePermissionsForEachPerson",
	},
	{
		name: "duty-reaches-other-days", breaks: "the front desk changes days other than today",
		edits: []edit{{"school/access/duty.go", "days == days.Since.Only() && ", ""}},
		pkgs:  []string{"./httpapi/pages/frontdesk"}, run: "TestPermissionsOfEachDesk",
	},
	{
		name: "club-sees-guardians", breaks: "the teacher of a department sees the numbers of guardians",
		edits: []edit{{"school/access/permissions.go", "{ownClasses, anyDay,", "{ownGroups, anyDay,"}},
		pkgs:  []string{"./school/access"}, run: "TestHeadOfClubHasOnlyItsStaff",
	},
	{
		name: "night-ends-at-midnight", breaks: "pages and buttons switch to the next night at midnight",
		edits: []edit{{"attendance/running.go", "day := today - 1;", "day := today;"}},
		pkgs:  []string{"./attendance"}, run: "TestRunningSession",
	},
	{
		name: "night-opens-all-of-yesterday", breaks: "during a night, the front desk changes yesterday of day classes",
		edits: []edit{{
			"school/access/actions.go", "return s.with(g), nil",
			"g.always |= s.granted(change, days).atNight\nreturn s.with(g), nil",
		}},
		pkgs: []string{"./httpapi/pages/overview"}, run: "TestFrontDeskReachesTheRunningNight",
	},
	{
		name: "revision-twice", breaks: "two requests store the same revision of a month",
		edits: []edit{{"fsm/fact.go", "int(x.Revision) != a.CountClosings(", "int(x.Revision) > a.CountClosings("}},
		pkgs:  fsmTests, run: "TestRevisionsOfAMonthAreNumberedWithoutGaps",
	},
	{
		name: "letters-keep-old-days", breaks: "attendance_days keeps the letters of the days from which a fact was moved",
		edits: []edit{{"attendance/effect.go", "e.Type == FactUpdated", "e.Type == FactDeleted"}},
		pkgs:  []string{"./export"}, run: "TestAttendanceCodesInSQLMatchTheState",
	},

	// Places.
	{
		name: "coordinates-stay", breaks: "coordinates are kept for a 31st day",
		edits: []edit{{"attendance/params.go", "Day(p.LocationDays()) + 1", "Day(p.LocationDays())"}},
		pkgs:  fsmTests, run: "TestCoordinatesAreErasedOnThe31stDay",
	},
	{
		name: "hold-ignores-years", breaks: "an upgrade deletes school years before an administrator has chosen",
		edits: []edit{{drop, " && !r.KeepsAllYears() && ", " && "}},
		pkgs:  fsmTests, run: "TestOldDataIsHeldUntilAnAdministratorChooses",
	},
	{
		name: "any-setting-ends-hold", breaks: "saving the school's name counts as the choice to delete old data",
		edits: []edit{{"store/hold.go", "r.params.CoordinateDays == 0", `r.params.School == ""`}},
		pkgs:  fsmTests, run: "TestOldDataIsHeldUntilAnAdministratorChooses",
	},
	{
		name: "api-token-survives-role", breaks: "the API token of a former administrator stays valid",
		edits: []edit{{"fsm/apitoken.go", "u.Role != attendance.Admin || u.SignInEpoch", "u.SignInEpoch"}},
		pkgs:  fsmTests, run: "TestAPITokenEndsWithItsOwnersPermissionsOrSignIns",
	},
	{
		name: "guardian-outlives-link", breaks: "a guardian's device works after its link or number is replaced",
		edits: []edit{{"fsm/link.go", " && link.SignIn(g.Phone) == s.SignIn", " && link.UserID != 0"}},
		pkgs:  fsmTests, run: "TestRequestOfAGuardianNeedsTheLinkAndTheNumber",
	},
	{
		name: "api-token-multiplies", breaks: "an API token creates another one, which outlives it",
		edits: []edit{{"fsm/apitoken.go", "return b.Scope == attendance.APIScope, nil", "return false, nil"}},
		pkgs:  fsmTests, run: "TestAPITokenCannotOutliveItsRevocation",
	},
	{
		name: "sender-unchecked", breaks: "a deactivated administrator writes through a node that is behind",
		edits: []edit{{"fsm/sender.go", "if a.Sender != (attendance.Sender{}) {", "if false {"}},
		pkgs:  fsmTests, run: "TestChangeNeedsTheSignInAndRoleOfItsSender", simulated: true,
	},
	{
		name: "action-unconfirmed", breaks: "a deactivated administrator restores through a node that is behind",
		edits: []edit{{
			"school/access/sender.go", "_, err := c.Read(ctx, Strong, ", "_, err := c.Read(ctx, cluster.Read{}, ",
		}},
		pkgs: []string{"./tests/http"}, run: "TestRevokedCallerPerformsNoActionThroughANodeThatIsBehind",
	},
	{
		name: "retry-after-expiry", breaks: "the retry of a check-in is refused once its coordinates have expired",
		edits: []edit{{"store/read.go", "erased || seq <= r.locationsChecked()", "erased"}},
		pkgs:  fsmTests, run: "TestRetryAfterTheExpiryOfItsCoordinatesIsReplayed",
	},

	// Cards.
	{
		name: "barcode-beats-card", breaks: "a number that is a card and another person's NIS checks one of them in",
		edits: []edit{{"school/checkin/scan.go", "byNumber != byCard:", "byNumber == byCard:"}},
		pkgs:  []string{"./httpapi/pages/devices"}, run: "TestBarcodeCountsOnlyWithTheSettingAndNeverForTheWrongPerson",
	},
	{
		name: "card-of-any-group", breaks: "the device of a group checks in the cards of all people",
		edits: []edit{{"fsm/badge.go", "len(token.Groups) == 0 ||", "len(token.Groups) >= 0 ||"}},
		pkgs:  fsmTests, run: "TestCardOutsideTheGroupsOfTheDeviceIsAReviewOfItsHolder",
	},
	{
		name: "card-outlives-erasure", breaks: "a card that was linked later stays in the events of an erased user",
		edits: []edit{{"store/badges.go", "tap.ByBadge() && tap.UserID == 0", "tap.ByBadge() && tap.UserID != 0"}},
		pkgs:  fsmTests, run: "TestErasureRemovesTheCardAndKeepsItsKeys",
	},

	// Machines.
	{
		name: "line-counts-again", breaks: "a line of a machine is decided again after its key has expired",
		edits: []edit{{"fsm/line.go", "if a.LineDecided(a.Key) {", "if a.LineDecided(a.Node) {"}},
		pkgs:  fsmTests, run: "TestLineIsDecidedOnceOnEveryPath",
	},
	{
		name: "pin-of-two-users", breaks: "a PIN that fits two users counts for the first",
		edits: []edit{{"store/badges.go", "len(holders) == 1", "len(holders) >= 1"}},
		pkgs:  fsmTests, run: "TestPINsThatDifferByZerosStayApart",
	},
	{
		name: "line-lost-by-acceptance", breaks: "a line that cannot be accepted leaves the bundle",
		edits: []edit{{"fsm/line.go", "return false, err", "return true, err"}},
		pkgs:  fsmTests, run: "TestLinesThatCannotBeAcceptedStayInTheBundle",
	},

	// Phones.
	{
		name: "erased-phone", breaks: "a queued check-in stores the phone of an erased user",
		edits: []edit{{"fsm/checkin.go", "if !user.Active {", "if false {"}},
		pkgs:  fsmTests, run: "TestStateHasAtMostTwoPhonesOfAUserAndNoneAfterTheErasure",
	},
	{
		name: "own-phone-deleted", breaks: "pupils make a friend's phone their own",
		edits: []edit{{"fsm/people.go", "attendance.SignInsEnded && !a.sentBy(id)", "attendance.SignInsEnded"}},
		pkgs:  fsmTests, run: "TestOnlyAnotherUserDeletesThePhonesByEndingSignIns",
	},

	// Progress and strong reads.
	{
		name: "late-responses-confirm", breaks: "a strong read at a former leader misses decisions of its successor",
		edits: []edit{{"cluster/node.go", "n.proveByTerms", "func() error { return n.wait(n.raft.VerifyLeader()) }"}},
		pkgs:  clusterTests, run: "TestLateResponsesDoNotConfirmLeadership", simulated: true,
	},
	{
		name: "snapshot-not-matched", breaks: "a follower refuses all entries after a snapshot and one lost response",
		edits: []edit{{"cluster/transport/raft.go", "rpc.Command = r.skipCovered(req)", "rpc.Command = req"}},
		pkgs:  logTests, run: "TestRepeatedRequestAfterASnapshotIsAccepted", simulated: true,
	},
	{
		name: "transfers-pile-up", breaks: "each abandoned snapshot transfer blocks a follower for ten seconds",
		edits: []edit{{"cluster/transport/raft.go", "rpc = t.pipeSnapshot(rpc, req.Term)", ""}},
		pkgs:  []string{"./cluster/transport"}, run: "TestSupersededSnapshotTransferEndsAtOnce",
	},
	{
		name: "leftovers-committed", breaks: "a follower applies entries of a former leader after a snapshot",
		edits: []edit{{"cluster/transport/covered.go", "CommitIndex = min(", "CommitIndex = max("}},
		pkgs:  logTests, run: "TestSnapshotReplacesAConflictingLog",
	},
	{
		name: "committed-before-stored", breaks: "an entry is committed while only one follower has it on disk",
		edits: []edit{{"cluster/transport/raft.go", "r.logs.AwaitStored(t.closed, index)", "error(nil)"}},
		pkgs:  []string{"./tests/simulation"}, run: "TestCheckInWaitsForExactlyOneSync",
	},
	{
		name: "single-voter-overlaps", breaks: "a single server acknowledges a check-in that is not on its disk",
		edits: []edit{{"cluster/membership.go", "c.voters() > 1", "c.voters() > 0"}},
		pkgs:  []string{"./tests/simulation"}, run: "TestCheckInWaitsForExactlyOneSync",
	},
	{
		name: "timeouts-fixed", breaks: "a leader loses its role on a slow link",
		edits: []edit{{"cluster/timeouts.go", "c := n.measure()", "c := conditions{}"}},
		pkgs:  []string{"./tests/simulation"}, run: "TestLeaderStaysOnSlowLinksWithLoss",
	},
	{
		name: "deadline-fixed", breaks: "a snapshot never arrives over a thin link",
		edits: []edit{{"cluster/transport/deadline.go", "if c.deadline.IsZero() {", "if true {"}},
		pkgs:  []string{"./tests/simulation"}, run: "TestSnapshotArrivesOverAThinLink",
	},
	{
		name: "backlog-committed-singly", breaks: "a follower with a slow disk falls further and further behind",
		edits: []edit{{"cluster/node.go", "Backlog: n.hasBacklog", "Backlog: nil"}},
		pkgs:  []string{"./tests/simulation"}, run: "TestFollowerWithASlowDiskKeepsUp",
	},
	{
		name: "running-leader-replaced", breaks: "a follower starts an election whenever a connection ends",
		edits: []edit{{"cluster/failover.go", " && n.refuses(ctx, leader)", ""}},
		pkgs:  clusterTests, run: "TestRunningLeaderIsNotReplaced",
	},
	{
		name: "stalled-leader-stays", breaks: "a leader whose state.db hangs stops the cluster",
		edits: []edit{{"cluster/stall.go", "n.transport.Resign(s.term)", ""}},
		pkgs:  clusterTests, run: "TestLeaderWithAHangingStateGivesWay", simulated: true,
	},
	{
		name: "unreachable-leader-stays", breaks: "a leader behind a firewall stops the cluster",
		edits: []edit{{"cluster/stall.go", "(unreachable ||", "(unreachable && false ||"}},
		pkgs:  clusterTests, run: "TestUnreachableLeaderResignsAndStaysOut", simulated: true,
	},
	{
		name: "starving-leader-stays", breaks: "a follower never gets a snapshot that the leader's link cannot carry",
		edits: []edit{{"cluster/stall.go", "blocks || starves)", "blocks || starves && false)"}},
		pkgs:  clusterTests, run: "TestLeaderLeavesAVoterThatStandsToAnotherOnce", simulated: true,
	},
	{
		name: "drifting-clocks-take-turns", breaks: "a leader gives way to a voter whose clock differs by five seconds",
		edits: []edit{{"cluster/leader.go", "l.correctClock(ctx)", `l.correctClock(ctx)
		differs := func(p peerProbe) bool { return p.clockAhead(l.cfg.Clock.Now()).Abs() > 5*time.Second }
		if s, ok := l.nextLeader(differs); ok {
			_ = l.transferTo(ctx, s.target)
		}`}},
		pkgs: []string{"./tests/simulation"}, run: "TestDriftCausesNoElection", simulated: true,
	},
	{
		name: "flat-battery-rewrites-days", breaks: "any clock is believed, and memberships are dated by it",
		edits: []edit{
			{"cluster/siteclock/evaluate.go", "case e.Stored == 0:", "case e.Stored >= 0:"},
			{"fsm/day.go", "today < last && a.level < attendance.ClockLevel", "today < last"},
		},
		pkgs: []string{"./cluster/siteclock"}, simulated: true,
	},
	{
		name: "day-goes-back", breaks: "a clock that is set back rewrites the memberships of past days",
		edits: []edit{{"fsm/day.go", "today < last && a.level < attendance.ClockLevel", "today < last"}},
		pkgs:  fsmTests,
	},
	{
		name: "expiry-by-the-clock-alone", breaks: "data expires after a long gap that only a machine vouches for",
		edits: []edit{{"cluster/siteclock/evaluate.go", "v.Time >= v.Settles", "true"}},
		pkgs:  []string{"./cluster/siteclock"},
	},
	{
		name: "hanging-node-stands", breaks: "leadership comes back to a node whose disk hangs",
		edits: []edit{{"cluster/stall.go", "n.transport.Abstain(v.abstain)", ""}},
		pkgs:  clusterTests, run: "TestLeaderWithAHangingStateGivesWay",
	},
	{
		name: "successor-behind", breaks: "a leader that must go offers its place to a voter that is behind, for ever",
		edits: []edit{{"cluster/stall.go", "!p.behind && fits(p)", "fits(p)"}},
		pkgs:  clusterTests, run: "TestUnfitLeaderSkipsAVoterThatIsBehind",
	},
	{
		name: "damage-travels", breaks: "a flipped bit on one disk reaches snapshots and backups, and stays",
		edits: []edit{{"store/check.go", "for !s.checked.done() {", "for false {"}},
		pkgs:  clusterTests, run: "TestDamageOfOneDiskStaysOnIt", simulated: true,
	},
	{
		name: "damage-halts", breaks: "a node stops for good at an entry that needs a damaged row",
		edits: []edit{{"cluster/node.go", "Repairable: true", "Repairable: false"}},
		pkgs:  clusterTests, run: "TestStateMachineThatMeetsDamageIsRepaired",
	},
	{
		name: "repair-skips-purge", breaks: "a repair brings erased data back into the files of a node",
		edits: []edit{{"cluster/repair.go", "n.nodeDB.SetPurged(0)", "error(nil)"}},
		pkgs:  clusterTests, run: "TestRepairBringsNoErasedDataBack",
	},

	// Members.
	{
		name: "retired-starts", breaks: "an old copy of a data directory starts until it is the newest",
		edits: []edit{{"cluster/node.go", "datadir.Check(n.cfg.DataDir); err != nil {", "datadir.Check(n.cfg.DataDir); err != nil && n == nil {"}},
		pkgs:  clusterTests, run: "TestOldCopyOfADataDirectoryIsRefused",
	},
	{
		name: "own-write-unread", breaks: "a read right after a check-in lacks it, on the node that answered",
		edits: []edit{{"cluster/propose.go", "n.acknowledged.raise(result.Index)", "n.acknowledged.raise(0)"}},
		pkgs:  clusterTests, run: "TestNodesCatchUpWithAnsweredWrites",
	},
	{
		name: "import-unconfirmed", breaks: "the page deactivates much of a school without a second confirmation",
		edits: []edit{{"school/imports/roster/importer.go", "!slices.Contains(given.Accepted, need)", "false"}},
		pkgs:  []string{"./tests/http"}, run: "TestDeactivatingAFifthNeedsASecondConfirmation",
	},
	{
		name: "import-resets-passwords", breaks: "a second import resets the passwords that people have chosen",
		edits: []edit{{"school/imports/roster/plan.go", `if w.oldHash == "" || p.ReplacePasswords {`, "if true {"}},
		pkgs:  []string{"./tests/http"}, run: "TestSecondImportKeepsThePasswordsThatPeopleHaveChosen",
	},
	{
		name: "level-of-one", breaks: "the command level is raised to what one server supports",
		edits: []edit{{"cluster/level.go", "level = min(level, p.level)", "level = max(level, p.level)"}},
		pkgs:  clusterTests, run: "TestNewFeatureWaitsForTheLastNode",
	},
	{
		name: "level-waits-for-all", breaks: "old data stays below the lowest level while a server is down",
		edits: []edit{{"cluster/level.go", "return min(level, attendance.MinLevel)", "return 0"}},
		pkgs:  clusterTests, run: "TestOldLevelIsRaisedBeforeOtherCommands",
	},
	{
		name: "outdated-peer-stays", breaks: "a server of an old release receives entries that stop it",
		edits: []edit{{"cluster/barred.go", "(n.outdated.contains(p) || ", "("}},
		pkgs:  clusterTests, run: "TestOutdatedMemberGetsNoEntries",
	},
	{
		name: "refused-by-one", breaks: "a node without a quorum stops queueing because one peer refuses it",
		edits: []edit{{"cluster/refusals.go", "voters >= quorum", "voters > 0"}},
		pkgs:  clusterTests, run: "TestNodeIsExcludedOnlyIfOthersCanDecide",
	},
	{
		name: "rollback-past-level", breaks: "a node goes back although its log raises the command level",
		edits: []edit{{"cluster/offline/rollback.go", "max(level, raise.Level)", "min(level, raise.Level)"}},
		pkgs:  []string{"./cluster/offline"}, run: "TestRollback",
	},
	{
		name: "older-program-starts", breaks: "a program uses a state that it cannot read",
		edits: []edit{{"cluster/node.go", "if m.Level > attendance.Level {", "if m.Level > attendance.Level+1 {"}},
		pkgs:  clusterTests, run: "TestOlderBinaryDoesNotStart",
	},
	{
		name: "past-applied-twice", breaks: "a second leader repeats the part of a setup whose keys have expired",
		edits: []edit{{"cluster/genesis.go", "c.At != 0 && c.At < before.Clock", "c.At < 0"}},
		pkgs:  clusterTests, run: "TestPastOfANewCluster",
	},
	{
		name: "present-before-past", breaks: "a command moves the clock during the setup",
		edits: []edit{{"cluster/propose.go", "if !l.isFounded() {", "if false {"}},
		pkgs:  clusterTests, run: "TestPastOfANewCluster",
	},

	// Incomplete data says so.
	{
		name: "warning-ends-early", breaks: "a node shows an A without a warning before the queued check-in reaches it",
		edits: []edit{{"school/incomplete/monitor.go", "case status.Fresh.AsOf.After(m.ended):", "default:"}},
		pkgs:  []string{"./school/incomplete"},
	},
	{
		name: "streak-capped", breaks: "the days of absence in a row end after a week",
		edits: []edit{{"school/register/streak.go", "k.ended || k.floor >= days.Since", "k != nil"}},
		pkgs:  []string{"./httpapi/pages/reports"}, run: "TestDaysOfAbsenceInARowAreExact",
	},

	// Indexes in memory.
	{
		name: "index-survives-restore", breaks: "pages show what the state had before a restore",
		edits: []edit{{"store/follow.go", "f.epoch != m.Epoch", "f.epoch == 0"}},
		pkgs:  []string{"./school/register"}, run: "TestIndexesEqualFreshOnes",
	},
	{
		name: "index-survives-shift", breaks: "an index keeps the times from before a shift",
		edits: []edit{{"store/follow.go", "note.Action == attendance.ShiftedAction", `note.Action == "none"`}},
		pkgs:  []string{"./store"}, run: "TestFollowerRebuildsAfterATimeCorrection",
	},
	{
		name: "shift-affects-nobody", breaks: "an absence that a shift uncovers gets no message",
		edits: []edit{
			{"store/follow.go", "note.Action == attendance.ShiftedAction", `note.Action == "none"`},
			{"attendance/effect.go", "note.Action != ShiftedAction && ", ""},
		},
		pkgs: []string{"./school/parents/notices"}, run: "TestAbsenceThatATimeCorrectionUncoversIsReported",
	},

	// The holder's schedule decides the direction.
	{
		name: "linked-card-keeps-guess", breaks: "an afternoon pupil with a new card has left instead of arrived",
		edits: []edit{{"fsm/review.go", "if tap.BySchedule {", "if false {"}},
		pkgs:  []string{"./tests/compat"},
	},

	// Tokens for new servers.
	{
		name: "token-used-twice", breaks: "a second server gets the cluster key for a used token",
		edits: []edit{{"school/site/servers/tokens.go", `all[i].Claim != "" &&`, `all[i].Claim == "-" &&`}},
		pkgs:  []string{"./httpapi/pages/servers"}, run: "TestServerTokenWorksOnce",
	},
	{
		name: "pin-ignored", breaks: "a new server sends its token to a stranger",
		edits: []edit{{"cluster/transport/guest.go", " || pinOf(cs.PeerCertificates[1]) != pin", ""}},
		pkgs:  logTests,
	},

	// The setup.
	{
		name: "setup-any-cookie", breaks: "a browser without the link sets the node up",
		edits: []edit{
			{"node/setup/routes.go", "!isSame(cookie.Value, s.pass.Secret)", `cookie.Value == ""`},
		},
		pkgs: []string{"./node/setup"},
	},
	{
		name: "setup-founds-again", breaks: "a node that has lost its data founds an empty school",
		edits: []edit{{"node/serve/firststart.go", "n.Chosen.Founding = nil", ""}},
		pkgs:  []string{"./node/serve"},
	},

	// The promises of a release.
	{
		name: "field-renamed", breaks: "a record lacks a field that a release has",
		edits: []edit{{"httpapi/rest/shapes.go", `json:"first_seen_at"`, `json:"first_seen"`}},
		pkgs:  promiseTests,
	},
	{
		name: "backup-unplugged", breaks: "the mount point of an unplugged disk silently takes the backups",
		edits: []edit{{"jobs/backup/place.go", "os.Lstat(filepath.Join(p.Dir, p.Marker))", "os.Lstat(p.Dir)"}},
		pkgs:  []string{"./jobs/backup"},
	},
	{
		name: "backup-foreign-file", breaks: "an administrator downloads other files of a backup folder",
		edits: []edit{{"jobs/backup/folder.go", "f.timeOf(name); !own {", "f.timeOf(name); !own && false {"}},
		pkgs:  []string{"./jobs/backup"},
	},
	{
		name: "sheet-without-password", breaks: "a stolen session reads the cluster key",
		edits: []edit{{"httpapi/auth/password.go", "return a.confirm(r, r.User.ID, text)", "return nil"}},
		pkgs:  []string{"./httpapi/pages/servers"}, run: "TestRecoverySheet",
	},
	{
		name: "page-moved", breaks: "a bookmark leads nowhere",
		edits: []edit{{"httpapi/pages/paths/paths.go", `"/history"`, `"/month"`}},
		pkgs:  promiseTests,
	},
	{
		name: "upgrade-erases", breaks: "an upgrade erases coordinates that the release has kept",
		edits: []edit{{"attendance/evidence.go", "CoordinateDays = 30", "CoordinateDays = 25"}},
		pkgs:  promiseTests,
	},
	{
		name: "link-renamed", breaks: "a guardian's link that a release has printed opens nothing",
		edits: []edit{{"httpapi/auth/family.go", `FamilyCode = "k"`, `FamilyCode = "code"`}},
		pkgs:  promiseTests,
	},
	{
		name: "backup-disk-forgotten", breaks: "an upgrade moves the nightly backups back to the server's own disk",
		edits: []edit{{"jobs/backup/keeper.go", `json:"place"`, `json:"folder"`}},
		pkgs:  promiseTests,
	},
}, slices.Concat(copyMutants, messageMutants, lessonMutants, pastMutants, pageMutants, undoMutants, replayMutants)...)

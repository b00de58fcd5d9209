package promises_test

// exception is a deliberate correction of a release.
type exception struct {
	release string
	promise int
	pattern string // of the findings that it explains
	reason  string
}

// exceptions has the corrected results, the breaks for safety and the rule of sessions that are not taken.
// CHANGELOG.md says for each of them what to do.
var exceptions = []exception{
	{
		"0.1.0", programs, `^(decide )?offline (phone|device)|^frame claim\.|^GET /(reviews|stats/today): \.200\.`,
		"an offline check-in counted when it arrived, and no limit applied to the time that it claimed",
	},
	{
		"0.1.0", programs, `^hadir serve --bootstrap-expect: the default`,
		"a node with a replaced disk founded a second cluster",
	},
	{"0.1.0", programs, `^GET /metrics was public|^metrics through a proxy:`, "the metrics were open to the internet"},
	{"0.1.0", programs, `^common password:`, "common passwords were accepted"},
	{"0.1.0", programs, `^hours of an administrator's session:`, "an administrator's session lasted 30 days"},
	{"0.1.0", programs, `^sign out without a quorum:`, "a session stayed valid after signing out"},
	{"0.1.0", programs, `^hadir backup of the release fails`, "backups had passwords and secrets in the clear"},
	{"0.1.0", programs, `^webhook: the epoch in X-Hadir-Id`, "two clusters could have the same epoch"},
	{"0.1.0", programs, `^a pupil's figures count others:`, "pupils got the figures of the whole school"},
	{"0.1.0", programs, `^POST /queue/dismiss: request: \.body\.note`, "the document omitted that a note is required"},
	{
		"0.1.0", programs, `^GET /jobs/\{\}/result: response: .*\.row has become optional`,
		"it is absent only in the rows that the new parameter deactivate_missing adds",
	},
	{
		"0.2.0", programs, `^(result of import of another password|the password from before the import):`,
		"an import reset the passwords that people had chosen",
	},
	{
		"0.2.0", programs, `data\(FactChange\)\.fact\.reason has become optional$`,
		"the reason of a correction is always there: the optional one is a new field of notes",
	},
	{
		"0.2.0", programs, `^result of import of a second class:`,
		"the column groups took pupils out of their class",
	},
	{
		"0.2.0", programs, `^letters of 1[12]: \.items\[\]\.sessions had 0 items, has 1$`,
		"a pupil who was deactivated during the day lost its letter",
	},
	{"0.2.0", programs, newFlagInResponse, unknownWasAbsent},
	{"0.2.0", storage, newFlagInStoredDay, unknownWasAbsent},
	{"0.3.0", programs, newFlagInResponse, unknownWasAbsent},
	{"0.3.0", storage, newFlagInStoredDay, unknownWasAbsent},
	{"0.3.0", programs, `^(pupils at risk as a file|read /at-risk\?\S+): \S* had \d+ items`, unknownWasAbsent},
	{"0.2.0", programs, maskedInEvent, eventsOpenedTheGate},
	{"0.2.0", storage, maskedInEvent, eventsOpenedTheGate},
	{"0.3.0", programs, maskedInEvent, eventsOpenedTheGate},
	{"0.3.0", storage, maskedInEvent, eventsOpenedTheGate},

	{"0.4.0", programs, sampleDay + `a sick note after a roll: \.value was HHHHHH, is SHHHHH$`, tickBeatNote},
	{"0.4.0", programs, sampleDay + `cards of half .*: \.value was HHTAAA, is HHTHAA$`, lessonsGaveNoLetter},
	{"0.4.0", programs, sampleDay + `one card and a lesson: \.value was H\?{5}, is HHHHAA$`, lessonsGaveNoLetter},
	{"0.4.0", programs, `^(\w+ month: lesson of day 6|list lessons): \S+\.unsure is gone$`, lessonsGaveNoLetter},
	{"0.4.0", programs, `^recap of the classroom: \S+\.not_taken ` + oneDayFewer, lessonsGaveNoLetter},
	{"0.4.0", programs, `^read /at-risk\?\S+: \.items\[\]\.(name|user_id|reasons) `, lessonsGaveNoLetter},
	{"0.4.0", programs, `^letters under a wrong clock: \.value was TTTTAA, is TTTT\?\?$`, absentWithoutAGate},
	{"0.4.0", programs, `^letters of 1: \S+\.flags had 0 items, has 1$`, absentWithoutAGate},
	{"0.4.0", storage, newFlagInStoredDay, absentWithoutAGate},
	{"0.4.0", storage, `: open month: letters of cards of half .* were HHTAAA, are HHT\?{3}$`, absentWithoutAGate},
	{"0.4.0", storage, `table attendance_days: absent\.not_taken was 0, is 1$`, absentWithoutAGate},
	{"0.4.0", storage, unsureAfterRestore, "a pupil whose check-in a restore may have lost was absent"},

	{"0.5.0", storage, `^restore: ` + newFlagInStoredDay, absentAfterRestore},
	{"0.5.0", storage, doubtedInJournal, absentAfterRestore},
	{"0.6.0", storage, `^restore: ` + newFlagInStoredDay, absentAfterRestore},
	{"0.6.0", storage, doubtedInJournal, absentAfterRestore},
}

const absentAfterRestore = "a pupil stayed absent although a restore may have lost a late arrival or a sick note"

// doubtedInJournal matches the cells of the journal that change when two absences in today's lesson become unsure.
const doubtedInJournal = `^restore: GET /lessons\?\S+format=csv\S*: \[\]\.(8 was A, is A\?|` +
	`15 was (4, is 3|6, is 5)|16 was (0, is 1|2, is 0)|17 was 0, is 2|` +
	`18 was .*, Student 24 \(A\?\), Student 25 \(A\?\))$`

// unsureAfterRestore matches the cells of the journal that change when two marks of today's lesson become unsure. A
// lesson of 0.4.0 has no observations, so only the gate has shown those absences.
const unsureAfterRestore = `^restore: GET /lessons\?\S+format=csv\S*: \[\]\.(6 was A, is A\?|` +
	`13 was (2, is 1|3, is 2)|14 was 1, is 2|16 was 2, is 0|17 was 0, is 2|` +
	`18 was .*, Student 24 \(A\?\), Student 25 \(A\?\))$`

// oneDayFewer has one alternative for each length of a month.
const oneDayFewer = `had (21 items, has 20|22 items, has 21|23 items, has 22|24 items, has 23)$`

// These exceptions follow from the single rule for attendance codes. sampleDay begins a finding about a day that each
// binary has entered for itself.
const (
	tickBeatNote        = "a sick note changed nothing after All present"
	lessonsGaveNoLetter = "a pupil who was ticked or missed in a lesson kept her A or her ?"
	absentWithoutAGate  = "pupils and staff had A although no gate had worked, and no teacher had missed them"
	sampleDay           = `^(last month:|open month:|signed) letters of `
)

const (
	eventsOpenedTheGate = "events had whole cards and PINs, which open the gate"
	maskedInEvent       = `\.data\.identifiers\[\]\.value was \w+, is \*{6}(\w{4})?$`
)

// The class of the story has sessions that are not taken.
const (
	unknownWasAbsent   = "a session that no teacher had taken counted against its pupils"
	newFlagInResponse  = `^letters of \d+: \.items\[\]\.sessions\[\]\.flags had 0 items, has 1$`
	newFlagInStoredDay = `GET /days\?\S+ \.items\[\]\.sessions\[\]\.flags had 0 items, has 1$`
)

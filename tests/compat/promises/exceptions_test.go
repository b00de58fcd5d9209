package promises_test

// exception is a deliberate correction of a release.
type exception struct {
	release string
	promise int
	pattern string // of the findings that it explains
	reason  string
}

// exceptions contains the corrected results of each release, and the breaks for clients of the previous release.
// CHANGELOG.md says for each of them what to do.
var exceptions = []exception{
	{"0.2.0", storage, unknownInStoredDay, unknownWasAbsent},
	{"0.3.0", storage, unknownInStoredDay, unknownWasAbsent},
	{"0.2.0", storage, unknownInSQL, unknownWasAbsent},
	{"0.3.0", storage, unknownInSQL, unknownWasAbsent},
	{"0.3.0", storage, unknownInTimesheet, unknownWasAbsent},
	{"0.2.0", storage, maskedInEvent, eventsOpenedTheGate},
	{"0.3.0", storage, maskedInEvent, eventsOpenedTheGate},

	{"0.4.0", storage, unknownInStoredDay, absentWithoutAGate},
	{"0.4.0", storage, `: open month: letters of cards of half .* were HHTAAA, are HHT\?{3}$`, absentWithoutAGate},
	{"0.4.0", storage, unknownInSQL, absentWithoutAGate},
	{"0.4.0", storage, unknownInTimesheet, absentWithoutAGate},
	{"0.4.0", storage, unsureAfterRestore, "a pupil whose check-in a restore may have lost was absent"},

	{"0.5.0", storage, `^restore: ` + unknownInStoredDay, absentAfterRestore},
	{"0.5.0", storage, doubtedInJournal, absentAfterRestore},
	{"0.6.0", storage, `^restore: ` + unknownInStoredDay, absentAfterRestore},
	{"0.6.0", storage, doubtedInJournal, absentAfterRestore},

	{"0.2.0", storage, unchosenYears, yearsWereDeletedUnasked},
	{"0.3.0", storage, unchosenYears, yearsWereDeletedUnasked},
	{"0.4.0", storage, unchosenYears, yearsWereDeletedUnasked},
	{"0.5.0", storage, unchosenYears, yearsWereDeletedUnasked},
	{"0.6.0", storage, unchosenYears, yearsWereDeletedUnasked},
	{"0.7.0", storage, unchosenYears, yearsWereDeletedUnasked},
	{"0.8.0", storage, unchosenYears, yearsWereDeletedUnasked},

	{"0.5.0", storage, goneGuardSwitch, guessableWasAllowed},
	{"0.6.0", storage, goneGuardSwitch, guessableWasAllowed},
	{"0.7.0", storage, goneGuardSwitch, guessableWasAllowed},
	{"0.8.0", storage, goneGuardSwitch, guessableWasAllowed},
}

const yearsWereDeletedUnasked = "old school years were deleted although no administrator had chosen that"

// unchosenYears matches the setting that is empty until an administrator enters a number.
const unchosenYears = `\.keep_years was 3, is $`

const (
	guessableWasAllowed = "a setting allowed guessable passwords from the internet"
	goneGuardSwitch     = `\.guard_passwords is gone$`
)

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

const absentWithoutAGate = "pupils and staff had A although no gate had worked, and no teacher had missed them"

const (
	eventsOpenedTheGate = "events had whole cards and PINs, which open the gate"
	maskedInEvent       = `\.data\.identifiers\[\]\.value was \w+, is \*{6}(\w{4})?$`
)

// The class of the story has sessions that are not taken.
const (
	unknownWasAbsent   = "a session that no teacher had taken counted against its pupils"
	unknownInStoredDay = `GET /days\?\S+ \.items\[\]\.sessions\[\]\.code was absent, is unknown$`
	unknownInSQL       = `table attendance_days: absent\.code was absent, is unknown$`
	unknownInTimesheet = `GET /timesheets\?user_id=\S+ \S*\.((code|kind) was absent, is unknown|` +
		`totals\.(absent|work_days) was \d+, is \d+)$`
)

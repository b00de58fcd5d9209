package main

// pastMutants make a report use attendance codes that have changed since they were cached.
var pastMutants = []mutant{
	pastMutant("late-check-in-unseen", "a check-in that waited for days leaves an A in the reports",
		"school/register/past/events.go", "x.discard(since)", "x.discard(since + 2*reach)"),
	pastMutant("moved-note-unseen", "the days that a note has left stay excused in the reports",
		"school/register/past/events.go", "return min(since, before)", "return max(since, before)"),
	{
		name: "new-role-unseen", breaks: "a pupil who becomes a teacher keeps a pupil's cached days",
		edits: []edit{{"school/register/past/events.go", " && after == before", " && (after == before || true)"}},
		pkgs:  []string{"./school/register/past"}, run: "TestEventDiscardsOnlyTheDaysThatItMayChange",
	},
	pastMutant("late-roll-unseen", "a roll call from paper leaves unknown codes in the reports",
		"attendance/effect.go", "NamedGroups(), Days: c.Days(), Codes: true", "NamedGroups(), Days: c.Days()"),
	pastMutant("today-is-kept", "a pupil who never comes stays awaited in the reports",
		"school/register/past/index.go", "min(today-reach, days.Until)", "min(today+1, days.Until)"),
	{
		name: "night-outside-the-effect", breaks: "a check-out after midnight leaves the kept letter of its night",
		edits: []edit{{"attendance/effect.go", "last + 1}.Widen(nightReach)", "last + 1}"}},
		pkgs:  []string{"./school/register"}, run: "TestNoAttendanceCodeChangesOutsideTheEffectOfAnEvent",
	},
}

func pastMutant(name, breaks, file, old, broken string) mutant {
	return mutant{
		name: name, breaks: breaks, edits: []edit{{file, old, broken}},
		pkgs: []string{"./school/register"}, run: "TestCachedAttendanceCodesEqualFreshOnes",
	}
}

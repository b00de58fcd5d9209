package main

// pastMutants make a report use letters that have changed since they were kept.
var pastMutants = []mutant{
	pastMutant("late-check-in-unseen", "a check-in that waited for days leaves an A in the reports",
		"events.go", "x.discard(day - reach)", "x.discard(day + reach)"),
	pastMutant("moved-note-unseen", "the days that a note has left stay excused in the reports",
		"events.go", "return min(since, before)", "return max(since, before)"),
	pastMutant("late-roll-unseen", "a roll call from paper leaves unknown letters in the reports",
		"events.go", " || d.Kind() == attendance.RollCallFact", ""),
	pastMutant("today-is-kept", "a pupil who never comes stays awaited in the reports",
		"index.go", "min(today-reach, days.Until)", "min(today+1, days.Until)"),
}

func pastMutant(name, breaks, file, old, broken string) mutant {
	return mutant{
		name: name, breaks: breaks, edits: []edit{{"school/register/past/" + file, old, broken}},
		pkgs: []string{"./school/register"}, run: "TestKeptLettersEqualFreshOnes",
	}
}

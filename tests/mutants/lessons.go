package main

// lessonMutants break the rules of lessons and of what teachers have seen.
var lessonMutants = []mutant{
	{
		name: "latecomer-skips", breaks: "a pupil on the way from the gate is accused of skipping a lesson",
		edits: []edit{{"attendance/lessonmark.go", "inRoom += walk", "inRoom += 0"}},
		pkgs:  []string{"./attendance"}, run: "TestMarkOfAMissingPupil|TestMarkDependsOn",
	},
	{
		name: "dead-gate-is-sure", breaks: "an absence in a lesson looks certain on a day without the gate",
		edits: []edit{{"school/lessons/marks.go", "ofDay.Code == attendance.Unknown", "ofDay.Code == 0"}},
		pkgs:  []string{"./tests/http"}, run: "TestAbsenceInAClassThatIsNotTakenIsUnsure",
	},
	{
		name: "lesson-entered-twice", breaks: "two phones store one lesson twice",
		edits: []edit{{"fsm/lesson.go", "case other.Repeats(slot):", "case other.Slot == slot:"}},
		pkgs:  fsmTests, run: "TestSecondLessonInASlot",
	},
	{
		name: "teacher-changes-any-lesson", breaks: "a teacher enters lessons in the name of another",
		edits: []edit{{"school/access/lessons.go", "l.TeacherID == s.Viewer.ID && s.HasLessons()", "s.HasLessons()"}},
		pkgs:  []string{"./tests/http"}, run: "TestPermissionsForLessons",
	},
	{
		name: "coach-has-school-days", breaks: "the head of a club reads and changes the school days of its pupils",
		edits: []edit{{"school/access/clubs.go", "days = days.Without(inClub)", "_ = inClub"}},
		pkgs:  []string{"./school/access"}, run: "TestHeadOfClubHasOnlyItsStaff",
	},
	{
		name: "club-changes-school-day", breaks: "the stored roll call of a club counts for the school day",
		edits: []edit{{"store/register.go", "f.WithoutClubs(f.Observations)", "f.Observations[:]"}},
		pkgs:  []string{"./httpapi/pages/lesson"}, run: "TestStoredRollCallOfAClubCountsOnlyInAMonthOfAnEarlierEdition",
	},
	{
		name: "tick-beats-note", breaks: "a sick note changes nothing after All present",
		edits: []edit{{"attendance/seen.go", "o.IsTick() && !leave.isWhole() &&", "o.IsTick() &&"}},
		pkgs:  []string{"./attendance"}, run: "TestFirstSighting",
	},
	{
		name: "dead-kiosk-gives-a", breaks: "half of the cards make the other half of a class absent",
		edits: []edit{{"attendance/turnout.go", "part > (all+3)/4", "part > all/2"}},
		pkgs:  []string{"./attendance"}, run: "TestGateHasWorked",
	},
	{
		name: "lesson-changes-signed-letter", breaks: "a lesson that is entered late changes a closed month",
		edits: []edit{{"fsm/observation.go", "err != nil || isClosed {", "err != nil || (isClosed && false) {"}},
		pkgs:  []string{"./fsm"}, run: "TestClosedMonthKeepsItsObservations",
	},
	{
		name: "closed-journal-recounted", breaks: "an upgrade changes the totals in a closed month's teaching journal",
		edits: []edit{{"school/reports/teaching/table.go", "m.Code = attendance.Unknown", "m.Unsure = false"}},
		pkgs:  promiseTests,
	},
}

package main

const notices = "school/parents/notices/"

// messageMutant returns a mistake that some tests of the messages to parents must find.
func messageMutant(name, breaks, run string, e edit) mutant {
	return mutant{name: name, breaks: breaks, edits: []edit{e}, pkgs: []string{"./" + notices}, run: run}
}

// messageMutants break the rules of the messages to parents.
var messageMutants = []mutant{
	messageMutant("unknown-is-told", "parents hear of an absence that has become unknown", "TestTraceAtTheGate",
		edit{notices + "plan.go", "return attendance.NotYet\n", "return attendance.Absent\n"}),
	messageMutant("few-cards-trusted", "an early miss is told although most cards are missing", "TestClassWithFewCards",
		edit{notices + "hold.go", "!pupil.gateWorked && t.hasCards()", "!pupil.gateWorked && false"}),
	messageMutant("classmates-forgotten", "an A that a classmate's card uncovers gets no message", "MakesAnAbsenceDue",
		edit{notices + "watch.go", "w.unknown[d] = true", "clear(w.unknown)"}),
	messageMutant("paper-in-silence", "an A from a roll on paper has no open item", "TestAbsenceThatArises",
		edit{notices + "watch.go", "if isRunning || w.recent.has(", "if isRunning && w.recent.has("}),
	messageMutant("old-message-retracted", "a message is retracted as unknown days later", "UntilItsSessionCloses",
		edit{notices + "plan.go", "p.now > closes && !p.isTakenBack", "p.now < 0 && !p.isTakenBack"}),
	messageMutant("gate-trusted", "a dead gate holds no message", "TestMornings",
		edit{notices + "hold.go", "if g.isUsedBy(t, hasHabits) {", "if g.isUsedBy(t, hasHabits) && false {"}),
	messageMutant("everything-held", "no message leaves by itself", "TestMornings",
		edit{notices + "hold.go", "if n.Overdue || pupil.isUnlisted {", "if true {"}),
	messageMutant("roll-ends-no-doubt", "a message stays held after the roll has missed the child", "TestMornings",
		edit{notices + "hold.go", "if !pupil.isConfirmed || pupil.mayBeOnTime {", "if true {"}),
	messageMutant("expired-in-silence", "a held message leaves the pages when it expires", "TestMornings",
		edit{notices + "status.go", "StatusFailed, StatusExpired, ", "StatusFailed, "}),
	messageMutant("error-is-no-delivery", "an error after the delivery repeats the message without end", "TestMornings",
		edit{"export/gateway/response.go", "return fault, ErrUnknown", "return fault, ErrUnavailable"}),
	messageMutant("fourth-copy", "a tap that is undone sends a message again after three unclear tries", "TestUnclear",
		edit{notices + "plan.go", "if !hasUsedItsTries(n) {", "if true {"}),
	messageMutant("number-is-outage", "one bad number makes the gateway look down", "TestUnclear",
		edit{notices + "pace.go", "if p.failures > 0 || (", "if true || ("}),
	messageMutant("stranger-written-to", "a number that was removed gets a retraction", "TestRemovedNumber",
		edit{notices + "plan.go", "if !slices.Contains(p.phones, key.Phone) {", "if false {"}),
	messageMutant("item-needs-a-restart", "an unsent message is no open item", "TestKeptOpenItems",
		edit{notices + "open.go", "x.add(stored...)", "x.add(stored[:0]...)"}),
	messageMutant("message-at-night", "a retraction wakes the parents", "TestRetractionWaits",
		edit{notices + "night.go", "if !waits {", "if !waits || true {"}),
}

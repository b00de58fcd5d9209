package register

// Restoring a backup loses what was recorded after the backup was made. This file contains the rules for a roll call in
// a session whose check-ins, notes or marks may have been lost in that way.
//
// A note is a report of sickness or leave. A teacher's phone keeps the roll call forms that it has sent, and resends
// them after a restore.

// resolvesDoubt reports whether saving the member as missing confirms an absence from before a restore. Such an absence
// is in doubt, because the member may have come in the time that was lost. A resent form confirms nothing, because its
// rows are as of the time at which the teacher saved them.
func (s Row) resolvesDoubt() bool {
	return s.Missing() && !s.onLeave && s.person.Facts.ResolvesDoubt(s.Session, s.person.now)
}

// Restate returns the answer to store for a row that the teacher left unchanged, if a restore has lost the check-in or
// the note that the row showed. Otherwise it returns Unknown. Lost check-ins and notes may never come back, whereas
// other teachers' marks are resent by their phones. s must come from [Answers.Read].
//
// For example, Ani checks in with her phone at 07:18. The form at 07:20 shows her as present and late, so saving it
// stores nothing about her. After a restore, the resent form is the only evidence that she came, and Restate returns
// Late.
func (s Row) Restate(shown OpenedRow) Answer {
	if !s.Missing() || s.HasCorrectedCode {
		return Unknown
	}
	if shown.Evidence.isCheckIn() {
		return s.restateArrival(shown)
	}
	if shown.Answer == Sick || shown.Answer == Excused {
		return shown.Answer
	}
	return Unknown
}

// restateArrival is Restate for a row with a check-in. A form from hadir 0.6.0 does not record whether the check-in was
// late, so it proves a punctual arrival only if it was saved before lateness began.
func (s Row) restateArrival(shown OpenedRow) Answer {
	if !shown.Answer.isThere() {
		return Unknown
	}
	if shown.Answer == Late || shown.Evidence == CheckedInLate {
		return Late
	}
	if shown.Evidence == CheckedInOnTime || s.answerOnArrival() == Present {
		return Present
	}
	return Unknown
}

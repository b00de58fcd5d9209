package attendance

import (
	"cmp"
	"slices"
)

// Staff may correct one session several times. For example, they first set the arrival to 06:55, and later the
// departure to 11:00. This file combines those corrections.
//
// A partial correction changes only the parts that it sets. A whole correction is an older form, which replaces all
// earlier whole corrections. NoTime is the corrected time that means "no arrival" or "no departure".

// Corrections is the combined effect of all corrections of one person's session.
type Corrections struct {
	Code     Code      // the corrected attendance code, such as Present; with 0, it is computed from the times
	Discards []Discard // the check-ins that do not count

	exists    bool          // the session has a correction
	in, out   correctedTime // the corrected arrival and departure
	codeAfter uint64        // number of the newest event when Code was corrected
}

// correctedTime is a corrected arrival or departure. Its time can be NoTime only if final is set, because a partial
// correction lists the discarded check-ins instead.
type correctedTime struct {
	Override
	after uint64 // number of the newest event when the correction was entered
	final bool   // it comes from a whole [Correction], so no later check-in changes it
}

// isTime reports whether o sets a time, as opposed to keeping or discarding the recorded time.
func (o Override) isTime() bool { return o.Set && o.At != NoTime }

// In returns the corrected arrival.
func (s Corrections) In() Override { return s.in.Override }

// Out returns the corrected departure.
func (s Corrections) Out() Override { return s.out.Override }

// Corrections returns the combined corrections of a session, applied in the order in which they were entered.
func (f *EvalInput) Corrections(day Day, session uint8) (s Corrections) {
	var partial []Correction
	for _, fact := range f.Entered {
		switch c, ok := fact.Content.(Correction); {
		case !ok || c.Day != day || c.Session != session:
		case c.IsPartial():
			partial = append(partial, c)
		default:
			// A whole correction replaces the earlier whole corrections. The partial corrections are applied to it
			// below.
			in, out := correctedTime{c.In, fact.Seq, true}, correctedTime{c.Out, fact.Seq, true}
			s = Corrections{Code: c.Code, exists: true, in: in, out: out, codeAfter: fact.Seq}
		}
	}
	slices.SortStableFunc(partial, func(a, b Correction) int { return cmp.Compare(a.After, b.After) })
	for _, c := range partial {
		s.apply(c)
	}
	return s
}

// apply applies c as a partial correction. A new arrival time also clears an earlier corrected code.
func (s *Corrections) apply(c Correction) {
	s.exists = true
	if c.Clears&CodePart != 0 || (c.In.isTime() && c.In != s.In()) {
		s.Code = 0
	}
	if c.Code != 0 {
		s.Code, s.codeAfter = c.Code, c.After
	}

	if c.Clears&DiscardsPart != 0 {
		s.Discards = nil
	}
	s.Discards = append(s.Discards, c.Discards...)
	s.in.apply(c.In, c.After, c.Clears&InPart != 0)
	s.out.apply(c.Out, c.After, c.Clears&OutPart != 0)
}

// apply updates t for a partial correction. o is the correction's value for this time, and clears reports whether the
// correction reverts an earlier corrected time.
func (t *correctedTime) apply(o Override, after uint64, clears bool) {
	switch {
	case o.isTime():
		*t = correctedTime{Override: o, after: after}
	case clears, o.Set && t.isTime():
		// If o is set here, it is NoTime. That value also removes an earlier corrected time.
		*t = correctedTime{}
	}
}

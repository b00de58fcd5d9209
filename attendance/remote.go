package attendance

import "slices"

// A user can check in by phone without being at school. Such a remote check-in still counts, but staff are shown that
// it is unconfirmed. For example, a pupil who checks in over the internet at 06:50 is present, and stays unconfirmed
// until the pupil scans a card or a teacher marks the pupil present.
//
// A gate code is a changing code on a screen at the school gate, which proves that the user was there. A [Sighting] is
// a check-in as the attendance rules see it. It is either a record, which was accepted, or a claim, which a phone made
// offline. A [Mark] is the result for one session.

// IsRemote reports whether the check-in came from the internet with neither a gate code nor a location inside the
// school.
func (e Evidence) IsRemote() bool { return e.FromOutside && !e.GateCode && e.Place != Inside }

// Remoteness is the reason to suspect that a check-in was made away from school, or 0 if there is none. It does not
// affect attendance codes.
type Remoteness uint8

// The kinds of remoteness.
const (
	OverInternet Remoteness = 1 // see [Evidence.IsRemote]
	OutsideArea  Remoteness = 2 // the phone's location is outside the school, and there is no gate code
)

// String returns the name of the kind; "" for none.
func (r Remoteness) String() string { return nameOf(remotenessNames, r) }

var remotenessNames = map[Remoteness]string{0: "", OverInternet: "remote", OutsideArea: "outside"}

// Remoteness returns the reason to suspect that the check-in was made away from school, or 0.
func (e Evidence) Remoteness() Remoteness {
	switch {
	case e.IsRemote():
		return OverInternet
	case e.Place == Outside && e.By.Kind == UserPrincipal && !e.GateCode:
		return OutsideArea
	}
	return 0
}

// IsBare reports whether the user sent their own check-in with neither a gate code nor a location inside the school.
func (e Evidence) IsBare(user uint64) bool {
	return e.By == Principal{UserPrincipal, user} && !e.GateCode && e.Place != Inside
}

// With returns x with Remoteness and IsBare set from the evidence of the user's check-in.
func (x Sighting) With(e Evidence, user uint64) Sighting {
	x.Remoteness, x.IsBare = e.Remoteness(), e.IsBare(user)
	return x
}

// Refutes reports whether x proves that the person is at school, despite another check-in with the remoteness r.
//
// A bare check-in (see [Evidence.IsBare]) that is not remote itself refutes OverInternet, because it came from the
// school's network. It does not refute OutsideArea, because the pupil may simply have turned location off.
func (x Sighting) Refutes(r Remoteness) bool {
	return x.Remoteness == 0 && (!x.IsBare || r == OverInternet)
}

// RemoteTimes contains the remoteness of the arrival and the departure of a [Mark].
type RemoteTimes struct {
	In, Out Remoteness

	// IsUnconfirmed is set if remote check-ins are the only evidence of the arrival. It is cleared by a check-in or
	// check-out that refutes them, by a teacher's present mark, or by a corrected code.
	IsUnconfirmed bool
}

// IsUnconfirmed reports whether the person is present or late by remote check-ins alone.
func (m Mark) IsUnconfirmed() bool {
	return m.Remote.IsUnconfirmed && m.Code.IsAttending()
}

// isConfirmed reports whether other evidence supports the arrival for session i, which has the remoteness r. Such
// evidence is a corrected code, a check-in that refutes r, or a teacher's present or late mark.
func (j *evaluator) isConfirmed(i int, r Remoteness, steps []step) bool {
	isAtSchool := func(x step) bool { return x.of.has(i) && x.Refutes(r) }
	return j.near[i].fix.Code != 0 || slices.ContainsFunc(steps, isAtSchool) ||
		slices.ContainsFunc(j.observed(i), Observed.IsTick)
}

// RemoteCheckIns returns the records and claims that may have been made away from school.
func (f *EvalInput) RemoteCheckIns() (all []Sighting) {
	for _, x := range f.Records {
		if x.Remoteness != 0 {
			all = append(all, x)
		}
	}
	for _, c := range f.Claims {
		if c.Remoteness != 0 {
			all = append(all, c.sighting(c.At))
		}
	}
	return all
}

// WithoutRemote returns a copy of f without the remote check-ins of the given kinds. It also removes an arrival that
// follows a remote arrival on the same day without refuting it; see [Sighting.Refutes].
func (f *EvalInput) WithoutRemote(kinds ...Kind) EvalInput {
	rest, remote := *f, f.RemoteCheckIns()
	if len(remote) == 0 {
		return rest
	}

	isRemote := func(x Sighting) bool {
		day, _ := f.Zone.Day(x.At)
		// x repeats r if both are arrivals, r is earlier on the same day, and x does not prove presence either.
		isRepeatOf := func(r Sighting) bool {
			return x.Kind == In && r.Kind == In && f.Zone.Start(day) <= r.At && r.At < x.At && !x.Refutes(r.Remoteness)
		}
		return slices.Contains(kinds, x.Kind) && (x.Remoteness != 0 || slices.ContainsFunc(remote, isRepeatOf))
	}
	rest.Records = slices.DeleteFunc(slices.Clone(f.Records), isRemote)
	rest.Claims = slices.DeleteFunc(slices.Clone(f.Claims), func(c Claim) bool { return isRemote(c.sighting(c.At)) })
	return rest
}

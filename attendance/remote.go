package attendance

import "slices"

// IsRemote reports whether a check-in has come from outside with nothing that proves its place.
func (e Evidence) IsRemote() bool { return e.FromOutside && !e.GateCode && e.Place != Inside }

// Remoteness is what suggests that a check-in was made away from school; 0 for nothing. It changes no letter.
type Remoteness uint8

// The kinds of remoteness.
const (
	OverInternet Remoteness = 1 // see [Evidence.IsRemote]
	OutsideArea  Remoteness = 2 // by the location of the phone, without a gate code
)

// String returns the name of the kind; "" for none.
func (r Remoteness) String() string { return nameOf(remotenessNames, r) }

var remotenessNames = map[Remoteness]string{0: "", OverInternet: "remote", OutsideArea: "outside"}

// Remoteness returns what suggests that the check-in was made away from school.
func (e Evidence) Remoteness() Remoteness {
	switch {
	case e.IsRemote():
		return OverInternet
	case e.Place == Outside && e.By.Kind == UserPrincipal && !e.GateCode:
		return OutsideArea
	}
	return 0
}

// IsBare reports whether a user has sent her own check-in without a gate code or a place inside.
func (e Evidence) IsBare(user uint64) bool {
	return e.By == Principal{UserPrincipal, user} && !e.GateCode && e.Place != Inside
}

// With returns the sighting of a user with what some evidence shows of its place.
func (x Sighting) With(e Evidence, user uint64) Sighting {
	x.Remoteness, x.IsBare = e.Remoteness(), e.IsBare(user)
	return x
}

// Refutes reports whether the sighting shows that a person is at school after a remote check-in. A bare one has come
// over the school's network if the other has come through a tunnel. Against a location it shows nothing: the pupil may
// only have turned the location off.
func (x Sighting) Refutes(r Remoteness) bool {
	return x.Remoteness == 0 && (!x.IsBare || r == OverInternet)
}

// RemoteTimes has the remoteness of the two times of a [Mark].
type RemoteTimes struct {
	In, Out Remoteness

	// IsUnconfirmed means that only remote check-ins show that the person has come. A check-in or a check-out that
	// refutes them, a teacher's tick or a corrected letter ends that.
	IsUnconfirmed bool
}

// IsUnconfirmed reports whether the person is present or late by remote check-ins alone.
func (m Mark) IsUnconfirmed() bool {
	return m.Remote.IsUnconfirmed && (m.Code == Present || m.Code == Late)
}

// isConfirmed reports whether more than remote check-ins speak about session i, whose arrival has a remoteness.
func (j *judge) isConfirmed(i int, r Remoteness, steps []step) bool {
	isAtSchool := func(x step) bool { return x.of.has(i) && x.Refutes(r) }
	return j.near[i].fix.Code != 0 || slices.ContainsFunc(steps, isAtSchool) ||
		slices.ContainsFunc(j.observed(i), Observed.IsTick)
}

// RemoteCheckIns returns the records and the claims that have a remoteness.
func (f *JudgeInput) RemoteCheckIns() (all []Sighting) {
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

// WithoutRemote returns the facts without the remote check-ins of some kinds. An arrival goes with an earlier remote
// one of its day that it does not refute.
func (f *JudgeInput) WithoutRemote(kinds ...Kind) JudgeInput {
	rest, remote := *f, f.RemoteCheckIns()
	if len(remote) == 0 {
		return rest
	}

	isRemote := func(x Sighting) bool {
		day, _ := f.Zone.Day(x.At)
		isRepeatOf := func(r Sighting) bool {
			return x.Kind == In && r.Kind == In && f.Zone.Start(day) <= r.At && r.At < x.At && !x.Refutes(r.Remoteness)
		}
		return slices.Contains(kinds, x.Kind) && (x.Remoteness != 0 || slices.ContainsFunc(remote, isRepeatOf))
	}
	rest.Records = slices.DeleteFunc(slices.Clone(f.Records), isRemote)
	rest.Claims = slices.DeleteFunc(slices.Clone(f.Claims), func(c Claim) bool { return isRemote(c.sighting(c.At)) })
	return rest
}

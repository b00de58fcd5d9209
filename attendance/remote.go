package attendance

import "slices"

// IsRemote reports whether a check-in has come from outside with nothing that proves its place.
func (e Evidence) IsRemote() bool { return e.FromOutside && !e.GateCode && e.Place != Inside }

// Remoteness is what suggests that a check-in was made away from school; 0 for nothing. It changes no letter.
type Remoteness uint8

// The kinds of remoteness.
const (
	OverInternet Remoteness = 1 // see [Evidence.IsRemote]
	OutsideArea  Remoteness = 2 // by the location of the phone
)

// String returns the name of the kind; "" for none.
func (r Remoteness) String() string { return nameOf(remotenessNames, r) }

var remotenessNames = map[Remoteness]string{0: "", OverInternet: "remote", OutsideArea: "outside"}

// Remoteness returns what suggests that the check-in was made away from school.
func (e Evidence) Remoteness() Remoteness {
	switch {
	case e.IsRemote():
		return OverInternet
	case e.Place == Outside && e.By.Kind == UserPrincipal:
		return OutsideArea
	}
	return 0
}

// RemoteTimes has the remoteness of the two times of a [Mark].
type RemoteTimes struct {
	In, Out Remoteness

	// IsUnconfirmed means that only remote check-ins show that the person has come. Another arrival, a teacher's tick
	// or a corrected letter ends that.
	IsUnconfirmed bool
}

func (x Sighting) isArrivalAtSchool() bool { return x.Kind == In && x.Remoteness == 0 }

// isConfirmed reports whether more than remote check-ins speak about session i.
func (j *judge) isConfirmed(i int, steps []step) bool {
	isAtSchool := func(x step) bool { return x.of.has(i) && x.isArrivalAtSchool() }
	return j.near[i].fix.Code != 0 || slices.ContainsFunc(steps, isAtSchool) ||
		slices.ContainsFunc(j.observed(i), Observed.IsTick)
}

// RemoteCheckIns returns the records and the claims that have a remoteness.
func (f *Facts) RemoteCheckIns() (all []Sighting) {
	for _, x := range f.Records {
		if x.Remoteness != 0 {
			all = append(all, x)
		}
	}
	for _, c := range f.Claims {
		if c.Remoteness != 0 {
			all = with(all, c, c.At)
		}
	}
	return all
}

// WithoutRemote returns the facts without the remote check-ins of some kinds.
func (f *Facts) WithoutRemote(kinds ...Kind) Facts {
	rest := *f
	if len(f.RemoteCheckIns()) == 0 {
		return rest
	}

	rest.Records = slices.DeleteFunc(slices.Clone(f.Records), func(x Sighting) bool {
		return x.Remoteness != 0 && slices.Contains(kinds, x.Kind)
	})
	rest.Claims = slices.DeleteFunc(slices.Clone(f.Claims), func(c Claim) bool {
		return c.Remoteness != 0 && slices.Contains(kinds, c.Kind)
	})
	return rest
}

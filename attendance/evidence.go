package attendance

// A pupil can check in by phone from home, or for a friend. hadir counts such a check-in, but keeps evidence that lets
// staff notice it: where the phone was, and whose phone it is.

// Placement is the result of comparing a check-in's location with the school's geofences ([Place]). The values are
// append-only.
type Placement uint8

// Placement values. The zero value means that the check-in has no location, or that the school has defined no place.
const (
	Inside    Placement = 1
	Outside   Placement = 2
	Uncertain Placement = 3 // the accuracy is larger than the distance to the edge
)

// String returns the name used in the API.
func (p Placement) String() string { return nameOf(placementNames, p) }

var placementNames = map[Placement]string{0: "unknown", Inside: "inside", Outside: "outside", Uncertain: "uncertain"}

// Evidence is the data that supports a person's presence at a check-in. It affects neither decisions nor attendance
// codes.
type Evidence struct {
	Place Placement
	Proof
	By Principal // sender of the check-in; a device may lack its id

	FromOutside bool // the check-in came from the internet, not from the school's network
}

// Proof is the evidence from the phone of a user's own check-in.
type Proof struct {
	GateCode   bool        // the check-in included the changing code that a screen at the school gate shows
	Phone      PhoneStatus // whether the user's usual phone signed the check-in
	SharedWith uint64      // if Phone is SharedPhone: another user of that phone
}

func (p *Proof) canon(c codec) {
	p.canonFields(c)
	c.requireExtension(*p != Proof{})
}

func (p *Proof) canonFields(c codec) { c.fields(&p.GateCode, (*uint8)(&p.Phone), &p.SharedWith) }

// IsDoubtful reports whether the check-in looks like cheating.
func (e Evidence) IsDoubtful() bool { return e.Place == Outside || e.Phone.IsDoubtful() }

// OtherUser returns the user who sent the check-in on behalf of subject, or 0 if no other user sent it.
func (e Evidence) OtherUser(subject uint64) uint64 {
	if e.By.Kind != UserPrincipal || e.By.ID == subject {
		return 0
	}
	return e.By.ID
}

// Evidence returns the evidence of an event about a check-in.
//
// The event with which staff decide a doubtful check-in keeps the original sender in Tap.SentBy. Events from before the
// command level PlaceLevel lack that field, so the reviewer appears as the sender.
func (e Event) Evidence() Evidence {
	tap, _ := e.Detail.(Tap)
	by := e.Principal
	switch {
	case tap.SentBy != Principal{}:
		by = tap.SentBy
	case tap.ByBadge() && by.Kind != DevicePrincipal:
		// The event lacks SentBy, but only a device can have read a card or a PIN.
		by = Principal{Kind: DevicePrincipal}
	}
	return Evidence{tap.Place, tap.Proof, by, tap.FromOutside}
}

// CoordinateDays is for how many days the coordinates of a check-in are kept by default; see [Params.LocationDays].
const CoordinateDays = 30

// EventRange is an inclusive range of event numbers. It records in which events the coordinates were erased.
type EventRange struct{ First, Last uint64 }

func (r EventRange) canon(c codec) Detail {
	c.fields(&r.First, &r.Last)
	return r
}

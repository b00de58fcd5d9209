package attendance

// A pupil could check in for a friend by signing in to the friend's account. To detect that, each browser signs its
// check-ins with a key of its own. This file tracks which phone each user normally uses, and flags the others.

// PhoneID is the hash of the public key that a browser signs its check-ins with; 0 for none.
type PhoneID uint64

// PhoneStatus is how the phone of a check-in relates to its user. The values are append-only.
type PhoneStatus uint8

// Phone statuses. The zero value means that the check-in is unsigned, and that the user has not recently used a phone
// of their own.
const (
	KnownPhone  PhoneStatus = 1 // the user's own phone: the first one used that was not shared
	NewPhone    PhoneStatus = 2 // the check-in was not signed by the user's own phone
	SharedPhone PhoneStatus = 3 // another user owns the phone, or has used it on that day
)

// String returns the name used in the API.
func (s PhoneStatus) String() string { return nameOf(phoneNames, s) }

// IsDoubtful reports whether the status is flagged.
func (s PhoneStatus) IsDoubtful() bool { return s == NewPhone || s == SharedPhone }

var phoneNames = map[PhoneStatus]string{0: "none", KnownPhone: "known", NewPhone: "new", SharedPhone: "shared"}

// PhoneDays is the number of days that a user's own phone must be unused before a new phone replaces it.
const PhoneDays = 7

// PhoneUse is the last day on which a user checked in with a phone.
type PhoneUse struct {
	ID  PhoneID
	Day Day
}

// Phones contains a user's own phone and the most recently used other phone. Either may be zero.
type Phones struct{ Own, Other PhoneUse }

// Holds reports whether the user owns a phone or has used it today. It is then shared for all other users.
func (p Phones) Holds(id PhoneID, today Day) bool {
	return p.Own.ID == id || p.Other == PhoneUse{id, today}
}

// OwnInUse reports whether the user's own phone was last used less than PhoneDays from today. The limit applies in both
// directions, because a wrong clock may have dated the last use in the future.
func (p Phones) OwnInUse(today Day) bool {
	return p.Own.ID != 0 && max(today-p.Own.Day, p.Own.Day-today) < PhoneDays
}

// Use returns the status of a check-in from the phone id, and the user's updated phones. shared is whether another user
// holds that phone; see [Phones.Holds].
func (p Phones) Use(id PhoneID, today Day, shared bool) (PhoneStatus, Phones) {
	status, use := KnownPhone, PhoneUse{id, today}
	switch {
	case shared:
		status = SharedPhone
	case p.Own.ID != id && p.Own.ID != 0:
		status = NewPhone
	}
	switch {
	case p.Own.ID == id:
		p.Own = use
	case shared || p.OwnInUse(today):
		// The user keeps their own phone, and this phone is only remembered as the last other phone.
		p.Other = use
	default:
		// The user has no own phone, or has not used it for PhoneDays. This phone becomes the user's own.
		p = Phones{Own: use}
	}
	return status, p
}

package attendance

// PhoneID is the hash of the public key that a browser signs its check-ins with; 0 for none.
type PhoneID uint64

// PhoneStatus is how the phone of a check-in relates to its user. The values are append-only.
type PhoneStatus uint8

// The statuses. The zero value means that the check-in has no signature, and its user no own phone in use.
const (
	KnownPhone  PhoneStatus = 1 // the user's own, which is the first that was not shared
	NewPhone    PhoneStatus = 2 // the user's own phone has not signed it
	SharedPhone PhoneStatus = 3 // another user owns the phone, or has used it on that day
)

// String returns the name used in the API.
func (s PhoneStatus) String() string { return nameOf(phoneNames, s) }

// IsDoubtful reports whether the status is flagged.
func (s PhoneStatus) IsDoubtful() bool { return s == NewPhone || s == SharedPhone }

var phoneNames = map[PhoneStatus]string{0: "none", KnownPhone: "known", NewPhone: "new", SharedPhone: "shared"}

// PhoneDays is after how many days without use a new phone replaces a user's own.
const PhoneDays = 7

// PhoneUse is the last day on which a user checked in with a phone.
type PhoneUse struct {
	ID  PhoneID
	Day Day
}

// Phones are the user's own phone and the last other one; zero for none.
type Phones struct{ Own, Other PhoneUse }

// Holds reports whether the user owns a phone or has used it today. It is then shared for all other users.
func (p Phones) Holds(id PhoneID, today Day) bool {
	return p.Own.ID == id || p.Other == PhoneUse{id, today}
}

// OwnInUse reports whether the user has recently checked in with an own phone. The days ahead are bounded, too, because
// a clock may have been wrong.
func (p Phones) OwnInUse(today Day) bool {
	return p.Own.ID != 0 && max(today-p.Own.Day, p.Own.Day-today) < PhoneDays
}

// Use returns the status of a check-in with a phone, and the phones after it. shared is whether another user holds
// that phone.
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
		p.Other = use
	default:
		p = Phones{Own: use}
	}
	return status, p
}

package attendance

import "crypto/sha256"

// A client that gets no response sends its request again with the same idempotency key, and must get the first
// decision. A different request under that key must be refused. To tell the two apart, the state machine stores a hash
// of the command's body with the key. This file defines that hash, and the fields that it covers.

// BodyHash is the part of a SHA-256 hash that is stored with an idempotency key.
type BodyHash [16]byte

// BodyHash returns the hash that detects the reuse of an idempotency key for a different request. It covers the
// operation and the fields that the client chose. Fields that the receiving node adds (time of receipt, salted password
// hashes, generated secrets) are excluded, so that a retry has the same hash.
func (c Command) BodyHash() BodyHash {
	w := NewWriter(make([]byte, 0, 128))
	w.String("hadir-body-1")
	w.Uint(uint64(c.Body.Op()))
	c.Body.canon(codec{w: w})
	sum := sha256.Sum256(w.Data())
	return BodyHash(sum[:16])
}

// WithOfflineFlipped returns a check-in with the opposite value of CheckIn.Offline, and any other command unchanged. A
// client sets that flag when a check-in has waited for long, so the copies of one check-in may differ in it.
func (c Command) WithOfflineFlipped() Command {
	if b, ok := c.Body.(CheckIn); ok {
		b.Offline = !b.Offline
		c.Body = b
	}
	return c
}

// IsCopyOf reports whether two commands with the same idempotency key are the same request.
func (c Command) IsCopyOf(other Command) bool {
	hash := other.BodyHash()
	return c.BodyHash() == hash || c.WithOfflineFlipped().BodyHash() == hash
}

// The canon methods of command bodies write the input of [Command.BodyHash]. A field that a later release added is
// written only if it is set, so that a retry of an older request still has the same hash after an upgrade.

func (b CheckIn) canon(c codec) {
	if b.BySchedule {
		// The schedule decides between arrival and departure. Kind is only an estimate, which may differ in a retry.
		b.Kind = 0
	}
	c.fields(&b.UserID, (*uint8)(&b.Kind))
	b.Location.canon(c)
	c.fields(&b.ClientTime, &b.Offline)
	if b.Badge.Value != "" {
		// The badge is the card number or PIN that a device has read. It is empty after an erasure of personal data.
		c.fields(&b.Badge.Value)
	}
}

func (b Resolve) canon(c codec) {
	c.fields(&b.Seq, &b.Accept, &b.Note)
	if b.At != 0 {
		c.fields(&b.At)
	}
}

// These tags precede the days in the hash of a [PutUser]. No identifier has such a kind.
const (
	lastDayTag     = 256
	activeSinceTag = 257
)

func (b PutUser) canon(c codec) {
	c.fields(&b.UserID, &b.Name, &b.Email, (*uint8)(&b.Role))
	if b.Active == nil && b.UserID != 0 {
		c.w.Uint(2) // This means "unchanged"; 0 and 1 are false and true.
	} else {
		c.w.Bool(b.Active != nil && *b.Active)
	}
	if b.extended() {
		// The command sets a field that the first release lacked.
		c.fields((*uint8)(&b.Sex))
	}
	for _, id := range b.Identifiers {
		c.fields((*uint8)(&id.Kind), &id.Value)
	}
	if b.LastDay != nil {
		c.w.Uint(lastDayTag)
		c.fields((*int32)(b.LastDay))
	}
	if b.ActiveSince != 0 {
		c.w.Uint(activeSinceTag)
		c.fields((*int32)(&b.ActiveSince))
	}
	if b.Nickname != nil {
		c.w.Uint(0) // No identifier has kind 0, so a nickname cannot hash like an identifier.
		c.fields(b.Nickname)
	}
	if b.NonTeaching != nil { // This single byte cannot be mistaken for an identifier, which takes at least two.
		c.fields(b.NonTeaching)
	}
}

func (b Promote) canon(c codec) {
	c.fields(&b.From, &b.To, (*int32)(&b.On), &b.Except)
	if b.Once {
		c.fields(&b.Once)
	}
}

func (b Join) canon(c codec) {
	b.Change().canon(c)
	if b.KeepsClasses {
		c.fields(&b.KeepsClasses)
	}
}

func (b UndoPromotion) canon(c codec) { c.fields(&b.From) }
func (BeginDay) canon(codec)          {}

func (b ListSignIn) canon(c codec) { SignInEnd{b.UserID, b.ID}.canon(c) }
func (b EndSignIn) canon(c codec)  { SignInEnd{b.UserID, b.ID}.canon(c) }

func (b PutGroup) canon(c codec) {
	c.fields(&b.GroupID, &b.Name, (*uint8)(&b.Kind), &b.AddMembers, &b.RemoveMembers, &b.AddTeachers, &b.RemoveTeachers)
}

func (b DeactivateUser) canon(c codec)  { c.fields(&b.UserID) }
func (b EraseUser) canon(c codec)       { c.fields(&b.UserID) }
func (b SetPassword) canon(c codec)     { c.fields(&b.UserID) }
func (b DeleteGroup) canon(c codec)     { c.fields(&b.GroupID) }
func (b SetParams) canon(c codec)       { b.Params.canon(c) }
func (b SetClock) canon(c codec)        { c.fields(&b.Clock) }
func (b SetLevel) canon(c codec)        { c.fields(&b.Level) }
func (b RotateSecret) canon(c codec)    { c.fields(&b.Name, &b.DropPrevious) }
func (b BumpSignInEpoch) canon(c codec) { c.fields(&b.UserID) }
func (b PutWatermark) canon(c codec)    { c.fields(&b.Target, &b.Seq, &b.Retired) }
func (b Prune) canon(c codec)           { c.fields(&b.Floor, &b.ThroughSeq) }
func (b RevokeToken) canon(c codec)     { c.fields(&b.TokenID) }
func (b Audit) canon(c codec)           { c.fields(&b.Action, &b.Subject, &b.Note) }

func (b PutToken) canon(c codec) {
	c.fields(&b.TokenID, &b.Name, &b.Groups)
	if b.Scope != CheckInScope {
		c.fields((*uint8)(&b.Scope))
	}
	if b.Serial != "" || b.OwnDirection {
		c.fields(&b.Serial, &b.OwnDirection)
	}
}

func (b Verify) canon(c codec) {
	c.w.Uint(b.Seq)
	c.w.Bytes(b.Hash[:])
}

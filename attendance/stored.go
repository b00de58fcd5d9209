package attendance

import "cmp"

// This file defines the stored form of users, groups, parameters, tokens and secrets, in the canonical encoding of
// canon.go. Each canon method lists the fields of its type once, and both writes and reads them. A new field needs a
// new version of the layout, so that the values that are already stored keep their bytes; see codec.layout.

// canon writes or reads the coordinates, or the reason why they are missing. Coordinates are personal data, so a
// location reads as unknown once they were erased from its event.
func (l *Location) canon(c codec) {
	c.fields(&l.Known)
	if l.Known {
		c.personalFields(&l.LatE7, &l.LonE7, &l.AccuracyCM)
		l.Known = !c.erased()
	} else {
		c.fields((*uint8)(&l.Error))
	}
}

func (p *Principal) canon(c codec) { c.fields((*uint8)(&p.Kind), &p.ID) }

func (p *Params) canon(c codec) {
	// Each of the versions 2 to 6 appends one more parameter.
	version := c.layout(p.School != "", p.KeepYears != 0, p.NoRequests, p.CoordinateDays != 0, p.CountsFrom != 0)
	c.fields(&p.Window, &p.Skew, &p.Deferral, &p.KeyRetention, &p.ExportMargin, &p.Zone.Name)
	items(c, &p.Zone.Changes, MaxZoneChanges, func(z *ZoneChange, c codec) { c.fields(&z.From, &z.OffsetS) })
	switch version {
	case 2:
		c.fields(&p.School)
		c.requireExtension(p.School != "")
	case 3:
		c.fields(&p.School, &p.KeepYears)
		c.requireExtension(p.KeepYears != 0)
	case 4:
		c.fields(&p.School, &p.KeepYears, &p.NoRequests)
		c.requireExtension(p.NoRequests)
	case 5:
		c.fields(&p.School, &p.KeepYears, &p.NoRequests, &p.CoordinateDays)
		c.requireExtension(p.CoordinateDays != 0)
	case 6:
		c.fields(&p.School, &p.KeepYears, &p.NoRequests, &p.CoordinateDays, (*int32)(&p.CountsFrom))
		c.requireExtension(p.CountsFrom != 0)
	}
}

// Encode returns the stored form of the parameters.
func (p Params) Encode() []byte { return encode(p.canon) }

// DecodeParams reads what Encode wrote.
func DecodeParams(b []byte) (Params, error) { return decode(b, (*Params).canon) }

// canon writes or reads the user. The versions of the layout are:
//
//   - 1: the basic fields, from ID to UpdatedAt.
//   - 2: adds the sex and the identifiers, such as the pupil's number (NIS) and the card number.
//   - 3: an erased user, who has only the fields of version 1.
//   - 4: version 2 and the code of a printed card.
//   - 5: version 4, for a user with NonTeaching. The version itself stores that flag.
//   - 6: version 4, the nickname and NonTeaching.
//   - 7: version 6 and the last day.
//   - 8: version 6 and the held last day.
//   - 9: a removed user: version 6 and Erased.
//
// In an event whose personal data was erased (c.erased), the appended fields may all be empty.
func (u *User) canon(c codec) {
	hasDetails := func() bool {
		return u.Sex != 0 || cmp.Or(u.Login, u.NIS, u.NISN, u.NIP, u.Card, u.MachinePIN, u.Dapodik) != ""
	}
	version := c.layout(
		hasDetails(), u.Erased, u.PrintedCard != "", u.NonTeaching, u.Nickname != "",
		u.LastDay != 0, u.HeldLastDay != 0, u.Removed,
	)
	if c.r != nil {
		u.Erased, u.Removed = version == 3, version == removedLayout
	}
	c.fields(&u.ID)
	c.personalFields(&u.Name, &u.Email)
	c.fields((*uint8)(&u.Role), &u.Active, &u.SignInEpoch, &u.CreatedAt, &u.UpdatedAt)
	if version == 2 || version >= 4 {
		c.personalFields((*uint8)(&u.Sex), &u.Login, &u.NIS, &u.NISN, &u.NIP, &u.Card, &u.MachinePIN, &u.Dapodik)
	}
	switch version {
	case 2:
		c.requireExtension(hasDetails() || c.erased())
	case 4:
		c.personalFields(&u.PrintedCard)
		c.requireExtension(u.PrintedCard != "" || c.erased())
	case 5:
		c.personalFields(&u.PrintedCard)
		u.NonTeaching = true
	case 6:
		c.personalFields(&u.PrintedCard, &u.Nickname)
		c.fields(&u.NonTeaching)
		c.requireExtension(u.Nickname != "" || c.erased())
	case 7:
		c.personalFields(&u.PrintedCard, &u.Nickname)
		c.fields(&u.NonTeaching, (*int32)(&u.LastDay))
		c.requireExtension(u.LastDay != 0)
	case 8:
		c.personalFields(&u.PrintedCard, &u.Nickname)
		c.fields(&u.NonTeaching, (*int32)(&u.HeldLastDay))
		c.requireExtension(u.HeldLastDay != 0)
	case removedLayout:
		c.personalFields(&u.PrintedCard, &u.Nickname)
		c.fields(&u.NonTeaching, &u.Erased)
	}
}

// removedLayout is the version of a removed user.
const removedLayout = 9

// IsRemovedUser reports whether b encodes a removed user. It reads only the version.
func IsRemovedUser(b []byte) bool { return len(b) > 0 && b[0] == removedLayout }

// Encode returns the stored form of the user.
func (u User) Encode() []byte { return encode(u.canon) }

// DecodeUser reads what Encode wrote.
func DecodeUser(b []byte) (User, error) { return decode(b, (*User).canon) }

// DecodeRole reads only the role from an encoded user. It does not allocate.
func DecodeRole(b []byte) (Role, error) {
	r := Reader{b: b}
	r.Uint() // version
	r.Uint() // id
	r.take() // name
	r.take() // email
	return Role(r.Uint8()), r.err
}

func (g *Group) canon(c codec) {
	c.version()
	c.fields(&g.ID)
	c.personalFields(&g.Name)
	c.fields((*uint8)(&g.Kind), &g.Members, &g.Teachers, &g.CreatedAt, &g.UpdatedAt)
}

// Encode returns the stored form of the group.
func (g Group) Encode() []byte { return encode(g.canon) }

// DecodeGroup reads what Encode wrote.
func DecodeGroup(b []byte) (Group, error) { return decode(b, (*Group).canon) }

func (p *Promotion) fields() []any { return []any{&p.From, &p.To, (*int32)(&p.On), &p.Users} }

// Encode returns the stored form of the promotion.
func (p Promotion) Encode() []byte { return EncodeRow(p.fields()...) }

// DecodePromotion reads what Encode wrote.
func DecodePromotion(b []byte) (p Promotion, err error) {
	err = DecodeRow(b, p.fields()...)
	return p, err
}

// canon writes or reads the token. Its scope is what the holder may do, and determines which fields follow. A token
// that only checks people in keeps layout 1.
func (t *Token) canon(c codec) {
	hash := t.Hash[:]
	extended := c.layout(t.Scope != CheckInScope) == 2
	c.fields(&t.ID, &t.Name, &hash)
	if len(hash) == len(t.Hash) {
		t.Hash = [32]byte(hash)
	} else {
		c.r.fail("token hash has the wrong length")
	}
	c.fields(&t.Groups, &t.Revoked, &t.CreatedAt, &t.UpdatedAt)
	if extended {
		c.fields((*uint8)(&t.Scope), &t.PairBy, &t.SetBack)
		c.requireExtension(t.Scope != CheckInScope)
	}
	if t.Scope == MachineScope {
		c.fields(&t.Serial, &t.OwnDirection, t.Salt[:])
	}
	if t.Scope == APIScope {
		c.fields(&t.Owner)
	}
}

// Encode returns the stored form of the token.
func (t Token) Encode() []byte { return encode(t.canon) }

// DecodeToken reads what Encode wrote.
func DecodeToken(b []byte) (Token, error) { return decode(b, (*Token).canon) }

func (s *Secret) canon(c codec) {
	c.version()
	c.fields(&s.Name, &s.ID, &s.Value, &s.Previous, &s.At)
}

// Encode returns the stored form of the secret.
func (s Secret) Encode() []byte { return encode(s.canon) }

// DecodeSecret reads what Encode wrote.
func DecodeSecret(b []byte) (Secret, error) { return decode(b, (*Secret).canon) }

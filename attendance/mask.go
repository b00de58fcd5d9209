package attendance

import "strings"

const (
	// mask replaces a whole PIN, or all but the last cardEnd digits of a card number. Its length is fixed, so it does
	// not reveal the length of the value.
	mask    = "******"
	cardEnd = 4
)

// Masked returns the identifier in a form that cannot be used to check in: a card as ******7489, and a PIN as ******.
// Other kinds and empty identifiers are returned unchanged.
func (id Identifier) Masked() Identifier {
	switch {
	case id.Value == "":
	case id.Kind == Card:
		id.Value = mask + id.Value[max(0, len(id.Value)-cardEnd):]
	case id.Kind == MachinePIN:
		id.Value = mask
	}
	return id
}

// IsMasked reports whether the identifier has the form of a masked card or PIN.
func (id Identifier) IsMasked() bool {
	return (id.Kind == Card || id.Kind == MachinePIN) && strings.HasPrefix(id.Value, mask)
}

// Masked returns the user with card and PIN as [Identifier.Masked] returns them.
func (u User) Masked() User {
	u.Card = Identifier{Card, u.Card}.Masked().Value
	u.MachinePIN = Identifier{MachinePIN, u.MachinePIN}.Masked().Value
	return u
}

package people

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// An identifier is a value that belongs to one user only: an email address, a user name, a card, a PIN on an attendance
// machine, or an official number such as the NIS, a pupil's number at the school. This file reads identifiers from
// requests, and explains a conflict with another user.

// SetIdentifier parses an identifier as a person wrote it, and adds it to a command. An empty text removes the
// identifier. An invalid text is recorded as an error of in. A masked value, such as ******7489, is added as it is, and
// ChangeUser or CreateUser checks it later.
func SetIdentifier(in *input.Body, b *attendance.PutUser, kind attendance.IdentifierKind, text string) {
	// Valid with an error: an empty text removes the identifier, and a masked one stays in the command.
	id, err := attendance.ParseIdentifier(kind, text)
	if text != "" && !id.IsMasked() {
		in.Check(err)
	}
	b.SetIdentifier(id)
}

// withoutMasked removes the masked card and PIN from a command. An API client may read a user, whose card appears as
// ******7489, and send that user back. It returns a problem if a masked value differs from u's, because such a value
// cannot be stored.
func withoutMasked(b attendance.PutUser, u attendance.User) (attendance.PutUser, error) {
	for _, id := range b.Identifiers {
		if id.IsMasked() && !u.Masked().Has(id) {
			return b, problem.InvalidField(id.Kind.String(), invalid.Masked)
		}
	}

	b.Identifiers = slices.DeleteFunc(slices.Clone(b.Identifiers), attendance.Identifier.IsMasked)
	return b, nil
}

// ReadIdentifier reads the field value as a user's identifier of a kind. The caller ends with in.Done.
func ReadIdentifier(in *input.Body, user uint64, kind attendance.IdentifierKind) attendance.PutUser {
	b := attendance.PutUser{UserID: user}
	text, _ := in.Text("value", attendance.MaxEmail)
	in.Require("value", text != "")
	SetIdentifier(in, &b, kind, text)
	return b
}

// RemoveIdentifier removes a user's identifier of a kind.
func RemoveIdentifier(
	ctx context.Context, c *access.Caller, key string, user uint64, kind attendance.IdentifierKind,
) error {
	b := attendance.PutUser{UserID: user, Identifiers: []attendance.Identifier{{Kind: kind}}}
	_, err := ChangeUser(ctx, c, key, b)
	return err
}

// readIdentifiers adds the fields email and identifiers to a command.
func readIdentifiers(in *input.Body, b *attendance.PutUser) {
	seen := make(map[attendance.IdentifierKind]bool)
	if text, ok := in.Text("email", attendance.MaxEmail); ok {
		seen[attendance.Email] = true
		SetIdentifier(in, b, attendance.Email, text)
	}
	raw, ok := in.Raw("identifiers")
	if !ok {
		return
	}
	var items []struct {
		Kind  string
		Value *string
	}
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.DisallowUnknownFields()
	if decoder.Decode(&items) != nil {
		in.Wrong("identifiers", invalid.Malformed)
		return
	}
	for _, item := range items {
		kind, known := attendance.ParseIdentifierKind(item.Kind)
		if !known || seen[kind] || item.Value == nil {
			in.Wrong("identifiers", invalid.BadItem)
			return
		}
		seen[kind] = true
		SetIdentifier(in, b, kind, *item.Value)
	}
}

// queryIdentifier reads the parameter identifier, such as nis:12345. It returns the zero value without one.
func queryIdentifier(q *input.Query) attendance.Identifier {
	if !q.Has("identifier") {
		return attendance.Identifier{}
	}
	name, text, _ := strings.Cut(q.Text("identifier"), ":")
	kind, known := attendance.ParseIdentifierKind(name)
	id, err := attendance.ParseIdentifier(kind, text)
	if !known || err != nil {
		q.Wrong("identifier", invalid.Malformed)
	}
	return id
}

// TakenError reports that an identifier belongs to another user. It is used as the cause of a problem.
type TakenError struct {
	Kind  attendance.IdentifierKind // the kind of the identifier in the refused command
	Owner uint64                    // the id of the user who has it
	Name  string                    // the owner's name; "" if the caller may not see the owner
}

// Error implements error.
func (e TakenError) Error() string { return fmt.Sprintf("the %s belongs to user %d", e.Kind, e.Owner) }

// takenFrom returns the error for an identifier of owner. The front desk, which links cards, sees the pupils of today.
func takenFrom(s *access.Scope, kind attendance.IdentifierKind, owner attendance.User) TakenError {
	e := TakenError{Kind: kind, Owner: owner.ID}
	if s.ToView(s.Today().Only()).Sees(owner.ID) {
		e.Name = s.NameInClass(owner.ID, owner.Name)
	}
	return e
}

// putUser proposes a command. If an identifier is taken and this node finds its owner, the problem wraps a TakenError.
func putUser(ctx context.Context, c *access.Caller, key string, b attendance.PutUser) (cluster.Result, error) {
	result, err := c.Change(ctx, key, b)
	if !problem.IsCode(err, problem.CodeIdentifierTaken) && !problem.IsCode(err, problem.CodeEmailTaken) {
		return result, err
	}

	// The refusal does not name the identifier or its owner. Look them up in a state that includes the refusal.
	p := problem.Of(err)
	var taken error
	_, err = c.Read(ctx, cluster.Read{MinIndex: c.Trace().Index}, func(s *access.Scope) error {
		u := b.Apply(attendance.User{ID: b.UserID})
		kind := unchecked.Tx(s).Taken(u)
		if kind == 0 {
			return nil
		}
		if p.Code == problem.CodeIdentifierTaken { // The other code already names its field.
			p.Fields = []invalid.Field{invalid.New(kind.String(), invalid.Taken)}
		}
		owner, err := unchecked.Tx(s).Holder(attendance.Identifier{Kind: kind, Value: u.Identifier(kind)})
		if err != nil {
			return err
		}
		taken = takenFrom(s, kind, owner)
		return nil
	})
	return result, p.Because(cmp.Or(err, taken))
}

// Mention returns a text that Match resolves to this user alone.
func Mention(u attendance.User) string { return cmp.Or(u.SignInName(), fmt.Sprint("#", u.ID)) }

// SharedPINs returns the sets of users whom an attendance machine cannot tell apart by their PINs.
func SharedPINs(s *access.Scope) ([][]uint64, error) {
	if err := s.NeedEveryone(); err != nil {
		return nil, err
	}
	return unchecked.Tx(s).SharedPINs(), nil
}

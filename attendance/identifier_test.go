package attendance

import (
	"errors"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance/invalid"
)

func TestParseIdentifier(t *testing.T) {
	for _, tt := range []struct {
		kind       IdentifierKind
		text, want string
		wrong      invalid.Code
	}{
		{kind: NIS, text: "0123/456.066", want: "0123/456.066"},
		{kind: NIP, text: "19850101 201001 1 001", want: "198501012010011001"},
		{kind: Card, text: "563537489", want: "0563537489"},
		{kind: Card, text: "21 96 E6 51", want: "0563537489"},
		{kind: Card, text: "0x10", want: "0000000016"},
		{kind: Card, text: "04 A1 B2 C3 D4 5E 80", want: "0x04a1b2c3d45e80"},
		{kind: Card, text: "00:00:00:10", want: "0000000016"},
		{kind: Card, text: "188, 24910", want: "0012345678"},
		{kind: Card, text: "4294967296", wrong: invalid.NotCard},
		{kind: Login, text: "ani lestari", wrong: invalid.NotWord},
		{kind: Login, text: "änï", wrong: invalid.NotWord},
		{kind: NIS, text: " ", wrong: invalid.Missing},
		{kind: NIS, text: strings.Repeat("1", MaxIdentifier+1), wrong: invalid.TooLong},
		{kind: Email, text: "ani", wrong: invalid.Email},
	} {
		id, err := ParseIdentifier(tt.kind, tt.text)
		field, _ := errors.AsType[invalid.Field](err)
		if field.Code != tt.wrong || (err == nil && id.Value != tt.want) {
			t.Errorf("%s %q: %q, %v", tt.kind, tt.text, id.Value, err)
		}
	}
}

func TestNoLoginHasTheKeyOfAKindThatDoesNotSignIn(t *testing.T) {
	for _, kind := range []IdentifierKind{Card, MachinePIN, Dapodik} {
		id := Identifier{kind, "0563537489"}
		for _, login := range []Identifier{ParseLogin(id.Value), ParseLogin(id.Key()), {Login, id.Key()}} {
			if login.Key() == id.Key() {
				t.Errorf("%v has the key of %v", login, id)
			}
		}
	}
}

func TestIdentifiersOfAnEventCanBeErased(t *testing.T) {
	e := Event{Type: UserCreated, Salt: Salt{1}, Detail: UserChange{User: identifiedUser}}
	got, err := DecodeEvent(Erase(e.Encode()))
	if err != nil || got.Detail != (UserChange{User: User{ID: identifiedUser.ID}}) {
		t.Errorf("%+v, %v", got.Detail, err)
	}
}

package attendance

import (
	"errors"
	"testing"

	"github.com/hadir-school/hadir/attendance/invalid"
)

func TestMaskedBadgesAreNoIdentifiers(t *testing.T) {
	for id, want := range map[Identifier]string{
		{Card, "0563537489"}:       "******7489",
		{Card, "0x04A1B2C3D4E5F6"}: "******E5F6",
		{MachinePIN, "7"}:          "******",
		{MachinePIN, "66551"}:      "******",
	} {
		masked := id.Masked()
		if masked.Value != want || id.IsMasked() || masked.Masked() != masked {
			t.Errorf("%v is masked as %v, want %s", id, masked, want)
		}

		var wrong invalid.Field
		if _, err := ParseIdentifier(id.Kind, want); !errors.As(err, &wrong) || wrong.Code != invalid.Masked {
			t.Errorf("parsing %s returns %v", want, err)
		}
	}
}

func TestMaskKeepsOtherIdentifiers(t *testing.T) {
	u := User{Login: "******", NIS: "12345"}
	if got := u.Masked(); got != u || (Identifier{Login, u.Login}).IsMasked() {
		t.Errorf("got %+v, want %+v", got, u)
	}
}

package attendance

import (
	"bytes"
	"reflect"
	"testing"
)

// Erasing personal data leaves none in the stored event, and does not change the chain hash.
func TestPersonalDataCanBeErased(t *testing.T) {
	words := []string{"Siti", "sekolah.id", "gerbang", "XII IPA 1", "gate", "by hand", "demam", "kartu", "hilang"}
	found := 0
	for _, ex := range examples() {
		e, ok := ex.value.(Event)
		if !ok || e.Salt == (Salt{}) {
			continue
		}
		t.Run(ex.name, func(t *testing.T) {
			stored := e.Encode()
			erased := Erase(stored)
			if Chain(Hash{7}, stored) != Chain(Hash{7}, erased) {
				t.Error("the chain hash has changed")
			}
			if again := Erase(erased); !bytes.Equal(again, erased) {
				t.Errorf("erased twice: %x, then %x", erased, again)
			}
			for _, word := range words {
				if bytes.Contains(stored, []byte(word)) {
					found++
				}
				if bytes.Contains(erased, []byte(word)) {
					t.Errorf("%q is left", word)
				}
			}
			got, err := DecodeEvent(erased)
			if err != nil {
				t.Fatal(err)
			}
			want := e
			want.Salt = Salt{}
			switch d := e.Detail.(type) {
			case Tap:
				if d.Location.Known {
					d.Location = Location{}
				}
				d.Note = ""
				want.Detail = d
			case UserChange:
				d.User.Name, d.User.Email = "", ""
				want.Detail = d
			case GroupChange:
				d.Group.Name = ""
				want.Detail = d
			case TokenChange:
				d.Name = ""
				want.Detail = d
			case Fact:
				want.Detail = d.Erase()
			case UndoStep:
				d.Reason = ""
				want.Detail = d
			case AuditNote:
				want.Detail = AuditNote{Action: d.Action}
			}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("erased event is\n%+v, want\n%+v", got, want)
			}
		})
	}
	if found == 0 {
		t.Error("no example has personal data")
	}
}

// The hash that remains says nothing: it depends on a salt that differs for each event.
func TestErasedDataCannotBeGuessed(t *testing.T) {
	e := Event{Seq: 1, Type: AuditNoted, Detail: AuditNote{Action: "a", Subject: "Siti"}}
	seen := map[string]bool{}
	for _, salt := range []Salt{Salt{1}.Of(1), Salt{1}.Of(2), Salt{2}.Of(1)} {
		e.Salt = salt
		seen[string(Erase(e.Encode()))] = true
	}
	if len(seen) != 3 {
		t.Errorf("%d different hashes of one text under three salts", len(seen))
	}
	if (Salt{}).Of(1) != (Salt{}) {
		t.Error("an entry without a salt has events with one")
	}
}

package checkin_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

func TestLongNumberOfARemovedPupilStaysABarcode(t *testing.T) {
	t.Parallel()
	const number, other = "0091234567", "0097654321"
	s := schooltest.New(t)
	s.Do(attendance.PutItem{Name: attendance.BarcodesItem, Value: []byte("true")})
	pupil := s.AddUser("Ani", attendance.Student)
	nisn := attendance.Identifier{Kind: attendance.NISN, Value: number}
	s.Do(attendance.PutUser{UserID: pupil, Identifiers: []attendance.Identifier{nisn}})
	s.Do(attendance.RemoveUser{UserID: pupil})

	for text, want := range map[string]attendance.IdentifierKind{number: attendance.Barcode, other: attendance.Card} {
		card, err := attendance.Decimal.Parse(text)
		s.Must(err)
		s.Must(s.State.View(func(tx *store.ReadTx) error {
			badge, err := checkin.BadgeOf(tx, text, card)
			if err != nil {
				return err
			}
			if badge.Kind != want {
				t.Errorf("%s is read as a %v, want a %v", text, badge.Kind, want)
			}
			return nil
		}))
	}
}

package admin_test

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/site/admin"
)

func TestProposedCorrectionAsksAboutATimeThatTheServerHasGiven(t *testing.T) {
	t.Parallel()
	const ahead = 12 * attendance.MinuteMillis
	s := schooltest.New(t)
	head := s.AddUser("Sari", attendance.Admin)
	ani, budi := s.AddUser("Ani", attendance.Student), s.AddUser("Budi", attendance.Student)
	gate := s.Do(attendance.PutToken{Name: "Gate", Hash: make([]byte, 32)}).ID
	offer := attendance.TimeCorrection{First: s.Meta().Seq + 1, State: attendance.TimeCorrectionOffered}
	offer.From = s.Now()
	wantEarliest := func(want attendance.Millis) {
		t.Helper()
		offer.Last, offer.Until = s.Meta().Seq, s.Now()+1
		s.Do(attendance.PutTimeCorrection{TimeCorrection: offer})
		offers, err := schooltest.Read(s, head, func(tx *access.Scope) ([]admin.TimeCorrectionOffer, error) {
			offers, _, err := admin.TimeCorrectionOffers(tx)
			return offers, err
		})
		s.Must(err)
		if got := offers[0].Earliest; got != want {
			t.Errorf("the earliest time is %s, want %s", got.Time(), want.Time())
		}
	}

	s.Clock.Advance(time.Hour)
	byMachine := attendance.CheckIn{UserID: ani, Kind: attendance.In, ClientTime: s.Now() - ahead, Offline: true}
	s.DoAs(attendance.Principal{Kind: attendance.DevicePrincipal, ID: gate}, byMachine)
	wantEarliest(byMachine.ClientTime)
	s.CheckIn(attendance.In, budi)
	wantEarliest(s.Now())
}

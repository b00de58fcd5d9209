package local_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/node/local"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// timekeeper is the clock of a school, which notes the time that it is given.
type timekeeper struct {
	school *schooltest.School
	given  attendance.Millis
}

func (k *timekeeper) SetTime(_ context.Context, t attendance.Millis) { k.given = t }

func (k *timekeeper) Status() (s cluster.Status) {
	s.Time.Time, s.Time.Machine = k.school.Now(), k.school.Now()
	return s
}

// The clock was two hours ahead when Ani arrived at 07:05.
func TestOperatorDecidesACorrectionInTheSchoolsTime(t *testing.T) {
	s, dir := schooltest.New(t), t.TempDir()
	keeper := &timekeeper{school: s}
	stop, err := local.Serve(dir, s, local.Upkeep{Time: keeper})
	s.Must(err)
	defer func() { s.Must(stop()) }()

	ani := s.AddUser("Ani", attendance.Student)
	s.At(s.Today()+1, "09:05")
	offer := attendance.TimeCorrection{First: s.Meta().Seq + 1, State: attendance.TimeCorrectionOffered}
	offer.From, offer.By = s.Now(), -2*60*attendance.MinuteMillis
	s.CheckIn(attendance.In, ani)
	offer.Last, offer.Until = s.Meta().Seq, s.Now()+1
	s.Do(attendance.PutTimeCorrection{TimeCorrection: offer})
	s.Clock.Advance(time.Minute)

	c, err := local.ReadClock(t.Context(), dir)
	s.Must(err)
	day := s.Today().String()
	if len(c.Offers) != 1 || c.Now != day+"T09:06" {
		t.Fatalf("the clock: %+v", c)
	}
	o := c.Offers[0]
	if o.CheckIns != 1 || o.Earliest != day+"T09:05" || o.Really != day+"T07:05" {
		t.Errorf("the offer: %+v", o)
	}

	for really, want := range map[string]string{"07:05": "is not a time", day + "T23:00": "into the future"} {
		err := local.AnswerOffer(t.Context(), dir, o.ID, really)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", really, err, want)
		}
	}
	s.Must(local.AnswerOffer(t.Context(), dir, o.ID, o.Really))
	_, err = s.Read(t.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
		last, err := tx.Event(tx.Meta().Seq - 1) // The last event records the end of the time correction.
		if err != nil {
			return err
		}
		if tap, _ := last.Detail.(attendance.Tap); tap.UserID != ani || tap.At != offer.From+offer.By {
			t.Errorf("the last event: %+v, want Ani's check-in at 07:05", last)
		}
		return nil
	})
	s.Must(err)

	s.Must(local.ConfirmTime(t.Context(), dir))
	if keeper.given != s.Now() {
		t.Errorf("the confirmed time is %s", keeper.given.Time())
	}
}

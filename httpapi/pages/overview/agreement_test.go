package overview_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/http/world"
)

// TestAllViewsAgreeAtAnyInstant plays some days of two classes with arbitrary school hours. After each event, the API,
// the recap, each pupil's month, the desks and the overview must have the same attendance codes. The package export
// compares SQL.
func TestAllViewsAgreeAtAnyInstant(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			random, s := rand.New(rand.NewPCG(seed, 0)), world.NewSchool(t)
			for class := 1; class <= 2; class++ {
				week := world.WeekFrom("2026-11-01", world.Shifts[(int(seed)+class*class)%len(world.Shifts)])
				s.Must(world.AdminID, "POST /schedules", fmt.Sprintf(`{"name":"S%d",%s}`, class, week))
				const assign = `{"to":"group","group_id":%d,"schedule_id":%d,"since":"2026-11-01"}`
				s.Must(world.AdminID, "POST /assignments", fmt.Sprintf(assign, class, class+1))
			}
			for range 16 {
				s.Clock.Set(s.Clock.Now().Add(time.Duration(random.IntN(5*60)) * time.Minute))
				request, body := anyEvent(random, s.DateIn(0))
				// A refused event, such as a correction without a session, must agree as well.
				status := s.Send(world.AdminID, request, body).StatusCode
				t.Log(s.Clock.Now().In(world.JakartaZone), request, body, status)
				s.WantAgreement()
			}
		})
	}
}

func anyEvent(random *rand.Rand, today string) (request, body string) {
	user, class := world.AniID+random.IntN(len(world.PupilNames)), 1+random.IntN(2)
	switch random.IntN(12) {
	case 0:
		return "POST /notes", fmt.Sprintf(`{"user_id":%d,"first":%q,"code":"sick"}`, user, today)
	case 1:
		return "POST /corrections", fmt.Sprintf(`{"user_id":%d,"date":%q,"code":"late","reason":"x"}`, user, today)
	case 2:
		const hours = `{"name":"x","first":%q,"kind":"hours","sessions":[{"start":"09:00","end":"11:00"}]}`
		return "POST /special-days", fmt.Sprintf(hours, today)
	case 3:
		return "POST /special-days", fmt.Sprintf(`{"name":"x","first":%q,"kind":"off","groups":[%d]}`, today, class)
	case 4:
		return fmt.Sprintf("POST /groups/%d/join", class), fmt.Sprintf(`{"users":[%d]}`, user)
	case 5:
		return fmt.Sprintf("PATCH /users/%d", user), fmt.Sprintf(`{"active":%t}`, class == 1)
	case 6, 7:
		return "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":"out"}`, user)
	}
	return "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":"in"}`, user)
}

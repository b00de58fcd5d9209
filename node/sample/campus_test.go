package sample

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/checkin/area"
)

func TestMostPhonesAreOnTheCampusAndAFewAreOutsideOrDecline(t *testing.T) {
	surroundings := campus
	surroundings.RadiusM = 900
	count, seen := make(map[string]int), make(map[attendance.Point]bool)
	for user := range uint64(1000) {
		l := PhoneLocation(user, sunday, attendance.In)
		if again := PhoneLocation(user, sunday, attendance.In); again != l {
			t.Fatalf("user %d is at %+v and at %+v", user, l, again)
		}
		if !l.Known {
			count[l.Error.String()]++
			continue
		}

		if seen[l.Point()] || l.AccuracyCM < 500 || l.AccuracyCM > 2500 {
			t.Errorf("user %d repeats a position, or has an unusual accuracy: %+v", user, l)
		}
		seen[l.Point()] = true
		if area.Locate(l, []attendance.Place{surroundings}) == attendance.Outside {
			count["far"]++
		} else {
			count[area.Locate(l, []attendance.Place{campus}).String()]++
		}
	}

	for name, want := range map[string][2]int{
		"inside": {870, 930}, "outside": {15, 45}, "far": {10, 30}, "denied": {30, 70}, "uncertain": {0, 0},
	} {
		if count[name] < want[0] || count[name] > want[1] {
			t.Errorf("%d of 1000 phones are %s, want %d to %d", count[name], name, want[0], want[1])
		}
	}
}

func TestHistoryHasCardsFromTheGateAndLocationsFromOwnPhones(t *testing.T) {
	count := make(map[string]int)
	for _, c := range twoClasses(30).Commands(params, params.Zone.At(sunday, 10*60)) {
		b, isCheckIn := c.Body.(attendance.CheckIn)
		hasLocation := b.Location != attendance.Location{}
		own := attendance.Principal{Kind: attendance.UserPrincipal, ID: b.UserID}
		switch {
		case !isCheckIn:
			continue
		case c.Principal == gate && !hasLocation:
			count["card"]++
		case c.Principal == own && hasLocation && b.Place == area.Locate(b.Location, []attendance.Place{campus}):
			count["phone"]++
			count[b.Place.String()]++
		default:
			t.Fatalf("a check-in is neither a card nor a phone: %+v", c)
		}
	}

	if percent := 100 * count["phone"] / (count["phone"] + count["card"]); percent < 15 || percent > 25 {
		t.Errorf("%d %% are phones: %v", percent, count)
	}
	if count["inside"] < count["phone"]*4/5 || count["outside"] == 0 || count["unknown"] == 0 {
		t.Errorf("the placements are %v", count)
	}
}

func TestSchoolWithoutACampusHasNoAreaAndNoGate(t *testing.T) {
	s := twoClasses(3)
	s.HasCampus = false
	for _, c := range s.Commands(params, params.Zone.At(sunday, 10*60)) {
		b, _ := c.Body.(attendance.CheckIn)
		put, _ := c.Body.(attendance.PutFact)
		_, isArea := put.Content.(attendance.Place)
		_, isToken := c.Body.(attendance.PutToken)
		if isArea || isToken || c.Principal == gate || b.Location != (attendance.Location{}) {
			t.Fatalf("the school has the command %+v", c)
		}
	}
}

package http_test

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/longtest"
)

// TestClassListsOfGeneratedYears compares all reports with each child's true class. The first year has only holidays,
// closings and a promotion by the guide. The others add joiners, moves, leavers and imports, most of them backdated.
func TestClassListsOfGeneratedYears(t *testing.T) {
	t.Parallel()
	years := 2
	if longtest.Enabled(t) {
		years = 40
	}
	for year := range years {
		t.Run(fmt.Sprint(year), func(t *testing.T) {
			t.Parallel()
			seed := sha256.Sum256(fmt.Append(nil, os.Getenv("HADIR_SEED"), "/", year))
			newOffice(t, rand.New(rand.NewChaCha8(seed))).liveYear(year > 0)
		})
	}
}

// newOffice returns the office of a school that has imported its pupils on the first school day of January.
func newOffice(t *testing.T, r *rand.Rand) *office {
	t.Helper()
	o := &office{
		Rand: r, truth: &trueYear{}, today: in2027(1, 4),
		classIDs: make(map[string]uint64), signed: make(map[attendance.DayRange]map[string]string),
	}
	o.School, o.importer = newImportingSchool(t)
	o.Must(world.AdminID, "DELETE /groups/1", "")
	o.Must(world.AdminID, "DELETE /groups/2", "")

	spring := in2027(3, 1+r.IntN(60))
	o.truth.holidays = attendance.DaySet{
		{Since: spring, Until: spring + 9},
		{Since: in2027(6, 19), Until: in2027(7, 12)},
		{Since: in2027(12, 18), Until: wholeYear.Until},
	}
	for _, days := range o.truth.holidays {
		const holiday = `{"name":"Libur","kind":"off","first":%q,"last":%q}`
		o.Must(world.AdminID, "POST /special-days", fmt.Sprintf(holiday, days.Since, days.Until-1))
	}

	o.goTo(o.today)
	o.admitByImport(o.today, yearClasses)
	var groups struct {
		Items []struct {
			ID   uint64
			Name string
		}
	}
	o.Decode(world.AdminID, "GET /groups?kind=class", &groups)
	for _, g := range groups.Items {
		o.classIDs[g.Name] = g.ID
	}
	return o
}

// goTo moves to the early morning of a day.
func (o *office) goTo(day attendance.Day) {
	o.SetClock(day.String(), "05:00")
	o.Token[world.AdminID] = o.LongToken(world.AdminID)
	o.Node.SetUp(o.T, attendance.BeginDay{})
	o.today = day
}

func (o *office) liveYear(hasIncidents bool) {
	o.liveUntil(wholeYear.Until, hasIncidents)
	o.checkMonths(wholeYear.Since)
	o.checkReportCards(attendance.DayRange{Since: wholeYear.Since, Until: in2027(7, 1)})
	o.checkReportCards(attendance.DayRange{Since: in2027(7, 1), Until: wholeYear.Until})
}

// liveUntil lives the year up to some day before end.
func (o *office) liveUntil(end attendance.Day, hasIncidents bool) {
	incidents := []func(*trueYear, attendance.Day){
		o.addJoiner, o.addJoiner, o.moveChild, o.moveChild, o.reportLeaver, o.removeFromClass, o.importAgain,
	}
	firstDay, entered := in2027(7, 12), in2027(6, 10)
	if hasIncidents { // Some schools begin the year within the holidays, and some enter it after July is closed.
		firstDay -= attendance.Day(o.IntN(2) * o.IntN(22))
		entered += attendance.Day(o.IntN(70))
	}

	for day := o.today + 3; day < end; day += attendance.Day(1 + o.IntN(18)) {
		o.goTo(day)
		o.closeFinishedMonths()
		if day >= entered {
			o.moveClassesUp(firstDay)
			entered = attendance.Forever
		}
		if hasIncidents {
			incidents[o.IntN(len(incidents))](o.truth.clone(), o.anyDate())
			o.checkMonths(max(day-60, wholeYear.Since))
		}
	}
}

// closeFinishedMonths closes each month after its last school day, which may be before its end.
func (o *office) closeFinishedMonths() {
	next := o.today
	for !o.truth.hasSchool(next) {
		next++
	}
	for month := wholeYear.Since.Month(); month.Until <= next; month = month.Until.Month() {
		if o.signed[month] == nil {
			o.closeMonth(month, yearClasses)
		}
	}
}

func (o *office) sheetsByClass(query string) map[string]world.Sheet {
	all := make(map[string]world.Sheet)
	for _, s := range o.Sheets(world.AdminID, query) {
		all[s.Name] = s
	}
	return all
}

// checkMonths compares the months from a day up to today with the truth, and with what was signed.
func (o *office) checkMonths(since attendance.Day) {
	for month := since.Month(); month.Since <= o.today; month = month.Until.Month() {
		sheets := o.sheetsByClass("month=" + monthName(month))
		for _, class := range yearClasses {
			s := sheets[class]
			if diff := cmp.Diff(o.truth.list(class, month), schoolDays(s, month.Since)); diff != "" {
				o.T.Fatalf("%s: %s in %s (-true +listed):\n%s", o.today, class, monthName(month), diff)
			}
			if signed := o.signed[month][class]; s.Fingerprint != signed {
				o.T.Fatalf("%s: %s in %s is %q, signed %q", o.today, class, monthName(month), s.Fingerprint, signed)
			}
		}
	}
}

// schoolDays returns the school days of each row, by name.
func schoolDays(s world.Sheet, first attendance.Day) map[string][]attendance.Day {
	all := make(map[string][]attendance.Day)
	for _, row := range s.Rows {
		all[row.Name] = nil
		for i, codes := range row.Days {
			if len(codes) > 0 && codes[0] != "no_school" {
				all[row.Name] = append(all[row.Name], first+attendance.Day(i))
			}
		}
	}
	return all
}

func names(s world.Sheet) (all []string) {
	for _, row := range s.Rows {
		all = append(all, row.Name)
	}
	return all
}

func (o *office) checkReportCards(semester attendance.DayRange) {
	sheets := o.sheetsByClass(fmt.Sprintf("view=report_card&from=%s&to=%s", semester.Since, semester.Until-1))
	for _, class := range yearClasses {
		want := slices.Sorted(maps.Keys(o.truth.list(class, semester)))
		if got := names(sheets[class]); !slices.Equal(got, want) {
			o.T.Errorf("the report card of %s from %s lists %v, want %v", class, semester.Since, got, want)
		}
	}
}

package attendance

import (
	"slices"
	"strings"
	"testing"
)

func TestPercentageIsRoundedAsOnPaper(t *testing.T) {
	for _, c := range []struct {
		absences, days Halves
		percent, exact int
	}{{5, 35 * 26, 1, 55}, {23, 756, 3, 304}, {1, 200, 1, 50}, {1, 201, 0, 50}, {3, 3, 100, 10_000}, {0, 0, 0, 0}} {
		totals := Totals{Sick: c.absences, OnDuty: c.days - c.absences, NotYet: 7, NoSchool: 7}
		if totals.Rate(100) != c.percent || totals.Rate(10_000) != c.exact {
			t.Errorf("%+v: %d, %d", c, totals.Rate(100), totals.Rate(10_000))
		}
	}
}

func TestLargestClosingFitsInACommand(t *testing.T) {
	name := strings.Repeat("x", MaxName)
	x := Closing{GroupID: 1 << 20, Month: 20_788, Revision: 1_000, Name: name, Reason: name} // December
	for user := range uint64(MaxLines) {
		x.Lines = append(x.Lines, Line{1<<20 + user, slices.Repeat([]Letters{{Absent, Absent}}, 31)})
	}
	c := Command{
		Principal: Principal{UserPrincipal, 1 << 20}, Key: name[:MaxKey], Node: name[:MaxNodeID],
		Sender: Sender{Admin, 1 << 63, 1 << 20, 1 << 20, 1 << 20}, Body: PutFact{Content: x},
	}
	if _, err := c.Size(); err != nil {
		t.Error(err)
	}
}

func TestFingerprintCoversOnlyTheLetters(t *testing.T) {
	closing := func(change func(*Closing)) string {
		x := Closing{GroupID: 1, Month: 20_758, Revision: 1, Name: "X", Lines: []Line{{3, []Letters{{Present, Late}, {Sick}}}}}
		change(&x)
		return x.Fingerprint()
	}
	const want = "9FCD-2286-4DCF-433D"
	if got := closing(func(x *Closing) { x.Revision, x.At, x.Name, x.Reason = 2, 1, "Y", "z" }); got != want {
		t.Errorf("fingerprint %s, want %s: printed ones must stay valid", got, want)
	}
	for i, change := range []func(*Closing){
		func(x *Closing) { x.GroupID++ }, func(x *Closing) { x.Month = 20_788 }, func(x *Closing) { x.Lines[0].UserID++ },
		func(x *Closing) { x.Lines[0].Days[0][1] = Absent },
	} {
		if closing(change) == want {
			t.Errorf("change %d keeps the fingerprint", i)
		}
	}
}

func TestOnlyAClosingWithAnUnknownLetterNeedsItsLevel(t *testing.T) {
	for day, want := range map[Letters]uint32{{Absent, NoSchool}: RecapLevel, {Present, Unknown}: NotTakenLevel} {
		x := Closing{Lines: []Line{{UserID: 1, Days: []Letters{{Late}, day}}}}
		if got := (Command{Body: PutFact{Content: x}}).Level(); got != want {
			t.Errorf("%v needs level %d, want %d", day, got, want)
		}
	}
}

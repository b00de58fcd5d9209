package attendance

import (
	"reflect"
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

func TestClosingOfAHundredPeopleFitsInACommand(t *testing.T) {
	name := strings.Repeat("x", MaxName)
	x := Closing{GroupID: 1 << 20, Month: 20_788, Revision: 1_000, Name: name, Reason: name} // December
	for user := range uint64(maxSmallLines) {
		x.Lines = append(x.Lines, Line{UserID: 1<<20 + user, Days: slices.Repeat([]DayCodes{{Absent, Absent}}, 31)})
	}
	c := Command{
		Principal: Principal{UserPrincipal, 1 << 20}, Key: name[:MaxKey], Node: name[:MaxNodeID],
		Sender: Sender{Admin, 1 << 63, 1 << 20, 1 << 20, 1 << 20}, Body: PutFact{Content: x},
	}
	if _, err := c.Size(); err != nil {
		t.Error(err)
	}

	const month = 31 * DayMinutes
	x.Edition, x.HasMinutes = firstEdition, true
	for i := range x.Lines {
		x.Lines[i].Minutes = WorkMinutes{month, month, month}
	}
	c.Body = PutFact{Content: x}
	b, err := EncodeEntry(Entry{Level: Level, Cluster: ClusterID{1}, Salt: Salt{1}, Commands: []Command{c}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := DecodeEntry(b); err != nil {
		t.Errorf("with minutes: %v", err)
	}
}

func TestLargeClosingFitsInAnEntry(t *testing.T) {
	const month = 31 * DayMinutes
	name, days := strings.Repeat("x", MaxName), slices.Repeat([]DayCodes{{Absent, Absent}}, 31)
	for _, tt := range []struct {
		people uint64
		ok     bool
	}{{100, true}, {101, true}, {MaxLines, true}, {MaxLines + 1, false}} {
		x := Closing{GroupID: 1, Month: 20_788, Revision: 1, Name: name, Reason: name, Edition: 17, HasMinutes: true}
		lines, signers := []string{name, name}, slices.Repeat([]uint64{1 << 32}, MaxSigners)
		x.Cause, x.Imprint = 1<<40, &Imprint{
			School: name, Above: lines, Address: lines, Place: name, Principals: signers[:1], Teachers: signers,
			Principal: name, NIP: name,
		}
		for user := range tt.people {
			x.Lines = append(x.Lines, Line{1<<32 + user, days, WorkMinutes{month, month, month}})
		}
		c := SystemCommand(name[:MaxNodeID], name[:MaxKey], PutFact{Content: x})
		b, err := EncodeEntry(Entry{Level: Level, Cluster: ClusterID{1}, Salt: Salt{1}, Commands: []Command{c}})
		if (err == nil) != tt.ok {
			t.Fatalf("%+v: %v", tt, err)
		}
		if !tt.ok {
			continue
		}

		e, err := DecodeEntry(b)
		if err != nil {
			t.Fatalf("%+v: %v", tt, err)
		}
		if !reflect.DeepEqual(e.Commands[0], c) {
			t.Errorf("%+v: the decoded command differs", tt)
		}
	}
}

// A node of the previous release would halt at such a fact.
func TestOnlyAClosingWithAnEditionMayBeLonger(t *testing.T) {
	for _, content := range []Content{Closing{}, Lesson{}, nil} {
		if got := maxBytesOf(PutFact{Content: content}); got != MaxCommandBytes {
			t.Errorf("%T may have %d bytes", content, got)
		}
	}
}

func TestMinutesNeedAnEdition(t *testing.T) {
	for _, c := range []struct {
		edition    uint32
		hasMinutes bool
		minutes    WorkMinutes
		isValid    bool
	}{
		{0, false, WorkMinutes{}, true},
		{firstEdition, false, WorkMinutes{}, true},
		{firstEdition, true, WorkMinutes{Worked: 1}, true},
		{0, true, WorkMinutes{}, false},
		{firstEdition - 1, false, WorkMinutes{}, false},
		{firstEdition, false, WorkMinutes{Worked: 1}, false},
		{firstEdition, true, WorkMinutes{Early: -1}, false},
	} {
		put := PutFact{Content: Closing{
			GroupID: 1, Month: 20_758, Revision: 1, Name: "X", Lines: []Line{{3, make([]DayCodes, 30), c.minutes}},
			Edition: c.edition, HasMinutes: c.hasMinutes,
		}}
		if err := put.check(); (err == nil) != c.isValid {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestFingerprintCoversOnlyTheResults(t *testing.T) {
	closing := func(change func(*Closing)) string {
		lines := []Line{{UserID: 3, Days: []DayCodes{{Present, Late}, {Sick}}}}
		x := Closing{GroupID: 1, Month: 20_758, Revision: 1, Name: "X", Lines: lines}
		change(&x)
		return x.Fingerprint()
	}
	const want = "9FCD-2286-4DCF-433D"
	if got := closing(func(x *Closing) { x.Revision, x.At, x.Name, x.Reason = 2, 1, "Y", "z" }); got != want {
		t.Errorf("fingerprint %s, want %s: printed ones must stay valid", got, want)
	}
	if got := closing(func(x *Closing) { x.Edition = firstEdition }); got != want {
		t.Errorf("fingerprint %s with an edition, want %s", got, want)
	}

	seen := map[string]bool{want: true}
	for _, m := range []WorkMinutes{{}, {Worked: 1}, {Late: 1}, {Early: 1}} {
		got := closing(func(x *Closing) { x.HasMinutes, x.Lines[0].Minutes = true, m })
		if seen[got] {
			t.Errorf("the fingerprint does not cover %+v", m)
		}
		seen[got] = true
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

func TestImprintChangesNoHashOfAClosing(t *testing.T) {
	plain := Closing{GroupID: 1, Month: 20_788, Revision: 1, Name: "7B", Edition: Edition}
	x := plain
	x.Imprint, x.Cause = &Imprint{School: "SMP 1", Teachers: []uint64{2}}, 9
	c := SystemCommand("n1", "key", PutFact{Content: x})

	other := SystemCommand("n1", "key", PutFact{Content: plain})
	if other.BodyHash() != c.BodyHash() || x.Fingerprint() != plain.Fingerprint() {
		t.Error("the imprint changes the hash of the body, or the fingerprint")
	}
}

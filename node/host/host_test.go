package host

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/node/local"
	"github.com/hadir-school/hadir/school/site/health"
)

func TestNamesAreReadAsASpreadsheetSavesThem(t *testing.T) {
	for content, want := range map[string]string{
		"smp1\nsd-2\n": "[smp1 sd-2]",

		"\ufeffsep=;\r\nNama;Kota\r\n\"SMP1\";Bogor\r\n;\r\n sd2 ;\r\n": "[smp1 sd2]",

		"town,name\n\"Bogor, Barat\",smp1\n":  "[smp1]",
		"Bogor\tsmp1\n":                       "has several columns",
		"# schools\nsmp1\n":                   "[smp1]",
		"name\n":                              "names no school",
		"smp1\nSMP Negeri 2\n":                `line 2: "SMP Negeri 2" cannot begin an address`,
		"smp1\n,Bogor\n":                      `line 2: "" cannot begin`,
		"smp1\nsd2\nSMP1\n":                   "line 3: smp1 is named twice",
		"../etc\n":                            "cannot begin",
		"smp1-\n":                             "cannot begin",
		strings.Repeat("a", 26):               "cannot begin",
		"\xff\xfes\x00d\x001\x00\r\x00\n\x00": "[sd1]",
	} {
		path := filepath.Join(t.TempDir(), "schools.csv")
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(ReadNames(path)); !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %s", content, got, want)
		}
	}
}

func TestSettingsCannotChangeTheSyntaxOfAFile(t *testing.T) {
	good := Settings{Domain: "*.Absen.Example.org.", Operator: ` CV "Maju" $HOME \ `, CopyTo: "b2:hadir"}.withDefaults()
	if err := good.validate(); err != nil {
		t.Fatal(err)
	}
	const want = "DOMAIN=absen.example.org\n" + `HADIR_OPERATOR="CV \"Maju\" \$HOME \\"` + "\n"
	if !strings.HasSuffix(good.env(), want) {
		t.Errorf("the variables:\n%s", good.env())
	}

	for i, change := range []func(*Settings){
		func(s *Settings) { s.Domain = "https://absen.example.org" },
		func(s *Settings) { s.Domain = "203.0.113.7" },
		func(s *Settings) { s.Operator = "Yayasan\nHADIR_PRIVATE_GATEWAY=true" },
		func(s *Settings) { s.Operator = "" },
		func(s *Settings) { s.Heartbeat = "monitor.example.org/ping" },
		func(s *Settings) { s.Cert = "/a.pem; root /" },
		func(s *Settings) { s.CopyTo = "/var/backups" },
		func(s *Settings) { s.CopyTo = "--config=x:" },
	} {
		bad := good
		change(&bad)
		if bad.validate() == nil {
			t.Errorf("case %d is accepted: %+v", i, bad)
		}
	}
}

// Ten copies a day for 40 days, from two clusters in turn, as after a restore.
func TestRemoteKeepsTheNewestCopiesAndTheFirstOfEachPeriod(t *testing.T) {
	const foreign, interrupted = "notes.txt", "hadir-2027-01-01-010101-server-aaaaaaaa.backup"
	names := []string{foreign, interrupted}
	var current string
	for i := range 400 {
		now := time.Date(2027, 1, 1+i/10, i%10, 45, 0, 0, time.UTC)
		local := now.Add(9 * time.Hour).Format(stampLayout)
		current = fmt.Sprintf("hadir-%s-server-%08d.backup", local, i/200)
		names = append(names, current, current+sealedSuffix)

		old := surplus(names, current, now)
		names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(old, name) })
	}

	whole := complete(names)
	const first = "hadir-2027-01-01-094500-server-00000000.backup"
	isKept := slices.Contains(whole, current) && slices.Contains(whole, first) && slices.Contains(names, foreign)
	if !isKept || len(whole) < 10 || len(whole) > 16 || len(names) != 2*len(whole)+1 {
		t.Errorf("the remote has:\n%s", strings.Join(names, "\n"))
	}
}

func TestOldOrMissingCopyIsNeverGood(t *testing.T) {
	now := time.Date(2027, 1, 4, 8, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		row  *row
		want health.Level
	}{
		{&row{isNew: true}, health.Good},
		{&row{founded: now}, health.Warning},
		{&row{founded: now.Add(-25 * time.Hour)}, health.Grave},
		{&row{copied: now.Add(-time.Hour)}, health.Good},
		{&row{copied: now.Add(-4 * time.Hour)}, health.Warning},
		{&row{copied: now.Add(-25 * time.Hour)}, health.Grave},
		{&row{copied: now.AddDate(1, 0, 0)}, health.Grave},
	} {
		c.row.checkCopyAge(now)
		if got := c.row.findings.level(); got != c.want {
			t.Errorf("%+v, want the level %d", c.row, c.want)
		}
	}
}

func TestNoSchoolBeginsAfterAFailure(t *testing.T) {
	var begun atomic.Int32
	failure := errors.New("does not start")
	err := untilFailure(make([]int, 100), func(int) error {
		begun.Add(1)
		return failure
	})
	if !errors.Is(err, failure) || begun.Load() > parallel {
		t.Errorf("%d have begun, and the error is %v", begun.Load(), err)
	}
}

// The clock was five hours ahead for three copies. The copy after its correction has the newest state.
func TestNewestCopyComesFirstAndStaysAfterAWrongClock(t *testing.T) {
	now := time.Date(2027, 1, 4, 3, 45, 0, 0, time.UTC)
	var names []string
	for _, at := range []string{"004500", "124500", "134500", "144500", "104500"} {
		name := "hadir-2027-01-04-" + at + "-server-aaaaaaaa.backup"
		names = append(names, name, name+sealedSuffix)
	}
	newest := names[len(names)-2]

	if files := newestFirst(names, newest, now); len(files) != 5 || files[0].Name != newest {
		t.Errorf("the order of a restore: %v", files)
	}
	if old := surplus(names, newest, now); slices.Contains(old, newest) {
		t.Errorf("deleted: %v", old)
	}
}

func TestNewHarmFailsAnUpgrade(t *testing.T) {
	before := []local.Finding{{Key: "copy", Level: health.Grave}}
	after := []local.Finding{before[0], {Key: "sheet", Level: health.Warning}}
	if err := newSeriousFinding(before, after); err != nil {
		t.Errorf("an old finding and a new warning: %v", err)
	}
	if newSeriousFinding(before, append(after, local.Finding{Key: "damaged", Level: health.Grave})) == nil {
		t.Error("new damage passes")
	}
}

func TestOnlyTheOperatorsFindingsFailTheList(t *testing.T) {
	for key, want := range map[string]bool{"copy": false, "gate_silent": false, "damaged": true} {
		var r row
		r.addReported([]local.Finding{{Key: key, Level: health.Grave}})
		if got := (survey{rows: []row{r}}).needsAttention(); got != want || len(r.findings) != 1 {
			t.Errorf("%s: harm is %v, with %v", key, got, r.findings)
		}
	}
}

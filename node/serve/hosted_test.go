package serve

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/internal/advice"
	"github.com/hadir-school/hadir/internal/errno"
	"github.com/hadir-school/hadir/jobs/backup"
)

func TestContradictoryHostingIsWrongUsage(t *testing.T) {
	const url, operator = "https://smp1.absen.example.org", "Yayasan Contoh"
	for _, o := range []Options{
		{HTTPAddr: "unix:/run/http"},
		{Operator: operator},
		{Hosted: url},
		{MachinesFrom: []string{"192.0.2.0/24"}},
		{Hosted: url, Operator: operator, BootstrapExpect: 3},
		{Hosted: url, Operator: operator, ClusterKeyFile: "cluster.key"},
		{Hosted: "http://smp1.absen.example.org", Operator: operator},
		{Hosted: url + "/smp1", Operator: operator},
		{Hosted: url, Operator: operator, Join: []string{"n2:7946"}},
		{Hosted: url, Operator: operator, TLSCert: "server.crt"},
	} {
		if err := o.applyHosting(); !errors.As(err, new(*UsageError)) {
			t.Errorf("%+v: %v", o, err)
		}
	}
}

func TestHostedSchoolsBackUpBetweenMidnightAndFour(t *testing.T) {
	var inHour [4]int
	for i := range 200 {
		o := Options{Hosted: fmt.Sprintf("https://sd%d.absen.example.org", i)}
		inHour[(backup.Hour*time.Hour+o.backupOffset())/time.Hour]++
	}
	for hour, schools := range inHour {
		if schools < 30 {
			t.Errorf("only %d of 200 schools begin in hour %d", schools, hour)
		}
	}
}

func TestDamageOfAHostedSchoolPointsToItsRestore(t *testing.T) {
	o := Options{Hosted: "https://smp1.absen.example.org"}
	for cause, want := range map[error]bool{
		fmt.Errorf("%w: %s", datadir.ErrRetired, advice.NewNode): true,
		errors.New("cannot read choices.json"):                   true,
		errno.NoSpace:                                            false,
		&UsageError{"wrong flag"}:                                false,
	} {
		err := o.adviseOperator(cause)
		text := Explain(err)
		isAdvised := strings.HasSuffix(text, "hadir host restore --school smp1")
		if isAdvised != want || strings.Contains(text, advice.NewNode) || ExitCode(err) != ExitCode(cause) {
			t.Errorf("%v becomes %q, with the exit code %d", cause, text, ExitCode(err))
		}
	}
}

func TestRefusedMachinesAreBoundedAndExpire(t *testing.T) {
	var refused refusedMachines
	start := time.Date(2027, 1, 4, 7, 0, 0, 0, time.UTC)
	for i := range byte(100) {
		isLogged := refused.add(netip.AddrFrom4([4]byte{203, 0, 113, i}), start.Add(time.Duration(i)*time.Second))
		if isLogged != (i == 0) {
			t.Errorf("refusal %d is logged: %v", i, isLogged)
		}
	}
	found := refused.findings(start.Add(time.Hour))
	if len(found) != maxRefused || !strings.Contains(fmt.Sprint(found), "203.0.113.99") {
		t.Errorf("after an hour: %v", found)
	}
	if found := refused.findings(start.Add(2 * refusalTime)); len(found) > 0 {
		t.Errorf("after two days: %v", found)
	}
}

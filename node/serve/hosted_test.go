package serve

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/hadir-school/hadir/jobs/backup"
)

func TestContradictoryHostingIsWrongUsage(t *testing.T) {
	const url, operator = "https://smp1.absen.example.org", "Yayasan Contoh"
	for _, o := range []Options{
		{HTTPAddr: "unix:/run/http"},
		{Operator: operator},
		{Hosted: url},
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

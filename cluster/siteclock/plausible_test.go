package siteclock

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

func TestTimeThatWasAgreedWithoutDataMustFitTheDataOrBeConfirmed(t *testing.T) {
	for name, c := range map[string]struct {
		shows                     attendance.Millis
		isTrusted, isSynchronized bool
		want                      bool
	}{
		"the next morning":           {shows: morning, want: true},
		"before the data":            {shows: evening - hour},
		"200 days later":             {shows: morning + 200*day},
		"the operator trusts clocks": {shows: morning + 200*day, isTrusted: true, want: true},
		"a time source confirms it":  {shows: in2037, isSynchronized: true, want: true},
	} {
		site := New(&machine{origin: time.Now(), shows: c.shows}, func() bool { return c.isSynchronized })
		site.Evaluate(Evidence{History: 1, Voters: 1, Quorum: true})

		if got := site.IsPlausible(Evidence{Stored: evening, Trusted: c.isTrusted}); got != c.want {
			t.Errorf("%s: plausible is %t, want %t", name, got, c.want)
		}
	}
}

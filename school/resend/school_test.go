package resend_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/resend"
)

func TestSchoolIsIdentifiedByItsFirstCluster(t *testing.T) {
	t.Parallel()
	const first, second = "b4e67dacb27d5498", "10f0190ca5d2cf30"
	for name, c := range map[string]struct {
		clusters []attendance.ClusterID // newest first
		want     string
	}{
		"not founded":    {[]attendance.ClusterID{{}}, ""},
		"new":            {[]attendance.ClusterID{{1}}, first},
		"another school": {[]attendance.ClusterID{{2}}, second},
		"restored":       {[]attendance.ClusterID{{2}, {1}}, first},
		"restored twice": {[]attendance.ClusterID{{3}, {2}, {1}}, first},
	} {
		if got := resend.School(c.clusters[0], c.clusters[1:]); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

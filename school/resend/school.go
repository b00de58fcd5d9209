package resend

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
)

// School returns the identity of a school for browsers, or "" before its cluster is founded. With it, a phone that has
// stored forms can distinguish its restored school from another school. former lists the clusters from whose backups it
// was restored, newest first.
//
// The identity is a hash of the school's first cluster id. So every backup yields the same identity, whichever release
// has written it, and a new school at the same address gets a different one. Browsers store it, so it must never
// change.
func School(current attendance.ClusterID, former []attendance.ClusterID) string {
	if len(former) > 0 {
		return digest(former[len(former)-1].String())
	}
	if current.IsZero() {
		return ""
	}
	return digest(current.String())
}

// SchoolOf returns the [School] of a state.
func SchoolOf(tx structure.Reader) string {
	return School(tx.Meta().Cluster, unchecked.Tx(tx).Former())
}

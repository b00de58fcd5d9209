package serve

import (
	"path/filepath"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// newSpool returns the place for the temporary files of workbooks, which it clears. A download fails before it takes
// the disk space that the node needs to accept check-ins.
func (n *running) newSpool() (*sheet.Spool, error) {
	free := func() (uint64, error) { return datadir.Free(n.DataDir) }
	checkSpace := func() error { return datadir.Reserve(free, uint64(n.MinFreeMiB)<<20) }
	return sheet.NewSpool(filepath.Join(n.DataDir, "workbooks.tmp"), checkSpace, n.clock)
}

package http_test

import (
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/live"
)

var _ live.Watcher = (*cluster.Node)(nil)

package http_test

import (
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/metrics"
)

// *cluster.Node and *metrics.Metrics implement the interfaces of their callers.
var (
	_ httpapi.Node     = (*cluster.Node)(nil)
	_ cluster.Observer = (*metrics.Metrics)(nil)
)

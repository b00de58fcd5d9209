package metrics

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/hadir-school/hadir/export/report"
)

// Exports reports the state of the export targets, the SQL databases to which the events are copied.
type Exports interface {
	Status(ctx context.Context) ([]report.Status, error)
}

// WatchExports collects the state of the export targets at each scrape.
func (m *Metrics) WatchExports(e Exports) { m.registry.MustRegister(exportCollector{e}) }

type exportCollector struct{ exports Exports }

// Describe implements prometheus.Collector; see statusCollector.
func (exportCollector) Describe(chan<- *prometheus.Desc) {}

// collectTimeout bounds how long a scrape waits for the state.
const collectTimeout = 2 * time.Second

// Collect implements prometheus.Collector. Without a readable state it returns nothing,
// because old values would look current.
func (x exportCollector) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	list, err := x.exports.Status(ctx)
	if err != nil {
		return
	}
	for _, s := range list {
		put := func(kind prometheus.ValueType, name, help string, v float64) {
			desc := prometheus.NewDesc("hadir_export_"+name, help, []string{"target"}, nil)
			to <- prometheus.MustNewConstMetric(desc, kind, v, s.Target)
		}
		put(prometheus.GaugeValue, "running", "1 if this node exports to the target.", one(s.State == report.Running))
		put(prometheus.GaugeValue, "connected", "1 if the target answers this node.", one(s.Connected))
		put(prometheus.GaugeValue, "watermark", "Seq up to which all events are exported.", float64(s.Watermark))
		put(prometheus.GaugeValue, "lag_events", "Events not exported yet.", float64(s.LagEvents))
		put(prometheus.GaugeValue, "lag_seconds", "Age of the oldest event not exported yet.", s.Lag.Seconds())
		put(prometheus.GaugeValue, "parked", "Events that the target refused.", float64(s.Parked))
		put(prometheus.CounterValue, "events_total", "Events exported by this node.", float64(s.Exported))
		put(prometheus.CounterValue, "batches_total", "Export transactions of this node.", float64(s.Batches))
	}
}

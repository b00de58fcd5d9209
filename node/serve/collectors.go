package serve

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/school/parents/notices"
)

// collector is a prometheus.Collector that sends its metrics without describing them before.
type collector func(to chan<- prometheus.Metric)

// Describe implements prometheus.Collector.
func (collector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (c collector) Collect(to chan<- prometheus.Metric) { c(to) }

// queueCollector exports the state of this node's queue. The outbox stores check-ins on disk until the cluster can
// decide them, and the mirror keeps second copies in Redis.
func queueCollector(q *queue.Queue) collector {
	return func(to chan<- prometheus.Metric) {
		send := func(kind prometheus.ValueType, name, help string, value float64) {
			to <- prometheus.MustNewConstMetric(prometheus.NewDesc("hadir_"+name, help, nil, nil), kind, value)
		}
		v, err := q.View()
		if err != nil {
			to <- prometheus.NewInvalidMetric(prometheus.NewInvalidDesc(err), err)
			return
		}
		const gauge, counter = prometheus.GaugeValue, prometheus.CounterValue
		send(gauge, "outbox_waiting", "Check-ins that wait in the outbox of this node.", float64(v.Waiting))
		send(gauge, "outbox_set_aside", "Check-ins that cannot be decided as they are.", float64(v.Failed))
		send(gauge, "outbox_bytes", "Size of the outbox in bytes.", float64(v.Bytes))
		send(gauge, "outbox_oldest_seconds", "How long the oldest check-in has waited; 0 if none waits.", v.OldestAge.Seconds())
		send(counter, "outbox_decided_total", "Check-ins decided from the outbox since the start of the process.", float64(v.Decided))
		if m := v.Mirror; m != nil {
			send(gauge, "mirror_up", "1 if Redis accepts copies. Absent without --redis-url.", gaugeOf(m.Up))
			send(gauge, "mirror_fsync", "1 if copies in Redis survive a power failure.", gaugeOf(m.Fsync))
		}
	}
}

// gaugeOf returns 1 for true and 0 for false.
func gaugeOf(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// jobCollector exports the number of jobs.
func jobCollector(j *jobs.Jobs) collector {
	desc := prometheus.NewDesc("hadir_jobs", "Jobs of this node and in Redis, by state.", []string{"state"}, nil)
	return func(to chan<- prometheus.Metric) {
		for state, n := range j.Counts() {
			to <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(n), string(state))
		}
	}
}

// noticeCollector exports the state of the messages to guardians ("notices"), and of the gateway that sends them. Only
// the leader counts them, so other nodes export zero counts.
func noticeCollector(s *notices.Sender) collector {
	open := prometheus.NewDesc("hadir_notices", "Unsent messages to guardians, by state.", []string{"state"}, nil)
	up := prometheus.NewDesc("hadir_gateway_up", "0 while messages wait because the gateway fails.", nil, nil)
	return func(to chan<- prometheus.Metric) {
		r := cmp.Or(s.Report(), &notices.Report{})
		for _, state := range []notices.State{"waiting", "held", "sending", "failed"} {
			to <- prometheus.MustNewConstMetric(open, prometheus.GaugeValue, float64(r.Counts[state]), string(state))
		}
		to <- prometheus.MustNewConstMetric(up, prometheus.GaugeValue, gaugeOf(!r.IsFailing))
	}
}

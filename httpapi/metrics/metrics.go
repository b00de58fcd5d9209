// Package metrics defines a node's Prometheus metrics.
package metrics

import (
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/hadir-school/hadir/cluster"
)

// Metrics contains a node's hadir_* metrics, in a separate registry. It implements cluster.Observer, so it is created
// before the node.
type Metrics struct {
	registry *prometheus.Registry

	checkIns   *prometheus.CounterVec
	replays    prometheus.Counter
	signIns    *prometheus.CounterVec
	requests   *prometheus.CounterVec
	seconds    *prometheus.HistogramVec
	commit     prometheus.Observer
	batch      prometheus.Observer
	forward    prometheus.Observer
	storeLogs  *prometheus.HistogramVec
	elections  prometheus.Counter
	leaderless prometheus.Observer
	changes    *prometheus.CounterVec
	snapshots  prometheus.Observer
}

var _ cluster.Observer = (*Metrics)(nil)

// New returns the measurements of a node that runs a version of hadir.
func New(version string) *Metrics {
	m := &Metrics{registry: prometheus.NewRegistry()}
	m.registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	promauto.With(m.registry).NewGauge(prometheus.GaugeOpts{
		Name: "hadir_build_info", Help: "1, with the version.", ConstLabels: prometheus.Labels{"version": version},
	}).Set(1)

	m.checkIns = m.Counter("hadir_checkins_total", "Check-ins by outcome, or by problem code.", "outcome")
	m.replays = m.Counter("hadir_checkin_replays_total",
		"Check-ins answered from an earlier decision under the same key.").WithLabelValues()
	m.signIns = m.Counter("hadir_sign_ins_total", "Attempts to sign in by result.", "result")
	m.requests = m.Counter("hadir_http_requests_total", "Requests by method, route and status.", "method", "route", "status")
	m.elections = m.Counter("hadir_elections_total", "Elections of a leader that this node learned of.").WithLabelValues()
	m.changes = m.Counter("hadir_member_changes_total",
		"Servers that this node, as leader, admitted, replaced, promoted or removed.", "act")

	fast := prometheus.ExponentialBucketsRange(0.0002, 5, 16)
	m.seconds = m.Histogram("hadir_http_request_seconds", "Time to answer a request, by route.", fast, "route")
	m.commit = m.Histogram("hadir_commit_seconds",
		"Time on the leader from proposal to applied, by entry.", fast).WithLabelValues()
	m.batch = m.Histogram("hadir_commit_commands",
		"Commands in one entry.", prometheus.ExponentialBuckets(1, 2, 9)).WithLabelValues()
	m.forward = m.Histogram("hadir_forward_seconds",
		"Time from sending a batch to the leader until its response.", fast).WithLabelValues()
	m.storeLogs = m.Histogram("hadir_store_logs_seconds", "Time of operations of the raft log store.", fast, "op")
	m.leaderless = m.Histogram("hadir_leaderless_seconds", "Time without a leader before an election.",
		prometheus.ExponentialBucketsRange(0.1, 120, 12)).WithLabelValues()
	m.snapshots = m.Histogram("hadir_snapshot_seconds", "Time to take a snapshot of the state.",
		prometheus.ExponentialBucketsRange(0.01, 300, 12)).WithLabelValues()
	return m
}

// Counter adds a counter. It panics if the name is taken.
func (m *Metrics) Counter(name, help string, labels ...string) *prometheus.CounterVec {
	return promauto.With(m.registry).NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
}

// Histogram adds a histogram. It panics if the name is taken.
func (m *Metrics) Histogram(name, help string, buckets []float64, labels ...string) *prometheus.HistogramVec {
	return promauto.With(m.registry).NewHistogramVec(prometheus.HistogramOpts{Name: name, Help: help, Buckets: buckets}, labels)
}

// Gauge adds a measurement that is read at each scrape. It panics if the name is taken.
func (m *Metrics) Gauge(name, help string, read func() float64) {
	promauto.With(m.registry).NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, read)
}

// Register adds a collector.
func (m *Metrics) Register(c prometheus.Collector) error { return m.registry.Register(c) }

// Committed implements cluster.Observer.
func (m *Metrics) Committed(commands int, took time.Duration) {
	m.batch.Observe(float64(commands))
	m.commit.Observe(took.Seconds())
}

// Forwarded implements cluster.Observer.
func (m *Metrics) Forwarded(took time.Duration) { m.forward.Observe(took.Seconds()) }

// StoredLogs implements cluster.Observer.
func (m *Metrics) StoredLogs(op string, took time.Duration) {
	m.storeLogs.WithLabelValues(op).Observe(took.Seconds())
}

// Elected implements cluster.Observer.
func (m *Metrics) Elected(leaderless time.Duration) {
	m.elections.Inc()
	m.leaderless.Observe(leaderless.Seconds())
}

// MemberChanged implements cluster.Observer.
func (m *Metrics) MemberChanged(act string) { m.changes.WithLabelValues(act).Inc() }

// Snapshotted implements cluster.Observer.
func (m *Metrics) Snapshotted(took time.Duration) { m.snapshots.Observe(took.Seconds()) }

// CheckedIn counts a check-in by outcome. If replayed is set, the check-in was a retry that got its earlier decision,
// and it is counted separately.
func (m *Metrics) CheckedIn(outcome string, replayed bool) {
	if replayed {
		m.replays.Inc()
		return
	}
	m.checkIns.WithLabelValues(outcome).Inc()
}

// SignedIn counts an attempt to sign in by result.
func (m *Metrics) SignedIn(result string) { m.signIns.WithLabelValues(result).Inc() }

// methodLabels contains the values of the label "method". A fixed list keeps clients from creating new time series.
var methodLabels = map[string]string{
	http.MethodGet: "GET", http.MethodHead: "HEAD", http.MethodPost: "POST", http.MethodDelete: "DELETE",
	http.MethodPut: "PUT", http.MethodPatch: "PATCH", http.MethodOptions: "OPTIONS",
}

// MethodLabel returns the method of a request, or "other" for an unknown one.
func MethodLabel(method string) string {
	if label, known := methodLabels[method]; known {
		return label
	}
	return "other"
}

// Served counts a request and its time.
func (m *Metrics) Served(method, route string, status int, took time.Duration) {
	m.requests.WithLabelValues(MethodLabel(method), route, strconv.Itoa(status)).Inc()
	m.seconds.WithLabelValues(route).Observe(took.Seconds())
}

// Node is the part of a node that is measured; *cluster.Node implements it.
type Node interface {
	Applied() uint64
	Status() cluster.Status
}

// Watch collects the state of a node at each scrape.
func (m *Metrics) Watch(n Node) { m.registry.MustRegister(statusCollector{n}) }

type statusCollector struct{ node Node }

// Describe implements prometheus.Collector. The registry checks metrics without a description
// at each scrape.
func (statusCollector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (s statusCollector) Collect(to chan<- prometheus.Metric) {
	put := func(name, help string, v float64) {
		to <- prometheus.MustNewConstMetric(prometheus.NewDesc("hadir_"+name, help, nil, nil), prometheus.GaugeValue, v)
	}
	view := s.node.Status()
	// Report this node's view of the cluster. A value of -1 means unknown.
	put("is_leader", "1 if this node is the leader.", one(view.Leader != "" && view.Leader == view.Node))
	put("leader_known", "1 if this node knows a leader.", one(view.Leader != ""))
	put("raft_term", "Raft term.", float64(view.Term))
	put("applied_index", "Applied raft index.", float64(s.node.Applied()))
	put("stale", "1 if reads of this node are stale.", one(view.Fresh.Stale))
	put("can_lose", "Voters that may fail before the quorum is lost.", float64(view.CanLose))
	age := -1.0
	if view.Fresh.Age >= 0 {
		age = view.Fresh.Age.Seconds()
	}
	put("fresh_age_seconds", "Age of the last confirmation of freshness; -1 without one.", age)
	healthy, tolerance := -1.0, -1.0
	if view.Health.Known {
		healthy, tolerance = one(view.Health.Healthy), float64(view.Health.Tolerance)
	}
	put("healthy", "1 if the leader's autopilot reports all servers healthy, 0 if not, -1 if unknown.", healthy)
	put("failure_tolerance", "Healthy voters that may fail, by the leader's autopilot; -1 if unknown.", tolerance)
	put("members", "Servers, including those without a vote.", float64(len(view.Nodes)))
	// Report whether each node is reachable, and the details of this node.
	voters := 0
	seen := make(map[string]bool)
	reachable := prometheus.NewDesc("hadir_node_reachable", "1 if a node recently answered a probe.", []string{"node"}, nil)
	for _, n := range view.Nodes {
		if n.Voter {
			voters++
		}
		if seen[n.Name] {
			continue // while a node is being replaced, its name occurs twice
		}
		seen[n.Name] = true
		to <- prometheus.MustNewConstMetric(reachable, prometheus.GaugeValue, one(n.Reachable), n.Name)
		if n.Name == view.Node {
			put("apply_lag", "Events behind the newest known one.", float64(n.Lag))
			put("events", "Seq of the newest event.", float64(n.Seq))
			put("disk_free_bytes", "Free disk space for this node.", float64(n.DiskFree))
			put("disk_low", "1 while this node refuses writes because its disk is nearly full.", one(n.DiskLow))
			put("stalled", "1 while this node's disk hangs, or it decides or catches up nothing.", one(n.Stall != ""))
			put("damaged", "1 while this node's state.db is damaged and waits for a repair.", one(n.Damaged))
		}
	}
	put("voters", "Servers with a vote.", float64(voters))
}

// one returns 1 for true and 0 for false, which is how Prometheus represents a boolean.
func one(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// ServeHTTP serves the measurements in the text format of Prometheus.
func (m *Metrics) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{}).ServeHTTP(w, r)
}

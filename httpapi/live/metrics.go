package live

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/hadir-school/hadir/httpapi/metrics"
	"github.com/hadir-school/hadir/httpapi/stream"
)

// streamMetrics are the measurements of the stream.
type streamMetrics struct {
	resumes *prometheus.CounterVec
	closes  *prometheus.CounterVec
	slow    prometheus.Counter
	frames  prometheus.Counter
	writes  prometheus.Counter
	seconds prometheus.Observer
}

var _ stream.Observer = (*streamMetrics)(nil)

func newStreamMetrics(m *metrics.Metrics) *streamMetrics {
	return &streamMetrics{
		resumes: m.Counter("hadir_stream_resumes_total", "Resumed connections by result: ok, behind, or the reason of a reset.", "result"),
		closes:  m.Counter("hadir_stream_closes_total", "Connections closed, by code.", "code"),
		slow: m.Counter("hadir_stream_slow_closes_total", "Connections closed because the client read too slowly.").
			WithLabelValues(),
		frames: m.Counter("hadir_stream_frames_total", "Event frames sent.").WithLabelValues(),
		writes: m.Counter("hadir_stream_writes_total", "Writes with event frames. Frames that are sent together need fewer.").
			WithLabelValues(),
		seconds: m.Histogram("hadir_stream_apply_to_frame_seconds",
			"Time from an event's commit on this node to the end of the write with its frame.",
			prometheus.ExponentialBucketsRange(0.0002, 10, 20)).WithLabelValues(),
	}
}

// Resumed implements stream.Observer.
func (s *streamMetrics) Resumed(result string) { s.resumes.WithLabelValues(result).Inc() }

// Closed implements stream.Observer.
func (s *streamMetrics) Closed(code stream.Code) {
	s.closes.WithLabelValues(strconv.Itoa(int(code))).Inc()
	if code == stream.Slow {
		s.slow.Inc()
	}
}

// Sent implements stream.Observer.
func (s *streamMetrics) Sent(events int, age time.Duration) {
	s.frames.Add(float64(events))
	s.writes.Inc()
	if age >= 0 {
		s.seconds.Observe(age.Seconds())
	}
}

package bench

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"hadir/client/api"
)

// metrics are values from a node, by name and labels.
type metrics map[string]float64

// scrape reads the metrics of a node.
func scrape(ctx context.Context, as api.Client) (metrics, error) {
	a, err := as.Do(ctx, http.MethodGet, "/metrics", "", nil)
	if err != nil {
		return nil, err
	}
	if a.Status != http.StatusOK {
		return nil, fmt.Errorf("metrics of %s: %w", as.Base, a.Problem())
	}
	return parseMetrics(a.Body), nil
}

// usage adds up the processor time, in seconds, and the memory of nodes since they started.
func usage(ctx context.Context, nodes []api.Client) (all Usage, err error) {
	for _, n := range nodes {
		m, err := scrape(ctx, n)
		if err != nil {
			return all, err
		}
		all.CPUSeconds += m["process_cpu_seconds_total"]
		all.RSSMiB += m[memoryMetric] / (1 << 20)
	}
	return all, nil
}

// parseMetrics reads the Prometheus text format. The keys are names with their labels, as written.
func parseMetrics(text []byte) metrics {
	out := make(metrics)
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		i := strings.LastIndexByte(line, ' ')
		if i < 0 || strings.HasPrefix(line, "#") {
			continue
		}
		if v, err := strconv.ParseFloat(line[i+1:], 64); err == nil {
			out[line[:i]] = v
		}
	}
	return out
}

// since returns the increase since an earlier scrape.
func (s metrics) since(before metrics) metrics {
	out := make(metrics, len(s))
	for name, v := range s {
		out[name] = v - before[name]
	}
	return out
}

// quantile estimates a quantile of a histogram by interpolation within its bucket, like Prometheus.
// It returns 0 for an empty histogram. labels is empty or ends with a comma.
func (s metrics) quantile(name, labels string, q float64) float64 {
	type bucket struct{ le, count float64 }
	var buckets []bucket
	for line, count := range s {
		rest, ok := strings.CutPrefix(line, name+`_bucket{`+labels+`le="`)
		if !ok {
			continue
		}
		le, err := strconv.ParseFloat(strings.TrimSuffix(rest, `"}`), 64)
		if err == nil {
			buckets = append(buckets, bucket{le, count})
		}
	}
	slices.SortFunc(buckets, func(a, b bucket) int { return cmp.Compare(a.le, b.le) })
	if len(buckets) == 0 || buckets[len(buckets)-1].count == 0 {
		return 0
	}
	want := q * buckets[len(buckets)-1].count
	low := bucket{}
	for _, b := range buckets {
		if b.count < want {
			low = b
			continue
		}
		if math.IsInf(b.le, 1) {
			return low.le
		}
		return low.le + (b.le-low.le)*(want-low.count)/(b.count-low.count)
	}
	return low.le
}

package bench

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/hadir-school/hadir/client/api"
)

// metrics are the samples of a node, by name and labels. The key of a sample without labels is its name.
type metrics map[string]model.Sample

// value returns the value of a sample, or 0 if there is none.
func (s metrics) value(key string) float64 { return float64(s[key].Value) }

// scrape reads the metrics of a node.
func scrape(ctx context.Context, as api.Client) (metrics, error) {
	a, err := as.Do(ctx, http.MethodGet, "/metrics", "", nil)
	if err != nil {
		return nil, err
	}
	if a.Status != http.StatusOK {
		return nil, fmt.Errorf("metrics of %s: %w", as.Base, a.Problem())
	}
	m, err := parseMetrics(a.Body)
	if err != nil {
		return nil, fmt.Errorf("metrics of %s: %w", as.Base, err)
	}
	return m, nil
}

// usage returns the nodes' total CPU seconds and allocations since they started, and their total memory.
func usage(ctx context.Context, nodes []api.Client) (all Usage, err error) {
	for _, n := range nodes {
		m, err := scrape(ctx, n)
		if err != nil {
			return all, err
		}
		all.CPUSeconds += m.value("process_cpu_seconds_total")
		all.Allocations += m.value("go_memstats_mallocs_total")
		all.RSSMiB += m.value(memoryMetric) / (1 << 20)
	}
	return all, nil
}

// parseMetrics reads the Prometheus text format.
func parseMetrics(text []byte) (metrics, error) {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	samples, err := expfmt.ExtractSamples(&expfmt.DecodeOptions{}, slices.Collect(maps.Values(families))...)
	if err != nil {
		return nil, err
	}

	out := make(metrics, len(samples))
	for _, sample := range samples {
		out[sample.Metric.String()] = *sample
	}
	return out, nil
}

// since returns the increase since an earlier scrape.
func (s metrics) since(before metrics) metrics {
	out := make(metrics, len(s))
	for key, sample := range s {
		sample.Value -= before[key].Value
		out[key] = sample
	}
	return out
}

// quantile estimates a quantile of a histogram by interpolation within its bucket, like Prometheus.
// It returns 0 for an empty histogram. route is the value of that label, or empty for a histogram without it.
func (s metrics) quantile(name, route string, q float64) float64 {
	type bucket struct{ le, count float64 } // count observations were less than or equal to le
	var buckets []bucket
	for _, sample := range s {
		labels := sample.Metric
		if string(labels[model.MetricNameLabel]) != name+"_bucket" || string(labels["route"]) != route {
			continue
		}
		le, err := strconv.ParseFloat(string(labels[model.BucketLabel]), 64)
		if err == nil {
			buckets = append(buckets, bucket{le, float64(sample.Value)})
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

package deploy_test

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// nodeMetrics are the metrics of a node by name, each with its type and the labels of its samples.
type nodeMetrics map[string]*family

type family struct {
	kind   string
	labels []model.Metric
}

func parseMetrics(t *testing.T, text string) nodeMetrics {
	t.Helper()
	parser := expfmt.NewTextParser(model.LegacyValidation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}

	out := make(nodeMetrics)
	for name, parsed := range families {
		f := &family{kind: strings.ToLower(parsed.GetType().String())}
		samples, err := expfmt.ExtractSamples(&expfmt.DecodeOptions{}, parsed)
		if err != nil || f.kind == "untyped" {
			t.Fatalf("%s is %s: %v", name, f.kind, err)
		}
		for _, sample := range samples {
			f.labels = append(f.labels, sample.Metric)
		}
		out[name] = f
	}
	return out
}

// family returns the family of a series. The series of a histogram have suffixes.
func (e nodeMetrics) family(series string) *family {
	if f := e[series]; f != nil && f.kind != "histogram" {
		return f
	}
	for _, suffix := range []string{"_bucket", "_sum", "_count"} {
		if name, ok := strings.CutSuffix(series, suffix); ok {
			if f := e[name]; f != nil && (f.kind == "histogram" || f.kind == "summary") {
				return f
			}
		}
	}
	return nil
}

var (
	selector = regexp.MustCompile(`\b(hadir_[a-z0-9_]+|process_[a-z0-9_]+|go_[a-z0-9_]+)(?:\{([^}]*)\})?`)
	matcher  = regexp.MustCompile(`([a-z_]+)(=~|=|!=|!~)"([^"]*)"`)
	grouping = regexp.MustCompile(`\bby \(([^)]*)\)`)
)

// check returns an error if an expression uses a series or label that a node does not export.
func (e nodeMetrics) check(expr string) error {
	series := selector.FindAllStringSubmatch(expr, -1)
	if len(series) == 0 && !strings.Contains(expr, "up{") {
		return fmt.Errorf("it uses no metric of hadir")
	}
	known := map[string]bool{"job": true, "instance": true, "le": true} // added by Prometheus
	for _, s := range series {
		f := e.family(s[1])
		if f == nil {
			return fmt.Errorf("no node exports %s", s[1])
		}
		for _, l := range f.labels {
			for name := range l {
				known[string(name)] = true
			}
		}
		for _, m := range matcher.FindAllStringSubmatch(s[2], -1) {
			if m[1] == "job" {
				continue
			}
			if !slices.ContainsFunc(f.labels, func(l model.Metric) bool {
				value, ok := l[model.LabelName(m[1])]
				return ok && (m[2] != "=" || string(value) == m[3])
			}) {
				return fmt.Errorf("no series of %s has %s%s%q", s[1], m[1], m[2], m[3])
			}
		}
	}
	for _, g := range grouping.FindAllStringSubmatch(expr, -1) {
		for name := range strings.SplitSeq(g[1], ",") {
			if name = strings.TrimSpace(name); !known[name] {
				return fmt.Errorf("it groups by the unknown label %s", name)
			}
		}
	}
	return nil
}

// node is a single node with all features that have metrics.
type node struct{ url string }

func startNode(t *testing.T) *node {
	t.Helper()
	bin := program(t) // the first call builds it, which is no part of the node's start
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	dir := t.TempDir()
	port, err := ports.Free(4)
	if err != nil {
		t.Fatal(err)
	}
	password := filepath.Join(dir, "password")
	if err := os.WriteFile(password, []byte("a long enough password"), 0o600); err != nil {
		t.Fatal(err)
	}
	n := &node{url: "http://" + ports.Loopback(port)}
	proc, err := harness.Start("node", bin, []string{
		"serve", "--node-id=node-1", "--data-dir=" + filepath.Join(dir, "data"), "--http-addr=" + ports.Loopback(port),
		"--peer-addr=" + ports.Loopback(port+1), "--gossip-addr=" + ports.Loopback(port+2),
		"--bootstrap-expect=1", "--admin-email=admin@deploy.example", "--admin-password-file=" + password, "--min-free-mib=1",
		// No Redis runs there: its failures have metrics, too.
		"--redis-url=redis://" + ports.Loopback(port+3) + "/0", "--export-url=sqlite://" + filepath.Join(dir, "copy.db"),
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(proc.Kill)
	if err := api.Await(ctx, func() error {
		if proc.Ended() {
			return fmt.Errorf("the node has ended")
		}
		_, err := n.get(ctx, "/readyz", "")
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return n
}

func (n *node) get(ctx context.Context, path, token string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, n.url+path, nil)
	if err != nil {
		return "", err
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s %s", path, resp.Status, b)
	}
	return string(b), err
}

// TestEveryMetricExists checks every expression of the rules and the dashboard with the metrics of
// a node that has decided a check-in.
func TestEveryMetricExists(t *testing.T) {
	n := startNode(t)
	admin := client{t: t, http: http.DefaultClient, base: n.url}
	admin.signIn("admin@deploy.example", "a long enough password")
	if status, body := admin.checkIn(api.NewKey()); status != http.StatusCreated {
		t.Fatalf("check-in: %d %s", status, body)
	}
	text, err := n.get(t.Context(), "/metrics", "")
	if err != nil {
		t.Fatal(err)
	}
	metrics := parseMetrics(t, text)
	expressions := 0
	for _, r := range rules(t) {
		expressions++
		if err := metrics.check(r.Expr); err != nil {
			t.Errorf("alert %s: %v", r.Alert, err)
		}
	}
	panels := dashboard(t)
	for _, name := range slices.Sorted(maps.Keys(panels)) {
		for _, expr := range panels[name] {
			expressions++
			if err := metrics.check(expr); err != nil {
				t.Errorf("panel %q: %v", name, err)
			}
		}
	}
	if expressions < 40 {
		t.Errorf("only %d expressions were checked", expressions)
	}
	// The check itself finds errors.
	for _, expr := range []string{
		"hadir_nothing", "hadir_commit_seconds", "up == 0", `hadir_store_logs_seconds_bucket{op="no such"}`,
		`hadir_checkins_total{result="accepted"}`, "sum by (target) (hadir_stale)", "hadir_stale_bucket",
	} {
		if metrics.check(expr) == nil {
			t.Errorf("no error for %s", expr)
		}
	}
}

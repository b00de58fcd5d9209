package deploy_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/common/model"

	"github.com/hadir-school/hadir/client/api"
)

// signature returns the type and the labels of a metric as one text.
func signature(kind string, labels []string) string {
	return kind + "{" + strings.Join(slices.Sorted(slices.Values(labels)), ",") + "}"
}

var (
	metricRow  = regexp.MustCompile("(?m)^\\| `(hadir_[a-z0-9_]+)` \\| ([a-z]+) \\|([^|]*)\\| [^|]+ \\|$")
	metricName = regexp.MustCompile("`(hadir_[a-z0-9_]+)`")
	labelName  = regexp.MustCompile(`[a-z_]+`)
)

// TestManualListsEveryMetric compares the names, types and labels in docs/operate/metrics.md with those of a node.
func TestManualListsEveryMetric(t *testing.T) {
	listed := make(map[string]string)
	for _, row := range metricRow.FindAllStringSubmatch(file(t, "docs/operate/metrics.md"), -1) {
		listed[row[1]] = signature(row[2], labelName.FindAllString(row[3], -1))
	}
	// A node omits a metric with labels until it has a value, so those come from the source.
	metrics := declaredMetrics(t)
	maps.Copy(metrics, servedMetrics(t))
	if diff := cmp.Diff(listed, metrics); diff != "" {
		t.Errorf("docs/operate/metrics.md is out of date (-page +program):\n%s", diff)
	}

	pages, err := filepath.Glob(filepath.Join(root, "docs/operate/*.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range pages {
		for _, m := range metricName.FindAllStringSubmatch(file(t, "docs/operate", filepath.Base(page)), -1) {
			if metrics[m[1]] == "" {
				t.Errorf("%s names %s, which does not exist", page, m[1])
			}
		}
	}
}

// servedMetrics returns the signatures of hadir's own metrics on a node that has decided a check-in.
func servedMetrics(t *testing.T) map[string]string {
	t.Helper()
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

	served := make(map[string]string)
	for name, f := range parseMetrics(t, text) {
		if !strings.HasPrefix(name, "hadir_") {
			continue
		}
		var labels []string
		for label := range f.labels[0] {
			if label != model.MetricNameLabel && label != model.BucketLabel {
				labels = append(labels, string(label))
			}
		}
		served[name] = signature(f.kind, labels)
	}
	return served
}

// declaredMetrics returns the signatures of the metrics that the source adds by Metrics.Counter and Metrics.Histogram.
func declaredMetrics(t *testing.T) map[string]string {
	t.Helper()
	declared := make(map[string]string)
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{".git", ".cache", "node_modules", "tests"}, d.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		source, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for node := range ast.Preorder(source) {
			kind, texts := methodCall(node)
			if (kind == "Counter" || kind == "Histogram") && len(texts) >= 2 && strings.HasPrefix(texts[0], "hadir_") {
				declared[texts[0]] = signature(strings.ToLower(kind), texts[2:]) // name, help, labels
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return declared
}

// methodCall returns the name of the method that a node calls, and those arguments that are string literals.
func methodCall(node ast.Node) (method string, texts []string) {
	call, ok := node.(*ast.CallExpr)
	if !ok {
		return "", nil
	}
	selected, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return "", nil
	}
	for _, arg := range call.Args {
		if lit, ok := arg.(*ast.BasicLit); ok && lit.Kind == token.STRING {
			texts = append(texts, strings.Trim(lit.Value, `"`))
		}
	}
	return selected.Sel.Name, texts
}

package demo

import (
	"errors"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/ports"
)

// fixedNodes returns serving nodes n1, n2, … with the given URLs.
func fixedNodes(urls ...string) func() []InfoNode {
	var nodes []InfoNode
	for i, url := range urls {
		nodes = append(nodes, InfoNode{ID: nodeName(i + 1), State: Serving, URL: url})
	}
	return func() []InfoNode { return nodes }
}

func TestDemoChangesOneServerAtATimeBetweenThreeAndFive(t *testing.T) {
	for _, c := range []struct {
		size                         int
		last                         ServerState
		add, removeFirst, removeLast error
	}{
		{1, Serving, nil, errTooFew, errTooFew},
		{2, Joining, errBusy, errBusy, nil},
		{3, Serving, nil, errTooFew, errTooFew},
		{4, Joining, errBusy, errBusy, nil},
		{4, Serving, nil, nil, nil},
		{4, Leaving, errBusy, errBusy, errBusy},
		{5, Serving, errTooMany, nil, nil},
		{9, Serving, errTooMany, nil, nil},
	} {
		nodes := fixedNodes(make([]string, c.size)...)()
		nodes[c.size-1].State = c.last
		got := []error{checkGrowth(nodes), checkShrinkage(nodes, "n1"), checkShrinkage(nodes, nodeName(c.size))}
		if !slices.EqualFunc(got, []error{c.add, c.removeFirst, c.removeLast}, errors.Is) {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestContainersAreListedButNeverChanged(t *testing.T) {
	handler := serverRoutes{nodes: fixedNodes("http://n1"), sizer: fixedSize{}}.handler()
	for request, want := range map[string]string{
		"GET /demo/servers":       `{"servers":[{"id":"n1","state":"serving"}],"can_add":false,"removable":[]}`,
		"POST /demo/servers":      `"code":"fixed"`,
		"DELETE /demo/servers/n1": `"code":"fixed"`,
	} {
		method, path, _ := strings.Cut(request, " ")
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest(method, path, nil))
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s: %s", request, w.Body)
		}
	}
}

func TestChangedLayoutIsReusedWithItsFirstOrCurrentSize(t *testing.T) {
	dir := t.TempDir()
	port, err := ports.Free(20)
	if err != nil {
		t.Fatal(err)
	}
	l, err := loadLayout(dir, 3, port)
	if err != nil {
		t.Fatal(err)
	}
	_, errFourth := l.add()
	errRemove := l.remove("n4")
	added, errAgain := l.add("n5") // n5 was added by hand.
	if err := errors.Join(errFourth, errRemove, errAgain); err != nil {
		t.Fatal(err)
	}
	if added.ID != "n6" || added.state() != Joining {
		t.Errorf("node after a removal: %+v", added)
	}
	// No node runs, so only the layout shows which ports are taken.
	if all := slices.Sorted(slices.Values(l.ports(l.list()))); len(slices.Compact(all)) != 12 {
		t.Errorf("nodes share ports: %+v", l.list())
	}

	for _, nodes := range []int{3, 4} {
		again, err := loadLayout(dir, nodes, port)
		if err != nil || !reflect.DeepEqual(again, l) {
			t.Errorf("--nodes %d: %+v, %v", nodes, again, err)
		}
	}
	if _, err := loadLayout(dir, 5, port); err == nil || !strings.Contains(err.Error(), "give --nodes 4") {
		t.Errorf("--nodes 5: %v", err)
	}
}

func TestLayoutOfAnEarlierReleaseCanGrow(t *testing.T) {
	dir := t.TempDir()
	port, err := ports.Free(10)
	if err != nil {
		t.Fatal(err)
	}
	old := map[string][]map[string]any{"nodes": {{"id": "n1", "peer_port": port + 2, "gossip_port": port + 3}}}
	if err := writeFile(filepath.Join(dir, layoutFile), old); err != nil {
		t.Fatal(err)
	}
	l, err := loadLayout(dir, 1, port)
	if err != nil {
		t.Fatal(err)
	}
	if n, err := l.add(); err != nil || n.ID != "n2" || n.HTTP != port+4 || l.httpPort(l.list()[0]) != port+1 {
		t.Errorf("%+v, %v", l.list(), err)
	}

	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if _, err := l.add(); err == nil || len(l.list()) != 2 {
		t.Errorf("a node that cannot be saved: %+v, %v", l.list(), err)
	}
}

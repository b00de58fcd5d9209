package serve

import (
	"net/http"
	"path/filepath"
	"testing"

	"github.com/hadir-school/hadir/client/api"
)

func TestOnlyADemoFollowsAFileOfFaults(t *testing.T) {
	for _, isDemo := range []bool{false, true} {
		n := &running{settings: &settings{}, proc: Process{Faults: filepath.Join(t.TempDir(), "faults.json")}}
		n.Demo = isDemo
		n.followFaults(t.Context())
		if injects := n.machine.Faults != nil; injects != isDemo {
			t.Errorf("with --demo=%t, the node injects faults: %t", isDemo, injects)
		}
	}
}

func TestAnInstallationHasNoRouteThatCutsANodeOff(t *testing.T) {
	o := singleNode(t)
	url, _ := start(t, o)
	admin, err := api.Client{HTTP: plainClient, Base: url}.SignIn(t.Context(), o.AdminEmail, "rahasia sekali")
	if err != nil {
		t.Fatal(err)
	}
	for path, method := range map[string]string{
		"/demo/cuts": "GET", "/demo/cuts/n1": "PUT", "/api/v1/demo/n1/freeze": "POST", FaultsPath: "GET",
	} {
		if r, err := admin.Do(t.Context(), method, path, "", nil); err != nil || r.Status != http.StatusNotFound {
			t.Errorf("%s %s: %v, %v, want 404", method, path, r, err)
		}
	}
}

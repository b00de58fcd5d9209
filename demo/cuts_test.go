package demo

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/demo/proc"
)

func TestCutIsInEffectWhenTheResponseArrives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes, injected := composeInfo(t.TempDir()), faults.New()
		go func() {
			if err := injected.Follow(t.Context(), nodes[0].Faults); err != nil {
				t.Error(err)
			}
		}()
		node := roundTrip(func(*http.Request) (*http.Response, error) {
			w := httptest.NewRecorder()
			writeJSON(w, injected.Active())
			return w.Result(), nil
		})
		set := &fakeProcesses{state: map[string]proc.State{"node-1": proc.Running, "node-2": proc.Dead}}
		c := &cuts{
			nodes: func() []InfoNode { return nodes }, client: &http.Client{Transport: node},
			control: &control{set: set}, morning: NewMorning(MorningConfig{Nodes: fixedNodes()}),
		}
		defer c.morning.Close()

		for _, step := range []struct {
			method, path, want string
			isCutOff           bool
		}{
			{"PUT", "/node-4", "not_found", false},
			{"PUT", "/node-2", "not_now", false},
			{"DELETE", "/node-2", `{"cuts":[]}`, false},
			{"PUT", "/node-1", `[{"node":"node-1"`, true},
			{"PUT", "/node-1", `"for_ms":100`, true}, // ten seconds later, and a few milliseconds
			{"GET", "", `"for_ms":200`, true},
			{"DELETE", "/node-1", `{"cuts":[]}`, false},
		} {
			time.Sleep(10 * time.Second) // This advances virtual time, so that for_ms shows when the cut began.
			synctest.Wait()
			w := httptest.NewRecorder()
			c.routes().ServeHTTP(w, httptest.NewRequest(step.method, cutsPath+step.path, nil))
			state := injected.Active().State
			if !strings.Contains(w.Body.String(), step.want) || (state == cutOffFaults) != step.isCutOff {
				t.Errorf("%+v: response %s, faults %+v", step, w.Body, state)
			}
		}
	})
}

func TestCutOutlastsARestartOfItsNode(t *testing.T) {
	m := NewMorning(MorningConfig{Nodes: fixedNodes()})
	defer m.Close()
	m.cutChanged("n1", true, time.Unix(1, 0))
	m.NodeChanged(proc.Event{Info: proc.Info{Name: "n1"}, Change: proc.Killed, At: time.Unix(2, 0)})
	m.NodeChanged(proc.Event{Info: proc.Info{Name: "n1"}, Change: proc.Started, At: time.Unix(3, 0)})
	if f := m.Report().Faults; len(f) != 2 || f[0].Kind != Cut || f[0].Until != nil || f[1].Until == nil {
		t.Errorf("faults = %+v, want a lasting cut, and a kill that is over", f)
	}
}

func TestCutEndsWhenTheComposeDemoRestarts(t *testing.T) {
	dir := t.TempDir()
	file := composeInfo(dir)[2].Faults
	if err := faults.Save(file, cutOffFaults); err != nil {
		t.Fatal(err)
	}
	if _, err := writeNodeFiles(dir, 0); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(file); err != nil || string(text) != "{}" {
		t.Errorf("faults = %s, %v, want none", text, err)
	}
}

package webhook

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestWithdrawalIsDeliveredBeforeTheNewRecord(t *testing.T) {
	e, h := newEndpoint(t), newHistory(t)
	e.Server = httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var event struct {
			Type   string
			Record uint64 `json:"attendance_id"`
			Data   struct {
				CopyOf uint64 `json:"copy_of"`
			}
		}
		if err := json.NewDecoder(r.Body).Decode(&event); err != nil {
			t.Error(err)
		}
		e.mu.Lock()
		defer e.mu.Unlock()
		e.got = append(e.got, fmt.Sprint(event.Type, " ", event.Record, " ", event.Data.CopyOf))
	}))
	t.Cleanup(e.Close)
	apply := func(node, key string, body attendance.Body) attendance.Outcome {
		out, err := h.apply(attendance.SystemCommand(node, key, body))
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	apply("a", "", attendance.SetLevel{Level: attendance.Level})
	pupil := attendance.PutUser{Name: "Ani", Email: "ani@x", Role: attendance.Student, Active: new(true)}
	user := apply("a", "", pupil).ID
	leader := h.join("a", e.line("attendance.accepted,attendance.withdrawn private"))
	h.lead("a")
	leader.ready()

	arrival := attendance.CheckIn{UserID: user, Kind: attendance.In}
	first := apply("a", "k", arrival).Seq
	arrival.Recorded, arrival.Age = true, 2*attendance.DefaultWindow
	second := apply("b", "k", arrival).Seq
	e.await(
		fmt.Sprint("attendance.accepted ", first, " 0"),
		fmt.Sprint("attendance.withdrawn ", first, " ", first),
		fmt.Sprint("attendance.accepted ", second, " ", first),
	)
}

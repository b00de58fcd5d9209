package export

import (
	"errors"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/export/webhook"
)

func TestOnlyARemovedWebhookIsListedAndRetired(t *testing.T) {
	school := newSchool(t, 10)
	_, err := school.Do(
		attendance.PutWatermark{Target: "webhook:old", Seq: 4}, attendance.PutWatermark{Target: "webhook:gate", Seq: 5})
	must(t, err)
	e := &Exporter{cfg: Config{Cluster: school, Clock: newClock(), Hooks: []webhook.Hook{{Name: "gate"}}}}

	list, err := e.Status(t.Context())
	if err != nil || len(list) != 1 {
		t.Fatalf("%+v %v", list, err)
	}
	if s := list[0]; s.Target != "webhook:old" || s.Kind != report.Webhook || s.State != report.Unknown ||
		s.StoredWatermark != 4 {
		t.Errorf("status %+v", s)
	}

	if _, err := e.Reset(t.Context(), "webhook:gate", report.ResetRetire); !errors.Is(err, report.ErrConfigured) {
		t.Errorf("retiring a configured webhook returns %v", err)
	}
	_, err = e.Reset(t.Context(), "webhook:old", report.ResetRetire)
	must(t, err)
	if list, err = e.Status(t.Context()); err != nil || len(list) != 0 {
		t.Errorf("%+v %v", list, err)
	}
}

package report

import (
	"encoding/json"
	"testing"
)

// Nodes of different releases exchange a status as JSON.
func TestStatusOfAnEarlierReleaseKeepsItsStoredWatermark(t *testing.T) {
	var s Status
	if err := json.Unmarshal([]byte(`{"Mark":7}`), &s); err != nil {
		t.Fatal(err)
	}
	if s.StoredWatermark != 7 {
		t.Errorf("stored watermark %d, want 7", s.StoredWatermark)
	}
}

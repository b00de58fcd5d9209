package eventjson_test

import (
	"encoding/json"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/eventjson"
)

func TestEveryKindOfFactHasJSON(t *testing.T) {
	for _, k := range attendance.FactKinds() {
		text := eventjson.AppendFact(nil, attendance.Fact{ID: 1, Seq: 2, Content: k.Empty()})
		var fields map[string]any
		if err := json.Unmarshal(text, &fields); err != nil || len(fields) <= 2 {
			t.Errorf("a %s has no fields beside id and seq: %s: %v", k, text, err)
		}
	}
}

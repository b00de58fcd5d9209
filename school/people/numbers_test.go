package people

import (
	"strings"
	"testing"
)

func TestSpellingsOfANumberAreTheSameNumber(t *testing.T) {
	for want, pairs := range map[bool][]string{
		true: {
			"00123|123", "2627.010|2627.01", "261.108|261108", "2627.009|2627009", "123/045|123045", "26-27-9|026279",
			"gtt12|GTT12",
		},
		false: {"1.23|12.3", "123|1230", "2627.009|2627090", "12/3|1/23", "A-12|12", "|0", "|123"},
	} {
		for _, pair := range pairs {
			a, b, _ := strings.Cut(pair, "|")
			if SameNumber(a, b) != want || SameNumber(b, a) != want {
				t.Errorf("%q and %q: want %t", a, b, want)
			}
			if want && NumberStem(a) != NumberStem(b) {
				t.Errorf("%q and %q have different stems", a, b)
			}
		}
	}
}

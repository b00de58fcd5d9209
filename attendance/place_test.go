package attendance

import (
	"errors"
	"testing"

	"github.com/hadir-school/hadir/attendance/invalid"
)

func TestPlaceIsACircleOrASmallPolygonWithoutCrossings(t *testing.T) {
	const east = MaxLonE7 - 5
	for _, tc := range []struct {
		name   string
		points []Point
		radius uint32
		want   invalid.Code
	}{
		{"circle", []Point{{}}, MinRadiusM, ""},
		{"circle without a radius", []Point{{}}, 0, invalid.Range},
		{"large circle", []Point{{}}, MaxRadiusM + 1, invalid.Range},
		{"swapped coordinates", []Point{{1_068_451_000, -62_009_000}}, 100, invalid.OutOfRange},
		{"square", []Point{{0, 0}, {0, 9}, {9, 9}, {9, 0}}, 0, ""},
		{"closed ring", []Point{{0, 0}, {0, 9}, {9, 9}, {0, 0}}, 0, ""},
		{"concave", []Point{{0, 0}, {0, 9}, {3, 3}, {9, 0}}, 0, ""},
		{"over the date line", []Point{{0, east}, {0, -east}, {9, -east}, {9, east}}, 0, ""},
		{"polygon with a radius", []Point{{0, 0}, {0, 9}, {9, 9}}, 100, invalid.Conflict},
		{"no point", nil, 0, invalid.NotPolygon},
		{"two points", []Point{{0, 0}, {0, 9}}, 0, invalid.NotPolygon},
		{"line", []Point{{0, 0}, {3, 3}, {9, 9}}, 0, invalid.NotPolygon},
		{"corners out of order", []Point{{0, 0}, {9, 9}, {0, 9}, {9, 0}}, 0, invalid.Crossing},
		{"last edge crosses", []Point{{0, 0}, {0, 9}, {9, 0}, {9, 9}}, 0, invalid.Crossing},
		{"lost minus sign", []Point{{-62_009_000, 0}, {-62_009_000, 9}, {62_008_000, 9}}, 0, invalid.FarApart},
	} {
		err := Place{"Kampus", tc.points, tc.radius}.check()
		if got, _ := errors.AsType[invalid.Field](err); got.Code != tc.want {
			t.Errorf("%s: %v, want %q", tc.name, err, tc.want)
		}
	}
}

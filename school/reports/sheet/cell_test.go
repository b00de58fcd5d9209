package sheet

import (
	"strconv"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestCellsAreFormattedAsByTheStandardLibrary(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		at := time.Unix(rapid.Int64Range(0, 1<<33).Draw(t, "time"), 0).In(time.FixedZone("WIB", 7*60*60))
		fraction, whole := rapid.Float64().Draw(t, "fraction"), float64(rapid.Int64().Draw(t, "whole"))
		for cell, want := range map[Cell]string{
			Date(at):         at.Format(time.DateOnly),
			Time(at.Clock()): at.Format(time.TimeOnly),
			Number(fraction): strconv.FormatFloat(fraction, 'f', -1, 64),
			Number(whole):    strconv.FormatFloat(whole, 'f', -1, 64),
		} {
			if cell.Text != want {
				t.Errorf("got %s, want %s", cell.Text, want)
			}
		}
	})
}

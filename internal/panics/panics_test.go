package panics_test

import (
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/internal/panics"
)

func buggyFunction() error { panic("a bug") }

func TestPanicBecomesAnErrorAndIsLoggedWithItsStack(t *testing.T) {
	var log strings.Builder
	err := panics.Catch(slog.New(slog.NewTextHandler(&log, nil)), "webhook", buggyFunction)

	if !errors.Is(err, panics.ErrPanicked) || err.Error() != "webhook panicked: a bug" {
		t.Errorf("got %v", err)
	}
	for _, want := range []string{"level=ERROR", "panic in webhook", "a bug", "buggyFunction"} {
		if !strings.Contains(log.String(), want) {
			t.Errorf("the log lacks %q: %s", want, &log)
		}
	}
}

func TestOrdinaryResultsPassWithoutALogLine(t *testing.T) {
	var log strings.Builder
	for _, want := range []error{nil, io.EOF} {
		err := panics.Catch(slog.New(slog.NewTextHandler(&log, nil)), "webhook", func() error { return want })
		if !errors.Is(err, want) || log.Len() > 0 {
			t.Errorf("got %v and the log %q, want %v", err, &log, want)
		}
	}
}

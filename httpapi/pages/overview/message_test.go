package overview

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/ui"
)

func schoolMessage(classes int) DayMessage {
	at := time.Date(2027, time.January, 21, 7, 26, 0, 0, time.UTC)
	m := DayMessage{Lang: ui.Indonesian, School: "SMP Contoh & Co", Day: at, Live: ui.Live{AsOf: at}}
	figures := func(name string, times int) DayFigures {
		counts := map[MessagePart]int{PartOf(ui.Sick): times, PartOf(ui.Excused): times, NoWord: times}
		return DayFigures{Name: name, Came: 21 * times, Due: 24 * times, Counts: counts}
	}
	m.Total = figures("", classes)
	for i := range classes {
		m.Classes = append(m.Classes, figures(fmt.Sprint("X-", i+1), 1))
	}
	return m
}

func chatText(t *testing.T, m DayMessage) string {
	t.Helper()
	chat, err := url.Parse(m.Chat())
	if err != nil {
		t.Fatal(err)
	}
	return chat.Query().Get("text")
}

func TestChatOfSixtyClassesContainsTheWholeText(t *testing.T) {
	t.Parallel()
	m := schoolMessage(60)
	if got := chatText(t, m); m.IsTooLong() || got != m.Title()+m.Body() {
		t.Errorf("the link contains %q", got)
	}
}

func TestChatOfFourHundredClassesContainsOnlyTheTotals(t *testing.T) {
	t.Parallel()
	m := schoolMessage(400)
	const want = "Kehadiran · Kamis, 21 Januari\nHadir 8400 dari 9600 siswa\n" +
		"Sakit 400 · Izin 400 · Belum ada kabar 400\nData pukul 07.26 · SMP Contoh & Co"
	if got := chatText(t, m); !m.IsTooLong() || got != want {
		t.Errorf("the link contains %q, want %q", got, want)
	}
	if !strings.Contains(m.Body(), "\nX-400: Hadir 21/24, Sakit 1, Izin 1, Belum ada kabar 1\n") {
		t.Error("the text to copy lacks the last class")
	}
}

func TestNameAddsNeitherFormattingNorALineToTheChat(t *testing.T) {
	t.Parallel()
	m := schoolMessage(0)
	m.Of, m.School = "X_IPA_1", "_SMP_ ~Contoh~"
	m.Total.Names = map[MessagePart][]string{NoWord: {"*Ani*", "Budi\u2028Sakit: Citra", "Ma`ruf"}}

	got := chatText(t, m)
	for _, want := range []string{"X_IPA_1", "∗Ani∗, Budi Sakit: Citra, Ma`ruf", "ˍSMPˍ ∼Contoh∼"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}

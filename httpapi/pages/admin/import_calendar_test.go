package admin_test

import (
	"fmt"
	"html"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/ui"
)

func previewCalendar(s world.School, body string) world.Reply {
	return s.Do(world.AdminID, "POST", "/admin/calendar/preview", body, "Content-Type", world.UploadMedia,
		"Accept-Language", "en")
}

func TestCalendarMessagesNameCausePlaceAndRemedy(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for file, want := range map[string]string{
		"Kapan,Nama\n2032-12-25,A":            "line 1 has no column for the date: “Kapan”, “Nama”. Give",
		"date,name\n17/8/2032,A\n8/18/2032,B": "Line 2 begins with the day (“17/8/2032”), line 3 with the month",
		"%PDF-1.7\n":                          "PDF",
		strings.Repeat("a", 1<<20+1):          "larger than 1 MB",
		strings.Repeat("a", 2<<20):            "larger than 1 MB",
	} {
		s.WantPage(previewCalendar(s, world.CalendarUpload(file)), http.StatusBadRequest, want)
	}

	const file = "first,last,name,type,kelas\n2032-01-01,2033-01-01,A,,X\n" +
		"2032-04-21,,Kartini,Perayaan,\n2032-05-01,,Buruh,,\n2032-05-03,,Rapat,,"
	s.WantPage(previewCalendar(s, world.CalendarUpload(file)), http.StatusOK, "Ignored columns: “kelas”",
		`Buruh" checked`,
		"Line 2 · It lasts 367 days, longer than the limit of 366", `Kartini">`, "Line 3 · Only an observance",
		`Rapat">`, "Line 5 · Nothing says that the whole school is closed")
}

func TestOrderOfDayAndMonthIsChosenInThePreview(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const ask = "does not show whether “5/1/2032” begins with the day or the month"
	page := s.WantPage(previewCalendar(s, world.CalendarUpload("Subject,Start Date\nNyepi,5/1/2032")),
		http.StatusOK, ask)
	world.WantAbsent(t, page, " checked")

	file := html.UnescapeString(regexp.MustCompile(`name="copy" value="([^"]+)"`).FindStringSubmatch(page)[1])
	choose := func(order string) world.Reply {
		const part = "--grenze\r\nContent-Disposition: form-data; name=%s\r\n\r\n%s\r\n"
		return previewCalendar(s, fmt.Sprintf(part+part+"--grenze--\r\n", "copy", file, "order", order))
	}
	s.WantPage(choose("month"), http.StatusOK, `2032-05-01 Nyepi" checked`, "Read the day first")
	s.WantPage(choose("day"), http.StatusOK, `2032-01-05 Nyepi" checked`, "Read the month first")
	s.WantPage(choose("year"), http.StatusBadRequest, "send it again")
}

func TestEveryCodeOfCalendarsHasAText(t *testing.T) {
	t.Parallel()
	source, err := os.ReadFile("../../../school/imports/calendar/diagnostic.go")
	if err != nil {
		t.Fatal(err)
	}
	codes := regexp.MustCompile(`Code = "(\w+)"`).FindAllSubmatch(source, -1)
	if len(codes) == 0 {
		t.Fatal("found no codes")
	}
	for _, code := range codes {
		if key := "flaw." + string(code[1]); key != "flaw.table" && ui.English.Text(key) == "" {
			t.Errorf("%s has no text", key)
		}
	}
}

func TestCalendarOffersTheFixedNationalHolidaysOnce(t *testing.T) {
	t.Parallel()
	const path = "/admin/calendar/national"
	s := world.NewSchool(t)
	world.WantParts(t, s.Page(world.AdminID, "/admin/calendar/import"), `href="`+path+`"`)
	page := s.Page(world.AdminID, path)
	world.WantParts(t, page, "only the holidays with a fixed date", `name="national"`,
		`0" value="2026-12-25 `, `1" value="2027-01-01 `, `2" value="2027-05-01 `, `3" value="2027-06-01 `)
	world.WantNone(t, page, "pick.4")

	saved := s.PostForm(world.AdminID, "/admin/calendar/import", "national=true&pick.0=2026-12-25+2026-12-25+Natal")
	s.WantDone(saved, "/admin/time", "national_added")
	world.WantNone(t, s.Page(world.AdminID, path), `value="2026-12-25 `)

	s.SetClock("2027-06-01", "07:00")
	s.Token[world.AdminID] = ""
	world.WantParts(t, s.Page(world.AdminID, path), `0" value="2027-06-01 `, `1" value="2027-08-17 `,
		`5" value="2028-06-01 `)
}

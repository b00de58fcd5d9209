package http_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

var (
	pupilNames = map[int]string{aniID: "Ani", budiID: "Budi", citraID: "Citra"}
	shifts     = []string{usualDay, splitDay, nightHours, `[{"start":"13:00","end":"17:30"}]`}

	codeOnPage   = regexp.MustCompile(`class="letter (\w+)"`)
	rowOfPupil   = regexp.MustCompile(`(?s)<li id="person-(\d+)" class="row">.*?</li>`)
	dayOfRow     = regexp.MustCompile(`href="/people/\d+/days/([\d-]+)"`)
	figureOnPage = regexp.MustCompile(`\?show=(\w+)"[^>]*>\s*(\d+)`)
)

// TestAllViewsAgreeAtAnyInstant plays some days of two classes with arbitrary school hours. After each event, the API,
// the recap, each pupil's month, the desks and the overview must have the same attendance codes. The package export
// compares SQL.
func TestAllViewsAgreeAtAnyInstant(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			random, s := rand.New(rand.NewPCG(seed, 0)), newSchool(t)
			for class := 1; class <= 2; class++ {
				week := weekFrom("2026-11-01", shifts[(int(seed)+class*class)%len(shifts)])
				s.must(adminID, "POST /schedules", fmt.Sprintf(`{"name":"S%d",%s}`, class, week))
				const assign = `{"to":"group","group_id":%d,"schedule_id":%d,"since":"2026-11-01"}`
				s.must(adminID, "POST /assignments", fmt.Sprintf(assign, class, class+1))
			}
			for range 16 {
				s.clock.Set(s.clock.Now().Add(time.Duration(random.IntN(5*60)) * time.Minute))
				request, body := anyEvent(random, s.dateIn(0))
				// A refused event, such as a correction without a session, must agree as well.
				status := s.send(adminID, request, body).StatusCode
				t.Log(s.clock.Now().In(jakartaZone), request, body, status)
				s.wantAgreement()
			}
		})
	}
}

var jakartaZone = time.FixedZone("WIB", 7*3600)

// dateIn returns the date some days from now.
func (s school) dateIn(days int) string {
	return s.clock.Now().In(jakartaZone).AddDate(0, 0, days).Format(time.DateOnly)
}

func anyEvent(random *rand.Rand, today string) (request, body string) {
	user, class := aniID+random.IntN(len(pupilNames)), 1+random.IntN(2)
	switch random.IntN(12) {
	case 0:
		return "POST /notes", fmt.Sprintf(`{"user_id":%d,"first":%q,"code":"sick"}`, user, today)
	case 1:
		return "POST /corrections", fmt.Sprintf(`{"user_id":%d,"date":%q,"code":"late","reason":"x"}`, user, today)
	case 2:
		const hours = `{"name":"x","first":%q,"kind":"hours","sessions":[{"start":"09:00","end":"11:00"}]}`
		return "POST /special-days", fmt.Sprintf(hours, today)
	case 3:
		return "POST /special-days", fmt.Sprintf(`{"name":"x","first":%q,"kind":"off","groups":[%d]}`, today, class)
	case 4:
		return fmt.Sprintf("POST /groups/%d/join", class), fmt.Sprintf(`{"users":[%d]}`, user)
	case 5:
		return fmt.Sprintf("PATCH /users/%d", user), fmt.Sprintf(`{"active":%t}`, class == 1)
	case 6, 7:
		return "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":"out"}`, user)
	}
	return "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":"in"}`, user)
}

// codes returns the attendance codes of a user on a day, by the API.
func (s school) codes(user int, day string) (codes []string) {
	s.t.Helper()
	var page struct {
		Items []struct {
			Sessions []struct{ Code string }
		}
	}
	request := fmt.Sprintf("GET /days?user_id=%d&date=%s", user, day)
	if err := json.Unmarshal(s.must(adminID, request, "").body, &page); err != nil {
		s.t.Fatal(err)
	}
	for _, item := range page.Items {
		for _, m := range item.Sessions {
			codes = append(codes, m.Code)
		}
	}
	return codes
}

// codesOn returns the attendance codes of a row on a day, as codes does.
func (r sheetRow) codesOn(day string) []string {
	number, _ := strconv.Atoi(day[8:])
	return r.Days[number-1]
}

func (s school) wantAgreement() {
	s.t.Helper()
	s.wantDaysToAgree()

	all := map[string]int{}
	for class := 1; class <= 2; class++ {
		page, counted := s.page(adminID, fmt.Sprint("/groups/", class)), map[string]int{}
		for user, row := range rowsOfPupils(page) {
			letter, day := codeOnPage.FindStringSubmatch(row), dayOfRow.FindStringSubmatch(row)[1]
			if letter == nil || letter[1] == "no_school" {
				continue
			}
			counted[letter[1]]++
			all[letter[1]]++
			code := strings.Replace(letter[1], "later", "not_yet", 1) // The API has one code for both.
			if codes := s.codes(user, day); !slices.Contains(codes, code) {
				s.t.Fatalf("the desk has %s for %s on %s, and the API %v", letter[1], pupilNames[user], day, codes)
			}
		}
		s.wantFigures("the class", page, counted)
	}
	s.wantFigures("the overview", s.page(adminID, "/dashboard"), all)
	s.wantFigures("the front desk", s.page(adminID, "/desk"), all)
}

func (s school) wantDaysToAgree() {
	s.t.Helper()
	sheets := s.sheets(adminID, "month=2026-11")
	for user, name := range pupilNames {
		month := s.page(adminID, fmt.Sprintf("/people/%d/days/%s", user, s.dateIn(0)))
		for _, day := range []string{s.dateIn(-1), s.dateIn(0)} {
			want := schoolCodes(s.codes(user, day))
			cell := regexp.MustCompile(`(?s)<td><a class="\w*" href="[^"]*/days/` + day + `".*?</td>`).FindString(month)
			var inMonth, inRecap []string
			for _, letter := range codeOnPage.FindAllStringSubmatch(cell, -1) {
				inMonth = append(inMonth, letter[1])
			}
			for _, sheet := range sheets {
				for _, row := range sheet.Rows {
					if row.Name == name {
						inRecap = append(inRecap, row.codesOn(day)...)
					}
				}
			}
			if schoolCodes(inMonth) != want || schoolCodes(inRecap) != want {
				s.t.Fatalf("%s on %s: API %q, month %v, recap %v", name, day, want, inMonth, inRecap)
			}
		}
	}
}

func schoolCodes(codes []string) string {
	return strings.Join(slices.DeleteFunc(codes, func(c string) bool { return c == "no_school" }), " ")
}

func rowsOfPupils(page string) map[int]string {
	rows := map[int]string{}
	for _, row := range rowOfPupil.FindAllStringSubmatch(page, -1) {
		user, _ := strconv.Atoi(row[1])
		rows[user] = row[0]
	}
	return rows
}

func (s school) wantFigures(where, page string, want map[string]int) {
	s.t.Helper()
	got := map[string]int{}
	for _, figure := range figureOnPage.FindAllStringSubmatch(page, -1) {
		if !slices.Contains([]string{"no_school", "left", "requests", "visitors"}, figure[1]) && figure[2] != "0" {
			n, _ := strconv.Atoi(figure[2])
			got[figure[1]] += n
		}
	}
	if !maps.Equal(got, want) {
		s.t.Fatalf("%s has the figures %v, and the rows add up to %v", where, got, want)
	}
}

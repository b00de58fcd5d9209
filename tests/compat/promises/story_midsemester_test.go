package promises_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// firstCountedDay is the day of the last month on which the class of startMidSemester begins.
const firstCountedDay = 15

// startMidSemester creates a class that begins in the middle of the last month. It enters the totals of the earlier
// days, and closes the month.
func (s *school) startMidSemester() {
	if !since(s.release, "0.7.0") {
		return
	}
	class := s.createLastMonthsClass("Kenanga")
	var p []int
	for _, name := range []string{"Kenanga0", "Kenanga1"} {
		body := object{"name": name, "email": strings.ToLower(name) + "@school.example", "role": "student"}
		p = append(p, s.do("create "+name, "POST /users", body).id())
	}
	join := fmt.Sprintf("POST /groups/%d/join", class)
	s.do("members of Kenanga", join, object{"users": p, "since": s.lastMonth(firstCountedDay)})
	s.do("sick in Kenanga", "POST /notes", object{"user_id": p[0], "first": s.lastMonth(20), "code": "sick"})
	s.enterEarlierTotals(class, p)

	// The revision must keep its first counted day, although the class later gets an earlier one.
	recap := "/recap" + s.closeFor("class Kenanga", class)
	s.do("join Kenanga earlier", join, object{"users": p[1:], "since": s.lastMonth(3)})
	s.partialRevision = recap + "&revision=1"
	s.expect("first counted day of a revision",
		s.firstCountedOn(s.partialRevision, s.browsers["admin"]), fmt.Sprint(firstCountedDay))
	s.sign(recap, s.partialRevision, s.partialRevision+"&format=csv")

	s.joinSecondClass(class, p[0])
}

// createLastMonthsClass creates an empty class whose hours end with the 28th of the last month.
func (s *school) createLastMonthsClass(name string) int {
	class := s.do("create "+name, "POST /groups", object{"name": name, "kind": "class"}).id()
	first := s.lastMonth(1)
	hours := s.do("hours of "+name, "POST /schedules", object{"name": name, "since": first, "week": week("07:00")})
	s.do("assign the hours of "+name, "POST /assignments",
		object{"to": "group", "group_id": class, "schedule_id": hours.id(), "since": first, "until": s.lastMonth(28)})
	return class
}

// enterEarlierTotals enters the first pupil's totals from a paper register. The report card must add them to her one
// recorded sick day.
func (s *school) enterEarlierTotals(class int, p []int) {
	last := s.lastMonth(firstCountedDay - 1)
	id := s.fact("/earlier-totals",
		object{"user_id": p[0], "last": last, "sick": 2, "excused": 1},
		object{"absent": 4},
		object{"user_id": p[1], "last": last, "sick": 1})
	totals := s.read(nil, fmt.Sprint("/earlier-totals/", id))
	s.expect("earlier totals", missedDays(totals), "2 1 4")

	// The period is not a whole month, because the report card of a closed month omits earlier totals.
	period := fmt.Sprintf("from=%s&to=%s", text(totals, "first"), s.lastMonth(27))
	listed := s.do("list earlier totals", "GET /earlier-totals?"+period, nil)
	s.expect("last days of earlier totals", joinField(list(listed.body, "items"), "last"), last)

	card := fmt.Sprintf("/recap?group_id=%d&view=report_card&%s", class, period)
	sheets := list(s.do("report card", "GET "+card, nil).body, "items")
	var missed []string
	for _, row := range list(sheets[0], "rows") {
		missed = append(missed, missedDays(field(row, "report_card")))
	}
	s.expect("report card with earlier totals", strings.Join(missed, ", "), "3 1 4, 0 0 0")

	lines := list(s.do("report card as a file", "GET "+card+"&format=csv", nil).body)
	s.expect("last cells of that file", lastCells(lines[1], 4), last+" 3 1 4")
	s.keep("/earlier-totals?"+period, card, card+"&format=csv")
}

// missedDays returns the numbers of sick, excused and absent days.
func missedDays(totals any) string {
	return fmt.Sprint(field(totals, "sick"), field(totals, "excused"), field(totals, "absent"))
}

// lastCells returns the last n cells of a CSV line, separated by spaces.
func lastCells(line any, n int) string {
	var cells []string
	for i := len(fields(line)) - n; i < len(fields(line)); i++ {
		cells = append(cells, text(line, fmt.Sprint(i+1)))
	}
	return strings.Join(cells, " ")
}

// firstCountedOn returns the day of the month from which a printed recap says that it counts, or "" if it names none.
func (s *site) firstCountedOn(path, cookie string) string {
	_, root := s.open(path, cookie)
	for n := range root.Descendants() {
		if classes, _ := attribute(n, "class"); slices.Contains(strings.Fields(classes), "coverage") {
			return digits.FindString(n.FirstChild.Data)
		}
	}
	return ""
}

// compareFirstCounted checks the first counted day of the release's revision. Neither JSON nor CSV contains that day.
func (g *guard) compareFirstCounted(when string, at *site) {
	if !since(g.release, "0.7.0") {
		return
	}
	if got := at.firstCountedOn(g.school.partialRevision, at.adminBrowser()); got != fmt.Sprint(firstCountedDay) {
		g.add(signatures, "%s: the first counted day of a revision was %d, is %q", when, firstCountedDay, got)
	}
}

// joinSecondClass adds a pupil to another class from next month on, and keeps her in the first class.
func (s *school) joinSecondClass(first, user int) {
	second := s.do("create Anggrek", "POST /groups", object{"name": "Anggrek", "kind": "class"}).id()
	date := s.date(30)
	form := url.Values{"as": {"member"}, "who": {"Kenanga0"}, "since": {date}}
	form.Set(fmt.Sprint("others.", user), "stay")
	s.submit(fmt.Sprintf("/admin/groups/%d/join", second), s.browsers["admin"], form)

	var classes []string
	for _, class := range []int{first, second} {
		path := fmt.Sprintf("/groups/%d?date=%s", class, date)
		group := s.read(nil, path)
		if slices.Contains(list(group, "members"), any(float64(user))) {
			classes = append(classes, text(group, "name"))
		}
		s.keep(path)
	}
	s.expect("classes of a pupil with a second class", strings.Join(classes, " "), "Kenanga Anggrek")
}

// closeLargeClass closes the month of a class with 101 pupils, one more than a closing of 0.6.0 can contain. They have
// a single school day, which keeps the exports small.
func (s *school) closeLargeClass() {
	if !since(s.release, "0.7.0") {
		return
	}
	const size = 101
	date := s.lastMonth(28)
	class := s.createLastMonthsClass("Teratai")
	file := "name,class\n"
	for n := range size {
		file += fmt.Sprintf("Teratai %03d,Teratai\n", n)
	}
	s.job("import of names", "POST /imports?on="+date, file)

	// An import assigns ids in any order, so the two stories compare only the shape of a response with these ids.
	found := list(s.read(nil, "/users?q=Teratai+100"), "items")
	if len(found) != 1 {
		s.t.Fatalf("the last pupil of an import is listed as %v", found)
	}
	s.look("POST /notes", object{"user_id": field(found[0], "id"), "first": date, "code": "on_duty"})

	recap := "/recap" + s.closeFor("class Teratai", class)
	s.expectRevision("large class", s.look("GET "+recap, nil))
	s.expect("attendance codes of a large class", s.codesOf(class, date), strings.Repeat("?", size-1)+"D")
	s.sign(recap + "&revision=1")
}

// searchByWords searches the records for the beginnings of two words of Ani's name, in the reverse order.
func (s *school) searchByWords() {
	if !since(s.release, "0.7.0") {
		return
	}
	path := "/attendances?q=o+an&date=" + s.date(0)
	for parameter, want := range map[string][]int{"": nil, "&by_words=true": {s.ani}} {
		var users []int
		for _, record := range list(s.do("search"+parameter, "GET "+path+parameter, nil).body, "items") {
			users = append(users, int(number(record, "user_id")))
		}
		s.expect("people found by a search"+parameter, fmt.Sprint(slices.Compact(users)), fmt.Sprint(want))
		s.keep(path + parameter)
	}
}

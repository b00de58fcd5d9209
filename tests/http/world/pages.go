package world

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/ui/texts"
)

// AssignDuty assigns the teacher a duty on Monday.
func (s School) AssignDuty(kind string) {
	s.T.Helper()
	s.Must(AdminID, "POST /duties", fmt.Sprintf(`{"user_id":2,"kind":%q,"first":%q}`, kind, Monday))
}

// CheckInAt checks a user in or out at the gate, at a time of Monday.
func (s School) CheckInAt(clock string, user int, kind string) {
	s.T.Helper()
	s.SetClock(Monday, clock)
	s.Must(DeviceID, "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":%q}`, user, kind))
}

// Form sends a form, and checks the status of the response.
func (s School) Form(who int, path, body string, status int) Reply {
	s.T.Helper()
	r := s.Do(who, "POST", path, body, "Content-Type", FormMedia)
	s.Want(r, status, "")
	return r
}

var (
	Tags       = regexp.MustCompile(`(?s)<svg.*?</svg>|<span class="avatar.*?</span>|<[^>]*>`)
	RowPattern = regexp.MustCompile(`(?s)<li id="([a-z]+-\d+)"(?: class="row(?: long)?")?>(.*?)</li>`)
	Inputs     = regexp.MustCompile(`<input type="hidden" name="([\w.-]+)" value="([^"]*)">`)
)

// WordsOf returns the text of some HTML, with single spaces.
func WordsOf(markup string) string {
	return strings.Join(strings.Fields(html.UnescapeString(Tags.ReplaceAllString(markup, " "))), " ")
}

// Page returns a page in English.
func (s School) Page(who int, path string) string {
	s.T.Helper()
	r := s.Do(who, "GET", path, "", "Accept-Language", "en")
	s.Want(r, http.StatusOK, "")
	return string(r.Bytes)
}

// WantRows checks the rows of a page, each written as its id and its text. It skips the front desk's lists of
// missing pupils.
func (s School) WantRows(who int, path string, want ...string) {
	s.T.Helper()
	var got []string
	for _, row := range RowPattern.FindAllStringSubmatch(s.Page(who, path), -1) {
		if !strings.HasPrefix(row[1], "absent-") {
			got = append(got, row[1]+": "+WordsOf(row[2]))
		}
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		s.T.Errorf("%s has\n%s\nwant\n%s", path, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// ButtonOf returns the path and the fields that a browser sends for the first button with a value.
func (s School) ButtonOf(page, value string) (path, body string) {
	s.T.Helper()
	button := regexp.MustCompile(`<button[^>]* name="(\w+)" value="` + value + `"`).FindStringSubmatchIndex(page)
	if button == nil {
		s.T.Fatalf("no button %s in %s", value, page)
	}
	form := page[strings.LastIndex(page[:button[0]], "<form"):button[0]]
	fields := url.Values{page[button[2]:button[3]]: {value}}
	for _, input := range Inputs.FindAllStringSubmatch(form, -1) {
		fields.Set(input[1], input[2])
	}
	return regexp.MustCompile(`action="([^"]*)"`).FindStringSubmatch(form)[1], fields.Encode()
}

// Press presses the first button with a value on a page.
func (s School) Press(who int, page, value string) {
	s.T.Helper()
	path, body := s.ButtonOf(s.Page(who, page), value)
	s.Form(who, path, body, http.StatusSeeOther)
}

const (
	UploadMedia = "multipart/form-data; boundary=grenze"
	// ParamsForm changes the window from five minutes to six.
	ParamsForm = "window=6&window_unit=minute&skew=2&skew_unit=second&deferral=7&deferral_unit=day&key_retention=8&key_retention_unit=day&" +
		"export_margin=10000&time_zone=Asia/Jakarta"
)

// SeenField matches the fingerprint in the form of the parameters.
var SeenField = regexp.MustCompile(`name="seen" value="([^"]+)"`)

// Upload returns the body of the form that imports a file as of the first day, with more names and values.
func Upload(file string, fields ...string) (body string) {
	for field := range slices.Chunk(append(fields, "file", file, "on", "2026-11-23"), 2) {
		body += fmt.Sprintf("--grenze\r\nContent-Disposition: form-data; name=%q\r\n\r\n%s\r\n", field[0], field[1])
	}
	return body + "--grenze--\r\n"
}

// PostForm posts a form without following the redirect.
func (w *World) PostForm(user int, path, body string) Reply {
	w.T.Helper()
	return w.Do(user, "POST", path, body, "Content-Type", FormMedia)
}

// Follow opens the page to which a response redirects, with the details of its success message.
func (w *World) Follow(user int, r Reply) Reply {
	w.T.Helper()
	var cookie string
	for _, c := range r.Cookies() {
		if strings.Contains(c.Name, "hadir_saved") {
			cookie = c.Name + "=" + c.Value
		}
	}
	return w.Do(user, "GET", r.Header.Get("Location"), "", "Cookie", cookie)
}

// WantDone checks that a form redirects to a page with a result, and returns that page.
func (w *World) WantDone(r Reply, page, result string) string {
	w.T.Helper()
	where, err := url.Parse(r.Header.Get("Location"))
	if err != nil || r.StatusCode != http.StatusSeeOther || where.Path != page || where.Query().Get("did") != result {
		w.T.Fatalf("%s %s: %d to %q, want %s and %s: %s", r.Request.Method, r.Request.URL, r.StatusCode, where, page,
			result, r.Bytes)
	}
	next := w.Follow(AdminID, r)
	if next.StatusCode != http.StatusOK {
		w.T.Fatalf("%s: %d", where, next.StatusCode)
	}
	return string(next.Bytes)
}

// WantPage checks the status of a page and its parts.
func (w *World) WantPage(r Reply, status int, parts ...string) string {
	w.T.Helper()
	if r.StatusCode != status {
		w.T.Errorf("%s %s: %d, want %d", r.Request.Method, r.Request.URL, r.StatusCode, status)
	}
	for _, part := range parts {
		if !strings.Contains(string(r.Bytes), part) {
			w.T.Errorf("%s %s: %q is not on the page:\n%s", r.Request.Method, r.Request.URL, part, r.Bytes)
		}
	}
	return string(r.Bytes)
}

// randomFormKey matches the UUIDs that forms carry as idempotency keys.
var randomFormKey = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// PageContains reports whether a page contains a text. It ignores a match inside a random key, which may contain
// digits such as "9999-" by chance. A search for a whole key finds that key.
func PageContains(page, text string) bool {
	if !strings.Contains(page, text) {
		return false
	}
	return randomFormKey.MatchString(text) || strings.Contains(randomFormKey.ReplaceAllString(page, "…"), text)
}

// WantAbsent checks that parts are not on a page. A part from ui/texts is looked up with package texttest.
func WantAbsent(t *testing.T, page string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if PageContains(page, part) || PageContains(page, escapeProse(part)) {
			t.Errorf("%q is on the page:\n%s", part, page)
		}
	}
}

var OlderLink = regexp.MustCompile(`href="([^"]+)">(?:Berikutnya|Next)<`)

// GetPage returns the page at a path, after redirects.
func GetPage(w *World, b *http.Client, path string) (Reply, string) {
	w.T.Helper()
	response, err := b.Get(w.URL + path)
	r := Read(w.T, response, err)
	return r, string(r.Bytes)
}

func PostPage(w *World, b *http.Client, path string, form url.Values) (Reply, string) {
	w.T.Helper()
	response, err := b.PostForm(w.URL+path, form)
	r := Read(w.T, response, err)
	return r, string(r.Bytes)
}

func WantParts(t testing.TB, page string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(page, part) {
			t.Errorf("%q is not on the page:\n%s", part, page)
		}
	}
}

var HiddenKey = regexp.MustCompile(`name="key" value="([^"]+)"`)

// SignedIn returns a browser in which a user is signed in.
func (w *World) SignedIn(user int) *http.Client {
	w.T.Helper()
	b := w.Browser()
	PostPage(w, b, "/sign-in", url.Values{"login": {Emails[user]}, "password": {TestPassword}})
	return b
}

var (
	menuRow    = regexp.MustCompile(`(?s)<a class="row" href="([^"]+)"><span class="tile (\w+)">.*?</strong>(.*?)</a>`)
	AnyNumber  = regexp.MustCompile(`\d+`)
	WayBack    = regexp.MustCompile(`back" href="([^"]+)"`)
	ReportCard = regexp.MustCompile(`(?i)report cards?`)
	// GateThings are the words for what only a school with a gate has.
	GateThings = regexp.MustCompile(`(?i)\b(cards?|kiosks?|machines?|doubtful|kartu|tablet absen|mesin|tidak biasa)\b`)
)

// MenuRows returns the tone and the line of each row of a menu, by address.
func (w *World) MenuRows(path string) map[string]string {
	w.T.Helper()
	_, menu, _ := strings.Cut(w.WantPage(w.Get(AdminID, path+"?lang=en"), http.StatusOK), `<div class="menu">`)
	rows := make(map[string]string)
	for _, m := range menuRow.FindAllStringSubmatch(menu, -1) {
		rows[m[1]] = m[2] + ": " + WordsOf(m[3])
	}
	return rows
}

func (w *World) WantMenuRow(menu, href, want string) {
	w.T.Helper()
	if got := w.MenuRows(menu)[href]; got != want {
		w.T.Errorf("the row %s reads %q, want %q", href, got, want)
	}
}

var tabLink = regexp.MustCompile(`<a href="[^"]+"( aria-current="page")?><svg.*?<span>([^<]+)</span></a>`)

// TabsOn returns the names of a page's tabs. The current one has a star.
func TabsOn(page string) string {
	var names []string
	for _, link := range tabLink.FindAllStringSubmatch(page, -1) {
		if link[1] != "" {
			link[2] += "*"
		}
		names = append(names, link[2])
	}
	return strings.Join(names, ", ")
}

// genericRefusal returns the text that a page shows for a problem without its own text, or "" if the page has none.
func genericRefusal(page []byte) string {
	for _, lang := range texts.All {
		start, _, _ := strings.Cut(lang.Text("problem.other"), "{0}")
		if _, rest, found := strings.Cut(string(page), start); found {
			end, _, _ := strings.Cut(rest, "<")
			return start + end
		}
	}
	return ""
}

package largeschool

import (
	"context"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// unpressed matches the forms that the survey leaves out.
var unpressed = regexp.MustCompile(`^(` + strings.Join([]string{
	// These forms would contact another host, or write outside the node's directory.
	`/admin/(address|servers|home|gateway|backups/folder).*`,
	// These forms would end the survey's session, or stop the node or its clock.
	`.*/sign-out(/everywhere)?`, `/sign-in`, `/account/(password|sessions)`, `/admin/clock.*`, `/cluster/.*`,
}, "|") + `)$`)

// ranks orders the forms by the first pattern that matches their path, or else with the rank 0. School-wide forms
// come first, so that they meet the whole school. Forms that take away what other forms need come last.
var ranks = []struct {
	rank int
	path *regexp.Regexp
}{
	{-1, regexp.MustCompile(`^(/admin/cards/print|/admin/links|/month-end/.*)$`)},
	{1, regexp.MustCompile(`^/admin/promotion(/strays)?$`)},
	{2, regexp.MustCompile(`^/admin/promotion/undo$`)},
	{3, regexp.MustCompile(`^/admin/(people/import|imports/)`)},
	{5, regexp.MustCompile(`^(/admin/(params|checklist/|bells/delete)|/desk/hours/close)`)},
	{4, regexp.MustCompile(`/(delete|erase|active|leave|revoke|end)$`)},
}

// printouts matches the pages that are made for paper. They name every person or lesson, so their size has no limit.
var printouts = regexp.MustCompile(`^(` + strings.Join([]string{
	`/admin/links`, `/admin/cards(/\d+)?/print`, `/class-lists`, `/month-end/[\d-]+/sheets`,
	`/recap\?(.*&)?(all=true|group_id=\d+)`, `/timesheets\?(.*&)?view=days`,
	`/teaching/journal\?(.*&)?(teacher|group)_id=\d+`, `/at-risk`,
}, "|") + `)([?&]|$)`)

// decisions begin the messages with which the school's rules reject what the survey has entered. They are no faults.
var decisions = []string{
	"This request cannot be accepted. The same check-in was made a few minutes ago.",
	"Not saved: this lesson was entered or changed before.",
	"Already in another class.",
	"Nothing was changed. Correct the marked fields. Choose at least one teacher.", // The survey left each list blank.
}

// Action is a link or a button that a role has used.
type Action struct {
	Role string
	presstest.Step
}

// String names the action in a report.
func (a Action) String() string { return fmt.Sprintf("%s: %s offers %s", a.Role, a.Page, a.Offer) }

// IsPrintout reports whether the action has led to a page that is made for paper.
func (a Action) IsPrintout() bool { return printouts.MatchString(a.Address) }

// ElementLimit returns the number of elements that a page must stay under, unless it is a printout.
func (s *School) ElementLimit() int {
	if s.Pupils <= 1_500 {
		return 5_000
	}
	return 20_000
}

// Survey follows the links and presses the buttons that the pages offer to each role, and reports each action. It
// changes the school: for example, it closes a month and promotes every class.
func (s *Site) Survey(ctx context.Context, report func(Action)) error {
	rules := s.Rules()
	rules.CPU = s.Node().Proc().CPU
	return s.Walk(ctx, s.Admin, rules, report)
}

// Walk walks the pages as each role, at the address of the administrator's client.
func (s *School) Walk(ctx context.Context, admin api.Client, rules presstest.Rules, report func(Action)) error {
	for _, role := range Roles() {
		v, err := s.SignIn(ctx, admin, role)
		if err != nil {
			return err
		}
		v.Answers = s.Answers()
		err = presstest.Walk(ctx, presstest.Remote(admin.HTTP), v, rules, func(step presstest.Step) {
			if slices.ContainsFunc(decisions, func(text string) bool { return strings.HasPrefix(step.Fault, text) }) {
				step.Fault = ""
			}
			report(Action{role, step})
		})
		if err != nil {
			return fmt.Errorf("%s: %w", role, err)
		}
	}
	return nil
}

// Rules returns the rules of the survey.
func (s *School) Rules() presstest.Rules {
	return presstest.Rules{
		// The department is much larger than a class, and only a month that is over can be closed.
		Keywords: []string{fmt.Sprint(s.departmentID()), s.LastMonth()},
		// A backdated import or promotion first lists the days that it changes.
		Changes: map[string]string{"on": (s.Today - 7).String()},
		Skips:   skips,
		Rank:    rankOf,
	}
}

func rankOf(path string) int {
	for _, r := range ranks {
		if r.path.MatchString(path) {
			return r.rank
		}
	}
	return 0
}

func skips(method string, to *url.URL) bool {
	if method == http.MethodPost {
		return unpressed.MatchString(to.Path)
	}
	// The guide and the other language do not depend on the school's size. The search for servers uses the network.
	return strings.HasPrefix(to.Path, "/guide/") || to.Query().Has("lang") || to.Path == "/admin/servers/find"
}

// Answers returns what a visitor types into blank fields.
func (s *School) Answers() map[string]string {
	return map[string]string{
		"current_password": harness.AdminPassword, "name": "Baru", "q": "Siswa 1", "who": nisnOf(2),
		"text": "Demam", "reason": "Keliru", "note": "Keliru", "subject": "IPA", "phone": "081000009999",
		"first": s.Today.String(), "file": s.MovedRoster(), "photo": blankPhoto(),
		"on.--":    "", // the first day on the sheet for leave, such as on.2029-06-29
		"calendar": fmt.Sprintf("date,name\n%s,Libur\n", s.Today+30),
		"class":    "", "pick": "", "confirmed": "", "confirm": "", "anyway": "", "closed": "",

		"moves_down": "", // The import follows a promotion, and returns the pupils to their former grades.
	}
}

// blankPhoto returns a small PNG file.
func blankPhoto() string {
	var file strings.Builder
	_ = png.Encode(&file, image.NewGray(image.Rect(0, 0, 64, 64))) // A Builder never fails.
	return file.String()
}

package http_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// The routes that the internet can reach. Before you add one, check that it hands out no credential, shows nothing of
// the servers, and builds no address from the header Host.
var (
	openToAll = routeList(`
		GET /family, POST /family, GET /family/{id}, POST /family/{id}/withdraw,
		GET /family/ask, POST /family/ask, GET /family/key, POST /family/key,
		GET /family/{id}/report, POST /family/{id}/report, POST /family/sign-out,
		GET /family/{id}/notes/{note}/photo, POST /family/{id}/notes/{note}/photo,
		GET /family/{id}/notes/{note}/photo.jpg, POST /family/{id}/notes/{note}/photo/remove,
		POST /family/{id}/arrivals, GET /assets/{name}, GET /manifest.webmanifest, GET /pulse, GET /whose-school`)

	openToMembers = routeList(`
		POST /api/v1/session, GET /api/v1/session, DELETE /api/v1/session, GET /api/v1/stream,
		POST /api/v1/checkins, GET /api/v1/checkins/{key},
		GET /api/v1/attendances, GET /api/v1/recap, GET /api/v1/timesheets, GET /api/v1/at-risk,
		GET /api/v1/lessons,

		GET /sign-in/again,
		GET /, POST /sign-in, POST /sign-out, POST /sign-out/everywhere, GET /check-in, POST /check-in, GET /today,
		GET /history/sick,
		GET /history, POST /history, GET /me, GET /offline, GET /offline/roll,
		GET /offline/classes, POST /groups/{id}/arrivals, GET /sw.js,
		GET /account, POST /account/password, POST /account/sessions, POST /account/nickname,
		GET /guide, GET /guide/{page}, GET /guide/images/{lang}/{name},

		GET /agenda/board, GET /agenda/own, GET /dashboard, GET /dashboard/board, GET /dashboard/changed,
		GET /dashboard/share, GET /dashboard/share/sheet, GET /groups/{id}/share, GET /groups/{id}/share/sheet,
		GET /groups, GET /groups/list,
		GET /groups/{id}, GET /groups/{id}/board, GET /groups/{id}/members, GET /groups/{id}/class-list,
		GET /groups/{id}/practice, POST /groups/{id}/practice,
		GET /groups/{id}/roll-call, POST /groups/{id}/roll-call, GET /groups/{id}/guardians,
		GET /groups/{id}/stand-in, POST /groups/{id}/stand-in, POST /groups/{id}/stand-in/delete,
		POST /groups/{id}/stand-in/rights,
		GET /groups/{id}/notes, POST /groups/{id}/notes, POST /groups/{id}/notes/choose,
		GET /teaching, GET /lessons/new, POST /lessons/new,
		GET /lessons/{id}, POST /lessons/{id}, POST /lessons/{id}/delete,
		GET /meetings/new, POST /meetings/new, GET /meetings/{id}, POST /meetings/{id}, POST /meetings/{id}/delete,
		GET /groups/{id}/meetings,
		GET /note-batches, POST /note-batches, GET /note-batches/{id}, POST /note-batches/{id},
		GET /undo/{id}, POST /undo/{id},

		GET /desk, GET /desk/board, GET /desk/inside, GET /desk/inside/list, POST /desk/hours, POST /desk/hours/delete,
		GET /desk/hours, POST /desk/hours/close,
		GET /desk/report, GET /people/{id}/days/{date}/slip/sheet, POST /people/{id}/days/{date}/arrival,
		GET /desk/messages, POST /desk/messages/send, POST /desk/messages/discard,

		GET /notes/{id}/photo, POST /notes/{id}/photo, GET /notes/{id}/photo.jpg, POST /notes/{id}/photo/remove,
		POST /notes/{id}, GET /notes/{id}/slip, POST /people/{id}/notes, POST /people/{id}/sent-home,
		POST /people/{id}/check-in, POST /people/{id}/messages, GET /people/{id}/summons,
		GET /people/{id}/guardians, POST /people/{id}/guardians, POST /people/{id}/guardians/delete,
		GET /people/{id}/days/{date}, GET /people/{id}/days/{date}/slip, POST /people/{id}/days/{date}/slip,
		POST /people/{id}/days/{date}/notes, POST /people/{id}/days/{date}/notes/end,
		POST /people/{id}/days/{date}/departures,
		POST /people/{id}/days/{date}/corrections,

		GET /records, GET /records/rows, GET /records/totals,
		GET /online, GET /online/list, GET /reviews, GET /doubts, GET /doubts/list,
		GET /month-end/{month}, POST /month-end/{month}, GET /month-end/{month}/sheets, GET /month-end/{month}/excel,
		GET /recap/{id}/earlier-totals, POST /recap/{id}/earlier-totals, POST /recap/{id}/earlier-totals/delete,
		GET /recap/absentees, GET /recap/absentees/excel, GET /recap/summary, GET /recap/summary/excel,
		GET /recap/notes, GET /people/{id}/semester, GET /people/{id}/semester/excel,
		GET /recap, POST /recap, GET /timesheets, GET /at-risk, GET /at-risk/excel, GET /weeks, GET /pupils,
		GET /teaching/journal`)
)

func routeList(text string) (routes []string) {
	for route := range strings.SplitSeq(text, ",") {
		routes = append(routes, strings.TrimSpace(route))
	}
	return routes
}

// isSchoolOnly reports whether a response is the problem or the page of a closed route.
func isSchoolOnly(r world.Reply) bool {
	return r.StatusCode == http.StatusForbidden && strings.Contains(string(r.Bytes), "school_only")
}

// probeOutside sends the probe of a route about Ani, slowly enough for the share of the outside.
func (m *matrix) probeOutside(route world.RouteInfo, who int) world.Reply {
	m.T.Helper()
	m.Clock.Advance(5 * time.Millisecond)
	return m.request(route, probes[route.Method+" "+route.Path], who, world.AniID)
}

func TestOnlyTheListedRoutesAreOpenOutside(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		way     home.Settings
		open    []string
		callers []caller
	}{
		"closed":    {home.Settings{AdmitsMembers: true}, nil, columns[2:3]},
		"guardians": {world.ForGuardians, openToAll, columns[2:3]},
		"members":   {world.ForMembers, slices.Concat(openToAll, openToMembers), columns},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMatrix(t)
			m.World = m.Outside(tc.way)
			unseen := slices.Clone(tc.open)

			for _, route := range m.Routes() {
				key := route.Method + " " + route.Path
				unseen = slices.DeleteFunc(unseen, func(other string) bool { return other == key })
				isListed, before := slices.Contains(tc.open, key), m.Node.Proposals()
				for _, who := range tc.callers {
					if r := m.probeOutside(route, who.user); isSchoolOnly(r) == isListed {
						t.Errorf("%s as %s: status %d, listed as open: %t", key, who.name, r.StatusCode, isListed)
						break
					}
				}
				if !isListed && m.Node.Proposals() != before {
					t.Errorf("%s is closed, and had an effect", key)
				}
			}
			if len(unseen) > 0 {
				t.Errorf("listed, and not in the table: %q", unseen)
			}
		})
	}
}

func TestAdministratorsAndTokensAreGuestsOutside(t *testing.T) {
	t.Parallel()
	m := newMatrix(t)
	m.World = m.Outside(world.ForMembers)
	for _, route := range m.Routes() {
		if route.Outside == auth.Closed {
			continue
		}
		guest := m.probeOutside(route, 0)
		for _, who := range []int{
			world.AdminID, world.ScriptID, world.DeviceID, world.DisplayID, world.KioskID, world.GateID,
		} {
			r := m.probeOutside(route, who)
			if r.StatusCode != guest.StatusCode && !route.IsFamily() || strings.Contains(string(r.Bytes), `"member"`) {
				t.Errorf("%s %s as %d: %d, want %d", route.Method, route.Path, who, r.StatusCode, guest.StatusCode)
			}
		}
	}
}

// targetPattern matches what a page links to, loads or polls, and where its forms go.
var targetPattern = regexp.MustCompile(`(method="post"[^>]* action|formaction|action|href|src|data-poll)="(/[^"#]*)`)

func TestPagesOutsideOfferNothingThatIsClosed(t *testing.T) {
	t.Parallel()
	m := newMatrix(t)
	today := attendance.Dates{First: 20_779, Last: 20_781}
	for _, post := range []attendance.DutyKind{attendance.FrontDeskDuty, attendance.PrincipalDuty} {
		m.Node.SetUp(t, attendance.PutFact{Content: attendance.Duty{UserID: world.TeacherID, Post: post, Dates: today}})
	}
	m.CheckIn(world.DeviceID, world.Key1, `{"type":"in","card":"7"}`) // The front desk lists an unknown card.
	m.World = m.Outside(world.ForMembers)
	table := world.NewRouteTable(m.API.Routes())

	for _, route := range m.Routes() {
		if route.Outside == auth.Closed || !route.Page || route.Method != http.MethodGet {
			continue
		}
		for _, who := range []int{0, world.AniID, world.TeacherID, guardianID} {
			for _, target := range targetPattern.FindAllStringSubmatch(string(m.probeOutside(route, who).Bytes), -1) {
				method := http.MethodGet
				if strings.HasPrefix(target[1], "method") || target[1] == "formaction" {
					method = http.MethodPost
				}
				to, err := url.Parse(html.UnescapeString(target[2]))
				if err != nil || !table.IsOpenOutside(&http.Request{Method: method, URL: to}) {
					t.Errorf("%s offers %s %s to user %d", route.Path, method, target[2], who)
				}
			}
		}
	}
}

func TestClosedPageNamesTheSchoolsWiFi(t *testing.T) {
	t.Parallel()
	w := world.New(t).Outside(world.ForGuardians)
	for _, path := range []string{"/", "/admin"} {
		_, english := world.GetPage(w, w.Browser(), path+"?lang=en")
		world.WantParts(t, english, "This page works only on the school&#39;s Wi-Fi.", `href="/family"`)
		world.WantNone(t, english, texttest.English(t, "errorpage.back"), `href="/guide`)
		_, indonesian := world.GetPage(w, w.Browser(), path+"?lang=id")
		world.WantParts(t, indonesian, "hanya bisa dibuka lewat Wi-Fi sekolah")
	}
}

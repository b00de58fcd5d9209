// Package pages serves the web pages. It is the only importer of package ui.
//
// A form is sent by POST. If it succeeds, the browser is redirected to a page that reports it.
// If it fails, the same page returns with what was typed, the reason, and the same idempotency
// key if the outcome is unknown. Everything works without scripts; scripts replace parts of a
// page when something changes.
package pages

import (
	"errors"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/httpapi/journal"
	"hadir/httpapi/live"
	"hadir/httpapi/web"
	"hadir/school/access"
	"hadir/school/admin"
	"hadir/school/checkin"
	"hadir/school/facts/calendar"
	"hadir/school/input"
	"hadir/school/machines"
	"hadir/school/people"
	"hadir/school/problem"
	"hadir/school/roster"
	"hadir/store"
	"hadir/ui"
)

// Config is what the pages need.
type Config struct {
	access.Cluster
	Log      *slog.Logger
	Auth     *auth.Authenticator
	People   *people.People
	Importer *roster.Importer
	Machines *machines.Machines
	CheckIns *checkin.Service
	Operator *admin.Operator
	Live     *live.Live
	Journal  *journal.Journal
	Accounts []admin.Account // of a demo
}

// Site serves the pages. Its methods may be called concurrently.
type Site struct {
	Config
	ui *ui.Pages
}

// templates are parsed once for all sites of a process.
var templates = sync.OnceValues(ui.New)

// New returns the pages.
func New(c Config) (*Site, error) {
	t, err := templates()
	return &Site{Config: c, ui: t}, err
}

// Paths that pages link to.
const (
	accountPath   = "/account"
	historyPath   = "/history"
	deskPath      = "/desk"
	morePath      = "/more"
	dutiesPath    = "/admin/duties"
	adminPath     = "/admin"
	peoplePath    = "/admin/people"
	importPath    = "/admin/people/import"
	importsPath   = "/admin/imports/"
	groupsPath    = "/admin/groups"
	promotionPath = "/admin/promotion"
	schedulePath  = "/admin/schedule"
	calendarPath  = "/admin/calendar"
	cardsPath     = "/admin/cards"
	readerPath    = "/reader" // below cardsPath and auth.KioskPath
	machinesPath  = "/admin/machines"
	placesPath    = "/admin/places"
	auditPath     = "/admin/audit"
	journalPath   = "/admin/journal"
	paramsPath    = "/admin/params"
	tokensPath    = "/admin/tokens"
	queuePath     = "/admin/queue"
	exportPath    = "/admin/export"
	recordsPath   = "/records"
	reviewsPath   = "/reviews"
	doubtsPath    = "/doubts"
	onlinePath    = "/online"
)

type handler = func(*auth.Request) error

func get(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access, Do: do, Page: true}
}

func part(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access, Do: do, Page: true, Part: true}
}

func post(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodPost, Path: path, Access: access, Do: do, Page: true}
}

// upload returns the route of a large form for administrators.
func upload(path string, maxBytes int64, do handler) auth.Route {
	return post(path, access.Admins, do).WithBody(maxBytes)
}

func file(path string, do handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access.Anyone, Do: do}
}

// Routes returns the route table of the pages.
func (s *Site) Routes() []auth.Route {
	lists := access.Staff.About(access.People)
	person := access.Admins.About(access.Person)
	pupil, class := access.Staff.About(access.Person), access.Staff.About(access.OneGroup)
	table := []auth.Route{
		get("/", access.Browsers.About(access.Self), s.home),
		post("/sign-in", access.Browsers, s.signIn),
		post("/sign-out", access.Browsers, s.signOut).ForRescue(),
		post("/sign-out/everywhere", access.SignedIn.About(access.Self), s.signOutEverywhere).ForRescue(),
		post("/check-in", access.SignedIn.About(access.Self), s.checkIn).ForCheckIn(),
		part("/today", access.SignedIn.About(access.Self), partOf(s, "today", s.latestToday)),
		part("/pulse", access.Browsers, s.pulsePart),
		get(historyPath, access.SignedIn.About(access.Self), blank(s.showHistory)),
		post(historyPath, access.SignedIn.About(access.Self), submit(historyPath, "requested", s.showHistory, requestLeave)),
		get(morePath, access.Staff, s.more),
		get(accountPath, access.SignedIn.About(access.Self), s.account),
		post(accountPath+"/password", access.SignedIn.About(access.Self), s.changePassword).ForRescue(),
		post(accountPath+"/sessions", access.SignedIn.About(access.Self), s.endOwnSession),
		get("/groups", lists, screenOf(s, "dashboard", s.readGroups)),
		part("/groups/list", lists, partOf(s, "grouplist", s.readGroups)), // before {id}, which would match
		get("/groups/{id}", class, s.class),
		part("/groups/{id}/board", class, partOf(s, "classboard", s.readClass)),
		part("/groups/{id}/members", class, partOf(s, "members", s.readGroup)),
		get("/groups/{id}/roll-call", class, blank(s.showRollCall)),
		post("/groups/{id}/roll-call", class, submit("/groups/{id}", "called", s.showRollCall, takeRollCall)),
		post("/notes/{id}", access.SignedIn.About(access.Person), button(setNoteState)),
		post("/people/{id}/notes", pupil, button(excuseButton)),
		post("/people/{id}/check-in", pupil, button(s.checkInByHand)).ForCheckIn(),
		get(dayPath, pupil, blank(s.showPersonDay)),
		post(dayPath+"/notes", pupil, submit(dayPath, "fact_saved", s.showPersonDay, excuse)),
		post(dayPath+"/corrections", pupil, submit(dayPath, "fact_saved", s.showPersonDay, correct)),
		post(dayPath+"/corrections/delete", pupil, submit(dayPath, "fact_deleted", s.showPersonDay, deleteFact(attendance.CorrectionFact))),
		get(dayPath+"/slip", pupil, blank(s.showSlip)),
		post(dayPath+"/slip", pupil, submit(dayPath+"/slip", "changed", s.showSlip, setLateReason)),
		get(deskPath, access.FrontDesk, blank(s.showFrontDesk)),
		part(deskPath+"/board", access.FrontDesk, s.deskPart),
		post(deskPath+"/hours", access.FrontDesk, submit(deskPath, "fact_saved", s.showFrontDesk, setTodaysHours)),
		post(deskPath+"/hours/delete", access.FrontDesk, submit(deskPath, "fact_deleted", s.showFrontDesk, deleteFact(attendance.SpecialDayFact))),
		get(deskPath+"/cards/{id}", access.FrontDesk, blank(s.showUnknownCard)),
		post(deskPath+"/cards/{id}", access.FrontDesk, submit(deskPath, "card_linked", s.showUnknownCard, linkCard)),
		get(deskPath+"/inside", access.FrontDesk, screenOf(s, "desk", s.readInside)),
		part(deskPath+"/inside/list", access.FrontDesk, partOf(s, "rooms", s.readInside)),
		get(recapPath, lists, blank(s.showRecap)),
		post(recapPath, access.Admins, s.closeMonth),
		get("/dashboard", lists, screenOf(s, "dashboard", s.readDashboard)),
		part("/dashboard/board", lists, partOf(s, "board", s.readDashboard)),
		get(auth.DisplayPath, access.Browsers.And(access.Display).About(access.Self), s.wall),
		post(auth.DisplayPath, access.Browsers.And(access.Display), s.pair),
		part(auth.DisplayPath+"/counts", access.Displays.About(access.People), s.wallPart),
		get(auth.KioskPath+readerPath, access.Kiosks, blank(s.showReaderTest)),
		post(auth.KioskPath+readerPath, access.Kiosks, s.testReader),
		{
			Method: http.MethodPost, Path: auth.KioskPath + "/cards", Access: access.Kiosks, Do: s.checkInCard,
			CheckIn: true,
		},
		get("/cluster", access.Staff, s.cluster),
		part("/cluster/nodes", access.Staff, s.clusterPart),
		post("/cluster/transfer", access.Admins, s.transfer),
		get(recordsPath, lists, s.records),
		get(reviewsPath, lists, s.reviews),
		post(reviewsPath, access.Admins, s.decideOutage),
		post(reviewsPath+"/{seq}", access.Admins, s.decideReview),
		get(doubtsPath, lists, screenOf(s, "records", s.readDoubts)),
		part(doubtsPath+"/list", lists, partOf(s, "doubtlists", s.readDoubts)),
		get(onlinePath, lists, s.online),
		part(onlinePath+"/list", lists, partOf(s, "onlinelist", s.readOnline)),

		get(adminPath, access.Admins, s.admin),
		get(peoplePath, access.Admins, s.users),
		post(peoplePath, access.Admins, s.createUser),
		get(importPath, access.Admins, s.importForm), // before {id}, which would match
		upload(importPath, maxUpload, s.postImport),
		get(importsPath+"{job}", access.Admins, s.importJob),
		post(importsPath+"{job}", access.Admins, s.confirmImport),
		get(importsPath+"{job}/slips", access.Admins, s.slips),
		get(peoplePath+"/{id}", access.Admins, s.user),
		post(peoplePath+"/{id}", access.Admins, s.editUser),
		post(peoplePath+"/{id}/password", person, s.setPassword),
		post(peoplePath+"/{id}/sessions", person, s.endSessions),
		post(peoplePath+"/{id}/active", person, s.activateUser),
		post(peoplePath+"/{id}/erase", person, s.eraseUser),
		post(peoplePath+"/{id}/class", access.Admins, s.moveUser),
		get(groupsPath, access.Admins, s.groups),
		post(groupsPath, access.Admins, s.createGroup),
		get(groupsPath+"/{id}", access.Admins, s.group),
		post(groupsPath+"/{id}", access.Admins, s.editGroup),
		post(groupsPath+"/{id}/join", access.Admins, s.joinGroup),
		post(groupsPath+"/{id}/leave", access.Admins, s.leaveGroup),
		post(groupsPath+"/{id}/delete", access.Admins, s.deleteGroup),
		get(promotionPath, access.Admins, s.promotion),
		post(promotionPath, access.Admins, s.promote),
		post(promotionPath+"/undo", access.Admins, s.undoPromotion),
		get(schedulePath, access.Admins, blank(s.showSchedule)),
		post(schedulePath, access.Admins, submit(schedulePath, "fact_saved", s.showSchedule, setWeek)),
		post(schedulePath+"/{id}/delete", access.Admins, submit(schedulePath, "fact_deleted", s.showSchedule, deleteVersion)),
		get(calendarPath, access.Admins, blank(s.showCalendar)),
		post(calendarPath, access.Admins, submit(calendarPath, "fact_saved", s.showCalendar, addSpecialDay)),
		post(calendarPath+"/delete", access.Admins, submit(calendarPath, "fact_deleted", s.showCalendar, deleteFact(attendance.SpecialDayFact))),
		upload(calendarPath+"/preview", calendar.MaxBytes, s.previewCalendar),
		upload(calendarPath+"/import", calendar.MaxBytes, submit(calendarPath, "days_imported", s.showPicked, importCalendar)),
		get(dutiesPath, access.Admins, blank(s.showDuties)),
		post(dutiesPath, access.Admins, submit(dutiesPath, "created", s.showDuties, addDuty)),
		post(dutiesPath+"/delete", access.Admins, submit(dutiesPath, "changed", s.showDuties, deleteFact(attendance.DutyFact))),
		get(cardsPath, access.Admins, screenOf(s, "admin", readCards)),
		get(cardsPath+readerPath, access.Admins, blank(s.showReaderTest)), // before {id}, which would match
		post(cardsPath+readerPath, access.Admins, s.testReader),
		get(cardsPath+"/{id}", access.Admins, blank(s.showEnrolment)),
		post(cardsPath+"/{id}", access.Admins, s.enrol),
		get(machinesPath, access.Admins, blank(s.showMachines)),
		post(machinesPath, access.Admins, submit(machinesPath, "machine_added", s.showMachines, s.addMachine)),
		get(machinesPath+"/{id}", access.Admins, blank(s.showBundle)),
		post(machinesPath+"/{id}", access.Admins, submit(machinesPath, "bundle_decided", s.showBundle, s.decideBundle)),
		get(placesPath, access.Admins, blank(s.showPlaces)),
		post(placesPath, access.Admins, submit(placesPath, "created", s.showPlaces, addPlace)),
		post(placesPath+"/delete", access.Admins, submit(placesPath, "changed", s.showPlaces, deleteFact(attendance.PlaceFact))),
		get(auditPath, access.Admins, s.audit),
		get(journalPath, access.Admins, s.journal),
		get(paramsPath, access.Admins, s.params),
		post(paramsPath, access.Admins, s.setParams),
		get(tokensPath, access.Admins, s.tokens),
		post(tokensPath, access.Admins, s.createToken),
		post(tokensPath+"/{id}/revoke", access.Admins, s.revokeToken),
		get(queuePath, access.Admins, s.queue),
		part(queuePath+"/numbers", access.Admins, s.queueNumbersPart),
		part(queuePath+"/failed", access.Admins, s.queueFailedPart),
		post(queuePath+"/act", access.Admins, s.actOnQueue),
		post(queuePath+"/parked", access.Admins, s.retryParked),
		get(exportPath, access.Admins, s.export),
		part(exportPath+"/list", access.Admins, s.exportPart),
		post(exportPath+"/act", access.Admins, s.actOnExport),

		get("/api/docs", access.Browsers, s.docs),
		get("/api/docs/components", access.Browsers, screenOf(s, "", components)),
		part("/api/docs/components/sheet", access.Browsers, partOf(s, "samplesheet", components)),
		get("/offline", access.Browsers, s.offline),
		file("/assets/{name}", s.asset),
		file("/sw.js", s.worker),
		file("/manifest.webmanifest", s.manifest),
	}
	table = append(table, s.pairedRoutes(auth.KioskPath, access.Kiosk, ui.Kiosk{}, kioskState)...)
	table = append(table, s.pairedRoutes(auth.GatePath, access.Gate, ui.Gate{}, gateState)...)
	if s.Operator.Demo != nil {
		table = append(table, post("/cluster/demo", access.Admins, s.actOnDemo))
	}
	for i, route := range table {
		if needsOwnPassword(route) {
			table[i].Do = s.withOwnPassword(route.Do)
		}
	}
	return table
}

const langCookie = "hadir_lang"

// langOf returns the language that was chosen, or that of the browser.
func langOf(r *auth.Request) ui.Lang {
	if lang, ok := ui.ParseLang(r.HTTP.URL.Query().Get("lang")); ok {
		return lang
	}
	if cookie, err := r.HTTP.Cookie(langCookie); err == nil {
		if lang, ok := ui.ParseLang(cookie.Value); ok {
			return lang
		}
	}
	return ui.PreferredLang(r.HTTP.Header.Get("Accept-Language"))
}

// keepLang stores a choice of the language in the browser.
func keepLang(r *auth.Request) {
	if lang, ok := ui.ParseLang(r.HTTP.URL.Query().Get("lang")); ok {
		keepChoice(r, langCookie, string(lang))
	}
}

// keepChoice stores a value in the browser for a year.
func keepChoice(r *auth.Request, cookie, value string) {
	r.SetCookie(http.Cookie{Name: cookie, Value: value, Path: "/", MaxAge: 365 * 24 * 3600})
}

// frame returns what surrounds a page.
func (s *Site) frame(r *auth.Request) ui.Frame {
	f := ui.Frame{Lang: langOf(r), Pulse: s.pulse()}
	if r.Route != nil && r.HTTP.Method == http.MethodGet && !r.Route.Part {
		f.Here = r.HTTP.URL.EscapedPath()
	}
	if r.HasSession() {
		f.User = &ui.User{ID: r.User.ID, Name: r.User.Name, Role: r.User.Role.String()}
		f.Nav = navigation[r.User.Role]
	}
	return f
}

// readToday runs f with the present day of the site, and describes in l the data that f has read.
func (s *Site) readToday(r *auth.Request, how cluster.Read, l *ui.Live, f func(*access.Scope, attendance.Day) error) error {
	fresh, err := r.Read(how, func(tx *access.Scope) error {
		zone, now := tx.Params().Zone, attendance.MillisOf(r.Began)
		day, _ := zone.Day(now)
		*l = ui.Live{Now: site(zone).local(now), Next: zone.Start(day + 1).Time(), Epoch: s.Node.Status().History(), Seq: tx.Meta().Seq}
		return f(tx, day)
	})
	l.Stale = fresh.Stale
	l.AsOf = fresh.AsOf.In(l.Now.Location())
	return err
}

// readLive is readToday for a page whose handler has read its own parameters from q.
func (s *Site) readLive(r *auth.Request, q *input.Query, l *ui.Live, f func(*access.Scope, attendance.Day) error) error {
	how := latest(r, q)
	if err := q.Done(); err != nil {
		return err
	}
	return s.readToday(r, how, l, f)
}

// pulse summarises the state of the cluster.
func (s *Site) pulse() ui.Pulse {
	status := s.Node.Status()
	p := ui.Pulse{Node: s.Node.Name(), Leader: status.Leader, Stale: status.Fresh.Stale}
	for _, n := range status.Nodes {
		if !n.Voter {
			continue
		}
		p.Voters++
		if n.Reachable || n.Name == status.Node {
			p.Answer++
		}
	}
	return p
}

// send sends a template, filled with data.
func (s *Site) send(r *auth.Request, status int, template string, f ui.Frame, data any) error {
	page, err := s.ui.Render(template, f, data)
	if err != nil {
		return err
	}
	r.Header().Add("Vary", "Accept-Language, Accept-Encoding, Cookie")
	// Parts are fetched again and again. Whole pages may have secrets, which their compressed size could reveal.
	if r.Route != nil && r.Route.Part && len(page) >= minCompressed && accepts(r.HTTP.Header.Get("Accept-Encoding"), "gzip") {
		if page, err = compress(page); err != nil {
			return err
		}
		r.Header().Set("Content-Encoding", "gzip")
	}
	return r.Send(status, "text/html; charset=utf-8", page)
}

// screen sends a page; active is its item in the navigation.
func (s *Site) screen(r *auth.Request, status int, active string, page any) error {
	f := s.frame(r)
	_, err := s.Node.Read(r.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
		f.School = tx.Params().School
		f.Now = site(tx.Params().Zone).local(attendance.MillisOf(r.Began))
		f.AskRetention = f.Admin() && isStartPage(f.Here) && tx.IsHeld()
		if r.Kind() != access.Teacher {
			return nil
		}
		desks, err := desksOf(tx, r.User, attendance.MillisOf(r.Began))
		f.Nav = append(desks, f.Nav...)
		return err
	})
	if err != nil { // error pages and the page about the cluster must work without a readable state
		s.Log.Debug("cannot read the frame of a page", "request", r.ID, "error", err)
	}
	f.Active = activeItem(f.Nav, active)
	return s.send(r, status, ui.TemplateOf(page), f, page)
}

// part sends a part of a page.
func (s *Site) part(r *auth.Request, template string, data any) error {
	return s.send(r, http.StatusOK, template, s.frame(r), data)
}

// SendProblem shows a problem to a person. Without a session the browser goes to the sign-in
// page; a script that reads a part of a page sees the status.
func (s *Site) SendProblem(r *auth.Request, p *problem.Problem) {
	isPart := r.Route != nil && r.Route.Part && r.HTTP.Method == http.MethodGet
	if p.Status() == http.StatusUnauthorized && r.Route != nil && !isPart {
		_ = r.Redirect("/")
		return
	}
	if r.Route == nil { // the request was not admitted, and the navigation depends on the caller
		route := get("", access.Browsers, nil)
		if c, err := s.Auth.Admit(r.Request, &route); err == nil {
			r.Caller = c
		}
	}
	if path := r.HTTP.URL.Path; path == auth.DisplayPath || path == auth.KioskPath || path == auth.GatePath { // unattended
		r.Header().Set("Refresh", "10")
	}
	notice := ui.Notice{Status: p.Status(), Code: string(p.Code), Request: r.ID, NoDuty: errors.Is(p, access.ErrNoDuty)}
	if errors.Is(p, errDuplicate) {
		notice.Code = attendance.DuplicateStatus.String()
	}
	if err := s.screen(r, p.Status(), "", notice); err != nil {
		s.Log.Error("cannot render problem", "request", r.ID, "error", err)
		_ = r.SendText(http.StatusInternalServerError, p.Title()+"\n")
	}
}

// screenOf returns the handler of a page; active is its item in the navigation.
func screenOf[T any](s *Site, active string, read func(*auth.Request) (T, error)) handler {
	return func(r *auth.Request) error {
		keepLang(r)
		d, err := read(r)
		if err != nil {
			return err
		}
		return s.screen(r, http.StatusOK, active, d)
	}
}

// partOf returns the handler of a part of a page.
func partOf[T any](s *Site, template string, read func(*auth.Request) (T, error)) handler {
	return func(r *auth.Request) error {
		d, err := read(r)
		if err != nil {
			return err
		}
		return s.part(r, template, d)
	}
}

// query reads the parameters of a page. did and min_index come from a form that succeeded.
func query(r *auth.Request, known ...string) *input.Query {
	keepLang(r)
	return r.Query(append(known, "lang", "did", "min_index")...)
}

// latest returns a read that reflects this request and the form before it, whichever node
// processed that.
func latest(r *auth.Request, q *input.Query) cluster.Read {
	return cluster.Read{MinIndex: max(r.Trace().Index, q.Number("min_index", 0, input.MaxID, 0))}
}

// readList reads a page of a list in the order of ids. read returns the id after which the next
// page starts, or 0.
func readList(
	r *auth.Request, q *input.Query, path string, filter []string, read func(tx *access.Scope, after uint64) (uint64, error),
) (l ui.List, err error) {
	after, how := q.ID("cursor"), latest(r, q)
	if err := q.Done(); err != nil {
		return l, err
	}
	fresh, err := r.Read(how, func(tx *access.Scope) error {
		next, err := read(tx, after)
		if next != 0 {
			l.Older = address(path, append(filter, "cursor", web.Cursor(next))...)
		}
		return err
	})
	if after != 0 {
		l.Newest = address(path, filter...)
	}
	l.Stale = fresh.Stale
	return l, err
}

// did redirects after a form succeeded, to a page that reports it. params are further pairs of its query.
func did(r *auth.Request, where, what string, params ...string) error {
	return r.Redirect(address(where, append(params, "did", what, "min_index", strconv.FormatUint(r.Trace().Index, 10))...))
}

// address returns a path with pairs of parameters. Empty ones are omitted.
func address(path string, params ...string) string {
	values := make(url.Values)
	for i := 0; i < len(params); i += 2 {
		if params[i+1] != "" {
			values.Set(params[i], params[i+1])
		}
	}
	if len(values) == 0 {
		return path
	}
	return path + "?" + values.Encode()
}

// readForm reads the fields of a form.
func readForm(r *auth.Request) (url.Values, error) {
	body, err := r.ReadBody("application/x-www-form-urlencoded")
	if err != nil {
		return nil, err
	}
	values, err := url.ParseQuery(string(body))
	if err != nil {
		return nil, problem.InvalidField("", invalid.Malformed)
	}
	for name, v := range values {
		if len(v) != 1 || !utf8.ValidString(v[0]) || !utf8.ValidString(name) {
			return nil, problem.InvalidField("", invalid.Malformed)
		}
	}
	return values, nil
}

// form is a form that was sent. Its body has the same fields as a request of the JSON API.
type form struct {
	*input.Body
	values url.Values
	key    string
}

// parseForm reads a form with its idempotency key. Empty fields count as absent.
func parseForm(r *auth.Request) (*form, error) {
	values, err := readForm(r)
	if err != nil {
		return nil, err
	}
	f := &form{values: values}
	if values.Has("key") {
		var ok bool
		if f.key, ok = web.ParseKey(values.Get("key")); !ok {
			return nil, problem.New(problem.CodeInvalidKey, "")
		}
	} else if f.key, err = r.NewKey(); err != nil {
		return nil, err
	}
	fields := make(map[string]any)
	for name := range values {
		if text := f.text(name); name != "key" && text != "" {
			fields[name] = text
		}
	}
	f.Body, err = input.NewBody(fields)
	return f, err
}

// text returns a field without surrounding spaces, which only a password may have.
func (f *form) text(name string) string {
	text := f.values.Get(name)
	if strings.HasSuffix(name, "password") {
		return text
	}
	return strings.TrimSpace(text)
}

// picked returns the names of the checked boxes, in order.
func (f *form) picked() (names []string) {
	for name := range f.values {
		if box, is := strings.CutPrefix(name, "pick."); is {
			f.Drop(name)
			names = append(names, box)
		}
	}
	slices.Sort(names)
	return names
}

// pickedIDs is picked for boxes that are named by ids.
func (f *form) pickedIDs() (ids []uint64) {
	for _, name := range f.picked() {
		if id, err := strconv.ParseUint(name, 10, 63); err == nil && id > 0 {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// keyFor returns the key of one of several forms on a page.
func (f *form) keyFor(act string) string { return f.key + "." + act }

// withKey creates the idempotency key of a new form.
func withKey(r *auth.Request, f *ui.Form) (err error) {
	if f.Key == "" {
		f.Key, err = r.NewKey()
	}
	return err
}

// prepareForm sets the key of a page's form and the action that has just succeeded. It returns how to read the page.
// The handler has read its own parameters from q.
func prepareForm(r *auth.Request, q *input.Query, f *ui.Form) (cluster.Read, error) {
	how := latest(r, q)
	f.Done = q.Text("did")
	return how, errors.Join(q.Done(), withKey(r, f))
}

// retry shows a form that failed again, with the reason and the invalid fields. It keeps the
// key if the outcome is unknown. Errors that another attempt cannot help are returned.
func retry(r *auth.Request, key string, why error, show func(f ui.Form, status int) error) (err error) {
	p := problem.Of(why)
	switch p.Code {
	case problem.CodeUnauthenticated, problem.CodeForbidden, problem.CodeCrossOrigin, problem.CodeNotFound, problem.CodeMethod, problem.CodeInternal:
		return why
	}
	r.Fail(p, why)
	if p.Status() < http.StatusInternalServerError {
		if key, err = r.NewKey(); err != nil {
			return err
		}
	}
	f := ui.Form{Key: key, Problem: string(p.Code)}
	for _, field := range p.Fields {
		f.Wrong = append(f.Wrong, field.Name)
	}
	return show(f, p.Status())
}

// site is the time zone of the site.
type site attendance.Zone

// zoneNames are the usual names of the zones of Indonesia. Those of the time zone database
// differ between editions.
var zoneNames = map[string]string{
	"Asia/Jakarta": "WIB", "Asia/Pontianak": "WIB", "Asia/Makassar": "WITA", "Asia/Jayapura": "WIT",
}

// local returns a time as the clocks of the site show it; zero for 0.
func (z site) local(m attendance.Millis) time.Time {
	if m == 0 {
		return time.Time{}
	}
	offset := attendance.Zone(z).Offset(m).Duration()
	return m.Time().In(time.FixedZone(zoneNames[z.Name], int(offset/time.Second)))
}

// namesOf returns a function that reads the names of users, each once. It returns "" for an
// unknown user.
func namesOf(tx *store.ReadTx) func(uint64) (string, error) {
	names := make(map[uint64]string)
	return func(id uint64) (string, error) {
		name, known := names[id]
		if known {
			return name, nil
		}
		u, err := tx.User(id)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return "", err
		}
		names[id] = u.Name
		return u.Name, nil
	}
}

func uiPerson(u attendance.User) ui.Person {
	return ui.Person{
		ID: u.ID, Name: u.Name, Login: u.SignInName(), Role: u.Role.String(), Active: u.Active, Erased: u.Erased,
	}
}

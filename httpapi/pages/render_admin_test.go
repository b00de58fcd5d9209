package pages

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/httpapi/pages/account"
	"github.com/hadir-school/hadir/httpapi/pages/admin"
	"github.com/hadir-school/hadir/httpapi/pages/checkins"
	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/httpapi/pages/person"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/pages/servers"
	"github.com/hadir-school/hadir/ui"
)

// Field names for which the pages of admins need a text.
var (
	fields = []string{
		"name", "email", "role", "password", "current_password", "kind", "who", "teachers", "members", "as", "pick", "groups", "note",
		"date", "from", "to", "event_type", "window", "skew", "deferral", "key_retention", "export_margin", "time_zone",
		"nis", "nisn", "nip", "login", "card", "machine_pin", "dapodik", "on", "deactivate_missing", "repeated_password",
		"keep_years", "confirmed", "start", "tolerance", "absent_from", "end", "weekdays", "since", "first", "last", "calendar",
		"text", "reason", "in", "out", "user_id",
	}
)

// adminPages returns the pages of admins in all states, with data that must be escaped.
func adminPages() map[string]any {
	const bad = `<Ani>"'`
	form := ui.Form{Key: "k"}
	wrong := ui.Form{Key: "k", Problem: "no_leader", Wrong: fields}
	other := ui.Form{Key: "k", Done: "claim.accepted", Problem: "out_of_bananas"}
	wrongIn := func(act, done string) ui.Form {
		f := wrong
		f.Act, f.Done = act, done
		return f
	}
	done := func(what string) ui.Form { return ui.Form{Key: "k", Done: what} }
	list := ui.List{Older: "/o", Newest: "/n"}
	ani := ui.Person{ID: 3, Name: bad, Login: "ani@b", Role: "student", Active: true}
	gone := ui.Person{ID: 4, Name: "Gone", Login: "gone@b", Role: "teacher"}
	edit := map[string]string{"name": bad, "role": "student", "nis": bad}
	people := []ui.Person{ani, gone}
	rows := []checkins.Row{{Name: bad, Kind: "in", At: at, Seen: at.Add(-time.Minute), Node: "n1", ID: 7, User: 3, Offline: true}, {Name: "Budi", Kind: "out", At: at}}
	hub := ui.MenuGroup{Key: "today"}
	const keys = "records reviews cluster people groups time audit profile tokens export"
	for key := range strings.FieldsSeq(keys) {
		item := ui.HubItem{Key: key, Href: "/x", Icon: "list"}
		if key == "tokens" {
			item.Condition = ui.Trouble(bad)
		}
		hub.Items = append(hub.Items, item)
	}
	moved := admin.ImportRow{
		Person: ani, Status: "moved", OldName: bad, Class: bad, OldClass: bad, Changed: []string{"name"},
	}
	twice := admin.ImportRow{
		Place: "5", Field: "nis", Reason: ui.Reason{Code: "twice", Args: []any{2}, Text: "is in line 2 already"},
	}
	blue := admin.ImportRow{Place: bad, Reason: ui.Reason{Text: "is blue"}}
	rest := ui.ByClass{Lines: []ui.ClassLine{
		{Class: bad, Names: []string{bad}, Href: "/x"}, {First: 61, Last: 61, Names: []string{bad}},
	}}
	imported := &admin.Report{
		DryRun: true, CanApply: true, On: at, KeptActive: 1, Slips: 1, Totals: []ui.Tally{{Name: "error", Count: 2}},
		NewGroups: []string{bad}, IgnoredSheets: []string{bad},
		Ticks: []admin.ImportTick{{Field: "admins", Gain: []admin.ImportRow{moved}, Lose: []admin.ImportRow{moved}}},
		Reading: &admin.ImportReading{Sheets: []admin.ImportSheet{
			{Input: "sheet-0", Name: bad, IsRead: true, Rows: 2, FirstPerson: bad, TakesClass: true, Class: bad},
			{Input: "sheet-1", Name: bad, FilledTwice: []string{bad}, UnknownHeader: bad},
		}},
		Changes: []admin.ImportList{
			{First: moved, Rows: slices.Repeat([]admin.ImportRow{moved}, 7)}, {First: moved, Rest: rest},
		},
		Refused: []admin.ImportList{
			{First: twice, Rows: []admin.ImportRow{twice}}, {First: blue, Rows: []admin.ImportRow{blue}, Rest: rest},
		},
	}
	params := admin.Params{
		Inputs: ui.Inputs{Form: form}, Seen: "s", Zones: []string{"Asia/Makassar"}, Units: []string{"minute"}, Now: at,
	}
	for _, row := range [][3]string{
		{"school_name", "general", "text"}, {"time_zone", "general", "zone"}, {"counts_from", "general", "date"},
		{"gate", "rules", "box"}, {"keep_years", "retention", "number"}, {"export_margin", "advanced", "number"},
		{"window", "advanced", "duration"}, {"skew", "advanced", "duration"}, {"deferral", "advanced", "duration"},
		{"key_retention", "advanced", "duration"},
	} {
		value := admin.Quantity{Text: bad, Unit: "minute"}
		setting := admin.Setting{Name: row[0], Section: row[1], Kind: row[2], Quantity: value}
		params.Settings = append(params.Settings, setting)
	}
	changed := params
	for _, name := range []string{"window", "skew", "deferral", "key_retention", "export_margin", "time_zone"} {
		changed.Changes = append(changed.Changes, admin.Change{
			Name: name, Before: admin.Quantity{Text: "5", Unit: "minute"}, After: admin.Quantity{Text: bad},
		})
	}
	refused := params
	refused.Form, refused.Same, refused.Stale = wrongIn("", "params_set"), true, true
	audit := Audit{
		Inputs: ui.Inputs{Stale: true}, Who: bad, Kinds: []string{"all"}, Periods: []uint64{1, 7},
		Nodes: checkins.NodeChoices{Names: []string{bad}, Chosen: bad},
		Type:  "clock.set", Seq: 9, Chain: "3f4a", List: list, StoppedAt: at,
	}
	deed := Deed{Seq: 7, Sentence: []Piece{{Text: bad, IsName: true}, {Text: bad}}, Details: []string{bad, bad}}
	audit.Days.Add(Act{
		Deed: deed, At: at, Before: ui.Absent, After: ui.Sick, Warning: bad, FromHome: true, IsOpen: true, Via: bad,
		User: 3, Group: 1, Day: "/day", Parts: []Deed{deed}, MoreParts: 2, Raw: `{"name":"<Ani>"}`,
	}, at, at)
	reviews := checkins.Reviews{
		Inputs: ui.Inputs{Form: ui.Form{Key: "k", Problem: "too_old", Wrong: []string{"note"}}, Stale: true},
		Decide: true, At: 7, Note: bad, List: list,
	}
	reviews.Outages = []checkins.Outage{
		{First: at, Last: at, Others: 2, Seqs: []uint64{8, 9}, Names: []string{bad, "Budi"}},
	}
	for _, reason := range []string{"", "too_old", "clock_suspect", "of_tomorrow"} {
		reviews.Rows = append(reviews.Rows,
			checkins.Review{Seq: 7, For: "tap", Name: bad, Kind: "in", Node: "n1", Reason: reason, Received: at, Claimed: at, Key: "k"},
			checkins.Review{Seq: 8, For: "claim", Name: "Budi", Kind: "out", Received: at, Claimed: at, Trusted: true, Record: at, Key: "k"},
			checkins.Review{Seq: 9, For: "claim", Name: "Ani", Kind: "in", Received: at, Claimed: at, Phone: true, Online: at, Others: 1, Key: "k"})
	}
	journal := Journal{Node: "n1", Older: "/o", Newest: "/n", Others: []ui.Link{{Name: "n2", Href: "javascript:alert(1)"}, {Name: "n3"}}}
	for _, why := range []string{"sign_in_failed", "replayed", "invalid_body", "of_tomorrow"} {
		journal.Days.Add(JournalRow{
			First: at, Last: at, Count: 12, Why: why, Status: 401, From: "203.0.113.7", Who: "user:3", Name: bad, Tried: bad, Action: "POST /x", Key: "k", Request: "r",
		}, at, at)
	}
	queue := servers.Queue{
		Inputs:  ui.Inputs{Form: ui.Form{Key: "k", Done: "retried", Problem: "nothing_picked", Wrong: []string{"why"}}},
		Missing: []string{"n2"}, Reason: bad, Where: "n1", Note: bad,
		Address: "/admin/queue/failed?reason=%3C",
		Nodes: []servers.QueueNode{
			{Name: "n1", QueueTotals: servers.QueueTotals{Waiting: 1234, Failed: 1, PerMinute: 90, Oldest: 90 * time.Second, EmptyIn: 3 * time.Hour}, Waited: 9, Median: 800 * time.Millisecond, P99: 4 * time.Second, Mirror: true, RedisUp: true, RedisSafe: true},
			{Name: "n2", Error: bad}, {Name: "n3", Unusable: bad, QueueTotals: servers.QueueTotals{Waiting: 1, EmptyIn: -1}, Mirror: true, RedisUp: true}, {Name: "n4", Mirror: true, RedisWhy: bad}, {Name: "n5"},
		},
		Totals:  servers.QueueTotals{Waiting: 1235, Failed: 1, PerMinute: 90, Oldest: 90 * time.Second, EmptyIn: -1},
		Redis:   &servers.QueueRedis{Scheduled: 3, Archived: 1},
		Jobs:    []servers.Jobs{{Kind: "report", States: []ui.Tally{{Name: "waiting", Count: 2}, {Name: "failed", Count: 1}, {Name: "done"}, {Name: "of_tomorrow", Count: 4}}}, {Kind: bad}},
		Hooks:   []servers.Webhook{{Name: bad, Place: "https://x", State: "waiting", Lag: 2, Reason: bad, Failed: at}, {Name: "b", State: "standby"}, {Name: "c", State: "delivering", Reason: "410"}},
		Reasons: []servers.QueueFilter{{Value: bad, Label: bad, Count: 2}},
		Places:  []servers.QueueFilter{{Value: "n1", Label: "n1", Count: 2}},
		Rows: []servers.SetAside{
			{ID: "n1/17", Where: "n1", Reason: bad, Key: "k", Kind: "in", User: 3, Person: bad, Received: at, Failed: at},
			{ID: "redis/x", Where: "redis", Reason: "foreign", Failed: at}, {ID: "n1/18", Where: "n1", User: 9, Kind: "report", Failed: at},
		},
		Parked: []report.Status{{Target: "mysql://db/" + bad, Parked: 2, ParkedEvents: []report.ParkedEvent{
			{Seq: 7, Type: "user.updated", Reason: bad, Attempts: 2}, {Seq: 8, Type: "of_tomorrow", Retry: true},
		}}},
	}
	export := servers.Export{Inputs: ui.Inputs{Form: done("export_kept")}}
	export.Compared = report.Status{Target: bad, Node: "n2"}
	export.Report = &report.Verification{
		Target: bad, Different: 1, Watermark: 1234, Parked: 1, Missing: 2,
		Days:        []report.Day{{Date: "2026-11-22", Want: "a", Got: "a"}, {Date: "2026-11-23", Want: "a", Got: "b"}},
		Differences: []report.Difference{{Table: "users", Key: "3", Column: "name", Want: bad, Got: "Anu"}},
	}
	for _, state := range []report.State{"running", "standby", "down", "stopped", "unknown", "silent"} {
		export.Targets = append(export.Targets, servers.Target{Status: report.Status{
			Node: "n2", Target: bad, State: state, Watermark: 10482, LagEvents: 1, Lag: 61 * time.Minute,
			Parked: 1, Exported: 9,
		}})
	}
	for _, reason := range []string{"unreachable", "schema", "drift", "privileges", "read_only", "disk_full", "packet", "damaged", "gap", "ahead", "parked", "of_tomorrow"} {
		failure := &report.Failure{Reason: report.Reason(reason), Detail: bad}
		stopped := report.Status{Target: "sqlite:///x", State: report.Stopped, LastError: failure}
		export.Targets = append(export.Targets, servers.Target{Status: stopped, Since: at, Outage: 61 * time.Minute})
	}
	unavailable := ui.Inputs{Form: ui.Form{Problem: "target_unavailable"}}
	records := checkins.Records{
		Inputs: ui.Inputs{Stale: true}, Downloads: ui.Downloads{XLSX: "/c?q=%3C"}, List: list,
		Filter: checkins.RecordFilter{
			Name: bad, Kind: "in", Nodes: checkins.NodeChoices{Names: []string{"n1"}, Chosen: "n1"}, User: 3,
		},
		Person: bad, Part: "/records/rows?q=%3C",
		Days: []checkins.CheckInDay{{Date: at, Rows: []checkins.CheckInRow{
			{Row: rows[0], Class: bad, HasLinks: true, Place: "gate", Device: bad, Means: "card"},
			{Row: rows[1], Role: ani, Place: "outside", Distance: 2300, Accuracy: 20, Means: "phone", First: &rows[0]},
		}}},
		Totals: checkins.RecordTotals{
			Nodes: []checkins.NodeCount{{Name: bad, Count: 2}}, Recorded: 2, Duplicates: 1, LacksArea: true,
			Where: checkins.NewWherePlot([]checkins.Area{{Points: []checkins.PlotPoint{{}}, Radius: 100}},
				[]checkins.Spot{{Place: "outside"}}),
		},
	}
	return map[string]any{
		"queue":      queue,
		"no queue":   servers.Queue{Inputs: ui.Inputs{Form: ui.Form{Key: "k"}}, Totals: servers.QueueTotals{}},
		"export":     export,
		"no export":  servers.Export{Report: &report.Verification{}, Inputs: unavailable},
		"menu":       admin.AdminMenu{Key: "admin", Groups: []ui.MenuGroup{hub}},
		"me":         Me{Groups: []ui.MenuGroup{hub}},
		"records":    records,
		"no records": checkins.Records{},
		"bad records": checkins.Records{
			Inputs: ui.Inputs{Form: ui.Form{Problem: "invalid_query", Wrong: fields}},
		},
		"people": admin.People{
			Inputs: ui.Inputs{Form: done("person_added"), Stale: true}, Query: bad, Total: 2, List: list, HasGate: true,
			Classes: []ui.Choice{{ID: 1, Name: bad}},
			Lacks:   []admin.LackFilter{{Lack: "card", Count: 1, Href: "/", IsOn: true}},
			Rows: []admin.PersonRow{
				{Person: ani, Number: bad, Groups: []admin.Membership{{Name: bad, First: at}}, NoCard: true},
				{Person: gone},
			},
		},
		"no people":  admin.People{Role: "admin", Active: "false"},
		"new person": admin.NewPerson{PersonForm: admin.PersonForm{Inputs: ui.Inputs{Form: wrong}, Edit: edit}},
		"partly added": admin.NewPerson{
			Partly: &admin.PartlyAdded{Person: ani, Group: bad, Phone: bad, Refusal: "group_full"},
		},
		"move": admin.MovePage{
			Action: "/",
			Picked: devices.Picked{
				People: people, Skipped: []devices.SkippedPerson{{Name: bad, Why: "left"}}, List: "/",
			},
		},
		"leavers":  admin.LeaversPage{Action: "/", Picked: devices.Picked{People: people, List: "/"}},
		"returns":  admin.ReturnsPage{Action: "/", Picked: devices.Picked{People: people, List: "/"}},
		"returned": admin.ReturnsPage{Saved: at, Picked: devices.Picked{People: people, List: "/"}},
		"left":     admin.LeaversPage{Saved: at, Picked: devices.Picked{People: people, List: "/"}},
		"removal": admin.RemovalPage{
			Action: "/", Picked: devices.Picked{People: people, List: "/"}, CheckIns: map[uint64]int{people[0].ID: 3},
		},
		"removed": admin.RemovalPage{
			IsDone: true, Picked: devices.Picked{People: people, List: "/"},
			Undo: ui.Undo{Seq: 9, Label: "removal.undo"},
		},
		"person": person.PersonPage{
			PersonDay: person.PersonDay{Inputs: ui.Inputs{Form: done("person_added")}, Name: bad},
			Person:    ani, Kind: "nis", Number: bad, CardURL: "/x", LinkURL: "/x",
			HasPassword: true, MayResetPassword: true, MayManage: true,
			Account: person.PersonAccount{
				PersonForm: admin.PersonForm{Inputs: ui.Inputs{Form: form}, Edit: edit, HasGate: true},
				Created:    at, Updated: at,
				Groups: []admin.Membership{
					{ID: 1, Name: bad, Kind: "class", As: "member"}, {ID: 2, Kind: "department", As: "teacher"},
				},
			},
		},
		"bad person": person.PersonPage{
			PersonDay: person.PersonDay{
				Inputs: ui.Inputs{Form: wrongIn("edit", "no such text"), Stale: true}, Name: bad,
			},
			Person: gone, Self: true, MayManage: true,
			Account: person.PersonAccount{
				PersonForm: admin.PersonForm{
					Inputs: ui.Inputs{Form: wrongIn("edit", "")}, Edit: edit,
					Owners: map[string]*ui.Person{"email": {Name: bad}},
				},
				Created: at, Updated: at.Add(time.Hour),
			},
		},
		"erased person": person.PersonPage{
			PersonDay: person.PersonDay{Inputs: ui.Inputs{Form: done("erased")}, Name: "#7"},
			Person:    ui.Person{ID: 7, Name: "#7", Role: "student", Erased: true}, MayManage: true,
		},
		"due deletion": admin.Params{FirstKept: at, DeleteOn: at},
		"held data":    admin.Params{Held: true, Oldest: at},
		"loss": admin.Params{
			Changes: []admin.Change{{Name: "coordinate_days"}}, Loss: admin.Loss{Coordinates: at, Records: at},
		},
		"account": account.AccountPage{
			Inputs: ui.Inputs{Form: wrong}, Person: ani,
			SignIns: []account.ListedSignIn{{ID: "a", Device: bad, Since: at, Current: true}, {ID: "b", Since: at}},
		},
		"first password": account.AccountPage{Person: ani, Temporary: true},
		"own password":   account.AccountPage{Inputs: ui.Inputs{Form: done("password_changed")}, Person: ani},
		"import":         admin.Import{},
		"bad import": admin.Import{
			Inputs: ui.Inputs{Form: ui.Form{Problem: "too_large"}}, FileError: ui.Reason{Text: bad},
			Recent: []admin.RecentImport{{Href: "/x", At: at}},
		},
		"running import": admin.ImportJob{Progress: ui.Progress{Done: 1, Of: 2}},
		"bulk job":       ui.BulkJob{Kind: "cards"},
		"failed import":  admin.ImportJob{Failure: bad},
		"report":         admin.ImportJob{Href: "/x", Report: imported},
		"empty report":   admin.ImportJob{Report: &admin.Report{DryRun: true}},
		"applied":        admin.ImportJob{Report: &admin.Report{Slips: 1}},
		"slips": admin.Slips{Back: "/x", Address: bad, Certificate: bad, Sheets: []devices.CutSheet[admin.Slip]{
			{Name: bad, Items: []admin.Slip{{Name: bad, Class: bad, Login: bad}}},
			{Items: []admin.Slip{{Name: "Guru"}}},
		}},
		"promotion": admin.Promotion{
			Inputs: ui.Inputs{Form: wrong}, Classes: []admin.AdminGroup{{ID: 1, Name: bad}, {ID: 2}},
			Targets: map[uint64]string{1: "2", 2: "0"}, Who: bad,
			Recent: []admin.Promoted{{ID: 1, From: bad, On: at, Pupils: 1}},
		},
		"no promotion": admin.Promotion{},
		"admin groups": admin.GroupList{
			Inputs: ui.Inputs{Form: done("group_deleted")}, Query: bad, Only: "class",
			Rows: []admin.AdminGroup{{ID: 1, Name: bad, Kind: "class", Members: 3}, {ID: 2, Kind: "department"}},
			List: ui.List{Older: "/o"},
			Table: admin.ClassTable{
				HasGate: true, Staff: ui.Selects{Options: []ui.Choice{{ID: 1, Name: bad}}},
				Classes: 2, Pupils: 3, First: at,
				Rows: []admin.ClassRow{{ID: 1, Name: bad, Heads: people, Pupils: 3, NoPhone: 1}, {ID: 2}},
			},
		},
		"no admin groups": admin.GroupList{
			Inputs: ui.Inputs{Form: wrong}, Open: true, Edit: admin.AdminGroup{Name: bad, Kind: "department"},
		},
		"admin group": admin.GroupPage{
			Inputs: ui.Inputs{Form: form}, Group: admin.AdminGroup{ID: 1, Name: bad, Kind: "class"}, Members: people,
			Teachers: people, List: ui.List{Older: "/o"}, As: "member",
		},
		"bad admin group": admin.GroupPage{
			Inputs: ui.Inputs{Form: wrongIn("edit", "")}, Group: admin.AdminGroup{ID: 1, Name: "X", Kind: "class"},
			Edit: admin.AdminGroup{Name: bad}, Who: bad, As: "teacher",
			Matches: []admin.Match{
				{Line: bad, People: []admin.Matched{{Person: people[0], Class: bad}}, More: true}, {Line: "x"},
			},
		},
		"audit":         audit,
		"no audit":      Audit{},
		"reviews":       reviews,
		"no reviews":    checkins.Reviews{Inputs: ui.Inputs{Form: other}},
		"journal":       journal,
		"schedule":      admin.Schedule{Inputs: ui.Inputs{Form: wrong}, ID: 1, Simplifies: true, Versions: make([]admin.Version, 2)},
		"calendar":      admin.Calendar{Inputs: ui.Inputs{Form: wrong}, Groups: []ui.Choice{{Name: bad}}},
		"calendar file": admin.CalendarFile{Inputs: ui.Inputs{Form: wrong}, FileError: admin.Remark{Code: "upload"}},
		"school time": admin.SchoolTime{
			Others: admin.OtherHours{Query: bad, Groups: []ui.Link{{Name: bad}}},
			Days: admin.SchoolMonth{
				Earlier: []schoolday.SpecialDay{{Name: bad, Groups: []string{bad}, Hours: make([]schoolday.Hours, 2)}},
			},
		},
		"holidays": admin.CalendarPreview{
			Notes: []admin.Remark{{Code: "ignored", Args: []string{bad}}}, Unlisted: 2,
			Order:   &admin.DateOrder{Assumed: "day", Example: bad, IsOpen: true, Copy: bad},
			New:     []admin.Holiday{{Name: bad, Value: bad, Why: admin.Remark{Code: "hidden"}}},
			Skipped: []admin.Holiday{{Name: bad, Sheet: bad, Line: 2, Why: admin.Remark{Reason: ui.Reason{Text: bad}}}},
		},
		"no journal":     Journal{Node: "n1"},
		"params":         params,
		"changed params": changed,
		"refused params": refused,
		"tokens": devices.Tokens{
			Inputs: ui.Inputs{Form: form}, Secret: "hd1.x", Made: bad,
			Groups: []ui.Choice{{ID: 1, Name: bad, Picked: true}},
			Rows: []devices.Token{
				{ID: 1, Scope: "checkin", Name: bad, Groups: []string{bad, "X"}, Created: at},
				{ID: 2, Scope: "checkin", Everybody: true, Revoked: true, Created: at},
				{ID: 3, Scope: "display", Unpaired: true, Created: at},
			},
			List: ui.List{Older: "/o"},
		},
		"no tokens": devices.Tokens{
			Inputs: ui.Inputs{Form: wrong}, Open: true, Name: bad, Lost: true, Made: "gate",
			Groups: []ui.Choice{{ID: 1, Name: "X"}},
		},
		"online": checkins.Online{
			Inputs: ui.Inputs{Stale: true}, Connections: 3,
			Rows: []checkins.OnlinePerson{
				{ID: 3, Name: bad, Nodes: []string{"n1", "n2"}, Times: 3}, {Name: "Budi", Times: 1},
			},
			More: true,
		},
	}
}

func TestFormErrorsAreTranslatedAndAtTheirField(t *testing.T) {
	id, en := pages(t, ui.Indonesian), pages(t, ui.English)
	for page, parts := range map[string][]string{
		id["bad person"]: {"Terlalu sedikit server", "Tidak ada yang berubah", `aria-describedby="wrong-email"`, `id="wrong-email"`, "nonaktif", `value="k"`},
		en["bad person"]: {"Too few servers are responding", "Nothing was changed", "inactive"},
		id["no reviews"]: {"Tidak dapat dilakukan (out_of_bananas)", "Jam HP diterima."},
		id["report"]:     {"belum ada yang berubah", "dan 2 lainnya", "sudah ada di baris 2", `<span lang="en">is blue</span>`},
		en["report"]:     {"and 2 more", "is in line 2 already"},
		id["audit"]:      {"23 Nov 2026 06.58.14 WIB", "Baru dicari mundur sampai", "Kode verifikasi sampai #9"},
		en["audit"]:      {"23 Nov 2026 06:58:14 WIB", "Searched back to"},
		id["params"]:     {"menit", `<option value="minute" selected>`},
		id["queue"]: {"1.235", "90 dtk", "3 jam", "belum diketahui", "Pilih dulu paling sedikit satu.", "Laporan", "of_tomorrow", `name="pick.n1/17"`, `id="wrong-why"`,
			`value="retry_all">Ulangi semua dengan alasan ini`, "Orang no. 9",
			"tersambung, tahan mati listrik", `data-topic="queue"`},
		en["queue"]: {"1,235", "3 h", "not known yet", "800 ms · 99% at most 4 s", "No response",
			"will be retried", "waiting for the receiver", "2 events not delivered"},
		id["export"]: {"#10.482", "1 kejadian · 61 mnt", "Kosongkan dan salin ulang", "Berhenti menyalin ke sini"},
		en["export"]: {
			"1 event · 61 min", "1 row differs from the original data", "You have to decide.", "of_tomorrow",
			"Server n2 does not answer.",
		},
		en["no export"]: {"--export-url", "The same as the original data"}, en["no queue"]: {"Nothing has failed."},
	} {
		for _, part := range parts {
			if !strings.Contains(page, part) {
				t.Errorf("%q is not in\n%s", part, page)
			}
		}
	}
	if strings.Contains(id["bad password"], `id="wrong-name"`) {
		t.Error("the edit form shows an error of the password form")
	}
	if strings.Contains(id["bad person"], "no such text") {
		t.Error("a URL can put text on the page")
	}
}

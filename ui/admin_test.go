package ui_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/export/report"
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
	rows := []ui.Row{{Name: bad, Kind: "in", At: at, Seen: at.Add(-time.Minute), Node: "n1", ID: 7, User: 3, Offline: true}, {Name: "Budi", Kind: "out", At: at}}
	hub := ui.MenuGroup{Key: "today"}
	const keys = "records reviews cluster people groups time audit profile tokens export"
	for key := range strings.FieldsSeq(keys) {
		item := ui.HubItem{Key: key, Href: "/x", Icon: "list"}
		if key == "tokens" {
			item.Condition = ui.Trouble(bad)
		}
		hub.Items = append(hub.Items, item)
	}
	moved := ui.ImportRow{
		Person: ani, Status: "moved", OldName: bad, Class: bad, OldClass: bad, Changed: []string{"name"},
	}
	twice := ui.ImportRow{
		Place: "5", Field: "nis", Reason: ui.Reason{Code: "twice", Args: []any{2}, Text: "is in line 2 already"},
	}
	blue := ui.ImportRow{Place: bad, Reason: ui.Reason{Text: "is blue"}}
	rest := ui.ByClass{Lines: []ui.ClassLine{
		{Class: bad, Names: []string{bad}, Href: "/x"}, {First: 61, Last: 61, Names: []string{bad}},
	}}
	imported := &ui.Report{
		DryRun: true, CanApply: true, On: at, KeptActive: 1, Slips: 1, Totals: []ui.Tally{{Name: "error", Count: 2}},
		NewGroups: []string{bad}, IgnoredSheets: []string{bad},
		Ticks: []ui.ImportTick{{Field: "admins", Gain: []ui.ImportRow{moved}, Lose: []ui.ImportRow{moved}}},
		Reading: &ui.ImportReading{Sheets: []ui.ImportSheet{
			{Input: "sheet-0", Name: bad, IsRead: true, Rows: 2, FirstPerson: bad, TakesClass: true, Class: bad},
			{Input: "sheet-1", Name: bad, FilledTwice: []string{bad}, UnknownHeader: bad},
		}},
		Changes: []ui.ImportList{
			{First: moved, Rows: slices.Repeat([]ui.ImportRow{moved}, 7)}, {First: moved, Rest: rest},
		},
		Refused: []ui.ImportList{
			{First: twice, Rows: []ui.ImportRow{twice}}, {First: blue, Rows: []ui.ImportRow{blue}, Rest: rest},
		},
	}
	params := ui.Params{
		Inputs: ui.Inputs{Form: form}, Seen: "s", Zones: []string{"Asia/Makassar"}, Units: []string{"minute"}, Now: at,
	}
	for _, row := range [][3]string{
		{"school_name", "general", "text"}, {"time_zone", "general", "zone"}, {"counts_from", "general", "date"},
		{"gate", "rules", "box"}, {"keep_years", "retention", "number"}, {"export_margin", "advanced", "number"},
		{"window", "advanced", "duration"}, {"skew", "advanced", "duration"}, {"deferral", "advanced", "duration"},
		{"key_retention", "advanced", "duration"},
	} {
		value := ui.Quantity{Text: bad, Unit: "minute"}
		setting := ui.Setting{Name: row[0], Section: row[1], Kind: row[2], Quantity: value}
		params.Settings = append(params.Settings, setting)
	}
	changed := params
	for _, name := range []string{"window", "skew", "deferral", "key_retention", "export_margin", "time_zone"} {
		changed.Changes = append(changed.Changes, ui.Change{
			Name: name, Before: ui.Quantity{Text: "5", Unit: "minute"}, After: ui.Quantity{Text: bad},
		})
	}
	refused := params
	refused.Form, refused.Same, refused.Stale = wrongIn("", "params_set"), true, true
	audit := ui.Audit{
		Inputs: ui.Inputs{Stale: true}, Who: bad, Kinds: []string{"all"}, Periods: []uint64{1, 7},
		Nodes: ui.NodeChoices{Names: []string{bad}, Chosen: bad},
		Type:  "clock.set", Seq: 9, Chain: "3f4a", List: list, StoppedAt: at,
	}
	deed := ui.Deed{Seq: 7, Sentence: []ui.Piece{{Text: bad, IsName: true}, {Text: bad}}, Details: []string{bad, bad}}
	audit.Days.Add(ui.Act{
		Deed: deed, At: at, Before: ui.Absent, After: ui.Sick, Warning: bad, FromHome: true, IsOpen: true, Via: bad,
		User: 3, Group: 1, Day: "/day", Parts: []ui.Deed{deed}, MoreParts: 2, Raw: `{"name":"<Ani>"}`,
	}, at, at)
	reviews := ui.Reviews{
		Inputs: ui.Inputs{Form: ui.Form{Key: "k", Problem: "too_old", Wrong: []string{"note"}}, Stale: true},
		Decide: true, At: 7, Note: bad, List: list,
	}
	reviews.Outages = []ui.Outage{{First: at, Last: at, Others: 2, Seqs: []uint64{8, 9}, Names: []string{bad, "Budi"}}}
	for _, reason := range []string{"", "too_old", "clock_suspect", "of_tomorrow"} {
		reviews.Rows = append(reviews.Rows,
			ui.Review{Seq: 7, For: "tap", Name: bad, Kind: "in", Node: "n1", Reason: reason, Received: at, Claimed: at, Key: "k"},
			ui.Review{Seq: 8, For: "claim", Name: "Budi", Kind: "out", Received: at, Claimed: at, Trusted: true, Record: at, Key: "k"},
			ui.Review{Seq: 9, For: "claim", Name: "Ani", Kind: "in", Received: at, Claimed: at, Phone: true, Online: at, Others: 1, Key: "k"})
	}
	journal := ui.Journal{Node: "n1", Older: "/o", Newest: "/n", Others: []ui.Link{{Name: "n2", Href: "javascript:alert(1)"}, {Name: "n3"}}}
	for _, why := range []string{"sign_in_failed", "replayed", "invalid_body", "of_tomorrow"} {
		journal.Days.Add(ui.JournalRow{
			First: at, Last: at, Count: 12, Why: why, Status: 401, From: "203.0.113.7", Who: "user:3", Name: bad, Tried: bad, Action: "POST /x", Key: "k", Request: "r",
		}, at, at)
	}
	queue := ui.Queue{
		Inputs:  ui.Inputs{Form: ui.Form{Key: "k", Done: "retried", Problem: "nothing_picked", Wrong: []string{"why"}}},
		Missing: []string{"n2"}, Reason: bad, Where: "n1", Note: bad,
		Address: "/admin/queue/failed?reason=%3C",
		Nodes: []ui.QueueNode{
			{Name: "n1", QueueTotals: ui.QueueTotals{Waiting: 1234, Failed: 1, PerMinute: 90, Oldest: 90 * time.Second, EmptyIn: 3 * time.Hour}, Waited: 9, Median: 800 * time.Millisecond, P99: 4 * time.Second, Mirror: true, RedisUp: true, RedisSafe: true},
			{Name: "n2", Error: bad}, {Name: "n3", Unusable: bad, QueueTotals: ui.QueueTotals{Waiting: 1, EmptyIn: -1}, Mirror: true, RedisUp: true}, {Name: "n4", Mirror: true, RedisWhy: bad}, {Name: "n5"},
		},
		Totals:  ui.QueueTotals{Waiting: 1235, Failed: 1, PerMinute: 90, Oldest: 90 * time.Second, EmptyIn: -1},
		Redis:   &ui.QueueRedis{Scheduled: 3, Archived: 1},
		Jobs:    []ui.Jobs{{Kind: "report", States: []ui.Tally{{Name: "waiting", Count: 2}, {Name: "failed", Count: 1}, {Name: "done"}, {Name: "of_tomorrow", Count: 4}}}, {Kind: bad}},
		Hooks:   []ui.Webhook{{Name: bad, Place: "https://x", State: "waiting", Lag: 2, Reason: bad, Failed: at}, {Name: "b", State: "standby"}, {Name: "c", State: "delivering", Reason: "410"}},
		Reasons: []ui.QueueFilter{{Value: bad, Label: bad, Count: 2}},
		Places:  []ui.QueueFilter{{Value: "n1", Label: "n1", Count: 2}},
		Rows: []ui.SetAside{
			{ID: "n1/17", Where: "n1", Reason: bad, Key: "k", Kind: "in", User: 3, Person: bad, Received: at, Failed: at},
			{ID: "redis/x", Where: "redis", Reason: "foreign", Failed: at}, {ID: "n1/18", Where: "n1", User: 9, Kind: "report", Failed: at},
		},
		Parked: []report.Status{{Target: "mysql://db/" + bad, Parked: 2, ParkedEvents: []report.ParkedEvent{
			{Seq: 7, Type: "user.updated", Reason: bad, Attempts: 2}, {Seq: 8, Type: "of_tomorrow", Retry: true},
		}}},
	}
	export := ui.Export{Inputs: ui.Inputs{Form: done("export_kept")}}
	export.Compared = report.Status{Target: bad, Node: "n2"}
	export.Report = &report.Verification{
		Target: bad, Different: 1, Watermark: 1234, Parked: 1, Missing: 2,
		Days:        []report.Day{{Date: "2026-11-22", Want: "a", Got: "a"}, {Date: "2026-11-23", Want: "a", Got: "b"}},
		Differences: []report.Difference{{Table: "users", Key: "3", Column: "name", Want: bad, Got: "Anu"}},
	}
	for _, state := range []report.State{"running", "standby", "down", "stopped", "unknown", "silent"} {
		export.Targets = append(export.Targets, ui.Target{Status: report.Status{
			Node: "n2", Target: bad, State: state, Watermark: 10482, LagEvents: 1, Lag: 61 * time.Minute,
			Parked: 1, Exported: 9,
		}})
	}
	for _, reason := range []string{"unreachable", "schema", "drift", "privileges", "read_only", "disk_full", "packet", "damaged", "gap", "ahead", "parked", "of_tomorrow"} {
		failure := &report.Failure{Reason: report.Reason(reason), Detail: bad}
		stopped := report.Status{Target: "sqlite:///x", State: report.Stopped, LastError: failure}
		export.Targets = append(export.Targets, ui.Target{Status: stopped, Since: at, Outage: 61 * time.Minute})
	}
	unavailable := ui.Inputs{Form: ui.Form{Problem: "target_unavailable"}}
	records := ui.Records{
		Inputs: ui.Inputs{Stale: true}, Downloads: ui.Downloads{XLSX: "/c?q=%3C"}, List: list,
		Filter: ui.RecordFilter{
			Name: bad, Kind: "in", Nodes: ui.NodeChoices{Names: []string{"n1"}, Chosen: "n1"}, User: 3,
		},
		Person: bad, Part: "/records/rows?q=%3C",
		Days: []ui.CheckInDay{{Date: at, Rows: []ui.CheckInRow{
			{Row: rows[0], Class: bad, HasLinks: true, Place: "gate", Device: bad, Means: "card"},
			{Row: rows[1], Role: ani, Place: "outside", Distance: 2300, Accuracy: 20, Means: "phone", First: &rows[0]},
		}}},
		Totals: ui.RecordTotals{
			Nodes: []ui.NodeCount{{Name: bad, Count: 2}}, Recorded: 2, Duplicates: 1, LacksArea: true,
			Where: ui.NewWherePlot([]ui.Area{{Points: []ui.PlotPoint{{}}, Radius: 100}}, []ui.Spot{{Place: "outside"}}),
		},
	}
	return map[string]any{
		"queue":      queue,
		"no queue":   ui.Queue{Inputs: ui.Inputs{Form: ui.Form{Key: "k"}}, Totals: ui.QueueTotals{}},
		"export":     export,
		"no export":  ui.Export{Report: &report.Verification{}, Inputs: unavailable},
		"menu":       ui.AdminMenu{Key: "admin", Groups: []ui.MenuGroup{hub}},
		"me":         ui.Me{Groups: []ui.MenuGroup{hub}},
		"records":    records,
		"no records": ui.Records{},
		"bad records": ui.Records{
			Inputs: ui.Inputs{Form: ui.Form{Problem: "invalid_query", Wrong: fields}},
		},
		"people": ui.People{
			Inputs: ui.Inputs{Form: done("person_added"), Stale: true}, Query: bad, Total: 2, List: list, HasGate: true,
			Classes: []ui.Choice{{ID: 1, Name: bad}},
			Lacks:   []ui.LackFilter{{Lack: "card", Count: 1, Href: "/", IsOn: true}},
			Rows: []ui.PersonRow{
				{Person: ani, Number: bad, Groups: []ui.Membership{{Name: bad, First: at}}, NoCard: true},
				{Person: gone},
			},
		},
		"no people":  ui.People{Role: "admin", Active: "false"},
		"new person": ui.NewPerson{PersonForm: ui.PersonForm{Inputs: ui.Inputs{Form: wrong}, Edit: edit}},
		"partly added": ui.NewPerson{
			Partly: &ui.PartlyAdded{Person: ani, Group: bad, Phone: bad, Refusal: "group_full"},
		},
		"move": ui.MovePage{
			Action: "/",
			Picked: ui.Picked{People: people, Skipped: []ui.SkippedPerson{{Name: bad, Why: "left"}}, List: "/"},
		},
		"leavers":  ui.LeaversPage{Action: "/", Picked: ui.Picked{People: people, List: "/"}},
		"returns":  ui.ReturnsPage{Action: "/", Picked: ui.Picked{People: people, List: "/"}},
		"returned": ui.ReturnsPage{Saved: at, Picked: ui.Picked{People: people, List: "/"}},
		"left":     ui.LeaversPage{Saved: at, Picked: ui.Picked{People: people, List: "/"}},
		"removal": ui.RemovalPage{
			Action: "/", Picked: ui.Picked{People: people, List: "/"}, CheckIns: map[uint64]int{people[0].ID: 3},
		},
		"removed": ui.RemovalPage{
			IsDone: true, Picked: ui.Picked{People: people, List: "/"}, Undo: ui.Undo{Seq: 9, Label: "removal.undo"},
		},
		"person": ui.PersonPage{
			PersonDay: ui.PersonDay{Inputs: ui.Inputs{Form: done("person_added")}, Name: bad},
			Person:    ani, Kind: "nis", Number: bad, CardURL: "/x", LinkURL: "/x",
			HasPassword: true, MayResetPassword: true, MayManage: true,
			Account: ui.PersonAccount{
				PersonForm: ui.PersonForm{Inputs: ui.Inputs{Form: form}, Edit: edit, HasGate: true},
				Created:    at, Updated: at,
				Groups: []ui.Membership{
					{ID: 1, Name: bad, Kind: "class", As: "member"}, {ID: 2, Kind: "department", As: "teacher"},
				},
			},
		},
		"bad person": ui.PersonPage{
			PersonDay: ui.PersonDay{Inputs: ui.Inputs{Form: wrongIn("edit", "no such text"), Stale: true}, Name: bad},
			Person:    gone, Self: true, MayManage: true,
			Account: ui.PersonAccount{
				PersonForm: ui.PersonForm{
					Inputs: ui.Inputs{Form: wrongIn("edit", "")}, Edit: edit,
					Owners: map[string]*ui.Person{"email": {Name: bad}},
				},
				Created: at, Updated: at.Add(time.Hour),
			},
		},
		"erased person": ui.PersonPage{
			PersonDay: ui.PersonDay{Inputs: ui.Inputs{Form: done("erased")}, Name: "#7"},
			Person:    ui.Person{ID: 7, Name: "#7", Role: "student", Erased: true}, MayManage: true,
		},
		"due deletion": ui.Params{FirstKept: at, DeleteOn: at},
		"held data":    ui.Params{Held: true, Oldest: at},
		"loss": ui.Params{
			Changes: []ui.Change{{Name: "coordinate_days"}}, Loss: ui.Loss{Coordinates: at, Records: at},
		},
		"account": ui.AccountPage{
			Inputs: ui.Inputs{Form: wrong}, Person: ani,
			SignIns: []ui.ListedSignIn{{ID: "a", Device: bad, Since: at, Current: true}, {ID: "b", Since: at}},
		},
		"first password": ui.AccountPage{Person: ani, Temporary: true},
		"own password":   ui.AccountPage{Inputs: ui.Inputs{Form: done("password_changed")}, Person: ani},
		"import":         ui.Import{},
		"bad import": ui.Import{
			Inputs: ui.Inputs{Form: ui.Form{Problem: "too_large"}}, FileError: ui.Reason{Text: bad},
			Recent: []ui.RecentImport{{Href: "/x", At: at}},
		},
		"running import": ui.ImportJob{Progress: ui.Progress{Done: 1, Of: 2}},
		"bulk job":       ui.BulkJob{Kind: "cards"},
		"failed import":  ui.ImportJob{Failure: bad},
		"report":         ui.ImportJob{Href: "/x", Report: imported},
		"empty report":   ui.ImportJob{Report: &ui.Report{DryRun: true}},
		"applied":        ui.ImportJob{Report: &ui.Report{Slips: 1}},
		"slips": ui.Slips{Back: "/x", Address: bad, Certificate: bad, Sheets: []ui.CutSheet[ui.Slip]{
			{Name: bad, Items: []ui.Slip{{Name: bad, Class: bad, Login: bad}}}, {Items: []ui.Slip{{Name: "Guru"}}},
		}},
		"promotion": ui.Promotion{
			Inputs: ui.Inputs{Form: wrong}, Classes: []ui.AdminGroup{{ID: 1, Name: bad}, {ID: 2}},
			Targets: map[uint64]string{1: "2", 2: "0"}, Who: bad,
			Recent: []ui.Promoted{{ID: 1, From: bad, On: at, Pupils: 1}},
		},
		"no promotion": ui.Promotion{},
		"admin groups": ui.GroupList{
			Inputs: ui.Inputs{Form: done("group_deleted")}, Query: bad, Only: "class",
			Rows: []ui.AdminGroup{{ID: 1, Name: bad, Kind: "class", Members: 3}, {ID: 2, Kind: "department"}},
			List: ui.List{Older: "/o"},
			Table: ui.ClassTable{
				HasGate: true, Staff: ui.Selects{Options: []ui.Choice{{ID: 1, Name: bad}}},
				Classes: 2, Pupils: 3, First: at,
				Rows: []ui.ClassRow{{ID: 1, Name: bad, Heads: people, Pupils: 3, NoPhone: 1}, {ID: 2}},
			},
		},
		"no admin groups": ui.GroupList{
			Inputs: ui.Inputs{Form: wrong}, Open: true, Edit: ui.AdminGroup{Name: bad, Kind: "department"},
		},
		"admin group": ui.GroupPage{
			Inputs: ui.Inputs{Form: form}, Group: ui.AdminGroup{ID: 1, Name: bad, Kind: "class"}, Members: people,
			Teachers: people, List: ui.List{Older: "/o"}, As: "member",
		},
		"bad admin group": ui.GroupPage{
			Inputs: ui.Inputs{Form: wrongIn("edit", "")}, Group: ui.AdminGroup{ID: 1, Name: "X", Kind: "class"},
			Edit: ui.AdminGroup{Name: bad}, Who: bad, As: "teacher",
			Matches: []ui.Match{
				{Line: bad, People: []ui.Matched{{Person: people[0], Class: bad}}, More: true}, {Line: "x"},
			},
		},
		"audit":         audit,
		"no audit":      ui.Audit{},
		"reviews":       reviews,
		"no reviews":    ui.Reviews{Inputs: ui.Inputs{Form: other}},
		"journal":       journal,
		"schedule":      ui.Schedule{Inputs: ui.Inputs{Form: wrong}, ID: 1, Simplifies: true, Versions: make([]ui.Version, 2)},
		"calendar":      ui.Calendar{Inputs: ui.Inputs{Form: wrong}, Groups: []ui.Choice{{Name: bad}}},
		"calendar file": ui.CalendarFile{Inputs: ui.Inputs{Form: wrong}, FileError: ui.Remark{Code: "upload"}},
		"school time": ui.SchoolTime{
			Others: ui.OtherHours{Query: bad, Groups: []ui.Link{{Name: bad}}},
			Days: ui.SchoolMonth{
				Earlier: []ui.SpecialDay{{Name: bad, Groups: []string{bad}, Hours: make([]ui.Hours, 2)}},
			},
		},
		"holidays": ui.CalendarPreview{
			Notes: []ui.Remark{{Code: "ignored", Args: []string{bad}}}, Unlisted: 2,
			Order:   &ui.DateOrder{Assumed: "day", Example: bad, IsOpen: true, Copy: bad},
			New:     []ui.Holiday{{Name: bad, Value: bad, Why: ui.Remark{Code: "hidden"}}},
			Skipped: []ui.Holiday{{Name: bad, Sheet: bad, Line: 2, Why: ui.Remark{Reason: ui.Reason{Text: bad}}}},
		},
		"no journal":     ui.Journal{Node: "n1"},
		"params":         params,
		"changed params": changed,
		"refused params": refused,
		"tokens": ui.Tokens{
			Inputs: ui.Inputs{Form: form}, Secret: "hd1.x", Made: bad,
			Groups: []ui.Choice{{ID: 1, Name: bad, Picked: true}},
			Rows: []ui.Token{
				{ID: 1, Scope: "checkin", Name: bad, Groups: []string{bad, "X"}, Created: at},
				{ID: 2, Scope: "checkin", Everybody: true, Revoked: true, Created: at},
				{ID: 3, Scope: "display", Unpaired: true, Created: at},
			},
			List: ui.List{Older: "/o"},
		},
		"no tokens": ui.Tokens{
			Inputs: ui.Inputs{Form: wrong}, Open: true, Name: bad, Lost: true, Made: "gate",
			Groups: []ui.Choice{{ID: 1, Name: "X"}},
		},
		"online": ui.Online{
			Inputs: ui.Inputs{Stale: true}, Connections: 3,
			Rows: []ui.OnlinePerson{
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

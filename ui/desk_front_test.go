package ui_test

import (
	"net/url"

	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/ui"
)

// deskPages returns the desks and the pages of a person in all states, with data that must be escaped.
func deskPages() map[string]any {
	const bad = `<Ani>"'`
	inputs := ui.Inputs{Form: ui.Form{Key: "k", Problem: "no_leader", Wrong: fields}, Values: url.Values{"text": {bad}}}
	dates := ui.Dates{First: at, Last: at.AddDate(0, 0, 1)}
	late := ui.Member{Name: bad, Code: ui.Late, Late: 11, In: at, Flags: []string{"not_in_class"}, NotInClass: at}
	acts := []ui.NoteAct{{Key: "approve"}, {Key: "refuse"}, {Key: "undo"}, {Key: "withdraw"}}
	pupils := []ui.Pupil{
		{Member: late, Class: bad, Reason: bad, Queued: at, MayPrintSlip: true},
		{Member: ui.Member{Name: bad, Code: ui.NotYet}, AbsentDays: 1, MayExcuse: true, MayCheckIn: true},
		{Member: ui.Member{Name: bad}}, {Member: ui.Member{Name: bad}, MayCheckIn: true},
	}
	var notes []ui.Note
	for state, code := range map[string]ui.Code{"requested": ui.Sick, "approved": ui.Excused, "refused": ui.OnDuty, "withdrawn": ui.Late} {
		note := ui.Note{Dates: dates, Code: code, State: state, Text: bad, Session: 2, Acts: acts}
		notes = append(notes, note)
		pupils = append(pupils, ui.Pupil{Member: late, Request: &note}, ui.Pupil{Member: late, Excuse: &note})
	}
	form := ui.LeaveForm{Inputs: inputs, ID: "end-1", Open: true}
	for _, reason := range []string{"annual_leave", "official_travel", "sent_home", "permit"} {
		note := ui.Note{Dates: dates, Code: ui.Excused, State: "approved", Text: bad, Reason: reason, From: &at}
		note.MayPrint, note.MayOpenBatch = true, true
		notes = append(notes, note)
		pupils = append(pupils, ui.Pupil{Member: late, Leave: []ui.Note{note}, MayReturn: true, MaySendHome: true})
	}
	permit := notes[len(notes)-1]
	permit.Until, permit.Acts = &at, []ui.NoteAct{{Key: "approve"}, {Key: "withdraw"}}
	notes[0].End = &ui.NoteEnd{LeaveForm: form}
	batches := []ui.BatchRow{{Note: permit, People: 2}}
	boxes := []ui.BatchGroup{{BatchBox: ui.BatchBox{Name: bad}, Members: []ui.BatchBox{{Name: bad, Code: ui.Sick}}}}
	pupils = append(pupils, ui.Pupil{Member: late, IsTruant: true}, ui.Pupil{Member: late, MayArrive: true})
	list := ui.DeskList{Count: 99, Rows: pupils, Batches: batches}
	untold := &ui.UntoldRow{Told: ui.Told{Status: "failed"}, Name: bad, Class: bad, OtherDay: at}
	board := ui.DeskBoard{
		Query: bad, Found: pupils, MoreFound: true, AbsentTold: 1,
		LateList: list, AbsentList: list, NotYetList: list, LeaveList: list, EarlyList: list, TeacherList: list,
		NotesList: list, OtherList: list, AllActions: 99,
		Actions: []ui.DeskAction{
			{Pupil: &pupils[0]}, {Pupil: &pupils[1], Untold: untold}, {Untold: untold},
			{Untold: untold, Contact: &ui.ContactButton{Name: bad}},
		},
	}
	month := &ui.Month{
		First: at, Late: 11, Totals: []ui.Total{{Code: ui.Late, Halves: 3}},
		Weeks: [][7]*ui.MonthDay{{nil, {Date: at, Marks: []ui.Member{late, late}, Href: "/", Current: true}, {Date: at}}},
	}
	count := ui.Count{People: 2, Present: 1, Sick: 1, Left: 1, Requests: 1, Visitors: 1}
	choices := []ui.Choice{{ID: 1, Name: bad, Picked: true}}
	duties := []ui.Duty{{Dates: dates, Name: bad, Kind: "front_desk", Weekday: 7}, {Name: bad, Kind: "principal"}}
	outside := ui.Evidence{Labels: []ui.Label{"code", "outside", "shared"}, By: bad}
	doubts := []ui.Doubt{{Name: bad, Class: bad, With: bad, Rows: []ui.Row{{Kind: "in", Offline: true, Evidence: outside}}, Mark: &ui.Member{Code: ui.Late, Evidence: outside}}}
	guardians := []ui.Guardian{
		{ID: 1, Relation: "mother", Name: bad, Phone: bad, Digits: bad, IsMobile: true, Text: bad},
		{ID: 2, Relation: "parent", Digits: bad},
	}
	seen := ui.Seen{Kind: "skipped", At: at, Group: bad, Subject: bad, Periods: bad}
	sought := []ui.Sought{{Name: bad, LastTick: seen}, {Name: bad, NotInClass: at}}
	hours := ui.Inputs{Form: inputs.Form, Values: url.Values{"date": {"2026-11-23"}, "name": {bad}, "moved": {"true"}}}
	board.Calendar = ui.CalendarToday{Off: &ui.NamedDayOff{Name: bad}, Lines: []ui.CalendarLine{{Name: bad}}}
	return map[string]any{
		"places":    ui.Places{Inputs: inputs, Places: []ui.Place{{Name: bad, Radius: 100}, {Name: bad, Points: []string{bad}, Outline: bad}}},
		"no places": ui.Places{},
		"doubts":    ui.Doubts{Lists: []ui.DoubtList{{Kind: "shared", People: doubts}, {Kind: "new"}, {Kind: "outside"}}},
		"no doubts": ui.Doubts{Admin: true},
		"class": ui.Class{
			Count: count, Name: bad, Others: []ui.Link{{Name: bad}}, Hours: &ui.Hours{}, Open: pupils, Out: pupils,
			Called: at, MayCall: true, MayExcuse: true, Batches: batches, InBatch: pupils,
		},
		"new batch":      ui.NewBatch{Inputs: inputs, Groups: boxes, OnlyToday: true},
		"batch of class": ui.NewBatch{Inputs: inputs, Groups: boxes, Class: choices[0], HasOthers: true},
		"batch for none": ui.NewBatch{},
		"empty batch":    ui.Batch{},
		"permit":         ui.PermitSlip{Note: permit, Name: bad, Class: bad, Valid: true},
		"permit no more": ui.PermitSlip{Name: bad},
		"batch": ui.Batch{
			Inputs: inputs, Note: permit, People: []ui.BatchPerson{{Name: bad, Note: permit}}, MayChange: true,
		},

		"calm agenda": ui.Agenda{Own: ui.OwnDay{Offer: "in"}},
		"agenda": ui.Agenda{
			Own: ui.OwnDay{In: at, Out: at}, Reviews: 1, Doubts: 1, Counsels: true,
			Board: ui.AgendaBoard{
				Requests: []ui.LeaveRequest{{Note: permit, Name: bad}},
				Classes: []ui.OwnClass{
					{Card: ui.Card{Count: count, Name: bad}, Rows: pupils, MayCall: true}, {More: 1}, {},
					{ByRoll: true, IsWanted: true, MayCall: true, StandIn: &ui.Covering{IsOwn: true, For: bad}},
					{Card: ui.Card{Count: count}, ByRoll: true, TakenAt: at, StandIn: &ui.Covering{Teacher: bad}},
				},
				School: &count, IsDesk: true, AtDesk: pupils, Doubtful: []ui.Link{{Name: bad}},
				Disputed: []ui.Link{{Name: bad}},
			},
		},
		"filtered class": ui.Class{Count: count, Name: bad, Show: "leave"},
		"empty class":    ui.Class{Name: bad},
		"roll call": ui.RollCall{
			Inputs: inputs, Name: bad, Session: 1, Sessions: []ui.SessionLink{{Number: 1}},
			RollForm: ui.RollForm{MissesMany: true, AgainstLeave: []string{bad}, Seats: []ui.Seat{{
				Member: ui.Member{Name: bad, Code: ui.Sick}, HasEvidence: true, Whys: []string{"sick", "away", "never"},
				Seen: seen,
			}}, Skipped: ui.SkippedRows{Names: []string{bad}, HasOthers: true}},
			Disputes: []ui.Dispute{{
				Name: bad, RowForm: ui.RowForm{Action: "/x"},
				Decisions: []ui.Decision{{Answer: "absent", Sends: "never"}},
				Answers:   []ui.AnswerSource{{Kind: "recorded", Answer: "absent", By: bad}},
			}},
			Conflicts: []ui.Conflict{{
				Name: bad, Stored: "sick", KeepHref: "/x", Overruling: "present", RowForm: ui.RowForm{Action: "/x"},
				Other: ui.AnswerSource{Kind: "recorded", Answer: "sick", By: bad},
				Own:   ui.AnswerSource{Kind: "recorded", Answer: "present", IsOwn: true},
			}},
		},
		"class lists":      ui.ClassLists{Inputs: inputs, Lists: []sheet.Table{{Name: bad}}, MayPrintAll: true},
		"no roll call":     ui.RollCall{},
		"front desk":       ui.FrontDesk{Inputs: hours, Board: board},
		"today's hours":    ui.TodaysHours{Inputs: hours, Day: ui.HoursOfDay{HasTwoSessions: true}},
		"desk report":      ui.DeskReport{DeskBoard: board},
		"empty front desk": ui.FrontDesk{Board: ui.DeskBoard{Query: bad}},
		"inside": ui.Inside{
			Live: ui.Live{Stale: true}, People: 1, Rooms: []ui.Room{{Name: bad, People: sought}, {}}, Unsure: sought,
		},
		"late slip":    ui.LateSlip{Inputs: inputs, Member: late, Class: bad, Reason: bad, May: true},
		"arrival":      ui.LateSlip{Member: ui.Member{Name: bad}, Arrives: true, May: true, Missing: &pupils[1]},
		"no late slip": ui.LateSlip{Member: ui.Member{Name: bad}},
		"day": ui.PersonPage{Person: ui.Person{Role: "student"}, PersonDay: ui.PersonDay{
			Inputs: inputs, Name: bad, Class: bad, Marks: []ui.Member{late, late}, OtherNotes: notes, Month: month,
			Happenings: []ui.Happening{
				{Stamp: ui.Stamp{At: at, IsOtherDay: true, By: bad, IsAtDesk: true}, Note: &notes[0], IsEdited: true},
				{CheckIn: &ui.DayCheckIn{Kind: "in", IsByHand: true}, End: &ui.Stamp{By: bad}, Undo: ui.Undo{Seq: 1}},
				{Sighting: &ui.Sighting{Seen: ui.Seen{Group: bad, Subject: bad}, Code: ui.Absent, IsOfLesson: true}},
				{Correction: &ui.Correction{In: ui.Override{At: &at}, From: ui.Late, To: ui.Present, Reason: bad}},
			},
			Fixes: []ui.FixForm{
				{Session: 1, CheckIns: []ui.Discard{{Name: bad, Kind: "in", At: at}, {Kind: "out"}}},
			},
			MayExcuse: true, MayArrive: true, MayLeave: true, IsLate: true,
			Sheet: &ui.LeaveSheet{
				LeaveForm: form, Name: bad, Code: ui.Excused, Kinds: []string{"excused", "on_duty"},
				Covered: []ui.CoveredDays{{Dates: ui.Dates{First: at, Last: at}, Code: ui.Sick, State: "approved"}},
				Absent:  []ui.LeaveDay{{IsPicked: true}}, Coming: []ui.LeaveDay{{}},
				HasOtherDates: true, HasSessions: true, Departure: &ui.Departure{LeaveForm: form},
			},
		}, Guardians: guardians, SeesGuardians: true},
		"guardians": ui.GuardiansPage{
			Inputs: inputs, Name: bad, Classes: []ui.Link{{Name: bad}}, Guardians: guardians,
			MayChange: true, MayAdd: true,
		},
		"no guardians": ui.GuardiansPage{Name: bad},
		"guardians of a class": ui.ClassGuardians{
			Name: bad, Pupils: []ui.ContactButton{{Name: bad, Guardians: guardians}, {}},
		},
		"contacts": ui.Groups{Show: "absent", Rolls: []ui.Roll{{Name: bad, Members: []ui.Member{
			{Code: ui.Absent, Contact: &ui.ContactButton{Name: bad, Guardians: guardians}},
			{Code: ui.Absent, Contact: &ui.ContactButton{Name: bad, Guardians: guardians[:1]}},
			{Code: ui.Absent, Contact: &ui.ContactButton{Name: bad, Unread: true}},
			{Code: ui.Absent, Contact: &ui.ContactButton{Name: bad}},
		}}}},
		"empty day": ui.PersonPage{Person: ui.Person{Role: "teacher"}, PersonDay: ui.PersonDay{Name: bad}},
		"month":     ui.History{Inputs: inputs, Month: month, Notes: notes, MayRequest: true},
		"duties":    ui.Duties{Inputs: inputs, Teachers: choices, Coming: duties, Past: duties},
		"stand-in": ui.StandIn{
			Inputs: inputs, Class: bad, Away: bad, Kind: "sick", Note: 1, Approves: true, Named: duties,
			Candidates: []ui.Candidate{
				{Choice: ui.Choice{ID: 1, Name: bad}, Code: "present", Classes: []string{bad}},
			},
			Others: []ui.Candidate{{Choice: ui.Choice{ID: 2, Name: bad}, IsAwaited: true, Covered: []string{bad}}},
		},
		"no duty": ui.ErrorPage{Status: 403, Code: "forbidden.needs_duty"},
	}
}

// recapPages returns the recap in all states.
func recapPages() map[string]any {
	const bad = `<Ani>"'`
	row := []sheet.Cell{{Text: bad, Class: "name", Href: "/"}, {Text: "A", Class: "absent", Changed: true}}
	table := sheet.Table{
		Name: bad, School: bad, Status: bad, Len: len(row),
		Columns: []sheet.Column{{Class: "name", Cell: func(i int) sheet.Cell { return row[i] }, Foot: row[0]}},
		Notes:   []string{bad}, Signatures: []sheet.Signature{{Name: bad}},
	}
	sheets := []ui.Paper{{Table: table, Class: "of-days"}}
	totals := ui.Attendance{Link: ui.Link{Name: bad}, Percent: "97", Totals: []ui.Miss{{Code: ui.Present, Days: "3"}}}
	digest := &ui.Digest{SheetSummary: ui.SheetSummary{Attendance: totals}, Rows: []ui.Attendance{totals}}
	return map[string]any{
		"recap": ui.Recap{
			AsOf: at, View: "days", Views: []ui.Link{{Name: "days"}, {Name: "totals"}, {Name: "report_card"}},
			Index: "/", Sheets: sheets, Digest: digest,
			Present: "/", Revisions: []ui.Revision{{Number: 2}, {Number: 1, Reason: bad}}, Close: ui.Close{Action: "/", NeedsReason: true},
		},
		"earlier totals": ui.EarlierTotals{Class: bad, Last: at, Delete: "/", Rows: []ui.EarlierRow{
			{Name: bad, IsWrong: true, Fields: []ui.EarlierField{{Code: ui.Sick, Value: bad, Shown: bad}}},
			{ID: 1, Name: bad, IsOpen: true, IsConfirmed: true}, {ID: 2, Name: bad, IsOpen: true, StoredLast: at},
		}},
		"first earlier totals": ui.EarlierTotals{Rows: []ui.EarlierRow{{Name: bad, IsOpen: true}}},
		"no earlier totals":    ui.EarlierTotals{},
		"report card that lacks days": ui.Recap{
			View: "report_card", Digest: digest, Earlier: ui.EarlierNotice{Later: bad, Included: bad, Form: "/"},
		},
		"complete report card": ui.Recap{View: "report_card", Earlier: ui.EarlierNotice{Included: bad, Form: "/"}},
		"list of recaps": ui.Recap{
			View: "days", List: []ui.SheetSummary{{Attendance: totals}, {Revisions: 1}, {Revisions: 1, Changed: true}},
			Close: ui.Close{Unfinished: true, MaxPeople: 100},
		},
		"month's end": ui.MonthEnd{
			School: ui.SchoolRecap{Attendance: totals, Classes: 2, HasUnknown: true}, Warning: bad,
			Count: 4, Reviews: 1,
			Rolls: []ui.OpenThing{{Link: ui.Link{Name: bad, Href: "/"}}}, Gaps: []ui.OpenThing{{Link: totals.Link}},
			Closed: 1, Waiting: 1, Changed: []ui.Link{{Name: bad, Href: "/"}}, NeedsReason: true,
		},
		"papers of a month":    ui.MonthPapers{Sheets: sheets, HasDrafts: true},
		"recap of unknown age": ui.Recap{View: "totals", Sheets: sheets},
		"empty recap":          ui.Recap{View: "totals", GroupID: 1},
	}
}

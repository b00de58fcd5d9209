package pages

import (
	"net/url"

	"github.com/hadir-school/hadir/httpapi/pages/admin"
	"github.com/hadir-school/hadir/httpapi/pages/checkins"
	"github.com/hadir-school/hadir/httpapi/pages/family"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/overview"
	"github.com/hadir-school/hadir/httpapi/pages/person"
	"github.com/hadir-school/hadir/httpapi/pages/reports"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/ui"
)

// deskPages returns the desks and the pages of a person in all states, with data that must be escaped.
func deskPages() map[string]any {
	const bad = `<Ani>"'`
	inputs := ui.Inputs{Form: ui.Form{Key: "k", Problem: "no_leader", Wrong: fields}, Values: url.Values{"text": {bad}}}
	dates := ui.Dates{First: at, Last: at.AddDate(0, 0, 1)}
	late := ui.Member{Name: bad, Code: ui.Late, Late: 11, In: at, Flags: []string{"not_in_class"}, NotInClass: at}
	acts := []schoolday.NoteAct{{Key: "approve"}, {Key: "refuse"}, {Key: "undo"}, {Key: "withdraw"}}
	pupils := []frontdesk.Pupil{
		{Member: late, Class: bad, Reason: bad, Queued: at, MayPrintSlip: true},
		{Member: ui.Member{Name: bad, Code: ui.NotYet}, AbsentDays: 1, MayExcuse: true, MayCheckIn: true},
		{Member: ui.Member{Name: bad}}, {Member: ui.Member{Name: bad}, MayCheckIn: true},
	}
	var notes []schoolday.Note
	for state, code := range map[string]ui.Code{"requested": ui.Sick, "approved": ui.Excused, "refused": ui.OnDuty, "withdrawn": ui.Late} {
		note := schoolday.Note{Dates: dates, Code: code, State: state, Text: bad, Session: 2, Acts: acts}
		notes = append(notes, note)
		pupils = append(pupils, frontdesk.Pupil{Member: late, Request: &note},
			frontdesk.Pupil{Member: late, Excuse: &note})
	}
	form := ui.LeaveForm{Inputs: inputs, ID: "end-1", Open: true}
	for _, reason := range []string{"annual_leave", "official_travel", "sent_home", "permit"} {
		note := schoolday.Note{Dates: dates, Code: ui.Excused, State: "approved", Text: bad, Reason: reason, From: &at}
		note.MayPrint, note.MayOpenBatch = true, true
		notes = append(notes, note)
		pupils = append(pupils, frontdesk.Pupil{
			Member: late, Leave: []schoolday.Note{note}, MayReturn: true, MaySendHome: true,
		})
	}
	permit := notes[len(notes)-1]
	permit.Until, permit.Acts = &at, []schoolday.NoteAct{{Key: "approve"}, {Key: "withdraw"}}
	notes[0].End = &schoolday.NoteEnd{LeaveForm: form}
	batches := []leave.BatchRow{{Note: permit, People: 2}}
	boxes := []leave.BatchGroup{
		{BatchBox: leave.BatchBox{Name: bad}, Members: []leave.BatchBox{{Name: bad, Code: ui.Sick}}},
	}
	pupils = append(pupils, frontdesk.Pupil{Member: late, IsTruant: true},
		frontdesk.Pupil{Member: late, MayArrive: true})
	list := frontdesk.DeskList{Count: 99, Rows: pupils, Batches: batches}
	untold := &frontdesk.UntoldRow{Told: frontdesk.Told{Status: "failed"}, Name: bad, Class: bad, OtherDay: at}
	board := frontdesk.DeskBoard{
		Query: bad, Found: pupils, MoreFound: true, AbsentTold: 1,
		LateList: list, AbsentList: list, NotYetList: list, LeaveList: list, EarlyList: list, TeacherList: list,
		NotesList: list, OtherList: list, AllActions: 99,
		Actions: []frontdesk.DeskAction{
			{Pupil: &pupils[0]}, {Pupil: &pupils[1], Untold: untold}, {Untold: untold},
			{Untold: untold, Contact: &ui.ContactButton{Name: bad}},
		},
	}
	month := &schoolday.Month{
		First: at, Late: 11, Totals: []schoolday.Total{{Code: ui.Late, Halves: 3}},
		Weeks: [][7]*schoolday.MonthDay{{nil, {Date: at, Marks: []ui.Member{late, late}, Href: "/", Current: true}, {Date: at}}},
	}
	count := ui.Count{People: 2, Present: 1, Sick: 1, Left: 1, Requests: 1, Visitors: 1}
	choices := []ui.Choice{{ID: 1, Name: bad, Picked: true}}
	duties := []rollcall.Duty{{Dates: dates, Name: bad, Kind: "front_desk", Weekday: 7}, {Name: bad, Kind: "principal"}}
	outside := ui.Evidence{Labels: []ui.Label{"code", "outside", "shared"}, By: bad}
	doubts := []checkins.Doubt{{Name: bad, Class: bad, With: bad, Rows: []checkins.Row{{Kind: "in", Offline: true, Evidence: outside}}, Mark: &ui.Member{Code: ui.Late, Evidence: outside}}}
	guardians := []ui.Guardian{
		{ID: 1, Relation: "mother", Name: bad, Phone: bad, Digits: bad, IsMobile: true, Text: bad},
		{ID: 2, Relation: "parent", Digits: bad},
	}
	seen := rollcall.Seen{Kind: "skipped", At: at, Group: bad, Subject: bad, Periods: bad}
	sought := []frontdesk.Sought{{Name: bad, LastTick: seen}, {Name: bad, NotInClass: at}}
	hours := ui.Inputs{Form: inputs.Form, Values: url.Values{"date": {"2026-11-23"}, "name": {bad}, "moved": {"true"}}}
	board.Calendar = schoolday.CalendarToday{
		Off: &schoolday.NamedDayOff{Name: bad}, Lines: []schoolday.CalendarLine{{Name: bad}},
	}
	return map[string]any{
		"places":    admin.Places{Inputs: inputs, Places: []admin.Place{{Name: bad, Radius: 100}, {Name: bad, Points: []string{bad}, Outline: bad}}},
		"no places": admin.Places{},
		"doubts":    checkins.Doubts{Lists: []checkins.DoubtList{{Kind: "shared", People: doubts}, {Kind: "new"}, {Kind: "outside"}}},
		"no doubts": checkins.Doubts{Admin: true},
		"class": overview.Class{
			Count: count, Name: bad, Others: []ui.Link{{Name: bad}}, Hours: &schoolday.Hours{}, Open: pupils,
			Out:    pupils,
			Called: at, MayCall: true, MayExcuse: true, Batches: batches, InBatch: pupils,
		},
		"new batch":      leave.NewBatch{Inputs: inputs, Groups: boxes, OnlyToday: true},
		"batch of class": leave.NewBatch{Inputs: inputs, Groups: boxes, Class: choices[0], HasOthers: true},
		"batch for none": leave.NewBatch{},
		"empty batch":    leave.Batch{},
		"permit":         person.PermitSlip{Note: permit, Name: bad, Class: bad, Valid: true},
		"permit no more": person.PermitSlip{Name: bad},
		"batch": leave.Batch{
			Inputs: inputs, Note: permit, People: []leave.BatchPerson{{Name: bad, Note: permit}}, MayChange: true,
		},

		"calm agenda": overview.Agenda{Own: checkins.OwnDay{Offer: "in"}},
		"agenda": overview.Agenda{
			Own: checkins.OwnDay{In: at, Out: at}, Reviews: 1, Doubts: 1, Counsels: true,
			Board: overview.AgendaBoard{
				Requests: []leave.LeaveRequest{{Note: permit, Name: bad}},
				Classes: []overview.OwnClass{
					{Card: ui.Card{Count: count, Name: bad}, Rows: pupils, MayCall: true}, {More: 1}, {},
					{ByRoll: true, IsWanted: true, MayCall: true, StandIn: &overview.Covering{IsOwn: true, For: bad}},
					{Card: ui.Card{Count: count}, ByRoll: true, TakenAt: at, StandIn: &overview.Covering{Teacher: bad}},
				},
				School: &count, IsDesk: true, AtDesk: pupils, Doubtful: []ui.Link{{Name: bad}},
				Disputed: []ui.Link{{Name: bad}},
			},
		},
		"filtered class": overview.Class{Count: count, Name: bad, Show: "leave"},
		"empty class":    overview.Class{Name: bad},
		"roll call": rollcall.RollCall{
			Inputs: inputs, Name: bad, Session: 1, Sessions: []rollcall.SessionLink{{Number: 1}},
			RollForm: rollcall.RollForm{MissesMany: true, AgainstLeave: []string{bad}, Seats: []rollcall.Seat{{
				Member: ui.Member{Name: bad, Code: ui.Sick}, HasEvidence: true, Whys: []string{"sick", "away", "never"},
				Seen: seen,
			}}, Skipped: rollcall.SkippedRows{Names: []string{bad}, HasOthers: true}},
			Disputes: []rollcall.Dispute{{
				Name: bad, RowForm: rollcall.RowForm{Action: "/x"},
				Decisions: []rollcall.Decision{{Answer: "absent", Sends: "never"}},
				Answers:   []rollcall.AnswerSource{{Kind: "recorded", Answer: "absent", By: bad}},
			}},
			Conflicts: []rollcall.Conflict{{
				Name: bad, Stored: "sick", KeepHref: "/x", Overruling: "present",
				RowForm: rollcall.RowForm{Action: "/x"},
				Other:   rollcall.AnswerSource{Kind: "recorded", Answer: "sick", By: bad},
				Own:     rollcall.AnswerSource{Kind: "recorded", Answer: "present", IsOwn: true},
			}},
		},
		"class lists":      rollcall.ClassLists{Inputs: inputs, Lists: []sheet.Table{{Name: bad}}, MayPrintAll: true},
		"no roll call":     rollcall.RollCall{},
		"front desk":       frontdesk.FrontDesk{Inputs: hours, Board: board},
		"today's hours":    frontdesk.TodaysHours{Inputs: hours, Day: frontdesk.HoursOfDay{HasTwoSessions: true}},
		"desk report":      frontdesk.DeskReport{DeskBoard: board},
		"empty front desk": frontdesk.FrontDesk{Board: frontdesk.DeskBoard{Query: bad}},
		"inside": frontdesk.Inside{
			Live: ui.Live{Stale: true}, People: 1, Rooms: []frontdesk.Room{{Name: bad, People: sought}, {}},
			Unsure: sought,
		},
		"late slip":    person.LateSlip{Inputs: inputs, Member: late, Class: bad, Reason: bad, May: true},
		"arrival":      person.LateSlip{Member: ui.Member{Name: bad}, Arrives: true, May: true, Missing: &pupils[1]},
		"no late slip": person.LateSlip{Member: ui.Member{Name: bad}},
		"day": person.PersonPage{Person: ui.Person{Role: "student"}, PersonDay: person.PersonDay{
			Inputs: inputs, Name: bad, Class: bad, Marks: []ui.Member{late, late}, OtherNotes: notes, Month: month,
			Happenings: []person.Happening{
				{
					Stamp: person.Stamp{At: at, IsOtherDay: true, By: bad, IsAtDesk: true}, Note: &notes[0],
					IsEdited: true,
				},
				{
					CheckIn: &person.DayCheckIn{Kind: "in", IsByHand: true}, End: &person.Stamp{By: bad},
					Ending: "undone",
					Undo:   ui.Undo{Seq: 1},
				},
				{
					Sighting: &person.Sighting{
						Seen: rollcall.Seen{Group: bad, Subject: bad}, Code: ui.Absent, IsOfLesson: true,
					},
				},
				{
					Correction: &person.Correction{
						In: person.Override{At: &at}, From: ui.Late, To: ui.Present, Reason: bad,
					},
				},
			},
			Fixes: []person.FixForm{
				{Session: 1, CheckIns: []person.Discard{{Name: bad, Kind: "in", At: at}, {Kind: "out"}}},
			},
			MayExcuse: true, MayArrive: true, MayLeave: true, IsLate: true,
			Sheet: &leave.LeaveSheet{
				LeaveForm: form, Name: bad, Code: ui.Excused, Kinds: []string{"excused", "on_duty"},
				Covered: []ui.CoveredDays{{Dates: ui.Dates{First: at, Last: at}, Code: ui.Sick, State: "approved"}},
				Absent:  []leave.LeaveDay{{IsPicked: true}}, Coming: []leave.LeaveDay{{}},
				HasOtherDates: true, HasSessions: true, Departure: &leave.Departure{LeaveForm: form},
			},
		}, Guardians: guardians, SeesGuardians: true},
		"guardians": family.GuardiansPage{
			Inputs: inputs, Name: bad, Classes: []ui.Link{{Name: bad}}, Guardians: guardians,
			MayChange: true, MayAdd: true,
		},
		"no guardians": family.GuardiansPage{Name: bad},
		"guardians of a class": family.ClassGuardians{
			Name: bad, Pupils: []ui.ContactButton{{Name: bad, Guardians: guardians}, {}},
		},
		"contacts": overview.Groups{Show: "absent", Rolls: []frontdesk.Roll{{Name: bad, Members: []ui.Member{
			{Code: ui.Absent, Contact: &ui.ContactButton{Name: bad, Guardians: guardians}},
			{Code: ui.Absent, Contact: &ui.ContactButton{Name: bad, Guardians: guardians[:1]}},
			{Code: ui.Absent, Contact: &ui.ContactButton{Name: bad, Unread: true}},
			{Code: ui.Absent, Contact: &ui.ContactButton{Name: bad}},
		}}}},
		"empty day": person.PersonPage{Person: ui.Person{Role: "teacher"}, PersonDay: person.PersonDay{Name: bad}},
		"month":     checkins.History{Inputs: inputs, Month: month, Notes: notes, MayRequest: true},
		"duties":    admin.Duties{Inputs: inputs, Teachers: choices, Coming: duties, Past: duties},
		"stand-in": rollcall.StandIn{
			Inputs: inputs, Class: bad, Away: bad, Kind: "sick", Note: 1, Approves: true, Named: duties,
			Candidates: []rollcall.Candidate{
				{Choice: ui.Choice{ID: 1, Name: bad}, Code: "present", Classes: []string{bad}},
			},
			Others: []rollcall.Candidate{
				{Choice: ui.Choice{ID: 2, Name: bad}, IsAwaited: true, Covered: []string{bad}},
			},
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
	sheets := []reports.Paper{{Table: table, Class: "of-days"}}
	totals := schoolday.Attendance{
		Link: ui.Link{Name: bad}, Percent: "97", Totals: []schoolday.Miss{{Code: ui.Present, Days: "3"}},
	}
	digest := &schoolday.Digest{
		SheetSummary: schoolday.SheetSummary{Attendance: totals}, Rows: []schoolday.Attendance{totals},
	}
	return map[string]any{
		"recap": reports.Recap{
			AsOf: at, View: "days", Views: []ui.Link{{Name: "days"}, {Name: "totals"}, {Name: "report_card"}},
			Index: "/", Sheets: sheets, Digest: digest,
			Present: "/", Revisions: []reports.Revision{{Number: 2}, {Number: 1, Reason: bad}}, Close: reports.Close{Action: "/", NeedsReason: true},
		},
		"earlier totals": reports.EarlierTotals{Class: bad, Last: at, Delete: "/", Rows: []reports.EarlierRow{
			{Name: bad, IsWrong: true, Fields: []reports.EarlierField{{Code: ui.Sick, Value: bad, Shown: bad}}},
			{ID: 1, Name: bad, IsOpen: true, IsConfirmed: true}, {ID: 2, Name: bad, IsOpen: true, StoredLast: at},
		}},
		"first earlier totals": reports.EarlierTotals{Rows: []reports.EarlierRow{{Name: bad, IsOpen: true}}},
		"no earlier totals":    reports.EarlierTotals{},
		"report card that lacks days": reports.Recap{
			View: "report_card", Digest: digest, Earlier: reports.EarlierNotice{Later: bad, Included: bad, Form: "/"},
		},
		"complete report card": reports.Recap{
			View: "report_card", Earlier: reports.EarlierNotice{Included: bad, Form: "/"},
		},
		"list of recaps": reports.Recap{
			View: "days", List: []schoolday.SheetSummary{
				{Attendance: totals}, {Revisions: 1}, {Revisions: 1, Changed: true},
			},
			Close: reports.Close{Unfinished: true, MaxPeople: 100},
		},
		"month's end": reports.MonthEnd{
			School: reports.SchoolRecap{Attendance: totals, Classes: 2, HasUnknown: true}, Warning: bad,
			Count: 4, Reviews: 1,
			Rolls:  []reports.OpenThing{{Link: ui.Link{Name: bad, Href: "/"}}},
			Gaps:   []reports.OpenThing{{Link: totals.Link}},
			Closed: 1, Waiting: 1, Changed: []ui.Link{{Name: bad, Href: "/"}}, NeedsReason: true,
		},
		"papers of a month":    reports.MonthPapers{Sheets: sheets, HasDrafts: true},
		"recap of unknown age": reports.Recap{View: "totals", Sheets: sheets},
		"empty recap":          reports.Recap{View: "totals", GroupID: 1},
	}
}

package compat_test

import "github.com/hadir-school/hadir/attendance"

// notices covers a notice that is proposed twice, its retraction, and their deletion by an erasure.
func (w *writer) notices() {
	pupil := w.mustDo(admin, "", put("Alpa", "alpa@sekolah.example", attendance.Student, true)).ID
	key := attendance.NoticeKey{UserID: 3, Day: 20_780, Session: 2, About: attendance.Absent, Phone: "6280000001234"}
	n := attendance.Notice{
		NoticeKey: key, GroupID: 1, Code: key.About, State: attendance.NoticeWaiting,
		Due: 1_795_395_600_000, Expires: 1_795_417_200_000, Overdue: true,
	}
	retraction := n
	retraction.Retracts, retraction.Code = true, attendance.Sick
	first := w.mustDo(admin, "", attendance.PutFact{Content: n})
	w.mustReject(admin, "", attendance.PutFact{Content: n}, attendance.FactChanged)
	w.mustReject(admin, "", attendance.PutFact{Content: retraction}, attendance.UnknownFact)
	n.Released, n.Tries, n.Unsure, n.Fault = true, 2, 1, "no_answer"
	w.mustDo(admin, "", attendance.PutFact{ID: first.ID, Seq: first.Seq, Content: n})
	w.mustDo(admin, "", attendance.PutFact{Content: retraction})

	n.UserID = pupil
	w.mustDo(admin, "", attendance.PutFact{Content: n})
	w.mustDo(admin, "", attendance.DeactivateUser{UserID: pupil})
	w.mustDo(admin, "", attendance.EraseUser{UserID: pupil})
}

// noticesByHand covers a message that a person has replaced by a call, and such a call without a message.
func (w *writer) noticesByHand() {
	key := attendance.NoticeKey{UserID: 3, Day: 20_781, Session: 1, About: attendance.Absent, Phone: "6280000001234"}
	n := attendance.Notice{NoticeKey: key, Code: key.About, State: attendance.NoticeTold}
	w.mustDo(admin, "", attendance.PutFact{Content: n})

	n.Phone = ""
	w.mustDo(admin, "", attendance.PutFact{Content: n})
	w.mustReject(admin, "", attendance.PutFact{Content: n}, attendance.FactChanged)
}

// bulletins covers an announced request, the deletion of old arrivals, and a choice that the school cannot make.
func (w *writer) bulletins() {
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Kabar", Role: attendance.Student, Active: new(true)}).ID
	today, _ := berlin.Day(w.now)
	guardian := attendance.Guardian{UserID: pupil, Phone: "6280000001234", Choice: attendance.Choice{Arrivals: true}}
	w.mustDo(admin, "", attendance.PutFact{Content: guardian})
	request := w.mustDo(admin, "", attendance.PutFact{Content: attendance.Note{
		UserID: pupil, Dates: attendance.Dates{First: today, Last: today}, Code: attendance.Sick,
		State: attendance.Requested, ByGuardian: true, Announced: true,
	}})

	bulletin := func(topic attendance.Topic, day attendance.Day, number uint64) attendance.PutFact {
		key := attendance.NoticeKey{UserID: pupil, Day: day, Phone: guardian.Phone, Topic: topic, Number: number}
		return attendance.PutFact{Content: attendance.Notice{NoticeKey: key, State: attendance.NoticeSending}}
	}
	w.mustDo(admin, "", bulletin(attendance.RequestTopic, today-2, request.ID))
	w.mustDo(admin, "", bulletin(attendance.ArrivalTopic, today-2, 1))
	w.mustDo(admin, "", bulletin(attendance.DepartureTopic, today, 1))
	w.mustReject(admin, "", bulletin(attendance.DepartureTopic, today, 1), attendance.FactChanged)
}

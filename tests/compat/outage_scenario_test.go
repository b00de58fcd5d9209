package compat_test

import "github.com/hadir-school/hadir/attendance"

// outages covers an outage of a gate, and its deletion.
func (w *writer) outages() {
	today, _ := berlin.Day(w.now)
	span := attendance.Span{From: w.now - 20*minute, Until: w.now}
	outage := attendance.PutFact{Content: attendance.Outage{GateID: 1, Day: today, Span: span, Groups: []uint64{1}}}
	w.mustDo(admin, "", outage)
	refuted := w.mustDo(admin, "", outage)
	w.mustDo(admin, "", attendance.DeleteFact{Kind: attendance.OutageFact, ID: refuted.ID, Seq: refuted.Seq})
}

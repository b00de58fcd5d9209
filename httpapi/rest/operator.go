package rest

import (
	"context"
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/site/admin"
)

// This file serves the endpoints for operating a cluster: queued check-ins, webhooks and exports to SQL databases.
//
// A node queues a check-in that it cannot get decided at once. An administrator retries or dismisses the entries that
// have failed. An export copies all events to a target database. Its watermark is the last event up to which the target
// is complete. An event that the target refuses is parked until an administrator retries it.

type queueJSON struct {
	Nodes  []live.QueueNode  `json:"nodes"`
	Redis  *live.QueueRedis  `json:"redis"`
	Failed []queueFailedJSON `json:"failed"`
}

type queueFailedJSON struct {
	ID         string   `json:"id"`
	Node       string   `json:"where"`
	Principal  string   `json:"principal,omitempty"`
	Key        string   `json:"key,omitempty"`
	UserID     uint64   `json:"user_id,omitempty"`
	Kind       string   `json:"type,omitempty"`
	ReceivedAt web.Time `json:"received_at,omitzero"`
	FailedAt   web.Time `json:"failed_at"`
	Reason     string   `json:"reason"`
}

func jsonFailed(f backlog.Failed) queueFailedJSON {
	return queueFailedJSON{
		ID: admin.QueueID(f.Place, f.ID), Node: f.Place, Principal: f.Principal, Key: f.Key, UserID: f.UserID, Kind: f.Kind,
		ReceivedAt: web.Time(f.ReceivedAt), FailedAt: web.Time(f.FailedAt), Reason: f.Reason,
	}
}

func (a *API) getQueue(r *auth.Request) error {
	if err := r.Query().Done(); err != nil {
		return err
	}
	view, err := a.Operator.Backlog.View(r.Context())
	if err != nil {
		return err
	}
	out := queueJSON{Nodes: live.QueueNodes(view), Redis: (*live.QueueRedis)(view.Redis), Failed: []queueFailedJSON{}}
	for _, f := range view.Failed {
		out.Failed = append(out.Failed, jsonFailed(f))
	}
	return r.SendJSON(http.StatusOK, out)
}

// queueActJSON counts the retried or dismissed entries. Missing names the nodes or stores that did not respond.
type queueActJSON struct {
	Done    int      `json:"done"`
	Missing []string `json:"not_asked"`
}

func (a *API) postQueueRetry(r *auth.Request) error   { return a.actOnQueue(r, false) }
func (a *API) postQueueDismiss(r *auth.Request) error { return a.actOnQueue(r, true) }

func (a *API) actOnQueue(r *auth.Request, dismiss bool) error {
	action, key, err := readBody(r, func(in *input.Body) (admin.QueueAction, error) { return admin.ReadQueueAction(in, dismiss) })
	if err != nil {
		return err
	}
	done, missing, err := a.Operator.ActOnQueue(r.Context(), r.Caller, key, action)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, queueActJSON{done, missing})
}

type queueImportJSON struct {
	Taken  int             `json:"taken"`
	Known  int             `json:"known"`
	Errors []queueRowError `json:"errors"`
}

type queueRowError struct {
	Row    int    `json:"row"`
	Reason string `json:"reason"`
}

// postQueueImport adds check-ins that were rescued from a dead node's disk to this node's queue.
func (a *API) postQueueImport(r *auth.Request) error {
	entries, key, err := readBody(r, admin.ReadQueueImport)
	if err != nil {
		return err
	}
	done, err := a.Operator.ImportQueue(r.Context(), r.Caller, key, entries)
	if err != nil {
		return err
	}
	out := queueImportJSON{Taken: done.Taken, Known: done.Known, Errors: []queueRowError{}}
	for _, e := range done.Refused {
		out.Errors = append(out.Errors, queueRowError(e))
	}
	return r.SendJSON(http.StatusOK, out)
}

type webhooksJSON struct {
	Items []webhookJSON `json:"items"`
}

type webhookJSON struct {
	Name      string   `json:"name"`
	Place     string   `json:"place"`
	Kinds     []string `json:"kinds"`
	Node      string   `json:"node_id"`
	State     string   `json:"state"`
	Seq       uint64   `json:"seq"`
	LagEvents uint64   `json:"lag_events"`
	Reason    string   `json:"reason,omitempty"`
	FailedAt  web.Time `json:"failed_at,omitzero"`
	FailedSeq uint64   `json:"failed_seq,omitzero"`
}

func (a *API) getWebhooks(r *auth.Request) error {
	all, err := a.Live.Webhooks.Status(r.Context())
	if err != nil {
		return err
	}
	out := webhooksJSON{Items: []webhookJSON{}}
	for _, s := range all {
		out.Items = append(out.Items, webhookJSON{
			Name: s.Name, Place: s.Place, Kinds: append([]string{}, s.Kinds...), Node: s.Node, State: string(s.State), Seq: s.Seq,
			LagEvents: s.Lag, Reason: s.Reason, FailedAt: web.TimeOf(s.FailedAt), FailedSeq: s.FailedSeq,
		})
	}
	return r.SendJSON(http.StatusOK, out)
}

// postWebhookSkip skips the event that a webhook is retrying, and sends the state of all webhooks.
func (a *API) postWebhookSkip(r *auth.Request) error {
	in := r.ReadJSON()
	name := in.RequiredText("name", attendance.MaxTarget)
	seq := in.ID("seq")
	in.Require("seq", seq != 0)
	if err := in.Done(); err != nil {
		return err
	}
	if err := a.Operator.SkipEvent(r.Context(), r.Caller, name, seq); err != nil {
		return err
	}
	return a.getWebhooks(r)
}

type exportListJSON struct {
	Items []exportTargetJSON `json:"items"`
}

type exportTargetJSON struct {
	live.ExportNumbers
	Kind            string             `json:"kind"`
	Connected       bool               `json:"connected"`
	LastError       *exportFailureJSON `json:"last_error"`
	Events          []exportParkedJSON `json:"parked_events"`
	StoredWatermark uint64             `json:"mark"` // the replicated copy of the watermark, which may lag
}

type exportFailureJSON struct {
	At     web.Time `json:"at"`
	Reason string   `json:"reason"`
	Detail string   `json:"detail"`
}

type exportParkedJSON struct {
	Seq      uint64 `json:"seq"`
	Type     string `json:"event_type"`
	Reason   string `json:"reason"`
	Attempts uint64 `json:"attempts"`
	Retry    bool   `json:"retry"`
}

func (a *API) getExport(r *auth.Request) error {
	ctx, cancel := context.WithTimeout(r.Context(), a.Budget)
	defer cancel()
	list, err := a.Live.Exports.Status(ctx)
	if err != nil {
		return err
	}
	out := exportListJSON{Items: []exportTargetJSON{}}
	for _, s := range list {
		item := exportTargetJSON{
			ExportNumbers: live.ExportNumbersOf(s), Kind: string(s.Kind), Connected: s.Connected,
			Events: []exportParkedJSON{}, StoredWatermark: s.StoredWatermark,
		}
		if f := s.LastError; f != nil {
			item.LastError = &exportFailureJSON{web.TimeOf(f.At), string(f.Reason), f.Detail}
		}
		for _, p := range s.ParkedEvents {
			item.Events = append(item.Events, exportParkedJSON(p))
		}
		out.Items = append(out.Items, item)
	}
	return r.SendJSON(http.StatusOK, out)
}

type exportDecisionJSON struct {
	Target   string `json:"target"`
	Decision string `json:"decision"`
}

func (a *API) postExportReset(r *auth.Request) error {
	in := r.ReadJSON()
	text, _ := in.Text("how", 16)
	how := report.Reset(text)
	if how != report.ResetAuto && how != report.ResetEmpty && how != report.ResetRetire {
		in.Wrong("how", invalid.Choice, "empty, retire")
	}
	at, err := a.Operator.ReadCopy(r.Context(), in, "")
	if err != nil {
		return err
	}
	decision, err := a.Operator.ResetExport(r.Context(), r.Caller, "", at, how)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, exportDecisionJSON{at.Target, decision})
}

// maxRetried bounds the events that a request may name.
const maxRetried = 1000

type exportRetryJSON struct {
	Target  string   `json:"target"`
	Retried int      `json:"retried"`
	Missing []string `json:"not_asked"`
}

func (a *API) postExportRetry(r *auth.Request) error {
	in := r.ReadJSON()
	seqs, _ := in.IDs("seqs", maxRetried)
	at, err := a.Operator.ReadCopy(r.Context(), in, "")
	if err != nil {
		return err
	}
	n, missing, err := a.Operator.RetryExport(r.Context(), r.Caller, at, seqs)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, exportRetryJSON{at.Target, n, missing})
}

type exportReportJSON struct {
	Target      string                 `json:"target"`
	Watermark   uint64                 `json:"watermark"`
	Equal       bool                   `json:"equal"`
	Parked      uint64                 `json:"parked"`
	Missing     uint64                 `json:"missing"`
	Unchecked   uint64                 `json:"unchecked"`
	Different   int                    `json:"different"`
	Days        []exportDayJSON        `json:"days"`
	Tables      []exportTableJSON      `json:"tables"`
	Differences []exportDifferenceJSON `json:"differences"`
}

type exportDayJSON struct {
	Day     string `json:"day"`
	Equal   bool   `json:"equal"`
	Events  int    `json:"events"`
	Rows    int    `json:"rows"`
	Records int    `json:"records"`
	Found   int    `json:"found"`
	WantSum string `json:"want_sum"`
	GotSum  string `json:"got_sum"`
}

type exportTableJSON struct {
	Table string `json:"table"`
	Equal bool   `json:"equal"`
	Want  int    `json:"want"`
	Rows  int    `json:"rows"`
}

type exportDifferenceJSON struct {
	Table  string `json:"table"`
	Key    string `json:"key"`
	Column string `json:"column"`
	Want   string `json:"want"`
	Got    string `json:"got"`
}

// postExportVerify compares a target with the events. "Want" is hadir's value, and "got" is the target's value.
func (a *API) postExportVerify(r *auth.Request) error {
	in := r.ReadJSON()
	at, err := a.Operator.ReadCopy(r.Context(), in, "")
	if err != nil {
		return err
	}
	r.WriteWithin(admin.VerifyTimeout + web.ResponseTimeout)
	found, err := a.Operator.VerifyExport(r.Context(), r.Caller, at)
	if err != nil {
		return err
	}
	out := exportReportJSON{
		Target: found.Target, Watermark: found.Watermark, Equal: found.Equal(), Parked: found.Parked, Missing: found.Missing,
		Unchecked: found.Unchecked, Different: found.Different,
		Days: []exportDayJSON{}, Tables: []exportTableJSON{}, Differences: []exportDifferenceJSON{},
	}
	for _, d := range found.Days {
		out.Days = append(out.Days, exportDayJSON{d.Date, d.Equal(), d.Events, d.Rows, d.Records, d.Found, d.Want, d.Got})
	}
	for _, t := range found.Tables {
		out.Tables = append(out.Tables, exportTableJSON{t.Table, t.Equal, t.Want, t.Rows})
	}
	for _, d := range found.Differences {
		out.Differences = append(out.Differences, exportDifferenceJSON(d))
	}
	return r.SendJSON(http.StatusOK, out)
}

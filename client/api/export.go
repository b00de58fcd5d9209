package api

import (
	"context"
	"encoding/json"
	"net/http"
)

// Export is the state of an export, which copies the cluster's events to a SQL database. Watermark is the sequence
// number up to which all events are exported.
type Export struct {
	Target    string `json:"target"`
	State     string `json:"state"`
	Watermark uint64 `json:"watermark"`
	// LastError is nil unless the export fails.
	LastError *struct {
		Reason string `json:"reason"`
		Detail string `json:"detail"`
	} `json:"last_error"`
}

// Exports returns the exports as the node sees them.
func (c Client) Exports(ctx context.Context) ([]Export, error) {
	var out struct {
		Items []Export `json:"items"`
	}
	err := c.Get(ctx, "/api/v1/export", &out)
	return out.Items, err
}

// ExportReport is the comparison of a SQL database with the events. Parked counts the events that the database has
// refused. Missing counts the events that the cluster deleted before they were exported. Unchecked counts the rows that
// cannot be compared, because the cluster has deleted their events since.
type ExportReport struct {
	Target    string `json:"target"`
	Watermark uint64 `json:"watermark"`
	Equal     bool   `json:"equal"`
	Parked    uint64 `json:"parked"`
	Missing   uint64 `json:"missing"`
	Unchecked uint64 `json:"unchecked"`
	Different int    `json:"different"`
	Days      []struct {
		Day     string `json:"day"`
		Equal   bool   `json:"equal"`
		Events  int    `json:"events"`
		Rows    int    `json:"rows"`
		Records int    `json:"records"`
		Found   int    `json:"found"`
		GotSum  string `json:"got_sum"`
	} `json:"days"`
	Tables []struct {
		Table string `json:"table"`
		Equal bool   `json:"equal"`
		Want  int    `json:"want"`
		Rows  int    `json:"rows"`
	} `json:"tables"`
	Differences []struct {
		Table  string `json:"table"`
		Key    string `json:"key"`
		Column string `json:"column"`
		Want   string `json:"want"`
		Got    string `json:"got"`
	} `json:"differences"`
	Raw json.RawMessage `json:"-"` // the response body
}

// VerifyExport compares a SQL database with the events of the node.
func (c Client) VerifyExport(ctx context.Context, target string) (r ExportReport, err error) {
	r.Raw, err = c.raw(ctx, http.MethodPost, "/api/v1/export/verify", map[string]string{"target": target}, &r)
	return r, err
}

// ResetExport resumes an export that has stopped, and returns what the node has decided to do. If how is "empty", the
// node empties the database and exports all events again. If it is "retire", the node forgets the target. If it is "",
// the node chooses.
func (c Client) ResetExport(ctx context.Context, target, how string) (string, error) {
	in := map[string]string{"target": target}
	if how != "" {
		in["how"] = how
	}
	var out struct {
		Decision string `json:"decision"`
	}
	err := c.Call(ctx, http.MethodPost, "/api/v1/export/reset", "", in, &out)
	return out.Decision, err
}

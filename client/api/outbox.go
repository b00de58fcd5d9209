package api

import (
	"context"
	"net/http"
)

// OutboxImport is the result of ImportOutbox.
type OutboxImport struct {
	Taken  int `json:"taken"` // entries that the node has queued
	Known  int `json:"known"` // entries that the node's outbox contained already
	Errors []struct {
		Row    int    `json:"row"`
		Reason string `json:"reason"`
	} `json:"errors"`
}

// ImportOutbox submits check-ins that were rescued from the outbox of a lost node. The outbox is where a node stores
// check-ins until the cluster decides them. Each entry is a signed line of the output of hadir outbox export.
func (c Client) ImportOutbox(ctx context.Context, entries []string) (out OutboxImport, err error) {
	err = c.Call(ctx, http.MethodPost, "/api/v1/queue/import", "", map[string]any{"entries": entries}, &out)
	return out, err
}

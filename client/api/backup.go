package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// stallTimeout is how long a download of a backup may receive no data before it fails.
const stallTimeout = time.Minute

var errStalled = errors.New("no data for a minute")

// Backup starts the download of a backup, which is encrypted unless plain is set. Read fails when no data arrives for
// a minute. The caller must close the reader.
func (c Client) Backup(ctx context.Context, plain bool) (io.ReadCloser, error) {
	path := "/api/v1/backup"
	if plain {
		path += "?unencrypted=true"
	}
	ctx, cancel := context.WithCancelCause(ctx)
	b := &download{ctx: ctx, cancel: cancel, base: c.Base}
	b.stall = time.AfterFunc(stallTimeout, func() { cancel(errStalled) })
	resp, err := c.transfer(ctx, http.MethodGet, path, nil, 0) //nolint:bodyclose // Close does
	if err != nil {
		b.stall.Stop()
		cancel(nil)
		return nil, err
	}
	b.body = resp.Body
	return b, nil
}

// download is a response body that fails when it stalls.
type download struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	stall  *time.Timer
	body   io.ReadCloser
	base   string
}

func (d *download) Read(p []byte) (int, error) {
	n, err := d.body.Read(p)
	d.stall.Reset(stallTimeout)
	if err != nil && !errors.Is(err, io.EOF) {
		if cause := context.Cause(d.ctx); cause != nil {
			err = cause
		}
		err = fmt.Errorf("cannot read the backup from %s: %w", d.base, err)
	}
	return n, err
}

// Close implements io.Closer.
func (d *download) Close() error {
	d.stall.Stop()
	d.cancel(nil)
	return d.body.Close()
}

// Restored is the result of Restore.
type Restored struct {
	Backup struct {
		Seq uint64 `json:"seq"` // newest event of the backup
	} `json:"backup"`
	Epoch   string   `json:"epoch"`   // new id of the event history; stream positions from before are invalid
	Seq     uint64   `json:"seq"`     // newest event after the restore
	Waiting []string `json:"waiting"` // nodes that have yet to receive the restored state
}

// Restore sends a backup to an empty cluster, and returns after it is restored. size is in bytes; -1 if it is unknown.
func (c Client) Restore(ctx context.Context, backup io.Reader, size int64) (Restored, error) {
	resp, err := c.transfer(ctx, http.MethodPost, "/api/v1/restore", backup, size) //nolint:bodyclose // read does
	if err != nil {
		return Restored{}, err
	}
	r, err := c.read(resp)
	if err != nil {
		return Restored{}, err
	}
	var out Restored
	err = c.decode(r.Body, &out)
	return out, err
}

// ConfirmRestore makes a restored copy the real school. It does nothing to any other cluster.
func (c Client) ConfirmRestore(ctx context.Context) error {
	return c.Call(ctx, http.MethodPost, "/api/v1/restore/confirm", NewKey(), nil, nil)
}

// transfer sends a request without a time limit and returns the response if its status is 2xx.
// The caller must close its body.
func (c Client) transfer(ctx context.Context, method, path string, body io.Reader, size int64) (*http.Response, error) {
	req, err := c.request(ctx, method, path, body)
	if err != nil {
		return nil, err
	}
	if body != nil {
		req.ContentLength = size
		req.Header.Set("Content-Type", "application/octet-stream")
		req.Header.Set("Expect", "100-continue") // the node can refuse before the body is sent
	}
	client := *c.HTTP
	client.Timeout = 0
	resp, err := client.Do(req)
	if err != nil {
		return nil, c.unreachable(err)
	}
	if resp.StatusCode >= 200 && resp.StatusCode <= 299 {
		return resp, nil
	}
	r, err := c.read(resp)
	if err != nil {
		return nil, err
	}
	return nil, r.Problem()
}

package demo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/hadir-school/hadir/school/site/admin"
)

// Parent is the client with which a node calls the "hadir demo" process that started it. When an administrator presses
// a button to kill or freeze a node, only that parent process can do so.
type Parent struct {
	url, token string
	http       *http.Client
}

const parentTimeout = 3 * time.Second

// FindParent returns the parent that the environment names, or nil if hadir demo did not start this
// node.
func FindParent(getenv func(string) string) *Parent {
	u, token := getenv(ControlURLEnv), getenv(ControlTokenEnv)
	if u == "" || token == "" {
		return nil
	}
	return &Parent{url: u, token: token, http: &http.Client{Timeout: parentTimeout}}
}

// Act implements [admin.Demo]: it asks the parent process to act on a node. The parent process acts shortly after Act
// has returned. Act returns admin.ErrUnknownNode, admin.ErrNotNow or ErrBadRequest if the request is refused.
func (p *Parent) Act(ctx context.Context, node, action string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, p.url+"/"+url.PathEscape(node)+"/"+url.PathEscape(action), http.NoBody)
	if err != nil {
		return err
	}
	req.Header.Set("Authorization", "Bearer "+p.token)
	resp, err := p.http.Do(req)
	if err != nil {
		return fmt.Errorf("the demo's parent process does not respond: %w", errors.Unwrap(err))
	}
	defer resp.Body.Close()
	reason, err := io.ReadAll(io.LimitReader(resp.Body, 4<<10))
	if err != nil {
		return fmt.Errorf("cannot read the response of the demo: %w", err)
	}
	switch resp.StatusCode {
	case http.StatusAccepted:
		return nil
	case http.StatusNotFound:
		return admin.ErrUnknownNode
	case http.StatusConflict:
		return admin.ErrNotNow
	case http.StatusServiceUnavailable:
		return errors.New(strings.TrimSpace(string(reason)))
	}
	return fmt.Errorf("%w: status %d", ErrBadRequest, resp.StatusCode)
}

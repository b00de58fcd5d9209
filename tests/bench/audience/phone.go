package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"time"

	"github.com/gorilla/websocket"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/clock"
)

// retryPause is how long the check-in page waits before it asks again for a decision.
const retryPause = 500 * time.Millisecond

// phone sends the requests of one check-in page.
type phone struct {
	joining, deciding time.Duration
	record            api.Attendance
}

// attend joins the audience and checks in. It returns an error unless the check-in is accepted.
func (p *phone) attend(ctx context.Context, link string) error {
	u, err := url.Parse(link)
	if err != nil {
		return err
	}
	browser := api.Client{HTTP: api.NewHTTP(nil), Base: "http://" + u.Host}
	if browser.HTTP.Jar, err = cookiejar.New(nil); err != nil {
		return err
	}

	scanned := time.Now()
	page, err := browser.Do(ctx, http.MethodGet, u.Path, "", nil)
	if err != nil {
		return err
	}
	if page.Status != http.StatusOK {
		return fmt.Errorf("a phone cannot join: %s", page)
	}
	p.joining = time.Since(scanned)

	topics := url.Values{"topics": {"attendance,progress,pending"}}
	stream, err := browser.Dial(ctx, websocket.Dialer{Jar: browser.HTTP.Jar}, topics, nil)
	if err != nil {
		return err
	}
	defer stream.Close()

	pressed := time.Now()
	p.record, err = checkIn(ctx, browser)
	p.deciding = time.Since(pressed)
	return err
}

// checkIn sends a check-in, and repeats it under its key while it is queued or no node responds.
func checkIn(ctx context.Context, browser api.Client) (none api.Attendance, _ error) {
	key, body := api.NewKey(), api.CheckIn{Type: "in", LocationError: "unavailable"}
	for {
		resp, err := browser.Do(ctx, http.MethodPost, "/api/v1/checkins", key, body)
		if err != nil {
			return none, err
		}
		if resp.Status == http.StatusCreated {
			var decision struct{ Attendance api.Attendance }
			if err := json.Unmarshal(resp.Body, &decision); err != nil {
				return none, err
			}
			return decision.Attendance, nil
		}
		if resp.Status != http.StatusAccepted && resp.Status < http.StatusInternalServerError {
			return none, fmt.Errorf("a check-in was refused: %s", resp)
		}
		if err := clock.Sleep(ctx, clock.System{}, retryPause, nil); err != nil {
			return none, err
		}
	}
}

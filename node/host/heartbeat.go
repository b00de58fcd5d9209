package host

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

const heartbeatTime = 20 * time.Second

// sendHeartbeat requests the heartbeat URL if there is one, and if List would succeed. The operator's monitor raises
// an alarm when the requests stop, which also covers a dead machine.
func (h *Host) sendHeartbeat(ctx context.Context, s Settings) error {
	if s.Heartbeat == "" {
		return nil
	}
	found, err := h.survey(ctx, s)
	if err != nil {
		return err
	}
	if found.needsAttention() {
		return fmt.Errorf("no heartbeat was sent: %w: see hadir host list", ErrHarm)
	}

	err = retry(ctx, h.Clock, func() error { return ping(ctx, s.Heartbeat) })
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err // The URL is a secret.
	}
	if err != nil {
		return fmt.Errorf("cannot send the heartbeat: %w", err)
	}
	return nil
}

func ping(ctx context.Context, address string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return err
	}
	resp, err := (&http.Client{Timeout: heartbeatTime}).Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("the monitor responded with %s", resp.Status)
	}
	return nil
}

func checkHeartbeat(address string) error {
	if address == "" {
		return nil
	}
	u, err := url.Parse(address)
	if err != nil || u.Hostname() == "" || u.Scheme != "https" && u.Scheme != "http" {
		return errors.New("--heartbeat needs the URL of your monitor, starting with https:// or http://")
	}
	return nil
}

package host

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

// A machine that has failed cannot report its own failure. So after each hourly upload of the schools' backups, a
// healthy machine requests a URL of the operator's monitoring service. That request is the heartbeat.

const heartbeatTime = 20 * time.Second // timeout of one request

// sendHeartbeat requests the heartbeat URL if there is one, and if no school and no part of the machine has a problem
// that is worse than a warning. The operator's monitor raises an alarm when the requests stop, which also covers a dead
// machine.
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

// checkHeartbeat returns an error unless address is empty, or is an HTTP or HTTPS URL with a host.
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

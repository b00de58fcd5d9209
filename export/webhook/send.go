package webhook

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/eventjson"
	"github.com/hadir-school/hadir/export/outbound"
)

const sendTimeout = 10 * time.Second

// SignStandard returns the signature of Standard Webhooks (standardwebhooks.com). A secret in the form of that
// specification, whsec_ and base64, stands for its decoded bytes. Any other secret is the key itself.
func SignStandard(secret []byte, id, at string, body []byte) string {
	if encoded, ok := strings.CutPrefix(string(secret), "whsec_"); ok {
		if key, err := base64.StdEncoding.DecodeString(encoded); err == nil {
			secret = key
		}
	}

	h := hmac.New(sha256.New, secret)
	h.Write([]byte(id + "." + at + "."))
	h.Write(body)
	return "v1," + base64.StdEncoding.EncodeToString(h.Sum(nil))
}

// sender posts to one hook.
type sender struct {
	hook   Hook
	client *http.Client
}

func newSender(h Hook, timeout time.Duration) *sender {
	reach := outbound.Public
	if h.Private {
		reach = outbound.Anywhere
	}
	return &sender{hook: h, client: outbound.NewClient(reach, timeout)}
}

// send posts an event with its signature. The id of the delivery contains epoch, which changes when the cluster is
// restored from a backup, because sequence numbers are then used again.
func (s *sender) send(ctx context.Context, epoch string, e attendance.Event, now time.Time) error {
	body := eventjson.Append(nil, e)
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, s.hook.URL.String(), bytes.NewReader(body))
	if err != nil {
		return err
	}

	id, at := epoch+"/"+strconv.FormatUint(e.Seq, 10), strconv.FormatInt(now.Unix(), 10)
	for name, value := range map[string]string{
		"Content-Type": "application/json", "User-Agent": "hadir", "X-Hadir-Event": e.Type.String(),
		"X-Hadir-Id": id, "X-Hadir-Timestamp": at,
		"Webhook-Id": id, "Webhook-Timestamp": at, "Webhook-Signature": SignStandard(s.hook.Secret, id, at, body),
	} {
		r.Header.Set(name, value)
	}
	resp, err := s.client.Do(r)
	if err = outbound.WithoutURL(err); errors.Is(err, outbound.ErrAddress) {
		return fmt.Errorf("%w: add the word private to the hook's line to allow it", err)
	} else if err != nil {
		return err
	}
	_, _ = io.Copy(io.Discard, io.LimitReader(resp.Body, outbound.MaxAnswer)) // so that the connection can be reused
	_ = resp.Body.Close()                                                     // the body does not matter
	switch {
	case resp.StatusCode/100 == 2:
		return nil
	case resp.StatusCode == http.StatusUnauthorized, resp.StatusCode == http.StatusForbidden:
		return fmt.Errorf("endpoint returned status %d: check the secret and the receiver's permissions",
			resp.StatusCode)
	}
	return fmt.Errorf("endpoint returned status %d", resp.StatusCode)
}

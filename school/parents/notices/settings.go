package notices

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui/texts"
)

// Settings configure a school's messages to guardians.
type Settings struct {
	// Enabled is false while a school only tries its gateway, the WhatsApp or SMS service that delivers the messages.
	Enabled bool             `json:"enabled"`
	Gateway gateway.Endpoint `json:"gateway"`
	// Pause is the least time between two messages. WhatsApp blocks accounts that send too fast or too evenly, so each
	// pause is up to half longer.
	Pause time.Duration `json:"pause"`
	// Lateness means that a late arrival is reported, too.
	Lateness bool `json:"lateness"`
	// SentHome means that a pupil who is sent home ill is reported.
	SentHome bool `json:"sent_home,omitempty"`
	// Arrivals means that guardians may choose a message at each arrival and departure.
	Arrivals bool     `json:"arrivals,omitempty"`
	Language Language `json:"language"`
	Texts    Texts    `json:"texts"`
}

// The default and the maximum of Settings.Pause.
const (
	DefaultPause = 5 * time.Second
	MaxPause     = time.Minute
)

// SettingsItem returns the item, an encrypted value in the replicated state, that stores the settings. Their zero value
// sends nothing.
func SettingsItem(keys items.Keys) items.Of[Settings] { return items.Secret[Settings]("gateway", keys) }

// StoredSettings returns the settings, or the defaults. If this node's keys cannot decrypt them, it returns the
// defaults and items.ErrSealed.
func StoredSettings(tx structure.Reader, keys items.Keys) (Settings, error) {
	s, version, err := SettingsItem(keys).Get(unchecked.Tx(tx))
	if version == 0 || err != nil {
		return Settings{Pause: DefaultPause, Language: Indonesian}, err
	}
	return s, nil
}

// settingsInForce returns the stored settings. Messages are off in the result if this is a restored backup that has not
// been confirmed to replace the original, or if the settings cannot be decrypted.
func settingsInForce(tx *store.ReadTx, keys items.Keys) (Settings, error) {
	s, err := StoredSettings(tx, keys)
	if err != nil && !errors.Is(err, items.ErrSealed) {
		return s, err
	}

	restore, err := backups.ReadRestore(tx)
	if err != nil {
		return Settings{}, err
	}
	s.Enabled = s.Enabled && !restore.IsCopy
	return s, nil
}

// IsSet reports whether the school has entered a gateway.
func (s Settings) IsSet() bool { return s.Gateway.URL != "" }

// endpoint returns the gateway as a node may call it. If an operator hosts the school, that operator decides whether
// the gateway's address may be private.
func (s Settings) endpoint(h hosting.Hosting) gateway.Endpoint {
	e := s.Gateway
	if h.IsOn() {
		e.Private, e.IsHosted = h.AllowsPrivateGateway, true
	}
	return e
}

func (s Settings) check() error {
	_, hasLanguage := texts.Find(string(s.Language))
	switch {
	case s.Pause < 0 || s.Pause > MaxPause:
		return invalid.New("pause_seconds", invalid.Range, 0, MaxPause.Seconds())
	case !hasLanguage:
		return invalid.New("language", invalid.Choice, texts.Tags())
	}
	return cmp.Or(s.Gateway.Check(), s.Texts.check())
}

// maxField bounds a field before its own check, in bytes.
const maxField = 8 << 10

// ReadSettings reads the settings from a request. A preset fills the parts of the endpoint that the request lacks.
func ReadSettings(in *input.Body) (Settings, error) {
	text := func(field string) string {
		s, _ := in.Text(field, maxField)
		return lines(s)
	}
	var e gateway.Endpoint
	if key := text("preset"); key != "" {
		preset, ok := gateway.PresetOf(key)
		if !ok {
			in.Wrong("preset", invalid.Unknown)
		}
		e = preset
	}
	e.URL = cmp.Or(text("url"), e.URL)
	e.Headers = cmp.Or(text("headers"), e.Headers)
	e.Body = cmp.Or(text("body"), e.Body)
	e.Token = text("token")
	e.Private = *cmp.Or(in.Bool("private"), &e.Private)

	s := Settings{
		Enabled: in.Flag("enabled"), Gateway: e, Pause: DefaultPause, Lateness: in.Flag("lateness"),
		Arrivals: in.Flag("arrivals"), Language: cmp.Or(Language(text("language")), Indonesian),
		SentHome: in.Flag("sent_home"),
		Texts:    Texts{text("absent_text"), text("late_text"), text("retraction_text")},
	}
	if seconds, ok := in.Int("pause_seconds", 0, int(MaxPause/time.Second)); ok {
		s.Pause = time.Duration(seconds) * time.Second
	}
	return s, in.Done()
}

// SetSettings stores the settings. An empty token keeps the stored token only if the gateway's URL, headers and body
// are unchanged. Otherwise the caller could learn the token, by sending it to another server or putting it into a
// message. Such a change also forgets what a successful response looks like, which [ConfirmTrial] has stored after a
// test message.
func SetSettings(ctx context.Context, c *access.Caller, key string, keys items.Keys, next Settings) error {
	old, _, err := SettingsItem(keys).Read(ctx, items.For(c))
	if err != nil && !errors.Is(err, items.ErrSealed) {
		return err
	}
	e := &next.Gateway
	e.Shape = ""
	if e.SameRequest(old.Gateway) {
		e.Token = cmp.Or(e.Token, old.Gateway.Token)
		e.Shape = old.Gateway.Shape
	}

	next.Texts = next.Texts.withoutDefaults()
	if err := next.check(); err != nil {
		return err
	}
	put, err := SettingsItem(keys).Put(next)
	if err != nil {
		return err
	}
	_, err = c.Change(ctx, key, put)
	return err
}

// RemoveSettings deletes the settings with the token.
func RemoveSettings(ctx context.Context, c *access.Caller, key string, keys items.Keys) error {
	_, err := c.Change(ctx, key, SettingsItem(keys).Delete())
	return err
}

// lines returns a text with Unix line ends, and without surrounding spaces.
func lines(text string) string { return strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n")) }

// checkLines validates a text that may have several lines.
func checkLines(field, text string, maxBytes int) error {
	return attendance.CheckText(field, strings.ReplaceAll(text, "\n", " "), maxBytes)
}

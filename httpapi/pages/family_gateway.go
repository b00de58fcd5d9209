package pages

import (
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/ui"
)

// The gateway is an external HTTP service through which hadir sends messages to guardians' phones. On this page, an
// administrator configures it and sends a trial message. After the administrator confirms that the trial has arrived,
// only responses with the same shape as the trial's response count as a success.

func (s *Site) gatewayRoutes() []auth.Route {
	p := newPage(s, "admin", s.readGateway, "preset")
	return []auth.Route{
		get(gatewayPath, access.Admins, p.show),
		post(gatewayPath, access.Admins, p.form(s.setGateway)),
		post(gatewayPath+"/delete", access.Admins, p.form(s.removeGateway)),
		post(gatewayPath+"/trial", access.Admins, p.form(s.tryGateway)),
		post(gatewayPath+"/arrived", access.Admins, p.form(s.answerTrial)),
	}
}

func (s *Site) readGateway(r *request, d *ui.Gateway) error {
	d.Preset = r.query.Text("preset")
	var stored notices.Settings
	var load notices.Load
	err := r.readState(func(tx *access.Scope) (err error) {
		d.HasGate = settings.Gate.IsOn(tx.ReadTx)
		if load, err = notices.ReadLoad(tx.ReadTx); err != nil {
			return err
		}
		stored, err = notices.StoredSettings(tx.ReadTx, s.ItemKeys)
		if err != nil {
			return err
		}
		d.NeedsTrial = stored.Gateway.NeedsTrial()
		return nil
	})
	// The settings are sealed if this node's keys cannot decrypt them. The page then asks for new settings.
	d.Sealed = errors.Is(err, items.ErrSealed)
	if err != nil && !d.Sealed {
		return err
	}
	d.Enabled, d.Origin = stored.Enabled, stored.Gateway.Origin()
	d.HasToken, d.SendsPlainText = stored.Gateway.Token != "", stored.Gateway.SendsPlainText()
	d.NeedsPrivate = stored.Gateway.NeedsPrivate() && !(s.Hosting.IsOn() && s.Hosting.AllowsPrivateGateway)
	if s.Operator.Demo != nil && strings.HasSuffix(stored.Gateway.URL, demoGatewayPath) {
		d.DemoURL = stored.Gateway.URL
		if r.IsProxied() { // In containers, only the nodes can resolve the gateway's host.
			d.DemoURL = demoGatewayPath
		}
	}
	d.Placeholders = notices.Placeholders()
	// Estimate how long arrival messages take to send: for the guardians who have chosen them, and for all.
	d.Chosen = ui.Messages{Count: load.Chosen, Minutes: stored.MinutesFor(load.Chosen)}
	d.All = ui.Messages{Count: load.All, Minutes: stored.MinutesFor(load.All)}
	for _, p := range gateway.Presets() {
		d.Presets = append(d.Presets, p.Key)
	}

	if d.Preset != "" { // a key without a preset yields the empty form
		stored.Gateway, _ = gateway.PresetOf(d.Preset)
	}
	d.SendsTemplate, d.IsCloudAPI = stored.Gateway.SendsTemplate(), stored.Gateway.IsCloudAPI()
	if d.Values == nil {
		d.Values = gatewayValues(stored)
	}
	return nil
}

func gatewayValues(s notices.Settings) url.Values {
	e, texts := s.Gateway, s.Templates()
	return url.Values{
		"url": {e.URL}, "headers": {e.Headers}, "body": {e.Body}, "private": {strconv.FormatBool(e.Private)},
		"enabled": {strconv.FormatBool(s.Enabled)}, "lateness": {strconv.FormatBool(s.Lateness)},
		"pause_seconds": {strconv.Itoa(int(s.Pause / time.Second))}, "language": {string(s.Language)},
		"arrivals": {strconv.FormatBool(s.Arrivals)}, "sent_home": {strconv.FormatBool(s.SentHome)},
		"absent_text": {texts.Absent}, "late_text": {texts.Late}, "retraction_text": {texts.Retraction},
	}
}

func (s *Site) setGateway(r *request, in *form, _ *ui.Gateway) (next, error) {
	seconds, err := strconv.ParseUint(in.text("pause_seconds"), 10, 16)
	if err != nil {
		return nil, invalid.New("pause_seconds", invalid.NotNumber)
	}
	err = notices.SetSettings(r.Context(), r.Caller, in.key, s.ItemKeys, notices.Settings{
		Gateway: gateway.Endpoint{
			URL: in.text("url"), Headers: in.text("headers"), Body: in.text("body"), Token: in.text("token"),
			Private: in.text("private") == "true",
		},
		Enabled: in.text("enabled") == "true", Lateness: in.text("lateness") == "true",
		Arrivals: in.text("arrivals") == "true", SentHome: in.text("sent_home") == "true",
		Pause: time.Duration(seconds) * time.Second, Language: notices.Language(in.text("language")),
		Texts: notices.Texts{
			Absent: in.text("absent_text"), Late: in.text("late_text"), Retraction: in.text("retraction_text"),
		},
	})
	return done(gatewayPath, "gateway_saved"), err
}

func (s *Site) removeGateway(r *request, in *form, _ *ui.Gateway) (next, error) {
	then := done(gatewayPath, "gateway_deleted")
	return then, notices.RemoveSettings(r.Context(), r.Caller, in.keyFor("delete"), s.ItemKeys)
}

// tryGateway sends a trial message to the phone number in the form.
func (s *Site) tryGateway(r *request, in *form, d *ui.Gateway) (next, error) {
	d.Phone = in.text("phone")
	d.Values = nil // The main form keeps the stored settings.
	to, err := notices.ReadRecipient(in.Body)
	if err != nil {
		return nil, err
	}

	r.WriteWithin(gateway.Timeout + web.ResponseTimeout)
	trial, err := notices.TryGateway(r.Context(), r.Caller, in.keyFor("trial"), s.ItemKeys, to)
	switch {
	case err != nil:
		return nil, err
	case trial.Shape != "": // The gateway has responded. Ask whether the message has arrived.
		d.Shape = trial.Shape
	case trial.Failure != nil:
		d.Fault, d.Detail = string(trial.Failure.Fault), trial.Failure.Error()
	default:
		return done(gatewayPath, "trial_sent"), nil
	}
	return stay(http.StatusOK), nil
}

// answerTrial processes the administrator's answer to the question whether the trial message has arrived.
func (s *Site) answerTrial(r *request, in *form, d *ui.Gateway) (next, error) {
	d.Values = nil
	if in.text("arrived") != "yes" {
		d.IsLost = true
		return stay(http.StatusOK), nil
	}
	err := notices.ConfirmTrial(r.Context(), r.Caller, s.ItemKeys, in.text("shape"))
	return done(gatewayPath, "trial_confirmed"), err
}

// readTrialOffer reads whether the administrator's start page should ask for a trial message.
func (s *Site) readTrialOffer(tx *access.Scope, d *ui.AdminHome) (err error) {
	d.NeedsTrial, err = notices.NeedsTrial(tx.ReadTx, s.ItemKeys)
	return err
}

package family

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
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/items"
)

// The gateway is an external HTTP service through which hadir sends messages to guardians' phones. On this page, an
// administrator configures it and sends a trial message. After the administrator confirms that the trial has arrived,
// only responses with the same shape as the trial's response count as a success.

func (s *Pages) gatewayRoutes() []auth.Route {
	p := page.New(s.Site, "admin", s.readGateway, "preset")
	return []auth.Route{
		page.Get(paths.Gateway, access.Admins, p.Show),
		page.Post(paths.Gateway, access.Admins, p.Form(s.setGateway)),
		page.Post(paths.Gateway+"/delete", access.Admins, p.Form(s.removeGateway)),
		page.Post(paths.Gateway+"/trial", access.Admins, p.Form(s.tryGateway)),
		page.Post(paths.Gateway+"/arrived", access.Admins, p.Form(s.answerTrial)),
	}
}

func (s *Pages) readGateway(r *page.Request, d *Gateway) error {
	d.Preset = r.Params.Text("preset")
	var stored notices.Settings
	var load notices.Load
	err := r.ReadState(func(tx *access.Scope) (err error) {
		d.HasGate = settings.Gate.IsOn(tx)
		if load, err = notices.ReadLoad(tx); err != nil {
			return err
		}
		stored, err = notices.StoredSettings(tx, s.ItemKeys)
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
	if s.Operator.Demo != nil && strings.HasSuffix(stored.Gateway.URL, paths.DemoGateway) {
		d.DemoURL = stored.Gateway.URL
		if r.IsProxied() { // In containers, only the nodes can resolve the gateway's host.
			d.DemoURL = paths.DemoGateway
		}
	}
	d.Placeholders = notices.Placeholders()
	// Estimate how long arrival messages take to send: for the guardians who have chosen them, and for all.
	d.Chosen = Messages{Count: load.Chosen, Minutes: stored.MinutesFor(load.Chosen)}
	d.All = Messages{Count: load.All, Minutes: stored.MinutesFor(load.All)}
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

func (s *Pages) setGateway(r *page.Request, in *page.Form, _ *Gateway) (page.Next, error) {
	seconds, err := strconv.ParseUint(in.Get("pause_seconds"), 10, 16)
	if err != nil {
		return nil, invalid.New("pause_seconds", invalid.NotNumber)
	}
	err = notices.SetSettings(r.Context(), r.Caller, in.Key, s.ItemKeys, notices.Settings{
		Gateway: gateway.Endpoint{
			URL: in.Get("url"), Headers: in.Get("headers"), Body: in.Get("body"), Token: in.Get("token"),
			Private: in.Get("private") == "true",
		},
		Enabled: in.Get("enabled") == "true", Lateness: in.Get("lateness") == "true",
		Arrivals: in.Get("arrivals") == "true", SentHome: in.Get("sent_home") == "true",
		Pause: time.Duration(seconds) * time.Second, Language: notices.Language(in.Get("language")),
		Texts: notices.Texts{
			Absent: in.Get("absent_text"), Late: in.Get("late_text"), Retraction: in.Get("retraction_text"),
		},
	})
	return page.Done(paths.Gateway, "gateway_saved"), err
}

func (s *Pages) removeGateway(r *page.Request, in *page.Form, _ *Gateway) (page.Next, error) {
	then := page.Done(paths.Gateway, "gateway_deleted")
	return then, notices.RemoveSettings(r.Context(), r.Caller, in.KeyFor("delete"), s.ItemKeys)
}

// tryGateway sends a trial message to the phone number in the form.
func (s *Pages) tryGateway(r *page.Request, in *page.Form, d *Gateway) (page.Next, error) {
	d.Phone = in.Get("phone")
	d.Values = nil // The main form keeps the stored settings.
	to, err := notices.ReadRecipient(in.Body)
	if err != nil {
		return nil, err
	}

	r.WriteWithin(gateway.Timeout + web.ResponseTimeout)
	trial, err := notices.TryGateway(r.Context(), r.Caller, in.KeyFor("trial"), s.ItemKeys, to)
	switch {
	case err != nil:
		return nil, err
	case trial.Shape != "": // The gateway has responded. Ask whether the message has arrived.
		d.Shape = trial.Shape
	case trial.Failure != nil:
		d.Fault, d.Detail = string(trial.Failure.Fault), trial.Failure.Error()
	default:
		return page.Done(paths.Gateway, "trial_sent"), nil
	}
	return page.Stay(http.StatusOK), nil
}

// answerTrial processes the administrator's answer to the question whether the trial message has arrived.
func (s *Pages) answerTrial(r *page.Request, in *page.Form, d *Gateway) (page.Next, error) {
	d.Values = nil
	if in.Get("arrived") != "yes" {
		d.IsLost = true
		return page.Stay(http.StatusOK), nil
	}
	err := notices.ConfirmTrial(r.Context(), r.Caller, s.ItemKeys, in.Get("shape"))
	return page.Done(paths.Gateway, "trial_confirmed"), err
}

package pages

import (
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"hadir/attendance/invalid"
	"hadir/export/gateway"
	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/school/access"
	"hadir/school/parents/notices"
	"hadir/school/site/items"
	"hadir/ui"
)

const gatewayPath = "/admin/gateway"

var gatewayPage = adminPage{key: "gateway", path: gatewayPath, routes: (*Site).gatewayRoutes}

func (s *Site) gatewayRoutes() []auth.Route {
	return []auth.Route{
		get(gatewayPath, access.Admins, blank(s.showGateway)),
		post(gatewayPath, access.Admins, submit(gatewayPath, "changed", s.showGateway, s.setGateway)),
		post(gatewayPath+"/delete", access.Admins, submit(gatewayPath, "changed", s.showGateway, s.removeGateway)),
		post(gatewayPath+"/trial", access.Admins, s.tryGateway),
	}
}

func (s *Site) showGateway(r *auth.Request, status int, in ui.Inputs) error {
	return s.showGatewayPage(r, status, ui.Gateway{Inputs: in})
}

func (s *Site) showGatewayPage(r *auth.Request, status int, d ui.Gateway) error {
	q := query(r, "preset")
	d.Preset = q.Text("preset")
	how, err := prepareForm(r, q, &d.Form)
	if err != nil {
		return err
	}
	var settings notices.Settings
	fresh, err := r.Read(how, func(tx *access.Scope) (err error) {
		settings, err = notices.StoredSettings(tx.ReadTx, s.ItemKeys)
		return err
	})
	if d.Sealed = errors.Is(err, items.ErrSealed); err != nil && !d.Sealed {
		return err
	}
	d.Stale, d.Enabled, d.Origin = fresh.Stale, settings.Enabled, settings.Gateway.Origin()
	d.HasToken = settings.Gateway.Token != ""
	if s.Operator.Demo != nil && strings.HasSuffix(settings.Gateway.URL, "/demo/gateway") {
		d.DemoURL = settings.Gateway.URL
	}
	d.Placeholders = notices.Placeholders()
	for _, p := range gateway.Presets() {
		d.Presets = append(d.Presets, p.Key)
	}

	if d.Preset != "" { // a key without a preset yields the empty form
		settings.Gateway, _ = gateway.PresetOf(d.Preset)
	}
	if d.Values == nil {
		d.Values = gatewayValues(settings)
	}
	return s.screen(r, status, "admin", d)
}

func gatewayValues(s notices.Settings) url.Values {
	e, texts := s.Gateway, s.Templates()
	return url.Values{
		"url": {e.URL}, "headers": {e.Headers}, "body": {e.Body}, "private": {strconv.FormatBool(e.Private)},
		"enabled": {strconv.FormatBool(s.Enabled)}, "lateness": {strconv.FormatBool(s.Lateness)},
		"pause_seconds": {strconv.Itoa(int(s.Pause / time.Second))}, "language": {string(s.Language)},
		"absent_text": {texts.Absent}, "late_text": {texts.Late}, "retraction_text": {texts.Retraction},
	}
}

func (s *Site) setGateway(r *auth.Request, in *form) error {
	seconds, err := strconv.ParseUint(in.text("pause_seconds"), 10, 16)
	if err != nil {
		return invalid.New("pause_seconds", invalid.NotNumber)
	}
	return notices.SetSettings(r.Context(), r.Caller, in.key, s.ItemKeys, notices.Settings{
		Gateway: gateway.Endpoint{
			URL: in.text("url"), Headers: in.text("headers"), Body: in.text("body"), Token: in.text("token"),
			Private: in.text("private") == "true",
		},
		Enabled: in.text("enabled") == "true", Lateness: in.text("lateness") == "true",
		Pause: time.Duration(seconds) * time.Second, Language: notices.Language(in.text("language")),
		Texts: notices.Texts{
			Absent: in.text("absent_text"), Late: in.text("late_text"), Retraction: in.text("retraction_text"),
		},
	})
}

func (s *Site) removeGateway(r *auth.Request, in *form) error {
	return notices.RemoveSettings(r.Context(), r.Caller, in.keyFor("delete"), s.ItemKeys)
}

func (s *Site) tryGateway(r *auth.Request) error {
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	d := ui.Gateway{Phone: in.text("phone")}
	var failure *gateway.Error
	to, err := notices.ReadRecipient(in.Body)
	if err == nil {
		r.WriteWithin(gateway.Timeout + web.ResponseTimeout)
		failure, err = notices.TryGateway(r.Context(), r.Caller, in.keyFor("trial"), s.ItemKeys, to)
	}
	switch {
	case err != nil:
		return retry(r, in.key, err, func(f ui.Form, status int) error {
			d.Form = f
			return s.showGatewayPage(r, status, d)
		})
	case failure != nil:
		d.Fault, d.Detail = string(failure.Fault), failure.Error()
		return s.showGatewayPage(r, http.StatusOK, d)
	}
	return did(r, gatewayPath, "trial_sent")
}

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// The displays of the guide's pictures. They are small, so that their text stays readable in a column.
var (
	guidePhone   = chromium.Spec{Width: 360, Height: 700}
	guideDesktop = chromium.Spec{Width: 1100, Height: 640}
	guideTablet  = chromium.Spec{Width: 1100, Height: 690, Scale: 0.5}
)

// screen is a page as one person sees it.
type screen struct {
	who     string // a role or a duty
	path    string
	link    string // selects a link on that page, which leads to the screen; "" for the page itself
	display chromium.Spec
}

// demoPictures has the screens of the pictures that show a school at work.
var demoPictures = map[string][]screen{
	"desks": {
		{who: "teacher", path: "/", display: guidePhone},
		{who: "front_desk", path: "/desk", display: guidePhone},
		{who: "student", path: "/history", display: guidePhone},
	},
	"lessons": {
		{who: "subject_teacher", path: "/", display: guidePhone},
		{who: "subject_teacher", path: "/", link: `a[href^="/lessons/new"]`, display: guidePhone},
	},
	"overview": {{who: "principal", path: "/", display: guideDesktop}},
	"recap":    {{who: "teacher", path: "/recap", display: chromium.Spec{Width: 1366, Height: 700}}},
	"roll": {
		{who: "teacher", path: "/", display: guidePhone},
		{who: "teacher", path: "/", link: `a[href*="/roll-call"]:not([href*="#"])`, display: guidePhone},
	},
}

// enoughRows is the number of check-ins with which most pupils have come, while some pupils of the shown class are
// still missing.
const enoughRows = 1050

// guide captures the pictures of the guide that show the demo. A morning must be running.
func (s *camera) guide(langs []string) error {
	if err := s.awaitRows(enoughRows); err != nil {
		return err
	}
	if err := s.demo.Control(s.ctx, s.admin, "school", "stop"); err != nil {
		return err
	}

	for _, lang := range langs {
		for name, screens := range demoPictures {
			if err := s.demoPicture(lang, name, screens); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
	}

	// The morning leaves these pupils out, so each of them can arrive at a kiosk.
	away, err := s.admin.OnLeave(s.ctx)
	if err != nil {
		return err
	}
	pupils := slices.Sorted(maps.Keys(away))
	for len(langs) > 0 && len(pupils) > 0 {
		switch err := s.kiosk(langs[0], pupils[0]); {
		case err == nil:
			langs = langs[1:]
		case !errors.Is(err, errMissed):
			return fmt.Errorf("kiosk: %w", err)
		}
		pupils = pupils[1:]
	}
	if len(langs) > 0 {
		return errMissed
	}
	return nil
}

// errMissed means that the machine was too slow: the kiosk only saved the card, or its result had gone.
var errMissed = errors.New("the kiosk did not show an arrival")

// savePicture saves screenshots as one picture, where the guide of a language has it.
func (s *camera) savePicture(lang, name string, shots ...[]byte) error {
	picture, err := compose(shots...)
	if err != nil {
		return err
	}
	if lang == "en" {
		lang = ""
	}
	return s.save(filepath.Join("school", lang, "images", name+".png"), picture)
}

// shoot opens an address on a display, and returns what is visible.
func (s *camera) shoot(p *chromium.Page, address string, display chromium.Spec) ([]byte, error) {
	if err := p.SetDisplay(display); err != nil {
		return nil, err
	}
	if status, err := p.Open(address); err != nil || status != http.StatusOK {
		return nil, errors.Join(err, fmt.Errorf("%s has the status %d", address, status))
	}
	if err := s.awaitLoaded(p); err != nil {
		return nil, err
	}
	return p.Screenshot()
}

func (s *camera) demoPicture(lang, name string, screens []screen) error {
	var shots [][]byte
	for _, screen := range screens {
		shot, err := s.shootScreen(lang, screen)
		if err != nil {
			return err
		}
		shots = append(shots, shot)
	}
	return s.savePicture(lang, name, shots...)
}

// shootScreen signs in on a new device, and returns what is visible of a screen.
func (s *camera) shootScreen(lang string, screen screen) ([]byte, error) {
	email, password, err := s.account(screen.who)
	if err != nil {
		return nil, err
	}
	p, closeDevice, err := s.openPage(lang, email, password)
	if err != nil {
		return nil, err
	}
	defer closeDevice()

	shot, err := s.shoot(p, s.demo.Client.Base+screen.path, screen.display)
	if err != nil {
		return nil, err
	}
	if screen.link == "" {
		return shot, nil
	}
	address, err := chromium.Eval[string](p, fmt.Sprintf("document.querySelector(%q).href", screen.link))
	if err != nil {
		return nil, fmt.Errorf("%s lacks the link %s: %w", screen.path, screen.link, err)
	}
	return s.shoot(p, address, screen.display)
}

// firstCard plus the id of a pupil of the demo is the number of their card.
const firstCard = 1_000_000_000

// kiosk captures a kiosk before and after the card of a pupil.
func (s *camera) kiosk(lang string, pupil uint64) error {
	ctx, cancel := context.WithTimeout(s.ctx, time.Minute)
	defer cancel()
	var token struct {
		Code string `json:"pairing_code"`
	}
	body := map[string]string{"name": "Gerbang depan", "scope": "kiosk"}
	if err := s.admin.Call(ctx, http.MethodPost, "/api/v1/tokens", api.NewKey(), body, &token); err != nil {
		return err
	}
	p, closeDevice, err := s.openPage(lang, "", "")
	if err != nil {
		return err
	}
	defer closeDevice()

	card := fmt.Sprint(firstCard + pupil)
	var waiting, result []byte
	await := func(condition string) func() error { return func() error { return p.Await(ctx, condition) } }
	const look = "document.querySelector('#result').dataset.look"
	const showsArrival = "['in', 'late'].includes(" + look + ")"
	if err := inOrder(
		func() error { _, err := s.shoot(p, s.demo.Client.Base+"/kiosk", guideTablet); return err },
		func() error { return errors.Join(p.Type("#code", token.Code), p.Click("button.main")) },
		await("document.querySelector('#card') && document.readyState === 'complete'"),
		func() error { return p.ReadCard(card) }, // This is the test of the reader.
		await("document.querySelector('#name')?.innerText && document.querySelector('#time').innerText"),
		func() (err error) { waiting, err = p.Screenshot(); return err },
		func() error { return p.ReadCard(card) },
		await(look),
		await(showsArrival+" || !"+look), // A slow kiosk first says that it has saved the card.
		func() (err error) { result, err = p.Screenshot(); return err },
	); err != nil {
		return err
	}
	if arrived, err := chromium.Eval[bool](p, showsArrival); err != nil || !arrived {
		return cmp.Or(err, errMissed)
	}
	return s.savePicture(lang, "kiosk", waiting, result)
}

package main

import (
	"context"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/browser/replicas"
)

// conflicts captures the Replicas page after its first three steps, in each language.
func (s *camera) conflicts(langs []string) error {
	for _, lang := range langs {
		if err := s.conflict(lang); err != nil {
			return err
		}
	}
	return nil
}

// isSettled is true when a step has succeeded, and all columns have the same rows and have compared the newest one.
const isSettled = `document.querySelector(".stage[data-verdict=done]") &&
	[...document.querySelectorAll(".replica")].every((column) => {
		const newest = document.querySelector(".replica li").dataset.event;
		return column.querySelector("li").dataset.event === newest &&
			column.querySelector("[data-agreement=same]")?.innerText.match(/\d+/)[0] >= Number(newest);
	})`

func (s *camera) conflict(lang string) error {
	p, closeDevice, err := s.openAsAdmin(lang)
	if err != nil {
		return err
	}
	defer closeDevice()
	display := chromium.Spec{Width: 1366, Height: 730, Scale: 1.5}
	if _, err := s.shoot(p, s.demo.Client.Base+replicas.Path, display); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(s.ctx, time.Minute)
	defer cancel()
	for _, step := range []string{"balance", "realtime", "conflict"} {
		if err := inOrder(
			func() error { return p.Click("[data-step=" + step + "]") },
			func() error { return p.Await(ctx, "document.querySelector('.stage[data-verdict=ready]')") },
			func() error { return p.Click("#run") },
			func() error { return p.Await(ctx, isSettled) },
		); err != nil {
			return err
		}
	}
	return s.saveImage(p, "conflict-"+lang+".png")
}

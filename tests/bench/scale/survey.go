package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/tests/largeschool"
)

// survey measures every kind of action that the pages offer.
func (r *run) survey(ctx context.Context) error {
	var pages, files []largeschool.Action
	hasPosted := make(map[string]bool) // by role
	peak, err := r.PeakMemory(func() error {
		return r.Survey(ctx, func(a largeschool.Action) {
			r.note(a)
			hasPosted[a.Role] = hasPosted[a.Role] || strings.HasPrefix(a.Offer, http.MethodPost)
			if a.IsStale {
				return
			}
			if a.Elements == 0 {
				files = append(files, a)
				return
			}
			pages = append(pages, a)
			if !hasPosted[a.Role] && a.Fault == "" {
				r.links = append(r.links, a)
			}
		})
	})
	if err != nil {
		return err
	}

	r.set("actions taken", "%d", len(pages)+len(files))
	if err := r.noteJobs(ctx); err != nil {
		return err
	}
	r.setSlowest("slowest result or progress page, ms", pages)
	r.setSlowest("slowest whole download, ms", files)
	r.setLargest(slices.DeleteFunc(pages, largeschool.Action.IsPrintout))
	r.set("peak memory during the survey, MiB", "%.0f", peak)
	return r.reset(ctx)
}

func (r *run) setLargest(pages []largeschool.Action) {
	slices.SortFunc(pages, func(a, b largeschool.Action) int { return b.Elements - a.Elements })
	for i, a := range pages[:min(listed, len(pages))] {
		if i == 0 {
			r.set("elements of the largest page that is no printout", "%d", a.Elements)
		}
		fmt.Printf("  %d elements: %.200s\n", a.Elements, a)
	}
}

// cold opens pages as the first request of a new process: those that summarise the semester, and those that took the
// most CPU time in the survey.
func (r *run) cold(ctx context.Context) error {
	type page struct{ role, address string }
	pages := []page{
		{largeschool.Administrator, "/"}, {largeschool.Principal, "/"},
		{largeschool.Administrator, "/at-risk"}, {largeschool.Administrator, "/weeks"},
	}
	slices.SortFunc(r.links, func(a, b largeschool.Action) int { return cmp.Compare(b.CPU, a.CPU) })
	count := len(pages) + listed
	for _, a := range r.links {
		if len(pages) < count && !slices.ContainsFunc(pages, func(p page) bool { return p.address == a.Address }) {
			pages = append(pages, page{a.Role, a.Address})
		}
	}

	var all []largeschool.Action
	for _, p := range pages {
		b, err := r.browser(ctx, p.role)
		if err != nil {
			return err
		}
		if err := r.Restart(ctx, nil); err != nil {
			return err
		}
		step, err := b.Measure(ctx, r.Admin.Base+p.address, r.Node().Proc().CPU)
		if err != nil {
			return err
		}
		all = append(all, largeschool.Action{Role: p.role, Step: step})
		r.note(all[len(all)-1])
	}
	r.setSlowest("slowest page with cold caches, ms", all)
	return nil
}

package laws

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

// Step is a press, or time that passes. It names no id that a press creates, so it can be taken in any state.
type Step struct {
	Wait time.Duration

	who    actor
	page   string // a template of its address
	button string // the start of its kind; "" lets the dice choose
	fields string // a query with values that replace those of the dice
	call   string // a template; set instead of page
	dice   dice
	// races is true if the step is also checked against the same state as the next step, and committed with it.
	races bool
}

// Walk is a sequence of steps from the school's present state.
type Walk struct {
	Steps []Step
	// readers read all about the pupil at the end.
	readers []actor
	// IsErased ends the walk with the pupil's erasure, a backup and an export.
	IsErased bool
}

// taken is a step with its result.
type taken struct {
	Step
	press press // zero if the page did not have the button
	undos []action
}

// RandomWalk returns presses by different actors about the same pupil, with days passing.
func RandomWalk(r *rand.Rand) Walk {
	const length = 14
	var w Walk
	for range length {
		d := dice(r.Uint32())
		step := Step{who: oneOf(d, "actor", walkers...), dice: d, races: r.IntN(3) == 0}
		switch n := r.IntN(10); {
		case n == 0:
			step = Step{Wait: oneOf(d, "wait", 10*time.Minute, 6*time.Hour, 24*time.Hour, 24*time.Hour, 96*time.Hour)}
		case n < 5 && step.who.user != 0:
			step.call = oneOf(d, "call", callsOf(step.who)...)
		default:
			step.page = oneOf(d, "page", pagesOf(step.who)...)
		}
		w.Steps = append(w.Steps, step)
	}
	w.readers = []actor{actors[1+r.IntN(len(actors)-1)]}
	return w
}

// Check takes a walk on a fork. For each fault of a kind that the school has not reported yet, it fails the test, and
// prints the shortest walk that it finds with that fault.
func (school *School) Check(t *testing.T, w Walk) {
	t.Helper()
	all, faults := school.run(t, w)
	for _, f := range faults {
		if _, isKnown := school.reported.LoadOrStore(fmt.Sprint(f.Law, f.Kind), true); isKnown {
			t.Fail()
			continue
		}
		steps, f := school.shorten(t, w, all, f)
		t.Errorf("law %d: %s\nthe shortest walk:%s\nthe fault:\n  %s", f.Law, f.Kind, spellSteps(steps), f.Text)
	}
}

// shorten removes steps from a walk for as long as a fault remains.
func (school *School) shorten(t *testing.T, w Walk, steps []taken, f Fault) ([]taken, Fault) {
	isSame := func(other Fault) bool { return other.Law == f.Law && other.Kind == f.Kind }
	for isShorter := len(w.Steps) > 1; isShorter; {
		isShorter = false
		for i := len(w.Steps) - 1; i >= 0; i-- {
			shorter := w
			shorter.Steps = slices.Delete(slices.Clone(w.Steps), i, i+1)
			shorterSteps, faults := school.run(t, shorter)
			if same := slices.IndexFunc(faults, isSame); same >= 0 {
				w, steps, f = shorter, shorterSteps, faults[same]
				isShorter = true
			}
		}
	}
	return steps, f
}

func spellSteps(steps []taken) string {
	var text strings.Builder
	for i, t := range steps {
		line := t.press.String()
		if t.Wait > 0 {
			line = fmt.Sprint(t.Wait, " pass")
		} else if t.press.sent == "" {
			line = t.who.name + " opens " + t.page
		}
		fmt.Fprintf(&text, "\n  %d. %s", i+1, line)
	}
	return text.String()
}

// run takes a walk on a fork, and returns its steps and faults.
func (school *School) run(t *testing.T, w Walk) (steps []taken, faults []Fault) {
	start := school.siteFor(t, &faults)
	start.fork(func(s *site) {
		for i, step := range w.Steps {
			s.pass(step)
			if step.races && i+1 < len(w.Steps) {
				s.race(step, w.Steps[i+1])
			}
			steps = append(steps, s.take(step))
		}

		for i, t := range steps {
			isFollowed := slices.ContainsFunc(steps[i+1:], func(t taken) bool {
				return t.Wait > 0 || len(t.press.events) > 0
			})
			for _, undo := range t.undos {
				if isFollowed {
					s.checkUndoneLater(start, steps, i, undo)
				}
			}
		}
		for _, who := range w.readers {
			s.readAboutPupil(who)
		}
		if w.IsErased {
			s.checkErasureEverywhere(pupilID)
		}
	})
	return steps, faults
}

// pass lets the time of a step pass. A press takes a second, which changes no code, because all waits are minutes.
func (s *site) pass(step Step) {
	if step.Wait > 0 {
		s.wait(step.Wait)
		return
	}
	s.node.Clock.Advance(time.Second)
}

// prepare returns the action of a step. It reports false for a wait, and if the page does not have the button.
func (s *site) prepare(step Step) (_ action, ok bool) {
	if step.call != "" {
		return s.newCall(step.call, step.dice), true
	}
	if step.page == "" {
		return nil, false
	}
	return s.chooseButton(step)
}

func (s *site) race(first, second Step) {
	a, ok := s.prepare(first)
	if !ok {
		return
	}
	if b, ok := s.prepare(second); ok {
		s.checkRace(entrant{first.who, a}, entrant{second.who, b})
	}
}

// take takes a step, and checks the laws for it and for each undo that it offers.
func (s *site) take(step Step) taken {
	t := taken{Step: step}
	a, ok := s.prepare(step)
	if !ok {
		return t
	}

	sessions := s.sessions()
	s.keepState(func(before past) {
		t.press = s.press(step.who, a)
		if len(t.press.events) > 0 && !t.press.isRefused && !t.press.isUndo {
			t.undos = a.undos(before, s, t.press)
		}
	})
	for _, undo := range t.undos {
		s.checkUndoneAtOnce(t.press, undo, sessions)
		s.checkRivals(t.press, undo, step.dice.next().next())
	}
	s.checkErasure(t.press)
	return t
}

package admin

import (
	"maps"
	"net/url"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/imports/roster"
)

// The preview of an import asks whether a line is about a stored person, whether to replace phone numbers or move
// first days, and whether an implausible result is meant. This file builds those parts, and reads the answers.

const (
	manyQuestions = 3 // from this number on, the page offers one answer for all
	tickExamples  = 5 // people who are shown above a checkbox, or with the offer to move first days
)

func questionInput(q roster.Question) string { return "match-" + q.ID }

// readChoices returns the choices of a dry run with the changes that its form has made, and whether there are any.
func readChoices(values url.Values, checked roster.Result) (c roster.Choices, changed bool) {
	c.Mapping, changed = readMapping(values, checked)
	c.ReplacePhones = checked.ReplacePhones
	if values.Has("phones") {
		c.ReplacePhones, changed = values.Get("phones") == "replace", true
	}
	c.FirstDays = checked.FirstDays
	switch values.Get("first_days") {
	case "move":
		c.FirstDays, changed = roster.MoveAllFirstDays, true
	case "keep":
		c.FirstDays, changed = roster.KeepFirstDays, true
	}

	// An answer for all replaces the earlier answers, but not those that the same form has changed.
	c.Answers = make(roster.Answers)
	if all := values.Get("match-all"); all != "" {
		c.Answers[roster.AllQuestions], changed = roster.Answer(all), true
	} else {
		maps.Copy(c.Answers, checked.Answers)
	}
	for _, q := range checked.Questions {
		if answer := roster.Answer(values.Get(questionInput(q))); answer != "" && answer != q.Answer {
			c.Answers[q.ID], changed = answer, true
		}
	}
	return c, changed
}

// readConsent returns what the form of a dry run has confirmed.
func readConsent(in *page.Form, checked roster.Result) roster.Consent {
	isUnticked := func(need roster.Need) bool { return in.Get(string(need)) == "" }
	return roster.Consent{
		Accepted: slices.DeleteFunc(slices.Clone(checked.Needs), isUnticked), Months: schoolday.Confirmation(in).Months,
	}
}

// uiImportQuestions returns the questions of a preview, the open ones first. Other reports have no form for them.
func uiImportQuestions(r roster.Result, lists *page.LongLists) (out ImportQuestions) {
	if r.File == nil {
		return out
	}
	out.Count, out.Open = len(r.Questions), r.OpenQuestions()
	out.HasAnswerForAll = out.Count >= manyQuestions
	out.IsUnclear = out.Open > 0 && r.Answers[roster.AllQuestions] != ""

	var open, answered []ImportQuestion
	for _, q := range r.Questions {
		if q.Answer == "" {
			open = append(open, uiImportQuestion(q))
		} else {
			answered = append(answered, uiImportQuestion(q))
		}
	}
	out.Rows, out.Rest = page.Shorten(lists, "matches", append(open, answered...),
		func(q ImportQuestion) page.ListEntry {
			stored := q.People[0]
			if stored.Name == q.Line.Name {
				stored.Name = ""
			}
			return page.ListEntry{
				Class: page.ChangeOf(stored.Class, q.Line.Class), Name: page.ChangeOf(stored.Name, q.Line.Name),
			}
		})
	return out
}

func uiImportQuestion(q roster.Question) ImportQuestion {
	out := ImportQuestion{
		Input: questionInput(q), Place: q.Place(), Line: ImportMatch{Name: q.Name, Login: q.Login, Class: q.Class},
		IsPupil: q.Role == attendance.Student.String(), IsNew: q.Answer == roster.New,
	}
	for _, p := range q.People {
		out.People = append(out.People, ImportMatch{
			Name: p.Name, Login: p.Login, Class: p.Class, HasLeft: !p.Active,
			Answer: string(p.Answer()), IsChosen: p.Answer() == q.Answer,
		})
	}
	return out
}

// uiImportTicks returns a checkbox for each need of a preview whose questions are answered.
func uiImportTicks(r roster.Result) (ticks []ImportTick) {
	for _, need := range r.Needs {
		tick := ImportTick{Field: string(need)}
		switch need {
		case roster.DeactivatesMany:
			tick.Count, tick.Of = r.Deactivated, r.Active
		case roster.ChangesAdmins:
			for _, row := range r.AdminChanges() {
				if row.GainsAdmin() {
					tick.Gain = append(tick.Gain, uiImportRow(row))
				} else {
					tick.Lose = append(tick.Lose, uiImportRow(row))
				}
			}
		default:
			addTickRows(&tick, r.RowsWith(need))
		}
		ticks = append(ticks, tick)
	}
	return ticks
}

// addTickRows adds the number, the classes and some examples of the people whom a checkbox is about.
func addTickRows(tick *ImportTick, rows []roster.Row) {
	tick.Count = len(rows)
	for i, row := range rows {
		if i < tickExamples {
			tick.Rows = append(tick.Rows, uiImportRow(row))
		}
		if !slices.Contains(tick.Classes, row.Class) {
			tick.Classes = append(tick.Classes, row.Class)
		}
	}
}

func uiHomerooms(r roster.Result) (all []ImportHomeroom) {
	for _, h := range r.Homerooms {
		stays := func(name string) bool { return slices.Contains(h.After, name) }
		all = append(all, ImportHomeroom{
			Class: h.Class, Teachers: h.After, Replaced: slices.DeleteFunc(slices.Clone(h.Before), stays),
		})
	}
	return all
}

func uiPhones(r roster.Result) ImportPhones {
	out := ImportPhones{AreReplaced: r.ReplacePhones}
	for _, d := range r.Warnings {
		if d.Code == invalid.KeptPhone || d.Code == invalid.ReplacedPhone {
			out.Count++
		}
	}
	return out
}

// uiFirstDays returns the pupils whose first day an import moves, or could move.
func uiFirstDays(r roster.Result) ImportFirstDays {
	var names []string
	for _, d := range r.Warnings {
		if isKeptFirstDay(d) {
			names = append(names, d.Text)
		}
	}
	for _, row := range r.Items {
		if row.MovesFirstDay() {
			names = append(names, row.Name)
		}
	}
	return ImportFirstDays{
		Count: len(names), Names: names[:min(len(names), tickExamples)],
		AreMoved: r.FirstDays == roster.MoveAllFirstDays,
	}
}

func isKeptFirstDay(d roster.Diagnostic) bool { return d.Code == roster.KeptFirstDay }

// isMistaken reports whether a row is refused for another reason than an open question.
func isMistaken(row roster.Row) bool {
	return row.Status == roster.Refused && row.Code != invalid.LikelyMatch
}

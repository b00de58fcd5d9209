package main

// pageMutants make a page offer what its server refuses, or hide what its form saves.
var pageMutants = []mutant{
	{
		name: "scattered-class-too-long", breaks: "the button for the cards of a class leads to an error page",
		edits: []edit{
			{"httpapi/pages/page/idranges.go", "len(plain) <= maxPlainRanges", "len(plain) <= maxPlainRanges<<10"},
			{
				"httpapi/pages/page/query.go",
				"len(malformed) > 0 ||", "len(malformed) > 0 || len(values.Get(name)) > 200 ||",
			},
		},
		pkgs: []string{"./tests/http"}, run: "TestButtonsPrintAClassWhoseIDsAreScattered",
	},
	{
		name: "hidden-first-day", breaks: "a sick note begins on a day that its form does not show, as in 0.7.0",
		edits: []edit{{"httpapi/pages/leave/sheet.html", `name="first" type="date"`, `name="first" type="hidden"`}},
		pkgs:  []string{"./tests/http"}, run: "TestFormsOfATeacherShowWhatTheySave",
	},
	{
		name: "message-without-values", breaks: "no success message names the people and days that were saved",
		edits: []edit{{"httpapi/pages/page/saved.go", "r.details = &d", "r.details = &Details{Name: d.Name}"}},
		pkgs:  []string{"./tests/http"}, run: "TestFormsOfATeacherShowWhatTheySave",
	},
}

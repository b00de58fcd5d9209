package main

// pageMutants make a page offer what its server refuses.
var pageMutants = []mutant{
	{
		name: "scattered-class-too-long", breaks: "the button for the cards of a class leads to an error page",
		edits: []edit{
			{"httpapi/pages/page_idranges.go", "len(plain) <= maxPlainRanges", "len(plain) <= maxPlainRanges<<10"},
			{
				"httpapi/pages/page_query.go",
				"len(malformed) > 0 ||", "len(malformed) > 0 || len(values.Get(name)) > 200 ||",
			},
		},
		pkgs: []string{"./tests/http"}, run: "TestButtonsPrintAClassWhoseIDsAreScattered",
	},
}

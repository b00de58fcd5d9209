package ui

// guideTexts are the texts around the guide.
var guideTexts = map[string][2]string{
	"guide.link":     {"Panduan", "Guide"},
	"guide.all":      {"Semua topik", "All topics"},
	"guide.contents": {"Di halaman ini", "On this page"},
}

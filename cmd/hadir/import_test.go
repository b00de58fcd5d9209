package main

import (
	"net/url"
	"strings"
	"testing"
)

func TestFlagsAboutSheetsBecomeOneParameter(t *testing.T) {
	for want, c := range map[string]userImportCmd{
		"": {},
		`{"*":{"class":"7A","no_header":true},"B":{"read":true},"Old":{"read":false}}`: {
			SkipSheet: []string{"Old"}, ReadSheet: []string{"B"}, SheetClass: []string{"*=7A"}, NoHeader: []string{"*"},
		},
		"both name":      {SkipSheet: []string{"A"}, ReadSheet: []string{"A"}},
		"needs the form": {SheetClass: []string{"7A"}},
		"twice":          {SheetClass: []string{"A=7A", "A=7B"}},
	} {
		options := make(url.Values)
		err := c.addMapping(options)
		if err == nil && options.Get("sheets") != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%v, %v, want %s", options, err, want)
		}
	}
}

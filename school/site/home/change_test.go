package home

import (
	"strings"
	"testing"
)

func TestTypedAddressBecomesAnOrigin(t *testing.T) {
	const name = "https://hadir.example.org"
	for typed, want := range map[string]string{
		"hadir.example.org": name, "HTTPS://Hadir.Example.org/": name, name + ":443": name, name + ".": name,
		name + ":8443": name + ":8443", "203.0.113.7": "https://203.0.113.7", "[2001:db8::1]": "https://[2001:db8::1]",

		"": "", "https://": "", name + "/family": "", name + "?k=1": "", name + "#a": "", name + ":": "",
		name + ":0": "", name + ":70000": "", "ftp://example.org": "", "user@example.org": "", "a b.example": "",
		"sékolah.example": "", "2001:db8::1": "", strings.Repeat("a.", 60) + "example": "",
	} {
		if got, ok := parseOrigin(typed); got != want || ok != (want != "") {
			t.Errorf("%q becomes %q, want %q", typed, got, want)
		}
	}
}

func TestRemoteCheckInsNeedAChoiceUnlessTheyWereOpen(t *testing.T) {
	var (
		old, oldGuardians = Settings{IsOpen: true, AdmitsMembers: true}, Settings{IsOpen: true}
		oldClosed         = Settings{AdmitsMembers: true}
		members           = Choice{Way: Tunnel, AdmitsMembers: true}
		anywhere          = Choice{Tunnel, true, Anywhere}
	)
	for name, c := range map[string]struct {
		from         Settings
		choices      []Choice
		admits, asks bool
	}{
		"a new tunnel":                 {Settings{}, []Choice{members}, false, false},
		"a new tunnel with the choice": {Settings{}, []Choice{anywhere}, true, false},
		"a form without the field":     {Settings{}, []Choice{anywhere, members}, true, false},
		"open before the choice":       {old, nil, true, true},
		"saved by an older form":       {old, []Choice{members}, true, true},
		"kept":                         {old, []Choice{anywhere}, true, false},
		"ended":                        {old, []Choice{{Tunnel, true, AtSchool}}, false, false},
		"closed and opened again":      {old, []Choice{{Closed, true, Anywhere}, members}, false, false},
		"guardians for a while":        {old, []Choice{{Tunnel, false, Anywhere}, members}, false, false},
		"only guardians":               {oldGuardians, nil, false, false},
		"members later":                {oldGuardians, []Choice{members}, false, false},
		"closed before the choice":     {oldClosed, []Choice{members}, false, false},
	} {
		s := c.from
		for _, choice := range c.choices {
			s = s.with(choice)
		}
		if s.AdmitsRemoteCheckIns() != c.admits || s.AsksAboutCheckIns() != c.asks {
			t.Errorf("%s: admits %t and asks %t", name, s.AdmitsRemoteCheckIns(), s.AsksAboutCheckIns())
		}
	}
}

package attendance

import (
	"crypto/rand"
	"strings"
	"testing"
)

const aSecret = "0123456789abcdefghjkmnpqrs"

func TestLinkCodeSurvivesBeingTyped(t *testing.T) {
	link := Link{UserID: 1047, Secret: aSecret}
	if got, want := link.Code(), "01234-56789-abcde-fghjk-mnpqr-s1047"; got != want {
		t.Errorf("the code is %s, want %s", got, want)
	}
	for code, want := range map[string]bool{
		link.Code():                           true,
		"OI234 56789 ABCDE FGHJK MNPQR Slo47": true,
		aSecret + "1047":                      true,
		"11234-56789-abcde-fghjk-mnpqr-s1047": false,
		aSecret:                               false,
		aSecret + "+1047":                     false,
		aSecret + strings.Repeat("9", 19):     false,
		"":                                    false,
	} {
		pupil, secret, ok := ParseLinkCode(code)
		if got := ok && pupil == link.UserID && link.HasSecret(secret); got != want {
			t.Errorf("%q opens the link: %v, want %v", code, got, want)
		}
	}
	if (Link{}).HasSecret("") {
		t.Error("an erased link has the empty secret")
	}
}

func TestLinkSecretHas130RandomBits(t *testing.T) {
	seen := make(map[[2]int]bool)
	for range 2_000 {
		secret, err := NewLinkSecret(rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		for i, c := range secret {
			seen[[2]int{i, int(c)}] = true
		}
	}
	if len(seen) != 26*32 {
		t.Errorf("%d pairs of a position and a character occur, want all %d", len(seen), 26*32)
	}
}

func TestTriesOfALinkAreBounded(t *testing.T) {
	link := Link{UserID: 1, Secret: aSecret}
	apply := func(change LinkChange, day Day, times int, want Reason) {
		t.Helper()
		for range times {
			var got Reason
			if link, got = link.With(Link{UserID: 1, Change: change, Secret: aSecret}, day); got != want {
				t.Fatalf("%s on day %d: %q, want %q: %+v", change, day, got, want, link)
			}
		}
	}

	apply(LinkMissed, 1, MaxWrongTries-1, NoReason)
	apply(LinkOpened, 1, 1, NoReason)
	apply(LinkMissed, 1, MaxWrongTries, NoReason)
	apply(LinkOpened, 1, 1, TooMany)
	apply(LinkOpened, 400, 1, TooMany)
	apply(LinkUnlocked, 400, 1, NoReason)

	apply(LinkOpened, 400, MaxDailyTries, NoReason)
	apply(LinkOpened, 400, 1, TooMany)
	apply(LinkOpened, 401, 1, NoReason)
	apply(LinkIssued, 401, 1, FactChanged)

	link.Secret = strings.Repeat("z", linkSecretLen)
	apply(LinkOpened, 401, 1, UnknownFact)
}

func TestGuardianCanSendOnlyTriesAndRequests(t *testing.T) {
	signIn := Sender{SignIn: 7, Secret: 1}
	note := func(id uint64, change func(*Note)) Body {
		n := Note{UserID: 3, Dates: Dates{20_780, 20_780}, Code: Sick, State: Requested, ByGuardian: true}
		change(&n)
		return PutFact{ID: id, Content: n}
	}
	link := func(pupil uint64, change LinkChange) Body {
		return PutFact{Content: Link{UserID: pupil, Change: change, Secret: aSecret}}
	}
	request := note(0, func(*Note) {})
	for name, tt := range map[string]struct {
		body   Body
		sender Sender
		want   bool
	}{
		"try":                   {link(3, LinkMissed), Sender{}, true},
		"request":               {request, signIn, true},
		"withdrawal":            {note(1, func(n *Note) { n.State = Withdrawn }), signIn, true},
		"try for another pupil": {link(4, LinkOpened), Sender{}, false},
		"replacement":           {link(3, LinkReplaced), signIn, false},
		"no session":            {request, Sender{}, false},
		"a role":                {request, Sender{Role: Admin, SignIn: 7}, false},
		"another pupil":         {note(0, func(n *Note) { n.UserID = 4 }), signIn, false},
		"approval":              {note(0, func(n *Note) { n.State = Approved }), signIn, false},
		"on duty":               {note(0, func(n *Note) { n.Code = OnDuty }), signIn, false},
		"unmarked":              {note(0, func(n *Note) { n.ByGuardian = false }), signIn, false},
		"change":                {note(1, func(*Note) {}), signIn, false},
		"check-in":              {CheckIn{UserID: 3, Kind: In}, Sender{}, false},
		"deletion":              {DeleteFact{Kind: NoteFact, ID: 1}, signIn, false},
	} {
		c := Command{Principal: Principal{GuardianPrincipal, 3}, Sender: tt.sender, Node: "n1", Body: tt.body}
		if err := c.Check(); (err == nil) != tt.want {
			t.Errorf("%s: %v", name, err)
		}
	}
}

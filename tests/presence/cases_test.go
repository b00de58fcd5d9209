package presence_test

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// TestCases lives through each case in a school of its own.
func TestCases(t *testing.T) {
	t.Parallel()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			right, asks := strings.CutSuffix(c.right, "; asks")
			var named []string
			for part := range strings.SplitSeq(right, "; ") {
				named = append(named, part[:1])
			}

			p := newPlay(t, c.group, c.steps, named...)
			if p.hasAsked != asks {
				t.Errorf("the last form asks: %t, want %t", p.hasAsked, asks)
			}
			for part := range strings.SplitSeq(right, "; ") {
				seat, want, _ := strings.Cut(part, ": ")
				if got := p.outcome(seat, subjectsIn(want)...); got != want {
					t.Errorf("%s has %q, want %q, after %s", seat, got, want, c.steps)
				}
			}
		})
	}
}

// subjectsIn returns the lessons whose marks an outcome names.
func subjectsIn(outcome string) (subjects []string) {
	for word := range strings.FieldsSeq(outcome) {
		if subject, _, ok := strings.Cut(word, "="); ok {
			subjects = append(subjects, subject)
		}
	}
	return subjects
}

// of returns a class with the usual day.
func of(size int) setting { return setting{size: size} }

var (
	staff       = setting{size: 9, isStaff: true}
	night       = setting{size: 12, sessions: []attendance.Hours{attendance.NewHours(22*60, 30*60)}}
	twoSessions = setting{size: 12, sessions: []attendance.Hours{
		attendance.NewHours(7*60, 12*60), attendance.NewHours(13*60, 16*60),
	}}
)

// works is the step of a gate that works.
const works = "06:50 in rest; "

// cases has steps as [newPlay] reads them, and the right [play.outcome] of some members. So a message that a case does
// not name must not leave. "asks" means that the last form has asked, and was not saved.
var cases = []struct {
	name         string
	group        setting
	steps, right string
}{
	// The examples of the guide
	{"within the tolerance", of(30), works + "07:10 in a; 07:11 in b; 15:00", "a: H; b: T"},
	{"the first arrival counts", of(30), works + "06:50 in a; 09:30 in a; 15:00", "a: H"},
	{"not here yet", of(30), works + "07:59", "a: -"},
	{"absent, and told", of(30), works + "08:01", "a: A told"},
	{"an arrival replaces the A", of(30), works + "09:00 in a; 15:00", "a: T told retracted"},
	{"a check-in after the end", of(30), works + "14:16 in a; 15:00", "a: A told"},
	{"only a check-out, or the wrong button", of(30), works + "06:52 out a; 15:00", "a: ?"},
	{"a request is no leave", of(30), works + "06:55 request a S; 09:00", "a: A held"},
	{"a doctor's note for yesterday", of(30), works + "31:00 leave a S; 31:05", "a: S told retracted"},
	{"a check-in beats a note", of(30), "06:00 leave a S; 06:00 leave b D; " + works + "06:55 in a; 10:00 in b; 15:00",
		"a: H; b: H"},
	{"a short visit on a sick day", of(30), "06:00 leave a S; " + works + "13:40 in a; 15:00", "a: S"},
	{"a letter for a corrected day", of(30), works + "09:00 correct a A; 31:00 leave a S; 31:05",
		"a: S told retracted"},
	{"a power cut after 15 of 20", of(20), "06:48 in f-t; 06:50 silent; 08:01 restarts; 08:05; 15:00", "a: ?"},
	{"a roll call after a power cut", of(20), "06:48 in f-t; 06:50 silent; 08:10 roll b-e=H; 15:00",
		"a: A told; b: H"},
	{"an offline gate has delivered", of(20),
		"06:48 in c-t; 06:50 silent; 08:20 in b @06:55; 08:20 heard; 08:22; 15:00",
		"a: A told; b: H"},
	{"the gate is switched off at 07:30", of(20), works + "07:30; 07:31 silent; 08:01; 15:00", "a: A told"},
	{"a new pupil has no card", of(20), "06:00 joins Z cardless; " + works + "15:00", "a: A told; Z: ?"},
	{"her card changes no earlier day", of(20), "06:00 joins Z cardless; " + works + "09:00 card Z; 15:00", "Z: ?"},
	{"her number is a barcode", of(20), "06:00 joins Z cardless; 06:10 barcode Z; " + works + "15:00", "Z: A told"},
	{"barcodes change no earlier day", of(20), "06:00 joins Z cardless; " + works + "09:00 barcode Z; 15:00", "Z: ?"},
	{"she has got her card in time", of(20), "06:00 joins Z cardless; 06:10 card Z; " + works + "15:00", "Z: A told"},
	{"sent home ill", of(30), works + "06:55 in a; 09:00 sent_home a; 10:34 L3; 11:00", "a: S L3=S"},
	{"leave until 10:00", of(30), "06:00 leave a-c I 07:00 10:00; " + works + "10:10 in a; 10:25 in b; 10:59",
		"a: H inside; b: T inside; c: -"},
	{"leave until 10:00, and never comes", of(30), "06:00 leave a I 07:00 10:00; " + works + "11:01", "a: A told"},
	{"leave from 12:00", of(30), "06:00 leave a-b I 12:00 14:15; " + works + "06:55 in a; 12:00 out a; 15:00",
		"a: H; b: A told"},
	{"leave for most of the day", of(30), "06:00 leave a I 07:00 13:15; " + works + "15:00", "a: I"},
	{"a correction beats all", of(30), works + "06:55 in a; 07:19 L1; 09:00 correct a A; 09:30", "a: A told"},
	{"nobody has checked in", of(32), "15:00", "a: ?"},
	{"16 of 32 have checked in", of(32), "06:50 in b-q; 15:00", "a: ?"},
	{"24 of 32 have checked in", of(32), "06:50 in b-y; 15:00", "a: A told"},
	{"20 on a trip, 10 have checked in", of(32), "06:00 leave b-u D; 06:50 in v-E; 15:00", "a: ?; b: D"},
	{"3 have come, and the roll is taken", of(32), "06:50 in b-d; 08:10 roll sure; 15:00", "a: A told; b: H"},
	{"the marks of the guide", of(30),
		works + "06:55 in a-b; 08:00 leave b I 08:45 10:15; 08:49 L2 a=A; 09:30 in c; 15:00",
		"a: H L2=B; b: H L2=I; c: T L2=A told retracted; d: A L2=A told"},
	{"a later permit turns B into I", of(30), works + "06:55 in a; 08:49 L2 a=A; 12:00 leave a I 08:40 10:20; 15:00",
		"a: H L2=I"},
	{"a check-in that waits for a decision", of(30), works + "07:40 waits a @06:55; 15:00", "a: ?"},

	// Roll calls, lessons and notes together
	{"ticked in every lesson", of(10), works + "07:19 L1 a=H; 08:49 L2; 10:34 L3; 30:30", "a: H L1=H L3=H"},
	{"ticked after the message", of(10), works + "08:49 L2 a=H; 15:00", "a: H told retracted"},
	{"no gate, and skips two lessons", of(8), "07:10 roll all; 07:19 L1 a=A; 08:49 L2 a=A; 15:00", "a: H L1=B L2=B"},
	{"lessons alone take the day", of(8), "07:19 L1 all a=A; 08:49 L2; 15:00", "a: A L2=A told; b: H"},
	{"one tap in an empty roll", of(30), "07:15 roll a=H; 08:01", "b: ?; asks"},
	{"two doctor's notes, and a dead kiosk", of(30), "06:50 in d-q; 06:51 silent; 30:30 leave b-c S; 31:00",
		"a: ?; b: S"},
	{"6 of 12, and a dead kiosk", of(12), "06:50 in b-g; 06:51 silent; 15:00", "a: ?"},
	{"a later roll does not take the morning", of(12), "07:19 roll all; 08:49 L2; 11:00 roll a=A; 11:30 L3 a=A; 12:00",
		"a: H L3=B inside look"},
	{"ticked next door", of(12), "07:17 R1 a-b=H c-l=not_part; 07:20 roll all a-b=A; 15:00", "a: H; c: H"},
	{"mending the first lesson", of(12), "07:19 L1 all b=A; 07:22 L1 a=A b=H; 15:00", "a: A L1=A told; b: H L1=H"},
	{"mending it after the next lesson", of(12), "07:19 L1 all; 08:49 L2; 09:00 L1 a=A; 15:00",
		"a: T L1=A L2=H"},
	{"the gate is passed after the teacher has looked", of(10), works + "07:17 L1; 07:21 in a; 15:00", "a: T L1=A"},
	{"comes without a card, and is in the roll of 11:00", of(10),
		works + "06:55 in b; 07:17 L1 b=A; 11:00 roll a=H; 15:00", "a: T L1=A told retracted"},
	{"in the sick room, and the request waits", of(10),
		works + "06:55 in a; 07:17 request a S 07:15 08:45; 07:17 L1 a=A; 15:00", "a: H L1=B?"},
	{"checks out, and skips the last lesson", of(10),
		works + "06:55 in a-c; 12:40 out a; 12:49 L4 a-c=A; 14:12 out b; 14:16 out c; 15:00",
		"a: H L4=B; b: H L4=B; c: H L4=B"},
	{"leave lifts the roll's T", of(8), works + "09:50 in a; 09:50 roll b=T; 10:00 leave a-b I 07:00 10:00; 15:00",
		"a: H told retracted; b: H told retracted"},
	{"a later start lifts it, too", of(8), "08:30 roll all a=T; 12:00 starts 09:00; 15:00", "a: H"},
	{"a prayer within a double period", of(6), works + "06:50 in a; 08:49 L2 a=A; 09:25 Xprayer; 15:00", "a: H L2=B"},
	{"short leave, long lesson", of(6), "06:00 leave a I 07:00 09:30; " + works + "09:10 in a; 11:10 M2 a=A; 15:00",
		"a: H M2=B"},
	{"leave excuses a lesson from paper", of(8),
		"06:40 leave a I 07:00 10:00; 10:34 L3 all; 15:00 L2 all a=A; 15:05", "a: H L2=I"},
	{"leave that is entered later excuses it, too", of(8),
		"10:05 L2 all a-b=A; 10:34 L3 a-b=H; 11:00 leave a I 08:45 09:30; 11:00 leave b I 08:45 09:29; 15:00",
		"a: H L2=I told retracted; b: T L2=A told retracted"},
	{"a sick note after All present", of(28), "07:05 roll all; 09:10 leave a S; 09:15", "a: S; b: H inside"},
	{"no gate, before the roll", of(28), "08:30", "a: ?"},
	{"no gate, after the roll", of(28), "07:12 roll all a=A; 07:30 leave b S; 08:01", "a: A told; b: S; c: H inside"},
	{"an older offline miss erases no tick", of(10), "07:22 offline all a=A; 07:40 roll desk all; 08:30 sends; 08:35",
		"a: T inside; b: H inside"},
	{"a miss that has not seen the tick tells no parent", of(10),
		"07:22 offline all; 07:40 roll desk all a=A; 07:50 sends; 08:35", "a: H inside"},
	{"the parents are told when a teacher decides", of(10),
		"07:22 offline all a=A; 07:40 roll desk all; 08:30 sends; 09:30 roll a=never; 09:35", "a: A told"},
	{"a prefilled absence outlasts the roll's miss", of(10),
		"08:30 roll all a=A; 08:49 L2; 10:50 roll a=H; 15:00", "a: T L2=A told retracted; b: H L2=H"},
	{"so does one that arrives after the roll's tick", of(10),
		"08:30 roll all a=A; 08:49 L2 offline; 10:50 roll a=H; 11:00 sends; 15:00",
		"a: T L2=A told retracted; b: H L2=H"},
	{"the API names one sick pupil", of(10), "08:05 marks a=S; 08:10", "a: S; b: ?"},
	{"the API names one absent pupil", of(10), "08:05 marks a=A; 08:10", "a: A told; b: ?"},
	{"the API omits those whom a teacher has marked", of(10), "07:10 roll all a=A; 08:05 marks c=S; 08:10",
		"a: A told; b: H inside; c: S"},
	{"a new pupil after the roll", of(10), "07:05 roll all; 09:00 joins Z; 15:00", "Z: ?; a: H"},
	{"staff who only take rolls", staff, "07:20 teaches a; 07:20 teaches_from_home b; 15:00", "a: H; b: ?; c: ?"},
	{"a teacher stays away from a school with a gate", staff, "06:50 in b-d; 06:50 pupils_use_the_gate; 15:00", "a: A"},
	{"a roll of 0.4.0, stored as corrections", of(9), "07:05 correct a H; 07:19 L1 all a=H; 08:49 L2 a=A; 15:00",
		"a: H L2=B"},
	{"two teachers in one lesson", of(6), works + "06:50 in a; 07:19 L1 a=A; 07:21 R1 a=A; 07:30", "a: H L1=B inside"},
	{"missed during leave, and no later look", of(12), "06:00 leave a I 07:00 10:00; 07:19 roll all; 15:00", "a: ?"},
	{"a closed month keeps its A, and its ?", of(8), "06:50 in c-e; 15:00 signed a A; 15:00 signed b ?; 15:01",
		"a: A held; b: ?"},

	// Careless adults, and other days
	{"All present at a working gate", of(30), works + "07:19 L1 all; 07:25 roll all; 15:00", "a: A L1=A told"},
	{"All present after a careful roll", of(30), "07:10 roll all a=A; 07:19 L1 all; 15:00", "a: A L1=A told"},
	{"All present, then careful teachers (a limit)", of(30), "07:10 roll all; 07:19 L1 a=A; 08:49 L2 a=A; 09:00",
		"a: H L1=B inside look"},
	{"and the homeroom teacher: Did not come", of(30), "07:10 L1 all; 08:49 L2 a=A; 09:00 roll a=never; 09:05",
		"a: A L2=A told"},
	{"a wrong tick in the roll, taken back", of(30), "07:10 roll all; 07:12 roll a=never; 07:30 in a; 15:00", "a: T"},
	{"a wrong miss in the roll, taken back", of(30), "07:15 roll all a=A; 07:20 roll a=H; 15:00", "a: H"},
	{"a lesson for the wrong class, deleted", of(30), "07:19 L1 all; 07:30 delete L1; 15:00", "a: ?"},
	{"the first of two lessons, deleted", of(8), "07:19 L1 all a=A; 08:49 L2; 09:00 delete L1; 15:00",
		"a: A L2=A told; b: H L2=H"},
	{"the first two of three lessons, deleted", of(8),
		"07:19 L1 all a=A; 08:49 L2; 10:34 L3; 11:00 delete L1; 11:00 delete L2; 15:00", "a: A told; b: H"},
	{"no card, and the first lesson deleted", of(10), works + "07:19 L1 a=H; 08:49 L2; 09:00 delete L1; 15:00", "a: H"},
	{"a lesson before the roll, deleted", of(8), "07:17 L1 all a=A; 07:25 roll; 09:00 delete L1; 15:00",
		"a: A told; b: H"},
	{"a lesson before the API's roll, deleted", of(8), "07:17 L1 all; 07:25 marks all; 09:00 delete L1; 15:00", "a: H"},
	{"left out of the first lesson afterwards", of(8), "07:19 L1 all a=A; 07:50 R1; 07:55 L1 a-b=not_part; 15:00",
		"a: A told; b: H"},
	{"a lent card, and careful teachers", of(30), works + "06:50 in a; 07:19 L1 a=A; 08:49 L2 a=A; 09:00",
		"a: H L1=B inside look"},
	{"a lent card, repeated by forms, discarded", of(30),
		works + "06:50 in a; 07:19 L1; 08:49 L2; 09:00 discard a; 09:05", "a: A told"},
	{"a lent card, in a form with another tick", of(30), works + "06:50 in a; 07:19 L1 b=H; 09:00 discard a; 09:05",
		"a: A told; b: H inside"},
	{"a lent card, discarded, and a dead kiosk", of(30), "06:50 in a; 09:00 discard a; 09:05", "a: A told; b: ?"},
	{"on the way from the gate to the room", of(30), works + "07:12 in a; 07:19 L1 a=A; 15:00", "a: T L1=A"},
	{"comes at 09:00, and the lesson is from paper", of(30), works + "09:00 in a; 30:00 L2 a=A; 30:05",
		"a: T L2=A told retracted"},
	{"a lesson from paper, in a form for other periods", of(12), "08:35 L1 all; 30:00 L2 blank sure; 30:05",
		"a: H L2=H"},
	{"sent home after the lessons", of(12), works + "06:55 in a-b; 07:19 L1 a=A; 10:20 sent_home a-b; 30:00 L2; 30:05",
		"a: S L1=B; b: S L2=H"},
	{"the permit still runs when the teacher looks", of(30),
		works + "06:50 in a; 09:00 leave a I 09:00 10:40; 10:34 L3; 15:00", "a: H L3=I"},
	{"saving the roll again renews no row", of(30), "07:08 roll all a=A; 07:35 roll b=A; 08:49 L2 a=H; 15:00",
		"a: H told retracted; b: H"},
	{"saving the roll again keeps a T", of(30), "07:30 roll all a=T; 09:00 roll b=A; 15:00", "a: T"},
	{"a repeated tick keeps the card's T", of(30), works + "07:30 in a; 08:35 L1; 15:00", "a: T L1=H"},
	{"an untouched lesson gives no T", of(30), works + "07:19 L1; 08:49 L2 a=H; 15:00", "a: H told retracted"},
	{"ticked, and uses the card in the break", of(30), "07:19 roll all; 10:20 in a; 15:00", "a: H"},
	{"missed at 07:19, ticked at 08:49", of(30), "07:19 L1 all a=A; 08:49 L2 a=H; 15:00", "a: T L1=A told retracted"},
	{"the roll, three days later", of(30), "07:40 in b; 79:00 roll all a=A c=T; 79:05", "a: A held; b: T; c: T; d: H"},
	{"back early from a long illness", of(30), "06:00 leave a-b S; 07:10 roll all sure a=H; 07:19 L1 b=H; 15:00",
		"a: H; b: S L1=H"},
	{"an activity off the premises", of(12), "06:00 leave b D; 08:00 Xswim a-b=H; 08:05", "a: H inside; b: D; c: ?"},
	{"an evening prayer", of(12), "18:05 Xevening a=H b=A; 19:00", "a: ? Xevening=H; b: ? Xevening=A"},
	{"mass truancy waits for the roll", of(30), "06:50 in p-D; 09:00", "a: ?"},
	{"mass truancy, and the roll", of(30), "06:50 in p-D; 09:00 roll sure; 09:05", "a: A told; p: H inside"},
	{"a flu wave", of(30), "06:00 leave b-l S; 06:50 in m-D; 08:30; 08:40 roll; 08:45", "a: A told; b: S"},
	{"one card short, whatever the classmates get", of(12),
		"06:00 leave b S; 06:50 in e-l; 08:30 in c; 08:49 L2 a=not_part d=H; 09:00 correct b H; 15:00", "a: ?"},
	{"just enough cards, whatever the classmates get", of(12),
		"06:00 leave f S; 06:50 in d-l; 07:30 discard d; 07:30 correct e A; 07:35 L1 a=not_part g=A; 08:01",
		"a: A told"},
	{"a class of four, one missing", of(4), "06:50 in b-d; 08:01", "a: A told"},
	{"a class of four, two missing", of(4), "06:50 in c-d; 08:01", "a: ?"},
	{"the kiosk dies near the end", of(30), "06:50 in d-D; 06:58 silent; 09:00", "a: ?"},
	{"a kiosk delivers at 09:20", of(30), "06:00 silent; 09:20 in b-D @06:50; 09:21 heard; 09:25",
		"a: A told; b: H inside"},
	{"a roll after the cut-off ends the doubt", of(30), works + "06:58 silent; 08:20 roll; 08:25", "a: A told"},
	{"two sessions: one stay", twoSessions, works + "06:55 in a-c; 12:05 out b; 16:05 out rest; 16:05 out a; 17:00",
		"a: HH; b: HA held; c: H?"},
	{"two sessions: back after lunch", twoSessions,
		works + "06:55 in a-b; 12:05 out a-b; 12:05 out rest; 12:50 in rest; 13:30 in a; 15:00", "a: HT; b: HA told"},
	{"two sessions: a roll each", twoSessions, "07:10 roll all; 13:10 roll pm all a=A; 15:00", "a: HA told; b: HH"},
	{"two sessions: the wrong button after lunch", twoSessions,
		works + "06:55 in a; 12:05 out a; 12:05 out rest; 12:45 out a; 12:50 in rest; 15:00", "a: H?"},
	{"a roll before the bell", of(30), "06:50 roll all a=A; 07:19 L1 a=H; 15:00", "a: H; b: H"},
	{"a night without a gate", night, "24:30 roll all a=A; 25:00", "a: A told; b: H inside"},
	{"a night", night, "21:50 in rest; 23:10 N1 a=H; 24:40 in c; 25:00",
		"a: H told retracted inside; b: A N1=A told; c: T told retracted inside"},
}

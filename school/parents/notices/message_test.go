package notices

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui/texts"
)

// frames surround the standard texts, because WhatsApp refuses a template that begins or ends with a parameter.
var frames = map[Language]string{
	Indonesian: "Informasi kehadiran siswa.\n%s\nPesan ini dikirim otomatis oleh sekolah.",
	English:    "About your child's attendance.\n%s\nThe school has sent this message automatically.",
}

// senders precede the school's name, because WhatsApp may refuse a template with a line that is only a parameter.
var senders = map[Language]string{Indonesian: "Pengirim: ", English: "Sent by: "}

// Schools have submitted the texts of the guide, so a message must have exactly their parameters.
func TestGuideHasTheTemplateOfEachKind(t *testing.T) {
	var want []string
	c := example(t, attendance.Absent, 0)
	for _, l := range texts.All {
		language, p := Language(l.Tag), phrasebook{l}
		for _, kind := range gateway.Kinds() {
			text := placeholder.ReplaceAllString(p.standard(kind), "{$0}")
			text = strings.ReplaceAll(text, "\n{{school}}", "\n"+senders[language]+"{{school}}")
			if frame, isInGuide := frames[language]; isInGuide {
				want = append(want, fmt.Sprintf("`hadir_%s`\n\n```text\n"+frame+"\n```", kind, text))
			}

			m := Settings{Language: language, Texts: Texts{Absent: "{name}"}}.Message(kind, c)
			names := make([]string, len(m.Params))
			for i, param := range m.Params {
				names[i] = "{" + param.Name + "}"
			}
			isListed := slices.Equal(names, placeholder.FindAllString(p.standard(kind), -1))
			if slices.Sort(names); m.Kind != kind || !isListed || len(slices.Compact(names)) != len(m.Params) {
				t.Errorf("%s: %+v", language, m)
			}
		}
	}

	for _, file := range []string{"whatsapp.md", "id/whatsapp.md"} {
		guide, err := os.ReadFile("../../../docs/school/" + file)
		if err != nil {
			t.Fatal(err)
		}
		for _, template := range want {
			if !strings.Contains(string(guide), template) {
				t.Errorf("%s lacks\n%s", file, template)
			}
		}
	}
}

func TestEachNoticeHasAKindWithATemplate(t *testing.T) {
	keys := []attendance.NoticeKey{{About: attendance.Absent}, {About: attendance.Late}, {Retracts: true}}
	for topic := attendance.RequestTopic; topic <= attendance.StayedTopic; topic++ {
		keys = append(keys, attendance.NoticeKey{Topic: topic})
	}
	for _, key := range keys {
		if kind := kindOf(key); !slices.Contains(gateway.Kinds(), kind) {
			t.Errorf("%+v has the kind %q", key, kind)
		}
	}
}

func TestAnswerWithoutASignIsNeitherToldNorRepeated(t *testing.T) {
	for _, fault := range []gateway.Fault{gateway.Unconfirmed, gateway.PlainText} {
		s := newSchool(t)
		s.answer = always(&gateway.Error{Class: gateway.ErrUnknown, Fault: fault})
		s.morning(1, 11)
		s.runUntil("08:20")
		s.wantStates("1 absent failed", "11 absent failed")
		if len(s.taken) != 2 {
			t.Errorf("%s: the gateway took %v", fault, s.taken)
		}
	}
}

func TestAnswerWithoutASignStartsNoBackoff(t *testing.T) {
	var p pace
	var now time.Time
	failure := &gateway.Error{Class: gateway.ErrUnknown, Fault: gateway.Unconfirmed}
	for _, phone := range []attendance.PhoneNumber{"6281200000001", "6281200000002", "6281200000003"} {
		var n store.Notice
		n.Phone = phone
		p.note(n, failure, now)
		p.pause(n, 0, failure, now)
		if turn := p.turnOf(n); turn.After(now) {
			t.Errorf("%s: a pause of %v", phone, turn.Sub(now))
		}
	}
}

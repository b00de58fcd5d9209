package texts

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/acts"
	"github.com/hadir-school/hadir/school/settings"
)

// ofLog returns the keys of the activity log. A new type of event, kind of fact, action or item needs a text.
func ofLog(s *source) map[string]values {
	const log = "school/acts"
	var types, kinds values
	items := values{"guard_passwords"} // a former switch, which stored events still name
	for _, t := range attendance.EventTypes() {
		types = append(types, t.String())
	}
	for _, k := range attendance.FactKinds() {
		kinds = append(kinds, k.String())
	}
	for _, name := range s.items() {
		isSwitch := func(x settings.Setting) bool { return x.IsSwitch() && x.Switch.Item() == name }
		if !slices.ContainsFunc(settings.All, isSwitch) { // A switch has the text of its setting.
			items = append(items, acts.ItemKey(name))
		}
	}

	changes := kinds.joined(values{"created", "updated", "deleted"})
	facts := changes.but("guardian_link.created guardian_link.updated").and(
		values{"guardian_link"}.joined(s.from(rules, "linkChangeNames")),
		values{"note"}.joined(s.from(rules, "noteStateNames")),
	)
	others := s.among(log, "import many moved removed appointed dismissed graduated switched_on switched_off "+
		"messages_sent messages_unsent unlisted user.removed card_linked")
	return map[string]values{
		"deed.*":      types.but("fact.created fact.updated fact.deleted").and(facts, s.actions(), others),
		"log.act.*":   s.from(rules, "actNames"),
		"logitem.*":   items,
		"logkind.*":   s.from(log, "Kind"),
		"lognotice.*": s.from(rules, "topicNames").and(s.among(rules, "absent late retraction")),
	}
}

// programFiles returns the content of the Go files that have a string and one of some words. It leaves out those that
// only tests use.
func (s *source) programFiles(words ...string) (all []string) {
	var last string
	for _, l := range s.strings {
		if l.file == last || path.Ext(l.file) != ".go" || strings.HasSuffix(path.Dir(l.file), "test") {
			continue
		}
		last = l.file
		content, err := os.ReadFile(path.Join("../..", l.file))
		if err != nil {
			s.t.Fatal(err)
		}
		text := string(content)
		if slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) }) {
			all = append(all, text)
		}
	}
	return all
}

var (
	constant = regexp.MustCompile(`(\w+) += "([^"]*)"`)
	// itemName matches the declaration of an item, with its name as a string or as a constant.
	itemName = regexp.MustCompile(`items\.(?:Plain|Secret)\[[^(]*\((?:fmt\.Sprintf\()?(?:"([^"]*)"|(?:\w+\.)?(\w+))`)
	// auditing matches a file that writes audit notes, and auditAction their actions.
	auditing    = regexp.MustCompile(`attendance\.Audit(Note)?\{|\baudit\(ctx`)
	auditAction = regexp.MustCompile(`"([a-z]+\.[a-z_]+)"`)
)

// items returns the names of all items that package items declares. A number in a name is left out, or is %d.
func (s *source) items() (names []string) {
	files := strings.Join(s.programFiles("items.", `Item = "`), "\n")
	constants := make(map[string]string)
	for _, m := range constant.FindAllStringSubmatch(files, -1) {
		constants[m[1]] = m[2]
	}

	for _, m := range itemName.FindAllStringSubmatch(files, -1) {
		name := m[1] + constants[m[2]]
		if name == "" {
			s.t.Errorf("cannot find the name of the item in %q", m[0])
		}
		names = append(names, strings.ReplaceAll(name, "%d", ""))
	}
	return names
}

// actions returns the actions of all audit notes.
func (s *source) actions() values {
	all := s.from(rules, "printedSecretNames").joined(values{"shown", "replaced"}).and(
		s.among("export/report", "down stopped").after("export."),
		values{"webhook.refused"}, // stored by 0.8.0 and earlier
	)
	for _, file := range s.programFiles("attendance.Audit", "audit(ctx", `Action = "`, `Action  `) {
		for _, m := range constant.FindAllStringSubmatch(file, -1) {
			if strings.HasSuffix(m[1], "Action") && auditAction.MatchString(m[0]) {
				all = append(all, m[2])
			}
		}
		if !auditing.MatchString(file) {
			continue
		}
		for line := range strings.Lines(file) {
			for _, m := range auditAction.FindAllStringSubmatch(line, -1) {
				if !itemName.MatchString(line) && !strings.HasPrefix(strings.TrimSpace(line), "//") {
					all = append(all, m[1])
				}
			}
		}
	}
	return all
}

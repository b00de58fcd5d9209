package ui

import (
	"bytes"
	"embed"
	"encoding/json"
	"fmt"
	"html/template"
	"io/fs"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/ui/texts"
)

// files includes dist, the output of build.mjs. That folder is empty in a binary that Go alone has built.
//
//go:embed templates assets css all:dist
var files embed.FS

// Pages contains the parsed templates and the assets.
type Pages struct {
	// A language takes 2.5 MB, and most schools use one, so it is parsed at its first use.
	templates map[Lang]func() (*template.Template, error)
	assets    map[string]Asset // by plain name, such as app.css
	// urls maps the plain name of an asset to its URL.
	urls     map[string]string
	version  string // see AssetsVersion
	isHosted bool
}

// New loads the assets, and parses the shared templates and the files *.html of each folder. All templates share one
// namespace. New fails only if the build is broken.
func New(folders ...fs.FS) (*Pages, error) { return newPages(availableBundles(), false, folders) }

// hostedPrefix begins the keys of the texts that replace others at a hosted school: one whose servers a hosting
// provider runs.
const hostedPrefix = "hosted."

// NewHosted returns the templates of a hosted school. Its templates show the text hosted.KEY in the place of KEY, if
// there is one.
func NewHosted(folders ...fs.FS) (*Pages, error) { return newPages(availableBundles(), true, folders) }

// newPages returns the pages with built, the output of build.mjs. With nil, the pages have no JavaScript.
func newPages(built fs.FS, isHosted bool, folders []fs.FS) (*Pages, error) {
	sources, err := readTemplates(folders)
	if err != nil {
		return nil, fmt.Errorf("ui: templates: %w", err)
	}
	p := &Pages{
		templates: make(map[Lang]func() (*template.Template, error)),
		assets:    make(map[string]Asset), urls: make(map[string]string), isHosted: isHosted,
	}
	if err := p.loadAssets(built); err != nil {
		return nil, fmt.Errorf("ui: assets: %w", err)
	}
	p.version = p.hashAssets(sources)

	for _, l := range texts.All {
		lang := Lang(l.Tag)
		p.templates[lang] = sync.OnceValues(func() (*template.Template, error) {
			m := &memo{templates: template.New("").Option("missingkey=error")}
			m.templates.Funcs(p.funcs(lang)).Funcs(viewFuncs).Funcs(partFuncs)
			reports := &memo{templates: m.templates} // A large report does not displace the rows of open pages.
			m.templates.Funcs(template.FuncMap{"memo": m.render, "each": reports.renderEach})
			return parseTemplates(m.templates, sources)
		})
	}
	if _, err := p.templates[Indonesian](); err != nil {
		return nil, fmt.Errorf("ui: templates: %w", err)
	}
	return p, nil
}

// funcs returns the functions of the templates for one language.
func (p *Pages) funcs(lang Lang) template.FuncMap {
	clockSeparator, thousandsSeparator := lang.Text("separator.clock"), lang.Text("separator.thousands")
	known := func(key string) bool { return lang.Text(key) != "" }
	// shown returns the key whose text is shown for key: the hosted variant, if that applies.
	shown := func(key string) string {
		if p.isHosted && known(hostedPrefix+key) {
			return hostedPrefix + key
		}
		return key
	}
	text := func(key string, args ...any) (string, error) {
		if !known(key) {
			return "", fmt.Errorf("no text %q", key)
		}
		return lang.Text(shown(key), args...), nil
	}
	seconds := func(t time.Time) string { return strings.ReplaceAll(t.Format("15:04:05"), ":", clockSeparator) }
	clock := func(t time.Time) string { return seconds(t) + " " + zoneName(t) }
	number := func(n any) string { return grouped(fmt.Sprint(n), thousandsSeparator) }
	toJSON := func(v any) (string, error) {
		b, err := json.Marshal(v)
		return string(b), err
	}
	return template.FuncMap{
		"t":      text,
		"known":  known,
		"hosted": func() bool { return p.isHosted },
		// count returns the text of a number. For 1 it uses the key with ".one", if there is one. more fills
		// the further placeholders.
		"count": func(key string, n any, more ...any) (string, error) {
			if fmt.Sprint(n) == "1" && known(key+".one") {
				key += ".one"
			}
			return text(key, append([]any{number(n)}, more...)...)
		},
		// say returns a text with a list of values. It writes times as dates, and groups the digits of counts.
		"say": func(key string, values []any) (string, error) {
			written := slices.Clone(values)
			for i, value := range values {
				switch v := value.(type) {
				case time.Time:
					written[i] = lang.Date(v)
				case int, uint64:
					written[i] = number(v)
				}
			}
			return text(key, written...)
		},
		// figure returns the label of a number in a Count, such as "late", or of another filter of members. Late pupils
		// are counted separately, so "present" is labelled as on time.
		"figure": func(name string) (string, error) {
			if name == string(Present) {
				return text("board.on_time")
			}
			if known("code." + name) {
				return text("code." + name)
			}
			return text("show." + name)
		},
		"texts": scriptTexts(lang),
		// translated returns the description of a mistake in an imported file. It returns "" if the language lacks that
		// text, and the template then shows the English one.
		"translated": func(r Reason) string {
			if !known(texts.MistakePrefix + r.Code) {
				return ""
			}
			return lang.Text(texts.MistakePrefix+r.Code, r.Args...)
		},
		"languages":      func() []texts.Language { return texts.All },
		"otherlanguages": lang.others,
		"assetsversion":  p.AssetsVersion,

		// These functions format numbers and times, and look up assets.
		"lang":     func() string { return string(lang) },
		"number":   number,
		"join":     func(names []string) string { return strings.Join(names, ", ") },
		"json":     toJSON,
		"clock":    clock,
		"zone":     zoneName,
		"date":     lang.LongDate,
		"day":      lang.Date,
		"month":    lang.Month,
		"shortday": lang.Language().ShortDay,
		"weekday":  lang.Language().Weekday,
		"moment":   func(t time.Time) string { return lang.Date(t) + " " + clock(t) },
		"iso":      func(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") },
		"millis":   time.Time.UnixMilli,
		"offset":   func(t time.Time) int { _, offset := t.Zone(); return offset / 60 },
		"span":     spanOf,
		"ms": func(d time.Duration) string {
			digits := strconv.FormatFloat(float64(d.Microseconds())/1000, 'f', 1, 64)
			return strings.Replace(digits, ".", lang.Text("separator.decimal"), 1)
		},
		"metres":   func(m Metres) string { return m.Text(lang.Text("separator.decimal"), thousandsSeparator) },
		"seconds":  seconds,
		"nodehue":  nodeHue,
		"daycount": countDays,
		"asset":    p.assetLink,
		"scripted": p.isScripted,
		"icon": func(key string) (string, error) {
			if d, ok := icons[key]; ok {
				return d, nil
			}
			return "", fmt.Errorf("no icon %q", key)
		},
		"time":       lang.Time,
		"dayofyear":  lang.Language().Day,
		"clockfield": func() template.HTMLAttr { return clockField },
		// These functions return fixed lists for templates to range over, and build the data of small parts.
		"looks":      func() []string { return looks },
		"roles":      func() []string { return []string{"student", "teacher", "admin"} },
		"groupkinds": func() []string { return []string{"class", "department"} },
		"stageicons": func() []string { return stageIcons },
		"acts":       func() []string { return []string{"kill", "freeze", "thaw", "start"} },
		"leaves":     func() []Code { return []Code{Sick, Excused} },
		"choose": func(texts, chosen string, values ...string) SelectOptions {
			return SelectOptions{texts, chosen, values}
		},
		"tally":   func(name string, count int) Tally { return Tally{name, count} },
		"share":   newShareButton,
		"pair":    func(key string, at time.Time) dated { return dated{key, at} },
		"joined":  joinReminders,
		"warning": func(w Warning) string { return w.textOf(lang, shown(w.textKey())) },
	}
}

// scriptTexts returns the template function "texts". That function returns, as JSON for JavaScript, all texts whose
// keys begin with one of the prefixes. It caches each result, because it has to read all texts of the language.
func scriptTexts(lang Lang) func(prefixes ...string) (string, error) {
	var kept sync.Map // by the prefixes, which are constants of the templates
	return func(prefixes ...string) (string, error) {
		id := strings.Join(prefixes, " ")
		if found, ok := kept.Load(id); ok {
			return found.(string), nil
		}

		out := make(map[string]string)
		for key, text := range lang.Language().Texts() {
			if slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(key, p) }) {
				out[key] = text
			}
		}
		encoded, err := json.Marshal(out)
		if err != nil {
			return "", err
		}
		kept.Store(id, string(encoded))
		return string(encoded), nil
	}
}

// grouped inserts the thousands separator into a whole number.
func grouped(digits, separator string) string {
	for i := len(digits) - 3; i > 0 && digits[i-1] != '-'; i -= 3 {
		digits = digits[:i] + separator + digits[i:]
	}
	return digits
}

// zoneName returns the abbreviation of the time zone, such as WIB, or its offset if it has none.
func zoneName(t time.Time) string {
	name, offset := t.Zone()
	if name != "" && name[0] != '+' && name[0] != '-' {
		return name
	}
	return fmt.Sprintf("UTC%+03d:%02d", offset/3600, max(offset, -offset)/60%60)
}

// SelectOptions is the data of a select element. The key of a value's text is Texts, a dot and the value.
type SelectOptions struct {
	Texts, Chosen string
	Values        []string
}

// TemplateOf returns the name of the template of a page, which is that of its type.
func TemplateOf(page any) string { return reflect.TypeOf(page).Name() }

// Render returns a page or a part of one: the template with that name, filled with data.
func (p *Pages) Render(name string, f Frame, data any) ([]byte, error) {
	parse, ok := p.templates[f.Lang]
	if !ok {
		parse = p.templates[Indonesian]
	}
	t, err := parse()
	if err != nil {
		return nil, fmt.Errorf("ui: templates: %w", err)
	}
	v := view{Frame: f, Page: data, Help: helpFor(name)}
	if p.isHosted && slices.Contains(hostedPages, name) {
		v.Help = hostedHelp
	}

	page, err := execute(t, name, v)
	if err != nil {
		return nil, err
	}
	if p.isScripted() || polledPart.Match(page) {
		return page, nil
	}
	// Without JavaScript, the frame warns that the page is not live. Only the rendered content shows whether the page
	// has any live part, so the notice is removed afterwards.
	return notLiveNotice.ReplaceAll(page, nil), nil
}

// notLiveNotice matches the notice that the frame contains if the JavaScript is not built.
var notLiveNotice = regexp.MustCompile(`<p class="alert unprinted" id="not-live">[^<]*</p>`)

// polledPart matches a page whose content JavaScript refreshes. The header, which every page refreshes, precedes main.
var polledPart = regexp.MustCompile(`(?s)<main .*\sdata-poll="[^"]`)

func execute(t *template.Template, name string, v view) ([]byte, error) {
	var b bytes.Buffer
	if err := t.ExecuteTemplate(&b, name, v); err != nil {
		return nil, fmt.Errorf("ui: %s: %w", name, err)
	}
	return b.Bytes(), nil
}

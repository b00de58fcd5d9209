package pages

import (
	"hadir/attendance"
	"hadir/httpapi/auth"
	"hadir/store"
	"hadir/ui"
)

// warner returns what an administrator should attend to at a time; nil if all is well. It must be cheap, and ask no
// other node.
type warner func(tx *store.ReadTx, now attendance.Millis) ([]ui.Warning, error)

// warners returns the sources of warnings, the gravest first.
func (s *Site) warners() []warner {
	return []warner{
		s.warnOfServers,
		s.warnOfBackups,
		s.warnOfCertificate,
		warnOfHeldData,
	}
}

// isStartPage reports whether administrators begin their work at a path. Those pages show the warnings.
func isStartPage(path string) bool {
	return path == "/" || path == "/dashboard" || path == adminPath || path == checklistPath
}

// warnings returns the warnings of all sources. A source that fails becomes a warning itself.
func (s *Site) warnings(r *auth.Request, tx *store.ReadTx) (all []ui.Warning) {
	for _, warn := range s.warners() {
		found, err := warn(tx, attendance.MillisOf(r.Began))
		if err != nil {
			s.Log.Error("cannot read a warning for administrators", "request", r.ID, "error", err)
			found = []ui.Warning{{Key: "unreadable", Href: "/cluster", Values: []any{r.ID}}}
		}
		all = append(all, found...)
	}
	return all
}

func warnOfHeldData(tx *store.ReadTx, _ attendance.Millis) ([]ui.Warning, error) {
	if !tx.IsHeld() {
		return nil, nil
	}
	return []ui.Warning{{Key: "held", Href: paramsPath}}, nil
}

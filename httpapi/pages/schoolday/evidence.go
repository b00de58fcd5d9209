package schoolday

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/ui"
)

// EvidenceView returns the labels for the evidence of a user's check-in. names returns a user's name; see page.NamesOf.
func EvidenceView(names func(uint64) (string, error), user uint64, e attendance.Evidence) (out ui.Evidence, err error) {
	if e.GateCode {
		out.Labels = append(out.Labels, "code")
	}
	if e.Place != 0 {
		out.Labels = append(out.Labels, ui.Label(e.Place.String()))
	}
	if e.FromOutside {
		out.Labels = append(out.Labels, RemoteLabel)
	}
	if e.Phone.IsDoubtful() {
		out.Labels = append(out.Labels, ui.Label(e.Phone.String()))
	}
	// If another user made the check-in, name that user. Otherwise a check-in without any label gets a default label.
	switch other := e.OtherUser(user); {
	case other != 0:
		out.By, err = names(other)
	case len(out.Labels) > 0:
	case e.By.Kind == attendance.DevicePrincipal:
		out.Labels = []ui.Label{"gate"}
	default:
		out.Labels = []ui.Label{"none"}
	}
	return out, err
}

// RemoteView returns the view of a check-in that was made away from the school. For any other, it returns the zero
// value.
func RemoteView(tx *access.Scope, x attendance.Sighting) Remote {
	if x.Remoteness == 0 {
		return Remote{}
	}
	zone := page.Zone(tx.Params().Zone)
	return Remote{Kind: x.Kind.String(), At: zone.Local(x.At), Why: ui.Label(x.Remoteness.String())}
}

// EvidenceAt returns the evidence of the check-in in the event seq, or the zero value if seq is 0.
func EvidenceAt(tx *access.Scope, seq uint64) (ui.Evidence, error) {
	if seq == 0 {
		return ui.Evidence{}, nil
	}
	e, err := tx.Event(seq)
	if err != nil {
		return ui.Evidence{}, err
	}
	return EvidenceView(page.NamesOf(tx), e.DataSubject(), e.Evidence())
}

// RemoteLabel marks a check-in from the internet. A phone at the gate may use mobile data, so ui.Label.IsDoubtful is
// false for this label.
const RemoteLabel ui.Label = "remote"

// ChecksOut reports whether the pages offer a check-out for a person. The staff need it for their timesheets.
func ChecksOut(tx *access.Scope, u attendance.User) bool {
	return u.Role != attendance.Student || settings.PupilsCheckOut(tx)
}

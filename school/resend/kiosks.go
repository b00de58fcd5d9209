package resend

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// Progress states how far a kiosk has resent the card scans that were lost when a backup was restored. A kiosk is a
// card reader at the school's entrance. It keeps its recent scans, and resends them when it notices the restore.
type Progress string

// Progress values.
const (
	NotSeen   Progress = "not_seen" // the kiosk has not reported on the restored state
	Resending Progress = "resending"
	Complete  Progress = "complete"
)

// Kiosk is a kiosk after a restore.
type Kiosk struct {
	Name     string
	Progress Progress
	Backlog  activity.Backlog // the kiosk's last report of its unsent and refused scans; zero if NotSeen
}

// Kiosks returns the kiosks that are not revoked, by id. It includes those that the backup has as unpaired, because
// they may have been paired in the lost interval. reports is the result of [activity.Backlogs.Last].
func Kiosks(s *access.Scope, reports map[uint64]activity.Backlog) (all []Kiosk, _ error) {
	if err := s.NeedEveryone(); err != nil {
		return nil, err
	}
	tokens, err := unchecked.Tx(s).Tokens(0, int(s.Meta().NextToken))
	if err != nil {
		return nil, err
	}
	for _, token := range tokens {
		if token.Scope == attendance.KioskScope && !token.Revoked {
			all = append(all, kioskOf(token.Name, reports[token.ID], s.Meta().History()))
		}
	}
	return all, nil
}

// kioskOf returns a kiosk's progress. history is the id of the current event history, which changes with each restore.
func kioskOf(name string, report activity.Backlog, history string) Kiosk {
	if report.History != history {
		return Kiosk{Name: name, Progress: NotSeen}
	}
	if report.Unsent > 0 || report.Refused > 0 {
		return Kiosk{Name: name, Progress: Resending, Backlog: report}
	}
	return Kiosk{Name: name, Progress: Complete, Backlog: report}
}

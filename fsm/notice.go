package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// putNotice creates the only notice with its key, or changes one; see [attendance.Notice.MayBecome].
func (a *applier) putNotice(f attendance.Fact, n attendance.Notice) (attendance.Outcome, error) {
	if _, reason, err := a.changeableUser(n.UserID); err != nil || reason != attendance.NoReason {
		return a.refuseOrFail(reason, f.ID, err)
	}
	all, err := a.noticesBeside(n)
	if err != nil {
		return attendance.Outcome{}, err
	}
	find := func(key attendance.NoticeKey) store.Notice {
		if i := slices.IndexFunc(all, func(x store.Notice) bool { return x.NoticeKey == key }); i >= 0 {
			return all[i]
		}
		return store.Notice{}
	}

	switch old := find(n.NoticeKey); {
	case old.ID != f.ID || old.Seq != f.Seq || !old.MayBecome(n.State):
		return a.refuse(attendance.FactChanged, f.ID)
	case n.Retracts && !find(n.Original()).MayHaveArrived():
		return a.refuse(attendance.UnknownFact, f.ID)
	}
	typ := attendance.FactUpdated
	if f.ID == 0 {
		typ = attendance.FactCreated
	}

	// A night's arrival on Monday is still needed on Tuesday. Wednesday's first bulletin deletes it.
	if n.IsBulletin() {
		if err := a.DropPassages(n.UserID, n.Day-1); err != nil {
			return attendance.Outcome{}, err
		}
	}

	n.At = a.Meta().Clock
	f.Content = n
	return a.saveFact(typ, f)
}

// noticesBeside returns the stored notices that may have the key of a notice.
func (a *applier) noticesBeside(n attendance.Notice) ([]store.Notice, error) {
	if n.IsBulletin() {
		return a.Bulletins(n.UserID)
	}
	return a.NoticesOf(n.UserID, n.Day)
}

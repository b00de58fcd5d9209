package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// A notice is the stored state of one message to a guardian's phone, such as "your child is absent today". It is
// replicated so that a new leader knows which messages were already sent. A retraction is a notice that takes an
// earlier message back. Notices are stored as facts, the general form of versioned data in the state.

// putNotice creates or updates the notice n. f has the id and the version (Seq) that the sender expects to replace, or
// zeros for a new notice. There is at most one notice per [attendance.NoticeKey].
func (a *applier) putNotice(f attendance.Fact, n attendance.Notice) (attendance.Outcome, error) {
	if _, reason, err := a.changeableUser(n.UserID); err != nil || reason != attendance.NoReason {
		return a.refuseOrFail(reason, f.ID, err)
	}
	all, err := a.relatedNotices(n)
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
		// The sender's version is outdated, or the change of state is not allowed.
		return a.refuse(attendance.FactChanged, f.ID)
	case n.Retracts && n.Phone != "" && !find(n.Original()).MayHaveArrived():
		// The original message was never sent, so there is nothing to take back. A notice without a phone only records
		// what staff have done.
		return a.refuse(attendance.UnknownFact, f.ID)
	}
	typ := attendance.FactUpdated
	if f.ID == 0 {
		typ = attendance.FactCreated
	}

	// A bulletin is a message about an arrival, for example. Yesterday's bulletins are kept, because a night session
	// that began on Monday still needs them on Tuesday. Wednesday's first bulletin deletes Monday's.
	if n.IsBulletin() {
		if err := a.DropPassages(n.UserID, n.Day-1); err != nil {
			return attendance.Outcome{}, err
		}
	}

	n.At = a.Meta().Clock
	f.Content = n
	return a.saveFact(typ, f)
}

// relatedNotices returns a list of stored notices that includes the notice with n's key and the notice that n retracts,
// if they exist.
func (a *applier) relatedNotices(n attendance.Notice) ([]store.Notice, error) {
	if n.IsBulletin() {
		return a.Bulletins(n.UserID)
	}
	return a.NoticesOf(n.UserID, n.Day)
}

package store

import (
	"errors"
	"math"

	"github.com/hadir-school/hadir/attendance"
)

// Notice is a stored [attendance.Notice]: the state of one message to a guardian's phone. A notice reports an absence
// or lateness, or is a bulletin, such as a message about an arrival. It is stored as a fact, the general form of
// entered data. ID is the fact's id, and Seq is the sequence number of its last change.
type Notice struct {
	ID, Seq uint64
	attendance.Notice
}

// Put returns the command that creates the notice, or replaces it unless it has changed since it was read.
func (n Notice) Put() attendance.PutFact {
	n.At = 0
	return attendance.PutFact{ID: n.ID, Seq: n.Seq, Content: n.Notice}
}

func noticeOf(f attendance.Fact) Notice {
	n, _ := f.Content.(attendance.Notice)
	return Notice{f.ID, f.Seq, n}
}

// noticesUnder returns the number with which a notice's key begins, where other facts have a person's id. The day comes
// before the pupil, so one scan finds all notices of a day, or those of one pupil on that day.
func noticesUnder(day attendance.Day, pupil uint64) uint64 {
	return noticeBit | uint64(day)<<32 | pupil
}

// noticePupil masks the pupil in a result of noticesUnder.
const noticePupil = math.MaxUint32

// Notice returns a notice, or ErrNotFound.
func (r *ReadTx) Notice(id uint64) (Notice, error) {
	f, err := r.Fact(attendance.NoticeFact, id)
	if err != nil {
		return Notice{}, err
	}
	return noticeOf(f), nil
}

// Notices returns the notices during p, sorted by day, pupil and id. It omits bulletins.
func (r *ReadTx) Notices(p attendance.DayRange) ([]Notice, error) {
	return r.notices(noticesUnder(max(p.Since, 0), 0), noticesUnder(p.Until, 0))
}

// NoticesOf returns the notices about a pupil on a day, by id. It omits the bulletins.
func (r *ReadTx) NoticesOf(pupil uint64, day attendance.Day) ([]Notice, error) {
	from := noticesUnder(day, pupil)
	return r.notices(from, from+1)
}

// Bulletins returns the bulletins about a pupil, by day and id.
func (r *ReadTx) Bulletins(pupil uint64) (all []Notice, err error) {
	facts, err := r.FactsAbout(bulletinBit|pupil, attendance.Always())
	if err != nil {
		return nil, err
	}
	for _, f := range facts {
		all = append(all, noticeOf(f))
	}
	return all, nil
}

// DropPassages deletes a pupil's bulletins, such as arrival and departure messages, from before the given day. It keeps
// the confirmations of leave requests.
func (t *Tx) DropPassages(pupil uint64, before attendance.Day) error {
	all, err := t.Bulletins(pupil)
	if err != nil {
		return err
	}
	for _, n := range all {
		if n.Topic == attendance.RequestTopic || n.Day >= before {
			continue
		}
		if err := t.DeleteFact(attendance.Fact{ID: n.ID, Content: n.Notice}); err != nil {
			return err
		}
	}
	return nil
}

// notices returns the notices whose result of noticesUnder is in [from, until).
func (r *ReadTx) notices(from, until uint64) (all []Notice, err error) {
	for k, v := range r.rows(bucketFacts, keySeq(from), 0) {
		if seqOf(k) >= until {
			break
		}
		f, err := decodeFact(v)
		if err != nil {
			return nil, err
		}
		all = append(all, noticeOf(f))
	}
	return all, nil
}

// deleteNotices deletes the notices about a pupil.
func (t *Tx) deleteNotices(pupil uint64) (err error) {
	var ids []uint64
	for row := range t.FactRowsWithRemoved(attendance.NoticeFact, 1) {
		if row.Subject == pupil {
			ids = append(ids, row.ID)
		}
	}
	for _, id := range ids {
		err = errors.Join(err, t.DeleteFact(attendance.Fact{ID: id, Content: attendance.Notice{}}))
	}
	return err
}

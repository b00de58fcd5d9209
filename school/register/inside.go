package register

import (
	"hadir/attendance"
	"hadir/store"
)

// Inside reports whether the person is at school now, whatever the letter is. queued is a check-in that waits for its
// decision, or zero.
func (m Member) Inside(queued attendance.Sighting) bool {
	if queued.At > m.last.At {
		return queued.Kind == attendance.In
	}
	return m.last.Kind == attendance.In
}

// lastSighting returns the latest arrival or departure of the present stay that is recorded, claimed or corrected; zero
// for none.
func lastSighting(tx *store.ReadTx, f attendance.Facts, marks []attendance.Mark, day attendance.Day, now attendance.Millis) (
	last attendance.Sighting, err error,
) {
	see := func(kind attendance.Kind, at attendance.Millis) {
		if at > last.At {
			last = attendance.Sighting{Kind: kind, At: at}
		}
	}
	for _, x := range f.Records {
		see(x.Kind, x.At)
	}
	for _, c := range f.Claims {
		see(c.Kind, c.At)
	}
	for i, m := range marks {
		if m.Flags&attendance.Corrected == 0 {
			continue
		}
		entered, err := correctedAt(tx, f, day, uint8(i+1))
		if err != nil {
			return last, err
		}
		entered = min(entered, f.Zone.At(day, f.Sessions(day)[i].End))
		left := m.LeftAt != 0 && m.LeftAt <= now // a correction may announce a departure
		switch {
		case m.Code == attendance.Absent || m.Code == attendance.NotYet:
			see(attendance.Out, entered)
		case m.ArrivedAt != 0 && m.ArrivedAt <= now:
			see(attendance.In, m.ArrivedAt)
		case m.ArrivedAt == 0 && !left && (m.Code == attendance.Present || m.Code == attendance.Late):
			see(attendance.In, entered)
		}
		if left {
			see(attendance.Out, m.LeftAt)
		}
	}
	if last.At < f.Zone.Start(day) && last.At < nightBegins(f, day, now) {
		return attendance.Sighting{}, nil
	}
	return last, nil
}

// correctedAt returns when the latest correction of a session was entered.
func correctedAt(tx *store.ReadTx, f attendance.Facts, day attendance.Day, session uint8) (attendance.Millis, error) {
	var seq uint64
	for _, fact := range f.Entered {
		if c, ok := fact.Content.(attendance.Correction); ok && c.Day == day && c.Session == session {
			seq = fact.Seq
		}
	}
	if seq < tx.Meta().FirstSeq { // entered years ahead, so it is no sighting
		return 0, nil
	}
	e, err := tx.Event(seq)
	return e.At, err
}

// nightBegins returns the opening of a session of the day before that has yet to close; MaxMillis for none.
func nightBegins(f attendance.Facts, day attendance.Day, now attendance.Millis) attendance.Millis {
	for _, h := range f.Sessions(day - 1) {
		if now <= f.Zone.At(day-1, h.End+h.Closes) {
			return f.Zone.At(day-1, h.Start+h.Opens)
		}
	}
	return attendance.MaxMillis
}

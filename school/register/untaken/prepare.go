package untaken

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// Progress counts the classes whose past days are cached.
type Progress struct{ Ready, Classes int }

// IsDone reports whether [Index.School] has to compute only today and yesterday.
func (p Progress) IsDone() bool { return p.Ready == p.Classes }

// Prepare caches the past days that [Index.School] needs to list where attendance was not taken. After a restart,
// computing them takes seconds in a large school, so Prepare works class by class, and a page calls School only when
// the result is done. Prepare stops once it has computed maxCodes attendance codes, and a later call continues. It
// skips the months whose reports are closed.
func (x *Index) Prepare(s *access.Scope, maxCodes int) (Progress, error) {
	days := listedDays(s.Today())
	classes, err := classesDuring(s, days)
	if err != nil {
		return Progress{}, err
	}

	progress := Progress{Classes: len(classes)}
	for _, class := range classes {
		open, err := openDays(unchecked.Tx(s), class.ID, days)
		if err != nil {
			return Progress{}, err
		}
		missing, err := x.countMissing(s, class.ID, open)
		if err != nil {
			return Progress{}, err
		}
		// The budget is used up. The loop goes on only to count the classes that are already cached.
		if missing > 0 && maxCodes <= 0 {
			continue
		}

		progress.Ready++
		if missing == 0 {
			continue
		}
		for _, p := range open {
			if _, err := x.read(unchecked.Tx(s), class.ID, p, s.Now()); err != nil {
				return Progress{}, err
			}
		}
		maxCodes -= missing
	}
	return progress, nil
}

// countMissing estimates the attendance codes that a class's uncached days need. It omits the days whose results
// expire.
func (x *Index) countMissing(s *access.Scope, class uint64, days attendance.DaySet) (codes int, _ error) {
	uncached, err := x.uncached(s, class, days)
	if err != nil {
		return 0, err
	}

	// Counting by month leaves out the months before the school began, which cost little.
	for _, p := range uncached {
		for day := p.Since; day < p.Until; day = day.Month().Until {
			month := day.Month().Within(p)
			members, err := unchecked.Tx(s).MembersDuring(class, month)
			if err != nil {
				return 0, err
			}
			codes += len(members) * month.Len()
		}
	}
	return codes, nil
}

// uncached returns the days for which the cache has no result about a class. It omits today and yesterday, whose
// results expire each minute.
func (x *Index) uncached(s *access.Scope, class uint64, days attendance.DaySet) (all attendance.DaySet, _ error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := x.follow(unchecked.Tx(s)); err != nil {
		return nil, err
	}

	for _, p := range days {
		for day := p.Since; day < p.Until; day++ {
			if _, ok := x.classes[class][day]; !ok && cacheMinute(unchecked.Tx(s), day, s.Now()) == 0 {
				all = all.With(day.Only())
			}
		}
	}
	return all, nil
}

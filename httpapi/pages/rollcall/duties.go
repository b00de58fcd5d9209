package rollcall

import (
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/store"
)

// PutDuty changes the duty with an id, or creates one if the id is 0. It returns the details for the success message.
func PutDuty(r *page.Request, key string, id uint64, fields facts.Form) (page.Details, error) {
	f, err := facts.PutForm(r.Context(), r.Caller, key, facts.Ref{Kind: attendance.DutyFact, ID: id}, fields)
	if err != nil {
		return page.Details{}, err
	}
	return DutyDetails(f), nil
}

// DutyDetails returns the values that a success message lists for a duty. It returns the zero value for any other fact.
func DutyDetails(f attendance.Fact) page.Details {
	duty, ok := f.Content.(attendance.Duty)
	if !ok {
		return page.Details{}
	}
	d := page.Details{User: duty.UserID, Group: duty.GroupID, Label: "duty." + duty.Post.String(), Days: duty.Days()}
	if duty.RunsClass {
		d.Label = "cover.runs"
	}
	return d
}

// MayEnd reports whether a duty has begun before today, and goes on.
func MayEnd(duty attendance.Duty, today attendance.Day) bool {
	return duty.First < today && today <= duty.Last
}

// EndYesterday ends the duty whose id is in the field "end", with yesterday as its last day. The earlier days are kept,
// because they determine who signs the attendance reports for those days.
func EndYesterday(r *page.Request, in *page.Form) (page.Details, error) {
	id, err := in.Number("end", 63)
	if err != nil || id == 0 {
		return page.Details{}, invalid.New("end", invalid.NotID)
	}

	var last attendance.Day
	if _, err := r.Read(r.Latest(), func(tx *access.Scope) error {
		f, err := access.FindDuty(tx, id)
		if err != nil {
			return err
		}
		last = min(tx.Today(), f.Days().Until) - 1 // A page that was left open must not extend a duty that has ended.
		return nil
	}); err != nil {
		return page.Details{}, err
	}
	return PutDuty(r, in.KeyFor(fmt.Sprint("end.", id)), id, facts.Form{"last": last.String()})
}

// DeleteWholeDuty deletes the duty whose id is in the field "delete", including its past days.
func DeleteWholeDuty(r *page.Request, in *page.Form) (deleted page.Details, _ error) {
	id, err := in.Number("delete", 63)
	if err != nil || id == 0 {
		return page.Details{}, invalid.New("delete", invalid.NotID)
	}

	_, err = r.Read(r.Latest(), func(tx *access.Scope) error {
		f, err := access.FindDuty(tx, id)
		if err != nil {
			return err
		}
		deleted = DutyDetails(f)
		return nil
	})
	if err != nil && !errors.Is(err, store.ErrNotFound) { // A retry finds no duty; Delete recognizes its key.
		return page.Details{}, err
	}
	ref := facts.Ref{Kind: attendance.DutyFact, ID: id}
	return deleted, facts.Delete(r.Context(), r.Caller, in.KeyFor(fmt.Sprint(id)), ref, 0)
}

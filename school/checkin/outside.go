package checkin

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

// A school that can be reached from the internet must keep pupils from checking in at home. Such a check-in needs proof
// of place: a gate code, which a screen at the gate shows for a short time, or a location inside the school's area.

var (
	errUnprovenPlace = problem.New(problem.CodeUnprovenPlace, "Nothing was recorded. "+
		"Scan the gate code, send a location inside the school's area, or use the school's Wi-Fi.")
	errUnprovenHosted = problem.New(problem.CodeUnprovenPlace,
		"Nothing was recorded. Scan the gate code, or send a location inside the school's area.")
)

// NeedsProof reports whether the caller's check-ins need a gate code or a location inside the school's area. A hosted
// server cannot distinguish school from home, so it requires proof for each person's own check-in.
func NeedsProof(tx *store.ReadTx, c *access.Caller) (bool, error) {
	// A tunnel carries the requests from the internet to a server that stands in the school.
	if !c.ThroughTunnel() {
		return c.Hosting().IsOn() && c.HasSession(), nil
	}
	way, err := home.Read(tx, c.Hosting())
	if err != nil {
		return false, err
	}
	return !way.AdmitsRemoteCheckIns(), nil
}

// checkPlace returns a problem if a new check-in lacks the proof that the school requires. It needs no quorum.
//
// A retry needs no proof. For example, a check-in with a gate code is accepted at 06:50, but the response is lost. When
// the phone retries at 06:53, the code has expired, and the phone still gets the first decision.
func (svc *Service) checkPlace(ctx context.Context, c *access.Caller, key string, b attendance.CheckIn) error {
	// On the school's own server, only a check-in from the internet can lack proof. On a hosted server, any check-in
	// that users make for themselves can.
	evidence, refusal := evidenceOf(c.Principal(), b), errUnprovenPlace
	isUnproven := evidence.IsRemote()
	if c.Hosting().IsOn() {
		isUnproven, refusal = evidence.IsBare(b.UserID), errUnprovenHosted
	}
	if !isUnproven {
		return nil
	}

	var needsProof bool
	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) (err error) {
		needsProof, err = NeedsProof(s.ReadTx, c)
		return err
	})
	if err != nil || !needsProof {
		return err
	}

	// Refuse the check-in unless it is a retry.
	_, _, err = svc.Decision(ctx, c, cluster.Read{}, c.Principal(), key)
	if problem.IsCode(err, problem.CodeNotFound) {
		return refusal
	}
	return err
}

// evidenceOf returns what a check-in shows of its place before it is decided.
func evidenceOf(sender attendance.Principal, b attendance.CheckIn) attendance.Evidence {
	return attendance.Evidence{
		Place: b.Place, Proof: attendance.Proof{GateCode: b.GateCode}, By: sender, FromOutside: b.FromOutside,
	}
}

package checkin

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/structure"
)

// A school that can be reached from the internet must keep pupils from checking in at home. Such a check-in needs proof
// of place: a gate code, which a screen at the gate shows for a short time, or a location inside the school's area.

var (
	errUnprovenPlace = problem.New(problem.CodeUnprovenPlace, "Nothing was recorded. "+
		"Scan the gate code, send a location inside the school's area, or use the school's Wi-Fi.")
	errUnprovenPublic = problem.New(problem.CodeUnprovenPlace,
		"Nothing was recorded. Scan the gate code, or send a location inside the school's area.")
)

// NeedsProof reports whether the caller's check-ins need a gate code or a location inside the school's area. A public
// server, such as a hosted one, cannot distinguish school from home, so it requires proof for each person's own
// check-in.
func NeedsProof(tx structure.Reader, c *access.Caller) (bool, error) {
	way, err := home.Read(tx, c.Hosting())
	if err != nil {
		return false, err
	}
	// A tunnel carries the requests from the internet to a server that stands in the school.
	if c.ThroughTunnel() {
		return !way.AdmitsRemoteCheckIns(), nil
	}
	return way.IsDirect && c.HasSignIn(), nil
}

// checkPlace returns a problem if a new check-in lacks the proof that the school requires. It needs no quorum.
//
// A retry needs no proof. For example, a check-in with a gate code is accepted at 06:50, but the response is lost. When
// the phone retries at 06:53, the code has expired, and the phone still gets the first decision.
func (svc *Service) checkPlace(ctx context.Context, c *access.Caller, key string, b attendance.CheckIn) error {
	// Through a tunnel, every check-in can lack proof. Otherwise only a person's own can, and only at a public server.
	evidence, refusal := evidenceOf(c.Principal(), b), errUnprovenPlace
	isUnproven := evidence.IsRemote()
	if !c.ThroughTunnel() {
		refusal = errUnprovenPublic
		isUnproven = c.HasSignIn() && evidence.IsBare(b.UserID) && svc.private.Load() != c.Principals()
	}
	if !isUnproven {
		return nil
	}

	var needsProof bool
	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) (err error) {
		needsProof, err = NeedsProof(s, c)
		if err == nil && !needsProof && !c.ThroughTunnel() {
			svc.private.Store(unchecked.Tx(s).Principals())
		}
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

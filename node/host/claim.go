package host

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/internal/fsync"
)

// A host is a machine that runs many schools, and its remote is the off-site folder for their backups. Only one host
// may write to a remote, or an old machine that comes back could overwrite the backups of its replacement. Each host
// therefore stores a claim there, named TERM-ID. For example, the first host stores 1-ABC. It fails, and a restore on a
// new machine stores 2-XYZ. If the first host boots again, it finds the higher claim and stops its schools.

const (
	claimFile    = "/etc/hadir/claim" // contains the name of this host's claim
	claimsFolder = "claims"           // the folder on the remote with one file for each claim
	// firstTerm is the term of a host that started with Init, or with version 0.5.0. A restore has a higher term.
	firstTerm = 1
)

var claimPattern = regexp.MustCompile(`^([1-9][0-9]{0,8})-([A-Z2-7]+)$`)

var (
	// errNotOwner means that the remote has a higher claim, which is unreadable or does not come from a restore.
	errNotOwner = errors.New("another host owns the copies")
	// errReplaced means that a restore on another machine has taken the remote over.
	errReplaced = errors.New("this host was replaced")
)

// claim is a host's claim to a remote. The host with the highest claim owns the remote. Each claim is a separate file,
// so concurrent hosts cannot overwrite each other's claims, and agree on the owner. The zero claim is the lowest.
type claim struct {
	// term increases with each takeover. It is unrelated to Raft's terms.
	term int
	id   string // random; new for each claim, because a clone of a disk shares the earlier claims
}

// claimant is the content of a claim's file on the remote.
type claimant struct {
	Hostname string    `json:"hostname"`
	At       time.Time `json:"at"`
}

func parseClaim(name string) (claim, bool) {
	m := claimPattern.FindStringSubmatch(strings.TrimSpace(name))
	if m == nil {
		return claim{}, false
	}
	term, err := strconv.Atoi(m[1])
	return claim{term: term, id: m[2]}, err == nil
}

func (c claim) name() string { return strconv.Itoa(c.term) + "-" + c.id }

func (c claim) path() string { return claimsFolder + "/" + c.name() }

// isAbove reports whether c outranks other. The higher term wins, and the id breaks a tie.
func (c claim) isAbove(other claim) bool {
	return cmp.Or(cmp.Compare(c.term, other.term), cmp.Compare(c.id, other.id)) > 0
}

// ownClaim returns the claim of this machine, or the zero claim if it has made none.
func (h *Host) ownClaim() (claim, error) {
	text, err := os.ReadFile(h.path(claimFile))
	if errors.Is(err, fs.ErrNotExist) {
		return claim{}, nil
	} else if err != nil {
		return claim{}, err
	}
	c, ok := parseClaim(string(text))
	if !ok {
		return claim{}, fmt.Errorf("%s is damaged: store in it the name of this host's file in the remote's folder %s",
			claimFile, claimsFolder)
	}
	return c, nil
}

// raiseClaim creates a claim for a term, and stores it on this machine. It must run before publishClaim. Otherwise, a
// host that is interrupted between the two would mistake its own claim for another host's.
func (h *Host) raiseClaim(r *remote, term int) error {
	next := claim{term: term, id: rand.Text()}
	if err := makeDir(h.path(envDir), 0o700); err != nil {
		return err
	}
	if err := fsync.WriteFile(h.path(claimFile), []byte(next.name()+"\n")); err != nil {
		return err
	}
	r.claim = next
	return nil
}

// publishClaim writes this host's claim unless the remote has it. It returns an error if another claim is higher.
func (h *Host) publishClaim(ctx context.Context, r *remote) error {
	// A host without a claim creates its first claim, unless another host owns the remote.
	if r.claim == (claim{}) {
		if err := r.checkOwner(ctx); err != nil {
			return err
		}
		if err := h.raiseClaim(r, firstTerm); err != nil {
			return err
		}
	}

	// Write the claim's file only if it is missing or cannot be decrypted. A readable file ends the work here.
	if err := r.readSealed(ctx, r.claim.path(), new(claimant)); !isUnusable(err) {
		return err
	}
	hostname, err := os.Hostname()
	if err != nil {
		return err
	}
	if err := r.writeSealed(ctx, r.claim.path(), claimant{Hostname: hostname, At: h.Clock.Now()}); err != nil {
		return err
	}
	return r.checkOwner(ctx)
}

// highestClaim returns the claim of the owner, or the zero claim if the remote has none.
func (r *remote) highestClaim(ctx context.Context) (claim, error) {
	names, err := r.listFolder(ctx, claimsFolder)
	if err != nil {
		return claim{}, err
	}
	var highest claim
	for _, name := range names {
		if c, ok := parseClaim(name); ok && c.isAbove(highest) {
			highest = c
		}
	}
	return highest, nil
}

// checkOwner returns nil if this host may write to the remote. If there is a higher claim, the error wraps errReplaced
// if that claim comes from a restore and decrypts with the operator's key, and errNotOwner otherwise.
func (r *remote) checkOwner(ctx context.Context) error {
	highest, err := r.highestClaim(ctx)
	if err != nil {
		return err
	}
	if !highest.isAbove(r.claim) {
		return nil
	}

	var other claimant
	err = r.readSealed(ctx, highest.path(), &other)
	if err != nil && !isUnusable(err) {
		return err
	}
	if err != nil || highest.term == firstTerm {
		return fmt.Errorf("%w in %s: if this host is the one in use, run hadir host init with another folder",
			errNotOwner, r.place)
	}
	return fmt.Errorf("%w: another host, %s, restored the schools from %s at %s UTC",
		errReplaced, other.Hostname, r.place, other.At.UTC().Format(time.DateTime))
}

// isOutranked reports whether an error means that the remote has a higher claim.
func isOutranked(err error) bool { return errors.Is(err, errNotOwner) || errors.Is(err, errReplaced) }

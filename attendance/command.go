package attendance

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
)

// Every change to the cluster's state, such as a check-in or a new user, is a [Command]. The leader collects commands
// into an [Entry] of the Raft log, and each node applies them in order.

// Limits of entries and commands. They keep an entry far below the size at which Raft's appends delay heartbeats.
// Decoding rejects an entry that exceeds a limit.
//
// Only a PutItem, a PutRoll, a PutPhotoPart, a Closing or a Lesson may exceed MaxCommandBytes. Only an entry that
// consists of a single PutItem or Closing may exceed MaxEntryBytes.
const (
	MaxCommands     = 256
	MaxEntryBytes   = 128 << 10
	MaxCommandBytes = 4 << 10
	maxItemCommand  = MaxItemBytes + MaxCommandBytes
	maxAnyCommand   = max(maxItemCommand, maxClosingCommand)

	MaxKey         = 64 // an idempotency key
	MaxNodeID      = 64
	MaxName        = 200
	MaxEmail       = 254
	MaxHash        = 256  // an encoded password hash
	MaxTarget      = 64   // the name of an export target
	MaxNote        = 1000 // the remark of a reviewer, or in the audit trail
	MaxAction      = 64   // the name of an action in the audit trail
	MaxSecretValue = 64
	ClusterIDBytes = 16

	MaxAccuracyCM = 10_000_000 // 100 km
)

// ClusterID identifies a cluster: the hash of the server ids that founded it. The zero value means
// that it is not known yet.
type ClusterID [ClusterIDBytes]byte

// String returns the id in hexadecimal.
func (id ClusterID) String() string { return hex.EncodeToString(id[:]) }

// History returns the id of the cluster's event history in an epoch. Each restore or recovery begins a new history,
// with a higher epoch.
func (id ClusterID) History(epoch uint64) string { return fmt.Sprintf("%x-%d", id[:8], epoch) }

// IsZero reports whether the id is not known yet.
func (id ClusterID) IsZero() bool { return id == ClusterID{} }

// Entry is the content of one raft log entry.
type Entry struct {
	Level      uint32 // the cluster's command level, whose rules apply to the entry
	Cluster    ClusterID
	ProposedAt Millis // the leader's wall clock
	Salt       Salt   // random data for the hashes of personal data; see [NewEntry]
	Commands   []Command
}

// Command is one request for a decision.
type Command struct {
	Principal Principal // who sent the command: a user, a guardian, a device or a node
	APIToken  uint64    // id of the API token that acts for the user in Principal; 0 for none
	Sender    Sender    // the sign-in of the user in Principal; zero for none
	Key       string    // idempotency key, 1 … 64 printable ASCII characters; "" for none
	Node      string    // the node that received the request
	Act       ActName   // the act that the command is a part of; zero if the command stands alone
	Basis     *Basis    // what must be unchanged since the node has checked the command; nil for nothing
	Body      Body
}

// SystemCommand returns a command that a node sends on its own behalf, for no user or device.
func SystemCommand(node, key string, body Body) Command {
	return Command{Principal: Principal{Kind: SystemPrincipal}, Key: key, Node: node, Body: body}
}

// Body is the content of a command. The set of implementations is closed.
type Body interface {
	// Op returns the operation code.
	Op() Op
	// check returns an error if the body is invalid, whatever the state is.
	check() error
	// canon writes the fields that the idempotency key protects.
	canon(c codec)
	// wire returns the protobuf message.
	wire() message
}

// Check returns an error if the command is invalid, whatever the state is. The HTTP API calls it
// before it proposes a command, and decoding calls it again, so both apply the same rules.
func (c Command) Check() error {
	switch {
	case c.Body == nil:
		return errors.New("command has no body")
	case !c.Principal.valid():
		return errors.New("principal is not valid")
	case c.APIToken != 0 && c.Principal.Kind != UserPrincipal:
		return errors.New("an API token acts only for a user")
	case len(c.Key) > MaxKey || !printable(c.Key):
		return fmt.Errorf("idempotency key needs at most %d printable ASCII characters", MaxKey)
	case c.Node == "" || len(c.Node) > MaxNodeID || !printable(c.Node):
		return fmt.Errorf("node id needs 1 … %d printable ASCII characters", MaxNodeID)
	}
	if err := cmp.Or(c.checkSender(), c.Act.check(), c.Basis.check()); err != nil {
		return err
	}
	// For any other body, checkIn is zero. A badge is a card or a PIN, and OpUpload carries the PINs in the log of a
	// fingerprint or face terminal. Each line of that log has an idempotency key, so that it counts only once.
	checkIn, _ := c.Body.(CheckIn)
	switch {
	case (checkIn.ByBadge() || c.Body.Op() == OpUpload) && c.Principal.Kind != DevicePrincipal:
		return errors.New("only a device can send a badge")
	case checkIn.Badge.Kind == MachinePIN && c.Key == "":
		return errors.New("a PIN needs the key of its line")
	case checkIn.hasProof() && c.Principal != Principal{UserPrincipal, checkIn.UserID}:
		return errors.New("only a user's own check-in can have a gate code or a phone")
	}
	if err := c.Body.check(); err != nil {
		return fmt.Errorf("%s: %w", c.Body.Op(), err)
	}
	return nil
}

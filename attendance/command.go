package attendance

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
)

// Every change to the cluster's state, such as a check-in or a new user, is a [Command]. The leader collects commands
// into an [Entry] of the Raft log, and each node applies them in order.
//
// Nodes of different releases must understand the same log. Each feature therefore has a command level, a constant
// whose name ends in Level, and is used only once every node supports that level; see [Level].

// Limits of entries and commands. They keep an entry far below the size at which Raft's appends delay heartbeats.
// Decoding rejects an entry that exceeds a limit.
//
// Only a PutItem, a PutRoll, a PutPhotoPart or a PutFact of level 16 or higher may exceed MaxCommandBytes. Only an
// entry that consists of a single PutItem or Closing may exceed MaxEntryBytes.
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
	Level      uint32 // lowest level that supports all commands of the entry
	Cluster    ClusterID
	ProposedAt Millis // the leader's wall clock
	Salt       Salt   // random data for the hashes of personal data; see [NewEntry]
	Commands   []Command
}

// Command is one request for a decision.
type Command struct {
	Principal Principal // who sent the command: a user, a guardian, a device or a node
	APIToken  uint64    // id of the API token that acts for the user in Principal; 0 for none
	Sender    Sender    // the login session of the user in Principal; zero for none
	Key       string    // idempotency key, 1 … 64 printable ASCII characters; "" for none
	Node      string    // the node that received the request
	Body      Body
}

// SystemCommand returns a command that a node sends on its own behalf, for no user or device.
func SystemCommand(node, key string, body Body) Command {
	return Command{Principal: Principal{Kind: SystemPrincipal}, Key: key, Node: node, Body: body}
}

// Level returns the lowest command level at which the command may be proposed.
func (c Command) Level() uint32 {
	if body, ok := c.Body.(NewBody); ok && body.IsNew() {
		return Level
	}
	level := levelOf(c.Body)
	if c.APIToken != 0 {
		level = max(level, APILevel)
	}
	if c.Sender != (Sender{}) {
		level = max(level, SenderLevel)
	}
	return level
}

// levelOf returns the lowest command level that supports a command's body. Within each case, the newest feature is
// tested first, because the first match is returned.
func levelOf(body Body) uint32 {
	switch b := body.(type) {
	case PutShift:
		return ClockLevel
	case PutClockRun:
		return ClockRunLevel
	case PutPhotoPart, PutPhoto:
		return PhotoLevel
	case PutRoll:
		return b.level()
	case ReplaceSecrets:
		return ReplaceLevel
	case Resolve:
		if b.At != 0 {
			return DoubtLevel
		}
	case CheckIn:
		if b.InDoubt {
			return DoubtLevel
		}
		if b.FromOutside {
			return OutsideLevel
		}
		if b.Badge.IsLongCard() {
			return LongCardLevel
		}
		if b.Badge.Kind.IsScanned() {
			return PrintedLevel
		}
		if b.BySchedule {
			return DirectionLevel
		}
		if b.describesClaim() {
			return ClaimLevel
		}
		if b.hasProof() {
			return PhoneLevel
		}
		if b.Place != 0 {
			return PlaceLevel
		}
		if b.Badge.Kind == MachinePIN {
			return MachineLevel
		}
		if b.ByBadge() {
			return CardLevel
		}
	case PutToken:
		switch b.Scope {
		case APIScope:
			return APILevel
		case GateScope:
			return PhoneLevel
		case MachineScope:
			return MachineLevel
		case KioskScope:
			return CardLevel
		}
	case Upload:
		if b.Memory != (Memory{}) {
			return MemoryLevel
		}
		return MachineLevel
	case DecideLines:
		if b.Shift != 0 {
			return MemoryLevel
		}
		return MachineLevel
	case PutItem:
		return b.level()
	case PutBatch:
		return max(LeaveLevel, b.Note.level())
	case PutFact:
		return b.level()
	case DeleteFact:
		return b.level()
	case EraseUser:
		return RetentionLevel
	case Prune:
		if b.Daily() {
			return RetentionLevel
		}
	case SetParams:
		if b.Params.CountsFrom != 0 {
			return HoursLevel
		}
		if b.Params.CoordinateDays != 0 {
			return ChoiceLevel
		}
		if b.Params.NoRequests {
			return DeskLevel
		}
		if b.Params.KeepYears != 0 {
			return RetentionLevel
		}
	case ListSession, EndSession:
		return AccountsLevel
	case Promote:
		if b.Once {
			return OnceLevel
		}
		return PeopleLevel
	case Join:
		if b.KeepsClasses {
			return SecondClassLevel
		}
		return PeopleLevel
	case UndoPromotion, BeginDay:
		return PeopleLevel
	case PutUser:
		if b.Nickname != nil {
			return NicknameLevel
		}
		if b.NonTeaching != nil {
			return NonTeachingLevel
		}
		if slices.ContainsFunc(b.Identifiers, Identifier.IsLongCard) {
			return LongCardLevel
		}
		// The identifiers are sorted by kind, so a printed card is the last.
		if n := len(b.Identifiers); n > 0 && b.Identifiers[n-1].Kind == PrintedCard {
			return PrintedLevel
		}
		// The first release had none of the extended fields, and required an email address for a new user.
		if b.extended() || (b.UserID == 0 && b.Email == "") {
			return PeopleLevel
		}
	}
	return 1
}

// AtLevel returns the command without the check-in fields that level does not support. A restore can lower the level
// while a check-in is queued, and the check-in must be neither delayed nor refused because of that.
func (c Command) AtLevel(level uint32) Command {
	b, ok := c.Body.(CheckIn)
	if !ok || c.Level() <= level {
		return c
	}
	if b.InDoubt && level < DoubtLevel {
		// The older way to send a check-in to a review is a time of receipt in the future.
		b.InDoubt, b.ReceivedAt = false, LostReceipt
	}
	if level < OutsideLevel {
		b.FromOutside = false
	}
	if level < APILevel {
		c.APIToken = 0
	}
	if level < DirectionLevel {
		b.BySchedule = false
	}
	if level < ClaimLevel {
		b.Session, b.OnlineAt = Span{}, 0
	}
	if level < PhoneLevel {
		b.GateCode, b.Phone = false, 0
	}
	if level < PlaceLevel {
		b.Place = 0
	}
	c.Body = b
	return c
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
	if err := c.checkSender(); err != nil {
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

package attendance

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"hadir/attendance/invalid"
)

// Level is the highest command level that this program supports. The cluster uses it after a
// SetLevel command.
const Level uint32 = 14

// PeopleLevel is the lowest command level with identifiers and dated memberships.
const PeopleLevel = 3

// AccountsLevel is the lowest command level with stored sessions and temporary passwords.
const AccountsLevel = 4

// RetentionLevel is the lowest command level with erasure and the daily Prune.
const RetentionLevel = 5

// SchoolDayLevel is the lowest command level with facts, and at which offline check-ins have their own time.
const SchoolDayLevel = 6

// DeskLevel is the lowest command level with duties, roll calls, reasons for lateness and Params.NoRequests.
const DeskLevel = 7

// RecapLevel is the lowest command level with closed months.
const RecapLevel = 8

// CardLevel is the lowest command level with check-ins by card, and with kiosks.
const CardLevel = 9

// MachineLevel is the lowest command level with attendance machines.
const MachineLevel = 10

// PlaceLevel is the lowest command level with places, with evidence in outcomes, and at which coordinates expire.
const PlaceLevel = 11

// PhoneLevel is the lowest command level with gate codes and the keys of phones.
const PhoneLevel = 12

// ClaimLevel is the lowest command level at which claims expire, and a session has one open claim of each kind.
const ClaimLevel = 13

// APILevel is the lowest command level with API tokens.
const APILevel = 14

// SenderLevel is the lowest command level with Command.Sender.
const SenderLevel = 14

// ChoiceLevel is the lowest command level with Params.CoordinateDays, and at which data from below RetentionLevel is
// held until an administrator has set them.
const ChoiceLevel = 14

// Limits of entries and commands. An entry stays far below the size at which raft's appends delay
// heartbeats. An entry that exceeds a limit is not decoded.
const (
	MaxCommands     = 256
	MaxEntryBytes   = 128 << 10
	MaxCommandBytes = 4 << 10

	MaxKey         = 64
	MaxNodeID      = 64
	MaxName        = 200
	MaxEmail       = 254
	MaxHash        = 256 // an encoded password hash
	MaxTarget      = 64
	MaxNote        = 1000
	MaxAction      = 64
	MaxSecretValue = 64
	ClusterIDBytes = 16

	MaxAccuracyCM = 10_000_000 // 100 km
)

// ClusterID identifies a cluster: the hash of the server ids that founded it. The zero value means
// that it is not known yet.
type ClusterID [ClusterIDBytes]byte

// String returns the id in hexadecimal.
func (id ClusterID) String() string { return hex.EncodeToString(id[:]) }

// History returns the id of a history of the cluster. A restore and a recovery begin a new one,
// with a higher epoch.
func (id ClusterID) History(epoch uint64) string { return fmt.Sprintf("%x-%d", id[:8], epoch) }

// IsZero reports whether the id is not known yet.
func (id ClusterID) IsZero() bool { return id == ClusterID{} }

// Entry is the content of one raft log entry.
type Entry struct {
	Level      uint32 // lowest level that supports all commands of the entry
	Cluster    ClusterID
	ProposedAt Millis // the leader's wall clock
	Salt       Salt   // see [NewEntry]
	Commands   []Command
}

// Command is one request for a decision.
type Command struct {
	Principal Principal
	APIToken  uint64 // id of the API token that acts for the user in Principal; 0 for none
	Sender    Sender // the session of the user in Principal; zero for none
	Key       string // idempotency key, 1 … 64 printable ASCII characters; "" for none
	Node      string // the node that received the request
	Body      Body
}

// Level returns the lowest command level at which the command may be proposed.
func (c Command) Level() uint32 {
	if c.APIToken != 0 {
		return APILevel
	}
	if c.Sender != (Sender{}) {
		return SenderLevel
	}
	switch b := c.Body.(type) {
	case CheckIn:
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
	case Upload, DecideLines:
		return MachineLevel
	case PutFact:
		return b.level()
	case DeleteFact:
		if b.Kind == PlaceFact {
			return PlaceLevel
		}
		if b.Kind >= DutyFact {
			return DeskLevel
		}
		return SchoolDayLevel
	case EraseUser:
		return RetentionLevel
	case Prune:
		if b.Daily() {
			return RetentionLevel
		}
	case SetParams:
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
	case Join, Promote, UndoPromotion, BeginDay:
		return PeopleLevel
	case PutUser:
		if b.extended() || (b.UserID == 0 && b.Email == "") {
			return PeopleLevel
		}
	}
	return 1
}

// AtLevel returns the command without the evidence that a level lacks. A restore can lower the level while a check-in
// waits, and that must not delay or refuse it.
func (c Command) AtLevel(level uint32) Command {
	b, ok := c.Body.(CheckIn)
	if !ok || c.Level() <= level {
		return c
	}
	c.APIToken = 0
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

// Op is the code of an operation. Codes are append-only and never reused.
type Op uint8

// The operations.
const (
	OpCheckIn          Op = 1
	OpPutUser          Op = 2
	OpDeactivateUser   Op = 3
	OpSetPassword      Op = 4
	OpPutGroup         Op = 5
	OpDeleteGroup      Op = 6
	OpSetParams        Op = 7
	OpSetClock         Op = 8
	OpSetLevel         Op = 9
	OpRotateSecret     Op = 10
	OpBumpSessionEpoch Op = 11
	OpExportMark       Op = 12
	OpResolve          Op = 13
	OpPrune            Op = 14
	OpVerify           Op = 15
	OpPutToken         Op = 16
	OpRevokeToken      Op = 17
	OpAudit            Op = 18
	OpJoin             Op = 19
	OpPromote          Op = 20
	OpUndoPromotion    Op = 21
	OpBeginDay         Op = 22
	OpListSession      Op = 23
	OpEndSession       Op = 24
	OpEraseUser        Op = 25
	OpPutFact          Op = 26
	OpDeleteFact       Op = 27
	OpUpload           Op = 28
	OpDecideLines      Op = 29
)

// Quiet reports whether the operation has no event of its own. Nodes propose such operations in the
// background, or as steps of a bundle.
func (op Op) Quiet() bool {
	switch op {
	case OpSetLevel, OpExportMark, OpPrune, OpVerify, OpBeginDay, OpListSession, OpUpload, OpDecideLines:
		return true
	}
	return false
}

// String returns the name of the operation, as in logs and audit events.
func (op Op) String() string { return nameOf(opNames, op) }

var opNames = map[Op]string{
	OpCheckIn: "check_in", OpPutUser: "put_user", OpDeactivateUser: "deactivate_user", OpSetPassword: "set_password",
	OpPutGroup: "put_group", OpDeleteGroup: "delete_group", OpSetParams: "set_params", OpSetClock: "set_clock",
	OpSetLevel: "set_level", OpRotateSecret: "rotate_secret", OpBumpSessionEpoch: "bump_session_epoch",
	OpExportMark: "export_mark", OpResolve: "resolve", OpPrune: "prune", OpVerify: "verify", OpPutToken: "put_token",
	OpRevokeToken: "revoke_token", OpAudit: "audit", OpJoin: "join", OpPromote: "promote",
	OpUndoPromotion: "undo_promotion", OpBeginDay: "begin_day", OpListSession: "list_session",
	OpEndSession: "end_session", OpEraseUser: "erase_user", OpPutFact: "put_fact", OpDeleteFact: "delete_fact",
	OpUpload: "upload", OpDecideLines: "decide_lines",
}

// CheckIn records an arrival or a departure.
type CheckIn struct {
	UserID       uint64
	Badge        Identifier // a card or a PIN from a device, instead of UserID: the state machine finds its holder
	Kind         Kind
	Location     Location
	ClientTime   Millis // evidence only, unless HasOwnTime; 0 if the client sent none
	Offline      bool   // the client stored the check-in at ClientTime and sent it later
	ClaimTrusted bool   // the receiving node vouches for ClientTime, as it does for a kiosk

	// What the receiving node has verified. The idempotency key does not protect it, because a retry may differ.
	Place    Placement
	GateCode bool    // a fresh one came with the user's own check-in
	Phone    PhoneID // that signed the user's own check-in
	Session  Span    // of a claim, from [Facts.SessionSpan]; zero if it is not known
	OnlineAt Millis  // of a claim: a request of its sender between ClientTime and the receipt; 0 if none is known

	// Time of receipt. The idempotency key does not protect it, because a retry is older.
	Age        Millis // monotonic time from receipt to proposal
	WallClock  bool   // a restart of the node lost the age: ReceivedAt is used instead
	ReceivedAt Millis // wall clock of the receiving node
	Recorded   bool   // waited in an outbox: the client has the response "recorded"
}

// HasOwnTime reports whether the check-in counts at ClientTime instead of its receipt.
func (b CheckIn) HasOwnTime() bool { return b.Offline || b.ClaimTrusted }

func (b CheckIn) hasProof() bool { return b.GateCode || b.Phone != 0 }

func (b CheckIn) describesClaim() bool { return b.Session != Span{} || b.OnlineAt != 0 }

// ByBadge reports whether the check-in has a badge instead of a user.
func (b CheckIn) ByBadge() bool { return b.Badge.Kind != 0 }

// Subject returns the same number for all check-ins of a user, and another one for all of a badge. It is 0 for neither.
// Two badges may share a number.
func (b CheckIn) Subject() uint64 {
	if !b.ByBadge() {
		return b.UserID
	}
	number, err := strconv.ParseUint(b.Badge.Value, 10, 32)
	if err != nil { // a PIN with letters
		number = uint64(crc32.ChecksumIEEE([]byte(b.Badge.Value)))
	}
	return 1<<63 | number
}

// PutUser creates (UserID 0) or changes a user. A change keeps the fields that are zero, so that
// two concurrent changes both take effect.
type PutUser struct {
	UserID       uint64
	Name         string
	Email        string
	Role         Role
	Active       *bool // nil creates an inactive user
	PasswordHash string
	Sex          Sex
	Identifiers  []Identifier // to set, by kind; an empty value removes one
}

// SetIdentifier adds the change of an identifier to the command. An empty value removes the identifier.
func (b *PutUser) SetIdentifier(id Identifier) {
	if id.Kind == Email && id.Value != "" {
		b.Email = id.Value // works at every level
		return
	}
	b.Identifiers = append(b.Identifiers, id)
	slices.SortFunc(b.Identifiers, func(x, y Identifier) int { return cmp.Compare(x.Kind, y.Kind) })
}

// Apply returns the user with the fields that the command sets.
func (b PutUser) Apply(u User) User {
	u.Name = cmp.Or(b.Name, u.Name)
	u.Email = cmp.Or(b.Email, u.Email)
	u.Role = cmp.Or(b.Role, u.Role)
	u.Sex = cmp.Or(b.Sex, u.Sex)
	if b.Active != nil {
		u.Active = *b.Active
	}
	for _, id := range b.Identifiers {
		*u.identifier(id.Kind) = id.Value
	}
	return u
}

// IsEmpty reports whether the command sets nothing.
func (b PutUser) IsEmpty() bool {
	return b.Name == "" && b.Email == "" && b.Role == 0 && b.Active == nil && b.PasswordHash == "" && !b.extended()
}

// extended reports whether the command has fields of PeopleLevel.
func (b PutUser) extended() bool { return b.Sex != 0 || len(b.Identifiers) > 0 }

// DeactivateUser ends the rights and sessions of a user. Earlier records stay.
type DeactivateUser struct{ UserID uint64 }

// EraseUser deletes the personal data of a deactivated user for good, also from earlier events. Records and
// memberships stay under the id.
type EraseUser struct{ UserID uint64 }

// SetPassword replaces the password and ends the user's sessions. A password that another user sets, here or by
// PutUser, is temporary.
type SetPassword struct {
	UserID       uint64
	PasswordHash string
}

// PutGroup creates (GroupID 0) or changes a group. A change keeps Name and Kind if they are zero.
// It lists the members and teachers to add and remove instead of all, so that a group may be larger
// than a command. They join and leave today.
type PutGroup struct {
	GroupID        uint64
	Name           string
	Kind           GroupKind
	AddMembers     []uint64
	RemoveMembers  []uint64
	AddTeachers    []uint64
	RemoveTeachers []uint64
}

// DeleteGroup deletes a group with its past and planned memberships. Its users stay.
type DeleteGroup struct{ GroupID uint64 }

// SetParams replaces all parameters.
type SetParams struct{ Params Params }

// SetClock sets the replicated clock back after a wrong clock has moved it ahead.
type SetClock struct{ Clock Millis }

// SetLevel raises the command level that may be proposed.
type SetLevel struct{ Level uint32 }

// RotateSecret sets a shared secret. The previous value stays valid unless DropPrevious is set.
type RotateSecret struct {
	Name         string
	Value        []byte
	DropPrevious bool
}

// BumpSessionEpoch ends the sessions of a user, or of all users (UserID 0). If it names another user than the
// sender, it also deletes the [Phones] of that user.
type BumpSessionEpoch struct{ UserID uint64 }

// ExportMark reports the progress of an export target.
type ExportMark struct {
	Target  string
	Seq     uint64
	Retired bool // the target is removed and no longer delays the deletion of events
}

// Resolve decides a review.
type Resolve struct {
	Seq    uint64
	Accept bool
	Note   string
}

// Prune raises the floor and deletes the events up to ThroughSeq.
type Prune struct {
	Floor      Millis
	ThroughSeq uint64 // 0 keeps all events
}

// Daily reports whether b is the zero value. The state machine then takes both limits from Params.KeepYears, and
// does the next step of all deletions that are due.
func (b Prune) Daily() bool { return b == Prune{} }

// Verify has the chain hash after an event. A node with another hash at that event has diverged and
// stops.
type Verify struct {
	Seq  uint64
	Hash Hash
}

// PutToken creates (TokenID 0) or changes a device token. A token that needs pairing is created with
// the hash of its code. That hash can be replaced once, within PairingTime, by a command that
// changes nothing else. An API token belongs to the sender, and never changes.
type PutToken struct {
	TokenID uint64
	Name    string
	Hash    []byte // SHA-256 of the token; empty keeps the present one
	Groups  []uint64
	Scope   TokenScope // a change keeps the present one

	// Of a new token with MachineScope; see [Token]. A revoked one with the same hash becomes valid again.
	Serial       string
	OwnDirection bool
}

// NewToken returns the token that the command creates at a time, without its id and hash.
func (b PutToken) NewToken(now Millis) Token {
	t := Token{
		Name: b.Name, Groups: b.Groups, Scope: b.Scope, Serial: b.Serial, OwnDirection: b.OwnDirection,
		CreatedAt: now, UpdatedAt: now,
	}
	if b.Scope.NeedsPairing() {
		t.PairBy = now + PairingTime
	}
	return t
}

// RevokeToken revokes a device token.
type RevokeToken struct{ TokenID uint64 }

// Audit records an administrative or security action that does not change the state.
type Audit struct {
	Action  string // lower-case words with dots, such as "backup.taken"
	Subject string
	Note    string
}

// FoundedAction is the action of the first event of a cluster that is founded below RetentionLevel, because a founder
// is down. It distinguishes that cluster from one of a program that deleted nothing.
const FoundedAction = "cluster.founded"

// Op implements Body.
func (CheckIn) Op() Op          { return OpCheckIn }
func (PutUser) Op() Op          { return OpPutUser }
func (DeactivateUser) Op() Op   { return OpDeactivateUser }
func (SetPassword) Op() Op      { return OpSetPassword }
func (PutGroup) Op() Op         { return OpPutGroup }
func (DeleteGroup) Op() Op      { return OpDeleteGroup }
func (SetParams) Op() Op        { return OpSetParams }
func (SetClock) Op() Op         { return OpSetClock }
func (SetLevel) Op() Op         { return OpSetLevel }
func (RotateSecret) Op() Op     { return OpRotateSecret }
func (BumpSessionEpoch) Op() Op { return OpBumpSessionEpoch }
func (ExportMark) Op() Op       { return OpExportMark }
func (Resolve) Op() Op          { return OpResolve }
func (Prune) Op() Op            { return OpPrune }
func (Verify) Op() Op           { return OpVerify }
func (PutToken) Op() Op         { return OpPutToken }
func (RevokeToken) Op() Op      { return OpRevokeToken }
func (Audit) Op() Op            { return OpAudit }
func (Join) Op() Op             { return OpJoin }
func (Promote) Op() Op          { return OpPromote }
func (UndoPromotion) Op() Op    { return OpUndoPromotion }
func (BeginDay) Op() Op         { return OpBeginDay }
func (ListSession) Op() Op      { return OpListSession }
func (EndSession) Op() Op       { return OpEndSession }
func (EraseUser) Op() Op        { return OpEraseUser }
func (PutFact) Op() Op          { return OpPutFact }
func (DeleteFact) Op() Op       { return OpDeleteFact }
func (Upload) Op() Op           { return OpUpload }
func (DecideLines) Op() Op      { return OpDecideLines }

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

func (b CheckIn) check() error {
	switch {
	case (b.UserID != 0) == b.ByBadge():
		return errors.New("needs either a user id or a badge")
	case b.Badge != Identifier{} && (!b.Badge.Kind.IsBadge() || b.Badge.check() != nil):
		return errors.New("badge is malformed")
	case b.Kind != In && b.Kind != Out:
		return errors.New("type is neither in nor out")
	case !inRange(b.ClientTime) || !inRange(b.Age) || !inRange(b.ReceivedAt),
		!inRange(b.Session.From) || !inRange(b.Session.Until) || !inRange(b.OnlineAt):
		return errors.New("a time is out of range")
	case b.describesClaim() && !b.Offline:
		return errors.New("only an offline check-in can have a session or a time online")
	case b.WallClock && b.Age != 0, !b.WallClock && b.ReceivedAt != 0:
		return errors.New("needs either an age or a time of receipt, not both")
	case b.ClaimTrusted && !b.Offline && !b.ByBadge(), b.HasOwnTime() && b.ClientTime == 0:
		return errors.New("an offline check-in needs a client time, and only its claim or that of a badge can be trusted")
	case b.Place > Uncertain, b.Place != 0 && !b.Location.Known:
		return errors.New("placement is not known, or lacks a location")
	}
	return b.Location.check()
}

func (l Location) check() error {
	if !l.Known {
		if l.LatE7 != 0 || l.LonE7 != 0 || l.AccuracyCM != 0 {
			return errors.New("an unknown location has no coordinates")
		}
		if l.Error > LocationTimeout {
			return errors.New("location error is not known")
		}
		return nil
	}
	switch {
	case l.Error != NoLocationError:
		return errors.New("a known location has no error")
	case l.AccuracyCM > MaxAccuracyCM:
		return errors.New("accuracy is out of range")
	}
	return l.Point().check()
}

func (b PutUser) check() error {
	create := b.UserID == 0
	switch {
	case (create || b.Role != 0) && (b.Role < Student || b.Role > Admin):
		return invalid.New("role", invalid.Unknown)
	case len(b.PasswordHash) > MaxHash || !printable(b.PasswordHash):
		return errors.New("password hash is malformed")
	case b.Sex > Female:
		return invalid.New("sex", invalid.Unknown)
	}
	for i, id := range b.Identifiers {
		if _, known := identifierNames[id.Kind]; !known || (i > 0 && id.Kind <= b.Identifiers[i-1].Kind) {
			return errors.New("kinds of identifiers need to be known, ascending and different")
		}
		if err := id.check(); err != nil && id.Value != "" {
			return err
		}
	}
	if b.Email != "" {
		if err := CheckEmail(b.Email); err != nil {
			return err
		}
	}
	if create || b.Name != "" {
		return CheckName(b.Name)
	}
	return nil
}

func (b EraseUser) check() error      { return need("user id", b.UserID) }
func (b DeactivateUser) check() error { return need("user id", b.UserID) }

func (b SetPassword) check() error {
	if b.PasswordHash == "" || len(b.PasswordHash) > MaxHash || !printable(b.PasswordHash) {
		return errors.New("password hash is malformed")
	}
	return need("user id", b.UserID)
}

func (b PutGroup) check() error {
	create := b.GroupID == 0
	if (create || b.Kind != 0) && b.Kind != Class && b.Kind != Department {
		return invalid.New("kind", invalid.Unknown)
	}
	for _, ids := range [][]uint64{b.AddMembers, b.RemoveMembers, b.AddTeachers, b.RemoveTeachers} {
		if err := checkIDs(ids); err != nil {
			return err
		}
	}
	if create || b.Name != "" {
		return CheckName(b.Name)
	}
	return nil
}

func (b DeleteGroup) check() error { return need("group id", b.GroupID) }

func (b SetParams) check() error { return b.Params.Validate() }

func (b SetClock) check() error {
	if b.Clock <= 0 || b.Clock > MaxMillis {
		return errors.New("clock is out of range")
	}
	return nil
}

func (b SetLevel) check() error { return need("level", uint64(b.Level)) }

func (b RotateSecret) check() error {
	switch {
	case !validAction(b.Name):
		return errors.New("secret name is malformed")
	case len(b.Value) < 16 || len(b.Value) > MaxSecretValue:
		return fmt.Errorf("secret needs 16 … %d bytes", MaxSecretValue)
	}
	return nil
}

func (BumpSessionEpoch) check() error { return nil }

func (b ExportMark) check() error {
	if b.Target == "" || len(b.Target) > MaxTarget || !printable(b.Target) {
		return fmt.Errorf("export target needs 1 … %d printable ASCII characters", MaxTarget)
	}
	return nil
}

func (b Resolve) check() error {
	if b.Seq == 0 {
		return errors.New("seq of the review is missing")
	}
	return CheckText("note", b.Note, MaxNote)
}

func (b Prune) check() error {
	if !b.Daily() && (b.Floor <= 0 || b.Floor > MaxMillis) {
		return errors.New("floor is out of range")
	}
	return nil
}

func (b Verify) check() error { return need("seq", b.Seq) }

func (b PutToken) check() error {
	if len(b.Hash) != 32 && (len(b.Hash) != 0 || b.TokenID == 0) {
		return errors.New("token hash needs 32 bytes")
	}
	if _, known := scopeNames[b.Scope]; !known {
		return invalid.New("scope", invalid.Unknown)
	}
	if b.Scope == MachineScope {
		if err := CheckSerial(b.Serial); err != nil {
			return err
		}
	} else if b.Serial != "" || b.OwnDirection {
		return errors.New("only a machine has a serial number and a direction")
	}
	if b.Scope == APIScope && len(b.Groups) > 0 {
		return errors.New("an API token has no groups")
	}
	if err := checkIDs(b.Groups); err != nil {
		return err
	}
	return CheckName(b.Name)
}

func (b RevokeToken) check() error { return need("token id", b.TokenID) }

func (b Audit) check() error {
	if !validAction(b.Action) {
		return errors.New("action needs lower-case words with dots")
	}
	if err := CheckText("subject", b.Subject, MaxName); err != nil {
		return err
	}
	return CheckText("note", b.Note, MaxNote)
}

func need(field string, value uint64) error {
	if value == 0 {
		return fmt.Errorf("%s is missing", field)
	}
	return nil
}

// checkIDs returns an error unless ids are ascending and distinct, so that one set has one form.
func checkIDs(ids []uint64) error {
	for i, id := range ids {
		if id == 0 || (i > 0 && id <= ids[i-1]) {
			return errors.New("ids need to be ascending, different and not 0")
		}
	}
	return nil
}

// CheckName returns an invalid.Field named name unless s can be the name of a user, a group or
// a token.
func CheckName(s string) error {
	if s == "" {
		return invalid.New("name", invalid.Missing)
	}
	if s[0] == ' ' || s[len(s)-1] == ' ' {
		return invalid.New("name", invalid.Spaces)
	}
	return CheckText("name", s, MaxName)
}

// CheckText returns an invalid.Field unless s is one line of UTF-8 with at most maxBytes bytes.
func CheckText(field, s string, maxBytes int) error {
	if len(s) > maxBytes {
		return invalid.New(field, invalid.TooLong, maxBytes)
	}
	if !utf8.ValidString(s) {
		return invalid.New(field, invalid.NotUTF8)
	}
	// Only the set Cc, which is fixed: wider Unicode classes differ between Go versions.
	if strings.ContainsFunc(s, unicode.IsControl) {
		return invalid.New(field, invalid.Control)
	}
	return nil
}

// CheckEmail returns an invalid.Field named email unless s has the form name@domain, with at
// most MaxEmail printable ASCII characters.
func CheckEmail(s string) error {
	name, domain, _ := strings.Cut(s, "@")
	if name == "" || domain == "" || len(s) > MaxEmail || !printable(s) ||
		strings.Contains(domain, "@") || strings.ContainsAny(s, ` <>,"`) {
		return invalid.New("email", invalid.Email)
	}
	return nil
}

func validAction(s string) bool {
	return s != "" && len(s) <= MaxAction && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz._") == ""
}

// printable reports whether s is ASCII from space to tilde.
func printable(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' })
}

func inRange(m Millis) bool { return m >= 0 && m <= MaxMillis }

package attendance

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/hadir-school/hadir/attendance/pb"
)

// Errors of DecodeEntry. A node that finds one in a committed entry stops.
var (
	// ErrUnknownLevel means that the entry needs a newer binary.
	ErrUnknownLevel = errors.New("unknown command level")
	// ErrUnknownOp means that the entry contains an operation that this binary does not know.
	ErrUnknownOp = errors.New("unknown operation")
	// ErrMalformed means that the bytes are not an entry, or exceed a limit.
	ErrMalformed = errors.New("malformed entry")
)

type message = proto.Message

var marshal = proto.MarshalOptions{Deterministic: true}

// EncodeEntry encodes an entry. It rejects every entry that DecodeEntry would reject, so a node never commits an entry
// that it cannot decode.
func EncodeEntry(e Entry) ([]byte, error) {
	m := &pb.Entry{Level: e.Level, ClusterId: e.Cluster[:], ProposedAtMs: int64(e.ProposedAt)}
	if e.Level >= saltLevel {
		m.Salt = e.Salt[:]
	}
	if err := e.check(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	m.Commands = make([]*pb.Command, len(e.Commands))
	for i, c := range e.Commands {
		w, err := c.wire()
		if err != nil {
			return nil, fmt.Errorf("%w: command %d: %w", ErrMalformed, i, err)
		}
		m.Commands[i] = w
	}
	b, err := marshal.Marshal(m)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	if limit := maxEntryBytes(len(e.Commands)); len(b) > limit {
		return nil, fmt.Errorf("%w: entry has %d bytes, more than %d", ErrMalformed, len(b), limit)
	}
	return b, nil
}

// maxEntryBytes returns the limit for an entry with a number of commands.
func maxEntryBytes(commands int) int {
	if commands == 1 {
		return maxAnyCommand
	}
	return MaxEntryBytes
}

// DecodeEntry reads what EncodeEntry wrote. Unknown fields, operations and levels, exceeded limits
// and values out of range are errors. Protobuf has several encodings of one value, and all are
// accepted: entries are never hashed. Memory is bounded by a small multiple of len(b).
func DecodeEntry(b []byte) (Entry, error) {
	level, commands, err := scan(b)
	// A newer entry may follow other rules, so its level outranks an error of scan.
	if err != nil && level <= uint64(Level) {
		return Entry{}, err
	}
	if level > uint64(Level) {
		return Entry{}, fmt.Errorf("%w %d: this binary supports levels up to %d", ErrUnknownLevel, level, Level)
	}
	if limit := maxEntryBytes(commands); len(b) > limit {
		return Entry{}, fmt.Errorf("%w: %d bytes, more than %d", ErrMalformed, len(b), limit)
	}
	var m pb.Entry
	if err := proto.Unmarshal(b, &m); err != nil {
		return Entry{}, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	if len(m.ProtoReflect().GetUnknown()) > 0 || len(m.ClusterId) != ClusterIDBytes {
		return Entry{}, fmt.Errorf("%w: unknown fields, or no cluster id", ErrMalformed)
	}
	e := Entry{
		Level: m.Level, Cluster: ClusterID(m.ClusterId), ProposedAt: Millis(m.ProposedAtMs),
		Commands: make([]Command, len(m.Commands)),
	}
	if copy(e.Salt[:], m.Salt); len(m.Salt) != 0 && len(m.Salt) != len(e.Salt) {
		return Entry{}, fmt.Errorf("%w: salt of %d bytes", ErrMalformed, len(m.Salt))
	}
	for i, w := range m.Commands {
		c, err := fromWire(w)
		if err != nil {
			return Entry{}, fmt.Errorf("command %d: %w", i, err)
		}
		e.Commands[i] = c
	}
	if err := e.check(); err != nil {
		return Entry{}, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return e, nil
}

// Size returns the number of bytes that the command takes in an entry, or an error if it is invalid.
func (c Command) Size() (int, error) {
	w, err := c.wire()
	if err != nil {
		return 0, err
	}
	// Plus the field tag (1 byte) and the length (2 bytes, unless it needs more).
	size := proto.Size(w)
	return size + 1 + max(2, protowire.SizeVarint(uint64(size))), nil
}

// EncodeCommand returns the bytes of one command, which a node sends to the leader.
func EncodeCommand(c Command) ([]byte, error) {
	w, err := c.wire()
	if err != nil {
		return nil, err
	}
	return marshal.Marshal(w)
}

// DecodeCommand reads what EncodeCommand wrote, as strictly as DecodeEntry.
func DecodeCommand(b []byte) (Command, error) {
	if len(b) > maxAnyCommand {
		return Command{}, fmt.Errorf("%w: command has %d bytes", ErrMalformed, len(b))
	}
	var w pb.Command
	if err := proto.Unmarshal(b, &w); err != nil {
		return Command{}, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return fromWire(&w)
}

// scan reads the level of an entry and counts its commands before anything is decoded: an entry of
// a newer level may exceed today's limits, and 65 000 empty commands fit in an entry but take 60
// times its memory. With an error it still returns the level, if it has read it.
func scan(b []byte) (level uint64, n int, err error) {
	malformed := func(code int) (uint64, int, error) {
		return level, n, fmt.Errorf("%w: %w", ErrMalformed, protowire.ParseError(code))
	}
	for len(b) > 0 {
		num, typ, tag := protowire.ConsumeTag(b)
		if tag < 0 {
			return malformed(tag)
		}
		size := protowire.ConsumeFieldValue(num, typ, b[tag:])
		if size < 0 {
			return malformed(size)
		}
		switch value := b[tag : tag+size]; {
		case num == fieldLevel && typ == protowire.VarintType:
			level, _ = protowire.ConsumeVarint(value)
		case num == fieldCommands && typ == protowire.BytesType:
			n++
			if err == nil && n > MaxCommands {
				err = fmt.Errorf("%w: more than %d commands", ErrMalformed, MaxCommands)
			}
		}
		b = b[tag+size:]
	}
	return level, n, err
}

// Field numbers of pb.Entry that scan reads.
const (
	fieldLevel    = 1
	fieldCommands = 4
)

func (e Entry) check() error {
	switch {
	case e.Level == 0 || e.Level > Level:
		return fmt.Errorf("level %d is not within 1 … %d", e.Level, Level)
	case e.Cluster.IsZero():
		return errors.New("no cluster id")
	case !inRange(e.ProposedAt):
		return errors.New("proposal time is out of range")
	case (e.Level >= saltLevel) != (e.Salt != Salt{}):
		return fmt.Errorf("the salt does not match level %d", e.Level)
	case len(e.Commands) == 0 || len(e.Commands) > MaxCommands:
		return fmt.Errorf("%d commands, not 1 … %d", len(e.Commands), MaxCommands)
	}
	for _, c := range e.Commands {
		if c.Level() > e.Level {
			return fmt.Errorf("%s needs level %d, the entry has %d", c.Body.Op(), c.Level(), e.Level)
		}
	}
	return nil
}

func (c Command) wire() (*pb.Command, error) {
	if err := c.Check(); err != nil {
		return nil, err
	}
	body, err := marshal.Marshal(c.Body.wire())
	if err != nil {
		return nil, err
	}
	w := &pb.Command{
		Op: pb.Op(c.Body.Op()), PrincipalKind: uint32(c.Principal.Kind), PrincipalId: c.Principal.ID,
		Key: c.Key, NodeId: c.Node, Body: body, TokenId: c.APIToken,
		SenderRole: uint32(c.Sender.Role), SenderSession: uint64(c.Sender.Session),
		SenderEpoch: c.Sender.Epoch, SenderGlobal: c.Sender.Global, SenderSecret: c.Sender.Secret,
	}
	if n := proto.Size(w); n > maxBytesOf(c.Body) {
		return nil, fmt.Errorf("%s has %d bytes, more than %d", c.Body.Op(), n, maxBytesOf(c.Body))
	}
	return w, nil
}

func fromWire(w *pb.Command) (Command, error) {
	if w.Op <= 0 || w.Op > 255 || decoders[Op(w.Op)] == nil {
		return Command{}, fmt.Errorf("%w %d", ErrUnknownOp, w.Op)
	}
	if len(w.ProtoReflect().GetUnknown()) > 0 || w.PrincipalKind > 255 || w.SenderRole > 255 {
		return Command{}, fmt.Errorf("%w: unknown fields", ErrMalformed)
	}
	size := proto.Size(w)
	if size > Op(w.Op).maxBytes() {
		return Command{}, fmt.Errorf("%w: %s has %d bytes", ErrMalformed, Op(w.Op), size)
	}
	body, err := decoders[Op(w.Op)](w.Body)
	if err != nil {
		return Command{}, fmt.Errorf("%w: %s: %w", ErrMalformed, Op(w.Op), err)
	}
	if size > maxBytesOf(body) {
		return Command{}, fmt.Errorf("%w: %s has %d bytes", ErrMalformed, Op(w.Op), size)
	}
	c := Command{
		Principal: Principal{Kind: PrincipalKind(w.PrincipalKind), ID: w.PrincipalId},
		Key:       w.Key, Node: w.NodeId, Body: body, APIToken: w.TokenId,
		Sender: Sender{
			Role: Role(w.SenderRole), Session: SessionID(w.SenderSession),
			Epoch: w.SenderEpoch, Global: w.SenderGlobal, Secret: w.SenderSecret,
		},
	}
	if err := c.Check(); err != nil {
		return Command{}, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return c, nil
}

// decoders has one function for each operation.
var decoders = map[Op]func([]byte) (Body, error){
	OpCheckIn: decoder(func(m *pb.CheckIn) (Body, error) {
		if m.Type > 255 || m.LocationError > 255 || m.Place > 255 || m.Card != "" && m.Pin != "" {
			return nil, errRange
		}
		if m.CardKind != 0 && (m.CardKind > 255 || !IdentifierKind(m.CardKind).IsScanned()) {
			return nil, errRange
		}
		return CheckIn{
			UserID: m.UserId, Badge: badgeOf(m), Kind: Kind(m.Type), Place: Placement(m.Place),
			GateCode: m.GateCode, Phone: PhoneID(m.Phone), BySchedule: m.BySchedule, FromOutside: m.FromOutside,
			Session: Span{Millis(m.SessionFromMs), Millis(m.SessionUntilMs)}, OnlineAt: Millis(m.OnlineAtMs),
			Location: Location{
				Known: m.HasLocation, LatE7: m.LatitudeE7, LonE7: m.LongitudeE7,
				AccuracyCM: m.AccuracyCm, Error: LocationError(m.LocationError),
			},
			ClientTime: Millis(m.ClientTimeMs), Offline: m.Offline, ClaimTrusted: m.ClaimTrusted,
			Age: Millis(m.AgeMs), WallClock: m.WallClock, ReceivedAt: Millis(m.ReceivedAtMs), Recorded: m.Recorded,
			InDoubt: m.InDoubt,
		}, nil
	}),
	OpPutUser: decoder(func(m *pb.PutUser) (Body, error) {
		if m.Role > 255 || m.Sex > 255 || len(m.IdentifierKinds) != len(m.IdentifierValues) {
			return nil, errRange
		}
		b := PutUser{
			UserID: m.UserId, Name: m.Name, Email: m.Email, Role: Role(m.Role), PasswordHash: m.PasswordHash,
			Sex: Sex(m.Sex), NonTeaching: m.NonTeaching, Nickname: m.Nickname,
		}
		for i, kind := range m.IdentifierKinds {
			b.Identifiers = append(b.Identifiers, Identifier{IdentifierKind(kind), m.IdentifierValues[i]})
		}
		if !m.KeepActive {
			b.Active = &m.Active
		}
		return b, nil
	}),
	OpDeactivateUser: decoder(func(m *pb.DeactivateUser) (Body, error) { return DeactivateUser{UserID: m.UserId}, nil }),
	OpSetPassword: decoder(func(m *pb.SetPassword) (Body, error) {
		return SetPassword{UserID: m.UserId, PasswordHash: m.PasswordHash}, nil
	}),
	OpPutGroup: decoder(func(m *pb.PutGroup) (Body, error) {
		if m.Kind > 255 {
			return nil, errRange
		}
		return PutGroup{
			GroupID: m.GroupId, Name: m.Name, Kind: GroupKind(m.Kind), AddMembers: m.AddMembers,
			RemoveMembers: m.RemoveMembers, AddTeachers: m.AddTeachers, RemoveTeachers: m.RemoveTeachers,
		}, nil
	}),
	OpDeleteGroup: decoder(func(m *pb.DeleteGroup) (Body, error) { return DeleteGroup{GroupID: m.GroupId}, nil }),
	OpSetParams: decoder(func(m *pb.SetParams) (Body, error) {
		p := Params{
			Window: Millis(m.WindowMs), Skew: Millis(m.SkewMs), Deferral: Millis(m.DeferralMs),
			KeyRetention: Millis(m.KeyRetentionMs), ExportMargin: m.ExportMargin, Zone: Zone{Name: m.ZoneName},
			School: m.School, KeepYears: m.KeepYears, NoRequests: m.NoRequests, CoordinateDays: m.CoordinateDays,
			CountsFrom: Day(m.CountsFrom),
		}
		if len(m.ZoneFromMs) != len(m.ZoneOffsetS) || len(m.ZoneFromMs) > MaxZoneChanges {
			return nil, errRange
		}
		for i, from := range m.ZoneFromMs {
			p.Zone.Changes = append(p.Zone.Changes, ZoneChange{From: Millis(from), OffsetS: m.ZoneOffsetS[i]})
		}
		return SetParams{Params: p}, nil
	}),
	OpSetClock: decoder(func(m *pb.SetClock) (Body, error) { return SetClock{Clock: Millis(m.ClockMs)}, nil }),
	OpSetLevel: decoder(func(m *pb.SetLevel) (Body, error) { return SetLevel{Level: m.Level}, nil }),
	OpRotateSecret: decoder(func(m *pb.RotateSecret) (Body, error) {
		return RotateSecret{Name: m.Name, Value: m.Value, DropPrevious: m.DropPrevious}, nil
	}),
	OpBumpSessionEpoch: decoder(func(m *pb.BumpSessionEpoch) (Body, error) { return BumpSessionEpoch{UserID: m.UserId}, nil }),
	OpExportMark: decoder(func(m *pb.ExportMark) (Body, error) {
		return ExportMark{Target: m.Target, Seq: m.Seq, Retired: m.Retired}, nil
	}),
	OpResolve: decoder(func(m *pb.Resolve) (Body, error) {
		return Resolve{Seq: m.Seq, Accept: m.Accept, Note: m.Note, At: Millis(m.AtMs)}, nil
	}),
	OpPrune: decoder(func(m *pb.Prune) (Body, error) {
		return Prune{Floor: Millis(m.FloorMs), ThroughSeq: m.ThroughSeq}, nil
	}),
	OpVerify: decoder(func(m *pb.Verify) (Body, error) {
		if len(m.Hash) != len(Hash{}) {
			return nil, errRange
		}
		return Verify{Seq: m.Seq, Hash: Hash(m.Hash)}, nil
	}),
	OpPutToken: decoder(func(m *pb.PutToken) (Body, error) {
		if m.Scope > 255 {
			return nil, errRange
		}
		return PutToken{
			TokenID: m.TokenId, Name: m.Name, Hash: m.Hash, Groups: m.GroupIds, Scope: TokenScope(m.Scope),
			Serial: m.Serial, OwnDirection: m.OwnDirection,
		}, nil
	}),
	OpRevokeToken: decoder(func(m *pb.RevokeToken) (Body, error) { return RevokeToken{TokenID: m.TokenId}, nil }),
	OpAudit: decoder(func(m *pb.Audit) (Body, error) {
		return Audit{Action: m.Action, Subject: m.Subject, Note: m.Note}, nil
	}),
	OpJoin: decoder(func(m *pb.Join) (Body, error) {
		period := DayRange{Day(m.Since), Day(m.Until)}
		return Join{
			GroupID: m.GroupId, Users: m.UserIds, AsTeachers: m.AsTeachers, DayRange: period,
			KeepsClasses: m.KeepsClasses,
		}, nil
	}),
	OpPromote: decoder(func(m *pb.Promote) (Body, error) {
		return Promote{From: m.From, To: m.To, On: Day(m.On), Except: m.Except, Once: m.Once}, nil
	}),
	OpUndoPromotion: decoder(func(m *pb.UndoPromotion) (Body, error) { return UndoPromotion{From: m.From}, nil }),
	OpBeginDay:      decoder(func(*pb.BeginDay) (Body, error) { return BeginDay{}, nil }),
	OpListSession:   decoder(func(m *pb.Session) (Body, error) { return ListSession(signInOf(m)), nil }),
	OpEndSession:    decoder(func(m *pb.Session) (Body, error) { return EndSession(signInOf(m)), nil }),
	OpEraseUser:     decoder(func(m *pb.EraseUser) (Body, error) { return EraseUser{UserID: m.UserId}, nil }),
	OpPutFact: decoder(func(m *pb.PutFact) (Body, error) {
		f, err := DecodeFact(m.Fact)
		if err != nil {
			return nil, err
		}
		return PutFact(f), nil
	}),
	OpDeleteFact: decoder(func(m *pb.DeleteFact) (Body, error) {
		if m.Kind > 255 {
			return nil, errRange
		}
		return DeleteFact{Kind: FactKind(m.Kind), ID: m.Id, Seq: m.Seq, Since: Day(m.Since)}, nil
	}),
	OpUpload: decoder(func(m *pb.Upload) (Body, error) {
		if m.MemoryStage > 255 {
			return nil, errRange
		}
		lines, err := linesOf(m.Lines)
		memory := Memory{Request: m.MemoryRequest, Stage: MemoryStage(m.MemoryStage), AccessControl: m.AccessControl}
		return Upload{Lines: lines, Stamp: m.Stamp, Memory: memory}, err
	}),
	OpDecideLines: decoder(func(m *pb.DecideLines) (Body, error) {
		lines, err := linesOf(m.Lines)
		return DecideLines{MachineID: m.MachineId, Accept: m.Accept, Lines: lines, Shift: Millis(m.ShiftMs)}, err
	}),
	OpPutBatch:       decoder(decodeBatch),
	OpPutShift:       decoder(decodeShift),
	OpPutRoll:        decoder(decodeRoll),
	OpReplaceSecrets: decoder(decodeReplaceSecrets),
	OpPutClockRun:    decoder(decodeClockRun),
	OpPutPhotoPart:   decoder(decodePhotoPart),
	OpPutPhoto:       decoder(decodePhoto),
	OpPutItem: decoder(func(m *pb.PutItem) (Body, error) {
		return PutItem{Name: m.Name, Value: m.Value, Compare: m.Compare, Version: m.Version}, nil
	}),
}

func badgeOf(m *pb.CheckIn) Identifier {
	switch {
	case m.CardKind != 0:
		return Identifier{IdentifierKind(m.CardKind), m.Card}
	case m.Card != "":
		return Identifier{Card, m.Card}
	case m.Pin != "":
		return Identifier{MachinePIN, m.Pin}
	}
	return Identifier{}
}

func linesOf(all []*pb.Line) (lines []MachineLine, err error) {
	for _, m := range all {
		switch {
		case m.Type > 255:
			return nil, errRange
		case len(m.ProtoReflect().GetUnknown()) > 0:
			return nil, errUnknownFields
		}
		lines = append(lines, MachineLine{PIN: m.Pin, Wall: Millis(m.WallMs), Kind: Kind(m.Type)})
	}
	return lines, nil
}

func signInOf(m *pb.Session) SignIn {
	return SignIn{
		UserID: m.UserId, ID: SessionID(m.Id), Epoch: m.Epoch, Global: m.Global,
		Issued: Millis(m.IssuedMs), Expires: Millis(m.ExpiresMs), Device: m.Device,
	}
}

var (
	errRange         = errors.New("a number is out of range")
	errUnknownFields = errors.New("unknown fields")
)

// decoder returns the function that decodes one type of body.
func decoder[M any, P interface {
	*M
	message
}](convert func(P) (Body, error)) func([]byte) (Body, error) {
	return func(b []byte) (Body, error) {
		m := P(new(M))
		if err := proto.Unmarshal(b, m); err != nil {
			return nil, err
		}
		if len(m.ProtoReflect().GetUnknown()) > 0 {
			return nil, errUnknownFields
		}
		return convert(m)
	}
}

func (b CheckIn) wire() message {
	m := &pb.CheckIn{
		UserId: b.UserID, Type: uint32(b.Kind), HasLocation: b.Location.Known, LatitudeE7: b.Location.LatE7,
		LongitudeE7: b.Location.LonE7, AccuracyCm: b.Location.AccuracyCM, LocationError: uint32(b.Location.Error),
		ClientTimeMs: int64(b.ClientTime), Offline: b.Offline, ClaimTrusted: b.ClaimTrusted, AgeMs: int64(b.Age),
		WallClock: b.WallClock, ReceivedAtMs: int64(b.ReceivedAt), Recorded: b.Recorded, Place: uint32(b.Place),
		GateCode: b.GateCode, Phone: uint64(b.Phone), BySchedule: b.BySchedule, FromOutside: b.FromOutside,
		SessionFromMs: int64(b.Session.From), SessionUntilMs: int64(b.Session.Until), OnlineAtMs: int64(b.OnlineAt),
		InDoubt: b.InDoubt,
	}
	if b.Badge.Kind == MachinePIN {
		m.Pin = b.Badge.Value
	} else {
		m.Card = b.Badge.Value
	}
	if b.Badge.Kind.IsScanned() {
		m.CardKind = uint32(b.Badge.Kind)
	}
	return m
}

func (b PutUser) wire() message {
	m := &pb.PutUser{
		UserId: b.UserID, Name: b.Name, Email: b.Email, Role: uint32(b.Role), PasswordHash: b.PasswordHash,
		Active: b.Active != nil && *b.Active, KeepActive: b.Active == nil, Sex: uint32(b.Sex),
		NonTeaching: b.NonTeaching, Nickname: b.Nickname,
	}
	for _, id := range b.Identifiers {
		m.IdentifierKinds = append(m.IdentifierKinds, byte(id.Kind))
		m.IdentifierValues = append(m.IdentifierValues, id.Value)
	}
	return m
}

func (b EraseUser) wire() message      { return &pb.EraseUser{UserId: b.UserID} }
func (b DeactivateUser) wire() message { return &pb.DeactivateUser{UserId: b.UserID} }

func (b SetPassword) wire() message {
	return &pb.SetPassword{UserId: b.UserID, PasswordHash: b.PasswordHash}
}

func (b PutGroup) wire() message {
	return &pb.PutGroup{
		GroupId: b.GroupID, Name: b.Name, Kind: uint32(b.Kind), AddMembers: b.AddMembers,
		RemoveMembers: b.RemoveMembers, AddTeachers: b.AddTeachers, RemoveTeachers: b.RemoveTeachers,
	}
}

func (b DeleteGroup) wire() message { return &pb.DeleteGroup{GroupId: b.GroupID} }

func (b SetParams) wire() message {
	m := &pb.SetParams{
		WindowMs: int64(b.Params.Window), SkewMs: int64(b.Params.Skew), DeferralMs: int64(b.Params.Deferral),
		KeyRetentionMs: int64(b.Params.KeyRetention), ExportMargin: b.Params.ExportMargin, ZoneName: b.Params.Zone.Name,
		School: b.Params.School, KeepYears: b.Params.KeepYears, NoRequests: b.Params.NoRequests,
		CoordinateDays: b.Params.CoordinateDays, CountsFrom: int32(b.Params.CountsFrom),
	}
	for _, c := range b.Params.Zone.Changes {
		m.ZoneFromMs = append(m.ZoneFromMs, int64(c.From))
		m.ZoneOffsetS = append(m.ZoneOffsetS, c.OffsetS)
	}
	return m
}

func (b SetClock) wire() message { return &pb.SetClock{ClockMs: int64(b.Clock)} }
func (b SetLevel) wire() message { return &pb.SetLevel{Level: b.Level} }

func (b RotateSecret) wire() message {
	return &pb.RotateSecret{Name: b.Name, Value: b.Value, DropPrevious: b.DropPrevious}
}

func (b BumpSessionEpoch) wire() message { return &pb.BumpSessionEpoch{UserId: b.UserID} }

func (b ExportMark) wire() message {
	return &pb.ExportMark{Target: b.Target, Seq: b.Seq, Retired: b.Retired}
}

func (b Resolve) wire() message {
	return &pb.Resolve{Seq: b.Seq, Accept: b.Accept, Note: b.Note, AtMs: int64(b.At)}
}

func (b Prune) wire() message {
	return &pb.Prune{FloorMs: int64(b.Floor), ThroughSeq: b.ThroughSeq}
}

func (b Verify) wire() message { return &pb.Verify{Seq: b.Seq, Hash: b.Hash[:]} }

func (b PutToken) wire() message {
	return &pb.PutToken{
		TokenId: b.TokenID, Name: b.Name, Hash: b.Hash, GroupIds: b.Groups, Scope: uint32(b.Scope),
		Serial: b.Serial, OwnDirection: b.OwnDirection,
	}
}

func (b RevokeToken) wire() message { return &pb.RevokeToken{TokenId: b.TokenID} }

func (b Audit) wire() message {
	return &pb.Audit{Action: b.Action, Subject: b.Subject, Note: b.Note}
}

func (b Join) wire() message {
	return &pb.Join{
		GroupId: b.GroupID, UserIds: b.Users, AsTeachers: b.AsTeachers, Since: int32(b.Since), Until: int32(b.Until),
		KeepsClasses: b.KeepsClasses,
	}
}

func (b Promote) wire() message {
	return &pb.Promote{From: b.From, To: b.To, On: int32(b.On), Except: b.Except, Once: b.Once}
}
func (b UndoPromotion) wire() message { return &pb.UndoPromotion{From: b.From} }
func (BeginDay) wire() message        { return &pb.BeginDay{} }

func (b ListSession) wire() message {
	return &pb.Session{
		UserId: b.UserID, Id: uint64(b.ID), Epoch: b.Epoch, Global: b.Global,
		IssuedMs: int64(b.Issued), ExpiresMs: int64(b.Expires), Device: b.Device,
	}
}

func (b EndSession) wire() message { return ListSession(b).wire() }

func (b PutFact) wire() message { return &pb.PutFact{Fact: Fact(b).Encode()} }

func (b DeleteFact) wire() message {
	return &pb.DeleteFact{Kind: uint32(b.Kind), Id: b.ID, Seq: b.Seq, Since: int32(b.Since)}
}

func (b Upload) wire() message {
	return &pb.Upload{
		Lines: wireLines(b.Lines), Stamp: b.Stamp,
		MemoryRequest: b.Memory.Request, MemoryStage: uint32(b.Memory.Stage), AccessControl: b.Memory.AccessControl,
	}
}

func (b DecideLines) wire() message {
	return &pb.DecideLines{MachineId: b.MachineID, Accept: b.Accept, Lines: wireLines(b.Lines), ShiftMs: int64(b.Shift)}
}

func wireLines(lines []MachineLine) (all []*pb.Line) {
	for _, l := range lines {
		all = append(all, &pb.Line{Pin: l.PIN, WallMs: int64(l.Wall), Type: uint32(l.Kind)})
	}
	return all
}

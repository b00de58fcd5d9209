package attendance

import (
	"errors"

	"google.golang.org/protobuf/proto"

	"github.com/hadir-school/hadir/attendance/pb"
)

// This file converts the body of each command to and from its protobuf message, field by field. Protobuf has no 8-bit
// integers, so a decoder rejects an enumeration above 255, which the conversion would truncate to another value.
// [Command.Check] validates everything else afterwards.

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
			Sex: Sex(m.Sex), NonTeaching: m.NonTeaching, Nickname: m.Nickname, LastDay: (*Day)(m.LastDay),
			ActiveSince: Day(m.ActiveSince),
		}
		for i, kind := range m.IdentifierKinds {
			b.Identifiers = append(b.Identifiers, Identifier{IdentifierKind(kind), m.IdentifierValues[i]})
		}
		if !m.KeepActive {
			b.Active = &m.Active
		}
		return b, nil
	}),
	OpDeactivateUser: decoder(func(m *pb.DeactivateUser) (Body, error) {
		return DeactivateUser{UserID: m.UserId}, nil
	}),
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
	OpBumpSignInEpoch: decoder(func(m *pb.BumpSessionEpoch) (Body, error) {
		return BumpSignInEpoch{UserID: m.UserId}, nil
	}),
	OpPutWatermark: decoder(func(m *pb.ExportMark) (Body, error) {
		return PutWatermark{Target: m.Target, Seq: m.Seq, Retired: m.Retired}, nil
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
	OpListSignIn:    decoder(func(m *pb.Session) (Body, error) { return ListSignIn(signInOf(m)), nil }),
	OpEndSignIn:     decoder(func(m *pb.Session) (Body, error) { return EndSignIn(signInOf(m)), nil }),
	OpEraseUser:     decoder(func(m *pb.EraseUser) (Body, error) { return EraseUser{UserID: m.UserId}, nil }),
	OpRemoveUser:    decoder(func(m *pb.RemoveUser) (Body, error) { return RemoveUser{UserID: m.UserId}, nil }),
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
		return Upload{Lines: lines, Stamp: m.Stamp, Memory: memory, IsMisdated: m.Misdated}, err
	}),
	OpDecideLines: decoder(func(m *pb.DecideLines) (Body, error) {
		lines, err := linesOf(m.Lines)
		return DecideLines{MachineID: m.MachineId, Accept: m.Accept, Lines: lines, Shift: Millis(m.ShiftMs)}, err
	}),
	OpPutBatch:          decoder(decodeBatch),
	OpPutTimeCorrection: decoder(decodeTimeCorrection),
	OpPutRoll:           decoder(decodeRoll),
	OpReplaceSecrets:    decoder(decodeReplaceSecrets),
	OpPutClockRun:       decoder(decodeClockRun),
	OpPutPhotoPart:      decoder(decodePhotoPart),
	OpPutPhoto:          decoder(decodePhoto),
	OpUndo:              decoder(decodeUndo),
	OpPutItem: decoder(func(m *pb.PutItem) (Body, error) {
		return PutItem{Name: m.Name, Value: m.Value, Compare: m.Compare, Version: m.Version}, nil
	}),
}

// badgeOf returns the card or PIN of a check-in, or zero. CardKind is set only for a QR code or a barcode.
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

// linesOf converts the lines of a fingerprint or face terminal's log.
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
		UserID: m.UserId, ID: SignInID(m.Id), Epoch: m.Epoch, Global: m.Global,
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
		NonTeaching: b.NonTeaching, Nickname: b.Nickname, LastDay: (*int32)(b.LastDay),
		ActiveSince: int32(b.ActiveSince),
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

func (b BumpSignInEpoch) wire() message { return &pb.BumpSessionEpoch{UserId: b.UserID} }

func (b PutWatermark) wire() message {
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

func (b ListSignIn) wire() message {
	return &pb.Session{
		UserId: b.UserID, Id: uint64(b.ID), Epoch: b.Epoch, Global: b.Global,
		IssuedMs: int64(b.Issued), ExpiresMs: int64(b.Expires), Device: b.Device,
	}
}

func (b EndSignIn) wire() message { return ListSignIn(b).wire() }

func (b PutFact) wire() message { return &pb.PutFact{Fact: Fact(b).Encode()} }

func (b DeleteFact) wire() message {
	return &pb.DeleteFact{Kind: uint32(b.Kind), Id: b.ID, Seq: b.Seq, Since: int32(b.Since)}
}

func (b Upload) wire() message {
	return &pb.Upload{
		Lines: wireLines(b.Lines), Stamp: b.Stamp, Misdated: b.IsMisdated,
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

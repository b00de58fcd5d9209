package attendance

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/hadir-school/hadir/attendance/pb"
)

// This file encodes Raft log entries and commands as protobuf. Every node must read an entry in the same way, so
// decoding is strict: a node stops at an entry that it does not fully understand, instead of skipping a part. The level
// of an entry is the version of its commands; see [Level]. wirebody.go converts the body of each command.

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
	// The entry is known to be within the limits, so it is safe to decode.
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

// scan reads the level of an entry and counts its commands, before anything is decoded. The level comes first, because
// an entry of a newer level may exceed this binary's limits. The count comes first, because 65 000 empty commands fit
// in an entry, but take 60 times its size in memory. With an error, scan still returns the level, if it has read it.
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
		if c.isNew() && e.Level < Level {
			return fmt.Errorf("%s needs level %d, the entry has %d", c.Body.Op(), Level, e.Level)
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
		Key: c.Key, NodeId: c.Node, Body: body, TokenId: c.APIToken, Act: c.Act.wire(), Basis: c.Basis.wire(),
		SenderRole: uint32(c.Sender.Role), SenderSession: uint64(c.Sender.SignIn),
		SenderEpoch: c.Sender.Epoch, SenderGlobal: c.Sender.Global, SenderSecret: c.Sender.Secret,
	}
	if n := proto.Size(w); n > maxBytesOf(c.Body) {
		return nil, fmt.Errorf("%s has %d bytes, more than %d", c.Body.Op(), n, maxBytesOf(c.Body))
	}
	return w, nil
}

// fromWire converts and validates a command. It checks the size twice: against the limit of the operation before
// decoding the body, and against the limit of that particular body afterwards.
func fromWire(w *pb.Command) (Command, error) {
	if w.Op <= 0 || w.Op > 255 || decoders[Op(w.Op)] == nil {
		return Command{}, fmt.Errorf("%w %d", ErrUnknownOp, w.Op)
	}
	hasUnknown := len(w.ProtoReflect().GetUnknown()) > 0 ||
		w.Basis != nil && len(w.Basis.ProtoReflect().GetUnknown()) > 0
	if hasUnknown || w.PrincipalKind > 255 || w.SenderRole > 255 {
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
	act, err := decodeActName(w.Act)
	if err != nil {
		return Command{}, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	c := Command{
		Principal: Principal{Kind: PrincipalKind(w.PrincipalKind), ID: w.PrincipalId},
		Key:       w.Key, Node: w.NodeId, Body: body, APIToken: w.TokenId, Act: act, Basis: decodeBasis(w.Basis),
		Sender: Sender{
			Role: Role(w.SenderRole), SignIn: SignInID(w.SenderSession),
			Epoch: w.SenderEpoch, Global: w.SenderGlobal, Secret: w.SenderSecret,
		},
	}
	if err := c.Check(); err != nil {
		return Command{}, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return c, nil
}

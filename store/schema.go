package store

import (
	"encoding/binary"
	"errors"

	"github.com/hadir-school/hadir/attendance"
)

// Schema is the version of the state.db layout that this binary reads and writes.
//
//   - Version 1 stored all rows of the buckets times and keys in the file.
//   - Version 2 buffered some of those rows in memory.
//   - Version 3 stores no rows in keys for check-ins. An upgraded file keeps its old rows until they expire.
const Schema = 3

// Sentinel errors. Errors about files are wrapped with the cause and the remedy.
var (
	// ErrCorrupt means that the file is damaged or inconsistent.
	ErrCorrupt = errors.New("data file is damaged")
	// ErrFutureSchema means that a newer release wrote the file.
	ErrFutureSchema = errors.New("data file was written by a newer version of hadir")
	// ErrLocked means that another process has the file open.
	ErrLocked = errors.New("data file is in use by another process")
	// ErrClosed means that the store was closed.
	ErrClosed = errors.New("store is closed")
	// ErrNotFound means that the row does not exist.
	ErrNotFound = errors.New("not found")
	// ErrBackup means that the stream is not a backup, or differs from what was written.
	ErrBackup = errors.New("backup is damaged or incomplete")
	// ErrBackupKey means that the key of an encrypted backup is missing.
	ErrBackupKey = errors.New("backup is encrypted with another cluster key")
)

// These are the buckets of state.db. The package comment describes their keys and values.
var (
	bucketMeta        = []byte("meta")
	bucketEvents      = []byte("events")
	bucketChain       = []byte("chain")
	bucketRecent      = []byte("recent")
	bucketDays        = []byte("days")
	bucketTimes       = []byte("times")
	bucketKeys        = []byte("keys")
	bucketOverlay     = []byte("overlay")
	bucketTrail       = []byte("trail")
	bucketOpen        = []byte("open")
	bucketResolved    = []byte("resolved")
	bucketStats       = []byte("stats")
	bucketUsers       = []byte("users")
	bucketIdentifiers = []byte("emails") // the name is part of the state hash
	bucketPasswords   = []byte("passwords")
	bucketGroups      = []byte("groups")
	bucketMembers     = []byte("members")
	bucketMemberships = []byte("memberships")
	bucketTokens      = []byte("tokens")
	bucketTokenHashes = []byte("token_hashes")
	bucketSecrets     = []byte("secrets")
	bucketWatermarks  = []byte("marks")
	bucketPeriods     = []byte("periods")
	bucketUserPeriods = []byte("user_periods")
	bucketPromotions  = []byte("promotions")
	bucketSignIns     = []byte("sessions")
	bucketTemporary   = []byte("temporary_passwords")
	bucketFacts       = []byte("facts")
	bucketFactIDs     = []byte("fact_ids")
	bucketClaims      = []byte("claims")
	bucketInactive    = []byte("inactive")
	bucketEquipped    = []byte("equipped")
	bucketCards       = []byte("cards")
	bucketMachines    = []byte("machines")
	bucketBundles     = []byte("bundles")
	bucketLines       = []byte("lines")
	bucketPhones      = []byte("phones")
	bucketPhoneUsers  = []byte("phone_users")

	bucketArchive       = []byte("archive")
	bucketListChanges   = []byte("list_changes")
	bucketFormerMembers = []byte("former_members")
	bucketOtherKinds    = []byte("other_kinds")
	bucketItems         = []byte("items")
	bucketPrinted       = []byte("printed")

	bucketTimeCorrections = []byte("shifts")
	bucketWithdrawn       = []byte("withdrawn")
	bucketStretches       = []byte("stretches")
	bucketDatings         = []byte("datings")
	bucketSaves           = []byte("saves")

	bucketActs        = []byte("acts")
	bucketActNames    = []byte("act_names")
	bucketActCommands = []byte("act_commands")
	bucketActRows     = []byte("act_rows")
	bucketReplaced    = []byte("replaced")
	bucketUndone      = []byte("undone")
	bucketEnded       = []byte("ended")
	bucketTurnedAway  = []byte("turned_away")
	bucketLockouts    = []byte("lockouts")

	bucketPhotos     = []byte("photos")
	bucketPhotoNotes = []byte("photo_notes")
	bucketPhotoDays  = []byte("photo_days")

	// firstBuckets exist in every state.
	firstBuckets = [][]byte{
		bucketMeta, bucketEvents, bucketChain, bucketRecent, bucketDays, bucketTimes, bucketKeys, bucketOverlay,
		bucketTrail, bucketOpen, bucketResolved, bucketStats, bucketUsers, bucketIdentifiers, bucketPasswords,
		bucketGroups, bucketMembers, bucketMemberships, bucketTokens, bucketTokenHashes, bucketSecrets,
		bucketWatermarks,
	}
	// datedBuckets are created by the first command of attendance.PeopleLevel or higher.
	datedBuckets = [][]byte{bucketPeriods, bucketUserPeriods, bucketPromotions}
	// optionalBuckets are created with their first row, by a command of attendance.AccountsLevel or higher.
	optionalBuckets = [][]byte{
		bucketSignIns, bucketTemporary, bucketFacts, bucketFactIDs, bucketClaims, bucketInactive, bucketCards,
		bucketMachines, bucketBundles, bucketLines, bucketPhones, bucketPhoneUsers,
		bucketArchive, bucketListChanges, bucketFormerMembers, bucketOtherKinds, bucketItems,
		bucketTimeCorrections, bucketWithdrawn, bucketStretches, bucketDatings, bucketSaves,
		bucketPhotos, bucketPhotoNotes, bucketPhotoDays, bucketEquipped,
		bucketActs, bucketActNames, bucketActCommands, bucketActRows, bucketReplaced, bucketUndone, bucketEnded,
		bucketTurnedAway, bucketLockouts, bucketPrinted,
	}
)

// Rows of the meta bucket.
var (
	rowState         = []byte("state")
	rowProgress      = []byte("progress")
	rowSchema        = []byte("schema")
	rowParams        = []byte("params")
	rowConfiguration = []byte("configuration")
	rowFormer        = []byte("former")
	rowDay           = []byte("day")
	rowRetention     = []byte("retention")
	rowLocations     = []byte("locations")
	rowHold          = []byte("hold")

	// Loss.History follows these prefixes.
	rowLossPrefix     = []byte("loss/")
	rowRecoveryPrefix = []byte("recovery/")
)

// appendFill is the fill percentage of buckets that grow only at the end: a split then leaves the
// left page nearly full instead of half empty.
const appendFill = 0.95

// Keys are big-endian and of fixed width up to their last field, so that they sort by value. The comments below list
// each bucket's key fields with their sizes in bytes. A seq is an event's sequence number.

func keySeq(seq uint64) []byte { return binary.BigEndian.AppendUint64(nil, seq) }

func seqOf(k []byte) uint64 { return binary.BigEndian.Uint64(k) }

func appendDay(b []byte, d attendance.Day) []byte {
	return binary.BigEndian.AppendUint32(b, uint32(d)^1<<31) // days before 1970 sort first
}

func dayOf(k []byte) attendance.Day { return attendance.Day(binary.BigEndian.Uint32(k) ^ 1<<31) }

func appendMillis(b []byte, m attendance.Millis) []byte {
	return binary.BigEndian.AppendUint64(b, uint64(m)^1<<63)
}

func millisOf(k []byte) attendance.Millis {
	return attendance.Millis(binary.BigEndian.Uint64(k) ^ 1<<63)
}

// days: day(4) time(8) seq(8)
func keyDay(day attendance.Day, at attendance.Millis, seq uint64) []byte {
	b := make([]byte, 0, 20)
	b = appendDay(b, day)
	b = appendMillis(b, at)
	return binary.BigEndian.AppendUint64(b, seq)
}

// times: UTC day(4) user(8) type(1) time(8)
func keyTime(day attendance.Day, user uint64, kind attendance.Kind, at attendance.Millis) []byte {
	b := make([]byte, 0, timeKeyLen)
	b = appendDay(b, day)
	b = binary.BigEndian.AppendUint64(b, user)
	b = append(b, byte(kind))
	return appendMillis(b, at)
}

const (
	idLen      = 8
	dayLen     = 4
	timeKindAt = 12 // offset of the type (arrival or departure) in a key of the bucket times
	timeKeyLen = 21
)

// keys: day of decision by Meta.Elapsed(4) principal kind(1) principal id(8) key
func keyKey(day attendance.Day, p attendance.Principal, key string) []byte {
	return appendKey(appendDay(make([]byte, 0, 13+len(key)), day), p, key)
}

// outbox_keys: principal kind(1) principal id(8) key
func appendKey(b []byte, p attendance.Principal, key string) []byte {
	b = append(b, byte(p.Kind))
	b = binary.BigEndian.AppendUint64(b, p.ID)
	return append(b, key...)
}

// trail: record(8) seq(8); outbox_users: user(8) n(8); sessions: user(8) id(8); phone_users: phone(8) user(8)
func keyPair(a, b uint64) []byte { return binary.BigEndian.AppendUint64(keySeq(a), b) }

// members, periods: group(8) part(1) user(8); memberships, user_periods: user(8) part(1) group(8)
func keyMember(a uint64, part Part, b uint64) []byte {
	return binary.BigEndian.AppendUint64(keyPart(a, part), b)
}

func keyPart(a uint64, part Part) []byte {
	return append(binary.BigEndian.AppendUint64(make([]byte, 0, 17), a), byte(part))
}

// Part is the role of a user in a group.
type Part byte

// Roles in a group.
const (
	Member      Part = 1
	Responsible Part = 2 // teacher of the group
)

// stats: day(4) class(1) …
const (
	statMinute = 'm' // type(1) minute(2): accepted check-ins by minute of the day
	statNode   = 'n' // type(1) node: accepted check-ins by receiving node
	statType   = 't' // event type(1): all events about check-ins
)

func keyStat(day attendance.Day, class byte, rest ...byte) []byte {
	b := make([]byte, 0, 5+len(rest))
	b = appendDay(b, day)
	b = append(b, class)
	return append(b, rest...)
}

// Meta contains the scalar values of the replicated state.
type Meta struct {
	Cluster      attendance.ClusterID // zero until the first entry
	Epoch        uint64               // identifies the history; starts at 1, and rises with each restore or recovery
	Level        uint32               // command level that may be proposed
	Applied      uint64               // raft index of the last applied entry
	Term         uint64               // Raft term of the entry at Applied
	Clock        attendance.Millis    // highest proposal time so far
	SetBack      attendance.Millis    // total by which SetClock has set Clock back
	KeyFloor     attendance.Millis    // idempotency keys decided at or before this Elapsed time have expired
	Floor        attendance.Millis    // accepted check-ins from before this time may be deleted
	PruneThrough uint64               // events up to this seq may be deleted
	FirstSeq     uint64               // oldest stored event; Seq + 1 if there is none
	Seq          uint64               // newest event
	Chain        attendance.Hash      // running hash over all events, deleted ones included
	NextUser     uint64
	NextGroup    uint64
	NextToken    uint64
	Admins       uint64 // active administrators
	Users        uint64
	Groups       uint64
	Records      uint64 // attendance records, deleted ones included
	SignInEpoch  uint64 // sign-ins with a lower epoch are invalid
}

// History returns the name of the state's history, the sequence of events since the last restore or recovery.
func (m Meta) History() string { return m.Cluster.History(m.Epoch) }

// Elapsed returns the clock as if SetClock had never set it back, so it never falls. Retention uses
// it: a change of the clock then cannot bring an expired key back.
func (m Meta) Elapsed() attendance.Millis { return m.Clock + m.SetBack }

func newMeta() Meta {
	return Meta{Epoch: 1, Level: 1, KeyFloor: -1, FirstSeq: 1, NextUser: 1, NextGroup: 1, NextToken: 1}
}

// fields returns the fields in the order of the meta row.
func (m *Meta) fields() []any {
	return []any{
		m.Cluster[:], &m.Epoch, &m.Level, &m.Applied, &m.Term, &m.Clock, &m.SetBack, &m.KeyFloor, &m.Floor,
		&m.PruneThrough, &m.FirstSeq, &m.Seq, m.Chain[:], &m.NextUser, &m.NextGroup, &m.NextToken, &m.Admins,
		&m.Users, &m.Groups, &m.Records, &m.SignInEpoch,
	}
}

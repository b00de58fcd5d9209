package machines

import (
	"context"
	"hash/crc32"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// This file makes an attendance machine resend its whole log, called its memory, when hadir may lack some of its lines
// (check-ins). A machine normally sends only the lines after its stamp, an upload cursor that it gets from hadir in a
// handshake. hadir cannot call a machine. It can only answer a poll with a command, and a handshake with the stamp 0.
// attendance.Memory stores the stage that such a request has reached. For example, after a restore at 09:00:
//
//	09:00:10  the machine polls, and gets the command                        MemoryWanted
//	09:00:11  it confirms the command                                        MemoryCommanded
//	09:00:12  it makes a handshake, and gets the stamp 0                     MemoryRewound
//	09:00:20  it polls, and gets the command again: the stamp may be lost    MemoryRepeated
//	09:00:21  it confirms again, or uploads old lines that hadir knows       MemoryTaken
//
// A machine that makes its handshake first and confirms afterwards goes from MemoryRewound straight to MemoryTaken.
//
// A machine runs in attendance mode, or in access-control mode as a door lock. In access-control mode, the command
// itself fetches the lines, so the request ends at MemoryCommanded.

// maxRequest bounds the number of a request. The number is also the id of a command, and must fit in 32 bits.
const maxRequest = 999_999_999

// requestFor returns the current request for the memory of a machine.
//
// The request's number is a hash of the cluster's epoch and of the last ReadAgain. A restore or a recovery changes the
// epoch, and so begins a new request for every machine without writing anything. The stored stage applies only if it
// belongs to that number.
func requestFor(tx *store.ReadTx, id uint64, state store.Machine) attendance.Memory {
	epoch, reread := tx.Meta().Epoch, tx.ItemVersion(rereadOf(id).Name())
	request := attendance.Memory{
		Request:       1 + uint64(crc32.ChecksumIEEE(attendance.EncodeRow(&epoch, &reread)))%maxRequest,
		AccessControl: state.Memory.AccessControl,
	}
	switch {
	case state.Memory.Request == request.Request:
		request.Stage = state.Memory.Stage
	case state.Memory.Request == 0 && state.Stamp != "" && epoch <= 1 && reread == 0:
		// The machine has uploaded under a release without memory requests, and no restore or ReadAgain has followed.
		request.Stage = attendance.MemoryTaken
	}
	return request
}

// Reading is the status of a request for a machine's memory, as administrators see it. It summarizes the stages.
type Reading string

// The readings. The texts are those of the API.
const (
	Wanted  Reading = "wanted"  // the request is still in progress
	Refused Reading = "refused" // the machine cannot carry out the command
	Asked   Reading = "asked"   // the machine has received the request
)

// Reading returns the status of the current request for the machine's memory.
func (m Machine) Reading() Reading {
	switch stage := m.Request.Stage; {
	case stage == attendance.MemoryRefused:
		return Refused
	case stage == attendance.MemoryTaken, stage == attendance.MemoryCommanded && m.Request.AccessControl:
		return Asked
	}
	return Wanted
}

// Rewind serves the handshake of a machine in attendance mode. It returns the stamp after which the machine must
// send its lines, or "" for all lines.
//
// The first handshake of a request gets "", and so does each one at MemoryRepeated. At the other stages, the machine
// continues after the stamp of its last upload.
func (m *Machines) Rewind(ctx context.Context, c *access.Caller) (stamp string, err error) {
	// A node that is behind could return an old stamp, and so end a request that another node has begun.
	if err := c.CatchUp(ctx); err != nil {
		m.Log.Debug("cannot catch up before the handshake of a machine", "error", err)
	}
	machine, err := findCaller(ctx, c)
	if err != nil {
		return "", err
	}
	request := machine.Request
	switch {
	case request.Stage < attendance.MemoryRewound || request.AccessControl: // The first handshake in this mode.
		m.advance(ctx, c, attendance.Memory{Request: request.Request, Stage: attendance.MemoryRewound})
	case request.Stage != attendance.MemoryRepeated:
		return machine.Stamp, nil
	}
	m.NoteBacklog(machine.Serial)
	return "", nil
}

// UseAccessControl records that a machine is in access-control mode.
func (m *Machines) UseAccessControl(ctx context.Context, c *access.Caller) error {
	machine, err := findCaller(ctx, c)
	if err == nil && !machine.Request.AccessControl {
		m.advance(ctx, c, attendance.Memory{Request: machine.Request.Request, AccessControl: true})
	}
	return err
}

// Command serves the poll of a machine. It returns the request for which the machine must get a command now, or the
// zero value.
func (m *Machines) Command(ctx context.Context, c *access.Caller) (attendance.Memory, error) {
	machine, err := findCaller(ctx, c)
	if err != nil {
		return attendance.Memory{}, err
	}
	m.notePoll(machine)

	request := machine.pending()
	if request.Stage == attendance.MemoryRewound {
		request.Stage = attendance.MemoryRepeated
		// The command waits until this stage is stored. Otherwise the next handshake could get a stamp, and the
		// confirmation would end the request although the machine has not sent its memory.
		if !m.advance(ctx, c, request) {
			return attendance.Memory{}, nil
		}
	}
	return request, nil
}

// pending returns the machine's request if that request waits for the result of a command, or else the zero value.
func (m Machine) pending() attendance.Memory {
	stage := m.Request.Stage
	waits := stage == attendance.MemoryWanted || stage == attendance.MemoryRewound || stage == attendance.MemoryRepeated
	if !waits {
		return attendance.Memory{}
	}
	return m.Request
}

// Confirm records the result that a machine reports for the command with an id. It ignores the id of any other request.
// After a handshake, even a failure ends the request, because the machine has already received the stamp 0.
func (m *Machines) Confirm(ctx context.Context, c *access.Caller, id uint64, succeeded bool) error {
	machine, err := findCaller(ctx, c)
	if err != nil {
		return err
	}
	request := machine.pending()
	if id == 0 || request.Request != id {
		return nil
	}
	switch {
	case request.Stage >= attendance.MemoryRewound:
		request.Stage = attendance.MemoryTaken
	case succeeded:
		request.Stage = attendance.MemoryCommanded
	default:
		request.Stage = attendance.MemoryRefused
	}
	m.advance(ctx, c, request)
	return nil
}

// takenBy returns the request at MemoryTaken if an upload proves that the machine is sending its memory again, or else
// the zero value. Some machines never confirm a command, so this is the only end of their request.
//
// The proof is a first line that hadir knows, with a time more than maxDelay from now. At 09:00, a known line of 06:50
// is a proof. A known line of 08:58 is none, because the machine may only be repeating a failed upload.
func takenBy(s *access.Scope, machine Machine, lines []attendance.MachineLine) (attendance.Memory, error) {
	if machine.Request.Stage != attendance.MemoryRepeated || len(lines) == 0 {
		return attendance.Memory{}, nil
	}
	_, isKnown, err := lookUp(unchecked.Tx(s), machine.Token, lines[0])
	if err != nil {
		return attendance.Memory{}, err
	}
	if age := s.Now() - s.Params().Zone.Instant(lines[0].Wall); !isKnown || age.Abs() <= maxDelay {
		return attendance.Memory{}, nil
	}
	return attendance.Memory{Request: machine.Request.Request, Stage: attendance.MemoryTaken}, nil
}

// advance stores the stage of a request, and reports whether that has succeeded. A failure is harmless: the machine is
// asked again, and then repeats lines that hadir knows.
func (m *Machines) advance(ctx context.Context, c *access.Caller, request attendance.Memory) bool {
	_, err := c.Step(ctx, attendance.Upload{Memory: request})
	if err != nil {
		m.Log.Debug("cannot store the request for a machine's full log", "machine", c.Device.ID, "error", err)
	}
	return err == nil
}

// findCaller returns the machine that calls.
func findCaller(ctx context.Context, c *access.Caller) (machine Machine, err error) {
	_, err = c.Read(ctx, cluster.Read{}, func(s *access.Scope) (err error) {
		machine, err = Find(s, c.Device.ID)
		return err
	})
	return machine, err
}

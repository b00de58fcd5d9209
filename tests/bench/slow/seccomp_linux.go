package slow

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// notification is struct seccomp_notif of seccomp_unotify(2).
type notification struct {
	id uint64
	_  [72]byte
}

// response is struct seccomp_notif_resp.
type response struct {
	id    uint64
	_     [12]byte
	flags uint32
}

// execIntercepted executes a command whose syncs wait for the process that listens on socket.
// It returns only after an error.
func execIntercepted(socket string, command []string) error {
	path, err := exec.LookPath(command[0])
	if err != nil {
		return err
	}
	conn, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: socket})
	if err != nil {
		return err
	}
	defer conn.Close()

	runtime.LockOSThread() // The command inherits the filter of the thread that executes it.
	listener, err := installFilter()
	if err != nil {
		return err
	}
	if _, _, err := conn.WriteMsgUnix([]byte{0}, unix.UnixRights(listener), nil); err != nil {
		return err
	}
	return unix.Exec(path, command, os.Environ())
}

// installFilter suspends each later sync of this thread, and returns the descriptor that reports and resumes them.
func installFilter() (listener int, err error) {
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, os.NewSyscallError("prctl", err)
	}

	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // Offset 0 contains the number of the system call.
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_FSYNC, Jt: 1},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_FDATASYNC, Jf: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_USER_NOTIF},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
	}
	program := &unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	// Only a fatal signal ends the wait. Otherwise, each signal would restart the sync and its delay.
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags,
		uintptr(unsafe.Pointer(program)))
	if errno != 0 {
		return 0, os.NewSyscallError("seccomp", errno)
	}
	return int(fd), nil
}

// interceptSyncs calls handle in a new goroutine for each sync of a wrapper's command. The sync waits until handle
// calls resume. interceptSyncs returns when the command and its descendants have ended.
func interceptSyncs(wrapper *net.UnixConn, handle func(resume func() error)) (err error) {
	listener, err := receiveDescriptor(wrapper)
	if err != nil {
		return err
	}
	var handlers sync.WaitGroup
	defer func() {
		handlers.Wait()
		err = errors.Join(err, unix.Close(listener))
	}()

	for {
		id, err := nextSync(listener)
		if errors.Is(err, unix.EINTR) || errors.Is(err, unix.ENOENT) { // A signal has interrupted either side.
			continue
		}
		if errors.Is(err, os.ErrProcessDone) {
			return nil
		}
		if err != nil {
			return err
		}
		handlers.Go(func() { handle(func() error { return resumeSync(listener, id) }) })
	}
}

func receiveDescriptor(conn *net.UnixConn) (int, error) {
	control := make([]byte, unix.CmsgSpace(4))
	if _, _, _, _, err := conn.ReadMsgUnix(make([]byte, 1), control); err != nil {
		return 0, err
	}
	messages, err := unix.ParseSocketControlMessage(control)
	if err != nil {
		return 0, err
	}
	descriptors, err := unix.ParseUnixRights(&messages[0])
	if err != nil {
		return 0, err
	}
	return descriptors[0], nil
}

// nextSync waits for a sync. It returns os.ErrProcessDone when the last process with the filter has ended.
func nextSync(listener int) (id uint64, err error) {
	poll := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}}
	if _, err := unix.Poll(poll, -1); err != nil {
		return 0, os.NewSyscallError("poll", err)
	}
	if poll[0].Revents&unix.POLLHUP != 0 {
		return 0, os.ErrProcessDone
	}

	var n notification
	err = ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&n))
	return n.id, err
}

func resumeSync(listener int, id uint64) error {
	r := response{id: id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
	err := ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&r))
	if errors.Is(err, unix.ENOENT) { // The process was killed during the delay.
		return nil
	}
	return err
}

func ioctl(fd int, request uintptr, arg unsafe.Pointer) error {
	for {
		_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), request, uintptr(arg))
		if errno == 0 {
			return nil
		}
		if errno != unix.EINTR {
			return os.NewSyscallError("ioctl", errno)
		}
	}
}

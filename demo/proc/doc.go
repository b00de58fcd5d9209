// Package proc manages a set of child processes: it starts, stops, kills, freezes and thaws them.
//
//   - Each child is in its own process group. Ctrl-C at a terminal reaches only the parent, which then
//     stops the children.
//   - On Linux the kernel kills the children when the parent dies for any reason. On other systems
//     they survive a parent that is killed with SIGKILL.
//   - Signals are sent only to children that have not been waited for, because the system may give the
//     pid of an ended process to another one.
//   - Close returns when every child has ended. It wakes frozen children, and kills those that do not
//     end in time.
package proc

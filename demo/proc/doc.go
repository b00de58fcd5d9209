// Package proc manages a set of child processes. It starts, stops, kills, freezes and thaws them.
//
//   - Each child runs in its own process group. Ctrl-C in a terminal therefore signals only the parent, which then
//     stops the children.
//   - On Linux, the kernel kills the children when the parent exits for any reason. On other systems, they outlive a
//     parent that is killed with SIGKILL.
//   - A child is never signaled after it has been reaped, because the system may have reused its pid.
//   - Close returns after every child has exited. It thaws frozen children, and kills children that do not exit in
//     time.
package proc

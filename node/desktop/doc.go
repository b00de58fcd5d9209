// Package desktop runs a node on Windows, either in a console window after a double click, or as a service.
//
// Both modes use [DataDir], so the service takes over a school that was set up in a window. Both hold [Lock], so a
// second double click only opens the browser.
//
// A node that halts after a fatal error must exit immediately, but its last message must remain readable. The window
// therefore runs the node as a child process, and the service logs to a file. Windows restarts the service if its
// process exits without reporting that it has stopped.
package desktop

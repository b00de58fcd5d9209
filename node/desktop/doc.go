// Package desktop runs a node on Windows: in the window of a double click, or as a service.
//
// Both use [DataDir], so the service continues the school that a double click has set up. Both hold [Lock], so a second
// double click only opens the browser.
//
// A node that halts must end at once, and its last line must stay readable. So a window runs the node as a child
// process, and the service writes a file. Windows restarts a service whose process ends without a report.
package desktop

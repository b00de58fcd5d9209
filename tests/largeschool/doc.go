// Package largeschool generates a large school, serves it from a real process behind nginx, and surveys its pages.
//
// A [School] has card scans, notes, roll calls and lessons on every weekday of its history. [School.Backup] applies
// them to the real state machine, and writes a backup. [Open] restores that backup on a node whose clock shows the
// school's time. [Site.Survey] then follows the links and presses the buttons that the pages offer to each role.
//
// The long test asserts that every action works, and that pages are bounded. It asserts nothing about speed:
// tests/bench/scale measures that.
//
// # Invariants
//
//   - All requests stay on loopback. The survey leaves out the forms that would contact another host.
//   - A plan determines its backup, apart from password salts, so a backup can be kept and reused.
package largeschool

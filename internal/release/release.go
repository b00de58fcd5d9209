// Package release lists hadir's releases, and reports the version of the running binary.
//
// Every later version opens all data that a listed release has stored. Only the [Previous] release can run in one
// cluster with this version, and only its clients are promised to keep working. The tests in tests/compat verify this.
package release

// Release is a released commit with the formats that its binary writes.
type Release struct {
	Version string
	Commit  string // empty in the release commit itself, which cannot contain its own hash

	Schema    int    // version of the layout of state.db
	Level     uint32 // highest command level: the version of the set of Raft commands that it can apply
	Backup    string // first bytes of a backup
	Log       string // name of the raft log in the data directory
	RPC       string // protocol between nodes
	Migration int    // number of the newest schema migration of the SQL export
}

// All lists the releases, the oldest first. A release commit adds its own release, which freezes its formats.
var All = []Release{
	{
		Version: "0.1.0", Commit: "c68f61d85411f4ae18e2eea92e4703a94d4eceba",
		Schema: 1, Level: 1, Backup: "HADIRBK1", Log: "raft.db", RPC: "hadir-rpc/1", Migration: 8,
	},
	{
		Version: "0.2.0", Commit: "ea6dc2b12102efe8bb06efc6207ca44275da256c",
		Schema: 3, Level: 13, Backup: "HADIRBK2", Log: "raft.wal", RPC: "hadir-rpc/2", Migration: 10,
	},
	{
		Version: "0.3.0", Commit: "3217285e30dcba8dd1b9963f64187680b0eae9e1",
		Schema: 3, Level: 14, Backup: "HADIRBK2", Log: "raft.wal", RPC: "hadir-rpc/2", Migration: 10,
	},
	{
		Version: "0.4.0", Commit: "358962c55a7dd52b1fe19fce32940d2463162fd4",
		Schema: 3, Level: 15, Backup: "HADIRBK2", Log: "raft.wal", RPC: "hadir-rpc/2", Migration: 10,
	},
	{
		Version: "0.5.0", Commit: "afeb15295431045dd64ff11343f52e1989123b06",
		Schema: 3, Level: 16, Backup: "HADIRBK2", Log: "raft.wal", RPC: "hadir-rpc/2", Migration: 10,
	},
	{
		Version: "0.6.0", Commit: "0980337641677ce36220213bee0e26ddc9ee8d87",
		Schema: 3, Level: 17, Backup: "HADIRBK2", Log: "raft.wal", RPC: "hadir-rpc/2", Migration: 10,
	},
	{
		Version: "0.7.0", Commit: "44fb1616d6449df2cd767faea4cef58dcb90e50c",
		Schema: 3, Level: 18, Backup: "HADIRBK2", Log: "raft.wal", RPC: "hadir-rpc/2", Migration: 10,
	},
	{
		Version: "0.8.0", Commit: "dfe45f43720cf6392d221243408c37fa762a3a33",
		Schema: 3, Level: 19, Backup: "HADIRBK2", Log: "raft.wal", RPC: "hadir-rpc/2", Migration: 10,
	},
	{
		Version: "0.9.0", Commit: "02f07114ef39dd227649c384b78c12d110cce393",
		Schema: 3, Level: 20, Backup: "HADIRBK2", Log: "raft.wal", RPC: "hadir-rpc/2", Migration: 10,
	},
}

// Current is the version of this source. Between two releases it is the next version with the suffix -dev.
const Current = "0.10.0-dev"

// Date is the day on which Current was released, as in the changelog. It is empty between two releases.
const Date = ""

// Newest returns the latest release. In a release commit, that is [Current] itself.
func Newest() Release { return All[len(All)-1] }

// Earlier returns the releases before [Current], the oldest first.
func Earlier() []Release { return before(All, Current) }

// Previous returns the last release before [Current].
func Previous() Release {
	earlier := Earlier()
	return earlier[len(earlier)-1]
}

// before returns all without its last release if that release has the given version.
func before(all []Release, version string) []Release {
	if last := len(all) - 1; all[last].Version == version {
		return all[:last]
	}
	return all
}

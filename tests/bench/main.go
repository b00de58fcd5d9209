// Command bench measures how the state machine scales with the number of records. It interleaves the sizes over
// several rounds, so their ratios remain valid even if the machine's speed varies.
//
//	go run ./tests/bench -records 10000,1000000,10000000 -dir DIR
//
// It reuses any data that an earlier run left in DIR.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func main() {
	records := flag.String("records", "10000,1000000", "numbers of attendance records to measure")
	dir := flag.String("dir", "", "directory for the data (default: a temporary directory)")
	rounds := flag.Int("rounds", 5, "number of rounds, each with one school day")
	people := flag.Int("people", 10_000, "number of people, who check in and out once a day")
	profile := flag.String("cpuprofile", "", "write a CPU profile of the measured rounds to this file")
	flag.Parse()
	if err := run(*records, *dir, *rounds, *people, *profile); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func run(sizes, dir string, rounds, people int, profile string) error {
	if dir == "" {
		tmp, err := os.MkdirTemp("", "hadir-bench-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(tmp)
		dir = tmp
	}
	var all []*dataset
	for _, s := range strings.Split(sizes, ",") {
		n, err := strconv.Atoi(s)
		if err != nil {
			return fmt.Errorf("size %q is not a number", s)
		}
		st, err := build(filepath.Join(dir, fmt.Sprintf("state-%d.db", n)), n, people)
		if err != nil {
			return err
		}
		defer st.close()
		all = append(all, st)
	}
	if err := profiled(profile, func() error {
		for round := range rounds {
			for _, s := range all {
				if err := s.measureDay(round); err != nil {
					return err
				}
			}
		}
		return nil
	}); err != nil {
		return err
	}
	for _, s := range all {
		if err := s.measureQueries(); err != nil {
			return err
		}
	}
	return report(all)
}

// profiled runs f, with the CPU profiler if file is not empty.
func profiled(file string, f func() error) error {
	if file == "" {
		return f()
	}
	out, err := os.Create(file)
	if err != nil {
		return err
	}
	if err := pprof.StartCPUProfile(out); err != nil {
		return errors.Join(err, out.Close())
	}
	err = f()
	pprof.StopCPUProfile()
	return errors.Join(err, out.Close())
}

const batch = attendance.MaxCommands

// dataset is a state with its measurements.
type dataset struct {
	path    string
	records int
	people  int
	state   *store.State
	machine *fsm.Machine
	index   uint64
	now     attendance.Millis
	keys    uint64

	opened       time.Duration
	rates        []float64 // check-ins per second of each round
	cpu          []float64 // µs per check-in
	bytesWritten []float64 // bytes per check-in
	pages        []float64 // per check-in
	heapMiB      float64
	sizeMiB      float64
	dayPage      []time.Duration
	userMonth    []time.Duration
}

const morning = 7 * 3_600_000 // after local midnight

// build opens the state at path, and first creates it with n records if it does not exist.
func build(path string, n, people int) (*dataset, error) {
	s := &dataset{path: path, records: n, people: people}
	_, err := os.Stat(path)
	fresh := os.IsNotExist(err)
	if fresh {
		if err := s.open(store.Options{NoSync: true}); err != nil {
			return nil, err
		}
		start := time.Now()
		if err := s.fill(); err != nil {
			return nil, err
		}
		fmt.Fprintf(os.Stderr, "built %d records in %s\n", n, time.Since(start).Round(time.Second))
		if err := s.close(); err != nil {
			return nil, err
		}
	}
	start := time.Now()
	if err := s.open(store.Options{}); err != nil {
		return nil, err
	}
	s.opened = time.Since(start)
	return s, nil
}

func (s *dataset) open(opts store.Options) error {
	state, err := store.OpenState(s.path, opts)
	if err != nil {
		return err
	}
	s.state = state
	s.machine = fsm.New(state, fsm.Options{Halt: func(err error) {
		fmt.Fprintln(os.Stderr, "bench: halted:", err)
		os.Exit(1)
	}})
	return state.View(func(tx *store.ReadTx) error {
		m := tx.Meta()
		s.index, s.keys = m.Applied, m.Seq
		s.now = max(m.Clock, attendance.MillisOf(time.Date(2025, 1, 6, 0, 0, 0, 0, time.UTC)))
		return nil
	})
}

func (s *dataset) close() error { return s.state.Close() }

// fill creates the people and their school days. It applies many entries in one transaction, as a
// node does that catches up.
func (s *dataset) fill() error {
	var entries []fsm.Entry
	flush := func(minEntries int) error {
		if len(entries) < minEntries {
			return nil
		}
		_, err := s.machine.Apply(entries)
		entries = entries[:0]
		return err
	}
	add := func(commands []attendance.Command) error {
		e, err := s.entry(commands)
		if err != nil {
			return err
		}
		entries = append(entries, e)
		return flush(64)
	}
	for i := 0; i < s.people; i += batch {
		var commands []attendance.Command
		for j := i; j < min(i+batch, s.people); j++ {
			commands = append(commands, attendance.Command{
				Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n1",
				Body: attendance.PutUser{
					Name: fmt.Sprintf("Person %d", j+1), Email: fmt.Sprintf("p%d@example.test", j+1),
					Role: attendance.Student, Active: new(true),
				},
			})
		}
		if err := add(commands); err != nil {
			return err
		}
	}
	for remaining := s.records; remaining > 0; {
		for _, kind := range []attendance.Kind{attendance.In, attendance.Out} {
			n := min(remaining, s.people)
			if err := s.halfDay(kind, n, add); err != nil {
				return err
			}
			remaining -= n
		}
		s.nextDay()
	}
	return flush(1)
}

// halfDay lets n people check in or out, in random order.
func (s *dataset) halfDay(kind attendance.Kind, n int, add func([]attendance.Command) error) error {
	order := shuffled(s.people, s.index)
	for i := 0; i < n; i += batch {
		var commands []attendance.Command
		for _, person := range order[i:min(i+batch, n)] {
			commands = append(commands, s.checkIn(person, kind))
		}
		s.now += 2_000
		if err := add(commands); err != nil {
			return err
		}
	}
	s.now += 8 * 3_600_000
	return nil
}

func (s *dataset) nextDay() {
	day := attendance.UTCDay(s.now)
	s.now = attendance.Millis(day+1)*attendance.DayMillis + morning - 7*3_600_000
}

func (s *dataset) checkIn(person int, kind attendance.Kind) attendance.Command {
	s.keys++
	user := uint64(person + 1)
	return attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: user}, Key: uuid(s.keys), Node: "n" + strconv.Itoa(person%3+1),
		Body: attendance.CheckIn{
			UserID: user, Kind: kind, Age: attendance.Millis(person % 40), ClientTime: s.now,
			Location: attendance.Location{Known: true, LatE7: -62_009_000 + int32(person), LonE7: 1_068_451_000, AccuracyCM: 1_800},
		},
	}
}

// uuid returns a deterministic key that looks random. Like the keys of phones, they are not in
// order, which costs the B+ tree more.
func uuid(n uint64) string {
	a, b := mix(n), mix(n^0x9e3779b97f4a7c15)
	return fmt.Sprintf("%08x-%04x-4%03x-a%03x-%012x", uint32(a), uint16(a>>32), uint16(a>>48)&0xfff, uint16(b)&0xfff, b>>16)
}

func mix(z uint64) uint64 {
	z += 0x9e3779b97f4a7c15
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

func shuffled(n int, seed uint64) []int {
	order := make([]int, n)
	for i := range order {
		order[i] = i
	}
	for i := n - 1; i > 0; i-- {
		j := int(mix(seed+uint64(i)) % uint64(i+1))
		order[i], order[j] = order[j], order[i]
	}
	return order
}

func (s *dataset) entry(commands []attendance.Command) (fsm.Entry, error) {
	b, err := attendance.EncodeEntry(attendance.Entry{
		Level: attendance.Level, Salt: attendance.Salt{1}, Cluster: attendance.ClusterID{1}, ProposedAt: s.now, Commands: commands,
	})
	s.index++
	return fsm.Entry{Index: s.index, Term: 1, Data: b}, err
}

// measureDay measures one morning in which all people check in, with 256 check-ins in each entry
// and one synced transaction for each entry.
func (s *dataset) measureDay(round int) error {
	s.nextDay()
	var entries []fsm.Entry
	if err := s.halfDay(attendance.In, s.people, func(c []attendance.Command) error {
		e, err := s.entry(c)
		entries = append(entries, e)
		return err
	}); err != nil {
		return err
	}
	runtime.GC()
	before, start, cpu, wrote := s.state.Stats(), time.Now(), cpuTime(), bytesWritten()
	for _, e := range entries {
		out, err := s.machine.Apply([]fsm.Entry{e})
		if err != nil {
			return err
		}
		for _, o := range out[0] {
			if o.Status != attendance.AcceptedStatus {
				return fmt.Errorf("round %d: check-in was %s (%s)", round, o.Status, o.Reason)
			}
		}
	}
	n := float64(s.people)
	s.rates = append(s.rates, n/time.Since(start).Seconds())
	s.cpu = append(s.cpu, float64((cpuTime()-cpu).Microseconds())/n)
	s.bytesWritten = append(s.bytesWritten, float64(bytesWritten()-wrote)/n)
	after := s.state.Stats()
	stats := after.Sub(&before)
	s.pages = append(s.pages, float64(stats.TxStats.GetPageCount())/n)
	return nil
}

// measureQueries measures two common queries: the list of a day and the month of one person.
func (s *dataset) measureQueries() error {
	var m store.Meta
	var zone attendance.Zone
	if err := s.state.View(func(tx *store.ReadTx) error {
		m, zone = tx.Meta(), tx.Params().Zone
		return nil
	}); err != nil {
		return err
	}
	today, _ := zone.Day(m.Clock)
	for i := range 2_000 {
		// A random day of the past.
		day := today - attendance.Day(mix(uint64(i))%uint64(max(1, s.records/(2*s.people))))
		took, err := s.page(store.Query{From: day, To: day, Limit: 50})
		if err != nil {
			return err
		}
		s.dayPage = append(s.dayPage, took)
		took, err = s.page(store.Query{From: day - 30, To: day, UserID: mix(uint64(i))%uint64(s.people) + 1, Limit: 62})
		if err != nil {
			return err
		}
		s.userMonth = append(s.userMonth, took)
	}
	var ms runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&ms)
	s.heapMiB = float64(ms.HeapAlloc) / (1 << 20)
	info, err := os.Stat(s.path)
	if err != nil {
		return err
	}
	s.sizeMiB = float64(info.Size()) / (1 << 20)
	return nil
}

func (s *dataset) page(q store.Query) (time.Duration, error) {
	start := time.Now()
	err := s.state.View(func(tx *store.ReadTx) error {
		_, _, err := tx.Attendances(q)
		return err
	})
	return time.Since(start), err
}

func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// bytesWritten returns how many bytes this process has passed to write calls, or 0 if the system
// does not count them.
func bytesWritten() uint64 {
	b, err := os.ReadFile("/proc/self/io")
	if err != nil {
		return 0
	}
	for line := range strings.Lines(string(b)) {
		if v, ok := strings.CutPrefix(line, "wchar: "); ok {
			n, err := strconv.ParseUint(strings.TrimSpace(v), 10, 64)
			if err == nil {
				return n
			}
		}
	}
	return 0
}

func report(all []*dataset) error {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "records\tcheck-ins/s\tratio\tCPU µs\tbytes written\tpages\tfile MiB\topen ms\theap MiB\tday page p50/p99 µs\tmonth p50/p99 µs\t")
	for _, s := range all {
		fmt.Fprintf(w, "%d\t%.0f\t%.2f\t%.1f\t%.0f\t%.2f\t%.0f\t%.1f\t%.0f\t%s\t%s\t\n",
			s.records, harness.Median(s.rates), harness.Median(s.rates)/harness.Median(all[0].rates),
			harness.Median(s.cpu), harness.Median(s.bytesWritten), harness.Median(s.pages),
			s.sizeMiB, float64(s.opened.Microseconds())/1000, s.heapMiB, percentiles(s.dayPage), percentiles(s.userMonth))
	}
	return w.Flush()
}

func percentiles(v []time.Duration) string {
	v = slices.Sorted(slices.Values(v))
	return fmt.Sprintf("%d/%d", harness.Median(v).Microseconds(), v[len(v)*99/100].Microseconds())
}

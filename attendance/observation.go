package attendance

import (
	"cmp"
	"errors"
	"slices"
	"sort"
)

// Teachers see what the gate does not: a pupil without a card may be in class, and a pupil who checked in may be
// missing. Each such mark is stored as an [Observation], a kind of [Fact], and is an input of the pupil's attendance.

// NewRulesItem is the name of the [Item] that marks a school with attendance data from below ObservationLevel. It
// exists from the upgrade until an administrator acknowledges that new rules apply to the open months.
const NewRulesItem = "new-rules"

// Observation records that a teacher marked one person present, late or absent in one session. Only roll calls and
// lessons create observations. Identifiers call a present or late mark a tick, and an absent mark a miss.
type Observation struct {
	UserID  uint64
	Day     Day   // the day on which the session starts
	Session uint8 // counted from 1

	// Saw is the teacher's mark: Present or Late if the person had arrived by At, or Absent.
	//
	// Saving a form is also evidence about the teacher who saved it. In that observation, Saw is Unknown unless the
	// form proves that the teacher was at school. Saw is 0 only in the result of [RollCall.Observation].
	Saw Code

	At         Millis // when the form was saved, clamped to the lesson and the session
	Afterwards bool   // entered after the lesson or session ended, for example from paper

	// GroupID and LessonID identify the roll call or lesson. Both are 0 if the observation is about the teacher who
	// saved the form; see [Observation.IsOwn].
	GroupID  uint64
	LessonID uint64 // 0 for a roll call, and in a command

	SavedFor uint64 // if IsOwn: the group whose form the teacher saved; otherwise 0

	Origin
}

// Origin contains details of the teacher's answer, the row of the form from which an observation comes. It is zero
// below SavedAtLevel.
type Origin struct {
	Yields Yielding // set only for a roll call

	// From and Until are the hours of a lesson that has marked the person absent, counted from the midnight that
	// begins the day of the session.
	From, Until Minute
}

// Yielding specifies which earlier answers about a person take precedence over an answer in a roll call. For example,
// "all are present" at 07:20 must not undo another teacher's "sick" at 07:10. It is stored because the earlier answer
// may wait on an offline phone, and reach the server later. The values are append-only.
type Yielding uint8

// Yielding values.
const (
	YieldsToNothing Yielding = 0 // The teacher has answered for this person.
	YieldsToReasons Yielding = 1 // The answer replaces present and absent, but neither sick, excused nor late.
	YieldsToAll     Yielding = 2 // The answer is "all are present", "not in class", or an untouched row.

	// Blind is a flag on those values. It marks an answer on a blank row: the teacher has seen no earlier answer about
	// the person. See [Dispute]. It needs [DisputeLevel].
	Blind Yielding = 4
)

// Rule returns y without the flag [Blind].
func (y Yielding) Rule() Yielding { return y &^ Blind }

// IsBlind reports whether y has the flag [Blind].
func (y Yielding) IsBlind() bool { return y&Blind != 0 }

func (o *Origin) originFields(c codec) {
	c.fields((*uint8)(&o.Yields), (*int32)(&o.From), (*int32)(&o.Until))
}

// IsTick reports whether the person was marked present or late.
func (o Observation) IsTick() bool { return o.Saw.IsAttending() }

// IsOfRoll reports whether the observation comes from a group's roll call.
func (o Observation) IsOfRoll() bool { return o.GroupID != 0 && o.LessonID == 0 }

// IsOwn reports whether the observation is about the teacher who saved the roll call or lesson; see
// [EvalInput.AtWork].
func (o Observation) IsOwn() bool { return o.GroupID == 0 }

var observationDescriptor = descriptor{
	name: "observation", empty: Observation{},
	personal: true, immutable: true, permanent: true,
}

// Kind implements Content.
func (Observation) Kind() FactKind { return ObservationFact }

// Subject implements Content.
func (o Observation) Subject() uint64 { return o.UserID }

// Days implements Content.
func (o Observation) Days() DayRange { return o.Day.Only() }

// NamedGroups implements Content.
func (Observation) NamedGroups() []uint64 { return nil }

func (o Observation) check() error {
	if o.UserID == 0 || o.LessonID != 0 || !(o.IsTick() || o.Saw == Absent || o.Saw == Unknown) {
		return errors.New("an observation needs a person who is present, late or missing, and no id of a lesson")
	}
	if !o.IsOwn() && (o.Saw == Unknown || o.SavedFor != 0) {
		// Unknown and SavedFor are only for the observation about the teacher who saved the form.
		return errors.New("the observation of a teacher who saves has no source")
	}
	return cmp.Or(
		CheckDay("date", o.Day), checkRange("session", o.Session, 1, MaxSessions), checkRange("at", o.At, 1, MaxMillis),
		checkRange("yields", o.Yields.Rule(), 0, YieldsToAll),
		checkRange("from", o.From, 0, 2*DayMinutes), checkRange("until", o.Until, o.From, 2*DayMinutes),
	)
}

func (o Observation) canon(c codec) Content {
	o.fields(c)
	return o
}

// hasAppended reports whether the stored form needs layout 2, which appends the Origin.
func (o Observation) hasAppended() bool { return o.Origin != Origin{} }

func (o Observation) canonAppended(c codec) Content {
	o.originFields(c)
	return o
}

// fields writes or reads all fields except the Origin.
func (o *Observation) fields(c codec) {
	c.fields(&o.UserID, (*int32)(&o.Day), &o.Session, (*uint8)(&o.Saw), &o.At, &o.Afterwards, &o.GroupID, &o.LessonID)
	if o.IsOwn() {
		c.fields(&o.SavedFor)
	}
}

// Observed is an observation with the id and the seq of its fact. Both are 0 if the observation is not stored.
type Observed struct {
	ID, Seq uint64
	Observation

	// DoubtedAt is the time at which a backup was restored, if that happened after the observation and lost a part of
	// the session's data; otherwise it is 0. The pupil may then have arrived in the lost time; see [Absence.DoubtedAt].
	// The field is set only in a [EvalInput], and only for an observation that can state an absence.
	DoubtedAt Millis
}

// Observations is a list of one person's observations, ascending by day, session and time.
type Observations []Observed

// ObservationsIn extracts the observations from facts, and sorts them.
func ObservationsIn(facts []Fact) (all Observations) {
	for _, f := range facts {
		if o, ok := f.Content.(Observation); ok {
			all = append(slices.Grow(all, len(facts)-len(all)), Observed{ID: f.ID, Seq: f.Seq, Observation: o})
		}
	}
	all.Sort()
	return all
}

// Sort sorts the observations by day, session and time. The sort is stable.
func (all Observations) Sort() {
	if len(all) < 2 {
		return
	}
	sort.SliceStable(all, func(i, j int) bool { return all[i].Precedes(&all[j].Observation) })
}

// Precedes reports whether o is sorted before another observation.
func (o *Observation) Precedes(other *Observation) bool {
	switch {
	case o.Day != other.Day:
		return o.Day < other.Day
	case o.Session != other.Session:
		return o.Session < other.Session
	}
	return o.At < other.At
}

// In returns the observations of one session, as a subslice of all.
func (all Observations) In(day Day, session uint8) Observations {
	if len(all) == 0 {
		return nil
	}

	first := all.before(day)
	for first < len(all) && all[first].Day == day && all[first].Session < session {
		first++
	}
	end := first
	for end < len(all) && all[end].Day == day && all[end].Session == session {
		end++
	}
	return all[first:end:end]
}

// WithoutTicksOf returns a copy without the present and late marks of a lesson. The id 0, a new lesson, has none.
func (all Observations) WithoutTicksOf(lesson uint64) Observations {
	return slices.DeleteFunc(slices.Clone(all), func(o Observed) bool {
		return lesson != 0 && o.LessonID == lesson && o.IsTick()
	})
}

// before returns the number of observations before a day. It uses sort.Search, because slices.BinarySearchFunc would
// copy an observation for each comparison.
func (all Observations) before(day Day) int {
	return sort.Search(len(all), func(i int) bool { return all[i].Day >= day })
}

// ObservationChanges lists the observations that a roll call or a lesson deletes and adds. The receiving node derives
// them, so that the state machine need not compute attendance codes.
type ObservationChanges struct {
	Deleted []uint64 // ids, ascending
	Added   []Observation
}

// maxObservationChanges bounds each of the two lists. It allows a present and an absent mark for each member in a roll
// call.
const maxObservationChanges = 2 * MaxMissing

// IsZero reports whether nothing changes.
func (x ObservationChanges) IsZero() bool { return len(x.Deleted)+len(x.Added) == 0 }

// Apply returns the observations of a user after the changes.
func (x ObservationChanges) Apply(user uint64, all Observations) Observations {
	all = slices.DeleteFunc(slices.Clone(all), func(o Observed) bool { return slices.Contains(x.Deleted, o.ID) })
	for _, o := range x.Added {
		if o.UserID == user {
			all = append(all, Observed{Observation: o})
		}
	}
	all.Sort()
	return all
}

func (x ObservationChanges) check() error {
	if len(x.Deleted) > maxObservationChanges || len(x.Added) > maxObservationChanges {
		return errors.New("too many observations change")
	}
	for _, o := range x.Added {
		if err := o.check(); err != nil {
			return err
		}
	}
	return checkIDs(x.Deleted)
}

func (x *ObservationChanges) fields(c codec) {
	c.fields(&x.Deleted)
	items(c, &x.Added, maxObservationChanges, (*Observation).fields)
}

func (x ObservationChanges) hasOrigins() bool {
	return slices.ContainsFunc(x.Added, Observation.hasAppended)
}

// origins writes or reads the origin of each added observation. It must follow fields.
func (x *ObservationChanges) origins(c codec) {
	for i := range x.Added {
		x.Added[i].originFields(c)
	}
}

package attendance

import (
	"cmp"
	"errors"
	"slices"
)

// NewRulesItem names the item of a school that has letters from below ObservationLevel. It exists from the upgrade
// until an administrator has confirmed that the open months are judged by new rules.
const NewRulesItem = "new-rules"

// Observation is what a teacher has seen of one person in one session. Only a roll or a lesson stores one.
type Observation struct {
	UserID  uint64
	Day     Day   // of the session
	Session uint8 // counted from 1

	// Saw is Present or Late for a tick, which means "here by then", and Absent for a miss. It is Unknown for a teacher
	// who has saved at an unknown place, and 0 only in the result of [RollCall.Observation].
	Saw Code

	At         Millis // the time of saving, kept within the lesson and the session
	Afterwards bool   // it was entered after their end, as from paper

	// These name the source. Both are 0 for a teacher who is seen because she saves a roll or a lesson.
	GroupID  uint64
	LessonID uint64 // 0 for a roll, and in a command

	SavedFor uint64 // the group whose roll or lesson such a teacher has saved; 0 for any other person

	Origin
}

// Origin describes the answer from which an observation comes. It is zero below SavedAtLevel.
type Origin struct {
	Yields Yielding // in a roll call

	// From and Until are the hours of a lesson that has marked the person absent, counted from the midnight that
	// begins the day of the session.
	From, Until Minute
}

// Yielding names the earlier answers that an answer in a roll call leaves in force. It is stored because an earlier
// answer may reach the server later. The values are append-only.
type Yielding uint8

// The kinds of yielding.
const (
	YieldsToNothing Yielding = 0 // The teacher has answered for this person.
	YieldsToReasons Yielding = 1 // The answer replaces present and absent, but neither sick, excused nor late.
	YieldsToAll     Yielding = 2 // The answer is "all are present", "not in class", or an untouched row.
)

func (o *Origin) originFields(c codec) {
	c.fields((*uint8)(&o.Yields), (*int32)(&o.From), (*int32)(&o.Until))
}

// IsTick reports whether the teacher has found the person.
func (o Observation) IsTick() bool { return o.Saw == Present || o.Saw == Late }

// IsOfRoll reports whether the roll of a group is the source.
func (o Observation) IsOfRoll() bool { return o.GroupID != 0 && o.LessonID == 0 }

// IsOwn reports whether the person has saved the source; see [JudgeInput.AtWork].
func (o Observation) IsOwn() bool { return o.GroupID == 0 }

var observationDescriptor = descriptor{
	name: "observation", empty: Observation{}, level: ObservationLevel,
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
		return errors.New("the observation of a teacher who saves has no source")
	}
	return cmp.Or(
		CheckDay("date", o.Day), checkRange("session", o.Session, 1, MaxSessions), checkRange("at", o.At, 1, MaxMillis),
		checkRange("yields", o.Yields, 0, YieldsToAll),
		checkRange("from", o.From, 0, 2*DayMinutes), checkRange("until", o.Until, o.From, 2*DayMinutes),
	)
}

func (o Observation) canon(c codec) Content {
	o.fields(c)
	return o
}

func (o Observation) hasAppended() bool { return o.Origin != Origin{} }

func (o Observation) canonAppended(c codec) Content {
	o.originFields(c)
	return o
}

func (o *Observation) fields(c codec) {
	c.fields(&o.UserID, (*int32)(&o.Day), &o.Session, (*uint8)(&o.Saw), &o.At, &o.Afterwards, &o.GroupID, &o.LessonID)
	if o.IsOwn() {
		c.fields(&o.SavedFor)
	}
}

// Observed is an observation with the id and the seq of its fact. Both are 0 for one that is not stored.
type Observed struct {
	ID, Seq uint64
	Observation
}

// Observations are those of one person, ascending by day, session and time.
type Observations []Observed

// ObservationsIn returns the observations among some facts.
func ObservationsIn(facts []Fact) (all Observations) {
	for _, f := range facts {
		if o, ok := f.Content.(Observation); ok {
			all = append(all, Observed{f.ID, f.Seq, o})
		}
	}
	all.Sort()
	return all
}

// Sort restores the order.
func (all Observations) Sort() {
	slices.SortStableFunc(all, func(a, b Observed) int {
		return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.Session, b.Session), cmp.Compare(a.At, b.At))
	})
}

// In returns those of one session. The result shares their memory.
func (all Observations) In(day Day, session uint8) Observations {
	if len(all) == 0 {
		return nil
	}

	first, _ := slices.BinarySearchFunc(all, day, func(o Observed, day Day) int {
		return cmp.Or(cmp.Compare(o.Day, day), cmp.Compare(o.Session, session))
	})
	end := first
	for end < len(all) && all[end].Day == day && all[end].Session == session {
		end++
	}
	return all[first:end:end]
}

// ObservationChanges is what a roll or a lesson does to the observations. The receiving node derives it, so the state
// machine judges no letter.
type ObservationChanges struct {
	Deleted []uint64 // ids, ascending
	Added   []Observation
}

// maxObservationChanges bounds each of the two lists. It holds a tick and a miss for each member of a roll.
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

// AtLevel returns the changes without the fields that a command level lacks.
func (x ObservationChanges) AtLevel(level uint32) ObservationChanges {
	if level >= SavedAtLevel {
		return x
	}
	x.Added = slices.Clone(x.Added)
	for i := range x.Added {
		x.Added[i].Origin = Origin{}
	}
	return x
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

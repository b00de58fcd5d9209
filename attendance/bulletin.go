package attendance

import (
	"cmp"
	"errors"
)

// Topic is the subject of a bulletin. A bulletin is a message to a pupil's parent or guardian ([Notice]) that reports
// neither an absence nor a lateness, such as "your child has arrived". Unlike a message about an absence, it is never
// held back or retracted. The values are append-only, and 0 denotes a message about an absence or a lateness.
type Topic uint8

// Bulletin topics.
const (
	RequestTopic   Topic = 1 // a request for leave has come through the guardians' secret URL ([Link])
	ArrivalTopic   Topic = 2 // the pupil has arrived at school
	DepartureTopic Topic = 3 // the pupil has left school
	SentHomeTopic  Topic = 4 // the pupil was sent home ill
	KeyTopic       Topic = 5 // a guardian has requested a one-time link to the guardians' pages
	StayedTopic    Topic = 6 // the entry that the pupil was sent home was withdrawn
)

// String returns the name used in the API.
func (t Topic) String() string { return nameOf(topicNames, t) }

var topicNames = map[Topic]string{
	RequestTopic: "request", ArrivalTopic: "arrival", DepartureTopic: "departure", SentHomeTopic: "sent_home",
	KeyTopic: "key", StayedTopic: "sent_home_retracted",
}

// IsBulletin reports whether k identifies a bulletin; see [Topic].
func (k NoticeKey) IsBulletin() bool { return k.Topic != 0 }

// checkBulletin validates a notice that is a bulletin. About, Code and Retracts belong to messages about an absence or
// a lateness. Number distinguishes the bulletins of one day.
func (n Notice) checkBulletin() error {
	if n.About != 0 || n.Code != 0 || n.Retracts || n.Number == 0 {
		return errors.New("a bulletin has a number, and reports no attendance code")
	}
	return cmp.Or(
		checkRange("topic", n.Topic, RequestTopic, StayedTopic), checkRange("session", n.Session, 0, MaxSessions),
	)
}

// Choice is a guardian's subscription to messages about each arrival and departure. Only the guardian can change it. It
// is reset when the guardian's phone number changes.
type Choice struct {
	Arrivals bool
	Day      Day   // the day on which Arrivals was last enabled
	Starts   uint8 // how often Arrivals was enabled on that day
}

// MaxDailyStarts limits Choice.Starts. Each change of a Choice stores an event, so this limits the events that a
// guardian can cause by switching the messages on and off.
const MaxDailyStarts = 5

// With returns the choice after subscribing or unsubscribing. ok is false if subscribing would exceed MaxDailyStarts.
// Unsubscribing always succeeds.
func (c Choice) With(arrivals bool, today Day) (next Choice, ok bool) {
	switch {
	case !arrivals || c.Arrivals:
		// The guardian unsubscribes, or is already subscribed. Neither counts towards the limit.
		return Choice{arrivals, c.Day, c.Starts}, true
	case c.Day != today:
		// This is the first subscription of the day.
		return Choice{true, today, 1}, true
	}
	return Choice{true, today, c.Starts + 1}, c.Starts < MaxDailyStarts
}

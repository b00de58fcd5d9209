package attendance

import (
	"cmp"
	"errors"
)

// Topic is what a bulletin reports. A bulletin is a [Notice] that reports something other than a letter, and so has no
// hold and no retraction. The values are append-only, and 0 stands for a notice about a letter.
type Topic uint8

// The topics.
const (
	RequestTopic   Topic = 1 // a request for leave has come through the guardians' link
	ArrivalTopic   Topic = 2
	DepartureTopic Topic = 3
	SentHomeTopic  Topic = 4 // the pupil was sent home ill
	KeyTopic       Topic = 5 // a guardian has asked for a link that opens the guardians' pages once
	StayedTopic    Topic = 6 // the entry that SentHomeTopic has reported was taken back
)

// String returns the name used in the API.
func (t Topic) String() string { return nameOf(topicNames, t) }

var topicNames = map[Topic]string{
	RequestTopic: "request", ArrivalTopic: "arrival", DepartureTopic: "departure", SentHomeTopic: "sent_home",
	KeyTopic: "key", StayedTopic: "sent_home_retracted",
}

// IsBulletin reports whether the key is that of a bulletin.
func (k NoticeKey) IsBulletin() bool { return k.Topic != 0 }

func (n Notice) checkBulletin() error {
	if n.About != 0 || n.Code != 0 || n.Retracts || n.Number == 0 {
		return errors.New("a bulletin has a number, and reports no letter")
	}
	return cmp.Or(
		checkRange("topic", n.Topic, RequestTopic, StayedTopic), checkRange("session", n.Session, 0, MaxSessions),
	)
}

// Choice is whether a guardian wants a bulletin at each arrival and departure. Only the guardian changes it, and it
// ends with the number.
type Choice struct {
	Arrivals bool
	Day      Day   // on which Arrivals was last set
	Starts   uint8 // how often it was set on that day
}

// MaxDailyStarts bounds Choice.Starts, and so the events that the holder of a link can cause.
const MaxDailyStarts = 5

// With returns the choice after a start or a stop. ok is false after too many starts; a stop is always possible.
func (c Choice) With(arrivals bool, today Day) (next Choice, ok bool) {
	switch {
	case !arrivals || c.Arrivals:
		return Choice{arrivals, c.Day, c.Starts}, true
	case c.Day != today:
		return Choice{true, today, 1}, true
	}
	return Choice{true, today, c.Starts + 1}, c.Starts < MaxDailyStarts
}

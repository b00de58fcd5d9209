package attendance

import "testing"

func TestPhoneBecomesTheUsersOwnOnlyIfItIsTheFirstOrTheOldOneIsUnused(t *testing.T) {
	type use struct {
		id     PhoneID
		day    Day
		shared bool
		want   PhoneStatus
	}
	for name, uses := range map[string][]use{
		"one phone, with a holiday": {{1, 0, false, KnownPhone}, {1, 1, false, KnownPhone}, {1, 40, false, KnownPhone}},
		"second phone beside the first": {
			{1, 0, false, KnownPhone}, {2, 5, false, NewPhone}, {1, 6, false, KnownPhone}, {2, 12, false, NewPhone}, {2, 12, false, NewPhone},
		},
		"replaced phone": {
			{1, 0, false, KnownPhone}, {2, 6, false, NewPhone}, {2, 6, false, NewPhone}, {2, 7, false, NewPhone},
			{2, 7, false, KnownPhone}, {1, 8, false, NewPhone},
		},
		"borrowed before the first":  {{2, 0, true, SharedPhone}, {1, 1, false, KnownPhone}},
		"borrowed after a holiday":   {{1, 0, false, KnownPhone}, {2, 40, true, SharedPhone}, {1, 41, false, KnownPhone}},
		"lent":                       {{1, 0, false, KnownPhone}, {1, 6, true, SharedPhone}, {2, 7, false, NewPhone}, {1, 14, false, KnownPhone}},
		"after a clock was set back": {{1, 900, false, KnownPhone}, {2, 0, false, NewPhone}, {2, 0, false, KnownPhone}},
	} {
		var p Phones
		for i, u := range uses {
			var got PhoneStatus
			if got, p = p.Use(u.id, u.day, u.shared); got != u.want || !p.Holds(u.id, u.day) {
				t.Errorf("%s, use %d: %s with %+v, want %s", name, i, got, p, u.want)
			}
		}
	}
}

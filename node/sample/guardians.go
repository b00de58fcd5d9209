package sample

import (
	"fmt"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/school/parents/notices"
)

// This file gives the demo's pupils parents with made-up phone numbers, and points the messages to them at a simulated
// gateway, so that a visitor can see those messages.

// GatewayToken is the token of the demo's gateway.
const GatewayToken = "hadir-demo-gateway"

// Messages returns the settings for the demo's simulated WhatsApp gateway. The gateway has the same request and
// response format as the provider Fonnte, so hadir recognizes a successful response without first sending a trial
// message.
func (s *School) Messages() notices.Settings {
	return notices.Settings{
		Enabled: true, Pause: time.Second, Language: notices.Indonesian,
		Gateway: gateway.Endpoint{
			URL: s.GatewayURL, Headers: "Authorization: {token}",
			Body:  "target={phone}&message={text}&countryCode=0",
			Token: GatewayToken, Private: true,
		},
	}
}

// addGuardians adds a mother for each pupil, and also a father for the third pupil in each class. The mother of the
// last pupil in each class has no phone number.
func (b *builder) addGuardians() {
	for _, class := range b.Groups {
		for place, pupil := range class.Members {
			g := attendance.Guardian{UserID: pupil, Relation: attendance.Mother, Name: b.parentName(mothers, pupil)}
			if place < len(class.Members)-1 {
				g.Phone = phoneOf(0, pupil)
			}
			b.addInitial(fmt.Sprint("mother-", pupil), attendance.PutFact{Content: g})
			if place == 2 {
				g.Relation, g.Name, g.Phone = attendance.Father, b.parentName(fathers, pupil), phoneOf(1, pupil)
				b.addInitial(fmt.Sprint("father-", pupil), attendance.PutFact{Content: g})
			}
		}
	}
}

// Given names of parents.
var (
	mothers = []string{"Sri", "Siti", "Endang", "Rina", "Yanti", "Nur", "Wati"}
	fathers = []string{"Agus", "Bambang", "Slamet"}
)

// parentName returns one of the given names, followed by the pupil's family name.
func (b *builder) parentName(given []string, pupil uint64) string {
	name := b.Users[pupil-1].Name
	return given[pupil%uint64(len(given))] + " " + name[strings.LastIndex(name, " ")+1:]
}

// phoneOf returns a phone number that ends with the pupil's id. guardian is 0 for the mother, and 1 for the father. No
// mobile network uses the prefix 0810, so the Contact button cannot reach a real person.
func phoneOf(guardian int, pupil uint64) attendance.PhoneNumber {
	return attendance.PhoneNumber(fmt.Sprintf("62810%04d%04d", guardian, pupil))
}

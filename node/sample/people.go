package sample

import (
	"crypto/rand"
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/site/admin"
)

// This file makes up the people of the demo's sample school: a senior high school with 30 classes of 34 pupils, their
// teachers, and the accounts with which a visitor signs in.

// passwords has one password for each role. They are printed and shown on the sign-in page, because
// only this machine can reach the demo.
var passwords = map[string]string{"admin": "hadir-demo-admin", "teacher": "hadir-demo-guru", "student": "hadir-demo-siswa"}

const domain = "@sekolah.example"

const (
	classSize      = 34
	classesPerYear = 10
	viceClass      = 16 // the index of the class whose teacher is the vice-principal
)

// years are the school's years (grades 10 to 12). A class is named after its year, such as XI-3.
var years = []string{"X", "XI", "XII"}

// Any given name goes with any family name. There are more combinations than sample people.
var (
	givenNames = []string{
		"Aditya", "Ayu", "Bagas", "Citra", "Dewi", "Fajar", "Gita", "Hendra", "Intan", "Joko", "Kartika", "Lukman",
		"Made", "Nadia", "Oki", "Putri", "Rizky", "Salsabila", "Taufik", "Umi", "Vina", "Wahyu", "Yuni", "Zainal",
		"Andi", "Bunga", "Cahyo", "Dian", "Eka", "Fitri", "Galih", "Hana", "Ilham", "Jihan", "Komang", "Laras",
	}
	familyNames = []string{
		"Pratama", "Lestari", "Saputra", "Maharani", "Anggraini", "Nugroho", "Permatasari", "Wijaya", "Puspitasari", "Susilo",
		"Hakim", "Wirawan", "Safitri", "Ramadhan", "Firmansyah", "Hidayat", "Oktaviani", "Kurniawan", "Astuti", "Arifin",
		"Baso", "Purnomo", "Siregar", "Handayani", "Prakoso", "Simanjuntak", "Maulana", "Sudarsana", "Wulandari", "Manalu",
		"Setiawan",
	}
)

// nameOf returns the name of person i, which no other person has.
func nameOf(i int) string {
	given := i % len(givenNames)
	return givenNames[given] + " " + familyNames[(i/len(givenNames)+given)%len(familyNames)]
}

// New returns the sample school: the administrator, a teacher and students for each class, three teachers with duties
// (extra jobs, such as principal), and a subject teacher. history is in days. The password of each role is hashed only
// once, because a thousand hashes would delay the start.
func New(history int) (*School, error) {
	hashes := map[string]string{}
	for role, secret := range passwords {
		h, err := password.Hash(rand.Reader, secret)
		if err != nil {
			return nil, err
		}
		hashes[role] = h
	}
	s := &School{Name: "SMAN 1 Contoh", History: history, Department: "Guru", HasGuardians: true, HasCampus: true}
	s.Users = []Person{{Name: Admin().Name, Email: Admin().Email, Role: "admin", PasswordHash: hashes["admin"]}}
	// add appends a person, and returns the id, which counts from 1. NIP is a civil servant's number.
	add := func(role string) uint64 {
		name := nameOf(len(s.Users) - 1)
		email := strings.ReplaceAll(strings.ToLower(name), " ", ".") + domain
		s.Users = append(s.Users, Person{Name: name, Email: email, Role: role, PasswordHash: hashes[role]})
		id := uint64(len(s.Users))
		if role == "teacher" {
			s.Users[id-1].NIP = nipOf(id)
		}
		return id
	}
	// Add the classes. Those of the final year start early today; see Group.Early. NIS is a pupil's number.
	for _, year := range years {
		for i := range classesPerYear {
			class := Group{Name: fmt.Sprintf("%s-%d", year, i+1), Early: year == years[len(years)-1]}
			for range classSize {
				id := add("student")
				s.Users[id-1].NIS = fmt.Sprintf("26%04d", id)
				class.Members = append(class.Members, id)
			}
			class.Teachers = []uint64{add("teacher")}
			s.Groups = append(s.Groups, class)
		}
	}
	frontDesk, principal, counsellor := add("teacher"), add("teacher"), add("teacher")
	s.Users[frontDesk-1].Duty = attendance.FrontDeskDuty.String()
	s.Users[principal-1].Duty = attendance.PrincipalDuty.String()
	s.Users[counsellor-1].Duty = attendance.CounsellorDuty.String()
	subject := add("teacher")
	s.Users[subject-1].Duty = subjectTeacher
	vice := s.Groups[viceClass].Teachers[0]
	s.Users[vice-1].Duty = attendance.VicePrincipalDuty.String()
	// Offer one account of each kind on the sign-in page. User 1 is the administrator.
	teacher, pupil := s.Groups[s.firstEarly()].Teachers[0], s.Groups[0].Members[0]
	for _, id := range []uint64{1, principal, vice, counsellor, frontDesk, teacher, pupil, subject} {
		s.Accounts = append(s.Accounts, s.Users[id-1].Account())
	}
	return s, nil
}

// Admin returns the administrator of every demo.
func Admin() admin.Account {
	return admin.Account{Name: "Ratna Kusumawati", Email: "admin" + domain, Password: passwords["admin"], Role: "admin"}
}

// Account returns the account of a person whom New has created.
func (p Person) Account() admin.Account {
	return admin.Account{Name: p.Name, Email: p.Email, Password: passwords[p.Role], Role: p.Role, Duty: p.Duty}
}

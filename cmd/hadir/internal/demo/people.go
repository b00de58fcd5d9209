package demo

import (
	"crypto/rand"
	"fmt"
	"strings"

	"hadir/cmd/hadir/internal/serve"
	"hadir/httpapi/operator"
	"hadir/httpapi/password"
)

// passwords has one password for each role. They are printed and shown on the sign-in page, because
// only this machine can reach the demo.
var passwords = map[string]string{"admin": "hadir-demo-admin", "teacher": "hadir-demo-guru", "student": "hadir-demo-siswa"}

const domain = "@sekolah.example"

const (
	classSize = 34
	parallel  = 10 // classes of each year
)

// years are the years of a school, as classes are named after them.
var years = []string{"X", "XI", "XII"}

// Names of the sample people: any given name goes with any family name. They are more than the people.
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

// people returns the sample school: the administrator, and a teacher and students for each class. The
// password of each role is hashed only once, because a thousand hashes would delay the start.
func people() (*serve.People, error) {
	hashes := map[string]string{}
	for role, secret := range passwords {
		h, err := password.Hash(rand.Reader, secret)
		if err != nil {
			return nil, err
		}
		hashes[role] = h
	}
	p := &serve.People{School: "SMAN 1 Contoh"}
	add := func(a operator.Account) uint64 {
		p.Users = append(p.Users, serve.Person{Name: a.Name, Email: a.Email, Role: a.Role, PasswordHash: hashes[a.Role]})
		return uint64(len(p.Users))
	}
	add(Admin())
	p.Accounts = append(p.Accounts, Admin())
	for _, year := range years {
		for i := range parallel {
			class := serve.Group{Name: fmt.Sprintf("%s-%d", year, i+1)}
			for range classSize {
				id := add(account(nameOf(len(p.Users)-1), "student"))
				p.Users[id-1].NIS = fmt.Sprintf("26%04d", id)
				class.Members = append(class.Members, id)
			}
			class.Teachers = []uint64{add(account(nameOf(len(p.Users)-1), "teacher"))}
			p.Groups = append(p.Groups, class)
		}
	}
	first := p.Groups[0]
	for _, id := range []uint64{first.Teachers[0], first.Members[0]} {
		u := p.Users[id-1]
		p.Accounts = append(p.Accounts, account(u.Name, u.Role))
	}
	return p, nil
}

// Admin returns the administrator of every demo.
func Admin() operator.Account {
	return operator.Account{Name: "Ratna Kusumawati", Email: "admin" + domain, Password: passwords["admin"], Role: "admin"}
}

func account(name, role string) operator.Account {
	email := strings.ReplaceAll(strings.ToLower(name), " ", ".") + domain
	return operator.Account{Name: name, Email: email, Password: passwords[role], Role: role}
}

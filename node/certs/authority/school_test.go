package authority

import (
	"crypto/x509"
	"slices"
	"testing"
	"time"
)

func TestSchoolSignsOnlyLocalServers(t *testing.T) {
	both, err := NewSchool()
	if err != nil {
		t.Fatal(err)
	}
	school, err := ParseSchool(both)
	if err != nil {
		t.Fatal(err)
	}
	roots, now := x509.NewCertPool(), schoolFrom.AddDate(2, 0, 0)
	roots.AppendCertsFromPEM(school.PEM())
	for host, local := range map[string]bool{
		"192.168.1.5": true, "10.0.0.1": true, "fd00::1": true, "pc.local": true, "absen.lan": true, "localhost": true,
		"192.0.2.1": false, "2001:db8::1": false, "bank.example": false, "id": false, "local.example": false,
	} {
		hosts, err := ParseHosts([]string{host})
		if err != nil {
			t.Fatal(err)
		}
		cert, err := school.Issue(hosts, now) // as a thief of the key would
		if err != nil {
			t.Fatal(err)
		}
		_, err = cert.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: host, CurrentTime: now})
		listed := slices.Contains(LocalHosts([]string{host}).Strings(), host)
		if (err == nil) != local || listed != local {
			t.Errorf("%s: listed %t, %v", host, listed, err)
		}
		if leaf := cert.Leaf; leaf.NotAfter.Sub(leaf.NotBefore) > 825*24*time.Hour ||
			leaf.SignatureAlgorithm != x509.ECDSAWithSHA256 || !slices.Equal(leaf.ExtKeyUsage, serverOnly) {
			t.Errorf("%s breaks a rule of Apple's systems", host)
		}
	}
}

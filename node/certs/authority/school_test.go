package authority

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// verifyOnAndroid verifies the chain of a server. Of the root it uses only the name and the key, as Android does.
func verifyOnAndroid(root *x509.Certificate, server *tls.Certificate, host string, now time.Time) error {
	plain := &x509.Certificate{
		RawSubject: root.RawSubject, SubjectKeyId: root.SubjectKeyId, NotAfter: root.NotAfter,
		IsCA: true, BasicConstraintsValid: true,
	}
	other := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader)) // The signature of an anchor is never checked.
	anchor := must(x509.CreateCertificate(rand.Reader, plain, plain, root.PublicKey, other))

	options := x509.VerifyOptions{
		Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), DNSName: host, CurrentTime: now,
	}
	options.Roots.AppendCertsFromPEM(encode(anchor))
	options.Intermediates.AppendCertsFromPEM(encode(server.Certificate[1:]...))
	_, err := server.Leaf.Verify(options)
	return err
}

func TestOnlyTheKeyOfALimitedIntermediateIsKept(t *testing.T) {
	dir := t.TempDir()
	write(t, request(t, dir, "absen.lan"))
	for name, both := range map[string][]byte{
		"school":   must(NewSchool()),
		"dev-cert": []byte(read(t, dir, AuthorityKey) + read(t, dir, AuthorityCert)),
	} {
		ca := must(parseSigner(both))
		leaf := ca.pair.Leaf
		if keys := bytes.Count(both, []byte("BEGIN PRIVATE KEY")); keys != 1 || ca.HasRootKey() {
			t.Errorf("%s has %d keys, that of the root: %t", name, keys, ca.HasRootKey())
		}
		if !leaf.MaxPathLenZero || !leaf.PermittedDNSDomainsCritical || !slices.Equal(leaf.ExtKeyUsage, serverOnly) {
			t.Errorf("%s: the intermediate lacks a limit", name)
		}

		for host, want := range map[string]bool{"absen.lan": true, "bank.example": false, "192.0.2.1": false} {
			server := must(ca.issue(host, must(ParseHosts([]string{host})), now, now.Add(time.Hour)))
			if err := verifyOnAndroid(ca.root, server, host, now); (err == nil) != want {
				t.Errorf("%s, %s: %v", name, host, err)
			}
		}
	}
}

func TestCAWithItsRootKeyKeepsWorking(t *testing.T) {
	root := must(sign(&x509.Certificate{
		Subject: pkix.Name{CommonName: "hadir 0.3.0"}, NotAfter: schoolUntil,
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, PermittedDNSDomains: localZones,
	}, nil))
	cert, key := encode(root.Leaf.Raw), must(encodeKey(root))

	school := must(ParseSchool(slices.Concat(cert, key)))
	server := must(school.Issue(Hosts{Names: []string{"bank.example"}}, now))
	if !school.HasRootKey() || !bytes.Equal(school.PEM(), cert) || len(server.Certificate) != 1 {
		t.Errorf("key of the root: %t, chain of %d", school.HasRootKey(), len(server.Certificate))
	}
	if err := verifyOnAndroid(school.root, server, "bank.example", now); err != nil {
		t.Errorf("the model of Android applies the constraints of the root: %v", err)
	}

	dir := t.TempDir()
	for name, text := range map[string][]byte{AuthorityCert: cert, AuthorityKey: key} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := write(t, request(t, dir, "absen.lan"))
	if got.NewAuthority || !got.HasRootKey || got.Fingerprint != school.Fingerprint() {
		t.Errorf("%+v", got)
	}
}

func TestSchoolSignsOnlyLocalServers(t *testing.T) {
	school, now := must(ParseSchool(must(NewSchool()))), schoolFrom.AddDate(2, 0, 0)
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
		err = verifyOnAndroid(school.root, cert, host, now)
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

package ui

// SecretPage is the data of a page that can show a credential: a password, a key, a token, the code of a card or the
// link of a guardian. Such a page is never compressed, because its compressed size could reveal the secret.
type SecretPage interface{ ShowsSecret() }

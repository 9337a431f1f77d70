// Package agecrypt encrypts a continuous backup with age (https://age-encryption.org). Nodes need only public keys, so
// neither a node's configuration nor the store's credentials reveal the backup. age-keygen makes the keys.
package agecrypt

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"filippo.io/age"
)

// Encrypter returns a function for engine.ContinuousBackup.Encrypt. The identity of any one of the public keys, age1…,
// decrypts its result. Errors do not quote the keys, since one may be a secret that was given by mistake.
func Encrypter(publicKeys ...string) (func(plain []byte) ([]byte, error), error) {
	var recipients []age.Recipient
	for i, key := range publicKeys {
		key = strings.ToLower(strings.TrimSpace(key)) // Bech32 ignores the case
		if strings.Contains(key, "age-secret-key-") {
			return nil, fmt.Errorf("key %d is a secret key: give its public key, which age-keygen -y prints", i+1)
		}
		//lint:ignore SA1019 The age-keygen of current distributions makes only X25519 keys. Post-quantum keys are accepted too.
		parsed, err := age.ParseRecipients(strings.NewReader(key))
		if err != nil {
			return nil, fmt.Errorf("key %d is not a public key of age, age1…, or has a typo", i+1)
		}
		recipients = append(recipients, parsed...)
	}
	encrypt := func(plain []byte) ([]byte, error) {
		sealed := bytes.NewBuffer(make([]byte, 0, len(plain)+len(plain)/4096+512)) // with room for age's header and its tags
		w, err := age.Encrypt(sealed, recipients...)
		if err != nil {
			return nil, err
		}
		_, err = w.Write(plain)
		err = errors.Join(err, w.Close())
		return sealed.Bytes(), err
	}
	if _, err := encrypt(nil); err != nil { // no key at all, or post-quantum keys mixed with others
		return nil, err
	}
	return encrypt, nil
}

// Decrypter returns a function for engine.BackupSource.Decrypt. It reads a file as age-keygen writes it. After a change of
// keys, give it the old and the new identity, one on each line.
func Decrypter(identityFile io.Reader) (func(sealed []byte) ([]byte, error), error) {
	identities, err := age.ParseIdentities(identityFile)
	if err != nil {
		return nil, errors.New("not an identity file of age: want lines AGE-SECRET-KEY-…, as age-keygen writes them, without a passphrase")
	}
	return func(sealed []byte) ([]byte, error) {
		r, err := age.Decrypt(bytes.NewReader(sealed), identities...)
		if err != nil {
			return nil, err
		}
		return io.ReadAll(r)
	}, nil
}

package agecrypt_test

import (
	"bytes"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/usherhq/usher/engine/objectstore/agecrypt"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestEitherKeyDecrypts(t *testing.T) {
	first := must(age.GenerateHybridIdentity())
	second := must(age.GenerateHybridIdentity())
	other := must(age.GenerateHybridIdentity())
	encrypt := must(agecrypt.Encrypter(first.Recipient().String(), " "+strings.ToUpper(second.Recipient().String())+"\n"))
	plain := bytes.Repeat([]byte("ann@example.com"), 10_000)
	sealed := must(encrypt(plain))
	if bytes.Contains(sealed, []byte("ann@")) {
		t.Error("the text is readable")
	}
	for file, opens := range map[string]bool{
		"# created today\r\n" + first.String() + "\r\n": true, other.String() + "\n" + second.String(): true, other.String(): false,
	} {
		decrypt := must(agecrypt.Decrypter(strings.NewReader(file)))
		if got, err := decrypt(sealed); (err == nil) != opens || opens && !bytes.Equal(got, plain) {
			t.Errorf("got %d bytes and %v, want success: %v", len(got), err, opens)
		}
		if _, err := decrypt(sealed[:len(sealed)-1]); err == nil {
			t.Error("a truncated object was decrypted")
		}
	}
}

func TestWrongKindOfKey(t *testing.T) {
	//lint:ignore SA1019 It is the kind of key that most users have.
	id := must(age.GenerateX25519Identity())
	public := id.Recipient().String()
	must(agecrypt.Encrypter(public))
	for _, keys := range [][]string{nil, {""}, {public[:len(public)-1]}, {public, id.String()}} {
		if _, err := agecrypt.Encrypter(keys...); err == nil || strings.Contains(strings.ToUpper(err.Error()), id.String()) {
			t.Errorf("%d keys: got %v, want an error without the secret", len(keys), err)
		}
	}
	if _, err := agecrypt.Decrypter(strings.NewReader(public)); err == nil {
		t.Error("a public key was accepted as an identity")
	}
}

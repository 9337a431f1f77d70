package access_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
)

// BenchmarkRecognise measures what a key and a buyer's token cost each request.
func BenchmarkRecognise(b *testing.B) {
	a := enginetest.Open(b).Access()
	k, err := a.Create(b.Context(), access.NewKey{Name: "web", Role: access.Shop})
	if err != nil {
		b.Fatal(err)
	}
	// More tokens than are remembered, so that each is as good as new.
	tokens := make([]string, 40_000)
	for i := range tokens {
		token := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
			"sub": fmt.Sprint("buyer-", i), "iat": time.Now().Unix(), "exp": time.Now().Add(time.Hour).Unix(), "events": []string{"hall:2030-05-01:19:30"},
		})
		token.Header["kid"] = k.KeyID
		tokens[i], err = token.SignedString([]byte(k.SigningKey))
		if err != nil {
			b.Fatal(err)
		}
	}
	for name, sent := range map[string][]string{"secret": {k.Secret}, "same token": tokens[1:2], "new tokens": tokens} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				if _, err := a.Recognise(b.Context(), sent[i%len(sent)]); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

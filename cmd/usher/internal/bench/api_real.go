package bench

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/bench/harness"
	"github.com/usherhq/usher/engine/access"
)

// apiSale has the buyers of real claims through the API.
type apiSale struct {
	*realStage
	shop access.Created // signs the buyers' tokens, and sends batches and frames for them
}

// apiBuyer is a buyer whose claim is ready to be sent.
type apiBuyer struct {
	buyer
	body    string
	headers string // of its own HTTP request, with their line ends
	fields  string // what a call in a batch or a frame has in their place, each with its comma
}

// nextWave opens an event, and returns its admitted buyers. If signed is true, each has a token of its own.
func (s *apiSale) nextWave(ctx context.Context, signed bool) ([]apiBuyer, error) {
	event := len(s.Events)
	if err := s.Open(ctx, 1); err != nil {
		return nil, err
	}
	buyers := s.pairs(event, false)
	if err := s.admit(ctx, buyers); err != nil {
		return nil, err
	}
	wave := make([]apiBuyer, len(buyers))
	for i, b := range buyers {
		wave[i] = apiBuyer{buyer: b, body: harness.RealClaim(b.event.ID, b.holder, b.seats[0], b.seats[1])}
		if !signed {
			wave[i].fields = `,"idempotency_key":"` + b.key + `","headers":{"Admission-Token":"` + b.admission + `"}`
			continue
		}
		token, err := harness.BuyerToken(&s.shop, b.holder, b.event.ID)
		if err != nil {
			return nil, err
		}
		wave[i].headers = "Authorization: Bearer " + token + "\r\nIdempotency-Key: " + b.key + "\r\nAdmission-Token: " + b.admission + "\r\n"
	}
	return wave, nil
}

// loopbackTLS returns the configurations of a server and of clients that trust it. The key is of the type that usher cert and
// --acme-domain use.
func loopbackTLS() (server, client *tls.Config, err error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	template := &x509.Certificate{DNSNames: []string{"usher"}, NotAfter: time.Now().Add(24 * time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, nil, err
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, nil, err
	}
	roots := x509.NewCertPool()
	roots.AddCert(leaf)
	server = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}}}
	return server, &tls.Config{RootCAs: roots, ServerName: "usher"}, nil
}

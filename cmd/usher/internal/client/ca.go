package client

import (
	"net/http"

	"github.com/usherhq/usher/cmd/usher/internal/https"
)

type CAFlag struct {
	ServerCA string `name:"server-ca" placeholder:"FILE" help:"The CA of the server's HTTPS certificate, if the system does not trust it."`
}

// Trust makes all HTTP clients of this process trust the CA. Changing them globally is safe, because a process runs only one
// command.
func (f CAFlag) Trust() error {
	if f.ServerCA == "" {
		return nil
	}
	trusting, err := https.Trusting("--server-ca", f.ServerCA)
	if err != nil {
		return err
	}
	for _, t := range []http.RoundTripper{http.DefaultTransport, Streaming.Transport} {
		t.(*http.Transport).TLSClientConfig = trusting.Clone() // cloned, because each transport modifies NextProtos
	}
	return nil
}

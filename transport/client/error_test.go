package client

import (
	"net/http"
	"testing"
)

func TestHelpOfAMountedServer(t *testing.T) {
	const server, help = "https://shop.example/tickets", "/docs/api/errors#not_found"
	for _, sent := range []string{help, "/tickets" + help} {
		e := errorOf(reply{status: http.StatusNotFound, body: `{"code":"not_found","retryable":false,"help":"` + sent + `"}`}, server)
		if e.Help != server+help {
			t.Errorf("%s became %s", sent, e.Help)
		}
	}
}

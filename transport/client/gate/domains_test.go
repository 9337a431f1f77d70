package gate

import (
	"net/url"
	"testing"
)

func TestOnePlaceOnAllHosts(t *testing.T) {
	listed := []string{"Shop.test", "laden.test"}
	for _, c := range []struct {
		first, second string
		domains       []string
	}{
		{"shop.test", "www.shop.test", nil},
		{"www.shop.test", "shop.test", nil},
		{"www.shop.test", "api.shop.test", nil},
		{"m.shop.test", "pay.shop.test", listed},
		{"shop.test", "www.laden.test", listed},
		{"laden.test:8443", "shop.test:8443", listed},
		{"www.gov.test", "www.gov.test", nil}, // browsers reject the domain gov.test
		{"192.0.2.1", "192.0.2.1", nil},
		{"localhost", "localhost", nil},
	} {
		inAllModes(t, Config{Domains: c.domains}, func(w *world) {
			ada := w.browser()
			ada.https = true
			bob := w.browser()
			bob.https = true
			for _, host := range []string{c.first, c.second} {
				w.equal(host, ada.navigate("GET", "https://"+host+"/buy").Body.String(), "GET /buy")
				w.equal("a script at "+host, ada.send(ada.request("POST", "https://"+host+"/cart")).Code, 200)
				bob.waits("https://" + host + "/buy")
			}
			w.equal("tickets", w.state().tickets, 2)
		})
	}
}

func TestSharedIDStaysWithItsBrowser(t *testing.T) {
	inWorld(t, Config{Domains: []string{"shop.test", "laden.test"}}, func(w *world) {
		ada := w.admitted()
		address := "http://laden.test/buy"
		for range 3 { // to the entrance, to the first domain, and back
			address = ada.send(ada.request("GET", address, "Accept", "text/html")).Header().Get("Location")
		}
		eve := w.browser()
		eve.waits("http://laden.test/buy")
		eve.waits(address)
		w.equal("Ada's page", ada.navigate("GET", address).Body.String(), "GET /buy")

		for _, back := range []string{"http://other.test/.usher/enter", "http://laden.test/buy", "http://laden.test/.usher/enter/../../buy", "http://laden.test@other.test/.usher/enter"} {
			w.equal(back, ada.navigate("GET", sharePath+"?back="+url.QueryEscape(back)).Code, 404)
		}
	})
}

func TestPermitOfAnotherGateOfTheDomain(t *testing.T) {
	inAllModes(t, Config{}, func(w *world) {
		ada := w.admitted()
		w.equal("status", ada.send(ada.request("POST", "/cart", "Cookie", permitCookie+"=tick_9.other.gate")).Code, 200)
	})
}

package gate

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
)

// TestPaths asks as middleware, and as each kind of proxy. The headers of the other kind are forged.
func TestPaths(t *testing.T) {
	const guarded = `/buy /buy/ /buy/9 /BUY //buy /./buy /static/../buy /%62uy /%2562uy /static/%2e%2e/buy /static%2f..%2fbuy /static/..%5cbuy
		/static\..\buy /static/..;/buy /buy;a=1 /;a/buy /buy.json /buy. /buy%20 /buy%00.css /buy%3f /buy#a /buy::$DATA /buy?/static/a.css
		/static/%c0%ae%c0%ae/buy /buy/static /buy/images2 /buy/IMAGES/a /buy%2fimages /buy/images/../pay /static/orders/1
		/static/order%C5%BF http://shop.test/buy`
	const open = `/buyers /about?next=/buy /static/a.css /static/a%20b.css /buy/images/a.png /.well-known/a /robots.txt`
	lists := map[int]string{401: guarded, 200: open}
	for _, guard := range []string{"/Buy/", "/buy"} {
		inWorld(t, Config{Guard: []string{guard, "/static/orders"}, Except: []string{"/static/", "/buy/images"}}, func(w *world) {
			ada := w.browser()
			ask := func(path, nginxTarget, otherTarget string) int {
				got := httptest.NewRecorder()
				r := ada.request("GET", path, nginxHeader, "http POST "+nginxTarget+" HTTP/1.1", "X-Forwarded-Method", "POST", "X-Forwarded-Uri", otherTarget)
				w.gate.ForwardAuth().ServeHTTP(got, r)
				return got.Code
			}
			for want, list := range lists {
				for _, target := range strings.Fields(list) {
					w.equal(target, ada.send(ada.request("POST", target)).Code, want)
					w.equal("nginx: "+target, ask(NginxCheckPath, target, "/about"), want)
					w.equal("Caddy: "+target, ask(AuthPath, "/about", target), want)
				}
			}
			w.equal("through the gate's prefix", ask(NginxCheckPath, "/.usher/../buy", ""), 401)
			w.equal("nginx without a target", ask(NginxCheckPath, "", "/about"), 400)
			w.equal("Caddy without a target", ask(AuthPath, "/about", ""), 400)
		})
	}
}

func TestRoutesByQuery(t *testing.T) {
	config := Config{
		Guard:  []string{"/?route=checkout", "/?page_id=7", "/?add_to_cart", "/shop"},
		Except: []string{"/index.php?route=checkout/callback", "/shop?wc-api", "/shop/?a=1&b=2", "/static"},
	}
	guarded := `/?route=checkout /index.php?a=1&route=checkout/cart /?route=home&route=checkout /?route=checkout&route=home /?%72oute=%63heckout
		/?ROUTE=Checkout /?a=1;route=checkout /?+route=checkout /?route[]=checkout /?route%00x=checkout /?route=check!out /?route=home/../checkout
		/?route=%2563heckout /?route=checkout&a=%zz /?page_id=7 /?page_id=007 /?page_id=7.0 /?page_id=7a /?page_id=7-1 /?page_id=70e-1 /?add.to.cart=3 /static/a?add_to_cart
		/index.php?route=checkout/callback&route=checkout /index.php?route=checkout&route=checkout/callback /index.php?route=checkout/callbacks
		/index.php?route=checkout/callback&Route=checkout /index.php?route=checkout/callback;route=checkout /index.php?route=checkout/callback/../pay
		/index.php?route=checkout/callback&add_to_cart=1 /other.php?route=checkout/callback /shop/cart?wc-api=pay /shop?wc-api=&p=1 /shop?wc-api=0&p=1
		/shop?WC-API=pay /shop?p=1;wc-api=pay /shop?a=1 /shop?a=1&b=3 /shop?` + strings.Repeat("p&", 1000) + "wc-api=pay"
	const open = `/ /?route=home /?page_id=71 /?page_id=8 /?next=route%3Dcheckout /index.php?route=checkout/callback /index.php?order=7&route=checkout%2Fcallback
		/index.php?route=checkout/callback/stripe&sig=a;b /index.php?%72oute=checkout/callback /index.php?route=checkout/callback&route=checkout/callback
		/shop?wc-api=pay /shop/?order=7&wc-api=WC_Gateway /shop?wc-api /shop?b=2&c=3&a=1`
	inAllModes(t, config, func(w *world) {
		provider := w.browser()
		for want, list := range map[int]string{401: guarded, 200: open} {
			for _, target := range strings.Fields(list) {
				w.equal(target, provider.send(provider.request("POST", target)).Code, want)
			}
		}
	})
}

func TestRoutesInFormBodies(t *testing.T) {
	const form, multipart = "application/x-www-form-urlencoded", "multipart/form-data; boundary=b"
	part := func(disposition string) string {
		return "--b\r\nContent-Disposition: form-data; " + disposition + "\r\n\r\ncheckout\r\n--b--\r\n"
	}
	const callback, home = "/index.php?route=checkout/callback", "/index.php?route=home"
	config := Config{Guard: []string{"/index.php?route=checkout", "/shop"}, Except: []string{callback, "/shop?wc-api"}}
	inWorld(t, config, func(w *world) {
		ada := w.browser()
		ada.reaches("/shop")
		w.site = func(out http.ResponseWriter, r *http.Request) { _, _ = io.Copy(out, r.Body) } // the test notices a short body
		for _, c := range []struct {
			target, kind, body string
			isOpen             bool
		}{
			{callback, form, "paid=1&next=route%3Dcheckout", true},
			{callback, form, strings.Repeat("a=1&", 500) + "route=checkout%2Fcallback", true},
			{callback, "application/json", `{"route":"checkout"}`, true},
			{callback, multipart, part(`name="file"; filename="route"`), true},
			{callback, multipart, part(`name=file; filename=a.txt; filename*=utf-8''a.txt`), true},
			{home, form, "route=about", true},
			{"/about", form, "route=checkout&a=" + strings.Repeat("a", 2<<20), true},

			{callback, form, "paid=1&route=checkout", false},
			{callback, "Application/X-WWW-Form-URLEncoded,a", "%72oute[]=checkout", false},
			{callback, "", "a=1;route=checkout", false},
			{callback, form, "a=" + strings.Repeat("a", 2<<20) + "&route=checkout", false},
			{callback, multipart, part(`name="route"`), false},
			{callback, multipart, part(`name=ROUTE`), false},
			{callback, multipart, part(`name="a"; name="route"`), false},
			{callback, multipart, part("name=ro\r\nute"), false},
			{"/shop?wc-api=pay&p=1", form, "wc-api=", false},
			{home, form, "route=checkout/cart", false},
			{home, multipart, part(`name="route"`), false},
		} {
			post := func(b *browser) string {
				r := b.request("POST", c.target, "Content-Type", c.kind)
				r.Body = io.NopCloser(strings.NewReader(c.body))
				r.ContentLength = int64(len(c.body))
				return b.send(r).Body.String()
			}
			what := fmt.Sprintf("%s with %.80q", c.target, c.body)
			w.equal(what, post(w.browser()) == c.body, c.isOpen)
			w.equal("Ada's "+what, post(ada) == c.body, true)
		}
	})
}

func TestHeaderThatNamesAGuardedPath(t *testing.T) {
	inAllModes(t, Config{Guard: []string{"/buy"}}, func(w *world) {
		eve := w.browser()
		for _, name := range []string{"X-Original-URL", "X_Original_URL", "X.Original.URI", "x-rewrite-url"} {
			w.equal("an open path", eve.send(eve.request("POST", "/about", name, "/about")).Code, 200)
			got := httptest.NewRecorder()
			w.gate.ForwardAuth().ServeHTTP(got, eve.request("GET", AuthPath, "X-Forwarded-Method", "POST", "X-Forwarded-Uri", "/about", name, "/buy"))
			w.equal(name, got.Code, 401)
		}
	})
}

func TestVisitorAddress(t *testing.T) {
	inWorld(t, Config{TrustedProxies: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}}, func(w *world) {
		for _, c := range []struct{ peer, forwarded, want string }{
			{"203.0.113.7:1", "198.51.100.9", "203.0.113.7"},
			{"10.0.0.1:1", "192.0.2.1, 198.51.100.9, 10.0.0.2", "198.51.100.9"},
			{"10.0.0.1:1", "192.0.2.1\n198.51.100.9:80", "198.51.100.9"},
			{"[::ffff:10.0.0.1]:1", "[2001:db8::1]", "2001:db8::1"},
			{"10.0.0.1:1", "192.0.2.1, unknown", "10.0.0.1"},
			{"@", "192.0.2.1", "127.0.0.1"},
		} {
			r := &http.Request{RemoteAddr: c.peer, Header: http.Header{"X-Forwarded-For": strings.Split(c.forwarded, "\n")}}
			w.equal(c.forwarded, w.gate.VisitorAddress(r).String(), c.want)
		}
	})
}

func TestUnlistedProxyJoinsNobody(t *testing.T) {
	inWorld(t, Config{FailOpen: true, TrustedProxies: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}}, func(w *world) {
		for _, c := range []struct {
			peer, header, value string
			status              int
		}{
			{"127.0.0.1:1", "X-Forwarded-For", "203.0.113.7", 503},
			{"192.168.0.2:1", "Via", "1.1 cache", 503},
			{"10.0.0.1:1", "X-Forwarded-For", "203.0.113.7, 192.168.0.2", 503},
			{"10.0.0.1:1", "X-Forwarded-For", "unknown", 503},
			{"10.0.0.1:1", "X-Forwarded-For", "192.168.0.2", 302},
			{"203.0.113.7:1", "Via", "1.1 cache", 302},
		} {
			b := w.browser()
			b.send(b.request("GET", "/buy", "Accept", "text/html")) // sets the cookie
			r := b.request("GET", enterPath, "Accept", "text/html", c.header, c.value)
			r.RemoteAddr = c.peer
			got := b.send(r)
			w.equal(c.peer+" with "+c.value, got.Code, c.status)
			w.equal("the flag is named", strings.Contains(got.Body.String(), "--trusted-proxy"), c.status == 503)
		}
		w.equal("tickets", w.state().tickets, 2)
	})
}

func TestInvalidConfig(t *testing.T) {
	for field, config := range map[string]Config{
		"Guard": {Guard: []string{"/buy/*"}}, "Except": {Except: []string{""}}, "Done": {Done: []string{"thanks"}},
		"LongPoll": {LongPoll: []string{"/?a=1&a=2"}}, "Domains": {Domains: []string{"https://shop.test"}},
		"Secret": {Secret: "short"}, "Idle": {Idle: -1}, "QueueURL": {QueueURL: "//other.test"},
	} {
		config.Server = queueURL
		config.EventID = "shop:2030-01-01"
		if _, err := New(config); err == nil || !strings.Contains(err.Error(), "Config."+field) {
			t.Errorf("%s: %v", field, err)
		}
	}
}

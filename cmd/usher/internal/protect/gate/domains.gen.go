// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"cmp"
	"crypto/aes"
	"crypto/cipher"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
)

// A visitor has one place on all host names of a site. Within a domain, they share the cookies. If Config.Domains has several, the first
// one keeps the visitor's id, and an entrance on another fetches it from there by two redirects. The id travels sealed, and only the
// browser that has asked can use it, or a copied link would share a turn.

const (
	sharePath = Prefix + "visitor"
	sharedID  = "as"
)

func hostOf(hostPort string) string {
	return strings.ToLower((&url.URL{Host: hostPort}).Hostname())
}

func (g *Gate) listedDomain(host string) string {
	for _, domain := range g.config.Domains {
		if host == domain || strings.HasSuffix(host, "."+domain) {
			return domain
		}
	}
	return ""
}

// cookieDomain returns the Domain of the cookies for a request, or "" if its host is an address or a single name. isGuess is true if the
// domain is the host without "www.". Browsers reject that if it is a public suffix, as with www.gov.uk.
func (g *Gate) cookieDomain(r *http.Request) (domain string, isGuess bool) {
	host := hostOf(r.Host)
	if listed := g.listedDomain(host); listed != "" {
		return listed, false
	}
	bare := strings.TrimPrefix(host, "www.")
	if !isDomain(bare) {
		return "", false
	}
	return bare, bare != host
}

func isDomain(name string) bool {
	_, notAddress := netip.ParseAddr(name)
	hasLabels := strings.Contains(name, ".") && strings.Trim(name, ".") == name
	return notAddress != nil && hasLabels && (&http.Cookie{Name: "a", Domain: name}).Valid() == nil
}

// needsSharedID reports whether an entrance must first fetch the visitor's id from the first domain. A visitor who comes from the
// queue page has fetched it before.
func (g *Gate) needsSharedID(r *http.Request) bool {
	domain := g.listedDomain(hostOf(r.Host))
	if domain == "" || domain == g.config.Domains[0] {
		return false
	}
	query := r.URL.Query()
	return isRead(r) && isTopPage(r) && !query.Has(sharedID) && !query.Has(tokenParam)
}

func (g *Gate) fetchSharedID(w http.ResponseWriter, r *http.Request, v visitor) {
	first := g.config.Domains[0]
	if _, port, err := net.SplitHostPort(r.Host); err == nil {
		first = net.JoinHostPort(first, port)
	}
	query := url.Values{"for": {v.holder()}, "back": {originOf(r) + targetOf(r)}}
	redirect(w, r, schemeOf(r)+"://"+first+sharePath+"?"+query.Encode())
}

// shareID sends a visitor back to an entrance on another domain, with the id that they have on this one.
func (g *Gate) shareID(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	back, err := url.Parse(query.Get("back"))
	if err != nil || !isDomain(hostOf(back.Host)) || g.listedDomain(hostOf(back.Host)) == "" || !isBelow(back.Path, enterPath) || isAmbiguous(back.Path) {
		notFound(w, r)
		return
	}
	v := cmp.Or(visitorOf(r), newVisitor())
	g.setVisitor(w, r, v)
	sealed := g.seal.Seal(nil, nil, []byte(v), []byte(query.Get("for")))
	redirect(w, r, schemeOf(r)+"://"+back.Host+back.EscapedPath()+"?"+sharedID+"="+encoding.EncodeToString(sealed)+"&"+back.RawQuery)
}

// adoptedID returns the id that shareID has sent to the browser with the id v, or else v.
func (g *Gate) adoptedID(r *http.Request, v visitor) visitor {
	sealed, err := encoding.DecodeString(r.URL.Query().Get(sharedID))
	if err != nil {
		return v
	}
	id, err := g.seal.Open(nil, nil, sealed, []byte(v.holder()))
	if err != nil {
		return v
	}
	return visitor(id)
}

func newSeal(permitKey []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(sign(permitKey, "shared id"))
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

package check

import (
	"cmp"
	"fmt"
	"net/http"
	"net/netip"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/protect/gate"
)

const (
	routeOwnPaths = "Route all paths below " + gate.Prefix + " to the gate, before any rewrite and without asking the gate. " +
		"In Traefik, give that router the highest priority."
	obeyNoStore       = "Make each cache and CDN before the gate obey Cache-Control: no-store, or turn it off for " + gate.Prefix + " and the guarded paths."
	trustLoadBalancer = "Behind a load balancer, name it in --trusted-proxy, and in Caddy's trusted_proxies, Traefik's trustedIPs or nginx's set_real_ip_from."
)

func judgeMissingGate(got *response) finding {
	text := fmt.Sprintf("does not respond: %s has the status %d", gate.DiagnosisPath, got.status)
	switch {
	case got.leadsToEntrance():
		return finding{"gate", "guards its own paths, so new visitors are redirected without end", routeOwnPaths}
	case strings.HasPrefix(got.header.Get("WWW-Authenticate"), "Basic"):
		return finding{"gate", text, "The site wants a password. Give it as in https://user:password@shop.example."}
	case got.status >= http.StatusInternalServerError:
		return finding{"gate", text, "Start usher protect, and check its address in the proxy's configuration."}
	default:
		return finding{"gate", text, routeOwnPaths}
	}
}

func judgeGate(seen, again view, site string) finding {
	switch {
	case again.Diagnosis == nil:
		return finding{"gate", "responds only to some requests", "Give all servers behind the load balancer the same configuration."}
	case again.Nonce == seen.Nonce:
		return finding{"gate", "its responses are cached", obeyNoStore}
	case !seen.Cookie:
		return finding{"gate", "gets no cookies", "Make each proxy and CDN before the gate pass on the cookies whose names begin with usher_."}
	default:
		return finding{"gate", "responds at " + site + gate.Prefix, ""}
	}
}

func judgeOrigin(subject, seen, site string) finding {
	seenScheme, seenHost, _ := strings.Cut(seen, "://")
	scheme, host, _ := strings.Cut(site, "://")
	defaultPort := map[string]string{"http": ":80", "https": ":443"}[scheme]
	text := fmt.Sprintf("the gate sends visitors to %s, and not to %s", seen, site)
	switch {
	case !strings.EqualFold(strings.TrimSuffix(seenHost, defaultPort), strings.TrimSuffix(host, defaultPort)):
		return finding{subject, text, "Make the proxy keep the Host header with its port. In nginx: proxy_set_header Host $http_host."}
	case seenScheme != scheme && scheme == "https":
		return finding{subject, text, "Make the proxy send X-Forwarded-Proto, or give the gate --https-by-proxy. " + trustLoadBalancer}
	case seenScheme != scheme:
		return finding{subject, text, "Redirect plain HTTP to HTTPS before the gate, or remove --https-by-proxy."}
	default:
		return finding{subject, "the scheme " + scheme + " and the host arrive", ""}
	}
}

// judgeAddress takes the responses to an ordinary request, and to one that claims to be from forgedAddress.
func judgeAddress(seen, forged view) finding {
	own := seen.from.Addr().Unmap().WithZone("")
	isOwnConnection := seen.Peer == seen.from.String()
	isForged := forged.Diagnosis != nil && forged.Address.String() == forgedAddress
	text := "arrives as " + seen.Address.String()
	switch {
	case seen.Relayed:
		return finding{"address", text + ", which is a proxy that the gate does not trust", "Add --trusted-proxy " + seen.Address.String() + ", or that proxy's network."}
	case isPrivate(seen.Address) && seen.Peer != "" && !isOwnConnection:
		return finding{"address", text + ", which is a proxy's", "Make the proxy send X-Forwarded-For, and name it in --trusted-proxy."}
	case isPrivate(seen.Address) && seen.Address != own:
		return finding{"address", text + ", which is not this machine's", trustLoadBalancer}
	case isForged && !isPrivate(seen.Address):
		return finding{"address", "can be forged with X-Forwarded-For", "List only your proxies as trusted, and make each add its peer's address to that header."}
	case isForged:
		return finding{"address", text + "; this machine counts as a proxy, so check again from outside", ""}
	case seen.Address != own:
		return finding{"address", text + ", which should be your public address", ""}
	default:
		return finding{"address", text, ""}
	}
}

func isPrivate(address netip.Addr) bool {
	return address.IsLoopback() || address.IsPrivate() || address.IsLinkLocalUnicast()
}

func judgeRoom(seen view, queue *response, queueErr error) finding {
	const reachQueue = "Route all paths below " + gate.Prefix + " to the gate. With a cluster, give the address that browsers use in --queue-url."
	page, _, _ := strings.Cut(seen.Queue, "?")
	switch {
	case seen.RoomError == "not_on_sale":
		return finding{"room", "takes no visitors, because its event is cancelled or over", "Give the gate another event."}
	case seen.RoomError != "":
		return finding{"room", "cannot be read by the gate: " + seen.RoomError, "Check --server, --event and --key-file. The gate's log has the error."}
	case seen.ReturnRefused:
		return finding{"room", "cannot send visitors back", "Add " + seen.Origin + gate.Prefix + " to the event's return URLs, with usher event change --room-return-url."}
	case queueErr != nil:
		return finding{"room", "has no queue page: " + queueErr.Error(), reachQueue}
	case queue.status != http.StatusOK:
		return finding{"room", fmt.Sprintf("has no queue page: %s has the status %d", page, queue.status), reachQueue}
	default:
		return finding{"room", "visitors wait at " + page, ""}
	}
}

func judgePath(p *probed, site string) finding {
	if !p.isGuarded() {
		return judgeOpenPath(p)
	}
	origin := judgeOrigin(p.path, p.first.location.Scheme+"://"+p.first.location.Host, site)
	switch {
	case origin.fix != "":
		return finding{p.path, "guarded, but " + origin.text, origin.fix}
	case cmp.Or(p.gateSaw(), p.requested) != p.requested:
		return finding{p.path, "guarded, but the gate sees it as " + p.gateSaw(), "Ask the gate before any rewrite."}
	case !p.second.leadsToEntrance():
		return finding{p.path, "guarded only for some requests", "Give all servers behind the load balancer the same configuration."}
	case p.first.visitorID() == "":
		return finding{p.path, "guarded, but the gate's cookie is lost", "Make each proxy and CDN before the gate pass Set-Cookie on."}
	case p.first.visitorID() == p.second.visitorID():
		return finding{p.path, "guarded, but the redirect is cached, so all visitors share one place", obeyNoStore}
	default:
		return finding{p.path, "guarded", ""}
	}
}

func judgeOpenPath(p *probed) finding {
	text := fmt.Sprintf("NOT guarded: a new visitor gets the status %d", p.first.status)
	isCached := p.first.header.Get("Age") != "" || strings.Contains(strings.ToUpper(p.first.header.Get("X-Cache")), "HIT")
	switch {
	case !p.gateAsked:
		return finding{p.path, text, "Put the gate before it, as above."}
	case p.first.status >= http.StatusInternalServerError:
		return finding{p.path, fmt.Sprintf("fails with the status %d", p.first.status), "Read the error logs of the proxy and the gate: one of them cannot reach the next server."}
	case !p.meantGuarded:
		return finding{p.path, "open, as --guard and --except say", ""}
	case isCached:
		return finding{p.path, text + " from a cache", "Cache guarded pages only behind the gate."}
	default:
		return finding{p.path, text, "Make the proxy ask the gate before any rewrite, cache or other rule: " +
			"in a server block of its own in nginx, first in Caddy's route, and as the first middleware of each Traefik router."}
	}
}

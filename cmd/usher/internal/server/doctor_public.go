package server

import (
	"fmt"
	"slices"
	"strings"

	certs "github.com/usherhq/usher/cmd/usher/internal/https"
	"github.com/usherhq/usher/transport"
)

func checkHTTPS(f *nodeFacts) transport.Finding {
	const id, advice = "https", "Start the node with --tls-cert and --tls-key, or with --acme-domain; or with --https-by-proxy if a proxy terminates TLS."
	switch {
	case f.HTTPS:
		return checkPassed(id, "The node serves HTTPS.")
	case f.HTTPSByProxy:
		return checkPassed(id, "A proxy terminates TLS, according to --https-by-proxy. The node cannot verify that.")
	case f.Public:
		return mustDo(id, "The node serves plain HTTP, so keys and tickets can be read in transit.", advice)
	}
	return cannotTell(id, "The node serves plain HTTP on loopback only. It does not know whether a proxy in front of it terminates TLS.", advice)
}

func checkCertificate(f *nodeFacts) transport.Finding {
	const id, renew = "certificate", "Renew the file of --tls-cert, or check the log for why it is not renewed. The node reloads it without a restart."
	if !f.HTTPS {
		return noFinding
	}
	if f.Certificate == nil {
		return mustDo(id, "There is no HTTPS certificate yet.", "Check the log for why the certificate authority has not issued one.")
	}
	end := f.Certificate.NotAfter

	// The renewal becomes urgent in the last seventh of the overdue time.
	overdue := certs.Overdue(f.Certificate)
	switch left := end.Sub(f.Now); {
	case left <= 0:
		return mustDo(id, fmt.Sprintf("The HTTPS certificate expired on %s, so browsers refuse the node.", when(end)), renew)
	case left <= overdue/7:
		return mustDo(id, fmt.Sprintf("The HTTPS certificate expires on %s.", when(end)), renew)
	case left <= overdue:
		return shouldDo(id, fmt.Sprintf("The HTTPS certificate expires on %s.", when(end)), renew)
	}
	return checkPassed(id, fmt.Sprintf("The HTTPS certificate is valid until %s.", when(end)))
}

func checkRoots(f *nodeFacts) transport.Finding {
	const id, install = "root_certificates", "Install the package ca-certificates, or name a bundle in SSL_CERT_FILE, and restart the node."
	switch {
	case f.Unknown[id] != nil:
		return cannotTell(id, "This system verifies certificates itself, so the node does not know whether it has root certificates.", "")
	case !f.NoRoots:
		return checkPassed(id, "The system has root certificates for outgoing HTTPS.")
	case len(f.CallsOut) > 0:
		return mustDo(id, fmt.Sprintf("The system has no root certificates, so the node cannot reach %s.", strings.Join(f.CallsOut, " or ")), install)
	}
	return shouldDo(id, "The system has no root certificates, so the node could reach no payment provider or webhook over HTTPS.", install)
}

// checkProxies checks that the node learns its callers' real addresses, which rate limits and the audit log need.
func checkProxies(f *nodeFacts) transport.Finding {
	const id = "trusted_proxy"
	switch {
	case f.UnlistedProxy:
		return shouldDo(id, "Nearly all requests seem to pass a load balancer or CDN that is not trusted, so per-address limits count its buyers as one. The log has its address.", "If it is yours, add its addresses to --trusted-proxy.")
	case f.TrustedProxies > 0:
		return checkPassed(id, "Client addresses are taken from the proxies of --trusted-proxy.")
	case f.HTTPSByProxy:
		return shouldDo(id, "No proxy is trusted. Behind one with a private address guests are refused, and per-address limits count all other buyers as one.", "Start the node with --trusted-proxy and the proxy's address.")
	}
	return noFinding
}

func checkLimits(f *nodeFacts) transport.Finding {
	const id = "limits"
	if off := f.LimitsOff; len(off) > 0 {
		return shouldDo(id, fmt.Sprintf("Limits are off, so one caller can overload the node or hoard seats: %s.", strings.Join(off, ", ")), fmt.Sprintf("Start the node without --limit %s=off.", off[0]))
	}
	return checkPassed(id, "Every caller has limits.")
}

func checkPeople(f *nodeFacts) transport.Finding {
	const id = "people"
	if !f.PeopleChecked {
		return shouldDo(id, "Bot protection is off, so bots can join queues and hold seats.", "Start the node with --check-people join before a sale that attracts bots.")
	}
	if f.AnyHostname {
		return shouldDo(id, "CAPTCHA tokens pass whichever site they were solved on, unless the service itself restricts that.", "Start the node with --check-hostname and the host of your shop's pages.")
	}
	return checkPassed(id, "Bot protection is on.")
}

func checkOperationsListener(f *nodeFacts) transport.Finding {
	const id, advice = "operations_listener", "Start the node without --admin-listen, which keeps the listener on this machine. Give --monitor-listen for probes and metrics."
	if !f.OpenOperations {
		return checkPassed(id, "Only this machine reaches the operations listener.")
	}
	return shouldDo(id, "Other machines can reach the operations listener. They need an admin key, but send it over HTTP, where it can be read in transit.", advice)
}

func checkPayments(f *nodeFacts) transport.Finding {
	const id = "sandbox"
	if slices.Contains(f.Payments, "sandbox") {
		advice := "Start the node with --payments stripe, or --payments external, without sandbox."
		if slices.Contains(f.Payments, "cash") || slices.Contains(f.Payments, "card") {
			advice += " To keep selling at a counter, list cash and card too: --payments stripe,cash,card."
		}
		if f.LocalSandbox {
			return mustDo(id, "No payment method is named, so buyers cannot pay online.", advice)
		}
		return mustDo(id, "The payment method sandbox is on: buyers who choose it get seats for free.", advice)
	}
	return checkPassed(id, fmt.Sprintf("Payments are taken by %s.", strings.Join(f.Payments, " and ")))
}

func checkStripeKey(f *nodeFacts) transport.Finding {
	const id = "stripe_key"
	switch {
	case !slices.Contains(f.Payments, "stripe"):
		return noFinding
	case f.StripeTestKey:
		return mustDo(id, "The Stripe key is a test key, so nobody is charged.", "Put a live key into the file of --stripe-key-file, and restart the node.")
	}
	return checkPassed(id, "The Stripe key is a live key.")
}

// checkNotices checks that provider webhooks can be verified.
func checkNotices(f *nodeFacts) transport.Finding {
	const id = "notices"
	if len(f.Unsigned) > 0 {
		method := f.Unsigned[0]
		return shouldDo(id, fmt.Sprintf("Provider webhooks from %s are refused, because there is no signing secret. Buyers who return from their bank therefore wait longer.", strings.Join(f.Unsigned, " and ")),
			fmt.Sprintf("Start the node with --%s-webhook-secret-file FILE, and point the provider's webhook at /v1/webhooks/%s.", method, method))
	}
	return noFinding
}

package server

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/usherhq/usher/transport"
)

// mailCheckTimeout is short, because the console waits for all checks.
const mailCheckTimeout = 5 * time.Second

type mailFacts struct {
	Dir                   string // the directory to which a file:// URL writes mail, if any
	PublicURL, ConsoleURL string // where links lead; ConsoleURL is empty if it is the same as PublicURL
	Err                   error  // the result of a test login to the mail server
}

func (m *Mail) facts(ctx context.Context) *mailFacts {
	ctx, cancel := context.WithTimeout(ctx, mailCheckTimeout)
	defer cancel()
	return &mailFacts{Dir: m.Sender.Dir(), PublicURL: m.config.PublicURL, ConsoleURL: m.config.ConsoleURL, Err: m.Sender.Check(ctx)}
}

func checkMail(f *nodeFacts) transport.Finding {
	const id = "mail"
	switch m := f.Mail; {
	case m == nil:
		return noFinding
	case m.Err != nil:
		return mustDo(id, fmt.Sprintf("Mail cannot be sent now: %v.", m.Err), "Check --mail, --mail-from and the password, and that no firewall blocks the port. Tickets stay queued until then.")
	case m.Dir != "":
		return mustDo(id, fmt.Sprintf("Mail is written to the directory %s, so nobody receives it.", m.Dir), "Start the node with --mail smtps://USER@HOST.")
	}
	return checkPassed(id, "The mail server is reachable, and accepts this node.")
}

func checkMailLinks(f *nodeFacts) transport.Finding {
	const id = "mail_links"
	switch m := f.Mail; {
	case m == nil:
		return noFinding
	case isLocalURL(m.PublicURL):
		return mustDo(id, fmt.Sprintf("Links in mail lead to %s, which buyers cannot reach.", m.PublicURL), "Start the node with --public-url and the address of the buyers' page.")
	case !strings.HasPrefix(strings.ToLower(m.PublicURL), "https:"):
		return shouldDo(id, fmt.Sprintf("Links in mail lead to %s, so tickets can be read in transit.", m.PublicURL), "Start the node with an https:// address in --public-url.")
	case isLocalURL(m.ConsoleURL):
		return shouldDo(id, fmt.Sprintf("Sign-in links in mail lead to %s, which staff on other machines cannot reach.", m.ConsoleURL), "Start the node with the console's address in --console-url.")
	}
	return checkPassed(id, fmt.Sprintf("Links in mail lead to %s.", f.Mail.PublicURL))
}

func isLocalURL(address string) bool {
	u, err := url.Parse(strings.ToLower(address))
	if err != nil {
		return false
	}
	ip := net.ParseIP(u.Hostname())
	return ip.IsLoopback() || ip.IsUnspecified() || strings.HasSuffix("."+u.Hostname(), ".localhost")
}

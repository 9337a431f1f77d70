package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guest"
)

type KeyCmd struct {
	Create keyCreateCmd `cmd:"" help:"Create an API key. Its secrets are shown only once."`
	List   keyListCmd   `cmd:"" help:"List all keys, including expired and revoked ones."`
	Revoke keyRevokeCmd `cmd:"" help:"Revoke a key permanently, along with all tokens that it signed."`

	RotateGuestSecret guestRotateCmd `cmd:"" help:"Replace the secret that signs guests' tokens and the links in buyers' mail."`
}

type keyCreateCmd struct {
	Name    string   `required:"" help:"Who gets the key, e.g. web-shop. A key that replaces another has the same name."`
	Role    string   `required:"" help:"The key's role: door, viewer, box-office, shop or admin; or gateway, for usher gateway."`
	Venue   []string `placeholder:"ID" help:"Restrict the key to this venue. Repeatable. Default: all venues."`
	Expires string   `placeholder:"DATE" help:"When the key expires: a time, or a date such as 2030-12-31, which means the end of that day in UTC. Default: never."`
	Out     string   `placeholder:"FILE" help:"Write the secret to this new file, which only its owner can read, and do not print it."`
	client.AdminWrite
}

func (c *keyCreateCmd) Help() string {
	return `Create a server's first key on the server's own machine: the operations listener needs no key from local callers. From then on, callers need a key, unless usher serve has --trust-callers.

A key with the role gateway reads only public data, and may report the addresses of the callers whose calls it passes on.

To rotate a key without downtime, create another one with the same name, deploy it wherever the old one is used, and then run usher key revoke with --dependents keep.`
}

func (c *keyCreateCmd) Run(ctx context.Context, t *cli.Term) error {
	server, err := c.API()
	if err != nil {
		return err
	}

	// Create the file first. The secret cannot be read again, so a failure to save it would make the key useless.
	var out *os.File
	if c.Out != "" {
		out, err = os.OpenFile(c.Out, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return fmt.Errorf("--out: %w", err)
		}
	}
	made, err := c.create(ctx, server)
	if err != nil {
		if out != nil {
			err = errors.Join(err, out.Close(), os.Remove(c.Out))
		}
		return err
	}

	// Save the secret, and keep it out of the report.
	if out != nil {
		_, err := fmt.Fprintln(out, made.Secret)
		if err = errors.Join(err, out.Sync(), out.Close()); err != nil {
			return fmt.Errorf("the secret was not saved, so revoke the key with usher key revoke %s: %w", made.KeyID, err)
		}
		made.Secret = ""
	}
	if err := c.report(t, made); err != nil {
		return err
	}
	if c.isFirst(ctx, server) {
		t.Notef("this is the server's first key: callers need one from now on, unless usher serve has --trust-callers")
	}
	return nil
}

func (c *keyCreateCmd) create(ctx context.Context, server *client.API) (*access.Created, error) {
	body := struct {
		Name    string   `json:"name"`
		Role    string   `json:"role"`
		Venues  []string `json:"venues,omitempty"`
		Expires string   `json:"expires_at,omitempty"`
	}{c.Name, c.Role, c.Venue, c.Expires}
	made := &access.Created{}
	_, err := server.Do(ctx, client.Post("/v1/keys", body), made)
	if err == nil && made.Secret == "" {
		err = server.Unexpected("not a key")
	}
	return made, err
}

// report prints the key. Its secret is "" if it went to a file.
func (c *keyCreateCmd) report(t *cli.Term, k *access.Created) error {
	if c.JSON {
		return t.JSON(struct {
			*access.Created
			Secret string `json:"secret,omitempty"`
		}{k, k.Secret})
	}
	t.Printf("key_id       %s\n", k.KeyID)
	if k.Secret != "" {
		t.Printf("secret       %s\n", k.Secret)
	}
	if k.SigningKey != "" {
		t.Printf("signing_key  %s\n", k.SigningKey)
	}
	if k.Secret != "" || k.SigningKey != "" {
		t.Notef("save this now: it cannot be shown again")
	}
	return nil
}

// isFirst ignores errors, because the key has been created anyway.
func (c *keyCreateCmd) isFirst(ctx context.Context, server *client.API) bool {
	var keys keyList
	_, err := server.Do(ctx, client.Get("/v1/keys"), &keys)
	return err == nil && len(keys.Items) == 1
}

type keyList struct{ Items []access.Key }

type keyListCmd struct {
	client.AdminRead
}

func (c *keyListCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get("/v1/keys"), printKeys)
}

func printKeys(t *cli.Term, keys *keyList) {
	table := cli.Table{
		Empty:  "There are no keys, so every caller is trusted. To create one, run usher key create.",
		Header: "KEY\tNAME\tROLE\tVENUES\tSTATUS\tCREATED\tEXPIRES\tLAST USED HERE",
	}
	for _, k := range keys.Items {
		table.Add(k.KeyID, k.Name, k.Role, cmp.Or(strings.Join(k.Venues, " "), "all"), k.Status, k.CreatedAt, k.ExpiresAt, k.LastUsedAt)
	}
	table.Print(t)
}

type keyRevokeCmd struct {
	Key string `arg:"" name:"key_id" help:"The key's id, as usher key list shows it."`
	revocationFlags
}

// Run is idempotent.
func (c *keyRevokeCmd) Run(ctx context.Context, t *cli.Term) error {
	id := strings.TrimSpace(c.Key)
	return c.revoke(ctx, t, "/v1/keys/"+url.PathEscape(id), "Key "+id+" is revoked.")
}

type guestRotateCmd struct {
	Overlap time.Duration `default:"8760h" placeholder:"D" help:"How long the previous secret is still accepted (8760h, a year), at most 17520h. Use 0 if it has leaked."`
	client.WriteFlags
}

func (c *guestRotateCmd) Run(ctx context.Context, t *cli.Term) error {
	body := map[string]int64{"overlap_seconds": int64(c.Overlap / time.Second)}
	return client.Show(ctx, t, c, client.Post("/v1/guests/secret/rotate", body), func(t *cli.Term, s *guest.Secret) {
		if s.OldSecretExpiresAt.IsZero() {
			t.Line("The secret is replaced. Earlier tokens and links no longer work.")
		} else {
			t.Line("The secret is replaced. The previous one is accepted until %s.", engine.FormatTime(s.OldSecretExpiresAt.Truncate(time.Minute)))
		}
	})
}

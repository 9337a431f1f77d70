package sessions

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (s *Service) staffRoutes() []dispatch.Route {
	const all, one = "/v1/staff", "/v1/staff/{staff_id}"
	list := func(ctx context.Context, _ dispatch.None) ([]access.Staff, error) { return s.Access.Staff(ctx) }
	added := func(p access.Staff) dispatch.Response { return dispatch.Created(all+"/"+p.StaffID, p) }
	return []dispatch.Route{
		dispatch.Define("GET", all, access.Govern, scope.None, dispatch.ReadNothing, ifAvailable(s, list), dispatch.Items).Costly(),
		dispatch.Define("POST", all, access.Govern, scope.None, s.readNewStaff, ifAvailable(s, s.Access.AddStaff), added),
		dispatch.Define("PATCH", one, access.Govern, scope.None, readStaffChange, ifAvailable(s, s.Access.ChangeStaff), dispatch.OK).Replaces(),
		dispatch.Define("DELETE", one, access.Govern, scope.None, dispatch.ReadRevocation("staff_id"), ifAvailable(s, s.removeStaff), dispatch.NoContent),
	}
}

// readVenues returns nil, which means all venues, if the list is absent or empty.
func readVenues(body *request.Fields) []string {
	if !body.Has("venues") || body.TakeEmptyList("venues") {
		return nil
	}
	return body.Texts("venues")
}

func (s *Service) readNewStaff(c *dispatch.Request) access.NewStaff {
	body := c.Body()
	return access.NewStaff{
		Email: body.Text("email"), Name: body.Text("name"), Role: access.Role(body.Text("role")), Venues: readVenues(body),
		SessionLength: s.Length, By: c.Caller.Identity, IdempotencyKey: c.IdempotencyKey(),
	}
}

func readStaffChange(c *dispatch.Request) access.StaffChange {
	dependents := access.Dependents(c.Query().Text("dependents"))
	body := c.Body()
	ifGiven := func(name string) *string {
		if !body.Has(name) {
			return nil
		}
		return new(body.Text(name))
	}
	change := access.StaffChange{StaffID: c.Path("staff_id"), Email: ifGiven("email"), Name: ifGiven("name"), Role: (*access.Role)(ifGiven("role"))}
	if body.Has("venues") {
		change.Venues = new(readVenues(body))
	}
	change.Dependents = dependents
	c.IdempotencyKey() // only the request's attempt uses it
	return change
}

func (s *Service) removeStaff(ctx context.Context, r dispatch.Revocation) (dispatch.None, error) {
	return dispatch.None{}, s.Access.RemoveStaff(ctx, r.ID, r.Dependents)
}

// readLinkByMail does not let the request choose where the link leads. The mailer's configuration says that.
func (s *Service) readLinkByMail(c *dispatch.Request) access.LinkByMail {
	c.Reject(checkOwnPage(c))
	body := c.Body()
	return access.LinkByMail{Email: body.Text("email"), Language: body.TextOrEmpty("language"), SessionLength: s.Length}
}

func (s *Service) mailLink(ctx context.Context, r access.LinkByMail) (dispatch.Response, error) {
	err := s.Limiter.MailLink(engine.CallerFrom(ctx), "the console", r.Email, func() error { return s.Access.MailLink(ctx, r) })
	return dispatch.Response{Status: http.StatusAccepted, Value: struct{}{}}, err
}

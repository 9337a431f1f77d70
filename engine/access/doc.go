// Package access handles authentication and authorization, and keeps the audit log of operators' actions. A caller authenticates
// with an API key, with a token that a shop has signed for one of its buyers, or with a person's session.
//
// [engine.Engine.Access] holds an engine's keys. Package transport consults it for each request.
//
// [engine.Engine.Access]: https://pkg.go.dev/github.com/usherhq/usher/engine#Engine.Access
package access

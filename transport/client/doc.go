// Package client calls an Usher server from a shop's backend. It is a module of its own, and has nothing of the engine.
//
// [New] returns a [Client], which has a method for each call of the API. A call that fails returns an [*Error]. Before that it was
// tried again, if that could help and was safe. [BuyerToken] signs the token with which a buyer's browser calls Usher, and
// [VerifyWebhook] checks what Usher posts to the shop.
//
// An optional field is left out while it has its zero value. Where that value has a meaning of its own, the field is a pointer.
// In a change, such as [EventChange], null removes a setting, so those fields are of the package nullable.
//
// `.ci/run generate` makes api.gen.go of the API's description. Begin with client.go.
package client

package scope

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
)

// A caller's scope is the holds, bookings and events that they may see. Usher's engine applies a query's Scope before it pages a
// list. An application's wrapper or its own engine may ignore that field, so the functions here filter each page again, and read
// further pages to make up for the items that they remove.

// List reads a paged list over several events, limited to the caller's scope.
type List[T any] struct {
	Read   func(after string, limit int) (items []T, next string, err error) // calls the engine, with the caller's scope
	Covers func(*T) bool                                                     // reports whether an item is in the caller's scope
	Show   func(T) T                                                         // converts an item to the form in which the API shows it
}

const defaultLimit = 100

// Page returns a page of the caller's items, which is never nil. It looks ahead, so that it returns a cursor only if the caller has
// more items.
func (l List[T]) Page(ctx context.Context, after string, limit int) (items []T, next string, err error) {
	items, next, err = l.Fill(ctx, after, limit)
	if err == nil && next != "" && !Unlimited(Of(ctx)) {
		var later []T
		later, _, err = l.Fill(ctx, next, 1)
		if len(later) == 0 {
			next = ""
		}
	}
	return items, next, err
}

// Fill reads until it has limit items, or the list ends. The last read asks only for what is missing, so next follows an item of
// the caller.
func (l List[T]) Fill(ctx context.Context, after string, limit int) (items []T, next string, err error) {
	items = []T{}
	for want := cmp.Or(limit, defaultLimit); ; after, limit = next, want-len(items) {
		var got []T
		got, next, err = l.Read(after, limit)
		if err != nil {
			return nil, "", err
		}
		for i := range got {
			if l.Covers(&got[i]) {
				items = append(items, l.Show(got[i]))
			}
		}
		if Unlimited(Of(ctx)) || next == "" || next == after || len(items) >= want {
			return items, next, nil
		}
		if err := ctx.Err(); err != nil {
			return nil, "", err
		}
	}
}

// Feed returns a page of the feed of changed bookings, with only the items in q.Scope. It reads on past pages that hold only other
// items, so those neither produce a response nor end a long poll.
func Feed(ctx context.Context, read func(context.Context, engine.FeedQuery) (engine.FeedPage, error), q engine.FeedQuery) (engine.FeedPage, error) {
	start := q.After
	end := time.Now().Add(q.Wait)
	for dropped := false; ; {
		page, err := read(ctx, q)
		if err != nil || Unlimited(q.Scope) {
			return page, err
		}
		all := len(page.Items)
		page.Items = slices.DeleteFunc(slices.Clone(page.Items), func(it engine.FeedItem) bool { return !it.InScope(q.Scope) })
		// Return the page if it has items for the caller, or if there is nothing to skip. An empty page with More is skipped too: it
		// can be due to anybody's change that a later change has replaced.
		dropped = dropped || all > 0
		if len(page.Items) > 0 || !dropped && !page.More {
			return page, nil
		}

		// Read on, unless the feed has ended and the time is up. An empty result keeps the caller's own cursor, if they gave one.
		q.Wait = max(time.Until(end), 0)
		if page.Next == q.After || !page.More && q.Wait == 0 {
			return engine.FeedPage{Next: cmp.Or(start, page.Next)}, nil
		}
		q.After = page.Next
		if ctx.Err() != nil {
			return engine.FeedPage{}, ctx.Err()
		}
	}
}

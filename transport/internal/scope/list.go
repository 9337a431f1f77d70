package scope

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
)

// A caller's scope is the holds, bookings and events that they may see. The engine applies a query's Scope before it pages a
// list. As a second line of defense, the functions here filter each page again, and read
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

// Fill reads pages until it has limit items in the caller's scope, or the list ends. A limit of 0 means defaultLimit. Each further
// read asks only for the number of items that are missing, so the cursor next never skips an item that was not returned.
func (l List[T]) Fill(ctx context.Context, after string, limit int) (items []T, next string, err error) {
	items = []T{}
	want := cmp.Or(limit, defaultLimit)
	for {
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
		if Unlimited(Of(ctx)) {
			return items, next, nil // the filter has removed nothing
		}
		canReadOn := next != "" && next != after
		if !canReadOn || len(items) >= want {
			return items, next, nil
		}
		if err := ctx.Err(); err != nil {
			return nil, "", err
		}
		after = next
		limit = want - len(items)
	}
}

// Feed returns a page of the feed of changed bookings, with only the items in q.Scope. If a page has only items outside that scope, Feed
// reads the next page instead of returning. So other people's bookings do not end the caller's long poll.
func Feed(ctx context.Context, read func(context.Context, engine.FeedQuery) (engine.FeedPage, error), q engine.FeedQuery) (engine.FeedPage, error) {
	callersCursor := q.After
	deadline := time.Now().Add(q.Wait)
	sawOthersItems := false // some page had items, but none in the caller's scope
	for {
		page, err := read(ctx, q)
		if err != nil || Unlimited(q.Scope) {
			return page, err
		}
		hadItems := len(page.Items) > 0
		page.Items = slices.DeleteFunc(slices.Clone(page.Items), func(it engine.FeedItem) bool { return !it.InScope(q.Scope) })
		if len(page.Items) > 0 {
			return page, nil
		}
		if hadItems {
			sawOthersItems = true
		}

		// The page is empty. If the feed has ended and nothing was filtered out, return the page as the engine gave it. A page can also
		// be empty before the end, when later changes have replaced all its items. Those may have been other callers' bookings, so that
		// page is skipped too.
		if !page.More && !sawOthersItems {
			return page, nil
		}

		// Read on, unless the feed has ended and the time is up. An empty result keeps the caller's own cursor, if they gave one.
		q.Wait = max(time.Until(deadline), 0)
		noProgress := page.Next == q.After
		timeIsUp := !page.More && q.Wait == 0
		if noProgress || timeIsUp {
			return engine.FeedPage{Next: cmp.Or(callersCursor, page.Next)}, nil
		}
		q.After = page.Next
		if ctx.Err() != nil {
			return engine.FeedPage{}, ctx.Err()
		}
	}
}

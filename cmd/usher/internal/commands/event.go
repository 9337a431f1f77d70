package commands

type EventCmd struct {
	Create           eventCreateCmd       `cmd:"" help:"Put an event on sale."`
	Copy             eventCopyCmd         `cmd:"" help:"Copy an event to other dates, with its blocks and vouchers."`
	List             eventListCmd         `cmd:"" help:"List events, and how much of each is sold."`
	Calendar         eventCalendarCmd     `cmd:"" help:"List the nights of a series, with what is left and the lowest price."`
	Availability     eventAvailabilityCmd `cmd:"" help:"Show what is free throughout a span of a series, and what it costs."`
	Units            eventUnitsCmd        `cmd:"" help:"Show which stay has which room on a night, and which stays have none."`
	Show             eventShowCmd         `cmd:"" help:"Show an event: status, seats, prices, and the progress of refunds."`
	Change           eventChangeCmd       `cmd:"" help:"Change an event's settings, such as prices or its date."`
	Chart            eventChartCmd        `cmd:"" help:"Switch an event to another chart, to add, remove or rename seats."`
	Block            eventBlockCmd        `cmd:"" help:"Take seats and standing places off general sale, or keep them for a channel."`
	Unblock          eventUnblockCmd      `cmd:"" help:"Put blocked seats and standing places, or those of a channel, on general sale."`
	Blocks           eventBlocksCmd       `cmd:"" help:"List the seats and standing places that are not on general sale."`
	Vouchers         eventVouchersCmd     `cmd:"" help:"List an event's vouchers, and how often each was used."`
	AddVouchers      addVouchersCmd       `cmd:"" help:"Add vouchers to an event, from a file or with generated codes."`
	WithdrawVouchers withdrawVouchersCmd  `cmd:"" help:"Withdraw vouchers of an event. Holds and bookings keep their discounts."`
	Cancel           eventCancelCmd       `cmd:"" help:"Cancel an event and refund its bookings."`
	Delete           eventDeleteCmd       `cmd:"" help:"Delete an event that has no bookings, and free its id."`
	Onsale           eventOnsaleCmd       `cmd:"" help:"Show the live figures of a sale: the queue, sales, places left, payment failures and latency."`
	Networks         eventNetworksCmd     `cmd:"" help:"List the networks whose guests have the most unpaid holds and places in line, or remove one of them."`
	Room             eventRoomCmd         `cmd:"" help:"Change a waiting room's pace, pause it, or send a message to everybody who waits."`
	Invite           eventInviteCmd       `cmd:"" help:"Add invitation codes to an event's waiting room."`
}

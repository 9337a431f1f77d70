// Made by `.ci/run generate`. Do not edit.

/**
 * The names of a seat's states by their numbers, which maps and changes have: `STATES[map.get(i)]` is `'held'`.
 *
 * @type {readonly SeatState[]}
 */
export declare const STATES: readonly SeatState[];
/** The number of a free seat. */
export declare const AVAILABLE = 0;
/** The number of a seat that somebody holds. */
export declare const HELD = 1;
/** The number of a sold seat. */
export declare const BOOKED = 2;
/** The number of a seat that is not for sale, or only for buyers with a channel's key. */
export declare const BLOCKED = 3;
export type SeatState = "available" | "held" | "booked" | "blocked";
/**
 * The states of all seats of an event. Seats have numbers from 0 on, in the order of the chart: section by section, row by row.
 *
 *     const chart = await usher.chart(event.chart_id);
 *     const seats = chart.sections.flatMap((section) => section.rows).flatMap((row) => row.seats);
 *     const { packed } = await usher.seats(event.event_id);
 *     const map = new PackedMap(seats.length, packed);
 *     seats.forEach((seat, i) => draw(seat, STATES[map.get(i)]));
 *
 * It has two bits a seat: seat i is in byte ⌊i/4⌋, from bit 2·(i mod 4) up. Invariant: bytes.length === ⌈n/4⌉, and the unused bits of the
 * last byte are zero.
 */
export declare class PackedMap {
	/** How many seats there are. */
	n: number;
	/**
	 * @param {number} n            how many seats
	 * @param {Uint8Array} [bytes]  `packed` of usher.seats(), used without a copy; absent: all seats are available
	 */
	constructor(n: number, bytes?: Uint8Array);
	/** Returns the state of a seat: `STATES` has its name. @param {number} i @returns {0|1|2|3} */
	get(i: number): 0 | 1 | 2 | 3;
	/** Changes the state of a seat, as `onDelta` tells it. @param {number} i @param {number} state  0…3 */
	set(i: number, state: number): void;
	/** Counts the seats in each state. @returns {{total: number, available: number, held: number, booked: number, blocked: number}} */
	counts(): {
		total: number;
		available: number;
		held: number;
		booked: number;
		blocked: number;
	};
	/** Returns the states of all seats, one byte each, for drawing. @param {Uint8Array} [into]  to be filled; default: a new array @returns {Uint8Array} */
	unpack(into?: Uint8Array): Uint8Array;
	/** Returns a copy. @returns {PackedMap} */
	clone(): PackedMap;
}
/** The hottest class; 0 is quiet. Each class is four times as contested as the one below it. */
export declare const MAX_CLASS = 7;
/**
 * How contested an event's seats and sections are, made from the `heat` frames of the websocket: the first has all classes, the later ones
 * only changes. You need it only for a websocket of your own. Else `onHeat` of `watchEvent` tells the same.
 */
export declare class HeatMap {
	/** Whether a message with all classes has arrived. Changes are ignored before that. */
	known: boolean;
	/** The class of each seat in chart order, 0…MAX_CLASS. Has one entry too many if the number of seats is odd. */
	classes: Uint8Array<ArrayBuffer>;
	/** The class of each section in chart order. */
	sections: Uint8Array<ArrayBuffer>;
	/** The number of connections that look at the event. */
	viewers: number;
	/** @type {{viewers: number, chance: number}|null} of what this connection looks at; null: not known (yet) */
	focus: {
		viewers: number;
		chance: number;
	} | null;
	constructor();
	/**
	 * Applies a frame.
	 *
	 * @param {{classes?: string, seats?: [number, number][], sections?: any[], viewers?: number, focus?: {viewers: number, chance: number}}} body
	 * @returns {{seats: number[], sections: number[]}|null} the indexes whose class changed; null: all may have changed
	 */
	apply(body: {
		classes?: string;
		seats?: [
			number,
			number
		][];
		sections?: any[];
		viewers?: number;
		focus?: {
			viewers: number;
			chance: number;
		};
	}): {
		seats: number[];
		sections: number[];
	} | null;
}
export type Refusal = {
	code: string;
	message: string;
};
export type Interruption = {
	reason: string;
	final: boolean;
};
export interface components {
	schemas: {
		/** The event: `venue_id:event_date[:show_time]`. */
		EventID: string;
		/** Money */
		Money: {
			/** In the currency's minor units. */
			amount: number;
			/** Three letters of ISO 4217, such as `EUR`. */
			currency: string;
		};
		/**
		 * An answer with a status from 400 on is `application/problem+json` (RFC 9457). Programs decide by `code`, people
		 * read `detail`. Each call lists its own codes, and not those that come from any call. A 503 has a header `Retry-After`,
		 * in seconds. `outcome` tells what became of a write:
		 *
		 * | `outcome` | the write | do |
		 * |---|---|---|
		 * | `not_applied` | had no effect | |
		 * | `unknown` | may have taken effect: its answer was lost | repeat it with its `Idempotency-Key`, at any node. While a node waits for a leader, it repeats the write itself |
		 * | `applied` | took effect | |
		 */
		Problem: {
			/** @constant */
			type: "about:blank";
			/** The same for each `code`. */
			title: string;
			status: number;
			/** What happened, for people. */
			detail: string;
			/** One of those below. */
			code: string;
			/** The entry of this page that the error is explained in. */
			help?: string;
			/** The same request may succeed in a moment. */
			retryable: boolean;
			/**
			 * Of a write.
			 */
			outcome?: "not_applied" | "unknown" | "applied";
			/** The field, parameter or header that is wrong. */
			field?: string;
			/** How many bytes a body may have, or how many seats and places a holder. */
			limit?: number;
			/** The event that is in the way. */
			event_id?: components["schemas"]["EventID"];
			/** That event's version. */
			version?: number;
			/** The seats that are in the way. */
			conflicts?: {
				seat_id: string;
				status: "available" | "held" | "booked" | "blocked";
				/** With `version_conflict`: at the last change of the seat. */
				version?: number;
			}[];
			/** The standing areas that are in the way. */
			areas?: {
				area_id: string;
				/** With `seats_unavailable`: how many places are free. */
				left?: number;
				/** With `version_conflict`: at the last change of the area. */
				version?: number;
			}[];
			/** Groups of as many seats side by side, of the same category, nearest first. Nobody keeps them for you. */
			alternatives?: string[][];
			/** With `"accept":"suggest"`: a free seat in place of each that is gone. */
			suggested?: {
				wanted: string;
				got: string;
			}[];
			/** The seats that the chart does not have, that would be left over, or that are missing of a whole table. */
			seat_ids?: string[];
			/** With `limit_exceeded`: how many seats and places the holder has already. */
			has?: number;
			/** With `claim_size`: how many seats and places were asked for. */
			quantity?: number;
			/** With `claim_size`: the fewest that one claim may have. */
			min_per_claim?: number;
			/** With `claim_size`: the most. */
			max_per_claim?: number;
			/** With `already_waiting`: the holder's entry of the waiting list. */
			entry_id?: string;
			/** With `payment_declined`: whether the buyer still has the seats, and can try again. */
			still_held?: boolean;
			/** With `payment_declined`: why, if the buyer can act on that. */
			decline_code?: string;
			/** With `tickets_missing`: the type that is only sold together with others. */
			ticket_type?: string;
			/** With `tickets_missing`: the types of which one is needed. Absent if any will do that needs no other itself. */
			needs?: string[];
			/** With `event_cancelled`: why, for people. */
			reason?: string;
			/** With `not_on_sale`: true once the sale is over, absent before it begins. */
			sale_over?: boolean;
			/** When it ended. */
			offsale_at?: string;
			/** With `payment_required`: the difference. */
			amount?: components["schemas"]["Money"];
			/** With `amount_mismatch`: what the payment is over. */
			paid?: components["schemas"]["Money"];
			/** What the seats cost. */
			due?: components["schemas"]["Money"];
			/** With `already_checked_in`: the check-in that the ticket has. */
			checkin_id?: string;
			/** When that was. */
			checked_in_at?: string;
			/** Where that was. */
			door?: string;
			/** With `bad_chart`: the mistakes, at most 10,000. */
			problems?: {
				/** A line, a cell or a field. */
				where: string;
				problem: string;
			}[];
			/** How many mistakes there are if `problems` does not have them all. */
			problems_total?: number;
			/** Finds an `internal` error in the server's log. */
			id?: string;
			/** With `check_required`: what proves that no program asks. */
			check?: components["schemas"]["Check"];
		};
		/** What a buyer answers, to prove that it is no program. People, not programs explains it. The JavaScript client answers `work` by itself. */
		Check: {
			/**
			 * Work for the browser, or a widget that a service has made.
			 */
			kind: "work" | "verifier";
			/** With `work`: a challenge of ALTCHA, version 2. The answer is `{"challenge":…,"solution":…}` in Base64. */
			challenge?: {
				[key: string]: unknown;
			};
			/** With `verifier`: the service's name, such as `turnstile`. The answer is the text that its widget gives. */
			verifier?: string;
			/** What the widget needs. */
			site_key?: string;
		};
		ChartMove: {
			/** The chart that the event is to have, as it is stored now. */
			chart_id: string;
			/** New ids of seats and areas, by the ids that they had. */
			renamed?: {
				[key: string]: string;
			};
			/** Prices of categories of the new chart. All others keep theirs. */
			prices?: {
				[key: string]: components["schemas"]["Money"];
			};
			/** The `settings_version` that the change is for. If the event has another one by now, nothing changes: 409 `settings_changed`. */
			if_version?: number;
		};
		/**
		 * Usher's own form. A chart has at least one seat or area, and at most 1,000,000 seats. The order of sections, rows and
		 * seats is that of packed maps and live updates.
		 *
		 * Names have at most 128 characters. When a chart is stored, names of sections, rows and seats may also be numbers: 14
		 * becomes `"14"`.
		 *
		 * A chart can have floors, and views from its seats.
		 */
		Chart: {
			name?: string;
			/** Price levels. */
			categories?: components["schemas"]["ChartCategory"][];
			sections?: components["schemas"]["ChartSection"][];
			/** Standing room. */
			areas?: components["schemas"]["ChartArea"][];
			/** What people look at, such as the stage. `best` chooses seats near the first one. */
			focal_points?: {
				x: number;
				y: number;
			}[];
		};
		ChartCategory: {
			/** Prices of an event are given by this name. */
			name: string;
			/** As CSS writes it: `#fa0`, `#0072b2`, `orange`. An answer has the form with `#`, or `""`. */
			color?: string;
		};
		ChartSection: {
			/** Unique in the chart. */
			name: string;
			/** The name of its floor. All sections and areas of a chart have one, or none has. Floors may lie over each other. */
			floor?: string;
			/** The address of a picture of what people see from here: `https://…`, `http://…`, or a path on the origin of the page, `/…`. At most 512 bytes. Usher never fetches it. */
			view?: string;
			/** Where its name stands. Default: the middle of its seats. */
			x?: number;
			y?: number;
			rows: {
				/** Unique in the section. It may be empty. */
				name: string;
				/** The seats are sold only together: a table, or a box of at most 1,000 seats. Absent when false. */
				whole?: boolean;
				/** In place of its section's. */
				view?: string;
				/** From one end of the row to the other. */
				seats: components["schemas"]["ChartSeat"][];
			}[];
		};
		ChartSeat: {
			/** 1 to 64 of `A-Z a-z 0-9 . _ -`, unique in the chart, among its areas too. */
			seat_id: string;
			/** As it stands on the seat. */
			number: string;
			/** One of `categories`. */
			category: string;
			/** To the right, in any unit. The seats of a section have `x` and `y` all or none. Without them the chart is laid out. */
			x?: number;
			/** Down. */
			y?: number;
			/** For a wheelchair. These marks are absent when false. */
			accessible?: boolean;
			/** Beside an accessible seat. */
			companion?: boolean;
			restricted_view?: boolean;
			/** In place of its row's and its section's. */
			view?: string;
		};
		ChartArea: {
			/** As a `seat_id`. */
			area_id: string;
			name: string;
			/** One of `categories`. */
			category: string;
			/** People. */
			capacity: number;
			/** As a section's. */
			floor?: string;
			/** Its middle. */
			x?: number;
			y?: number;
		};
		/**
		 * A chart in which the values that the seats of a row share stand once. `expandChart` in `/client/chart.js` of a
		 * running server makes it a Chart. A chart's bytes in this form will not change, so caches may keep it, too.
		 */
		CompactChart: {
			name: string;
			categories: components["schemas"]["ChartCategory"][];
			sections: {
				name: string;
				floor?: string;
				view?: string;
				x?: number;
				y?: number;
				rows: components["schemas"]["CompactRow"][];
			}[];
			areas: components["schemas"]["ChartArea"][];
			focal_points?: {
				x?: number;
				y?: number;
			}[];
		};
		CompactRow: {
			name: string;
			/** Its seats are sold only together. */
			whole?: boolean;
			view?: string;
			/** How many seats it has. */
			n: number;
			/** The first seat's number, if the others count on from it. Otherwise all numbers. */
			numbers: number | string[];
			/** The text before the number in each `seat_id`, if it is the same. Otherwise all ids. */
			ids: string | string[];
			/** The index in `categories`, from 0: one for all seats, or one for each. */
			category: number | number[];
			/** Marked seats, by their index in the row. Each value is a sum: 1 for `accessible`, 2 for `companion`, 4 for `restricted_view`. */
			marked?: {
				[key: string]: number;
			};
			/** Whole hundredths. The first number is the first seat's `x`, the second how far the next seat is from it. Each further number is how much a distance differs from the one before it. */
			x?: number[];
			/** Likewise. */
			y?: number[];
			/** The views of seats that have their own, by their index in the row. */
			views?: {
				[key: string]: string;
			};
		};
		/** What was understood of a chart. */
		ChartReport: {
			chart_id: string;
			seats: number;
			sections: number;
			categories: number;
			areas: number;
			rows: number;
			/** Of the chart as it is answered, in hex. Equal charts have the same. */
			sha256: string;
			/**
			 * What the file was taken for.
			 */
			format: "usher" | "csv" | "tsv" | "xlsx" | "ods" | "pretix" | "seatsio";
			/** Probable mistakes, at most 100. */
			warnings: components["schemas"]["Warning"][];
			contents: components["schemas"]["ChartContents"];
			/** True if nothing was stored, absent otherwise. */
			dry_run?: boolean;
		};
		/** Its lists are in the chart's order, and have at most 5,000 entries each. */
		ChartContents: {
			seats: number;
			/** So many of the seats are marked so, and likewise below. */
			accessible: number;
			companion: number;
			restricted_view: number;
			rows: number;
			sections: {
				name: string;
				rows: number;
				seats: number;
				accessible: number;
				companion: number;
				restricted_view: number;
			}[];
			categories: {
				name: string;
				seats: number;
				accessible: number;
				companion: number;
				restricted_view: number;
				/** Places in areas. */
				standing: number;
			}[];
			areas: {
				area_id: string;
				name: string;
				category: string;
				capacity: number;
			}[];
		};
		/** What is possible, but probably a mistake. */
		Warning: {
			/** A line, a cell or a field, such as `line 5` or `prices.Rear`. */
			where: string;
			/** For people. */
			problem: string;
		};
		EventSpec: {
			/** Your own name for the place: 1 to 64 of `A-Z a-z 0-9 . _ -`. */
			venue_id: string;
			/** Such as `2030-05-01`. */
			event_date: string;
			/** When it starts, such as `19:30`. It is a part of the id, so a venue can have several events a day. A hotel night has none. */
			show_time?: string;
			/**
			 * Where `event_date` and `show_time` are: a name such as `Europe/Berlin`. A time that daylight saving skips is refused.
			 * @default UTC
			 */
			timezone?: string;
			/** The seat map. */
			chart_id: string;
			/** For people. At most 200 bytes. */
			name?: string;
			/** Groups events, such as the nights of a tour, which can then share a waiting room. Written like `venue_id`. */
			series?: string;
			/** When the sale begins: `2026-12-01T09:00:00Z`, or a local time of `timezone` such as `2026-12-01 10:00`. Default: at once. */
			onsale_at?: string;
			/** When it ends, written in the same ways. Default: at the end of `event_date`. */
			offsale_at?: string;
			/**
			 * How long a hold lasts, if its reservation does not say.
			 * @default 480
			 */
			hold_seconds?: number;
			/** By category of the chart: `{"Stalls":{"amount":2500,"currency":"EUR"}}` is 25.00 EUR. An event has one currency. A category without a price is free, with a warning; one with a price of 0 is free without. A price below what any payment method can charge is refused. */
			prices?: {
				[key: string]: components["schemas"]["Money"];
			};
			/** Prices by ticket type, then by category: `{"child":{"Stalls":{"amount":1200,"currency":"EUR"}}}`. A category without a price there costs what `prices` says, so `{"member":{}}` is a type at the usual prices. */
			ticket_types?: {
				[key: string]: components["schemas"]["Prices"];
			};
			/** Prices for the seats of a channel, by its name. What they leave out is as for all other seats. */
			channel_prices?: {
				[key: string]: components["schemas"]["ChannelPrices"];
			};
			/** Prices of single seats, by seat id, in place of those of their category. */
			seat_prices?: {
				[key: string]: components["schemas"]["SeatPrice"];
			};
			/** What is charged besides the prices, by name: `{"service":{"per":"ticket","amount":{"amount":150,"currency":"EUR"}}}`. At most 20. */
			fees?: {
				[key: string]: components["schemas"]["Fee"];
			};
			/** Codes that make a reservation cheaper: `{"SUMMER":{"percent":10,"uses":100}}`. Capitals, and blanks around a code, do not count. Only their list shows them. */
			vouchers?: {
				[key: string]: components["schemas"]["Voucher"];
			};
			/** Which ticket types are only sold together with others, by type: `{"child":{"needs":["adult"],"per_needed":3}}`. */
			ticket_rules?: {
				[key: string]: components["schemas"]["TicketRule"];
			};
			/**
			 * Leaves the seats with the buyer until the hold expires after a card was declined, for a second try. Otherwise a decline releases them.
			 * @default false
			 */
			keep_after_decline?: boolean;
			/**
			 * The `mode` of reservations that name none.
			 * @default direct
			 */
			strategy?: "direct" | "skip_locked" | "optimistic" | "lease" | "queue" | "auto";
			/**
			 * Whether a reservation may leave over a single free seat between others: `avoid` is only if there is no other choice.
			 * @default allow
			 */
			orphans?: "allow" | "avoid" | "forbid";
			/** How much one holder may have, and one claim may ask for. Default: no limit. */
			limits?: components["schemas"]["Limits"];
			/** Seats for buyers who know a key, by name: `{"fanclub":{"key":"open sesame","sections":["west-1"]}}`. A name has 1 to 64 of `A-Z a-z 0-9 . _ -`. At most 255. The event is never on sale without them. */
			channels?: {
				[key: string]: components["schemas"]["Channel"];
			};
			/** Lets buyers in a few at a time. Without it, everybody may buy at once. */
			waiting_room?: components["schemas"]["WaitingRoom"];
		};
		/** Settings as for a new event. `null` removes one. */
		EventChange: {
			/** The new date of a postponed event. */
			event_date?: string;
			show_time?: string | null;
			name?: string | null;
			onsale_at?: string | null;
			offsale_at?: string | null;
			hold_seconds?: number | null;
			/** Only the categories that are named change. */
			prices?: {
				[key: string]: components["schemas"]["Money"] | null;
			} | null;
			ticket_types?: {
				[key: string]: {
					[key: string]: unknown;
				} | null;
			} | null;
			channel_prices?: {
				[key: string]: {
					[key: string]: unknown;
				} | null;
			} | null;
			seat_prices?: {
				[key: string]: {
					[key: string]: unknown;
				} | null;
			} | null;
			fees?: {
				[key: string]: {
					[key: string]: unknown;
				} | null;
			} | null;
			vouchers?: {
				[key: string]: {
					[key: string]: unknown;
				} | null;
			} | null;
			ticket_rules?: {
				[key: string]: {
					[key: string]: unknown;
				} | null;
			} | null;
			keep_after_decline?: boolean | null;
			orphans?: ("allow" | "avoid" | "forbid") | null;
			limits?: {
				per_holder?: number | null;
				min_per_claim?: number | null;
				max_per_claim?: number | null;
			} | null;
			/** Only the channels that are named change. */
			channels?: {
				[key: string]: components["schemas"]["Channel"] | null;
			} | null;
			/** The `settings_version` that the change is for. If the event has another one by now, nothing changes: 409 `settings_changed`. */
			if_version?: number;
		};
		/** By category. */
		Prices: {
			[key: string]: components["schemas"]["Money"];
		};
		ChannelPrices: {
			prices?: components["schemas"]["Prices"];
			/** By ticket type, then by category. */
			ticket_types?: {
				[key: string]: components["schemas"]["Prices"];
			};
		};
		SeatPrice: {
			amount: number;
			currency: string;
			/** For types that cost something else on this seat. */
			ticket_types?: {
				[key: string]: components["schemas"]["Money"];
			};
		};
		/** Has either `amount` or `percent`. */
		Fee: {
			/**
			 * A fee per `ticket` is given back with it, one per `booking` with the last place. A reservation of several events has the fees of each.
			 */
			per: "ticket" | "booking";
			amount?: components["schemas"]["Money"];
			/** Of what the places cost after the discount. At most two decimals. */
			percent?: number;
		};
		/** Has either `amount` or `percent`. It takes off at most what the places cost, and nothing from fees. */
		Voucher: {
			amount?: components["schemas"]["Money"];
			percent?: number;
			/** How many holds and bookings may use it at a time. One that ends frees its use. Default: any number. */
			uses?: number;
		};
		TicketRule: {
			/** One of these types must be in the same reservation, for the same event. Default: a ticket of no type, or of a type without a rule. */
			needs?: string[];
			/** How many may come with each of those. Default: any number. */
			per_needed?: number;
		};
		/**
		 * Seats for buyers who show its key as `channel_key`. A new channel needs `key`, and `seat_ids` or `sections`. In a change,
		 * what is left out stays, and `seat_ids` and `sections` together replace all its seats. Blocked
		 * seats lists them.
		 */
		Channel: {
			/** In printable ASCII, and that of no other channel. Usher keeps only a hash of it. */
			key?: string;
			/** It gets these, also if they are blocked or of another channel. If one was held or booked outside the channel, the answer is 409 `seats_unavailable`. */
			seat_ids?: string[];
			/** It gets the seats of these sections that are on sale to everybody now, and keeps those that it has there. */
			sections?: string[];
		};
		/** Has at least one of these. A claim outside `min_per_claim` and `max_per_claim` gets 409 `claim_size`, and so does such a party for the waiting list. */
		Limits: {
			/** How many seats and places a holder may have, held and booked together. */
			per_holder?: number;
			/** The fewest seats and places of the event in one reservation. */
			min_per_claim?: number;
			/** The most. */
			max_per_claim?: number;
		};
		/**
		 * Lets buyers in a few at a time: how it works. It opens at the event's `onsale_at`, or at once if
		 * there is none.
		 *
		 * Choose the numbers by what your shop and the payments can take.
		 */
		WaitingRoom: {
			/** How many buyers may be inside at once: admitted, and not finished yet. */
			max_active: number;
			/** How many are admitted in any 60 seconds, at most. */
			new_per_minute: number;
			/**
			 * How long a buyer may stay, from the first reservation on.
			 * @default 600
			 */
			session_seconds?: number;
			/**
			 * How long an admitted buyer has to begin.
			 * @default 120
			 */
			first_use_seconds?: number;
			/**
			 * Whether those who come before the opening are put in a random order. Without it, they stand in line in the order of their arrival.
			 * @default true
			 */
			lobby?: boolean;
			/** Lanes for groups of buyers, at most 16. `{"gold":"3:1"}` admits one gold buyer for every three others. Both numbers are 1 to 1,000. */
			tiers?: {
				[key: string]: string;
			};
			/**
			 * `auto` admits fewer than `new_per_minute` while claims take long (p99 over 250 ms), and more again when they do not.
			 * @default fixed
			 */
			pace?: "fixed" | "auto";
			/**
			 * `series` is one waiting room, one place and one admission for up to 16 events of the series. Their `waiting_room` must be equal. Default: `series` if the event has one.
			 */
			scope?: "event" | "series";
			/**
			 * Only people with the code of an invitation may join.
			 * @default false
			 */
			invited_only?: boolean;
			/** Addresses of your own shop to which buyers may be sent back: absolute https addresses of at most 500 bytes (http on this machine only), without a query. Scheme, host and port must be equal, and the path must be this one or below it. */
			return_urls?: string[];
		};
		/** Settings are as they were given. Those that were not given have their default, or are absent. */
		Event: {
			event_id: components["schemas"]["EventID"];
			venue_id: string;
			event_date: string;
			show_time?: string;
			timezone: string;
			/** Midnight in `timezone`, if the event has no `show_time`. */
			starts_at: string;
			chart_id: string;
			/** Names the chart that the event has: `GET /v1/charts/{chart_id}?sha256=`. */
			chart_sha256: string;
			name?: string;
			series?: string;
			onsale_at?: string;
			/** Absent if the sale has no end. */
			offsale_at?: string;
			hold_seconds: number;
			/** By category. */
			prices?: {
				[key: string]: components["schemas"]["Money"];
			};
			ticket_types?: {
				[key: string]: components["schemas"]["Prices"];
			};
			channel_prices?: {
				[key: string]: components["schemas"]["ChannelPrices"];
			};
			seat_prices?: {
				[key: string]: components["schemas"]["SeatPrice"];
			};
			fees?: {
				[key: string]: components["schemas"]["Fee"];
			};
			ticket_rules?: {
				[key: string]: components["schemas"]["TicketRule"];
			};
			keep_after_decline?: boolean;
			strategy: "direct" | "skip_locked" | "optimistic" | "lease" | "queue" | "auto";
			orphans?: "allow" | "avoid" | "forbid";
			limits?: components["schemas"]["Limits"];
			waiting_room?: components["schemas"]["WaitingRoom"];
			created_at: string;
			/** Grows with each change of the settings above, from 1. Sales do not change it. */
			settings_version: number;
			/** Changes only when the event is restored from a backup. Versions of different epochs cannot be compared. */
			epoch: string;
			/** Counts the changes of seats. */
			version: number;
			/** How many there are. */
			seats: {
				total: number;
				available: number;
				held: number;
				booked: number;
				blocked: number;
			};
			/** Standing areas, in the chart's order. */
			areas?: {
				area_id: string;
				capacity: number;
				free: number;
				held: number;
				booked: number;
			}[];
			/** True while the node has no leader, absent otherwise. */
			stale?: boolean;
			/**
			 * `ended`: it began at least 24 h ago, and its sale is over.
			 */
			status: "open" | "cancelled" | "ended";
			cancelled_at?: string;
			cancel_reason?: string;
			/** How far the refunds of a cancelled event are, one for each booking with a price. Absent if no money goes back. */
			refunds?: {
				total: number;
				done: number;
				/** The payment provider refuses them. Usher goes on trying. */
				failed: number;
			};
			/** The seats of each channel, by its name. Only in the answers that create and change the event, because everybody may read an event. */
			channels?: {
				[key: string]: {
					total: number;
					/** To buyers who know the key. */
					available: number;
					held: number;
					booked: number;
				};
			};
			/** Probable mistakes. Only in the answers that create the event, or change its prices or its chart. */
			warnings?: components["schemas"]["Warning"][];
		};
		EventPage: {
			items: components["schemas"]["Event"][];
			/** Pass it as `after` to get the next page. Absent on the last one. */
			next?: string;
		};
		SeatList: {
			event_id: components["schemas"]["EventID"];
			/** As in the event. */
			epoch: string;
			version: number;
			/** As in the event. */
			stale?: boolean;
			seats: components["schemas"]["Seat"][];
			/** Standing areas. Absent if there are none. */
			areas?: components["schemas"]["Area"][];
		};
		Seat: {
			seat_id: string;
			section: string;
			row: string;
			number: string;
			category: string;
			status: "available" | "held" | "booked" | "blocked";
			/** The event's version when the seat last changed, 0 if it never did. Only with `versions=1`. */
			version?: number;
		};
		Area: {
			area_id: string;
			name: string;
			category: string;
			capacity: number;
			free: number;
			held: number;
			booked: number;
			/** As that of a seat. */
			version?: number;
		};
		BlockRequest: {
			/**
			 * `block` takes seats off sale, `unblock` puts them on sale to everybody. Both take them out of their channel. `allot` keeps them for `channel`.
			 */
			action: "block" | "unblock" | "allot";
			seat_ids: string[];
			/** For operators. At most 255 bytes. */
			reason?: string;
			/** With `allot`: the name of the channel, of `A-Z a-z 0-9 . _ -`. An event has at most 255. */
			channel?: string;
			/** With `allot`: what buyers must show, in printable ASCII. Another key for the same channel replaces the old one. The log has only a hash of it. */
			channel_key?: string;
		};
		BlockResult: {
			event_id: components["schemas"]["EventID"];
			/** How many seats were not so before. */
			changed: number;
			version: number;
		};
		BlockList: {
			event_id: components["schemas"]["EventID"];
			version: number;
			items: {
				seat_ids: string[];
				reason?: string;
				channel?: string;
			}[];
		};
		HeatReport: {
			event_id: components["schemas"]["EventID"];
			/** After this time an attempt counts half. */
			half_life_seconds: number;
			/** `won` and `lost` together. */
			attempts: number;
			won: number;
			lost: number;
			/** Connections that look there: once in the event, once in a section, once on each seat. */
			viewers: number;
			/** From 0 to 1. */
			chance: number;
			/** All of them, in the chart's order. */
			sections: {
				section: string;
				viewers: number;
				attempts: number;
				won: number;
				lost: number;
				chance: number;
			}[];
			/** The hottest first. */
			seats: {
				seat_id: string;
				viewers: number;
				attempts: number;
				chance: number;
			}[];
		};
		HoldPage: {
			items: components["schemas"]["Hold"][];
			/** Send it as `after` to get the next page. Absent on the last one. */
			next?: string;
		};
		HoldRequest: {
			event_id?: components["schemas"]["EventID"];
			/** These seats, each once. Seats and places are at most 1,000 together. */
			seat_ids?: string[];
			/** In place of `seat_ids`, if some are of a ticket type. */
			seats?: components["schemas"]["SeatRequest"][];
			/** The same as in `best` or, without that, in the only one of `areas`. */
			ticket_types?: components["schemas"]["TicketCounts"];
			/** The code of a voucher of the event. */
			voucher?: string;
			/** The best free seats. */
			best?: components["schemas"]["BestRequest"];
			/** Places in standing areas, each area once. */
			areas?: components["schemas"]["AreaRequest"][];
			/** Whom the seats are for, as the shop names them. Only a request whose token or header names the holder can leave it out. */
			holder_id?: string;
			/** How long the hold lasts. Default: the event's `hold_seconds`; for a lease 30. More than 3,600 is for who runs sales, such as for an order that is paid by invoice. */
			ttl_seconds?: number;
			/**
			 * The way to ask; `direct` is for exactly these seats. Default: the event's `strategy`.
			 */
			mode?: "direct" | "skip_locked" | "optimistic" | "lease" | "queue" | "auto";
			/**
			 * What may happen to seats that are gone: a refusal, a refusal with `suggested`, or others, in mode `skip_locked`. Default: what the mode does.
			 */
			accept?: "exact" | "suggest" | "substitute";
			/** The version of every one of `seat_ids`. Not with `areas`, `best` or substitutes. */
			expected?: components["schemas"]["SeatVersion"][];
			/** The event's version at which seats and areas were read. Not with `best` or substitutes. */
			if_version?: number;
			/**
			 * Whether single seats may be left over. It can be stricter than the event's own rule, never laxer.
			 */
			orphans?: "allow" | "avoid" | "forbid";
			/** Opens the seats of a channel. Other seats can be had with it, too. */
			channel_key?: string;
			/** The holder's, for mode `auto`: in a rush, `gold` and `platinum` are sent to the waiting room later than others. */
			tier?: string;
			/** For several events, each once, in one currency. */
			items?: components["schemas"]["ItemRequest"][];
			/**
			 * Of `items`, only the first that can be had.
			 * @default false
			 */
			any_of?: boolean;
			/**
			 * The same seats for all `items`. They need the same `best`, and events of one chart.
			 * @default false
			 */
			same_seats?: boolean;
		};
		/** What is wanted of one of several events. The fields are those of a request for one event. */
		ItemRequest: {
			event_id: components["schemas"]["EventID"];
			seat_ids?: string[];
			seats?: components["schemas"]["SeatRequest"][];
			ticket_types?: components["schemas"]["TicketCounts"];
			voucher?: string;
			best?: components["schemas"]["BestRequest"];
			areas?: components["schemas"]["AreaRequest"][];
			expected?: components["schemas"]["SeatVersion"][];
			if_version?: number;
			channel_key?: string;
		};
		SeatRequest: {
			seat_id: string;
			/** One of the event's `ticket_types`. */
			ticket_type?: string;
		};
		/** How many of the places are of which ticket type: `{"child":1}`. The others are of no type. */
		TicketCounts: {
			[key: string]: number;
		};
		BestRequest: {
			/** How many seats. */
			quantity: number;
			ticket_types?: components["schemas"]["TicketCounts"];
			/** Only its seats: a price level. */
			category?: string;
			/** Only its seats. */
			section?: string;
			/** The seats nearest to this seat, or to this point of the chart. Default: the chart's first focal point. */
			near?: string | components["schemas"]["Point"];
			/**
			 * Only neighbours. With false, a party of at most 100 may sit in pieces.
			 * @default true
			 */
			adjacent?: boolean;
			/**
			 * Whether neighbours may have an aisle between them.
			 * @default false
			 */
			across_aisle?: boolean;
			/**
			 * How many of the seats are to be accessible ones. Nobody gets one unasked.
			 * @default 0
			 */
			accessible?: number;
			/**
			 * How many are to be companion seats.
			 * @default 0
			 */
			companion?: number;
		};
		Point: {
			x: number;
			y: number;
		};
		/** A number of places in a standing area. */
		AreaRequest: {
			area_id: string;
			quantity: number;
			/** Only in a request. */
			ticket_types?: components["schemas"]["TicketCounts"];
		};
		SeatVersion: {
			seat_id: string;
			/** The event's version at the last change of the seat, 0 if it never changed. */
			version: number;
		};
		/** How `amount` is made up: all places and fees, less the discounts. `event_id` is there if there are several events. */
		Price: {
			/** One for each seat, and for each place in an area. */
			places: {
				event_id?: components["schemas"]["EventID"];
				seat_id?: string;
				area_id?: string;
				ticket_type?: string;
				price: components["schemas"]["Money"];
			}[];
			fees?: {
				event_id?: components["schemas"]["EventID"];
				name: string;
				amount: components["schemas"]["Money"];
			}[];
			discounts?: {
				event_id?: components["schemas"]["EventID"];
				voucher: string;
				amount: components["schemas"]["Money"];
			}[];
		};
		ExtendRequest: {
			/** More than 3,600 is for who runs sales. */
			ttl_seconds: number;
			/** That of the hold; of several events, that of the first. This or `fencing_tokens` is needed. */
			fencing_token?: number;
			fencing_tokens?: components["schemas"]["FencingTokens"];
		};
		/** For a hold of several events: the token of each, by `event_id`. */
		FencingTokens: {
			[key: string]: number;
		};
		/** Of several events, the fields about one event are those of the first. */
		Hold: {
			hold_id: string;
			event_id: components["schemas"]["EventID"];
			seat_ids: string[];
			/** Places in standing areas, if it has any. */
			areas?: components["schemas"]["AreaRequest"][];
			holder_id: string;
			status: "held" | "paying" | "booked" | "released" | "expired";
			/** Grows with every grant of the event. Other systems can tell a late holder by it. */
			fencing_token: number;
			/** Not in the answer to a reservation. */
			held_at?: string;
			/** When it ends, or has ended. Absent once it is booked. */
			expires_at?: string;
			/** Run countdowns from here to `expires_at`. */
			server_time: string;
			/** What booking it costs, in all events. Absent if none of them has prices. */
			amount?: components["schemas"]["Money"];
			price?: components["schemas"]["Price"];
			/** The event's, after this change. */
			version: number;
			/**
			 * Only of a lease: the `fencing_token` must be shown for every later step.
			 * @constant
			 */
			mode?: "lease";
			/** Once it is booked. */
			booking_id?: string;
			/** Its newest payment, until 24 hours after that ended. */
			payment?: components["schemas"]["HoldPayment"];
			/** The parts of several events. In answers to `items` and to `fencing_tokens` also that of a single one. */
			items?: components["schemas"]["HoldItem"][];
			/** Seats in place of those that were gone. Only in the answer to a reservation. */
			substituted?: components["schemas"]["Substitution"][];
			/** Only in the answer to a reservation with `"mode":"auto"`. */
			routing?: components["schemas"]["Routing"];
		};
		/** The part of a hold or booking that belongs to one of several events. */
		HoldItem: {
			event_id: components["schemas"]["EventID"];
			seat_ids: string[];
			areas?: components["schemas"]["AreaRequest"][];
			fencing_token: number;
			version: number;
			substituted?: components["schemas"]["Substitution"][];
		};
		Substitution: {
			/** The seat that was gone. */
			wanted: string;
			/** The one in its place. */
			got: string;
		};
		Routing: {
			/**
			 * The mode that was chosen.
			 */
			pattern: "direct" | "skip_locked" | "optimistic" | "lease" | "queue";
			/** For people. */
			because: string;
		};
		Fence: {
			/**
			 * Otherwise the answer is an error.
			 * @constant
			 */
			valid: true;
			hold_id: string;
			event_id: components["schemas"]["EventID"];
			status: "held" | "paying" | "booked";
			fencing_token: number;
			/** Absent once it is booked. */
			expires_at?: string;
			server_time: string;
		};
		BookRequest: {
			hold_id: string;
			/** That of the hold; of several events, that of the first. Needed for leases only. */
			fencing_token?: number;
			fencing_tokens?: components["schemas"]["FencingTokens"];
			payment: components["schemas"]["PaymentRequest"];
			/** Your shop's own number. Several bookings may have the same. */
			order_reference?: string;
			names?: components["schemas"]["SeatNames"];
			email?: string;
			metadata?: components["schemas"]["Metadata"];
		};
		/** Who will use the seats, by `seat_id`: up to 128 bytes each. */
		SeatNames: {
			[key: string]: string;
		};
		/** Up to 50 free fields. A key has up to 64 bytes and no colon. A value is a text of up to 512 bytes, a number, `true` or `false`. With the names they have up to 32 KB. */
		Metadata: {
			[key: string]: unknown;
		};
		OrderChange: {
			order_reference?: string | null;
			names?: {
				[key: string]: string | null;
			} | null;
			email?: string | null;
			metadata?: {
				[key: string]: unknown;
			} | null;
		};
		ImportRequest: {
			items: components["schemas"]["ImportItem"][];
			/**
			 * Only check the items. Those that could be imported are `valid`.
			 * @default false
			 */
			dry_run?: boolean;
		};
		/** All seats of an order for one event. It has `seat_ids`, `areas` or both. */
		ImportItem: {
			event_id: components["schemas"]["EventID"];
			seat_ids?: string[];
			areas?: components["schemas"]["AreaRequest"][];
			/** Default: the `email` or, without one, the `order_reference`. */
			holder_id?: string;
			/** When it was sold. Default: now. */
			booked_at?: string;
			/** What was paid for all of it. */
			amount?: components["schemas"]["Money"];
			/** The payment's id where it was made. */
			payment_id?: string;
			/** The order's number in the other system. */
			order_reference: string;
			names?: components["schemas"]["SeatNames"];
			email?: string;
			metadata?: components["schemas"]["Metadata"];
		};
		Imported: {
			items: components["schemas"]["ImportedItem"][];
		};
		ImportedItem: {
			order_reference: string;
			/**
			 * It `exists` if it was imported before.
			 */
			status: "imported" | "exists" | "valid" | "failed";
			/** Of a booking that was imported now or before. */
			booking_id?: string;
			/** Why it failed. */
			error?: {
				/** One of these. */
				code: string;
				/** For people. */
				detail: string;
			};
		};
		/** How to pay. It has at most 2,048 bytes. Fields of another method are refused. */
		PaymentRequest: {
			/** Who takes the money: payment methods. */
			method: string;
			/**
			 * Of `sandbox`: what is to go wrong. `decline` refuses the money, `timeout` never answers, `late` takes it at once and answers after the delay, `twice` is charged two times under one key, `pending` waits for the delay as if for the buyer, `capture_fail` cannot take what it reserved.
			 */
			outcome?: "decline" | "timeout" | "late" | "twice" | "pending" | "capture_fail";
			/** Of `sandbox`: how long that takes. Default: 12,000 for `late`, 3,000 for `pending`, else 0. */
			delay_ms?: number;
			/** Of `external`, and needed: the shop's own name of the payment, in printable ASCII. */
			reference?: string;
			/** Of `external`: what was taken. It must then be what the seats cost, of all events together. */
			amount?: components["schemas"]["Money"];
			/** Of `stripe`: the id that Stripe.js gave, `pm_…`. Either this or the next is needed. */
			payment_method?: string;
			/** Of `stripe`: the id that `stripe.createConfirmationToken` gave, `ctoken_…`. Give the elements `captureMethod: "manual"` and `paymentMethodTypes: ["card"]`. */
			confirmation_token?: string;
			/** Of `stripe`: where the bank sends the buyer back to. */
			return_url?: string;
		};
		/** A payment of a hold. Its status says how it stands. */
		HoldPayment: {
			status: "pending" | "succeeded" | "declined" | "failed" | "late" | "returning" | "returned";
			method: string;
			/** What the seats cost. Absent if none has a price. */
			amount?: components["schemas"]["Money"];
			/** Why it did not succeed, for people. */
			reason?: string;
			/** Why it was `declined`, if the buyer can act on that. */
			decline_code?: string;
			/** It succeeded after the hold had ended. */
			late?: boolean;
			/** Once it has succeeded. */
			booking_id?: string;
			/** What the buyer's page has to do for the provider. Only in the 202. */
			next?: components["schemas"]["NextStep"];
		};
		/** Other providers have other fields. */
		NextStep: {
			/** Of Stripe: the type of its `next_action`. */
			type?: string;
			/** Of Stripe: for Stripe.js. */
			client_secret?: string;
			/** Of Stripe: the page of the bank, if there is one. */
			url?: string;
		} & {
			[key: string]: unknown;
		};
		/** Of several events, the fields about one event are those of the first. */
		Booking: {
			booking_id: string;
			/** The hold that has become the booking. A move gives the booking a new one. */
			hold_id: string;
			event_id: components["schemas"]["EventID"];
			/** Without those that were cancelled. If all were, it has the last ones. */
			seat_ids: string[];
			/** Places in standing areas, if it has any. */
			areas?: components["schemas"]["AreaRequest"][];
			/** The parts of several events. In answers to `fencing_tokens` also that of a single one. */
			items?: components["schemas"]["HoldItem"][];
			holder_id: string;
			/** The provider's id of the payment; of `external`, the shop's `reference`. */
			payment_id: string;
			/** As in the request. */
			payment_method?: string;
			/**
			 * The money is reserved, and is being taken (`authorized`); was taken (`captured`); goes back; has all gone back; could not be taken after all, and the booking was cancelled (`uncollected`). Another system took it, and must return it (`elsewhere`).
			 */
			payment_status?: "authorized" | "captured" | "refunding" | "refunded" | "uncollected" | "elsewhere";
			/** What was paid in all, also after some of it was cancelled, and with what was paid for moves. Absent if no seat has a price. */
			amount?: components["schemas"]["Money"];
			/** What of it has gone back. Absent while nothing has. */
			refunded?: components["schemas"]["Money"];
			/** Only in the 202 of a move: the payment of the difference, while it goes on. */
			payment?: components["schemas"]["HoldPayment"];
			/** One for each seat and place that is left. Absent once all of it was cancelled. */
			tickets?: components["schemas"]["Ticket"][];
			status: "booked" | "cancelled";
			booked_at: string;
			/** When all of it was cancelled. */
			cancelled_at?: string;
			/** The event's, after this change. Absent when read. */
			version?: number;
			/** Another system has made it: import. */
			imported?: boolean;
			/** Of a cancelled booking that was imported: what the buyer is to get back from where it was paid. Usher cannot return it. */
			to_return?: components["schemas"]["Money"];
			/** Your shop's own number. */
			order_reference?: string;
			names?: components["schemas"]["SeatNames"];
			email?: string;
			metadata?: components["schemas"]["Metadata"];
		};
		/** The right to one seat or place. */
		Ticket: {
			/** Cannot be guessed, not even from another ticket of the booking: print it as a barcode. */
			ticket_id: string;
			event_id: components["schemas"]["EventID"];
			/** Of a seat. */
			seat_id?: string;
			/** Of a place in a standing area. */
			area_id?: string;
			/** This, `row` and `number` are as in the chart, and absent for a place in a standing area. */
			section?: string;
			row?: string;
			number?: string;
			category?: string;
			/** Such as `child`. Absent if it has none. */
			ticket_type?: string;
			/** Of who will use the seat, from the booking's `names`. */
			name?: string;
			/** What was paid for it: with its fees, and less its share of a discount. It comes back if this ticket is given back. Absent if the event has no prices, and if the booking was imported. */
			price?: components["schemas"]["Money"];
			/** When somebody came in with it. */
			checked_in_at?: string;
		};
		BookingPage: {
			items: components["schemas"]["Booking"][];
			/** Send it as `after` to get the next page. Absent on the last one. */
			next?: string;
		};
		MoveRequest: {
			/** By each seat that the booking gives back, the one that it gets for that. In place of either can stand an area, for one place there. */
			seats?: {
				[key: string]: string;
			};
			/** Any number of places, from area to area. */
			areas?: components["schemas"]["AreaMove"][];
			/** For the difference. It is not used if there is nothing to pay. */
			payment?: components["schemas"]["PaymentRequest"];
		};
		AreaMove: {
			area_id: string;
			to_area_id: string;
			quantity: number;
		};
		CancelRequest: {
			/** Seats of this booking. */
			seat_ids?: string[];
			/** How many places of each area. */
			areas?: components["schemas"]["AreaRequest"][];
			/** Can stand here in place of the query. */
			holder_id?: string;
		};
		/** A ticket with the text of its code. */
		SignedTicket: {
			ticket_id: string;
			event_id: components["schemas"]["EventID"];
			/** Of a seat. */
			seat_id?: string;
			/** Of a place in a standing area. */
			area_id?: string;
			section?: string;
			row?: string;
			number?: string;
			category?: string;
			/** Such as `child`. Absent if it has none. */
			ticket_type?: string;
			/** Of who will use the seat, from the booking's `names`. */
			name?: string;
			price?: components["schemas"]["Money"];
			/** Absent if nobody has come in with it. */
			checked_in_at?: string;
			/** The signed text for the code. */
			ticket: string;
		};
		TicketKey: {
			/** @constant */
			kty: "OKP";
			/** @constant */
			crv: "Ed25519";
			/** The key in base64url. */
			x: string;
			/** As in the header of the tickets. */
			kid: string;
			/** @constant */
			alg: "EdDSA";
			/** @constant */
			use: "sig";
		};
		/** A valid ticket in the list for the door. */
		Guest: {
			ticket_id: string;
			event_id: components["schemas"]["EventID"];
			/** Of a seat. */
			seat_id?: string;
			/** Of a place in a standing area. */
			area_id?: string;
			section?: string;
			row?: string;
			number?: string;
			category?: string;
			/** Such as `child`. Absent if it has none. */
			ticket_type?: string;
			/** Of who will use the seat, from the booking's `names`. */
			name?: string;
			booking_id: string;
			holder_id: string;
			/** The shop's own number. */
			order_reference?: string;
			/** Absent if nobody has come in with it. */
			checked_in_at?: string;
			/** Where that was. */
			door?: string;
		};
		CheckinCounts: {
			event_id: components["schemas"]["EventID"];
			/** How many are valid now. */
			tickets: number;
			/** How many people came in, also with tickets that were cancelled since. */
			checked_in: number;
			doors: {
				/** Empty for check-ins that named none. */
				door: string;
				checked_in: number;
			}[];
		};
		CheckinRequest: {
			/** What the scanner has read, or a `ticket_id` that somebody has typed. */
			ticket: string;
			/** Which door it is. */
			door?: string;
			/** The event that the door is for. Tickets for others are refused. Default: any event. */
			event_id?: string;
			/** When the ticket was scanned, if that was earlier, without a network: at most 7 days ago. */
			scanned_at?: string;
		};
		/** A ticket with which somebody has come in. */
		Checkin: {
			ticket_id: string;
			event_id: components["schemas"]["EventID"];
			/** Of a seat. */
			seat_id?: string;
			/** Of a place in a standing area. */
			area_id?: string;
			section?: string;
			row?: string;
			number?: string;
			category?: string;
			/** Such as `child`. Absent if it has none. */
			ticket_type?: string;
			/** Of who will use the seat, from the booking's `names`. */
			name?: string;
			checkin_id: string;
			booking_id: string;
			door?: string;
			checked_in_at: string;
			/** Absent while it counts. */
			undone_at?: string;
		};
		WaitStatus: "waiting" | "offered" | "booked" | "lapsed" | "left";
		WaitRequest: {
			/** Whom the seats are for, as the shop names them. Only a request whose token or header names the holder can leave it out. */
			holder_id?: string;
			/** How many seats or places. The party gets all of them or none. */
			quantity: number;
			/** A category of the chart. Without one, any seats suit, and places in any area. */
			category?: string;
			/**
			 * With `false`, seats suit that are not side by side.
			 * @default true
			 */
			adjacent?: boolean;
			/** How many of the seats must be accessible ones. */
			accessible?: number;
			/** How many of the seats must be companion seats. */
			companion?: number;
		};
		WaitlistEntry: {
			entry_id: string;
			event_id: components["schemas"]["EventID"];
			holder_id: string;
			quantity: number;
			category?: string;
			/** Seats suit that are not side by side. */
			apart?: boolean;
			accessible?: number;
			companion?: number;
			status: components["schemas"]["WaitStatus"];
			joined_at: string;
			/** How many waiting parties came before. Some of them may want other seats. */
			ahead?: number;
			/** The hold that was offered. */
			hold_id?: string;
			offer_expires_at?: string;
			booking_id?: string;
		};
		WaitlistPage: {
			items: components["schemas"]["WaitlistEntry"][];
			/** Where the next page begins. The last page has none. */
			next?: string;
		};
		Resale: {
			booking_id: string;
			items: components["schemas"]["ResaleItem"][];
		};
		ResaleItem: {
			seat_id?: string;
			/** For one place in this area. */
			area_id?: string;
			/**
			 * `cancelled`: the booking was cancelled before the ticket was sold.
			 */
			status: "on_sale" | "sold" | "taken_back" | "cancelled";
			amount?: components["schemas"]["Money"];
			given_at: string;
			/** When it was sold or taken back. */
			ended_at?: string;
		};
		JoinRequest: {
			/** Whom the place is for, as the shop names them. Only a request whose token or header names the holder can leave it out. Seats must be held in the same name. */
			holder_id?: string;
			/** One of the room's tiers. That of a buyer's token is taken by itself. */
			tier?: string;
			/** In the waiting room of a series: the wanted events, the most wanted first. The order of the first four counts. Default: all. */
			nights?: components["schemas"]["EventID"][];
			/** The code of the buyer's invitation. Only a waiting room with `invited_only` needs it. Case, blanks and dashes do not matter. */
			invitation?: string;
			/** Where the buyer goes once admitted. The event's `return_urls` must allow it. It may have a query, but not `usher_token` or `usher_ticket`. */
			return_url?: string;
		};
		/**
		 * | `state` | the buyer | next |
		 * |---|---|---|
		 * | `lobby` | waits for the opening and the draw | `waiting` |
		 * | `waiting` | stands in line | `admitted` |
		 * | `admitted` | may buy: `admission_token` is there | `left`, `expired` |
		 * | `left` | is done. `reason` is `booked`, or `left` for those who gave up | may join again, at the end of the line |
		 * | `expired` | was too late. `reason` is `not_used` if the session never began, else `timed_out` | the same |
		 */
		Place: {
			/** The queue ticket: a secret of this buyer. */
			ticket: string;
			/** Where to buy: the first wanted event that has seats left. */
			event_id: components["schemas"]["EventID"];
			/** All wanted events, in the waiting room of a series. */
			events?: components["schemas"]["EventID"][];
			state: "lobby" | "waiting" | "admitted" | "left" | "expired";
			/**
			 * Why the state is `left` or `expired`.
			 */
			reason?: "booked" | "left" | "not_used" | "timed_out";
			/** The lane. Absent in the general one. */
			tier?: string;
			/** The place among those who wait, from 1. It can grow when people join another tier. Only while `waiting`. */
			position?: number;
			/** How many are admitted before: `position` less 1. */
			ahead?: number;
			/** The expected wait. Absent when nobody can tell: while `paused` or `nothing_left`. */
			eta_seconds?: {
				low: number;
				high: number;
			};
			/** How many people are admitted in a minute. */
			rate_per_minute: number;
			/** A keyed hash of the holder, as in the list of the draw. */
			entrant: string;
			/** The first position within the tier, by draw or by arrival. It stays when others leave. */
			drawn_place?: number;
			/** The event's `onsale_at`, if it has one. */
			opens_at?: string;
			/**
			 * Of the waiting room: before the opening, while places are drawn, and after.
			 */
			phase: "before" | "drawing" | "line";
			/** Nobody is admitted now. Absent if false, as are all such fields here. */
			paused?: boolean;
			/** What operators tell people about it. */
			paused_reason?: string;
			/** The wanted events have no free seats. The buyer is passed over and keeps the place, as seats may come back. */
			nothing_left?: boolean;
			/** The sale of all wanted events has ended, and nobody is admitted for them any more. */
			sale_over?: boolean;
			/** How many people are in the lobby. Only in state `lobby`. */
			in_lobby?: number;
			/** What lets the buyer buy, in the header `Admission-Token`. Only while `admitted`. */
			admission_token?: string;
			/** While `admitted`: by when the session must begin, or when it ends if `session_started`. */
			expires_at?: string;
			/** The first hold has begun the session, or `start` has. */
			session_started?: boolean;
			server_time: string;
			/** Where to send the admitted buyer: the `return_url` of the request, with `usher_token` and `usher_ticket` in its query. */
			redirect_url?: string;
		};
		VerifyRequest: {
			event_id: components["schemas"]["EventID"];
			/** `usher_token` of the address to which the buyer was sent. */
			admission_token: string;
			/** Refuses a token that was made for another holder. Default: any holder's is good. */
			holder_id?: string;
			/**
			 * Begins the session, if it has not begun. Do so when the buyer arrives: who does not begin within `first_use_seconds` loses the admission.
			 * @default false
			 */
			start?: boolean;
		};
		VerifiedAdmission: {
			/**
			 * Any other token is an error.
			 * @constant
			 */
			valid: true;
			/** The queue ticket. Leave the queue with it when the buyer is done. */
			ticket: string;
			event_id: components["schemas"]["EventID"];
			/** As in the place. */
			entrant: string;
			tier?: string;
			session_started: boolean;
			/** When the session ends, or by when it must begin. */
			expires_at: string;
			server_time: string;
		};
		/** `in_lobby`, `waiting`, `admitted`, `in_shop` and `over` add up to `joined`. */
		Room: {
			/** `event/` or `series/`, and the name. */
			room_id: string;
			/** The events that share the waiting room. */
			events: components["schemas"]["EventID"][];
			/**
			 * What each means is said at `state` of a change.
			 */
			state: "open" | "paused" | "closed" | "draining";
			/** What people are told while it is `paused` or `closed`. */
			reason?: string;
			/**
			 * Before the opening, while places are drawn, and after.
			 */
			phase: "before" | "drawing" | "line";
			opens_at?: string;
			max_active: number;
			new_per_minute: number;
			/** How many admissions a minute are tried now. */
			pace: number;
			pace_mode: "fixed" | "auto";
			session_seconds: number;
			first_use_seconds: number;
			/** Queue tickets given out so far. */
			joined: number;
			in_lobby: number;
			/** People in line. */
			waiting: number;
			/** Those of `waiting` for whom seats are left. */
			possible: number;
			/** People who may begin, and have not yet. */
			admitted: number;
			/** Sessions under way. */
			in_shop: number;
			/** Queue tickets that have ended. */
			over: number;
			/** Only of a waiting room with `invited_only`. */
			invitations?: {
				/** How many there are, of at most 500,000. */
				total: number;
				/** With how many somebody has joined. */
				used: number;
			};
			admitted_last_minute: number;
			/** People who left the line. */
			gave_up_last_minute: number;
			/** How fast the line moves. */
			rate_per_minute: number;
			/** Changes when the server is restored from a backup. */
			epoch: string;
			/** The number of the key that signs tokens. */
			key_no: number;
			/** Grows with every change of the waiting room. */
			version: number;
			server_time: string;
		};
		RoomChange: {
			/** This and the next are as in the event. */
			max_active?: number;
			new_per_minute?: number;
			/** How many admissions a minute a room with `"pace":"auto"` continues from. At most `new_per_minute`. */
			pace?: number;
			/**
			 * `paused`: people may join, and nobody is admitted. `draining`: nobody may join, and those who wait are still admitted. `closed`: neither. Sessions go on in each.
			 */
			state?: "open" | "paused" | "closed" | "draining";
			/** What people are told. Only with `paused` and `closed`. */
			reason?: string;
			/**
			 * Signs tokens with a new key. Those of the key before stay good until the next rotation. Do not repeat it blindly: it would rotate again.
			 * @default false
			 */
			rotate_key?: boolean;
		};
		NewInvitation: {
			/** Letters from A to Z, digits, blanks, and the characters `- . _ /`. At least four of them are letters and digits. Default: a new code such as `ACDE-FGHJ-KMNP`, which nobody can guess. */
			code?: string;
			/** How many seats and places the holder may have in the event, held and booked together. Default: no limit but that of the event. */
			seats?: number;
		};
		NewCodes: {
			/** How many codes to make. */
			count: number;
			/** What each of them is good for, as above. */
			seats?: number;
		};
		Invited: {
			/** How many invitations are new. */
			added: number;
			/** How many were there already, and have the new `seats`. */
			changed: number;
			/** The invitations with new codes, in the order of the request. */
			made: components["schemas"]["Invitation"][];
		};
		Invitation: {
			code: string;
			/** Absent without a limit. */
			seats?: number;
			/** Who has joined with the code. Absent if nobody has. */
			holder_id?: string;
			/** How many seats and places of this event the holder has now. */
			holder_seats?: number;
		};
		InvitationPage: {
			items: components["schemas"]["Invitation"][];
			/** Where the next page begins. Absent on the last one. */
			next?: string;
		};
		Draw: {
			/** SHA-256 of the seed, in hexadecimal. */
			commitment: string;
			/** Stays false if the event has no lobby, as without `onsale_at`. */
			done: boolean;
			/** In hexadecimal. Secret until the draw is done. */
			seed?: string;
			/** SHA-256 over all entrants, in hexadecimal. */
			digest?: string;
			/** How many people were in the draw. */
			entrants: number;
			/** When the draw began. */
			at?: string;
		};
		FeedPage: {
			items: (components["schemas"]["FeedItem"] | components["schemas"]["NewsItem"] | components["schemas"]["OfferItem"])[];
			/** Where to go on: the next `after`. Store it together with the items. Do not take it apart. */
			next: string;
			/** There are more changes now, so do not wait. */
			more: boolean;
		};
		FeedItem: {
			/** Names the change, for everybody alike. Ids of one booking grow, compared byte by byte, until the server is restored from a backup. */
			id: string;
			/**
			 * What changed last.
			 */
			type: "booking.created" | "booking.captured" | "booking.seats_cancelled" | "booking.moved" | "booking.cancelled" | "booking.refunded" | "booking.uncollected" | "booking.checked_in" | "booking.changed" | "booking.imported" | "booking.resale";
			/** When it changed. */
			timestamp: string;
			/** The booking as it stands now. One over several events is one item; its `items` have the parts. */
			data: components["schemas"]["Booking"];
		};
		/** News about an event, for readers who ask for it. */
		NewsItem: {
			id: string;
			type: "event.changed" | "event.cancelled" | "event.ended";
			timestamp: string;
			/** The event as it stands now. */
			data: components["schemas"]["Event"];
		};
		/** News that a party of a waiting list was offered seats, for readers who ask for news. */
		OfferItem: {
			id: string;
			type: "waitlist.offered";
			timestamp: string;
			/** The party's entry as it stands now. */
			data: components["schemas"]["WaitlistEntry"];
		};
		/** A FeedItem whose `id` is in the header. */
		Message: {
			/**
			 * What changed last.
			 */
			type: "booking.created" | "booking.captured" | "booking.seats_cancelled" | "booking.moved" | "booking.cancelled" | "booking.refunded" | "booking.uncollected" | "booking.checked_in" | "booking.changed" | "booking.imported" | "booking.resale" | "event.changed" | "event.cancelled" | "event.ended" | "waitlist.offered";
			/** When it changed. */
			timestamp: string;
			/** The booking, or for news the event or the entry of a waiting list, as it stands now. */
			data: components["schemas"]["Booking"] | components["schemas"]["Event"] | components["schemas"]["WaitlistEntry"];
		};
		NoticeResult: {
			/** The payment is one of this server's. */
			known: boolean;
			/** The same notice came before. */
			repeated: boolean;
		};
		Batch: {
			calls: components["schemas"]["Call"][];
		};
		/** A call of this API, as it would be made over HTTP. */
		Call: {
			/** Comes back in the answer. */
			id?: number;
			/** Method, path and query: `GET /v1/events?limit=10`. */
			call: string;
			/** What would be the body over HTTP. */
			body?: {
				[key: string]: unknown;
			};
			/** What would be the header `Idempotency-Key`. It is the same key over HTTP. */
			idempotency_key?: string;
			/** Others, such as `{"Admission-Token":"…"}`. */
			headers?: {
				[key: string]: string;
			};
		};
		BatchAnswer: {
			/** In the order of the calls. */
			answers: components["schemas"]["Answer"][];
		};
		Answer: {
			/** That of the call. Absent if it had none. */
			id?: number;
			/** As over HTTP. */
			status: number;
			/** Those of `Location`, `Retry-After`, `ETag`, `Allow`, `Link` and `Usher-…` that the answer has. */
			headers?: {
				[key: string]: string;
			};
			/** As over HTTP: that of the call, or a problem. 204 and 304 have none. */
			body?: {
				[key: string]: unknown;
			};
		};
		KeyRequest: {
			/** Who gets the key. A key that replaces another has the same name. */
			name: string;
			/** `door`, `viewer`, `box-office`, `shop` or `admin`. */
			role: string;
			/** The `venue_id`s for which alone the key is good. Default: all. */
			venues?: string[];
			/** When it ends: a time, or a date whose end in UTC is meant. Default: never. */
			expires_at?: string;
		};
		Key: {
			key_id: string;
			name: string;
			role: "door" | "viewer" | "box-office" | "shop" | "admin";
			/** Empty for all. */
			venues: string[];
			status: "active" | "expired" | "revoked";
			created_at: string;
			/** Absent if it never ends. */
			expires_at?: string;
			revoked_at?: string;
			/** When this node last saw it. Absent if it has not since the node started. */
			last_used_at?: string;
		};
		NewKey: {
			key_id: string;
			name: string;
			role: "door" | "viewer" | "box-office" | "shop" | "admin";
			/** Empty for all. */
			venues: string[];
			status: "active";
			created_at: string;
			/** Absent if it never ends. */
			expires_at?: string;
			/** What callers send as `Authorization: Bearer …`. */
			secret: string;
			/** Signs the tokens of buyers. Only for the role `shop`. */
			signing_key?: string;
		};
		AuditPage: {
			items: {
				number: number;
				at: string;
				/** Absent for a call without a key. */
				key_id?: string;
				/** The key's. */
				name?: string;
				/** Where the call came from. */
				address?: string;
				/** The call's method and path. */
				action: string;
				reason?: string;
				/** That of the answer. Absent while the call is under way, or if its node ended. */
				status?: number;
				/** The address of what was made. */
				made?: string;
			}[];
			/** Where the next page begins. Absent on the last one. */
			next?: string;
		};
		Caller: {
			/** The caller may do everything without a key. */
			trusted: boolean;
			/**
			 * Absent for callers without a key.
			 */
			role?: "buyer" | "door" | "viewer" | "box-office" | "shop" | "admin";
			key_id?: string;
			/** The key's. */
			name?: string;
			/** For whom alone the caller may act. */
			holder_id?: string;
			venues?: string[];
			events?: string[];
			tier?: string;
			/** When the key or the token ends. */
			expires_at?: string;
		};
		Readiness: {
			/** `ready`, or why it is not. */
			status: string;
			/** What people should see to, although the node works. */
			warnings?: string[];
			/** The node's replicas. */
			groups?: components["schemas"]["GroupStatus"][];
			/** All nodes of a cluster, as this one sees them. */
			nodes?: components["schemas"]["SeenNode"][];
		};
		Checkup: {
			/** `false` while a finding is `open` and `required`. */
			fit: boolean;
			/** First what is open and required, then what else is open, what is unknown, and what is done; each in order of importance. */
			findings: components["schemas"]["Finding"][];
		};
		/** What a check has found. */
		Finding: {
			/** The check. Its name stays the same. */
			check: string;
			/**
			 * `unknown`: the node cannot know it.
			 */
			state: "open" | "unknown" | "done";
			/** While it is open, the public should not reach the node. */
			required?: boolean;
			/** What was found, for people. */
			text: string;
			/** What to do: a command, or a flag of `usher serve`. */
			do?: string;
		};
		/** A node's replica of a group. */
		GroupStatus: {
			/** 0 is the directory. */
			group: number;
			/**
			 * Of Raft.
			 */
			state: "Leader" | "Follower" | "Candidate" | "Shutdown";
			/** Empty while there is none. */
			leader: string;
			/** Of Raft. */
			term: number;
			/** The last entry that is committed. */
			commit: number;
			/** The last entry handed to the state machine. */
			applied: number;
			/** The last entry of the log. */
			last: number;
			/** It has caught up, and votes where it should. */
			ready: boolean;
			/** Why it has stopped. */
			problem?: string;
			/** How long ago the leader was heard. 0: this replica leads; -1: never. */
			contact_ms: number;
			/** The nodes that vote in the group. */
			voters: string[];
			/** The nodes that only follow it. */
			others?: string[];
			/** The last command that is in the state. */
			fsm_applied: number;
			/** Entries that are committed and not in the state, measured once a second. */
			lag: number;
			/** Of the last comparison: the same `index` has the same `digest` on every replica. */
			checksum?: {
				index: number;
				digest: string;
			};
			/** Of the leader in a cluster: the voters are those that should vote. */
			settled: boolean;
			/** The number of the replica, if a program has several in one process. */
			replica: number;
		};
		SeenNode: {
			node_id: string;
			answers: boolean;
			/** Since when it answers, or does not. */
			since: string;
			/** Why it does not answer. */
			problem?: string;
			certificate?: components["schemas"]["Certificate"];
		};
		/** What the node shows to other nodes. */
		Certificate: {
			/** When it expires. */
			not_after: string;
			/** When the CA expires that signed it. */
			ca_not_after: string;
			/**
			 * `ends_soon`: in 14 days or less. `ends_now`: in 2 days or less.
			 */
			state: "good" | "ends_soon" | "ends_now" | "expired";
		};
		ClusterView: {
			/** The id of the cluster. Zeros for a node that runs alone. */
			cluster: string;
			/** What the cluster can do. */
			version: number;
			voters_per_group: number;
			/** The node that answers. */
			seen_by: string;
			nodes: components["schemas"]["NodeView"][];
			groups: components["schemas"]["GroupView"][];
			/** Why the answer is not complete. */
			problem?: string;
		};
		NodeView: {
			node_id: string;
			state: "active" | "draining" | "removed";
			/** `ready`, `silent`, `gone` for one that was removed, or what is wrong with it. */
			health: string;
			/** Where other nodes reach it. */
			raft_addr: string;
			/** Where callers reach it. */
			api?: string;
			zone?: string;
			/** It never votes. */
			read_replica?: boolean;
			/** The highest version that its program can. */
			version: number;
			/** How many groups it leads. */
			leads: number;
			/** In how many groups it votes. */
			votes: number;
			/** When it joined. */
			since: string;
			certificate?: components["schemas"]["Certificate"];
			/** What people should see to, although the node works. */
			warnings?: string[];
			/** The file system of its data folder. */
			disk?: {
				folder: string;
				free_bytes: number;
				total_bytes: number;
				/** `--disk-reserve`. */
				reserve_bytes: number;
				/** What is wrong with it. */
				problem?: string;
			};
		};
		GroupView: {
			/** 0 is the directory. */
			group: number;
			/** Empty while there is none. */
			leader: string;
			/** Of Raft. */
			term: number;
			voters: string[];
			/** The nodes that should vote, if they are others. The first should lead. */
			wanted?: string[];
			read_replicas?: string[];
			/** The last entry that is committed. */
			commit: number;
			/** By node: how many entries it is behind. */
			lag: {
				[key: string]: number;
			};
			/** One of its events is on sale. */
			selling: boolean;
			/** A majority of the voters follows the leader. */
			quorum: boolean;
		};
		NodeChanged: {
			node_id: string;
			/** @constant */
			status: "ok";
		};
		LeadSpread: {
			moved: components["schemas"]["LeadMove"][];
			not_moved: components["schemas"]["LeadMove"][];
			/** Nodes that lead less than their share. */
			left_out: {
				node_id: string;
				why: string;
			}[];
			/** By node: how many groups it leads now. */
			leads: {
				[key: string]: number;
			};
		};
		LeadMove: {
			group: number;
			from: string;
			to: string;
			/** Why the lead was not moved. */
			problem?: string;
		};
		Payment: {
			/** The id of the hold, with an end such as `.1` or `:5000` if there is more than one payment or refund. */
			checkout_id: string;
			event_id: components["schemas"]["EventID"];
			hold_id: string;
			booking_id?: string;
			/**
			 * What it means.
			 */
			state: "paying" | "booked" | "captured" | "lapsed" | "unwinding" | "declined" | "failed" | "voided" | "refunding" | "refunded" | "uncollected";
			method: string;
			/** The provider's id, once it is known. */
			payment_id?: string;
		};
		OpenPayment: {
			/** The id of the hold, with an end such as `.1` or `:5000` if there is more than one payment or refund. */
			checkout_id: string;
			event_id: components["schemas"]["EventID"];
			hold_id: string;
			booking_id?: string;
			/**
			 * What it means.
			 */
			state: "paying" | "booked" | "captured" | "lapsed" | "unwinding" | "declined" | "failed" | "voided" | "refunding" | "refunded" | "uncollected";
			method: string;
			/** The provider's id, once it is known. */
			payment_id?: string;
			/**
			 * What the provider is to do next.
			 */
			wants: "authorize" | "capture" | "void" | "refund";
			amount?: components["schemas"]["Money"];
			/** What is to go back now. */
			to_return?: components["schemas"]["Money"];
			since: string;
			/** The last alarm. Only the node that leads the event's group knows it. */
			problem?: string;
			/** The refund was made and has not arrived, which takes banks some days. Known as `problem` is. */
			on_its_way?: boolean;
		};
		OpenPaymentPage: {
			items: components["schemas"]["OpenPayment"][];
			/** Send it as `after` to get the next page. Absent on the last one. */
			next?: string;
			/** Refunds that failed after they were made. All are on the first page. */
			failed_refunds?: components["schemas"]["FailedRefund"][];
			/** Why `failed_refunds` may lack some. */
			failed_refunds_problem?: string;
		};
		/** Money that a bank has sent back. Somebody must give it to the buyer in another way. */
		FailedRefund: {
			/** The id of the hold, with an end such as `.1` or `:5000` if there is more than one payment or refund. */
			checkout_id: string;
			event_id: components["schemas"]["EventID"];
			hold_id: string;
			booking_id?: string;
			/**
			 * What it means.
			 */
			state: "paying" | "booked" | "captured" | "lapsed" | "unwinding" | "declined" | "failed" | "voided" | "refunding" | "refunded" | "uncollected";
			method: string;
			/** The provider's id, once it is known. */
			payment_id?: string;
			/** The provider's id of the refund. */
			refund_id: string;
			amount: components["schemas"]["Money"];
			/** What the provider says. */
			reason: string;
			failed_at: string;
		};
		EndedPayment: {
			/** The id of the hold, with an end such as `.1` or `:5000` if there is more than one payment or refund. */
			checkout_id: string;
			event_id: components["schemas"]["EventID"];
			hold_id: string;
			booking_id?: string;
			/**
			 * What it means.
			 */
			state: "paying" | "booked" | "captured" | "lapsed" | "unwinding" | "declined" | "failed" | "voided" | "refunding" | "refunded" | "uncollected";
			method: string;
			/** The provider's id, once it is known. */
			payment_id?: string;
			/** The refund that the provider no longer has to make. */
			returned?: components["schemas"]["Money"];
			by: string;
			reason: string;
			ended_at: string;
		};
		EndedPaymentPage: {
			items: components["schemas"]["EndedPayment"][];
			/** Send it as `after` to get the next page. Absent on the last one. */
			next?: string;
		};
		EndPaymentRequest: {
			/** As the list has it. */
			checkout_id: string;
			/** Who ends it. */
			by: string;
			/** What became of the money, for those who check the books. */
			reason: string;
		};
		FailedMessage: {
			/** Which receiver, in the order of the flags `--hook`, from 0. */
			hook: number;
			host: string;
			message_id: string;
			/** As in the feed. */
			type: string;
			event_id: components["schemas"]["EventID"];
			booking_id: string;
			/** What the shop answered last. Absent if it did not. */
			status?: number;
			set_aside_at: string;
			/** It is being sent again. */
			retrying?: boolean;
		};
		FailedMessagePage: {
			items: components["schemas"]["FailedMessage"][];
			/** Send it as `after` to get the next page. Absent on the last one. */
			next?: string;
		};
		/** Give either `message_ids` or `all`. */
		FailedMessageChoice: {
			message_ids?: string[];
			/** @default false */
			all?: boolean;
			/** Only those of this receiver. Default: of all. */
			hook?: number;
		};
		RoomKey: {
			/** Its number, which tokens name as `k`. */
			no: number;
			/** In base64. */
			key: string;
		};
	};
	responses: never;
	parameters: {
		/** Makes it safe to repeat the call. */
		IdempotencyKey: string;
		/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
		Holder: string;
		/** How new the answer must be. */
		Consistency: "stale" | "leader" | "linearizable";
		/** The `ETag` of an earlier answer. If nothing has changed since, the answer is 304, without a body. */
		IfNoneMatch: string;
		EventID: components["schemas"]["EventID"];
		HoldID: string;
		/** The answer to a check, if there was one. It is good for ten minutes, for the same holder and event. */
		CheckAnswer: string;
		/** From the waiting room, if the event has one. */
		AdmissionToken: string;
		BookingID: string;
		/** Only this holder's bookings: whose booking. */
		OfHolder: string;
		CheckinID: string;
		EntryID: string;
		/** The event, or any event of a series that shares the waiting room. */
		RoomEventID: components["schemas"]["EventID"];
		QueueTicket: string;
		/** Anything. Needed only on the operations listener. */
		OperatorThere: string;
		/** Anything. */
		Operator: string;
		/** Moves votes also in groups that are selling. */
		DuringSales: boolean;
	};
	requestBodies: never;
	headers: {
		/** The address of the new resource. */
		Location: string;
		/** Names this state of the answer, for `If-None-Match`. */
		ETag: string;
		/** Seconds to wait before the next try. */
		RetryAfter: number;
		/** The event's version. */
		Version: number;
		/** The event's epoch. */
		Epoch: string;
		/** For how many seconds the node has heard of no leader. Absent while it has one. */
		Stale: number;
		/** Only for the answer of a service to a check: what to send in `Usher-Check` from now on. The service takes its own answers only once. */
		Check: string;
	};
	pathItems: never;
}
export interface operations {
	live: {
		parameters: {
			query?: never;
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	chart: {
		parameters: {
			query?: {
				/** Reads the chart that had this SHA-256, also if the id has another one by now. An event's is in `chart_sha256`. The answer never changes, and caches may keep it for a year. */
				sha256?: string;
				/** `compact` has the same content in a tenth of the bytes: a CompactChart. */
				format?: "usher" | "compact";
			};
			header?: {
				/** The `ETag` of an earlier answer. If nothing has changed since, the answer is 304, without a body. */
				"If-None-Match"?: components["parameters"]["IfNoneMatch"];
			};
			path: {
				chart_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	putChart: {
		parameters: {
			query?: {
				/** What the file must be. Without it, the format is found from the file's content. */
				format?: "usher" | "csv" | "tsv" | "xlsx" | "ods" | "pretix" | "seatsio";
				/** Only tells what it would store. Any node does that, also without a quorum. */
				dry_run?: boolean;
			};
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				chart_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	moveToChart: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				event_id: components["parameters"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	events: {
		parameters: {
			query?: {
				series?: string;
				venue_id?: string;
				/** The first `event_date`. */
				from?: string;
				/** The last `event_date`. */
				to?: string;
				status?: "open" | "cancelled" | "ended";
				/** A part of the name or of the id, in any letter case. */
				q?: string;
				/** How many events a page has. */
				limit?: number;
				/** `next` of the page before. */
				after?: string;
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The `ETag` of an earlier answer. If nothing has changed since, the answer is 304, without a body. */
				"If-None-Match"?: components["parameters"]["IfNoneMatch"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	createEvent: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	event: {
		parameters: {
			query?: {
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The `ETag` of an earlier answer. If nothing has changed since, the answer is 304, without a body. */
				"If-None-Match"?: components["parameters"]["IfNoneMatch"];
			};
			path: {
				event_id: components["parameters"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	changeEvent: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				event_id: components["parameters"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	cancelEvent: {
		parameters: {
			query?: never;
			header?: never;
			path: {
				event_id: components["schemas"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	seatList: {
		parameters: {
			query?: {
				/** Only the seats of this section, without areas. Not for the packed form. */
				section?: string;
				/** Waits until the node has this version of the event, 8 s at most. Then it is 503 `version_not_reached`. */
				min_version?: number;
				/** 1 adds the `version` of each seat and area, for optimistic reservations. Not for the packed form. */
				versions?: 1;
				/** The packed form. */
				format?: "packed";
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The `ETag` of an earlier answer. If nothing has changed since, the answer is 304, without a body. */
				"If-None-Match"?: components["parameters"]["IfNoneMatch"];
			};
			path: {
				event_id: components["parameters"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	block: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				event_id: components["parameters"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	blocks: {
		parameters: {
			query?: never;
			header?: never;
			path: {
				event_id: components["parameters"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	vouchers: {
		parameters: {
			query?: {
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				event_id: components["parameters"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	heat: {
		parameters: {
			query?: {
				/** How many of the hottest seats to name. */
				seats?: number;
			};
			header?: never;
			path: {
				event_id: components["parameters"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	holds: {
		parameters: {
			query?: {
				/** Needed, unless the header `Usher-Holder` or a token names the holder. */
				holder_id?: string;
				event_id?: components["schemas"]["EventID"];
				limit?: number;
				/** `next` of the page before. */
				after?: string;
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	reserve: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
				/** From the waiting room, if the event has one. */
				"Admission-Token"?: components["parameters"]["AdmissionToken"];
				/** The answer to a check, if there was one. It is good for ten minutes, for the same holder and event. */
				"Usher-Check"?: components["parameters"]["CheckAnswer"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	reservation: {
		parameters: {
			query?: {
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				hold_id: components["parameters"]["HoldID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	release: {
		parameters: {
			query?: {
				/** That of the hold; of several events, that of the first. Needed for leases only. */
				fencing_token?: number;
				/** In its place, the tokens of all events: `fencing_tokens[inn:2030-05-01]=3&fencing_tokens[inn:2030-05-02]=5`. */
				fencing_tokens?: {
					[key: string]: number;
				};
			};
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				hold_id: components["parameters"]["HoldID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	extend: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				hold_id: components["parameters"]["HoldID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	fence: {
		parameters: {
			query: {
				/** The hold's `fencing_token`; of several events, that of the first. */
				token: number;
			};
			header?: never;
			path: {
				hold_id: components["parameters"]["HoldID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	bookings: {
		parameters: {
			query?: {
				event_id?: components["schemas"]["EventID"];
				/** Only this holder's bookings: whose booking. */
				holder_id?: components["parameters"]["OfHolder"];
				order_reference?: string;
				email?: string;
				/** Some words of one of the `names`, in any order. */
				name?: string;
				/** A key, a colon, and the value. */
				metadata?: string;
				status?: "booked" | "cancelled";
				/** The length of a page of JSON. */
				limit?: number;
				/** `next` of the page before. */
				after?: string;
				/** Says the same as the header `Accept`. */
				format?: "json" | "ndjson" | "csv";
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	book: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	importBookings: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	booking: {
		parameters: {
			query?: {
				/** Only this holder's bookings: whose booking. */
				holder_id?: components["parameters"]["OfHolder"];
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
			};
			path: {
				booking_id: components["parameters"]["BookingID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	cancelAll: {
		parameters: {
			query?: {
				/** Only this holder's bookings: whose booking. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				booking_id: components["parameters"]["BookingID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	correctOrder: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				booking_id: components["parameters"]["BookingID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	cancel: {
		parameters: {
			query?: {
				/** Only this holder's bookings: whose booking. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				booking_id: components["parameters"]["BookingID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	moveBooking: {
		parameters: {
			query?: {
				/** Only this holder's bookings: whose booking. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				booking_id: components["parameters"]["BookingID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	tickets: {
		parameters: {
			query?: {
				/** Only this holder's bookings: whose booking. */
				holder_id?: components["parameters"]["OfHolder"];
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
			};
			path: {
				booking_id: components["parameters"]["BookingID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	ticketCode: {
		parameters: {
			query?: {
				/** Says the same as the header `Accept`. */
				format?: "svg" | "png";
				/** The most pixels a side of a PNG. */
				size?: number;
			};
			header?: never;
			path: {
				/** The `ticket_id`, or the signed text. */
				ticket: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	ticketKeys: {
		parameters: {
			query?: never;
			header?: never;
			path: {
				event_id: components["parameters"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	guests: {
		parameters: {
			query?: {
				/** Only tickets for these sections and areas, with commas between them: those that a door is for. */
				sections?: string;
				/** The length of a page of JSON. */
				limit?: number;
				/** `next` of the page before. */
				after?: string;
				/** Says the same as the header `Accept`. */
				format?: "json" | "ndjson" | "csv" | "html";
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				event_id: components["parameters"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	checkins: {
		parameters: {
			query?: never;
			header?: never;
			path: {
				event_id: components["parameters"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	checkIn: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	checkin: {
		parameters: {
			query?: {
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				checkin_id: components["parameters"]["CheckinID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	undoCheckin: {
		parameters: {
			query?: {
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				checkin_id: components["parameters"]["CheckinID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	waitlist: {
		parameters: {
			query?: {
				/** Only entries with this status. */
				status?: components["schemas"]["WaitStatus"];
				/** The length of a page. */
				limit?: number;
				/** `next` of the page before. */
				after?: string;
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				event_id: components["parameters"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	joinWaitlist: {
		parameters: {
			query?: never;
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				event_id: components["parameters"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	waitlistEntry: {
		parameters: {
			query?: {
				/** Only this holder's bookings: whose booking. */
				holder_id?: components["parameters"]["OfHolder"];
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
			};
			path: {
				entry_id: components["parameters"]["EntryID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	leaveWaitlist: {
		parameters: {
			query?: {
				/** Only this holder's bookings: whose booking. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				entry_id: components["parameters"]["EntryID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	resale: {
		parameters: {
			query?: {
				/** Only this holder's bookings: whose booking. */
				holder_id?: components["parameters"]["OfHolder"];
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
			};
			path: {
				booking_id: components["parameters"]["BookingID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	giveBack: {
		parameters: {
			query?: {
				/** Only this holder's bookings: whose booking. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				booking_id: components["parameters"]["BookingID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	takeBack: {
		parameters: {
			query?: {
				/** The only seat to take back. */
				seat_id?: string;
				/** The area of the only place to take back. */
				area_id?: string;
				/** Only this holder's bookings: whose booking. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				booking_id: components["parameters"]["BookingID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	joinQueue: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
				/** The answer to a check, if there was one. It is good for ten minutes, for the same holder and event. */
				"Usher-Check"?: components["parameters"]["CheckAnswer"];
			};
			path: {
				/** The event, or any event of a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	queue: {
		parameters: {
			query?: {
				/** Where the buyer goes once admitted, as in `return_url`. */
				return_url?: string;
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				ticket: components["parameters"]["QueueTicket"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	leaveQueue: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				ticket: components["parameters"]["QueueTicket"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	verifyAdmission: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	room: {
		parameters: {
			query?: {
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				/** The event, or any event of a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	setRoom: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				/** The event, or any event of a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	invitations: {
		parameters: {
			query?: {
				/** Instead of an `Accept` header. */
				format?: "json" | "csv";
				/** The length of a page of JSON. */
				limit?: number;
				/** `next` of the page before. */
				after?: string;
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				/** The event, or any event of a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	invite: {
		parameters: {
			query?: {
				/** The `seats` of those invitations for which the body says none. */
				seats?: number;
			};
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				/** The event, or any event of a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	withdrawInvitation: {
		parameters: {
			query?: never;
			header?: {
				/** Makes it safe to repeat the call. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				/** The event, or any event of a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
				/** Case, blanks and dashes do not matter. */
				code: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	draw: {
		parameters: {
			query?: {
				/** How new the answer must be. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				/** The event, or any event of a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	entrants: {
		parameters: {
			query?: never;
			header?: never;
			path: {
				/** The event, or any event of a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	feed: {
		parameters: {
			query?: {
				/** `next` of the last answer. Default: the beginning, and so all bookings. */
				after?: string;
				/** How many changes the answer has at most. */
				limit?: number;
				/** Also list news that is not about one booking. */
				news?: boolean;
				/** How long to wait if nothing has changed yet. 1,000 callers can wait at one time; others get 503 `overloaded`. */
				wait_seconds?: number;
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	paymentNotice: {
		parameters: {
			query?: never;
			header?: never;
			path: {
				/** The payment method that the notice is about. */
				method: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	batch: {
		parameters: {
			query?: never;
			header?: {
				/** Whom the call is made for, as a gateway that knows its callers tells it. If the request names a holder too, it must be the same. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** The answer to a check, if there was one. It is good for ten minutes, for the same holder and event. */
				"Usher-Check"?: components["parameters"]["CheckAnswer"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	keys: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	createKey: {
		parameters: {
			query?: never;
			header?: {
				/** Anything. Needed only on the operations listener. */
				"Usher-Operator"?: components["parameters"]["OperatorThere"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	revokeKey: {
		parameters: {
			query?: never;
			header?: {
				/** Anything. Needed only on the operations listener. */
				"Usher-Operator"?: components["parameters"]["OperatorThere"];
			};
			path: {
				key_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	audit: {
		parameters: {
			query?: {
				/** Only what this key did. */
				key_id?: string;
				/** Only changes with this text in their path, such as an `event_id`. */
				about?: string;
				/** Only later changes. */
				since?: string;
				/** Where to go on: `next` of the page before. */
				after?: string;
				/** How many to list. */
				limit?: number;
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	caller: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	alive: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	ready: {
		parameters: {
			query?: {
				/** Adds `groups`, `nodes` and `warnings`. With any value, or none: `/readyz?verbose`. */
				verbose?: string;
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	metrics: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	doctor: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	backup: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	cluster: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	addNode: {
		parameters: {
			query?: {
				/** Moves votes also in groups that are selling. */
				during_sales?: components["parameters"]["DuringSales"];
			};
			header: {
				/** Anything. */
				"Usher-Operator": components["parameters"]["Operator"];
			};
			path: {
				node_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	drainNode: {
		parameters: {
			query?: {
				/** Moves votes also in groups that are selling. */
				during_sales?: components["parameters"]["DuringSales"];
			};
			header: {
				/** Anything. */
				"Usher-Operator": components["parameters"]["Operator"];
			};
			path: {
				node_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	removeNode: {
		parameters: {
			query?: {
				/** Moves votes also in groups that are selling. */
				during_sales?: components["parameters"]["DuringSales"];
				/** Removes a node that is lost, also if no other can take its votes. */
				force?: boolean;
			};
			header: {
				/** Anything. */
				"Usher-Operator": components["parameters"]["Operator"];
			};
			path: {
				node_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	transferLead: {
		parameters: {
			query?: {
				/** The group that is to have another leader. */
				group?: number;
				/** The node that is to lead nothing any more. */
				from?: string;
				/** The new leader. Default: the node that is furthest. */
				to?: string;
			};
			header: {
				/** Anything. */
				"Usher-Operator": components["parameters"]["Operator"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	spreadLeads: {
		parameters: {
			query?: never;
			header: {
				/** Anything. */
				"Usher-Operator": components["parameters"]["Operator"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	openPayments: {
		parameters: {
			query?: {
				/** `next` of the page before. */
				after?: string;
				limit?: number;
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	endedPayments: {
		parameters: {
			query?: {
				/** `next` of the page before. */
				after?: string;
				limit?: number;
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	endPayment: {
		parameters: {
			query?: never;
			header: {
				/** Anything. */
				"Usher-Operator": components["parameters"]["Operator"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	failedMessages: {
		parameters: {
			query?: {
				/** `next` of the page before. */
				after?: string;
				limit?: number;
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	retryMessages: {
		parameters: {
			query?: never;
			header: {
				/** Anything. */
				"Usher-Operator": components["parameters"]["Operator"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	dropMessages: {
		parameters: {
			query?: never;
			header: {
				/** Anything. */
				"Usher-Operator": components["parameters"]["Operator"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	roomKeys: {
		parameters: {
			query?: never;
			header: {
				/** Anything. */
				"Usher-Operator": components["parameters"]["Operator"];
			};
			path: {
				/** The event, or any event of a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	bookingChanged: {
		parameters: {
			query?: never;
			header: {
				/** The `id` that the change has in the feed. */
				"Webhook-Id": string;
				/** When the message was sent this time, in Unix seconds. Refuse what is older than 5 min. */
				"Webhook-Timestamp": string;
				/** `v1,` and the HMAC-SHA256 of `id.timestamp.body` in base64. While the secret is replaced there are two, with a space between. */
				"Webhook-Signature": string;
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
}
/**
 * @typedef {import('../../types/api').components['schemas']['Problem']} Problem  the answer of a call that failed
 *
 * @typedef {'applied'|'not_applied'|'unknown'} Outcome
 *
 * @typedef {Partial<Omit<Problem, 'outcome'>> & {
 *   code: string,
 *   outcome?: Outcome|null,
 *   retryAfter?: number,
 *   idempotencyKey?: string,
 *   cause?: unknown,
 * }} ErrorFields  what an UsherError is made of
 */
export type Problem = components["schemas"]["Problem"];
export type Outcome = "applied" | "not_applied" | "unknown";
export type ErrorFields = Partial<Omit<Problem, "outcome">> & {
	code: string;
	outcome?: Outcome | null;
	retryAfter?: number;
	idempotencyKey?: string;
	cause?: unknown;
};
declare const ApiError: new (message?: string, options?: ErrorOptions) => Error & Partial<Omit<Problem, "outcome">>;
/**
 * Why a call failed. It has all fields of the API's answer (RFC 9457), and some of its own. `message` is text for developers.
 *
 *     try {
 *       await usher.reserve(wish);
 *     } catch (error) {
 *       if (!(error instanceof UsherError)) throw error; // a mistake in the program
 *       if (error.code === 'seats_unavailable') offer(error.alternatives);
 *       else console.error(error.message, error.help);
 *     }
 *
 * After a failed write, read `outcome` before you tell a person anything.
 */
export declare class UsherError extends ApiError {
	/**
	 * What went wrong, for programs: a code of the API such as `seats_unavailable`, or one of the client's own: `network`, `timeout`,
	 * `bad_answer`, and `http_502` or the like when something else than Usher answered.
	 */
	code: string;
	/** The HTTP status; 0 when no answer arrived. */
	status: number;
	/** Whether the same call may succeed in a moment. The client has tried several times already. */
	retryable: boolean;
	/**
	 * What became of a write; null for reads.
	 *
	 *   - `not_applied`: it had no effect. Another try is a new write;
	 *   - `applied`: it took effect, in spite of the error;
	 *   - `unknown`: not known yet. Repeat the call with the option `idempotencyKey: error.idempotencyKey`: it takes effect at most once, and
	 *     you get its answer.
	 *
	 * @type {Outcome|null}
	 */
	outcome: Outcome | null;
	/** The same sentence for each `code`. */
	title: string;
	/** What happened in this case, for people. */
	detail: string;
	/** The absolute address of the page that explains this `code`, with its cause and the way out; '' if the server named none. */
	help: string;
	/** The seats in the way, and their states. */
	conflicts: {
		seat_id: string;
		status: "available" | "held" | "booked" | "blocked";
		version?: number;
	}[];
	/** Groups of free seats that could be had instead, the nearest first. */
	alternatives: string[][];
	/** Free seats that could replace those that are gone, one by one. */
	suggested: {
		wanted: string;
		got: string;
	}[];
	/** The standing areas that have too few places or have changed. */
	areas: {
		area_id: string;
		left?: number;
		version?: number;
	}[];
	/** What is wrong in a chart, and where. */
	problems: {
		where: string;
		problem: string;
	}[];
	/** For how many milliseconds the server asks to wait before the next try. */
	retryAfter: number;
	/** The key of the failed write, to repeat that write with; '' for reads. */
	idempotencyKey: string;
	/** @param {ErrorFields} p */
	constructor(p: ErrorFields);
}
export type KeptHold = {
	hold_id: string;
	fencing_token?: number;
	/**
	 * instead, if the hold covers several events
	 */
	fencing_tokens?: Record<string, number>;
	/**
	 * when this entry can be deleted, unix milliseconds of this device's clock
	 */
	until: number;
};
/**
 * What the browser stores of a hold: enough to extend, book or release it, and nothing about the buyer.
 *
 * @typedef {object} KeptHold
 * @property {string} hold_id
 * @property {number} [fencing_token]
 * @property {Record<string, number>} [fencing_tokens]  instead, if the hold covers several events
 * @property {number} until  when this entry can be deleted, unix milliseconds of this device's clock
 */
/**
 * A buyer's holds at one event, stored in the browser. All tabs share them, and they outlast a closed tab:
 *
 *     const kept = new KeptHolds({ usher, eventId, onChange: showBasket });
 *     kept.add(await usher.reserve({ event_id: eventId, seat_ids, holder_id }));
 *     const hold = await kept.find(); // from any tab; null once it is booked, released or expired
 *
 * Each hold is an entry of its own, so two tabs never overwrite each other's holds.
 */
export declare class KeptHolds {
	#private;
	/**
	 * @param {object} o
	 * @param {Pick<import('../usher.js').Usher, "base"|"reservation">} o.usher
	 * @param {string} o.eventId
	 * @param {Store} [o.store]         default: the browser's localStorage
	 * @param {() => void} [o.onChange]   called when another tab has added or removed a hold
	 */
	constructor({ usher, eventId, store, onChange }: {
		usher: Pick<Usher, "base" | "reservation">;
		eventId: string;
		store?: Store;
		onChange?: () => void;
	});
	/** Remembers a hold, in all tabs. @param {import('../usher.js').Hold} hold  as `reserve` or `extend` returned it */
	add(hold: Hold): void;
	/** Forgets a hold in all tabs. @param {string} holdId */
	remove(holdId: string): void;
	/** Returns what is stored. @returns {KeptHold[]} the hold that lasts longest first */
	list(): KeptHold[];
	/**
	 * Returns the stored hold that lasts longest and is not over, as the server describes it, with its fencing token; null if there is
	 * none. Deletes the entries of holds that are booked, released or expired.
	 *
	 * @returns {Promise<(KeptHold & import('../usher.js').Hold)|null>}
	 */
	find(): Promise<(KeptHold & Hold) | null>;
	/** Stops listening to other tabs. The stored holds stay. */
	close(): void;
}
export type Store = typeof globalThis extends {
	localStorage: infer S;
} ? S : unknown;
export type Place = components["schemas"]["Place"] & {
	milestone?: "next_1000" | "next_100" | "next_10" | "next";
};
/**
 * @typedef {import('../../types/api').components['schemas']['Place'] & {milestone?: 'next_1000'|'next_100'|'next_10'|'next'}} Place  a buyer's place
 *   in the queue. `milestone` is in messages of the websocket only: one that was just reached
 */
/**
 * One buyer's place in the queue of a waiting room, for a page of your own. It joins, follows and leaves the queue, and shows nothing itself:
 *
 *     const queue = new Queue({ usher, eventId, holderId, onChange: () => show(queue) });
 *     await queue.restore();                          // the place that this browser has already
 *     if (queue.state === 'none') await queue.join();
 *     // later, when queue.state is 'admitted':
 *     await queue.begin();
 *     await usher.reserve({ event_id: eventId, seat_ids, holder_id: holderId }, { admissionToken: queue.token });
 *
 * The ticket is stored in the browser, and all tabs share it: it outlasts a closed tab, and another tab has the same place.
 * Invariant: only the stored ticket is followed, and without a stored ticket nothing is.
 *
 * Its methods do not reject with an UsherError: it is in `error`.
 */
export declare class Queue {
	#private;
	/** The place, as the server told it last; null without one. @type {Place|null} */
	place: Place | null;
	/** The last milestone on the way: `next_1000`, `next_100`, `next_10`, `next`, or ''. */
	milestone: string;
	/** Whether a request is under way that the buyer waits for. */
	busy: boolean;
	/** Why the last request failed; null if it did not. @type {UsherError|null} */
	error: UsherError | null;
	/**
	 * @param {object} o
	 * @param {import('../usher.js').Usher} o.usher
	 * @param {import('./live.js').Live} [o.live]  default: `usher.live()`
	 * @param {string} o.eventId
	 * @param {string} [o.holderId]   whose place it is; absent if the client has a buyer's token, which names them
	 * @param {string} [o.room]       the key under which the place is stored, the same for all events of a series; default: `eventId`
	 * @param {import('./kept.js').Store} [o.store]     default: `localStorage`
	 * @param {string} [o.returnUrl]  where an admitted buyer is sent, if the event's `return_urls` allow it
	 * @param {() => void} o.onChange called after every change of what this object has
	 * @param {number} [o.pollEvery]  how often the place is asked for while there is no websocket, milliseconds; 5,000
	 */
	constructor(o: {
		usher: Usher;
		live?: Live;
		eventId: string;
		holderId?: string;
		room?: string;
		store?: Store;
		returnUrl?: string;
		onChange: () => void;
		pollEvery?: number;
	});
	/** Where the buyer is: `none` → `lobby` → `waiting` → `admitted` → `left` or `expired`. @returns {"none"|Place["state"]} */
	get state(): "none" | Place["state"];
	/** Whether the buyer is in the lobby or in line. */
	get waits(): boolean;
	/** What lets the buyer buy, for the option `admissionToken` of `reserve`; '' while not admitted. */
	get token(): string;
	/** The part of the way done, 0…1: 0 at the first position that was seen, 1 when admitted. */
	get progress(): number;
	/** Continues with the place that the browser has stored, if there is one. */
	restore(): Promise<void>;
	/** Takes a place, or returns to the one that the holder has already. @param {{tier?: string, nights?: string[], invitation?: string}} [wish]  `tier`: the buyer's lane; `nights`: the wanted events of a series, the most wanted first; `invitation`: the code, where only invited people may join */
	join({ tier, nights, invitation }?: {
		tier?: string;
		nights?: string[];
		invitation?: string;
	}): Promise<void>;
	/** Gives up the place, or ends the admission. */
	leave(): Promise<void>;
	/** Begins the session of an admission. Otherwise the time to begin it would run out while the buyer chooses seats. */
	begin(): Promise<void>;
	/** Asks for the place over HTTP, in case the websocket has missed a change. @param {string} [ticket]  default: that of the place */
	ask(ticket?: string): Promise<void>;
	/** Stops following the place. The buyer keeps it. */
	close(): void;
}
export type EventHandlers = {
	/**
	 * the whole map: at first, and again when changes were missed for too long
	 */
	onSnapshot?: (snapshot: Snapshot) => void;
	/**
	 * what has changed since: in order, none missing, none twice
	 */
	onDelta?: (delta: Delta) => void;
	/**
	 * the free places of the standing areas, after each change of them
	 */
	onAreas?: (areas: AreaReport) => void;
	/**
	 * the map is up to date again: after each snapshot, and after each
	 * broken connection
	 */
	onLive?: (live: {
		event_id: string;
		version: number;
	}) => void;
	/**
	 * the connection is gone: the map may be out of date from now on, until `onLive`
	 */
	onStale?: (why: Interruption$1) => void;
	/**
	 * the server has lost the cluster's leader, or found it again
	 */
	onDelayed?: (delay: Delay) => void;
	/**
	 * the server refuses to tell about this event. `onStale` follows
	 */
	onError?: (error: Refusal$1) => void;
	/**
	 * true: `onHeat` is wanted
	 */
	heat?: boolean;
	/**
	 * how contested seats and sections are, at most once a second
	 */
	onHeat?: (heat: HeatReport) => void;
};
export type Snapshot = {
	event_id: string;
	/**
	 * what `version` belongs to: another one after a restore from a backup
	 */
	epoch: string;
	version: number;
	/**
	 * the state of every seat. It is your own copy, and does not change by itself: `onDelta` tells what to change
	 */
	map: PackedMap;
	/**
	 * the free places in each standing area, in the order of the chart
	 */
	areas?: number[];
};
export type Delta = {
	event_id: string;
	/**
	 * the version that you have
	 */
	from: number;
	/**
	 * the version that you have now
	 */
	to: number;
	/**
	 * pairs of a seat's number in the chart and its new state: `STATES` has the names
	 */
	seats: [
		number,
		number
	][];
	/**
	 * pairs of an area's number in the chart and its free places
	 */
	areas?: [
		number,
		number
	][];
};
export type AreaReport = {
	event_id: string;
	/**
	 * the free places in each standing area, in the order of the chart
	 */
	areas: number[];
};
export type Delay = {
	event_id: string;
	/**
	 * false: the data is fresh again
	 */
	delayed: boolean;
	/**
	 * how old the data may be. It gets older until the next call
	 */
	seconds: number;
};
export type HeatReport = {
	event_id: string;
	/**
	 * of each seat, 0 (quiet) to `MAX_CLASS`, in the order of the chart. All watchers share it, so do not change it
	 */
	classes: Uint8Array;
	/**
	 * the same of each section
	 */
	sections: Uint8Array;
	/**
	 * how many connections look at the event
	 */
	viewers: number;
	/**
	 * of what `focus()` named: who else looks there, and how likely one gets it, 0…1. Null
	 * while that is not known
	 */
	focus: {
		viewers: number;
		chance: number;
	} | null;
	/**
	 * the numbers of those with another class than before; null: all may have one
	 */
	changed: {
		seats: number[];
		sections: number[];
	} | null;
};
export type HoldNews = Pick<Hold, "hold_id" | "status" | "server_time"> & {
	expires_at?: string;
	payment?: HoldPayment;
};
export type PlaceNews = Omit<Place, "ticket" | "entrant"> & {
	ticket?: string;
	entrant?: string;
};
type Interruption$1 = Interruption;
type Refusal$1 = Refusal;
export type Watch = {
	close: () => void;
};
export type LiveState = "idle" | "connecting" | "live" | "reconnecting" | "closed";
export type LiveOptions = {
	/**
	 * such as `wss://tickets.example.com/v1/live`
	 */
	url: string;
	/**
	 * default: the runtime's own
	 */
	WebSocket?: typeof globalThis.WebSocket;
	/**
	 * in order of preference
	 */
	protocols?: string[];
	/**
	 * silence, in milliseconds, after which the connection is tested; browsers hide the server's pings
	 */
	idleMs?: number;
	/**
	 * how long such a test, or an attempt to connect, may take, in milliseconds
	 */
	answerMs?: number;
	/**
	 * waits between attempts to connect, in milliseconds: at random up to
	 * `base`, which doubles with each attempt up to `cap`
	 */
	backoff?: {
		base?: number;
		cap?: number;
		random?: () => number;
	};
};
/**
 * One websocket that follows many events, holds and places in queues. `usher.live()` returns it:
 *
 *     const map = usher.live().watchEvent(event_id, { onSnapshot: ({ map }) => draw(map), onDelta: ({ seats }) => repaint(seats) });
 *     const hold = usher.live().watchHold(hold_id, ({ status }) => show(status));
 *     map.close(); // no longer needed
 *
 * It connects when something is watched for the first time. After a broken connection it connects again, as often as it takes, and only
 * fetches what was missed. Watching the same thing twice costs nothing: a later watcher of an event gets the map that is already here.
 */
export declare class Live {
	#private;
	/**
	 * The connection's state now. `onState` tells its changes.
	 *
	 * @type {LiveState}
	 */
	state: LiveState;
	/** @param {LiveOptions} o */
	constructor(o: LiveOptions);
	/**
	 * Follows an event's seats: `onSnapshot` gets the whole map, and `onDelta` each change of it.
	 *
	 *     const watch = usher.live().watchEvent(event_id, {
	 *       onSnapshot: ({ map }) => draw(map.unpack()),
	 *       onDelta: ({ seats }) => seats.forEach(([index, state]) => repaint(index, STATES[state])),
	 *       onStale: () => dim(),
	 *       onLive: () => brighten(),
	 *     });
	 *
	 * @param {string} eventId
	 * @param {EventHandlers} handlers
	 * @returns {Watch}
	 */
	watchEvent(eventId: string, handlers: EventHandlers): Watch;
	/**
	 * Tells the server which seats the buyer looks at. They then count among the viewers in the heat of all others, and `focus` of `onHeat` says
	 * how likely the buyer gets these seats. There is one focus for each event: the next call replaces it.
	 *
	 * @param {string} eventId
	 * @param {{seat_ids?: string[], section?: string}|null} [at]  up to 64 seats, or a section; null: nothing
	 */
	focus(eventId: string, at?: {
		seat_ids?: string[];
		section?: string;
	} | null): void;
	/**
	 * Follows a hold and its payment, also after the hold has ended: a payment may still be under way then.
	 *
	 * @param {string} holdId
	 * @param {(hold: HoldNews) => void} onHold  called at once, and whenever `status`, `expires_at` or `payment` changes
	 * @param {(error: Refusal) => void} [onError]  there is no such hold
	 * @returns {Watch}
	 */
	watchHold(holdId: string, onHold: (hold: HoldNews) => void, onError?: (error: Refusal$1) => void): Watch;
	/**
	 * Follows a party on a waiting list. When its `status` is `offered`, `hold_id` names the seats that are held for it.
	 *
	 * @param {string} entryId
	 * @param {(entry: import('../usher.js').WaitlistEntry) => void} onEntry  called at once, and whenever `status` changes
	 * @param {(error: Refusal) => void} [onError]  there is no such entry
	 * @returns {Watch}
	 */
	watchEntry(entryId: string, onEntry: (entry: WaitlistEntry) => void, onError?: (error: Refusal$1) => void): Watch;
	/**
	 * Follows a place in a queue until the buyer is admitted, and their session until its end. `Queue` does more: it also keeps the place for
	 * the next visit, and asks over HTTP while there is no websocket.
	 *
	 *     const place = await usher.joinQueue(event_id, { holder_id });
	 *     usher.live().watchTicket(place.ticket, ({ state, position }) => show(state, position));
	 *
	 * @param {string} ticket
	 * @param {(place: PlaceNews) => void} onQueue  called at once, and at each change. In the lobby all buyers get the same message, which lacks
	 *   `ticket`, `entrant` and `tier`
	 * @param {(error: Refusal) => void} [onError]  there is no such ticket
	 * @returns {Watch}
	 */
	watchTicket(ticket: string, onQueue: (place: PlaceNews) => void, onError?: (error: Refusal$1) => void): Watch;
	/**
	 * Follows the connection's state: `idle` until something is watched, then `connecting`, `live`, and `reconnecting` after a broken
	 * connection. `closed` is for good.
	 *
	 * @param {(state: LiveState) => void} fn  called at once, and at every change
	 * @returns {() => void} ends that
	 */
	onState(fn: (state: LiveState) => void): () => void;
	/** Closes the connection for good. Nothing that was watched is told any more. `usher.live()` makes another one. */
	close(): void;
}
/**
 * The binary frames of subprotocol usher.v1.bin.
 *
 *     byte 0        1 snapshot, 2 delta
 *     uvarint       id of the subscription that this answers
 *     snapshot:     uvarint version · uvarint N · 16 bytes epoch · ⌈N/4⌉ bytes packed map
 *     delta:        uvarint from · uvarint to · uvarint count · count × uvarint (index − previous − 1)·4 + state
 *                   (previous is −1 before the first, so indexes ascend and never repeat)
 *
 * decodeFrame throws if a frame is shorter or longer than its fields say. The caller then drops the connection, so that it never
 * shows a wrong map.
 */
/**
 * @param {ArrayBuffer|Uint8Array} data
 * @returns {{kind: "snapshot", id: number, version: number, n: number, epoch: string, packed: Uint8Array}
 *         | {kind: "delta", id: number, from: number, to: number, seats: [number, number][]}}
 */
export declare function decodeFrame(data: ArrayBuffer | Uint8Array): {
	kind: "snapshot";
	id: number;
	version: number;
	n: number;
	epoch: string;
	packed: Uint8Array;
} | {
	kind: "delta";
	id: number;
	from: number;
	to: number;
	seats: [
		number,
		number
	][];
};
/**
 * Returns a new random key (a version 4 UUID), for the option `idempotencyKey`. Store it before you send a write that must not happen twice
 * even if the page is reloaded: the same key repeats the same write.
 *
 * `crypto.randomUUID` exists only in secure contexts. A demo at http://192.168.… is not
 * one, so the same 122 random bits are formatted here.
 *
 * @returns {string}
 */
export declare function newKey(): string;
export type Check = {
	kind: "work" | "verifier";
	/**
	 * with `work`: that of ALTCHA
	 */
	challenge?: any;
	/**
	 * with `verifier`: the name of the service, such as `turnstile`
	 */
	verifier?: string;
	/**
	 * what the service's widget needs
	 */
	site_key?: string;
};
export type Api = components["schemas"];
export type Operations = operations;
export type Money = Api["Money"];
export type Chart = Api["Chart"];
export type ChartReport = Api["ChartReport"];
export type EventInfo = Api["Event"];
export type EventRequest = Api["EventSpec"];
export type EventChange = Api["EventChange"];
export type EventsQuery = NonNullable<Operations["events"]["parameters"]["query"]>;
export type SeatList = Api["SeatList"];
export type SeatsChanged = Api["BlockResult"];
export type BlockList = Api["BlockList"];
export type Heat = Api["HeatReport"];
export type Feed = Omit<Api["FeedPage"], "items"> & {
	items: FeedItem[];
};
export type FeedItem = Api["FeedItem"];
export type HoldRequest = Api["HoldRequest"];
export type Wanted = Api["ItemRequest"];
export type Hold = Api["Hold"];
export type HoldItem = Api["HoldItem"];
export type HoldPayment = Api["HoldPayment"];
export type HoldsQuery = NonNullable<Operations["holds"]["parameters"]["query"]>;
export type Fence = Api["Fence"];
export type BookRequest = Api["BookRequest"];
export type Booking = Api["Booking"];
export type Ticket = Api["Ticket"];
export type BookingsQuery = Omit<NonNullable<Operations["bookings"]["parameters"]["query"]>, "format">;
export type OrderChange = Api["OrderChange"];
export type MoveRequest = Api["MoveRequest"];
export type Resale = Api["Resale"];
export type WaitRequest = Api["WaitRequest"];
export type WaitlistEntry = Api["WaitlistEntry"];
export type SignedTicket = Api["SignedTicket"];
export type TicketKey = Api["TicketKey"];
export type CheckinRequest = Api["CheckinRequest"];
export type Checkin = Api["Checkin"];
export type JoinRequest = Api["JoinRequest"];
export type VerifyRequest = Api["VerifyRequest"];
export type VerifiedAdmission = Api["VerifiedAdmission"];
export type Room = Api["Room"];
export type RoomChange = Api["RoomChange"];
export type Draw = Api["Draw"];
export type Caller = Api["Caller"];
export type ClientOptions = {
	/**
	 * where the server is, such as `https://tickets.example.com`; default: the page's own server
	 */
	base?: string;
	/**
	 * the holder for whom all calls are made. They then see and cancel only that holder's bookings
	 */
	holderId?: string;
	/**
	 * proves who makes the calls: a buyer's token, or what returns a fresh one. It is asked
	 * again before the old one ends, and after a refusal. The holder is then the one that the token names
	 */
	token?: string | (() => string | Promise<string>);
	/**
	 * is called when the token has ended and `token` gives no fresh one
	 */
	onTokenEnd?: (error: UsherError) => void;
	/**
	 * returns headers for every call, such as `Authorization`. All calls then go over HTTP
	 */
	headers?: () => Record<string, string>;
	/**
	 * where charts, events and seats are read: the origin of `--api-listen`, or of a cache before it; default: `base`
	 */
	reads?: string;
	/**
	 * how often a call is tried, the first time included; 5
	 */
	attempts?: number;
	/**
	 * milliseconds for each try; 20,000 (a payment may take 10,000)
	 */
	timeout?: number;
	/**
	 * waits between tries, in milliseconds: at random up to `base` (250),
	 * which doubles with each try up to `cap` (8,000)
	 */
	backoff?: {
		base?: number;
		cap?: number;
		random?: () => number;
	};
	/**
	 * shows the widget of the service that tells people from programs, if
	 * the server has one, and returns what it gives. Without a service, the client proves by itself that it is no program
	 */
	check?: (check: Check) => Promise<string>;
	/**
	 * instead of the runtime's own
	 */
	fetch?: typeof fetch;
	/**
	 * the same. Node 20 has none: pass that of the package ws
	 */
	WebSocket?: typeof WebSocket;
};
export type ReadOptions = {
	/**
	 * aborts the call, which then rejects with the signal's reason
	 */
	signal?: AbortSignal;
	/**
	 * instead of the client's
	 */
	attempts?: number;
};
export type WriteOptions = {
	/**
	 * aborts the call, which then rejects with the signal's reason. It may have taken effect
	 */
	signal?: AbortSignal;
	/**
	 * instead of the client's
	 */
	attempts?: number;
	/**
	 * repeats the write that had this key; default: a new one
	 */
	idempotencyKey?: string;
	/**
	 * for `reserve`, if the event has a waiting room: `token` of a `Queue`, `admission_token` of a place
	 */
	admissionToken?: string;
};
export type PackedSeats = {
	/**
	 * for `new PackedMap(n, packed)`
	 */
	packed: Uint8Array;
	version: number;
	/**
	 * what `version` belongs to: another one after a restore from a backup
	 */
	epoch: string;
	/**
	 * for the option `etag` of the next call
	 */
	etag: string;
	/**
	 * for how many seconds the server has had no contact with the cluster's leader, else 0
	 */
	stale: number;
};
export type HeldBy = {
	hold_id: string;
	fencing_token?: number;
	fencing_tokens?: Record<string, number>;
};
export type PendingHold = Partial<Hold> & {
	status: "paying";
	hold_id: string;
};
/**
 * The calls of the API.
 *
 * All of them are asynchronous. A call that fails rejects with an `UsherError`. Before that the client has tried it `attempts` times, if another
 * try could help. All tries of a write have one idempotency key, so it takes effect at most once. A wrong argument is a mistake in the program:
 * nothing is sent, and the call rejects with a `TypeError` that names the argument.
 *
 * The last argument `o` has options of this one call.
 */
export declare class Usher {
	#private;
	/** The server's address, without a slash at its end; '' is the page's own. */
	base: string;
	/** @param {ClientOptions} [o] */
	constructor(o?: ClientOptions);
	/** Where this client reads: the option `reads`, or what the server has told its own page; '' if that is `base`. */
	get reads(): string;
	/**
	 * Returns a chart: the seat map of a venue, with its sections, rows, seats and standing areas.
	 *
	 * @param {string} chartId  `chart_id` of the event
	 * @param {ReadOptions & {sha256?: string}} [o]  with `sha256`, the event's `chart_sha256`, browsers keep the chart for good
	 * @returns {Promise<Chart>}
	 */
	chart(chartId: string, o?: ReadOptions & {
		sha256?: string;
	}): Promise<Chart>;
	/**
	 * Stores a chart. For operators.
	 *
	 * @param {string} chartId
	 * @param {Chart|string} chart  in Usher's own form, or text in the form that `format` names
	 * @param {WriteOptions & {format?: "usher"|"csv"|"pretix"|"seatsio"}} [o]
	 * @returns {Promise<ChartReport>} what was understood; read its `warnings`
	 */
	putChart(chartId: string, chart: Chart | string, o?: WriteOptions & {
		format?: "usher" | "csv" | "pretix" | "seatsio";
	}): Promise<ChartReport>;
	/**
	 * Lists events, by date.
	 *
	 *     let after;
	 *     do {
	 *       const page = await usher.events({ venue_id: 'metalist', after });
	 *       page.items.forEach(show);
	 *       after = page.next;
	 *     } while (after);
	 *
	 * @param {EventsQuery} [query]
	 * @param {ReadOptions} [o]
	 * @returns {Promise<{items: EventInfo[], next?: string}>} `next` is the next page's `after`
	 */
	events(query?: EventsQuery, o?: ReadOptions): Promise<{
		items: EventInfo[];
		next?: string;
	}>;
	/**
	 * Returns an event as it stands, with how many seats are free.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions} [o]
	 * @returns {Promise<EventInfo>}
	 */
	event(eventId: string, o?: ReadOptions): Promise<EventInfo>;
	/**
	 * Puts an event on sale. For operators.
	 *
	 *     await usher.createEvent({
	 *       venue_id: 'metalist', event_date: '2030-05-01', show_time: '19:30', timezone: 'Europe/Kyiv',
	 *       chart_id: 'metalist', prices: { premium: { amount: 12000, currency: 'EUR' } },
	 *     });
	 *
	 * @param {EventRequest} event
	 * @param {WriteOptions} [o]
	 * @returns {Promise<EventInfo>}
	 */
	createEvent(event: EventRequest, o?: WriteOptions): Promise<EventInfo>;
	/**
	 * Changes an event's settings, also while people buy. What is not named stays, and `null` removes. For operators.
	 *
	 *     await usher.changeEvent(event_id, { event_date: '2030-05-08', channels: { fanclub: null } });
	 *
	 * @param {string} eventId
	 * @param {EventChange} change
	 * @param {WriteOptions} [o]
	 * @returns {Promise<EventInfo>}
	 */
	changeEvent(eventId: string, change: EventChange, o?: WriteOptions): Promise<EventInfo>;
	/**
	 * Cancels an event for good, and gives all money back unless `refund` is false. For operators.
	 *
	 * @param {string} eventId
	 * @param {{reason: string, refund?: boolean}} why
	 * @param {WriteOptions} [o]
	 * @returns {Promise<EventInfo>} its `refunds` go on: `event` shows how far they are
	 */
	cancelEvent(eventId: string, why: {
		reason: string;
		refund?: boolean;
	}, o?: WriteOptions): Promise<EventInfo>;
	/**
	 * Returns the states of all seats, two bits each. `PackedMap` reads them. `watchEvent` does the same, and tells every change.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions & {etag?: string, minVersion?: number, format?: "packed"}} [o]  `etag` of an earlier answer: null is returned if nothing has
	 *   changed since; `minVersion`: waits until the event has this version; `format` changes nothing but the URL, so that a page can preload it
	 * @returns {Promise<PackedSeats|null>}
	 */
	seats(eventId: string, o?: ReadOptions & {
		etag?: string;
		minVersion?: number;
		format?: "packed";
	}): Promise<PackedSeats | null>;
	/**
	 * Returns the seats by name, and the standing areas.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions & {section?: string, minVersion?: number, versions?: boolean}} [o]  `section`: only that one, without areas; `minVersion`:
	 *   waits until the event has this version; `versions`: with the version of each seat, for reservations in the mode `optimistic`
	 * @returns {Promise<SeatList>}
	 */
	seatList(eventId: string, o?: ReadOptions & {
		section?: string;
		minVersion?: number;
		versions?: boolean;
	}): Promise<SeatList>;
	/**
	 * Takes seats off sale: all of them, or none if one is held or booked. For operators.
	 *
	 * @param {string} eventId
	 * @param {string[]} seatIds
	 * @param {string} [reason]  `blocks` lists it
	 * @param {WriteOptions} [o]
	 * @returns {Promise<SeatsChanged>}
	 */
	block(eventId: string, seatIds: string[], reason?: string, o?: WriteOptions): Promise<SeatsChanged>;
	/**
	 * Puts blocked seats on sale again. For operators.
	 *
	 * @param {string} eventId
	 * @param {string[]} seatIds
	 * @param {string} [reason]
	 * @param {WriteOptions} [o]
	 * @returns {Promise<SeatsChanged>}
	 */
	unblock(eventId: string, seatIds: string[], reason?: string, o?: WriteOptions): Promise<SeatsChanged>;
	/**
	 * Keeps seats for buyers who know a key, such as a fan club: `reserve` takes it as `channel_key`. To all others they are blocked. For operators.
	 *
	 * @param {string} eventId
	 * @param {string[]} seatIds
	 * @param {{channel: string, channel_key: string, reason?: string}} to
	 * @param {WriteOptions} [o]
	 * @returns {Promise<SeatsChanged>}
	 */
	allot(eventId: string, seatIds: string[], to: {
		channel: string;
		channel_key: string;
		reason?: string;
	}, o?: WriteOptions): Promise<SeatsChanged>;
	/**
	 * Lists the seats that are blocked or kept for a channel. For operators.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions} [o]
	 * @returns {Promise<BlockList>}
	 */
	blocks(eventId: string, o?: ReadOptions): Promise<BlockList>;
	/**
	 * Returns how contested each section is, and the most contested seats. `onHeat` of `watchEvent` tells changes.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions & {seats?: number}} [o]  `seats`: how many, at most 200
	 * @returns {Promise<Heat>}
	 */
	heat(eventId: string, o?: ReadOptions & {
		seats?: number;
	}): Promise<Heat>;
	/**
	 * Holds seats for a few minutes, while their buyer pays: all that was asked for, or nothing.
	 *
	 *     await usher.reserve({ event_id, seat_ids: ['west-1-1-1', 'west-1-1-2'], holder_id });   // these
	 *     await usher.reserve({ event_id, best: { quantity: 4, category: 'premium' }, holder_id }); // the best that are free
	 *     await usher.reserve({ items: [{ event_id: friday, best }, { event_id: saturday, best }], holder_id }); // both nights, or none
	 *     await usher.reserve({ event_id, best: { quantity: 2, ticket_types: { child: 1 } }, voucher: 'SUMMER', holder_id }); // `amount` is what it costs
	 *
	 * If seats are gone it rejects with the code `seats_unavailable`: `error.conflicts` says which, and `error.alternatives` has others.
	 *
	 * @param {HoldRequest} reservation
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Hold>} run its countdown from `server_time` to `expires_at`: the device's clock may be wrong
	 */
	reserve(reservation: HoldRequest, o?: WriteOptions): Promise<Hold>;
	/**
	 * Returns a hold, until 24 hours after it ended.
	 *
	 * @param {string} holdId
	 * @param {ReadOptions} [o]
	 * @returns {Promise<Hold>}
	 */
	reservation(holdId: string, o?: ReadOptions): Promise<Hold>;
	/**
	 * Lists the holds that a holder has now, so that a buyer finds them again on another device.
	 *
	 * @param {HoldsQuery} [query]  with `holder_id`, unless the client's token or `holderId` names the holder
	 * @param {ReadOptions} [o]
	 * @returns {Promise<{items: Hold[], next?: string}>} `next` is the next page's `after`
	 */
	holds(query?: HoldsQuery, o?: ReadOptions): Promise<{
		items: Hold[];
		next?: string;
	}>;
	/**
	 * Checks that the holder still has the seats, for another system that acts for them, such as a door or a printer. If not, it rejects with the code
	 * `stale_fencing_token` or `hold_expired`.
	 *
	 * @param {string} holdId
	 * @param {number} token  `fencing_token` of the hold
	 * @param {ReadOptions} [o]
	 * @returns {Promise<Fence>}
	 */
	fence(holdId: string, token: number, o?: ReadOptions): Promise<Fence>;
	/**
	 * Makes a hold last `ttlSeconds` from now.
	 *
	 * @param {HeldBy} hold  as `reserve` answered it
	 * @param {number} ttlSeconds  at most 3,600; for who runs sales 45 days
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Hold>}
	 */
	extend(hold: HeldBy, ttlSeconds: number, o?: WriteOptions): Promise<Hold>;
	/**
	 * Gives the seats of a hold back. To release it twice is no error.
	 *
	 * @param {HeldBy} hold  as `reserve` answered it
	 * @param {WriteOptions} [o]
	 * @returns {Promise<null>}
	 */
	release(hold: HeldBy, o?: WriteOptions): Promise<null>;
	/**
	 * Pays a hold and books its seats.
	 *
	 *     const answer = await usher.book({ hold_id: hold.hold_id, payment: { method: 'stripe', payment_method: 'pm_…' } });
	 *     if (answer.status === 'paying') usher.live().watchHold(answer.hold_id, follow); // the payment goes on
	 *     else showTickets(answer.tickets);
	 *
	 * If the provider takes long, or the buyer has to do something first, the answer is the hold, with `status: "paying"` and perhaps `payment.next`.
	 *
	 * A failed payment (`payment_failed`) is not tried again: no money was taken, the hold stands, and the buyer decides whether to pay again. After
	 * `payment_declined` the seats are on sale again, unless the error has `still_held`.
	 *
	 * @param {BookRequest} order  with the hold's `fencing_token` if its `mode` is `lease`. It can have the shop's `order_reference`, `names`, `email` and `metadata`
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Booking|PendingHold>}
	 */
	book(order: BookRequest, o?: WriteOptions): Promise<Booking | PendingHold>;
	/**
	 * Returns a booking.
	 *
	 * @param {string} bookingId
	 * @param {ReadOptions & {holderId?: string}} [o]  `holderId`: only if it is theirs
	 * @returns {Promise<Booking>}
	 */
	booking(bookingId: string, o?: ReadOptions & {
		holderId?: string;
	}): Promise<Booking>;
	/**
	 * Cancels a booking, or a part of it. The money goes back by itself.
	 *
	 * @param {string} bookingId
	 * @param {WriteOptions & {seatIds?: string[], areas?: {area_id: string, quantity: number}[], holderId?: string}} [o]  `seatIds`, `areas`: only these;
	 *   `holderId`: only if the booking is theirs
	 * @returns {Promise<Booking>} with what is left of it
	 */
	cancel(bookingId: string, o?: WriteOptions & {
		seatIds?: string[];
		areas?: {
			area_id: string;
			quantity: number;
		}[];
		holderId?: string;
	}): Promise<Booking>;
	/**
	 * Corrects what the shop has said of an order. What is not named stays, and `null` removes. For operators.
	 *
	 * @param {string} bookingId
	 * @param {OrderChange} change
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Booking>}
	 */
	changeOrder(bookingId: string, change: OrderChange, o?: WriteOptions): Promise<Booking>;
	/**
	 * Gives a booking other seats, all or none. For operators.
	 *
	 *     await usher.move(booking_id, { seats: { 'A-1': 'C-7' }, payment: { method: 'sandbox' } });
	 *
	 * If they cost more and there is no `payment`, it rejects with the code `payment_required`, and `error.amount` is the difference. If they cost
	 * less, the difference goes back.
	 *
	 * @param {string} bookingId
	 * @param {MoveRequest} to
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Booking & {pending?: true}>} with `pending` the payment goes on, and the booking still has its old seats
	 */
	move(bookingId: string, to: MoveRequest, o?: WriteOptions): Promise<Booking & {
		pending?: true;
	}>;
	/**
	 * Lists the bookings of an event or of a holder.
	 *
	 * @param {BookingsQuery} query  with `event_id` or `holder_id`
	 * @param {ReadOptions} [o]
	 * @returns {Promise<{items: Booking[], next?: string}>} `next` is the next page's `after`
	 */
	bookings(query: BookingsQuery, o?: ReadOptions): Promise<{
		items: Booking[];
		next?: string;
	}>;
	/**
	 * Returns what has changed of all bookings, oldest first. For operators. Keep `next`, and pass it as `after` next time.
	 *
	 * @param {{after?: string, limit?: number, wait_seconds?: number}} [query]  `wait_seconds`: how long to wait if there is nothing new. It must be
	 *   shorter than the client's `timeout`
	 * @param {ReadOptions} [o]
	 * @returns {Promise<Feed>}
	 */
	feed(query?: {
		after?: string;
		limit?: number;
		wait_seconds?: number;
	}, o?: ReadOptions): Promise<Feed>;
	/**
	 * Puts a party on the waiting list of an event that has no seats for it. When some come back, they are held for the party.
	 *
	 *     const entry = await usher.joinWaitlist(event_id, { quantity: 2, holder_id });
	 *     usher.live().watchEntry(entry.entry_id, ({ status, hold_id }) => status === 'offered' && offer(hold_id));
	 *
	 * If there are seats that suit, it rejects with the code `seats_left`.
	 *
	 * @param {string} eventId
	 * @param {WaitRequest} party
	 * @param {WriteOptions} [o]
	 * @returns {Promise<WaitlistEntry>}
	 */
	joinWaitlist(eventId: string, party: WaitRequest, o?: WriteOptions): Promise<WaitlistEntry>;
	/**
	 * Returns a party's entry of a waiting list.
	 *
	 * @param {string} entryId
	 * @param {ReadOptions & {holderId?: string}} [o]  `holderId`: only if it is theirs
	 * @returns {Promise<WaitlistEntry>}
	 */
	waitlistEntry(entryId: string, o?: ReadOptions & {
		holderId?: string;
	}): Promise<WaitlistEntry>;
	/**
	 * Takes a party off the waiting list. Seats that it was offered go to the next one.
	 *
	 * @param {string} entryId
	 * @param {WriteOptions & {holderId?: string}} [o]  `holderId`: only if it is theirs
	 * @returns {Promise<null>}
	 */
	leaveWaitlist(entryId: string, o?: WriteOptions & {
		holderId?: string;
	}): Promise<null>;
	/**
	 * Gives the tickets of a booking back for resale. The money for a seat goes back when somebody else has bought it.
	 *
	 * @param {string} bookingId
	 * @param {WriteOptions & {seatIds?: string[], areas?: {area_id: string, quantity: number}[], holderId?: string}} [o]  as for `cancel`
	 * @returns {Promise<Resale>}
	 */
	giveBack(bookingId: string, o?: WriteOptions & {
		seatIds?: string[];
		areas?: {
			area_id: string;
			quantity: number;
		}[];
		holderId?: string;
	}): Promise<Resale>;
	/**
	 * Returns what was given back of a booking, and what has become of it.
	 *
	 * @param {string} bookingId
	 * @param {ReadOptions & {holderId?: string}} [o]  `holderId`: only if it is theirs
	 * @returns {Promise<Resale>}
	 */
	resale(bookingId: string, o?: ReadOptions & {
		holderId?: string;
	}): Promise<Resale>;
	/**
	 * Takes back what was given back for resale, as long as nobody holds it.
	 *
	 * @param {string} bookingId
	 * @param {WriteOptions & {seatId?: string, areaId?: string, holderId?: string}} [o]  `seatId`, `areaId`: only this seat, or one place there
	 * @returns {Promise<Resale>}
	 */
	takeBack(bookingId: string, o?: WriteOptions & {
		seatId?: string;
		areaId?: string;
		holderId?: string;
	}): Promise<Resale>;
	/**
	 * Returns the tickets of a booking. `ticket` is the signed text for the code: `/v1/tickets/{ticket}/code` is its picture.
	 *
	 * @param {string} bookingId
	 * @param {ReadOptions & {holderId?: string}} [o]  `holderId`: only if it is theirs
	 * @returns {Promise<{items: SignedTicket[]}>}
	 */
	tickets(bookingId: string, o?: ReadOptions & {
		holderId?: string;
	}): Promise<{
		items: SignedTicket[];
	}>;
	/**
	 * Returns the public keys with which a scanner checks an event's tickets without a network.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions} [o]
	 * @returns {Promise<{keys: TicketKey[]}>}
	 */
	ticketKeys(eventId: string, o?: ReadOptions): Promise<{
		keys: TicketKey[];
	}>;
	/**
	 * Lets somebody in with a ticket. For the door. A second time it rejects with the code `already_checked_in`: `error.checked_in_at` and
	 * `error.door` say when and where.
	 *
	 * @param {CheckinRequest} scan
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Checkin>}
	 */
	checkIn(scan: CheckinRequest, o?: WriteOptions): Promise<Checkin>;
	/**
	 * Undoes a check-in, so that its ticket can be used again. For the door.
	 *
	 * @param {string} checkinId
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Checkin>}
	 */
	undoCheckIn(checkinId: string, o?: WriteOptions): Promise<Checkin>;
	/**
	 * Takes a place in the queue of a waiting room. Whoever has a place already gets the same one again.
	 *
	 *     const place = await usher.joinQueue(event_id, { holder_id });
	 *     const watch = usher.live().watchTicket(place.ticket, ({ state, position, admission_token }) => {
	 *       if (state !== 'admitted') return show(position);
	 *       watch.close();
	 *       shop(admission_token); // the option admissionToken of reserve
	 *     });
	 *
	 * `Queue` does this, and also keeps the place for the next visit.
	 *
	 * @param {string} eventId
	 * @param {JoinRequest} who
	 * @param {WriteOptions} [o]
	 * @returns {Promise<import('./client/queue.js').Place>}
	 */
	joinQueue(eventId: string, who: JoinRequest, o?: WriteOptions): Promise<Place>;
	/**
	 * Returns a place in the queue.
	 *
	 * @param {string} ticket  of the place
	 * @param {ReadOptions & {returnUrl?: string}} [o]  `returnUrl`: an admitted place then has `redirect_url`, which leads there with its token
	 * @returns {Promise<import('./client/queue.js').Place>}
	 */
	queue(ticket: string, o?: ReadOptions & {
		returnUrl?: string;
	}): Promise<Place>;
	/**
	 * Gives up a place in the queue, or ends the session of an admitted buyer. To leave twice is no error.
	 *
	 * @param {string} ticket  of the place
	 * @param {WriteOptions} [o]
	 * @returns {Promise<null>}
	 */
	leaveQueue(ticket: string, o?: WriteOptions): Promise<null>;
	/**
	 * Checks an admission, for a shop of your own behind the waiting room. If it is not good, it rejects with a code such as `admission_expired`.
	 *
	 * @param {VerifyRequest} shown  with `start`, the buyer's session begins
	 * @param {WriteOptions} [o]
	 * @returns {Promise<VerifiedAdmission>}
	 */
	verifyAdmission(shown: VerifyRequest, o?: WriteOptions): Promise<VerifiedAdmission>;
	/**
	 * Returns the figures and settings of a waiting room. For operators.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions} [o]
	 * @returns {Promise<Room>}
	 */
	room(eventId: string, o?: ReadOptions): Promise<Room>;
	/**
	 * Changes the settings of a waiting room. For operators.
	 *
	 *     await usher.setRoom(event_id, { state: 'paused', reason: 'The shop will be back in a minute.' });
	 *
	 * @param {string} eventId
	 * @param {RoomChange} change
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Room>}
	 */
	setRoom(eventId: string, change: RoomChange, o?: WriteOptions): Promise<Room>;
	/**
	 * Returns what is public about the draw: `commitment` from the beginning, `seed` once it is done.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions} [o]
	 * @returns {Promise<Draw>}
	 */
	draw(eventId: string, o?: ReadOptions): Promise<Draw>;
	/**
	 * Returns whom the server takes the client for: what its token or key allows, and until when. `trusted` callers may do everything, without one.
	 *
	 * @param {ReadOptions} [o]
	 * @returns {Promise<Caller>}
	 */
	caller(o?: ReadOptions): Promise<Caller>;
	/**
	 * Returns this client's websocket, which follows events, holds and queues. It opens when something is watched for the first time. While it is open
	 * it also carries this client's calls.
	 *
	 * @returns {Live}
	 */
	live(): Live;
}

export {};

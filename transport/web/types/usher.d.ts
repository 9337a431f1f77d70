// Made by `.ci/run generate`. Do not edit.

/**
 * The names of the seat states, indexed by the numbers used in maps and deltas: `STATES[map.get(i)]` is `'held'`.
 *
 * @type {readonly SeatState[]}
 */
export declare const STATES: readonly SeatState[];
/** The state of a free seat. */
export declare const AVAILABLE = 0;
/** The state of a held seat. */
export declare const HELD = 1;
/** The state of a sold seat. */
export declare const BOOKED = 2;
/** The state of a seat that is not for sale, or is reserved for a channel. */
export declare const BLOCKED = 3;
export type SeatState = "available" | "held" | "booked" | "blocked";
/**
 * The states of all seats of an event. Seats are numbered from 0 in chart order: section by section, row by row.
 *
 *     const chart = await usher.chart(event.chart_id);
 *     const seats = chart.sections.flatMap((section) => section.rows).flatMap((row) => row.seats);
 *     const { packed } = await usher.seats(event.event_id);
 *     const map = new PackedMap(seats.length, packed);
 *     seats.forEach((seat, i) => draw(seat, STATES[map.get(i)]));
 *
 * It uses two bits per seat: seat i is in byte ⌊i/4⌋, from bit 2·(i mod 4) up. Invariant: bytes.length === ⌈n/4⌉, and the unused bits
 * of the last byte are zero.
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
	/** Changes the state of a seat, as reported by `onDelta`. @param {number} i @param {number} state  0…3 */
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
 * The heat of an event's seats and sections, built from the websocket's `heat` frames: the first has all classes, and later ones only
 * changes. You need this only if you manage the websocket yourself; otherwise use `onHeat` of `watchEvent`.
 */
export declare class HeatMap {
	/** Whether a message with all classes has arrived. Changes are ignored before that. */
	known: boolean;
	/** The class of each seat in chart order, 0…MAX_CLASS. Has one entry too many if the number of seats is odd. */
	classes: Uint8Array<ArrayBuffer>;
	/** The class of each section in chart order. */
	sections: Uint8Array<ArrayBuffer>;
	/** The number of connections viewing the event. */
	viewers: number;
	/** @type {{viewers: number, chance: number}|null} the heat of this connection's focus; null if not known yet */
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
export interface components {
	schemas: {
		/** The event id: `venue_id:event_date[:show_time]`, then any `id_suffix` after `_`, and any `space` after `~`. */
		EventID: string;
		/** Money */
		Money: {
			/** In the currency's minor units. */
			amount: number;
			/** A three-letter ISO 4217 code, such as `EUR`. */
			currency: string;
		};
		/**
		 * Responses with status 400 or above are `application/problem+json` (RFC 9457). Branch on `code` in your application, and show
		 * `detail` to people. Each operation lists its own codes, but not those that any request can return. A 503 includes a
		 * `Retry-After` header, in seconds. For writes, `outcome` says whether the write took effect:
		 *
		 * | `outcome` | the write | what to do |
		 * |---|---|---|
		 * | `not_applied` | had no effect | |
		 * | `unknown` | may have taken effect, in whole or in part: its result was lost, a later step of it failed, or the error is a 500 | retry it on any node with the same `Idempotency-Key`. A node that is waiting for a leader retries the write itself |
		 * | `applied` | took effect, but the response could not be made, or this is a retry that its own effect has made impossible | read the result, or retry with the same `Idempotency-Key` |
		 */
		Problem: {
			/** @constant */
			type: "about:blank";
			/** A short summary, fixed for each `code`. It is the phrase of the HTTP status if the code says no more than that. Other codes have a more specific title than RFC 9457 recommends for `about:blank`. */
			title: string;
			status: number;
			/** A human-readable explanation. */
			detail: string;
			/** One of the codes below. */
			code: string;
			/** A link to this error's entry on this page. */
			help?: string;
			/** Whether the same request may succeed if retried shortly. */
			retryable: boolean;
			/**
			 * For writes: whether the write took effect.
			 */
			outcome?: "not_applied" | "unknown" | "applied";
			/**
			 * The rejection is final: no attempt of the request has taken effect or will. To try again, use a new `Idempotency-Key`.
			 * @constant
			 */
			remembered?: true;
			/** The invalid field, parameter or header. */
			field?: string;
			/**
			 * Tells apart some causes of one `code`, so that an application need not read `detail`. Later releases may add values. With
			 * `starting`, `old_nodes` means that the request must wait for an upgrade. With `bad_request`, a change of a booking can get
			 * `nothing_changes`, `seat_twice`, `not_of_booking`, `listed_for_resale`, `type_not_offered`, `other_currency`, `not_a_stay`,
			 * `not_a_span`, `too_many_nights` and `too_many_tickets`, or `splits_table` and `night_over`, which `override` lifts. It also lifts
			 * `drops_settings` and `releases_early`, of a change of an event. A code can be `guessable`, and a stay can have a `missing_night`.
			 * Settings and details can get `settings_too_long`, `ends_too_early`, `in_the_past`, `key_in_use`, `not_an_email` and `not_a_url`.
			 */
			subcode?: string;
			/** The maximum body size in bytes, the maximum number of seats and places per holder or with a voucher, or the limit of a quota. */
			limit?: number;
			/** The conflicting event. With `ticket_foreign`: the ticket's own, if the caller may see it. */
			event_id?: components["schemas"]["EventID"];
			/** For a span: the events that are in the way, by date. */
			event_ids?: components["schemas"]["EventID"][];
			/** That event's version. */
			version?: number;
			/** The conflicting seats. */
			conflicts?: {
				seat_id: string;
				status: "available" | "held" | "booked" | "blocked";
				/** With `version_conflict`: the version at the seat's last change. */
				version?: number;
			}[];
			/** The conflicting standing areas. */
			areas?: {
				area_id: string;
				/** With `seats_unavailable`: how many places are free. */
				left?: number;
				/** With `version_conflict`: the version at the area's last change. */
				version?: number;
			}[];
			/** Groups of the same number of adjacent seats in the same category, nearest first. They are not held for you. */
			alternatives?: string[][];
			/** With `"accept":"suggest"`: a free substitute for each unavailable seat. */
			suggested?: {
				wanted: string;
				got: string;
			}[];
			/** The seats that are not in the chart, that would be left isolated, or that are needed to complete a table. */
			seat_ids?: string[];
			/** With `limit_exceeded`: how many seats and places the holder already has. */
			has?: number;
			/** With `limit_exceeded`: `limit` and `has` count only this product. */
			product?: string;
			/** With `limit_exceeded`: `limit` and `has` count all events of the waiting room. */
			all_nights?: boolean;
			/** With `places_promised`: how many places the request could have taken from general sale. */
			available?: number;
			/** With `limit_exceeded`: the limit is on what a buyer's token may hold at a time, so booked seats do not count. */
			at_a_time?: boolean;
			/** With `not_extendable`: when the hold expires. */
			expires_at?: string;
			/** With `not_extendable`: how long the hold may last in all. Absent for a waiting list offer. */
			max_hold_seconds?: number;
			/** With `quota_exceeded`: the name of the quota. */
			quota?: string;
			/** With `quota_exceeded`: what would count against the quota with this request. With `has_dependents`: how many there are. */
			total?: number;
			/** With `has_dependents`: the newest 1,000 of them, newest first. */
			dependents?: components["schemas"]["Dependent"][];
			/** With `claim_size`: how many seats and places were requested. */
			quantity?: number;
			/** With `claim_size`: the minimum per claim. */
			min_per_claim?: number;
			/** With `claim_size`: the maximum per claim. */
			max_per_claim?: number;
			/** With `already_waiting`: the holder's waiting list entry. */
			entry_id?: string;
			/** With `payment_declined`: whether the seats are still held, so that the buyer can try again. */
			still_held?: boolean;
			/** With `payment_declined`: the reason, if the buyer can act on it. */
			decline_code?: string;
			/** With `tickets_missing`: the ticket type that cannot be sold on its own. With `ticket_type_sold_out` or `ticket_type_not_on_sale`: the one that is unavailable. */
			ticket_type?: string;
			/** With `ticket_type_sold_out`: how many more tickets of the type can be had. */
			left?: number;
			/** With `out_of_stock`: how many units are left of each item that is short. */
			counts_left?: components["schemas"]["Counts"];
			/** With `count_changed`: what is on hand now. */
			on_hand?: components["schemas"]["Counts"];
			/** With `ticket_type_not_on_sale`: when the type goes on sale. */
			from?: string;
			/** With `ticket_type_not_on_sale`: when its sale ended. */
			until?: string;
			/** With `tickets_missing`: the ticket types, one of which is required. Absent if any type that can be sold on its own qualifies. */
			needs?: string[];
			/** With `tickets_missing`: how many tickets of the type each required ticket allows. Absent if there is no limit. */
			per_needed?: number;
			/** With `event_cancelled`: the human-readable reason. With `ticket_ended`: why a season pass does not admit. */
			reason?: string;
			/** With `not_on_sale`: true if the sale has ended, absent if it has not begun. */
			sale_over?: boolean;
			/** When the sale ended. */
			offsale_at?: string;
			/** With `payment_required`: the price difference. With `prices_changed`: what the changed hold would cost. */
			amount?: components["schemas"]["Money"];
			/** With `amount_mismatch`: the amount of the payment. */
			paid?: components["schemas"]["Money"];
			/** The amount due for the seats. */
			due?: components["schemas"]["Money"];
			/** With `ticket_invalid` or `ticket_ended`: the ticket is genuine, but a restore has lost its sale, or the move or reissue that made it. */
			lost?: boolean;
			/** With `already_booked` for a payment: the booking that is already paid. */
			booking_id?: string;
			/** With `already_checked_in`: the ticket's existing check-in. */
			checkin_id?: string;
			/** When the ticket was checked in. */
			checked_in_at?: string;
			/** Where the ticket was checked in. */
			door?: string;
			/** With `bad_chart`: the errors, at most 10,000. */
			problems?: {
				/** A line, a cell or a field. */
				where: string;
				problem: string;
			}[];
			/** For a spreadsheet: what must be settled before it can be imported, at most 100. With `bad_chart`, the only question is for the charset. */
			questions?: {
				/** A line, or a sheet and a row. */
				where: string;
				problem: string;
				/** The parameter that answers it, such as `column` or `status`. `charset` is a parameter of the `Content-Type`, and the others are in the query. Absent if the file must be changed. */
				option?: string;
				/** The header or value that this parameter must map. */
				key?: string;
				/** What `key` can be mapped to, separated by vertical bars. `FIELD`, `AREA` and `EVENT` stand for any of their kind. */
				choices?: string;
			}[];
			/** With `questions`: how the file's columns were read. */
			columns?: components["schemas"]["FileColumn"][];
			/** With `columns`, for a workbook: the sheet that was read. */
			sheet?: string;
			/** With `sheet`: all sheets of the workbook. */
			sheets?: string[];
			/** The total number of errors, if `problems` is grouped or truncated. */
			problems_total?: number;
			/** With `bad_chart`, for a spreadsheet: how it was interpreted. */
			read_as?: components["schemas"]["ChartReadAs"];
			/** With status 500: the request id, under which the server's log has the details. */
			id?: string;
			/** With `check_required`: the challenge to solve. */
			check?: components["schemas"]["Check"];
		};
		/** A challenge that a buyer solves to pass bot protection. The JavaScript client solves `work` challenges automatically. */
		Check: {
			/**
			 * Proof of work in the browser, or a third-party verification widget.
			 */
			kind: "work" | "verifier";
			/** With `work`: an ALTCHA version 2 challenge. Respond with `{"challenge":…,"solution":…}` in Base64. */
			challenge?: {
				[key: string]: unknown;
			};
			/** With `verifier`: the name of the service, such as `turnstile`. Respond with the token that its widget produces. */
			verifier?: string;
			/** The value needed to set up the widget. */
			site_key?: string;
			/** The action to give the widget, if the server requires one. */
			action?: string;
		};
		ChartPage: {
			items: components["schemas"]["ListedChart"][];
			/** Pass this as `after` to get the next page. Absent on the last page. */
			next?: string;
		};
		ListedChart: {
			chart_id: string;
			/** Absent if the chart has none. */
			name?: string;
			seats: number;
			/** Places in areas. */
			standing: number;
			sections: number;
			categories: number;
			areas: number;
			/** Of the current version. An event whose `chart_sha256` differs is on an earlier one. */
			sha256: string;
			/** How many of the caller's events are on any version. They prevent its deletion. */
			events: number;
		};
		ChartVersionPage: {
			items: components["schemas"]["ChartVersion"][];
			/** Pass this as `after` to get the next page. Absent on the last page. */
			next?: string;
		};
		ChartVersion: {
			sha256: string;
			/** Empty if the chart has none. */
			name: string;
			seats: number;
			/** Places in areas. */
			standing: number;
			/** New events get this version. */
			current: boolean;
			/** Absent if it was stored before cluster version 16. */
			stored_at?: string;
			/** How many of the caller's events are on this version. */
			events: number;
		};
		/** What moving an event to an uploaded chart would do now. Seats are matched by `seat_id`, and quotas are not checked. Each list has at most 5,000 entries. */
		EventMovePreview: {
			event_id: string;
			/** If false, `problem` says why. */
			possible: boolean;
			added_seats: number;
			removed_seats: number;
			/** Seats that the chart lacks, and that are held, booked or listed for resale. */
			conflicts: {
				seat_id: string;
				status: "available" | "held" | "booked" | "blocked";
			}[];
			/** Areas that the chart lacks, or that are too small for the places that are held and booked. */
			areas: {
				area_id: string;
				/** How many places are free now. */
				left: number;
			}[];
			/** The ids of held, booked and listed seats whose section, row or number would change. Tickets that are already printed show the old ones. */
			relabeled: string[];
			/** The move would lose blocks, allotments, prices or limits, which `warnings` names. It needs `renamed`, `renamed_categories` or `override`. */
			needs_override?: boolean;
			/** Those of the move, such as a category without a price. */
			warnings: components["schemas"]["Warning"][];
			/** The error that the move would get. With `conflicts` or `areas`, its code is `seats_unavailable`. */
			problem?: {
				code: string;
				detail: string;
			};
		};
		/** What a move to another chart would do. A renamed seat is neither added nor removed. */
		ChartMovePreview: {
			/** Of the new chart. */
			seats: number;
			/** Places in its areas, with the event's adjustments. */
			standing: number;
			added_seats: number;
			removed_seats: number;
			/** The move would lose blocks, allotments, prices or limits, which `warnings` names. It needs `renamed`, `renamed_categories` or `override`. */
			needs_override?: boolean;
			/** The present ids of held, booked and listed seats whose section, row or number would change. Absent if there are none. */
			relabeled?: string[];
		};
		ChartMove: {
			/** The new chart. */
			chart_id: string;
			/** One of its versions. Defaults to the current one. */
			chart_sha256?: string;
			/** Maps old seat and area ids to new ones. */
			renamed?: {
				[key: string]: string;
			};
			/** Maps names of categories of the event's chart to names in the new chart, each to a different one. The new name gets the old one's price and its prices for ticket types and channels, in place of any that it had. Two categories can swap names. An entry in `prices` overrides only the base price. At most 256 categories can be merged into others at a time. */
			renamed_categories?: {
				[key: string]: string;
			};
			/** Prices for categories of the new chart. Other categories keep their prices. */
			prices?: {
				[key: string]: components["schemas"]["Money"];
			};
			/**
			 * Accepts the loss of blocks, allotments, prices and limits, and lets the new chart remove places that the waiting room has promised.
			 * @default false
			 */
			override?: boolean;
			/** The expected `settings_version`. If it does not match, nothing changes and the response is 409 `settings_changed`. */
			if_version?: number;
			/**
			 * Changes nothing. The response is the error that the move would get now, or the unchanged event with `chart_move` and `warnings`. Quotas are not checked.
			 * @default false
			 */
			dry_run?: boolean;
		};
		/**
		 * Usher's native chart format. A chart has at least one seat or area, and at most 1,000,000 seats. The order of its sections,
		 * rows and seats determines the order in packed maps and live updates.
		 *
		 * Names are at most 128 characters. On upload, section, row and seat names can also be numbers: 14 becomes `"14"`.
		 *
		 * A chart can include floors and seat views, and drawings.
		 */
		Chart: {
			name?: string;
			/** Price levels. */
			categories?: components["schemas"]["ChartCategory"][];
			sections?: components["schemas"]["ChartSection"][];
			/** Standing areas. */
			areas?: components["schemas"]["ChartArea"][];
			/** What the audience faces, such as the stage. `best` prefers seats near the first focal point. */
			focal_points?: {
				x: number;
				y: number;
			}[];
			/** At most 20,000. They are painted in this order, under the seats. */
			drawings?: components["schemas"]["ChartDrawing"][];
		};
		/**
		 * Something on the seat map that is not sold. Lengths are in the unit of the seats' coordinates. Each kind has
		 * its own fields. Where a color, a stroke width or a text size is absent, the map's theme decides.
		 */
		ChartDrawing: {
			kind: "rect" | "ellipse" | "polygon" | "line" | "text" | "icon" | "image";
			/**
			 * What a rect, an ellipse or a polygon stands for.
			 */
			role?: "stage" | "pitch" | "table" | "section" | "area";
			/** Defaults to the floor of its section or area, otherwise to every floor. */
			floor?: string;
			/** The `name` of a section, for the roles `section` and `table`. */
			section?: string;
			/** The `name` of a row, for the role `table`. */
			row?: string;
			/** For the role `area`. */
			area_id?: string;
			/** The position of its center. */
			x?: number;
			y?: number;
			width?: number;
			height?: number;
			/** Degrees clockwise about the center. */
			rotation?: number;
			corner_radius?: number;
			/** The corners of a polygon or a line. At most 200,000 in a chart. */
			points?: {
				x: number;
				y: number;
			}[];
			/** A CSS color: `#fa0`, `#0072b2`, `orange`. Responses use the form `#rrggbb`. */
			fill?: string;
			/** The color of the border or line. */
			stroke?: string;
			stroke_width?: number;
			/** Absent when 1. */
			opacity?: number;
			/** One line of at most 128 characters. In a shape, it is centered. */
			text?: string;
			/** The font size. */
			text_size?: number;
			text_color?: string;
			icon?: "stage" | "entrance" | "exit" | "stairs" | "elevator" | "restrooms" | "restrooms-men" | "restrooms-women" | "wheelchair" | "food" | "bar" | "cafe" | "cloakroom" | "first-aid" | "info" | "warning";
			/** The URL of an image: `https://…`, a path on the page's origin, or a base64 `data:` URL of a PNG, JPEG or WebP file. Usher never fetches it. */
			url?: string;
		};
		ChartCategory: {
			/** An event's prices refer to this name. */
			name: string;
			/** What buyers see instead of `name`. */
			display_name?: string;
			/** A CSS color: `#fa0`, `#0072b2`, `orange`. Responses use the `#` form, or `""`. */
			color?: string;
		};
		ChartSection: {
			/** Unique within the chart. */
			name: string;
			/** What buyers see instead of `name`. */
			display_name?: string;
			/** The venue has no name for this section, so buyers do not see `name`. Absent when false. */
			unnamed?: boolean;
			/** The name of its floor. Either all sections and areas in a chart have a floor, or none does. Floors can overlap. */
			floor?: string;
			/** The URL of an image of the view from here: `https://…`, `http://…`, or a path on the page's origin, `/…`. At most 512 bytes. Usher never fetches it. */
			view?: string;
			/** The position of its label. Defaults to the center of its seats. */
			x?: number;
			y?: number;
			rows: {
				/** Unique within the section. Can be empty. */
				name: string;
				/**
				 * What buyers call it. Absent for an ordinary row.
				 */
				kind?: "table" | "booth" | "box";
				/** The seats are only sold together, as a table or box of at most 1,000 seats. Absent when false. */
				whole?: boolean;
				/** Overrides the section's view. */
				view?: string;
				/** In order from one end of the row to the other. */
				seats: components["schemas"]["ChartSeat"][];
			}[];
		};
		ChartSeat: {
			/** 1 to 64 characters from `A-Z a-z 0-9 . _ -`. Unique among the chart's seats and areas. */
			seat_id: string;
			/** The number shown on the seat. */
			number: string;
			/** One of `categories`. */
			category: string;
			/** Increases to the right, in any unit. Within a section, either all seats have `x` and `y`, or none does. Without coordinates, the layout is generated. */
			x?: number;
			/** Increases downwards. */
			y?: number;
			/** A wheelchair space. This flag and the following ones are absent when false. */
			accessible?: boolean;
			/** Next to an accessible seat. */
			companion?: boolean;
			restricted_view?: boolean;
			/** Overrides the row's and section's view. */
			view?: string;
		};
		ChartArea: {
			/** Same format as a `seat_id`. */
			area_id: string;
			name: string;
			/** One of `categories`. */
			category: string;
			/** The number of people it can hold. */
			capacity: number;
			/** Names its places, such as the rooms of one type: none, or at least `capacity`. Same format as a `seat_id`, and unique among the chart's units. */
			units?: string[];
			/** The same as for a section. */
			floor?: string;
			/** The position of its center. */
			x?: number;
			y?: number;
		};
		/**
		 * A chart that stores values shared by a row's seats only once. `expandChart`, in a running server's `/client/chart.js`,
		 * converts it to a Chart. A chart's compact encoding is stable, so it can be cached too.
		 */
		CompactChart: {
			name: string;
			categories: components["schemas"]["ChartCategory"][];
			sections: {
				name: string;
				display_name?: string;
				unnamed?: boolean;
				floor?: string;
				view?: string;
				x?: number;
				y?: number;
				rows: components["schemas"]["CompactRow"][];
			}[];
			/** At most 2,048. */
			areas: components["schemas"]["ChartArea"][];
			focal_points?: {
				x?: number;
				y?: number;
			}[];
			drawings?: components["schemas"]["ChartDrawing"][];
		};
		CompactRow: {
			name: string;
			/** The same as in a Chart. */
			kind?: string;
			/** The row's seats are only sold together. */
			whole?: boolean;
			view?: string;
			/** The number of seats in the row. */
			n: number;
			/** The first seat's number if the numbers are consecutive, otherwise all numbers. */
			numbers: number | string[];
			/** The prefix before the number in each `seat_id` if all seats share it, otherwise all ids. */
			ids: string | string[];
			/** A zero-based index into `categories`: one for the whole row, or one per seat. */
			category: number | number[];
			/** Seat flags, keyed by index in the row. Each value is a bit mask: 1 for `accessible`, 2 for `companion`, 4 for `restricted_view`. */
			marked?: {
				[key: string]: number;
			};
			/** Integers in hundredths, delta-of-delta encoded. The first number is the first seat's `x`, and the second is the distance to the next seat. Each further number is the difference between a distance and the previous one. */
			x?: number[];
			/** Encoded in the same way as `x`. */
			y?: number[];
			/** Per-seat views, keyed by index in the row. */
			views?: {
				[key: string]: string;
			};
		};
		/** A summary of an imported chart. */
		ChartReport: {
			chart_id: string;
			seats: number;
			sections: number;
			categories: number;
			areas: number;
			rows: number;
			/** The hex SHA-256 of the chart as the API returns it. Identical charts have the same hash. */
			sha256: string;
			/**
			 * The detected file format.
			 */
			format: "usher" | "csv" | "tsv" | "xlsx" | "ods" | "pretix" | "seatsio";
			/** Up to 100 likely errors, such as two seats at one position, or categories whose names differ only in case. */
			warnings: components["schemas"]["Warning"][];
			contents: components["schemas"]["ChartContents"];
			/** True if nothing was stored, absent otherwise. */
			dry_run?: boolean;
			/** With `with_chart`: the chart in Usher's format, with its layout. */
			chart?: components["schemas"]["Chart"];
			/** One for each `event_id`, in their order. */
			moves?: components["schemas"]["EventMovePreview"][];
			read_as?: components["schemas"]["ChartReadAs"];
		};
		/** How a spreadsheet was interpreted. Absent for other files. */
		ChartReadAs: {
			/** For a workbook: the sheet that was read. */
			sheet?: string;
			/** All sheets of the workbook. */
			sheets?: string[];
			columns?: {
				header: string;
				/** One of the fields, or `ignore`. The parameter `column` changes it, and is required if this is empty. */
				field: string;
				/** Up to three different values from its first lines. */
				samples?: string[];
			}[];
			/** How cells with two possible meanings were read, if the file has any. */
			choices?: {
				/** The parameter that changes it: `ranges`, `split` or `headings`. */
				option: string;
				/** The value that was given, or else detected. */
				value: boolean;
			}[];
		};
		/** Its lists are in chart order, with at most 5,000 entries each. */
		ChartContents: {
			seats: number;
			/** The number of seats with this flag. The following fields count the other flags. */
			accessible: number;
			companion: number;
			restricted_view: number;
			rows: number;
			/** The number of drawings. Absent when 0. */
			drawings?: number;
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
		/** Something that is valid but probably unintended. */
		Warning: {
			/** A line, a cell or a field, such as `line 5` or `prices.Rear`. */
			where: string;
			/** Human-readable text. */
			problem: string;
		};
		DraftSave: {
			/** The `revision` that this save replaces. Without it, there must be no draft. */
			if_revision?: string;
			/** The version of the chart that the design began from. Absent for a new chart. */
			base_sha256?: string;
			/** What lists show. At most 1,000 bytes, and can be empty. */
			name: string;
			/** What lists show. */
			seats: number;
			/** False while the design equals the version `base_sha256`. */
			edited: boolean;
			/** The editor's own data, at most 16 MiB. Usher does not interpret it. */
			design: {
				[key: string]: unknown;
			};
			/** Pictures to trace, by names of 1 to 128 bytes. Each is a base64 `data:` URL of a PNG, JPEG or WebP file of up to 32 million pixels. At most 100, with 12 MiB and 256 million pixels in all. They replace all earlier pictures. Without this field, those stay. */
			pictures?: {
				[key: string]: string;
			};
		};
		Draft: {
			chart_id: string;
			/** Identifies this save. It is opaque, and never used again. */
			revision: string;
			/** This field and the next three are as they were saved. */
			base_sha256?: string;
			name: string;
			seats: number;
			edited: boolean;
			saved_at: string;
			/** The name of the key or the person that saved it. Absent for a caller without a key. */
			saved_by?: string;
		};
		DraftWithDesign: {
			chart_id: string;
			/** Identifies this save. It is opaque, and never used again. */
			revision: string;
			/** This field and the next three are as they were saved. */
			base_sha256?: string;
			name: string;
			seats: number;
			edited: boolean;
			saved_at: string;
			/** The name of the key or the person that saved it. Absent for a caller without a key. */
			saved_by?: string;
			design: {
				[key: string]: unknown;
			};
			/** `data:` URLs by name. */
			pictures: {
				[key: string]: string;
			};
		};
		DraftPage: {
			items: components["schemas"]["Draft"][];
			/** Pass this as `after` to get the next page. Absent on the last page. */
			next?: string;
		};
		/** An event needs `venue_id` and `event_date`, and a stock only `stock_id`. */
		EventSpec: {
			/** Creates a stock without items, in place of `venue_id`, `event_date` and `chart_id`. */
			stock_id?: components["schemas"]["StockID"];
			/** Your own id for the venue: 1 to 64 characters from `A-Z a-z 0-9 . _ -`. */
			venue_id?: string;
			/** For example, `2030-05-01`. */
			event_date?: string;
			/** The start time, such as `19:30`. It is part of the id, so a venue can have several events per day. Omit it for a hotel night. */
			show_time?: string;
			/** A screen, room or vehicle, in the form of a `venue_id`. Events in different spaces can start at the same time. It is part of the id, as in `rex:2030-05-01:20:00~screen-2`. */
			space?: string;
			/** The time zone of `event_date` and `show_time`, such as `Europe/Berlin`. Defaults to that of the venue's other events, and is required if they differ. A venue's first event defaults to UTC. See when clocks change. */
			timezone?: string;
			/** Is appended to the id, as in `hall:2030-05-01:19:30_2`. A postponed or cancelled event keeps its id, so another event at its old date and time needs a suffix. */
			id_suffix?: number;
			/** The seat map. Required, except with `waiting_room.standalone`. */
			chart_id?: string;
			/** The display name, at most 200 bytes. */
			name?: string;
			/**
			 * Hides the event from everybody without a key for it.
			 * @default false
			 */
			unpublished?: boolean;
			/** Groups related events, such as the nights of a tour, so that they can share a waiting room. Each organizer has its own series of a name. Same format as `venue_id`. */
			series?: string;
			/** When the sale begins: `2026-12-01T09:00:00Z`, or a local time in `timezone` such as `2026-12-01 10:00`. Defaults to immediately. */
			onsale_at?: string;
			/** When the sale ends, in the same formats. Defaults to the end of `event_date`. */
			offsale_at?: string;
			/** Ends the sale so long before the start, in place of `offsale_at`. 0 is the start itself, and a negative value is after it. Without `show_time` it counts from midnight on the venue's clock, so -100800 is 04:00 the next morning. */
			offsale_before_seconds?: number;
			/**
			 * The default duration of a hold, and the longest that a buyer's token gets from one reservation or extension.
			 * @default 480
			 */
			hold_seconds?: number;
			/** Prices by chart category: `{"Stalls":{"amount":2500,"currency":"EUR"}}` is 25.00 EUR. An event has a single currency. An event with any price or with `guest_checkout` needs one for each category, which can be 0. Other events are free. A price below the minimum charge of every payment method is rejected. */
			prices?: {
				[key: string]: components["schemas"]["Money"];
			};
			/** Prices by ticket type, then by category: `{"child":{"Stalls":{"amount":1200,"currency":"EUR"}}}`. Categories not listed fall back to `prices`, so `{"member":{}}` defines a type with the standard prices. */
			ticket_types?: {
				[key: string]: components["schemas"]["Prices"];
			};
			/** Prices for each channel's seats, keyed by channel name. Anything not listed falls back to the standard prices. */
			channel_prices?: {
				[key: string]: components["schemas"]["ChannelPrices"];
			};
			/** Prices for individual seats, keyed by seat id. They override the category price. */
			seat_prices?: {
				[key: string]: components["schemas"]["SeatPrice"];
			};
			/** Up to 20 additional charges, keyed by name: `{"service":{"per":"ticket","amount":{"amount":150,"currency":"EUR"}}}`. */
			fees?: {
				[key: string]: components["schemas"]["Fee"];
			};
			/** Up to 5 taxes, keyed by the name that buyers see: `{"VAT":{"percent":7,"included":true}}`. They apply to every ticket and fee that has no `taxes` of its own. No tax is charged on another. */
			taxes?: {
				[key: string]: components["schemas"]["TaxRate"];
			};
			/** Discount codes: `{"SUMMER":{"percent":10,"uses":100}}`. Case and surrounding spaces are ignored. An event is returned without its codes: see the voucher list. */
			vouchers?: {
				[key: string]: components["schemas"]["Voucher"];
			};
			/** Ticket types that can only be sold together with others, keyed by type: `{"child":{"needs":["adult"],"per_needed":3}}`. */
			ticket_rules?: {
				[key: string]: components["schemas"]["TicketRule"];
			};
			/** Ticket types that only staff may have, or also the buyers of some channels, keyed by type: `{"crew":{},"member":{"channels":["fanclub"]}}`. */
			reserved_types?: {
				[key: string]: components["schemas"]["ReservedType"];
			};
			/** The display names, taxes, dates and caps of ticket types, keyed by type: `{"child":{"display_name":"Child under 14"}}`. The key `""` names the base type, which tickets without a `ticket_type` have: `{"":{"display_name":"Adult"}}`. Up to 100 types can have dates or a cap. */
			ticket_type_info?: {
				[key: string]: components["schemas"]["TicketTypeInfo"];
			};
			checkout?: components["schemas"]["CheckoutSettings"];
			/**
			 * After a declined card, keeps the seats held until the hold expires, so that the buyer can try again. By default, a decline releases them.
			 * @default false
			 */
			keep_after_decline?: boolean;
			/**
			 * Sells a companion seat only together with an accessible seat. Other claims get 409 `companion_needs_accessible`, except at the counter.
			 * @default false
			 */
			pair_companions?: boolean;
			/**
			 * Cancels a booking as soon as a chargeback of it is `open`, or only once it is `lost`, unless one of the booking's events has begun. By default, its tickets stay valid.
			 */
			cancel_on_dispute?: "open" | "lost";
			/**
			 * When buyers can list their tickets for resale.
			 * @default always
			 */
			resale?: "always" | "when_sold_out" | "off";
			/**
			 * Lets visitors buy as guests, without an account at a shop. It needs `prices`, which can be 0.
			 * @default false
			 */
			guest_checkout?: boolean;
			/**
			 * Guests must confirm an e-mail address before they join the queue or hold seats.
			 * @default false
			 */
			confirm_email?: boolean;
			/**
			 * Which buyers get mail.
			 * @default guests
			 */
			mail_to?: "guests" | "everyone" | "nobody";
			/**
			 * The default `mode` for reservations.
			 * @default direct
			 */
			strategy?: "direct" | "skip_locked" | "optimistic" | "lease" | "queue" | "auto";
			/**
			 * Whether a reservation may leave an isolated single seat. `avoid` allows it only if there is no alternative.
			 * @default allow
			 */
			orphans?: "allow" | "avoid" | "forbid";
			/** Limits per holder and per claim. By default, there are none. */
			limits?: components["schemas"]["Limits"];
			/** Up to 255 sets of seats reserved for buyers who know a key, keyed by name: `{"fanclub":{"key":"open sesame","sections":["west-1"]}}`. A name is 1 to 64 characters from `A-Z a-z 0-9 . _ -`. Channels are in place before the event goes on sale. */
			channels?: {
				[key: string]: components["schemas"]["Channel"];
			};
			/** Admits buyers a few at a time. Defaults to the room of the event's series, if it has one. Without a waiting room, everyone can buy at once. */
			waiting_room?: components["schemas"]["WaitingRoom"];
			/**
			 * Accepts codes and keys that are easy to guess.
			 * @default false
			 */
			allow_guessable?: boolean;
			/**
			 * Keeps the new event out of the waiting room of its series. It is not stored.
			 * @default false
			 */
			without_waiting_room?: boolean;
		};
		/** The same settings as for a new event. `null` removes a setting. */
		EventChange: {
			/** The new date of a postponed event. */
			event_date?: string;
			/** The corrected time zone. */
			timezone?: string;
			/** A WaitingRoom for an event that has none, or else the fields to change. */
			waiting_room?: {
				[key: string]: unknown;
			};
			show_time?: string | null;
			space?: string | null;
			name?: string | null;
			unpublished?: boolean | null;
			onsale_at?: string | null;
			/** A time replaces the event's `offsale_before_seconds`. */
			offsale_at?: string | null;
			/** A number replaces the event's `offsale_at`. */
			offsale_before_seconds?: number | null;
			hold_seconds?: number | null;
			/** Only the listed categories are changed. */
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
			taxes?: {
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
			reserved_types?: {
				[key: string]: {
					[key: string]: unknown;
				} | null;
			} | null;
			ticket_type_info?: {
				[key: string]: {
					[key: string]: unknown;
				} | null;
			} | null;
			checkout?: {
				email?: ("optional" | "required") | null;
				name?: ("optional" | "required") | null;
				ticket_names?: ("optional" | "required") | null;
				terms_url?: string | null;
			} | null;
			keep_after_decline?: boolean | null;
			pair_companions?: boolean | null;
			cancel_on_dispute?: ("open" | "lost") | null;
			resale?: ("always" | "when_sold_out" | "off") | null;
			guest_checkout?: boolean | null;
			confirm_email?: boolean | null;
			mail_to?: ("guests" | "everyone" | "nobody") | null;
			orphans?: ("allow" | "avoid" | "forbid") | null;
			limits?: {
				per_holder?: number | null;
				per_product?: {
					[key: string]: number | null;
				} | null;
				min_per_claim?: number | null;
				max_per_claim?: number | null;
				max_hold_seconds?: number | null;
				network_percent?: number | null;
			} | null;
			/** Only the listed channels are changed. */
			channels?: {
				[key: string]: components["schemas"]["Channel"] | null;
			} | null;
			/**
			 * Lets `channels` take places that the waiting room has promised, and a postponement leave the ends of blocks behind.
			 * @default false
			 */
			override?: boolean;
			/**
			 * Accepts codes and keys that are easy to guess.
			 * @default false
			 */
			allow_guessable?: boolean;
			/** The expected `settings_version`. If it does not match, nothing changes and the response is 409 `settings_changed`. */
			if_version?: number;
		};
		/** Keyed by category. */
		Prices: {
			[key: string]: components["schemas"]["Money"];
		};
		ChannelPrices: {
			prices?: components["schemas"]["Prices"];
			/** Keyed by ticket type, then by category. */
			ticket_types?: {
				[key: string]: components["schemas"]["Prices"];
			};
		};
		SeatPrice: {
			amount: number;
			currency: string;
			/** Overrides for ticket types that have a different price on this seat. */
			ticket_types?: {
				[key: string]: components["schemas"]["Money"];
			};
		};
		/** Requires either `amount` or `percent`. */
		Fee: {
			/**
			 * A per-`ticket` fee is refunded with its ticket, and a per-`booking` fee with the last place. A multi-event reservation pays each event's fees, but a package or a span pays those per booking once.
			 */
			per: "ticket" | "booking";
			amount?: components["schemas"]["Money"];
			/** A percentage of the discounted price of the places, with at most two decimals. */
			percent?: number;
			/** What buyers see instead of the fee's name. */
			display_name?: string;
			/**
			 * Charges the fee only for sales at the counter, or only for all others. By default, every sale has it.
			 */
			only?: "online" | "counter";
			/** Leaves out tickets that are free after the discount. A per-`booking` fee is left out if all tickets are free. */
			skip_free?: boolean;
			/** Taxes that apply instead of the event's. With `{}`, the fee has no tax. In a change, `null` restores the event's, and `{}` removes none of the fee's own: set each of them to `null`. */
			taxes?: {
				[key: string]: components["schemas"]["TaxRate"];
			};
		};
		TaxRate: {
			/** A percentage of the net amount, with at most four decimals. */
			percent: number;
			/** Prices include the tax. By default, it is added to them. */
			included?: boolean;
			/** Rounds an included tax instead of the net amount, so that half a minor unit counts as tax: 24.99 with 20 % has 4.17 of tax, not 4.16. If one of several included taxes has it, their sum is rounded. An added tax is always rounded itself. */
			round_tax?: boolean;
		};
		/** Requires either `amount` or `percent`. The discount is capped at the price of the places, and does not apply to fees. */
		Voucher: {
			amount?: components["schemas"]["Money"];
			percent?: number;
			/** How many holds and bookings may use the voucher at once. A use is freed when its hold or booking ends. Unlimited by default. */
			uses?: number;
			/** When new holds stop getting the voucher: `2030-05-01` (through that day) or `2030-05-01 18:00`, both in the event's time zone, or RFC 3339. A hold that was made in time keeps its discount, whenever it is paid. */
			valid_until?: string;
			/** How many tickets may have the voucher at once. A ticket is freed when its hold ends, or when it is cancelled or resold. A voucher discounts all tickets of a hold, so a claim for more than are left gets 409 `voucher_too_small`. Unlimited by default. */
			tickets?: number;
			/** How many tickets one hold with the voucher may have. Unlimited by default. */
			tickets_per_use?: number;
			scope?: components["schemas"]["VoucherScope"];
		};
		/** A voucher with its code. */
		CodedVoucher: {
			/** 1 to 64 bytes. Case and surrounding spaces are ignored. Generated if it is absent. */
			code?: string;
			amount?: components["schemas"]["Money"];
			percent?: number;
			/** 1 for a single-use voucher. Unlimited by default. */
			uses?: number;
			/** As in a voucher, like the next two. */
			valid_until?: string;
			tickets?: number;
			tickets_per_use?: number;
			scope?: components["schemas"]["VoucherScope"];
		};
		/** Requires either `items`, or `count` with the fields of a voucher. */
		NewVouchers: {
			items?: components["schemas"]["CodedVoucher"][];
			/** How many codes to generate. */
			count?: number;
			amount?: components["schemas"]["Money"];
			percent?: number;
			uses?: number;
			/** As in a voucher, like the next two. */
			valid_until?: string;
			tickets?: number;
			tickets_per_use?: number;
			scope?: components["schemas"]["VoucherScope"];
		};
		ReservedType: {
			/** The channels whose buyers may have the type, for any seat that they can claim. By default, only staff may. */
			channels?: string[];
		};
		/** The base type can only have `display_name` and `taxes`. */
		TicketTypeInfo: {
			/** What buyers see instead of the type's name. Requests and tickets keep using the name. */
			display_name?: string;
			/** Taxes that apply instead of the event's, as for a fee. With `{}`, the type has no tax. */
			taxes?: {
				[key: string]: components["schemas"]["TaxRate"];
			};
			/** When the type goes on sale: `2030-03-01` or `2030-03-01 10:00`, both in the event's time zone, or RFC 3339. Responses have RFC 3339. */
			from?: string;
			/** When its sale ends, in the same forms. A date includes that day. A hold that was made in time keeps its tickets. */
			until?: string;
			/** The cap: how many tickets of the type can be held, booked or listed for resale at once. Earlier sales and imports count. Unlimited by default. */
			tickets?: number;
			/** While the type is on sale, pages show and choose it instead of the base type, as for an early-bird price. Of several, they choose the cheapest. A claim must still name the type. */
			preselect?: boolean;
		};
		TicketTypeState: {
			/**
			 * The dates take precedence over the cap. A `sold_out` type is on sale again when a hold ends unpaid, or a ticket is cancelled.
			 */
			status: "upcoming" | "on_sale" | "sold_out" | "ended";
			/** How many of the type's `tickets` are left. Absent if it has no cap. */
			left?: number;
		};
		/** What buyers are asked before they pay. They are not asked for what is absent. */
		CheckoutSettings: {
			/**
			 * The buyer's e-mail address, stored as `email`.
			 */
			email?: "optional" | "required";
			/**
			 * The buyer's name, stored as `buyer_name`.
			 */
			name?: "optional" | "required";
			/**
			 * A name for each ticket, stored in `names`.
			 */
			ticket_names?: "optional" | "required";
			/** The terms that buyers must accept: an `https://` or `http://` URL, or a path on the origin of the buyer's page. Bookings record it, so give each version of your terms its own address. */
			terms_url?: string;
		};
		TicketRule: {
			/** The same reservation must include one of these types for the same event. Defaults to any ticket with no type, or with a type that has no rule. */
			needs?: string[];
			/** The maximum number of these tickets per required ticket. Unlimited by default. */
			per_needed?: number;
		};
		/**
		 * Seats reserved for buyers who send the channel's key as `channel_key`. A new channel requires `key`, and `seat_ids`,
		 * `sections` or a presale with `all_seats`.
		 * In an update, omitted fields are unchanged, and `seat_ids` and `sections` together replace all the channel's
		 * seats. Blocked seats lists them.
		 */
		Channel: {
			/** Printable ASCII, and unique among the channels. Usher stores only its hash. */
			key?: string;
			/** Seats to assign, even if they are blocked or belong to another channel. If one was held or booked outside the channel, the response is 409 `seats_unavailable`. */
			seat_ids?: string[];
			/** Assigns the seats in these sections that are currently on general sale. The channel keeps any seats it already has there. */
			sections?: string[];
			/** In an update, its fields are merged, and `null` removes it. */
			presale?: components["schemas"]["Presale"] | null;
		};
		ChannelRequest: {
			/** Without it, the channels of the buyer's token count: the one with the earliest presale that has not ended, or else the first that the event has. */
			channel_key?: string;
		};
		ChannelAccess: {
			channel: string;
			presale?: components["schemas"]["Presale"];
			/** All its seats, in any status. The seat map shows the free ones as blocked. */
			seat_ids: string[];
			/** Its free places. */
			areas?: {
				area_id: string;
				quantity: number;
			}[];
		};
		/** Opens seats to a channel's buyers before `onsale_at`. With a waiting room, they have their own lobby and draw. An event can have 8 presales. A time without an offset is in the event's time zone. */
		Presale: {
			/** The start. The channel's key opens nothing before it. Required for a new presale. */
			from?: string;
			/** The end. Defaults to `onsale_at`, from which the key opens the channel's seats again. */
			until?: string | null;
			/** The presale also has the seats of the general sale, at the general prices. */
			all_seats?: boolean;
		};
		/** Requires at least one field. A claim or waiting list party outside `min_per_claim` and `max_per_claim` gets 409 `claim_size`. */
		Limits: {
			/** The maximum number of seats and places per holder, held and booked combined. */
			per_holder?: number;
			/** The maximum number per holder of each named product, held and booked combined. The product `air` is all items or areas whose ID is `air` or begins with `air.`, also those that are added later. */
			per_product?: {
				[key: string]: number;
			};
			/** The minimum number of the event's seats and places per reservation. */
			min_per_claim?: number;
			/** The maximum number per reservation. */
			max_per_claim?: number;
			/** How long a hold can last in all, with extensions and payments. Without it, buyers' tokens get two hours, and API keys have no limit. See limits on holds. */
			max_hold_seconds?: number;
			/** The share that the guests of one network may have together. Without it, 5. With 100, there is no bound. */
			network_percent?: number;
		};
		/**
		 * Admits buyers a few at a time; see how it works. It opens at the event's `onsale_at`, or
		 * immediately if that is not set.
		 *
		 * Choose the numbers to match the capacity of your shop and
		 * payment provider.
		 */
		WaitingRoom: {
			/** The maximum number of buyers who are admitted and have not finished, in all lines together. */
			max_active: number;
			/** The maximum number of admissions in any 60 seconds, in all lines together. */
			new_per_minute: number;
			/**
			 * The length of a buyer's session, from the first reservation.
			 * @default 600
			 */
			session_seconds?: number;
			/**
			 * How long an admitted buyer has to start the session. Above 300, buyers can join with an `email`, to be told of their admission.
			 * @default 120
			 */
			first_use_seconds?: number;
			/**
			 * Whether buyers who arrive before the opening are put in random order. Otherwise, they queue in order of arrival.
			 * @default true
			 */
			lobby?: boolean;
			/** Up to 16 priority lanes for groups of buyers. `{"gold":"3:1"}` admits one gold buyer for every three others. Both numbers range from 1 to 1,000. */
			tiers?: {
				[key: string]: string;
			};
			/**
			 * `auto` starts at no more than 600 a minute, and then follows the slowest of Usher, the payment provider and the shop's health reports, up to `new_per_minute`.
			 * @default fixed
			 */
			pace?: "fixed" | "auto";
			/**
			 * With `series`, up to 64 events of a series share one waiting room, with one place and one admission per buyer. Their `waiting_room` settings must be identical. Defaults to `series` if the event belongs to one.
			 */
			scope?: "event" | "series";
			/**
			 * Makes the event only a queue, without a chart, stock or default end, and turns `guest_checkout` on. A request may then leave out `max_active` (500) and `new_per_minute` (600).
			 * @default false
			 */
			standalone?: boolean;
			/** The most places that one holder may have in all events of the room, held and booked combined. */
			per_holder?: number;
			/**
			 * Admits a buyer only while the free places cover everybody inside. Needs a limit per holder, and a room of one event.
			 * @default false
			 */
			guarantee?: boolean;
			/**
			 * Only people with an invitation code may join.
			 * @default false
			 */
			invited_only?: boolean;
			/** URLs of your own shop that buyers may be redirected to. Each is an absolute https URL (http only for localhost) of at most 500 bytes, without a query. A redirect must have the same scheme, host and port, and the same path or one below it. A standalone room also accepts http for any host, and a bare path, which leads to the origin of the queue page. */
			return_urls?: string[];
		};
		/** Settings are returned as they were given. Omitted settings have their default value or are absent. */
		Event: {
			event_id: components["schemas"]["EventID"];
			/** Only for a stock, whose `event_id` is the same. */
			stock_id?: components["schemas"]["StockID"];
			venue_id: string;
			/** Such as `2030-05-01`. Empty for a stock. */
			event_date: string;
			show_time?: string;
			space?: string;
			timezone: string;
			/** The beginning of `event_date` in `timezone` if the event has no `show_time`. Absent for a stock. */
			starts_at?: string;
			/** Empty for a stock or a standalone waiting room. */
			chart_id: string;
			/** Identifies the event's chart, for `GET /v1/charts/{chart_id}?sha256=`. */
			chart_sha256: string;
			name?: string;
			unpublished?: boolean;
			series?: string;
			onsale_at?: string;
			/** When the sale ends, however that was set. Absent if the sale has no end. */
			offsale_at?: string;
			/** Present if `offsale_at` follows from the start. */
			offsale_before_seconds?: number;
			/** When the first presale begins. Absent if none begins before `onsale_at`. */
			presale_at?: string;
			/** Keyed by channel. Only for keys, and for buyers whose token names the channel. */
			presales?: {
				[key: string]: components["schemas"]["Presale"];
			};
			hold_seconds: number;
			/** Keyed by category. */
			prices?: {
				[key: string]: components["schemas"]["Money"];
			};
			ticket_types?: {
				[key: string]: components["schemas"]["Prices"];
			};
			/** Only for keys, and for buyers whose token names the channel. */
			channel_prices?: {
				[key: string]: components["schemas"]["ChannelPrices"];
			};
			seat_prices?: {
				[key: string]: components["schemas"]["SeatPrice"];
			};
			fees?: {
				[key: string]: components["schemas"]["Fee"];
			};
			taxes?: {
				[key: string]: components["schemas"]["TaxRate"];
			};
			ticket_rules?: {
				[key: string]: components["schemas"]["TicketRule"];
			};
			/** Only for keys. */
			reserved_types?: {
				[key: string]: components["schemas"]["ReservedType"];
			};
			ticket_type_info?: {
				[key: string]: components["schemas"]["TicketTypeInfo"];
			};
			/** The ticket types with dates or a cap that the caller may see. */
			ticket_type_states?: {
				[key: string]: components["schemas"]["TicketTypeState"];
			};
			checkout?: components["schemas"]["CheckoutSettings"];
			/** True if the event has any voucher, so that a page can offer a field for the code. Adding a list of vouchers does not increase `settings_version`. */
			has_vouchers?: boolean;
			keep_after_decline?: boolean;
			pair_companions?: boolean;
			cancel_on_dispute?: "open" | "lost";
			resale?: "always" | "when_sold_out" | "off";
			/** True while `resale` allows no listings, so that a page need not offer them. Absent when false. */
			resale_closed?: boolean;
			guest_checkout?: boolean;
			confirm_email?: boolean;
			mail_to?: "guests" | "everyone" | "nobody";
			strategy: "direct" | "skip_locked" | "optimistic" | "lease" | "queue" | "auto";
			orphans?: "allow" | "avoid" | "forbid";
			limits?: components["schemas"]["Limits"];
			waiting_room?: components["schemas"]["WaitingRoom"];
			created_at: string;
			/** Starts at 1 and increases with each change to the settings above. Sales do not affect it. */
			settings_version: number;
			/** Changes when the event moves to another chart, is cancelled, or is restored from a backup. Versions from different epochs are not comparable. */
			epoch: string;
			/** Increases with each change to the seats. */
			version: number;
			/** Seat counts by status. */
			seats: {
				total: number;
				available: number;
				held: number;
				booked: number;
				blocked: number;
			};
			/** Standing areas, in chart order. */
			areas?: {
				area_id: string;
				capacity: number;
				free: number;
				held: number;
				booked: number;
				/** Places that are blocked, or free for a channel only. Absent if there are none. */
				blocked?: number;
			}[];
			/** True while the node has no leader, absent otherwise. */
			stale?: boolean;
			/**
			 * `ended` means that the event started at least 24 h ago and its sale is over.
			 */
			status: "open" | "cancelled" | "ended";
			cancelled_at?: string;
			cancel_reason?: string;
			/** Refund progress for a cancelled event, counting one refund per priced booking. Absent if there is nothing to refund. */
			refunds?: {
				/** Without imports and `owed`, so `done` and `failed` add up to it as soon as the providers have responded. */
				total: number;
				/** Refunds that you have yet to pay out. Absent if it is 0. */
				owed?: number;
				/** The part of `done` that was paid as `external`, and has no recorded payout: the feed has told your shop to refund it. Absent if it is 0. */
				with_shop?: number;
				done: number;
				/** Refunds that the payment provider is rejecting. Usher keeps retrying them. */
				failed: number;
			};
			/** Each channel's seats, keyed by name. Because events are public, this appears only in responses to creating or updating the event. */
			channels?: {
				[key: string]: {
					total: number;
					/** Available to buyers who know the key. */
					available: number;
					held: number;
					booked: number;
				};
			};
			/** Likely configuration errors. Only in responses to creating the event or changing its dates, prices, presales, vouchers or chart, and to a change that lets anonymous guests buy. `where` is then `guest_checkout`. */
			warnings?: components["schemas"]["Warning"][];
			/** True in the response to a dry run, absent otherwise. */
			dry_run?: boolean;
			/** Only after a dry run of cancelling the event. */
			cancellation?: components["schemas"]["CancellationPreview"];
			/** Only after a dry run of a move to another chart. */
			chart_move?: components["schemas"]["ChartMovePreview"];
		};
		/**
		 * With `series`, `uses` and `tickets` count over all nights of the series that have the code, and a booking of several nights is one use. Defaults to `series` for a new voucher with such a limit in a change of several nights, and otherwise to `event`.
		 */
		VoucherScope: "event" | "series";
		/** What cancelling an event would do now. Sales and refunds that follow the preview change it. */
		CancellationPreview: {
			/** How many would be cancelled, including free ones. */
			bookings: number;
			/** Their tickets for this event. */
			tickets: number;
			/** How many of them would lose their tickets for other events too. The refunds include those tickets, if their events are in your scope. */
			multi_event_bookings: number;
			/** How many of them would lose only this night, and keep their others. Absent if 0. */
			series_bookings?: number;
			/** One item for each currency, with amounts in minor units. They leave out what was refunded or kept earlier, and what a chargeback has taken, even an open one. */
			refunds: {
				currency: string;
				/** How many would get a refund. */
				bookings: number;
				/** The sum of the next two. */
				amount: number;
				/** What payment providers would refund, or release if they have not captured it yet. */
				by_provider: number;
				/** What the shop, the box office or an earlier system has collected, and would have to pay out. */
				by_staff: number;
			}[];
		};
		EventPage: {
			items: components["schemas"]["Event"][];
			/** Pass this as `after` to get the next page. Absent on the last page. */
			next?: string;
			/** Present if items may be missing because a group has halted. */
			incomplete?: boolean;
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
			/** The event version at the seat's last change, or 0 if it has never changed. Only with `versions=1`. */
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
			/** Places that are blocked, or free for a channel only. Absent if there are none. */
			blocked?: number;
			/** The same as for a seat. */
			version?: number;
		};
		BlockRequest: {
			/**
			 * `block` takes seats off sale, and `unblock` puts them on general sale. Both remove them from their channel. `allot` assigns them to `channel`.
			 */
			action: "block" | "unblock" | "allot";
			/** Required unless there are `areas`. */
			seat_ids?: string[];
			/** `block` and `allot` take these places from general sale. `unblock` returns up to so many: those of `channel`, or without it blocked ones, and first those with this `reason` and `until`. */
			areas?: {
				area_id: string;
				quantity: number;
			}[];
			/**
			 * Accepts codes and keys that are easy to guess.
			 * @default false
			 */
			allow_guessable?: boolean;
			/**
			 * Also takes places that the waiting room has promised.
			 * @default false
			 */
			override?: boolean;
			/** A note for operators, at most 255 bytes. */
			reason?: string;
			/** When the block or allotment ends: a future time with an offset, or without one in the event's time zone. By default it does not end. */
			until?: string;
			/** With `allot`: the channel name, using `A-Z a-z 0-9 . _ -`. An event can have at most 255 channels. */
			channel?: string;
			/** With `allot`: the key that buyers must send, in printable ASCII. It is required for a new channel, and replaces the key of an existing one. The log stores only its hash. */
			channel_key?: string;
		};
		BlockResult: {
			event_id: components["schemas"]["EventID"];
			/** How many seats changed state. */
			changed: number;
			/** Set if `override` has left too few places for admitted buyers. */
			warning?: string;
			version: number;
		};
		BlockList: {
			event_id: components["schemas"]["EventID"];
			version: number;
			items: {
				seat_ids: string[];
				areas?: {
					area_id: string;
					quantity: number;
					/** How many of these places the channel's buyers hold or have booked. */
					taken: number;
				}[];
				reason?: string;
				channel?: string;
				/** When they go on general sale, with the offset of the event's time zone. */
				until?: string;
			}[];
		};
		HeatReport: {
			event_id: components["schemas"]["EventID"];
			/** The time after which an attempt's weight halves. */
			half_life_seconds: number;
			/** The sum of `won` and `lost`. */
			attempts: number;
			won: number;
			lost: number;
			/** Connections that are viewing it. A connection counts once per event, once per section and once per seat. */
			viewers: number;
			/** From 0 to 1. */
			chance: number;
			/** All sections, in chart order. */
			sections: {
				section: string;
				viewers: number;
				attempts: number;
				won: number;
				lost: number;
				chance: number;
			}[];
			/** Hottest first. */
			seats: {
				seat_id: string;
				viewers: number;
				attempts: number;
				chance: number;
			}[];
		};
		Calendar: {
			/** Absent if the event is in none. There are no items then. */
			series?: string;
			items: components["schemas"]["CalendarEntry"][];
			/** Absent on the last page. */
			next?: string;
		};
		/** A night that is cancelled, or whose sale is over, has nothing left, and none of the fields after `left`. */
		CalendarEntry: {
			event_id: string;
			venue_id: string;
			event_date: string;
			show_time?: string;
			space?: string;
			starts_at: string;
			unpublished?: boolean;
			/**
			 * `upcoming` is before `onsale_at`.
			 */
			status: "upcoming" | "on_sale" | "sold_out" | "sale_over" | "cancelled";
			/** The free seats and places of the general sale. */
			left: number;
			/** All seats and places. */
			capacity?: number;
			name?: string;
			onsale_at?: string;
			/** The lowest price of one ticket with all fees, among the seats and places that are left. */
			price?: components["schemas"]["Money"];
			/** A tax is added to `price`. */
			plus_tax?: boolean;
			/** `left` by category, in the order of the chart. They need not be the same seats on two nights, so read a span for a stay. */
			categories?: components["schemas"]["CategoryCount"][];
			/** The night allows no listings for resale at the moment. Absent when false. */
			resale_closed?: boolean;
		};
		CategoryCount: {
			name: string;
			/** The seats and places on general sale. */
			left: number;
		};
		NightUnits: {
			event_id: components["schemas"]["EventID"];
			/** When the next night becomes the current one. Absent if the event has no units. */
			ends_at?: string;
			/** In chart order. */
			units: components["schemas"]["Unit"][];
			/** In the order of their sale. */
			unassigned: components["schemas"]["Unassigned"][];
		};
		Unit: {
			unit: string;
			area_id: string;
			/** Absent if the unit is free. */
			booking_id?: string;
		};
		/** The places of a booking in one area that have no unit yet. */
		Unassigned: {
			booking_id: string;
			area_id: string;
			quantity: number;
		};
		Availability: {
			event_id: string;
			through: string;
			/** How many events the span has. */
			events: number;
			/**
			 * A span is `upcoming`, and has nothing left, until the general sale of all its events has begun.
			 */
			status: "upcoming" | "on_sale" | "sold_out";
			/** When an `upcoming` span goes on sale. */
			onsale_at?: string;
			/** By the name of a category of the first event. Each counts its seats, and the places of its areas. */
			categories: {
				[key: string]: components["schemas"]["SpanOffer"];
			};
			/** By `area_id`. */
			areas: {
				[key: string]: components["schemas"]["SpanOffer"];
			};
		};
		SpanOffer: {
			/** The seats and places that are free throughout. */
			left: number;
			/** What a quote for the cheapest of them would say, with all fees and taxes, and without a ticket type. Absent if none is left, or if no event has prices. */
			amount?: components["schemas"]["Money"];
			/** The same for the most expensive of them. Absent if all cost the same. */
			max_amount?: components["schemas"]["Money"];
		};
		SeriesResult: {
			series: string;
			dry_run?: boolean;
			/** How many nights cannot take the change. */
			rejected: number;
			/** The selected nights by date. */
			items: components["schemas"]["NightResult"][];
			/** The vouchers that got a generated code. */
			made?: components["schemas"]["CodedVoucher"][];
			/** What was left out of a spreadsheet. */
			warnings?: components["schemas"]["Warning"][];
		};
		NightResult: {
			event_id: string;
			event_date: string;
			show_time?: string;
			/**
			 * A dry run has `would_change` or `unchanged` in place of `applied`.
			 */
			status: "applied" | "would_change" | "unchanged" | "skipped" | "rejected";
			/**
			 * Why the night is skipped.
			 */
			reason?: "past" | "cancelled" | "out_of_scope";
			/** Why it is rejected, as for a request about this event alone. It lists at most 50 seats. */
			error?: components["schemas"]["Problem"];
			/** Counts the seats and places that leave or return to general sale, the vouchers, or the differences in a dry run of settings. */
			changed?: number;
			/** The first 50 of these differences. */
			changes?: components["schemas"]["Difference"][];
			warnings?: components["schemas"]["Warning"][];
		};
		/** Presales are below `presales`. Below `channels` and a name, `key` is `true` for a new key, and `seats_added` and `seats_removed` are counts. */
		Difference: {
			/** The setting, such as `["prices","Stalls"]`. */
			path: string[];
			/** Its value now. Absent if it is added. */
			from?: unknown;
			/** Its new value. Absent if it is removed. */
			to?: unknown;
		};
		/** All other fields are a merge patch on the source's settings. It can have any setting of a new event. */
		EventCopy: {
			event_date: string;
			/**
			 * Copies the blocks, and the seats and places of channels.
			 * @default true
			 */
			copy_blocks?: boolean;
			/**
			 * A voucher with `uses` or `tickets` is copied only if that limit counts for a series that has both events, or if `vouchers` names its code, as in `{"EARLYBIRD":{}}`.
			 * @default true
			 */
			copy_vouchers?: boolean;
			/**
			 * Copies even if the chart lacks places that are blocked or in a channel. Otherwise a copy at the same venue gets 400 with the subcode `drops_settings`.
			 * @default false
			 */
			override?: boolean;
			/**
			 * Accepts codes and keys that are easy to guess.
			 * @default false
			 */
			allow_guessable?: boolean;
			/**
			 * Gives the copy no waiting room, neither the source's nor that of its series.
			 * @default false
			 */
			without_waiting_room?: boolean;
		} & {
			[key: string]: unknown;
		};
		/** A `venue_id`, or a `venue_id`, a colon and a name that begins with a letter: `shop` or `shop:outlet`. */
		StockID: string;
		/** A number of units for each item or area: `{"air.42":1,"socks":2}`. */
		Counts: {
			[key: string]: number;
		};
		/** Needs `counts` or `set`, with at most 2,048 items. */
		Adjustment: {
			/** The units to add. A negative number removes units. */
			counts?: components["schemas"]["Counts"];
			/** For a stocktake: the new `on_hand` of items that are not in `counts`. Each needs `if_on_hand`. */
			set?: components["schemas"]["Counts"];
			/** The `on_hand` that each item must have now. Otherwise the response is 409 `count_changed`. */
			if_on_hand?: components["schemas"]["Counts"];
			/** At most 255 bytes, for the list of adjustments and the audit log. */
			reason?: string;
			/** The prices of the items that this adjustment creates, which a stock with prices requires. */
			prices?: {
				[key: string]: components["schemas"]["Money"];
			};
			/** For an event of a series: the last night to change, of at most 64. Only with `counts`. */
			through?: components["schemas"]["EventID"];
			/**
			 * Also removes units that the waiting room has promised.
			 * @default false
			 */
			override?: boolean;
		};
		StockLevels: {
			/** Or the `event_id`, for an event's areas. */
			stock_id: string;
			/** Keyed by item. */
			items: {
				[key: string]: components["schemas"]["Level"];
			};
			/** Set if the caller has no key for the stock's venue, so that the levels have only `free`. */
			free_only?: boolean;
		};
		/** The fields besides `free` are absent only with `free_only`. */
		Level: {
			/** Can be held now. */
			free: number;
			held?: number;
			/** All units ever sold, less those returned. */
			sold?: number;
			/** Blocked, or kept for a channel. */
			blocked?: number;
			/** `free` + `held` + `blocked`. Units that are sold but not yet shipped are not in it. */
			on_hand?: number;
		};
		AdjustmentPage: {
			items: components["schemas"]["AdjustmentRecord"][];
			/** Pass this as `after` to get the next page. Absent on the last page. */
			next?: string;
		};
		AdjustmentRecord: {
			at: string;
			/** The changes that were applied, also by a stocktake. */
			counts: components["schemas"]["Counts"];
			reason?: string;
			/** The name of the key or person that made it. */
			by?: string;
		};
		HoldPage: {
			items: components["schemas"]["Hold"][];
			/** Pass this as `after` to get the next page. Absent on the last page. */
			next?: string;
			/** Present if items may be missing because a group has halted. */
			incomplete?: boolean;
		};
		HoldRequest: {
			event_id?: components["schemas"]["EventID"];
			/** In place of `event_id`, for a stock. */
			stock_id?: components["schemas"]["StockID"];
			/** In place of `areas`: 1 to 1,000 units of each item or area. */
			counts?: components["schemas"]["Counts"];
			/** The seats to hold, without duplicates. A claim can have at most 1,000 seats and places in total. */
			seat_ids?: string[];
			/** Use instead of `seat_ids` to give seats a ticket type. */
			seats?: components["schemas"]["SeatRequest"][];
			/** Applies to `best` or, if there is no `best`, to the single entry in `areas`. */
			ticket_types?: components["schemas"]["TicketCounts"];
			/** The code of one of the event's vouchers. */
			voucher?: string;
			/** Selects the best available seats. */
			best?: components["schemas"]["BestRequest"];
			/** Places in standing areas. List each area only once. */
			areas?: components["schemas"]["AreaRequest"][];
			/** The shop's id for the buyer. Optional only if a token or header identifies the holder. */
			holder_id?: string;
			/** How long the hold lasts. Defaults to the event's `hold_seconds`, or 30 for a lease. Values above 3,600, as for an order paid by invoice, require permission to run sales. Limits may shorten the hold. */
			ttl_seconds?: number;
			/**
			 * The reservation mode. `direct` holds exactly the requested seats. Defaults to the event's `strategy`.
			 */
			mode?: "direct" | "skip_locked" | "optimistic" | "lease" | "queue" | "auto";
			/**
			 * How to handle unavailable seats: reject the claim, reject it with `suggested`, or substitute other seats (in mode `skip_locked`). The default depends on the mode.
			 */
			accept?: "exact" | "suggest" | "substitute";
			/** The expected version of every seat in `seat_ids`. Cannot be combined with `areas`, `best` or substitutes. */
			expected?: components["schemas"]["SeatVersion"][];
			/** The event version at which you read the seats and areas. Cannot be combined with `best` or substitutes. */
			if_version?: number;
			/**
			 * Whether the claim may leave isolated single seats. It can tighten the event's rule but not relax it.
			 */
			orphans?: "allow" | "avoid" | "forbid";
			/** Unlocks the seats of a channel. The claim can include other seats too. */
			channel_key?: string;
			/** Holds the seats on all remaining nights of this package of the event's series. Cannot be combined with `items`, `expected` or `if_version`. */
			package?: string;
			/** Holds the seats on every event of the series from `event_id` through this one: a span of up to 64 events. Cannot be combined with `package`, `items`, `expected` or `if_version`. */
			through?: components["schemas"]["EventID"];
			/** The holder's tier, for mode `auto`. In a flood at an event with a waiting room, `gold` and `platinum` holders get substitutes and leases for longer than others. It never replaces an admission. For priority in the line, join with a tier. */
			tier?: string;
			/** One item per event, for a multi-event claim. All events must use the same currency. */
			items?: components["schemas"]["ItemRequest"][];
			/**
			 * Hold only the first available entry of `items`.
			 * @default false
			 */
			any_of?: boolean;
			/**
			 * Hold the same seats for all `items`. The items must have the same `best`, and their events the same chart.
			 * @default false
			 */
			same_seats?: boolean;
			/**
			 * Only at the counter: also takes places that the waiting room has promised.
			 * @default false
			 */
			override?: boolean;
			/** Only at the counter: the names of fees that are not charged. */
			waive_fees?: string[];
		};
		/** One event's part of a multi-event claim. Its fields are the same as in a single-event request. */
		ItemRequest: {
			event_id?: components["schemas"]["EventID"];
			/** In place of `event_id`, for a stock. */
			stock_id?: components["schemas"]["StockID"];
			/** In place of `areas`: 1 to 1,000 units of each item or area. */
			counts?: components["schemas"]["Counts"];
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
		/** The number of places per ticket type: `{"child":1}`. The rest have no type. */
		TicketCounts: {
			[key: string]: number;
		};
		BestRequest: {
			/** The number of seats. */
			quantity: number;
			ticket_types?: components["schemas"]["TicketCounts"];
			/** Restricts the search to this price level. */
			category?: string;
			/** Restricts the search to this section. */
			section?: string;
			/** Prefer seats near this seat or this point on the chart. Defaults to the chart's first focal point. */
			near?: string | components["schemas"]["Point"];
			/**
			 * Require adjacent seats. If false, a party of up to 100 may be split.
			 * @default true
			 */
			adjacent?: boolean;
			/**
			 * Whether seats on either side of an aisle count as adjacent.
			 * @default false
			 */
			across_aisle?: boolean;
			/**
			 * How many of the seats must be accessible. Accessible seats are only assigned on request.
			 * @default 0
			 */
			accessible?: number;
			/**
			 * How many of the seats must be companion seats.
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
			/** Only in requests. */
			ticket_types?: components["schemas"]["TicketCounts"];
		};
		SeatVersion: {
			seat_id: string;
			/** The event version at the seat's last change, or 0 if it has never changed. */
			version: number;
		};
		/** The breakdown of `amount`: all places and fees, minus discounts, plus the taxes that are not `included`. `event_id` is included for multi-event holds other than packages. */
		Price: {
			/** One entry per seat and per place in an area. */
			places: {
				event_id?: components["schemas"]["EventID"];
				seat_id?: string;
				area_id?: string;
				ticket_type?: string;
				price: components["schemas"]["Money"];
				/** The tax on the discounted price, included or added, in minor units. Absent if it is 0. */
				tax_amount?: number;
				/** `price` less its share of the discount, plus its fees per ticket, without added tax. Absent if that equals `price`. The subtotals, the other fees and the added taxes add up to `amount`. */
				subtotal?: components["schemas"]["Money"];
			}[];
			fees?: {
				event_id?: components["schemas"]["EventID"];
				name: string;
				amount: components["schemas"]["Money"];
				/** The tax on the fee, included or added, in minor units. Absent if it is 0. */
				tax_amount?: number;
				/** Staff have waived the fee, so its `amount` is 0. */
				waived?: boolean;
				/** The fee is a part of the places' `subtotal`. Absent for a fee per booking. */
				per_ticket?: boolean;
			}[];
			discounts?: {
				event_id?: components["schemas"]["EventID"];
				/** The code. A viewer gets `(hidden)`. */
				voucher: string;
				amount: components["schemas"]["Money"];
			}[];
			/** The tax in the total. Absent if no tax applies. */
			tax?: components["schemas"]["TaxBreakdown"];
		};
		/** Splits an amount into net and tax, in minor units of its currency: `net` + `amount` = `gross`. Values can be negative for a move between rates. */
		TaxBreakdown: {
			/** The amount without tax. */
			net: number;
			/** The sum of the taxes in `rates`. */
			amount: number;
			/** The amount with tax. */
			gross: number;
			/** The part of `net` that no tax applies to. Absent if it is 0. */
			untaxed?: number;
			/** By name, then by rate. Absent if there are none. */
			rates?: components["schemas"]["TaxItem"][];
		};
		/** One tax at one rate. */
		TaxItem: {
			name: string;
			percent: number;
			/** The prices included the tax. Otherwise it was added to them. */
			included: boolean;
			/** The net amount that the tax applies to. Taxes that apply together have the same base, so bases do not add up to `net`. */
			base: number;
			amount: number;
		};
		/** The fields mean what they do in a reservation. */
		QuoteRequest: {
			event_id?: components["schemas"]["EventID"];
			/** In place of `event_id`, for a stock. */
			stock_id?: components["schemas"]["StockID"];
			/** In place of `areas`: 1 to 1,000 units of each item or area. */
			counts?: components["schemas"]["Counts"];
			seat_ids?: string[];
			seats?: components["schemas"]["SeatRequest"][];
			ticket_types?: components["schemas"]["TicketCounts"];
			voucher?: string;
			best?: components["schemas"]["BestRequest"];
			areas?: components["schemas"]["AreaRequest"][];
			/**
			 * For `best`.
			 */
			orphans?: "allow" | "avoid" | "forbid";
			/** Without it, seats of a channel are quoted at the general prices. */
			channel_key?: string;
			package?: string;
			through?: components["schemas"]["EventID"];
			/** Optional. The `Admission-Token` must then be this holder's. */
			holder_id?: string;
			/** Only at the counter: the names of fees that are not charged. */
			waive_fees?: string[];
		};
		Quote: {
			event_id: components["schemas"]["EventID"];
			/** In the order of the chart. */
			seat_ids: string[];
			package?: string;
			/** For a package or a span: the nights that are priced. */
			event_ids?: components["schemas"]["EventID"][];
			through?: components["schemas"]["EventID"];
			areas?: components["schemas"]["AreaRequest"][];
			/** The total, with all fees, taxes and the discount. Absent if the event has no prices, or the request no places. */
			amount?: components["schemas"]["Money"];
			price?: components["schemas"]["Price"];
		};
		/** The hold must keep at least one seat or place. */
		HoldChange: {
			/** All seats that the hold is to have. Those that stay keep their ticket types, and new ones get the types of those that are dropped. */
			seat_ids?: string[];
			/** Instead of `seat_ids`: all seats, each with the ticket type that it is to have. */
			seats?: components["schemas"]["SeatRequest"][];
			/** Adds the best available seats. The search includes the seats that the change drops, so with an empty `seat_ids` it reseats the whole party. */
			best?: components["schemas"]["BestRequest"];
			/** All standing places that the hold is to have. An area without `ticket_types` keeps its types. */
			areas?: components["schemas"]["AreaRequest"][];
			/** In place of `areas`: all units that the hold is to have. An item that is left out, or is 0, is given back. */
			counts?: components["schemas"]["Counts"];
			/** The code of a voucher. An empty string removes the hold's voucher. */
			voucher?: string;
			/**
			 * Takes the current prices, even if they have risen since the hold was made.
			 * @default false
			 */
			reprice?: boolean;
			/**
			 * Only at the counter: also takes places that the waiting room has promised.
			 * @default false
			 */
			override?: boolean;
			/** Only at the counter: all fees that are to be waived. Without it, the hold keeps its waivers. `[]` charges the fees again. */
			waive_fees?: string[];
			/** Unlocks the seats of a channel that the change adds. A hold has seats of at most one channel. */
			channel_key?: string;
			/** The hold's fencing token. Required only for leases. */
			fencing_token?: number;
		};
		AcceptRequest: {
			/** The holder who has joined the queue. Optional only if a token or header identifies the holder. */
			holder_id?: string;
		};
		ExtendRequest: {
			/** Values above 3,600 require permission to run sales. */
			ttl_seconds: number;
			/** The hold's fencing token (the first event's, for a multi-event hold). Either this or `fencing_tokens` is required. */
			fencing_token?: number;
			fencing_tokens?: components["schemas"]["FencingTokens"];
		};
		/** For a multi-event hold: each event's token, keyed by `event_id`. */
		FencingTokens: {
			[key: string]: number;
		};
		/** For a multi-event hold, the per-event fields describe the first event. */
		Hold: {
			hold_id: string;
			event_id: components["schemas"]["EventID"];
			seat_ids: string[];
			/** Places in standing areas, if any. */
			areas?: components["schemas"]["AreaRequest"][];
			/** The units of all its stocks together, by item. The `price` of a hold in one stock lists no places. */
			counts?: {
				[key: string]: number;
			};
			holder_id: string;
			status: "held" | "paying" | "booked" | "released" | "expired";
			/** Increases with every grant in the event. Other systems can use it to detect a stale holder. */
			fencing_token: number;
			/** Omitted from the response to a reservation. */
			held_at?: string;
			/** When the hold expires or ended. Absent once it is booked. */
			expires_at?: string;
			/** The latest `expires_at` that this caller can get by extending the hold. Absent if there is no limit, or unless the status is `held`. */
			extendable_until?: string;
			/** Count down from this time to `expires_at`. */
			server_time: string;
			/** The cost of booking the hold, across all its events. Absent if none of them has prices. */
			amount?: components["schemas"]["Money"];
			price?: components["schemas"]["Price"];
			/** One for each event that a long hold outlasts. */
			warnings?: components["schemas"]["Warning"][];
			/** The event's version after this change. */
			version: number;
			/**
			 * Set only for a lease, which requires the `fencing_token` at every later step.
			 * @constant
			 */
			mode?: "lease";
			/** Set once the hold is booked. */
			booking_id?: string;
			/** Of a released hold: the `hold_id` of the hold that a change has put in its place. */
			replaced_by?: string;
			/** The package that is held. Its `price` is summed over the nights. */
			package?: string;
			/** The last event of the span that is held. Its `price` is summed over the events. */
			through?: components["schemas"]["EventID"];
			/** The hold keeps a subscriber's seats for a renewal. */
			renewal?: boolean;
			/** The hold's latest payment, included until 24 hours after that payment ended. */
			payment?: components["schemas"]["HoldPayment"];
			/** The per-event parts of a multi-event hold. Also present for a single event if the request used `items` or `fencing_tokens`. */
			items?: components["schemas"]["HoldItem"][];
			/** Substitutes for seats that were unavailable. Only in the response to a reservation. */
			substituted?: components["schemas"]["Substitution"][];
			/** Only in the response to a reservation with `"mode":"auto"`. */
			routing?: components["schemas"]["Routing"];
		};
		/** One event's part of a multi-event hold or booking. */
		HoldItem: {
			event_id: components["schemas"]["EventID"];
			seat_ids: string[];
			areas?: components["schemas"]["AreaRequest"][];
			/** Of a stock: `areas` by item. */
			counts?: {
				[key: string]: number;
			};
			fencing_token: number;
			version: number;
			substituted?: components["schemas"]["Substitution"][];
			/**
			 * Set for a night of a booking that has ended.
			 */
			status?: "cancelled" | "exchanged";
		};
		Substitution: {
			/** The unavailable seat. */
			wanted: string;
			/** Its substitute. */
			got: string;
		};
		Routing: {
			/**
			 * The mode that was chosen.
			 */
			pattern: "direct" | "skip_locked" | "optimistic" | "lease" | "queue";
			/** Human-readable text. */
			because: string;
		};
		Fence: {
			/**
			 * Always true; otherwise the response is an error.
			 * @constant
			 */
			valid: true;
			hold_id: string;
			event_id: components["schemas"]["EventID"];
			status: "held" | "paying" | "booked";
			fencing_token: number;
			/** Absent once the hold is booked. */
			expires_at?: string;
			server_time: string;
		};
		BookRequest: {
			hold_id: string;
			/** Books the hold only if it is this holder's. A hold from the waiting room is accepted first, and stays accepted if the booking fails. */
			holder_id?: string;
			/** The hold's fencing token (the first event's, for a multi-event hold). Required only for leases. */
			fencing_token?: number;
			fencing_tokens?: components["schemas"]["FencingTokens"];
			payment: components["schemas"]["PaymentRequest"];
			/** Who sells, for the ledger, such as a till. Only staff may state it. Defaults to the name of your key. */
			seller?: string;
			/** Your shop's order number. It does not have to be unique. */
			order_reference?: string;
			names?: components["schemas"]["SeatNames"];
			email?: string;
			buyer_name?: string;
			/** The addresses of the terms that the buyer has accepted. */
			accepted_terms?: string[];
			/** The language of the buyer's mail, such as `de` or `fr-CH`. */
			language?: string;
			metadata?: components["schemas"]["Metadata"];
		};
		ConfirmRequest: {
			/** Your id of the payment or the order, in printable ASCII. It becomes the booking's `payment_id`. */
			reference: string;
			/** The hold's fencing token (the first event's, for a multi-event hold). Required only for leases. */
			fencing_token?: number;
			/** Who sells, for the ledger. Defaults to the name of your key. */
			seller?: string;
			/** Your shop's order number, by which staff can search. */
			order_reference?: string;
			names?: components["schemas"]["SeatNames"];
			email?: string;
			buyer_name?: string;
			/** The addresses of the terms that the buyer has accepted. */
			accepted_terms?: string[];
			/** The language of the buyer's mail, such as `de` or `fr-CH`. */
			language?: string;
			metadata?: components["schemas"]["Metadata"];
		};
		/** Attendee names of up to 128 bytes, keyed by `seat_id`. For a standing place, send its number within the area, as in `pit#2`, or later its `ticket_id`. Responses use the `ticket_id`. */
		SeatNames: {
			[key: string]: string;
		};
		/** Up to 50 custom key-value pairs. A key is at most 64 bytes and cannot contain a colon. A value is a string of up to 512 bytes, a number within ±1.8e308, `true` or `false`. Metadata, `names` and `accepted_terms` together can be at most 32 KB. */
		Metadata: {
			[key: string]: unknown;
		};
		OrderChange: {
			order_reference?: string | null;
			names?: {
				[key: string]: string | null;
			} | null;
			email?: string | null;
			buyer_name?: string | null;
			metadata?: {
				[key: string]: unknown;
			} | null;
			/** The `revision` that the booking must have. */
			if_revision?: string;
		};
		ImportRequest: {
			items: components["schemas"]["ImportItem"][];
			/**
			 * Also imports places that the waiting room has promised.
			 * @default false
			 */
			override?: boolean;
			/**
			 * Validate the items without importing them. Items that could be imported after the earlier ones of the same request are reported as `valid`.
			 * @default false
			 */
			dry_run?: boolean;
		};
		/** One booking: all of an order's seats for one event, or for several of a series. Requires `seat_ids`, `areas` or both. */
		ImportItem: {
			event_id: components["schemas"]["EventID"];
			seat_ids?: string[];
			areas?: components["schemas"]["AreaRequest"][];
			/** Makes the booking a span from `event_id` through this event. Without `later_nights`, all its events have the same places. */
			through?: string;
			/** The booking's other events with their places, for a stay that has gaps or changes rooms. They must be in one series with `event_id`, and include `through`. Without `through`, the booking is no span. */
			later_nights?: components["schemas"]["ImportNight"][];
			/** Defaults to the `email`, or to the `order_reference` if there is no email. */
			holder_id?: string;
			/** When the booking was sold. Defaults to now. */
			booked_at?: string;
			/** The total amount paid. */
			amount?: components["schemas"]["Money"];
			/** The payment's id in the original system. */
			payment_id?: string;
			/** The order number in the original system. */
			order_reference: string;
			names?: components["schemas"]["SeatNames"];
			email?: string;
			buyer_name?: string;
			/** The addresses of the terms that the buyer accepted at `booked_at`. */
			accepted_terms?: string[];
			/** The language of the buyer's mail, such as `de` or `fr-CH`. */
			language?: string;
			metadata?: components["schemas"]["Metadata"];
			/** Details of some or all tickets. Those without an `amount` share what the others leave of the item's. If all have one, the rest is a booking fee. */
			tickets?: components["schemas"]["ImportTicket"][];
		};
		/** Requires `seat_ids`, `areas` or both. */
		ImportNight: {
			event_id: components["schemas"]["EventID"];
			seat_ids?: string[];
			areas?: components["schemas"]["AreaRequest"][];
		};
		/** Requires `seat_id` or `area_id`. */
		ImportTicket: {
			/** One of the item's events. Without it, the ticket is repeated, with its `amount`, on each event that has its place. */
			event_id?: string;
			/** One of the item's seats. */
			seat_id?: string;
			/** Each ticket with an area is the next place in that area. */
			area_id?: string;
			/** Need not be one of the event's ticket types. */
			ticket_type?: string;
			/** The attendee's name. */
			name?: string;
			/** What was paid for the ticket, with its fees. */
			amount?: components["schemas"]["Money"];
		};
		FileColumn: {
			header: string;
			/** One of the fields, `metadata` or `ignore`. */
			field: string;
			/** Up to three different values from its first lines. */
			samples?: string[];
		};
		/** What was assumed about a spreadsheet. The parameter of the same name changes it. Several values are separated by commas. */
		Guessed: {
			/** The currency of bare numbers and shared signs. */
			currency?: string;
			/** `point` or `comma`. */
			decimal?: string;
			/** What comes first: `day` or `month`. */
			dates?: string;
		};
		ImportedFile: {
			/** For a workbook: the sheet that was read. */
			sheet?: string;
			/** For a workbook: all its sheets. */
			sheets?: string[];
			columns: components["schemas"]["FileColumn"][];
			/** What was left out, such as cancelled lines and totals, and amounts that were ambiguous, rounded or not in the event's currency. */
			warnings: components["schemas"]["Warning"][];
			/** Lines that could not be read. Their orders are not in `items`. More than three similar problems are merged into one, which names their lines. */
			problems: components["schemas"]["Warning"][];
			/** How many lines could not be read, if any. */
			problems_total?: number;
			guessed?: components["schemas"]["Guessed"];
			items: components["schemas"]["ImportedFileItem"][];
		};
		ImportedFileItem: {
			/** The booking's first line. */
			where: string;
			/** Only with `override`: as for an item that is imported as JSON. */
			warning?: string;
			event_id: string;
			/** The last event of a stay or a journey. */
			through?: string;
			/** How many tickets the booking has on all its events. */
			ticket_count: number;
			/** Those of `event_id`, like `areas`. */
			seat_ids?: string[];
			areas?: components["schemas"]["AreaRequest"][];
			amount?: components["schemas"]["Money"];
			order_reference: string;
			/** `imported`, `exists`, `valid` or `failed`, as in Import bookings. */
			status: string;
			booking_id?: string;
			/** Why it failed. */
			error?: {
				code: string;
				detail: string;
			};
		};
		Imported: {
			items: components["schemas"]["ImportedItem"][];
		};
		ImportedItem: {
			order_reference: string;
			/**
			 * `exists` means that the booking was already imported.
			 */
			status: "imported" | "exists" | "valid" | "failed";
			/** Set for a booking imported by this request or an earlier one. */
			booking_id?: string;
			/** Set if a new booking's currency is not its event's, or if its `email` is invalid. The booking then has no `email`, and has the text in the metadata field `invalid_email`, if there is room. Also set if `override` has left too few places for admitted buyers. */
			warning?: string;
			/** Why it failed. */
			error?: {
				/** One of the error codes. */
				code: string;
				/** Human-readable text. */
				detail: string;
			};
		};
		/** The payment details, at most 2,048 bytes. Fields that belong to a different method are rejected. */
		PaymentRequest: {
			/** The payment method. */
			method: string;
			/**
			 * For `sandbox`: the failure to simulate. `decline` declines the payment. `dispute` succeeds, and is then disputed. `timeout` never responds. `late` charges immediately but responds after the delay. `twice` is charged twice under one key. `pending` waits for the delay, as if for the buyer. `capture_fail` authorizes but fails to capture.
			 */
			outcome?: "decline" | "timeout" | "late" | "twice" | "pending" | "capture_fail" | "dispute";
			/** For `sandbox`: the delay. Defaults to 12,000 for `late`, 3,000 for `pending`, and 0 otherwise. */
			delay_ms?: number;
			/** Required for `external`, optional for `cash` and `card`: the shop's own payment id, in printable ASCII. */
			reference?: string;
			/** For `external`, `cash` and `card`: the amount collected. If given, it must equal the total price of the seats across all events. */
			amount?: components["schemas"]["Money"];
			/** For `stripe`: the `pm_…` id from Stripe.js. Either this or `confirmation_token` is required. */
			payment_method?: string;
			/** For `stripe`: the `ctoken_…` id from `stripe.createConfirmationToken`. For a card, create the Elements with `captureMethod: "manual"` and `allowedPaymentMethodTypes: ["card"]`, or `paymentMethodTypes: ["card"]` with a Stripe.js before Endive. */
			confirmation_token?: string;
			/** For `stripe`: `card`, which is the default, or another enabled method, which needs a `return_url`. Create the Elements with only this type, and with the method's capture as `captureMethod`. */
			payment_method_type?: string;
			/** For `stripe`: the URL that the bank redirects the buyer back to. */
			return_url?: string;
		};
		/** A payment for a hold. See payment statuses. */
		HoldPayment: {
			status: "pending" | "succeeded" | "declined" | "failed" | "late" | "returning" | "returned";
			method: string;
			/** The price of the seats. Absent if none of them has a price. */
			amount?: components["schemas"]["Money"];
			/** A human-readable reason why the payment did not succeed. */
			reason?: string;
			/** Why the payment was `declined`, if the buyer can act on it. */
			decline_code?: string;
			/** The payment succeeded after the hold had ended. */
			late?: boolean;
			/** Set once the payment has succeeded. */
			booking_id?: string;
			/** The action that the provider requires in the buyer's browser. Only in the 202 response. */
			next?: components["schemas"]["NextStep"];
		};
		/** The fields depend on the provider. */
		NextStep: {
			/** For Stripe: the type of its `next_action`. */
			type?: string;
			/** For Stripe: the value to pass to Stripe.js. */
			client_secret?: string;
			/** For Stripe: the bank's authentication page, if any. */
			url?: string;
		} & {
			[key: string]: unknown;
		};
		/** For a multi-event booking, `event_id`, `seat_ids` and `areas` describe the first of `items` that has not ended. */
		Booking: {
			booking_id: string;
			/** A short code for people, such as `7K3QM-X9TD4`. Every booking has one. */
			code?: string;
			/** The hold that became this booking. It can change when the booking is moved, and is a new one if the hold had expired. */
			hold_id: string;
			event_id: components["schemas"]["EventID"];
			/** Excludes cancelled seats. A fully cancelled booking lists the last seats it had. */
			seat_ids: string[];
			/** Places in standing areas, if any. */
			areas?: components["schemas"]["AreaRequest"][];
			/** The units of all its stocks together, by item. They have no `tickets`. */
			counts?: {
				[key: string]: number;
			};
			/** The per-event parts of a multi-event booking. Also present for a single event if the request used `fencing_tokens`. */
			items?: components["schemas"]["HoldItem"][];
			/** Set if the booking's nights can change alone, or be exchanged. */
			series?: string;
			/** The package that was sold. */
			package?: string;
			/** Of a span: its last event that has not ended. */
			through?: components["schemas"]["EventID"];
			/** Its assigned rooms, by their first nights. */
			units?: components["schemas"]["AssignedUnit"][];
			holder_id: string;
			/** The provider's payment id. For `external` and a confirmation, the shop's `reference`. */
			payment_id: string;
			/** As in the request. */
			payment_method?: string;
			/**
			 * The payment is `authorized` and being captured, is `captured`, is being refunded, or is fully refunded. A `cash` or `card` payment, or one whose refund the bank has returned, is not `refunded` until the payout. `uncollected` means that the capture failed and the booking was cancelled. `elsewhere` means that the booking was imported or confirmed: another system collected the payment and must handle any refund. `disputed` means that a chargeback is open, and `charged_back` that one was lost.
			 */
			payment_status?: "authorized" | "captured" | "refunding" | "refunded" | "uncollected" | "elsewhere" | "disputed" | "charged_back";
			/** The total paid, including payments for moves and for seats that were later cancelled. Absent if no seat has a price. */
			amount?: components["schemas"]["Money"];
			/** The tax in `amount`. `ledger.tax` is what refunds have left of it. Absent if no tax was charged. */
			tax?: components["schemas"]["TaxBreakdown"];
			/** What providers have refunded. If you collected the sale's payment yourself, it is the total of your own refunds instead, paid out or not: see `owed`. Absent if it is 0. */
			refunded?: components["schemas"]["Money"];
			/** The refunds that the buyer does not have yet, because you have to pay them out. Absent if it is 0. */
			owed?: components["schemas"]["Money"];
			/** Who sold the booking. */
			seller?: string;
			/** Absent if no seat has a price, and in the response to a sale. */
			ledger?: components["schemas"]["Ledger"];
			/** The in-progress payment for the price difference. Only in the 202 response to a move. */
			payment?: components["schemas"]["HoldPayment"];
			/** One ticket per remaining seat and place. Absent once the booking is fully cancelled. */
			tickets?: components["schemas"]["Ticket"][];
			status: "booked" | "cancelled";
			booked_at: string;
			/** When the booking was fully cancelled. */
			cancelled_at?: string;
			/** The event's version after this change. Absent in reads. */
			version?: number;
			/** For conditional changes. Only when a single booking is read. */
			revision?: string;
			/** The booking was imported from another system. */
			imported?: boolean;
			/** What is owed to the buyer and is not in `refunded`, such as a refund that the bank has returned, or the refunds of an imported booking. Absent if it is 0. */
			to_return?: components["schemas"]["Money"];
			/** The chargebacks of the booking's payments, if any. */
			disputes?: components["schemas"]["Dispute"][];
			/** In the response to a cancellation or a move: the rules that it has overridden. */
			warnings?: components["schemas"]["Warning"][];
			/** Your shop's order number. */
			order_reference?: string;
			names?: components["schemas"]["SeatNames"];
			email?: string;
			buyer_name?: string;
			/** The addresses of the terms that the buyer has accepted. */
			accepted_terms?: string[];
			language?: string;
			/** When the payment with `accepted_terms` began. */
			terms_accepted_at?: string;
			metadata?: components["schemas"]["Metadata"];
		};
		/** A ticket for one seat or place. */
		Ticket: {
			/** Unguessable, even from another ticket in the same booking, so it is safe to print as a barcode. */
			ticket_id: string;
			event_id: components["schemas"]["EventID"];
			/** Set for a seat. */
			seat_id?: string;
			/** Set for a place in a standing area. */
			area_id?: string;
			/** `section`, `row` and `number` come from the chart. They are absent for a place in a standing area. */
			section?: string;
			row?: string;
			number?: string;
			category?: string;
			/** For example, `child`. Absent if the ticket has no type. */
			ticket_type?: string;
			/** The attendee's name, from the booking's `names`. */
			name?: string;
			/** The amount paid for the ticket, including its fees and taxes, minus its share of any discount. This amount is refunded if the ticket is returned. Absent if the event has no prices or the booking was imported without an amount. */
			price?: components["schemas"]["Money"];
			/** The tax in `price`. Absent if the sale had no taxes. */
			tax?: components["schemas"]["TaxBreakdown"];
			/** When the ticket was checked in. */
			checked_in_at?: string;
		};
		/** The ledger of a booking. Amounts are in minor units of `currency`. */
		Ledger: {
			currency: string;
			paid: number;
			/** Includes refunds that are `pending` or `owed`. */
			refunded: number;
			refunds?: components["schemas"]["LedgerRefunds"];
			/** What the buyer's bank has taken back. */
			charged_back: number;
			/** `paid` minus `refunded` and `charged_back`. */
			net: number;
			/** The part of `refunded` that you or an earlier system have yet to pay out. */
			owed: number;
			/** The part of `net` that was paid for cancelled tickets. */
			kept: number;
			/** The part of `net` that is refunded once listed tickets are resold, less what chargebacks have returned already. Absent if it is 0. */
			for_resale?: number;
			balance?: components["schemas"]["LedgerBalance"];
			/** Oldest first. */
			entries: components["schemas"]["LedgerEntry"][];
			/** The tax in the ledger's `net`. Absent if no entry has `tax`. */
			tax?: components["schemas"]["TaxBreakdown"];
		};
		/** What the `net` of a ledger was paid for. The amounts add up to it. */
		LedgerBalance: {
			/** The prices of the valid tickets, with their own fees and taxes. */
			tickets: number;
			/** The fees per booking that are neither refunded nor kept. */
			fees: number;
			for_resale: number;
			kept: number;
			/** Negative if the payment of valid tickets was charged back, or could not be collected. For an imported booking: what was paid, less the prices that are known. */
			other: number;
		};
		/** How far the refunds of a ledger have come. With its `owed`, they add up to its `refunded`. An amount of 0 is absent, and so is the object if all are 0. */
		LedgerRefunds: {
			/** Refunded by the provider, or paid out. */
			succeeded?: number;
			/** Waits for the provider, or for the outcome of a dispute. */
			pending?: number;
			/** The provider keeps refusing it. */
			refused?: number;
		};
		LedgerEntry: {
			/**
			 * `kept` moves no money, and transfers move it only between nights. `tax_adjustment` has the amount 0: the tax of a payment has changed, but not its money.
			 */
			type: "payment" | "refund" | "kept" | "chargeback" | "chargeback_reversal" | "tax_adjustment" | "transfer_out" | "transfer_in";
			/**
			 * `waived` is a refund of money that was kept. `repayment` marks two tax adjustments that cancel out.
			 */
			reason?: "sale" | "move" | "cancellation" | "resale" | "waived" | "repayment";
			/**
			 * `pending` waits for the provider, and `owed` for your payout. `cancelled` has moved no money, like a payment that was never captured, and is not in the totals.
			 */
			state: "pending" | "owed" | "succeeded" | "cancelled";
			amount: number;
			/** When the payment was made, or the refund became due. */
			at?: string;
			event_id: components["schemas"]["EventID"];
			/** The payment method, or `imported`. */
			method: string;
			payment_id?: string;
			seller?: string;
			/** For the payment of the sale: the voucher that was used. A viewer gets `(hidden)`. */
			voucher?: string;
			/** For a refund that the provider had made: when it failed after all, as when the bank returns it. */
			failed_at?: string;
			/** When a payout was recorded, or an operator resolved the refund manually. */
			paid_out_at?: string;
			paid_out_by?: string;
			/**
			 * How the refund was paid out, if the payout says so. Otherwise it was by `method`.
			 */
			paid_out_with?: "cash" | "card";
			/** The tax in `amount`. A refund has the tax that was charged, whatever the rates are today. Absent if the payment had no taxes. */
			tax?: components["schemas"]["TaxBreakdown"];
			/** For a `pending` refund: the provider keeps refusing it, or it has failed. The money is not on its way until staff pay it another way. */
			refused?: boolean;
		};
		/** What a change would add to a booking's ledger. Amounts are in minor units of `currency`. */
		ChangePreview: {
			/** Absent if nothing has a price. */
			currency?: string;
			/** What the buyer would have to pay. */
			due: number;
			refund: number;
			kept: number;
			/** What would be refunded or kept too, if the buyer did not have it back through a dispute. It is not part of `refund` or `kept`. Absent if 0. */
			covered?: number;
			/** For a cancellation: the part of `refund`, `covered` and `kept` that was paid as fees. Fees per booking count if the booking would end. */
			fees: number;
			/** The tax in `due` or in `refund`. Absent if there is none. */
			tax?: components["schemas"]["TaxBreakdown"];
			/** What each payment gives of `refund`, the oldest first. Absent if nothing is refunded. */
			refunds?: components["schemas"]["PaymentRefund"][];
			/** What the ledger's `tax` would gain or, if negative, lose. It includes money that was paid earlier, and moves to another rate. Absent if no rate is affected. */
			tax_change?: components["schemas"]["TaxBreakdown"];
			cancelled?: components["schemas"]["CancelledMoney"];
		};
		PaymentRefund: {
			/** The payment method, or `imported`. */
			method: string;
			payment_id?: string;
			amount: number;
			/** No provider has the money, so you would have to pay it out. Otherwise the provider refunds it. */
			by_hand: boolean;
			/** The payment has an open dispute. Nothing is refunded or owed until that is decided. */
			on_hold?: boolean;
		};
		/** For a cancellation: what its `refund`, `kept` and `covered` were paid for. Absent if that is nothing. */
		CancelledMoney: {
			/** With their own fees and taxes. */
			tickets: number;
			booking_fees: number;
			/** The sum of both, and the most that `keep` may be. */
			total: number;
		};
		BookingHistory: {
			booking_id: string;
			event_id: components["schemas"]["EventID"];
			/** Oldest first. */
			items: components["schemas"]["HistoryItem"][];
			/** The places of the tickets that were cancelled or resold, or are for resale. */
			ended: components["schemas"]["HistoryPlace"][];
		};
		/** At most one of the fields may be set. */
		AssignRequest: {
			/** The stay gets exactly these. They may be fewer than its places. */
			units?: string[];
			/** The stay gets any units but these, and leaves those of them that it has. */
			exclude?: string[];
			/**
			 * The stay gives back all its units.
			 * @default false
			 */
			unassign?: boolean;
		};
		AssignedUnit: {
			unit: string;
			/** The nights on which the booking has it, by date, including past ones. */
			event_ids: components["schemas"]["EventID"][];
		};
		HistoryItem: {
			/**
			 * `changed` is about the order details, and `moved` about seats or ticket types. `returned` is the refund of a payment for a move that was not made. `listed` and `withdrawn` are about resale. `scanned_twice` means that a door that was offline has admitted a ticket that was in already.
			 */
			type: "booked" | "imported" | "changed" | "moved" | "reissued" | "tickets_cancelled" | "cancelled" | "returned" | "paid_out" | "kept_refunded" | "tender_corrected" | "listed" | "withdrawn" | "resold" | "checked_in" | "checked_out" | "scanned_twice" | "disputed" | "dispute_won" | "dispute_lost" | "event_cancelled" | "assigned" | "unassigned";
			at: string;
			/** A seller, or the name of a key or a person. */
			by?: string;
			/** The `Usher-Reason` of the call, or the reason for a dispute or for the event's cancellation. */
			reason?: string;
			/** Of a scan. */
			door?: string;
			/** For a reissue, a resale or a scan: the places that its tickets have now. For `tickets_cancelled`: those that have ended. */
			places?: components["schemas"]["HistoryPlace"][];
			/** For `moved`: what the booking had before. A place whose events and type stay the same is left out. A change of more than about 20 places has only their events. */
			from?: components["schemas"]["HistoryPlace"][];
			/** For `moved`: what it had instead. */
			to?: components["schemas"]["HistoryPlace"][];
			/** For `assigned`: all units that the booking then had. */
			units?: string[];
			/** For `booked`: the names of the fees that staff have waived. The audit log says who did. */
			waived_fees?: string[];
			/** The payment method that the amounts are about, if it is only one. */
			method?: string;
			paid?: components["schemas"]["Money"];
			/** For `paid_out`: what was handed over. */
			refunded?: components["schemas"]["Money"];
			/** A refund that has yet to be paid out. It is not in `refunded`. */
			owed?: components["schemas"]["Money"];
			kept?: components["schemas"]["Money"];
			disputed?: components["schemas"]["Money"];
		};
		HistoryPlace: {
			event_id: components["schemas"]["EventID"];
			/** In a move or a cancellation: the place is meant on each event of this span. */
			through?: components["schemas"]["EventID"];
			seat_id?: string;
			area_id?: string;
			/** Only in a move or a cancellation. */
			ticket_type?: string;
		};
		PayoutRequest: {
			/** The amount that you pay. If given, it must be all that is owed. */
			amount?: components["schemas"]["Money"];
			/** Only the refunds of payments by this method, such as `cash` or `imported`. */
			method?: string;
			/** Who pays. Defaults to the name of your key. */
			by?: string;
			/**
			 * How you pay, for the till's report. By default, each refund counts as paid out by the method of its payment.
			 */
			with?: "cash" | "card";
		};
		KeptRefundRequest: {
			/** At most the ledger's `kept`, which is the default. */
			amount?: components["schemas"]["Money"];
			/** See Conditional changes. */
			if_revision?: string;
		};
		TenderRequest: {
			/**
			 * How the buyer has really paid.
			 */
			method: "cash" | "card";
			/** The payment of a move, from the ledger. By default, that of the sale. */
			payment_id?: string;
		};
		BookingPage: {
			items: components["schemas"]["Booking"][];
			/** Pass this as `after` to get the next page. Absent on the last page. */
			next?: string;
			/** Present if items may be missing because a group has halted. */
			incomplete?: boolean;
		};
		MoveRequest: {
			/** The night of the series to exchange the tickets for. With `through`, the new first night of the stay. */
			event_id?: components["schemas"]["EventID"];
			/** The new last night of a stay, which is extended, shortened or shifted. `seats`, `areas` and `ticket_types` then apply to the nights in `event_ids`, or else as a rule to the added nights. It cannot be combined with `best`. */
			through?: components["schemas"]["EventID"];
			/** All nights that a stay is to have afterwards, in any order. It replaces `event_id`, `event_ids`, `through`, `seats`, `areas`, `ticket_types` and `best`. */
			nights?: components["schemas"]["StayNight"][];
			/** The nights whose tickets are meant. An exchange takes one. */
			event_ids?: components["schemas"]["EventID"][];
			/** Maps each old seat, or a `ticket_id`, to the new seat. Either side can be an area, meaning one place in that area. */
			seats?: {
				[key: string]: string;
			};
			/** Maps an old seat or a `ticket_id` to the ticket's new type. An empty string removes the type. */
			ticket_types?: {
				[key: string]: string;
			};
			/**
			 * Allows splitting a table that is sold whole, a ticket type outside its dates, taking promised places, an exchange for a night that is over or beyond a limit per holder, and adding such nights, or nights that are not on sale, to a stay.
			 * @default false
			 */
			override?: boolean;
			/** The `revision` that the booking must have. */
			if_revision?: string;
			/** Moves any number of places from one area to another. */
			areas?: components["schemas"]["AreaMove"][];
			/** Finds the best available seats for the tickets in `best_for`. Its `quantity` must be their number, and it cannot have `ticket_types`. */
			best?: components["schemas"]["BestRequest"];
			/** The old seats, areas or `ticket_id`s of the tickets that get the `best` seats. */
			best_for?: string[];
			/** The name of a channel whose seats and places the tickets may take. Defaults to the channel that they are in. */
			channel?: string;
			/** Pays the price difference. If nothing is due it is ignored, unless it names money that you have collected. The move is then refused: with `amount_mismatch` for an `amount` above 0, and with `payment_failed` for a `reference` without an `amount`. */
			payment?: components["schemas"]["PaymentRequest"];
			/** Who takes that payment, for the ledger. Defaults to the name of your key. */
			seller?: string;
		};
		/** A night of a stay with all its places, named as in a claim. Without places, a night that the stay has keeps its tickets, and any other gets the places and types of the nearest earlier night, or else of the first. */
		StayNight: {
			event_id: components["schemas"]["EventID"];
			seat_ids?: string[];
			/** In place of `seat_ids`: seats with their ticket types. */
			seats?: components["schemas"]["SeatRequest"][];
			areas?: components["schemas"]["AreaRequest"][];
			/** In place of `areas`: the number of places in each area. */
			counts?: components["schemas"]["Counts"];
		};
		AreaMove: {
			area_id: string;
			to_area_id: string;
			quantity: number;
		};
		DisputeRequest: {
			/** The dispute's id at the payment provider. */
			dispute_id: string;
			status: "open" | "won" | "lost";
			/** The disputed amount. Defaults to the recorded one, or else to the whole payment. */
			amount?: components["schemas"]["Money"];
			/** The disputed payment, if it is that of a move. */
			payment_id?: string;
			/** Why the buyer disputes the payment. */
			reason?: string;
		};
		/** A chargeback. */
		Dispute: {
			dispute_id: string;
			event_id: components["schemas"]["EventID"];
			/** Absent if the payment has bought nothing. */
			booking_id?: string;
			payment_method?: string;
			payment_id?: string;
			/**
			 * The organizer has `won` the money back, or has `lost` it.
			 */
			status: "open" | "won" | "lost";
			amount: components["schemas"]["Money"];
			/** The part of `amount` that has replaced refunds. Absent if none has. */
			covered?: components["schemas"]["Money"];
			reason?: string;
			/** The provider's deadline for evidence. */
			respond_by?: string;
			/** When Usher learned of the dispute. */
			opened_at: string;
			closed_at?: string;
		};
		DisputePage: {
			items: components["schemas"]["Dispute"][];
			/** Pass it as `after` for the next page. Absent on the last page. */
			next?: string;
			/** Present if items may be missing because a group has halted. */
			incomplete?: boolean;
		};
		ReissueRequest: {
			/** Only the tickets for these events. Events without valid tickets are skipped, unless none has any. */
			event_ids?: components["schemas"]["EventID"][];
			/** Defaults to all tickets of the booking, except those for its cancelled events. */
			ticket_ids?: string[];
		};
		CancelRequest: {
			/** The seats to select. They must belong to this booking. */
			seat_ids?: string[];
			/** The number of places per area. With `ticket_types`, the rest are tickets without a type. */
			areas?: components["schemas"]["AreaRequest"][];
			/** For a cancellation: the short form of `areas`, as units by item. Like `areas`, it needs an `Idempotency-Key`. */
			counts?: {
				[key: string]: number;
			};
			/** More tickets to select. */
			ticket_ids?: string[];
			/** The nights that are meant. Alone, it selects all their tickets. */
			event_ids?: components["schemas"]["EventID"][];
			/**
			 * For staff: allows a change that breaks a rule.
			 * @default false
			 */
			override?: boolean;
			/** For a cancellation: the `revision` that the booking must have. */
			if_revision?: string;
			/** For a cancellation: how much of the refund to keep, such as a cancellation fee. */
			keep?: components["schemas"]["Money"];
			/**
			 * For a cancellation: `false` keeps all of the refund.
			 * @default true
			 */
			refund?: boolean;
			/**
			 * For a cancellation: `false` writes the units off in the same step, so that nobody gets them. Not for a booking with numbered seats.
			 * @default true
			 */
			restock?: boolean;
			/** An alternative to the query parameter. */
			holder_id?: string;
		};
		PackageSpec: {
			/** The name that buyers see. */
			display_name?: string;
			/** The nights. */
			event_ids: components["schemas"]["EventID"][];
			/** The price of one place on all nights, by category. Other categories are not sold. */
			prices: {
				[key: string]: components["schemas"]["Money"];
			};
			/** Prices by ticket type and category. Each type must exist on all nights to come. A type without a price here pays `prices`. */
			ticket_types?: {
				[key: string]: {
					[key: string]: components["schemas"]["Money"];
				};
			};
		};
		PackageList: {
			items: components["schemas"]["Package"][];
		};
		Package: {
			name: string;
			display_name?: string;
			/** All nights, including past ones. */
			event_ids: components["schemas"]["EventID"][];
			/** The price of one place on all nights, by category. Other categories are not sold. */
			prices: {
				[key: string]: components["schemas"]["Money"];
			};
			/** Prices by ticket type and category. Each type must exist on all nights to come. A type without a price here pays `prices`. */
			ticket_types?: {
				[key: string]: {
					[key: string]: components["schemas"]["Money"];
				};
			};
			/**
			 * `ended` means that no night is left, and `incomplete` that a change was interrupted.
			 */
			status: "open" | "ended" | "incomplete";
			/** The latest `onsale_at` of its nights. */
			onsale_at?: string;
			/** The nights that a buyer gets now, by date. Use the first one's chart and waiting room. */
			nights: components["schemas"]["PackageNight"][];
			/** What `nights` cost, for each category and ticket type. Do not advertise an offer that has `ticket_type_status` or `sold_out`. */
			offers: components["schemas"]["PackageOffer"][];
		};
		PackageNight: {
			event_id: components["schemas"]["EventID"];
			name?: string;
			event_date: string;
			show_time?: string;
			starts_at: string;
		};
		PackageOffer: {
			category: string;
			ticket_type?: string;
			/** The sum of the remaining nights' shares, before fees. */
			price: components["schemas"]["Money"];
			/** What one place costs online, with all fees. */
			first_price: components["schemas"]["Money"];
			/** The fees per booking in `first_price`. */
			per_order: components["schemas"]["Money"];
			/** Tax is added to `first_price`. */
			plus_tax?: boolean;
			/**
			 * Why at least one night does not sell the ticket type now. Absent if all do.
			 */
			ticket_type_status?: "upcoming" | "sold_out" | "ended";
			/** No seat or place of the category is on general sale on all nights. A channel may still have some, and held ones may come back. */
			sold_out?: boolean;
		};
		PackageChannelRequest: {
			channel_key?: string;
			/** For staff: the name of a channel, in place of its key. */
			channel?: string;
		};
		PackageSeats: {
			event_id: components["schemas"]["EventID"];
			epoch: string;
			version: number;
			/** Two bits per seat, in base64. */
			packed: string;
			areas: components["schemas"]["PackageArea"][];
		};
		PackageArea: {
			area_id: string;
			free: number;
		};
		RenewalRequest: {
			/** Any night of last season. */
			from_event_id: components["schemas"]["EventID"];
			/** Defaults to last season's package of the same name. If there is none, the subscribers are the multi-event bookings that include `from_event_id`. */
			from_package?: string;
			/** An RFC 3339 time, a local time, or a date, which means the end of that day. At most 45 days ahead. */
			deadline: string;
			/** The channel with the season's stock. Its seats are held too, and subscribers can change to them. */
			channel?: string;
			/**
			 * Only counts the subscribers.
			 * @default false
			 */
			dry_run?: boolean;
		};
		RenewalReport: {
			package: string;
			/**
			 * `stopped` means that the deadline passed, or the package was deleted, before all seats were held.
			 */
			status: "none" | "running" | "done" | "stopped";
			/** As in the latest request, like the next three. */
			from_event_id?: components["schemas"]["EventID"];
			from_package?: string;
			channel?: string;
			deadline?: string;
			counts: components["schemas"]["RenewalCounts"];
			items: components["schemas"]["RenewalItem"][];
			/** Pass this as `after` to get the next page. Absent on the last page. */
			next?: string;
		};
		/** Subscribers by status. */
		RenewalCounts: {
			/** Grows while the renewals are `running`. */
			total: number;
			held: number;
			renewed: number;
			declined: number;
			expired: number;
			not_held: number;
			/** Those with `missed`, whatever their status. */
			incomplete: number;
		};
		/**
		 * `declined` means that the hold was released, and `not_held` that none of the places could be held.
		 */
		RenewalStatus: "held" | "renewed" | "declined" | "expired" | "not_held";
		/** One subscriber. The first five fields are those of last season's booking. */
		RenewalItem: {
			from_booking_id: string;
			from_code: string;
			holder_id: string;
			buyer_name?: string;
			email?: string;
			status: components["schemas"]["RenewalStatus"];
			/** The hold's first night. */
			event_id?: components["schemas"]["EventID"];
			/** The seats that the hold has, or had last. */
			seat_ids: string[];
			areas?: components["schemas"]["AreaRequest"][];
			/** The places that could not be held. */
			missed?: components["schemas"]["MissedPlace"][];
			/** A ticket type was not available, so its place has the standard price. */
			types_dropped?: boolean;
			/** Only while `held`, like the next two. Staff can book it at the counter. */
			hold_id?: string;
			amount?: components["schemas"]["Money"];
			expires_at?: string;
			/** Once `renewed`. */
			booking_id?: string;
			/** The secret of the subscriber's page, `/?event=EVENT_ID&package=NAME#offer=LINK`. Only for callers who may run sales. */
			link?: string;
		};
		MissedPlace: {
			seat_id?: string;
			/** Set for one place in this area. */
			area_id?: string;
			/**
			 * See Renewals.
			 */
			reason: "missing" | "blocked" | "channel" | "taken" | "unpriced" | "whole" | "too_many" | "erased";
			/** The first night to which the reason applies. */
			event_id?: components["schemas"]["EventID"];
		};
		/** A renewal, as its link shows it. */
		RenewalOffer: {
			status: components["schemas"]["RenewalStatus"];
			package: string;
			deadline: string;
			/** The most places that the subscriber can give the hold. */
			places: number;
			/** The current hold, while `held`. */
			hold_id?: string;
			/** Once `renewed`. */
			booking_id?: string;
			buyer_name?: string;
		};
		Counter: {
			payment_methods: ("cash" | "card")[];
		};
		TillReport: {
			seller: string;
			/** Absent if the span has no beginning. */
			from?: string;
			to: string;
			/** One for each currency and payment method, cash first. */
			items: components["schemas"]["TillItem"][];
			/** Newest first. */
			entries: components["schemas"]["TillEntry"][];
			/** How many entries the span has, regardless of `limit`. */
			entry_count: number;
			/** The last closing up to `to`, if you may see it. */
			last_closing?: components["schemas"]["TillClosing"];
			/** The end of the last closing up to `to`, even of one that you may not see. */
			closed_until?: string;
		};
		/** Amounts are in minor units of `currency`. */
		TillItem: {
			method: string;
			currency: string;
			/** Tickets sold, including those that were cancelled later. Events without prices have no ledgers, and are not counted. */
			tickets: number;
			/** Sales, and surcharges for moves. */
			paid: number;
			paid_out: number;
			/** `paid` minus `paid_out`. It includes tax, and can be negative. */
			net: number;
			/** The tax in `net`. Absent if no entry has any. */
			tax?: components["schemas"]["TaxBreakdown"];
		};
		/** A multi-event booking has an entry for each event's share. */
		TillEntry: {
			at: string;
			type: "sale" | "move" | "payout" | "tax_adjustment";
			booking_id: string;
			event_id: components["schemas"]["EventID"];
			/** 0 unless it is a sale. */
			tickets: number;
			method: string;
			currency: string;
			/** In minor units. Negative for a payout. */
			amount: number;
			/** The tax in `amount`, so it is negative for a payout. */
			tax?: components["schemas"]["TaxBreakdown"];
		};
		TillClosingRequest: {
			/** The till. Defaults to your name. */
			seller?: string;
			/** Must be the end of the last closing, which is the default. A first closing may begin at any time. */
			from?: string;
			/** A time that has passed. */
			to: string;
			/** Each `cash` and `card` item of the report that has moved money or tax needs one. */
			counts: components["schemas"]["TillCount"][];
		};
		/** Amounts are in minor units of `currency`. */
		TillCount: {
			method: "cash" | "card";
			currency: string;
			/**
			 * What was in the drawer at the beginning of the span.
			 * @default 0
			 */
			float?: number;
			/** What is in the drawer, with the float, or the card terminal's total. Only a card total can be negative. */
			counted: number;
		};
		TillClosing: {
			seller: string;
			from?: string;
			to: string;
			items: components["schemas"]["TillBalance"][];
			closed_at: string;
			/** The name of the person or key. Absent on a server without keys. */
			closed_by?: string;
			reason?: string;
			/** The items lack `tax`, because a closing has room for only about 15 rates. The report for `from` and `to` has it. */
			tax_omitted?: boolean;
		};
		/** A count, with the sums that the ledgers had at the closing. */
		TillBalance: {
			method: "cash" | "card";
			currency: string;
			float: number;
			counted: number;
			paid: number;
			paid_out: number;
			/** `float` plus `paid` minus `paid_out`. */
			expected: number;
			/** `counted` minus `expected`. */
			difference: number;
			/** The tax in `paid` minus `paid_out`. */
			tax?: components["schemas"]["TaxBreakdown"];
		};
		TillClosingList: {
			items: components["schemas"]["TillClosing"][];
		};
		/** A ticket with the text of its QR code. */
		SignedTicket: {
			ticket_id: string;
			event_id: components["schemas"]["EventID"];
			/** Set for a seat. */
			seat_id?: string;
			/** Set for a place in a standing area. */
			area_id?: string;
			section?: string;
			row?: string;
			number?: string;
			category?: string;
			/** For example, `child`. Absent if the ticket has no type. */
			ticket_type?: string;
			/** The attendee's name, from the booking's `names`. */
			name?: string;
			price?: components["schemas"]["Money"];
			/** The tax in `price`. */
			tax?: components["schemas"]["TaxBreakdown"];
			/** Absent if the ticket is not checked in. */
			checked_in_at?: string;
			/** The signed text to encode in the QR code. */
			ticket: string;
			/** The booking's short code. */
			booking_code?: string;
		};
		/** A season pass. If its tickets differ, it has the place on most of the nights that are still to come. */
		Pass: {
			pass_id: string;
			/** The signed text to encode in the QR code. It changes only when the whole booking is reissued. */
			ticket: string;
			/** The name of the package. Empty for a span. */
			package: string;
			/** The nights that the pass admits to. */
			event_ids: components["schemas"]["EventID"][];
			/** Its tickets on these nights. Any other ticket admits only with its own code. */
			ticket_ids: string[];
			/** Set for a seat. */
			seat_id?: string;
			/** Set for a place in a standing area. */
			area_id?: string;
			section?: string;
			row?: string;
			number?: string;
			category?: string;
			/** For example, `child`. Absent if the tickets have no type. */
			ticket_type?: string;
			/** The attendee's name, from the booking's `names`. */
			name?: string;
			/** The booking's short code. */
			booking_code?: string;
		};
		TicketKey: {
			/** @constant */
			kty: "OKP";
			/** @constant */
			crv: "Ed25519";
			/** The key in base64url. */
			x: string;
			/** Matches the `kid` in a ticket's JWT header. */
			kid: string;
			/** @constant */
			alg: "EdDSA";
			/** @constant */
			use: "sig";
		};
		/** A valid ticket in the door list. */
		Guest: {
			ticket_id: string;
			event_id: components["schemas"]["EventID"];
			/** Set for a seat. */
			seat_id?: string;
			/** Set for a place in a standing area. */
			area_id?: string;
			section?: string;
			row?: string;
			number?: string;
			category?: string;
			/** For example, `child`. Absent if the ticket has no type. */
			ticket_type?: string;
			/** The attendee's name, from the booking's `names`. */
			name?: string;
			booking_id: string;
			/** The booking's short code. */
			booking_code?: string;
			/** The role `door` gets `(hidden)` in place of an e-mail address. */
			holder_id: string;
			/** The shop's order number. */
			order_reference?: string;
			/** Absent if the ticket is not checked in. */
			checked_in_at?: string;
			/** Where the ticket was checked in. */
			door?: string;
			/** When the ticket left, if it has not come in since. */
			left_at?: string;
			/** Set if a season pass stands for the ticket. */
			pass_hash?: string;
		};
		DoorList: {
			items: components["schemas"]["DoorBooking"][];
			/** Pass this as `after` to get the next page or, after the last one, later changes. Absent with `name`. */
			next?: string;
			/** The next page is there already. */
			more?: boolean;
			/** The list begins again, so empty the copy first. Set on the first page, and after a change of the chart or a restore. */
			reset?: boolean;
			/** On the last page. The ids of tickets that are sold later sort after it, and all others before it. */
			sold_after?: string;
			/** With `reset`: the ranges of ticket ids whose sales a restore has lost. */
			lost?: components["schemas"]["TicketRange"][];
			/** The event is cancelled, so no ticket admits. */
			cancelled?: boolean;
			/** With `reset`: the display names of sections, by `section`. An unnamed section has an empty one. */
			section_names?: {
				[key: string]: string;
			};
			/** With `reset`: the names of standing areas, by `area_id`. */
			area_names?: {
				[key: string]: string;
			};
		};
		TicketRange: {
			/** Sorts before the ids in the range. */
			from: string;
			/** Sorts after them. */
			to: string;
		};
		/** What door staff may know of a booking. */
		DoorBooking: {
			booking_id: string;
			/** The booking's short code. */
			booking_code?: string;
			buyer_name?: string;
			/** The valid tickets. */
			tickets: components["schemas"]["DoorTicket"][];
			/** The season passes of a package. */
			passes?: components["schemas"]["DoorPass"][];
		};
		/** What a season pass stands for at this event. */
		DoorPass: {
			pass_hash: string;
			/** Absent if the pass does not admit. */
			ticket_id?: string;
			/**
			 * Why it does not admit.
			 */
			reason?: "listed" | "resold" | "exchanged" | "cancelled" | "reissued" | "replaced";
		};
		/** A valid ticket with its newest scan. */
		DoorTicket: {
			ticket_id: string;
			event_id: components["schemas"]["EventID"];
			/** Set for a seat. */
			seat_id?: string;
			/** Set for a place in a standing area. */
			area_id?: string;
			section?: string;
			row?: string;
			number?: string;
			category?: string;
			/** For example, `child`. Absent if the ticket has no type. */
			ticket_type?: string;
			/** The attendee's name, from the booking's `names`. */
			name?: string;
			/** The time of the first entry. */
			checked_in_at?: string;
			/** The newest entry or exit. */
			last_scan?: {
				at: string;
				door?: string;
				exit?: boolean;
			};
		};
		CheckinCounts: {
			event_id: components["schemas"]["EventID"];
			/** The number of currently valid tickets. */
			tickets: number;
			/** The number of tickets that have come in, including those that have left or were later cancelled. */
			checked_in: number;
			/** How many of these have not left. */
			inside?: number;
			doors: {
				/** Empty for check-ins that did not name a door. */
				door: string;
				/** The number of tickets that first came in at this door. */
				checked_in: number;
			}[];
		};
		CheckinRequest: {
			/** The scanned text, or a manually entered `ticket_id` or `pass_id`. */
			ticket: string;
			/** The name of the door. */
			door?: string;
			/** The event that this door admits to. Tickets for other events are rejected. Without it, a ticket or a season pass admits only around the day of its event. */
			event_id?: string;
			/**
			 * The holder leaves.
			 * @default false
			 */
			exit?: boolean;
			/** The time of an earlier offline scan, at most 7 days ago. If the ticket has got a new ID since the door's list was made, the scan counts for that one, unless the ticket was reissued before the scan, or twice since the list was made. */
			scanned_at?: string;
		};
		/** An entry or an exit of a ticket. */
		Checkin: {
			ticket_id: string;
			event_id: components["schemas"]["EventID"];
			/** Set for a seat. */
			seat_id?: string;
			/** Set for a place in a standing area. */
			area_id?: string;
			section?: string;
			row?: string;
			number?: string;
			category?: string;
			/** For example, `child`. Absent if the ticket has no type. */
			ticket_type?: string;
			/** The attendee's name, from the booking's `names`. */
			name?: string;
			checkin_id: string;
			booking_id: string;
			door?: string;
			/** The time of this scan. */
			checked_in_at: string;
			/** The holder has left. */
			exit?: boolean;
			/** The ticket had come in before. */
			reentry?: boolean;
			/** With `exit`: as far as the server knows, the ticket was not inside. */
			not_inside?: boolean;
			/** Absent unless the check-in was undone. */
			undone_at?: string;
			/** What staff should correct, if the ticket was typed with the wrong keyboard layout or Caps Lock. Only in the response to the check-in. */
			scanner_fault?: string;
		};
		Report: {
			/** As in the request. */
			by?: string;
			/** How many events the report covers. */
			events: number;
			total: components["schemas"]["ReportTotal"];
			/** Categories and sections are in the order of the chart, and events by date; these are listed even without sales. Other items are ordered by `key`. An empty `key` is last. */
			items: components["schemas"]["ReportItem"][];
			/** How many items `top` has left out. */
			omitted?: number;
			/** The sums of these items. Together with `items`, they add up to `total`. */
			rest?: components["schemas"]["ReportTotal"];
			/** Amounts in different currencies are never added up. `total` and `items` are in the currency of most bookings, and any other bookings are here, with their tickets. */
			other_currencies?: components["schemas"]["ReportInCurrency"][];
		};
		ReportInCurrency: {
			total: components["schemas"]["ReportTotal"];
			items: components["schemas"]["ReportItem"][];
			/** How many items `top` has left out. */
			omitted?: number;
			/** The sums of these items. Together with `items`, they add up to `total`. */
			rest?: components["schemas"]["ReportTotal"];
		};
		/** All amounts are in one currency. If nothing has a price, it is `XXX`. */
		ReportTotal: {
			/** Tickets that are valid now. A cancelled event has none. */
			tickets: number;
			/** How many of them are checked in. */
			checked_in: number;
			/** Seats and standing places, including blocked ones, but not those of cancelled events. Only totals, categories, sections and events have it. */
			capacity?: number;
			/** Bookings that are not cancelled. One whose tickets are in several items counts with its first valid ticket. A venue counts a multi-event booking once, except in its items by event. */
			bookings: number;
			/** Payments, including those that were refunded later. */
			paid: components["schemas"]["Money"];
			/** Refunds, including those that are pending or owed. */
			refunded: components["schemas"]["Money"];
			/** Chargebacks that are open or lost. */
			charged_back: components["schemas"]["Money"];
			/** What exchanges have brought from other nights, less what they have taken there. Absent if it is 0. */
			transferred?: components["schemas"]["Money"];
			/** `paid` − `refunded` − `charged_back` + `transferred`. It includes tax. */
			net: components["schemas"]["Money"];
			/** The part of `refunded` that has yet to be paid out without a provider. */
			owed: components["schemas"]["Money"];
			/** The part of `net` that was paid for cancelled tickets. */
			kept: components["schemas"]["Money"];
			/** The fees in the prices of the valid tickets, and those of their bookings. */
			fees: components["schemas"]["Money"];
			/** How much more the valid tickets would have cost without vouchers. */
			discounts: components["schemas"]["Money"];
			/** The tax in `net`, so `tax.gross` is `net`. Absent if no booking in this currency has tax, and in `rest` if the items have none. */
			tax?: components["schemas"]["TaxBreakdown"];
		};
		ReportItem: {
			/** The category, seller, date and so on. A standing area is a section whose key is its `area_id`. With `by=tax`, a rate such as `VAT 7% included`, or `overlap`. Empty for what has none, such as the sales without a voucher. */
			key: string;
			/** For people: the display name of a category, section or ticket type, an event's name and date, or else the `key`. */
			name: string;
			/** Tickets that are valid now. A cancelled event has none. */
			tickets: number;
			/** How many of them are checked in. */
			checked_in: number;
			/** Seats and standing places, including blocked ones, but not those of cancelled events. Only totals, categories, sections and events have it. */
			capacity?: number;
			/** Bookings that are not cancelled. One whose tickets are in several items counts with its first valid ticket. A venue counts a multi-event booking once, except in its items by event. */
			bookings: number;
			/** Payments, including those that were refunded later. */
			paid: components["schemas"]["Money"];
			/** Refunds, including those that are pending or owed. */
			refunded: components["schemas"]["Money"];
			/** Chargebacks that are open or lost. */
			charged_back: components["schemas"]["Money"];
			/** What exchanges have brought from other nights, less what they have taken there. Absent if it is 0. */
			transferred?: components["schemas"]["Money"];
			/** `paid` − `refunded` − `charged_back` + `transferred`. It includes tax. */
			net: components["schemas"]["Money"];
			/** The part of `refunded` that has yet to be paid out without a provider. */
			owed: components["schemas"]["Money"];
			/** The part of `net` that was paid for cancelled tickets. */
			kept: components["schemas"]["Money"];
			/** The fees in the prices of the valid tickets, and those of their bookings. */
			fees: components["schemas"]["Money"];
			/** How much more the valid tickets would have cost without vouchers. */
			discounts: components["schemas"]["Money"];
			/** The tax in `net`. Present if the total has it, except by `category`, `section`, `ticket_type` and `channel`. */
			tax?: components["schemas"]["TaxBreakdown"];
		};
		Attendance: {
			/** As in the request. */
			by?: string;
			total: components["schemas"]["AttendanceTotal"];
			items: components["schemas"]["AttendanceItem"][];
		};
		AttendanceTotal: {
			/** Tickets that are valid now. A cancelled event has none. */
			tickets: number;
			/** How many of them are checked in. */
			checked_in: number;
			/** Seats and standing places, including blocked ones, but not those of cancelled events. Only totals, categories, sections and events have it. */
			capacity?: number;
		};
		AttendanceItem: {
			/** As in a report. With `by=time`, the start of the five minutes in the event's time zone, such as `2030-05-01T18:40:00+02:00`. */
			key: string;
			/** As in a report. */
			name: string;
			/** Tickets that are valid now. A cancelled event has none. */
			tickets: number;
			/** How many of them are checked in. */
			checked_in: number;
			/** Seats and standing places, including blocked ones, but not those of cancelled events. Only totals, categories, sections and events have it. */
			capacity?: number;
		};
		WaitStatus: "waiting" | "offered" | "booked" | "lapsed" | "left";
		WaitRequest: {
			/** The shop's id for the buyer. Optional only if a token or header identifies the holder. */
			holder_id?: string;
			/** The number of seats or places. The party gets all of them or none. */
			quantity: number;
			/** A chart category. If omitted, any seats, or places in any area, are acceptable. */
			category?: string;
			/**
			 * If `false`, the seats do not have to be adjacent.
			 * @default true
			 */
			adjacent?: boolean;
			/** The opposite of `adjacent`, so that the `request` of a place in the waiting room can be sent as it is. */
			apart?: boolean;
			/** Instead of `category`: the acceptable categories, in order of preference. */
			categories?: string[];
			/** Rules out the categories in which a ticket may cost more, with its fees. It is compared once, when the party joins. */
			max_price?: components["schemas"]["Money"];
			/** How many of the seats must be accessible. */
			accessible?: number;
			/** How many of the seats must be companion seats. */
			companion?: number;
			/** The buyer's invitation code. Required only if the event's waiting room is `invited_only`, and the holder has not used an invitation yet. */
			invitation?: string;
			/** Where the offer is sent, if the buyer gets mail. A guest who has confirmed an address can give no other. */
			email?: string;
			/** The language of the buyer's mail, such as `de` or `fr-CH`. */
			language?: string;
			/** How many of the party are of each ticket type. */
			ticket_types?: components["schemas"]["TicketCounts"];
			/** The code of a voucher for the offer. */
			voucher?: string;
		};
		OfferTickets: {
			/** Change the entry only if it is this holder's. */
			holder_id?: string;
			/** How many of the party are of each ticket type. */
			ticket_types?: components["schemas"]["TicketCounts"];
			/** The code of a voucher for the offer. */
			voucher?: string;
		};
		WaitlistEntry: {
			entry_id: string;
			event_id: components["schemas"]["EventID"];
			holder_id: string;
			quantity: number;
			category?: string;
			/** Only for a party with several categories or a maximum price. `category` is then the first one. */
			choices?: {
				/** The acceptable categories that were within `max_price`. */
				categories?: string[];
				max_price?: components["schemas"]["Money"];
			};
			/** The seats do not have to be adjacent. */
			apart?: boolean;
			accessible?: number;
			companion?: number;
			status: components["schemas"]["WaitStatus"];
			joined_at: string;
			/** The number of waiting parties that joined earlier. Some may want different seats. */
			ahead?: number;
			/** The hold that was offered. */
			hold_id?: string;
			offer_expires_at?: string;
			email?: string;
			booking_id?: string;
			/** Absent if the party has asked for no ticket types and no voucher. */
			pricing?: {
				ticket_types?: components["schemas"]["TicketCounts"];
				/**
				 * `pending` until the offer is made. The code is not shown.
				 */
				voucher?: "pending" | "applied" | "rejected";
				/** Some ticket types were sold out or not on sale when the offer was made. Those tickets have the standard price, and are not in `ticket_types`. */
				types_dropped?: boolean;
			};
		};
		WaitlistPage: {
			items: components["schemas"]["WaitlistEntry"][];
			/** The cursor for the next page. Absent on the last page. */
			next?: string;
		};
		Resale: {
			booking_id: string;
			items: components["schemas"]["ResaleItem"][];
			/** The rules that a request with `override` has overridden. */
			warnings?: components["schemas"]["Warning"][];
		};
		ResaleItem: {
			/** Only in a booking of several nights. */
			event_id?: components["schemas"]["EventID"];
			seat_id?: string;
			/** Set for one place in this area. */
			area_id?: string;
			/**
			 * `cancelled` means that the booking was cancelled before the ticket was sold.
			 */
			status: "on_sale" | "sold" | "taken_back" | "cancelled";
			amount?: components["schemas"]["Money"];
			given_at: string;
			/** When the ticket was sold or withdrawn. */
			ended_at?: string;
			/** The ID that the ticket had. Absent if it was listed before cluster version 16. */
			ticket_id?: string;
			ticket_type?: string;
		};
		JoinRequest: {
			/** The shop's id for the buyer. Optional only if a token or header identifies the holder. Seats must be held under the same id. */
			holder_id?: string;
			/** One of the room's tiers. The tier in a buyer's token is applied automatically. */
			tier?: string;
			/** For a series waiting room: the events that the buyer wants, in order of preference. Only the first four are ranked. Defaults to all events that the token or key is for. */
			nights?: components["schemas"]["EventID"][];
			/** The buyer's invitation code. Required only if the waiting room is `invited_only`. Case, spaces and dashes are ignored. */
			invitation?: string;
			/** Where to redirect the buyer on admission. It must match the event's `return_urls`. It can have a query, but not the parameters `usher_token` or `usher_ticket`. */
			return_url?: string;
			request?: components["schemas"]["QueueRequest"];
			/** The IP address of a visitor for whom a backend joins. The holder then counts as an anonymous guest of that network, with its share, its rate limits of joins and the bot check. The event needs `guest_checkout`. A buyer's token cannot send it. */
			visitor_address?: string;
			/** Joins the line of the channel with this key. Claims with its admission need the key too. Wrong keys count against the same rate limit as in claims. */
			channel_key?: string;
			/** Joins the line of the channel with this name. A buyer's token must name it. An API key can name any, so a shop must not pass this field on from its buyers. `""` joins the general line, whatever the token names. */
			channel?: string;
			/** Where to announce the admission, if the buyer gets mail. Only if `first_use_seconds` is above 300. A guest who has confirmed an address can give no other, and with their own token need not give it. */
			email?: string;
			/** The language of that mail, such as `de` or `fr-CH`. */
			language?: string;
		};
		/** The seats that the admission should hold, at the first of the buyer's nights that has them. A request never affects the draw, the order or a price. */
		QueueRequest: {
			/** The number of seats or places. The party gets all of them or none. */
			quantity: number;
			/**
			 * If `false`, the seats do not have to be adjacent. Responses have `apart` instead.
			 * @default true
			 */
			adjacent?: boolean;
			/** The opposite of `adjacent`. */
			apart?: boolean;
			/** How many of the seats must be accessible. */
			accessible?: number;
			/** How many of the seats must be companion seats. */
			companion?: number;
			/** The acceptable categories, in order of preference. Defaults to any. */
			categories?: string[];
			/** How many of the party are of each ticket type, for at most three types. */
			ticket_types?: components["schemas"]["TicketCounts"];
			/** Rules out the categories in which a ticket may cost more at the admission, with its fees. An amount above 262,142 is rounded down, and keeps at least five digits. */
			max_price?: components["schemas"]["Money"];
		};
		RoomDemand: {
			/** In the lobby and in line, with or without a request. */
			people: number;
			requests: number;
			/** The sum of the requests' quantities. */
			tickets: number;
			/** Ordered by event, category and quantity. */
			items: components["schemas"]["RequestCount"][];
		};
		RequestCount: {
			/** The preferred night. Absent for buyers who take any. */
			event_id?: components["schemas"]["EventID"];
			/** The preferred category. Absent for buyers who take any. */
			category?: string;
			/** The size of the party. */
			quantity: number;
			requests: number;
		};
		/**
		 * | `state` | the buyer | next |
		 * |---|---|---|
		 * | `lobby` | is waiting for the opening and the draw | `waiting` |
		 * | `waiting` | is in line or, with the `reason` `network_limit`, is a deferred guest | `admitted`. A guest who was deferred on joining first gets a place in the `lobby` or in line |
		 * | `admitted` | may buy, using the `admission_token` | `left`, `expired` |
		 * | `left` | is done. `reason` is `booked`, or `left` if the buyer gave up | can rejoin at the end of the line |
		 * | `expired` | ran out of time. `reason` is `not_used` if the session never started, otherwise `timed_out`. With `not_eligible`, the event no longer sells to this guest. With `forgotten`, the ticket ended long ago | can rejoin at the end of the line |
		 */
		Place: {
			/** The queue ticket. */
			ticket: string;
			/** The event to buy for: that of `hold_id`, or else the first preferred event that has seats left. */
			event_id: components["schemas"]["EventID"];
			/** For a series waiting room: all the events that the buyer wants. */
			events?: components["schemas"]["EventID"][];
			state: "lobby" | "waiting" | "admitted" | "left" | "expired";
			/**
			 * Why the state is `left` or `expired`, or why a guest is `waiting` without a position. With `guarantee`, the free places are kept for the buyers inside.
			 */
			reason?: "booked" | "left" | "not_used" | "timed_out" | "not_eligible" | "forgotten" | "network_limit" | "guarantee";
			/** The buyer's lane. Absent for the general lane. */
			tier?: string;
			/** The channel in whose line the buyer waits. Absent in the general line. */
			channel?: string;
			/** With `channel`: pass it as `line` to read this line's progress and draw. Anyone who has it can see the channel's prices. */
			line_id?: string;
			request?: components["schemas"]["QueueRequest"];
			/** While `admitted`: the hold that was made for the request, which must be accepted. It follows a change of the hold, and stays if the hold ends. */
			hold_id?: string;
			/**
			 * While `admitted`: why nothing was held for the request. `limit` means the event's limits or the invitation, and `network_limit` the share of the guest's network. The buyer can still choose seats.
			 */
			no_hold_reason?: "no_seats" | "too_expensive" | "limit" | "not_on_sale" | "network_limit";
			/** Some requested ticket types were not available, so those tickets have the standard price. */
			types_dropped?: boolean;
			/** The place has an address: the join's `email`, or the one that its guest has confirmed. */
			has_email?: boolean;
			/** The position in line, starting at 1. It can increase when people join another tier. Only while `waiting`, and not for a deferred guest. */
			position?: number;
			/** The number of people ahead: `position` minus 1. */
			ahead?: number;
			/** The estimated wait. Absent until the speed of the line is known, while `paused` or `nothing_left`, and for a deferred guest. */
			eta_seconds?: {
				low: number;
				high: number;
			};
			/** The number of admissions per minute, or 0 while it is unknown. */
			rate_per_minute: number;
			/** A keyed hash of the holder, as shown in the list of entrants. */
			entrant: string;
			/** The initial position within the tier, by draw or by arrival. It does not change when others leave. Absent while a guest is deferred. */
			drawn_place?: number;
			/** When the line opens: at the event's `onsale_at`, or at the start of the channel's presale. */
			opens_at?: string;
			/**
			 * The waiting room's phase: before the opening, during the draw, or after it.
			 */
			phase: "before" | "drawing" | "line";
			/** Admissions are paused. Like all flags in this object, it is absent when false. */
			paused?: boolean;
			/** The operator's message to buyers. */
			paused_reason?: string;
			/** The message to everybody who waits, as plain text. Only in the states `lobby` and `waiting`. */
			message?: string;
			/** The requested events have no free seats. The buyer is skipped but keeps the place, in case seats are freed. */
			nothing_left?: boolean;
			/** The sale has ended for all requested events, so nobody else is admitted for them. */
			sale_over?: boolean;
			/** The number of people in the lobby. Only in state `lobby`. */
			in_lobby?: number;
			/** The epoch of the waiting room, for looking up the drawn place. Only in state `lobby`. */
			epoch?: string;
			/** The token to send in the `Admission-Token` header. Only while `admitted`. */
			admission_token?: string;
			/** While `admitted`: the deadline for starting the session or, if `session_started`, when it ends. */
			expires_at?: string;
			/** While `admitted` to the general line of a room with a guarantee: how many more places are kept for this buyer. */
			guaranteed?: number;
			/** The session was started by the first hold or by `start`. */
			session_started?: boolean;
			server_time: string;
			/** Where to redirect the admitted buyer: the request's `return_url`, with `usher_ticket` added to the query, and `usher_token` if the place has an `admission_token`. */
			redirect_url?: string;
		};
		VerifyRequest: {
			event_id: components["schemas"]["EventID"];
			/** The `usher_token` parameter from the buyer's redirect URL. */
			admission_token: string;
			/** Rejects a token issued to a different holder. By default, any holder's token is accepted. */
			holder_id?: string;
			/**
			 * Starts the session if it has not started. Set this when the buyer arrives, because an admission expires unless its session starts within `first_use_seconds`.
			 * @default false
			 */
			start?: boolean;
			/** Your ID for the visitor's browser, such as a random cookie. The first one starts the session and binds the admission. The same admission with another one gets `admission_in_use`. A call without it is not checked. */
			session?: string;
			/** Starts the session, and ends it after this time unless another call with `idle_seconds` comes. The session never lasts longer than `session_seconds`. Each such call is a write. */
			idle_seconds?: number;
		};
		VerifiedAdmission: {
			/**
			 * Always true; an invalid token returns an error.
			 * @constant
			 */
			valid: true;
			/** The queue ticket. Use it to leave the queue when the buyer is done. */
			ticket: string;
			event_id: components["schemas"]["EventID"];
			/** As in the place. */
			entrant: string;
			tier?: string;
			/** The channel whose presale has admitted the buyer. Outside its presale, an admission from a channel's line gets `admission_foreign`. */
			channel?: string;
			session_started: boolean;
			/** When the session ends, or the deadline for starting it. */
			expires_at: string;
			/** With `session` or `idle_seconds`: the latest that `expires_at` can become. */
			session_ends_at?: string;
			server_time: string;
		};
		HealthReport: {
			/** Requests since this reporter's last report. */
			requests: number;
			/** Those of `requests` that were slow or failed. */
			slow: number;
		};
		/** `in_lobby`, `waiting`, `admitted`, `in_shop` and `over` add up to `joined`. */
		Room: {
			/** `event/` or `series/`, followed by the name. A series has a number after that if another organizer has used its name first. The id of a channel's line begins with `channel/`. */
			room_id: string;
			/** The events that share the waiting room. */
			events: components["schemas"]["EventID"][];
			/**
			 * See `state` in the settings for the meaning of each value.
			 */
			state: "open" | "paused" | "closed" | "draining";
			/** The message shown to buyers while the room is `paused` or `closed`. */
			reason?: string;
			/** The message to everybody who waits, in any state. */
			message?: string;
			/**
			 * Before the opening, during the draw, or after it.
			 */
			phase: "before" | "drawing" | "line";
			opens_at?: string;
			max_active: number;
			new_per_minute: number;
			/** The current target rate, in admissions per minute. */
			pace: number;
			pace_mode: "fixed" | "auto";
			session_seconds: number;
			first_use_seconds: number;
			/**
			 * What holds the line back. Absent if nothing does, or the room does not admit.
			 */
			limited_by?: "max_active" | "new_per_minute" | "guarantee" | "ramp_up" | "usher" | "payments" | "shop";
			/**
			 * Present once the shop has reported its health to a room with an automatic pace. It is `stopped` after 30 seconds without a report, and the pace then does not rise.
			 */
			health_reports?: "arriving" | "stopped";
			/** Queue tickets issued so far. */
			joined: number;
			in_lobby: number;
			/** People in line, and deferred guests. */
			waiting: number;
			/** Guests in `waiting` who have no place yet, because their networks have their share. Absent if there are none. */
			deferred?: number;
			/** People in `waiting` whose events still have seats. */
			possible: number;
			/** People who are admitted but have not started their session. */
			admitted: number;
			/** Active sessions. */
			in_shop: number;
			/** With a guarantee: the free places that are kept for those inside. */
			promised?: number;
			/** Queue tickets that have ended. */
			over: number;
			/** Only for an `invited_only` waiting room. */
			invitations?: {
				/** The number of invitations, at most 500,000. */
				total: number;
				/** The number that have been used to join. */
				used: number;
			};
			admitted_last_minute: number;
			/** People who left the line. */
			gave_up_last_minute: number;
			/** How fast the line moves. */
			rate_per_minute: number;
			/** Changes when the server is restored from a backup. */
			epoch: string;
			/** The number of the key that currently signs tokens. */
			key_no: number;
			/** Increases with every change to the waiting room. */
			version: number;
			server_time: string;
			/** Only with `line`: the channel of that line. */
			channel?: string;
			line_id?: string;
			/** Only without `line`: the lines of channels. The other fields do not count their people. */
			lines?: components["schemas"]["ChannelLine"][];
		};
		ChannelLine: {
			channel: string;
			/** The value for the `line` parameter. */
			line_id: string;
			opens_at?: string;
			/** In the lobby and in line. */
			waiting: number;
			/** Admitted, or in their sessions. */
			inside: number;
		};
		RoomChange: {
			/** This field and the next are the same as in the event. */
			max_active?: number;
			new_per_minute?: number;
			/** Sets the current admissions per minute of a room with `"pace":"auto"`, which keeps adjusting from there. At most `new_per_minute`. */
			pace?: number;
			/**
			 * `paused`: people can join, but nobody is admitted. `draining`: nobody can join, but those waiting are still admitted. `closed`: nobody can join or is admitted. Active sessions continue in every state.
			 */
			state?: "open" | "paused" | "closed" | "draining";
			/** The message to show to buyers. Only with `paused` and `closed`. */
			reason?: string;
			/** A message to everybody who waits: one line of plain text, at most 500 bytes. It replaces the previous one, and `""` withdraws it. */
			message?: string;
			/**
			 * Rotates the token signing key. Tokens signed with the previous key stay valid until the next rotation. This is not idempotent: a retry rotates the key again.
			 * @default false
			 */
			rotate_key?: boolean;
		};
		OnSale: {
			event_id: components["schemas"]["EventID"];
			server_time: string;
			/** For how long this node has had no contact with the leader. Absent unless the figures may be old. */
			stale_seconds?: number;
			places: components["schemas"]["OnSalePlaces"];
			/** The categories that have places, in chart order. */
			categories: components["schemas"]["OnSaleCategory"][];
			/** All bookings ever made, including imported ones and those that were cancelled since. */
			bookings: number;
			/** Those of the last 60 seconds. */
			bookings_last_minute: number;
			recent: components["schemas"]["OnSaleCheckouts"];
			last_day: components["schemas"]["OnSaleCheckouts"];
			/** The time from a claim's arrival at the leader to its result, without the network and the HTTP server. The leader measures it on a sample of the claims for all events in this event's Raft group, since those wait for each other. Absent if this event has granted no hold within the window, or if the leader does not respond within 500 ms. */
			latency?: {
				/** The 99th percentile, in milliseconds. */
				p99_ms: number;
				/** How far back the sample goes. */
				window_seconds: number;
			};
			room?: components["schemas"]["Room"];
		};
		SaleSummary: {
			/** The `net` of the event's report in each currency, first in that of most bookings. Empty if nothing has a price. */
			revenue: components["schemas"]["Money"][];
			/** Tickets sold, including those that were cancelled since. Imports and sales whose payment has failed do not count. */
			tickets: number;
			/** The bookings of these tickets. */
			bookings: number;
			/** Those of the last 60 seconds. */
			tickets_last_minute: number;
			/** Those of the last 60 seconds. */
			bookings_last_minute: number;
			demand?: components["schemas"]["SaleDemand"];
			/** How long the free and held places last at the last minute's pace. Absent unless that minute had at least five orders, the line moves, and its demand covers all remaining places. Without a waiting room, the estimate looks at most 30 minutes ahead. */
			sell_out_seconds?: number;
			/** From the first sale or the first person in the waiting room. If nothing has happened for an hour, the history of the whole sale ends with its last change. */
			history: components["schemas"]["SalePoint"][];
			/** The time between two points. The last one may be nearer. */
			step_seconds: number;
		};
		/** Covers all events that share the waiting room. Absent without one. */
		SaleDemand: {
			/** In the lobby, in line and inside. */
			people: number;
			/** What they want if each buys as many tickets as this event's average booking has, or one before the first sale. */
			tickets: number;
			/** Free and held places of the events whose sale has not ended. */
			places_left: number;
			/** How long the last person will wait, counted from the opening if that is still to come. Absent if nobody waits, or nobody is admitted. */
			wait_seconds?: {
				low: number;
				high: number;
			};
		};
		/** The sums of the sale before a moment. */
		SalePoint: {
			at: string;
			tickets: number;
			bookings: number;
			/** In minor units of the first currency of the summary's `revenue`. */
			revenue: number;
			/** The waiting room's highest counts since the point before. Absent before this node has seen anybody in it. */
			line?: {
				/** In the lobby and in line. */
				waiting: number;
				inside: number;
				admitted_last_minute: number;
			};
		};
		OnSalePlaces: {
			/** Seats and standing places. The next four add up to it. */
			total: number;
			free: number;
			held: number;
			booked: number;
			/** Including the unsold seats of channels. */
			blocked: number;
		};
		OnSaleCategory: {
			/** Empty for places without a category. */
			name: string;
			/** Seats and standing places. The next four add up to it. */
			total: number;
			free: number;
			held: number;
			booked: number;
			/** Including the unsold seats of channels. */
			blocked: number;
			/** How many of `total` are standing places. */
			standing: number;
		};
		/** How the attempts to buy have ended: in `recent` during the last 5 minutes, and in `last_day` during the last 24 hours, each less at most a minute. The payment of a booking for several events counts for one of them. A payment that the buyer has abandoned until the hold expired does not count. */
		OnSaleCheckouts: {
			/** When the window begins: a whole minute. */
			since: string;
			/** Bookings, as in `bookings`. */
			booked: number;
			/** Payments that the provider has declined. */
			declined: number;
			/** Payments that the provider has rejected as invalid, has cancelled, or could not capture. */
			failed: number;
		};
		NewInvitation: {
			/** Letters A to Z, digits, spaces and `- . _ /`, including at least four letters or digits. Defaults to an unguessable generated code such as `ACDE-FGHJ-KMNP`. */
			code?: string;
			/** The holder's limit of seats and places at the event, held and booked combined. By default, only the event's limit applies. */
			seats?: number;
		};
		NewCodes: {
			/** The number of codes to generate. */
			count: number;
			/** The seat limit for each code, as above. */
			seats?: number;
		};
		Invited: {
			/** The number of new invitations. */
			added: number;
			/** The number of existing invitations whose `seats` was updated. */
			changed: number;
			/** The invitations with generated codes, in request order. */
			made: components["schemas"]["Invitation"][];
			/** For a spreadsheet: how its columns were read. */
			columns?: components["schemas"]["FileColumn"][];
			/** What was left out of a spreadsheet. Absent if nothing was. */
			warnings?: components["schemas"]["Warning"][];
		};
		Invitation: {
			code: string;
			/** Absent if there is no limit. */
			seats?: number;
			/** The holder who joined with the code. Absent if it is unused. */
			holder_id?: string;
			/** How many seats and places the holder currently has at this event. */
			holder_seats?: number;
		};
		InvitationPage: {
			items: components["schemas"]["Invitation"][];
			/** The cursor for the next page. Absent on the last page. */
			next?: string;
		};
		Progress: {
			/** Changes after a restore from a backup. Places must then be read again. */
			epoch: string;
			/** Grows with each change of the waiting room, within an epoch. */
			version: number;
			/** When the document was made. It advances even if nothing changes. */
			server_time: string;
			/** `before`, `drawing` or `line`. */
			phase: string;
			/** When the sale and the draw begin. */
			opens_at?: string;
			/** Nobody is being admitted. */
			paused?: boolean;
			/** The message from the operator. */
			paused_reason?: string;
			/** The message to everybody who waits, as plain text. */
			message?: string;
			/** The number of people who wait for the draw. */
			in_lobby: number;
			/** The number of people in line. */
			waiting: number;
			/** Admissions per minute, or 0 while they are unknown. */
			rate_per_minute: number;
			/** The free places are kept for the buyers inside. A place in line then has the `reason` `guarantee`. */
			held_by_guarantee?: boolean;
			/** Names the chunks with the drawn places. Absent until the draw is complete. */
			draw_id?: string;
			/** How long an admitted buyer has to start the session. */
			first_use_seconds: number;
			/** The longest safe interval between two reads of this document. */
			poll_seconds: number;
			/** Buyers read their drawn place at a random moment within this time after `opens_at`. */
			spread_seconds: number;
			/** Buyers connect when they are fewer than this many positions from the front. */
			near: number;
			pace: components["schemas"]["ProgressPace"];
			/** The clock by which tiers share admissions. */
			clock: number;
			/** The published events of the waiting room. */
			nights: components["schemas"]["ProgressNight"][];
			/** The general lane, then the tiers by name. */
			lanes: components["schemas"]["ProgressLane"][];
			/** Absent for the general line. */
			line_id?: string;
			/** Pairs of numbers, ascending: a position, and the tickets that are requested up to and including it, for any night. Absent until the draw is complete, and while nobody has a request. */
			requested?: number[];
		};
		/** How fast the line moves. */
		ProgressPace: {
			/** Admissions per second. With 0 they are unknown, and so is the wait. */
			per_second: number;
			/** How many buyers are admitted first, at `free_per_second`. */
			free: number;
			/** Admissions per second until `max_active` is reached. */
			free_per_second: number;
			/** The fraction of the line for whom something is left. */
			share: number;
			/** The fraction of those near the front that leaves each second. */
			give_up: number;
			/** The rate was measured for a whole minute. */
			steady?: boolean;
		};
		ProgressNight: {
			event_id: components["schemas"]["EventID"];
			/** Nothing is free for this line at the moment. */
			nothing_left?: boolean;
			/** The sale has ended. */
			sale_over?: boolean;
			stock?: components["schemas"]["ProgressStock"];
		};
		/** What an event has for the people in this line. It changes without a new `version`. Absent after the sale. */
		ProgressStock: {
			/** Free seats and places. Held ones may come back. */
			left: number;
			/** Absent if nothing has a price. */
			currency?: string;
			categories: components["schemas"]["ProgressCategory"][];
		};
		ProgressCategory: {
			name: string;
			left: number;
			/** The lowest price of an order of one ticket with all fees, in minor units: of what is left, or of the whole category if nothing is. */
			price: number;
			/** The highest price of the whole category, if it differs. A request gets the category only if its `max_price` covers that. */
			max_price?: number;
			/** A tax is added to these prices. */
			plus_tax?: boolean;
			/** The preselected ticket type that has these prices. Absent for the standard price. */
			ticket_type?: string;
			/** How many more tickets the cap of `ticket_type` allows, in all categories together. Only if that is below `left`. */
			type_left?: number;
			/** With `type_left`: the lowest price of the tickets after those. Absent if they are free of charge. */
			later_price?: number;
			/** The highest price of those later tickets, if it differs. */
			later_max_price?: number;
		};
		ProgressLane: {
			/** Absent for the general lane. */
			tier?: string;
			/** The *a* of the ratio `"a:b"`. */
			every?: number;
			/** The *b* of that ratio. */
			share?: number;
			/** The clock when people began to wait in this tier. Absent if 0. */
			base?: number;
			/** Admissions from this tier since then. Absent if 0. */
			served?: number;
			/** The number of people in this lane. */
			waiting: number;
			/** Pairs of numbers, from place 1 on: the length of a stretch of places, and how many of them still wait. */
			runs: number[];
			/** For each of `nights`, the first place that still waits for it, or else the first place not yet given. */
			fronts: number[];
			/** Places up to this one may have been admitted for an event that `nights` does not list. */
			check_up_to?: number;
		};
		Draw: {
			/** SHA-256 of the seed, in hexadecimal. */
			commitment: string;
			/** Stays false if the event has no lobby, for example because it has no `onsale_at`. */
			done: boolean;
			/** In hexadecimal. Secret until the draw is complete. */
			seed?: string;
			/** Random bytes that were added once the lobby had closed, in hexadecimal. Absent until the draw is complete, and in draws from before cluster version 19. */
			entropy?: string;
			/** SHA-256 over all entrants, in hexadecimal. */
			digest?: string;
			/** The number of people in the draw. */
			entrants: number;
			/** When the draw began. */
			at?: string;
		};
		FeedPage: {
			items: (components["schemas"]["FeedItem"] | components["schemas"]["NewsItem"] | components["schemas"]["OfferItem"] | components["schemas"]["DeletionItem"] | components["schemas"]["AdmissionItem"] | components["schemas"]["StockItem"])[];
			/** The cursor to pass as the next `after`. Store it together with the items, and treat it as opaque. */
			next: string;
			/** Present if changes are held back because a group has halted or has no leader. None is lost: they follow `next` once the group has resumed. */
			incomplete?: boolean;
			/** More changes are available, so continue without waiting. */
			more: boolean;
		};
		FeedItem: {
			/** Identifies the change, is the same for all readers, and does not occur in other installations. A booking's ids increase in bytewise order, unless the server is restored from a backup. */
			id: string;
			/**
			 * The type of the latest change.
			 */
			type: "booking.created" | "booking.captured" | "booking.seats_cancelled" | "booking.moved" | "booking.cancelled" | "booking.refunded" | "booking.uncollected" | "booking.disputed" | "booking.assigned" | "booking.checked_in" | "booking.changed" | "booking.imported" | "booking.resale";
			/** When it changed. */
			timestamp: string;
			/** The current state of the booking. A multi-event booking is a single feed item, with its parts in `items`. */
			data: components["schemas"]["Booking"];
		};
		/** An event notification, for readers that have opted in. */
		NewsItem: {
			id: string;
			type: "event.changed" | "event.cancelled" | "event.ended";
			timestamp: string;
			/** The current state of the event. */
			data: components["schemas"]["Event"];
		};
		/** A notification that a waiting list party was offered seats, for readers that have opted in. */
		OfferItem: {
			id: string;
			type: "waitlist.offered";
			timestamp: string;
			/** The current state of the party's entry. */
			data: components["schemas"]["WaitlistEntry"];
		};
		/** A notification that it is a holder's turn in a ballot, for readers that have opted in. */
		AdmissionItem: {
			id: string;
			type: "queue.admitted";
			timestamp: string;
			data: components["schemas"]["QueueAdmission"];
		};
		/** A notification that a stock was adjusted, for readers that have opted in. */
		StockItem: {
			id: string;
			type: "stock.changed";
			timestamp: string;
			/** The current levels. */
			data: components["schemas"]["StockLevels"];
		};
		/** The current state of an admission. It has neither the queue ticket nor the admission token, which are secrets. */
		QueueAdmission: {
			/** The event of the hold, or else the first wanted one that had something left. */
			event_id: components["schemas"]["EventID"];
			holder_id: string;
			email: string;
			language?: string;
			/** Only in the line of a channel. */
			channel?: string;
			/** The hold that was made for the request. Read it with your key for its seats, price and status: that does not accept it. */
			hold_id?: string;
			/**
			 * Why nothing was held for the request.
			 */
			no_hold_reason?: "no_seats" | "too_expensive" | "limit" | "not_on_sale" | "network_limit";
			/** Some ticket types were not available, so those tickets have the standard price. */
			types_dropped?: boolean;
			/** The latest time to begin the session or, once it has begun, its end. It is never after the end of the event's sale or, without a hold, of the channel's presale. */
			expires_at: string;
		};
		/** A notification that an event was deleted, for readers that have opted in. */
		DeletionItem: {
			id: string;
			type: "event.deleted";
			timestamp: string;
			data: components["schemas"]["DeletedEvent"];
		};
		DeletedEvent: {
			event_id: components["schemas"]["EventID"];
			venue_id: string;
		};
		/** A FeedItem whose `id` is in the header. */
		Message: {
			/**
			 * The type of the latest change.
			 */
			type: "booking.created" | "booking.captured" | "booking.seats_cancelled" | "booking.moved" | "booking.cancelled" | "booking.refunded" | "booking.uncollected" | "booking.disputed" | "booking.assigned" | "booking.checked_in" | "booking.changed" | "booking.imported" | "booking.resale" | "event.changed" | "event.cancelled" | "event.ended" | "event.deleted" | "waitlist.offered" | "queue.admitted" | "stock.changed";
			/** When it changed. */
			timestamp: string;
			/** The current state of the booking or, for a notification, of the event, waiting list entry, admission or stock. */
			data: components["schemas"]["Booking"] | components["schemas"]["Event"] | components["schemas"]["WaitlistEntry"] | components["schemas"]["DeletedEvent"] | components["schemas"]["QueueAdmission"] | components["schemas"]["StockLevels"];
		};
		NoticeResult: {
			/** The payment belongs to this server. */
			known: boolean;
			/** This webhook was already received. */
			repeated: boolean;
		};
		GuestRequest: {
			event_id: string;
			/** From an earlier response for the same venue. Ignored if there is a `code`. */
			refresh_token?: string;
			/** The address to which the code was sent. */
			email?: string;
			challenge?: string;
			/** In the digits of any script. Spaces and dashes are ignored. */
			code?: string;
		};
		GuestToken: {
			token: string;
			expires_at: string;
			holder_id: string;
			/** Valid for 400 days. Keep the newest one for each venue, as a secret. */
			refresh_token: string;
			/** The guest has confirmed an address. */
			confirmed: boolean;
		};
		GuestCodeRequest: {
			event_id: string;
			/** One plain address in ASCII, without a name, quotes or comments. Write an international domain as `xn--…`. */
			email: string;
			/** By default, the first in `Accept-Language`. So it is for a guest's bookings and waiting list entries. */
			language?: string;
		};
		GuestChallenge: {
			challenge: string;
			expires_at: string;
		};
		MailedLink: {
			/** What follows `#order=` or `#offer=` in the URL. */
			link: string;
		};
		LinkToken: {
			token: string;
			expires_at: string;
			holder_id: string;
			/** For a booking over several events, the first. */
			event_id: string;
			/** Only for an order. */
			booking_id?: string;
			/** Only for an offer. */
			entry_id?: string;
			/** The queue ticket. Only for a turn in a ballot. */
			ticket?: string;
			/** The address to which the link was sent. Only for a turn in a ballot, or a renewal. */
			email?: string;
			/** Only for a renewal. The token can change, release and pay for its hold, and then works like that of an order. It reaches nothing else of the holder. */
			renewal?: components["schemas"]["RenewalOffer"];
		};
		GuestSecretRotation: {
			/**
			 * How long the previous secret is still accepted. The default is a year, for the links in buyers' mail. Use 0 after a leak.
			 * @default 31536000
			 */
			overlap_seconds?: number;
		};
		GuestSecret: {
			revision: number;
			created_at: string;
			/** Absent if there is no overlap. */
			old_secret_expires_at?: string;
		};
		SaleCheck: {
			can_buy: boolean;
			/**
			 * The most urgent one.
			 */
			warning?: "no_prices" | "no_sign_in" | "codes_need_mail" | "tickets_not_mailed" | "unknown_addresses" | "anonymous_guests" | "presale_prices_unused";
			/** The warning of this name applies, even if `warning` is another. Absent when false. */
			unknown_addresses?: boolean;
			/** The warning of this name applies, even if `warning` is another. Absent when false. */
			anonymous_guests?: boolean;
			/** The warning of this name applies, even if `warning` is another. Absent when false. */
			presale_prices_unused?: boolean;
		};
		NetworkList: {
			/** The event's `limits.network_percent`, or its default. */
			network_percent: number;
			/** How many unpaid seats and places one network may hold. Anonymous guests stop at half. Absent if there is no bound. */
			places_share?: number;
			/** How many places one network may now have in the general line. Anonymous guests stop at half. Absent if there is no bound, or no waiting room. */
			queue_share?: number;
			/** By the sum of their counts, the highest first. */
			items: components["schemas"]["Network"][];
		};
		/** What the guests of one network have of an event. */
		Network: {
			/** A keyed hash, which does not reveal the IP address. */
			network_id: string;
			/** Seats and places that are not paid yet. */
			held_places: number;
			/** Queue tickets in the lobby or in line, in all lines of the waiting room. */
			queued: number;
			/** Queue tickets that are admitted and have not finished. */
			inside: number;
			/** Queue tickets that wait for a place, because the network has its share of a line or, with a guarantee, of the places. */
			deferred: number;
			/** Parties that wait on the waiting list. */
			waitlisted: number;
		};
		RemovedNetwork: {
			/** Released holds, without the offers that have ended with their admissions. */
			holds: number;
			/** Ended queue tickets, including deferred ones. */
			queued: number;
			/** Parties that were taken off the waiting list. */
			waitlisted: number;
			/** Holds that stay, because they are being paid for or are not complete yet. */
			holds_kept: number;
		};
		OrderLinksRequest: {
			email: string;
			/** By default, that of the first order. */
			language?: string;
		};
		MailLog: {
			booking_id: string;
			items: components["schemas"]["MailLogEntry"][];
		};
		MailLogEntry: {
			kind: "tickets" | "order_changed" | "order_cancelled" | "event_postponed" | "event_cancelled" | "refund_changed";
			status: "queued" | "sent" | "deferred" | "rejected";
			/** Absent if the booking's `email` has changed since. Earlier addresses are not stored. */
			to?: string;
			/** Absent while it is queued. */
			at?: string;
			/** The SMTP reply code, if it was deferred or rejected. */
			reply_code?: number;
		};
		FailedMailPage: {
			items: components["schemas"]["FailedMail"][];
			/** The cursor of the next page. Absent on the last one. */
			next?: string;
			/** Items may be missing, because a group has halted. */
			incomplete?: boolean;
		};
		FailedMail: {
			event_id: string;
			/** Absent for an offer from the waiting list, for a turn in a ballot, for a renewal, and for news of an event that could not be read. */
			booking_id?: string;
			status: "deferred" | "rejected";
			/** The SMTP reply code. Absent if there was no reply. */
			reply_code?: number;
			/** The last attempt. */
			at: string;
		};
		VenueWebhook: {
			webhook_id: string;
			venue_id: string;
			/** Where messages are posted. It must use `https`, have no user or fragment, and lead to a public address. */
			url: string;
			/** Also send event notifications. Off in a new webhook. */
			news: boolean;
			/** Also send `booking.imported`. Off in a new webhook. */
			imported: boolean;
			/** A multi-event booking is sent to the webhooks of its first event's venue. If it includes events of other venues, it is sent only if they are all listed here. Your key must cover them. */
			other_venues?: string[];
			created_at: string;
			/** Signs the messages. Present only after creation and rotation. */
			secret?: string;
			/** When the previous secret stops signing. Absent if it already has. */
			old_secret_expires_at?: string;
			/** The time of the oldest change that has not been delivered yet, as of about a second ago. Present only in reads, and only if there is such a change. */
			pending_since?: string;
		};
		DeadLetter: {
			/** The message's `Webhook-Id`. */
			message_id: string;
			/** The type of the change. */
			type: string;
			event_id: components["schemas"]["EventID"];
			/** Absent for an event notification. */
			booking_id?: string;
			/** The HTTP status of the receiver's last response. Absent if there was none. */
			status?: number;
			/** When the message was dead-lettered. */
			failed_at: string;
			/** A retry is in flight. */
			retrying?: boolean;
		};
		DeadLetterPage: {
			items: components["schemas"]["DeadLetter"][];
			/** The cursor to pass as `after`. Absent on the last page. */
			next?: string;
			/** Present if items may be missing because a group has halted. */
			incomplete?: boolean;
		};
		/** Give either `message_ids` or `all`. */
		DeadLetterChoice: {
			message_ids?: string[];
			/** All dead letters of the webhook. */
			all?: boolean;
		};
		VenueOrigins: {
			venue_id: string;
			origins: string[];
		};
		Batch: {
			calls: components["schemas"]["Call"][];
		};
		/** One API call, equivalent to an HTTP request. */
		Call: {
			/** Echoed in the result. */
			id?: number;
			/** Method, path and query: `GET /v1/events?limit=10`. */
			call: string;
			/** The request body. */
			body?: {
				[key: string]: unknown;
			};
			/** Equivalent to the `Idempotency-Key` header. Keys are shared with plain HTTP requests. */
			idempotency_key?: string;
			/** Other headers, such as `{"Admission-Token":"…"}`. */
			headers?: {
				[key: string]: string;
			};
		};
		BatchAnswer: {
			/** In the order of the calls. */
			answers: components["schemas"]["Answer"][];
		};
		Answer: {
			/** The call's `id`. Absent if it had none. */
			id?: number;
			/** The HTTP status code. */
			status: number;
			/** `X-Request-Id`, and any `Location`, `Retry-After`, `ETag`, `Allow`, `Link` and `Usher-…` headers of the response. */
			headers?: {
				[key: string]: string;
			};
			/** The response body, or a problem. Absent for 204 and 304. */
			body?: {
				[key: string]: unknown;
			};
		};
		Dependent: {
			kind: "key" | "staff" | "session" | "webhook";
			/** The `key_id`, `staff_id`, `session_id` or `webhook_id`. */
			id: string;
			/** For staff the e-mail address, and for a webhook the URL. */
			name: string;
			/** Absent for a webhook. */
			role?: string;
			/** Empty for all venues. */
			venues: string[];
			created_at: string;
		};
		KeyRequest: {
			/** Identifies the key's owner. A replacement key should have the same name. */
			name: string;
			/** `door`, `viewer`, `box-office`, `shop`, `admin` or `gateway`. */
			role: string;
			/** The `venue_id`s that the key is scoped to. Defaults to all venues. */
			venues?: string[];
			/** When the key expires: a timestamp, or a date, meaning the end of that day in UTC. It must be before the year 10000. By default, it never expires. */
			expires_at?: string;
		};
		Key: {
			key_id: string;
			name: string;
			role: "door" | "viewer" | "box-office" | "shop" | "admin" | "gateway";
			/** Empty for all venues. */
			venues: string[];
			status: "active" | "expired" | "revoked";
			created_at: string;
			/** Absent if the key never expires. */
			expires_at?: string;
			revoked_at?: string;
			/** When the key was last used on this node. Absent if it has not been used since the node started. */
			last_used_at?: string;
		};
		NewKey: {
			key_id: string;
			name: string;
			role: "door" | "viewer" | "box-office" | "shop" | "admin" | "gateway";
			/** Empty for all venues. */
			venues: string[];
			status: "active";
			created_at: string;
			/** Absent if the key never expires. */
			expires_at?: string;
			/** What callers send as `Authorization: Bearer …`. */
			secret: string;
			/** Signs buyer tokens. Only for the `shop` role. */
			signing_key?: string;
		};
		AuditPage: {
			items: {
				number: number;
				at: string;
				/** The key, or the one from which the session was made. Absent if there is none. */
				key_id?: string;
				/** The session in which the request was made. */
				session_id?: string;
				/** The name of the key, or of the session's person. */
				name?: string;
				/** The address that the request came from. */
				address?: string;
				/** The request's method and path. Waived fees are added to the path as `waive_fees` parameters. */
				action: string;
				reason?: string;
				/** The response status, or 499 if the caller left before the change was attempted. Absent while the request is in flight, or if its node stopped before responding. */
				status?: number;
				/** The URL of the created resource. */
				made?: string;
				/** The holder that the request named. */
				holder_id?: string;
				/** Why a routine action needed an operator: `external_payment`, `long_hold`, `staff_ticket`, `override`, `check_in` or `sign_in`. */
				privilege?: string;
			}[];
			/** The cursor for the next page. Absent on the last page. */
			next?: string;
		};
		Caller: {
			/** The caller has full access without a key. */
			trusted: boolean;
			/**
			 * Absent for callers without a key.
			 */
			role?: "buyer" | "door" | "viewer" | "box-office" | "shop" | "admin" | "gateway";
			key_id?: string;
			/** The caller's session. */
			session_id?: string;
			/** The name of the key, or of the session's person. */
			name?: string;
			/** What the caller may do, at least for some venues. Each operation names the one that it needs in `x-right`. */
			permissions: ("ask" | "buy" | "check-in" | "govern" | "make" | "read" | "read-door" | "read-own" | "relay" | "run" | "see")[];
			/** The only holder that the caller may act for. */
			holder_id?: string;
			/** The only booking that the token of an order link reaches. */
			booking_id?: string;
			venues?: string[];
			events?: string[];
			tier?: string;
			/** When the key, token or session expires. */
			expires_at?: string;
		};
		SignInOptions: {
			/** False if an application that embeds Usher authenticates the callers itself. */
			sessions: boolean;
			/**
			 * What this caller may do without a key or a session. `everything`: the caller is local and the server has no keys, or the server has `--trust-callers`. `nothing`: it is closed until it has a key.
			 */
			keyless: "everything" | "public" | "nothing";
			/** True if the server has `--trust-callers`, so that its first key locks nobody out. Otherwise absent. */
			trusts_callers?: boolean;
			/** The identity provider's name. Absent if there is none. */
			provider?: string;
			/** True if staff can ask for a link by mail. Otherwise absent. */
			mail?: boolean;
		};
		SignInMailRequest: {
			/** In any letter case. */
			email: string;
			/** Of the message, as a BCP 47 tag. Defaults to English. */
			language?: string;
		};
		/** Has `link`, or `key`, or `code` and `state`. */
		SignInRequest: {
			/** The token in the fragment of a one-time link. */
			link?: string;
			/** A key's secret. The session gets the key's name, role and venues. */
			key?: string;
			/** From the identity provider. */
			code?: string;
			/** From the identity provider. */
			state?: string;
		};
		SignInLinkRequest: {
			/** The person or device, as the audit log will name it. */
			name: string;
			/** `door`, `viewer`, `box-office`, `shop` or `admin`. */
			role: string;
			/** The `venue_id`s that the session is scoped to. Defaults to all venues. */
			venues?: string[];
			/**
			 * How long the link can be opened.
			 * @default 600
			 */
			valid_seconds?: number;
			/** How long the session lasts from then on. Defaults to the server's `--session-length`. */
			session_seconds?: number;
			/** What precedes `/console` in the link, such as `https://tickets.example.com` or `https://shop.example/tickets`. Defaults to the server's `--console-url`, or else to the address of this request's node, unless that has `--no-console`. */
			origin?: string;
		};
		Session: {
			session_id: string;
			name: string;
			role: "door" | "viewer" | "box-office" | "shop" | "admin";
			/** Empty for all venues. */
			venues: string[];
			method: "link" | "key" | "oidc";
			/** The key from which the session was made. Revoking it ends the session. */
			key_id?: string;
			/** The person's id at the identity provider. For a link, the `staff_id` of the person who got or made it. */
			subject?: string;
			/**
			 * `unused` until the link is opened.
			 */
			status: "unused" | "active";
			created_at: string;
			/** When the session ends, or the link while it is unused. */
			expires_at: string;
		};
		SignInLink: {
			session_id: string;
			name: string;
			role: "door" | "viewer" | "box-office" | "shop" | "admin";
			/** Empty for all venues. */
			venues: string[];
			method: "link" | "key" | "oidc";
			/** The key from which the session was made. Revoking it ends the session. */
			key_id?: string;
			/** The person's id at the identity provider. For a link, the `staff_id` of the person who got or made it. */
			subject?: string;
			/**
			 * `unused` until the link is opened.
			 */
			status: "unused" | "active";
			created_at: string;
			/** When the session ends, or the link while it is unused. */
			expires_at: string;
			/** The `link` for signing in. */
			token: string;
			/** Opens the console and signs in. */
			url: string;
			/** The URL as a QR code, in SVG. */
			qr_svg: string;
		};
		StaffMember: {
			/** The `subject` of their sessions. */
			staff_id: string;
			/** In lower case. */
			email: string;
			name: string;
			role: "door" | "viewer" | "box-office" | "shop" | "admin";
			/** Sorted. Empty for all venues. */
			venues: string[];
			created_at: string;
		};
		StaffRequest: {
			/** One address, without a name. */
			email: string;
			/** The person, as the audit log and the till will name them. */
			name: string;
			/** `door`, `viewer`, `box-office`, `shop` or `admin`. */
			role: string;
			/** The `venue_id`s that their sessions are scoped to. Empty for all venues, as an admin must have. */
			venues?: string[];
		};
		StaffChange: {
			/** One address, without a name. */
			email?: string;
			/** The person, as the audit log and the till will name them. */
			name?: string;
			/** `door`, `viewer`, `box-office`, `shop` or `admin`. */
			role?: string;
			/** The `venue_id`s that their sessions are scoped to. Empty for all venues, as an admin must have. */
			venues?: string[];
		};
		VenuePage: {
			items: {
				venue_id: string;
				/** From its profile. */
				name?: string;
				/** How many events it has, including ended and cancelled ones. */
				events: number;
			}[];
			/** Pass this as `after` to get the next page. Absent on the last page. */
			next?: string;
		};
		VenueProfile: {
			venue_id: string;
			name?: string;
			/** The postal address, with `\n` between its lines. */
			address?: string;
			/** Where buyers' replies go. */
			contact_email?: string;
			terms_url?: string;
			privacy_url?: string;
			/** Of mail to buyers whose language is unknown, as a BCP 47 tag. */
			language?: string;
			/** Absent if the venue has no logo. */
			logo_sha256?: string;
		};
		VenueProfileRequest: {
			name?: string;
			/** The postal address, in up to 8 lines with any line ends. */
			address?: string;
			/** Where buyers' replies go: one address, without a name. */
			contact_email?: string;
			/** The terms of sale, as an `https` or `http` URL. */
			terms_url?: string;
			/** The privacy notice, likewise. */
			privacy_url?: string;
			/** Of mail to buyers whose language is unknown, as a BCP 47 tag. */
			language?: string;
			/** Must be the one in the path. */
			venue_id?: string;
			/** Ignored, so that a profile can be sent back as it was read. */
			logo_sha256?: string;
		};
		QuotaChange: {
			/** Events that are not archived. */
			events?: number | null;
			/** Seats of these events. */
			seats?: number | null;
			/** Bytes of these events' settings. */
			settings_bytes?: number | null;
			/** Versions of charts. */
			charts?: number | null;
			/** Bytes of these versions as JSON. */
			chart_bytes?: number | null;
			/** Deletions of events and charts in 24 hours. */
			deletions?: number | null;
		};
		VenueUsage: {
			venue_id: string;
			/** By the names of the quotas. */
			quotas: {
				[key: string]: components["schemas"]["QuotaUse"];
			};
		};
		QuotaUse: {
			/** What the venue uses. */
			used: number;
			/** What counts against `limit` for the caller. The venues of a key share a default, so this includes what its other venues use of it. */
			counted: number;
			limit: number;
			/** No limit is set for the venue. A default applies only to keys that are scoped to venues. */
			default: boolean;
		};
		EraseRequest: {
			/** Erase everything of this holder. */
			holder_id?: string;
			/** Erase the bookings with this address, and everything of a holder whose ID it is. */
			email?: string;
			/** Erase everybody's data in this event. */
			event_id?: components["schemas"]["EventID"];
		};
		Erasure: {
			erasure_id: string;
			/**
			 * See the deadline.
			 */
			status: "erasing" | "purging" | "done";
			/**
			 * The field that the request had.
			 */
			by: "holder_id" | "email" | "event_id";
			/** Only if the request had it. */
			event_id?: components["schemas"]["EventID"];
			/** The only venues in which it erases. Absent for all venues. */
			venues?: string[];
			requested_at: string;
			/** When the data must be gone from all data directories. */
			deadline: string;
			erased: components["schemas"]["ErasedCounts"];
			/** The nodes whose data directories may still have the data. */
			pending_nodes?: string[];
		};
		/** The records from which data was removed. After a change of leader, the counts may be too low. */
		ErasedCounts: {
			bookings: number;
			/** Including holds that have ended or were booked, which are kept for a day. */
			holds: number;
			/** Including queue tickets that had an address. */
			waitlist_entries: number;
			invitations: number;
			audit_entries: number;
		};
		MessageCount: {
			messages: number;
		};
		BackupStatus: {
			/** The responding node has `--backup-to`. */
			enabled: boolean;
			/** The node that writes to the store. Absent while there is none. */
			shipper?: string;
			/** The store is known to have a complete backup, and no gap is open. */
			restorable: boolean;
			/** The first moment that can be restored. */
			oldest?: string;
			/** The last moment that can be restored. */
			newest?: string;
			last_snapshot?: string;
			/** The age of the oldest change that a restore would lack, or 0. */
			lag_seconds: number;
			/** The store belongs to another cluster. */
			conflict: boolean;
			/** What is failing now. */
			error?: string;
			/** The known gaps of the retention time, oldest first. */
			gaps?: components["schemas"]["BackupGap"][];
		};
		BackupGap: {
			/** No moment from here to `to` can be restored. */
			from: string;
			/** Absent until new snapshots are uploaded. */
			to?: string;
		};
		Readiness: {
			/** `ready`, or the reason why the node is not ready. */
			status: string;
			/** Problems that need attention even though the node is working. */
			warnings?: string[];
			/** The node's replicas. */
			groups?: components["schemas"]["GroupStatus"][];
			/** All nodes in the cluster, as seen by this node. */
			nodes?: components["schemas"]["SeenNode"][];
		};
		Checkup: {
			/** `false` while any finding is both `open` and `required`. */
			fit: boolean;
			/** Sorted by status (open and required, other open, unknown, done), then by importance. */
			findings: components["schemas"]["Finding"][];
		};
		/** The result of one check. */
		Finding: {
			/** The name of the check, which is stable. */
			check: string;
			/**
			 * `unknown` means that the node cannot determine the result.
			 */
			state: "open" | "unknown" | "done";
			/** Do not expose the node to the public while this finding is open. */
			required?: boolean;
			/** A human-readable description of the finding. */
			text: string;
			/** The fix: a command, or a flag for `usher serve`. */
			do?: string;
		};
		/** A node's replica of a group. */
		GroupStatus: {
			/** Group 0 is the directory. */
			group: number;
			/**
			 * As reported by Raft.
			 */
			state: "Leader" | "Follower" | "Candidate" | "Shutdown";
			/** Empty while there is no leader. */
			leader: string;
			/** As reported by Raft. */
			term: number;
			/** The last committed entry. */
			commit: number;
			/** The last entry handed to the state machine. */
			applied: number;
			/** The last entry in the log. */
			last: number;
			/** The replica has caught up, and is a voter if it should be. */
			ready: boolean;
			/** Why the replica halted. */
			problem?: string;
			panic?: components["schemas"]["GroupPanic"];
			/** The time since the last contact with the leader. 0 if this replica is the leader, -1 if there has been no contact. */
			contact_ms: number;
			/** The group's voters. */
			voters: string[];
			/** The group's non-voting followers. */
			others?: string[];
			/** The last command applied to the state. */
			fsm_applied: number;
			/** The number of committed entries not yet applied, sampled once a second. */
			lag: number;
			/** From the latest comparison. All replicas must have the same `digest` at the same `index`. */
			checksum?: {
				index: number;
				digest: string;
			};
			/** Reported by the leader in a cluster: the actual voters match the intended ones. */
			settled: boolean;
			/** The replica's number, if an application runs several in one process. */
			replica: number;
		};
		SeenNode: {
			node_id: string;
			answers: boolean;
			/** When the node last became reachable or unreachable. */
			since: string;
			/** Why the node is unreachable. */
			problem?: string;
			certificate?: components["schemas"]["Certificate"];
		};
		/** The certificate that the node presents to its peers. */
		Certificate: {
			/** When it expires. */
			not_after: string;
			/** When the issuing CA expires. */
			ca_not_after: string;
			/**
			 * `ends_soon` means that it expires within 14 days, and `ends_now` within 2 days.
			 */
			state: "good" | "ends_soon" | "ends_now" | "expired";
		};
		ClusterView: {
			/** The cluster id. All zeros for a standalone node. */
			cluster: string;
			/** The cluster version, which determines the available features. */
			version: number;
			voters_per_group: number;
			/** The node that served this response. */
			seen_by: string;
			nodes: components["schemas"]["NodeView"][];
			groups: components["schemas"]["GroupView"][];
			/** Why the response is incomplete. */
			problem?: string;
		};
		NodeView: {
			node_id: string;
			state: "active" | "draining" | "removed";
			/** `ready`, `silent`, `gone` for a removed node, or a description of the problem. */
			health: string;
			/** The node's peer address. */
			raft_addr: string;
			/** The node's API address. */
			api?: string;
			zone?: string;
			/** The node never becomes a voter. */
			read_replica?: boolean;
			/** The highest cluster version that the node's binary supports. */
			version: number;
			/** How many groups it leads. */
			leads: number;
			/** How many groups it is a voter in. */
			votes: number;
			/** When it joined. */
			since: string;
			certificate?: components["schemas"]["Certificate"];
			/** Problems that need attention even though the node is working. */
			warnings?: string[];
			/** The gateways that are connected to this node directly, at most 256. */
			gateways?: {
				/** Where the connection comes from. */
				address: string;
				/** The name of the gateway's API key. */
				key_name?: string;
				since: string;
			}[];
			/** The file system that holds its data directory. */
			disk?: {
				folder: string;
				free_bytes: number;
				total_bytes: number;
				/** `--disk-reserve`. */
				reserve_bytes: number;
				/** A description of the problem. */
				problem?: string;
			};
		};
		GroupView: {
			/** Group 0 is the directory. */
			group: number;
			/** Empty while there is no leader. */
			leader: string;
			/** As reported by Raft. */
			term: number;
			voters: string[];
			/** The intended voters, if they differ from the actual ones. The first is the preferred leader. */
			wanted?: string[];
			read_replicas?: string[];
			/** The last committed entry. */
			commit: number;
			/** Replication lag in entries, keyed by node. */
			lag: {
				[key: string]: number;
			};
			/** One of the group's events is on sale. */
			selling: boolean;
			/** A majority of the voters are following the leader. */
			quorum: boolean;
			/** The replicas that a panic has halted, keyed by node. */
			panics?: {
				[key: string]: components["schemas"]["GroupPanic"];
			};
		};
		/** A panic that has halted a replica. */
		GroupPanic: {
			/** The index of the log entry, or 0 if the panic was not in one. */
			entry: number;
			/** The position of the command in the entry, from 1, or 0 if the panic was not in a command. */
			command: number;
			/** The number of commands in the entry. */
			commands: number;
			/** The type of the command, such as `boxoffice.CheckIn`. */
			type: string;
			/** The kind of panic, with its function and line. */
			cause: string;
			/** Why this replica does not let the command be skipped. */
			objection?: string;
		};
		SkippedCommand: {
			group: number;
			entry: number;
			command: number;
			/** The type of the command, such as `boxoffice.CheckIn`. */
			type: string;
			/** Present if the group has halted again, at a later command. */
			next_panic?: components["schemas"]["GroupPanic"];
		};
		NodeChanged: {
			node_id: string;
			/** @constant */
			status: "ok";
		};
		LeadSpread: {
			moved: components["schemas"]["LeadMove"][];
			not_moved: components["schemas"]["LeadMove"][];
			/** Nodes that lead fewer groups than their share. */
			left_out: {
				node_id: string;
				why: string;
			}[];
			/** The number of groups that each node now leads. */
			leads: {
				[key: string]: number;
			};
		};
		LeadMove: {
			group: number;
			from: string;
			to: string;
			/** Why leadership was not transferred. */
			problem?: string;
		};
		Payment: {
			/** The hold id, with a suffix such as `.1` or `:5000` if the hold has more than one payment or refund. */
			checkout_id: string;
			event_id: components["schemas"]["EventID"];
			hold_id: string;
			booking_id?: string;
			/**
			 * See payment states.
			 */
			state: "paying" | "booked" | "captured" | "lapsed" | "unwinding" | "declined" | "failed" | "voided" | "refunding" | "refunded" | "uncollected";
			method: string;
			/** The provider's payment id, once known. */
			payment_id?: string;
		};
		OpenPayment: {
			/** The hold id, with a suffix such as `.1` or `:5000` if the hold has more than one payment or refund. */
			checkout_id: string;
			event_id: components["schemas"]["EventID"];
			hold_id: string;
			booking_id?: string;
			/**
			 * See payment states.
			 */
			state: "paying" | "booked" | "captured" | "lapsed" | "unwinding" | "declined" | "failed" | "voided" | "refunding" | "refunded" | "uncollected";
			method: string;
			/** The provider's payment id, once known. */
			payment_id?: string;
			/**
			 * The next action required of the provider.
			 */
			wants: "authorize" | "capture" | "void" | "refund";
			amount?: components["schemas"]["Money"];
			/** The amount currently due to be refunded. */
			to_return?: components["schemas"]["Money"];
			since: string;
			/** The latest alarm. Only the leader of the event's group reports it. */
			problem?: string;
			/** The refund was issued but has not arrived yet, which can take banks several days. Like `problem`, it is reported only by the leader. */
			on_its_way?: boolean;
		};
		OpenPaymentPage: {
			items: components["schemas"]["OpenPayment"][];
			/** Pass this as `after` to get the next page. Absent on the last page. */
			next?: string;
			/** Present if items may be missing because a group has halted. */
			incomplete?: boolean;
			/** Refunds that failed after being issued, and are still owed. They are all on the first page. */
			failed_refunds?: components["schemas"]["FailedRefund"][];
			/** Why `failed_refunds` may be incomplete. */
			failed_refunds_problem?: string;
		};
		/** A refund that the bank has returned. It is listed until you pay it another way. */
		FailedRefund: {
			/** The hold id, with a suffix such as `.1` or `:5000` if the hold has more than one payment or refund. */
			checkout_id: string;
			event_id: components["schemas"]["EventID"];
			hold_id: string;
			booking_id?: string;
			/**
			 * See payment states.
			 */
			state: "paying" | "booked" | "captured" | "lapsed" | "unwinding" | "declined" | "failed" | "voided" | "refunding" | "refunded" | "uncollected";
			method: string;
			/** The provider's payment id, once known. */
			payment_id?: string;
			/** The provider's refund id. */
			refund_id: string;
			/** What is still owed. */
			amount: components["schemas"]["Money"];
			/** The reason given by the provider. */
			reason: string;
			failed_at: string;
		};
		EndedPayment: {
			/** The hold id, with a suffix such as `.1` or `:5000` if the hold has more than one payment or refund. */
			checkout_id: string;
			event_id: components["schemas"]["EventID"];
			hold_id: string;
			booking_id?: string;
			/**
			 * See payment states.
			 */
			state: "paying" | "booked" | "captured" | "lapsed" | "unwinding" | "declined" | "failed" | "voided" | "refunding" | "refunded" | "uncollected";
			method: string;
			/** The provider's payment id, once known. */
			payment_id?: string;
			/** The refund that the provider no longer needs to make. */
			returned?: components["schemas"]["Money"];
			by: string;
			reason: string;
			ended_at: string;
		};
		EndedPaymentPage: {
			items: components["schemas"]["EndedPayment"][];
			/** Pass this as `after` to get the next page. Absent on the last page. */
			next?: string;
			/** Present if items may be missing because a group has halted. */
			incomplete?: boolean;
		};
		PaymentMismatch: {
			kind: "no_booking" | "unknown_refund";
			method: string;
			/** The provider's payment id. */
			payment_id: string;
			/** As recorded at the provider. Usher may not know this hold. */
			hold_id: string;
			/** Absent if Usher does not know the hold. */
			event_id?: components["schemas"]["EventID"];
			/** The booking that lacks the refund. */
			booking_id?: string;
			/**
			 * The payment's state at the provider.
			 */
			status: "authorized" | "captured" | "refunded";
			amount: components["schemas"]["Money"];
			/** For `no_booking`, the money that the provider still has. For `unknown_refund`, the refunds that the booking lacks. */
			difference: components["schemas"]["Money"];
			/** The buyer's bank may have returned the money already. */
			disputed?: boolean;
			created_at: string;
		};
		PaymentMismatchPage: {
			items: components["schemas"]["PaymentMismatch"][];
			/** How many payments were compared. */
			compared: number;
			/** Payment methods that were skipped because they cannot list their payments. */
			unsupported?: string[];
			/** Pass this as `after` to get the next page. Absent on the last page. */
			next?: string;
		};
		EndPaymentRequest: {
			/** As shown in the list. */
			checkout_id: string;
			/** Who is resolving the payment. */
			by: string;
			/** What happened to the money, for auditors. */
			reason: string;
		};
		FailedMessage: {
			/** The receiver's zero-based position among the `--hook` flags. */
			hook: number;
			host: string;
			message_id: string;
			/** As in the feed. */
			type: string;
			event_id: components["schemas"]["EventID"];
			booking_id: string;
			/** The shop's latest response. Absent if it did not respond. */
			status?: number;
			set_aside_at: string;
			/** The message is being resent. */
			retrying?: boolean;
		};
		FailedMessagePage: {
			items: components["schemas"]["FailedMessage"][];
			/** Pass this as `after` to get the next page. Absent on the last page. */
			next?: string;
			/** Present if items may be missing because a group has halted. */
			incomplete?: boolean;
		};
		/** Specify either `message_ids` or `all`. */
		FailedMessageChoice: {
			message_ids?: string[];
			/** @default false */
			all?: boolean;
			/** Only this receiver's messages. Defaults to all receivers. */
			hook?: number;
		};
		RoomKey: {
			/** The key number, which tokens refer to as `k`. */
			no: number;
			/** In base64. */
			key: string;
		};
	};
	responses: never;
	parameters: {
		/** Makes the request safe to retry. */
		IdempotencyKey: string;
		/** With it, a retry creates no second one. */
		CreationKey: string;
		/** Says what a column of a spreadsheet is, as `HEADER=FIELD` or `HEADER=ignore`. Repeat it for each column. */
		Column: string[];
		/** The sheet of a workbook to read. */
		Sheet: string;
		/** The decimal mark of the file's amounts: `point` or `comma`. By default, its other amounts and their currency decide. */
		DecimalMark: string;
		/** What comes first in a date such as `03/04/2029`: `day` or `month`. By default, the other dates of the file decide. */
		DateOrder: string;
		/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
		Holder: string;
		/** The consistency level of the read. */
		Consistency: "stale" | "leader" | "linearizable";
		/** The `ETag` of an earlier response. If nothing has changed since, the response is 304 with no body. */
		IfNoneMatch: string;
		EventID: components["schemas"]["EventID"];
		HoldID: string;
		/** Only these events. Repeatable. */
		Nights: string[];
		/** The first date. Without it, past nights are left out. */
		NightsFrom: string;
		/** The last date. */
		NightsTo: string;
		/** Only on these days, `mon` to `sun`. Repeatable. */
		NightsWeekday: string[];
		/** Only at this time, such as `14:30`. */
		NightsShowTime: string;
		/** Changes nothing, and shows what would happen. Quotas are not checked. */
		NightsDryRun: boolean;
		StockID: components["schemas"]["StockID"];
		/** Identifies the change, so that a retry does not apply it again. */
		RequiredKey: string;
		/** The solution to a challenge, if one was issued. It is valid for ten minutes, for the same holder and event. */
		CheckAnswer: string;
		/** The token from the waiting room, if the event has one. */
		AdmissionToken: string;
		BookingID: string;
		/** Writes CSV or XLSX for people: with the console's headings, names in place of ids, amounts such as 208.33, and the venue's times. Its columns may change in any release. */
		Readable: boolean;
		/** Starts CSV with a byte order mark, which Excel needs to read it as UTF-8. */
		BOM: boolean;
		/** Restricts the request to this holder's bookings. See booking ownership. */
		OfHolder: string;
		/** Any event of the series. */
		NightID: components["schemas"]["EventID"];
		/** The package's name: up to 64 ASCII letters, digits, `.`, `_` or `-`. */
		PackageName: string;
		CheckinID: string;
		/** For JSON: list only so many items, those with the highest `net`, in their usual order. `rest` has the sums of the others. */
		ReportTop: number;
		/** An alternative to the `Accept` header. */
		ReportFormat: "json" | "csv" | "xlsx";
		EntryID: string;
		/** The event, or any event in a series that shares the waiting room. */
		RoomEventID: components["schemas"]["EventID"];
		/** The `line_id` of a channel's line, from a place or from the `lines` of the waiting room. Defaults to the general line. */
		Line: string;
		QueueTicket: string;
		/** Any value. Required only on the operations listener. */
		OperatorThere: string;
		/** What becomes of its dependents. Required if there are any. */
		Dependents: "keep" | "revoke";
		/** The id of the browser's session. */
		Session: string;
		/** Any value. */
		Operator: string;
		/** Also move votes in groups with an active sale. */
		DuringSales: boolean;
	};
	requestBodies: never;
	headers: {
		/** The URL of the new resource. */
		Location: string;
		/** Identifies this version of the response, for `If-None-Match`. */
		ETag: string;
		/** Seconds to wait before retrying. */
		RetryAfter: number;
		/** The event's version. */
		Version: number;
		/** The event's epoch. */
		Epoch: string;
		/** Seconds since the node last heard from a leader. Absent while it has one. */
		Stale: number;
		/** Returned after a third-party service has verified a challenge. Send this value in `Usher-Check` from now on, because the service accepts each of its own tokens only once. */
		Check: string;
		/** Sets or removes a cookie that scripts cannot read. */
		SessionCookie: string;
	};
	pathItems: never;
}
export interface operations {
	live: {
		parameters: {
			query?: never;
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	relay: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	charts: {
		parameters: {
			query?: {
				/** A case-insensitive substring of the name or id. Accents in the name do not matter. */
				q?: string;
				/** The page size. */
				limit?: number;
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	chart: {
		parameters: {
			query?: {
				/** Returns the chart with this SHA-256, even if the id now refers to a newer one. An event's `chart_sha256` gives this value. The response is immutable and can be cached for a year. */
				sha256?: string;
				/** `compact` returns a CompactChart, which has the same content at a tenth of the size. */
				format?: "usher" | "compact";
			};
			header?: {
				/** The `ETag` of an earlier response. If nothing has changed since, the response is 304 with no body. */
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
				/** The expected file format. By default, it is detected from the content. */
				format?: "usher" | "csv" | "tsv" | "xlsx" | "ods" | "pretix" | "seatsio";
				/** Validates the chart without storing it. Without `event_id`, this works on any node, even without a quorum. */
				dry_run?: boolean;
				/**
				 * Whether to keep drawings and display names. By default they are kept, unless the
				 * file is not in Usher's own format and this id already has the same chart without them.
				 */
				drawings?: "true" | "false";
				/** Says what a column of a spreadsheet is, as `HEADER=FIELD` or `HEADER=ignore`. Repeat it for each column. */
				column?: components["parameters"]["Column"];
				/** The sheet of a workbook to read. */
				sheet?: components["parameters"]["Sheet"];
				/** Whether `1-12` and `1,3,5` in a spreadsheet are several seats, or the name of one. By default they are several, unless such cells look like labels: `1-1`, `1-2`, `1-3`. */
				ranges?: boolean;
				/** Whether `A12` is seat 12 in row A, in a spreadsheet without a row column. By default, it is detected. */
				split?: boolean;
				/** Whether lines of text between the seats name the sections, in a spreadsheet without a section column. By default, they do. */
				headings?: boolean;
				/** Accepts seats with different ids and the same section, row and number. Each of them is sold. */
				allow_duplicate_seats?: boolean;
				/** Adds the imported chart to the response, so that a page can draw the result of a dry run. */
				with_chart?: boolean;
				/**
				 * Stores the chart only if this is the `sha256` of the current version or, with `none`, if the id has no chart. Otherwise the
				 * response is 409 `chart_replaced`, unless the same chart is already the current version. A dry run does not compare it.
				 */
				if_sha256?: string;
				/** With `dry_run`: adds to `moves` what moving this event to the uploaded chart would do now. Repeat it for up to 20 events. One outside the key's scope fails the request with 404. */
				event_id?: string[];
			};
			header?: {
				/** Makes the request safe to retry. */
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
	deleteChart: {
		parameters: {
			query?: {
				/** Keep the chart and its draft, and delete only the earlier versions that none of the caller's events is on. */
				old_versions?: boolean;
			};
			header?: {
				/** Makes the request safe to retry. */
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
	chartVersions: {
		parameters: {
			query?: {
				/** The page size. */
				limit?: number;
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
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
				/** Makes the request safe to retry. */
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
	draft: {
		parameters: {
			query?: never;
			header?: never;
			path: {
				chart_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	saveDraft: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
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
	deleteDraft: {
		parameters: {
			query?: {
				/** Deletes only this revision. With it, a draft that is already gone is no error. */
				if_revision?: string;
			};
			header?: {
				/** Makes the request safe to retry. */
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
	drafts: {
		parameters: {
			query?: {
				/** A case-insensitive substring of the name or chart id. Accents in the name do not matter. */
				q?: string;
				/** The page size. */
				limit?: number;
				/** The `next` cursor from the previous page. */
				after?: string;
			};
			header?: never;
			path?: never;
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
				/** The earliest `event_date` to include. */
				from?: string;
				/** The latest `event_date` to include. */
				to?: string;
				status?: "open" | "cancelled" | "ended";
				/** A case-insensitive substring of the name or id. Accents in the name do not matter. */
				q?: string;
				/** The page size. */
				limit?: number;
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
				/** Only events that the caller has a key for. Without it, a key for some venues gets the public events of all others too. */
				own?: boolean;
				/** Only unpublished events. */
				unpublished?: boolean;
				/** The latest event first. */
				descending?: boolean;
				/** Only events on any version of this chart. */
				chart_id?: string;
				/** Only events on this version of a chart. */
				chart_sha256?: string;
			};
			header?: {
				/** The `ETag` of an earlier response. If nothing has changed since, the response is 304 with no body. */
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
				/** Makes the request safe to retry. */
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
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The `ETag` of an earlier response. If nothing has changed since, the response is 304 with no body. */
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
	deleteEvent: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				event_id: components["schemas"]["EventID"];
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
				/** Makes the request safe to retry. */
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
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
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
				/** The last event of a span that begins with this event. Not supported with `min_version` or `versions`. */
				through?: string;
				/** Returns only this section's seats, and no areas. Not supported in the packed format. */
				section?: string;
				/** Waits up to 8 s for the node to reach this event version, then fails with 503 `version_not_reached`. */
				min_version?: number;
				/** Set to 1 to include the `version` of each seat and area, for optimistic reservations. Not supported in the packed format. */
				versions?: 1;
				/** Selects the format, in place of `Accept`. */
				format?: "packed" | "json";
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The `ETag` of an earlier response. If nothing has changed since, the response is 304 with no body. */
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
				/** Makes the request safe to retry. */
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
	channelAccess: {
		parameters: {
			query?: never;
			header?: {
				/** The solution to a challenge, if one was issued. It is valid for ten minutes, for the same holder and event. */
				"Usher-Check"?: components["parameters"]["CheckAnswer"];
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
				/** Only the voucher with this code. */
				code?: string;
				format?: "json" | "csv";
				/** The page size for JSON. */
				limit?: number;
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The consistency level of the read. */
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
	addVouchers: {
		parameters: {
			query?: {
				/** The discount for rows of a spreadsheet that have none, such as `10`. */
				percent?: string;
				/** The same as an amount in major units, such as `12.50`. */
				amount?: string;
				/** The currency for rows that have none. By default, the event's. */
				currency?: string;
				/** The `uses` for rows that have none. In a file that Usher has exported, these stay unlimited. */
				uses?: number;
				/** The `valid_until` for rows that have none. */
				valid_until?: string;
				/** The `tickets` for rows that have none. */
				tickets?: number;
				/** The `tickets_per_use` for rows that have none. */
				tickets_per_use?: number;
				/** The `scope` for rows that have none. */
				scope?: components["schemas"]["VoucherScope"];
				/** Stores nothing. The response is the error that the list would get now, or shows how it was read. Quotas are not checked. */
				dry_run?: boolean;
				/** Accepts codes that are easy to guess. */
				allow_guessable?: boolean;
				/** With `dry_run`: only reads the list, for a form that asks for the missing discounts afterwards. */
				unchecked?: boolean;
				/** The decimal mark of the file's amounts: `point` or `comma`. By default, its other amounts and their currency decide. */
				decimal?: components["parameters"]["DecimalMark"];
				/** What comes first in a date such as `03/04/2029`: `day` or `month`. By default, the other dates of the file decide. */
				dates?: components["parameters"]["DateOrder"];
				/** Says what a column of a spreadsheet is, as `HEADER=FIELD` or `HEADER=ignore`. Repeat it for each column. */
				column?: components["parameters"]["Column"];
				/** The sheet of a workbook to read. */
				sheet?: components["parameters"]["Sheet"];
			};
			header?: {
				/** Makes the request safe to retry. */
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
	withdrawVoucher: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				event_id: components["parameters"]["EventID"];
				/** Case is ignored. */
				code: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	withdrawVouchers: {
		parameters: {
			query?: {
				/** Says what a column of a spreadsheet is, as `HEADER=FIELD` or `HEADER=ignore`. Repeat it for each column. */
				column?: components["parameters"]["Column"];
				/** The sheet of a workbook to read. */
				sheet?: components["parameters"]["Sheet"];
			};
			header?: {
				/** Makes the request safe to retry. */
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
	heat: {
		parameters: {
			query?: {
				/** How many of the hottest seats to return. */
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
	calendar: {
		parameters: {
			query?: {
				/** The first date. Without it, past nights are left out. */
				from?: components["parameters"]["NightsFrom"];
				/** The last date. */
				to?: components["parameters"]["NightsTo"];
				/** Adds the unpublished nights that the caller has a key for. */
				unpublished?: boolean;
				/** The most nights on a page. */
				limit?: number;
				/** `next` of the previous page. */
				after?: string;
				/** The consistency level of the read. */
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
	changeSeries: {
		parameters: {
			query?: {
				/** Only these events. Repeatable. */
				night?: components["parameters"]["Nights"];
				/** The first date. Without it, past nights are left out. */
				from?: components["parameters"]["NightsFrom"];
				/** The last date. */
				to?: components["parameters"]["NightsTo"];
				/** Only on these days, `mon` to `sun`. Repeatable. */
				weekday?: components["parameters"]["NightsWeekday"];
				/** Only at this time, such as `14:30`. */
				show_time?: components["parameters"]["NightsShowTime"];
				/** Changes nothing, and shows what would happen. Quotas are not checked. */
				dry_run?: components["parameters"]["NightsDryRun"];
			};
			header?: {
				/** Makes the request safe to retry. */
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
	availability: {
		parameters: {
			query: {
				/** The last event of the span, which may be the first. */
				through: string;
				/** The consistency level of the read. */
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
	assign: {
		parameters: {
			query?: {
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes the request safe to retry. */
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
	units: {
		parameters: {
			query?: {
				/** The consistency level of the read. */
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
	blockInSeries: {
		parameters: {
			query?: {
				/** Only these events. Repeatable. */
				night?: components["parameters"]["Nights"];
				/** The first date. Without it, past nights are left out. */
				from?: components["parameters"]["NightsFrom"];
				/** The last date. */
				to?: components["parameters"]["NightsTo"];
				/** Only on these days, `mon` to `sun`. Repeatable. */
				weekday?: components["parameters"]["NightsWeekday"];
				/** Only at this time, such as `14:30`. */
				show_time?: components["parameters"]["NightsShowTime"];
				/** Changes nothing, and shows what would happen. Quotas are not checked. */
				dry_run?: components["parameters"]["NightsDryRun"];
				/** `until` is meant for the event in the path, and each night's block ends as long before its own start. */
				shift_until?: boolean;
			};
			header?: {
				/** Makes the request safe to retry. */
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
	addSeriesVouchers: {
		parameters: {
			query?: {
				/** Only these events. Repeatable. */
				night?: components["parameters"]["Nights"];
				/** The first date. Without it, past nights are left out. */
				from?: components["parameters"]["NightsFrom"];
				/** The last date. */
				to?: components["parameters"]["NightsTo"];
				/** Only on these days, `mon` to `sun`. Repeatable. */
				weekday?: components["parameters"]["NightsWeekday"];
				/** Only at this time, such as `14:30`. */
				show_time?: components["parameters"]["NightsShowTime"];
				/** Accepts codes that are easy to guess. */
				allow_guessable?: boolean;
				/** Changes nothing, and shows what would happen. Quotas are not checked. */
				dry_run?: components["parameters"]["NightsDryRun"];
				/** The discount for rows of a spreadsheet that have none, such as `10`. */
				percent?: string;
				/** The same as an amount in major units, such as `12.50`. */
				amount?: string;
				/** The currency for rows that have none. By default, the event's. */
				currency?: string;
				/** The `uses` for rows that have none. In a file that Usher has exported, these stay unlimited. */
				uses?: number;
				/** The `valid_until` for rows that have none. */
				valid_until?: string;
				/** The `tickets` for rows that have none. */
				tickets?: number;
				/** The `tickets_per_use` for rows that have none. */
				tickets_per_use?: number;
				/** The `scope` for rows that have none. */
				scope?: components["schemas"]["VoucherScope"];
				/** The decimal mark of the file's amounts: `point` or `comma`. By default, its other amounts and their currency decide. */
				decimal?: components["parameters"]["DecimalMark"];
				/** What comes first in a date such as `03/04/2029`: `day` or `month`. By default, the other dates of the file decide. */
				dates?: components["parameters"]["DateOrder"];
				/** Says what a column of a spreadsheet is, as `HEADER=FIELD` or `HEADER=ignore`. Repeat it for each column. */
				column?: components["parameters"]["Column"];
				/** The sheet of a workbook to read. */
				sheet?: components["parameters"]["Sheet"];
			};
			header?: {
				/** Makes the request safe to retry. */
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
	withdrawSeriesVouchers: {
		parameters: {
			query?: {
				/** Only these events. Repeatable. */
				night?: components["parameters"]["Nights"];
				/** The first date. Without it, past nights are left out. */
				from?: components["parameters"]["NightsFrom"];
				/** The last date. */
				to?: components["parameters"]["NightsTo"];
				/** Only on these days, `mon` to `sun`. Repeatable. */
				weekday?: components["parameters"]["NightsWeekday"];
				/** Only at this time, such as `14:30`. */
				show_time?: components["parameters"]["NightsShowTime"];
				/** Changes nothing, and shows what would happen. Quotas are not checked. */
				dry_run?: components["parameters"]["NightsDryRun"];
				/** Says what a column of a spreadsheet is, as `HEADER=FIELD` or `HEADER=ignore`. Repeat it for each column. */
				column?: components["parameters"]["Column"];
				/** The sheet of a workbook to read. */
				sheet?: components["parameters"]["Sheet"];
			};
			header?: {
				/** Makes the request safe to retry. */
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
	copyEvent: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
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
	stockAdjustments: {
		parameters: {
			query?: {
				/** The page size. */
				limit?: number;
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				stock_id: components["parameters"]["StockID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	adjustStock: {
		parameters: {
			query?: never;
			header: {
				/** Identifies the change, so that a retry does not apply it again. */
				"Idempotency-Key": components["parameters"]["RequiredKey"];
			};
			path: {
				stock_id: components["parameters"]["StockID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	stock: {
		parameters: {
			query?: {
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The `ETag` of an earlier response. If nothing has changed since, the response is 304 with no body. */
				"If-None-Match"?: components["parameters"]["IfNoneMatch"];
			};
			path: {
				stock_id: components["parameters"]["StockID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	stocks: {
		parameters: {
			query?: {
				venue_id?: string;
				/** A case-insensitive substring of the name or id. */
				q?: string;
				/** The page size. */
				limit?: number;
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	adjustEvent: {
		parameters: {
			query?: never;
			header: {
				/** Identifies the change, so that a retry does not apply it again. */
				"Idempotency-Key": components["parameters"]["RequiredKey"];
			};
			path: {
				event_id: components["schemas"]["EventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	holds: {
		parameters: {
			query?: {
				/** Required unless the `Usher-Holder` header or a token identifies the holder. */
				holder_id?: string;
				event_id?: components["schemas"]["EventID"];
				limit?: number;
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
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
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
				/** The token from the waiting room, if the event has one. */
				"Admission-Token"?: components["parameters"]["AdmissionToken"];
				/** The solution to a challenge, if one was issued. It is valid for ten minutes, for the same holder and event. */
				"Usher-Check"?: components["parameters"]["CheckAnswer"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	quote: {
		parameters: {
			query?: never;
			header?: {
				/** The token from the waiting room, if the event has one. */
				"Admission-Token"?: components["parameters"]["AdmissionToken"];
				/** The solution to a challenge, if one was issued. It is valid for ten minutes, for the same holder and event. */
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
				/** The consistency level of the read. */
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
				/** The hold's fencing token (the first event's, for a multi-event hold). Required only for leases. */
				fencing_token?: number;
				/** Alternatively, the token for every event: `fencing_tokens[inn:2030-05-01]=3&fencing_tokens[inn:2030-05-02]=5`. */
				fencing_tokens?: {
					[key: string]: number;
				};
			};
			header?: {
				/** Makes the request safe to retry. */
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
	changeHold: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
				/** The token from the waiting room, if the event has one. */
				"Admission-Token"?: components["parameters"]["AdmissionToken"];
				/** The solution to a challenge, if one was issued. It is valid for ten minutes, for the same holder and event. */
				"Usher-Check"?: components["parameters"]["CheckAnswer"];
			};
			path: {
				hold_id: components["parameters"]["HoldID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	cancelPayment: {
		parameters: {
			query?: never;
			header?: never;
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
				/** Makes the request safe to retry. */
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
	acceptHold: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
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
				/** The hold's `fencing_token` (the first event's, for a multi-event hold). */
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
	confirm: {
		parameters: {
			query?: never;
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
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
				/** A booking code, as somebody has typed it. */
				code?: string;
				/** The booking that has this seat now, or none. It requires `event_id`, and cannot be combined with `code` or order details. */
				seat_id?: string;
				order_reference?: string;
				email?: string;
				/** One or more words from the `buyer_name` or from one of the `names`, in any order and any spelling. */
				name?: string;
				/** A key and a value, separated by a colon. */
				metadata?: string;
				/** A search for a name, an e-mail address, a code, a ticket or a seat. At most 2,048 bytes. */
				q?: string;
				/** `newest` sorts by the time of sale, over all events. `q` implies it. */
				sort?: "newest";
				status?: "booked" | "cancelled";
				/** Only bookings with refunds that have yet to be paid out. */
				owed?: boolean;
				/** The page size for JSON. */
				limit?: number;
				/** The `next` cursor from the previous page. */
				after?: string;
				/** An alternative to the `Accept` header. */
				format?: "json" | "ndjson" | "csv" | "xlsx";
				/** Starts CSV with a byte order mark, which Excel needs to read it as UTF-8. */
				bom?: components["parameters"]["BOM"];
				/** Writes CSV or XLSX for people: with the console's headings, names in place of ids, amounts such as 208.33, and the venue's times. Its columns may change in any release. */
				readable?: components["parameters"]["Readable"];
				/** For CSV and XLSX: a row for each entry of the ledgers, in place of one for each ticket. */
				ledger?: boolean;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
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
				/** Makes the request safe to retry. */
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
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	importBookingFile: {
		parameters: {
			query?: {
				/** The event for lines that do not name one by its id. */
				event_id?: string;
				/** Also imports places that the waiting room has promised. */
				override?: boolean;
				/** Validates the bookings without importing them. */
				dry_run?: boolean;
				/** The currency of amounts without one, and of shared signs such as `kr`. By default, the event's. */
				currency?: string;
				/** The time zone for times without one. By default, the one that the file names, or else the event's. */
				timezone?: string;
				/** The decimal mark of the file's amounts: `point` or `comma`. By default, its other amounts and their currency decide. */
				decimal?: components["parameters"]["DecimalMark"];
				/** What comes first in a date such as `03/04/2029`: `day` or `month`. By default, the other dates of the file decide. */
				dates?: components["parameters"]["DateOrder"];
				/** Says what a column of a spreadsheet is, as `HEADER=FIELD` or `HEADER=ignore`. Repeat it for each column. */
				column?: components["parameters"]["Column"];
				/** The sheet of a workbook to read. */
				sheet?: components["parameters"]["Sheet"];
				/** Says whether lines with a status are valid: `STATUS=import` or `STATUS=skip`. */
				status?: string[];
				/** Says what lines without a seat sell: `NAME=AREA`, `NAME=extra` or `NAME=skip`. */
				product?: string[];
				/** Says which event a name or date stands for: `NAME=EVENT_ID` or `NAME=skip`. */
				performance?: string[];
				/** The standing area for lines that have no seat and name no area. */
				area?: string;
			};
			header?: {
				/** Makes the request safe to retry. */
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
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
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
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes the request safe to retry. */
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
				/** Makes the request safe to retry. */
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
	bookingHistory: {
		parameters: {
			query?: {
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				booking_id: components["parameters"]["BookingID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	reissueTickets: {
		parameters: {
			query?: {
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes the request safe to retry. */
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
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes the request safe to retry. */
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
	previewCancel: {
		parameters: {
			query?: {
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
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
	payOut: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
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
	refundKept: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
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
	correctTender: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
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
	recordDispute: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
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
	listDisputes: {
		parameters: {
			query?: {
				/** Only this event. A multi-event booking counts for each of its events. */
				event_id?: string;
				/** Only disputes with this status. */
				status?: "open" | "won" | "lost";
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The page size. */
				limit?: number;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	moveBooking: {
		parameters: {
			query?: {
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes the request safe to retry. */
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
	previewMove: {
		parameters: {
			query?: {
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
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
	putPackage: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				/** Any event of the series. */
				event_id: components["parameters"]["NightID"];
				/** The package's name: up to 64 ASCII letters, digits, `.`, `_` or `-`. */
				name: components["parameters"]["PackageName"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	deletePackage: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				/** Any event of the series. */
				event_id: components["parameters"]["NightID"];
				name: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	packages: {
		parameters: {
			query?: {
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				/** Any event of the series. */
				event_id: components["parameters"]["NightID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	packageSeatList: {
		parameters: {
			query?: {
				/** `packed` has two bits per seat. */
				format?: "packed" | "json";
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The `ETag` of an earlier response. If nothing has changed since, the response is 304 with no body. */
				"If-None-Match"?: components["parameters"]["IfNoneMatch"];
			};
			path: {
				/** Any event of the series. */
				event_id: components["parameters"]["NightID"];
				/** The package's name: up to 64 ASCII letters, digits, `.`, `_` or `-`. */
				name: components["parameters"]["PackageName"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	packageChannelSeats: {
		parameters: {
			query?: never;
			header?: {
				/** The solution to a challenge, if one was issued. It is valid for ten minutes, for the same holder and event. */
				"Usher-Check"?: components["parameters"]["CheckAnswer"];
			};
			path: {
				/** Any event of the series. */
				event_id: components["parameters"]["NightID"];
				/** The package's name: up to 64 ASCII letters, digits, `.`, `_` or `-`. */
				name: components["parameters"]["PackageName"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	renewals: {
		parameters: {
			query?: {
				/** Only these subscribers. `incomplete` selects those with `missed`. */
				status?: "held" | "renewed" | "declined" | "expired" | "not_held" | "incomplete";
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The page size for JSON. */
				limit?: number;
				/** An alternative to the `Accept` header. */
				format?: "json" | "csv" | "xlsx";
				/** Starts CSV with a byte order mark, which Excel needs to read it as UTF-8. */
				bom?: components["parameters"]["BOM"];
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				/** Any event of the series. */
				event_id: components["parameters"]["NightID"];
				/** The package's name: up to 64 ASCII letters, digits, `.`, `_` or `-`. */
				name: components["parameters"]["PackageName"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	startRenewals: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				/** Any event of the series. */
				event_id: components["parameters"]["NightID"];
				/** The package's name: up to 64 ASCII letters, digits, `.`, `_` or `-`. */
				name: components["parameters"]["PackageName"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	counter: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	reserveAtCounter: {
		parameters: {
			query?: {
				/** The name of a channel whose seats the hold may have. */
				channel?: string;
			};
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	changeHoldAtCounter: {
		parameters: {
			query?: {
				/** The name of a channel whose seats the change may add. */
				channel?: string;
			};
			header?: {
				/** Makes the request safe to retry. */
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
	quoteAtCounter: {
		parameters: {
			query?: {
				/** The name of a channel whose seats and prices the quote may have. */
				channel?: string;
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	tillReport: {
		parameters: {
			query?: {
				/** The till. Defaults to your name. */
				seller?: string;
				/** Defaults to the end of the last closing up to `to`. Without one, the span has no beginning. */
				from?: string;
				/** Defaults to now. */
				to?: string;
				/** The most entries to list: by default 100, and all in a file. The items always cover the whole span. */
				limit?: number;
				/** An alternative to the `Accept` header. */
				format?: "json" | "csv" | "xlsx";
				/** For CSV and XLSX: lists the entries in place of the items. */
				entries?: boolean;
				/** Starts CSV with a byte order mark, for Excel. */
				bom?: boolean;
				/** Writes CSV or XLSX for people: with the console's headings, names in place of ids, amounts such as 208.33, and the venue's times. Its columns may change in any release. */
				readable?: components["parameters"]["Readable"];
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	tillClosings: {
		parameters: {
			query?: {
				/** The till. Defaults to your name. */
				seller?: string;
				/** Only closings whose `to` is at most this. Send the `from` of the last item to get the next page. */
				until?: string;
				/** By default 100, and all in a file. */
				limit?: number;
				/** An alternative to the `Accept` header. */
				format?: "json" | "csv" | "xlsx";
				/** Starts CSV with a byte order mark, for Excel. */
				bom?: boolean;
				/** Writes CSV or XLSX for people: with the console's headings, names in place of ids, amounts such as 208.33, and the venue's times. Its columns may change in any release. */
				readable?: components["parameters"]["Readable"];
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	closeTill: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	tickets: {
		parameters: {
			query?: {
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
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
				/** An alternative to the `Accept` header. */
				format?: "svg" | "png";
				/** The maximum width and height of a PNG, in pixels. */
				size?: number;
			};
			header?: never;
			path: {
				/** The `ticket_id` or `pass_id`, or the signed text. */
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
				/** A comma-separated list of sections and areas to include, such as those served by one door. A name may contain commas itself. */
				sections?: string;
				/** The page size for JSON. */
				limit?: number;
				/** The `next` cursor from the previous page. */
				after?: string;
				/** An alternative to the `Accept` header. */
				format?: "json" | "ndjson" | "csv" | "html" | "xlsx";
				/** Starts CSV with a byte order mark, which Excel needs to read it as UTF-8. */
				bom?: components["parameters"]["BOM"];
				/** Writes CSV or XLSX for people: with the console's headings, names in place of ids, amounts such as 208.33, and the venue's times. Its columns may change in any release. */
				readable?: components["parameters"]["Readable"];
				/** The consistency level of the read. */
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
	doorList: {
		parameters: {
			query?: {
				/** The `next` cursor from the previous response. */
				after?: string;
				/** The page ends with the booking that reaches this many tickets. */
				limit?: number;
				/** Returns one page with the bookings whose buyer or attendee has each of these words in their name. Not with `after`. */
				name?: string;
				/** The consistency level of the read. */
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
			query?: {
				/** The consistency level of the read. */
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
	checkIn: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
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
				/** The consistency level of the read. */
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
				/** The consistency level of the read. */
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
	eventReport: {
		parameters: {
			query?: {
				/** What the items are. Without it there are none. */
				by?: "category" | "section" | "ticket_type" | "channel" | "voucher" | "payment_method" | "seller" | "day" | "tax";
				/** For JSON: list only so many items, those with the highest `net`, in their usual order. `rest` has the sums of the others. */
				top?: components["parameters"]["ReportTop"];
				/** An alternative to the `Accept` header. */
				format?: components["parameters"]["ReportFormat"];
				/** Starts CSV with a byte order mark, which Excel needs to read it as UTF-8. */
				bom?: components["parameters"]["BOM"];
				/** Writes CSV or XLSX for people: with the console's headings, names in place of ids, amounts such as 208.33, and the venue's times. Its columns may change in any release. */
				readable?: components["parameters"]["Readable"];
				/** The consistency level of the read. */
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
	venueReport: {
		parameters: {
			query?: {
				/** Only events on this date or later, whenever their tickets were sold. */
				from?: string;
				/** Only events on this date or earlier. */
				to?: string;
				/** What the items are. Without it there are none. */
				by?: "event" | "category" | "section" | "ticket_type" | "channel" | "voucher" | "payment_method" | "seller" | "day" | "tax";
				/** For JSON: list only so many items, those with the highest `net`, in their usual order. `rest` has the sums of the others. */
				top?: components["parameters"]["ReportTop"];
				/** An alternative to the `Accept` header. */
				format?: components["parameters"]["ReportFormat"];
				/** Starts CSV with a byte order mark, which Excel needs to read it as UTF-8. */
				bom?: components["parameters"]["BOM"];
				/** Writes CSV or XLSX for people: with the console's headings, names in place of ids, amounts such as 208.33, and the venue's times. Its columns may change in any release. */
				readable?: components["parameters"]["Readable"];
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				venue_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	attendance: {
		parameters: {
			query?: {
				/** What the items are. Without it there are none. With `time`, each is five minutes in which somebody was checked in. */
				by?: "door" | "time" | "category" | "section" | "ticket_type";
				/** An alternative to the `Accept` header. */
				format?: components["parameters"]["ReportFormat"];
				/** Starts CSV with a byte order mark, which Excel needs to read it as UTF-8. */
				bom?: components["parameters"]["BOM"];
				/** Writes CSV or XLSX for people: with the console's headings, names in place of ids, amounts such as 208.33, and the venue's times. Its columns may change in any release. */
				readable?: components["parameters"]["Readable"];
				/** The consistency level of the read. */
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
	waitlist: {
		parameters: {
			query?: {
				/** Only entries with this status. */
				status?: components["schemas"]["WaitStatus"];
				/** The page size. */
				limit?: number;
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The consistency level of the read. */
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
				/** The solution to a challenge, if one was issued. It is valid for ten minutes, for the same holder and event. */
				"Usher-Check"?: components["parameters"]["CheckAnswer"];
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes the request safe to retry. */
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
	waitlistEntries: {
		parameters: {
			query: {
				event_id: components["schemas"]["EventID"];
				/** Required unless the `Usher-Holder` header or a token identifies the holder. */
				holder_id?: string;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	waitlistEntry: {
		parameters: {
			query?: {
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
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
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes the request safe to retry. */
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
	changeWaitlistEntry: {
		parameters: {
			query?: never;
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes the request safe to retry. */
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
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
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
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes the request safe to retry. */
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
				/** Withdraw only this seat. */
				seat_id?: string;
				/** Withdraw only one place in this area. */
				area_id?: string;
				/** Withdraw only the ticket that had this ID. */
				ticket_id?: string;
				/** Withdraw only tickets of this night. */
				event_id?: string;
				/** For staff: allows a withdrawal that breaks a rule of the event. */
				override?: boolean;
				/** Restricts the request to this holder's bookings. See booking ownership. */
				holder_id?: components["parameters"]["OfHolder"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes the request safe to retry. */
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
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
				/** The solution to a challenge, if one was issued. It is valid for ten minutes, for the same holder and event. */
				"Usher-Check"?: components["parameters"]["CheckAnswer"];
			};
			path: {
				/** The event, or any event in a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	takeOverPlaces: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				/** The event, or any event in a series that shares the waiting room. */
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
				/** Where to redirect the buyer on admission. See `return_url`. */
				return_url?: string;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
			};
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
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes the request safe to retry. */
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
	setRequest: {
		parameters: {
			query?: never;
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
				/** The solution to a challenge, if one was issued. It is valid for ten minutes, for the same holder and event. */
				"Usher-Check"?: components["parameters"]["CheckAnswer"];
			};
			path: {
				ticket: components["parameters"]["QueueTicket"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	withdrawRequest: {
		parameters: {
			query?: never;
			header?: {
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** Makes the request safe to retry. */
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
				/** Makes the request safe to retry. */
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
				/** The `line_id` of a channel's line, from a place or from the `lines` of the waiting room. Defaults to the general line. */
				line?: components["parameters"]["Line"];
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				/** The event, or any event in a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	setRoom: {
		parameters: {
			query?: {
				/** The `line_id` of a channel's line, from a place or from the `lines` of the waiting room. Defaults to the general line. */
				line?: components["parameters"]["Line"];
			};
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				/** The event, or any event in a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	reportHealth: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				/** The event, or any event in a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	roomDemand: {
		parameters: {
			query?: {
				/** The `line_id` of a channel's line, from a place or from the `lines` of the waiting room. Defaults to the general line. */
				line?: components["parameters"]["Line"];
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				/** The event, or any event in a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	onSale: {
		parameters: {
			query?: {
				/** The consistency level of the read. */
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
	saleSummary: {
		parameters: {
			query?: {
				/** Limits `history` to the last so many minutes. By default it covers the whole sale. */
				minutes?: number;
				/** The consistency level of the read. */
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
	invitations: {
		parameters: {
			query?: {
				/** An alternative to the `Accept` header. */
				format?: "json" | "csv";
				/** The page size for JSON. */
				limit?: number;
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				/** The event, or any event in a series that shares the waiting room. */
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
				/** Accepts codes that are easy to guess. */
				allow_guessable?: boolean;
				/** The default `seats` for invitations that do not specify it. */
				seats?: number;
				/** Says what a column of a spreadsheet is, as `HEADER=FIELD` or `HEADER=ignore`. Repeat it for each column. */
				column?: components["parameters"]["Column"];
				/** The sheet of a workbook to read. */
				sheet?: components["parameters"]["Sheet"];
			};
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				/** The event, or any event in a series that shares the waiting room. */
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
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				/** The event, or any event in a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
				/** Case, spaces and dashes are ignored. */
				code: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	progress: {
		parameters: {
			query?: {
				/** The `line_id` of a channel's line, from a place or from the `lines` of the waiting room. Defaults to the general line. */
				line?: components["parameters"]["Line"];
			};
			header?: {
				/** The `ETag` of an earlier response. If nothing has changed since, the response is 304 with no body. */
				"If-None-Match"?: components["parameters"]["IfNoneMatch"];
			};
			path: {
				/** The event, or any event in a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	draw: {
		parameters: {
			query?: {
				/** The `line_id` of a channel's line, from a place or from the `lines` of the waiting room. Defaults to the general line. */
				line?: components["parameters"]["Line"];
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				/** The event, or any event in a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	drawChunk: {
		parameters: {
			query?: never;
			header?: never;
			path: {
				/** The event, or any event in a series that shares the waiting room. */
				event_id: components["parameters"]["RoomEventID"];
				/** From the progress document. */
				draw_id: string;
				/** The number of the chunk, from 0. */
				chunk: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	entrants: {
		parameters: {
			query?: {
				/** The `line_id` of a channel's line, from a place or from the `lines` of the waiting room. Defaults to the general line. */
				line?: components["parameters"]["Line"];
			};
			header?: never;
			path: {
				/** The event, or any event in a series that shares the waiting room. */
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
				/** The `next` cursor from the previous response. By default, the feed starts at the beginning and includes all bookings. */
				after?: string;
				/** The maximum number of changes to return. */
				limit?: number;
				/** Include event notifications, which are not about a single booking. */
				news?: boolean;
				/** How long to wait if there are no changes yet. Beyond the caller's share of waits, calls get 503 `overloaded`. */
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
				/** The payment method that the webhook is for. */
				method: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	guestToken: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	sendGuestCode: {
		parameters: {
			query?: never;
			header?: {
				/** The solution to a challenge, if one was issued. It is valid for ten minutes, for the same holder and event. */
				"Usher-Check"?: components["parameters"]["CheckAnswer"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	openLink: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	rotateGuestSecret: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	checkSale: {
		parameters: {
			query?: {
				/** The consistency level of the read. */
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
	listNetworks: {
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
	removeNetwork: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				event_id: components["parameters"]["EventID"];
				/** From the list of networks. */
				network_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	mailStatus: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	bookingMail: {
		parameters: {
			query?: {
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				booking_id: components["parameters"]["BookingID"];
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	resendMail: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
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
	failedMail: {
		parameters: {
			query?: {
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The page size. */
				limit?: number;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	retryMail: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	sendOrderLinks: {
		parameters: {
			query?: never;
			header?: never;
			path: {
				venue_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	venueWebhooks: {
		parameters: {
			query?: {
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				venue_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	createVenueWebhook: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				venue_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	venueWebhook: {
		parameters: {
			query?: {
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				venue_id: string;
				webhook_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	deleteVenueWebhook: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				venue_id: string;
				webhook_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	changeVenueWebhook: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				venue_id: string;
				webhook_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	rotateVenueWebhookSecret: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				venue_id: string;
				webhook_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	deadLetters: {
		parameters: {
			query?: {
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The page size. */
				limit?: number;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				venue_id: string;
				webhook_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	retryDeadLetters: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				venue_id: string;
				webhook_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	dropDeadLetters: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				venue_id: string;
				webhook_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	venueOrigins: {
		parameters: {
			query?: {
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				venue_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	setVenueOrigins: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				venue_id: string;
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
				/** The holder that the request acts for, set by a proxy that authenticates its callers. If the request also names a holder, the two must match. */
				"Usher-Holder"?: components["parameters"]["Holder"];
				/** The solution to a challenge, if one was issued. It is valid for ten minutes, for the same holder and event. */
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
				/** Any value. Required only on the operations listener. */
				"Usher-Operator"?: components["parameters"]["OperatorThere"];
				/** With it, a retry creates no second one. */
				"Idempotency-Key"?: components["parameters"]["CreationKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	revokeKey: {
		parameters: {
			query?: {
				/** What becomes of its dependents. Required if there are any. */
				dependents?: components["parameters"]["Dependents"];
			};
			header?: {
				/** Any value. Required only on the operations listener. */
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
				/** Only changes made with this key and its sessions, or in the session with this id. */
				key_id?: string;
				/** Only changes whose path contains this text, such as an `event_id` or `waive_fees`. */
				about?: string;
				/** Only changes after this time. */
				since?: string;
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The page size. */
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
	signInOptions: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	signIn: {
		parameters: {
			query?: never;
			header?: {
				/** The id of the browser's session. */
				"Usher-Session"?: components["parameters"]["Session"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	signOut: {
		parameters: {
			query?: never;
			header?: {
				/** The id of the browser's session. */
				"Usher-Session"?: components["parameters"]["Session"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	mailSignInLink: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	beginSignIn: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	sessions: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	createSignInLink: {
		parameters: {
			query?: never;
			header?: {
				/** Any value. Required only on the operations listener. */
				"Usher-Operator"?: components["parameters"]["OperatorThere"];
				/** With it, a retry creates no second one. */
				"Idempotency-Key"?: components["parameters"]["CreationKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	revokeSession: {
		parameters: {
			query?: {
				/** What becomes of its dependents. Required if there are any. */
				dependents?: components["parameters"]["Dependents"];
			};
			header?: {
				/** Any value. Required only on the operations listener. */
				"Usher-Operator"?: components["parameters"]["OperatorThere"];
			};
			path: {
				session_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	staff: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	addStaff: {
		parameters: {
			query?: never;
			header?: {
				/** Any value. Required only on the operations listener. */
				"Usher-Operator"?: components["parameters"]["OperatorThere"];
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	removeStaff: {
		parameters: {
			query?: {
				/** What becomes of its dependents. Required if there are any. */
				dependents?: components["parameters"]["Dependents"];
			};
			header?: {
				/** Any value. Required only on the operations listener. */
				"Usher-Operator"?: components["parameters"]["OperatorThere"];
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				staff_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	changeStaff: {
		parameters: {
			query?: {
				/** What becomes of its dependents. Required if there are any. */
				dependents?: components["parameters"]["Dependents"];
			};
			header?: {
				/** Any value. Required only on the operations listener. */
				"Usher-Operator"?: components["parameters"]["OperatorThere"];
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				staff_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	venues: {
		parameters: {
			query?: {
				/** The page size. */
				limit?: number;
				/** The `next` cursor from the previous page. */
				after?: string;
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	venueProfile: {
		parameters: {
			query?: {
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: {
				/** The `ETag` of an earlier response. If nothing has changed since, the response is 304 with no body. */
				"If-None-Match"?: components["parameters"]["IfNoneMatch"];
			};
			path: {
				venue_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	setVenueProfile: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				venue_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	venueLogo: {
		parameters: {
			query?: {
				/** The profile's `logo_sha256`. The response can then be cached forever. A replaced logo is not found. */
				sha256?: string;
			};
			header?: {
				/** The `ETag` of an earlier response. If nothing has changed since, the response is 304 with no body. */
				"If-None-Match"?: components["parameters"]["IfNoneMatch"];
			};
			path: {
				venue_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	setVenueLogo: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				venue_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	deleteVenueLogo: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				venue_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	venueUsage: {
		parameters: {
			query?: {
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				venue_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	setVenueQuota: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path: {
				venue_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	erase: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	erasure: {
		parameters: {
			query?: {
				/** The consistency level of the read. */
				consistency?: components["parameters"]["Consistency"];
			};
			header?: never;
			path: {
				erasure_id: string;
			};
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	adminDoctor: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	adminCluster: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	adminBackupStatus: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	adminBackup: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	adminOpenPayments: {
		parameters: {
			query?: {
				/** The `next` cursor from the previous page. */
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
	adminEndPayment: {
		parameters: {
			query?: never;
			header?: never;
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	adminFailedMessages: {
		parameters: {
			query?: {
				/** The `next` cursor from the previous page. */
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
	adminRetryMessages: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	adminDropMessages: {
		parameters: {
			query?: never;
			header?: {
				/** Makes the request safe to retry. */
				"Idempotency-Key"?: components["parameters"]["IdempotencyKey"];
			};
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
				/** Adds `groups`, `nodes` and `warnings`. Any value works, including none: `/readyz?verbose`. */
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
				/** Also move votes in groups with an active sale. */
				during_sales?: components["parameters"]["DuringSales"];
			};
			header: {
				/** Any value. */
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
				/** Also move votes in groups with an active sale. */
				during_sales?: components["parameters"]["DuringSales"];
			};
			header: {
				/** Any value. */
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
				/** Also move votes in groups with an active sale. */
				during_sales?: components["parameters"]["DuringSales"];
				/** Removes a lost node, even if no other node can take over its votes. */
				force?: boolean;
			};
			header: {
				/** Any value. */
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
				/** The group whose leadership to transfer. */
				group?: number;
				/** The node that should give up leadership of all its groups. */
				from?: string;
				/** The new leader. Defaults to a voter that is up to date. */
				to?: string;
			};
			header: {
				/** Any value. */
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
				/** Any value. */
				"Usher-Operator": components["parameters"]["Operator"];
			};
			path?: never;
			cookie?: never;
		};
		requestBody?: never;
		responses: never;
	};
	skipCommand: {
		parameters: {
			query: {
				/** The group that has halted. */
				group: number;
				/** The index of the log entry. */
				entry: number;
				/** The position of the command in the entry, from 1. */
				command: number;
			};
			header: {
				/** Any value. */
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
				/** The `next` cursor from the previous page. */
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
				/** The `next` cursor from the previous page. */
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
	paymentMismatches: {
		parameters: {
			query: {
				/** Compare the payments that were created or refunded at this time or later. */
				since: string;
				/** The `next` cursor from the previous page. */
				after?: string;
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
				/** Any value. */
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
				/** The `next` cursor from the previous page. */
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
				/** Any value. */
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
				/** Any value. */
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
				/** Any value. */
				"Usher-Operator": components["parameters"]["Operator"];
			};
			path: {
				/** The event, or any event in a series that shares the waiting room. */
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
				/** The change's `id` in the feed. */
				"Webhook-Id": string;
				/** The time of this delivery attempt, in Unix seconds. Reject messages older than 5 min. */
				"Webhook-Timestamp": string;
				/** `v1,` followed by the base64 HMAC-SHA256 of `id.timestamp.body`. During a secret rotation there are two signatures, separated by a space. */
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
 * @typedef {import('../../types/api').components['schemas']['Problem']} Problem  the body of an error response
 *
 * @typedef {'applied'|'not_applied'|'unknown'} Outcome
 *
 * @typedef {Partial<Omit<Problem, 'outcome'>> & {
 *   code: string,
 *   outcome?: Outcome|null,
 *   retryAfter?: number,
 *   idempotencyKey?: string,
 *   requestId?: string,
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
	requestId?: string;
	cause?: unknown;
};
declare const ApiError: new (message?: string, options?: {
	cause?: unknown;
}) => Error & Partial<Omit<Problem, "outcome">>;
/**
 * The error for a failed call. It has all the fields of the API's error response (RFC 9457), and some of its own. `message` is meant
 * for developers.
 *
 *     try {
 *       await usher.reserve(wish);
 *     } catch (error) {
 *       if (!(error instanceof UsherError)) throw error; // a bug in the caller
 *       if (error.code === 'seats_unavailable') offer(error.alternatives);
 *       else console.error(error.message, error.help);
 *     }
 *
 * After a failed write, check `outcome` before you tell the user anything.
 */
export declare class UsherError extends ApiError {
	/**
	 * A machine-readable code: either an API code such as `seats_unavailable`, or one of the client's own: `network`, `timeout`,
	 * `bad_answer`, or a code like `http_502` if the response did not come from Usher.
	 */
	code: string;
	/** The HTTP status; 0 if there was no response. */
	status: number;
	/** Whether the same call may succeed shortly. The client has already retried it several times. */
	retryable: boolean;
	/**
	 * Whether a write took effect; null for reads.
	 *
	 *   - `not_applied`: it had no effect. Sending it again is a new write;
	 *   - `applied`: it took effect despite the error;
	 *   - `unknown`: not known yet. Retry the call with the option `idempotencyKey: error.idempotencyKey`. It takes effect at most
	 *     once, and you get its result.
	 *
	 * @type {Outcome|null}
	 */
	outcome: Outcome | null;
	/** A short summary, fixed for each `code`. */
	title: string;
	/** A human-readable explanation of this occurrence. */
	detail: string;
	/** The absolute URL of the documentation for this `code`, with its cause and what to do; '' if the server sent none. */
	help: string;
	/** The conflicting seats, with their states. */
	conflicts: {
		seat_id: string;
		status: "available" | "held" | "booked" | "blocked";
		version?: number;
	}[];
	/** Alternative groups of free seats, nearest first. */
	alternatives: string[][];
	/** A free substitute for each unavailable seat. */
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
	/** The errors in a chart, with their locations. */
	problems: {
		where: string;
		problem: string;
	}[];
	/** How long the server asks the client to wait before retrying, in milliseconds. */
	retryAfter: number;
	/** The idempotency key of the failed write, for retrying it; '' for reads. */
	idempotencyKey: string;
	/** Finds the last attempt in the server's log and traces; '' if there was no response. */
	requestId: string;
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
 * A buyer's holds at one event, stored in the browser. All tabs share them, and they survive a closed tab:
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
/**
 * Computes a buyer's place from a waiting room's progress document. Go's engine/progress does the same, and both are tested with the same
 * vectors.
 *
 * @typedef {import('../../types/api').components['schemas']['Progress']} Progress
 * @typedef {Progress['lanes'][number]} Lane
 * @typedef {import('./queue.js').Place} Place
 * @typedef {Pick<Place, 'tier'|'drawn_place'|'event_id'|'events'>} Drawn
 *
 * @typedef {object} Outlook
 * @property {Progress['nights'][number]} night  the event to buy for. Its flags are set if they apply to all that the buyer wants
 * @property {number} position  0 in the lobby
 * @property {Place['eta_seconds']} eta
 * @property {boolean} passed   admission has reached the place
 * @property {boolean} near     it has, or will in about a minute
 *
 * @typedef {object} Stock  what is left for those who wait in a line
 * @property {(NonNullable<Progress['nights'][number]['stock']> & {event_id: string})[]} nights  the events that are still for sale
 * @property {number} left  the free seats and places of all nights. Held ones may come back
 * @property {number} requestedAhead  about how many tickets those ahead have requested, for any night; 0 before the draw
 */
export type Progress = components["schemas"]["Progress"];
export type Stock = {
	/**
	 * the events that are still for sale
	 */
	nights: (NonNullable<Progress["nights"][number]["stock"]> & {
		event_id: string;
	})[];
	/**
	 * the free seats and places of all nights. Held ones may come back
	 */
	left: number;
	/**
	 * about how many tickets those ahead have requested, for any night; 0 before the draw
	 */
	requestedAhead: number;
};
export type Place = components["schemas"]["Place"] & {
	milestone?: "next_1000" | "next_100" | "next_10" | "next";
};
/**
 * @typedef {import('../../types/api').components['schemas']['Place'] & {milestone?: 'next_1000'|'next_100'|'next_10'|'next'}} Place  a buyer's place
 *   in the queue. `milestone` is in messages of the websocket only: one that was just reached
 */
/**
 * One buyer's place in a waiting room's queue, for a custom page. It joins, tracks and leaves the queue, and renders nothing itself:
 *
 *     const queue = new Queue({ usher, eventId, holderId, onChange: () => show(queue) });
 *     await queue.restore();                          // the place that this browser has already
 *     if (queue.state === 'none') await queue.join();
 *     // later, when queue.state is 'admitted':
 *     await queue.begin();
 *     await usher.reserve({ event_id: eventId, seat_ids, holder_id: holderId }, { admissionToken: queue.token });
 *
 * The ticket is stored in the browser, and all tabs share it: it survives a closed tab, and another tab has the same place. Invariant:
 * only the stored ticket is followed, and without a stored ticket nothing is.
 *
 * Its methods do not reject with an UsherError; they store it in `error`.
 */
export declare class Queue {
	#private;
	/** The place, as last reported by the server or computed from its progress document; null if there is none. @type {Place|null} */
	place: Place | null;
	/** The last milestone reached: `next_1000`, `next_100`, `next_10`, `next`, or ''. */
	milestone: string;
	/** Whether a request that the buyer is waiting for is in flight. */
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
	 * @param {() => void} o.onChange called after every state change
	 * @param {number} [o.pollEvery]  the polling interval while there is no websocket, in milliseconds; default 5,000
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
	/** Whether the buyer is in the lobby, in line, or `deferred`. */
	get waits(): boolean;
	/** Whether the buyer waits without a position, because the guests of their network have their share of the queue. One comes by itself. */
	get deferred(): boolean;
	/** The admission token, for the `admissionToken` option of `reserve`; '' until admitted. */
	get token(): string;
	/** The organizer's message to everybody who waits, as plain text; '' if there is none, or the buyer does not wait. @returns {string} */
	get message(): string;
	/** Prices, what is left, and what is requested ahead; null if that is unknown, or the buyer does not wait. */
	get stock(): Stock | null;
	/** The progress through the queue, 0…1: 0 at the first position that was seen, 1 when admitted. */
	get progress(): number;
	/** Continues with the place that the browser has stored, if there is one. */
	restore(): Promise<void>;
	/**
	 * Joins the queue, or resumes the holder's existing place.
	 *
	 * @param {object} [wish]
	 * @param {string} [wish.tier]        the buyer's lane
	 * @param {string[]} [wish.nights]    the events of a series, in order of preference
	 * @param {string} [wish.invitation]  the code for an invitation-only room
	 * @param {import('../usher.js').SeatRequest|null} [wish.request]  what to hold at the buyer's turn. Without it, a place keeps its request
	 * @param {string} [wish.channelKey]  joins the line of this key's channel, as for a presale
	 * @param {string} [wish.channel]     instead: a channel of the buyer's token, or '' for the general line
	 * @param {string} [wish.email]       where a ballot announces the buyer's turn
	 * @param {string} [wish.language]    of that mail
	 */
	join({ tier, nights, invitation, request, channelKey, channel, email, language }?: {
		tier?: string;
		nights?: string[];
		invitation?: string;
		request?: SeatRequest | null;
		channelKey?: string;
		channel?: string;
		email?: string;
		language?: string;
	}): Promise<void>;
	/** Replaces the request, and keeps the place. @param {import('../usher.js').SeatRequest|null} request  null withdraws it */
	setRequest(request: SeatRequest | null): Promise<void>;
	/**
	 * Accepts the hold of `place.hold_id`, and begins the session. Call it in place of `begin`, and only while the buyer is present.
	 *
	 * @returns {Promise<import('../usher.js').Hold|null>} null if there is none, the queue is `busy`, or with an `error`
	 */
	accept(): Promise<Hold | null>;
	/** Gives up the place, or ends the admission. */
	leave(): Promise<void>;
	/** Begins the session of an admission. Otherwise the time to begin it would run out while the buyer chooses seats. */
	begin(): Promise<void>;
	/** Polls the place over HTTP, in case the websocket has missed a change. @param {string} [ticket]  default: that of the place */
	ask(ticket?: string): Promise<void>;
	/** Stops following the place. The buyer keeps it. */
	close(): void;
}
export type Check = {
	kind: "work" | "verifier";
	/**
	 * with `work`: the ALTCHA challenge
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
	/**
	 * the action to give the widget, if the server requires one
	 */
	action?: string;
};
export type Refusal = {
	code: string;
	message: string;
};
export type Interruption = {
	reason: string;
	final: boolean;
};
export type EventHandlers = {
	/**
	 * the whole map: initially, and again after too many missed changes
	 */
	onSnapshot?: (snapshot: Snapshot) => void;
	/**
	 * each change, in order, without gaps or duplicates
	 */
	onDelta?: (delta: Delta) => void;
	/**
	 * the free places of the standing areas, after each change
	 */
	onAreas?: (areas: AreaReport) => void;
	/**
	 * the map is up to date again: after each snapshot, and after
	 * each reconnect
	 */
	onLive?: (live: {
		event_id: string;
		version: number;
	}) => void;
	/**
	 * the connection was lost: the map may be stale until `onLive`
	 */
	onStale?: (why: Interruption) => void;
	/**
	 * the server has lost or regained contact with the leader
	 */
	onDelayed?: (delay: Delay) => void;
	/**
	 * the server rejected the subscription. `onStale` follows
	 */
	onError?: (error: Refusal) => void;
	/**
	 * set to true to receive `onHeat`
	 */
	heat?: boolean;
	/**
	 * how contested seats and sections are, at most one report for each second
	 */
	onHeat?: (heat: HeatReport) => void;
};
export type Snapshot = {
	event_id: string;
	/**
	 * the epoch of `version`; a restore, another chart or a cancellation changes it
	 */
	epoch: string;
	version: number;
	/**
	 * the state of every seat. This is your own copy; update it in `onDelta`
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
	 * the version before the change
	 */
	from: number;
	/**
	 * the version after the change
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
	 * how old the data may be. It keeps ageing until the next callback
	 */
	seconds: number;
};
export type HeatReport = {
	event_id: string;
	/**
	 * the class of each seat, 0 (quiet) to `MAX_CLASS`, in the order of the chart. All watchers share it, so do not modify it
	 */
	classes: Uint8Array;
	/**
	 * the class of each section
	 */
	sections: Uint8Array;
	/**
	 * how many connections are viewing the event
	 */
	viewers: number;
	/**
	 * for the target of `focus()`: its viewers, and the chance of getting it,
	 * 0…1. Null while unknown
	 */
	focus: {
		viewers: number;
		chance: number;
	} | null;
	/**
	 * the indexes whose class changed; null if all may have changed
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
export type SettingsNews = {
	event_id: string;
	epoch: string;
	settings_version: number;
	cancelled?: boolean;
	/**
	 * the status of each ticket type that has dates or a cap, and is not reserved
	 */
	limited_types?: Record<string, "upcoming" | "on_sale" | "sold_out" | "ended">;
	/**
	 * absent in the first message, and if the event is long or differs between callers
	 */
	event?: EventInfo;
	/**
	 * without `event`: if you lack this version, read the event at a random time within so many seconds
	 */
	spread_seconds?: number;
};
export type HolderNews = {
	event_id: string;
	holder_id: string;
	/**
	 * the active ones
	 */
	holds: Record<string, string>;
	/**
	 * including cancelled ones
	 */
	bookings: Record<string, string>;
	/**
	 * the newest entry of the waiting list
	 */
	entries: Record<string, string>;
	/**
	 * there were more than 100 of a kind, and older ones are missing
	 */
	truncated?: boolean;
};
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
	 * milliseconds of silence after which the connection is probed, since browsers hide the server's pings;
	 * default 45,000
	 */
	idleMs?: number;
	/**
	 * the timeout of a probe or a connection attempt, in milliseconds; default 10,000
	 */
	answerMs?: number;
	/**
	 * reconnection backoff in milliseconds: a random delay up
	 * to `base`, which doubles with each attempt up to `cap`. By default it also depends on what is watched: buyers reconnect first
	 */
	backoff?: {
		base?: number;
		cap?: number;
		random?: () => number;
	};
};
/**
 * One websocket that carries subscriptions to many events, holds and queue places. `usher.live()` returns it:
 *
 *     const map = usher.live().watchEvent(event_id, { onSnapshot: ({ map }) => draw(map), onDelta: ({ seats }) => repaint(seats) });
 *     const hold = usher.live().watchHold(hold_id, ({ status }) => show(status));
 *     map.close(); // no longer needed
 *
 * It connects on the first subscription. After a disconnect it keeps reconnecting, and fetches only what it missed. Watching the same
 * thing twice is free: a second watcher of an event gets the map that is already loaded. While all that it watches is a place far back
 * in a queue, it closes the websocket and polls.
 */
export declare class Live {
	#private;
	/**
	 * The connection's current state. `onState` reports changes.
	 *
	 * @type {LiveState}
	 */
	state: LiveState;
	/** @param {LiveOptions} o */
	constructor(o: LiveOptions);
	/**
	 * Subscribes to an event's seats: `onSnapshot` receives the whole map, and `onDelta` each change.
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
	 * Tells the server which seats the buyer is viewing. The buyer then counts as a viewer in everyone's heat, and `focus` in `onHeat`
	 * gives the buyer's chance of getting these seats. There is one focus per event, which the next call replaces.
	 *
	 * @param {string} eventId
	 * @param {{seat_ids?: string[], section?: string}|null} [at]  up to 64 seats, or a section; null: nothing
	 */
	focus(eventId: string, at?: {
		seat_ids?: string[];
		section?: string;
	} | null): void;
	/**
	 * Says how much an event's map is needed: `low` while the buyer waits or pays, and `normal` while they choose seats. A crowded server
	 * updates maps with a low priority less often. In a hidden tab, the priority is always low.
	 *
	 * @param {string} eventId
	 * @param {'normal'|'low'} level
	 */
	setPriority(eventId: string, level: "normal" | "low"): void;
	/**
	 * Subscribes to a hold and its payment. The subscription continues after the hold has ended, because a payment may still be in
	 * progress.
	 *
	 * @param {string} holdId
	 * @param {(hold: HoldNews) => void} onHold  called immediately, and whenever `status`, `expires_at` or `payment` changes
	 * @param {(error: Refusal) => void} [onError]  called if the hold does not exist
	 * @returns {Watch}
	 */
	watchHold(holdId: string, onHold: (hold: HoldNews) => void, onError?: (error: Refusal) => void): Watch;
	/**
	 * Subscribes to a waiting list entry. When its `status` is `offered`, `hold_id` identifies the hold with the offered seats.
	 *
	 * @param {string} entryId
	 * @param {(entry: import('../usher.js').WaitlistEntry) => void} onEntry  called immediately, and whenever `status` changes
	 * @param {(error: Refusal) => void} [onError]  called if the entry does not exist
	 * @returns {Watch}
	 */
	watchEntry(entryId: string, onEntry: (entry: WaitlistEntry) => void, onError?: (error: Refusal) => void): Watch;
	/**
	 * Subscribes to an event's settings: its prices, date and rules, which ticket types are sold out, and its cancellation.
	 *
	 * @param {string} eventId
	 * @param {(settings: SettingsNews) => void} onSettings  called immediately, after each reconnect, and at each change
	 * @param {(error: Refusal) => void} [onError]  called if the event does not exist
	 * @returns {Watch}
	 */
	watchSettings(eventId: string, onSettings: (settings: SettingsNews) => void, onError?: (error: Refusal) => void): Watch;
	/**
	 * Subscribes to a holder's holds, bookings and waiting list entry at an event. Messages have only their revisions, by id, so read
	 * those that have a new one.
	 *
	 * @param {string} eventId
	 * @param {string} holderId  with a buyer's token, the holder whom it names
	 * @param {(holder: HolderNews) => void} onHolder  called immediately, after each reconnect, and at each change
	 * @param {(error: Refusal) => void} [onError]  called if the holder is not the caller's, or with `bad_request` by a server with `--no-calls`
	 * @returns {Watch}
	 */
	watchHolder(eventId: string, holderId: string, onHolder: (holder: HolderNews) => void, onError?: (error: Refusal) => void): Watch;
	/**
	 * Subscribes to the free units of a stock's items.
	 *
	 *     usher.live().watchCounts('shop', (counts) => show(counts.socks));
	 *
	 * @param {string} stockId
	 * @param {(counts: Readonly<Record<string, number>>) => void} onCounts  gets all items: immediately, after each reconnect, and at each change
	 * @param {(error: Refusal) => void} [onError]  called if the stock does not exist
	 * @returns {Watch}
	 */
	watchCounts(stockId: string, onCounts: (counts: Readonly<Record<string, number>>) => void, onError?: (error: Refusal) => void): Watch;
	/**
	 * Subscribes to a queue place until the buyer is admitted, and then to the session until it ends. `Queue` does more: it also stores
	 * the place for the next visit, and polls over HTTP while there is no websocket. Far back in a queue, and in a large lobby, the place is
	 * computed from the waiting room's progress document, and needs no websocket.
	 *
	 *     const place = await usher.joinQueue(event_id, { holder_id });
	 *     usher.live().watchTicket(place.ticket, ({ state, position }) => show(state, position));
	 *
	 * @param {string} ticket
	 * @param {(place: PlaceNews) => void} onQueue  called immediately, and at each change. In the lobby all buyers get the same message,
	 *   which lacks `ticket`, `entrant`, `tier` and `request`
	 * @param {(error: Refusal) => void} [onError]  called if the ticket does not exist
	 * @param {(stock: import('./progress.js').Stock|null) => void} [onStock]  called when prices or what is left change while the buyer
	 *   waits, and with null if they are no longer known
	 * @returns {Watch}
	 */
	watchTicket(ticket: string, onQueue: (place: PlaceNews) => void, onError?: (error: Refusal) => void, onStock?: (stock: Stock | null) => void): Watch;
	/**
	 * Subscribes to the connection's state: `idle` while nothing needs the websocket, then `connecting`, `live`, and `reconnecting` after a
	 * disconnect. `closed` is final.
	 *
	 * @param {(state: LiveState) => void} fn  called immediately, and at every change
	 * @returns {() => void} unsubscribes
	 */
	onState(fn: (state: LiveState) => void): () => void;
	/** Permanently closes the connection and ends all subscriptions. The next `usher.live()` creates a new one. */
	close(): void;
}
export type Span = {
	event_id: string;
	through: string;
};
export type NamedPackage = {
	event_id: string;
	package: string;
};
/**
 * Reads spans: the consecutive events of a series, such as the nights of a stay. To price, hold or change one, pass `through` to
 * `quote`, `reserve` or `move`.
 *
 *     const stay = { event_id: 'inn:2030-05-03', through: 'inn:2030-05-05' };
 *     const { categories } = await new Spans(usher).availability(stay);
 *     if (categories.double.left) await usher.reserve({ ...stay, best: { quantity: 1, category: 'double' }, holder_id });
 */
export declare class Spans {
	#private;
	/** @param {import('../usher.js').Usher} usher */
	constructor(usher: Usher);
	/**
	 * Returns how many seats and places of each category and area are free throughout a span, and what one costs for the whole span.
	 *
	 * @param {Span} span
	 * @param {import('../usher.js').ReadOptions} [o]
	 * @returns {Promise<import('../usher.js').Api['Availability']>}
	 */
	availability(span: Span, o?: ReadOptions): Promise<Api["Availability"]>;
	/**
	 * Like `Usher.seats`, but a seat is available only if it is free on all events of a span.
	 *
	 * @param {Span} span
	 * @param {import('../usher.js').ReadOptions} [o]
	 * @returns {Promise<import('../usher.js').PackedSeats & {areas: number[]}>} `areas`: the free places of each standing area, in the chart's order
	 */
	seats(span: Span, o?: ReadOptions): Promise<PackedSeats & {
		areas: number[];
	}>;
	/**
	 * Like `Live.watchEvent`, for the map of a span or a package, and without heat. The handlers get the map's name as `event_id`.
	 * `onError` is called when the sale ends.
	 *
	 * @param {Span|NamedPackage} nights
	 * @param {import('./live.js').EventHandlers} handlers
	 * @returns {import('./live.js').Watch}
	 */
	watch(nights: Span | NamedPackage, handlers: EventHandlers): Watch;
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
 * Decodes a binary frame of the subprotocol `usher.v1.bin`. You need this only if you manage the websocket yourself.
 *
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
 * Returns a new random key (a version 4 UUID), for the option `idempotencyKey`. Store it before you send a write that must not happen
 * twice even if the page is reloaded: a retry with the same key is not executed again.
 *
 * `crypto.randomUUID` exists only in secure contexts. A demo at `http://192.168.…` is not
 * one, so the same 122 random bits are formatted here.
 *
 * @returns {string}
 */
export declare function newKey(): string;
export type Api = components["schemas"];
export type Operations = operations;
export type Money = Api["Money"];
export type Chart = Api["Chart"];
export type ChartReport = Api["ChartReport"];
export type EventInfo = Api["Event"];
export type EventRequest = Api["EventSpec"];
export type EventChange = Api["EventChange"];
export type EventsQuery = NonNullable<Operations["events"]["parameters"]["query"]>;
export type Calendar = Api["Calendar"];
export type Package = Api["Package"];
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
export type HoldChange = Api["HoldChange"];
export type QuoteRequest = Api["QuoteRequest"];
export type Quote = Api["Quote"];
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
export type Pass = Api["Pass"];
export type TicketKey = Api["TicketKey"];
export type CheckinRequest = Api["CheckinRequest"];
export type Checkin = Api["Checkin"];
export type JoinRequest = Api["JoinRequest"];
export type SeatRequest = NonNullable<JoinRequest["request"]>;
export type QueueStock = Stock;
export type VerifyRequest = Api["VerifyRequest"];
export type VerifiedAdmission = Api["VerifiedAdmission"];
export type Room = Api["Room"];
export type RoomChange = Api["RoomChange"];
export type Draw = Api["Draw"];
export type Caller = Api["Caller"];
export type Venue = Api["VenueProfile"];
export type GuestRequest = Api["GuestRequest"];
export type Guest = Api["GuestToken"];
export type CodeRequest = Api["GuestCodeRequest"];
export type OpenedLink = Api["LinkToken"];
export type ClientOptions = {
	/**
	 * the server's URL, such as `https://tickets.example.com`; default: the page's own server
	 */
	base?: string;
	/**
	 * the holder for whom all calls are made. They then see only that holder's bookings, and a client without a key is then only that buyer
	 */
	holderId?: string;
	/**
	 * a buyer's token, or a function that returns a fresh one. The function is
	 * called again before the token expires, and after a rejection. The token determines the holder
	 */
	token?: string | (() => string | Promise<string>);
	/**
	 * called when the token has expired and `token` returns no fresh one
	 */
	onTokenEnd?: (error: UsherError) => void;
	/**
	 * is awaited before a call other than a GET is sent. If it
	 * rejects, so does the call
	 */
	beforeWrite?: (method: string, path: string) => Promise<void>;
	/**
	 * returns headers for every call, such as `Authorization`. All calls then go over HTTP
	 */
	headers?: () => Record<string, string>;
	/**
	 * where charts, events and seats are read: the origin of `--api-listen`, or of a cache in front of it; default: `base`
	 */
	reads?: string;
	/**
	 * the maximum number of attempts per call, including the first; default 5
	 */
	attempts?: number;
	/**
	 * milliseconds per attempt; default 20,000 (a payment may take 10,000)
	 */
	timeout?: number;
	/**
	 * retry backoff in milliseconds: a random delay up to
	 * `base` (250), which doubles with each attempt up to `cap` (8,000)
	 */
	backoff?: {
		base?: number;
		cap?: number;
		random?: () => number;
	};
	/**
	 * shows the widget of the server's bot protection
	 * service, if it has one, and returns the widget's token. Without a service, the client solves a proof-of-work challenge
	 * automatically
	 */
	check?: (check: Check) => Promise<string>;
	/**
	 * replaces the global `fetch`
	 */
	fetch?: typeof fetch;
	/**
	 * replaces the global `WebSocket`, for example with the one from the ws package
	 */
	WebSocket?: typeof WebSocket;
};
export type ReadOptions = {
	/**
	 * aborts the call, which then rejects with the signal's reason
	 */
	signal?: AbortSignal;
	/**
	 * overrides the client's setting
	 */
	attempts?: number;
	/**
	 * for the reads that have a consistency level; default `stale`
	 */
	consistency?: "stale" | "leader" | "linearizable";
};
export type WriteOptions = {
	/**
	 * aborts the call, which then rejects with the signal's reason. It may have taken effect
	 */
	signal?: AbortSignal;
	/**
	 * overrides the client's setting
	 */
	attempts?: number;
	/**
	 * makes a retry safe; by default, each call gets a new key
	 */
	idempotencyKey?: string;
	/**
	 * for `reserve`, `quote` and `changeHold`, if the event has a waiting room: `token` of a `Queue`,
	 * or `admission_token` of a place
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
	 * the epoch of `version`; a restore, another chart or a cancellation changes it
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
 * The API client.
 *
 * All methods are asynchronous. A failed call is retried, up to `attempts` in total, if that could help, and then rejects with an
 * `UsherError`. All attempts of a write share one idempotency key, so it takes effect at most once. An invalid argument is a bug in the
 * caller: nothing is sent, and the call rejects with a `TypeError` that names the argument.
 *
 * The last argument, `o`, holds per-call options.
 */
export declare class Usher {
	#private;
	/** The server's URL, without a trailing slash; '' means the page's own origin. */
	base: string;
	/** @param {ClientOptions} [o] */
	constructor(o?: ClientOptions);
	/** Where this client reads: the option `reads`, or the origin that the server advertises to its own page; '' if that is `base`. */
	get reads(): string;
	/**
	 * Returns a chart: the seat map of a venue, with its sections, rows, seats and standing areas.
	 *
	 * @param {string} chartId  `chart_id` of the event
	 * @param {ReadOptions & {sha256?: string}} [o]  with `sha256`, the event's `chart_sha256`, browsers cache the chart indefinitely
	 * @returns {Promise<Chart>}
	 */
	chart(chartId: string, o?: ReadOptions & {
		sha256?: string;
	}): Promise<Chart>;
	/**
	 * Stores a chart. For operators.
	 *
	 * @param {string} chartId
	 * @param {Chart|string} chart  in Usher's own format, or text in the format that `format` names
	 * @param {WriteOptions & {format?: "usher"|"csv"|"pretix"|"seatsio"}} [o]
	 * @returns {Promise<ChartReport>} a summary of the import; check its `warnings`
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
	 * Returns the current state of an event, including how many seats are free.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions} [o]
	 * @returns {Promise<EventInfo>}
	 */
	event(eventId: string, o?: ReadOptions): Promise<EventInfo>;
	/**
	 * Returns what a channel opens to its buyers: its presale and its seats. A wrong key rejects with `channel_key_refused`.
	 *
	 * @param {string} eventId
	 * @param {{channel_key?: string}} [proof]  without a key: a channel of the buyer's token
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Api['ChannelAccess']>}
	 */
	channel(eventId: string, proof?: {
		channel_key?: string;
	}, o?: WriteOptions): Promise<Api["ChannelAccess"]>;
	/**
	 * Puts an event on sale. For operators.
	 *
	 *     await usher.createEvent({
	 *       venue_id: 'metalist', event_date: '2030-05-01', show_time: '19:30', timezone: 'Europe/Kyiv',
	 *       chart_id: 'metalist',
	 *       prices: { premium: { amount: 12000, currency: 'EUR' }, side: { amount: 6500, currency: 'EUR' }, end: { amount: 3000, currency: 'EUR' } },
	 *     });
	 *
	 * @param {EventRequest} event
	 * @param {WriteOptions} [o]
	 * @returns {Promise<EventInfo>}
	 */
	createEvent(event: EventRequest, o?: WriteOptions): Promise<EventInfo>;
	/**
	 * Updates an event's settings, even during a sale. Omitted fields are unchanged, and `null` removes a setting. For operators.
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
	 * Permanently cancels an event, and refunds all bookings unless `refund` is false. For operators.
	 *
	 * @param {string} eventId
	 * @param {{reason: string, refund?: boolean}} why
	 * @param {WriteOptions} [o]
	 * @returns {Promise<EventInfo>} refunds continue in the background; `event` reports their progress in `refunds`
	 */
	cancelEvent(eventId: string, why: {
		reason: string;
		refund?: boolean;
	}, o?: WriteOptions): Promise<EventInfo>;
	/**
	 * Returns the states of all seats, two bits each. Decode them with `PackedMap`, or use `watchEvent` to receive every change as well.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions & {etag?: string, minVersion?: number, format?: "packed"}} [o]  `etag` of an earlier response: null is returned
	 *   if nothing has changed since; `minVersion`: waits until the event has this version; `format` is the default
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
	 * Takes seats off sale, atomically: nothing changes if any of them is held or booked. For operators.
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
	 * Reserves seats for buyers who know a key, such as a fan club. They pass it to `reserve` as `channel_key`; to everyone else, the
	 * seats are blocked. For operators.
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
	 * Returns how contested each section is, and the most contested seats. `onHeat` of `watchEvent` reports changes.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions & {seats?: number}} [o]  `seats`: how many, at most 200
	 * @returns {Promise<Heat>}
	 */
	heat(eventId: string, o?: ReadOptions & {
		seats?: number;
	}): Promise<Heat>;
	/**
	 * Returns the calendar of an event's series: its nights by date, each with its status, what is left and the lowest price.
	 *
	 * @param {string} eventId  any night
	 * @param {{from?: string, to?: string, limit?: number, after?: string}} [query]  without `from`, past nights are left out
	 * @param {ReadOptions} [o]
	 * @returns {Promise<Calendar>} `next` is the next page's `after`
	 */
	series(eventId: string, query?: {
		from?: string;
		to?: string;
		limit?: number;
		after?: string;
	}, o?: ReadOptions): Promise<Calendar>;
	/**
	 * Lists the packages of an event's series, with the nights and prices that a buyer gets now.
	 *
	 *     const { items: [season] } = await usher.packages(event_id);
	 *     await usher.reserve({ event_id, package: season.name, best: { quantity: 2 }, holder_id });
	 *
	 * @param {string} eventId  any night
	 * @param {ReadOptions} [o]
	 * @returns {Promise<{items: Package[]}>}
	 */
	packages(eventId: string, o?: ReadOptions): Promise<{
		items: Package[];
	}>;
	/**
	 * Like `seats`, but a seat is available only if it is free on all remaining nights of a package. `Spans.watch` has live updates.
	 *
	 * @param {string} eventId  any night
	 * @param {string} name
	 * @param {ReadOptions & {channel?: {channel_key?: string}}} [o]  `channel` adds the seats of that key's channel or, without a key, those
	 *   of the token's channels. Caches do not keep that response
	 * @returns {Promise<PackedSeats & {areas: number[]}>} `areas`: the free places of each standing area, in the chart's order
	 */
	packageSeats(eventId: string, name: string, o?: ReadOptions & {
		channel?: {
			channel_key?: string;
		};
	}): Promise<PackedSeats & {
		areas: number[];
	}>;
	/**
	 * Holds seats for a few minutes while the buyer pays. You get everything you requested, or nothing.
	 *
	 *     await usher.reserve({ event_id, seat_ids: ['west-1-1-1', 'west-1-1-2'], holder_id });   // these
	 *     await usher.reserve({ event_id, best: { quantity: 4, category: 'premium' }, holder_id }); // the best that are free
	 *     await usher.reserve({ items: [{ event_id: friday, best }, { event_id: saturday, best }], holder_id }); // both nights, or none
	 *     await usher.reserve({ event_id, best: { quantity: 2, ticket_types: { child: 1 } }, voucher: 'SUMMER', holder_id }); // `amount` is what it costs
	 *
	 * If seats are unavailable, it rejects with the code `seats_unavailable`. `error.conflicts` lists them, and `error.alternatives`
	 * suggests others.
	 *
	 * @param {HoldRequest} reservation
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Hold>} run its countdown from `server_time` to `expires_at`: the device's clock may be wrong
	 */
	reserve(reservation: HoldRequest, o?: WriteOptions): Promise<Hold>;
	/**
	 * Returns what a hold would cost, to the cent, and checks its ticket types and voucher. It holds nothing.
	 *
	 *     await usher.quote({ event_id, seat_ids, voucher: 'SUMMER' }); // `amount` and `price`, as in a hold
	 *     await usher.quote({ event_id, best: { quantity: 2 } });       // also the best `seat_ids`
	 *     await usher.quote({ event_id, voucher: 'SUMMER' });           // only checks the code
	 *
	 * @param {QuoteRequest} selection
	 * @param {WriteOptions} [o]  behind a waiting room, `voucher`, `channel_key` and `best` need the `admissionToken`
	 * @returns {Promise<Quote>}
	 */
	quote(selection: QuoteRequest, o?: WriteOptions): Promise<Quote>;
	/**
	 * Changes a hold's seats, places, ticket types or voucher, all or nothing. What `change` leaves out stays. If the change is
	 * rejected, the hold is as it was.
	 *
	 *     hold = await usher.changeHold(hold, { seat_ids: [...hold.seat_ids, 'west-1-1-3'], voucher: 'SUMMER' });
	 *
	 * @param {HeldBy} hold  as `reserve` returned it
	 * @param {HoldChange} change
	 * @param {WriteOptions} [o]  behind a waiting room, more seats need the `admissionToken`
	 * @returns {Promise<Hold>} a new hold in place of the old one, with its own `hold_id` and `fencing_token`, and the same `expires_at`
	 */
	changeHold(hold: HeldBy, change: HoldChange, o?: WriteOptions): Promise<Hold>;
	/**
	 * Returns a hold, until 24 hours after it ended.
	 *
	 * @param {string} holdId
	 * @param {ReadOptions} [o]
	 * @returns {Promise<Hold>}
	 */
	reservation(holdId: string, o?: ReadOptions): Promise<Hold>;
	/**
	 * Lists a holder's active holds, so that a buyer can find them again on another device.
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
	 * Accepts the hold that a waiting room has made for a request, and begins the session. Call it only while the buyer is present:
	 * seats that nobody accepts go to the next in line.
	 *
	 * @param {string} holdId  `hold_id` of the place
	 * @param {WriteOptions & {holderId?: string}} [o]  `holderId`: who has joined the queue; not needed with a buyer's token
	 * @returns {Promise<Hold>}
	 */
	acceptHold(holdId: string, o?: WriteOptions & {
		holderId?: string;
	}): Promise<Hold>;
	/**
	 * Extends a hold to expire `ttlSeconds` from now, or at its `extendable_until` if that is earlier. A hold that already expires then
	 * is rejected with `not_extendable`, and stays held.
	 *
	 * @param {HeldBy} hold  as `reserve` returned it
	 * @param {number} ttlSeconds  at most 3,600, or 45 days with permission to run sales
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Hold>}
	 */
	extend(hold: HeldBy, ttlSeconds: number, o?: WriteOptions): Promise<Hold>;
	/**
	 * Releases a hold's seats. Releasing it again succeeds.
	 *
	 * @param {HeldBy} hold  as `reserve` returned it
	 * @param {WriteOptions} [o]
	 * @returns {Promise<null>}
	 */
	release(hold: HeldBy, o?: WriteOptions): Promise<null>;
	/**
	 * Gives up a payment that waits for the buyer, and keeps the hold. The result shows in the hold's `payment`.
	 *
	 * @param {HeldBy} hold  as `reserve` returned it
	 * @param {WriteOptions} [o]
	 * @returns {Promise<null>}
	 */
	cancelPayment(hold: HeldBy, o?: WriteOptions): Promise<null>;
	/**
	 * Pays for a hold and books its seats.
	 *
	 *     const result = await usher.book({ hold_id: hold.hold_id, payment: { method: 'stripe', payment_method: 'pm_…' } });
	 *     if (result.status === 'paying') usher.live().watchHold(result.hold_id, follow); // the payment is in progress
	 *     else showTickets(result.tickets);
	 *
	 * If the provider is slow or the buyer has to act first, the result is the hold, with `status: "paying"` and possibly `payment.next`.
	 *
	 * A failed payment (`payment_failed`) is not retried: nothing was charged, the seats are still held, and the buyer decides whether to
	 * pay again. After `payment_declined`, the seats are back on sale unless the error has `still_held`.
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
	 * Cancels all or part of a booking. The refund is automatic.
	 *
	 * @param {string} bookingId
	 * @param {WriteOptions & {seatIds?: string[], areas?: {area_id: string, quantity: number}[], ticketIds?: string[], eventIds?: string[], holderId?: string}} [o]  `seatIds`, `areas`,
	 *   `ticketIds`: only these; `eventIds`: only on these nights; `holderId`: only if the booking is theirs
	 * @returns {Promise<Booking>} with its remaining seats
	 */
	cancel(bookingId: string, o?: WriteOptions & {
		seatIds?: string[];
		areas?: {
			area_id: string;
			quantity: number;
		}[];
		ticketIds?: string[];
		eventIds?: string[];
		holderId?: string;
	}): Promise<Booking>;
	/**
	 * Returns what `cancel` would refund and keep, and changes nothing.
	 *
	 * @param {string} bookingId
	 * @param {WriteOptions & {seatIds?: string[], areas?: {area_id: string, quantity: number}[], ticketIds?: string[], eventIds?: string[], holderId?: string}} [o]  as for `cancel`
	 * @returns {Promise<Api['ChangePreview']>}
	 */
	previewCancel(bookingId: string, o?: WriteOptions & {
		seatIds?: string[];
		areas?: {
			area_id: string;
			quantity: number;
		}[];
		ticketIds?: string[];
		eventIds?: string[];
		holderId?: string;
	}): Promise<Api["ChangePreview"]>;
	/**
	 * Updates a booking's order details. Omitted fields are unchanged, and `null` removes a field. For operators.
	 *
	 * @param {string} bookingId
	 * @param {OrderChange} change
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Booking>}
	 */
	changeOrder(bookingId: string, change: OrderChange, o?: WriteOptions): Promise<Booking>;
	/**
	 * Moves a booking to other seats, atomically. For operators.
	 *
	 *     await usher.move(booking_id, { seats: { 'A-1': 'C-7' }, payment: { method: 'sandbox' } });
	 *     await usher.move(booking_id, { event_id: saturday }); // the same seats on another night of the series
	 *
	 * If they cost more and there is no `payment`, it rejects with the code `payment_required`, and `error.amount` is the difference. If
	 * they cost less, the difference is refunded.
	 *
	 * @param {string} bookingId
	 * @param {MoveRequest} to
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Booking & {pending?: true}>} with `pending` the payment is in progress, and the booking still has its old seats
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
	 * Returns the changes to all bookings, oldest first. For operators. Store `next`, and pass it as `after` next time.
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
	 * Adds a party to the waiting list of an event that has no seats for it. When matching seats become free, they are held for the
	 * party.
	 *
	 *     const entry = await usher.joinWaitlist(event_id, { quantity: 2, holder_id });
	 *     usher.live().watchEntry(entry.entry_id, ({ status, hold_id }) => status === 'offered' && offer(hold_id));
	 *
	 * If matching seats are available, it rejects with the code `seats_left`. If the event's waiting room is `invited_only`, the
	 * party needs an `invitation`.
	 *
	 * @param {string} eventId
	 * @param {WaitRequest} party
	 * @param {WriteOptions} [o]
	 * @returns {Promise<WaitlistEntry>}
	 */
	joinWaitlist(eventId: string, party: WaitRequest, o?: WriteOptions): Promise<WaitlistEntry>;
	/**
	 * Returns a party's waiting list entry.
	 *
	 * @param {string} entryId
	 * @param {ReadOptions & {holderId?: string}} [o]  `holderId`: only if it is theirs
	 * @returns {Promise<WaitlistEntry>}
	 */
	waitlistEntry(entryId: string, o?: ReadOptions & {
		holderId?: string;
	}): Promise<WaitlistEntry>;
	/**
	 * Returns a holder's newest entry of an event's waiting list, so that a buyer can find it again on another device.
	 *
	 * @param {{event_id: string, holder_id?: string}} query  with `holder_id`, unless the client's token or `holderId` names the holder
	 * @param {ReadOptions} [o]
	 * @returns {Promise<{items: WaitlistEntry[]}>} one entry, or none
	 */
	waitlistEntries(query: {
		event_id: string;
		holder_id?: string;
	}, o?: ReadOptions): Promise<{
		items: WaitlistEntry[];
	}>;
	/**
	 * Replaces the ticket types and the voucher of a party. If it has an offer, pay for the `hold_id` of the result, which is new.
	 *
	 * @param {string} entryId
	 * @param {Api['OfferTickets']} tickets
	 * @param {WriteOptions} [o]
	 * @returns {Promise<WaitlistEntry>}
	 */
	changeWaitlistEntry(entryId: string, tickets: Api["OfferTickets"], o?: WriteOptions): Promise<WaitlistEntry>;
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
	 * Lists a booking's tickets for resale. Each seat is refunded when someone else buys it.
	 *
	 * @param {string} bookingId
	 * @param {WriteOptions & {seatIds?: string[], areas?: {area_id: string, quantity: number}[], ticketIds?: string[], eventIds?: string[], holderId?: string}} [o]  as for `cancel`
	 * @returns {Promise<Resale>}
	 */
	giveBack(bookingId: string, o?: WriteOptions & {
		seatIds?: string[];
		areas?: {
			area_id: string;
			quantity: number;
		}[];
		ticketIds?: string[];
		eventIds?: string[];
		holderId?: string;
	}): Promise<Resale>;
	/**
	 * Returns the tickets that a booking has listed for resale, with their status.
	 *
	 * @param {string} bookingId
	 * @param {ReadOptions & {holderId?: string}} [o]  `holderId`: only if it is theirs
	 * @returns {Promise<Resale>}
	 */
	resale(bookingId: string, o?: ReadOptions & {
		holderId?: string;
	}): Promise<Resale>;
	/**
	 * Withdraws tickets from resale, provided that nobody is holding their seats.
	 *
	 * @param {string} bookingId
	 * @param {WriteOptions & {seatId?: string, areaId?: string, ticketId?: string, eventId?: string, holderId?: string}} [o]  only this seat, one place in this area, or this ticket;
	 *   `eventId`: only on this night
	 * @returns {Promise<Resale>}
	 */
	takeBack(bookingId: string, o?: WriteOptions & {
		seatId?: string;
		areaId?: string;
		ticketId?: string;
		eventId?: string;
		holderId?: string;
	}): Promise<Resale>;
	/**
	 * Returns the tickets of a booking. `ticket` is the signed text for the QR code, and `ticketCode` returns its image.
	 *
	 * @param {string} bookingId
	 * @param {ReadOptions & {holderId?: string}} [o]  `holderId`: only if it is theirs
	 * @returns {Promise<{items: SignedTicket[], passes?: Pass[]}>} a package has `passes`: one code for all nights of each place
	 */
	tickets(bookingId: string, o?: ReadOptions & {
		holderId?: string;
	}): Promise<{
		items: SignedTicket[];
		passes?: Pass[];
	}>;
	/**
	 * Returns a ticket's QR code as the text of an SVG image, with its quiet zone.
	 *
	 * @param {string} ticket  its `ticket_id`, a `pass_id`, or the signed text of either
	 * @param {ReadOptions} [o]
	 * @returns {Promise<string>}
	 */
	ticketCode(ticket: string, o?: ReadOptions): Promise<string>;
	/**
	 * Returns the public keys that a scanner uses to verify an event's tickets offline.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions} [o]
	 * @returns {Promise<{keys: TicketKey[]}>}
	 */
	ticketKeys(eventId: string, o?: ReadOptions): Promise<{
		keys: TicketKey[];
	}>;
	/**
	 * Checks a ticket in. For door staff. A second check-in rejects with the code `already_checked_in`; `error.checked_in_at` and
	 * `error.door` say when and where.
	 *
	 * @param {CheckinRequest} scan
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Checkin>}
	 */
	checkIn(scan: CheckinRequest, o?: WriteOptions): Promise<Checkin>;
	/**
	 * Undoes a check-in, so that its ticket can be used again. For door staff.
	 *
	 * @param {string} checkinId
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Checkin>}
	 */
	undoCheckIn(checkinId: string, o?: WriteOptions): Promise<Checkin>;
	/**
	 * Joins a waiting room's queue. A holder who already has a place keeps it.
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
	 * Gives the places of an anonymous guest to the holder that they have become, by confirming an address or by signing in. Returns that
	 * holder's places, which have new tickets. It rejects with `admission_in_use` if the guest has got seats with the turn.
	 *
	 * @param {string} eventId
	 * @param {{refresh_token: string, holder_id?: string}} who  the guest's refresh token, and the new holder if no buyer's token names them
	 * @param {WriteOptions} [o]
	 * @returns {Promise<{items: import('./client/queue.js').Place[]}>}
	 */
	takeOverPlaces(eventId: string, who: {
		refresh_token: string;
		holder_id?: string;
	}, o?: WriteOptions): Promise<{
		items: Place[];
	}>;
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
	 * Replaces or withdraws the request of a buyer who waits, and who keeps the place. After their turn it rejects with `not_waiting`.
	 *
	 * @param {string} ticket  of the place
	 * @param {SeatRequest|null} request  null withdraws it
	 * @param {WriteOptions} [o]
	 * @returns {Promise<import('./client/queue.js').Place>}
	 */
	setRequest(ticket: string, request: SeatRequest | null, o?: WriteOptions): Promise<Place>;
	/**
	 * Gives up a place in the queue, or ends the session of an admitted buyer. Leaving again succeeds.
	 *
	 * @param {string} ticket  of the place
	 * @param {WriteOptions} [o]
	 * @returns {Promise<null>}
	 */
	leaveQueue(ticket: string, o?: WriteOptions): Promise<null>;
	/**
	 * Verifies an admission, for your own shop behind the waiting room. If it is invalid, the call rejects with a code such as
	 * `admission_expired`.
	 *
	 * @param {VerifyRequest} shown  with `start`, the buyer's session begins
	 * @param {WriteOptions} [o]
	 * @returns {Promise<VerifiedAdmission>}
	 */
	verifyAdmission(shown: VerifyRequest, o?: WriteOptions): Promise<VerifiedAdmission>;
	/**
	 * Returns the statistics and settings of a waiting room. For operators.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions & {line?: string}} [o]  `line`: the `line_id` of a channel's line
	 * @returns {Promise<Room>}
	 */
	room(eventId: string, o?: ReadOptions & {
		line?: string;
	}): Promise<Room>;
	/**
	 * Changes the settings of a waiting room. For operators.
	 *
	 *     await usher.setRoom(event_id, { state: 'paused', reason: 'The shop will be back in a minute.' });
	 *
	 * @param {string} eventId
	 * @param {RoomChange} change
	 * @param {WriteOptions & {line?: string}} [o]  `line`: the `line_id` of a channel's line
	 * @returns {Promise<Room>}
	 */
	setRoom(eventId: string, change: RoomChange, o?: WriteOptions & {
		line?: string;
	}): Promise<Room>;
	/**
	 * Returns what is public about the draw: `commitment` from the beginning, `seed` and `entropy` once it is done.
	 *
	 * @param {string} eventId
	 * @param {ReadOptions & {line?: string}} [o]  `line`: the `line_id` of a channel's line
	 * @returns {Promise<Draw>}
	 */
	draw(eventId: string, o?: ReadOptions & {
		line?: string;
	}): Promise<Draw>;
	/**
	 * Returns the identity that the server has authenticated: what the token or key allows, and until when. `trusted` callers have full
	 * access without one.
	 *
	 * @param {ReadOptions} [o]
	 * @returns {Promise<Caller>}
	 */
	caller(o?: ReadOptions): Promise<Caller>;
	/**
	 * Returns a venue's public profile. Without one, the result has only the `venue_id`.
	 *
	 * @param {string} venueId
	 * @param {ReadOptions} [o]
	 * @returns {Promise<Venue>}
	 */
	venue(venueId: string, o?: ReadOptions): Promise<Venue>;
	/**
	 * Returns a buyer's token for an event with `guest_checkout`. The client's own `token` function may call it.
	 *
	 *     await usher.guest({ event_id });                         // a new guest
	 *     await usher.guest({ event_id, refresh_token });          // the same guest again
	 *     await usher.guest({ event_id, email, challenge, code }); // the guest with this address, after `sendCode`
	 *
	 * @param {GuestRequest} who
	 * @param {WriteOptions} [o]
	 * @returns {Promise<Guest>} keep its `refresh_token` in place of the last one
	 */
	guest(who: GuestRequest, o?: WriteOptions): Promise<Guest>;
	/**
	 * Mails the code with which a guest confirms an address. By default it is not retried, because each attempt sends a message.
	 *
	 * @param {CodeRequest} to
	 * @param {WriteOptions} [o]
	 * @returns {Promise<{challenge: string, expires_at: string}>} `guest` takes the `challenge` with the code
	 */
	sendCode(to: CodeRequest, o?: WriteOptions): Promise<{
		challenge: string;
		expires_at: string;
	}>;
	/**
	 * Returns a token for the order, the waiting list offer or the renewal that a mail links to. Call it again to renew the token.
	 *
	 * @param {string} link  what follows `#order=` or `#offer=`
	 * @param {WriteOptions} [o]
	 * @returns {Promise<OpenedLink>}
	 */
	openLink(link: string, o?: WriteOptions): Promise<OpenedLink>;
	/**
	 * Mails an address the links to its orders at a venue. The result does not tell whether it has any. By default it is not retried.
	 *
	 * @param {string} venueId
	 * @param {{email: string, language?: string}} to
	 * @param {WriteOptions} [o]
	 * @returns {Promise<null>}
	 */
	sendOrderLinks(venueId: string, to: {
		email: string;
		language?: string;
	}, o?: WriteOptions): Promise<null>;
	/**
	 * Reports whether the server sends mail.
	 *
	 * @param {ReadOptions} [o]
	 * @returns {Promise<{enabled: boolean}>}
	 */
	mailStatus(o?: ReadOptions): Promise<{
		enabled: boolean;
	}>;
	/**
	 * Returns this client's websocket, which follows events, holds and queues. It opens when something is watched for the first time. While it is open
	 * it also carries this client's calls.
	 *
	 * @returns {Live}
	 */
	live(): Live;
}

export {};

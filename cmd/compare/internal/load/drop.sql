-- Counted stock in PostgreSQL. No update changes an indexed column, and pages have room for new row versions, so updates are
-- heap-only. An item has only its free count, so that a confirmation need not lock it.

CREATE TABLE items (item int PRIMARY KEY, free int NOT NULL) WITH (fillfactor = 10);

-- The idempotency key is also the hold's id. A hold with a reference is a booking.
CREATE TABLE holds (
	key text PRIMARY KEY, holder text NOT NULL, items int[] NOT NULL, quantities int[] NOT NULL, expires timestamptz NOT NULL,
	reference text
) WITH (fillfactor = 70);

-- hold takes all lines or none. p_items is ascending, so that two baskets cannot deadlock. The items are locked last, and so for the
-- shortest time.
CREATE FUNCTION hold(p_key text, p_holder text, p_items int[], p_quantities int[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	-- A concurrent retry waits here for the first attempt.
	INSERT INTO holds VALUES (p_key, p_holder, p_items, p_quantities, now() + interval '1 hour') ON CONFLICT DO NOTHING;
	IF NOT FOUND THEN
		PERFORM FROM holds WHERE key = p_key AND (holder, items, quantities) = (p_holder, p_items, p_quantities);
		IF NOT FOUND THEN
			RAISE 'key_reused';
		END IF;
		RETURN;
	END IF;

	FOR i IN 1 .. cardinality(p_items) LOOP
		UPDATE items SET free = free - p_quantities[i] WHERE item = p_items[i] AND free >= p_quantities[i];
		IF NOT FOUND THEN
			RAISE 'unavailable';
		END IF;
	END LOOP;
END
$$;

-- A real claim in PostgreSQL. No update changes an indexed column, and pages have room for new row versions, so updates
-- are heap-only.

CREATE TABLE buyers (
	event int, holder text, admission text NOT NULL, valid_until timestamptz NOT NULL, held int NOT NULL DEFAULT 0,
	PRIMARY KEY (event, holder)
) WITH (fillfactor = 70);

-- For events that are sold by named seats.
CREATE TABLE seats (event int, seat int, hold bigint, PRIMARY KEY (event, seat)) WITH (fillfactor = 70);

-- For events that are sold by best available: the seats from stop - free to stop - 1 are free, and side by side.
CREATE TABLE runs (event int, stop int, free int NOT NULL, PRIMARY KEY (event, stop)) WITH (fillfactor = 50);

-- A hold is also the stored response of its idempotency key.
CREATE TABLE holds (
	key text PRIMARY KEY, request text NOT NULL, id bigint GENERATED ALWAYS AS IDENTITY,
	event int NOT NULL, holder text NOT NULL, seats int[], expires timestamptz NOT NULL
) WITH (fillfactor = 90);

-- claim takes three statements for named seats and four for the best available, when wanted is null. A refusal undoes its
-- own writes instead of raising an error, so that many claims can share a transaction without savepoints.
CREATE FUNCTION claim(
	p_event int, p_holder text, p_admission text, p_key text, p_request text, quantity int, wanted int[],
	OUT refused text, OUT hold_id bigint, OUT expires_at timestamptz, OUT granted int[]
) LANGUAGE plpgsql AS $$
DECLARE
	per_holder CONSTANT int := 6;
	n int;
	run_stop int;
BEGIN
	refused := '';
	expires_at := now() + interval '1 hour';
	-- A concurrent retry waits here for the first attempt.
	INSERT INTO holds (key, request, event, holder, seats, expires) VALUES (p_key, p_request, p_event, p_holder, wanted, expires_at)
		ON CONFLICT DO NOTHING RETURNING id INTO hold_id;
	IF NOT FOUND THEN
		SELECT id, expires, seats INTO hold_id, expires_at, granted FROM holds WHERE key = p_key AND request = p_request;
		IF NOT FOUND THEN
			refused := 'key_reused';
			hold_id := 0;
			expires_at := now();
		END IF;
		RETURN;
	END IF;

	-- The first claim begins the session.
	UPDATE buyers SET held = held + quantity, valid_until = CASE held WHEN 0 THEN expires_at ELSE valid_until END
		WHERE event = p_event AND holder = p_holder AND admission = p_admission AND valid_until >= now() RETURNING held INTO n;
	IF NOT FOUND THEN
		refused := 'not_admitted';
	ELSIF n > per_holder THEN
		refused := 'over_limit';
	ELSIF wanted IS NOT NULL THEN
		UPDATE seats SET hold = hold_id WHERE event = p_event AND seat = ANY (wanted) AND hold IS NULL;
		GET DIAGNOSTICS n = ROW_COUNT;
		IF n = quantity THEN
			granted := wanted;
			RETURN;
		END IF;
		UPDATE seats SET hold = NULL WHERE event = p_event AND seat = ANY (wanted) AND hold = hold_id;
		refused := 'unavailable';
	ELSE
		UPDATE runs SET free = free - quantity WHERE event = p_event AND stop = (
			SELECT stop FROM runs WHERE event = p_event AND free >= quantity ORDER BY stop LIMIT 1 FOR UPDATE SKIP LOCKED
		) RETURNING stop, free INTO run_stop, n;
		IF FOUND THEN
			IF n = 0 THEN -- once for each row of seats
				DELETE FROM runs WHERE event = p_event AND stop = run_stop;
			END IF;
			FOR seat_no IN run_stop - n - quantity .. run_stop - n - 1 LOOP
				granted := granted || seat_no;
			END LOOP;
			UPDATE holds SET seats = granted WHERE key = p_key;
			RETURN;
		END IF;
		refused := 'unavailable';
	END IF;

	IF refused <> 'not_admitted' THEN
		UPDATE buyers SET held = held - quantity WHERE event = p_event AND holder = p_holder;
	END IF;
	DELETE FROM holds WHERE key = p_key;
END
$$;

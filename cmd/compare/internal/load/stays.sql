-- A hotel in PostgreSQL: one row for each stay, and no index but that of the constraint.

CREATE EXTENSION btree_gist;

CREATE TABLE stays (
	room int NOT NULL, during daterange NOT NULL, holder text NOT NULL, expires timestamptz NOT NULL DEFAULT now() + interval '1 hour',
	EXCLUDE USING gist (room WITH =, during WITH &&)
);

-- claim_any takes any room that is free, and returns null if there is none. It begins at a random room, so that concurrent claims
-- seldom wait for each other, and the first room that it tries is usually free. It does not keep gaps whole.
CREATE FUNCTION claim_any(rooms int, p_during daterange, p_holder text) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
	start CONSTANT int := floor(random() * rooms);
BEGIN
	FOR n IN start .. start + rooms - 1 LOOP
		INSERT INTO stays (room, during, holder) VALUES (n % rooms, p_during, p_holder) ON CONFLICT DO NOTHING;
		IF FOUND THEN
			RETURN n % rooms;
		END IF;
	END LOOP;
	RETURN NULL;
END
$$;

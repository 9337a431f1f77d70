CREATE TABLE IF NOT EXISTS orders (
  id         text PRIMARY KEY,
  customer   text NOT NULL,
  item       text NOT NULL,
  card       text NOT NULL, -- the payment provider's token
  state      text NOT NULL DEFAULT 'new',
  hold_id    text NOT NULL DEFAULT '',
  booking_id text NOT NULL DEFAULT ''
);
CREATE INDEX IF NOT EXISTS orders_by_state ON orders (state);

CREATE TABLE IF NOT EXISTS feed (one int PRIMARY KEY, next text NOT NULL);
INSERT INTO feed VALUES (1, '') ON CONFLICT DO NOTHING;

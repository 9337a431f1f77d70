-- A hold of counted stock in Valkey. It takes all lines or none. It subtracts first and undoes that after a refusal, which saves a
-- winning hold a read.
--
-- KEYS  1 the hold, whose id is its idempotency key: "expires holder item -quantity ..."
--       2 the free units, a hash by item
--       3 the list of holds, in the order in which they expire
-- ARGV  1 when the hold expires, 2 the holder, 3 and up: pairs of an item and minus its quantity
--
-- It returns when the hold expires, or an error.
local call = redis.call
local request = table.concat(ARGV, " ", 2)

local stored = call("GET", KEYS[1])
if stored then
	local expires, first = string.match(stored, "^(%d+) ([^=]*)")
	if first ~= request then return redis.error_reply("key_reused") end
	return expires
end

for i = 3, #ARGV, 2 do
	if call("HINCRBY", KEYS[2], ARGV[i], ARGV[i + 1]) < 0 then
		for k = 3, i, 2 do
			call("HINCRBY", KEYS[2], ARGV[k], -ARGV[k + 1])
		end
		return redis.error_reply("unavailable")
	end
end

call("RPUSH", KEYS[3], KEYS[1])
call("SET", KEYS[1], ARGV[1] .. " " .. request, "EX", "86400")
return ARGV[1]

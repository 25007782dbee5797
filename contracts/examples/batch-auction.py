# /// script
# requires-python = ">=3.13"
# ///

"""Clears BatchAuction.sol: picks the bids that pay the most for at most the supply."""
from quorate_abi import read_input, write_result

supply, bids = read_input("uint16,(address,uint16,uint80)[]")

# best[n] is the highest revenue from n tokens. Its low bits say which bids pay it, with the
# first bid as the highest of them, so that a tie goes to the earlier bid.
count = len(bids)
best = [0] * (supply + 1)
for index, (_, quantity, amount) in enumerate(bids):
    gain = amount << count | 1 << (count - 1 - index)
    best[quantity:] = map(max, best[quantity:], [rest + gain for rest in best[:-quantity]])

winners = sum(1 << index for index in range(count) if best[supply] >> (count - 1 - index) & 1)
write_result("uint256", [winners])

# /// script
# requires-python = ">=3.13"
# ///

from math import isqrt
from quorate_abi import read_input, write_result

(limit,) = read_input("uint256")
is_prime = bytearray([1]) * limit
for n in range(2, isqrt(limit) + 1):
    if is_prime[n]:
        is_prime[n * n :: n] = bytes(len(range(n * n, limit, n)))
write_result("uint256", [is_prime.count(1, 2)])

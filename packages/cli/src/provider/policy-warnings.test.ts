import assert from "node:assert/strict";
import { test } from "node:test";
import { findFinalityWarning } from "./policy-warnings.ts";

test("warns of a policy that believes one of several RPC endpoints, unless they're the operator's own", () => {
  const [first, second] = ["https://a.invalid", "https://b.invalid"];
  const find = (endpoints: number, network = {}) =>
    findFinalityWarning(
      { finality: { endpoints } } as never,
      { chainId: 8_453, rpc: [first, second], ...network } as never,
    );

  assert.match(find(1) ?? "", /finality\.endpoints to 2/);
  assert.equal(find(2), undefined);
  for (const network of [{ rpc: [first, first] }, { agreement: 1 }, { chainId: 31_337 }])
    assert.equal(find(1, network), undefined);
});

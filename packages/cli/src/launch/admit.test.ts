import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { getAddress } from "viem";
import { changeLists } from "./admit.ts";
import { unifyNames } from "./adopt.ts";

const [first, second] = [getAddress(testAddress(1)), getAddress(testAddress(2))];
const lists = { founders: [{ provider: first, name: "Aurora" }], members: [first] };

test("only providers become founders", () => {
  const changed = changeLists(lists, [{ signer: second, name: "Lender", roles: ["requester"] }], []);
  assert.deepEqual(changed, { ...lists, members: [first, second] });
});

test("only the launcher can rename a founder, or give two accounts one name", () => {
  assert.deepEqual(changeLists(lists, [{ signer: first, name: "Borealis", roles: ["provider"] }], []), lists);

  const namesake = { signer: second, name: "AURORA", roles: ["provider"] } as const;
  assert.throws(() => changeLists(lists, [namesake], []), /may be an impostor/);
  assert.equal(changeLists(lists, [{ ...namesake, isNamed: true }], []).founders.length, 2);
});

test("removes a member from both lists, and reports a mistyped address", () => {
  assert.deepEqual(changeLists(lists, [], [first]), { founders: [], members: [] });
  assert.throws(() => changeLists(lists, [], [second]), /hasn't been admitted/);
});

test("removes a founder who has had itself taken off the members", () => {
  assert.deepEqual(changeLists({ ...lists, members: [] }, [], [first]), { founders: [], members: [] });
});

test("an organization with two spellings is listed with one vote", () => {
  const founders = ["Aurora", "Borealis", "AURORA"].map((name, index) => ({ provider: testAddress(index + 1), name }));
  const names = unifyNames(founders).map(({ name }) => name);
  assert.deepEqual(names, ["Aurora", "Borealis", "Aurora"]);
});

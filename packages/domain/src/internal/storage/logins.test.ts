import assert from "node:assert/strict";
import { it } from "node:test";
import { findLoginOwner } from "./logins.ts";

const NOW = 50;
const FORMER = 9;

it("a job's login opens its holder's records until its last second, unless someone else has it too", () => {
  const find = (...holders: [id: number, endsAt: number][]) =>
    findLoginOwner(
      holders.map(([id, endsAt]) => ({ id, endsAt })),
      NOW,
      () => FORMER,
    );

  assert.equal(find([1, NOW], [1, NOW + 1], [2, NOW - 1]), 1);
  assert.equal(find([1, NOW - 1]), FORMER);
  assert.equal(find([1, NOW + 1], [2, NOW]), undefined);
});

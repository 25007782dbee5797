import assert from "node:assert/strict";
import { it } from "node:test";
import { findLoginOwner } from "./logins.ts";

const NOW = 50;
const owner = () => ({ id: 9, hasOnlyJobs: false });

it("a job's login opens its holder's records until its last second, unless someone else has it too", () => {
  const find = (...holders: [id: number, endsAt: number][]) =>
    findLoginOwner(
      holders.map(([id, endsAt]) => ({ id, endsAt })),
      NOW,
      owner,
    );

  assert.equal(find([1, NOW], [1, NOW + 1], [2, NOW - 1]), 1);
  assert.equal(find([1, NOW - 1]), undefined);
  assert.equal(find([1, NOW + 1], [2, NOW]), undefined);
});

it("a reference without a source doesn't open a person's jobs once its own records have ended", () => {
  assert.equal(findLoginOwner([], NOW, owner), 9);
  assert.equal(
    findLoginOwner([], NOW, () => ({ id: 9, hasOnlyJobs: true })),
    undefined,
  );
});

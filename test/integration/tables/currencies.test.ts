import assert from "node:assert/strict";
import { test } from "node:test";
import { preview } from "./preview.ts";

async function addUp(table: string): Promise<readonly unknown[]> {
  const outcome = await preview("totals", table, [], ["--column", `amount=${/,(.*)/.exec(table)?.[1]}`]);
  assert.ok("result" in outcome, JSON.stringify(outcome));
  const { total, groups } = JSON.parse(outcome.result) as { total?: string; groups: readonly { total: string }[] };
  return [total, ...groups.map((group) => group.total)];
}

test("totals by token or currency have no grand total, unless the amounts were converted", async () => {
  const rows = (one: string, other: string): string => `${one},5\n${other},70\n${one},1\n`;

  assert.deepEqual(await addUp(`Token,Amount\n${rows("Pepe", "Shiba")}`), [undefined, "6", "70"]);
  assert.deepEqual(await addUp(`Paid in,Amount\n${rows("KES", "UGX")}`), [undefined, "6", "70"]);
  for (const heading of ["Valeur", "Amount (USD or EUR)"])
    assert.equal((await addUp(`Token,${heading}\n${rows("Pepe", "Shiba")}`))[0], undefined, heading);
  assert.deepEqual(await addUp(`Token,Value (USD)\n${rows("Pepe", "Shiba")}`), ["76", "6", "70"]);
  assert.deepEqual(await addUp(`Token holder,Amount\n${rows("Ada", "Bela")}`), ["76", "6", "70"]);
});

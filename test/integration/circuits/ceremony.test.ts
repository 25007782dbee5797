// Three mutually distrusting contributors generate keys for a small circuit, and a third party verifies them.
import assert from "node:assert/strict";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { parseVerificationKey } from "@quorate/receipt-check";
import { keccak256 } from "viem";
import { beginCeremony, checkCeremony, checkClosed, closeCeremony, contribute } from "../../../circuits/ceremony.ts";
import { compileCircuit, endWorkers, makeDevelopmentKeys } from "../../../scripts/circuits/compile.ts";
import { mainOf, readConfig } from "../../../scripts/circuits/config.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import { small } from "./small.ts";

const { setup } = readConfig();
const phase1 = join(root, "node_modules", setup.phase1.package, setup.phase1.path);
/** What `b2sum` says of the file. */
const PUBLISHED =
  "c696c9f05f6cdf0fe1cdf8c88fc7cd67511205d0a480d6722c2627beb3945de72334ad26ca9fe0ca43058e1f5371b168b785ac08dfdbcc3e3e024368f06f0a04";
const folder = mkdtempSync(join(tmpdir(), "quorate-ceremony-"));
after(async () => {
  rmSync(folder, { recursive: true, force: true });
  await endWorkers();
});

test("three contributors produce verifiable keys, and tampered keys are rejected", async () => {
  assert.throws(() => beginCeremony(folder, phase1, "ab".repeat(64)), /Don't use this file/);
  await assert.rejects(checkCeremony(folder, [small]), /has no key of small/);
  beginCeremony(folder, phase1, PUBLISHED);
  const names = ["Fennel Farm", "Sorrel: Street\nand sons", "Ümit"];
  const published: string[] = [];
  for (const name of names) {
    const added = await contribute(folder, [small], name, Buffer.from("dice: 4 2 6"));
    published.push(added.get("small")?.hash ?? "");
  }
  const found = (await checkCeremony(folder, [small])).get("small") ?? [];
  assert.deepEqual(
    found.map(({ name }) => name),
    names,
  );
  assert.deepEqual(
    found.map(({ hash }) => hash),
    published,
  );

  const beacon = "c0ffee".repeat(8);
  const { circuits } = await closeCeremony(folder, [small], beacon, 10);
  const final = join(folder, "final");
  const read = (file: string): string => readFileSync(join(final, file), "utf8");
  const contributions = circuits.small?.contributions ?? [];
  assert.deepEqual(
    contributions.map((each) => each.beacon),
    [undefined, undefined, undefined, beacon],
  );
  assert.deepEqual(
    JSON.parse(read("transcript.json")).circuits.small.contributions,
    JSON.parse(JSON.stringify(contributions)),
  );
  assert.equal(parseVerificationKey(JSON.parse(read("small.json"))).signals.length, 5);
  assert.match(read("SmallVerifier.sol"), /contract SmallVerifier \{/);

  await assert.rejects(contribute(folder, [small], "too late"), /is closed/);

  // Whoever closed it publishes another contract. The key and the source before it pass.
  const contract = JSON.parse(read("small.verifier.json"));
  assert.equal(keccak256(contract.deployedBytecode), circuits.small?.codeHash);
  writeFileSync(join(final, "small.verifier.json"), read("small.verifier.json").replace('"0x60', '"0x61'));
  await assert.rejects(checkClosed(folder, [small]), /small\.verifier\.json isn't what follows/);
  rmSync(final, { recursive: true });

  // A contributor passes on keys that they generated alone.
  const { zkey } = await makeDevelopmentKeys(await compileCircuit(mainOf({ ...small, parameters: [5n] })), setup);
  copyFileSync(zkey, join(folder, "small/0004.zkey"));
  await assert.rejects(contribute(folder, [small], "the next one"), /isn't a key of this checkout's small/);
});

import assert from "node:assert/strict";
import { globSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { describe, it } from "node:test";
import { getAgentStorage } from "@quorate/agent/internal";
import { moveToPostgres, moveToSqlite, type StorageLayout } from "@quorate/cluster/internal";
import {
  createEnrollmentCodes,
  domainStatus,
  eraseSubject,
  getDomainStorage,
  replaceAgentKey,
} from "@quorate/domain/internal";
import { keyAccountFrom, loadKeystore } from "@quorate/service/internal";
import { dumpSqlite, testHash } from "@quorate/testkit";
import { type StoredRelease, unpackReleasedData } from "../../support/released.ts";
import { newDatabase, newFolder } from "./servers.ts";

const released = {
  a7a4c89: newFolder(),
  "01d8f3d9": newFolder(),
  c8374195: newFolder(),
  "9c138307": newFolder(),
  f63ebccb: newFolder(),
  d86bb7be: newFolder(),
  b11844bdd: newFolder(),
};
unpackReleasedData("a7a4c89", released.a7a4c89, "provider", "data-provider");
unpackReleasedData("01d8f3d9", released["01d8f3d9"], "agent", "data-provider");
unpackReleasedData("c8374195", released.c8374195, "agent", "data-provider");
unpackReleasedData("9c138307", released["9c138307"], "launcher", "data-provider");
unpackReleasedData("f63ebccb", released.f63ebccb, "market/provider", "consent/data-provider");
unpackReleasedData("d86bb7be", released.d86bb7be, "market/provider", "data-provider/data-provider");
unpackReleasedData("b11844bdd", released.b11844bdd, "data-provider/data-provider");

/** Of the smaller samples. */
const MIN_ROWS: Readonly<Record<string, number>> = { f63ebccb: 150, d86bb7be: 100, b11844bdd: 50 };

const listBlocks = (folder: string): string[] => globSync("blocks/*/*", { cwd: folder }).sort();
const contents = ({ folder, files }: StorageLayout): unknown => [
  files.map((file) => dumpSqlite(join(folder, file))),
  listBlocks(folder).map((block) => [block, readFileSync(join(folder, block))]),
];

describe("folders of earlier releases", () => {
  for (const [release, name, folder, holdingsOf] of [
    ["a7a4c89", "provider", "provider/provider/data", getAgentStorage],
    ["a7a4c89", "domain", "data-provider/domain/data", getDomainStorage],
    ["01d8f3d9", "provider", "agent/provider/data", getAgentStorage],
    ["01d8f3d9", "domain", "data-provider/domain/data", getDomainStorage],
    ["c8374195", "provider", "agent/provider/data", getAgentStorage],
    ["c8374195", "domain", "data-provider/domain/data", getDomainStorage],
    ["9c138307", "provider", "launcher/provider/data", getAgentStorage],
    ["9c138307", "domain", "data-provider/domain/data", getDomainStorage],
    ["f63ebccb", "provider", "market/provider/provider/data", getAgentStorage],
    ["f63ebccb", "domain", "consent/data-provider/domain/data", getDomainStorage],
    ["d86bb7be", "provider", "market/provider/provider/data", getAgentStorage],
    ["d86bb7be", "domain", "data-provider/data-provider/domain/data", getDomainStorage],
    ["b11844bdd", "domain", "data-provider/data-provider/domain/data", getDomainStorage],
  ] as const)
    it(`move to PostgreSQL and back, and are equal: ${name} of ${release}`, async () => {
      const holdings = holdingsOf(newFolder(join(released[release], folder)));
      const before = contents(holdings);
      const moved = await moveToPostgres(holdings, { url: await newDatabase(), name });
      assert.ok((moved?.rows ?? 0) > (MIN_ROWS[release] ?? 500));
      // All has to come from there.
      assert.deepEqual(listBlocks(holdings.folder), []);
      for (const file of holdings.files) rmSync(join(holdings.folder, file));
      assert.deepEqual(await moveToSqlite(holdings), moved);
      assert.deepEqual(contents(holdings), before);
    });

  const readPassphrase = (release: StoredRelease): string =>
    readFileSync(join(released[release], "data-provider/passphrase"), "utf8").trim();
  for (const [release, folder, key, secret] of [
    ["a7a4c89", "data-provider/domain/data", "data-provider/keys/domain-agent.json", readPassphrase("a7a4c89")],
    ["c8374195", "data-provider/domain/data", "data-provider/keys/agent.json", readPassphrase("c8374195")],
    ["9c138307", "data-provider/domain/data", "data-provider/keys/domain-agent.json", readPassphrase("9c138307")],
  ] as const)
    it(`are upgraded in PostgreSQL as they are in SQLite, and then take a new key and an erasure: ${release}`, async () => {
      const account = await loadKeystore(join(released[release], key), secret);
      const [here, there] = [newFolder(join(released[release], folder)), newFolder(join(released[release], folder))];
      await moveToPostgres(getDomainStorage(there), { url: await newDatabase(), name: "domain" });
      const other = newFolder(there);
      const expected = await domainStatus({ dataDir: here, account });
      assert.ok(expected.subjects > 0);
      for (const dataDir of [there, other]) assert.deepEqual(await domainStatus({ dataDir, account }), expected);

      const to = keyAccountFrom(testHash(1));
      const access = { dataDir: there, account: to };
      await replaceAgentKey({ dataDir: there, account, to });
      const [first] = await Readable.from(createEnrollmentCodes(access)).toArray();
      const { references, isOverwritten } = await eraseSubject({ ...access, reference: first?.reference ?? "" });
      assert.equal(isOverwritten, false);

      const standby = await domainStatus({ dataDir: other, account: to });
      assert.equal(standby.subjects, expected.subjects - references.length);
    });
});

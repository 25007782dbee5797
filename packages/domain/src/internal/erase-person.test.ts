import assert from "node:assert/strict";
import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it, type TestContext } from "node:test";
import { keyAccountFrom } from "@quorate/service/internal";
import { assertCode, testHash } from "@quorate/testkit";
import { papers, World } from "../testing/world.ts";
import type { EraseCommand } from "./erase-person.ts";
import { domainStatus, eraseSubject, registerSubject, replaceAgentKey } from "./offline.ts";
import { openState } from "./open-state.ts";
import { createErasures } from "./storage/erasures.ts";

/** A stopped data provider with E1, who has ID details, and E2 and E3, who have none. */
async function createProvider(t: TestContext) {
  const world = new World();
  t.after(() => world[Symbol.dispose]());
  await world.init();
  const { dataDir } = world;
  const access = { dataDir, account: world.account };
  const database = join(dataDir, "domain.db");

  const register = (reference: string) =>
    registerSubject({ ...access, reference, papers: reference === "E1" ? papers : undefined });
  for (const reference of ["E1", "E2", "E3"]) await register(reference);

  return {
    access,
    register,
    file: join(dataDir, "erasures.json"),
    erase: (command: EraseCommand) => eraseSubject({ ...access, ...command }),
    countPeople: async () => (await domainStatus(access)).subjects,
    async replaceKey() {
      const to = keyAccountFrom(testHash(1));
      await replaceAgentKey({ ...access, to });
      access.account = to;
    },
    /** Returns the function that restores the backup. */
    backUp() {
      const { account } = access;
      copyFileSync(database, `${database}.backup`);
      return () => {
        copyFileSync(`${database}.backup`, database);
        access.account = account;
      };
    },
  };
}

describe("a file of erasures", () => {
  it("erases people again after a restore, and can be repeated", async (t) => {
    const { file, erase, backUp, countPeople, register } = await createProvider(t);
    const restore = backUp();
    await register("E4");
    for (const reference of ["E1", "E2", "E4"]) assert.equal((await erase({ reference })).file, file);
    assert.doesNotMatch(readFileSync(file, "utf8"), /E[124]|Ada|1985-12/);
    restore();

    const expected = { references: ["E1", "E2"], erasures: { listed: 3, added: 3 }, kept: [] };
    assert.deepEqual(await erase({ from: file, isTrial: true }), { ...expected, isOverwritten: false });
    assert.equal(await countPeople(), 3);
    assert.deepEqual(await erase({ from: file }), { ...expected, file, isOverwritten: true });
    assert.equal(await countPeople(), 1);

    const again = await erase({ from: file });
    assert.deepEqual([again.references, again.erasures], [[], { listed: 3, added: 0 }]);
  });

  for (const older of ["file", "backup"])
    it(`works if the ${older} is from before a key replacement`, async (t) => {
      const { access, file, erase, backUp, replaceKey } = await createProvider(t);
      const restore = backUp();
      if (older === "backup") await replaceKey();
      await erase({ reference: "E1" });
      restore();
      if (older === "file") await replaceKey();

      assert.deepEqual((await erase({ from: file })).references, ["E1"]);
      const state = openState(access.dataDir, access.account);
      const isRemembered = createErasures(state).has("other", papers);
      state.close();
      assert.equal(isRemembered, true);
    });

  it("keeps somebody who was brought back, unless they were erased once more", async (t) => {
    const { file, erase, backUp, register } = await createProvider(t);
    for (const reference of ["E1", "E2"]) {
      await erase({ reference });
      await register(reference);
    }
    const restore = backUp();
    await erase({ reference: "E2" });
    restore();

    const { references, kept } = await erase({ from: file });
    assert.deepEqual([references, kept], [["E2"], ["E1"]]);
  });

  it("loses nothing if it's newer than the database, or was deleted", async (t) => {
    const { file, erase, backUp } = await createProvider(t);
    const restore = backUp();
    await erase({ reference: "E1" });
    restore();
    await erase({ reference: "E2" });
    assert.deepEqual((await erase({ from: file })).references, ["E1"]);

    rmSync(file);
    await erase({ reference: "E3" });
    restore();
    assert.deepEqual((await erase({ from: file })).references, ["E1", "E2", "E3"]);
  });

  it("is refused if it's missing, damaged, another provider's or from a newer version", async (t) => {
    const [{ file, erase, countPeople }, other] = [await createProvider(t), await createProvider(t)];
    assert.match((await assertCode(erase({ from: file }), "ERASURES_INVALID")).message, /doesn't exist/);
    await other.erase({ reference: "E1" });
    await erase({ reference: "E1" });
    const text = readFileSync(file, "utf8");

    for (const [content, code, message] of [
      [text.slice(0, -9), "ERASURES_INVALID", /damaged/],
      ["null", "ERASURES_INVALID", /damaged/],
      [JSON.stringify({ ...JSON.parse(text), erasures: [] }), "ERASURES_INVALID", /damaged/],
      [readFileSync(other.file, "utf8"), "ERASURES_INVALID", /another data provider/],
      ['{"version":2}', "STORE_VERSION_UNKNOWN", /newer version/],
    ] as const) {
      writeFileSync(file, content);
      for (const command of [{ from: file }, { reference: "E2" }])
        assert.match((await assertCode(erase(command), code)).message, message);
      assert.equal(readFileSync(file, "utf8"), content);
    }
    assert.equal(await countPeople(), 2);
  });

  it("doesn't list a person whose erasure was refused", async (t) => {
    using world = await World.start();
    await world.quote();
    world.close();

    const order = { dataDir: world.dataDir, account: world.account, reference: "E1" };
    await assertCode(eraseSubject(order, t.signal), "SUBJECT_BUSY");
    await world.open();
    assert.equal(createErasures(world.state).has("E1", papers), false);
    assert.equal(existsSync(join(world.dataDir, "erasures.json")), false);
  });
});

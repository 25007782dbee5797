import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { keyAccountFrom } from "@quorate/service/internal";
import { assertCode, testHash } from "@quorate/testkit";
import { ConsentSite } from "../../testing/consent-site.ts";
import { getPapers, listStaff, openEndedIncome, PayrollFiles, PayrollService } from "../../testing/payroll-service.ts";
import { day, papers } from "../../testing/world.ts";
import { applyErasure } from "../erase-person.ts";
import { replaceAgentKey } from "../offline.ts";
import { createSubjects } from "../storage/subjects.ts";

const listWithheld = (service: PayrollFiles) =>
  service.status().withheld?.map(({ reason, references }) => `${reason} ${references.join("+")}`);
const signsIn = ({ state, now }: PayrollFiles, login: string) =>
  createSubjects(state).byLogin(login, now)?.papers?.documentNumber;

describe("a source", () => {
  it("has its own numbers, leavers and expiry", async (t) => {
    const service = PayrollFiles.open(t);
    await service.take("a", listStaff(3));
    await service.take("b", [["1", 11, 500]]);
    service.wait(50);
    assert.equal((await service.take("a", listStaff(2, 2))).ended, 1);
    assert.deepEqual([service.read("a/1"), service.read("b/1")], ["none", 500]);

    service.wait(11);
    assert.deepEqual([service.read("a/2"), service.read("b/1")], [100, "expired"]);
    const listed = service.status().sources?.map(({ name, jobs, asOf }) => `${name} ${jobs} ${day(asOf)}`);
    assert.deepEqual(listed, ["a 2 2026-11-10", "b 1 2026-09-21"]);
  });
});

describe("two jobs", () => {
  it("add up once both files show them on one day, and then until a departure", async (t) => {
    const service = PayrollFiles.open(t);
    await service.take("a", [["1", 1, 110_000]]);
    service.wait(30);
    assert.match((await service.take("b", [["7", 1, 9_000]])).notes?.join() ?? "", /no answers: b\/7/);
    assert.deepEqual([service.read("a/1"), listWithheld(service)], ["overlap", ["overlap a/1+b/7"]]);

    await service.take("a", [["1", 1, 110_000]]);
    assert.deepEqual([service.read("b/7"), listWithheld(service)], [119_000, []]);

    await service.take("a", [["1", 1, 110_000, day(service.now + 10 * 86_400)]]);
    assert.equal(service.read("b/7"), 119_000);
    service.wait(11);
    assert.equal(service.read("b/7"), 9_000);
  });

  it("don't add up for a file that is late, repeated, or still has the leaver's last pay", async (t) => {
    const service = PayrollFiles.open(t);
    const unmarked = { heading: "team" };
    await service.take("a", [["1", 1, 100]], unmarked);
    service.wait(30);
    await service.take("b", [["1", 1, 50]]);
    await service.take("a", [["1", 1, 100]], { asOf: day(service.now - 86_400), ...unmarked });
    for (let repeat = 0; repeat < 2; repeat++) await service.take("a", [["1", 1, 100]], unmarked);
    assert.equal(service.read("b/1"), "overlap");

    service.wait(30);
    await service.take("a", [["1", 1, 100]], unmarked);
    assert.equal(service.read("b/1"), 150);
  });

  it("give no answer while one has expired, has no pay, or its pay period is over", async (t) => {
    const service = PayrollFiles.open(t);
    const period = {
      heading: "period end",
      mapping: { records: [{ ...openEndedIncome, validUntil: { column: "period end" } }] },
    };
    await service.take("a", [
      ["1", 1, 100],
      ["2", 2, ""],
    ]);
    await service.take("b", [["3", 3, 10, day(service.now)]], period);
    await service.take("c", [
      ["7", 1, 1],
      ["8", 2, 1],
      ["9", 3, 1],
    ]);
    service.settle("current", "b/3");
    service.wait(31);
    assert.deepEqual(
      ["c/7", "c/8", "c/9"].map((reference) => service.read(reference)),
      [101, "noValue", "noValue"],
    );

    await service.take("c", [
      ["7", 1, 1],
      ["8", 2, 1],
      ["9", 3, 1],
    ]);
    service.wait(30);
    assert.equal(service.read("c/7"), "expired");
    assert.ok(listWithheld(service)?.includes("expired a/1"));
  });

  it("are found by a passport that only one employer has replaced", async (t) => {
    const service = PayrollFiles.open(t);
    const renewed = { ...getPapers(1), documentNumber: "NEW 1" };
    await service.take("a", [["1", 1, 100]]);
    await service.take("b", [["1", 1, 10]]);
    await service.take("a", [["1", renewed, 100]]);
    await service.take("b", [["1", 1, 10]]);
    await service.take("c", [["1", 1, 1]]);
    assert.deepEqual([service.read("c/1"), signsIn(service, "b/1")], [111, "NEW 1"]);
  });
});

describe("a doubtful row", () => {
  const renamed = { ...getPapers(9), name: "Kim Other" };
  for (const [reason, rows, held, repair, result] of [
    ["rehire", [["99", 1, 300]], ["a/1", "a/99"], { isNew: ["99"] }, 300],
    [
      "repeated",
      [
        ["1", 1, 300],
        ["1", 1, 5],
      ],
      ["a/1"],
      { addUp: true },
      305,
    ],
    ["identity", [["1", 77, 300]], ["a/1"], { newPapers: ["a/1"] }, 300],
    ["identity", [["1", 9, 300]], ["a/1", "b/9"], { isNew: ["1"] }, 350],
    [
      "name",
      [
        ["1", 1, 100],
        ["99", renamed, 300],
      ],
      ["b/9"],
      { newPapers: ["99"] },
      350,
    ],
    ["invalid", [["1", 1, "much"]], ["a/1"], { leaveOut: ["none"] }, "invalid"],
  ] as const) {
    it(`holds back only ${held.join(" and ")} (${reason}), while leavers end`, async (t) => {
      const service = PayrollFiles.open(t);
      await service.take("a", listStaff(8));
      await service.take("b", [["9", 9, 50]]);

      const report = await service.take("a", [...rows, ...listStaff(6, 3)]);
      assert.equal(report.heldBack?.length, 1);
      for (const reference of held) assert.equal(service.read(reference), reason);
      assert.deepEqual([service.read("a/2"), service.read("a/3")], ["none", 100]);

      await service.take("a", [...rows, ...listStaff(6, 3)], repair);
      assert.equal(service.read(held.at(-1) as string), result);
    });
  }
});

describe("signing in", () => {
  it("takes a current job's reference or login, but no bare, ended or doubtful number", async (t) => {
    const service = PayrollFiles.open(t);
    const withLogin = { heading: "user", mapping: { columns: {}, login: { column: "user" } } };
    await service.take(
      "a",
      [
        ["1", 1, 1, "u1"],
        ["2", 2, 1, "u2"],
        ["3", 3, 1, "u3"],
      ],
      withLogin,
    );
    await service.take(
      "b",
      [
        ["2", 2, 1, "u2"],
        ["4", 4, 1, "u1"],
      ],
      withLogin,
    );
    await service.take(
      "a",
      [
        ["1", 1, 1, "u1"],
        ["3", 3, 1, "u3"],
      ],
      withLogin,
    );

    const found = ["a/3", "u3", "3", "a/2", "u2", "b/4", "u1"].map((login) => signsIn(service, login)?.slice(-1));
    assert.deepEqual(found, ["3", "3", undefined, undefined, "2", undefined, "1"]);
    assert.equal(service.read("u1"), "login");
  });
});

describe("jobs in the default source", () => {
  it("stop answers beside a job until they're taken over, which keeps the person's key and login", async (t) => {
    const service = await PayrollService.start(t);
    const { world } = service;
    await service.take("a", [["E1", papers, 52_000]]);
    assert.deepEqual(listWithheld(service), ["unsourced E1"]);
    assert.equal(((await world.speak("records")) as { code?: string }).code, "JOBS_UNSETTLED");

    await service.take("a", [["E1", papers, 52_000]], { takeOver: true });
    assert.deepEqual([service.read("E1"), service.status().unsourced, listWithheld(service)], [52_000, 0, []]);
    assert.equal(signsIn(service, "E1"), papers.documentNumber);
    world.publish();
    await world.quote();
  });

  it("don't sign anyone in to a person's jobs once they have ended", async (t) => {
    const service = await PayrollService.start(t);
    await service.take("a", [["7", papers, 100]]);
    assert.equal(signsIn(service, "E1"), papers.documentNumber);

    service.settle("ended", "E1");
    assert.deepEqual([service.read("a/7"), signsIn(service, "E1")], [100, undefined]);
  });

  it("aren't taken over by another person's equal number, and never end a source's jobs", async (t) => {
    const service = await PayrollService.start(t);
    await service.take("a", [["E1", 1, 100]], { takeOver: true });
    assert.deepEqual([service.read("E1"), service.read("a/E1")], [52_000, 100]);

    await service.take(undefined, [["X", 5, 1]], { allowEnding: 1 });
    assert.deepEqual([service.read("E1"), service.read("a/E1")], ["none", 100]);
  });
});

it("an erased person stays out of every source's file until they're asked back by name", async (t) => {
  const service = await PayrollService.start(t);
  await service.take("a", listStaff(3));
  await service.take("b", [["7", 1, 5]]);
  const { references } = await applyErasure(service.world.state, { reference: "b/7" }, t.signal);
  assert.deepEqual(references, ["a/1", "b/7"]);

  const report = await service.take("a", listStaff(3), { isNew: true });
  assert.match(report.notes?.join() ?? "", /were erased.*: 1\./);
  await service.take(undefined, [["X", 1, 5]], { mapping: { lists: "changes" } });
  assert.deepEqual([service.read("a/1"), service.read("X")], ["unknown", "unknown"]);

  await service.take("a", listStaff(3), { isNew: ["1"] });
  await service.take("b", [["7", 1, 5]]);
  assert.equal(service.read("a/1"), 105);
});

it("jobs survive a replacement of the agent's key", async (t) => {
  const service = await PayrollService.start(t);
  const { world } = service;
  await service.take("a", listStaff(1));
  world.close();
  world.stateKey = keyAccountFrom(testHash(2));
  await replaceAgentKey({ dataDir: world.dataDir, account: world.account, to: world.stateKey });
  await world.open();

  await service.take("b", [["7", 1, 5]]);
  assert.deepEqual([service.read("a/1"), (await service.take("a", listStaff(1))).unchanged], [105, 1]);
});

it("the page tells a person why there's no answer, an earlier consent is refused, and their key stays", async (t) => {
  const site = await ConsentSite.start(t);
  const service = new PayrollService(t, site.world);
  const agree = async (reference: string) => {
    const check = await site.invite();
    await (await site.signIn(check, site.createCode(reference))).submit({ action: "agree" });
    await site.deliver();
    return check;
  };
  await service.take("a", [["E1", papers, 52_000]], { takeOver: true, asOf: day(service.now - 86_400) });
  const first = await agree("a/E1");

  await service.take("b", [["7", papers, 9_000]]);
  const browser = await site.signIn(await site.invite(), site.createCode("b/7"));
  assert.equal(browser.title, "We don't know yet which jobs you have");
  await assertCode(first.quote(), "CANNOT_ANSWER");

  service.settle("ended", "a/E1");
  const second = await agree("b/7");
  await second.quote();
  const [before, after] = [first, second].map(({ replies: [reply] }) => typeof reply === "object" && reply.subjectKey);
  assert.deepEqual(before, after);
});

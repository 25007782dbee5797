// Files that correct, contradict or replace what a source said before.
import assert from "node:assert/strict";
import { it } from "node:test";
import { isQuorateError } from "@quorate/core";
import { assertCode } from "@quorate/testkit";
import { ConsentSite } from "../../testing/consent-site.ts";
import {
  creditScore,
  getPapers,
  listStaff,
  openEndedIncome,
  PayrollFiles,
  PayrollService,
} from "../../testing/payroll-service.ts";
import { day, papers, payroll } from "../../testing/world.ts";
import { applyRegistration } from "../operations.ts";

const withLogin = { heading: "user", mapping: { columns: {}, login: { column: "user" } } };
const renewed = { ...getPapers(1), documentNumber: "NEW 1" };

it("a mapping that has a value twice holds its rows back", async (t) => {
  const service = await PayrollService.start(t);
  for (const record of [openEndedIncome, creditScore]) {
    const mapping = { records: [openEndedIncome, creditScore, { ...record, validFrom: "2026-06-01" }] };
    await service.take("a", [["E1", papers, 5]], { mapping });
    assert.equal(service.read("a/E1"), "repeated");
  }
});

it("an attribute that leaves a mapping doesn't leave the sum", async (t) => {
  const service = PayrollFiles.open(t);
  await service.take("a", [["1", 1, 100]], { mapping: { records: [openEndedIncome, creditScore] } });
  await service.take("b", [["7", 1, 9]]);
  await service.take("a", [["1", 1, 5]], { mapping: { records: [creditScore] } });
  assert.equal(service.read("b/7"), "noValue");
});

it("a row that is held back also holds back the other job of whoever its ID details or login name", async (t) => {
  const service = PayrollFiles.open(t);
  await service.take("a", listStaff(3));
  await service.take("a", [["1", 77, 100], ...listStaff(2, 2)]);
  await service.take(
    "b",
    [
      ["7", 77, 9, "u7"],
      ["8", 88, 9, "u8"],
    ],
    withLogin,
  );
  await service.take(
    "c",
    [
      ["1", { ...getPapers(88), name: "" }, 100, "u8"],
      ["2", 99, 1, "u9"],
    ],
    withLogin,
  );
  assert.deepEqual([service.read("b/7"), service.read("b/8")], ["identity", "invalid"]);
});

it("a status dates a departure from its file, so that late files don't hide a break", async (t) => {
  const service = PayrollFiles.open(t);
  const mapping = { columns: { status: { current: ["active"], former: ["left"] } } };
  const take = (status: string, daysAgo: number) =>
    service.take("a", [["1", 1, 100, status]], {
      heading: "status",
      mapping,
      asOf: day(service.now - daysAgo * 86_400),
    });
  await take("active", 0);
  service.wait(30);
  await service.take("b", [["7", 1, 50]]);
  service.wait(30);

  await take("left", 30);
  await take("active", 0);
  assert.equal(service.read("a/1"), "overlap");
});

it("the operator can undo a settlement, swap two logins, and join a job to a newer passport", async (t) => {
  const service = PayrollFiles.open(t);
  await service.take(
    "a",
    [
      ["1", 1, 100, "u2"],
      ["2", 2, 5, "u1"],
    ],
    withLogin,
  );
  await service.take("b", [["7", renewed, 10]]);
  service.settle("ended", "a/2");
  const rows = [
    ["1", renewed, 100, "u1"],
    ["2", 2, 5, "u2"],
  ] as const;

  assert.match(
    `${
      (
        await service.take(
          "a",
          [
            ["1", 1, 100, "u2"],
            ["2", 2, 5, "u1"],
          ],
          withLogin,
        )
      ).notes
    }`,
    /skipped: a\/2/,
  );
  await service.take("a", rows, { ...withLogin, isNew: ["2"], newPapers: ["1"] });
  service.settle("current", "a/1");
  assert.deepEqual([service.read("u1"), service.read("u2")], [110, 5]);
});

it("a take-over with a new passport keeps all of a person's references and codes together", async (t) => {
  const site = await ConsentSite.start(t);
  const service = new PayrollService(t, site.world);
  for (const reference of ["A1", "B1"])
    applyRegistration(service.state, { reference, papers: getPapers(1), codeLifeS: 60 });
  await service.take(
    undefined,
    [
      ["A1", 1, 100],
      ["B1", 1, 10],
    ],
    { mapping: { lists: "changes" } },
  );
  const code = site.createCode("B1");

  await service.take("a", [["A1", renewed, 100]], { takeOver: true });
  assert.deepEqual([service.read("A1"), service.read("B1")], ["unsourced", "unsourced"]);
  await service.take("b", [["B1", 1, 10]], { takeOver: true });
  assert.equal(service.read("B1"), 110);
  assert.equal((await site.signIn(await site.invite({ named: renewed }), code)).title, "May we tell them no?");
});

it("a record without ID details is only taken over by a row with its amount", async (t) => {
  const service = await PayrollService.start(t);
  const mapping = { lists: "changes", papers: undefined, ignore: ["name", "born", "passport"] } as const;
  await service.take(undefined, [["17", 1, 100]], { mapping });
  await service.take("b", [["17", 2, 900]], { takeOver: true });
  await service.take("a", [["17", 1, 100]], { takeOver: true });
  assert.deepEqual([service.read("17"), service.status().unsourced], [100, 1]);
});

it("with history, a departure and a past year's file leave the other days' answers alone", async (t) => {
  t.mock.property(payroll, "history", true);
  const service = await PayrollService.start(t);
  const listedAt = service.now;
  const readAt = (asOf: number) => service.read("b/7", { ...service.world.atLeast("1"), asOf });
  await service.take("a", listStaff(2));
  await service.take("b", [["7", 1, 9]]);
  service.wait(30);

  await service.take("a", listStaff(1, 2));
  const lastYear = { ...openEndedIncome, validFrom: "2025-01-01", validUntil: "2025-12-31" };
  await service.take("b", [["7", 1, 8]], { mapping: { lists: "changes", records: [lastYear] } });
  const times = [listedAt - 365 * 86_400, listedAt, listedAt + 10 * 86_400, service.now];
  assert.deepEqual(times.map(readAt), [8, 109, "noValue", 9]);
});

it("last year's files show an overlap, although a new mapping begins on January 1", async (t) => {
  const service = PayrollFiles.open(t);
  const mapping = { records: [{ ...openEndedIncome, validFrom: day(service.now) }] };
  const options = { mapping, asOf: day(service.now - 4 * 86_400) };
  await service.take("a", [["1", 1, 100]], options);
  await service.take("b", [["7", 1, 9]], options);
  assert.equal(service.read("a/1"), 109);
});

it("a settlement outlasts imports of a file whose pay period began after its day", async (t) => {
  const service = PayrollFiles.open(t);
  const mapping = { columns: {}, records: [{ ...openEndedIncome, validFrom: { column: "from" } }] };
  const take = () =>
    service.take("a", [["1", 1, 100, day(service.now)]], { heading: "from", mapping, asOf: day(service.now - 86_400) });
  await take();
  await service.take("b", [["7", 1, 9]]);
  service.settle("current", "a/1", "b/7");

  await take();
  await take();
  assert.equal(service.read("a/1"), 109);
});

it("a source whose mapping's last day has passed is still announced", async (t) => {
  const service = PayrollFiles.open(t);
  await service.take("a", listStaff(2), { mapping: { records: [{ ...openEndedIncome, validUntil: "2026-06-30" }] } });
  assert.equal(service.status().unconfirmed.ending?.records, 2);
});

it("a consent gets no quote while its person's row is held back, although their record is unchanged", async (t) => {
  const site = await ConsentSite.start(t);
  const service = new PayrollService(t, site.world);
  await service.take("a", [["E1", papers, 52_000]], { takeOver: true });
  const check = await site.invite();
  await (await site.signIn(check)).submit({ action: "agree" });
  await site.deliver();

  await service.take("b", [["7", papers, "much"], ...listStaff(1)]);
  const { cause } = await assertCode(check.quote(), "CANNOT_ANSWER");
  assert.ok(isQuorateError(cause, "JOBS_UNSETTLED"));
});

it("the page and the quote both say when one of two jobs has expired", async (t) => {
  const site = await ConsentSite.start(t, { maxRecordAgeS: 86_400 });
  const service = new PayrollService(t, site.world);
  await service.take("a", [["E1", papers, 52_000]], { takeOver: true });
  await service.take("b", [["7", papers, 9_000]]);
  const untilExpiryS = 86_400 - (service.now % 86_400);
  service.wait(untilExpiryS / 86_400);
  const check = await site.invite();
  await (await site.signIn(check)).submit({ action: "agree" });
  await site.deliver();

  service.wait(1 / 86_400);
  const { cause } = await assertCode(check.quote(), "CANNOT_ANSWER");
  assert.ok(isQuorateError(cause, "JOBS_UNSETTLED"));
  assert.match((await site.signIn(await site.invite())).title, /one of your jobs/i);
});

it("--add-up warns that it replaced a value from an earlier file", async (t) => {
  const service = PayrollFiles.open(t);
  const options = { addUp: true, mapping: { lists: "changes" } } as const;
  assert.equal((await service.take(undefined, [["U1", 1, 110]], options)).notes, undefined);
  assert.match(`${(await service.take(undefined, [["U1", 1, 90]], options)).notes}`, /another employer/);
});

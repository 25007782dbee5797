// An election and a draw as one link each, through the commands. The relay's suite has the quotas and lifetimes.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { encodeLinkFile } from "@quorate/sdk/internal/links";
import { testAddress } from "@quorate/testkit";
import { encodeLinkBlock } from "@quorate/wire/internal";
import { sha256 } from "viem";
import { generateLinkKey } from "../../../packages/sdk/src/verify/parse/link.ts";
import { encodeRewardAnnouncement } from "../../../packages/sdk/src/verify/parse/reward-announcement.ts";
import { seal } from "../../../packages/sdk/src/verify/parse/seal.ts";
import { type CliOptions, fails, notGreen, ok, quorate, startCommand } from "../../e2e/cli/quorate.ts";
import { createWeakKey } from "../../e2e/support/keys.ts";
import { step } from "../../support/fixtures.ts";
import { joinMarket, PASSPHRASE, startCliMarket } from "./scripted-market.ts";

type Announced = { link: string; keptUntil: number; announcement: { program: string; settings: { ties?: string } } };
type Checked = { keptUntil: number; results: { verdict: string; jobId: string; sentence: string }[] };

const TERMS = ["--price", "1", "--spares", "0", "--offers", "3", "--yes"];
const ASKING = TERMS.filter((word) => word !== "--yes");
const UNCONFIRMED = { code: "USAGE_CONFIRM", exit: 2 };
const DIFFERS = { code: "LINK_RULES_DIFFER", exit: 4 };

const toDays = (keptUntil: number): number => Math.round((keptUntil - Date.now() / 1_000) / 86_400);

/** A user in a terminal, who agrees to one question. */
function agreeing(user: CliOptions): CliOptions {
  const NODE_OPTIONS = "--import=data:text/javascript,process.stdin.isTTY=true";
  return { ...user, env: { ...user.env, NODE_OPTIONS }, stdin: "y\n" };
}

/** Runs `quorate relay start` until it's stopped, or the test ends. */
async function startServer(t: TestContext, user: CliOptions, ...flags: string[]) {
  const running = startCommand(["relay", "start", "--port", "0", ...flags], user);
  const stop = async (): Promise<void> => {
    running.child.kill("SIGTERM");
    await running.ended();
  };
  t.after(stop);

  const [, url = ""] = await running.says(/Relay at (\S+)\. /);
  return { url, stop };
}

function setRelays({ home = "" }: CliOptions, relays: readonly string[]): void {
  const file = join(home, "config.json");
  const config = JSON.parse(readFileSync(file, "utf8"));
  Object.assign(config.networks.test, { relays, app: "https://app.example/" });
  writeFileSync(file, JSON.stringify(config));
}

test("a link shows its rules, and then its organizer's results", async (t) => {
  const { market, folder, user } = await startCliMarket(t, { hasBeacon: true });
  const write = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const countJobs = async (): Promise<number> => ((await ok(["job", "list"], user)).jobs as unknown[]).length;

  // Only this second relay asks the chain, and the reader knows no other.
  const reader = { ...user, home: join(folder, "reader") };
  await joinMarket(market, reader.home);
  const server = await startServer(t, reader);
  setRelays(user, [...market.network.relays, server.url]);
  setRelays(reader, [server.url]);

  const ballots = write("ballots.csv", "1,2\nBo,Ada\nAda,Bo\nundervote,\nAda,\nCy,Bo\n");
  const file = join(folder, "link.json");

  const link = await step(t, "a count is announced with an order for ties, and has no result yet", async () => {
    const rules = ["stv", "Board 2027", "--set", "winners=1"];
    await fails(["job", "announce", ...rules], { code: "USAGE_PROGRAM", exit: 2 }, user);
    const { link, keptUntil, announcement } = (await ok(
      ["job", "announce", ...rules, "candidates=Ada;Bo;Cy"],
      user,
    )) as Announced;
    assert.match(link, /^https:\/\/app\.example\/#\/link\/[\w-]{64}$/);
    assert.deepEqual([toDays(keptUntil), announcement.settings.ties?.split("; ").sort()], [90, ["Ada", "Bo", "Cy"]]);

    const { code, stdout, stderr } = await quorate(["check", link], reader);
    assert.equal(code, 3);
    assert.match(stdout.toString(), /Name: "Board 2027"\nOrganizer: 0x[\s\S]*candidates: Ada;Bo;Cy/);
    assert.match(stderr, /LINK_PENDING/);
    return link;
  });

  await step(t, "another account, or another setting, is refused before anything is requested", async () => {
    await createWeakKey(user.home, "other", { passphrase: PASSPHRASE });
    const run = ["job", "run", link, "--data", ballots, ...TERMS];
    assert.match((await fails([...run, "--account", "other"], DIFFERS, user)).message, /is by account/);
    assert.match((await fails([...run, "--set", "winners=2"], DIFFERS, user)).message, /settings differ.*winners/);
    assert.equal(await countJobs(), 0);

    const skipping = [
      "job",
      "announce",
      "stv",
      "Other",
      "--set",
      "winners=1",
      "candidates=Ada;Bo",
      "--skip-lines",
      "2",
    ];
    assert.match((await fails(skipping, { code: "USAGE_PROGRAM", exit: 2 }, user)).message, /Nothing was announced/);
    assert.match((await quorate(["job", "announce", link], user)).stdout.toString(), /Publish the link/);
    const renewed = await quorate(["job", "announce", link, "--account", "other"], user);
    assert.match(renewed.stdout.toString(), /keep it until [\d-]+\.\n$/);

    const { outputText } = await ok(["job", "preview", link, "--data", ballots], reader);
    assert.equal(JSON.parse(String(outputText)).ballots, 5);
  });

  await step(t, "ballots that raise a question stop the run, and its mapping goes on with a warning", async () => {
    const coded = write("coded.csv", "1,Comments\nAda,\nBo (7),\nBo (7),\n");
    const run = ["job", "run", link, "--data", coded, ...TERMS];
    const { message } = await fails(run, { code: "USAGE_PROGRAM", exit: 2 }, user);
    assert.equal(await countJobs(), 0);

    const answers = write("answers.json", message.slice(message.indexOf("\n{\n")));
    const { code, stderr } = await quorate(["job", "preview", link, "--data", coded, "--mapping", answers], user);
    assert.equal(code, 0, stderr);
    assert.match(stderr, /Readers will be warned that .* \("Bo \(7\)" counts as "Bo"\)\./);
    assert.equal(stderr.match(/Readers will be warned/g)?.length, 1);
  });

  await step(t, "a run that is killed after paying is published later, even after job resume", async () => {
    const run = ["job", "run", link, "--data", ballots, ...TERMS];
    const killed = startCommand(run, user);
    const [, jobId = ""] = await killed.says(/will see the result and the data[\s\S]*job (0x\w{64})[\s\S]*started\./);
    killed.child.kill("SIGKILL");
    await killed.ended();
    const resumed = await quorate(["job", "resume", jobId], user);
    assert.equal(resumed.code, 0, resumed.stderr);
    assert.match(
      resumed.stderr,
      /skips the link's checks[\s\S]*You paid[\s\S]*isn't on the link until .* job run LINK/,
    );

    assert.equal((await ok(run, user)).jobId, jobId);
    const { results, keptUntil } = (await ok(["check", link, "--again", "--table", ballots], reader)) as Checked;
    assert.deepEqual(
      [results.map((each) => [each.verdict, each.jobId]), toDays(keptUntil)],
      [[["accepted", jobId]], 365],
    );

    const saved = join(folder, "count.json");
    await ok(["job", "certify", jobId, "--show", "everything", "--out", saved], user);
    assert.equal((await quorate(["check", saved], reader)).code, 6);
    assert.equal((await quorate(["check", saved, "--link", `See ${link}?utm_source=mail`], reader)).code, 0);

    for (const machine of [user, reader]) assert.equal((await ok(run, machine)).alreadyPublished, true);
    assert.equal(await countJobs(), 1);
  });

  await step(
    t,
    "a recount warns before payment, needs more than --yes, and appears beside the first count",
    async () => {
      const more = write("more.csv", `${readFileSync(ballots)}Bo,Cy\n`);
      await fails(["job", "run", link, "--data", more, ...TERMS], UNCONFIRMED, user);
      assert.equal(await countJobs(), 1);

      const { code, stderr } = await quorate(["job", "run", link, "--data", more, ...ASKING], agreeing(user));
      assert.equal(code, 0, stderr);
      assert.match(stderr, /can reveal how someone voted[\s\S]*requested job[\s\S]*The link now shows the result/);

      assert.match(stderr, /the preview's result: .*Bo[\s\S]*requested job/);
      assert.equal(stderr.match(/can reveal how someone voted/g)?.length, 1);

      const checked = await quorate(["check", link, "--table", more], reader);
      assert.equal(checked.code, 0, checked.stderr);
      assert.match(
        checked.stdout.toString(),
        /Result 1 of 2\n> [\s\S]*Result 2 of 2\n> .*Bo[\s\S]*data of result 2 of 2/,
      );
      const neither = ["check", link, "--table", write("neither.csv", "1,2\nCy,\n")];
      await fails(neither, { code: "CERTIFICATE_REFUSED", exit: 4 }, reader);
    },
  );

  await step(t, "a run that is continued still gets the link's warnings", async () => {
    const announce = ["job", "announce", "stv", "Council", "--set", "winners=1", "candidates=Ada;Bo;Cy"];
    const { link } = (await ok(announce, user)) as Announced;
    const run = (data: string): string[] => ["job", "run", link, "--data", data, ...ASKING];
    const interrupt = async (data: string, at: RegExp): Promise<string> => {
      const running = startCommand(run(data), agreeing(user));
      await running.says(at);
      running.child.kill("SIGINT");
      return (await running.ended()).stderr;
    };

    assert.match(await interrupt(ballots, /started\./), /Come back with: .*job run \S*#\/link\//);

    const other = write("other.csv", "1,2\nCy,Ada\nCy,Bo\nBo,\n");
    await interrupt(other, /requested job/);
    const second = await quorate(run(other), agreeing(user));
    assert.equal(second.code, 0, second.stderr);
    assert.match(second.stderr, /already paid for job[\s\S]*preview's result: .*Cy[\s\S]*started\./);

    assert.match((await fails([...run(ballots), "--yes"], UNCONFIRMED, user)).message, /wasn't published/);

    const first = await quorate(run(ballots), agreeing(user));
    assert.equal(first.code, 0, first.stderr);
    assert.match(first.stderr, /continuing with job[\s\S]*can reveal how someone voted[\s\S]*publishing the result/);
  });

  await step(t, "a draw is locked under the link's name, without the rows of a private filter", async () => {
    const where = { paid: { keep: ["yes"], public: false } };
    const mapping = write("mapping.json", JSON.stringify({ version: 1, columns: { name: "name" }, where, ignore: [] }));
    const announce = ["job", "announce", "draw", "May raffle", "--set", "winners=2", "--mapping", mapping];
    const { link: draw } = (await ok(announce, user)) as Announced;

    const mining = setInterval(() => void market.chain.test.mine({ blocks: 1, interval: 5 }), 500);
    const list = write("list.csv", "name,paid\nAda,yes\nBo,no\nCy,yes\nDi,no\nEd,no\n");
    const run = ["job", "run", draw, "--data", list, "--show", "program", ...TERMS];
    const { stdout, stderr } = await quorate(run, user).finally(() => clearInterval(mining));
    assert.match(stderr, /but not the data[\s\S]*locked the list as "May raffle"/);
    assert.doesNotMatch(stdout.toString(), /Bo|Di|Ed/);

    const { results } = (await notGreen(["check", draw, "--not-before", "2020-01-01T00:00Z"], reader)) as Checked;
    assert.match(results[0]?.sentence ?? "", /had to be public before .* You saw it before that/);
    await fails(announce, { code: "LINK_NAME_USED", exit: 4 }, user);
  });

  await step(t, "a preview and a run with --yes warn of an amber draw before its lock", async () => {
    const { link: draw } = (await ok(["job", "announce", "draw", "Fair", "--set", "winners=1"], user)) as Announced;
    const data = ["--data", write("entries.csv", "Timestamp,Entrant\n2027-01-02,Ada\n2027-01-03,Bo\n")];
    const warning = /Readers will be warned that [\s\S]*only these headings: name\./;
    assert.match((await quorate(["job", "preview", draw, ...data], user)).stderr, warning);

    const running = startCommand(["job", "run", draw, ...data, ...TERMS], user);
    const [beforeLock = ""] = await running.says(/[\s\S]*locking the list/);
    running.child.kill("SIGKILL");
    await running.ended();
    assert.match(beforeLock, warning);
  });

  await step(t, "anyone with its file puts a link back, unless the operator has removed it", async () => {
    await ok(["job", "announce", link, "--out", file], reader);
    await fails(["job", "announce", link, "--out", ballots], { code: "FILE_EXISTS", exit: 2 }, reader);
    await server.stop();

    const data = ["--data", join(folder, "empty")];
    const empty = await startServer(t, reader, ...data);
    setRelays(reader, [empty.url]);
    await fails(["check", link], { code: "LINK_NOT_FOUND", exit: 3 }, reader);
    assert.equal(toDays(((await ok(["job", "announce", file], reader)) as Announced).keptUntil), 365);
    assert.equal(((await ok(["check", link], reader)) as Checked).results.length, 2);

    await ok(["relay", "remove-link", link], reader);
    await empty.stop();
    setRelays(reader, [(await startServer(t, reader, ...data)).url]);
    await fails(["check", link], { code: "LINK_NOT_FOUND", exit: 3 }, reader);
    const refused = await fails(["job", "announce", file], { code: "RELAY_PUBLISH_FAILED", exit: 4 }, reader);
    assert.match(refused.message, /operator has removed the link/);
    assert.equal(((await ok(["check", file], reader)) as Checked).results.length, 2);
  });
});

test("a link's paid job is continued from another state folder with the same key", async (t) => {
  const { market, folder, user } = await startCliMarket(t);
  const elsewhere = { ...user, home: join(folder, "elsewhere") };
  await joinMarket(market, elsewhere.home);

  const ballots = join(folder, "ballots.csv");
  writeFileSync(ballots, "1,2\nBo,Ada\nAda,Bo\nAda,\n");
  const announce = ["job", "announce", "stv", "Board", "--set", "winners=1", "candidates=Ada;Bo"];
  const run = ["job", "run", ((await ok(announce, user)) as Announced).link, "--data", ballots, ...TERMS];

  const first = startCommand(run, user);
  await first.says(/started\./);
  first.child.kill("SIGKILL");
  await first.ended();

  const { jobs } = (await ok(["job", "list"], user)) as { jobs: { jobId: string }[] };
  assert.deepEqual(
    [(await ok(run, elsewhere)).jobId],
    jobs.map(({ jobId }) => jobId),
  );
});

test("commands that take a link say what a reward link is for", async (t) => {
  const { market, folder, user } = await startCliMarket(t);
  const [distributor, key] = [testAddress(1), generateLinkKey()];
  const json = encodeRewardAnnouncement({ ...market.network, distributor, publisher: testAddress(2) });
  const block = encodeLinkBlock({ kind: "announcement" }, (await seal(json, key)) ?? assert.fail());
  const file = join(folder, "link.json");
  writeFileSync(file, encodeLinkFile({ link: { hash: sha256(block), key }, block, results: [] }));

  for (const command of [["check"], ["job", "run", "--yes"], ["job", "preview"], ["job", "announce"]]) {
    const { message } = await fails([...command, file], { code: "LINK_INVALID", exit: 4 }, user);
    assert.match(message, new RegExp(`for claiming rewards from the contract ${distributor}.*in a browser`, "i"));
  }
});

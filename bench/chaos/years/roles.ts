// What each kind of member does, on the new market and on the old one.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "@quorate/testkit";
import { type Hex, numberToHex, parseUnits } from "viem";
import { PROGRAM } from "../../../test/e2e/presets/orders.ts";
import { deployConsumer } from "../../../test/e2e/support/consumer.ts";
import type { Running } from "../../../test/e2e/support/user.ts";
import { joinAsProvider, type Member, PRESET, type Provider } from "../succession/market.ts";
import { PERSON } from "../succession/work.ts";
import type { JobReport, RequesterSettings } from "../upgrade/requester-process.ts";
import { STEP_LIMIT_MS } from "./clock.ts";
import type { Owner, World } from "./world.ts";

const REQUESTER = join(import.meta.dirname, "../upgrade/requester-process.ts");

const QUESTION = `--attribute income --at-least 100000 ${PERSON}`;
const STATEMENT = { attribute: "income", atLeast: "100000 EUR" };

export function waitFor<Found>(what: string, find: () => Promise<Found | false | undefined>): Promise<Found> {
  return until(find, { what, timeoutMs: STEP_LIMIT_MS, everyMs: 250 }) as Promise<Found>;
}

/** Fails if the newcomer is warned that the contracts couldn't be verified. */
export async function joinMarket({ link, tally }: World, newcomer: Member): Promise<void> {
  const log = await tally.measure("join", newcomer, () => newcomer.run(`quorate join ${link} --rpc $RPC --yes 2>&1`));
  await newcomer.run("quorate trust founders");
  assert.doesNotMatch(log, /don't pay in/i);
}

export async function joinProviders(world: World, members: readonly Member[]): Promise<readonly Provider[]> {
  const joinOne = async (member: Member): Promise<Provider> => {
    const provider = await world.tally.measure("join --provider", member, () => joinAsProvider(world, member));
    world.agents.set(member.name, provider.process);
    return provider;
  };
  return await Promise.all(members.map(joinOne));
}

/** Starts a check, and has the subject agree. The asker then pays, and waits for the answer. */
export async function askQuery(id: string, url: string, asker: Member, subject: Member): Promise<Running> {
  const asking = asker.start(`query check ${id} --url ${url} ${QUESTION} --out ${id}.json --yes`);
  const [, link] = await asking.waitFor(/send them the link:\s+(\S+)\s/);
  await subject.run(`quorate subject consent '${link}' --yes`);
  return asking;
}

export async function getAnswer(asking: Running): Promise<void> {
  await asking.waitFor(/True: .*\s+The proof is verified/);
  await asking.finished;
}

/**
 * Runs one job with the installed SDK.
 *
 * @param crashes - Makes the process kill itself once it has paid.
 */
export async function runBackend({ user }: World, backend: Owner, home: string, crashes: boolean): Promise<JobReport> {
  const files = { "main.js": "export default () => 'backend';" };
  const job = { id: "invoice", program: "main.js", files, maxPrice: "1" };
  const { privateKey } = backend;
  const settings: RequesterSettings = { network: PRESET.name, home, privateKey, jobs: [job], crashes };
  const sdk = join(user.installation, "packages/sdk/dist/node.js");

  const line = `"${process.execPath}" "${REQUESTER}" "${sdk}" "$SETTINGS"`;
  const { stdout, log } = await user.shell(line, { env: { SETTINGS: JSON.stringify(settings) } });
  assert.ok(stdout.startsWith('{"jobs":[{'), log);
  return JSON.parse(stdout).jobs[0];
}

/** Deploys a contract whose orders these keepers serve. Returns what places an order, and waits for its result. */
export async function prepareOrders(
  { chain, jobOrders, token }: World,
  owner: Owner,
  keepers: readonly Provider[],
): Promise<(value: number) => Promise<void>> {
  const providers = keepers.map(({ address }) => address);
  const terms = { rpc: chain.url, jobOrders, token, providers, maxPrice: parseUnits("1", 6) };
  const consumer = await deployConsumer({ ...terms, privateKey: owner.privateKey });

  const accounts = [consumer.address, ...keepers.map(({ agent }) => agent)];
  const deposits = accounts.map((account) => `quorate order deposit 20 --for ${account}`);
  await owner.run(deposits.join("; "));
  const programId = (await owner.run(`echo '${PROGRAM}' >double.js; quorate order publish double.js`)).trim() as Hex;

  return async (value) => {
    const orderId = await consumer.place(programId, numberToHex(value, { size: 32 }));
    assert.equal(Number(await waitFor("the order's result", () => consumer.getResult(orderId))), 2 * value);
  };
}

/** The stranger has no network or key. Each check accepts only these providers. */
export function createChecks(
  { address, queryMarket, tally }: World,
  stranger: Member,
): Record<"certificate" | "receipt", (file: string, providers: readonly Member[]) => Promise<void>> {
  const list = (providers: readonly Member[]): string => providers.map((provider) => provider.address).join(" ");

  return {
    async certificate(file, providers) {
      // Nobody announced these scripts, so they're amber.
      const line = `quorate check ${file} --market ${address} --rpc $RPC --provider ${list(providers)} || test $? = 6`;
      assert.match(await tally.measure("check", stranger, () => stranger.run(line)), /^Accepted by/m);
    },
    async receipt(file, providers) {
      writeFileSync(join(stranger.folder, "statement.json"), JSON.stringify(STATEMENT));
      const accepts = `--provider ${list(providers)} --expect statement.json ${PERSON} --max-age 800d --accept-test-keys`;
      const line = `quorate query verify ${file} --market ${queryMarket} --rpc $RPC ${accepts}`;
      await tally.measure("query verify", stranger, () => stranger.run(line));
    },
  };
}

import assert from "node:assert/strict";
import { test } from "node:test";
import { RetryableError, silentLogger } from "@quorate/core/internal";
import { testAddress, testHash } from "@quorate/testkit";
import type { RelayState } from "@quorate/wire/internal";
import { BaseError } from "viem";
import { buildPolicy, fakeReader } from "../../testing/ports.ts";
import { RefusalLog } from "../offers/refusals.ts";
import type { AgentStatus } from "../runtime/agent-status.ts";
import type { ChainReader } from "../runtime/chain-reader.ts";
import { serveHealth } from "./serve-health.ts";

const status = (): AgentStatus => ({
  jobs: { offered: 0, committing: 0, revealing: 0, settleable: 0, settled: 0 },
  entries: 0,
  effects: [],
  failures: {},
  income: {},
  lastBlockAt: 1_000,
  caughtUp: true,
  foreignJobs: 0,
});

const silent: RelayState = { url: "http://a.test", error: new RetryableError("RELAY_UNREACHABLE", "It is away.") };
const answering = { url: "http://b.test", info: {} } as RelayState;

async function serve(
  signal: AbortSignal,
  gasBalance = 10n ** 18n,
  problem?: string,
  {
    changes = {},
    policy = {},
    reader = {},
    relays = {},
  }: {
    changes?: Partial<AgentStatus>;
    policy?: Record<string, unknown>;
    reader?: Partial<ChainReader>;
    relays?: { readonly states?: readonly RelayState[]; readonly behindS?: number };
  } = {},
): Promise<string> {
  const { healthUrl } = await serveHealth(
    { chainId: 137, health: { host: "127.0.0.1", port: 0 }, policy: buildPolicy(policy), provider: testAddress(8) },
    { status: () => ({ ...status(), ...changes }) },
    {
      reader: fakeReader({ gasBalance: async () => gasBalance, gasPrice: async () => 10n ** 9n, ...reader }),
      relays: {
        status: async () => relays.states ?? [silent, answering],
        clockBehindS: () => relays.behindS,
      },
      account: testAddress(7),
      problem: () => problem,
      readFigures: async () => ({
        gas: undefined,
        tokens: [
          {
            format: (amount) => `${amount} <img>`,
            price: 1n,
            funds: undefined,
            days: [{ day: "2026-01-01", earned: 3n }],
          },
        ],
      }),
      logger: silentLogger,
      clock: { now: () => 2_000 },
    },
    signal,
  );
  return healthUrl as string;
}

test("an agent that can't pay for a job is not ready, and says what it needs", async () => {
  const stop = new AbortController();
  const [rich, poor] = [await serve(stop.signal), await serve(stop.signal, 5n)];
  assert.equal((await fetch(`${rich}/ready`)).status, 200);
  const refused = await fetch(`${poor}/ready`);
  const { checks } = (await refused.json()) as { checks: { gas: { detail: string } } };
  assert.equal(refused.status, 503);
  assert.match(checks.gas.detail, /has 0\.000000000000000005 POL, and each job reserves 0\.\d+ POL$/);
  stop.abort();
});

test("an agent on a chain that has changed stays ready, and warns in its checks and metrics", async (t) => {
  const stop = new AbortController();
  t.after(() => stop.abort());
  const changes = { blockMs: 200, warnings: [{ code: "header-format", message: "unknown fields" }] } as const;
  const url = await serve(stop.signal, undefined, undefined, { changes });
  const { ok, checks } = (await (await fetch(`${url}/ready`)).json()) as { ok: boolean; checks: { profile: unknown } };
  assert.deepEqual([ok, checks.profile], [true, { ok: true, warnings: ["unknown fields"] }]);
  const metrics = await (await fetch(`${url}/metrics`)).text();
  assert.match(metrics, /^quorate_chain_warnings\{code="header-format"\} 1$/m);
  assert.match(metrics, /^quorate_chain_block_seconds 0\.2$/m);
});

test("an agent that can't run programs is not ready, and says why", async () => {
  const stop = new AbortController();
  const refused = await fetch(`${await serve(stop.signal, undefined, "bwrap is missing")}/ready`);
  const { checks } = (await refused.json()) as { checks: { sandbox: unknown } };
  assert.equal(refused.status, 503);
  assert.deepEqual(checks.sandbox, { ok: false, detail: "bwrap is missing" });
  stop.abort();
});

test("isn't ready, and says why, without final blocks, after a clock change, or with another copy's jobs", async () => {
  const cases: [name: string, changes: Partial<AgentStatus>, detail: RegExp][] = [
    ["finality", { standstill: "fewer than 2 endpoints" }, /^fewer than 2 endpoints$/],
    ["chain", { lastBlockAt: 3_600_000 }, /3598 s ago\. Check your RPC endpoints/],
    ["folder", { foreignJobs: 2 }, /^2 of the last hour's jobs .* stop one\.$/],
  ];
  for (const [name, changes, detail] of cases) {
    const stop = new AbortController();
    const refused = await fetch(`${await serve(stop.signal, undefined, undefined, { changes })}/ready`);
    const { checks } = (await refused.json()) as { checks: Record<string, { ok: boolean; detail: string }> };
    assert.equal(refused.status, 503);
    assert.deepEqual(
      Object.keys(checks).filter((key) => checks[key]?.ok === false),
      [name],
    );
    assert.match(checks[name]?.detail ?? "", detail);
    stop.abort();
  }
});

test("isn't ready while no relay responds or has room, or the relays reject its clock", async () => {
  const stop = new AbortController();
  const relays: { states?: RelayState[]; behindS?: number } = {};
  const failed = async (): Promise<unknown> => {
    const answer = await fetch(`${await serve(stop.signal, undefined, undefined, { relays })}/ready`);
    const { checks } = (await answer.json()) as { checks: Record<string, { ok: boolean; detail: string }> };
    return Object.entries(checks).flatMap(([name, { ok, detail }]) => (ok ? [] : [[name, detail]]));
  };
  relays.states = [silent, silent];
  assert.deepEqual(await failed(), [["relays", "no relay answers, so no work can come"]]);
  relays.states = [silent, { ...answering, info: { ...answering.info, usage: { disk: 1 } } } as RelayState];
  assert.match(String(await failed()), /^relays,new work is refused: disk is 100% used at the relay b.test/);
  relays.states = [silent, answering];
  assert.deepEqual(await failed(), []);
  relays.behindS = 1_200;
  assert.deepEqual(await failed(), [["clock", "set the clock: it is 20 minutes behind"]]);
  relays.behindS = -1_190;
  assert.deepEqual(await failed(), [["clock", "set the clock: it is 20 minutes ahead"]]);
  delete relays.behindS;
  assert.deepEqual(await failed(), []);
  stop.abort();
});

test("an agent that would refuse every request is not ready, and says why", async () => {
  const stop = new AbortController();
  const detailOf = async (check: string, changes: Parameters<typeof serve>[3]): Promise<string> => {
    const refused = await fetch(`${await serve(stop.signal, undefined, undefined, changes)}/ready`);
    assert.equal(refused.status, 503);
    return ((await refused.json()) as { checks: Record<string, { detail: string }> }).checks[check]?.detail ?? "";
  };
  assert.match(await detailOf("panel", { policy: { panel: {} } }), /declines every panel/);
  assert.match(await detailOf("bond", { reader: { free: async () => 0n } }), /no available balance/);
  const authorization = async () => ({ maxBond: 1n, minCommitWindow: 0, validUntil: 0 });
  assert.match(await detailOf("bond", { reader: { authorization } }), /has not authorized/);
  stop.abort();
});

test("says so in the gas and bond checks if too few endpoints respond", async () => {
  const stop = new AbortController();
  const fails = async (): Promise<never> => {
    throw new BaseError("An unknown RPC error occurred.", {
      cause: new RetryableError("NODES_SILENT", "Only 1 of your nodes answered."),
    });
  };
  const url = await serve(stop.signal, undefined, undefined, { reader: { gasBalance: fails, free: fails } });
  const { checks } = (await (await fetch(`${url}/ready`)).json()) as { checks: Record<string, { detail: string }> };
  assert.deepEqual(
    [checks.gas?.detail, checks.bond?.detail],
    ["Only 1 of your nodes answered.", "Only 1 of your nodes answered."],
  );
  stop.abort();
});

test("releases its port if it's stopped during startup", async () => {
  await assert.rejects(fetch(`${await serve(AbortSignal.abort())}/health`), { name: "TypeError" });
});

test("exports gas, authorization, declined seats and failed checks as metrics, with cached RPC calls", async (t) => {
  const stop = new AbortController();
  t.after(() => stop.abort());
  const authorization = t.mock.fn(async () => ({ maxBond: 1n, minCommitWindow: 0, validUntil: 1_234 }));
  const changes = { seats: { taken: 3, declined: 2 } };
  const url = await serve(stop.signal, 10n ** 14n, undefined, { changes, reader: { authorization } });
  await fetch(`${url}/metrics`);
  const text = await (await fetch(`${url}/metrics`)).text();
  assert.match(text, /^quorate_gas_balance_coins\S+ 0\.0001$/m);
  assert.match(text, /^quorate_gas_needed_coins\S+ 0\.001$/m);
  assert.match(text, /^quorate_authorization_end_timestamp_seconds\S+ 1234$/m);
  assert.match(text, /^quorate_agent_seats_total\{decision="declined"\} 2$/m);
  assert.deepEqual(text.match(/^quorate_ready\S+ 0$/gm), ['quorate_ready{check="gas"} 0']);
  assert.equal(authorization.mock.callCount(), 1);
});

test("the status page escapes strangers' text, hides API keys, and isn't served through a proxy", async (t) => {
  const stop = new AbortController();
  t.after(() => stop.abort());
  const log = new RefusalLog();
  const reasons = [{ code: "ENGINE_NOT_OFFERED", message: "<script>\u001b https://rpc.test/api-key" }];
  for (let id = 1; id <= 30; id++) log.add({ jobId: testHash(id), at: 0, reasons });
  log.noteOffer(testHash(30));
  const running = [{ jobId: testHash(99), phase: "revealing" }] as const;
  const url = await serve(stop.signal, 5n, undefined, { changes: { refusals: log.read(), running } });

  const response = await fetch(url);
  const page = await response.text();
  assert.match(response.headers.get("content-security-policy") ?? "", /^default-src 'none'/);
  for (const shown of ["Not ready: gas", "&#60;script", "<rect", testHash(29), testHash(99)])
    assert.ok(page.includes(shown), shown);
  for (const hidden of ["<script", "<img", "\u001b", "api-key", testHash(1), testHash(30)])
    assert.ok(!page.includes(hidden), hidden);

  const proxied = { headers: { "x-forwarded-for": "192.0.2.1" } };
  for (const path of ["/", "/refusals"]) assert.equal((await fetch(url + path, proxied)).status, 403);
  const metrics = await (await fetch(`${url}/metrics`, proxied)).text();
  assert.match(metrics, /^quorate_agent_refusals_total\{code="ENGINE_NOT_OFFERED"\} 30$/m);
});

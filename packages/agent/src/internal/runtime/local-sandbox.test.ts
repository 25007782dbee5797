import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { FatalError, type Package, silentLogger } from "@quorate/core/internal";
import { engines } from "@quorate/sandbox/internal";
import { startLocalSandbox } from "./local-sandbox.ts";

const limits = { memoryBytes: 2 ** 26, outputBytes: 2 ** 20, wallTimeMs: 10_000 };
const requirements = { version: 1, engine: engines[0] as (typeof engines)[0], limits: { fuel: 1, ...limits } } as const;

describe("the local sandbox", () => {
  it("offers no engine while programs cannot run, says why, and offers them once they can", async () => {
    const isMended = Promise.withResolvers<void>();
    let trials = 0;
    const own = await startLocalSandbox({
      isolation: "process",
      limits,
      logger: silentLogger,
      signal: new AbortController().signal,
      retryMs: 1,
      check: async (options) => {
        assert.deepEqual(options, { isolation: "process", limits });
        trials += 1;
        if (trials === 1) throw new FatalError("ISOLATION_UNAVAILABLE", "there is no bwrap");
        await isMended.promise;
      },
    });
    assert.equal(own.sandbox.supports(requirements), false);
    assert.equal(own.problem(), "there is no bwrap");
    isMended.resolve();
    await own.works;
    assert.equal(own.sandbox.supports(requirements), true);
    assert.equal(own.problem(), undefined);
  });

  it("skips the host check if the caller just ran it", async () => {
    const own = await startLocalSandbox({
      isolation: "process",
      limits,
      isTried: true,
      logger: silentLogger,
      signal: new AbortController().signal,
      check: () => assert.fail("it was tried"),
    });
    assert.equal(own.sandbox.supports(requirements), true);
    assert.equal(own.problem(), undefined);
  });

  it("stops offering when programs stop working, until they work again", async () => {
    const gone = new FatalError("ISOLATION_UNAVAILABLE", "bwrap is gone");
    const back = Promise.withResolvers<void>();
    const logged: string[] = [];
    const offersAgain = Promise.withResolvers<void>();
    let trials = 0;
    let runs = 0;
    const own = await startLocalSandbox({
      isolation: "process",
      limits,
      logger: {
        ...silentLogger,
        error: (event, fields) => logged.push(`${event}: ${fields?.why}`),
        info: () => offersAgain.resolve(),
      },
      signal: new AbortController().signal,
      retryMs: 1,
      check: async () => {
        trials += 1;
        if (trials === 2) throw gone;
        if (trials > 2) await back.promise;
      },
      run: async () => {
        runs += 1;
        throw runs === 1 ? new Error("disk full") : gone;
      },
    });
    const pkg = { manifest: {}, files: new Map() } as unknown as Package;
    const run = () => own.sandbox.run(pkg, { signal: new AbortController().signal });
    await assert.rejects(run(), /disk full/);
    assert.equal(own.sandbox.supports(requirements), true);
    await Promise.all([assert.rejects(run(), gone), assert.rejects(run(), gone)]);
    assert.equal(own.sandbox.supports(requirements), false);
    assert.equal(own.problem(), gone.message);
    back.resolve();
    await offersAgain.promise;
    assert.deepEqual([trials, logged], [3, Array(2).fill(`no_offers: ${gone.message}`)]);
    assert.equal(own.sandbox.supports(requirements), true);
  });
});

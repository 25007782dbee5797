import assert from "node:assert/strict";
import { describe, it, type TestContext } from "node:test";
import { pause, RetryableError } from "@quorate/core/internal";
import { recordingLogger, until } from "@quorate/testkit";
import { createFanOut } from "./fan-out.ts";

const [HELD, QUICK] = ["http://held.test", "http://quick.test"];

/** The held relay answers when it's released. No request times out. */
function holdOneRelay(t: TestContext) {
  const waiting: (() => void)[] = [];
  const release = (): void => {
    for (const answer of waiting.splice(0)) answer();
  };
  t.after(release);

  const limits = { timeoutMs: 3_600_000, attempts: 3, graceMs: 5, signal: undefined };
  const { askAll, writeAll } = createFanOut({ getUrls: () => [HELD, QUICK], logger: recordingLogger(), ...limits });
  const read = async (quickAnswer: string, signal = t.signal): Promise<readonly string[]> => {
    const call = async (url: string): Promise<string> =>
      url === QUICK ? quickAnswer : new Promise((resolve) => waiting.push(() => resolve("held")));
    return (await askAll(signal, (answer) => answer !== "", call)).values;
  };
  const readSlowly = async (quickAnswer: string) =>
    (await Promise.all([read(quickAnswer), pause(100).then(release)]))[0];
  return { read, readSlowly, writeAll };
}

function abortSoon(name: string): AbortSignal {
  const stop = new AbortController();
  setImmediate(() => stop.abort(new DOMException("Stopped.", name)));
  return stop.signal;
}

describe("a relay that doesn't answer a read", { timeout: 60_000 }, () => {
  it("doesn't hold up another relay's data", async (t) => {
    assert.deepEqual(await holdOneRelay(t).read("quick"), ["quick"]);
  });

  it("isn't retried in the background once another relay has taken a write", async (t) => {
    const { read, writeAll } = holdOneRelay(t);
    await read("quick");

    const held = Promise.withResolvers<void>();
    const write = t.mock.fn(async (url: string) => (url === HELD ? held.promise : undefined));
    await writeAll("A message", t.signal, write);

    t.mock.timers.enable({ apis: ["setTimeout"] });
    held.reject(new RetryableError("RELAY_SLOW", "Timed out."));
    await new Promise(setImmediate);
    t.mock.timers.runAll();
    await new Promise(setImmediate);
    assert.equal(write.mock.callCount(), 2);
  });

  it("is waited for after an empty answer, even if it missed the last read", async (t) => {
    const { read, readSlowly } = holdOneRelay(t);
    await read("quick");
    assert.deepEqual(await readSlowly(""), ["held", ""]);
  });

  it("is waited for once it has turned out to be only slow", async (t) => {
    const { readSlowly } = holdOneRelay(t);
    await until(async () => (await readSlowly("quick")).length === 2);
  });

  it("leaves the other's data at the caller's deadline, but never an empty answer", async (t) => {
    const { read } = holdOneRelay(t);
    assert.deepEqual(await read("quick", abortSoon("TimeoutError")), ["quick"]);
    await assert.rejects(read("", abortSoon("TimeoutError")), { name: "TimeoutError" });
    await assert.rejects(read("quick", AbortSignal.abort()), { name: "AbortError" });
  });
});

describe("a relay that is full", () => {
  const details = { retryAfterMs: 30_000 };
  const full = new RetryableError("RELAY_FULL", "It's full.", { details });

  /** Writes in simulated time. The held relay refuses the first write, and any other relay takes it after two seconds. */
  async function write(t: TestContext, urls: readonly string[], refusal: RetryableError = full) {
    t.mock.timers.enable({ apis: ["setTimeout", "Date"], now: 0 });
    t.mock.method(performance, "now", () => Date.now());
    const logger = recordingLogger();
    const warn = t.mock.method(logger, "warn");
    const limits = { timeoutMs: 10_000, attempts: 3, graceMs: 3_000, signal: undefined };

    const asked: string[] = [];
    const writing = createFanOut({ getUrls: () => urls, logger, ...limits })
      .writeAll("A message", t.signal, async (url) => {
        asked.push(url);
        if (url !== HELD) await pause(2_000);
        else if (Date.now() === 0) throw refusal;
      })
      .then((report) => ({ ...report, seconds: Date.now() / 1_000 }));

    while (Date.now() < 90_000) {
      await new Promise(setImmediate);
      t.mock.timers.tick(1_000);
    }
    return { ...(await writing), asked, warnings: warn.mock.calls.map((call) => call.arguments) };
  }

  it("is neither waited for nor asked again once another relay has taken the write", async (t) => {
    const { failed, seconds, asked, warnings } = await write(t, [HELD, QUICK]);
    assert.deepEqual([failed, seconds, asked], [[{ url: HELD, error: full }], 2, [HELD, QUICK]]);
    assert.deepEqual(warnings, [["relay_write_failed", { relay: HELD, what: "A message", code: "RELAY_FULL" }]]);
  });

  it("differs from one that limits the rate, which gets its copy later", async (t) => {
    const { asked } = await write(t, [HELD, QUICK], new RetryableError("RATE_LIMITED", "Slow down.", { details }));
    assert.deepEqual(asked, [HELD, QUICK, HELD]);
  });

  it("is waited for if it's the only one, with a warning that quotes it", async (t) => {
    const { accepted, seconds, warnings } = await write(t, [HELD]);
    assert.deepEqual([accepted, seconds], [[HELD], 30]);
    assert.deepEqual(warnings, [["relay_write_delayed", { code: "RELAY_FULL", message: "It's full. Trying again." }]]);
  });
});

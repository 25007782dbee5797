// biome-ignore-all lint/style/useNamingConvention: OpenID Connect names its parameters.
import assert from "node:assert/strict";
import { test } from "node:test";
import { unixSeconds } from "@quorate/core/internal";
import { fakeClock } from "@quorate/testkit";
import type { IDToken } from "openid-client";
import { createFreshnessCheck } from "./fresh-login.ts";

const toToken = (sub: string, at: number): IDToken => ({ iss: "", aud: "", sub, iat: at, exp: at, auth_time: at });

test("a login counts once, however long another sign-in waits for it", () => {
  const clock = fakeClock();
  const [check, start] = [createFreshnessCheck(clock), unixSeconds(clock)];
  check.accept(toToken("E1", start), start);
  check.accept(toToken("E2", start), start);
  check.accept(toToken("E1", start + 1), start);

  clock.advance(600_000);
  assert.throws(() => check.accept(toToken("E1", start), start), { kind: "stale" });
});

test("a login from before a restart doesn't count, but a sign-in that began before it does", () => {
  const clock = fakeClock();
  const [check, restart] = [createFreshnessCheck(clock), unixSeconds(clock)];
  assert.throws(() => check.accept(toToken("E1", restart - 6), restart - 60), { kind: "slow" });
  check.accept(toToken("E1", restart - 5), restart - 60);
});

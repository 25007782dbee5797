import assert from "node:assert/strict";
import { test } from "node:test";
import { testDomain } from "@quorate/testkit";
import { zeroAddress } from "viem";
import type { DomainConfig } from "../config.ts";
import { createMailbox } from "./mailbox.ts";

test("isn't ready while its relay takes no messages, but needs no room for blocks or requests", async (t) => {
  let usage: Record<string, number> = { "limits.blockBytes": 1, "limits.requests": 1 };
  t.mock.method(globalThis, "fetch", async (url: string): Promise<Response> => {
    assert.equal(new URL(url).searchParams.get("sender"), zeroAddress);
    return Response.json({ name: "relay", version: "1", markets: [testDomain], limits: {}, usage });
  });

  const relays: DomainConfig["relays"] = { urls: ["http://127.0.0.1:7400"], market: testDomain.market };
  const config = { chainId: testDomain.chainId, relays } as DomainConfig;
  const mailbox = createMailbox(config, () => config, t.signal);
  assert.equal((await mailbox?.check())?.ok, true);

  usage = { "limits.messages": 1 };
  const full = await mailbox?.check();
  assert.equal(full?.ok, false);
  assert.match(String(full?.detail), /limits\.messages is 100% used/);
});

import { testHash } from "@quorate/testkit";
import type { Holding } from "../internal/capacity/holdings.ts";

/** An offer to a known requester for a job of a minute, which has time to spare and ties up nothing else. */
export function buildHolding(changes: Partial<Holding> = {}): Holding {
  return {
    jobId: testHash(1),
    requester: "member",
    isStranger: false,
    stage: "offered",
    seconds: 60,
    startBy: 10_000,
    commitWindow: 20_000,
    token: "token",
    bond: 0n,
    gas: 0n,
    bytes: 0n,
    ...changes,
  };
}

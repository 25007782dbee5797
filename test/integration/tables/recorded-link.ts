// A link on the mock market, under which an organizer has recorded a job without any of the SDK's checks.
import assert from "node:assert/strict";
import { cidOfRawHash, type Package } from "@quorate/core/internal";
import { encodeLinkBlock } from "@quorate/wire/internal";
import { type Address, type Hex, isAddressEqual, type PublicClient, sha256, zeroHash } from "viem";
import { getDrawDigest } from "../../../packages/sdk/src/chain/draws/registry.ts";
import { getRecordKey, RESULT_REGISTRY } from "../../../packages/sdk/src/chain/result-registry.ts";
import { announce } from "../../../packages/sdk/src/links/announce.ts";
import { toFixedDraw } from "../../../packages/sdk/src/programs/to-fixed-draw.ts";
import { BY_BEACON, COMMITTED_AT, createDrawChain, SEED_TIME } from "../../../packages/sdk/src/testing/locked-draw.ts";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { market } from "../../../packages/sdk/src/testing/opened-link.ts";
import { isDraw, type LinkAnnouncement } from "../../../packages/sdk/src/verify/parse/announcement.ts";
import { type Certificate, certificateToJson } from "../../../packages/sdk/src/verify/parse/certificate.ts";
import { packContents } from "../../../packages/sdk/src/verify/parse/certificate-link.ts";
import type { Link } from "../../../packages/sdk/src/verify/parse/link.ts";
import { seal } from "../../../packages/sdk/src/verify/parse/seal.ts";
import type { LinkClient } from "../../../packages/sdk/src/verify/read/read-link.ts";

export type Rules = Pick<LinkAnnouncement, "requester" | "program" | "settings" | "mapping">;

type Call = { readonly address: Address; readonly functionName: string; readonly args: readonly [Address, Hex] };

const NAME = BY_BEACON.id.name;
const RECORD_KEY = getRecordKey(NAME, 0);

/** @param locked For a draw, the package whose list and settings the account locked. */
export async function recordOnLink(
  rules: Rules,
  certificate: Certificate,
  locked: Package,
): Promise<LinkClient & { readonly link: Link }> {
  const commitments = new Map<"result" | "lock", Hex>();
  const chain = createDrawChain(BY_BEACON, {}, market.client);
  const readContract = async (call: Call): Promise<unknown> => {
    if (call.functionName !== "commitments") return await chain.readContract(call as never);

    const [account, key] = call.args;
    const isLock = call.address !== RESULT_REGISTRY;
    const isSet = isAddressEqual(account, rules.requester) && (isLock || key === RECORD_KEY);
    const digest = isSet ? commitments.get(isLock ? "lock" : "result") : undefined;
    return digest === undefined ? [zeroHash, 0n, 0n, 0n] : [digest, COMMITTED_AT, SEED_TIME, 1n];
  };

  const client = { ...market.accepts, agreement: 1, public: { ...chain, readContract } as PublicClient };
  const relays = memoryRelays(market.accepts);
  const { link } = await announce({ client, relays }, { ...rules, name: NAME });

  const sealed = (await seal(packContents(certificateToJson(certificate)), link.key)) ?? assert.fail();
  const { request } = certificate;
  const block = encodeLinkBlock({ kind: "result", announcement: link.hash, request, recordKey: RECORD_KEY }, sealed);
  await relays.putBlock(cidOfRawHash(sha256(block)), block);

  commitments.set("result", sha256(block));
  if (isDraw(rules.program))
    commitments.set("lock", getDrawDigest(toFixedDraw(locked, ["seed", "from"]), BY_BEACON.beacon));
  return { client, relays, link };
}

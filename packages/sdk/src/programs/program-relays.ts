import { type Clock, fromLinkPart, type Hex, systemClock, toDenseLinkPart, unixSeconds } from "@quorate/core/internal";
import { type EnvelopeSigner, MAX_MESSAGE_LIFETIME_S, type RelayClient, signEnvelope } from "@quorate/wire/internal";
import { keccak256, stringToBytes } from "viem";
import { type PublishedProgram, readProgram } from "./published-program.ts";

type Options = { readonly signal?: AbortSignal; readonly clock?: Clock };

function getTopic(name: string): Hex {
  return keccak256(stringToBytes(`quorate/program/v1/${name}`));
}

/**
 * Uploads a signed program to relays, where others can find it by name for 45 days. Anyone can upload it again, because
 * it carries its author's signature.
 *
 * @param program From `signProgram` or `readProgram`.
 * @param signer Any externally owned account.
 * @returns The relays that accepted it.
 * @throws QuorateError `RELAY_PUBLISH_FAILED`; FatalError `INVALID_MESSAGE` if it's too large for a relay.
 */
export async function publishProgram(
  relays: RelayClient,
  program: PublishedProgram,
  signer: EnvelopeSigner,
  { signal, clock = systemClock }: Options = {},
): Promise<readonly string[]> {
  const createdAt = unixSeconds(clock);
  const body = { packed: toDenseLinkPart(JSON.parse(program.file)) };
  const times = { createdAt, expiry: createdAt + MAX_MESSAGE_LIFETIME_S };
  const envelope = await signEnvelope(
    { kind: "program", topic: getTopic(program.name), body, ...times },
    signer,
    relays.domain,
  );
  return (await relays.publish(envelope, signal === undefined ? {} : { signal })).accepted;
}

/**
 * Finds published programs by name. Anyone can publish under any name, so check the author.
 *
 * @param name Without a version.
 * @returns Every version by every author, newest version first.
 * @throws RetryableError `RELAYS_UNREACHABLE`.
 */
export async function findPrograms(
  relays: RelayClient,
  name: string,
  { signal }: Options = {},
): Promise<readonly PublishedProgram[]> {
  const found = new Map<string, PublishedProgram>();
  for (const envelope of await relays.list(getTopic(name), signal === undefined ? {} : { signal })) {
    if (envelope.kind !== "program") continue;
    const program = await readPacked(envelope.body.packed);
    // If an author signs two programs with one version number, both are listed.
    if (program?.name === name) found.set(`${program.author} ${program.version} ${program.sha256}`, program);
  }
  const order = new Intl.Collator("en", { numeric: true });
  return [...found.values()].sort((a, b) => order.compare(b.version, a.version));
}

async function readPacked(packed: string): Promise<PublishedProgram | undefined> {
  try {
    return await readProgram(JSON.stringify(fromLinkPart(packed)));
  } catch {
    // Anyone can post anything to this topic.
    return undefined;
  }
}

import { type Clock, fromLinkPart, type Hex, systemClock, toDenseLinkPart, unixSeconds } from "@quorate/core";
import { type EnvelopeSigner, MAX_MESSAGE_LIFETIME_S, type RelayClient, signEnvelope } from "@quorate/wire";
import { keccak256, stringToBytes } from "viem";
import { type PublishedProgram, readProgram } from "./published-program.ts";

type Options = { readonly signal?: AbortSignal; readonly clock?: Clock };

function topicOf(name: string): Hex {
  return keccak256(stringToBytes(`quorate/program/v1/${name}`));
}

/**
 * Puts a published program on relays, where others find it by its name. Relays keep it for 45 days after that. It proves itself, so
 * anybody may put it there again.
 *
 * @param relays Client of the relays.
 * @param program From `signProgram` or `readProgram`.
 * @param signer Whoever sends it; a plain account.
 * @param options Signal, clock.
 * @returns Relays that took it.
 * @throws QuorateError `RELAY_PUBLISH_FAILED`; FatalError `INVALID_MESSAGE` when it is too long for a relay.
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
    { kind: "program", topic: topicOf(program.name), body, ...times },
    signer,
    relays.domain,
  );
  return (await relays.publish(envelope, signal === undefined ? {} : { signal })).accepted;
}

/**
 * Finds published programs by their name. Anybody can publish under any name: the author tells whose it is.
 *
 * @param relays Client of the relays.
 * @param name Without a version.
 * @param options Signal.
 * @returns Each version of each author, newest versions first.
 * @throws RetryableError `RELAYS_UNREACHABLE`.
 */
export async function findPrograms(
  relays: RelayClient,
  name: string,
  { signal }: Options = {},
): Promise<readonly PublishedProgram[]> {
  const found = new Map<string, PublishedProgram>();
  for (const envelope of await relays.list(topicOf(name), signal === undefined ? {} : { signal })) {
    if (envelope.kind !== "program") continue;
    const program = await readPacked(envelope.body.packed);
    // Should an author sign two programs as one version, both are there to choose from.
    if (program?.name === name) found.set(`${program.author} ${program.version} ${program.sha256}`, program);
  }
  const order = new Intl.Collator("en", { numeric: true });
  return [...found.values()].sort((a, b) => order.compare(b.version, a.version));
}

async function readPacked(packed: string): Promise<PublishedProgram | undefined> {
  try {
    return await readProgram(JSON.stringify(fromLinkPart(packed)));
  } catch {
    // Anybody may put anything there.
    return undefined;
  }
}

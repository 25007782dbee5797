// What a state folder keeps of a market that it launched or joined.

import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Address, addressSetting, FatalError } from "@quorate/core/internal";
import { type Directory, directorySchema, listAdmitted, readMarketFile } from "@quorate/sdk/internal/directory";
import * as z from "zod";
import type { Context } from "../framework/context.ts";
import type { WebOptions } from "../network/options.ts";
import { safeWriteFile } from "../state/atomic-write.ts";

type Place = Pick<Context, "home" | "network">;

/** This member's own choices. */
export type Membership = {
  /** The public URL of its server. */
  readonly server?: string | undefined;
  readonly web?: WebOptions | undefined;
  readonly dataProviderUrl?: string | undefined;
  /** The account whose entry its server keeps published. */
  readonly account?: Address | undefined;
  /** The sequence of a roster that the user declined. */
  readonly declined?: number | undefined;
  /** This member's last vote, as roster IDs. */
  readonly vote?: { readonly base: string; readonly proposal: string } | undefined;
  /** The sequence of the last roster that the user was shown. */
  readonly shown?: number | undefined;
  /** Accounts that this member took off the roster, or voted to. */
  readonly removed?: readonly Address[] | undefined;
};

const membershipSchema: z.ZodType<Membership, unknown> = z.object({
  version: z.literal(1),
  server: z.string().optional(),
  web: z
    .object({
      publicRpc: z.array(z.string()).optional(),
      walletconnectProject: z.string().optional(),
      frameAncestor: z.array(z.string()).optional(),
      paymaster: z.string().optional(),
    })
    .optional(),
  dataProviderUrl: z.string().optional(),
  account: addressSetting.optional(),
  declined: z.int().optional(),
  vote: z.object({ base: z.string(), proposal: z.string() }).optional(),
  shown: z.int().optional(),
  removed: z.array(addressSetting).optional(),
});

/** Whether a state folder has launched or joined any market. Unlike the rest, this needs no selected network. */
export function hasJoined(home: string): boolean {
  return existsSync(join(home, "markets"));
}

export function getMarketFolder({ home, network }: Place): string {
  return join(home, "markets", network().name);
}

/** The selected network's directory, unless the network was added by hand. */
export function findDirectory(place: Place): Directory | undefined {
  return read(place, "directory.json", directorySchema);
}

/** The accounts that the market's founders admitted. Undefined if the network was neither launched nor joined. */
export function findMembers(place: Place): ReturnType<typeof listAdmitted> | undefined {
  const directory = findDirectory(place);
  return directory && listAdmitted(directory);
}

/** @throws FatalError `USAGE_NETWORK` if the selected network was neither launched nor joined. */
export function readDirectory(place: Place): Directory {
  const directory = findDirectory(place);
  if (directory !== undefined) return directory;

  const { name } = place.network();
  throw new FatalError(
    "USAGE_NETWORK",
    `Network "${name}" has no link. Run quorate join LINK, or quorate launch ${name} if you deployed it.`,
  );
}

export function writeDirectory(place: Place, directory: Directory): void {
  write(place, "directory.json", directory);
}

export function readMembership(place: Place): Membership {
  return read(place, "membership.json", membershipSchema) ?? {};
}

export function updateMembership(place: Place, changes: Membership): void {
  write(place, "membership.json", { version: 1, ...readMembership(place), ...changes });
}

function read<T>(place: Place, name: string, schema: z.ZodType<T, unknown>): T | undefined {
  return readMarketFile(join(getMarketFolder(place), name), schema);
}

function write(place: Place, name: string, value: object): void {
  safeWriteFile(join(getMarketFolder(place), name), `${JSON.stringify(value, null, 2)}\n`);
}

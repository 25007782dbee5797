import type { TestContext } from "node:test";
import { marketDirectoryAbi as abi } from "@quorate/abi";
import { testAddress } from "@quorate/testkit";
import {
  type Address,
  createPublicClient,
  custom,
  decodeFunctionData,
  encodeAbiParameters,
  encodeFunctionResult,
  getAbiItem,
  getContractAddress,
  type Hex,
  type LocalAccount,
  numberToHex,
  type PublicClient,
  zeroAddress,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import type { MarketClient } from "../chain/clients/market-client.ts";
import { getDocumentId, toDocument, type VotedRoster } from "../market/directory/contract.ts";
import type { Deployment, Directory } from "../market/directory/directory.ts";
import type { Listing } from "../market/directory/listing.ts";

export const SERVER = "https://first.example";
export const OTHER_SERVER = "https://second.example";

export const launcher: LocalAccount = privateKeyToAccount(numberToHex(1, { size: 32 }));
export const marketId: Pick<MarketClient, "chainId" | "market"> = {
  chainId: 8453,
  market: getContractAddress({ from: launcher.address, nonce: 0n }),
};

/** Unsigned, as on the chain. */
export const deployment: Deployment = {
  name: "test",
  launcher: launcher.address,
  nonce: 0,
  sequence: 1,
  network: { version: 1, ...marketId },
};

export function buildListing(changes: Partial<Listing> = {}): Listing {
  const nobody = { founders: [], members: [], voters: [], servers: [] };
  return {
    version: 1,
    readAt: 1,
    fingerprint: "",
    rosterId: "0x01",
    network: deployment.network,
    ...nobody,
    ...changes,
  };
}

export function buildDirectory(changes: Partial<Directory> = {}): Directory {
  return { version: 1, deployment, entries: [], ...changes };
}

/** Serves directories by origin, in place of `fetch`. Other servers are down. Returns the origins that get asked. */
export function serveDirectories(t: TestContext, served: Readonly<Record<string, Directory>>): readonly string[] {
  const asked: string[] = [];
  t.mock.method(globalThis, "fetch", async (url: string) => {
    const { origin } = new URL(url);
    asked.push(origin);
    return Response.json(served[origin] ?? {}, { status: origin in served ? 200 : 502 });
  });
  return asked;
}

/** The `MarketDirectory` contract behind one trusted RPC endpoint. A test changes its fields. */
export class ListedMarket {
  version = 1;
  deployment: Deployment = deployment;
  launcher: Address = zeroAddress;
  roster: VotedRoster = {
    founders: [{ provider: testAddress(1), name: "Lab" }],
    members: [testAddress(1)],
    amendments: [],
  };
  /** Each voter's roster ID. */
  votes: Readonly<Record<Address, Hex>> = {};
  readonly documents: Map<Hex, Hex> = new Map();

  readonly client: MarketClient & { readonly public: PublicClient } = {
    ...marketId,
    agreement: 1,
    public: createPublicClient({
      transport: custom({ request: async ({ params }) => this.#call(params[0].data) }, { retryCount: 0 }),
    }),
  };

  #publish(document: Hex): Hex {
    const id = getDocumentId(document);
    if (!this.documents.has(id)) this.documents.set(id, document);
    return id;
  }

  #call(data: Hex): Hex {
    const { functionName, args } = decodeFunctionData({ abi, data });
    const listing = {
      deployment: this.#publish(toDocument(this.deployment)),
      revision: 1,
      version: this.version,
      roster: this.#publish(encodeAbiParameters([getAbiItem({ abi, name: "vote" }).inputs[2]], [this.roster])),
      launcher: this.launcher,
    };

    const results: Readonly<Record<string, unknown>> = {
      listings: Object.values(listing),
      getListing: [listing, this.roster, Object.keys(this.votes), [SERVER]],
      getDocument: this.documents.get(args?.[0] as Hex) ?? "0x",
      getVotes: [Object.keys(this.votes), Object.values(this.votes)],
    };
    return encodeFunctionResult({ abi, functionName, result: results[functionName] as never });
  }
}

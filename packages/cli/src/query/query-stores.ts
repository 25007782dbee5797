// Where the selected key's queries are: in the command line's own folder, and in the stores of the SDK's `connect`.
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { FatalError, type Hex } from "@quorate/core/internal";
import type { LifecycleClient } from "@quorate/sdk/internal/checks";
import {
  type AccountFolder,
  fileCheckStore,
  fileQueryStore,
  isMoved,
  listAccountFolders,
  toQueryStores,
  upgradeFolder,
} from "@quorate/sdk/internal/node";
import { isAddressEqual, zeroHash } from "viem";
import type { Context } from "../framework/context.ts";
import { matchId } from "../input/ids.ts";
import { openLikeRecord } from "../job/store/account-store.ts";
import { getFileSecrets, queryFolder } from "./queries.ts";

export type QueryStores = Pick<LifecycleClient, "queryStore" | "checkStore" | "sending">;

/** Opens the command line's stores, or a connection's, with its encryption and locks. */
export async function openQueryStores(context: Context, folder?: AccountFolder): Promise<QueryStores> {
  if (folder === undefined) {
    const [directory, secrets] = [queryFolder(context), await getFileSecrets(context)];
    return {
      queryStore: fileQueryStore({ directory, ...secrets }),
      checkStore: fileCheckStore({ directory: join(directory, "checks"), ...secrets }),
      sending: (send) => context.sending(send),
    };
  }

  await upgradeFolder(folder);
  const [first = zeroHash] = listQueryIds(getDirectory(context, folder));
  const { sending, ...stores } = toQueryStores(await openLikeRecord(context, folder, "queries", first));
  return { ...stores, sending: (send, queryId, signal) => context.sending(() => sending(send, queryId, signal)) };
}

/** The SDK's folders with queries of the selected key and network, or only with this one. */
export function listSdkFolders(context: Context, queryId?: Hex): readonly AccountFolder[] {
  const isSelected = ({ account, chainId, market }: AccountFolder): boolean => {
    const { network } = context.network();
    return (
      chainId === network.chainId &&
      isAddressEqual(market, network.market) &&
      isAddressEqual(account, context.address())
    );
  };
  const hasQuery = (folder: AccountFolder): boolean =>
    listQueryIds(getDirectory(context, folder)).some((id) => queryId === undefined || id === queryId);
  return listAccountFolders(context.home).filter(
    (folder) => isSelected(folder) && !isMoved(folder) && hasQuery(folder),
  );
}

function getDirectory(context: Context, folder: AccountFolder | undefined): string {
  return folder === undefined ? queryFolder(context) : join(folder.path, "queries");
}

/**
 * Resolves a full query ID or a prefix among the selected key's queries.
 *
 * @throws FatalError `USAGE_QUERY`, `QUERY_UNKNOWN`, `QUERY_AMBIGUOUS`
 */
export function findQueryId(context: Context, text: string): Hex {
  const ids = [undefined, ...listSdkFolders(context)].flatMap((folder) => listQueryIds(getDirectory(context, folder)));
  const match = matchId(ids, text);
  switch (match.kind) {
    case "found":
      return match.id;
    case "malformed":
      throw new FatalError(
        "USAGE_QUERY",
        `"${text}" isn't a query ID. Write 0x and 64 hex digits, or at least the first 4 digits of one.`,
      );
    case "unknown":
      throw new FatalError(
        "QUERY_UNKNOWN",
        `None of this key's queries begins with ${match.prefix}. See your queries with quorate query status.`,
      );
    case "ambiguous":
      throw new FatalError(
        "QUERY_AMBIGUOUS",
        `${match.ids.length} queries begin with ${match.prefix}: ${match.ids.join(", ")}. Type more digits.`,
      );
    default:
      return match satisfies never;
  }
}

function listQueryIds(folder: string): Hex[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder).flatMap((name) => (/^0x[0-9a-f]{64}\.json$/.test(name) ? [name.slice(0, 66) as Hex] : []));
}

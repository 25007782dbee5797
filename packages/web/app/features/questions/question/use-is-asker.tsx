import type { QueryRecord } from "@quorate/sdk/internal/queries";
import type { ReactNode } from "react";
import { isAddressEqual } from "viem";
import { AddressName, useSession } from "../../../connection/index.ts";
import { Note } from "../../../ui/index.ts";
import { NeedsWallet } from "../parts.tsx";

/** Whether the connected wallet is the one that asks; says so if it is not. */
export function useIsAsker(record: QueryRecord): { readonly canSign: boolean; readonly notice: ReactNode } {
  const { account, questions } = useSession();
  if (account === undefined || account.isOnWrongNetwork) {
    return {
      canSign: false,
      notice: <NeedsWallet>Connect the wallet you started this question with.</NeedsWallet>,
    };
  }
  if (!isAddressEqual(account.address, record.asker)) {
    return {
      canSign: false,
      notice: (
        <Note tone="warn">
          <p>
            You started this question with another account. Switch to it in your wallet:{" "}
            <AddressName address={record.asker} />
          </p>
        </Note>
      ),
    };
  }
  return { canSign: questions?.wallet !== undefined, notice: undefined };
}

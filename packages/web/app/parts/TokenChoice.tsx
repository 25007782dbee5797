import { type ReactNode, useState } from "react";
import { type Address, isAddressEqual, zeroAddress } from "viem";
import { useSession } from "../connection/index.ts";
import { Choices } from "../ui/index.ts";

type Choice = { readonly token: Address; readonly onChange: (token: Address) => void };

/** The token that a page adds up. Amounts of different tokens are never added or compared. */
export function useTokenChoice(): Choice {
  const { tokens } = useSession().network;
  const [chosen, onChange] = useState<Address>();
  const token = tokens.find(({ address }) => address === chosen) ?? tokens[0];
  return { token: token?.address ?? zeroAddress, onChange };
}

/** One of the network's tokens. Shows nothing if there's only one. */
export function TokenChoice({ label, token, onChange }: Choice & { readonly label: string }): ReactNode {
  const { tokens } = useSession().network;
  if (tokens.length < 2) return undefined;
  return (
    <Choices
      label={label}
      value={tokens.find(({ address }) => isAddressEqual(address, token))?.address}
      onChange={onChange}
      options={tokens.map(({ address, symbol }) => ({ id: address, title: symbol }))}
    />
  );
}

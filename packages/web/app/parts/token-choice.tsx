import { type ReactNode, useState } from "react";
import { type Address, isAddressEqual, zeroAddress } from "viem";
import { useSession } from "../connection/index.ts";
import styles from "./token-choice.module.css";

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
    <div className="row" role="radiogroup" aria-label={label}>
      <strong aria-hidden>{label}</strong>
      {tokens.map(({ address, symbol }) => (
        <label key={address} className={styles.token}>
          <input
            type="radio"
            name={label}
            checked={isAddressEqual(address, token)}
            onChange={() => onChange(address)}
          />
          {symbol}
        </label>
      ))}
    </div>
  );
}

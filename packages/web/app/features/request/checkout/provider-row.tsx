import type { ReactNode } from "react";
import type { Address } from "viem";
import { Amount, useSession } from "../../../connection/index.ts";
import { shortHex } from "../../../lib/format.ts";
import { ProviderRecord } from "../../../parts/provider-record.tsx";
import { compareWithFounders } from "../../../parts/supply.ts";
import { Checkbox } from "../../../ui/index.ts";
import styles from "./checkout.module.css";

/** A provider in a list, with its price and track record. With `onChange`, it has a checkbox. */
export function ProviderRow({
  provider,
  name,
  price,
  token,
  note,
  isSelected = false,
  onChange,
}: {
  readonly provider: Address;
  readonly name: string;
  readonly price: bigint | undefined;
  readonly token: Address;
  readonly note?: string | undefined;
  readonly isSelected?: boolean;
  readonly onChange?: (isSelected: boolean) => void;
}): ReactNode {
  return (
    <li className={styles.provider}>
      {onChange === undefined ? (
        <span>{name}</span>
      ) : (
        <Checkbox isSelected={isSelected} onChange={onChange}>
          {name}
        </Checkbox>
      )}
      <span className="numeric">{price === undefined ? "On request" : <Amount value={price} token={token} />}</span>
      <span className={styles.record}>
        <ProviderRecord provider={provider} />
        {note === undefined ? undefined : <span>{note}</span>}
        <ProviderIdentity provider={provider} name={name} isChoice={onChange !== undefined} />
      </span>
    </li>
  );
}

/** Who is behind a self-chosen name. Outside a choice, it only warns of a borrowed one. */
export function ProviderIdentity({
  provider,
  name,
  isChoice,
}: {
  readonly provider: Address;
  readonly name: string;
  readonly isChoice: boolean;
}): ReactNode {
  const identity = compareWithFounders({ provider, name }, useSession().network.foundingProviders);
  if (identity === "namesake") return <strong>This isn't the founding provider of that name.</strong>;
  if (!isChoice) return;
  return identity === "founder" ? <span>Founding provider</span> : <code title={provider}>{shortHex(provider)}</code>;
}

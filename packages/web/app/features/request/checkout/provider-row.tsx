import type { ReactNode } from "react";
import type { Address } from "viem";
import { Amount } from "../../../connection/index.ts";
import { ProviderRecord } from "../../../parts/provider-record.tsx";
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
      </span>
    </li>
  );
}

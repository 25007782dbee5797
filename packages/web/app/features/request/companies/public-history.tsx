import type { ReactNode } from "react";
import type { Address } from "viem";
import { useMarket } from "../../../market/index.ts";
import { providersOf } from "../../../parts/seats.ts";
import { routes } from "../../../routes.ts";
import styles from "../request.module.css";
import { recordWords } from "./record.ts";

/** What a provider did so far, and what went wrong. */
export function PublicHistory({ provider }: { readonly provider: Address }): ReactNode {
  const { model } = useMarket("model");
  const { text, wrong } = recordWords(providersOf(model).get(provider.toLowerCase()));
  return (
    <a className={styles.record} href={routes.provider(provider)}>
      {text}
      {wrong === "" ? undefined : <strong>{wrong}</strong>}
    </a>
  );
}

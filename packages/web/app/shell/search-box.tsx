import type { ReactNode } from "react";
import { routes } from "../routes.ts";
import styles from "./shell.module.css";

/** Takes an address, a job, an order or a transaction. */
export function SearchBox(): ReactNode {
  return (
    <search className={styles.search}>
      <input
        type="search"
        aria-label="Search for an address, job, order or transaction"
        placeholder="Address, job, order or transaction"
        enterKeyHint="search"
        spellCheck={false}
        onKeyDown={({ key, currentTarget: { value } }) => {
          if (key === "Enter" && value.trim() !== "") location.hash = routes.search(value.trim());
        }}
      />
    </search>
  );
}

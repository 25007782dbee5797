import type { ReactNode } from "react";
import { routes } from "../routes.ts";
import styles from "./shell.module.css";

/** Takes a name, an address, an ID or a link. */
export function SearchBox(): ReactNode {
  return (
    <search className={styles.search}>
      <input
        type="search"
        aria-label="Search for a name, address, ID or link"
        placeholder="Name, address, ID or link"
        enterKeyHint="search"
        spellCheck={false}
        onKeyDown={({ key, currentTarget: { value } }) => {
          if (key === "Enter" && value.trim() !== "") location.hash = routes.search(value.trim());
        }}
      />
    </search>
  );
}
